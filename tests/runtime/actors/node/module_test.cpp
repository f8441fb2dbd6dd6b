// Tests the stages of a node, and the options of components that a node does not have.

#include <catch2.hpp>

#include <algorithm>
#include <cstdlib>
#include <set>

#include "node/absent_options.hpp"
#include "node/node.hpp"
#include "program/job_runner.hpp"

namespace module_test {

using Catch::Matchers::ContainsSubstring;
using janus::detail::Component;
using janus::detail::Node;
using janus::detail::NodeStage;

struct Journal final : janus::Log {
    void write(janus::LogLevel, std::string_view line) noexcept override
    {
        text.append(line).append(" ");
    }
    std::string take() { return std::exchange(text, ""); }

    std::string text;
};

// Logs its calls for four of the stages. The module `x` cannot start its links and never drains.
template <char name> class Recorder final : public janus::detail::NodeModule {
public:
    explicit Recorder(Node& node) : log_(*node.seams().log) {}
    ~Recorder() override { record(":destroyed"); }

    void start(NodeStage stage) override
    {
        if (name == 'x' && stage == NodeStage::links) {
            throw janus::ClusterError("no links");
        }
        record("+", stage);
    }
    void stop(NodeStage stage) override { record("-", stage); }
    janus::Duration begin_draining() override
    {
        record(":drains");
        return janus::milliseconds(1);
    }
    bool has_drained() override { return name != 'x'; }
    std::vector<std::string> drain_problems() override { return {"busy"}; }

private:
    void record(std::string const& event) { log_.write(janus::LogLevel::info, name + event); }
    void record(std::string const& sign, NodeStage stage)
    {
        for (auto const& [known, text] : {std::pair{NodeStage::objects, "objects"},
                                          {NodeStage::storage, "storage"},
                                          {NodeStage::links, "links"},
                                          {NodeStage::ready, "ready"}}) {
            if (stage == known) {
                record(sign + text);
            }
        }
    }

    janus::Log& log_;
};

template <char... names>
std::unique_ptr<Node> node_with(Journal& journal, janus::Options options = {})
{
    std::vector<Component> const components{Component{
        .name = "test", .make_module = &janus::detail::construct_module<Recorder<names>>}...};
    options.workers = 1;
    return std::make_unique<Node>(options, janus::Seams{.log = &journal}, Node::Environment::read,
                                  components);
}

TEST_CASE("modules start stage by stage, drain, and stop in reverse", "[modules]")
{
    Journal journal;
    auto node = node_with<'a', 'b'>(journal);
    CHECK(journal.take() == "a+objects b+objects ");
    node->start(NodeStage::ready);
    CHECK(journal.take() == "a+storage b+storage a+links b+links a+ready b+ready ");
    node->stop();
    CHECK(journal.take() ==
          "b:drains a:drains b-ready a-ready b-links a-links b-storage a-storage ");
    node.reset();
    CHECK(journal.take() == "b-objects a-objects b:destroyed a:destroyed ");
}

TEST_CASE("a node whose start has failed stops, and logs what has not drained", "[modules]")
{
    Journal journal;
    auto node = node_with<'x'>(journal);
    CHECK_THROWS_AS(node->start(NodeStage::ready), janus::ClusterError);
    CHECK(journal.take() == "x+objects x+storage ");
    node.reset();
    CHECK(journal.take() == "x:drains busy x-ready x-links x-storage x-objects x:destroyed ");
}

TEST_CASE("the modules have one order, whatever the order of linking", "[modules]")
{
    std::vector<std::string> names;
    for (Component const& component : janus::detail::linked_components()) {
        if (component.make_module != nullptr) {
            names.emplace_back(component.name);
        }
    }
    std::erase(names, "sql"); // nothing here needs it, so the linker may drop it
    CHECK(names ==
          std::vector<std::string>{"grains", "net", "cluster", "admin", "clients", "groups"});
}

TEST_CASE("a field of Options names the absent component that it needs", "[modules]")
{
    Journal journal;
    janus::Options options;
    options.store = "memory";
    CHECK_NOTHROW(node_with<>(journal, options));
    options.store = "shop.db";
    CHECK_THROWS_WITH(node_with<>(journal, options),
                      ContainsSubstring("Options::store needs the component 'grains'") &&
                          ContainsSubstring("link janus::grains"));
    options = {};
    options.cluster.name = "shop";
    CHECK_THROWS_AS(node_with<>(journal, options), janus::ComponentError);
}

TEST_CASE("a node that cannot export spans warns about a request for them", "[modules]")
{
    Journal journal;
    ::setenv("OTEL_TRACES_EXPORTER", "none", 1);
    node_with<>(journal);
    CHECK(journal.take().empty());
    ::setenv("OTEL_TRACES_EXPORTER", "otlp", 1);
    node_with<>(journal);
    ::unsetenv("OTEL_TRACES_EXPORTER");
    CHECK_THAT(journal.take(),
               ContainsSubstring(
                   "OTEL_TRACES_EXPORTER is ignored, because it needs the component 'admin'"));
}

TEST_CASE("options.def lists exactly the options that its component declares", "[modules]")
{
    std::set<std::string> declared;
    janus::Options options;
    for (Component const& component : janus::detail::linked_components()) {
        if (component.describe_options != nullptr) {
            for (auto const& spec : component.describe_options(options)) {
                declared.insert(std::string(component.name) + spec.name);
            }
        }
    }
    for (auto const& spec : janus::detail::make_job_runner()->describe_options()) {
        declared.insert("sim" + spec.name);
    }
    std::set<std::string> listed;
    for (auto const& option : janus::detail::owned_options()) {
        if (option.name.starts_with("--")) {
            listed.insert(std::string(option.component).append(option.name));
        }
    }
    CHECK(listed == declared);
}

} // namespace module_test

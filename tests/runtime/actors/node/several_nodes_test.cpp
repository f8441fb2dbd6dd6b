// Nodes in one process, on real threads, share nothing that a program can see.

#include <catch2.hpp>

#include <janus/actor.hpp>
#include <janus/detail/message/module_variables.hpp>

#include "message/runtime.hpp"
#include "net/network.hpp"

namespace several_nodes {

std::int64_t visits = 10;
janus::ModuleVariables const module_variables{&visits};

class Node final : janus::Output {
public:
    Node(char const* argument, janus::LogLevel level)
        : system(options(argument, level), janus::Seams{.output = this})
    {}

    std::string written;
    janus::ActorSystem system;

private:
    static janus::Options options(char const* argument, janus::LogLevel level)
    {
        janus::Options made;
        made.store = "memory";
        made.arguments = {argument};
        made.log_level = level;
        return made;
    }
    void standard(std::string_view text) override { written += text; }
    void error(std::string_view text) override { written += text; }
    void flush() override {}
};

void visit()
{
    janus::println(janus::args(), " ", ++janus::node_local(visits));
    janus::log::debug("seen");
}

TEST_CASE("each node has its own variables, arguments and log level", "[node]")
{
    Node one("a", janus::LogLevel::info);
    one.system.run(&visit);
    Node two("b", janus::LogLevel::debug);
    two.system.run(&visit);
    one.system.run(&visit);
    CHECK(one.written == "[\"a\"] 11\n[\"a\"] 12\n");
    CHECK(two.written == "[\"b\"] 11\n[DEBUG] seen\n");
}

TEST_CASE("each node has its own network thread, which its servers may outlive", "[node]")
{
    auto const listen = [] {
        return janus::http_listen(0, "127.0.0.1", {.limits = {1'000, 1'000, janus::seconds(1)}});
    };
    Node one("a", janus::LogLevel::info);
    janus::HttpServer kept;
    {
        Node two("b", janus::LogLevel::info);
        kept = two.system.run(listen).unwrap();
        CHECK(two.system.runtime().get<janus::detail::NodeNetwork>().find() != nullptr);
        CHECK(one.system.runtime().get<janus::detail::NodeNetwork>().find() == nullptr);
    }
    CHECK(one.system.run(listen).unwrap().port() != kept.port());
    kept.stop();
}

} // namespace several_nodes

// Tests that the test runner and the simulator notice a grain that loses what it has acknowledged.
#include <catch2.hpp>

#include <janus/actor.hpp>
#include <janus/nursery.hpp>

#include "program/job_runner.hpp"
#include "sample_cluster.hpp"

namespace state_check_test {

enum Step : std::int64_t {
    read_only,
    change,
    false_hint,
    false_session_hint,
    keep_pointer,
    bypass_journal,
    change_lossy,
    show_through_task
};

struct Lossy {
    std::int64_t value = 0;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("value", value);
        if constexpr (requires { archive.loads_state; }) {
            value = archive.loads_state ? 0 : value;
        }
    }
};

janus::Task<> ask_other_grain();

class Careless {
public:
    explicit Careless(janus::String const& name) : serial_(name == "varying" ? ++constructions : 0)
    {
        for (std::int64_t number = 0; number < 1'000; ++number) { // enough to be stored as changes
            numbers_.push(number);
        }
    }

    janus::Behaviour run(janus::Mailbox<std::int64_t>& inbox)
    {
        for (;;) {
            std::int64_t const step = co_await inbox.next();
            handle(step);
            if (step == show_through_task) {
                handle(false_hint);
                janus::spawn_task([] { return ask_other_grain(); });
                auto sleeping = janus::sleep(janus::seconds(1));
                co_await sleeping;
                --count_; // only the task's message has left while the state differed
            }
        }
    }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("serial", serial_);
        archive& boost::serialization::make_nvp("count", count_);
        archive& boost::serialization::make_nvp("numbers", numbers_);
        archive& boost::serialization::make_nvp("sorted", sorted_);
        archive& boost::serialization::make_nvp("lossy", lossy_);
    }
    template <class Archive> void janus_session(Archive& archive)
    {
        archive& boost::serialization::make_nvp("visits", visits_);
    }

private:
    void handle(std::int64_t step)
    {
        if (step == change) {
            sorted_.set(--count_, ++visits_);
        } else if (step == false_hint || step == false_session_hint) {
            janus::state_unchanged();
            ++(step == false_hint ? count_ : visits_);
        } else if (step == keep_pointer) {
            kept_ = const_cast<std::int64_t*>(&*std::as_const(numbers_).begin());
        } else if (step == bypass_journal) {
            ++*kept_;
        } else if (step == change_lossy) {
            ++lossy_.value;
        }
    }

    static inline std::int64_t constructions = 0;
    std::int64_t serial_;
    std::int64_t count_ = 0;
    janus::List<std::int64_t> numbers_;
    janus::SortedMap<std::int64_t, std::int64_t> sorted_;
    Lossy lossy_;
    std::int64_t visits_ = 0;
    std::int64_t* kept_ = nullptr;
};

} // namespace state_check_test

template <> struct janus::actor_traits<state_check_test::Careless> {
    using message = std::int64_t;
    using key = std::tuple<janus::String>;
    static constexpr std::string_view name = "state_check_test.Careless";
};

namespace state_check_test {

janus::Task<> ask_other_grain()
{
    auto asking = janus::grain<Careless>(janus::String("other")).ask(std::int64_t{read_only});
    (void)co_await asking;
}

namespace {

janus::Task<> run_steps_and_reload(janus::String name, std::vector<std::int64_t> steps)
{
    auto const grain = janus::grain<Careless>(name);
    for (std::int64_t const step : steps) {
        auto asking = grain.ask(std::int64_t{step});
        (void)co_await asking;
    }
    janus::deactivate(grain);
    auto idling = janus::cluster::idle();
    co_await idling;
    auto reloading = grain.ask(std::int64_t{read_only});
    (void)co_await reloading;
}

std::string failure_in_test(char const* name, std::vector<std::int64_t> const& steps)
{
    janus::Options options;
    options.store = "memory";
    options.workers = 2;
    janus::TestCase test;
    test.body = [&](janus::ActorSystem& system) {
        system.run([&] { return run_steps_and_reload(janus::String(name), steps); });
    };
    auto const failure = janus::detail::run_test(test, options, {});
    return failure ? failure->text.substr(0, failure->text.find(';')) : "";
}

} // namespace

TEST_CASE("a test fails if a grain acknowledges what it has not stored", "[state_check]")
{
    std::string const start = "Careless(\"a\") has acknowledged a value of ";
    CHECK(failure_in_test("a", {change, change, change, read_only}) == "");
    CHECK(failure_in_test("a", {false_hint}) == start + "`count` that it has not stored");
    CHECK(failure_in_test("a", {false_session_hint}) ==
          start + "`visits` that it has not replicated");
    CHECK(failure_in_test("a", {change, keep_pointer, bypass_journal}) ==
          start + "`numbers` that it has not stored");
    CHECK(failure_in_test("a", {change_lossy}) ==
          start + "`lossy` that its next activation has not loaded");
    CHECK(failure_in_test("varying", {read_only}) ==
          "Careless(\"varying\") has acknowledged a value of `serial` that its next activation has "
          "not loaded");
}

TEST_CASE("a simulation reports a false hint", "[state_check]")
{
    Step const step = GENERATE(false_hint, show_through_task);
    world_test::Cluster sim(1);
    sim.world.node(0).run([&] { return run_steps_and_reload(janus::String("a"), {step}); });
    CHECK(sim.finish() ==
          "Careless(\"a\") has acknowledged a value of `count` that it has not stored");
}

} // namespace state_check_test

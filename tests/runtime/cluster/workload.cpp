#include "workload.hpp"

#include "node/cluster_member.hpp"

namespace world_test {

namespace {

std::function<void()> before_message; // set only while a workload runs
std::function<void()> reminded;

} // namespace

void Tally::on_reminder()
{
    if (reminded) {
        reminded();
    }
}

janus::Behaviour Tally::run(janus::Mailbox<PortMsg>& inbox)
{
    for (;;) {
        PortMsg& message = co_await inbox.next();
        auto& [number, reply] = janus::as<PortMsg::Count>(message);
        if (before_message) {
            before_message();
        }
        if (pause != 0) {
            auto sleeping = janus::sleep(janus::milliseconds(pause));
            co_await sleeping;
        }
        if (number == set_reminder) {
            janus::grain_remind("once", janus::seconds(15));
        } else if (number != 0) {
            auto const before = last.get(number >> 32);
            count = before && *before >= number ? INT64_MIN : count + 1;
            last.set(number >> 32, number);
            if (counted) {
                counted(key, count);
            }
        }
        if (reply) {
            reply.send(count);
        }
    }
}

namespace {

class Workload {
public:
    Workload(std::uint64_t seed, std::optional<janus::detail::PlantedBug> planted)
        : random_(janus::detail::mixed(seed)), sim_(seed, settings(planted))
    {
        before_message = [this] {
            auto const node = janus::detail::current_runtime().nodes->home_of({});
            auto const& store = sim_.world.store();
            std::size_t const number = (node & 0xFFFF'FFFF) - 1;
            note(store.membership().is_active(node) || store.is_behind(number)
                     ? ""
                     : "a replaced grain runs");
        };
        reminded = [this] {
            note(now() < reminder_set_ + 15'000 ? "a reminder has come early" : "");
            awaits_reminder_ = false;
        };
        Tally::counted = [this](std::int64_t key, std::int64_t count) {
            if (relays_ && key < listener && count > 0) {
                janus::grain<Tally>(listener).tell(PortMsg::Count{key << 32 | count, {}});
            }
        };
    }
    ~Workload()
    {
        before_message = reminded = nullptr;
        Tally::counted = nullptr;
    }

    std::string run()
    {
        World& world = sim_.world;
        for (std::size_t const node : world.living()) {
            janus::detail::start_function(world.node(node).runtime(), call(node), true);
        }
        janus::detail::start_function(world.node(0).runtime(), set_reminder(), true);
        sim_.pass(janus::seconds(may_lose_ ? 61 : 36));
        is_over_ = true;
        world.heal();
        note(world.run_until_stable() ? "" : "the nodes have not come together again");
        sim_.pass(janus::seconds(5));
        for (int second = 0; awaits_reminder_ && second < 70; ++second) {
            sim_.pass(janus::seconds(1));
        }
        note(awaits_reminder_ && !may_forget_ ? "a reminder has not come" : "");
        for (std::size_t key = 0; key < grains; ++key) {
            note(world.node(0).run([&] { return ask(key, 0); }));
            note(seen_[key] > sent_[key]                 ? "a message has come twice"
                 : seen_[key] < sent_[key] && !may_lose_ ? "a message is lost"
                                                         : "");
        }
        if (relays_ && is_calm_) {
            auto const heard =
                world.node(0).run([] { return ask_port(janus::grain<Tally>(listener), 0); });
            note(heard.starts_with('-') ? "the messages of a grain are out of order" : "");
        }
        std::string const violation = sim_.finish();
        return violation.empty() ? problem_ : violation;
    }

    std::vector<std::string> const& log() const { return sim_.log.lines(); }

private:
    static constexpr std::size_t grains = 6;
    static constexpr std::int64_t listener = 100; // the key of the grain that others send to

    World::Settings settings(std::optional<janus::detail::PlantedBug> planted)
    {
        std::string kinds = "none";
        for (char const* const kind : {"yield", "wake", "late", "deactivate", "store", "net",
                                       "freeze", "migrate", "drain", "crash", "partition"}) {
            kinds += random_.next() >> 63 != 0 ? std::string(",") + kind : "";
        }
        World::Settings made = Cluster::settings(3 + random_.next() % 5, kinds, planted);
        made.faults.always = true;
        made.options.cluster.store_grace_period = janus::seconds(15);
        moves_ = made.faults.has("migrate");
        may_lose_ = made.faults.has("crash") || made.faults.has("partition");
        made.faults.set("failover", random_.next() >> 63 != 0);
        // A node that dies together with the store's server cannot write its commits back.
        may_forget_ = made.faults.has("failover") && (may_lose_ || made.faults.has("drain"));
        if (may_forget_ && random_.next() >> 63 != 0) {
            may_forget_ = false;
            made.faults.set("failover", false);
        }
        made.faults.set("refuse", random_.next() >> 62 == 0);
        may_lose_ = may_lose_ || made.faults.has("failover") || made.faults.has("refuse");
        relays_ = moves_ && !made.faults.has("failover");
        is_calm_ = !may_lose_ && !made.faults.has("store") && !made.faults.has("net") &&
                   !made.faults.has("freeze") && !made.faults.has("drain");
        return made;
    }

    std::int64_t now() { return sim_.clock.boot_nanoseconds() / 1'000'000; }

    // Sets a reminder in a grain that nothing else activates.
    janus::Behaviour set_reminder()
    {
        reminder_set_ = now();
        awaits_reminder_ = true;
        auto asking = janus::grain<Tally>(grains).ask(PortMsg::Count{Tally::set_reminder, {}});
        janus::Result<std::int64_t> const answer = co_await asking;
        // The reminder may have fired before the reply arrived.
        awaits_reminder_ = awaits_reminder_ && answer.is_ok();
    }

    // Calls random grains from `node`. Half of the grains are rarely written, because waiting for a
    // commit would hide a stale reply.
    janus::Behaviour call(std::size_t node)
    {
        janus::detail::current_cell().idleness = 0; // makes a draining node wait for this caller
        auto number = static_cast<std::int64_t>(node << 32);
        while (sim_.clock.boot_nanoseconds() < 33'000'000'000 && !is_over_ &&
               !sim_.world.member(node).placement().is_draining) {
            std::size_t const key = random_.next() % grains;
            bool const writes = random_.next() % (key % 2 == 0 ? 2 : 8) == 0;
            if (moves_ && random_.next() % 8 == 0) {
                std::size_t const moved = random_.next() % (grains + (relays_ ? 1 : 0));
                sim_.world.member(node).placement().host.tell(
                    janus::grain<Tally>(moved == grains ? listener : moved).address(),
                    {.kind = janus::detail::GrainControl::migrate, .node = 1 + random_.next() % 3});
            }
            for (std::uint64_t more = writes ? random_.next() % 12 : 0; more > 0; --more) {
                ++sent_[key];
                janus::grain<Tally>(key).tell(PortMsg::Count{++number, {}});
                auto pause = janus::sleep(janus::milliseconds(1));
                co_await pause;
            }
            auto asking = ask(key, writes ? ++number : 0);
            std::string const failure = co_await asking;
            note(may_lose_ ? "" : failure);
            auto pause = janus::sleep(janus::milliseconds(1 << random_.next() % 11));
            co_await pause;
        }
    }

    // Asks a grain, and checks that the reply is at least as recent as every reply that any caller
    // had received when the call began.
    janus::Task<std::string> ask(std::size_t key, std::int64_t number)
    {
        std::int64_t const least = seen_[key] + (number != 0 ? 1 : 0);
        sent_[key] += number != 0 ? 1 : 0;
        auto asking = janus::grain<Tally>(key).ask(PortMsg::Count{number, {}},
                                                   janus::seconds(may_lose_ && !is_over_ ? 1
                                                                  : is_calm_             ? 5
                                                                                         : 30));
        janus::Result<std::int64_t> const answer = co_await asking;
        if (answer.is_error()) {
            co_return "a call has failed with " + answer.error().name().to_std();
        }
        note(*answer < 0                       ? "messages are out of order"
             : *answer < least && !may_forget_ ? "an answer is stale"
                                               : "");
        seen_[key] = std::max(seen_[key], *answer);
        co_return "";
    }

    void note(std::string const& problem) { problem_ = problem_.empty() ? problem : problem_; }

    janus::detail::SeededRandom random_;
    bool moves_ = false;
    bool relays_ = false;
    bool may_lose_ = false;   // messages may be lost
    bool may_forget_ = false; // acknowledged writes may be lost
    bool is_over_ = false;
    bool is_calm_ = false; // only migrations can delay a call
    bool awaits_reminder_ = false;
    std::int64_t reminder_set_ = 0;
    std::array<std::int64_t, grains> sent_{};
    std::array<std::int64_t, grains> seen_{};
    std::string problem_;
    Cluster sim_;
};

} // namespace

std::string run_workload(std::uint64_t seed, std::optional<janus::detail::PlantedBug> planted,
                         std::vector<std::string>* log)
{
    Workload workload(seed, planted);
    std::string const problem = workload.run();
    if (log != nullptr) {
        *log = workload.log();
    }
    return problem;
}

} // namespace world_test

#include "upgrade.hpp"

#include <set>

#include <fmt/format.h>

#include <janus/grain.hpp>

#include "../tools/sim/sample_cluster.hpp"
#include "../wire/wire/two_versions.hpp"
#include "message/runtime.hpp"
#include "sim/seeded_random.hpp"

namespace two_versions {

namespace {

// Both versions agree on these words. A message carries the word along with the enum, so that the
// receiver can tell whether the enum has kept its meaning.
janus::String meaning_of(OldAction action)
{
    return std::array{"Pay", "Refund", "Close"}.at(static_cast<std::size_t>(action));
}

janus::String meaning_of(NewAction action)
{
    return std::array{"Pay", "Hold", "Refund", "Close"}.at(static_cast<std::size_t>(action));
}

// What the grains have seen in the current run.
struct Observations {
    std::string problem;
    std::set<std::int64_t> awaited_reminders; // the keys of the ledgers

    void expect(bool holds, std::string const& otherwise)
    {
        if (!holds && problem.empty()) {
            problem = otherwise;
        }
    }
};
Observations observed;

// A grain that stores the last action. With `is_archive` it is a type that only version 2 has.
template <int version, bool is_archive = false> class Ledger {
public:
    using Msg = LedgerMsg<version>;

    explicit Ledger(std::int64_t key) : key_(key) {}

    janus::Behaviour run(janus::Mailbox<Msg>& inbox)
    {
        for (;;) {
            Msg& message = co_await inbox.next();
            observed.expect(meaning_of(last_) == last_meaning_,
                            "a stored enum has changed its meaning");
            if (janus::which(message) == Msg::Case::Do) {
                act(janus::as<typename Msg::Do>(message));
            } else if (janus::which(message) == Msg::Case::Call) {
                auto call = std::move(janus::as<typename Msg::Call>(message));
                auto asking =
                    call.who.ask(typename Msg::Do{Action<version>::Close, "Close", 7, {}});
                auto const answer = co_await asking;
                call.reply.send(answer.is_ok() ? janus::String() : answer.error().name());
            }
        }
    }

    void on_reminder() { observed.awaited_reminders.erase(key_); }
    std::uint32_t migrate(std::uint32_t, janus::OldState const&) { return 2; }

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("last", last_);
        archive& boost::serialization::make_nvp("last_meaning", last_meaning_);
    }

private:
    void act(typename Msg::Do& request)
    {
        observed.expect(meaning_of(request.action) == request.meaning && request.fee == 7,
                        fmt::format("{} has arrived as {}", request.meaning.view(),
                                    meaning_of(request.action).view()));
        last_ = request.action;
        last_meaning_ = request.meaning;
        if (request.action == Action<version>::Pay && !is_archive) {
            janus::grain_remind("due", janus::seconds(3));
            observed.awaited_reminders.insert(key_);
        }
        request.reply.send(request.action);
    }

    std::int64_t const key_;
    Action<version> last_ = Action<version>::Pay;
    janus::String last_meaning_ = "Pay";
};

} // namespace

} // namespace two_versions

template <int version, bool is_archive>
struct janus::actor_traits<two_versions::Ledger<version, is_archive>> {
    using message = two_versions::LedgerMsg<version>;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = is_archive ? "accounts.Archive" : "bank.Ledger";
    static constexpr int revision = version;
};

namespace two_versions {

namespace {

using janus::detail::grain_type_of;
using janus::detail::ProgramTypes;

// `janus::grain` would register the type with the process, and so with the nodes of other tests.
template <int version, bool is_archive = false>
janus::ActorRef<LedgerMsg<version>> ledger(std::int64_t key)
{
    return janus::ActorRef<LedgerMsg<version>>(janus::detail::find_grain(
        janus::detail::current_runtime(), grain_type_of<Ledger<version, is_archive>>,
        *janus::detail::encode_key(std::tuple{key})));
}

// Returns the name of the error, or an empty string.
template <int version> janus::Task<std::string> ask_to_act(std::int64_t key, Action<version> action)
{
    auto asking = ledger<version>(key).ask(
        typename LedgerMsg<version>::Do{action, meaning_of(action), 7, {}}, janus::seconds(30));
    janus::Result<Action<version>> const answer = co_await asking;
    observed.expect(answer.is_error() || *answer == action, "a reply has changed its meaning");
    co_return answer.is_ok() ? "" : answer.error().name().to_std();
}

// Asks a ledger, which may live on an old node, to call an archive.
janus::Task<std::string> ask_to_call_archive(std::int64_t key)
{
    auto asking =
        ledger<2>(key).ask(LedgerMsg<2>::Call{ledger<2, true>(key), {}}, janus::seconds(30));
    janus::Result<janus::String> const answer = co_await asking;
    co_return answer.is_ok() ? answer->to_std() : answer.error().name().to_std();
}

} // namespace

class Upgrade {
public:
    explicit Upgrade(std::uint64_t seed)
        : random_(janus::detail::mixed(seed)), sim_(seed, settings())
    {
        observed = {};
    }

    std::string run()
    {
        call_for_a_while();
        for (bool const to_new : {true, false}) {
            for (std::size_t const former : sim_.world.living()) {
                start_node(to_new);
                call_for_a_while();
                drain(former);
            }
        }
        // The ledgers that hold a case of version 2 are unreadable until such a node returns.
        start_node(true);
        for (int second = 0; second < 90 && !observed.awaited_reminders.empty(); ++second) {
            sim_.world.run_for(janus::seconds(1));
        }
        observed.expect(observed.awaited_reminders.empty(), "a reminder has not fired");
        for (std::int64_t key = 0; key < ledgers; ++key) {
            std::string const error = sim_.world.node(sim_.world.living().front()).run([key] {
                return ask_to_act<1>(key, OldAction::Close);
            });
            observed.expect(error.empty(), "a grain stays on a node that cannot read it: " + error);
        }
        std::string const violation = sim_.finish();
        return observed.problem.empty() ? violation : observed.problem;
    }

    std::vector<std::string> const& log() const { return sim_.log.lines(); }

private:
    static constexpr std::int64_t ledgers = 8;

    std::uint64_t below(std::uint64_t end) { return (random_.next() >> 8) % end; }

    janus::detail::World::Settings settings()
    {
        auto made = world_test::Cluster::settings(2 + below(2), "yield,wake,late,deactivate");
        made.types = &old_program_;
        return made;
    }

    void start_node(bool is_new)
    {
        std::size_t const node =
            sim_.world.start_another({}, is_new ? &new_program_ : &old_program_);
        if (is_new) {
            new_nodes_.insert(node);
        }
        observed.expect(sim_.world.run_until_stable(), "a node of another version cannot join");
    }

    void drain(std::size_t node)
    {
        new_nodes_.erase(node);
        sim_.world.drain(node);
        call_for_a_while(node);
        observed.expect(sim_.world.run_until_stable(), "a drain does not end");
    }

    void call_for_a_while(std::optional<std::size_t> draining = {})
    {
        for (int call = 0; call < 8; ++call) {
            std::vector<std::size_t> callers = sim_.world.living();
            std::erase(callers, draining);
            call_from(callers[below(callers.size())], static_cast<std::int64_t>(below(ledgers)));
            sim_.world.run_for(janus::milliseconds(1 << below(10)));
        }
    }

    void call_from(std::size_t node, std::int64_t key)
    {
        janus::ActorSystem& caller = sim_.world.node(node);
        std::string error;
        if (!new_nodes_.contains(node)) {
            auto const action = static_cast<OldAction>(below(3));
            error = caller.run([=] { return ask_to_act<1>(key, action); });
        } else if (below(4) == 0) {
            error = caller.run([=] { return ask_to_call_archive(key); });
        } else {
            auto const action = static_cast<NewAction>(below(4));
            error = caller.run([=] { return ask_to_act<2>(key, action); });
            if (action == NewAction::Hold && error.empty()) {
                were_on_hold_.insert(key);
            } else if (action == NewAction::Hold && error == "Unhandled") {
                return;
            }
        }
        bool const is_unreadable = new_nodes_.empty() && were_on_hold_.contains(key);
        observed.expect(error.empty() || (is_unreadable && error == "StorageFailed"),
                        fmt::format("a call to ledger {} has failed with {}", key, error));
    }

    ProgramTypes const old_program_{{&grain_type_of<Ledger<1>>},
                                    {&janus::type_info<LedgerMsg<1>>::wire}};
    ProgramTypes const new_program_{{&grain_type_of<Ledger<2>>, &grain_type_of<Ledger<2, true>>},
                                    {&janus::type_info<LedgerMsg<2>>::wire}};
    janus::detail::SeededRandom random_;
    std::set<std::size_t> new_nodes_;     // the nodes of version 2 that are not draining
    std::set<std::int64_t> were_on_hold_; // the ledgers that have stored a case of version 2
    world_test::Cluster sim_;
};

} // namespace two_versions

std::string world_test::run_upgrade(std::uint64_t seed, std::vector<std::string>* log)
{
    two_versions::Upgrade upgrade(seed);
    std::string const problem = upgrade.run();
    if (log != nullptr) {
        *log = upgrade.log();
    }
    return problem;
}

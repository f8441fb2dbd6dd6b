#pragma once
// CallJudge decides whether the outcomes of the workload's calls are allowed, given the faults that
// were active. It keeps the first problem that it finds.

#include <fmt/format.h>

#include "availability.hpp"
#include "ledger.hpp"

namespace world_test {

// Describes one call.
struct Call {
    std::size_t node; // of the caller
    std::int64_t key;
    janus::Duration timeout;
    // The caller may wait this long for a success while the cluster must serve it.
    janus::Duration allowance;
    janus::Duration first_attempt{}; // when the caller began to try
    janus::Duration begun{};
    bool is_nested = false; // the handler calls other grains
};

class CallJudge {
public:
    using Duration = janus::Duration;

    CallJudge(janus::detail::World& world, Availability& availability)
        : world_(world), availability_(availability)
    {}

    void report(std::string const& problem)
    {
        if (problem_.empty() && !problem.empty()) {
            problem_ = fmt::format("{} (at {} ms)", problem, availability_.now().millis());
        }
    }
    std::string const& problem() const { return problem_; }

    // Checks the time that a call has taken, and its error if it has one.
    void on_end(Call const& call, janus::Option<janus::AskError> const& error)
    {
        availability_.update();
        Duration const now = availability_.now();
        auto const shards = call.is_nested ? janus::detail::ModelShards::all_shards
                                           : world_.store().shards().part_of(row_of(call));
        Duration const promised = is_locked(call)
                                      ? Duration()
                                      : std::min(availability_.promised_time(call.node),
                                                 availability_.promised_time_of_shards(shards));
        if (now > call.begun + call.timeout + max_lateness &&
            !was_frozen_since(call.node, call.begun)) {
            report(describe(call) + " has outlasted its deadline");
        }
        if (std::min(now - call.first_attempt, promised) >= call.allowance) {
            report(describe(call) + " is not served in time");
        }
        if (error && !is_excused(*error, call, promised > now - call.begun)) {
            report(fmt::format("{} has failed with {}", describe(call), error->name().view()));
        }
    }

    void on_frozen(std::size_t node) { last_frozen_[node] = availability_.now(); }
    bool was_frozen_since(std::size_t node, Duration time) const
    {
        return last_frozen_.contains(node) && last_frozen_.at(node) >= time;
    }

    // -- the account of messages. Each caller must use a grain sequentially.

    // Returns the serial for the caller's next message to the grain. A message is certain if it
    // must be handled unless a member is lost, which holds for a send but not for an ask.
    std::int64_t next_serial(std::int64_t caller, std::int64_t key, bool is_certain)
    {
        Account& account = accounts_[{caller, key}];
        if (is_certain && account.unconfirmed++ == 0) {
            account.first_unconfirmed = availability_.now();
        }
        return ++account.sent;
    }
    // Returns the highest total of the grain that any caller has seen.
    std::int64_t seen(std::int64_t key) { return seen_[key]; }
    // Returns the pairs of caller and key whose last sends no reply has confirmed.
    std::vector<std::pair<std::int64_t, std::int64_t>> accounts_with_sends() const
    {
        std::vector<std::pair<std::int64_t, std::int64_t>> all;
        for (auto const& [pair, account] : accounts_) {
            if (account.unconfirmed != 0) {
                all.push_back(pair);
            }
        }
        return all;
    }

    struct Counted {
        std::int64_t caller;
        std::int64_t key;
        std::int64_t seen_before; // `seen(key)` when the call began
        std::int64_t added;       // 1 for a write, and 0 for a read
    };
    // Checks the reply to an `Add`, which must reflect all earlier replies and the caller's sends.
    void on_counts(Counted const& call, std::int64_t reply)
    {
        auto const complain = [&](std::string_view what) {
            report(fmt::format("{} (Ledger({}), caller {})", what, call.key, call.caller));
        };
        if (reply == Ledger::out_of_order) {
            return complain("messages are out of order");
        }
        Ledger::Counts const counts = Ledger::decode(reply);
        Account& account = accounts_[{call.caller, call.key}];
        bool const may_lose_sends = may_have_lost_messages_since(account.first_unconfirmed);
        std::int64_t const expected =
            account.confirmed + call.added + (may_lose_sends ? 0 : account.unconfirmed);
        if (counts.of_caller > account.sent) {
            complain("a message has come twice");
        } else if (counts.total < call.seen_before + call.added && !may_forget) {
            complain("a reply is stale");
        } else if (counts.of_caller < expected && !may_forget) {
            complain("a message is lost although no member was");
        }
        seen_[call.key] = std::max(seen_[call.key], counts.total);
        account.confirmed = counts.of_caller;
        account.unconfirmed = 0;
    }

    // Acknowledged writes may be lost in an asynchronous failover.
    bool may_forget = false;

private:
    // The simulator fires timers up to 10 ms late, and lets a little time pass between turns.
    static constexpr Duration max_lateness = janus::milliseconds(100);

    struct Account {
        std::int64_t sent = 0;
        std::int64_t confirmed = 0;   // the count in the last reply
        std::int64_t unconfirmed = 0; // the sends since that reply
        Duration first_unconfirmed;
    };

    static std::string describe(Call const& call)
    {
        return fmt::format("a call from {} to Ledger({}) at {} ms",
                           janus::detail::World::name_of(call.node), call.key, call.begun.millis());
    }

    static janus::StoreKey row_of(Call const& call)
    {
        return {std::string(janus::actor_traits<Ledger>::name),
                *janus::detail::encode_key(std::tuple{call.key})};
    }

    bool is_locked(Call const& call) const
    {
        return availability_.was_any_locked() &&
               (call.is_nested || availability_.was_locked(row_of(call)));
    }

    // An asynchronous failover can undo a migration whose mailbox has already been transferred.
    bool may_have_lost_messages_since(Duration time) const
    {
        return availability_.has_lost_member_since(time) ||
               (world_.settings().faults.has("failover") &&
                world_.store().replication == janus::detail::Replication::asynchronous);
    }

    bool is_excused(janus::AskError const& error, Call const& call, bool was_promised) const
    {
        using Case = janus::AskError::Case;
        auto const& faults = world_.settings().faults;
        switch (janus::which(error)) {
        case Case::Timeout:
        case Case::Overloaded:
            return true;     // the allowance has been checked
        case Case::NodeLost: // a draining node does not wait for a call whose deadline has passed
            return may_have_lost_messages_since(call.begun) ||
                   availability_.now() >= call.begun + call.timeout;
        case Case::StorageFailed: // a node refuses new asks until its store works again
            return !was_promised || faults.has("refuse") || faults.has("outage");
        default:
            return false;
        }
    }

    janus::detail::World& world_;
    Availability& availability_;
    std::map<std::size_t, Duration> last_frozen_;
    std::map<std::pair<std::int64_t, std::int64_t>, Account> accounts_; // by caller and key
    std::map<std::int64_t, std::int64_t> seen_;
    std::string problem_;
};

} // namespace world_test

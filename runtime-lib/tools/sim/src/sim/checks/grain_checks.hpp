#pragma once
// The simulator's checks of grains: activations, commits, sessions, progress and time.

#include <map>
#include <memory>
#include <set>
#include <span>
#include <unordered_map>

#include <fmt/format.h>

#include <janus/store.hpp>

#include "activation/grain_activation.hpp"
#include "membership/membership_view.hpp"
#include "message/node_directory.hpp"
#include "message/runtime.hpp"
#include "sim/checks/verdict.hpp"
#include "sim/database/model_store.hpp"

namespace janus::detail {

class World;

/// ActivationCheck verifies that a superseded activation stays silent. Once a grain has been
/// activated on the node that owns its row, no turn that begins in an earlier activation may
/// release a reply or a message.
class ActivationCheck {
public:
    explicit ActivationCheck(Verdict& verdict) : verdict_(verdict) {}

    void wakes(GrainActivation& grain);
    void takes(GrainActivation& grain);

    /// The store of the cluster, or null outside a world.
    ModelStore* store = nullptr;

private:
    Verdict& verdict_;
    // Records for each grain and each node that has activated it whether a later activation exists.
    std::map<StoreKey, std::map<Runtime const*, bool>> is_superseded_;
    std::set<std::pair<StoreKey, Runtime const*>> unclaimed_; // the provisional activations
};

/// CommitCheck verifies that a grain's held effects are not released before the store has
/// everything that the grain had written by then. It adds a marker to the held effects, which is
/// released or dropped together with them.
class CommitCheck {
public:
    explicit CommitCheck(Verdict& verdict) : verdict_(verdict) {}

    void wakes(GrainActivation& grain) { grains_.erase(key_of(grain)); }
    void takes(GrainActivation& grain);
    void writes(GrainActivation& grain, std::uint64_t write_id);
    /// The store calls this when a write is durable, including the earlier writes merged into it.
    void stored(std::uint64_t write_id);

private:
    // The writes of one activation, numbered from 1.
    struct Writes {
        std::string grain;
        std::uint64_t begun = 0;
        std::uint64_t stored = 0;
        std::map<std::uint64_t, std::uint64_t> open{}; // ids of unstored writes, by number
    };
    struct Write {
        std::shared_ptr<Writes> of;
        std::uint64_t number;
    };

    // A grain that hibernates keeps its generation, but not its GrainActivation.
    using Key = std::pair<Runtime const*, std::uint32_t>;
    static Key key_of(GrainActivation const& grain)
    {
        return {&grain.runtime(), address_of(grain.cell()).generation};
    }

    void mark(GrainActivation& grain, std::shared_ptr<Writes> const& writes);

    Verdict& verdict_;
    std::map<Key, std::shared_ptr<Writes>> grains_;
    std::unordered_map<std::uint64_t, Write> open_; // by id
};

/// SessionCheck verifies that a change to a session is in the copies that the row names before the
/// turn's effects are released, that each activation finds the last such change, and that a session
/// starts again only if it has expired or all nodes with a copy are gone. It is suspended after an
/// asynchronous failover, because the row may then name former copies.
class SessionCheck {
public:
    explicit SessionCheck(Verdict& verdict) : verdict_(verdict) {}

    void restores(GrainActivation& grain, std::string_view bytes);
    void changes(GrainActivation& grain, std::string_view bytes);
    void loses(std::string const& key, NodeId primary, NodeId backup);
    void stored(StoreWrite const& write);

    World* world = nullptr; ///< Nothing is checked until it is set.

private:
    // The changes of one session, numbered from 1.
    struct History {
        std::string grain;
        std::map<std::size_t, std::uint64_t> numbers; // the last change with each hash of bytes
        std::uint64_t changes = 0;
        std::uint64_t released = 0; // the last change whose effects were released
        std::uint64_t activations = 0;
        Duration used_at;
        bool is_lost = false;
        NodeId primary = 0; // this node and the backup are those that the row names
        NodeId backup = 0;

        bool includes(std::string_view bytes, std::uint64_t change) const;
    };

    bool is_enabled() const;
    void check_copies(std::string const& key, NodeId host, std::uint64_t change);

    Verdict& verdict_;
    std::map<std::string, History> histories_;
};

/// ProgressCheck verifies that a grain that is not busy receives the messages that
/// wait for it on any node, even while it migrates, and receives its reminders, but never early.
/// Time that the grain spends in its handlers depends on the program and does not count. A fault of
/// a shard excuses only the grains of that shard.
class ProgressCheck {
public:
    explicit ProgressCheck(Verdict& verdict) : verdict_(verdict) {}

    void wakes(GrainActivation const& grain);
    /// Call it when the grain takes or refuses a message.
    void ends_wait_of_message(GrainActivation const& grain);
    void reminds(GrainActivation const& grain, std::int64_t due);
    /// Call it about once a second, between turns.
    void check(std::span<Runtime* const> nodes, std::map<StoreKey, StoreRow> const& rows,
               MembershipView const& membership, ModelShards const& shards);

private:
    using Grains = std::map<StoreKey, std::string>; // with their display names
    using Waits = std::map<StoreKey, std::int64_t>; // when each wait began

    Grains overdue(std::map<StoreKey, StoreRow> const& rows,
                   MembershipView const& membership) const;
    void check_waits(Waits& waits, Grains const& waiting, std::set<StoreKey> const& busy,
                     std::int64_t limit, std::string const& problem);

    Verdict& verdict_;
    Waits messages_;
    Waits reminders_;
};

/// TimeCheck compares what the nodes do with the true time, which none of them can read once clocks
/// have jumped. ProgressCheck does the same for reminders.
class TimeCheck {
public:
    explicit TimeCheck(Verdict& verdict) : verdict_(verdict) {}

    void expires(GrainActivation const& grain, std::string_view what, Timestamp end)
    {
        if (verdict_.clock.wall_time() < end) {
            verdict_.record_violation(
                fmt::format("{} of {} has expired early", what, grain.text()));
        }
    }
    /// A wrong time in a row would make a healthy node act early or late.
    void writes(GrainActivation const& grain)
    {
        if (wall_time(grain) != verdict_.clock.wall_time()) {
            verdict_.record_violation(fmt::format("{} is stored with a wrong time", grain.text()));
        }
    }

private:
    Verdict& verdict_;
};

} // namespace janus::detail

#pragma once
// A feed follows one view of one grain for all of its viewers on this node. Feed is the handle
// through which sockets command the feed's actor, and Feeds finds the feed of a view. Any thread
// may use both.

#include <atomic>
#include <map>
#include <variant>

#include <janus/set.hpp>

#include "api/client_link.hpp"
#include "api/decoding.hpp"

namespace janus::detail {

/// A command to a feed's actor, about one of its viewers.
struct FeedCommand {
    struct Join {
        std::shared_ptr<ClientLink> link;
        std::int64_t id;
        Option<ViewPosition> resumes;
    };
    struct Leave {
        bool may_return; ///< The connection has broken, so the viewer's value is kept for a while.
    };
    /// Asks for a value that is read after this command.
    struct Refresh {
        std::int64_t number;
    };
    /// Reports that the viewer's link may have capacity again.
    struct Unblock {};
    /// Makes the feed drop its earlier values, and end the subscriptions of these callers.
    struct Evict {
        Set<String> callers;
        std::shared_ptr<void const> round; ///< No other round of evictions begins while it lives.
    };

    std::uint64_t viewer; ///< It is 0 for `Evict`.
    std::variant<Join, Leave, Refresh, Unblock, Evict, ApiInput> action;
};

/// The state that a feed's actor shares with other threads: its commands and its use of memory.
class Feed {
public:
    /// Viewers with the same name share a feed. It has the arguments beside the message, because
    /// the grain's node may refuse one viewer's arguments and accept those of another.
    using Name = std::tuple<ApiCase const*, std::string, std::string, String>;

    Feed(Name feed_name, ApiTarget feed_target, std::int64_t budget)
        : name(std::move(feed_name)), target(std::move(feed_target)), memory_budget(budget)
    {}

    /// Queues a command and wakes the actor. Returns false if the feed has ended.
    bool post(FeedCommand command);

    bool has_tick() const { return target.type->room && target.type->room->tick > Duration(); }

    // -- For the feed's actor
    /// Sets the cell that `post` wakes.
    void attach(Cell& cell);
    bool has_commands() const noexcept { return has_commands_.load(std::memory_order_acquire); }
    std::vector<FeedCommand> take_commands();
    /// While inputs are held, they do not wake the actor or count for `has_commands`.
    void hold_inputs(bool are_held);
    /// Ends the feed, unless a command has arrived and `is_forced` is false.
    bool try_close(bool is_forced);
    /// Adds to the number of a caller's viewers that share a value. `needed_bytes` is the size of
    /// what these viewers need, and must live for as long as any of them is counted.
    void count_for_caller(std::atomic<std::int64_t> const& needed_bytes, String const& caller,
                          std::int64_t change);

    /// Returns the bytes that each caller needs. The callers of one value have equal shares in it.
    /// The rest of `retained_bytes` are earlier values, which only save bytes.
    std::map<String, std::int64_t> shares();

    /// The estimated size of the values and the message that the feed keeps.
    std::atomic<std::int64_t> retained_bytes{0};
    Name const name;
    ApiTarget const target;
    std::int64_t const memory_budget; ///< For the whole node.

private:
    Lock lock_;
    std::vector<FeedCommand> commands_;
    std::map<std::atomic<std::int64_t> const*, std::map<String, std::int64_t>> counts_by_caller_;
    std::atomic<bool> has_commands_{false};
    Cell* cell_ = nullptr;
    bool is_closed_ = false;
    bool holds_inputs_ = false;
};

/// The feeds of one node, by name.
class Feeds : public std::enable_shared_from_this<Feeds> {
public:
    /// Adds a viewer to the feed of the target, and starts that feed if necessary. Call it from an
    /// actor. The id must not be in use.
    void join(ApiTarget target, FeedCommand::Join viewer, CallerLimits::Permit permit,
              std::int64_t memory_budget);
    /// Ends a feed like `Feed::try_close`, and forgets it.
    bool try_close(Feed& feed, bool is_forced);
    std::size_t count();
    /// Sends `Evict` to the feeds of the callers that use the most memory, if all feeds together
    /// exceed `budget`.
    void enforce_budget(std::int64_t budget);

    /// The sum of `Feed::retained_bytes`.
    std::atomic<std::int64_t> retained_bytes{0};

private:
    Lock lock_;
    std::map<Feed::Name, std::shared_ptr<Feed>> feeds_;
    std::uint64_t last_viewer_ = 0;
    std::weak_ptr<void const> eviction_round_;
};

} // namespace janus::detail

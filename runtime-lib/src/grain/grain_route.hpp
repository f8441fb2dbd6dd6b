#pragma once
// GrainRoute: where a grain lives, if there are several nodes. Each node that uses the grain has a
// cell for it, so references never leave the node: on one of them the grain runs, on the others the
// cell passes its messages on (decision 79). Only in the turns of that cell.

#include <janus/detail/grain/grain_activation.hpp>
#include <janus/store.hpp>

#include "message/grain_directory.hpp"
#include "message/recent_receivers.hpp"

namespace janus::detail {

inline StoreKey row_of(GrainActivation const& grain)
{
    return {std::string(grain.type().name), grain.key()};
}

class GrainRoute {
public:
    enum class Place : std::uint8_t {
        here,
        elsewhere, // or nowhere; all that waited has been seen to
        unknown    // the cell is woken when there is news
    };
    enum class Permit : std::uint8_t {
        held,
        lapsed, // for now; the cell is woken to look again
        lost    // another node may have the grain
    };

    virtual ~GrainRoute() = default;

    // -- while the grain sleeps
    // `is_wanted`: it is to wake up even without a message.
    virtual Place locate(bool is_wanted) = 0;
    // True: there is nothing to remember.
    virtual bool try_release() = 0;
    /// Returns true if this node is about to leave, but other nodes may still send to the grain.
    virtual bool expects_messages() = 0;

    // -- while it is awake
    // Its row, or that of an older name.
    virtual void load(StoreKey key, Store::Loaded done) = 0;
    // After the hooks of these names.
    virtual void activated() = 0;
    virtual void deactivated() = 0;
    // Whether it may answer.
    virtual Permit permit() = 0;
    // Between two messages, before the mailbox is looked at. True: it is to sleep now, and move.
    virtual bool must_leave() = 0;
    // The name of the node that it leaves for.
    virtual Option<String> destination() const = 0;

    // -- at any time
    virtual RecentReceivers& receivers() = 0;
    virtual void on_control(GrainControl const& note) = 0;
    virtual void accept_transferred(OwnedEnvelope message) = 0;
    // Its incarnation has; without one, it was killed.
    virtual void ended(ExitReason const& reason) = 0;
};

class GrainRoutes {
public:
    // Any thread; it must not call the host.
    virtual std::unique_ptr<GrainRoute> open(GrainActivation& grain) = 0;
    /// Returns whether this node should now scan the store for overdue reminders of the type. It is
    /// harmless if several nodes do. Any thread may call it.
    virtual bool scans_reminders_of(GrainType const& type) = 0;

protected:
    ~GrainRoutes() = default;
};

} // namespace janus::detail

// Monitors and links between the running actor and another one.

#include <janus/registry.hpp>

#include <janus/detail/message/body.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/spawn.hpp>

#include "actor/cold_state.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"

namespace janus::detail {

namespace {

// A link that a grain has made itself. Unlike a link to the grain, it ends with the activation.
class OwnLink final : public IncarnationResource {
public:
    OwnLink(Address grain, Address other) : grain_(*grain.cell), other_(other) {}

    void end(ExitReason const& reason) noexcept override
    {
        if (grain_.cold_state->links.remove(other_)) {
            post_signal_about(other_, Signal::Kind::exit, address_of(grain_), 0, reason);
        }
    }
    bool has_ended() const noexcept override { return !grain_.cold_state->links.contains(other_); }

private:
    Cell& grain_;
    Address const other_;
};

} // namespace

void monitor_address(Address address, std::function<Behaviour(Pid, ExitReason const&)> handler)
{
    Cell& cell = current_cell();
    std::uint64_t const number = cell.runtime->new_monitor();
    cold_state_of(cell).watching.emplace(number, ColdState::Watched{address, std::move(handler)});
    post_signal_about(address, Signal::Kind::monitor, own_address(), number);
}

void demonitor_address(Address address)
{
    Cell& cell = current_cell();
    ColdState& cold_state = cold_state_of(cell);
    for (auto watched = cold_state.watching.begin(); watched != cold_state.watching.end();) {
        if (watched->second.target == address) {
            post_signal_about(address, Signal::Kind::demonitor, own_address(), watched->first);
            watched = cold_state.watching.erase(watched);
        } else {
            ++watched;
        }
    }
    std::erase_if(cold_state.postponed,
                  [&](ColdState::Notice const& notice) { return notice.pid == pid_of(address); });
    std::erase_if(cold_state.awaiting_marker,
                  [&](auto const& notice) { return notice.second.pid == pid_of(address); });
}

void trap_exits_here(bool on)
{
    cold_state_of(current_cell()).traps_exits = on;
}

void link_address(Address address)
{
    // The resource is made first, so that a panic leaves no link behind.
    auto resource =
        own_address().is_grain() ? std::make_unique<OwnLink>(own_address(), address) : nullptr;
    auto own = std::make_unique<Signal>(Signal::Kind::link);
    own->from = address;
    post_signal(own_address(), std::move(own));
    post_signal_about(address, Signal::Kind::link, own_address());
    if (resource != nullptr) {
        post_resource(own_address(), std::move(resource));
    }
}

void unlink_address(Address address)
{
    auto own = std::make_unique<Signal>(Signal::Kind::unlink);
    own->from = address;
    post_signal(own_address(), std::move(own));
    post_signal_about(address, Signal::Kind::unlink, own_address());
}

} // namespace janus::detail

#pragma once
// ActivationListeners holds the actors that wait for a grain to become active or inactive, such as
// its supervisor. Only the turns of the grain's cell may use it.

#include <memory>
#include <vector>

#include <janus/detail/message/address.hpp>

#include "message/signal.hpp"

namespace janus::detail {

class ActivationListeners {
public:
    enum class Event : std::uint8_t {
        loaded,      ///< The state is restored and the hooks begin.
        unavailable, ///< No node can host the grain now, or another process owns it.
        /// The activation has succeeded or failed, or takes place on another node. This also
        /// removes the listeners of the two events above.
        activated,
        deactivated
    };

    /// Runs `work` in the cell of `listener` after the next `event`.
    void add(Event event, Address listener, std::shared_ptr<Call> work)
    {
        listeners_.push_back({event, listener, std::move(work)});
    }
    /// Notifies and removes the listeners of `event`.
    void notify(Event event)
    {
        for (Listener& listener : std::exchange(listeners_, {})) {
            if (listener.event == event) {
                post_call(listener.address, std::move(listener.work));
            } else if (event != Event::activated || listener.event == Event::deactivated) {
                listeners_.push_back(std::move(listener));
            }
        }
    }
    bool is_empty() const { return listeners_.empty(); }

private:
    struct Listener {
        Event event;
        Address address;
        std::shared_ptr<Call> work;
    };

    std::vector<Listener> listeners_;
};

} // namespace janus::detail

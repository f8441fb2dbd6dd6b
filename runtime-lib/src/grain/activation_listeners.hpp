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
        loaded,    ///< The state is restored and the hooks begin. `activated` implies it.
        activated, ///< The activation has succeeded or failed, or takes place on another node.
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
            if (listener.event == event ||
                (listener.event == Event::loaded && event == Event::activated)) {
                post_call(listener.address, std::move(listener.work));
            } else {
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

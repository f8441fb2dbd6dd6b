#pragma once
// IncarnationResources tracks what one incarnation of a grain or supervised actor has set up and
// the next incarnation must not inherit, such as the timers that send to the actor itself. All of
// it ends with a crash, a restart, a deactivation or a migration. Use it only in the actor's turns.

#include <algorithm>
#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

#include <janus/detail/message/address.hpp>

#include "seams/core_thresholds.hpp"

namespace janus::detail {

class IncarnationResource {
public:
    IncarnationResource() = default;
    IncarnationResource(IncarnationResource const&) = delete;
    IncarnationResource& operator=(IncarnationResource const&) = delete;
    virtual ~IncarnationResource() = default;

    /// Ends the resource, because its incarnation has ended with `reason`.
    virtual void end(ExitReason const& reason) noexcept = 0;
    /// Returns whether the resource has ended by itself, like a timer whose message was handled.
    virtual bool has_ended() const noexcept = 0;
};

class IncarnationResources {
public:
    void add(std::unique_ptr<IncarnationResource> resource)
    {
        if (resources_.size() >= next_sweep_) {
            std::erase_if(resources_, [](auto const& known) { return known->has_ended(); });
            // Sweeping only when the list has doubled keeps `add` at amortised constant time.
            next_sweep_ = std::max(2 * resources_.size(), CoreThresholds::min_resources_to_sweep());
        }
        resources_.push_back(std::move(resource));
    }
    bool have_ended() const noexcept
    {
        return std::ranges::all_of(resources_, [](auto const& one) { return one->has_ended(); });
    }
    void end_all(ExitReason const& reason) noexcept
    {
        for (auto const& resource : std::exchange(resources_, {})) {
            resource->end(reason);
        }
    }

private:
    std::vector<std::unique_ptr<IncarnationResource>> resources_;
    std::size_t next_sweep_ = CoreThresholds::min_resources_to_sweep();
};

/// Adds a resource to the present incarnation of `actor`, in that actor's turn and after all
/// signals that were posted to it before. Any thread may call it.
void post_resource(Address actor, std::unique_ptr<IncarnationResource> resource);

/// Makes a one-way message that the cell's actor sends to itself end with the present incarnation,
/// as the message of a timer does. The envelope must not have been delivered yet.
void bind_message_to_incarnation(Cell& cell, Envelope& envelope);

} // namespace janus::detail

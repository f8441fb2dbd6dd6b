#pragma once
// LinkedActors is the set of actors that are linked to one actor. One actor may be linked to many
// thousands, so the set is a tree. It occupies a single pointer while it is empty, because most
// actors and grains have no links. It is not thread-safe.

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>

#include <janus/detail/message/address.hpp>

namespace janus::detail {

class LinkedActors {
public:
    bool empty() const noexcept { return actors_ == nullptr; }
    bool contains(Address actor) const { return !empty() && find(actor) != actors_->end(); }

    /// Adds the actor, unless it is already in the set.
    void add(Address actor)
    {
        if (empty()) {
            actors_ = std::make_unique<Actors>();
        }
        if (!contains(actor)) {
            actors_->emplace(actor.number, actor);
        }
    }
    /// Removes the actor, and returns whether it was in the set.
    bool remove(Address actor)
    {
        if (!contains(actor)) {
            return false;
        }
        actors_->erase(find(actor));
        if (actors_->empty()) {
            actors_.reset();
        }
        return true;
    }
    /// Empties the set, and calls `visit` for each former member in the order of their numbers.
    template <class F> void remove_each(F visit)
    {
        if (std::unique_ptr<Actors> const former = std::move(actors_)) {
            for (auto const& [number, actor] : *former) {
                visit(actor);
            }
        }
    }

private:
    using Actors = std::multimap<std::uint32_t, Address>; // actors of two nodes may share a number

    Actors::iterator find(Address actor) const
    {
        auto const [first, last] = actors_->equal_range(actor.number);
        auto const found =
            std::find_if(first, last, [&](auto const& entry) { return entry.second == actor; });
        return found == last ? actors_->end() : found;
    }

    std::unique_ptr<Actors> actors_;
};

} // namespace janus::detail

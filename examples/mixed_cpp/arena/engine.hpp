#pragma once
// The host's code that game.jan uses. `Inventory` is written for Boost.Serialization, not for
// Janus.

#include <map>
#include <string>

#include <janus/list.hpp>
#include <janus/string.hpp>
#include <janus/task.hpp>

namespace arena {

class Inventory {
public:
    void add(std::string const& item) { ++counts_[item]; }
    std::map<std::string, int> const& counts() const { return counts_; }

    template <class Archive> void serialize(Archive& archive, unsigned) { archive & counts_; }

private:
    std::map<std::string, int> counts_;
};

inline void add_item(Inventory& inventory, janus::String const& item)
{
    inventory.add(item.to_std());
}

/// Returns the monsters of a level. Throws if there is no such level.
janus::List<janus::String> load_level(janus::String const& level);

/// Yields the item that a monster drops, which another service decides.
janus::Task<janus::String> roll_loot(janus::String monster);

} // namespace arena

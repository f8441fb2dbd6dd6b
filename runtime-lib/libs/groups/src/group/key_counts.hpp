#pragma once
// KeyCounts is a multiset of presence keys. A key is present while it has at least one holder.

#include <cstdint>
#include <map>

#include <janus/list.hpp>
#include <janus/string.hpp>

#include "values/assertion.hpp"

namespace janus::detail {

class KeyCounts {
public:
    /// Adds a holder, and appends the key to `added` if it is the first. Ignores an empty key.
    void add(String const& key, List<String>& added)
    {
        if (!key.is_empty() && ++holders_[key] == 1) {
            added.push(key);
        }
    }
    /// Removes a holder, and appends the key to `removed` if it was the last. Ignores an empty key.
    void remove(String const& key, List<String>& removed)
    {
        if (key.is_empty()) {
            return;
        }
        auto const found = holders_.find(key);
        JANUS_ASSERT(found != holders_.end());
        if (--found->second == 0) {
            removed.push(key);
            holders_.erase(found);
        }
    }
    List<String> sorted() const
    {
        List<String> keys;
        for (auto const& [key, holders] : holders_) {
            keys.push(key);
        }
        return keys;
    }

private:
    std::map<String, std::int64_t> holders_;
};

} // namespace janus::detail

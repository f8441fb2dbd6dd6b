#pragma once
// What the dashboard shows about groups. Using this header does not link the library.

#include <cstddef>
#include <cstdint>
#include <vector>

#include <janus/string.hpp>

namespace janus::detail {

/// Describes the groups whose home is on this node.
struct GroupOverview {
    struct Summary {
        String group;
        std::int64_t members = 0;
        std::size_t nodes = 0;
        std::uint64_t published = 0;
    };
    std::size_t count = 0;
    std::vector<Summary> largest;
};

/// A runtime has this slot if the program is linked with groups.
class GroupSurvey {
public:
    /// Has the overview updated soon, and returns the previous one. Any thread may call it.
    virtual GroupOverview survey() = 0;

protected:
    ~GroupSurvey() = default;
};

} // namespace janus::detail

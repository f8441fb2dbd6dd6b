#pragma once
// TypeComparison reports how stored values of one type would be read as another, by the rules of
// StateReader and of layouts.

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "schema_diff.hpp"

namespace janus::tool {

inline constexpr char const* no_rollback = "; the old version cannot read a state that uses it";
inline constexpr std::string_view needs_migration = "; raise @revision and write a `migrate`";

/// Returns whether `now` is a number type that holds every value of `before`, and more.
bool is_wider(Type const& before, Type const& now);

class TypeComparison {
public:
    /// A field that the new type lacks.
    struct UnreadField {
        std::string path; ///< The tags that lead to the field, each followed by a slash.
        std::string place;
    };

    void compare(std::string const& place, Type const& before, Type const& now);

    std::vector<Difference> found;
    std::vector<Difference> unreadable; ///< The entries of `found` that may make loading fail.
    std::vector<UnreadField> unread;
    std::vector<std::string> new_fields;    ///< The places of the fields that the old type lacks.
    std::vector<std::string> extended_keys; ///< The sets and maps whose keys have such fields.
    bool changes_bytes = false; ///< A value that both types can hold is encoded differently.
    bool renumbers_cases = false;
    std::vector<std::string> new_numbers; ///< The places of new cases that are encoded as numbers.

private:
    void compare_parts(std::string const& place, Type const& before, Type const& now);
    void compare_element_keys(std::string const& place, Type const& before, Type const& now);
    void compare_numbers(std::string const& outer, Type const& before, Type const& now);
    void compare_members(std::string const& outer, Type const& before, Type const& now);

    std::string path_;
    bool is_inside_key_ = false;
    std::set<std::pair<std::string, std::string>> seen_;
};

} // namespace janus::tool

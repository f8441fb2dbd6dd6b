#pragma once
// ValuePairs walks through two values of one type side by side. It is not thread-safe.

#include <forward_list>
#include <vector>

#include "wire/wire_values.hpp"

namespace janus::detail {

class ValuePairs {
public:
    /// Calls `visit(name, field_of_a, field_of_b, type)` for each field of two structs or tuples,
    /// or of two sums that hold the same case. Stops and returns false when `visit` does so.
    template <class Visit>
    bool all_fields(void const* a, void const* b, WireType const& type, Visit visit)
    {
        check_nesting();
        if (Layout const* const layout = layout_of(a, type)) {
            for (Member const& member : layout->members) {
                if (!visit(member.name, static_cast<char const*>(a) + member.offset,
                           static_cast<char const*>(b) + member.offset, *member.type)) {
                    return false;
                }
            }
            return true;
        }
        // A hand-written `serialize` may present a temporary as a field, so each field of `b` is
        // used while it is being visited.
        bool continues = true;
        visit_fields(a, type, [&](WireField const& left) {
            visit_fields(b, type, [&](WireField const& right) {
                if (continues && &left.type == &right.type && left.name == right.name) {
                    continues = visit(left.name, left.value, right.value, left.type);
                }
            });
        });
        return continues;
    }

    /// Returns what `identical` returns for the two values.
    bool are_identical(void const* a, void const* b, WireType const& type);

private:
    struct Member {
        std::string_view name;
        std::size_t offset;
        WireType const* type;
    };
    /// The fields of a struct, a tuple or a case. With their offsets, comparing the elements of a
    /// long list is about as fast as code for their type would be.
    struct Layout {
        WireType const* type;
        std::size_t case_index;
        std::vector<Member> members = {};
        bool is_usable = true; // every field is inside its value
    };

    /// Returns null unless all values of this type and case have their fields at the same offsets.
    Layout const* layout_of(void const* value, WireType const& type);
    bool are_identical_elements(void const* a, void const* b, WireType const& type);

    std::forward_list<Layout> layouts_;
};

/// Returns the addresses of the elements of a collection.
std::vector<void const*> elements_of(void const* collection, WireType const& type);
/// Returns whether two collections share their elements, as copies do until one of them changes.
bool share_elements(void const* a, void const* b, WireType const& type);

} // namespace janus::detail

#pragma once
// A layout describes the types of encoded values, which their bytes do not reveal: a string, a list
// and a struct all look alike. The writer stores its layout next to the bytes, and a reader
// compares that layout with its own; see docs/internals/layouts.md. It is safe to decode and
// compare untrusted layouts. Any thread may call these functions.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace janus::detail {

/// These numbers are stored, and must never change.
enum class LayoutForm : std::uint8_t {
    unknown, ///< Is compatible with every form.
    boolean,
    character,
    int8,
    int16,
    int32,
    int64,
    int128,
    uint8,
    uint16,
    uint32,
    uint64,
    uint128,
    float32,
    float64,
    string,
    bytes,
    duration,
    timestamp,
    empty_record,
    // These have one member, which is their element.
    option = 32,
    list,
    set,
    map,
    array,
    // These have a member for each field or case. An enum or flags may list none.
    tuple,
    record,
    sum,
    enumeration,
    flags,
};

/// Returns the form of a type without members, such as "i64", or else `unknown`.
LayoutForm scalar_form_named(std::string_view name);

/// A graph of types, which may have cycles.
struct Layout {
    /// The form itself if that has no members, and otherwise `first_node` plus a node's position.
    using Id = std::uint32_t;
    static constexpr Id first_node = static_cast<Id>(LayoutForm::option);

    struct Member {
        std::uint32_t tag = 0;
        Id type = 0;
        std::string name = {}; ///< For messages. It is not encoded.
    };
    struct Node {
        LayoutForm form;
        std::vector<Member> members;
    };
    enum class EnumCases : std::uint8_t { listed, omitted };

    /// Returns the id of a new type of this form, which has no members yet.
    Id add(LayoutForm form);
    /// The result is valid until the next `add`.
    std::vector<Member>& members_of(Id node) { return nodes[node - first_node].members; }

    std::string encoded(EnumCases cases = EnumCases::listed) const;
    /// Returns nothing if the bytes are damaged. No bytes at all yield an unknown type.
    static std::optional<Layout> decode(std::string_view bytes);

    Id root = 0;
    std::vector<Node> nodes;
};

/// Refers to one type of a layout, which must outlive this object.
struct LayoutType {
    LayoutType(Layout const& whole) : layout(&whole), id(whole.root) {}
    LayoutType(Layout const& whole, Layout::Id part) : layout(&whole), id(part) {}

    LayoutForm form() const;
    std::span<Layout::Member const> members() const;
    bool has_member(std::uint32_t tag) const;
    /// Returns an unknown type if there is no such member. An element has the tag 0.
    LayoutType member(std::uint32_t tag) const;

    Layout const* layout;
    Layout::Id id;
};

struct LayoutConflict {
    std::string place;                ///< Such as `lines[].price`.
    std::optional<LayoutForm> stored; ///< Is empty if the writer lacks this field or case.
    LayoutForm wanted;

    /// Returns whether one type is a number and the other is not, which the bytes themselves show.
    bool is_visible_in_bytes() const;
    /// Returns, for example, "`plan` is stored as an enum, but the program expects String".
    std::string text(std::string_view reader = "the program") const;
};

enum class LayoutRule : std::uint8_t {
    /// Each stored value keeps its meaning, or else the decoder notices that it does not fit.
    readable,
    /// In addition, the writer's types can hold everything that the reader may write back.
    writable,
};

/// Returns a place at which `wanted` breaks the rule. `name` is how that place begins.
std::optional<LayoutConflict> find_conflict(LayoutType stored, LayoutType wanted,
                                            LayoutRule rule = LayoutRule::readable,
                                            std::string_view name = {});

/// Returns `own`, extended at every depth by the fields and cases that only `other` has.
Layout merge_layouts(Layout const& own, Layout const& other);

} // namespace janus::detail

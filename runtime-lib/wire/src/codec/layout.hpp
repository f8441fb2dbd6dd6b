#pragma once
// A layout describes the types of encoded values, which their bytes do not reveal: a string, a list
// and a struct all look alike. The writer stores its layout next to the bytes, and a reader
// compares that layout with its own; see docs/internals/layouts.md. The tools use layouts too,
// which they read from a schema. It is safe to decode untrusted layouts. Any thread may call these
// functions.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace janus::detail {

/// These numbers are stored, and must never change.
enum class LayoutForm : std::uint8_t {
    unknown, ///< Nothing was recorded, as for a grain that is written in C++.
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
    reply,  ///< Has its content as an element.
    actor,  ///< Has a member for each protocol.
    opaque, ///< A type without known parts. Its only member has the tag of its name.
    table,  ///< Has an element as a map does, but its entries are not in the state's bytes.
};

/// Returns a form's name for messages, such as "i64" or "a list".
std::string_view name_of_form(LayoutForm form);
/// Returns the word for a form in the JSON of a schema, such as "i64" or "list".
std::string_view schema_word_of(LayoutForm form);
/// Returns the form that represents all with the same encoding and meaning, such as all integers.
LayoutForm family_of(LayoutForm form);
/// Reverses `schema_word_of`. Any other word is the name of an `opaque` type.
LayoutForm form_in_schema(std::string_view word);

constexpr bool is_enum_or_flags(LayoutForm form)
{
    return form == LayoutForm::enumeration || form == LayoutForm::flags;
}

/// A graph of types, which may have cycles. Only the forms, tags, ids and `has_nonzero_default` are
/// encoded.
struct Layout {
    /// The form itself if that has no members, and otherwise `first_node` plus a node's position.
    using Id = std::uint32_t;
    static constexpr Id first_node = static_cast<Id>(LayoutForm::option);

    struct Member {
        std::uint32_t tag = 0;
        Id type = 0;
        std::string name = {};
        std::string stored_name = {}; ///< The name that the tag is derived from.
        std::int64_t number = 0;      ///< The value of a case of an enum or flags.
        bool has_default = false;
        bool is_secret = false;
        /// The field of a struct or a case declares a default that may not be zero or empty.
        bool has_nonzero_default = false;
        std::vector<std::string> wire_names = {}; ///< The present and former names of a protocol.
    };
    struct Node {
        LayoutForm form;
        std::vector<Member> members;
        std::string name = {};
        std::optional<std::size_t> length = {}; ///< The length of an array.
        std::string outline = {}; ///< Describes a type to which the program has given no name.
    };
    enum class EnumCases : std::uint8_t { listed, omitted };

    /// Returns the id of a new type of this form, which has no members yet.
    Id add(LayoutForm form);
    /// Returns the id of a new `opaque` type with this name.
    Id add_opaque(std::string const& name);
    /// Appends the types of another layout, and returns the new id of its root.
    Id add_copy(Layout const& other);
    /// Return the node of a type, and its members. The results are valid until the next `add`.
    Node& node_of(Id id) { return nodes[id - first_node]; }
    std::vector<Member>& members_of(Id id) { return node_of(id).members; }

    bool has_tables() const;
    /// Returns the bytes to store. With `omitted`, enums and flags list no cases.
    std::string encoded(EnumCases cases = EnumCases::listed) const;
    /// Returns nothing if the bytes are damaged. No bytes at all yield an unknown type.
    static std::optional<Layout> decode(std::string_view bytes);

    Id root = 0;
    std::vector<Node> nodes;
};

/// Refers to one type of a layout, which must outlive this object.
struct LayoutType {
    /// Creates an unknown type.
    LayoutType() = default;
    LayoutType(Layout const& whole) : layout(&whole), id(whole.root) {}
    LayoutType(Layout const& whole, Layout::Id part) : layout(&whole), id(part) {}

    LayoutForm form() const;
    /// Returns the type's name for messages, or else that of its form.
    std::string_view name() const;
    /// Works like `name`, but lists the members of each type that has no name, as in
    /// `list of struct { x, y }`.
    std::string_view outline() const;
    std::optional<std::size_t> length() const;
    std::span<Layout::Member const> members() const;
    /// These return null if there is no such member.
    Layout::Member const* find(std::int64_t tag) const;
    Layout::Member const* find_named(std::string_view name) const;
    bool has_member(std::uint32_t tag) const { return find(tag) != nullptr; }
    LayoutType type_of(Layout::Member const& member) const { return {*layout, member.type}; }
    /// Returns an unknown type if there is no such member. An element has the tag 0.
    LayoutType member(std::uint32_t tag) const;
    /// Returns the content of an option, a sequence or a reply. For a map, that is the tuple of key
    /// and value.
    LayoutType element() const { return member(0); }

    bool is_integer() const { return family_of(form()) == LayoutForm::int64; }
    bool is_struct() const { return family_of(form()) == LayoutForm::record; }
    bool is_sequence() const { return family_of(form()) == LayoutForm::list; }
    /// Returns whether this is a union or an enum.
    bool has_cases() const { return family_of(form()) == LayoutForm::sum; }

    Layout const* layout = nullptr;
    Layout::Id id = 0;
};

/// Returns `own`, extended at every depth by the fields and cases that only `other` has. The result
/// has no names, and only the types that can be reached from its root.
Layout merge_layouts(LayoutType own, LayoutType other);

// -- comparing layouts

// A comparison says whether one version of a program can read what another has written. Loading
// enforces the result, and `janusc schema diff` prints it.

/// Names the decoder whose rules a comparison applies.
enum class LayoutUse : std::uint8_t {
    state,       ///< StateReader reads a row or a session.
    newer_state, ///< Like `state`, but the writer must also understand all that is written back.
    key,         ///< Equal values must have equal bytes, and enums are encoded as numbers.
    message,     ///< ValueReader reads a message, a post, a reply or an error.
};

/// What a difference does to the values that it concerns, from the best to the worst.
enum class ReadEffect : std::uint8_t {
    none,
    skips,        ///< The reader ignores a field.
    refuses_some, ///< The decoder notices the values that do not fit.
    refuses_all,
    conflict, ///< The decoder may not notice, so the bytes must not be used.
};

/// One difference between the type that was written and the type that reads it.
struct LayoutDifference {
    enum class Kind : std::uint8_t {
        retyped,
        reordered,    ///< The fields of a grain's key are not the same, in the same order.
        key_extended, ///< The keys of a set or a map have new fields.
        // These concern one member of the two types.
        added,
        removed,
        renamed,
    };

    Kind kind;
    ReadEffect effect = ReadEffect::none;
    ReadEffect reverse = ReadEffect::none; ///< The effect if writer and reader change places.
    std::string place = {};                ///< Such as `lines[].price`.
    std::string path = {};                 ///< The tags that lead there, each followed by a slash.
    LayoutForm written = {};
    LayoutForm reader = {};
    std::string written_name = {};
    std::string reader_name = {};
    Layout::Member member = {};
    LayoutForm member_form = {};
    std::string counterpart = {}; ///< The member that the other version may have instead.
    std::string owner = {};       ///< The name of the struct or union that has the member.

    /// Returns whether the member is a field, rather than a case or a protocol.
    bool is_of_field() const;
    /// Returns whether one type is a number and the other is not, which the bytes themselves show.
    bool is_visible_in_bytes() const;
    /// Returns, for example, "`plan` is stored as an enum, but the program expects String".
    std::string text(std::string_view reading = "the program") const;
};

/// Returns all differences, whose places begin with `name`. The members of a type are compared only
/// where the type first appears.
std::vector<LayoutDifference> compare_layouts(LayoutType written, LayoutType reader, LayoutUse use,
                                              std::string_view name = {});

/// Returns the first of those differences that is a conflict. Here `written` may be untrusted.
std::optional<LayoutDifference> find_conflict(LayoutType written, LayoutType reader, LayoutUse use,
                                              std::string_view name = {});

} // namespace janus::detail

#pragma once
// UnknownFieldKeeper writes the unknown fields of a state back with the values that they were read
// with. It sees only encodings, in which an edited value and its replacement look alike, so it
// refuses a change after which it would have to guess (decision 57). Not thread-safe.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include <janus/detail/codec/unknown_fields.hpp>

namespace janus::detail {

/// What the encodings of all values of one struct or case have in common.
struct RecordSignature {
    RecordSignature(std::string_view its_case_tag, std::string_view fields);
    friend auto operator<=>(RecordSignature const&, RecordSignature const&) = default;

    /// Returns the fields of each such value in `bytes`. It tries every position, because a grain
    /// may have no schema. Other bytes that look the same can only cause a needless refusal.
    std::vector<std::string_view> find_values(std::string_view bytes) const;

    std::string case_tag; ///< Is empty for a struct.
    std::vector<std::uint32_t> tags;
};

/// The known fields of the values whose copies would lose a field, by the tag of their variable and
/// by their type. A struct that changes in place is listed as an empty string.
using IncompleteValues =
    std::map<std::pair<std::uint32_t, RecordSignature>, std::multiset<std::string, std::less<>>>;

class UnknownFieldKeeper {
public:
    UnknownFieldKeeper() = default;
    /// `known` encodes the state that was just read, and is needed only if `read.nested` has
    /// entries. `in_place` has the tags that lead to each struct that the program never replaces.
    UnknownFieldKeeper(UnknownFields read, std::string known,
                       std::span<std::vector<std::uint32_t> const> in_place = {});

    bool is_empty() const { return fields_.is_empty(); }
    /// Returns whether values inside the state have unknown fields, so that `follow` may refuse.
    bool limits_changes() const { return !fields_.nested.empty(); }

    /// Makes `known` the present state. If that change is refused, this returns the tag of a
    /// top-level field that has caused the refusal, and has no effect.
    [[nodiscard]] std::optional<std::uint32_t> follow(std::string_view known);
    /// Drops the unknown fields inside one member of a top-level struct, because its value is gone.
    /// Returns whether there were any.
    bool forget(std::uint32_t field, std::uint32_t member);
    /// Returns the unknown fields of the present state.
    UnknownFields const& fields() const { return fields_; }
    /// Adds the values of the present state that have an unknown field. A field is ignored if the
    /// encoded `layout` of the state shows that it has its default.
    void list_values(IncompleteValues& values, std::string_view layout) const;

private:
    UnknownFields fields_;
    std::string known_; // the present state, while `limits_changes`
};

/// Returns the content of a value with its unknown fields inserted at every depth.
std::string with_unknown_fields(std::string_view known, UnknownFields const& unknown);

/// Works like `with_unknown_fields` for some fields of a record, without appending `record.bytes`.
std::string with_nested_unknown_fields(std::string_view known, UnknownFields const& record);

} // namespace janus::detail

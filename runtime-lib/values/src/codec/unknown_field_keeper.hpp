#pragma once
// UnknownFieldKeeper writes the unknown fields of a state back with the values that they were read
// with. It sees only encodings, in which an edited value and its replacement look alike, so it
// refuses a change after which it would have to guess (decision 57). Not thread-safe.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <janus/detail/codec/unknown_fields.hpp>

namespace janus::detail {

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
    /// top-level field that has caused the refusal, and has no effect. A removed value counts as
    /// moved if the encoded messages in `outgoing` hold it.
    [[nodiscard]] std::optional<std::uint32_t> follow(std::string_view known,
                                                      std::string_view outgoing = {});
    /// Drops the unknown fields inside one member of a top-level struct, because its value is gone.
    /// Returns whether there were any.
    bool forget(std::uint32_t field, std::uint32_t member);
    /// Returns the unknown fields of the present state.
    UnknownFields const& fields() const { return fields_; }

private:
    UnknownFields fields_;
    std::string known_; // the present state, while `limits_changes`
};

/// Returns the content of a value with its unknown fields inserted at every depth.
std::string with_unknown_fields(std::string_view known, UnknownFields const& unknown);

/// Works like `with_unknown_fields` for some fields of a record, without appending `record.bytes`.
std::string with_nested_unknown_fields(std::string_view known, UnknownFields const& record);

} // namespace janus::detail

#pragma once
// A value of a type that the program stores must not lose a field in transit. Only the sender knows
// the default of a field that the receiver lacks, so each message lists the fields that its
// receiver must know (decision 140). An object is not thread-safe.

#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include <janus/detail/wire/wire_type.hpp>
#include <janus/values/errors/ask_error.hpp>

namespace janus::detail {

/// The last part of the reason with which a reader refuses a value whose required field it lacks.
inline constexpr std::string_view lacks_required_field =
    "has a field that only another version of the program knows";
/// Returns the error of a call whose reply would lose such a field.
inline AskError unknown_field_error()
{
    return {AskError::Failed{String("UnknownField")}};
}

/// Records the types that one revision of a grain stores, as its `GrainSchema` lists them. Call it
/// before `main`.
void declare_stored_types(std::string_view grain, std::uint32_t revision,
                          std::span<std::string_view const> types);

/// The list of one message. A ValueWriter builds it, and a ValueReader checks unknown fields
/// against it.
class RequiredFields {
public:
    RequiredFields() = default;
    /// Reads the list of a message, which may be untrusted. The result is empty if a grain that
    /// stores its types has a higher revision here, whose schema migration has dropped the fields.
    explicit RequiredFields(std::string_view message);

    /// Returns the encoded constant defaults of a struct, or of the present case of a sum, and
    /// lists the grains that store the type. Returns null if there is no such grain.
    std::string const* begin_value(void const* value, WireType const& type);
    /// Lists an encoded field of such a value, unless `defaults` has the same field. `holder` is
    /// the tag of the innermost field that contains the value.
    void add(std::uint32_t holder, std::uint32_t tag, std::string_view field,
             std::string_view defaults);
    /// Appends the list to an encoded message as one more field, unless the list is empty.
    void append_to(std::string& message) const;

    /// Returns whether the field `tag` inside the field `holder` is listed.
    bool contains(std::uint32_t holder, std::uint32_t tag) const;
    /// Returns whether `record` has a listed field that `value`, which was read from it, lacks.
    bool is_missing_any(std::uint32_t holder, std::string_view record, void const* value,
                        WireType const& type) const;

private:
    // The id of a field has 32 bits. A larger entry is the tag of a grain and then its revision.
    std::set<std::uint64_t> entries_;
};

} // namespace janus::detail

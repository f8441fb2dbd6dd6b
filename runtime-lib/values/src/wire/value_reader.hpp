#pragma once
// ValueReader decodes what ValueWriter wrote, even if the two nodes have different versions of the
// types. An unknown field is skipped unless the writer requires it (see RequiredFields), and a
// field may be missing only if it has a default. No input makes it crash or allocate more than a
// small multiple of the input's size; `failed()` reports invalid input. It is not thread-safe.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <janus/detail/codec/codec_format.hpp>
#include <janus/detail/wire/wire_type.hpp>

#include "wire/required_fields.hpp"

namespace janus::detail {

class ReferenceTable;

// Returns the `f64` that is written with the same decimal digits as `number`.
double with_same_digits(float number);

class ValueReader final : public PartVisitor {
public:
    // The bytes must outlive the reader.
    ValueReader(std::string_view bytes, ReferenceTable& table);

    void field(std::string_view name, void* value, WireType const& type) override;
    void renamed_field(std::string_view name, std::string_view key, void* value,
                       WireType const& type) override;
    bool element(void* value, WireType const& type) override;
    bool load_error(std::string_view& bytes) override;
    template <class T> void read(std::string_view name, T& value)
    {
        field(name, &value, wire_type<T>);
    }

    // Lets `f32` and `f64` read each other's numbers as the same literal, so that 0.1 stays 0.1.
    void convert_floats_by_digits() { converts_by_digits_ = true; }
    void skip_all_unknown_fields() { required_.emplace(); }

    // Makes the reader fail, and returns false, if the field is missing.
    bool expect(std::string_view name);
    // Reads a field like `field`, but turns a panic in a default value into a failure.
    void read_guarded(std::string_view name, void* value, WireType const& type) noexcept;

    // A call in the message. Its slot is set when the first `Reply` that refers to it is read.
    struct Call {
        std::uint64_t number;
        ReplySlot* slot = nullptr;
        ReplyWireType const* type = nullptr;
    };
    // Reads the list of calls. Call it before reading any other field.
    void read_calls();
    // Fails the calls for which no `Reply` was read.
    void drop_calls(AskError const& error);
    std::vector<Call> const& calls() const { return calls_; }
    std::vector<Call> take_calls() { return std::move(calls_); }
    // Returns the call's slot with a new sender reference, or null if there is no such call or it
    // expects a different type.
    ReplySlot* open_call(std::size_t place, ReplyWireType const& type);

    bool failed() const { return !reason_.empty(); }
    void fail(std::string_view reason);
    std::string const& reason() const { return reason_; }
    // Returns the error for a caller whose reply the reader has refused.
    AskError error_of_reply() const;
    // Returns an estimate of the heap memory that the decoded values use, in bytes.
    std::size_t memory() const { return memory_; }

private:
    struct Field {
        std::uint32_t tag = 0;
        WireKind kind = WireKind::null;
        std::string_view value;
    };
    struct OpenRecord {
        std::string_view bytes;
        FieldDefaults const* defaults = nullptr; // null if every field may be missing
        std::size_t case_index = 0;              // if the fields belong to a case of a sum
        bool has_passed_field = false; // `find` has passed a field that it was not looking for
    };
    bool next(Field& found);
    bool find(std::uint32_t tag, Field& found);
    void read_field(std::string_view name, std::uint32_t tag, void* value, WireType const& type);
    bool may_be_missing(std::string_view name, void* value, WireType const& type) const;
    void add_field_to_reason(std::string_view name);

    void charge(std::size_t bytes);
    void read_value(WireKind kind, ByteCursor& from, void* value, WireType const& type);
    void read_number(WireKind kind, u128 number, void* value, WireType const& type);
    void read_float(WireKind kind, ByteCursor& from, void* value, WireType const& type);
    void read_enum(std::string_view body, void* value, WireType const& type);
    void read_counted(std::string_view body, void* value, WireType const& type);
    void read_option(WireKind kind, ByteCursor& from, void* value, WireType const& type);
    void read_content(WireKind kind, ByteCursor& from, void* value, WireType const& type);
    void read_sequence(std::string_view body, void* value, WireType const& type);
    void read_sum(std::string_view body, void* value, WireType const& type);
    void read_pid(Pid& pid);
    void read_actor(std::string_view body, void* value, WireType const& type);
    void read_reply(u128 number, void* value, ReplyWireType const& reply);
    // Runs `read` on the fields of `record`. Returns whether it may have left any of them out.
    template <class Read> bool read_record(OpenRecord record, Read read);
    void check_unknown_fields(std::string_view record, void const* value, WireType const& type);

    ReferenceTable& table_;
    std::string_view const message_;
    std::optional<RequiredFields> required_; // read only when the versions differ
    std::uint32_t holder_ = 0;               // the tag of the innermost field
    std::vector<Call> calls_;
    std::string reason_;
    OpenRecord record_; // the record that is being read
    ByteCursor rest_;   // the bytes after the last field that was found
    ByteCursor* element_from_ = nullptr;
    WireKind element_kind_ = WireKind::null;
    std::size_t memory_ = 0;
    std::size_t const memory_max_;
    std::size_t depth_ = 0;
    bool converts_by_digits_ = false;
};

} // namespace janus::detail

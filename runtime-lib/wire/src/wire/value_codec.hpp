#pragma once
// The codec for messages. It adds references, calls and the limits of a message to BinaryWriter
// and BinaryReader.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include <janus/detail/codec/binary_codec.hpp>

#include "wire/references.hpp"
#include "wire/required_fields.hpp"

// The fields of an encoded message or reply. A name such as "#1" stands for the literal tag 1.
namespace janus::detail::wire_field {

inline constexpr std::string_view content = "#1";
inline constexpr std::string_view error = "#2"; // in a reply, instead of the content
/// The numbers of all calls in the content. A `Reply` is encoded as a 1-based index into this list.
inline constexpr std::string_view calls = "#3";
inline constexpr std::string_view request = "#4"; // index of the call that this message asks for
inline constexpr std::string_view acknowledged = "#5"; // whether the handler's return is the reply
inline constexpr std::string_view time_left = "#6";    // milliseconds until the request times out
inline constexpr std::string_view padding = "#7";      // never read; see `bytes_needed_for`
/// The SpanContext of the sender. Nodes that do not trace skip it.
inline constexpr std::string_view span = "#8";
inline constexpr std::string_view layout = "#9";      // see `append_value_layout`
inline constexpr std::string_view error_hint = "#10"; // the AskErrorHint of `error`
/// The error only says why the node has dropped its copies of the `Reply`. Others may still reply.
inline constexpr std::string_view unused = "#11";
inline constexpr std::string_view required = "#12"; // see `RequiredFields`

} // namespace janus::detail::wire_field

namespace janus::detail {

/// The sender of a message or a reply enforces the same limits as the receiver, so that it never
/// sends what would be refused.
inline constexpr std::size_t max_message_bytes = std::size_t{64} << 20;
inline constexpr std::string_view too_large = "is larger than 64 MiB";

/// The number of calls is limited because each gets its own reply, even if the message is refused.
inline constexpr std::size_t max_message_calls = std::size_t{1} << 16;
inline constexpr std::string_view too_many_calls = "holds more than 65,536 replies";

/// The codec is recursive, so the depth of a message must be limited to protect the stack.
inline constexpr std::size_t max_message_depth = 1'024;
inline constexpr std::string_view too_deep = "nests deeper than 1,024 levels";

/// Returns how many levels a value adds to the depth. A large value counts for more, because the
/// reader constructs it on the stack. The cap lets one huge array sit inside a few records.
constexpr std::size_t levels_of(WireType const& type)
{
    return std::min<std::size_t>(1 + type.size / 1'024, 64);
}

/// A list of nulls is much larger in memory than on the wire. To keep a few hostile bytes from
/// exhausting its memory, a receiver allocates only in proportion to the size of a message.
constexpr std::size_t memory_allowed_for(std::size_t message_bytes)
{
    return (std::size_t{1} << 20) + 64 * message_bytes; // any message may use 1 MiB
}

/// Returns the size to which a sender pads a message whose collections and boxes use `memory`
/// bytes. The sender uses only half of the allowance, because the receiver may run another version
/// of the program, whose types are larger.
constexpr std::size_t bytes_needed_for(std::size_t memory)
{
    constexpr std::size_t free = memory_allowed_for(0) / 2;
    constexpr std::size_t per_byte = (memory_allowed_for(1) - memory_allowed_for(0)) / 2;
    return memory <= free ? 0 : (memory - free) / per_byte;
}
inline constexpr std::string_view too_much_memory = "needs more than 2 GiB of memory";

class ReferenceTable;

/// ValueWriter encodes values of any type in the format of StateWriter, and encodes references as
/// names from a ReferenceTable. It fails if a value cannot leave its node, nests too deeply or is
/// too large. A writer is not thread-safe.
class ValueWriter final : public BinaryWriter {
public:
    /// `start_depth` counts the levels of the value that the output will be part of.
    explicit ValueWriter(ReferenceTable& table, std::size_t start_depth = 0)
        : table_(table), depth_(start_depth)
    {
        bytes_.reserve(200); // a small message then needs only one allocation
    }

    void field(std::string_view name, void* value, WireType const& type) override;
    bool element(void* value, WireType const& type) override;
    void save_error(ErrorValue const& error, String const& known_text) override;
    /// Writes one field; see `wire_field`.
    template <class T> void write(std::string_view name, T const& value)
    {
        field(name, const_cast<T*>(&value), wire_type<T>);
    }

    /// Returns the index of the slot's call, and adds the call if it is new.
    std::size_t add_call(ReplySlot& slot, ReplyWireType const& type);
    bool has_call(ReplySlot const& slot) const { return places_.contains(&slot); }

    /// Returns whether the value is certain to yield the same bytes later. That is not so if it
    /// names an actor or a call, or if a C++ class has encoded itself.
    bool is_repeatable() const { return is_repeatable_ && calls_.empty(); }

    /// Makes the writer leave out what it cannot encode, and continue with the rest.
    void ignore_failures() { ignores_failures_ = true; }

    std::size_t depth() const { return depth_; }
    /// Returns whether encoding has failed. `reason` is then a predicate such as `too_large`.
    bool failed() const { return !reason_.empty(); }
    std::string const& reason() const { return reason_; }
    /// Writes the lists of calls and of required fields, and any padding. Call it last.
    void finish();
    std::string take_bytes() { return std::move(bytes_); }
    std::vector<RemoteCall> take_calls() { return std::move(calls_); }

private:
    struct Place {
        std::uint32_t holder = 0;              // the tag of the innermost field
        std::string const* defaults = nullptr; // null unless the value's type is stored
    };

    bool archived_bytes(std::string_view&) override
    {
        is_repeatable_ = false;
        return false;
    }
    void fail(std::string_view reason) override;
    WireKind write_other(void const* value, WireType const& type) override;
    void write_counted(void const* value, WireType const& type) override;
    void write_body(void const* value, WireType const& type);
    void write_text(std::string_view text);
    void write_reply(void const* value, ReplyWireType const& reply);
    void write_pid(Pid pid);
    void write_actor(Address actor);

    ReferenceTable& table_;
    std::string reason_;
    bool ignores_failures_ = false;
    bool is_repeatable_ = true;
    std::vector<RemoteCall> calls_;
    std::unordered_map<ReplySlot const*, std::size_t> places_; // of the calls
    RequiredFields required_;
    Place place_; // of the value that is being written
    std::size_t depth_ = 0;
    std::size_t memory_ = 0; // the bytes that the receiver will allocate for collections and boxes
};

/// ValueReader decodes what ValueWriter wrote, even if the two nodes have different versions of the
/// types. An unknown field is skipped unless the writer requires it (see RequiredFields), and a
/// field may be missing only if it has a default. No input makes it crash or allocate more than a
/// small multiple of the input's size; `failed()` reports invalid input. It is not thread-safe.
class ValueReader final : public BinaryReader {
public:
    /// The bytes must outlive the reader.
    ValueReader(std::string_view bytes, ReferenceTable& table);

    void field(std::string_view name, void* value, WireType const& type) override;
    void renamed_field(std::string_view name, std::string_view key, void* value,
                       WireType const& type) override;
    bool element(void* value, WireType const& type) override;
    bool load_error(std::string_view& bytes) override;
    /// Reads one field; see `wire_field`.
    template <class T> void read(std::string_view name, T& value)
    {
        field(name, &value, wire_type<T>);
    }

    /// Lets `f32` and `f64` read each other's numbers as the same literal, so that 0.1 stays 0.1.
    void convert_floats_by_digits() { converts_by_digits_ = true; }
    /// Makes the reader ignore the list of required fields.
    void skip_all_unknown_fields() { required_.emplace(); }

    /// Makes the reader fail, and returns false, if the field is missing.
    bool expect(std::string_view name);
    /// Reads a field like `field`, but turns a panic in a default value into a failure.
    void read_guarded(std::string_view name, void* value, WireType const& type) noexcept;

    /// A call in the message. Its slot is set when the first `Reply` that refers to it is read.
    struct Call {
        std::uint64_t number;
        ReplySlot* slot = nullptr;
        ReplyWireType const* type = nullptr;
    };
    /// Reads the list of calls. Call it before reading any other field.
    void read_calls();
    /// Fails the calls for which no `Reply` was read.
    void drop_calls(AskError const& error);
    std::vector<Call> const& calls() const { return calls_; }
    std::vector<Call> take_calls() { return std::move(calls_); }
    /// Returns the call's slot with a new sender reference, or null if there is no such call or it
    /// expects a different type.
    ReplySlot* open_call(std::size_t place, ReplyWireType const& type);

    bool failed() const { return !reason_.empty(); }
    void fail(std::string_view reason) override;
    std::string const& reason() const { return reason_; }
    /// Returns the error for a caller whose reply the reader has refused.
    AskError error_of_reply() const;
    /// Returns an estimate of the heap memory that the decoded values use, in bytes.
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

    // Counts memory of the decoded values, and fails above `memory_allowed_for`.
    void charge(std::size_t bytes);
    void fail_as(WireKind, WireType const&) override { fail("has a different type"); }
    void fail_to_fit(WireType const&) override { fail("is a number that does not fit"); }
    void read_other(WireKind kind, ByteCursor& from, void* value, WireType const& type) override;
    void read_body(std::string_view body, void* value, WireType const& type) override;
    void read_enum(std::string_view body, void* value, WireType const& type);
    void read_counted(std::string_view body, void* value, WireType const& type);
    void read_content(WireKind kind, ByteCursor& from, void* value, WireType const& type) override;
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
};

} // namespace janus::detail

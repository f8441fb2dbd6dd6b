#pragma once
// ValueWriter encodes values of any type in the format of StateWriter, and encodes references as
// names from a ReferenceTable. It fails if a value cannot leave its node, nests too deeply or is
// too large. A writer is not thread-safe.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include <janus/detail/wire/wire_type.hpp>

#include "wire/remote_call.hpp"
#include "wire/required_fields.hpp"

namespace janus::detail {

class ReferenceTable;

class ValueWriter final : public PartVisitor {
public:
    // `start_depth` counts the levels of the value that the output will be part of.
    explicit ValueWriter(ReferenceTable& table, std::size_t start_depth = 0)
        : table_(table), depth_(start_depth)
    {
        bytes_.reserve(200);
    }

    void field(std::string_view name, void* value, WireType const& type) override;
    bool element(void* value, WireType const& type) override;
    void save_error(ErrorValue const& error, String const& known_text) override;
    template <class T> void write(std::string_view name, T const& value)
    {
        field(name, const_cast<T*>(&value), wire_type<T>);
    }

    // Returns the index of the slot's call, and adds the call if it is new.
    std::size_t add_call(ReplySlot& slot, ReplyWireType const& type);
    bool has_call(ReplySlot const& slot) const { return places_.contains(&slot); }

    std::size_t depth() const { return depth_; }
    bool failed() const { return !reason_.empty(); }
    std::string const& reason() const { return reason_; }
    // Writes the lists of calls and of required fields, and any padding. Call it last.
    void finish();
    std::string take_bytes() { return std::move(bytes_); }
    std::vector<RemoteCall> take_calls() { return std::move(calls_); }

private:
    struct Place {
        std::uint32_t holder = 0;              // the tag of the innermost field
        std::string const* defaults = nullptr; // null unless the value's type is stored
    };

    void fail(std::string_view reason);
    // Returns the kind with which the value was encoded.
    WireKind write_value(void const* value, WireType const& type);
    WireKind write_wrapper(void const* value, WireType const& type);
    void write_counted(void const* value, WireType const& type);
    void write_body(void const* value, WireType const& type);
    void write_text(std::string_view text);
    WireKind write_option(void const* value, WireType const& type);
    void write_reply(void const* value, ReplyWireType const& reply);
    void write_pid(Pid pid);
    void write_actor(Address actor);

    ReferenceTable& table_;
    std::string bytes_;
    std::string reason_;
    std::vector<RemoteCall> calls_;
    std::unordered_map<ReplySlot const*, std::size_t> places_; // of the calls
    WireKind element_kind_ = WireKind::null;                   // kind of the last element written
    RequiredFields required_;
    Place place_; // of the value that is being written
    bool in_sequence_ = false;
    std::size_t depth_ = 0;
    std::size_t memory_ = 0; // the bytes that the receiver will allocate for collections and boxes
};

} // namespace janus::detail

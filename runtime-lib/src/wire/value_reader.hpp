#pragma once
// ValueReader: reads what ValueWriter wrote, also on a node with another version of the types.
// Absent fields keep their defaults, unknown ones are skipped. Whatever the bytes are, it neither
// crashes nor allocates more than a small multiple of their size; `failed()` tells that they were
// no valid encoding. One thread uses a reader.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <janus/detail/codec/codec_format.hpp>
#include <janus/detail/wire/wire_type.hpp>

namespace janus::detail {

class ReferenceTable;

class ValueReader final : public PartVisitor {
public:
    // The bytes outlive the reader.
    ValueReader(std::string_view bytes, ReferenceTable& table);

    void field(std::string_view name, void* value, WireType const& type) override;
    bool element(void* value, WireType const& type) override;
    template <class T> void read(std::string_view name, T& value)
    {
        field(name, &value, wire_type<T>);
    }

    // Fails if the field is absent.
    bool expect(std::string_view name);
    // A field whose defaults may panic: then it fails.
    void read_guarded(std::string_view name, void* value, WireType const& type) noexcept;

    // The callers that replies belong to, each with its slot once a reply was read.
    struct Call {
        std::uint64_t number;
        ReplySlot* slot = nullptr;
        ReplyWireType const* type = nullptr;
    };
    // Before everything else.
    void read_calls();
    // Answers those that no reply belongs to.
    void drop_calls(AskError const& error);
    std::vector<Call> const& calls() const { return calls_; }
    // A new sending copy; null if there is no such caller, or if it waits for something else.
    ReplySlot* open_call(std::size_t place, ReplyWireType const& type);

    bool failed() const { return !reason_.empty(); }
    void fail(std::string_view reason);
    std::string const& reason() const { return reason_; }
    // Roughly what the values take beside their own size.
    std::size_t memory() const { return memory_; }

private:
    struct Field {
        std::uint32_t tag = 0;
        WireKind kind = WireKind::null;
        std::string_view value;
    };
    bool next(Field& found);
    bool find(std::uint32_t tag, Field& found);

    void charge(std::size_t bytes);
    void read_value(WireKind kind, ByteCursor& from, void* value, WireType const& type);
    void read_number(WireKind kind, u128 number, void* value, WireType const& type);
    void read_counted(std::string_view body, void* value, WireType const& type);
    void read_option(WireKind kind, ByteCursor& from, void* value, WireType const& type);
    void read_content(WireKind kind, ByteCursor& from, void* value, WireType const& type);
    void read_sequence(std::string_view body, void* value, WireType const& type);
    void read_sum(std::string_view body, void* value, WireType const& type);
    void read_pid(Pid& pid);
    void read_actor(std::string_view body, void* value, WireType const& type);
    void read_reply(u128 number, void* value, ReplyWireType const& reply);
    // Runs `read` on the fields in `bytes`.
    template <class Read> void read_record(std::string_view bytes, Read read);

    ReferenceTable& table_;
    std::vector<Call> calls_;
    std::string reason_;
    std::string_view record_; // the one being read
    ByteCursor rest_;         // behind the field found last
    ByteCursor* element_from_ = nullptr;
    WireKind element_kind_ = WireKind::null;
    std::size_t memory_ = 0;
    std::size_t const memory_max_;
    int depth_ = 0;
};

} // namespace janus::detail

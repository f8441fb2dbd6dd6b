#include "wire/value_writer.hpp"

#include <bit>
#include <utility>

#include <janus/detail/codec/archive_error.hpp>

#include "values/assertion.hpp"
#include "wire/fields.hpp"
#include "wire/limits.hpp"
#include "wire/references.hpp"
#include "wire/wire_values.hpp"

namespace janus::detail {

namespace {

// Returns the integer as it is encoded, which is in zigzag form for a signed type.
u128 encoded_integer(void const* place, WireType const& type)
{
    bool const is_signed = type.kind == WireKind::signed_number;
    u128 const bits = load_bits(place, type.size, is_signed);
    return is_signed ? zigzag(static_cast<i128>(bits)) : bits;
}

} // namespace

void ValueWriter::fail(std::string_view reason)
{
    if (reason_.empty()) {
        reason_ = reason;
    }
}

void ValueWriter::field(std::string_view name, void* value, WireType const& type)
{
    if (failed()) {
        return;
    }
    std::size_t const key = bytes_.size();
    std::uint32_t const tag = field_tag(name);
    append_varint(bytes_, std::uint64_t{tag} << 3);
    Place const owner = std::exchange(place_, {tag});
    auto const kind = static_cast<unsigned>(write_value(value, type));
    place_ = owner;
    // The kind sits in the low bits of the key's first byte.
    bytes_[key] = static_cast<char>(static_cast<unsigned char>(bytes_[key]) | kind);
    if (owner.defaults != nullptr) {
        required_.add(owner.holder, tag, std::string_view(bytes_).substr(key), *owner.defaults);
    }
    if (failed() && name.front() != '#' && reason_.front() != '`') {
        reason_ = '`' + std::string(name) + "` " + reason_;
    }
}

void ValueWriter::save_error(ErrorValue const& error, String const& known_text)
{
    if (!failed()) {
        try {
            if (std::string const value = error.encoded(known_text); !value.empty()) {
                write(error_value_field, String(value));
            }
        } catch (ArchiveError const& refusal) {
            fail(refusal.what());
        }
    }
}

bool ValueWriter::element(void* value, WireType const& type)
{
    if (failed()) {
        return false;
    }
    bool const in_sequence = std::exchange(in_sequence_, false);
    bool const writes_kind = in_sequence && type.kind == WireKind::mixed;
    std::size_t const at = bytes_.size();
    if (writes_kind) {
        bytes_ += '\0';
    }
    WireKind const kind = write_value(value, type);
    if (writes_kind) {
        bytes_[at] = static_cast<char>(kind);
    }
    // The header of a sequence has announced the kind of its elements.
    JANUS_DEBUG_ASSERT(!in_sequence || writes_kind || kind == type.kind || failed());
    element_kind_ = kind;
    in_sequence_ = in_sequence;
    return true;
}

WireKind ValueWriter::write_value(void const* value, WireType const& type)
{
    switch (type.form) {
    case WireForm::none:
        fail("holds something that cannot leave its node");
        return WireKind::null;
    case WireForm::boolean:
    case WireForm::integer:
        append_varint(bytes_, encoded_integer(value, type));
        return type.kind;
    case WireForm::enumeration:
        if (!type.enumeration->append(bytes_,
                                      static_cast<std::uint64_t>(load_bits(value, type.size)))) {
            fail("is a value that its enum does not declare");
        }
        return type.kind;
    case WireForm::floating:
        append_fixed(bytes_, static_cast<std::uint64_t>(load_bits(value, type.size)),
                     static_cast<int>(type.size));
        return type.kind;
    case WireForm::duration:
        append_varint(bytes_, zigzag(static_cast<Duration const*>(value)->nanoseconds()));
        return type.kind;
    case WireForm::timestamp:
        append_varint(bytes_, zigzag(static_cast<Timestamp const*>(value)->micros()));
        return type.kind;
    case WireForm::option:
        return write_option(value, type);
    case WireForm::wrapper:
        return write_wrapper(value, type);
    case WireForm::reply:
        write_reply(value, *type.reply);
        return type.kind;
    default:
        write_counted(value, type);
        return type.kind;
    }
}

WireKind ValueWriter::write_wrapper(void const* value, WireType const& type)
{
    if (type.count(value) == 0) {
        fail("holds an empty box");
        return WireKind::null;
    }
    memory_ += type.element->size;
    in_sequence_ = false;
    try {
        type.show(value, *this);
    } catch (ArchiveError const& error) { // from the `save` of a C++ class
        fail(error.what());
    }
    return element_kind_;
}

void ValueWriter::write_counted(void const* value, WireType const& type)
{
    std::size_t const start = bytes_.size();
    bytes_ += '\0';
    depth_ += levels_of(type);
    if (depth_ > max_message_depth) {
        fail(too_deep);
    } else {
        write_body(value, type);
    }
    depth_ -= levels_of(type);
    std::size_t const size = bytes_.size() - start - 1;
    if (size < 0x80) {
        bytes_[start] = static_cast<char>(size);
    } else {
        std::string length;
        append_varint(length, size);
        bytes_.replace(start, 1, length);
    }
    if (bytes_.size() > max_message_bytes) {
        fail(too_large);
    }
}

WireKind ValueWriter::write_option(void const* value, WireType const& type)
{
    if (type.count(value) == 0) {
        return WireKind::null;
    }
    bool const writes_kind = type.element->kind == WireKind::mixed;
    std::size_t const at = bytes_.size();
    if (writes_kind) {
        bytes_ += '\0';
    }
    in_sequence_ = false;
    type.show(value, *this);
    if (!writes_kind) {
        return element_kind_;
    }
    bytes_[at] = static_cast<char>(element_kind_);
    return WireKind::some;
}

void ValueWriter::write_body(void const* value, WireType const& type)
{
    switch (type.form) {
    case WireForm::string:
        return write_text(static_cast<String const*>(value)->view());
    case WireForm::bytes:
        return write_text(static_cast<Bytes const*>(value)->view());
    case WireForm::actor:
        return write_actor(*static_cast<Address const*>(value));
    case WireForm::pid:
        return write_pid(*static_cast<Pid const*>(value));
    case WireForm::sum:
        append_varint(bytes_, type.cases[type.count(value)]);
        break;
    case WireForm::sequence:
    case WireForm::array: {
        std::size_t const count = type.count(value);
        append_varint(bytes_, u128{count} << 3 | static_cast<unsigned>(type.element->kind));
        memory_ += type.form == WireForm::sequence ? count * type.element->size : 0;
        in_sequence_ = true;
        break;
    }
    default:
        break;
    }
    if (!type.name.empty()) {
        place_.defaults = required_.begin_value(value, type);
    }
    type.show(value, *this);
    in_sequence_ = false;
}

void ValueWriter::write_text(std::string_view text)
{
    if (text.size() > max_message_bytes) {
        return fail(too_large);
    }
    bytes_ += text;
}

// A null reference is encoded as an empty record.
void ValueWriter::write_actor(Address actor)
{
    if (actor.cell != nullptr) {
        ActorName name = table_.export_actor(actor);
        wire_type<ActorName>.show(&name, *this);
    }
}

void ValueWriter::write_pid(Pid pid)
{
    write("#1", pid.node == 0 && pid.number != 0 ? table_.this_node() : pid.node);
    write("#2", pid.number);
}

// Writes the 1-based index of the call, or 0 for a `Reply` without a caller.
void ValueWriter::write_reply(void const* value, ReplyWireType const& reply)
{
    ReplySlot* const slot = reply.slot_of(value);
    append_varint(bytes_, slot == nullptr ? 0 : add_call(*slot, reply) + 1);
}

std::size_t ValueWriter::add_call(ReplySlot& slot, ReplyWireType const& type)
{
    auto const [entry, is_new] = places_.try_emplace(&slot, calls_.size());
    if (is_new) {
        calls_.emplace_back(table_.new_call(), slot, type);
    }
    return entry->second;
}

void ValueWriter::finish()
{
    if (!calls_.empty()) {
        List<std::uint64_t> numbers;
        for (RemoteCall const& call : calls_) {
            numbers.push(call.number());
        }
        write(wire_field::calls, numbers);
    }
    required_.append_to(bytes_);
    if (calls_.size() > max_message_calls) {
        fail(too_many_calls);
    } else if (bytes_.size() > max_message_bytes) {
        fail(too_large);
    } else if (std::size_t const needed = bytes_needed_for(memory_); needed > max_message_bytes) {
        fail(too_much_memory);
    } else if (needed > bytes_.size()) {
        write(wire_field::padding, Bytes(std::string(needed - bytes_.size(), '\0')));
    }
}

} // namespace janus::detail

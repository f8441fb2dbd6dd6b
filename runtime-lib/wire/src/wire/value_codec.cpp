// ValueWriter and ValueReader. Each keeps only its first failure, and prefixes it with the name of
// the innermost field.
#include "wire/value_codec.hpp"

#include <fmt/format.h>

#include <janus/detail/codec/archive_error.hpp>
#include <janus/values/memory/stack.hpp>

#include "codec/encoded_fields.hpp"
#include "wire/wire_values.hpp"

namespace janus::detail {

// -- writing

namespace {

constexpr std::string_view cannot_travel = "holds something that cannot leave its node";

} // namespace

void ValueWriter::fail(std::string_view reason)
{
    if (reason_.empty() && !ignores_failures_) {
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
    Place const owner = std::exchange(place_, {tag});
    write_keyed(tag, value, type);
    place_ = owner;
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
    return !failed() && BinaryWriter::element(value, type);
}

WireKind ValueWriter::write_other(void const* value, WireType const& type)
{
    if (type.form == WireForm::reply) {
        write_reply(value, *type.reply);
        return type.kind;
    }
    if (type.form == WireForm::none || type.count(value) == 0) {
        fail(type.form == WireForm::none ? cannot_travel : "holds an empty box");
        return WireKind::null;
    }
    memory_ += type.element->size;
    try {
        return write_content(value, type);
    } catch (ArchiveError const& error) { // from the `save` of a C++ class
        fail(error.what());
        return WireKind::null;
    }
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
    fill_in_length(bytes_, start);
    if (bytes_.size() > max_message_bytes) {
        fail(too_large);
    }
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
    case WireForm::sequence:
        memory_ += type.count(value) * type.element->size;
        break;
    default:
        break;
    }
    if (!type.name.empty()) {
        place_.defaults = required_.begin_value(value, type);
    }
    write_parts(value, type);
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
        is_repeatable_ = false;
        ActorName name = table_.export_actor(actor);
        wire_type<ActorName>.show(&name, *this);
    }
}

void ValueWriter::write_pid(Pid pid)
{
    is_repeatable_ = false;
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

// -- reading

namespace {

constexpr std::string_view unknown_case = "is a case that the program does not know";

} // namespace

ValueReader::ValueReader(std::string_view bytes, ReferenceTable& table)
    : table_(table), message_(bytes), record_{bytes}, rest_(bytes),
      memory_max_(memory_allowed_for(bytes.size()))
{
    skipped = SkippedDefaults::panicking;
    if (bytes.size() > max_message_bytes) {
        fail(too_large);
    }
}

void ValueReader::fail(std::string_view reason)
{
    if (reason_.empty()) {
        reason_ = reason;
    }
}

void ValueReader::charge(std::size_t bytes)
{
    memory_ += bytes;
    if (memory_ > memory_max_) {
        fail("needs too much memory for its size");
    }
}

[[gnu::always_inline]] inline bool ValueReader::next(Field& found)
{
    if (rest_.at_end() || failed()) {
        return false;
    }
    u128 const key = rest_.varint();
    found.kind = static_cast<WireKind>(key & 7);
    char const* const value = rest_.rest().data();
    rest_.skip(found.kind);
    if (rest_.failed() || key >> 32 != 0 || key >> 3 == 0) {
        fail("is damaged");
        return false;
    }
    found.tag = static_cast<std::uint32_t>(key >> 3);
    found.value = {value, rest_.rest().data()};
    return true;
}

// Fields usually appear in the order in which they are requested, so the search continues after the
// last field and then wraps around.
[[gnu::always_inline]] inline bool ValueReader::find(std::uint32_t tag, Field& found)
{
    std::size_t const begun = rest_.rest().size();
    while (next(found)) {
        if (found.tag == tag) {
            return true;
        }
        record_.has_passed_field = true;
    }
    rest_ = ByteCursor(record_.bytes);
    while (rest_.rest().size() > begun && next(found)) {
        if (found.tag == tag) {
            return true;
        }
    }
    return false;
}

[[gnu::always_inline]] inline void ValueReader::read_field(std::string_view name, std::uint32_t tag,
                                                           void* value, WireType const& type)
{
    FieldDefault const computed_default = std::exchange(next_default, nullptr);
    if (failed()) {
        return;
    }
    Field found;
    if (type.form == WireForm::none) {
        fail(cannot_travel);
    } else if (find(tag, found)) {
        ByteCursor from(found.value);
        std::uint32_t const outer = std::exchange(holder_, tag);
        read_value(found.kind, from, value, type);
        holder_ = outer;
    } else if (computed_default != nullptr) {
        computed_default(value); // See `default_to_decode`.
    } else if (!failed() && !may_be_missing(name, value, type)) {
        fail("is missing and has no default");
    }
    if (failed()) {
        add_field_to_reason(name);
    }
}

void ValueReader::field(std::string_view name, void* value, WireType const& type)
{
    read_field(name, field_tag(name), value, type);
}

void ValueReader::renamed_field(std::string_view name, std::string_view key, void* value,
                                WireType const& type)
{
    read_field(name, field_tag(key), value, type);
}

bool ValueReader::load_error(std::string_view& bytes)
{
    if (Field found; find(field_tag(error_value_field), found) && found.kind == WireKind::bytes) {
        bytes = ByteCursor(found.value).counted();
        charge(bytes.size());
    }
    return true;
}

bool ValueReader::may_be_missing(std::string_view name, void* value, WireType const& type) const
{
    return record_.defaults != nullptr
               ? declares_default(*record_.defaults, record_.case_index, name)
               : !has_empty_box(value, type);
}

// The reason names only the innermost field.
void ValueReader::add_field_to_reason(std::string_view name)
{
    if (name.front() != '#' && reason_.front() != '`') {
        reason_ = fmt::format("`{}` {}", name, reason_);
    }
}

template <class Read> bool ValueReader::read_record(OpenRecord record, Read read)
{
    OpenRecord const outer = std::exchange(record_, record);
    ByteCursor const rest = std::exchange(rest_, ByteCursor(record.bytes));
    read();
    bool const may_have_more = record_.has_passed_field || !rest_.at_end();
    record_ = outer;
    rest_ = rest;
    return may_have_more;
}

void ValueReader::check_unknown_fields(std::string_view record, void const* value,
                                       WireType const& type)
{
    if (!required_) {
        required_.emplace(message_);
    }
    if (!failed() && required_->is_missing_any(holder_, record, value, type)) {
        fail(lacks_required_field);
    }
}

void ValueReader::read_other(WireKind kind, ByteCursor& from, void* value, WireType const& type)
{
    if (type.form == WireForm::wrapper) {
        charge(type.element->size);
        read_content(kind, from, value, type);
    } else if (type.form == WireForm::enumeration) {
        if (std::string_view body; take_body(kind, from, type, body)) {
            read_enum(body, value, type);
        }
    } else if (type.form == WireForm::none) {
        fail(cannot_travel);
    } else if (kind == WireKind::unsigned_number || kind == WireKind::signed_number) {
        read_reply(from.varint(), value, *type.reply);
    } else {
        fail_as(kind, type);
    }
}

void ValueReader::read_body(std::string_view body, void* value, WireType const& type)
{
    depth_ += levels_of(type);
    if (depth_ > max_message_depth) {
        fail(too_deep);
    } else if (levels_of(type) > 1 && is_stack_low()) { // Small values fit in the reserve.
        fail("nests too deeply for the stack of the receiver");
    } else {
        read_counted(body, value, type);
    }
    depth_ -= levels_of(type);
}

void ValueReader::read_enum(std::string_view body, void* value, WireType const& type)
{
    ByteCursor from(body);
    std::uint64_t bits = 0;
    if (!type.enumeration->read(from, bits)) {
        return fail(unknown_case);
    }
    if (!from.at_end()) {
        check_unknown_fields(from.rest(), value, type);
    }
    store_bits(value, type.size, bits);
}

void ValueReader::read_counted(std::string_view body, void* value, WireType const& type)
{
    switch (type.form) {
    case WireForm::string:
        charge(body.size());
        *static_cast<String*>(value) = String(body);
        return;
    case WireForm::bytes:
        charge(body.size());
        *static_cast<Bytes*>(value) = Bytes(body);
        return;
    case WireForm::sequence:
    case WireForm::array:
        return read_sequence(body, value, type);
    case WireForm::sum:
        return read_sum(body, value, type);
    case WireForm::actor:
        return read_actor(body, value, type);
    case WireForm::pid:
        read_record({body}, [&] { read_pid(*static_cast<Pid*>(value)); });
        return;
    default:
        if (read_record({body, type.defaults}, [&] { type.show(value, *this); })) {
            check_unknown_fields(body, value, type);
        }
    }
}

// `type.make` calls back `element`, which reads the content.
void ValueReader::read_content(WireKind kind, ByteCursor& from, void* value, WireType const& type)
{
    if (type.make == nullptr) {
        return fail(cannot_travel);
    }
    if (!failed()) {
        element_kind_ = kind;
        element_from_ = &from;
        try {
            type.make(value, 0, *this);
        } catch (ArchiveError const& error) { // from the `load` of a C++ class
            fail(error.what());
        }
    }
}

bool ValueReader::element(void* value, WireType const& type)
{
    ByteCursor& from = *element_from_;
    read_value(element_kind_, from, value, type);
    return !failed();
}

// Every element takes at least one byte, so a count above the remaining size is refused before
// anything is allocated.
void ValueReader::read_sequence(std::string_view body, void* value, WireType const& type)
{
    ByteCursor from(body);
    u128 const header = from.varint();
    auto kind = static_cast<WireKind>(header & 7);
    u128 const count = header >> 3;
    bool const mixed = kind == WireKind::mixed;
    if (from.failed() || count > from.rest().size() || type.make == nullptr ||
        (!mixed && (kind == WireKind::null || kind == WireKind::some))) {
        return fail("is damaged");
    }
    if (type.form == WireForm::sequence) {
        charge(static_cast<std::size_t>(count) * type.element->size);
        type.make(value, no_part, *this); // remove any default elements
    } else if (type.count(value) != count) {
        return fail("has a different length");
    }
    for (std::size_t i = 0; i < count && !failed(); ++i) {
        if (mixed) {
            kind = static_cast<WireKind>(std::min<u128>(from.varint(), 7));
        }
        if (from.failed() || kind == WireKind::mixed) {
            return fail("is damaged");
        }
        element_kind_ = kind;
        element_from_ = &from;
        type.make(value, i, *this);
    }
    if (from.failed() || !from.at_end()) {
        fail("is damaged");
    }
}

void ValueReader::read_sum(std::string_view body, void* value, WireType const& type)
{
    ByteCursor from(body);
    u128 const tag = from.varint();
    auto const known = std::find(type.cases.begin(), type.cases.end(), tag);
    if (from.failed() || known == type.cases.end()) {
        return fail(unknown_case);
    }
    if (type.make == nullptr) {
        return fail(cannot_travel);
    }
    auto const index = static_cast<std::size_t>(known - type.cases.begin());
    auto const read = [&] { type.make(value, index, *this); };
    if (read_record({from.rest(), type.defaults, index}, read) && !type.name.empty()) {
        check_unknown_fields(from.rest(), value, type);
    }
}

void ValueReader::read_actor(std::string_view body, void* value, WireType const& type)
{
    if (body.empty()) {
        *static_cast<Address*>(value) = {};
        return;
    }
    ActorName name;
    // Calling `wire_type<ActorName>.show` in a lambda gets a false warning from g++ 16.
    // See tests/upstream/gcc_16_warns_that_a_plain_lambda_is_not_constexpr.sh.
    read_record({body}, [&] { show_parts<ActorName>(&name, *this); });
    if (failed()) {
        return;
    }
    Address const actor = table_.import_actor(name, type.protocols());
    // An actor may have ended, but a grain always exists, so a dead reference would be a lie.
    if (actor.cell == nullptr && !name.type.is_empty()) {
        return fail("refers to a grain whose key or protocol the program does not know");
    }
    *static_cast<Address*>(value) = actor;
}

void ValueReader::read_pid(Pid& pid)
{
    read("#1", pid.node);
    read("#2", pid.number);
    pid.node = pid.node == table_.this_node() ? 0 : pid.node;
}

AskError ValueReader::error_of_reply() const
{
    return reason_.ends_with(lacks_required_field) ? unknown_field_error()
                                                   : AskError{AskError::NoReply{}};
}

bool ValueReader::expect(std::string_view name)
{
    Field found;
    if (!find(field_tag(name), found)) {
        fail("is damaged");
    }
    return !failed();
}

void ValueReader::read_guarded(std::string_view name, void* value, WireType const& type) noexcept
{
    try {
        field(name, value, type);
    } catch (...) {
        fail("panics");
    }
}

void ValueReader::read_calls()
{
    if (Field found; !find(field_tag(wire_field::calls), found)) {
        return;
    }
    List<std::uint64_t> numbers;
    read(wire_field::calls, numbers);
    if (static_cast<std::size_t>(numbers.len()) > max_message_calls) {
        return fail(too_many_calls);
    }
    for (std::uint64_t const number : numbers) {
        calls_.push_back(Call{number});
    }
}

void ValueReader::drop_calls(AskError const& error)
{
    for (Call const& call : calls_) {
        if (call.slot == nullptr) {
            send_error(call.number, error, table_);
        }
    }
}

ReplySlot* ValueReader::open_call(std::size_t place, ReplyWireType const& type)
{
    if (place >= calls_.size()) {
        return nullptr;
    }
    Call& call = calls_[place];
    if (call.slot == nullptr) {
        call.slot = open_remote_caller(call.number, type, table_);
        call.type = &type;
        return call.slot;
    }
    if (call.type != &type) {
        return nullptr;
    }
    add_sender(*call.slot);
    return call.slot;
}

// `number` is a 1-based index into the calls, or 0 for a `Reply` without a caller.
void ValueReader::read_reply(u128 number, void* value, ReplyWireType const& reply)
{
    if (number == 0) {
        return;
    }
    ReplySlot* const slot =
        number > calls_.size() ? nullptr : open_call(static_cast<std::size_t>(number) - 1, reply);
    if (slot == nullptr) {
        return fail("is a reply to an unknown call");
    }
    reply.put(value, slot);
}

} // namespace janus::detail

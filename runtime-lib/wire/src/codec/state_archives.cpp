// The archives for stored state. StateWriter and StateReader add limits and the rules of evolution
// to BinaryWriter and BinaryReader. OldState, at the end, works on their encodings.

#include <algorithm>

#include <fmt/format.h>

#include <janus/detail/codec/archive_error.hpp>
#include <janus/detail/codec/old_state.hpp>
#include <janus/detail/codec/state_reader.hpp>
#include <janus/detail/codec/state_writer.hpp>
#include <janus/values/language/placeholder.hpp>

#include "codec/encoded_fields.hpp"
#include "wire/wire_values.hpp"

namespace janus {

thread_local constinit detail::SkippedDefaults detail::skipped_defaults = SkippedDefaults::none;

namespace {

// Describes the stored type for an error message, as far as the kind reveals it.
std::string_view kind_name(detail::WireKind kind)
{
    using Kind = detail::WireKind;
    switch (kind) {
    case Kind::unsigned_number:
        return "u64";
    case Kind::signed_number:
        return "i64";
    case Kind::float64:
        return "f64";
    case Kind::float32:
        return "f32";
    case Kind::bytes:
        return "a string, struct or collection";
    case Kind::null:
        return "null";
    case Kind::some:
    case Kind::mixed:
        break;
    }
    return "an option";
}

// Returns the name of a type for error messages.
std::string wanted_name(detail::WireType const& type)
{
    using Form = detail::WireForm;
    switch (type.form) {
    case Form::string:
        return "String";
    case Form::bytes:
        return "Bytes";
    case Form::boolean:
        return "bool";
    case Form::integer:
        if (type.variety == detail::WireVariety::character) {
            return "char";
        }
        return (type.kind == detail::WireKind::signed_number ? "i" : "u") +
               std::to_string(8 * type.size);
    case Form::floating:
        return type.size == 8 ? "f64" : "f32";
    case Form::sequence:
    case Form::array:
        return type.is_map ? "a map" : type.is_set ? "a set" : "a list";
    default:
        if (type.variety == detail::WireVariety::tuple) {
            return "a tuple";
        }
        return type.declared_name.empty() ? "a value of another type"
                                          : std::string(detail::short_name(type.declared_name));
    }
}

// Returns whether a value contains an empty box. A field with such a default must not be absent,
// because a program cannot use an empty box.
bool keeps_empty_box(void const* value, detail::WireType const& type)
{
    bool is_found = type.variety == detail::WireVariety::box && type.count(value) == 0;
    if (type.form == detail::WireForm::record ||
        (type.form == detail::WireForm::sum && type.variety != detail::WireVariety::result)) {
        detail::visit_fields(value, type, [&](detail::WireField const& part) {
            is_found = is_found || keeps_empty_box(part.value, part.type);
        });
    }
    return is_found;
}

// Evaluates the defaults inside the initial value of a field, so that a default that panics is
// noticed.

void run_defaults_in(void const* initial, detail::WireType const& type)
{
    if (type.run_defaults != nullptr) {
        type.run_defaults();
    } else if (type.variety == detail::WireVariety::box && type.count(initial) != 0) {
        run_defaults_in(detail::first_part(initial, type), *type.element);
    }
}

} // namespace

// -- writing

void StateWriter::field(std::string_view name, void* value, detail::WireType const& type)
{
    write_keyed(detail::field_tag(name), value, type);
}

void StateWriter::write_element(void const* value, detail::WireType const& type)
{
    in_sequence_ = true;
    element(const_cast<void*>(value), type);
    in_sequence_ = false;
}

// The key of a grain holds only the name and the text, because its bytes must never change.
void StateWriter::save_error(detail::ErrorValue const& error, String const& known_text)
{
    if (enums_ == detail::Enums::by_name) {
        try {
            if (std::string const value = error.encoded(known_text); !value.empty()) {
                write_field(detail::field_tag(detail::error_value_field), String(value));
            }
        } catch (ArchiveError const&) {
            failed_ = true;
        }
    }
}

detail::WireKind StateWriter::write_other(void const* value, detail::WireType const& type)
{
    if (type.variety == detail::WireVariety::archived) {
        try {
            write_counted(value, type);
        } catch (ArchiveError const& error) {
            throw EscapedError(
                Error("StorageFailed", String(fmt::format("a C++ value {}", error.what()))));
        }
        return type.kind;
    }
    if (type.form != detail::WireForm::wrapper || type.count(value) == 0) {
        failed_ = true;
        return detail::WireKind::null;
    }
    return write_content(value, type);
}

bool StateWriter::archived_bytes(std::string_view& bytes)
{
    bytes_ += bytes;
    return true;
}

void StateWriter::write_counted(void const* value, detail::WireType const& type)
{
    failed_ = failed_ || depth_ >= detail::max_nesting;
    if (type.form == detail::WireForm::string) {
        return write_text(static_cast<String const*>(value)->view());
    }
    if (type.form == detail::WireForm::bytes) {
        return write_text(static_cast<Bytes const*>(value)->view());
    }
    std::size_t const start = bytes_.size();
    bytes_ += '\0';
    if (!failed_) {
        ++depth_;
        write_parts(value, type);
        --depth_;
    }
    detail::fill_in_length(bytes_, start);
}

void StateWriter::write_text(std::string_view text)
{
    constexpr std::size_t min_large_text = 4'096;
    if (text.size() >= min_large_text && bytes_.size() + text.size() >= bytes_.capacity()) {
        // Without spare capacity, the next field would copy the whole text again.
        bytes_.reserve(bytes_.size() + text.size() + text.size() / 32);
    }
    detail::append_counted(bytes_, text);
}

// -- reading fields

std::string StateReader::place() const
{
    std::string text;
    for (Step const* step = step_; step != nullptr; step = step->outer) {
        if (step->element != Step::no_element) {
            text.insert(0, fmt::format("[{}]", step->element));
        } else if (!step->name.empty()) {
            text.insert(0, '.' + std::string(step->name));
        }
    }
    return text.starts_with('.') ? text.substr(1) : text;
}

void StateReader::fail(std::string_view what)
{
    if (!failed_) {
        failed_ = true;
        std::string const where = place();
        reason_ = where.empty() ? fmt::format("it {}", what) : fmt::format("`{}` {}", where, what);
    }
}

void StateReader::fail_as(Kind stored, Type const& wanted)
{
    fail(fmt::format("is stored as {}, but the program expects {}", kind_name(stored),
                     wanted_name(wanted)));
}

void StateReader::fail_to_fit(Type const& wanted)
{
    fail(fmt::format("is stored as a number that does not fit into {}", wanted_name(wanted)));
}

// Reads the next field of the current record. Returns false at its end or after an error.
bool StateReader::next(RawField& found)
{
    detail::ByteCursor& cursor = frame_.cursor;
    if (cursor.at_end() || failed_) {
        return false;
    }
    std::string_view const before = cursor.rest();
    u128 const key = cursor.varint();
    auto const kind = static_cast<Kind>(key & 7);
    std::string_view const value = cursor.rest();
    cursor.skip(kind);
    if (cursor.failed() || key >> 32 != 0 || key >> 3 == 0) {
        fail("is damaged");
        return false;
    }
    std::string_view const after = cursor.rest();
    found.tag = static_cast<std::uint32_t>(key >> 3);
    found.kind = kind;
    found.field = before.substr(0, before.size() - after.size());
    found.value = value.substr(0, value.size() - after.size());
    return true;
}

bool StateReader::find(std::uint32_t tag, RawField& found)
{
    for (auto passed = frame_.passed.begin(); passed != frame_.passed.end(); ++passed) {
        if (passed->tag == tag) {
            found = *passed;
            frame_.passed.erase(passed);
            return true;
        }
    }
    while (next(found)) {
        if (found.tag == tag) {
            return true;
        }
        frame_.passed.push_back(found);
    }
    return false;
}

void StateReader::field(std::string_view name, void* value, Type const& type)
{
    std::uint32_t const tag = detail::field_tag(name);
    // A path counts the parts of a tuple from 0, and has no step for the content of a result.
    if (frame_.type->variety == detail::WireVariety::tuple) {
        name = std::string_view("0123456789").substr(std::min(tag - 1, 10u), 1);
    } else if (frame_.type->variety == detail::WireVariety::result) {
        name = {};
    }
    read_keyed(tag, value, type, name);
}

void StateReader::renamed_field(std::string_view name, std::string_view key, void* value,
                                Type const& type)
{
    read_keyed(detail::field_tag(key), value, type, name);
}

void StateReader::read_keyed(std::uint32_t tag, void* value, Type const& type,
                             std::string_view name)
{
    if (failed_) {
        next_default = nullptr;
        return;
    }
    Step const step{step_, name};
    step_ = &step;
    if (RawField found{}; find(tag, found)) {
        next_default = nullptr;
        UnknownFields below;
        UnknownFields* const outer = std::exchange(kept_, &below);
        Cursor cursor(found.value);
        read_value(found.kind, cursor, value, type);
        if (cursor.failed() || !cursor.at_end()) {
            fail("is damaged");
        }
        kept_ = outer;
        if (!below.is_empty()) {
            outer->nested[tag] = std::move(below);
        }
    } else {
        keep_absent(value, type, name);
    }
    step_ = step.outer;
}

// Leaves an absent field as it is, unless its default may have been left out.
void StateReader::keep_absent(void* value, Type const& type, std::string_view name)
{
    detail::FieldDefault const computed_default = std::exchange(next_default, nullptr);
    if (frame_.absent.empty()) {
        frame_.absent = name;
    }
    if (lacks_defaults_ && computed_default != nullptr) {
        computed_default(value);
    } else if (lacks_defaults_ && !frame_.is_complete) {
        detail::FieldDefaults const* const declared = frame_.type->defaults;
        if (declared == nullptr || !detail::declares_default(*declared, frame_.case_index, name)) {
            run_defaults_in(value, type);
        }
    }
    if (keeps_empty_box(value, type)) {
        fail("is missing");
    }
}

void StateReader::read_hidden(std::uint32_t tag, void* value, Type const& type)
{
    if (RawField found{}; find(tag, found)) {
        StateReader hidden(found.field, Unknown::skip);
        hidden.read_keyed(tag, value, type, {});
        if (hidden.failed_ && !std::exchange(failed_, true)) {
            reason_ = std::move(hidden.reason_);
        }
    }
}

bool StateReader::load_error(std::string_view& bytes)
{
    RawField found{};
    if (find(detail::field_tag(detail::error_value_field), found) && frame_.passed.empty() &&
        found.kind == Kind::bytes) {
        bytes = detail::ByteCursor(found.value).counted();
    }
    return true;
}

void StateReader::remaining_fields(Bytes& fields)
{
    std::string bytes;
    for (RawField const& passed : frame_.passed) {
        bytes += passed.field;
    }
    frame_.passed.clear();
    for (RawField found{}; next(found);) {
        bytes += found.field;
    }
    fields = bytes.empty() ? Bytes() : Bytes(std::string_view(bytes));
}

void StateReader::close()
{
    RawField found{};
    while (next(found)) {
        frame_.passed.push_back(found);
    }
    if (!frame_.absent.empty() && absent_field_.empty()) {
        absent_field_ = place();
        absent_field_.append(absent_field_.empty() ? "" : ".").append(frame_.absent);
    }
    if (!frame_.passed.empty() && !frame_.absent.empty() && rename_.is_none()) {
        rename_ = Rename{place(), frame_.absent};
    }
    for (RawField const& passed : frame_.passed) {
        saw_unknown_ = true;
        if (policy_ == Unknown::refuse) {
            fail("has a field that the program does not know");
        } else if (policy_ == Unknown::keep) {
            kept_->bytes += passed.field;
        }
    }
    frame_.passed.clear();
}

void StateReader::read_fields(std::string_view body, void* value, Type const& type,
                              std::size_t case_index)
{
    Frame outer = std::exchange(frame_, Frame{Cursor(body), &type, case_index});
    if (type.show != nullptr) {
        type.show(value, *this);
    }
    close();
    frame_ = std::move(outer);
}

// -- reading values

// Makes a part with the defaults that `make` gives a value. `fill(part)` reads an element or a
// content, and returns whether to keep it.
template <class Fill>
void StateReader::make_part(void* value, Type const& type, std::size_t index, Fill fill)
{
    struct Maker final : PartVisitor {
        explicit Maker(Fill& its_fill) : fill_part(its_fill) { loads_state = true; }

        void field(std::string_view, void*, Type const&) override {}
        bool element(void* part, Type const&) override
        {
            is_made = true;
            return fill_part(part);
        }

        Fill& fill_part;
        bool is_made = false;
    } maker(fill);
    try {
        return type.make(value, index, maker);
    } catch (Panic const&) {
        if (maker.is_made) {
            throw;
        }
    }
    lacks_defaults_ = true;
    maker.skipped = detail::SkippedDefaults::panicking;
    type.make(value, index, maker);
}

// Makes a case, or makes a content and returns its address. The caller fills it in afterwards, so
// that the frame of `make`, which may hold a large value, is not part of the recursion.
void* StateReader::make_empty_part(void* value, Type const& type, std::size_t index)
{
    void* content = nullptr;
    make_part(value, type, index, [&](void* part) {
        content = part;
        return true;
    });
    return content;
}

void StateReader::read_content(Kind kind, Cursor& from, void* value, Type const& type)
{
    bool const is_present = type.form == detail::WireForm::wrapper && type.count(value) != 0;
    void* const content = make_empty_part(value, type, is_present ? detail::present_part : 0);
    read_value(kind, from, content, *type.element);
}

void StateReader::read_other(Kind kind, Cursor& from, void* value, Type const& type)
{
    if (type.form == detail::WireForm::enumeration) {
        read_enum(kind, from, value, type);
    } else if (type.variety != detail::WireVariety::archived) {
        read_content(kind, from, value, type);
    } else if (std::string_view body; take_body(kind, from, type, body)) {
        read_body(body, value, type);
    }
}

void StateReader::read_enum(Kind kind, Cursor& from, void* value, Type const& type)
{
    detail::EnumNames const& names = *type.enumeration;
    if (kind != Kind::bytes) { // An enum is a number in the key of a grain.
        Kind const own = names.is_signed ? Kind::signed_number : Kind::unsigned_number;
        detail::store_bits(value, type.size, 0);
        read_number(kind, from, value,
                    {.form = detail::WireForm::integer, .kind = own, .size = type.size});
        auto const bits = static_cast<std::uint64_t>(detail::load_bits(value, type.size));
        if (std::string encoded; !names.append(encoded, bits)) {
            fail("has a value that the program does not know");
        }
        return;
    }
    Cursor body(from.counted());
    std::uint64_t bits = 0;
    if (!names.read(body, bits)) {
        fail("is a case that the program does not know");
        bits = 0;
    } else if (!body.at_end()) { // Another version of the program has given the case fields.
        read_fields(body.rest(), value, type, 0);
        kept_->wrap_in_case(names.tag_of(bits));
    }
    detail::store_bits(value, type.size, bits);
}

bool StateReader::archived_bytes(std::string_view& bytes)
{
    bytes = archived_;
    return true;
}

void StateReader::read_body(std::string_view body, void* value, Type const& type)
{
    if (depth_ >= detail::max_nesting) {
        fail("nests too deep");
    }
    if (failed_) {
        return;
    }
    ++depth_;
    switch (type.form) {
    case detail::WireForm::string:
        *static_cast<String*>(value) = String(body);
        break;
    case detail::WireForm::bytes:
        *static_cast<Bytes*>(value) = Bytes(body);
        break;
    case detail::WireForm::array:
        if (std::size_t const count = read_elements(body, value, type, nullptr);
            count != type.count(value)) {
            fail(fmt::format("has {} elements, but the program expects {}", count,
                             type.count(value)));
        }
        break;
    case detail::WireForm::sequence:
        read_sequence(body, value, type);
        break;
    case detail::WireForm::sum:
        read_sum(body, value, type);
        break;
    case detail::WireForm::wrapper: // an ArchivedValue
        try {
            archived_ = body;
            type.make(value, 0, *this);
        } catch (ArchiveError const& error) {
            fail(error.what());
        }
        break;
    default:
        read_fields(body, value, type, 0);
    }
    --depth_;
}

void StateReader::read_sum(std::string_view body, void* value, Type const& type)
{
    Cursor from(body);
    u128 const tag = from.varint();
    auto const known = std::find(type.cases.begin(), type.cases.end(), tag);
    if (from.failed() || known == type.cases.end()) {
        fail(type.variety == detail::WireVariety::result
                 ? "is damaged"
                 : "is a case that the program does not know");
    } else {
        auto const index = static_cast<std::size_t>(known - type.cases.begin());
        make_empty_part(value, type, index);
        read_fields(from.rest(), value, type, index);
    }
    kept_->wrap_in_case(static_cast<std::uint32_t>(tag));
}

void StateReader::read_sequence(std::string_view body, void* value, Type const& type)
{
    make_empty_part(value, type, detail::no_part);
    bool const saw_unknown_before = std::exchange(saw_unknown_, false);
    StateWriter stored_order(/*depth=*/1);
    std::size_t const count =
        read_elements(body, value, type, type.is_ordered ? &stored_order : nullptr);
    saw_unknown_ = saw_unknown_ || saw_unknown_before;
    if (type.is_ordered && count != type.count(value)) {
        fail("has a duplicate key");
    }
    // Stored changes append their elements, so the stored order may differ from the collection's.
    if (type.is_ordered && !failed_ && !kept_->elements.empty()) {
        std::string before(1, '\0');
        detail::append_varint(before, u128{count} << 3 | static_cast<unsigned>(type.element->kind));
        before += stored_order.take();
        detail::fill_in_length(before, 0);
        StateWriter after;
        after.write_element(value, type);
        if (!kept_->reorder(before, after.bytes())) {
            fail("has a field that the program does not know");
        }
    }
    if (type.is_map && !kept_->elements.empty()) {
        kept_->form = UnknownFields::Form::map;
    }
}

// Returns the number of stored elements. Every element takes at least one byte, so a count larger
// than the remaining input is rejected before anything is allocated. If any element has unknown
// fields, `stored_order` receives all elements, each at the position of its unknown fields.
std::size_t StateReader::read_elements(std::string_view body, void* value, Type const& type,
                                       StateWriter* stored_order)
{
    Cursor from(body);
    u128 const header = from.varint();
    if (from.failed() || header >> 3 > from.rest().size()) {
        fail("is damaged");
        return 0;
    }
    auto const count = static_cast<std::size_t>(header >> 3);
    bool const mixed = static_cast<Kind>(header & 7) == Kind::mixed;
    UnknownFields below; // the unknown fields of one element
    UnknownFields* const outer = std::exchange(kept_, &below);
    auto const note_order = [&](void const* part) {
        if (outer->elements.empty()) {
            // The earlier elements have no unknown fields, so their order does not matter.
            detail::visit_elements(value, type, [&](void const* earlier) {
                stored_order->write_element(earlier, *type.element);
            });
        }
        stored_order->write_element(part, *type.element);
    };
    auto const fill = [&](void* part) {
        auto const kind = static_cast<Kind>(mixed ? std::min<u128>(from.varint(), 7) : header & 7);
        if (kind == Kind::mixed || (!mixed && (kind == Kind::null || kind == Kind::some))) {
            from.fail();
        } else {
            read_value(kind, from, part, *type.element);
        }
        if (from.failed()) {
            fail("is damaged");
        }
        if (stored_order != nullptr && !failed_ && !(below.is_empty() && outer->elements.empty())) {
            note_order(part);
        }
        return !from.failed();
    };
    for (std::size_t i = 0; i < count && !failed_; ++i) {
        Step const step{step_, {}, i};
        step_ = &step;
        make_part(value, type, i, fill);
        // Two keys can become equal when a field that this program does not know is left out.
        if ((type.is_map || type.is_set) && !type.is_ordered && type.count(value) == i) {
            fail(saw_unknown_ ? "has a key that differs from another only in unknown fields"
                              : "has a duplicate key");
        }
        if (!below.is_empty()) {
            outer->elements.resize(i);
            outer->elements.push_back(std::exchange(below, {}));
        }
        step_ = step.outer;
    }
    kept_ = outer;
    if (!failed_ && !outer->elements.empty()) {
        outer->elements.resize(count);
        outer->form = UnknownFields::Form::sequence;
    }
    if (!from.at_end()) {
        fail("is damaged");
    }
    return count;
}

// -- OldState

std::string_view OldState::find(std::uint32_t tag) const
{
    for (std::string_view const record : records_) {
        if (auto const field = detail::find_encoded_field(record, tag); !field.bytes.empty()) {
            return field.bytes;
        }
    }
    return {};
}

bool OldState::has(String const& name) const
{
    return !find(detail::field_tag(name.view())).empty();
}

void OldState::note_read(std::string_view name, StateReader const& reader) const
{
    if (unread_ != nullptr && !reader.saw_unknown()) {
        std::erase(*unread_, detail::field_tag(name));
    }
}

void OldState::refuse(std::string_view name)
{
    std::string const text =
        fmt::format("the stored state has no field `{}` of the type that `migrate` reads", name);
    throw EscapedError(Error("StorageFailed", String(text)));
}

} // namespace janus

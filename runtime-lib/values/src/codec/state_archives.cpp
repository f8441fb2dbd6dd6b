// The parts of the archives for stored state that do not depend on the type of a value.

#include <algorithm>
#include <cstring>

#include <fmt/format.h>

#include <janus/detail/codec/archive_error.hpp>
#include <janus/detail/codec/old_state.hpp>
#include <janus/detail/codec/state_parts.hpp>
#include <janus/detail/codec/state_reader.hpp>
#include <janus/detail/codec/state_writer.hpp>
#include <janus/values/placeholder.hpp>

#include "codec/encoded_fields.hpp"
#include "values/assertion.hpp"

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

} // namespace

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

void StateWriter::close_counted(std::size_t start)
{
    JANUS_DEBUG_ASSERT(start <= bytes_.size());
    std::size_t const size = bytes_.size() - start;
    if (size < 0x80) { // The length takes one byte, for which `insert` is much slower.
        bytes_ += '\0';
        std::memmove(&bytes_[start + 1], &bytes_[start], size);
        bytes_[start] = static_cast<char>(size);
        return;
    }
    std::string length;
    detail::append_varint(length, size);
    bytes_.insert(start, length);
}

void StateWriter::write_text(std::string_view text)
{
    constexpr std::size_t min_large_text = 4'096;
    failed_ = failed_ || depth_ >= detail::max_nesting;
    if (text.size() >= min_large_text && bytes_.size() + text.size() >= bytes_.capacity()) {
        // Without room to spare, the next field would copy the whole text again.
        bytes_.reserve(bytes_.size() + text.size() + text.size() / 32);
    }
    detail::append_counted(bytes_, text);
}

bool StateWriter::descend()
{
    ++depth_;
    failed_ = failed_ || depth_ > detail::max_nesting;
    return !failed_;
}

// Another version of the program may have given the case fields.
std::uint64_t StateReader::read_enum_name(detail::EnumNames const& names, std::string_view body)
{
    detail::ByteCursor from(body);
    std::uint64_t bits = 0;
    if (!names.read(from, bits)) {
        fail("is a case that the program does not know");
        return 0;
    }
    if (!from.at_end()) {
        leave(enter(from.rest()));
        kept_->wrap_in_case(names.tag_of(bits));
    }
    return bits;
}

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

void StateReader::fail_as(Kind stored, std::string_view wanted)
{
    fail(fmt::format("is stored as {}, but the program expects {}", kind_name(stored), wanted));
}

void StateReader::fail_to_fit(std::string_view wanted)
{
    fail(fmt::format("is stored as a number that does not fit into {}", wanted));
}

void StateReader::fail_in_length(std::size_t stored, std::size_t wanted)
{
    fail(fmt::format("has {} elements, but the program expects {}", stored, wanted));
}

bool detail::DeclaredDefaults::contains(std::string_view name) const
{
    std::string const entry = std::string(case_name).append(case_name.empty() ? "" : ".") += name;
    return std::ranges::find(fields, std::string_view(entry)) != fields.end();
}

bool StateReader::descend()
{
    if (depth_ >= detail::max_nesting) {
        fail("nests too deep");
        return false;
    }
    ++depth_;
    return !failed_;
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

void detail::StateParts::remaining_fields(Bytes const& fields)
{
    auto const copy = [](StateWriter& writer, std::uint32_t, void const* field) {
        writer.remaining_fields(Bytes(*static_cast<std::string_view const*>(field)));
    };
    for (FieldCursor cursor(fields.view()); auto field = cursor.next();) {
        show_part(field->tag, {&field->bytes, copy});
    }
}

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

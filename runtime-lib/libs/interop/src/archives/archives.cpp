// The parts of the archives for C++ classes, and of `Serialized`, that do not depend on a class.

#include <algorithm>
#include <bit>
#include <limits>
#include <locale>
#include <sstream>

#include <fmt/format.h>

#include <janus/input_archive.hpp>
#include <janus/output_archive.hpp>
#include <janus/serialized.hpp>

#include "values/error_text.hpp"

namespace janus {

// -- saving

std::string detail::primitive_text(void const* value, void (*write)(std::ostream&, void const*))
{
    std::ostringstream out;
    out.imbue(std::locale::classic());
    out.precision(std::numeric_limits<double>::max_digits10);
    write(out, value);
    return std::move(out).str();
}

namespace {

constexpr char const* too_deep_to_save = "the value nests deeper than 64 levels";

} // namespace

void OutputArchive::save_binary(void const* data, std::size_t size)
{
    std::size_t const key = bytes_.size();
    detail::append_varint(bytes_, std::uint64_t{++unnamed_fields_} << 3);
    set_kind(key, Kind::bytes);
    detail::append_counted(bytes_, std::string_view(static_cast<char const*>(data), size));
}

// The kind is in the three low bits of a key's first byte.
void OutputArchive::set_kind(std::size_t position, Kind kind)
{
    bytes_[position] = static_cast<char>(bytes_[position] | static_cast<char>(kind));
}

detail::WireKind OutputArchive::append_value_of(StateWriter const& writer)
{
    if (writer.failed()) {
        throw ArchiveError(too_deep_to_save);
    }
    bytes_.append(writer.bytes(), 1);
    return static_cast<Kind>(writer.bytes().front() & 7);
}

std::size_t OutputArchive::open()
{
    if (++depth_ > detail::max_nesting) {
        throw ArchiveError(too_deep_to_save);
    }
    return bytes_.size();
}

void OutputArchive::close(std::size_t start)
{
    --depth_;
    std::string length;
    detail::append_varint(length, bytes_.size() - start);
    bytes_.insert(start, length);
}

// -- loading

bool detail::parse_primitive(std::string_view text, void* value, void (*read)(std::istream&, void*))
{
    std::istringstream in{std::string(text)};
    in.imbue(std::locale::classic());
    read(in, value);
    // A stream fails to read an empty string, which is a usual initial value.
    return text.empty() || (!in.fail() && (in >> std::ws).eof());
}

void InputArchive::load_binary(void* data, std::size_t size)
{
    path_.push_back({{}, ++record_.unnamed_fields});
    std::string_view const saved = body_of(require_field(record_.unnamed_fields));
    if (saved.size() != size) {
        fail(fmt::format("has {} bytes, but the program expects {}", saved.size(), size));
    }
    std::ranges::copy(saved, static_cast<char*>(data));
    path_.pop_back();
}

void InputArchive::fail(std::string_view problem) const
{
    std::string place;
    for (Step const& step : path_) {
        // Most archives hold one value without a name, whose number would tell nothing.
        if (&step != &path_.front() || !step.name.empty() || step.tag != 1) {
            place += place.empty() ? "" : ".";
            place += step.name.empty() ? fmt::format("#{}", step.tag) : std::string(step.name);
        }
    }
    throw ArchiveError(place.empty() ? fmt::format("the value {}", problem)
                                     : fmt::format("`{}` {}", place, problem));
}

InputArchive::Value InputArchive::take_value(detail::ByteCursor& from, Kind kind) const
{
    std::string_view const before = from.rest();
    from.skip(kind);
    if (from.failed()) {
        fail("is damaged");
    }
    return {kind, before.substr(0, before.size() - from.rest().size())};
}

Option<InputArchive::Value> InputArchive::find_field(std::uint32_t tag)
{
    auto const skipped = record_.skipped.lower_bound(tag);
    if (skipped != record_.skipped.end() && skipped->first == tag) {
        return record_.skipped.extract(skipped).mapped();
    }
    while (!record_.rest.at_end()) {
        u128 const key = record_.rest.varint();
        Value const value = take_value(record_.rest, static_cast<Kind>(key & 7));
        if (key >> 32 != 0) {
            fail("is damaged");
        }
        if (key >> 3 == tag) {
            return value;
        }
        record_.skipped.emplace(static_cast<std::uint32_t>(key >> 3), value);
    }
    return none;
}

// A missing field cannot keep a default, because `load` may read into an uninitialised variable.
InputArchive::Value InputArchive::require_field(std::uint32_t tag)
{
    Option<Value> const found = find_field(tag);
    if (!found) {
        fail("is missing; a class that gains a field needs a higher BOOST_CLASS_VERSION");
    }
    return *found;
}

void InputArchive::require_all_read() const
{
    if (!record_.skipped.empty() || !record_.rest.at_end()) {
        fail("has a field that the program does not load; a class that loses a field needs a "
             "higher BOOST_CLASS_VERSION");
    }
}

// The version is the first field of its record, unless it is 0.
unsigned InputArchive::read_class_version(unsigned current)
{
    if (detail::ByteCursor(record_.rest).varint() >> 3 != detail::class_version_tag) {
        return 0;
    }
    auto const saved = static_cast<unsigned>(
        number_in(require_field(detail::class_version_tag), 0, max_of<unsigned>));
    if (saved > current) {
        fail(fmt::format("has class version {}, but this program knows only versions up to {}",
                         saved, current));
    }
    return saved;
}

// Accepts either sign and any width, as long as the number fits.
u128 InputArchive::number_in(Value value, i128 min, u128 max) const
{
    if (value.kind != Kind::unsigned_number && value.kind != Kind::signed_number) {
        fail("is not an integer");
    }
    u128 const encoded = detail::ByteCursor(value.bytes).varint();
    bool const is_signed = value.kind == Kind::signed_number;
    i128 const signed_number = detail::unzigzag(encoded);
    u128 const number = is_signed ? static_cast<u128>(signed_number) : encoded;
    if (is_signed && signed_number < 0 ? signed_number < min : number > max) {
        fail("is a number that does not fit its type");
    }
    return number;
}

double InputArchive::float_in(Value value, Kind widest) const
{
    detail::ByteCursor from(value.bytes);
    if (value.kind == Kind::float32) {
        return std::bit_cast<float>(static_cast<std::uint32_t>(from.fixed(4)));
    }
    if (value.kind != widest) {
        fail(widest == Kind::float32 ? "is not a float" : "is not a double");
    }
    return std::bit_cast<double>(from.fixed(8));
}

// Only an option inside an option has a kind of its own. `take_value` has checked that byte.
InputArchive::Value InputArchive::content_of_option(Value value) const
{
    if (value.kind != Kind::some) {
        return value;
    }
    return {static_cast<Kind>(value.bytes.front()), value.bytes.substr(1)};
}

std::string_view InputArchive::body_of(Value value) const
{
    if (value.kind != Kind::bytes) {
        fail("is not a string, a class or a container");
    }
    if (depth_ > detail::max_nesting) {
        fail("nests deeper than 64 levels");
    }
    return detail::ByteCursor(value.bytes).counted();
}

// Every element takes at least one byte, so a larger count is refused before anything is allocated.
InputArchive::Elements InputArchive::elements_in(std::string_view body) const
{
    detail::ByteCursor rest(body);
    u128 const header = rest.varint();
    auto const kind = static_cast<Kind>(header & 7);
    if (rest.failed() || header >> 3 > rest.rest().size() || kind == Kind::null) {
        fail("is damaged");
    }
    return {rest, kind, static_cast<std::size_t>(header >> 3)};
}

InputArchive::Value InputArchive::next_element(Elements& elements) const
{
    Kind const kind = elements.kind == Kind::mixed
                          ? static_cast<Kind>(std::min<u128>(elements.rest.varint(), 7))
                          : elements.kind;
    return take_value(elements.rest, kind);
}

// -- Serialized

namespace detail {

namespace {

// Throws the exception that is being handled as an ArchiveError.
[[noreturn]] void rethrow_as_archive_error(std::string_view action)
{
    try {
        throw;
    } catch (ArchiveError const& error) {
        throw ArchiveError(fmt::format("cannot be {}: {}", action, error.what()));
    } catch (...) {
        throw ArchiveError(fmt::format("cannot be {}: {}", action, text_of_foreign_exception()));
    }
}

} // namespace

std::string ArchivedValue::save() const
{
    try {
        OutputArchive archive;
        save_to(archive);
        return archive.bytes();
    } catch (...) {
        rethrow_as_archive_error("saved");
    }
}

void ArchivedValue::load(std::string_view bytes)
{
    try {
        InputArchive archive(bytes);
        load_from(archive);
    } catch (...) {
        rethrow_as_archive_error("loaded");
    }
}

void show_archived_value(void const* value, PartVisitor& visitor)
{
    std::string const saved = static_cast<ArchivedValue const*>(value)->save();
    if (std::string_view view = saved; !visitor.archived_bytes(view)) {
        Bytes bytes(view);
        visitor.element(&bytes, wire_type<Bytes>);
    }
}

void make_archived_value(void* value, std::size_t, PartVisitor& visitor)
{
    if (std::string_view view; visitor.archived_bytes(view)) {
        static_cast<ArchivedValue*>(value)->load(view);
    } else if (Bytes bytes; visitor.element(&bytes, wire_type<Bytes>)) {
        static_cast<ArchivedValue*>(value)->load(bytes.view());
    }
}

} // namespace detail

} // namespace janus

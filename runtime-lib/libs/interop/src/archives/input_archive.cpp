#include <janus/input_archive.hpp>

#include <algorithm>
#include <bit>
#include <locale>
#include <sstream>

#include <fmt/format.h>

namespace janus {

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

} // namespace janus

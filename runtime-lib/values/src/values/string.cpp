// The storage and the methods of String and Bytes.

#include <algorithm>
#include <atomic>
#include <charconv>
#include <cstddef>
#include <cstring>
#include <new>
#include <string>

#include <janus/bytes.hpp>
#include <janus/list.hpp>
#include <janus/option.hpp>
#include <janus/result.hpp>
#include <janus/string.hpp>
#include <janus/values/errors/parse_error.hpp>
#include <janus/values/memory/value_memory.hpp>
#include <janus/values/text/characters.hpp>
#include <janus/values/text/text.hpp>

#include "values/utf8.hpp"

namespace janus {

// -- storage

// The header of a long string's memory. The text follows it directly.
struct String::Buffer {
    std::atomic<std::size_t> count{1};
    std::size_t capacity = 0;
    // The text beyond this offset belongs to no string. Only appending sets it below `capacity`.
    std::atomic<std::size_t> used{0};

    char* text() { return reinterpret_cast<char*>(this + 1); }

    static Buffer* create(std::size_t capacity)
    {
        if (capacity > static_cast<std::size_t>(PTRDIFF_MAX) - sizeof(Buffer)) {
            throw std::bad_alloc();
        }
        void* const memory = detail::allocate_value(sizeof(Buffer) + capacity);
        Buffer* const made = new (memory) Buffer;
        made->capacity = capacity;
        made->used.store(capacity, std::memory_order_relaxed);
        return made;
    }
};

void String::assign_shared(std::string_view text)
{
    std::memcpy(allocate(text.size()), text.data(), text.size());
}

char* String::allocate(std::size_t size)
{
    if (size <= inline_capacity) {
        set_inline_size(size);
        return bytes_;
    }
    adopt(Buffer::create(size), size);
    return stored<char*>(0);
}

void String::adopt(Buffer* buffer, std::size_t size, std::uint32_t offset) noexcept
{
    char* const text = buffer->text() + offset;
    std::memcpy(bytes_, &text, sizeof text);
    std::memcpy(bytes_ + size_at, &size, sizeof size);
    std::memcpy(bytes_ + offset_at, &offset, sizeof offset);
    bytes_[inline_capacity] = static_cast<char>(shared_mark);
}

String::Buffer* String::buffer() const noexcept
{
    return reinterpret_cast<Buffer*>(stored<char*>(0) - stored<std::uint32_t>(offset_at)) - 1;
}

// A part below half of the buffer is copied, so that it does not keep much memory alive. A series
// of ever shorter parts still takes linear time.
String String::long_part(std::string_view text) const
{
    Buffer* const held = buffer();
    auto const offset = static_cast<std::size_t>(text.data() - held->text());
    String made;
    if (text.size() < held->capacity / 2 || offset > UINT32_MAX) {
        made.assign_shared(text);
    } else {
        retain();
        made.adopt(held, text.size(), static_cast<std::uint32_t>(offset));
    }
    return made;
}

void String::retain() const noexcept
{
    buffer()->count.fetch_add(1, std::memory_order_relaxed);
}

void String::release() noexcept
{
    Buffer* const held = buffer();
    if (held->count.fetch_sub(1, std::memory_order_acq_rel) == 1) {
        held->~Buffer();
        detail::free_value(held, alignof(Buffer));
    }
}

// Appends in place if no other string uses the bytes after this one, so that `s = s + t` in a loop
// takes amortized time in proportion to `t`, even while copies of `s` exist.
String& String::operator+=(std::string_view tail)
{
    std::string_view const head = view();
    std::size_t const size = head.size() + tail.size();
    if (size <= inline_capacity && !is_shared()) {
        std::char_traits<char>::move(bytes_ + head.size(), tail.data(), tail.size());
        set_inline_size(size);
        return *this;
    }
    if (is_shared()) {
        Buffer* const held = buffer();
        std::size_t end = stored<std::uint32_t>(offset_at) + head.size();
        std::size_t const new_end = end + tail.size();
        bool const is_alone = held->count.load(std::memory_order_acquire) == 1;
        if (is_alone) {
            held->used.store(std::min(new_end, held->capacity), std::memory_order_relaxed);
        }
        if (tail.empty()) {
            return *this;
        }
        if (held->capacity >= new_end &&
            (is_alone || held->used.compare_exchange_strong(end, new_end))) {
            std::memmove(stored<char*>(0) + head.size(), tail.data(), tail.size());
            std::memcpy(bytes_ + size_at, &size, sizeof size);
            return *this;
        }
    }
    Buffer* const made = Buffer::create(std::max(size, head.size() * 2));
    std::memcpy(made->text(), head.data(), head.size());
    std::memcpy(made->text() + head.size(), tail.data(), tail.size());
    if (is_shared()) {
        release();
    }
    made->used.store(size, std::memory_order_relaxed);
    adopt(made, size);
    return *this;
}

// -- methods

namespace {

bool is_ascii_space(char byte)
{
    return byte == ' ' || (byte >= '\t' && byte <= '\r');
}

char upper(char byte)
{
    return byte >= 'a' && byte <= 'z' ? static_cast<char>(byte - 'a' + 'A') : byte;
}

char lower(char byte)
{
    return byte >= 'A' && byte <= 'Z' ? static_cast<char>(byte - 'A' + 'a') : byte;
}

// Decodes the first character of a text that is not empty, without a call if it is ASCII.
detail::Decoded first_character(std::string_view text)
{
    auto const byte = static_cast<unsigned char>(text.front());
    return characters::is_ascii(byte) ? detail::Decoded{byte, 1, /*valid=*/true}
                                      : detail::decode_utf8(text);
}

// Returns the length in bytes of the white space character that `text` starts with, or 0.
inline std::size_t space_size(std::string_view text)
{
    if (text.empty()) {
        return 0;
    }
    if (characters::is_ascii(static_cast<unsigned char>(text.front()))) [[likely]] {
        return is_ascii_space(text.front()) ? 1 : 0;
    }
    detail::Decoded const first = detail::decode_utf8(text);
    return characters::is_whitespace(first.character) ? first.size : 0;
}

std::string_view without_leading_space(std::string_view text)
{
    while (std::size_t const size = space_size(text)) {
        text.remove_prefix(size);
    }
    return text;
}

std::string_view without_trailing_space(std::string_view text)
{
    constexpr std::size_t max_space_size = 3; // bytes of U+3000, the last white space character
    std::size_t size = 1;
    while (size <= max_space_size && size <= text.size()) {
        if (space_size(text.substr(text.size() - size)) == size) {
            text.remove_suffix(size);
            size = 1;
        } else if (characters::is_ascii(static_cast<unsigned char>(text.back()))) {
            break;
        } else {
            ++size;
        }
    }
    return text;
}

std::string_view without_ascii_space(std::string_view text)
{
    while (!text.empty() && is_ascii_space(text.front())) {
        text.remove_prefix(1);
    }
    while (!text.empty() && is_ascii_space(text.back())) {
        text.remove_suffix(1);
    }
    return text;
}

// Converts the case of the non-ASCII characters. Bytes that are not UTF-8 are kept.
String convert_beyond_ascii(String text, char32_t (*convert)(char32_t))
{
    std::string_view rest = text.view();
    auto const is_ascii = [](unsigned char byte) { return characters::is_ascii(byte); };
    if (std::ranges::all_of(rest, is_ascii)) {
        return text;
    }
    std::string made;
    while (!rest.empty()) {
        detail::Decoded const next = first_character(rest);
        if (next.valid) {
            detail::write_char(made, convert(next.character));
        } else {
            made += rest.substr(0, next.size);
        }
        rest.remove_prefix(next.size);
    }
    return String(made);
}

// Both cases are compared, because several letters can share one of them, as the two sigmas do.
bool is_same_letter(char32_t a, char32_t b)
{
    return a == b || characters::to_lowercase(a) == characters::to_lowercase(b) ||
           characters::to_uppercase(a) == characters::to_uppercase(b);
}

Option<std::int64_t> position(std::size_t found)
{
    return found == std::string_view::npos ? Option<std::int64_t>()
                                           : Option<std::int64_t>(static_cast<std::int64_t>(found));
}

// Accepts a leading `+` and surrounding white space.
template <class T> Result<T, ParseError> parse(std::string_view text, auto... radix)
{
    text = without_ascii_space(text);
    if (text.empty()) {
        return ParseError::Empty{};
    }
    if (text.front() == '+' && text.size() > 1 && text[1] != '-') {
        text.remove_prefix(1);
    }
    T value{};
    auto const [end, error] =
        std::from_chars(text.data(), text.data() + text.size(), value, radix...);
    if (error == std::errc::result_out_of_range) {
        return ParseError::OutOfRange{};
    }
    if (error != std::errc{} || end != text.data() + text.size()) {
        return ParseError::Invalid{};
    }
    return value;
}

// Returns the padding that makes the text `width` characters long.
std::string padding(String const& text, std::int64_t width, std::string_view fill)
{
    std::int64_t const missing = std::max<std::int64_t>(width, 0) - text.char_count();
    std::string made;
    String const unit(fill);
    if (missing <= 0 || fill.empty()) {
        return made;
    }
    detail::reserve_text(made, static_cast<std::size_t>(missing));
    List<char32_t> const letters = unit.chars();
    for (std::int64_t i = 0; i < missing; ++i) {
        detail::write_char(made, letters[i % letters.len()]);
    }
    return made;
}

// Searches for a single byte, which most separators are, without a further comparison.
inline std::size_t find_part(std::string_view text, std::string_view part)
{
    return part.size() == 1 ? text.find(part.front()) : text.find(part);
}

} // namespace

// Returns the text before and after the `size` bytes at `at`, unless nothing was found.
Option<std::tuple<String, String>> String::around(std::size_t at, std::size_t size) const
{
    Option<std::tuple<String, String>> parts;
    if (std::string_view const text = view(); at != text.npos) {
        parts.emplace(part(text.substr(0, at)), part(text.substr(at + size)));
    }
    return parts;
}

template <class Convert> String String::map_bytes(Convert convert) const
{
    return written(view().size(), [&](char* out) { std::ranges::transform(view(), out, convert); });
}

String String::pad_start(std::int64_t width, std::string_view fill) const
{
    return String(padding(*this, width, fill)) + *this;
}

String String::pad_end(std::int64_t width, std::string_view fill) const
{
    return *this + String(padding(*this, width, fill));
}

bool String::contains(std::string_view part) const noexcept
{
    return find_part(view(), part) != std::string_view::npos;
}

Option<std::int64_t> String::index_of(std::string_view part) const
{
    return position(find_part(view(), part));
}

Option<std::int64_t> String::last_index_of(std::string_view part) const
{
    return position(view().rfind(part));
}

String String::substring(std::int64_t first, std::int64_t end, std::source_location where) const
{
    std::string_view const text = view();
    detail::check_slice(first, end, text.size(), where);
    return part(
        text.substr(static_cast<std::size_t>(first), static_cast<std::size_t>(end - first)));
}

String String::to_ascii_uppercase() const
{
    return map_bytes([](char byte) { return upper(byte); });
}

String String::to_ascii_lowercase() const
{
    return map_bytes([](char byte) { return lower(byte); });
}

String String::to_upper() const
{
    return convert_beyond_ascii(to_ascii_uppercase(), characters::to_uppercase);
}

String String::to_lower() const
{
    return convert_beyond_ascii(to_ascii_lowercase(), characters::to_lowercase);
}

String String::trim_ascii() const
{
    return part(without_ascii_space(view()));
}

String String::trim() const
{
    return part(without_trailing_space(without_leading_space(view())));
}

String String::trim_start() const
{
    return part(without_leading_space(view()));
}

String String::trim_end() const
{
    return part(without_trailing_space(view()));
}

String String::replace(std::string_view from, std::string_view to) const
{
    if (from.empty()) {
        return *this;
    }
    std::string_view const text = view();
    std::string made;
    std::size_t done = 0;
    for (std::size_t at = text.find(from); at != text.npos; at = text.find(from, done)) {
        detail::reserve_text(made, at - done + to.size());
        made += text.substr(done, at - done);
        made += to;
        done = at + from.size();
    }
    made += text.substr(done);
    return String(made);
}

String String::repeat(std::int64_t count) const
{
    if (count <= 0 || view().empty()) {
        return {};
    }
    auto const times = static_cast<std::size_t>(count);
    if (times > static_cast<std::size_t>(PTRDIFF_MAX) / view().size()) {
        throw std::bad_alloc();
    }
    std::size_t const size = times * view().size();
    return written(size, [&](char* out) {
        for (std::size_t done = view().copy(out, size); done < size; done *= 2) {
            std::memcpy(out + done, out, std::min(done, size - done));
        }
    });
}

List<String> String::split(std::string_view separator) const
{
    return splitn(max_of<std::int64_t>, separator);
}

// An empty separator splits into characters, as `chars` would.
List<String> String::splitn(Index count, std::string_view separator) const
{
    if (count.value < 0) {
        detail::panic_count(count.value, count.where);
    }
    List<String> parts;
    std::string_view rest = view();
    while (parts.len() < count.value - 1 && !rest.empty()) {
        std::size_t const at =
            separator.empty() ? detail::decode_utf8(rest).size : find_part(rest, separator);
        if (at == rest.npos) {
            break;
        }
        std::string_view const part = rest.substr(0, at);
        parts.push(separator.empty() ? String(detail::as_utf8(part)) : String(part));
        rest.remove_prefix(at + separator.size());
    }
    if (count.value > 0 && !(separator.empty() && rest.empty())) {
        parts.push(part(rest));
    }
    return parts;
}

Option<std::tuple<String, String>> String::split_once(std::string_view separator) const
{
    return around(find_part(view(), separator), separator.size());
}

Option<std::tuple<String, String>> String::rsplit_once(std::string_view separator) const
{
    return around(view().rfind(separator), separator.size());
}

Option<String> String::strip_prefix(std::string_view prefix) const
{
    return starts_with(prefix) ? some(part(view().substr(prefix.size()))) : none;
}

Option<String> String::strip_suffix(std::string_view suffix) const
{
    return ends_with(suffix) ? some(part(view().substr(0, view().size() - suffix.size()))) : none;
}

List<String> String::lines() const
{
    List<String> made;
    std::string_view rest = detail::without_byte_order_mark(view());
    while (!rest.empty()) {
        std::size_t const at = rest.find('\n');
        std::string_view line = rest.substr(0, at);
        if (line.ends_with('\r')) {
            line.remove_suffix(1);
        }
        made.push(String(line));
        rest.remove_prefix(at == rest.npos ? rest.size() : at + 1);
    }
    return made;
}

List<String> String::words() const
{
    List<String> made;
    std::string_view rest = without_leading_space(view());
    while (!rest.empty()) {
        std::size_t size = 0;
        while (size < rest.size() && space_size(rest.substr(size)) == 0) {
            ++size;
        }
        made.push(String(rest.substr(0, size)));
        rest = without_leading_space(rest.substr(size));
    }
    return made;
}

List<char32_t> String::chars() const
{
    List<char32_t> made;
    for (std::string_view rest = view(); !rest.empty();) {
        auto const next = detail::decode_utf8(rest);
        made.push(next.character);
        rest.remove_prefix(next.size);
    }
    return made;
}

std::int64_t String::char_count() const noexcept
{
    if (is_valid_utf8()) {
        return std::ranges::count_if(view(),
                                     [](char byte) { return detail::begins_character(byte); });
    }
    std::int64_t count = 0;
    for (std::string_view rest = view(); !rest.empty(); ++count) {
        rest.remove_prefix(detail::decode_utf8(rest).size);
    }
    return count;
}

bool String::is_valid_utf8() const noexcept
{
    return detail::is_utf8(view());
}

Bytes String::bytes() const
{
    return Bytes(view());
}

bool String::equals_ignore_case(std::string_view other) const
{
    std::string_view text = view();
    while (!text.empty() && !other.empty()) {
        detail::Decoded const a = first_character(text);
        detail::Decoded const b = first_character(other);
        if (a.valid && b.valid ? !is_same_letter(a.character, b.character)
                               : text.substr(0, a.size) != other.substr(0, b.size)) {
            return false;
        }
        text.remove_prefix(a.size);
        other.remove_prefix(b.size);
    }
    return text.empty() && other.empty();
}

bool String::eq_ignore_ascii_case(std::string_view other) const noexcept
{
    std::string_view const text = view();
    if (text.size() != other.size()) {
        return false;
    }
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (lower(text[i]) != lower(other[i])) {
            return false;
        }
    }
    return true;
}

Option<std::int64_t> String::parse_int() const
{
    auto const parsed = to_int();
    return parsed.is_ok() ? Option<std::int64_t>(*parsed) : Option<std::int64_t>();
}

Option<std::int64_t> String::parse_int(Index radix) const
{
    constexpr std::int64_t max_radix = 36; // ten digits and 26 letters
    if (radix.value < 2 || radix.value > max_radix) {
        panic("P004", janus::concat("`parse_int` needs a radix from 2 to 36, not ", radix.value),
              radix.where);
    }
    auto const parsed = parse<std::int64_t>(view(), static_cast<int>(radix.value));
    return parsed.is_ok() ? Option<std::int64_t>(*parsed) : Option<std::int64_t>();
}

Option<double> String::parse_float() const
{
    auto const parsed = to_float();
    return parsed.is_ok() ? Option<double>(*parsed) : Option<double>();
}

Result<std::int64_t, ParseError> String::to_int() const
{
    return parse<std::int64_t>(view());
}

Result<double, ParseError> String::to_float() const
{
    return parse<double>(view());
}

// -- Bytes

Bytes::Bytes(std::string_view bytes)
{
    if (!bytes.empty()) {
        bytes_ = List<std::uint8_t>::filled(0, std::ssize(bytes));
        std::memcpy(&bytes_[0], bytes.data(), bytes.size());
    }
}

std::int64_t Bytes::bits(std::int64_t first, std::int64_t width) const
{
    std::uint64_t value = 0;
    for (std::int64_t bit = first; bit < first + width;) {
        std::int64_t const inside = bit % 8;
        std::int64_t const taken = std::min(8 - inside, first + width - bit);
        unsigned const rest = bytes_[bit / 8] & (0xffU >> inside);
        value = value << taken | rest >> (8 - inside - taken);
        bit += taken;
    }
    return static_cast<std::int64_t>(value);
}

bool Bytes::contains(Bytes const& part) const
{
    return view().find(part.view()) != std::string_view::npos;
}

Result<String, DecodeError> Bytes::to_string() const
{
    if (!detail::is_utf8(view())) {
        return DecodeError{DecodeError::Invalid{{}, "the bytes are not valid UTF-8"}};
    }
    return String(view());
}

String Bytes::to_string_lossy() const
{
    return detail::is_utf8(view()) ? String(view()) : String(detail::as_utf8(view()));
}

} // namespace janus

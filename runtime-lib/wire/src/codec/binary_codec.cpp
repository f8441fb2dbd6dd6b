// The encoding of scalars, options, sums and collections that stored state and messages share.
#include <janus/detail/codec/binary_codec.hpp>

#include <bit>
#include <charconv>
#include <cmath>
#include <cstring>

#include <janus/values/arithmetic/checked.hpp>

#include "wire/wire_values.hpp"

namespace janus::detail {

// -- writing

namespace {

void append_integer(std::string& out, void const* place, std::size_t size, bool is_signed)
{
    u128 const bits = load_bits(place, size, is_signed);
    append_varint(out, is_signed ? zigzag(static_cast<i128>(bits)) : bits);
}

} // namespace

void BinaryWriter::write_keyed(std::uint32_t tag, void const* value, WireType const& type)
{
    std::size_t const key = bytes_.size();
    append_varint(bytes_, std::uint64_t{tag} << 3);
    auto const kind = static_cast<unsigned>(write_value(value, type));
    // The kind sits in the low bits of the key's first byte.
    bytes_[key] = static_cast<char>(static_cast<unsigned char>(bytes_[key]) | kind);
}

bool BinaryWriter::element(void* value, WireType const& type)
{
    bool const in_sequence = std::exchange(in_sequence_, false);
    // Otherwise the header of the sequence has announced the kind of its elements.
    bool const writes_kind = in_sequence && type.kind == WireKind::mixed;
    std::size_t const at = bytes_.size();
    if (writes_kind) {
        bytes_ += '\0';
    }
    element_kind_ = write_value(value, type);
    if (writes_kind) {
        bytes_[at] = static_cast<char>(element_kind_);
    }
    in_sequence_ = in_sequence;
    return true;
}

WireKind BinaryWriter::kind_of(WireType const& type) const
{
    if (enums_ == Enums::by_name) {
        return type.kind;
    }
    if (type.form == WireForm::enumeration) {
        return type.enumeration->is_signed ? WireKind::signed_number : WireKind::unsigned_number;
    }
    return type.form == WireForm::wrapper ? kind_of(*type.element) : type.kind;
}

WireKind BinaryWriter::write_value(void const* value, WireType const& type)
{
    switch (type.form) {
    case WireForm::boolean:
    case WireForm::integer:
        append_integer(bytes_, value, type.size, type.kind == WireKind::signed_number);
        return type.kind;
    case WireForm::enumeration:
        write_enum(value, type);
        return kind_of(type);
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
    case WireForm::reply:
    case WireForm::none:
        return write_other(value, type);
    default:
        write_counted(value, type);
        return type.kind;
    }
}

void BinaryWriter::write_enum(void const* value, WireType const& type)
{
    std::size_t const start = bytes_.size();
    if (!type.enumeration->append(bytes_,
                                  static_cast<std::uint64_t>(load_bits(value, type.size)))) {
        fail("is a value that its enum does not declare");
    }
    if (enums_ == Enums::by_number) {
        bytes_.resize(start);
        append_integer(bytes_, value, type.size, type.enumeration->is_signed);
    }
}

WireKind BinaryWriter::write_content(void const* value, WireType const& type)
{
    type.show(value, *this);
    return element_kind_;
}

WireKind BinaryWriter::write_option(void const* value, WireType const& type)
{
    if (type.count(value) == 0) {
        return WireKind::null;
    }
    if (type.element->kind != WireKind::mixed) {
        return write_content(value, type);
    }
    std::size_t const at = bytes_.size();
    bytes_ += '\0';
    WireKind const kind = write_content(value, type);
    bytes_[at] = static_cast<char>(kind);
    return WireKind::some;
}

void BinaryWriter::write_parts(void const* value, WireType const& type)
{
    if (type.form == WireForm::sum) {
        append_varint(bytes_, type.cases[type.count(value)]);
    } else if (type.form == WireForm::sequence || type.form == WireForm::array) {
        auto const kind = static_cast<unsigned>(kind_of(*type.element));
        append_varint(bytes_, u128{type.count(value)} << 3 | kind);
        in_sequence_ = true;
    }
    type.show(value, *this);
    in_sequence_ = false;
}

// -- reading

namespace {

template <class T> bool store(void* place, T value)
{
    std::memcpy(place, &value, sizeof(T));
    return true;
}

template <class T> bool store_number(void* place, WireKind kind, u128 read)
{
    if (kind == WireKind::unsigned_number) {
        return fits<T>(read) && store(place, static_cast<T>(read));
    }
    i128 const number = unzigzag(read);
    return fits<T>(number) && store(place, static_cast<T>(number));
}

// Returns false if the number does not fit the type.
bool store_integer(void* place, WireType const& type, WireKind kind, u128 read)
{
    bool const is_signed = type.kind == WireKind::signed_number;
    switch (type.size) {
    case 1:
        return is_signed ? store_number<std::int8_t>(place, kind, read)
                         : store_number<std::uint8_t>(place, kind, read);
    case 2:
        return is_signed ? store_number<std::int16_t>(place, kind, read)
                         : store_number<std::uint16_t>(place, kind, read);
    case 4:
        return is_signed ? store_number<std::int32_t>(place, kind, read)
                         : store_number<std::uint32_t>(place, kind, read);
    case 8:
        return is_signed ? store_number<std::int64_t>(place, kind, read)
                         : store_number<std::uint64_t>(place, kind, read);
    default:
        return is_signed ? store_number<i128>(place, kind, read)
                         : store_number<u128>(place, kind, read);
    }
}

} // namespace

double with_same_digits(float number)
{
    char digits[32];
    double wide = number;
    std::from_chars(
        digits, std::to_chars(digits, std::end(digits), number, std::chars_format::scientific).ptr,
        wide);
    return wide;
}

void BinaryReader::read_value(WireKind kind, ByteCursor& from, void* value, WireType const& type)
{
    switch (type.form) {
    case WireForm::boolean:
    case WireForm::integer:
    case WireForm::duration:
    case WireForm::timestamp:
        return read_number(kind, from, value, type);
    case WireForm::floating:
        return read_float(kind, from, value, type);
    case WireForm::option:
        return read_option(kind, from, value, type);
    case WireForm::enumeration:
    case WireForm::wrapper:
    case WireForm::reply:
    case WireForm::none:
        return read_other(kind, from, value, type);
    default:
        if (std::string_view body; take_body(kind, from, type, body)) {
            read_body(body, value, type);
        }
    }
}

bool BinaryReader::take_body(WireKind kind, ByteCursor& from, WireType const& type,
                             std::string_view& body)
{
    if (kind != WireKind::bytes) {
        fail_as(kind, type);
        return false;
    }
    body = from.counted();
    if (from.failed()) {
        fail("is damaged");
    }
    return !from.failed();
}

void BinaryReader::read_number(WireKind kind, ByteCursor& from, void* value, WireType const& type)
{
    std::int64_t count = 0;
    if (type.form == WireForm::duration) {
        read_number(kind, from, &count, wire_type<std::int64_t>);
        *static_cast<Duration*>(value) = Duration::from_nanoseconds(count);
    } else if (type.form == WireForm::timestamp) {
        read_number(kind, from, &count, wire_type<std::int64_t>);
        *static_cast<Timestamp*>(value) = Timestamp::from_microseconds(count);
    } else if (kind != WireKind::unsigned_number && kind != WireKind::signed_number) {
        fail_as(kind, type);
    } else if (u128 const number = from.varint(); (type.form == WireForm::boolean && number > 1) ||
                                                  !store_integer(value, type, kind, number)) {
        fail_to_fit(type);
    }
}

void BinaryReader::read_float(WireKind kind, ByteCursor& from, void* value, WireType const& type)
{
    if (kind == WireKind::float32 && type.size == 4) {
        store(value, static_cast<std::uint32_t>(from.fixed(4)));
    } else if (kind == WireKind::float32) {
        auto const number = std::bit_cast<float>(static_cast<std::uint32_t>(from.fixed(4)));
        store(value, converts_by_digits_ ? with_same_digits(number) : double{number});
    } else if (kind == WireKind::float64 && type.size == 8) {
        store(value, from.fixed(8));
    } else if (kind == WireKind::float64 && converts_by_digits_) {
        auto const number = std::bit_cast<double>(from.fixed(8));
        store(value, static_cast<float>(number));
        if (!std::isnan(number) && with_same_digits(static_cast<float>(number)) != number) {
            fail_to_fit(type);
        }
    } else {
        fail_as(kind, type);
    }
}

void BinaryReader::read_option(WireKind kind, ByteCursor& from, void* value, WireType const& type)
{
    if (kind == WireKind::null) {
        // Clear the option, because its default may be a value.
        if (type.make != nullptr) {
            type.make(value, no_part, *this);
        }
        return;
    }
    if (type.element->kind == WireKind::mixed && kind == WireKind::some) {
        u128 const inner = from.varint();
        if (inner > 6) { // `mixed` and above are not kinds of values
            return fail("is damaged");
        }
        kind = static_cast<WireKind>(inner);
    }
    read_content(kind, from, value, type);
}

} // namespace janus::detail

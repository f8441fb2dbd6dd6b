#pragma once
// BinaryWriter and BinaryReader convert any value to and from the format of codec_format.hpp, and
// reach its parts through its WireType. Their subclasses add the limits and the rules of evolution:
// StateWriter and StateReader for state, ValueWriter and ValueReader for messages. Not thread-safe.

#include <cstdint>
#include <string>
#include <string_view>

#include <janus/detail/codec/codec_format.hpp>
#include <janus/detail/wire/wire_type.hpp>

namespace janus::detail {

/// Selects how enums are encoded. Only the keys of grains use numbers; see `encode_key`.
enum class Enums : std::uint8_t { by_name, by_number };

/// Encodes values into `bytes_`. A subclass handles the values that need a limit or a reference.
class BinaryWriter : public PartVisitor {
public:
    bool element(void* value, WireType const& type) override;

protected:
    ~BinaryWriter() = default;

    /// Records that the value cannot be encoded. `reason` is a predicate such as "is too large".
    virtual void fail(std::string_view reason) = 0;
    /// Writes the length and the body of a string, a record, a sum or a collection.
    virtual void write_counted(void const* value, WireType const& type) = 0;
    /// Writes a wrapper, a `Reply`, or a value without an encoding. Returns the kind that it used.
    virtual WireKind write_other(void const* value, WireType const& type) = 0;

    /// Writes a field: its key, and then its value.
    void write_keyed(std::uint32_t tag, void const* value, WireType const& type);
    /// Writes the body of a record, a sum or a collection.
    void write_parts(void const* value, WireType const& type);
    /// Writes the content of a wrapper or of an option that is not empty, and returns its kind.
    WireKind write_content(void const* value, WireType const& type);

    std::string bytes_;
    Enums enums_ = Enums::by_name;
    bool in_sequence_ = false; // the next element belongs to a collection

private:
    WireKind kind_of(WireType const& type) const;
    WireKind write_value(void const* value, WireType const& type);
    void write_enum(void const* value, WireType const& type);
    WireKind write_option(void const* value, WireType const& type);

    WireKind element_kind_ = WireKind::null; // of the last element that was written
};

/// Returns the `f64` that is written with the same decimal digits as `number`.
double with_same_digits(float number);

/// Decodes values in place. A subclass finds the fields of records, and records the failures.
class BinaryReader : public PartVisitor {
protected:
    ~BinaryReader() = default;

    /// These record a failure: in general, for a value of another kind, and for a number out of
    /// range. `what` is a predicate such as "is missing".
    virtual void fail(std::string_view what) = 0;
    virtual void fail_as(WireKind stored, WireType const& wanted) = 0;
    virtual void fail_to_fit(WireType const& wanted) = 0;
    /// Reads a string, a record, a sum or a collection from the bytes after its length.
    virtual void read_body(std::string_view body, void* value, WireType const& type) = 0;
    /// Gives an option a new content, and reads that.
    virtual void read_content(WireKind kind, ByteCursor& from, void* value,
                              WireType const& type) = 0;
    /// Reads an enum, a wrapper, a `Reply`, or a value without an encoding.
    virtual void read_other(WireKind kind, ByteCursor& from, void* value, WireType const& type) = 0;

    /// Reads a value of any type, which is encoded with `kind`, from the front of `from`.
    void read_value(WireKind kind, ByteCursor& from, void* value, WireType const& type);
    /// Accepts an integer of either sign and any width, as long as the value fits.
    void read_number(WireKind kind, ByteCursor& from, void* value, WireType const& type);
    /// Takes the bytes after a length, or makes the reader fail and returns false.
    bool take_body(WireKind kind, ByteCursor& from, WireType const& type, std::string_view& body);

    bool converts_by_digits_ = false; // `f32` and `f64` read each other's numbers as literals

private:
    void read_float(WireKind kind, ByteCursor& from, void* value, WireType const& type);
    void read_option(WireKind kind, ByteCursor& from, void* value, WireType const& type);
};

} // namespace janus::detail

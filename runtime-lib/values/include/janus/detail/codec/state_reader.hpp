#pragma once
// StateReader decodes what StateWriter has encoded, and has the interface of a Boost.Serialization
// input archive. An absent field keeps its present value. Malformed input sets `failed()`; it never
// causes a crash, or an allocation of more than a small multiple of its size. Not thread-safe.

#include <bit>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include <janus/detail/codec/codec_format.hpp>
#include <janus/detail/codec/state_writer.hpp>
#include <janus/detail/codec/unknown_fields.hpp>
#include <janus/option.hpp>
#include <janus/values/placeholder.hpp>

namespace janus {

namespace detail {

// The fields of a Janus struct or case that have a declared default.
struct DeclaredDefaults {
    bool contains(std::string_view name) const;

    std::span<std::string_view const> fields; // each is "field" or "Case.field"
    std::string_view case_name;
};

} // namespace detail

// How to treat a field that this program does not know.
enum class Unknown : std::uint8_t { keep, skip, refuse };

class StateReader {
public:
    using is_saving = std::false_type;
    using is_loading = std::true_type;

    // `bytes` must outlive the reader.
    explicit StateReader(std::string&& bytes, Unknown policy = Unknown::keep) = delete;
    explicit StateReader(std::string_view bytes, Unknown policy = Unknown::keep)
        : policy_(policy), kept_(&unknown_)
    {
        open(bytes);
    }

    template <class T> StateReader& operator&(boost::serialization::nvp<T> const& field)
    {
        read_field(detail::field_tag(field.name()), field.value(), field.name());
        return *this;
    }
    template <class T> StateReader& operator&(StoredField<T> const& field)
    {
        read_field(detail::field_tag(field.key), field.value(), field.name());
        return *this;
    }
    template <class T> StateReader& operator>>(boost::serialization::nvp<T> const& field)
    {
        return *this & field;
    }

    // Returns a default value for this reader to fill in. If the default of one of its fields
    // panics, that panic is put off until the field turns out to be absent. See `without_defaults`.
    template <class T, class Owner = T> T make()
    {
        try {
            return T{};
        } catch (Panic const&) {
            lacks_defaults_ = true;
            return detail::default_to_decode<T, Owner>();
        }
    }

    // Reads the top-level fields into `record`. Call it only once.
    template <class T> void read_record(T& record)
    {
        frame_.is_complete = !lacks_defaults_;
        if constexpr (detail::Record<T>) {
            record.serialize(*this, 0u);
        }
        close();
    }
    // Reads the field with this tag. `name` is used only in error messages.
    template <class T>
    void read_field(std::uint32_t tag, T& value, std::string_view name = std::string_view());
    // Reads a field that the runtime keeps in a state. The policy and the reports of unknown and
    // absent fields concern only the program's own fields, so they do not apply inside this one.
    template <class T> void read_hidden_field(std::uint32_t tag, T& value)
    {
        if (RawField found{}; find(tag, found)) {
            StateReader hidden(found.field, Unknown::skip);
            hidden.read_field(tag, value);
            if (hidden.failed_ && !std::exchange(failed_, true)) {
                reason_ = std::move(hidden.reason_);
            }
        }
    }
    // Reads a single value as `encode` writes it. Returns false if the value is absent or
    // malformed, or if the input has unknown fields.
    template <class T> bool read_single(T& value)
    {
        bool const is_there = !frame_.cursor.at_end();
        read_field(1, value);
        close();
        return is_there && !failed_ && !saw_unknown_;
    }

    // Takes all fields of the current record that have not been requested; see NewerFields.
    void remaining_fields(Bytes& fields);
    // See `ErrorValue::serialize_with`. Call it before reading any field of the record.
    bool load_error(std::string_view& bytes);

    bool failed() const { return failed_; }
    // Returns why decoding failed, or an empty string. An example is "`lines[0].count` is stored as
    // i64, but the program expects String".
    std::string const& reason() const { return reason_; }
    // Returns whether the input had a field that this program does not know.
    bool saw_unknown() const { return saw_unknown_; }
    // Returns the path of the first field that the program expected but the input lacked, or an
    // empty string.
    std::string const& absent_field() const { return absent_field_; }
    // A struct that has both an unknown field and an absent one, which suggests a renamed field.
    struct Rename {
        std::string place;     // the path of the struct, or empty for the state itself
        std::string_view name; // the absent field
    };
    Option<Rename> const& likely_rename() const { return rename_; }
    UnknownFields take_unknown() { return std::move(unknown_); }

    detail::FieldDefault next_default = nullptr; // see `offer_default`

private:
    using Kind = detail::WireKind;

    // An encoded field that has not been decoded yet.
    struct RawField {
        std::uint32_t tag;
        Kind kind;
        std::string_view field; // key and value
        std::string_view value;
    };
    // The state of one record being read. Fields normally arrive in the order in which they are
    // requested, and the others wait in `passed`.
    using Defaults = detail::DeclaredDefaults;
    struct Frame {
        detail::ByteCursor cursor;
        std::vector<RawField> passed;
        std::string_view absent; // the name of the first requested field that was absent
        Defaults defaults = {};
        bool is_complete = false; // the record is known to lack no default
    };
    // One step of the path to the value being read: a field name or an element index.
    struct Step {
        static constexpr std::size_t no_element = static_cast<std::size_t>(-1);
        Step const* outer;
        std::string_view name;
        std::size_t element = no_element;
    };

    void open(std::string_view bytes) { frame_ = Frame{detail::ByteCursor(bytes), {}, {}}; }
    // Ends a record, and applies the policy to the fields that were never requested.
    void close();
    bool next(RawField& found);
    bool find(std::uint32_t tag, RawField& found);
    std::string place() const;
    // `what` is a predicate such as "is missing". The path of the value is put before it.
    void fail(std::string_view what);
    void fail_as(Kind stored, std::string_view wanted);
    void fail_to_fit(std::string_view wanted);
    void fail_in_length(std::size_t stored, std::size_t wanted);
    bool descend();

    // Makes `bytes` the current record, and returns the outer one, which `leave` restores.
    Frame enter(std::string_view bytes)
    {
        Frame outer = std::move(frame_);
        open(bytes);
        return outer;
    }
    void leave(Frame&& outer)
    {
        close();
        frame_ = std::move(outer);
    }
    template <class T> void read_nested_record(std::string_view body, T& record, Defaults defaults);
    template <class T> void read_nested_value(std::string_view body, T& value);
    template <class T> void read_value(Kind kind, detail::ByteCursor& from, T& value);
    template <class T> void read_body(std::string_view body, T& value);
    // Returns the bits of the value.
    std::uint64_t read_enum_name(detail::EnumNames const& names, std::string_view body);
    template <class T> void read_enum(Kind kind, detail::ByteCursor& from, T& value);
    template <class T> void read_number(Kind kind, detail::ByteCursor& from, T& value);
    template <class T> void read_float(Kind kind, detail::ByteCursor& from, T& value);
    template <class T> void read_sequence(std::string_view body, T& value);
    template <class T> void read_ordered(std::string_view body, T& value);
    template <class T> void read_array(std::string_view body, T& value);
    template <class T, class Add> void read_elements(std::string_view body, Add add);
    template <class T> void read_sum(std::string_view body, T& value);
    template <class T> void read_result(std::string_view body, T& value);
    template <class T, std::size_t... indexes>
    bool read_case(std::uint32_t tag, std::string_view body, T& value,
                   std::index_sequence<indexes...>);

    Unknown policy_;
    UnknownFields unknown_;
    UnknownFields* kept_; // receives the unknown fields of the current value
    Frame frame_;
    Step const* step_ = nullptr;
    std::string reason_;
    std::string absent_field_;
    Option<Rename> rename_;
    int depth_ = 0;
    bool failed_ = false;
    bool saw_unknown_ = false;
    bool lacks_defaults_ = false; // `make` has left out a default
};

} // namespace janus

#include <janus/detail/codec/state_reader_values.hpp>

#pragma once
// StateReader decodes what StateWriter has encoded, and has the interface of a Boost.Serialization
// input archive. An absent field keeps its present value. Malformed input sets `failed()`; it never
// causes a crash, or an allocation of more than a small multiple of its size. Not thread-safe.

#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <janus/detail/codec/binary_codec.hpp>
#include <janus/detail/codec/state_writer.hpp>
#include <janus/detail/codec/unknown_fields.hpp>
#include <janus/option.hpp>
#include <janus/values/language/placeholder.hpp>

namespace janus {

/// How to treat a field that this program does not know.
enum class Unknown : std::uint8_t { keep, skip, refuse };

/// Reads one encoded record. After the last field, check `failed()`.
class StateReader final : public detail::BinaryReader {
public:
    using is_saving = std::false_type;
    using is_loading = std::true_type;

    /// `bytes` must outlive the reader.
    explicit StateReader(std::string&& bytes, Unknown policy = Unknown::keep) = delete;
    explicit StateReader(std::string_view bytes, Unknown policy = Unknown::keep)
        : policy_(policy), kept_(&unknown_)
    {
        loads_state = true;
        frame_.cursor = detail::ByteCursor(bytes);
    }

    template <class T> StateReader& operator&(boost::serialization::nvp<T> const& part)
    {
        read_field(detail::field_tag(part.name()), part.value(), part.name());
        return *this;
    }
    template <class T> StateReader& operator&(StoredField<T> const& part)
    {
        read_field(detail::field_tag(part.key), part.value(), part.name());
        return *this;
    }
    template <class T> StateReader& operator>>(boost::serialization::nvp<T> const& part)
    {
        return *this & part;
    }

    /// Returns a default value for this reader to fill in. If the default of one of its fields
    /// panics, that panic is put off until the field turns out to be absent. See
    /// `without_defaults`.
    template <class T> T make()
    {
        try {
            return T{};
        } catch (Panic const&) {
            lacks_defaults_ = true;
            return detail::default_to_decode<T>();
        }
    }

    /// Reads the top-level fields into `record`. Call it only once.
    template <class T> void read_record(T& record)
    {
        frame_.is_complete = !lacks_defaults_;
        if constexpr (detail::Record<T>) {
            record.serialize(*this, 0u);
        }
        close();
    }
    /// Reads the field with this tag. `name` is used only in error messages.
    template <class T>
    void read_field(std::uint32_t tag, T& value, std::string_view name = std::string_view())
    {
        read_keyed(tag, std::addressof(value), detail::stored_type<T>(), name);
    }
    void read_keyed(std::uint32_t tag, void* value, detail::WireType const& type,
                    std::string_view name);
    /// Reads a field that the runtime keeps in a state. The policy and the reports of unknown and
    /// absent fields concern only the program's own fields, so they do not apply inside this one.
    template <class T> void read_hidden_field(std::uint32_t tag, T& value)
    {
        read_hidden(tag, std::addressof(value), detail::stored_type<T>());
    }
    /// Reads a single value as `encode` writes it. Returns false if the value is absent or
    /// malformed, or if the input has unknown fields.
    template <class T> bool read_single(T& value)
    {
        bool const is_there = !frame_.cursor.at_end();
        read_field(1, value);
        close();
        return is_there && !failed_ && !saw_unknown_;
    }

    /// Takes all fields of the current record that have not been requested; see NewerFields.
    void remaining_fields(Bytes& fields) override;
    /// See `ErrorValue::serialize_with`. Call it before reading any field of the record.
    bool load_error(std::string_view& bytes) override;

    bool failed() const { return failed_; }
    /// Returns why decoding failed, or an empty string. An example is "`lines[0].count` is stored
    /// as i64, but the program expects String".
    std::string const& reason() const { return reason_; }
    /// Returns whether the input had a field that this program does not know.
    bool saw_unknown() const { return saw_unknown_; }
    /// Returns the path of the first field that the program expected but the input lacked, or an
    /// empty string.
    std::string const& absent_field() const { return absent_field_; }
    /// A struct that has both an unknown field and an absent one, which suggests a renamed field.
    struct Rename {
        std::string place;     // the path of the struct, or empty for the state itself
        std::string_view name; // the absent field
    };
    /// Returns the first such struct that was read.
    Option<Rename> const& likely_rename() const { return rename_; }
    /// Moves out the fields that the policy `keep` has collected.
    UnknownFields take_unknown() { return std::move(unknown_); }

private:
    using Kind = detail::WireKind;
    using Type = detail::WireType;
    using Cursor = detail::ByteCursor;

    // An encoded field that has not been decoded yet.
    struct RawField {
        std::uint32_t tag;
        Kind kind;
        std::string_view field; // key and value
        std::string_view value;
    };
    // The state of one record being read. Fields normally arrive in the order in which they are
    // requested, and the others wait in `passed`.
    struct Frame {
        Cursor cursor = {};
        Type const* type = &detail::no_wire_type;
        std::size_t case_index = 0; // if the fields belong to a case of a sum
        std::vector<RawField> passed = {};
        std::string_view absent = {}; // the name of the first requested field that was absent
        bool is_complete = false;     // the record is known to lack no default
    };
    // One step of the path to the value being read: a field name or an element index.
    struct Step {
        static constexpr std::size_t no_element = static_cast<std::size_t>(-1);
        Step const* outer;
        std::string_view name;
        std::size_t element = no_element;
    };

    void field(std::string_view name, void* value, Type const& type) override;
    void renamed_field(std::string_view name, std::string_view key, void* value,
                       Type const& type) override;
    void unencoded_field(void*, Type const&) override {}
    bool element(void*, Type const&) override { return false; } // see `make_part`
    bool archived_bytes(std::string_view& bytes) override;

    std::string place() const;
    // Puts the path of the value before `what`.
    void fail(std::string_view what) override;
    void fail_as(Kind stored, Type const& wanted) override;
    void fail_to_fit(Type const& wanted) override;

    bool next(RawField& found);
    bool find(std::uint32_t tag, RawField& found);
    void read_hidden(std::uint32_t tag, void* value, Type const& type);
    void keep_absent(void* value, Type const& type, std::string_view name);
    // Ends a record, and applies the policy to the fields that were never requested.
    void close();
    void read_fields(std::string_view body, void* value, Type const& type, std::size_t case_index);

    template <class Fill>
    void make_part(void* value, Type const& type, std::size_t index, Fill fill);
    void* make_empty_part(void* value, Type const& type, std::size_t index);
    void read_content(Kind kind, Cursor& from, void* value, Type const& type) override;
    void read_other(Kind kind, Cursor& from, void* value, Type const& type) override;
    void read_enum(Kind kind, Cursor& from, void* value, Type const& type);
    void read_body(std::string_view body, void* value, Type const& type) override;
    void read_sum(std::string_view body, void* value, Type const& type);
    void read_sequence(std::string_view body, void* value, Type const& type);
    std::size_t read_elements(std::string_view body, void* value, Type const& type,
                              StateWriter* stored_order);

    Unknown policy_;
    UnknownFields unknown_;
    UnknownFields* kept_; // receives the unknown fields of the current value
    Frame frame_;
    Step const* step_ = nullptr;
    std::string_view archived_; // the body of the ArchivedValue being read
    std::string reason_;
    std::string absent_field_;
    Option<Rename> rename_;
    int depth_ = 0;
    bool failed_ = false;
    bool saw_unknown_ = false;
    bool lacks_defaults_ = false; // `make` has left out a default
};

} // namespace janus

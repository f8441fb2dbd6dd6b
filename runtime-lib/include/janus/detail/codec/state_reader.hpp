#pragma once
// StateReader: the archive that decodes what StateWriter wrote, with the interface of a
// Boost.Serialization input archive. Absent fields keep the value they had; unknown ones are kept,
// skipped or refused. Whatever the bytes are, it neither crashes nor allocates more than a small
// multiple of their size; `failed()` tells that they were no valid encoding. One thread uses it.

#include <bit>
#include <cstdint>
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

namespace janus {

// How to treat a field that this program does not know.
enum class Unknown : std::uint8_t { keep, skip, refuse };

class StateReader {
public:
    using is_saving = std::false_type;
    using is_loading = std::true_type;

    // The bytes outlive the reader.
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

    // The fields of `record` at the top level; call once.
    template <class T> void read_record(T& record)
    {
        if constexpr (detail::Record<T>) {
            record.serialize(*this, 0u);
        }
        close();
    }
    // `name` is what errors call it.
    template <class T>
    void read_field(std::uint32_t tag, T& value, std::string_view name = std::string_view());
    // A lone value, as `encode` writes it: it must be there and be all there is.
    template <class T> bool read_single(T& value)
    {
        bool const is_there = !frame_.cursor.at_end();
        read_field(1, value);
        close();
        return is_there && !failed_ && !saw_unknown_;
    }

    bool failed() const { return failed_; }
    // Why, as a sentence that names the place: "`lines[0].count` is stored as i64, the program
    // wants String"; empty unless failed.
    std::string const& reason() const { return reason_; }
    // True if a field was met that this program does not know.
    bool saw_unknown() const { return saw_unknown_; }
    // The first one that the program has and the bytes have not, with its place; or empty.
    std::string const& absent_field() const { return absent_field_; }
    // An unknown field beside one of the program that is not stored: it may have got another name.
    struct Rename {
        std::string place;     // of the struct, empty for the state itself
        std::string_view name; // that is not stored
    };
    Option<Rename> const& likely_rename() const { return rename_; }
    UnknownFields take_unknown() { return std::move(unknown_); }

private:
    using Kind = detail::WireKind;

    // A field that was passed over on the way to another one.
    struct RawField {
        std::uint32_t tag;
        Kind kind;
        std::string_view field; // key and value
        std::string_view value;
    };
    // One record being read: fields normally come in the order they are asked for.
    struct Frame {
        detail::ByteCursor cursor;
        std::vector<RawField> passed;
        std::string_view absent; // the first field that was not there
    };
    // The way to the value being read: the name of a field, or the number of an element.
    struct Step {
        static constexpr std::size_t no_element = static_cast<std::size_t>(-1);
        Step const* outer;
        std::string_view name;
        std::size_t element = no_element;
    };

    void open(std::string_view bytes) { frame_ = Frame{detail::ByteCursor(bytes), {}, {}}; }
    // Keeps or refuses what nobody asked for.
    void close();
    bool next(RawField& found);
    bool find(std::uint32_t tag, RawField& found);
    std::string place() const;
    // `what` follows the name of the place: "is missing".
    void fail(std::string_view what);
    void fail_as(Kind stored, std::string_view wanted);
    void fail_to_fit(std::string_view wanted);
    void fail_in_length(std::size_t stored, std::size_t wanted);
    bool descend();

    // Runs `read` on the fields in `bytes`, which lie below `tag`.
    template <class Read> void read_nested(std::string_view bytes, Read read);
    template <class T> void read_value(Kind kind, detail::ByteCursor& from, T& value);
    template <class T> void read_body(std::string_view body, T& value);
    template <class T> void read_number(Kind kind, detail::ByteCursor& from, T& value);
    template <class T> void read_float(Kind kind, detail::ByteCursor& from, T& value);
    template <class T> void read_sequence(std::string_view body, T& value);
    template <class T> void read_ordered(std::string_view body, T& value);
    template <class T> void read_array(std::string_view body, T& value);
    // `add` says whether it took the element: a set does not take one twice.
    template <class T, class Add> void read_elements(std::string_view body, Add add);
    template <class T> void read_sum(std::string_view body, T& value);
    template <class T> void read_result(std::string_view body, T& value);
    template <class T, std::size_t... indexes>
    bool read_case(std::uint32_t tag, std::string_view body, T& value,
                   std::index_sequence<indexes...>);

    Unknown policy_;
    UnknownFields unknown_;
    UnknownFields* kept_; // where unknown fields of this value go
    Frame frame_;
    Step const* step_ = nullptr;
    std::string reason_;
    std::string absent_field_;
    Option<Rename> rename_;
    int depth_ = 0;
    bool failed_ = false;
    bool saw_unknown_ = false;
};

} // namespace janus

#include <janus/detail/codec/state_reader_values.hpp>

#include "delivery/small_posts.hpp"

#include <array>
#include <cstring>

#include <janus/detail/codec/state_writer.hpp>
#include <janus/store.hpp>

namespace janus::detail {

namespace {

class SmallPostsWriter {
public:
    template <class T> void operator&(boost::serialization::nvp<T> const& field)
    {
        write_field(field_tag(field.name()), field.const_value());
    }
    template <class T> void operator&(StoredField<T> const& field)
    {
        write_field(field_tag(field.key), field.const_value());
    }
    void remaining_fields(Bytes const& fields) { failed_ = failed_ || !fields.is_empty(); }

    Option<Bytes> result() const
    {
        return failed_ ? Option<Bytes>() : Bytes(std::string_view(buffer_.data(), size_));
    }

private:
    static constexpr std::size_t max_varint_bytes = 10;

    bool try_reserve(std::size_t bytes)
    {
        failed_ = failed_ || bytes > buffer_.size() - size_;
        return !failed_;
    }

    void write_varint(std::uint64_t value)
    {
        if (try_reserve(max_varint_bytes)) {
            std::size_t end = size_;
            for (; value >= 0x80; value >>= 7) {
                buffer_[end++] = static_cast<char>(value | 0x80);
            }
            buffer_[end] = static_cast<char>(value);
            size_ = end + 1;
        }
    }

    void write_key(std::uint64_t tag, WireKind kind)
    {
        write_varint(tag << 3 | static_cast<unsigned>(kind));
    }

    template <class T> void write_field(std::uint32_t tag, T const& value)
    {
        if constexpr (OptionShape<T>) {
            failed_ = failed_ || value.is_some();
            write_key(tag, WireKind::null);
        } else {
            write_key(tag, static_kind<T>());
            write_value(value);
        }
    }

    template <class T> void write_value(T const& value)
    {
        if constexpr (std::is_unsigned_v<T> || std::is_same_v<T, PostKind>) {
            write_varint(static_cast<std::uint64_t>(value));
        } else if constexpr (std::is_same_v<T, std::int64_t>) {
            write_varint(static_cast<std::uint64_t>(zigzag(value)));
        } else if constexpr (std::is_same_v<T, PostNumber>) {
            write_value(digits_of(value));
        } else if constexpr (std::is_same_v<T, Timestamp>) {
            write_value(value.micros());
        } else if constexpr (TextShape<T>) {
            std::string_view const text = value.view();
            write_varint(text.size());
            if (try_reserve(text.size())) {
                size_ += text.copy(buffer_.data() + size_, text.size());
            }
        } else if (try_reserve(1)) {
            std::size_t const start = ++size_;
            write_body(value);
            write_length_before(start);
        }
    }

    template <class T> void write_body(T const& value)
    {
        if constexpr (MapShape<T>) {
            write_key(static_cast<std::uint64_t>(value.len()), WireKind::bytes);
            for (auto entry = value.begin(); entry != value.end() && !failed_; ++entry) {
                write_value(*entry);
            }
        } else if constexpr (std::is_same_v<T, TurnOutcome>) {
            auto const* const handled = get_if<TurnOutcome::Handled>(&value.value);
            failed_ = failed_ || handled == nullptr || !handled->newer.encoded.is_empty();
            write_varint(field_tag(case_key<T>(0)));
        } else if constexpr (TupleShape<T>) {
            auto const& [key, mapped] = value;
            write_field(1, key);
            write_field(2, mapped);
        } else {
            const_cast<T&>(value).serialize(*this, 0u);
        }
    }

    // One byte has been left free, and the buffer is so small that no length needs more than two.
    void write_length_before(std::size_t start)
    {
        static_assert(large_value < 1 << 14);
        std::size_t const length = size_ - start;
        if (length < 0x80) {
            buffer_[start - 1] = static_cast<char>(length);
        } else if (try_reserve(1)) {
            std::memmove(&buffer_[start + 1], &buffer_[start], length);
            buffer_[start - 1] = static_cast<char>(length | 0x80);
            buffer_[start] = static_cast<char>(length >> 7);
            ++size_;
        }
    }

    std::array<char, large_value> buffer_;
    std::size_t size_ = 0;
    bool failed_ = false;
};

} // namespace

Option<Bytes> try_encode_small(StoredPosts const& posts)
{
    SmallPostsWriter writer;
    const_cast<StoredPosts&>(posts).serialize(writer, 0u);
    return writer.result();
}

} // namespace janus::detail

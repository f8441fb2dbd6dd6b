#pragma once
// Serialized<T> lets a C++ class that supports Boost.Serialization be a field of a grain or of a
// message. It implements Janus's `@serializable extern type`.

#include <cstddef>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/wire/wire_type.hpp>
#include <janus/input_archive.hpp>
#include <janus/output_archive.hpp>
#include <janus/string.hpp>
#include <janus/values/language/placeholder.hpp>

namespace janus {

namespace detail {

/// A C++ value that the rest of the runtime sees as the bytes of an OutputArchive.
class ArchivedValue {
public:
    /// Returns the encoding. Throws ArchiveError, whatever the class's own code has thrown.
    std::string save() const;
    /// Replaces the value, or throws ArchiveError and leaves it unchanged.
    void load(std::string_view bytes);

    friend bool operator==(ArchivedValue const& a, ArchivedValue const& b)
    {
        return a.save() == b.save();
    }

protected:
    ArchivedValue() = default;
    ArchivedValue(ArchivedValue const&) = default;
    ArchivedValue& operator=(ArchivedValue const&) = default;
    ~ArchivedValue() = default;

private:
    virtual void save_to(OutputArchive& archive) const = 0;
    virtual void load_from(InputArchive& archive) = 0;
};

template <class T> struct Archived final : ArchivedValue {
    Archived() : value(initial_value()) {}
    explicit Archived(T initial) : value(std::move(initial)) {}

    void save_to(OutputArchive& archive) const override { archive << value; }
    void load_from(InputArchive& archive) override
    {
        T loaded = T();
        archive >> loaded;
        value = std::move(loaded);
    }

    // A decoder cannot make up for a default that it has skipped inside the class.
    static T initial_value()
    {
        DefaultsScope const scope(SkippedDefaults::none);
        return T();
    }

    T value;
};

// These two present the value to the codec as its encoded bytes.
void show_archived_value(void const* value, PartVisitor& visitor);
void make_archived_value(void* value, std::size_t index, PartVisitor& visitor);

template <>
inline constexpr WireType wire_type<ArchivedValue>{
    .form = WireForm::wrapper,
    .size = sizeof(ArchivedValue),
    .show = &show_archived_value,
    .count = [](void const*) { return std::size_t{1}; },
    .make = &make_archived_value,
    .element = &wire_type<Bytes>,
    .variety = WireVariety::archived};

} // namespace detail

/// Holds a `T` that is stored and sent in its `OutputArchive` encoding. It converts from and to
/// `T`, so a C++ function can take and return the class itself. Copies are independent, and
/// different threads may use them if that is safe for copies of a `T`.
template <class T> class Serialized {
    static_assert(std::is_default_constructible_v<T> && std::is_copy_constructible_v<T>,
                  "a @serializable type needs a public default constructor and a copy constructor");
    // Generated code keeps these values in the frames of coroutines and in messages.
    static_assert(alignof(T) <= detail::block_alignment,
                  "a @serializable type cannot be aligned to more than 16 bytes; keep the "
                  "over-aligned member behind a pointer");

public:
    /// Holds `T()`.
    Serialized() = default;
    /// Holds `value`.
    Serialized(T value) : archived_(std::move(value)) {}

    /// Returns the held value. The following operators do so too.
    operator T&() { return archived_.value; }
    operator T const&() const { return archived_.value; }
    T& operator*() { return archived_.value; }
    T const& operator*() const { return archived_.value; }
    T* operator->() { return &archived_.value; }
    T const* operator->() const { return &archived_.value; }

    /// Returns a placeholder, because Janus does not look into the class.
    String to_text() const { return String("extern value"); }
    /// Compares the encodings of both values, so `T` needs no `==`.
    friend bool operator==(Serialized const& a, Serialized const& b)
    {
        return a.archived_ == b.archived_;
    }
    /// Used by the runtime's codec.
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp<detail::ArchivedValue>("archive", archived_);
    }

private:
    detail::Archived<T> archived_;
};

template <class T> inline constexpr bool detail::is_janus_value<Serialized<T>> = true;

} // namespace janus

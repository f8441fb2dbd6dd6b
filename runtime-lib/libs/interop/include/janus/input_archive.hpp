#pragma once
// InputArchive: Janus's stored format as a loading archive of Boost.Serialization. It needs only
// Boost's headers, and never reads outside the bytes that it is given. One thread uses an archive.

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include <boost/mpl/bool.hpp>
#include <boost/serialization/library_version_type.hpp>
#include <boost/serialization/nvp.hpp>
#include <boost/serialization/serialization.hpp>
#include <boost/serialization/version.hpp>

#include <janus/detail/codec/archive_error.hpp>
#include <janus/detail/codec/archive_shapes.hpp>
#include <janus/detail/codec/state_reader.hpp>

namespace janus {

/// Loads what an OutputArchive has saved. Fields with names may be loaded in any order, and a
/// class's `serialize` or `load` is given the class version that was saved.
class InputArchive {
public:
    /// Tells Boost that this archive does not save.
    using is_saving = boost::mpl::false_;
    /// Tells Boost that this archive loads.
    using is_loading = boost::mpl::true_;

    /// Reads from `bytes`, which must outlive the archive.
    explicit InputArchive(std::string_view bytes) : record_{detail::ByteCursor(bytes)} {}
    /// Rejects a temporary string, which would not outlive the archive.
    explicit InputArchive(std::string&& bytes) = delete;

    /// Loads a value. Throws ArchiveError, naming the field, if a field is missing, damaged or of
    /// another type, if a class version is newer than the program's, or if a class leaves a field
    /// of its current version unread. The archive is unusable after an exception.
    template <class T> InputArchive& operator>>(T&& target)
    {
        using Target = std::remove_cvref_t<T>;
        if constexpr (detail::is_instance<boost::serialization::nvp, Target>) {
            read_field(detail::field_tag(target.name()), target.name(), target.value());
        } else {
            read_field(++record_.unnamed_fields, {}, target);
        }
        return *this;
    }
    /// Does the same as `>>`.
    template <class T> InputArchive& operator&(T&& target) { return *this >> target; }
    /// Loads what `save_binary` has saved. Throws ArchiveError unless that was `size` bytes.
    void load_binary(void* data, std::size_t size);

    /// Does nothing, because registration matters only for pointers.
    template <class T> void register_type(T const* = nullptr) {}
    /// Does nothing, because this archive does not track addresses.
    void reset_object_address(void const*, void const*) {}
    /// Does nothing, because this archive creates no pointers.
    void delete_created_pointers() {}
    /// Returns the version of Boost's layouts for the containers that Boost itself serializes.
    boost::serialization::library_version_type get_library_version() const
    {
        return boost::serialization::library_version_type(detail::archive_library_version);
    }

private:
    using Kind = detail::WireKind;

    // One encoded value, whose extent has been checked.
    struct Value {
        Kind kind;
        std::string_view bytes;
    };
    // The fields of the class being loaded.
    struct Record {
        detail::ByteCursor rest;
        std::multimap<std::uint32_t, Value> skipped = {}; // by tag, which a class may repeat
        std::uint32_t unnamed_fields = 0;
    };
    struct Elements {
        detail::ByteCursor rest;
        Kind kind;
        std::size_t count;
    };
    // One field on the way to the value being loaded. Errors show the tag if it has no name.
    struct Step {
        std::string_view name;
        std::uint32_t tag;
    };

    template <class T> void read_field(std::uint32_t tag, std::string_view name, T& target);
    template <class T> void read_value(Value value, T& target);
    template <class T> void read_body(std::string_view body, T& target);
    template <class T> void read_collection(Elements elements, T& target);
    template <class T, std::size_t n> void read_array(Elements elements, std::span<T, n> target);
    template <class T> void read_class(std::string_view body, T& target);

    [[noreturn]] void fail(std::string_view problem) const;
    Value take_value(detail::ByteCursor& from, Kind kind) const;
    Option<Value> find_field(std::uint32_t tag);
    Value require_field(std::uint32_t tag);
    void require_all_read() const;
    unsigned read_class_version(unsigned current);

    // Returns the number in two's complement.
    u128 number_in(Value value, i128 min, u128 max) const;
    double float_in(Value value, Kind widest) const;
    Value content_of_option(Value value) const;
    std::string_view body_of(Value value) const;
    Elements elements_in(std::string_view body) const;
    Value next_element(Elements& elements) const;

    Record record_;
    std::vector<Step> path_;
    int depth_ = 0;
};

template <class T>
void InputArchive::read_field(std::uint32_t tag, std::string_view name, T& target)
{
    using Target = std::remove_const_t<T>;
    static_assert(!std::is_const_v<T> || boost::serialization::is_wrapper<T>::type::value,
                  "a const value cannot be loaded");
    path_.push_back({name, tag});
    read_value(require_field(tag), const_cast<Target&>(target));
    // Boost's code for containers allocates for this many elements before it loads the first.
    if constexpr (std::is_same_v<Target, boost::serialization::collection_size_type>) {
        if (name == "count" && std::as_const(target) > record_.rest.rest().size()) {
            fail("is damaged");
        }
    }
    path_.pop_back();
}

template <class T> void InputArchive::read_value(Value value, T& target)
{
    using namespace detail;
    [[maybe_unused]] constexpr Kind kind = archived_kind<T, InputArchive>();
    if constexpr (ArchivedNumber<T>) {
        using Number = NumberFor<T>;
        u128 const max = std::is_same_v<T, bool> ? 1 : static_cast<u128>(max_of<Number>);
        target = static_cast<T>(static_cast<Number>(number_in(value, min_of<Number>, max)));
    } else if constexpr (std::is_floating_point_v<T>) {
        target = static_cast<T>(float_in(value, kind));
    } else if constexpr (is_instance<std::optional, T>) {
        if (value.kind == Kind::null) {
            target.reset();
        } else {
            read_value(content_of_option(value), target.emplace());
        }
    } else if constexpr (StrongTypedef<T, InputArchive>) {
        read_value(value, target.t);
    } else if constexpr (is_janus_value<T> && !StdTuple<T> && !FixedArray<T>) {
        std::string field(1, static_cast<char>(1U << 3 | static_cast<unsigned>(value.kind)));
        field += value.bytes;
        // A C++ class has no place to keep unknown fields, and would lose them at the next save.
        StateReader reader(std::string_view(field), Unknown::refuse);
        if (!reader.read_single(target)) {
            fail("cannot be loaded: " + reader.reason());
        }
    } else {
        ++depth_;
        read_body(body_of(value), target);
        --depth_;
    }
}

template <class T> void InputArchive::read_body(std::string_view body, T& target)
{
    using namespace detail;
    if constexpr (std::is_same_v<T, std::string>) {
        target = body;
    } else if constexpr (std::is_same_v<T, boost::uuids::uuid>) {
        if (body.size() != target.size()) {
            fail("is not a UUID");
        }
        body.copy(reinterpret_cast<char*>(target.begin()), body.size());
    } else if constexpr (ArchivedCollection<T, InputArchive>) {
        read_collection(elements_in(body), target);
    } else if constexpr (FixedArray<T>) {
        read_array(elements_in(body), std::span(target));
    } else if constexpr (is_instance<boost::serialization::array_wrapper, T>) {
        read_array(elements_in(body), std::span(target.address(), target.count()));
    } else if constexpr (StdTuple<T> || has_serialize<T, InputArchive>()) {
        read_class(body, target);
    } else if constexpr (TextPrimitive<T>) {
        if (!detail::parse_primitive(body, target)) {
            fail("has a text that its operator >> cannot read");
        }
    } else {
        refuse_type<T>();
    }
}

template <class T> void InputArchive::read_collection(Elements elements, T& target)
{
    using Element = typename detail::LoadedElement<T>::type;
    static_assert(
        requires { Element{}; }, "Janus loads only elements that have a default constructor");
    if (elements.count > target.max_size()) {
        fail("has more elements than its type can hold");
    }
    target.clear();
    for (std::size_t i = 0; i < elements.count; ++i) {
        Element element{};
        read_value(next_element(elements), element);
        target.insert(target.end(), std::move(element));
    }
    if (!elements.rest.at_end()) {
        fail("is damaged");
    }
    if (target.size() != elements.count) {
        fail("has a duplicate key");
    }
}

template <class T, std::size_t n>
void InputArchive::read_array(Elements elements, std::span<T, n> target)
{
    if (elements.count != target.size()) {
        fail("has a different number of elements than the program expects");
    }
    for (T& element : target) {
        read_value(next_element(elements), element);
    }
    if (!elements.rest.at_end()) {
        fail("is damaged");
    }
}

template <class T> void InputArchive::read_class(std::string_view body, T& target)
{
    Record outer = std::exchange(record_, Record{detail::ByteCursor(body)});
    constexpr unsigned current = boost::serialization::version<T>::value;
    unsigned const saved = read_class_version(current);
    if constexpr (detail::is_instance<std::pair, T>) {
        // Boost's code for maps loads into a pair with a constant key, before it inserts that pair.
        *this >> const_cast<std::remove_const_t<typename T::first_type>&>(target.first);
        *this >> target.second;
    } else if constexpr (detail::StdTuple<T>) {
        std::apply([this](auto&... parts) { (void)(*this >> ... >> parts); }, target);
    } else {
        boost::serialization::serialize_adl(*this, target, saved);
    }
    // A class may ignore the fields of an older version on purpose.
    if (saved == current) {
        require_all_read();
    }
    record_ = std::move(outer);
}

} // namespace janus

#pragma once
// The default of a field is a member initialiser, so `T{}` runs code of the program. A value that
// only waits to be overwritten must not run that code, and is made by the functions in this file.
// Any thread may use them.

#include <cstdint>
#include <type_traits>

#include <janus/values/panic.hpp>
#include <janus/values/value_shape.hpp>

namespace janus {

namespace detail {

/// Says which computed defaults the constructors on this thread leave out.
enum class SkippedDefaults : std::uint8_t { none, panicking, encoded, all };

[[gnu::tls_model("initial-exec")]] extern thread_local constinit SkippedDefaults skipped_defaults;

/// Sets `skipped_defaults` for its lifetime, during which the caller must not suspend.
class DefaultsScope {
public:
    explicit DefaultsScope(SkippedDefaults skipped) { skipped_defaults = skipped; }
    DefaultsScope(DefaultsScope const&) = delete;
    DefaultsScope& operator=(DefaultsScope const&) = delete;
    ~DefaultsScope() { skipped_defaults = outer_; }

private:
    SkippedDefaults const outer_ = skipped_defaults;
};

/// Returns a `T` in which the fields whose defaults are skipped are empty or zero.
template <class T> T construct_skipping(SkippedDefaults skipped)
{
    DefaultsScope const scope(skipped);
    return T{};
}

template <class T> constexpr bool holds_cpp_type();

/// A type beside which defaults may still be skipped, such as one of the runtime's own. Its
/// constructor runs no computed default or, for a `Serialized`, the decoder replaces the value.
template <class T>
concept IgnoresSkipping = requires { requires noexcept(T{}); } || is_instance<Serialized, T>;

template <class T> inline constexpr bool has_cpp_argument = false;
template <template <class...> class Template, class... Arguments>
inline constexpr bool has_cpp_argument<Template<Arguments...>> =
    ((holds_cpp_type<Arguments>() && !IgnoresSkipping<Arguments>) || ...);

/// Returns whether `T{}` constructs a type that is written in C++. The `serialize` of such a type
/// need not visit every member, so a decoder could not make up for a default that it has skipped.
template <class T> constexpr bool holds_cpp_type()
{
    if constexpr (ArrayShape<T>) {
        return holds_cpp_type<typename T::value_type>();
    } else if constexpr (DeclaredInJanus<T> || TupleShape<T> || ResultShape<T> || UniqueShape<T>) {
        return has_cpp_argument<T>;
    } else {
        return Record<T> || Sum<T>;
    }
}

/// Works like `construct_skipping`, for a decoder. If `T` is a case, `Owner` is its sum.
template <class T, class Owner = T> T without_defaults(SkippedDefaults skipped)
{
    return detail::construct_skipping<T>(holds_cpp_type<Owner>() ? SkippedDefaults::none : skipped);
}

/// Returns a `T` for a decoder, which must fill in each encoded field or use its `FieldDefault`.
template <class T> T placeholder_to_decode()
{
    return detail::without_defaults<T>(SkippedDefaults::encoded);
}

/// Works like `placeholder_to_decode`, but leaves out only the defaults that panic. It serves the
/// decoders for which an absent field keeps its initial value.
template <class T, class Owner = T> T default_to_decode()
{
    return detail::without_defaults<T, Owner>(SkippedDefaults::panicking);
}

/// Assigns its computed default to the field at this address.
using FieldDefault = void (*)(void* field);

} // namespace detail

/// Used by generated code. Returns a `T` that may only be assigned to or destroyed.
template <class T> constexpr T placeholder()
{
    if (std::is_constant_evaluated() || __is_trivially_constructible(T)) {
        return T{};
    }
    return detail::construct_skipping<T>(detail::SkippedDefaults::all);
}

/// Used by generated code. Returns the default of a field, unless a placeholder is being made.
template <class T> T field_default(T (*compute)())
{
    if (detail::skipped_defaults == detail::SkippedDefaults::none) {
        return compute();
    }
    if (detail::skipped_defaults == detail::SkippedDefaults::panicking) {
        try {
            detail::DefaultsScope const scope(detail::SkippedDefaults::none);
            return compute();
        } catch (Panic const&) { // The decoder computes the default again if the field is absent.
        }
    }
    return T{};
}

/// Works like `field_default`, for a field that no decoder fills in, such as a function.
template <class T> T local_field_default(T (*compute)())
{
    if (detail::skipped_defaults == detail::SkippedDefaults::all) {
        return T{};
    }
    detail::DefaultsScope const scope(detail::SkippedDefaults::none);
    return compute();
}

/// Used by a generated `serialize`. Gives the default of the next field to an archive that has the
/// member `next_default`, and does nothing for other archives.
template <auto compute, class Archive> void offer_default([[maybe_unused]] Archive& archive)
{
    if constexpr (requires { archive.next_default; }) {
        archive.next_default = [](void* field) {
            *static_cast<decltype(compute())*>(field) = compute();
        };
    }
}

} // namespace janus

#pragma once
// The default of a field is a member initialiser, so `T{}` runs code of the program. A value that
// only waits to be overwritten must not run that code, and is made by the functions in this file.
// Any thread may use them.

#include <cstdint>
#include <type_traits>

#include <janus/values/panic.hpp>
#include <janus/values/reflection/value_shape.hpp>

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

/// Holds for the runtime's records that have no `type_info`. Their constructors skip no default.
template <class T>
inline constexpr bool is_builtin_record =
    Among<T, Duration, Error, Timestamp, Unit> || is_instance<GrainRef, T> ||
    is_instance<Group, T> || is_instance<Serialized, T>;

template <class T> constexpr bool may_skip_defaults();

template <class T> inline constexpr bool arguments_may_skip_defaults = true;
template <template <class...> class Template, class... Arguments>
inline constexpr bool arguments_may_skip_defaults<Template<Arguments...>> =
    (may_skip_defaults<Arguments>() && ...);

/// Returns whether a decoder can make up for every default that it skips in `T{}`. It cannot if
/// `T{}` constructs a record that is written in C++, whose `serialize` need not visit every member.
template <class T> constexpr bool may_skip_defaults()
{
    if constexpr (ArrayShape<T>) {
        return may_skip_defaults<typename T::value_type>();
    } else if constexpr (requires { requires type_info<T>::may_skip_defaults; } || TupleShape<T> ||
                         ResultShape<T> || UniqueShape<T>) {
        return arguments_may_skip_defaults<T>;
    } else {
        return is_builtin_record<T> || !(Record<T> || Sum<T>);
    }
}

/// Works like `construct_skipping`, for a decoder. If `T` is a case, `Owner` is its sum.
template <class T, class Owner = T> T without_defaults(SkippedDefaults skipped)
{
    return detail::construct_skipping<T>(may_skip_defaults<Owner>() ? skipped
                                                                    : SkippedDefaults::none);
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

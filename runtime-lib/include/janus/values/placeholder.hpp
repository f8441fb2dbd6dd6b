#pragma once
// The default of a field is a member initialiser, so `T{}` runs code of the program. A value that
// only waits to be overwritten must not run that code, and is made by the functions in this file.
// Any thread may use them.

#include <cstdint>
#include <type_traits>

#include <janus/values/panic.hpp>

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
template <class T> T without_defaults(SkippedDefaults skipped)
{
    DefaultsScope const scope(skipped);
    return T{};
}

/// Returns a `T` for a decoder, which must fill in each encoded field or use its `FieldDefault`.
template <class T> T placeholder_to_decode()
{
    return detail::without_defaults<T>(SkippedDefaults::encoded);
}

/// Works like `placeholder_to_decode`, but leaves out only the defaults that panic. It serves the
/// decoders that also read types written in C++, whose absent members keep their initial values.
template <class T> T default_to_decode()
{
    return detail::without_defaults<T>(SkippedDefaults::panicking);
}

/// Assigns its computed default to the field at this address. For null, it discards the default.
using FieldDefault = void (*)(void* field);

} // namespace detail

/// Used by generated code. Returns a `T` that may only be assigned to or destroyed.
template <class T> constexpr T placeholder()
{
    if (std::is_constant_evaluated() || __is_trivially_constructible(T)) {
        return T{};
    }
    return detail::without_defaults<T>(detail::SkippedDefaults::all);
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
            auto value = compute();
            if (field != nullptr) {
                *static_cast<decltype(value)*>(field) = static_cast<decltype(value)&&>(value);
            }
        };
    }
}

} // namespace janus

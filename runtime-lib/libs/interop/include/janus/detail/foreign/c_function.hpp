#pragma once
// Checks a C symbol that janusc has declared itself, against the headers and the loaded program.

#include <source_location>
#include <type_traits>
#include <utility>

namespace janus {

namespace detail {

/// Returns whether the address is that of machine code. Any thread may call it.
bool is_c_function(void const* symbol) noexcept;
/// Returns the function that a C variable points to. Panics with P004 if there is none.
void* function_in_c_variable(void const* variable, char const* name, std::source_location where);

// Returns whether C passes both types in the same way. An integer may stand for a pointer that
// Janus does not use, but a pointer of Janus needs a pointer in C.
template <class Declared, class Real> constexpr bool is_same_in_c()
{
    if constexpr (std::is_pointer_v<Declared>) {
        return std::is_pointer_v<Real>;
    } else if constexpr (std::is_reference_v<Declared>) {
        using Ours = std::remove_reference_t<Declared>;
        using Theirs = std::remove_cv_t<std::remove_pointer_t<Real>>;
        if constexpr (!std::is_pointer_v<Real>) {
            return false;
        } else if constexpr (std::is_scalar_v<Ours> && std::is_scalar_v<Theirs>) {
            return sizeof(Theirs) == 1 || is_same_in_c<Ours, Theirs>();
        } else if constexpr (std::is_class_v<Theirs> && requires { sizeof(Theirs); }) {
            return sizeof(Ours) >= sizeof(Theirs);
        } else {
            return true;
        }
    } else if constexpr (std::is_class_v<Real> || std::is_union_v<Real>) {
        return false;
    } else if constexpr (std::is_void_v<Declared> || std::is_void_v<Real>) {
        return std::is_void_v<Declared>;
    } else {
        return sizeof(Declared) == sizeof(Real) &&
               std::is_floating_point_v<Declared> == std::is_floating_point_v<Real>;
    }
}

} // namespace detail

/// Used by generated code. Calls the C symbol that `symbol` is declared for. The linker does not
/// tell functions from variables, and some libraries export a function as a pointer in a variable.
template <auto& symbol, class Pointer = decltype(&symbol)> class CFunction {
public:
    /// Panics with P004 if the symbol is a variable that does not point to a function.
    explicit CFunction(char const* name,
                       std::source_location where = std::source_location::current())
    {
        // This is volatile because a direct call would make the linker put a stub of code in the
        // place of a shared library's variable.
        void* volatile const address = reinterpret_cast<void*>(&symbol);
        static bool const is_function = detail::is_c_function(address);
        function_ = reinterpret_cast<Pointer>(
            is_function ? address : detail::function_in_c_variable(address, name, where));
    }

    /// Calls the function, whose pointers have other types than the `void*` of its declaration.
    template <class... Arguments>
#if defined(__clang__)
    [[clang::no_sanitize("function")]]
#endif
    auto operator()(Arguments&&... arguments) const
    {
        return function_(std::forward<Arguments>(arguments)...);
    }
    /// Returns the address of the function.
    Pointer pointer() const { return function_; }

private:
    Pointer function_;
};

/// Used by generated code. The parameter of a C function that no included header declares.
struct UndeclaredInC {};

namespace detail {

struct DeclarationProbe {
    template <auto& symbol> static std::type_identity<std::decay_t<decltype(symbol)>> type_of();
};

// The primary template covers variadic functions, and variables that are not function pointers.
template <class Declared, class Real> inline constexpr bool is_same_c_signature = false;
template <class R, class... Parameters, class RealR, class... Real, bool is_noexcept>
    requires(sizeof...(Parameters) == sizeof...(Real))
inline constexpr bool
    is_same_c_signature<R(Parameters...), RealR (*)(Real...) noexcept(is_noexcept)> =
        is_same_in_c<R, RealR>() && (is_same_in_c<Parameters, Real>() && ...);

} // namespace detail

/// Finds the global declaration of `name`, unless it is overloaded or names only a type.
#define JANUS_C_DECLARATION(name) \
    []<class Probe>(Probe) -> decltype(Probe::template type_of<::name>()) { return {}; }

/// Used by generated code. Returns false if a `JANUS_C_DECLARATION` contradicts `Signature`.
template <class Signature, class Find> constexpr bool fits_c_header(Find)
{
    if constexpr (std::is_invocable_v<Find, detail::DeclarationProbe>) {
        using Real = typename std::invoke_result_t<Find, detail::DeclarationProbe>::type;
        return std::is_same_v<Real, void (*)(UndeclaredInC)> ||
               detail::is_same_c_signature<Signature, Real>;
    } else {
        return true;
    }
}

} // namespace janus

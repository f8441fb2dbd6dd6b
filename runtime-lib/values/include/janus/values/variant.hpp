#pragma once
// A replacement for std::variant, which took more than half of the time to compile a module.

#include <cstddef>
#include <cstdint>
#include <new>
#include <type_traits>
#include <utility>

#include <janus/values/copy_traits.hpp>
#include <janus/values/forward.hpp>

// g++ cannot tell which case is present, and gives false warnings about reading it.
#pragma GCC diagnostic push
#ifndef __clang__
#pragma GCC diagnostic ignored "-Wmaybe-uninitialized"
#endif

namespace janus {

namespace detail {

template <std::size_t index, class First, class... Others>
struct TypeAt : TypeAt<index - 1, Others...> {};
template <class First, class... Others> struct TypeAt<0, First, Others...> {
    using type = First;
};

/// Returns the position of `T` in `Cases`.
template <class T, class... Cases> consteval std::uint8_t index_among()
{
    std::uint8_t index = 0;
    (void)((std::is_same_v<T, Cases> || (++index, false)) || ...);
    return index;
}

template <class... Cases> consteval std::size_t largest_size()
{
    std::size_t size = 1;
    ((size = sizeof(Cases) > size ? sizeof(Cases) : size), ...);
    return size;
}

template <class T, class... Cases>
concept Among = (std::is_same_v<T, Cases> || ...);

} // namespace detail

/// Holds one of several types, with the layout and the names of `std::variant`. It is never
/// valueless, so the cases must move without throwing. It is as thread-safe as its content is. Each
/// operation is a single fold over the cases, which keeps compilation fast.
template <class... Cases> class Variant {
    static_assert(sizeof...(Cases) <= 256); // `index_` has one byte
    static constexpr bool is_trivial = (detail::CopiedAsBytes<Cases> && ...);
    static constexpr bool can_copy = (detail::Copyable<Cases> && ...);

public:
    /// The type of the case at `index`.
    template <std::size_t index> using At = typename detail::TypeAt<index, Cases...>::type;

    // clang-format off
    /// Creates a variant that holds a default value of the first case.
    template <class First = At<0>>
        requires requires { First(); }
    Variant() : index_(0) { ::new (static_cast<void*>(bytes_)) First(); }
    /// Creates a variant that holds `content`, whose type selects the case.
    template <class T, class Case = std::remove_cvref_t<T>>
        requires detail::Among<Case, Cases...>
    Variant(T&& content) : index_(detail::index_among<Case, Cases...>())
    {
        ::new (static_cast<void*>(bytes_)) Case(static_cast<T&&>(content));
    }
    /// Creates a variant that holds `content` as the case with the given index.
    template <std::size_t index, class T>
    Variant(std::in_place_index_t<index>, T&& content) : index_(index)
    {
        ::new (static_cast<void*>(bytes_)) At<index>(static_cast<T&&>(content));
    }

    // Each special member has both forms, because g++ 12 considers a member without a counterpart
    // even if its constraint is false.
    // See tests/upstream/gcc_and_clang_pass_a_constrained_type_differently.sh.
    Variant(Variant const&) requires is_trivial = default;
    Variant(Variant&&) requires is_trivial = default;
    Variant& operator=(Variant const&) requires is_trivial = default;
    Variant& operator=(Variant&&) requires is_trivial = default;
    ~Variant() requires is_trivial = default;

    Variant(Variant const& other) requires(!is_trivial && can_copy) : index_(other.index_)
    {
        void const* const from = other.bytes_;
        void* const to = bytes_;
        unsigned i = 0;
        (void)((i++ == other.index_ &&
                (::new (to) Cases(*static_cast<Cases const*>(from)), true)) || ...);
    }
    Variant(Variant&& other) noexcept requires(!is_trivial) : index_(other.index_)
    {
        void* const from = other.bytes_;
        void* const to = bytes_;
        unsigned const held = index_;
        unsigned i = 0;
        (void)((i++ == held &&
                (::new (to) Cases(std::move(*static_cast<Cases*>(from))), true)) || ...);
    }
    Variant& operator=(Variant const& other) requires(!is_trivial && can_copy)
    {
        return *this = Variant(other);
    }
    Variant& operator=(Variant&& other) noexcept requires(!is_trivial)
    {
        Variant taken(std::move(other)); // it may be a part of the old content
        this->~Variant();
        return *::new (this) Variant(std::move(taken));
    }
    ~Variant() requires(!is_trivial)
    {
        unsigned const held = index_;
        void* const content = bytes_;
        unsigned i = 0;
        (void)((i++ == held && (static_cast<Cases*>(content)->~Cases(), true)) || ...);
    }
    // clang-format on

    /// Returns the position of the current case in `Cases`.
    std::size_t index() const noexcept { return index_; }
    /// Returns the address of the current case.
    void* data() noexcept { return bytes_; }
    void const* data() const noexcept { return bytes_; }

    friend bool operator==(Variant const& a, Variant const& b)
    {
        unsigned i = 0;
        return a.index_ == b.index_ &&
               ((i++ == a.index_ &&
                 *static_cast<Cases const*>(a.data()) == *static_cast<Cases const*>(b.data())) ||
                ...);
    }

private:
    // A Result reads these directly, which saves three functions for each type of result.
    template <class, class> friend class Result;

    alignas(Cases...) unsigned char bytes_[detail::largest_size<Cases...>()];
    std::uint8_t index_;
};

/// Returns the case at `index`. The behaviour is undefined if the variant holds another case.
template <std::size_t index, class... Cases> auto& get(Variant<Cases...>& variant)
{
    return *static_cast<typename detail::TypeAt<index, Cases...>::type*>(variant.data());
}
template <std::size_t index, class... Cases> auto const& get(Variant<Cases...> const& variant)
{
    return get<index>(const_cast<Variant<Cases...>&>(variant));
}

/// Returns a pointer to the case, or null if the variant holds another case.
template <class Case, class... Cases> Case* get_if(Variant<Cases...>* variant)
{
    static_assert(detail::Among<Case, Cases...>);
    return variant->index() == detail::index_among<Case, Cases...>()
               ? static_cast<Case*>(variant->data())
               : nullptr;
}
template <class Case, class... Cases> Case const* get_if(Variant<Cases...> const* variant)
{
    return get_if<Case>(const_cast<Variant<Cases...>*>(variant));
}

} // namespace janus

#pragma GCC diagnostic pop

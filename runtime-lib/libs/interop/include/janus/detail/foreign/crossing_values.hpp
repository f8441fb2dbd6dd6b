#pragma once
// Protects the values that cross the border to C and C++, at any depth: C++ objects are locked, and
// enums are checked. Any thread may use this header.

#include <algorithm>
#include <array>
#include <atomic>
#include <cstddef>
#include <memory>
#include <tuple>
#include <type_traits>
#include <vector>

#include <janus/detail/foreign/cpp_result.hpp>
#include <janus/detail/seams/lock.hpp>
#include <janus/values/arithmetic/integer_types.hpp>
#include <janus/values/language/foreign.hpp>
#include <janus/values/memory/stack.hpp>
#include <janus/values/reflection/value_shape.hpp>

namespace janus {

template <class T> class LocalField;

namespace detail {

// A recursive lock.
struct ObjectLock {
    Lock lock;
    std::atomic<void const*> holder{nullptr}; // identifies the thread that holds `lock`
    std::size_t depth = 0;
};

// Is set by the first `make_object_lock`. Until then no argument of a generic call needs a search.
extern std::atomic<bool> has_object_locks;

// An archive that calls `function` for each field, even for one that has no encoding.
template <class Function> struct AllFields {
    template <class T> AllFields& operator&(boost::serialization::nvp<T> const& field)
    {
        function(field.value());
        return *this;
    }
    template <class T> AllFields& operator&(LocalField<T> const& field)
    {
        function(field.value());
        return *this;
    }

    Function const& function;
};

// Calls `function` for each part of `value` that has no parts itself.
template <class T, class Function> void for_each_leaf(T const& value, Function const& function)
{
    auto const enter = [&function](auto const& part) -> void {
        detail::for_each_leaf(part, function);
    };
    if constexpr (UniqueShape<T>) {
        enter(value.value());
    } else if constexpr (OptionShape<T> || BoxShape<T>) {
        if (value) {
            enter(*value);
        }
    } else if constexpr (ResultShape<T>) {
        if (value.is_error()) {
            enter(value.error());
        } else {
            enter(*value);
        }
    } else if constexpr (ListLike<T> || SetShape<T> || MapShape<T> || ArrayShape<T> ||
                         SliceShape<T>) {
        for (auto const& element : value) {
            enter(element);
        }
    } else if constexpr (TupleShape<T>) {
        std::apply([&enter](auto const&... parts) { (enter(parts), ...); }, value);
    } else if constexpr (Sum<T>) {
        detail::check_nesting_of<T>();
        detail::visit_case(value, enter);
    } else if constexpr (Record<T>) {
        AllFields<decltype(enter)> fields{enter};
        detail::pass_fields(value, fields);
    } else {
        function(value);
    }
}

// Whether `for_each_leaf` might find a C++ object in a `T`. The types of fields are not known here,
// so any declared type might hold one.
template <class T>
inline constexpr bool may_hold_object =
    is_instance<Foreign, T> || UniqueShape<T> || Sum<T> || Record<T>;
template <template <class...> class Generic, class... Parts>
    requires OptionShape<Generic<Parts...>> || BoxShape<Generic<Parts...>> ||
                 ResultShape<Generic<Parts...>> || ListLike<Generic<Parts...>> ||
                 SetShape<Generic<Parts...>> || MapShape<Generic<Parts...>> ||
                 SliceShape<Generic<Parts...>> || TupleShape<Generic<Parts...>>
inline constexpr bool may_hold_object<Generic<Parts...>> =
    (may_hold_object<std::remove_cvref_t<Parts>> || ...);
template <class T, std::size_t n>
inline constexpr bool may_hold_object<std::array<T, n>> = may_hold_object<T>;

} // namespace detail

/// Used by generated code. Holds the locks of the C++ objects in the arguments of one call. It
/// takes them in the order of their addresses, so that two calls cannot wait for each other.
class ObjectLocks {
public:
    /// Waits until no other thread is in a call with one of the objects.
    template <class... Arguments> explicit ObjectLocks(Arguments const&... arguments)
    {
        if (!detail::has_object_locks.load(std::memory_order_relaxed)) {
            return;
        }
        (collect(arguments), ...);
        std::sort(held_.begin(), held_.end());
        for (std::shared_ptr<detail::ObjectLock> const& one : held_) {
            // A callback may pass the object to C++ again.
            if (one->holder.load(std::memory_order_relaxed) != this_thread()) {
                one->lock.lock();
                one->holder.store(this_thread(), std::memory_order_relaxed);
            }
            ++one->depth;
        }
    }
    ObjectLocks(ObjectLocks const&) = delete;
    ObjectLocks& operator=(ObjectLocks const&) = delete;
    ~ObjectLocks()
    {
        for (std::shared_ptr<detail::ObjectLock> const& one : held_) {
            if (--one->depth == 0) {
                one->holder.store(nullptr, std::memory_order_relaxed);
                one->lock.unlock();
            }
        }
    }

private:
    template <class Argument> void collect(Argument const& argument)
    {
        if constexpr (detail::may_hold_object<Argument>) {
            detail::for_each_leaf(argument, [&]<class T>(T const& leaf) {
                if constexpr (detail::is_instance<Foreign, T>) {
                    if (leaf.lock_) {
                        held_.push_back(leaf.lock_);
                    }
                }
            });
        }
    }
    static void const* this_thread()
    {
        static thread_local char const marker = 0;
        return &marker;
    }

    std::vector<std::shared_ptr<detail::ObjectLock>> held_;
};

/// Used by generated code. Panics with P005 if one of the values, which a foreign function has
/// written, holds an enum without a declared case or a `char` that is not a code point. Each of
/// those is first replaced by a valid value, because a variable may outlive the panic.
template <class... Values> void require_known_cases(detail::ExternName function, Values&... values)
{
    char const* problem = nullptr;
    auto const check = [&problem]<class T>(T const& leaf) {
        if constexpr (std::is_enum_v<T> && HasTypeInfo<T>) {
            if (!detail::is_known_value(leaf)) {
                problem = "a value that its enum does not declare; add the missing case";
                const_cast<T&>(leaf) =
                    detail::is_known_value(T{}) ? T{} : type_info<T>::cases[0].value;
            }
        } else if constexpr (std::is_same_v<T, char32_t>) {
            if (!detail::is_unicode_scalar(leaf)) {
                problem = "a `char` that is not a code point; declare an integer instead";
                const_cast<T&>(leaf) = U'\uFFFD';
            }
        }
    };
    (detail::for_each_leaf(values, check), ...);
    if (problem != nullptr) {
        function.refuse(problem);
    }
}

} // namespace janus

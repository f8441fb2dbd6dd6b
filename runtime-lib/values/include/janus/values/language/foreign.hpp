#pragma once
// Janus's `extern type`.

#include <memory>
#include <type_traits>
#include <utility>

#include <janus/string.hpp>
#include <janus/values/panic.hpp>

namespace janus {

namespace detail {

struct ObjectLock;
/// Creates the lock that the copies of a `Foreign` share; see `ObjectLocks`.
std::shared_ptr<ObjectLock> make_object_lock();

} // namespace detail

/// A handle of a C++ object that Janus code can only hold and pass on. Copies refer to the same
/// object, which is destroyed with the last copy. It converts to `T&`, and from a `T` or a smart
/// pointer to one. Generated code passes the object to one call at a time.
template <class T> class Foreign {
public:
    Foreign() : lock_(nullptr) {}
    /// Moves `object` to the heap.
    template <class U>
        requires(std::is_same_v<U, T>)
    Foreign(U&& object) : object_(std::make_shared<T>(std::move(object)))
    {
        // clang may keep the argument in a coroutine frame, which is aligned to only 16 bytes.
        static_assert(alignof(U) <= 16, "return a type that is aligned to more than 16 bytes to "
                                        "Janus in a std::unique_ptr");
    }
    /// Takes or shares the ownership of `object`.
    Foreign(std::unique_ptr<T> object) : object_(std::move(object)) {}
    Foreign(std::shared_ptr<T> object) : object_(std::move(object)) {}

    /// Returns the object. Panics with P004 if there is none, as in a zero value.
    operator T&() const
    {
        if (!object_) {
            panic("P004", "this value of an `extern type` is empty; get one from a C++ function");
        }
        return *object_;
    }

    String to_text() const { return String("extern value"); }
    friend bool operator==(Foreign const& a, Foreign const& b) { return a.object_ == b.object_; }

private:
    friend class ObjectLocks;

    std::shared_ptr<T> object_;
    std::shared_ptr<detail::ObjectLock> lock_ = detail::make_object_lock();
};

} // namespace janus

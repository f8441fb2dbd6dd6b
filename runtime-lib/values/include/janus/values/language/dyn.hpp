#pragma once
// Janus's `&dyn Trait`.

#include <memory>
#include <utility>

#include <janus/string.hpp>
#include <janus/values/memory/deep_drop.hpp>

namespace janus {

/// A reference-counted handle of an object that implements a trait. Copies refer to the same
/// object, and compare equal. When a program stores a mutable object, generated code gives the
/// handle its own copy (trait_objects.hpp). Calls are as thread-safe as the object is.
template <class Trait> class Dyn {
public:
    /// A function that makes a handle the only owner of its object, by copying if necessary.
    using Separate = void (*)(std::shared_ptr<Trait>& handle);

    /// Creates an empty handle, which must be assigned before it is used.
    Dyn() = default;
    /// `how` is null for an object that never changes, which handles may therefore share.
    explicit Dyn(std::shared_ptr<Trait> object, Separate how = nullptr)
        : object_(std::move(object)), separate_(how)
    {}

    Trait* operator->() const { return object_.get(); }

    /// Makes this handle refer to a copy of the object, if other handles could see it change.
    void separate()
    {
        if (separate_ != nullptr) {
            separate_(object_);
        }
    }
    /// Returns whether other handles refer to the same object.
    bool is_shared() const { return object_.use_count() > 1; }

    String to_text() const { return String("&dyn"); }

    friend bool operator==(Dyn const& a, Dyn const& b) { return a.object_ == b.object_; }

private:
    detail::ChainedPtr<Trait> object_;
    Separate separate_ = nullptr;
};

/// Makes a trait object of a value that no method of the trait changes.
template <class Trait, class T> Dyn<Trait> dyn(T value)
{
    using Object = typename Trait::template Of<T>;
    return Dyn<Trait>(std::make_shared<Object>(std::make_shared<T>(std::move(value))));
}

} // namespace janus

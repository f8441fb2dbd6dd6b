#pragma once
// Dyn<Trait>: Janus's `&dyn Trait`, some object that implements a trait. It is a handle: C++ copies
// mean the same object, which lives as long as any of them. Where Janus stores an object that can
// change, generated code gives it a copy of its own (trait_objects.hpp). Calling it is as safe
// across threads as the object is. Two are equal if they mean the same object.

#include <memory>
#include <utility>

#include <janus/string.hpp>

namespace janus {

template <class Trait> class Dyn {
public:
    /// Replaces the handle by one whose object nobody else can reach.
    using Separate = void (*)(std::shared_ptr<Trait>& handle);

    Dyn() = default; // gets its object before anybody looks at it
    /// `how` is null for an object that never changes, which handles may therefore share.
    explicit Dyn(std::shared_ptr<Trait> object, Separate how = nullptr)
        : object_(std::move(object)), separate_(how)
    {}

    Trait* operator->() const { return object_.get(); }

    /// Makes this handle mean a copy of the object, if other handles could see it change.
    void separate()
    {
        if (separate_ != nullptr) {
            separate_(object_);
        }
    }
    /// Returns whether other handles mean the same object.
    bool is_shared() const { return object_.use_count() > 1; }

    String to_text() const { return String("&dyn"); }

    friend bool operator==(Dyn const& a, Dyn const& b) { return a.object_ == b.object_; }

private:
    std::shared_ptr<Trait> object_;
    Separate separate_ = nullptr;
};

/// Makes a trait object of a value that no method of the trait changes.
template <class Trait, class T> Dyn<Trait> dyn(T value)
{
    using Object = typename Trait::template Of<T>;
    return Dyn<Trait>(std::make_shared<Object>(std::make_shared<T>(std::move(value))));
}

} // namespace janus

#pragma once
// References to a part of a collection that other code may change or copy meanwhile (decision 102).
// Generated code uses these only where the compiler cannot show that a plain C++ reference is safe.
// They belong to the actor whose variable they refer to.

#include <exception>
#include <type_traits>
#include <utility>

#include <janus/option.hpp>
#include <janus/values/comparison/identical.hpp>
#include <janus/values/language/place.hpp>
#include <janus/values/panic.hpp>

namespace janus {

namespace detail {

/// Ends a loan whose value was equal to `base` when it was separated from its place. The side that
/// has changed wins, and if both have, it panics with P007. If the place no longer exists, the lent
/// value is discarded.
template <class Route, class T> void write_back(PlaceOf<Route> const& place, T const& base, T& lent)
{
    T const* const current = place.find();
    if (current == nullptr) {
        return;
    }
    if (detail::identical(*current, base)) {
        place.change() = std::move(lent);
    } else if (!detail::identical(lent, base)) {
        panic_conflicting_writes(place.where());
    }
}

/// Ends a loan that an exception has interrupted, so that the writes made until then are kept.
template <class AnyLoan> void end_quietly(AnyLoan& loan) noexcept
{
    try {
        loan.end();
    } catch (...) { // The first exception is the more informative one.
    }
}

} // namespace detail

/// Lends a copy of the value at a place to one call, and writes it back afterwards.
template <class Route> class CopiedLoan {
public:
    /// The type of the lent value.
    using Value = typename Route::Value;

    /// Panics with P001 or P005 if the place does not exist.
    explicit CopiedLoan(PlaceOf<Route> place)
        : place_(std::move(place)), base_(place_.change()), lent_(base_)
    {}
    CopiedLoan(CopiedLoan const&) = delete;
    CopiedLoan& operator=(CopiedLoan const&) = delete;
    ~CopiedLoan() { detail::end_quietly(*this); }

    Value& operator*() { return lent_; }
    Value* operator->() { return &lent_; }

    /// Writes the value back. Panics with P007 if both the copy and the place have changed.
    void end()
    {
        if (!std::exchange(has_ended_, true)) {
            Value const base = std::move(base_);
            Value lent = std::move(lent_);
            detail::write_back(place_, base, lent);
        }
    }

private:
    PlaceOf<Route> place_;
    Value base_;
    Value lent_;
    bool has_ended_ = false;
};

/// Lends an element of a list, or a part of one, to one call without copying it. Copies of the list
/// do not share the element meanwhile. If the list is reallocated, the element stays in the old
/// storage and the loan continues like a `CopiedLoan`.
template <class Route> class Loan {
public:
    static_assert(Route::is_pinnable);
    /// The type of the lent value.
    using Value = typename Route::Value;

    /// Panics with P001 if the place does not exist.
    explicit Loan(PlaceOf<Route> place) : place_(std::move(place)), lent_(&place_.change(pins_))
    {
        for (detail::Pin& pin : pins_) {
            pin.watch(&on_list_moved, this);
        }
    }
    Loan(Loan const&) = delete;
    Loan& operator=(Loan const&) = delete;
    ~Loan() { detail::end_quietly(*this); }

    Value& operator*() { return *lent_; }
    Value* operator->() { return lent_; }

    /// Writes the element back if the list has been reallocated. Panics with P007 if the element
    /// has since changed in both the old and the new storage.
    void end()
    {
        Value* const lent = std::exchange(lent_, nullptr);
        Option<Value> const base = std::exchange(base_, none);
        Option<Value> left = lent && base ? Option<Value>(*lent) : none;
        for (detail::Pin& pin : pins_) {
            pin.reset();
        }
        if (failure_) {
            std::rethrow_exception(std::exchange(failure_, nullptr));
        }
        if (left) {
            detail::write_back(place_, *base, *left);
        }
    }

private:
    static void on_list_moved(void* watcher) noexcept
    {
        Loan& loan = *static_cast<Loan*>(watcher);
        try {
            if (loan.lent_ && !loan.base_) {
                loan.base_.emplace(*loan.lent_);
            }
        } catch (...) {
            loan.failure_ = std::current_exception();
        }
    }

    PlaceOf<Route> place_;
    typename PlaceOf<Route>::Pins pins_;
    Value* lent_;                // null once the loan has ended
    Option<Value> base_;         // the element as it was when its list moved
    std::exception_ptr failure_; // an exception from copying the element into `base_`
};

/// Implements Janus's `let name = &mut place` by looking the place up at each use. An element that
/// has been removed from its list stays available with its last value.
template <class Route> class Reference {
public:
    /// The type of the value at the place.
    using Value = typename Route::Value;

    /// Panics with P001 or P005 if the place does not exist.
    explicit Reference(PlaceOf<Route> place) : place_(std::move(place)), last_(&look_up()) {}

    /// Returns the value. Panics with P001 if a map or deque on the path no longer has the element.
    Value& operator*()
    {
        Value const* const found = place_.find();
        if (!Route::is_pinnable || (found != nullptr && found != last_)) {
            last_ = &look_up();
        }
        return *last_;
    }
    Value* operator->() { return &**this; }

private:
    Value& look_up() { return Route::is_pinnable ? place_.change(pins_) : place_.change(); }

    PlaceOf<Route> place_;
    typename PlaceOf<Route>::Pins pins_;
    Value* last_;
};

} // namespace janus

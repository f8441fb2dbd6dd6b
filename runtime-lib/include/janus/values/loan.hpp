#pragma once
// References to a part of a collection that other code may change or copy meanwhile (decision 102).
// Generated code uses these only where the compiler cannot show that a plain C++ reference is safe.
// They belong to the actor whose variable they refer to.

#include <exception>
#include <type_traits>
#include <utility>

#include <janus/option.hpp>
#include <janus/values/identical.hpp>
#include <janus/values/panic.hpp>
#include <janus/values/place.hpp>

namespace janus {

namespace detail {

/// Ends a loan whose value has been apart from its place since it was equal to `base`. Whichever
/// side has changed wins; if both have, it panics with P007. A place that no longer exists was
/// removed together with what is written to it.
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

/// Ends a loan that an exception has cut short, so that what was written until then stays.
template <class AnyLoan> void end_quietly(AnyLoan& loan) noexcept
{
    try {
        loan.end();
    } catch (...) { // The exception that is under way says more.
    }
}

} // namespace detail

/// Lends a copy of the value at a place to one call, and writes it back afterwards.
template <class Route> class CopiedLoan {
public:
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
/// do not share the element meanwhile. If the list moves to other storage, the element stays behind
/// and the loan continues like a `CopiedLoan`.
template <class Route> class Loan {
public:
    static_assert(Route::is_pinnable);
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

    /// Writes the element back if the list has moved. Panics with P007 if both the element that
    /// stayed behind and the one in the list have changed since.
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
    std::exception_ptr failure_; // of copying the element into `base_`
};

/// Janus's `let name = &mut place`: the place is looked up at each use. An element that its list
/// has lost stays available as it was last seen.
template <class Route> class Reference {
public:
    using Value = typename Route::Value;

    /// Panics with P001 or P005 if the place does not exist.
    explicit Reference(PlaceOf<Route> place) : place_(std::move(place)), last_(&look_up()) {}

    /// Panics with P001 if the way leads through a map or deque that has lost the element.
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

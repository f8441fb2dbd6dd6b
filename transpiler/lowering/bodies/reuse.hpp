//! Lowers the operations that have a form which avoids building a new collection.
#pragma once

#include "lowering/bodies/part.hpp"
#include "ownership/in_place.hpp"

namespace janus::lowering {

class Reuse : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Lowers `place = place ++ tail` to an append.
    void append(ownership::Append const& parts);
    /// Lowers `list ++ [element]` without the second list.
    std::optional<cpp::Expr> appended(semantics::Binary& joined);
    /// Lowers `map[key] = (map.get(key) ?? start) + number` with one lookup.
    std::optional<cpp::Expr> accumulated(std::optional<ownership::EntryAccess> const& write);

    /// Notes that only the first element of `list` is used, before `list` is lowered.
    void needs_only_first(semantics::Expr const& list) { only_first_.insert(&list); }
    /// Looks at a call of a library method before its operands are lowered.
    void prepare(semantics::Call const& call);
    /// Returns whether the closure gets the value in a map, which it must not lose by a panic.
    bool borrows_entry(semantics::Function const& closure) const
    {
        return borrowing_.contains(&closure);
    }
    /// Returns the call of the library method `name`, or of a cheaper one with the same effect.
    cpp::Expr method(semantics::Call const& call, cpp::Expr receiver, std::string const& name,
                     std::vector<cpp::Expr> arguments) const;

private:
    std::set<semantics::Expr const*> only_first_;
    std::set<semantics::Function const*> borrowing_;
};

} // namespace janus::lowering

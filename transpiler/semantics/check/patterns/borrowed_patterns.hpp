//! Checks patterns that are matched against `&mut place`. Each use of a name from such a pattern
//! becomes the place that the name stands for, such as `orders[id].<Open>.total`. The later passes
//! therefore see an ordinary access, and no reference exists that could dangle or bypass a commit.
#pragma once

#include "semantics/check/body/part.hpp"

#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace janus::semantics {

class BorrowedPatterns : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Checks `&mut place`, or a tuple with such elements, and appends the statements that evaluate
    /// its indexes to `before`. Returns null, and checks nothing, for any other expression.
    Expr* subject(ast::Expr const* written, std::vector<Stmt*>& before);
    /// Does the same for the checked operand of `&mut`. Reports one that cannot be changed.
    Expr* borrow(Expr* place, std::vector<Stmt*>& before);
    /// Makes the names in the pattern stand for the borrowed parts of the subject, and removes them
    /// from the pattern. Names for other parts remain copies.
    void bind(Pattern*& pattern, Expr& subject);
    /// Returns a new node for the place that the name stands for, or null for any other local.
    Expr* place_of(Local const& name, Span span);
    /// Returns a new node for a place whose indexes have been evaluated.
    Expr* repeated(Expr const& place, Span span);
    /// Returns the place of an element of a collection.
    Expr* element(Expr& collection, Expr* index, TypeRef type);
    /// Reports a change of a name that is a copy although its subject is borrowed. Returns whether
    /// it has done so.
    bool refuse_copy(Local const& name, Span change);
    /// Returns a block that runs `before` and then `value`, or just `value` if `before` is empty.
    Expr* after(std::vector<Stmt*> const& before, Expr* value);

private:
    void evaluate_indexes(Expr& place, std::vector<Stmt*>& before);
    void refer(Pattern*& pattern, Expr& place);
    void refer(Local& name, Expr& place);
    void refer_to_field(Pattern*& pattern, Expr& whole, Field const& field, Case const* case_);
    void refer_to_elements(ListPattern& pattern, Expr& place);
    template <class T> T* copy_of(Expr const& original, Span span);

    std::unordered_map<Local const*, Expr const*> places_;
    std::unordered_set<Local const*> copies_;
};

} // namespace janus::semantics

//! Turns the operators and loops on a `Table` into calls of its methods, and explains what a table
//! lacks. analyse/grains/table_uses.cpp checks where a table may appear.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

struct CallArguments;

class StoredTables : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Checks `table[key]`, which panics if there is no such entry.
    Expr* entry(Expr* table, ast::Expr const* key, Span span);
    /// Checks `table[key] = value`. Returns null if `target` is not an entry of a table.
    Expr* assignment(Expr& target, ast::Assign const& syntax);
    /// Reports and returns true if the target is in a copy of a table's entry.
    bool refuse_change(Expr const& target);
    /// Keeps a table's `remove` from reading the entry. The program must not use `value`.
    void drop_result(Expr& value);
    /// Returns what a `for` loop iterates over: the cursor of a table, or else `source` itself.
    Expr* loop_source(Expr* source, ast::For const& syntax);
    /// Reports and returns true if a call of a table's method lacks its `limit`.
    bool lacks_limit(Function const& method, CallArguments const& arguments);
    /// Reports a member that a table does not have, and returns an error node.
    Expr* no_member(Expr const& table, ast::Name name);

private:
    void infer_old_map(IntrinsicCall const& old, ast::For const& syntax);
};

} // namespace janus::semantics

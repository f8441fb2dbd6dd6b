//! Hashes what a node or a pattern does by itself, without its operands. Fields, cases and grains
//! count by their stored names, and the names of other types matter only where code depends on
//! them.
#pragma once

#include <vector>

#include "semantics/program/program.hpp"
#include "semantics/workflow/digest.hpp"

namespace janus::semantics::workflow {

/// Returns the stored name of a field or a case.
template <class Member> std::string_view stored_name_of(Member const& member)
{
    return member.stored_as.empty() ? member.name : member.stored_as;
}

/// The label of a call says nothing about the Janus code that it runs.
Digest label_of(Expr const& node);

/// Returns the label of the zero value of a type, apart from the defaults of its fields.
Digest label_of_zero(TypeRef type);

/// Returns the label of the conversion of an error to another type of error.
Digest label_of_widening(TypeRef from, TypeRef to);

/// Appends the literals of the pattern to `values`, and the locals that it binds to `locals`.
Digest label_of(Pattern const* pattern, std::vector<Expr*>& values, std::vector<Local*>& locals);

/// Returns whether the node is `0`, `false`, `null`, or an empty string or collection.
bool is_zero_literal(Expr const& node);

/// Returns the fields for which a node that constructs a struct or a case has operands, in the
/// order of the operands. Returns nothing for any other node.
std::vector<Field const*> constructed_fields(Expr const& node);

} // namespace janus::semantics::workflow

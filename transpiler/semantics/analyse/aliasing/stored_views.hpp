//! Keeps views from writing into memory that another value or thread shares (decision 102).
//!
//! A list knows its own views, and a copy of a viewed list shares nothing. A collection around that
//! list does not know them, and neither does the commit of a grain. A view of such a list must
//! therefore end with the function that makes it, and the collection must not be shared meanwhile.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics {

/// Reports the views that break this rule (S3011), unless lowering can make them safe. For those it
/// sets `Expr::is_viewed_as_copy` or `Local::is_disturbed`. Needs `find_indirect_accesses` to have
/// run.
void check_stored_views(Program& program, Owner owner, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics

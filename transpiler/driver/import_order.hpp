//! Checks that involve all modules of a program.
#pragma once

#include "diagnostics/diagnostics.hpp"

namespace janus::driver {

struct Loaded;

/// Reports S4003 for each import that closes a cycle, and marks that import as unresolved.
void report_import_cycles(Loaded& loaded, diagnostics::Diagnostics& diagnostics);

/// Reports S0008 for modules whose paths differ only in characters that C++ names cannot have.
void report_shared_namespaces(Loaded const& loaded, diagnostics::Diagnostics& diagnostics);

/// Returns a key that is equal for two module paths exactly if their C++ namespaces are equal.
std::string namespace_key(std::string_view path);

} // namespace janus::driver

//! Finds the headers that a module's header needs. An import that is not part of a cycle is simply
//! included. For modules that import each other, a header forward-declares the types that it only
//! refers to, and includes the headers of the types that it holds by value. If headers would still
//! include each other, the first of them defines the types of all.
#pragma once

#include "lowering/cpp_unit.hpp"
#include "lowering/spelling/entity_names.hpp"
#include "semantics/program/program.hpp"

#include <string>
#include <vector>

namespace janus::lowering {

struct ForeignNeeds {
    std::vector<std::string> header_includes; // module paths, in the order of the imports
    std::vector<std::string> source_includes; // all modules that the imports reach
    std::vector<std::string> late_includes; // between the declarations and the bodies of templates
    bool is_included_by_first = false;      // is in the `late_includes` of `together.front()`
    std::vector<std::string> declarations;  // "namespace chat { struct ChatMsg; }"
    /// The modules whose types share one header, in program order. Usually this is a single module.
    std::vector<semantics::Module const*> together;
};

ForeignNeeds foreign_needs(semantics::Program const& program, semantics::Module const& module,
                           EntityNames const& names);

} // namespace janus::lowering

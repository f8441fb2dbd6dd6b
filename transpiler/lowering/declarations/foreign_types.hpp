//! The headers that a module's header needs. An import without a way back is simply included;
//! sibling modules may use each other, so of those a header declares the types it only refers to
//! and includes only what it holds by value. Where headers would include each other for that, the
//! first of them has the types of all. Pure.
#pragma once

#include "lowering/cpp_unit.hpp"
#include "lowering/spelling/entity_names.hpp"
#include "semantics/program/program.hpp"

#include <string>
#include <vector>

namespace janus::lowering {

struct ForeignNeeds {
    std::vector<std::string> header_includes; // module paths, in the order of the imports
    std::vector<std::string> source_includes; // everything that can be reached
    std::vector<std::string> late_includes; // between the declarations and the bodies of templates
    bool is_included_by_first = false; // the first header of `together` may include this one late
    std::vector<std::string> declarations; // "namespace chat { struct ChatMsg; }"
    /// The modules whose types stand in one header, in the order of the program; mostly one.
    std::vector<semantics::Module const*> together;
};

ForeignNeeds foreign_needs(semantics::Program const& program, semantics::Module const& module,
                           EntityNames const& names);

} // namespace janus::lowering

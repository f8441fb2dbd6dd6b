//! Orders types for C++. Each type comes after the types that it holds by value, and after forward
//! declarations of the types that it only refers to.
#pragma once

#include "semantics/program/program.hpp"

#include <vector>

namespace janus::lowering {

struct OrderedType {
    semantics::Declaration const* declaration = nullptr;
    semantics::Module const* module = nullptr; // the module that declares the type
    bool forward = false;
    /// At this position, a type that is needed to compare the fields is still incomplete.
    bool defers_equality = false;
};

std::vector<OrderedType> ordered_types(std::vector<semantics::Module const*> const& modules);

} // namespace janus::lowering

//! The input of the suspension analysis: every unit of code, with the sites in it that wait or call
//! a function. One walk collects them, and suspension.cpp computes the fixed point. Not thread-safe
//! for one program.
#pragma once

#include "semantics/analyse/effects/suspension.hpp"
#include "semantics/program/program.hpp"

#include <deque>
#include <string>
#include <vector>

namespace janus::semantics {

/// A place where code may suspend: an operation that always waits, a call, or a loop.
struct WaitSite {
    Span span;
    std::string what;           // describes the site in a message, for example "`ask`"
    Function* callee = nullptr; // the function that is called; null unless the site is a call
    bool* may_yield = nullptr;  // receives whether the loop yields; null unless the site is a loop
};

/// Code that suspends as a whole or not at all.
struct WaitUnit {
    Function* function = nullptr; // the function whose body this is, or null
    bool* suspends = nullptr;     // receives the result; null if the code must not wait
    std::string place;            // describes code that must not wait, for example "a guard"
    std::string help;
    bool may_yield = false; // whether its loops may end the turn
    std::vector<WaitSite> sites;
    WaitSite const* cause = nullptr;
};

/// A function used as a value.
struct FunctionValue {
    Expr** slot = nullptr; // a `Closure`, a `FunctionRef`, or the `LocalRef` of a nested function
    Function* function = nullptr;
    Function const* passed_to = nullptr; // the function that receives it as an argument, or null
    Expr** conversion = nullptr;         // the `plain_function` conversion around it, or null
    Local* owner = nullptr;              // the local that holds it, if it is a nested function
    bool called = false;                 // whether it is called immediately
};

/// A call of a function that has parameters of a plain function type.
struct HigherOrderCall {
    Call* call = nullptr;
    Module* user = nullptr; // the module that contains the call
};

struct WaitSites {
    std::deque<WaitUnit> units;
    std::vector<FunctionValue> values;
    std::vector<HigherOrderCall> higher_order_calls;
    /// The callees in calls of nested functions. Their types change if the function suspends.
    std::vector<LocalRef*> nested_calls;
};

/// Walks the program. Also sets `in_loop` of sends. Reports nothing.
WaitSites collect_wait_sites(Program& program);

} // namespace janus::semantics

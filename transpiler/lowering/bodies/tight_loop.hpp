//! Optimises loops whose iterations only compute, in constant time.
#pragma once

#include "lowering/bodies/part.hpp"
#include "lowering/values/computation.hpp"

namespace janus::lowering {

/// A list, or a row of a list, whose elements are looked up once before a loop.
struct HoistedList {
    std::string name;
    cpp::Expr list;
    std::optional<cpp::Expr> row;
    /// The indices that are checked before the loop. An empty entry stands for the loop's
    /// variable.
    std::vector<std::optional<cpp::Expr>> indices;
};

/// A number that a loop changes in a copy, which is written back after the loop.
struct PromotedNumber {
    std::string type;
    std::string name; // of the copy
    cpp::Expr variable;
};

/// The optimisations of one loop. All members are empty for an ordinary loop.
struct TightLoop {
    std::string strips; // the `janus::Strips` variable; empty if the loop is not strip-mined
    std::vector<HoistedList> lists;
    std::vector<PromotedNumber> numbers;
    std::optional<cpp::Expr> positions; // the values of the loop's variable, if it counts
    std::string in_bounds;    // the parameter that says that all checked indices are in bounds
    bool is_outlined = false; // the loop runs in a function outside of the coroutine
    std::vector<std::string> constants; // the numbers that this function captures by value
    std::map<semantics::Local const*, cpp::Expr> copied; // with their spelling outside of the loop
};

class TightLoops : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns whether the loop yields once per strip instead of once per iteration.
    bool is_strip_mined(semantics::Stmt& loop) const;
    /// Chooses the optimisations for a loop. Call it after lowering the loop's operand and before
    /// lowering its body, and pass the result to `add_loop`.
    TightLoop open_loop(semantics::Stmt& loop, std::optional<cpp::Expr> positions = {});
    /// Returns the call of `access`, "at" or "own", for an element of a hoisted list.
    cpp::Expr hoisted_element(semantics::Index const& element, std::string access, cpp::Expr at);
    /// Adds the loop with its optimisations, and closes the scope that `open_loop` opened.
    void add_loop(cpp::Stmt made, TightLoop tight);

private:
    /// Returns the lists whose elements can be looked up before the loop, and records their
    /// accesses.
    std::vector<HoistedList> hoist(Computation const& iteration, bool also_to_read);
    /// Copies the numbers that only this function can reach, so that the C++ compiler knows that no
    /// write to an element changes them. Changed copies are written back after each strip (scalar
    /// promotion), unless the loop panics.
    void keep_in_registers(semantics::Expr& part, Computation const& iteration, TightLoop& tight);
    /// Selects the indices to check before the loop: the loop's variable and those that never
    /// change.
    void prove_bounds(semantics::For& loop, Computation const& iteration, TightLoop& tight);
    cpp::Stmt run_strip(cpp::Stmt loop, TightLoop const& tight);
    Stmts with_hoisted_lists(cpp::Stmt loop, TightLoop const& tight);
};

} // namespace janus::lowering

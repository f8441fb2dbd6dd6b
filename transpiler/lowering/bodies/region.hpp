//! Lowers the blocks that have work to do at their end: nurseries, `errdefer`, and a `defer` that
//! waits.
#pragma once

#include "lowering/bodies/part.hpp"

namespace janus::lowering {

class Regions : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns from the function, through the ends of the enclosing regions.
    void leave();
    void leave(cpp::Expr value);
    /// Lowers a `break` or `continue` that leaves the innermost region. Returns false for other
    /// jumps.
    bool leave_loop(semantics::Jump const& jump);
    /// Returns whether the statement is a `defer` that a C++ destructor cannot run, because it
    /// waits or runs only after an error.
    bool needs_region(semantics::Stmt const& statement) const;
    void deferred_region(semantics::Defer& deferred, std::span<semantics::Stmt* const> rest,
                         semantics::Expr* last, source::Span around, Target const& target);
    void nursery(semantics::Expr& expression, Target const& target);
    /// Starts a task, whose closure receives everything by value.
    cpp::Expr spawn_task(semantics::Expr& expression);

private:
    struct Region {
        std::string leaving;   // the `janus::ScopeExit` variable that records how the block is left
        std::string label;     // at the end of the block; empty until a jump needs it
        std::size_t loops = 0; // the number of loops around the block
        bool returns = false;  // the block contains a `return`
        std::vector<semantics::Jump> jumps; // the exits with the numbers 2, 3, …
    };

    void record_exit(Region& region, cpp::Expr exit_number);
    void go_to_end(Region& region);
    /// Declares the variable that records how the following block is left.
    void open_region();
    Stmts deferred_work(semantics::Expr& code, Region const& left);
    Region close_region(Stmts inside);
    /// Continues with the exit that the block recorded. `ends` says that the block never falls
    /// through.
    void dispatch_exits(Region const& region, bool ends);
    void finish_nursery(semantics::NurseryBlock& made, std::string const& outcome,
                        Target const& target);

    std::vector<Region> regions_; // the innermost is last
};

} // namespace janus::lowering

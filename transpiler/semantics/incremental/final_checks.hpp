//! The checks that follow inference. They only read the program, so they can be repeated for any
//! declaration whose code has been checked again. Each keeps its diagnostics until then.
//!
//! There are three levels. Most checks look at one declaration. The instances of generic code are
//! checked for each module. A few checks connect distant code, and always run for the whole
//! program; they work on short lists that the first level has collected.
#pragma once

#include "semantics/analyse/grains/atomic_turns.hpp"
#include "semantics/analyse/metric_calls.hpp"
#include "semantics/declare/declarations.hpp"
#include "semantics/generics/instances.hpp"
#include "semantics/incremental/inference.hpp"

#include <functional>

namespace janus::semantics {

/// Says whether a diagnostic can be trusted in a body from which statements have been removed.
enum class Reliability : std::uint8_t { always, unless_broken };
using DiagnosticReader = std::function<void(std::vector<Diagnostic> const&, Reliability)>;

class FinalChecks {
public:
    /// Checks the whole program. If `inference` is null, it runs only the checks that do not need
    /// its results.
    FinalChecks(Environment& environment, Declarations const& declarations,
                EffectInference const* inference);

    /// Repeats the checks that these bodies can affect. Returns false if their generic code grows
    /// without end, which only a check of the whole program reports.
    [[nodiscard]] bool run_again(std::span<CheckedBody* const> bodies);

    void read_diagnostics(DiagnosticReader const& read) const;

private:
    struct OwnerResults {
        Owner owner;
        std::vector<CheckedBody const*> bodies = {};
        Declared<Actor, ast::Actor> actor = {};
        std::size_t requirements_hash = 0;
        std::size_t generic_requirements_hash = 0;
        std::vector<Diagnostic> type_problems = {};
        std::vector<Diagnostic> flow_problems = {};
        AtomicCalls atomic_calls = {};
        std::vector<Expr*> tasks = {};
        std::vector<MetricName> metrics = {};
        Changes global_changes = {};
        /// `flow_problems` depends on results that any body can change.
        bool depends_on_program = false;
    };
    struct ModuleResults {
        std::vector<Entity const*> definitions;
        Instances instances;
        std::vector<Diagnostic> problems;
        bool is_outdated = true;
    };

    std::vector<OwnerResults*> add_new_owners();
    void check(std::vector<OwnerResults*> const& owners, bool is_first);
    [[nodiscard]] std::vector<DroppedValue> dropped_by(OwnerResults const& results) const;
    void check_types_of(OwnerResults& results);
    void note_requirements(OwnerResults& results, Definition definition);
    void check_flow_of(OwnerResults& results);
    void gather_type_arguments();
    void check_program();

    Environment& environment_;
    EffectInference const* inference_;
    std::deque<OwnerResults> owners_;
    std::unordered_map<Entity const*, OwnerResults*> by_entity_;
    std::size_t function_count_ = 0; // the functions of the program that `owners_` has seen
    Definitions definitions_;
    std::deque<ModuleResults> modules_;
    std::unordered_map<Module const*, ModuleResults*> by_module_;
    std::vector<Diagnostic> program_problems_;
};

} // namespace janus::semantics

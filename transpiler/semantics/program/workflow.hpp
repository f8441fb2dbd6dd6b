//! Describes the steps of a workflow for the runtime and for `janusc schema diff`. Steps and
//! variables appear under their stored names. Plain values.
#pragma once

#include "semantics/program/type.hpp"
#include "source/span.hpp"

#include <cctype>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace janus::semantics {

struct Case;

using StoredNames = std::vector<std::string>;

/// The stored variables that are in scope at one place. Each is in exactly one of the lists.
struct WorkflowVariables {
    StoredNames needs = {};    ///< An instance cannot continue without these.
    StoredNames optional = {}; ///< These options are null if an instance has never set them.
    StoredNames optional_in_loop = {}; ///< Like `optional`, but declared repeatedly.
    StoredNames unused = {};           ///< No later code reads these.
};

/// A `defer` or an `errdefer` with steps. An instance registers it by the names of those steps.
struct WorkflowBlock {
    std::string name;
    StoredNames steps = {}; ///< Is empty if the block is retired.
    StoredNames retired_steps = {};
    WorkflowVariables variables = {};
    StoredNames exits = {}; ///< The ways in which the block around a `defer` can be left.
};

struct WorkflowStep {
    struct PendingBlock {
        std::string name;
        std::uint64_t hash = 0;
    };

    std::string name;
    std::string shown_name; ///< The name in the source, which `@was` lets differ from `name`.
    std::string_view kind;  ///< The function of `step`.
    TypeRef type = nullptr; ///< The result.
    bool is_retired = false;
    bool is_deferred = false;
    WorkflowVariables variables = {};
    StoredNames next = {}; ///< The steps that can follow directly.

    // workflow/code_hashes.hpp defines the hashes and the parts of the code that they cover.
    std::uint64_t before_hash = 0;
    std::uint64_t step_hash = 0;
    std::uint64_t after_hash = 0;
    std::vector<PendingBlock> pending = {}; ///< In the order of their registration.
    /// These have a flag for each entry of `WorkflowSteps::sources`.
    std::vector<bool> is_before = {}, is_in_step = {}, is_after = {};
    std::set<std::string_view> fields = {}; ///< The fields that the step or later code uses.
};

/// A state of the machine that has an arm in `janus_resume`.
struct WorkflowPosition {
    Case const* name = nullptr;
    bool begins_segment = false; ///< `janus::workflow_position` can return it.
    bool may_yield = false;      ///< It begins a loop that can repeat without a step.
};

struct WorkflowSteps {
    std::vector<WorkflowStep> steps = {};
    std::vector<WorkflowBlock> deferred = {};
    std::uint64_t hash = 0;                              ///< Covers all of `on_run`.
    std::vector<std::vector<source::Span>> sources = {}; ///< The source of each piece of code.
    /// The fields that each case of a message, `on_reminder` and `on_returned` may change.
    std::map<std::string_view, std::set<std::string_view>> handlers = {};
    Variants const* positions = nullptr;       ///< The enum over which `janus_resume` switches.
    std::vector<WorkflowPosition> states = {}; ///< In the order of the arms.
};

/// Turns the name of a step or of a stored variable into an identifier, such as `cooling_off`.
inline std::string identifier_of(std::string_view name)
{
    std::string made;
    for (char const c : name) {
        if (std::isalnum(static_cast<unsigned char>(c)) != 0) {
            made += c;
        } else if (!made.empty() && made.back() != '_') {
            made += '_';
        }
    }
    return made.empty() || made[0] <= '9' ? "step_" + made : made;
}

} // namespace janus::semantics

#pragma once
// The table in which generated code describes the steps of a workflow. The runtime uses it to
// decide whether an instance that another version has stored can continue, and to clear the
// variables that have left their scope. Variables and steps appear under their stored names.

#include <cstdint>
#include <initializer_list>
#include <string_view>

namespace janus {

/// Names the function of `step`. The values are stored, and `start` precedes the first step.
enum class StepKind : std::uint8_t { start, run, ask, sleep, until, join };

/// A list of names in a `WorkflowTable`.
using StoredNames = std::initializer_list<std::string_view>;

/// Describes a step. Each stored variable in its scope is in exactly one of the four lists.
struct WorkflowStep {
    /// Hashes of the code around the step; see docs/internals/workflow-pass.md.
    struct Hashes {
        std::uint64_t before = 0;
        std::uint64_t step = 0;
        std::uint64_t after = 0;
    };
    /// A deferred block that is in scope, with the hash of the code after the step and that block.
    struct PendingBlock {
        std::string_view name;
        std::uint64_t hash = 0;
    };

    std::string_view name;     ///< The name in the source.
    StepKind kind = {};        ///< The function of `step`.
    std::string_view was = {}; ///< The name from `@was`, or empty.
    bool is_deferred = false;  ///< The step is in deferred code, and is never cancelled.
    Hashes hashes = {};
    StoredNames needs = {};    ///< An instance that lacks one of these variables is `Stuck`.
    StoredNames optional = {}; ///< These are null if the instance has never set them.
    /// These are like `optional`, but their values may be from an earlier iteration of a loop.
    StoredNames optional_in_loop = {};
    StoredNames unused = {};                          ///< No later code reads these.
    std::initializer_list<PendingBlock> pending = {}; ///< In the order of their registration.

    /// Returns the name by which instances know the step.
    constexpr std::string_view stored_name() const { return was.empty() ? name : was; }
    /// Returns whether a retry evaluates the arguments of the step again.
    constexpr bool can_restart() const
    {
        return kind == StepKind::run || (is_deferred && kind != StepKind::sleep);
    }
};

/// Describes a `defer` or an `errdefer` with steps. An instance registers it by the names of all
/// its steps, so that another version can add and remove some.
struct DeferredBlock {
    StoredNames steps = {};         ///< Is empty if the block is retired.
    StoredNames retired_steps = {}; ///< Only an earlier version registers these.
    StoredNames needs = {};         ///< This and the next two are as in `WorkflowStep`.
    StoredNames optional = {};
    StoredNames optional_in_loop = {};
};

/// Describes one version of `on_run`. It must be a static object.
struct WorkflowTable {
    std::uint64_t hash = 0; ///< Covers all of its code.
    std::initializer_list<WorkflowStep> steps = {};
    std::initializer_list<DeferredBlock> deferred = {};
};

} // namespace janus

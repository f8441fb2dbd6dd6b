//! Describes the steps of a workflow for its schema. Plain values.
#pragma once

#include <cctype>
#include <string>
#include <vector>

#include "semantics/program/type.hpp"

namespace janus::semantics {

/// A place at which an instance that another version has stored can continue. It is a step, or the
/// beginning of a deferred block. Variables appear under their stored names.
struct WorkflowPlace {
    using Names = std::vector<std::string>;

    std::string name;
    std::string kind;       ///< The function of `step`, or "defer" or "errdefer".
    TypeRef type = nullptr; ///< The result of a step.
    bool is_retired = false;
    Names has = {};      ///< The variables and the marks of deferred blocks that are in scope.
    Names needs = {};    ///< The variables without which an instance cannot continue.
    Names optional = {}; ///< The options that are null if an instance lacks them.
    Names next = {};     ///< The steps that can follow directly.
    Names forward = {};  ///< The part of `next` that needs no further iteration of a loop.
    Names marks = {};    ///< The entries of `defined` that register a deferred block.
    Names exits = {};    ///< The ways in which the block around a `defer` can be left.
    /// The loops around a step, the outermost first. Each entry is `while` or `for.VARIABLE`, a
    /// space, and the first step in the loop.
    Names loops = {};
    /// The condition or the iterable of each of these loops. It is empty unless there are several.
    Names headers = {};
    /// The texts in `Workflow::changes`, once for each of these loops that has such a statement. It
    /// is empty unless there are several loops.
    Names repeats = {};
    /// The positions in `Workflow::changes` that can follow a step before any of `forward`.
    std::vector<std::size_t> changes = {};
};

struct WorkflowSteps {
    std::vector<WorkflowPlace> steps = {};
    std::vector<WorkflowPlace> deferred = {};
    /// The statements between steps that change or send something, such as "message `Debit`".
    std::vector<std::string> changes = {};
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

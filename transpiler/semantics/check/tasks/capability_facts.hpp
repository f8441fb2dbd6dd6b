//! What is known about a context at compile time: the capabilities that it certainly has, and an
//! upper bound on those that it may have. Nothing here reports diagnostics.
#pragma once

#include "semantics/program/program.hpp"

#include <functional>
#include <optional>
#include <set>
#include <string_view>

namespace janus::semantics {

enum class Truth : std::uint8_t { no, unknown, yes };

struct CapabilityFacts {
    bool everything = false;
    std::set<std::string_view> has;
    std::optional<std::set<std::string_view>> at_most; // unset if no upper bound is known

    Truth knows(std::string_view capability) const;
    /// Returns the facts about the context that `only(capabilities)` derives from this one.
    CapabilityFacts limited_to(std::set<std::string_view> const& capabilities) const;
};

/// Returns the names in `ctx.has(.a, .b)`, or nothing if an argument is not such a name.
std::optional<std::set<std::string_view>> capability_names(ast::List<ast::Argument> arguments);

/// Calls `has` for every capability that must be present if `condition` evaluates to `holds`.
void for_each_proof(ast::Expr const* condition, bool holds,
                    std::function<void(ast::Name, std::string_view)> const& has);

/// Evaluates a condition on the context called `name` in three-valued logic.
Truth evaluate(ast::Expr const* condition, std::string_view name, CapabilityFacts const& facts);

} // namespace janus::semantics

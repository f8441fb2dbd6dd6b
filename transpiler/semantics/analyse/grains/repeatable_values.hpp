//! Finds out whether a field of a grain gets the same initial value in every activation.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::semantics {

/// An operation that may give another result at another time or on another node.
struct Variation {
    Span span;
    std::string_view reason; ///< Completes "the initial value …", such as "is random".
};

/// Returns why the initial value of the field may differ between two activations with the same key,
/// or nothing if it cannot. Without `initial`, the field defaults in its zero value count.
std::optional<Variation> find_variation(Program const& program, Actor const& grain,
                                        Field const& field);

/// Returns whether the field certainly gets the same initial value in every activation.
inline bool has_repeatable_initial_value(Program const& program, Actor const& grain,
                                         Field const& field)
{
    return !find_variation(program, grain, field);
}

/// Returns whether the default of a field of a struct or a case may vary in that way.
bool default_may_vary(Program const& program, Field const& field);

} // namespace janus::semantics

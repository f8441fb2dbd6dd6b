//! Reads the annotations of actors, grains and their members, such as `@mailbox(…)`, `@transient`
//! and `@requires(…)`. Reports unknown annotations and invalid arguments.
#pragma once

#include "semantics/environment/environment.hpp"

#include <optional>
#include <vector>

namespace janus::semantics {

/// Reads the annotations in front of `actor` or `grain` into `Actor::options`.
void read_actor_annotations(Environment& environment, Actor& actor,
                            ast::List<ast::Annotation> annotations);

/// The annotations that decide how a state field is stored.
struct FieldAnnotations {
    MemoryTag tag = MemoryTag::none;
    bool persists = false; // `@persist` stores the field whatever the actor's default is
};

/// Reads the annotations of a state field whose type has the tag `written`, and reports those that
/// contradict that tag or each other.
FieldAnnotations read_field_annotations(Environment& environment,
                                        ast::List<ast::Annotation> annotations, MemoryTag written);

/// Returns the names of the capabilities in `@requires(cap: [.a, .b])`.
std::vector<std::string_view> read_capabilities(Environment& environment,
                                                ast::Annotation const& annotation);
/// Returns the capabilities of the actor's `@requires` that its node must offer.
std::vector<std::string_view> node_capabilities(Actor const& actor);
/// Reports W0011 if the name is one edit away from a software capability.
void warn_of_misspelt_capability(Environment& environment, std::string_view name, Span span);

/// Returns the limit of `@reductions(500)` or `@reductions(limit: 500)`, or nothing after an error.
std::optional<std::int64_t> read_reductions(Environment& environment,
                                            ast::Annotation const& annotation);

/// Returns the type in an arm's `@resume(ErrorType)`, or null after an error.
TypeRef read_resumed_error(Environment& environment, ModuleScope& scope,
                           ast::Annotation const& annotation);

/// Reports an annotation that is not valid here, and suggests the nearest of the `known` ones.
void unknown_annotation(Environment& environment, ast::Annotation const& annotation,
                        std::vector<std::string_view> const& known);

} // namespace janus::semantics

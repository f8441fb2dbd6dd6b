//! Profiles, which restrict the parts of the language that a module may use.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Returns the name of the profile without its colon, for example "cluster".
std::string_view name_of(Profile profile);

/// Sets the profile of the scope, and reports the declarations that it does not allow. The command
/// line overrides the module's directive, and the default is `:cluster`.
void check_profile(Environment& environment, ModuleScope& scope, ast::Module const& module);

/// Reports S0100 unless the module's profile includes `wanted`. `feature` names the construct in
/// the message, for example "nursery blocks".
void need_profile(Environment& environment, ModuleScope const& scope, Profile wanted, Span span,
                  std::string_view feature);

/// Returns the message of S0100. A `feature` that ends in "s" is taken to be a plural.
std::string profile_message(std::string_view feature, Profile wanted, Profile current);

} // namespace janus::semantics

//! Records what an editor needs in the index of the current body. Every function does nothing
//! unless `AnalyzeOptions::index` is set, and none has an effect on the diagnostics. A later
//! reference replaces an earlier one for the same name, so the checker may record a guess.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Returns the index to record in, or null if nothing is recorded.
inline FileIndex* recording(Environment& environment)
{
    return environment.options.index ? &environment.body->found.index : nullptr;
}

/// Returns the declaration that a symbol stands for. For overloads, that is the first one.
[[nodiscard]] Target target_of(Symbol const& symbol);

/// Records that the name at `span` refers to `target`. See `Reference` for `owner`.
void record_name(Environment& environment, Span span, Target target, TypeRef owner = nullptr);
/// Records a reference to whatever `symbol` is. For overloads, it is the first one.
void record_symbol(Environment& environment, Span span, Symbol const& symbol);
/// Records the declaration of a type parameter.
void record_type_parameter(Environment& environment, Span span, TypeRef type);

/// Records that `name` follows a dot after `qualifier`, if that is a module, actor or supervisor.
void record_qualifier(Environment& environment, Span name, Symbol const& qualifier);
void record_qualifier(Environment& environment, Span name, ModuleScope const& module);
/// Records that `name` follows a dot after a value or a type. The first valid record counts.
void record_receiver(Environment& environment, Span name, MemberSite::Kind kind, TypeRef type);

/// Returns the record of the call at `span`, which is added if there is none. Returns null if
/// nothing is recorded. The pointer is valid until the next call.
CallSite* record_call(Environment& environment, Span span, ast::List<ast::Argument> arguments);
/// Records the cases that an arm of a `receive` names.
void record_arm(Environment& environment, Actor const& actor, Pattern const& pattern);

/// Returns the part of `span` that a name of this length has at its end, as in `a.b.name`.
inline Span name_at_end(Span span, std::string_view name)
{
    return {span.file, span.end - std::min(span.size(), static_cast<std::uint32_t>(name.size())),
            span.end};
}

} // namespace janus::semantics

// Makes the variants of higher-order functions whose arguments suspend.

#include "semantics/check/waiting_variants.hpp"

#include "semantics/check/definitions.hpp"
#include "semantics/declare/declarations.hpp"

namespace janus::semantics {

Function* WaitingVariants::find(Function& function, WaitingParameters waiting, Module* user)
{
    Function* original = &function;
    if (auto const origin = origins_.find(&function); origin != origins_.end()) {
        original = origin->second.function;
        for (std::size_t at = 0; at < waiting.size(); ++at) {
            waiting[at] = std::max(waiting[at], origin->second.waiting[at]);
        }
    }
    auto const [entry, fresh] = made_.try_emplace({original, waiting, user}, nullptr);
    if (fresh) {
        entry->second = make(*original, waiting, user);
    }
    return entry->second;
}

Function* WaitingVariants::make(Function& original, WaitingParameters const& waiting, Module* user)
{
    if (original.kind == FunctionKind::builtin) {
        return make_library_version(original, waiting);
    }
    auto const syntax = environment_.function_syntax.find(&original);
    bool const of_trait = original.owner && original.owner->kind == TypeKind::parameter;
    bool const written = syntax != environment_.function_syntax.end() && original.body;
    if (!written || of_trait || !user || original.is_broken) {
        return nullptr;
    }
    Function& made = copy(original, waiting);
    FunctionSyntax again = syntax->second;
    again.checked = again.checking = false;
    environment_.function_syntax[&made] = again;
    made.module = user;
    if (!check_silently(made)) {
        made.body = nullptr;
        return nullptr;
    }
    if (made.actor) {
        made.actor->functions.push_back(&made);
    } else {
        user->declarations.push_back({.kind = Declaration::Kind::function, .function = &made});
    }
    return &made;
}

/// Makes the variant of a `@waitable` library method, which returns a task if its callback does. A
/// lazy adapter has no such variant, because its callback runs after the call has returned.
Function* WaitingVariants::make_library_version(Function& original,
                                                WaitingParameters const& waiting)
{
    auto const syntax = environment_.function_syntax.find(&original);
    if (syntax == environment_.function_syntax.end() || is_iterator(original.result) ||
        !find_annotation(syntax->second.syntax->annotations, "waitable")) {
        return nullptr;
    }
    Function& made = copy(original, waiting);
    made.suspends = std::ranges::contains(waiting, Waiting::for_anything);
    made.reads_tables = std::ranges::contains(waiting, Waiting::for_tables);
    return &made;
}

Function& WaitingVariants::copy(Function& original, WaitingParameters const& waiting)
{
    Function& made = environment_.program.functions.emplace_back(original);
    made.variant_of = &original;
    made.suspends = original.async;
    made.declaration = {};
    made.defaults.assign(made.parameters.size(), nullptr); // the calls already contain the defaults
    for (std::size_t at = 0; at < made.parameters.size(); ++at) {
        Local& parameter = environment_.program.locals.emplace_back(*made.parameters[at]);
        if (waiting[at] != Waiting::never) {
            parameter.only_reads = waiting[at] == Waiting::for_tables;
            auto const parts = parameter.type->arguments;
            parameter.type = environment_.types.composite(
                TypeKind::function, {parts.begin(), parts.end()}, /*suspends=*/true);
        }
        made.parameters[at] = &parameter;
    }
    origins_[&made] = {&original, waiting};
    return made;
}

/// Checks the variant and returns whether it is valid. Its diagnostics are discarded, because they
/// are not errors in the function that the user wrote.
bool WaitingVariants::check_silently(Function& made)
{
    made.body = nullptr;
    check_function(environment_, made);
    BodyFindings& found = body_of(environment_, made)->found;
    bool const is_valid = std::ranges::count(found.problems, diagnostics::Severity::error,
                                             &Diagnostic::severity) == 0;
    found.problems.clear();
    found.index = {};
    if (!is_valid) {
        found.dropped.clear();
    }
    return is_valid;
}

} // namespace janus::semantics

#include "semantics/analyze.hpp"

#include "semantics/analyse/atomic_turns.hpp"
#include "semantics/analyse/backfilled_fields.hpp"
#include "semantics/analyse/c_functions.hpp"
#include "semantics/analyse/captures.hpp"
#include "semantics/analyse/dropped_values.hpp"
#include "semantics/analyse/exclusivity.hpp"
#include "semantics/analyse/function_accesses.hpp"
#include "semantics/analyse/growing_types.hpp"
#include "semantics/analyse/imported_methods.hpp"
#include "semantics/analyse/logged_secrets.hpp"
#include "semantics/analyse/lost_updates.hpp"
#include "semantics/analyse/lost_writes.hpp"
#include "semantics/analyse/missing_hooks.hpp"
#include "semantics/analyse/outside_actors.hpp"
#include "semantics/analyse/posted_messages.hpp"
#include "semantics/analyse/recursive_types.hpp"
#include "semantics/analyse/sent_values.hpp"
#include "semantics/analyse/shared_variables.hpp"
#include "semantics/analyse/stored_objects.hpp"
#include "semantics/analyse/suspension.hpp"
#include "semantics/analyse/task_sharing.hpp"
#include "semantics/analyse/unchanged_state.hpp"
#include "semantics/analyse/unread_results.hpp"
#include "semantics/check/actors/actors.hpp"
#include "semantics/check/body/body_checker.hpp"
#include "semantics/check/default_values.hpp"
#include "semantics/check/functions.hpp"
#include "semantics/check/globals.hpp"
#include "semantics/check/receivers.hpp"
#include "semantics/check/script_globals.hpp"
#include "semantics/check/settings_uses.hpp"
#include "semantics/check/supervisors.hpp"
#include "semantics/check/waiting_variants.hpp"
#include "semantics/declare/annotation_places.hpp"
#include "semantics/declare/columns.hpp"
#include "semantics/declare/declarations.hpp"
#include "semantics/declare/settings.hpp"
#include "semantics/environment/library.hpp"
#include "semantics/environment/profile.hpp"
#include "semantics/generics/changing_calls.hpp"
#include "semantics/generics/instances.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace janus::semantics {

namespace {

class Analysis {
public:
    Analysis(std::vector<ModuleInput> const& inputs, AnalyzeOptions const& options,
             diagnostics::Diagnostics& diagnostics)
        : inputs_(inputs), program_(std::make_unique<Program>()),
          environment_(*program_, options, diagnostics)
    {
        program_->arena = std::make_unique<syntax::Arena>();
    }

    std::unique_ptr<Program> run();

private:
    void make_modules();
    void link(ModuleScope& scope, ModuleInput const& input);
    void select_names(ModuleScope& scope, ModuleInput const& input);
    void warn_of_unused_imports();
    void select(ModuleScope& scope, ast::Import const& import, ModuleScope& target);
    void report_sibling_clashes();
    void warn_of_equal_overloads();
    void check_bodies();
    void order_modules();
    void check_main(Function const& main);

    std::vector<ModuleInput> const& inputs_;
    std::unique_ptr<Program> program_;
    Environment environment_;
    Declarations prelude_declarations_;
    Declarations declarations_;
};

void Analysis::make_modules()
{
    for (ModuleInput const& input : inputs_) {
        Module& module = program_->module_storage.emplace_back();
        module.path = input.path;
        module.file = input.syntax->file;
        module.syntax = input.syntax;
        module.to_emit = input.to_emit;
        module.entry = input.entry;
        ModuleScope& scope = environment_.scopes.emplace_back();
        scope.module = &module;
        scope.prelude = &environment_.prelude;
        scope.lost = &input.syntax->lost_names;
    }
}

/// Imports the names of `use m.{a, b}`. If `m` exports any name, only exported names are allowed.
void Analysis::select(ModuleScope& scope, ast::Import const& import, ModuleScope& target)
{
    for (ast::Name const& name : import.names) {
        Symbol const symbol = target.find_own(name.text);
        if (!symbol) {
            std::vector<std::string_view> names;
            target.collect_names(names);
            scope.poisoned_names.insert(name.text);
            Diagnostic problem{
                Code::S0001, name.span,
                fmt::format("module `{}` has no `{}`", module_name(target), name.text)};
            suggest_nearest(problem, name.text, names);
            environment_.report(std::move(problem));
            continue;
        }
        scope.selected[name.text] = symbol;
        if (!symbol.visible && target.uses_visibility) {
            environment_.report(Diagnostic{
                Code::S4004, name.span,
                fmt::format("`{}` is not exported by `{}`", name.text, target.module->path)}
                                    .at(symbol.span, "declared here, without `pub`"));
        }
    }
}

void Analysis::warn_of_unused_imports()
{
    for (std::size_t at = 0; at < inputs_.size(); ++at) {
        ModuleScope const& scope = environment_.scopes[at];
        for (ResolvedImport const& import : inputs_[at].imports) {
            if (import.module < 0 && import.library.empty()) {
                continue;
            }
            ModuleScope const& target =
                import.module < 0 ? library_scope(environment_, import.library)
                                  : environment_.scopes[static_cast<std::size_t>(import.module)];
            if (import.syntax->names.empty() && !scope.used_imports.contains(&target)) {
                environment_.report(
                    Code::W0002, import.syntax->span,
                    fmt::format("the import of `{}` is not used", module_name(target)));
            }
            for (ast::Name const& name : import.syntax->names) {
                if (auto const found = scope.selected.find(name.text);
                    found != scope.selected.end() && !scope.used_imports.contains(&found->second)) {
                    environment_.report(Code::W0002, name.span,
                                        fmt::format("`{}` is not used", name.text));
                }
            }
        }
    }
}

void Analysis::select_names(ModuleScope& scope, ModuleInput const& input)
{
    for (ResolvedImport const& import : input.imports) {
        if (import.syntax->names.empty()) {
            continue;
        }
        if (!import.library.empty()) {
            select(scope, *import.syntax, library_scope(environment_, import.library));
        } else if (import.module >= 0) {
            select(scope, *import.syntax,
                   environment_.scopes[static_cast<std::size_t>(import.module)]);
        }
    }
}

namespace {

bool is_foreign(ast::Import const& import)
{
    return import.kind == ast::Import::Kind::use_foreign || import.kind == ast::Import::Kind::graft;
}

} // namespace

void Analysis::link(ModuleScope& scope, ModuleInput const& input)
{
    for (ResolvedImport const& import : input.imports) {
        if (import.syntax->kind == ast::Import::Kind::use_foreign &&
            import.syntax->language == "cpp") {
            scope.module->cpp_includes.push_back(import.syntax->text);
            continue;
        }
        if (import.module < 0 && import.library.empty()) {
            scope.lacks_import = scope.lacks_import || !is_foreign(*import.syntax);
            continue;
        }
        ModuleScope& target = import.module < 0
                                  ? library_scope(environment_, import.library)
                                  : environment_.scopes[static_cast<std::size_t>(import.module)];
        if (target.module) {
            scope.module->imports.push_back(target.module);
        }
        Symbol symbol;
        symbol.kind = SymbolKind::module;
        symbol.module = &target;
        symbol.span = import.syntax->span;
        if (!import.syntax->names.empty()) {
            continue; // `select_names` imports these once all modules have declared their names.
        }
        std::string_view name =
            import.syntax->path.empty() ? std::string_view{} : import.syntax->path.back().text;
        if (import.syntax->alias) {
            name = import.syntax->alias.text;
        }
        scope.names.emplace(name, symbol);
        scope.open_imports.push_back(&target);
    }
    if (!input.sibling) {
        return;
    }
    for (std::size_t at = 0; at < inputs_.size(); ++at) {
        if (inputs_[at].sibling && &environment_.scopes[at] != &scope) {
            scope.siblings.push_back(&environment_.scopes[at]);
            scope.module->imports.push_back(environment_.scopes[at].module);
        }
    }
}

/// Reports names that two sibling modules both declare, because their uses would be ambiguous.
void Analysis::report_sibling_clashes()
{
    for (std::size_t at = 0; at < inputs_.size(); ++at) {
        for (std::size_t before = 0; before < at; ++before) {
            if (!inputs_[at].sibling || !inputs_[before].sibling) {
                continue;
            }
            ModuleScope const& scope = environment_.scopes[at];
            auto clash = [&](std::string_view name, Span span) {
                Symbol const other = environment_.scopes[before].find_own(name);
                if (other && other.kind != SymbolKind::module && name != "main") {
                    environment_.report(Diagnostic{
                        Code::S0008, span,
                        fmt::format("`{}` is declared in two files of one program", name)}
                                            .at(other.span, "also declared here"));
                }
            };
            for (auto const& [name, symbol] : scope.names) {
                if (symbol.kind != SymbolKind::module) {
                    clash(name, symbol.span);
                }
            }
            for (auto const& [name, overloads] : scope.functions) {
                clash(name, overloads.front()->span);
            }
        }
    }
}

void Analysis::check_bodies()
{
    for (auto const& declared : declarations_.supervisors) {
        resolve_supervisor(environment_, *declared.entity, *declared.syntax, *declared.scope);
    }
    check_supervisor_cycles(environment_);
    record_default_fields(environment_, declarations_);
    for (auto const& declared : declarations_.globals) {
        check_global(environment_, *declared.entity);
    }
    check_default_fields(environment_, declarations_);
    for (auto const& declared : declarations_.functions) {
        check_default_arguments(environment_, *declared.entity);
    }
    for (auto const& declared : declarations_.functions) {
        check_function(environment_, *declared.entity);
    }
    for (auto const& declared : declarations_.actors) {
        check_actor(environment_, *declared.entity, *declared.syntax, *declared.scope);
    }
    for (auto const& declared : declarations_.supervisors) {
        check_supervisor(environment_, *declared.entity, *declared.syntax, *declared.scope);
    }
    for (auto const& declared : declarations_.tests) {
        BodyChecker checker{environment_, {declared.scope, {}, nullptr}};
        checker.function_body(*declared.entity, *declared.syntax->body);
        checker.finish();
    }
    check_test_settings(environment_, declarations_);
    for (Module const& module : program_->module_storage) {
        if (module.main) {
            check_main(*module.main);
        }
    }
    if (declarations_.script_main) {
        finalize_script_globals(environment_, *declarations_.script_scope, declarations_.script);
        BodyChecker checker{environment_, {declarations_.script_scope, {}, nullptr}};
        checker.script_body(*declarations_.script_main, declarations_.script);
        checker.finish();
    }
    propagate_receiver_mutations(environment_);
}

/// Checks that `main` has no parameters, and returns either an exit code or nothing.
void Analysis::check_main(Function const& main)
{
    if (!main.parameters.empty()) {
        environment_.report(
            Diagnostic{Code::S2001, main.span, "`main` takes no parameters"}.suggest(
                "read the command line with `args()`"));
    }
    TypeRef result = main.result ? main.result : environment_.error_type();
    if (result->kind == TypeKind::result) {
        result = result->arguments[0];
    }
    bool const code = is_integer(result) || result->kind == TypeKind::void_ ||
                      result->kind == TypeKind::error || result->kind == TypeKind::never;
    if (!code) {
        environment_.report(Diagnostic{
            Code::S0009, main.span,
            fmt::format("`main` returns `{}`, which is not an exit code", to_string(result))}
                                .suggest("return an integer, or nothing"));
    }
}

/// Sorts the modules so that imports precede their importers. Siblings import each other, so their
/// order follows from the order of the input.
void Analysis::order_modules()
{
    std::vector<Module*> open;
    auto visit = [&](Module* module, auto const& self) -> void {
        auto const in = [&](std::vector<Module*> const& list) {
            return std::find(list.begin(), list.end(), module) != list.end();
        };
        if (in(program_->modules) || in(open)) {
            return;
        }
        open.push_back(module);
        for (Module* import : module->imports) {
            self(import, self);
        }
        open.pop_back();
        program_->modules.push_back(module);
    };
    for (Module& module : program_->module_storage) {
        visit(&module, visit);
    }
}

void Analysis::warn_of_equal_overloads()
{
    auto const takes_the_same = [](Function const* a, Function const* b) {
        auto const same = [](Local const* x, Local const* y) { return x->type == y->type; };
        return std::equal(a->parameters.begin(), a->parameters.end(), b->parameters.begin(),
                          b->parameters.end(), same);
    };
    for (ModuleScope const& scope : environment_.scopes) {
        for (auto const& [name, overloads] : scope.functions) {
            for (std::size_t at = 1; at < overloads.size(); ++at) {
                for (std::size_t earlier = 0; earlier < at; ++earlier) {
                    if (name == "main") {
                        environment_.report(
                            Diagnostic{Code::S0008, overloads[at]->span, "`main` is declared twice"}
                                .at(overloads[earlier]->span, "first declared here"));
                        break;
                    } else if (takes_the_same(overloads[at], overloads[earlier])) {
                        environment_.report(
                            Diagnostic{Code::W0010, overloads[at]->span,
                                       fmt::format("another `{}` takes the same types", name)}
                                .note("a call of either is ambiguous")
                                .at(overloads[earlier]->span,
                                    "the other overload is declared here"));
                        break;
                    }
                }
            }
        }
    }
}

std::unique_ptr<Program> Analysis::run()
{
    declare_prelude(environment_, prelude_declarations_);
    make_modules();
    for (std::size_t at = 0; at < inputs_.size(); ++at) {
        link(environment_.scopes[at], inputs_[at]);
    }
    for (std::size_t at = 0; at < inputs_.size(); ++at) {
        check_profile(environment_, environment_.scopes[at], *inputs_[at].syntax);
        check_annotation_places(environment_, *inputs_[at].syntax);
        bool const named = inputs_[at].entry || inputs_[at].sibling;
        declare_module(environment_, declarations_, environment_.scopes[at], *inputs_[at].syntax,
                       inputs_[at].entry, named && environment_.options.tests);
    }
    for (auto const& declared : declarations_.actors) {
        declare_row(environment_, *declared.entity, *declared.syntax, *declared.scope);
    }
    for (std::size_t at = 0; at < inputs_.size(); ++at) {
        select_names(environment_.scopes[at], inputs_[at]);
    }
    report_sibling_clashes();
    resolve_signatures(environment_, declarations_);
    declare_settings(environment_, declarations_);
    warn_of_equal_overloads();
    order_modules();
    check_bodies();
    warn_of_dropped_values(environment_);
    warn_of_unused_imports();
    check_definitions(environment_);
    if (environment_.diagnostics.has_errors()) {
        return std::move(program_);
    }
    warn_of_unread_results(environment_);
    reject_growing_types(*program_, environment_.diagnostics);
    order_globals(environment_);
    find_recursive_types(*program_, environment_.diagnostics);
    check_sent_values(*program_, environment_.diagnostics);
    check_posted_messages(*program_, environment_.diagnostics);
    check_atomic_turns(*program_, environment_.diagnostics);
    check_backfilled_fields(*program_, environment_.diagnostics);
    refuse_early_settings(environment_);
    check_outside_actors(*program_, environment_.diagnostics);
    check_c_functions(*program_, environment_.diagnostics);
    check_imported_methods(*program_, environment_.diagnostics);
    if (environment_.diagnostics.has_errors()) {
        return std::move(program_);
    }
    WaitingVariants variants{environment_};
    infer_suspension(*program_, environment_.diagnostics, &variants);
    check_instances(environment_, ChangingCalls{environment_});
    mask_logged_secrets(*program_);
    find_function_accesses(*program_);
    find_captures(*program_, environment_.diagnostics);
    find_indirect_accesses(*program_);
    reject_lost_writes(*program_, environment_.diagnostics);
    check_exclusivity(*program_, environment_.diagnostics);
    find_stored_objects(*program_);
    find_unchanged_state(*program_);
    find_shared_variables(*program_);
    warn_of_shared_variables(*program_, environment_.diagnostics);
    warn_of_lost_updates(*program_, environment_.diagnostics);
    warn_of_missing_hooks(*program_, environment_.diagnostics);
    return std::move(program_);
}

} // namespace

std::unique_ptr<Program> analyze(std::vector<ModuleInput> const& modules,
                                 AnalyzeOptions const& options,
                                 diagnostics::Diagnostics& diagnostics)
{
    return Analysis{modules, options, diagnostics}.run();
}

} // namespace janus::semantics

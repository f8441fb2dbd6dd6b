// Declares the modules of a program, and connects them through their imports.

#include "semantics/passes/linking.hpp"

#include "semantics/declare/annotations.hpp"
#include "semantics/declare/columns.hpp"
#include "semantics/declare/settings.hpp"
#include "semantics/environment/library.hpp"
#include "semantics/environment/profile.hpp"
#include "semantics/program/report.hpp"

namespace janus::semantics {

namespace {

// -- ambiguous names
// A module may import one name from several modules. The first import must not simply win, because
// a change of that module could then redirect a name, even that of a grain.

/// A declaration that an import makes visible without a qualifier.
struct ImportedName {
    Symbol symbol;
    ast::Import const* import;
};

using AmbiguousNames = std::map<std::string_view, std::vector<ImportedName>>;

void add_imported_names(AmbiguousNames& ambiguous, ModuleScope const& from,
                        ast::Import const& import)
{
    auto const add = [&](std::string_view name) {
        if (Symbol const symbol = from.find_own(name); symbol.visible || !from.uses_visibility) {
            ambiguous[name].push_back({symbol, &import});
        }
    };
    for (auto const& [name, symbol] : from.names) {
        add(name);
    }
    for (auto const& [name, overloads] : from.functions) {
        if (!from.names.contains(name)) {
            add(name);
        }
    }
}

AmbiguousNames find_ambiguous_names(Environment const& environment,
                                    std::vector<ModuleInput> const& inputs, std::size_t module)
{
    AmbiguousNames ambiguous;
    std::vector<ResolvedImport> const& imports = inputs[module].imports;
    if (imports.size() < 2) {
        return ambiguous;
    }
    std::vector<ModuleScope*> const& open = environment.scopes[module].open_imports;
    std::set<std::size_t> seen;
    std::set<std::string_view> chosen;
    for (ResolvedImport const& import : imports) {
        auto const target = static_cast<std::size_t>(import.module);
        if (import.module >= 0 && std::ranges::count(open, &environment.scopes[target]) != 0 &&
            seen.insert(target).second) {
            add_imported_names(ambiguous, environment.scopes[target], *import.syntax);
        }
        for (ast::Name const& name : import.syntax->names) {
            chosen.insert(name.text);
        }
    }
    std::erase_if(ambiguous, [&](auto const& entry) {
        ImportedName const& first = entry.second.front();
        return chosen.contains(entry.first) ||
               std::ranges::all_of(entry.second, [&](ImportedName const& other) {
                   return other.import == first.import ||
                          (first.symbol.module && other.symbol.module == first.symbol.module);
               });
    });
    return ambiguous;
}

/// Returns whether the name can be settled without an error. The checker also looks up the names of
/// methods and of new variables, which are often those of functions and modules.
bool has_only_functions_and_modules(std::vector<ImportedName> const& imported)
{
    return std::ranges::all_of(imported, [](ImportedName const& one) {
        return one.symbol.kind == SymbolKind::functions || one.symbol.kind == SymbolKind::module;
    });
}

/// Adds each ambiguous name to `ModuleScope::selected`, where its uses are recorded. Functions
/// become one set of overloads, which a scope without a name owns. All names must have been
/// declared.
void select_ambiguous_names(Environment& environment, std::vector<ModuleInput> const& inputs,
                            std::size_t module)
{
    AmbiguousNames const ambiguous = find_ambiguous_names(environment, inputs, module);
    if (ambiguous.empty()) {
        return;
    }
    ModuleScope& merged = environment.scopes.emplace_back();
    merged.module = environment.scopes[module].module;
    for (auto const& [name, imported] : ambiguous) {
        for (ImportedName const& one : imported) {
            if (one.symbol.kind == SymbolKind::functions) {
                std::ranges::copy(*one.symbol.functions,
                                  std::back_inserter(merged.functions[name]));
            }
        }
        // A name that only modules have gets an empty symbol, and so is unknown.
        environment.scopes[module].selected[name] = has_only_functions_and_modules(imported)
                                                        ? merged.find_own(name)
                                                        : imported.front().symbol;
    }
}

// -- modules

/// Returns the scope that an import names, or null if it names C++ code or was not found.
ModuleScope* imported_scope(Environment& environment, ResolvedImport const& import)
{
    if (import.module >= 0) {
        return &environment.scopes[static_cast<std::size_t>(import.module)];
    }
    return import.library.empty() ? nullptr : &library_scope(environment, import.library);
}

bool is_foreign(ast::Import const& import)
{
    return import.kind == ast::Import::Kind::use_foreign || import.kind == ast::Import::Kind::graft;
}

/// Makes a module of each file, resolves the imports, and puts the modules in order.
class Linker {
public:
    Linker(Environment& environment, std::vector<ModuleInput> const& inputs)
        : inputs_(inputs), environment_(environment), program_(environment.program)
    {}

    Declarations run() &&
    {
        Declarations of_prelude;
        declare_prelude(environment_, of_prelude);
        environment_.body->found.index = {};
        make_modules();
        for (std::size_t at = 0; at < inputs_.size(); ++at) {
            link(environment_.scopes[at], inputs_[at]);
        }
        AnalyzeOptions const& options = environment_.options;
        for (std::size_t at = 0; at < inputs_.size(); ++at) {
            check_profile(environment_, environment_.scopes[at], *inputs_[at].syntax);
            check_annotation_places(environment_, *inputs_[at].syntax);
            bool const is_tested = inputs_[at].entry || inputs_[at].sibling ||
                                   (options.tests_of_imports && !inputs_[at].is_dependency);
            declare_module(environment_, declarations_, environment_.scopes[at],
                           *inputs_[at].syntax, inputs_[at].entry, options.tests && is_tested);
        }
        for (auto const& declared : declarations_.actors) {
            declare_row(environment_, *declared.entity, *declared.syntax, *declared.scope);
        }
        for (std::size_t at = 0; at < inputs_.size(); ++at) {
            select_names(environment_.scopes[at], inputs_[at]);
            select_ambiguous_names(environment_, inputs_, at);
        }
        index_siblings();
        resolve_signatures(environment_, declarations_);
        declare_settings(environment_, declarations_);
        warn_of_equal_overloads();
        order_modules();
        note_state_names();
        program_.is_whole =
            !options.separate_modules && std::ranges::any_of(program_.modules, &Module::main);
        return std::move(declarations_);
    }

private:
    void make_modules()
    {
        for (ModuleInput const& input : inputs_) {
            Module& module = program_.module_storage.emplace_back();
            module.path = input.path;
            module.file = input.syntax->file;
            module.syntax = input.syntax;
            module.to_emit = input.to_emit;
            module.entry = input.entry;
            module.graft = input.graft;
            ModuleScope& scope = environment_.scopes.emplace_back();
            scope.module = &module;
            scope.prelude = &environment_.prelude;
            scope.lost = &input.syntax->lost_names;
            if (input.sibling) {
                program_.siblings.push_back(&module);
                module.siblings = &program_.siblings;
                environment_.siblings.scopes.push_back(&scope);
                scope.siblings = &environment_.siblings;
            }
        }
    }

    void link(ModuleScope& scope, ModuleInput const& input)
    {
        for (ResolvedImport const& import : input.imports) {
            ast::Import const& syntax = *import.syntax;
            if (syntax.kind == ast::Import::Kind::use_foreign && syntax.language == "cpp") {
                scope.module->cpp_includes.push_back(
                    import.header.empty() ? syntax.text : environment_.keep(import.header));
                continue;
            }
            ModuleScope* const target = imported_scope(environment_, import);
            if (!target) {
                scope.lacks_import =
                    scope.lacks_import || !is_foreign(syntax) || syntax.language == "zig";
                continue;
            }
            if (target->module) {
                scope.module->imports.push_back(target->module);
            }
            ast::Name const last = syntax.path.empty() ? ast::Name{} : syntax.path.back();
            record_name(environment_, last.span, target);
            record_name(environment_, syntax.alias.span, target);
            if (!syntax.names.empty()) {
                continue; // `select_names` imports these once all names have been declared.
            }
            Symbol symbol;
            symbol.kind = SymbolKind::module;
            symbol.module = target;
            symbol.span = syntax.span;
            if (syntax.kind != ast::Import::Kind::use_foreign) {
                scope.names.emplace(syntax.alias ? syntax.alias.text : last.text, symbol);
            }
            if (syntax.kind != ast::Import::Kind::graft) {
                scope.open_imports.push_back(target);
            }
        }
    }

    void select_names(ModuleScope& scope, ModuleInput const& input)
    {
        for (ResolvedImport const& import : input.imports) {
            if (ModuleScope* const target = imported_scope(environment_, import)) {
                select(scope, *import.syntax, *target);
            }
        }
    }

    /// Imports the names of `use m.{a, b}`. If `m` exports any name, they must be exported.
    void select(ModuleScope& scope, ast::Import const& import, ModuleScope& target)
    {
        for (ast::Name const& name : import.names) {
            Symbol const symbol = target.find_own(name.text);
            if (!symbol) {
                std::vector<std::string_view> names;
                target.collect_names(names);
                scope.poisoned_names.insert(name.text);
                auto problem = diagnostic(Code::S0001, name.span, "module `{}` has no `{}`",
                                          module_name(target), name.text);
                suggest_nearest(problem, name.text, names);
                environment_.report(std::move(problem));
                continue;
            }
            record_symbol(environment_, name.span, symbol);
            scope.selected[name.text] = symbol;
            if (!symbol.visible && target.uses_visibility) {
                environment_.report(diagnostic(Code::S4004, name.span,
                                               "`{}` is not exported by `{}`", name.text,
                                               target.module->path)
                                        .at(symbol.span, "declared here, without `pub`"));
            }
        }
    }

    /// Fills in `Siblings::by_name`. Reports the names that two sibling modules both declare,
    /// because their uses would be ambiguous.
    void index_siblings()
    {
        std::unordered_map<std::string_view, Span> first_declared;
        for (ModuleScope* const scope : environment_.siblings.scopes) {
            auto const add = [&](std::string_view name, Symbol const& symbol) {
                environment_.siblings.by_name[name].push_back(scope);
                if (symbol.kind == SymbolKind::module || name == "main") {
                    return;
                }
                if (auto const [first, is_new] = first_declared.emplace(name, symbol.span);
                    !is_new) {
                    environment_.report(diagnostic(Code::S0008, symbol.span,
                                                   "`{}` is declared in two files of one program",
                                                   name)
                                            .at(first->second, "also declared here"));
                }
            };
            for (auto const& [name, symbol] : scope->names) {
                add(name, symbol);
            }
            for (auto const& [name, overloads] : scope->functions) {
                if (!scope->names.contains(name)) {
                    add(name, scope->find_own(name));
                }
            }
        }
    }

    void warn_of_equal_overloads()
    {
        auto const takes_the_same = [](Function const* a, Function const* b) {
            auto const same = [](Local const* x, Local const* y) { return x->type == y->type; };
            return std::equal(a->parameters.begin(), a->parameters.end(), b->parameters.begin(),
                              b->parameters.end(), same);
        };
        for (ModuleScope const& scope : environment_.scopes) {
            for (auto const& [name, overloads] : scope.functions) {
                if (overloads.front()->module != scope.module) {
                    continue; // The functions are imported from several packages.
                }
                for (std::size_t at = 1; at < overloads.size(); ++at) {
                    for (std::size_t earlier = 0; earlier < at; ++earlier) {
                        if (name == "main") {
                            environment_.report(
                                diagnostic(Code::S0008, overloads[at]->span,
                                           "`main` is declared twice")
                                    .at(overloads[earlier]->span, "first declared here"));
                            break;
                        } else if (takes_the_same(overloads[at], overloads[earlier])) {
                            environment_.report(diagnostic(Code::W0010, overloads[at]->span,
                                                           "another `{}` takes the same types",
                                                           name)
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

    /// Sorts the modules so that imports precede their importers. Siblings import each other, so
    /// their order follows from the order of the input.
    void order_modules()
    {
        std::unordered_set<Module const*> seen;
        std::size_t next_sibling = 0;
        auto visit = [&](Module* module, auto const& self) -> void {
            if (!seen.insert(module).second) {
                return;
            }
            for (Module* import : module->imports) {
                self(import, self);
            }
            while (module->siblings && next_sibling < program_.siblings.size()) {
                self(program_.siblings[next_sibling++], self);
            }
            program_.modules.push_back(module);
        };
        for (Module& module : program_.module_storage) {
            visit(&module, visit);
        }
    }

    void note_state_names()
    {
        for (auto const& declared : declarations_.actors) {
            for (ast::ActorMember const& member : declared.syntax->members) {
                ast::Stmt const* const field = member.state ? member.state->statement : nullptr;
                if (auto const* const var = ast::get_if<ast::Var>(field)) {
                    environment_.state_names.insert(var->name.text);
                } else if (auto const* const let = ast::get_if<ast::Let>(field)) {
                    environment_.state_names.insert(ast::single_name(let->pattern).text);
                }
            }
        }
    }

    std::vector<ModuleInput> const& inputs_;
    Environment& environment_;
    Program& program_;
    Declarations declarations_;
};

} // namespace

Declarations declare_program(Environment& environment, std::vector<ModuleInput> const& inputs)
{
    return Linker{environment, inputs}.run();
}

void warn_of_unused_imports(Environment& environment, ModuleInput const& input,
                            ModuleScope const& scope)
{
    for (ResolvedImport const& import : input.imports) {
        ModuleScope const* const target = imported_scope(environment, import);
        if (!target) {
            continue;
        }
        if (import.syntax->names.empty() && !scope.used_imports.contains(target)) {
            environment.report(Code::W0002, import.syntax->span,
                               fmt::format("the import of `{}` is not used", module_name(*target)));
        }
        for (ast::Name const& name : import.syntax->names) {
            if (auto const found = scope.selected.find(name.text);
                found != scope.selected.end() && !scope.used_imports.contains(&found->second)) {
                environment.report(Code::W0002, name.span,
                                   fmt::format("`{}` is not used", name.text));
            }
        }
    }
}

void report_ambiguous_names(Environment& environment, std::vector<ModuleInput> const& inputs,
                            std::size_t module)
{
    auto const& selected = environment.scopes[module].selected;
    auto const& used = environment.scopes[module].used_imports;
    for (auto const& [name, imported] : find_ambiguous_names(environment, inputs, module)) {
        auto const found = selected.find(name);
        if (found == selected.end() || !used.contains(&found->second) ||
            has_only_functions_and_modules(imported)) {
            continue;
        }
        auto problem = diagnostic(
            Code::S0008, imported.back().import->span,
            "this file uses `{}`, which is ambiguous because several imports declare it", name);
        for (ImportedName const& one : imported) {
            problem.at(one.symbol.span, "declared here");
        }
        environment.report(std::move(problem).suggest(fmt::format(
            "write `MODULE.{0}` at each use, or choose one with `use MODULE.{{{0}}}`", name)));
    }
}

} // namespace janus::semantics

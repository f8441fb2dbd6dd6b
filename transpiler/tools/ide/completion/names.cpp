#include "ide/completion/names.hpp"

#include "ide/navigation/outline.hpp"
#include "semantics/environment/library.hpp"

namespace janus::ide {

using namespace semantics;

namespace {

// The language accepts more words than these, for code from older compilers.
constexpr std::string_view keywords =
    "actor after and as async await break catch child const continue defer do else end enum "
    "errdefer error extern fail false flags for func grain if impl implements import in let loop "
    "match message namespace not null nursery or pub receive return select spawn struct supervisor "
    "test trait true type unless use using var when where while with";
constexpr std::string_view keywords_in_actors =
    "self on_start on_stop on_crash on_down on_activate on_deactivate on_reminder on_returned "
    "on_authorize on_run migrate";
constexpr std::string_view scalar_types =
    "bool char f32 f64 i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 void never Error";

void add_actor_names(Actor const& actor, Environment const& environment, Candidates& candidates)
{
    for (Function const* const function : actor.functions) {
        candidates.push_back(candidate_for(function));
    }
    if (actor.grain) {
        for (auto const& [name, overloads] : environment.prelude.functions) {
            if (name.starts_with("grain.")) {
                candidates.push_back(candidate_for(overloads.front()));
            }
        }
    }
}

} // namespace

std::vector<ModuleScope const*> visible_scopes(ModuleScope const& scope)
{
    std::vector<ModuleScope const*> scopes{&scope};
    while (scopes.back()->parent) {
        scopes.push_back(scopes.back()->parent);
    }
    ModuleScope const& file = *scopes.back();
    scopes.insert(scopes.end(), file.open_imports.begin(), file.open_imports.end());
    if (file.siblings) {
        std::ranges::remove_copy(file.siblings->scopes, std::back_inserter(scopes), &file);
    }
    if (file.prelude) {
        scopes.push_back(file.prelude);
    }
    return scopes;
}

void add_declared_names(ModuleScope const& from, ModuleScope const& user, std::string_view query,
                        Candidates& candidates)
{
    bool const is_own = from.module == user.module;
    auto const add = [&](std::string_view name) {
        // The prelude declares `math.sqrt` under that whole name.
        if (!matches_query(name, query) || name.find('.') != name.npos) {
            return;
        }
        Symbol const symbol = from.find_own(name);
        bool const is_import = symbol.kind == SymbolKind::module && !symbol.module->parent;
        // A library module repeats every type of the prelude.
        bool const is_repeated = !from.library.empty() && symbol.is_type();
        if (is_own || ((symbol.visible || !from.uses_visibility) && !is_import && !is_repeated)) {
            add_symbol(name, symbol, candidates);
        }
    };
    for (auto const& [name, symbol] : from.names) {
        add(name);
    }
    for (auto const& [name, overloads] : from.functions) {
        add(name);
    }
}

Candidates names_in_scope(Cursor const& at, std::string_view query)
{
    Candidates candidates;
    VisibleNames const visible = at.index().names_at(at.offset);
    for (Local const* const local : visible.locals) {
        candidates.push_back(candidate_for(local));
    }
    if (Actor const* const actor = visible.region.actor) {
        add_actor_names(*actor, *at.program.environment(), candidates);
        add_words(keywords_in_actors, Kind::keyword, candidates);
    }
    if (Function const* const function = visible.region.function) {
        for (TypeParameter const& parameter : function->generics) {
            if (parameter.type && !parameter.type->flag) {
                candidates.push_back(candidate_for(parameter.type));
            }
        }
    }
    if (ModuleScope const* const own = visible.region.names) {
        for (ModuleScope const* const scope : visible_scopes(*own)) {
            add_declared_names(*scope, *own, query, candidates);
            for (auto const& [name, symbol] : scope->selected) {
                if (scope->module == own->module) {
                    add_symbol(name, symbol, candidates);
                }
            }
        }
    }
    add_builtins(Builtin::After::nothing, candidates);
    add_words(keywords, Kind::keyword, candidates);
    add_words(scalar_types, Kind::type, candidates);
    add_words("cluster", Kind::module, candidates);
    for (std::string_view const path : library_paths()) {
        add_words(library_of(path), Kind::module, candidates);
    }
    return candidates;
}

} // namespace janus::ide

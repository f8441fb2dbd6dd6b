// Reads what the prelude declares besides signatures: effects, roles and headers.
#include "semantics/prelude/prelude.hpp"

#include <stdexcept>
#include <unordered_map>
#include <utility>

namespace janus::semantics {

namespace {

constexpr std::pair<std::string_view, EffectSet> effect_attributes[] = {
    {"pure", {}},
    {"clock", {EffectKind::clock}},
    {"random", {EffectKind::random}},
    {"io", {EffectKind::io}},
    {"output", {EffectKind::output}},
    {"panics", {EffectKind::panics}},
    {"sends", {EffectKind::sends}},
    {"watches", {EffectKind::watches, EffectKind::uses_self}},
    {"creates_reply", {EffectKind::creates_reply}},
    {"saves", {EffectKind::saves, EffectKind::changes_grain, EffectKind::uses_self}},
    {"erases", {EffectKind::erases, EffectKind::changes_grain, EffectKind::uses_self}},
};

constexpr std::pair<std::string_view, LibraryRole> role_names[] = {
    {"", LibraryRole::none},
    {"serves_http", LibraryRole::serves_http},
    {"wraps_handler", LibraryRole::wraps_handler},
    {"serves_api", LibraryRole::serves_api},
    {"checks_password", LibraryRole::checks_password},
    {"runs_on_node", LibraryRole::runs_on_node},
    {"installs_stand_in", LibraryRole::installs_stand_in},
    {"makes_zero_values", LibraryRole::makes_zero_values},
    {"decodes_json", LibraryRole::decodes_json},
    {"encodes_json", LibraryRole::encodes_json},
    {"converts_sql_value", LibraryRole::converts_sql_value},
    {"converts_sql_rows", LibraryRole::converts_sql_rows},
    {"calls_in_background", LibraryRole::calls_in_background},
    {"iterates", LibraryRole::iterates},
    {"step", LibraryRole::step},
};

EffectSet read_effects(ast::Decl const& declaration, EffectSet if_unmarked = {EffectKind::unknown})
{
    EffectSet found;
    bool is_marked = false;
    for (ast::Annotation const& annotation : declaration.annotations) {
        for (auto const& [name, effects] : effect_attributes) {
            if (annotation.name.text == name) {
                found.add(effects);
                is_marked = true;
            }
        }
    }
    return is_marked ? found : if_unmarked;
}

LibraryRole read_role(ast::Decl const& declaration)
{
    std::string_view const text = annotation_text(find_annotation(declaration.annotations, "role"));
    for (auto const& [name, role] : role_names) {
        if (name == text) {
            return role;
        }
    }
    throw std::logic_error("the prelude has an unknown role: " + std::string(text));
}

/// Returns the identifier after `janus::` in the declaration's C++ name, or an empty string.
std::string_view name_in_runtime(ast::Decl const& declaration)
{
    constexpr std::string_view scope = "janus::";
    std::string_view name = declaration.kind == ast::DeclKind::extern_
                                ? ast::as<ast::Extern>(declaration).cpp_name
                                : annotation_text(find_annotation(declaration.annotations, "cpp"));
    if (!name.starts_with(scope)) {
        return declaration.kind == ast::DeclKind::variants ? declaration.name.text : "";
    }
    name.remove_prefix(scope.size());
    return name.substr(0, name.find_first_of(":<"));
}

struct LibraryFacts {
    EffectSet effects;
    LibraryRole role{};
    std::string_view options = {};
};

} // namespace

void read_library_facts(Environment& environment)
{
    Program& program = environment.program;
    std::unordered_map<ast::Function const*, LibraryFacts> facts;
    for (ast::Module const& part : program.prelude_syntax) {
        std::string_view header; // empty for the header that all generated code includes
        for (ast::Item const& item : part.items) {
            if (item.import) {
                header = item.import->text == "janus/core.hpp" ? "" : item.import->text;
                continue;
            }
            ast::Decl const& declared = *ast::as<ast::DeclStmt>(*item.statement).declaration;
            if (std::string_view const name = name_in_runtime(declared);
                !name.empty() && !header.empty()) {
                program.library_headers.emplace(name, header);
            }
            EffectSet const effects = read_effects(declared);
            if (declared.kind == ast::DeclKind::extern_) {
                facts[ast::as<ast::Extern>(declared).function] = {
                    effects, read_role(declared),
                    annotation_text(find_annotation(declared.annotations, "options"))};
            } else if (declared.kind == ast::DeclKind::structure) {
                for (ast::Function const* method : ast::as<ast::Struct>(declared).methods) {
                    facts[method] = {read_effects(*method, effects), read_role(*method)};
                }
            }
        }
    }
    for (Function& function : program.functions) {
        if (function.kind == FunctionKind::builtin) {
            LibraryFacts const& own = facts.at(environment.function_syntax.at(&function).syntax);
            function.declared_effects = own.effects;
            function.role = own.role;
            function.cpp_options = own.options;
        }
    }
}

} // namespace janus::semantics

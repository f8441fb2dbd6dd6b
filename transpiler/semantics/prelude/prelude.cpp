// Parses and declares the prelude.
//
// The prelude declares what every Janus program sees without an import. It is written in Janus.
// Its structs and functions are implemented by the runtime, under the C++ name in `@cpp` or after
// `=`. Only the prelude may use these attributes:
//
// - `@waits`: the function suspends.
// - `@waitable`: the method also accepts a function that suspends.
// - `@changes`: the method modifies its receiver, which must therefore be a `var`.
// - `@property`: the method is used without parentheses.
// - `@yields`: the method extends the core of the language, so a program's own
//   function of the same name takes precedence.
// - `@role("…")`: the compiler has a special rule for the function; see `LibraryRole`.
// - `@options("limits.timeout:ms tls")`: the C++ function takes these parameters last, as members
//   of one struct, in this order. `:ms` turns a number of milliseconds into a `Duration`.
//   Generated code omits default arguments, so C++ must declare the same defaults, with or without
//   `@options`. tests/compiler/golden/library_defaults.py compares them.
// - `@pure`, or any of `@clock`, `@random`, `@io`, `@output`, `@panics`, `@sends`, `@watches`,
//   `@creates_reply`, `@saves`, `@erases` and `@reads_table`: all the effects of the function,
//   apart from those of the code that it is given; see `EffectKind`. A method without such an
//   attribute has those of its struct. Any other unmarked function may do anything.
//
// A line `use cpp "janus/…"` names the header of the declarations that follow it.

#include "semantics/declare/declarations.hpp"

#include "semantics/prelude/embedded_prelude.hpp"
#include "syntax/parser.hpp"

#include <fmt/format.h>
#include <limits>
#include <stdexcept>

namespace janus::semantics {

// -- library facts
// Reads what the prelude declares besides signatures: effects, roles and headers.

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
    {"reads_table", {EffectKind::reads_table}},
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
    {"sends_body", LibraryRole::sends_body},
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

/// Records the effects, roles and headers that the prelude declares. All its functions must exist.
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
            function.reads_tables = own.effects.has({EffectKind::reads_table});
            function.role = own.role;
            function.cpp_options = own.options;
        }
    }
}

// -- shared methods
// The methods that several collections have in common are declared once in shared_methods.jan, and
// are given here to each collection with its own types.

ast::Struct const& struct_at(ast::Module const& shared, std::size_t at)
{
    return ast::as<ast::Struct>(*ast::as<ast::DeclStmt>(*shared.items[at].statement).declaration);
}

/// Returns the context in which the shared declarations have the types of `owner`. The context
/// refers to `scope`, to which this function adds the generic names `Adapted` and `SameMap`.
TypeContext context_of(Environment& environment, Struct& owner, ModuleScope& scope)
{
    Builtins const& known = environment.builtins;
    TypeRef const self = environment.types.structure(&owner, types_of_parameters(owner.generics));
    TypeRef const item = element_type(environment, self);
    Struct* const adapted = &owner == known.iter ? known.iter : known.list;
    bool const has_keys = &owner == known.set || is_map(self);

    scope.parent = &environment.prelude;
    scope.names["Adapted"] = environment.prelude.find_own(adapted->name);
    scope.names["SameMap"] = environment.prelude.find_own(owner.name);
    TypeContext context{&scope, owner.generics, self};
    context.generics.push_back({"Item", item});
    context.generics.push_back(
        {"Filtered", has_keys ? self : environment.types.structure(adapted, {item})});
    return context;
}

/// Adds each shared method to `owner`, unless `owner` already has a method of that name.
void add_methods(Environment& environment, Struct& owner, ast::Struct const& shared,
                 TypeContext const& context)
{
    std::vector<Function*> const own = owner.methods;
    for (ast::Function const* syntax : shared.methods) {
        if (std::ranges::count(own, syntax->name.text, &Function::name) != 0) {
            continue;
        }
        Function* method = make_builtin_method(environment, *syntax, environment.prelude);
        method->owner = context.self;
        environment.function_syntax[method].outer_generics = owner.generics;
        resolve_function(environment, *method, *syntax, context);
        owner.methods.push_back(method);
    }
}

/// Adds the methods of `shared`, the parsed shared_methods.jan, to the collections. The
/// collections' own signatures must have been resolved.
void add_shared_methods(Environment& environment, ast::Module const& shared)
{
    Builtins const& known = environment.builtins;
    for (Struct* owner : {known.list, known.range, known.iter, known.set, known.deque, known.bytes,
                          known.priority_queue, known.hash_map, known.sorted_map}) {
        ModuleScope scope;
        TypeContext const context = context_of(environment, *owner, scope);
        if (is_map(context.self)) {
            add_methods(environment, *owner, struct_at(shared, 1), context);
        }
        std::size_t const first_adapter = owner->methods.size();
        add_methods(environment, *owner, struct_at(shared, 0), context);
        // The language defines `map`, `sum` and the like only for lists, ranges and iterators.
        if (owner != known.list && owner != known.range && owner != known.iter) {
            for (Function* adapter : std::span(owner->methods).subspan(first_adapter)) {
                adapter->yields = true;
            }
        }
    }
}

// -- loading

// The parts of the prelude count their file numbers down from this one, so that their spans are not
// mistaken for the user's.
constexpr std::uint32_t first_prelude_file = std::numeric_limits<std::uint32_t>::max() - 1;

ast::Module const& parse_part(Environment& environment, std::string_view part)
{
    std::string const name = fmt::format("{}.jan", part);
    std::string_view const text = embedded_template(name);
    diagnostics::Diagnostics problems;
    auto& sources = environment.program.prelude_sources;
    source::SourceFile const& file =
        sources.emplace_back(first_prelude_file - static_cast<std::uint32_t>(sources.size()), name,
                             name, std::string(text));
    environment.program.prelude_syntax.push_back(syntax::parse(file, problems));
    // P0015 reports a method without a body, which the prelude is allowed to have.
    for (Diagnostic const& problem : problems.sorted()) {
        if (problem.code != Code::P0015) {
            throw std::logic_error(fmt::format("the prelude does not parse at {}:{}: {}", name,
                                               file.position(problem.span.begin).line,
                                               problem.message));
        }
    }
    return environment.program.prelude_syntax.back();
}

/// Each literal that omits such a field checks its default again.
void record_library_defaults(Environment& environment, Declarations const& declarations)
{
    auto const record = [&](auto const& declared, ast::List<ast::Field> syntax, auto& fields) {
        for (std::size_t at = 0; at < syntax.size(); ++at) {
            if (ast::Expr const* const value = syntax[at].value) {
                environment.field_defaults[&fields[at]] = {value, declared.scope,
                                                           &declared.entity->generics};
            }
        }
    };
    for (auto const& declared : declarations.structs) {
        record(declared, declared.syntax->fields, declared.entity->fields);
    }
    for (auto const& declared : declarations.variants) {
        for (std::size_t at = 0; at < declared.syntax->variants.size(); ++at) {
            record(declared, declared.syntax->variants[at].fields,
                   declared.entity->cases[at].fields);
        }
    }
}

/// Removes a method that only the compiler calls from its struct, and returns it.
Function* hide_method(Struct& owner, std::string_view name)
{
    Function* const method = *std::ranges::find(owner.methods, name, &Function::name);
    std::erase(owner.methods, method);
    return method;
}

} // namespace

void find_builtins(Environment& environment)
{
    Builtins& builtins = environment.builtins;
    auto structure = [&](std::string_view name) {
        return environment.prelude.find_own(name).structure;
    };
    auto variants = [&](std::string_view name) {
        return environment.prelude.find_own(name).variants;
    };
    auto trait = [&](std::string_view name) { return environment.prelude.find_own(name).trait; };
    builtins.string = structure("String");
    builtins.bytes = structure("Bytes");
    builtins.list = structure("List");
    builtins.hash_map = structure("HashMap");
    builtins.set = structure("Set");
    builtins.deque = structure("Deque");
    builtins.sorted_map = structure("SortedMap");
    builtins.table = structure("Table");
    builtins.priority_queue = structure("PriorityQueue");
    builtins.option = structure("Option");
    builtins.result = structure("Result");
    builtins.reply = structure("Reply");
    builtins.actor_ref = structure("ActorRef");
    builtins.grain_ref = structure("GrainRef");
    builtins.timestamp = structure("Timestamp");
    builtins.duration = structure("Duration");
    builtins.pid = structure("Pid");
    builtins.exit_reason = variants("ExitReason");
    builtins.deactivation_reason = variants("DeactivationReason");
    builtins.timer = structure("Timer");
    builtins.child_status = structure("ChildStatus");
    builtins.task = structure("Task");
    builtins.nursery = structure("Nursery");
    builtins.nursery_result = variants("NurseryResult");
    builtins.range = structure("Range");
    builtins.iter = structure("Iter");
    builtins.channel = structure("Channel");
    builtins.channel_error = variants("ChannelError");
    builtins.group = structure("ClusterGroup");
    builtins.group_event = variants("ClusterGroupEvent");
    builtins.os_process = variants("OsProcess");
    builtins.ask_error = variants("AskError");
    builtins.workflow = variants("Workflow");
    builtins.workflow_status = variants("WorkflowStatus");
    builtins.context = structure("Context");
    builtins.capability_error = variants("CapabilityError");
    builtins.eq = trait("Eq");
    builtins.ord = trait("Ord");
    builtins.hash = trait("Hash");
    builtins.numeric = trait("Numeric");
    builtins.summable = trait("Summable");
    builtins.integral = trait("Integral");
    builtins.iterable = trait("Iterable");
    builtins.comparison = trait("Comparison");
    builtins.display = trait("Display");
    builtins.clone = trait("Clone");
}

void declare_prelude(Environment& environment, Declarations& declarations)
{
    // The order of the parts decides the order of overloads.
    for (std::string_view const part :
         {"types",      "values",    "collections", "functions", "characters", "actors",
          "numbers",    "durations", "arithmetic",  "files",     "metrics",    "net",
          "http_types", "http",      "encodings",   "regex",     "sign_in",    "sql",
          "foreign",    "workflows", "api"}) {
        declare_module(environment, declarations, environment.prelude,
                       parse_part(environment, part), /*entry=*/false, /*tests=*/false);
    }
    find_builtins(environment);
    resolve_signatures(environment, declarations);
    add_shared_methods(environment, parse_part(environment, "shared_methods"));
    read_library_facts(environment);
    record_library_defaults(environment, declarations);
    // These bounds have no methods and are useless to programs, so their names are hidden.
    environment.prelude.names.erase("Iterable");
    environment.prelude.names.erase("Comparison");
    environment.prelude.names.erase("List"); // Programs write `[T]`.
    // Programs that are older than tables use this name for cases and for implied structs, so only
    // `TypeReader` knows it.
    environment.prelude.names.erase("Table");
    environment.prelude.names.erase("TableCursor");
    environment.builtins.discard_entry = hide_method(*environment.builtins.table, "discard");
    environment.builtins.table_cursor = hide_method(*environment.builtins.table, "cursor");
}

} // namespace janus::semantics

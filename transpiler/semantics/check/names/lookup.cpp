// Resolves names and qualified paths, and reports those that are not declared.

#include "semantics/check/names/names.hpp"

#include "semantics/advice/fixes.hpp"
#include "semantics/check/body/parts.hpp"
#include "semantics/check/definitions.hpp"
#include "semantics/environment/library.hpp"

#include <array>

namespace janus::semantics {

// -- lookup

Expr* Lookup::name(ast::NameExpr const& expression, TypeRef expected)
{
    ast::Name const name = expression.name;
    if (Local* local = find_local(name.text)) {
        return named_local(local, expression.span);
    }
    if (name.text == "self" && body_.actor) {
        return parts_.own_actor.self_reference(expression.span);
    }
    if (name.text == "__msg" && body_.message_local) {
        return local_ref(body_.message_local, expression.span);
    }
    if (std::vector<Function*> const own = parts_.own_actor.own_functions(name.text);
        !own.empty()) {
        return parts_.function_values.function_value(own, name.span, expected);
    }
    if (Symbol const symbol = body_.context.scope->find(name.text)) {
        return symbol_value(symbol, name, expected);
    }
    TypeRef const result = parts_.cases.variants_of_result(expected);
    if (TypeRef const wanted = result ? result : parts_.cases.variants_of_expected(expected)) {
        if (Case const* case_ = parts_.cases.named_case(wanted, name)) {
            return parts_.cases.case_or_function(wanted, *case_, expression.span, expected);
        }
    }
    if (Expr* made = parts_.library_calls.intrinsic_value(name, expected)) {
        return made;
    }
    if (!library_of(name.text).empty()) {
        return fail(Code::S2001, name.span, "`{}` is a module, not a value", name.text);
    }
    return undefined(name, Role::value);
}

Expr* Lookup::named_local(Local* local, Span span)
{
    Expr* made = local_ref(local, span);
    if (!body_.null_tests.is_non_null(local)) {
        return made;
    }
    TypeRef const option = resolve(local->type);
    return call_builtin(builtin_method(*environment_.builtins.option, "unwrap"), {made},
                        option->arguments[0], span);
}

Expr* Lookup::symbol_value(Symbol const& symbol, ast::Name name, TypeRef expected)
{
    record_symbol(environment_, name.span, symbol);
    switch (symbol.kind) {
    case SymbolKind::functions:
        return parts_.function_values.function_value(*symbol.functions, name.span, expected);
    case SymbolKind::global: {
        check_global(environment_, *symbol.global);
        if (!symbol.global->type) {
            return fail(
                diagnostic(Code::S2002, name.span, "the value of `{}` depends on itself", name.text)
                    .at(symbol.span, "declared here"));
        }
        auto* made = node<GlobalRef>(ExprKind::global, name.span, symbol.global->type);
        made->global = symbol.global;
        return made;
    }
    case SymbolKind::actor:
        if (symbol.actor->grain && symbol.actor->parameters.empty()) {
            return parts_.spawning.grain_reference({symbol, {}}, {}, name.span, /*activate=*/false);
        }
        return fail(diagnostic(Code::S2001, name.span, "`{}` is an actor, not a value", name.text)
                        .suggest(fmt::format("start one with `spawn {}`", name.text)));
    case SymbolKind::module:
        return fail(Code::S2001, name.span, "`{}` is a module, not a value", name.text);
    case SymbolKind::structure:
        return fail(diagnostic(Code::S2001, name.span, "`{}` is a type, not a value", name.text)
                        .suggest(collection_help(environment_.types.structure(symbol.structure),
                                                 name.text, /*is_empty=*/true)));
    default:
        return fail(Code::S2001, name.span, "`{}` is a type, not a value", name.text);
    }
}

Symbol Lookup::path_symbol(ast::Expr const* expression, std::string_view following)
{
    if (auto const* name = ast::get_if<ast::NameExpr>(expression)) {
        Symbol const found = find_local(name->name.text)
                                 ? Symbol{}
                                 : body_.context.scope->find_before(name->name.text, following);
        record_symbol(environment_, name->span, found);
        return found;
    }
    if (auto const* member = ast::get_if<ast::Member>(expression)) {
        Symbol const base = path_symbol(member->base, member->name.text);
        record_qualifier(environment_, member->name.span, base);
        if (base.kind == SymbolKind::module) {
            Symbol const found = base.module->find_own(member->name.text);
            record_symbol(environment_, member->name.span, found);
            return found;
        }
    }
    return {};
}

TypeRef Lookup::with_open_arguments(Symbol const& symbol, Span span)
{
    std::vector<TypeRef> arguments;
    for (std::size_t at = 0; at < symbol.type_parameters(); ++at) {
        arguments.push_back(any(span));
    }
    return types().apply(symbol, std::move(arguments), span);
}

TypeRef Lookup::path_type(ast::Expr const* expression)
{
    if (auto const* name = ast::get_if<ast::NameExpr>(expression)) {
        if (find_local(name->name.text)) {
            return nullptr;
        }
        Symbol const symbol = body_.context.scope->find(name->name.text);
        if (symbol.kind == SymbolKind::actor || symbol.kind == SymbolKind::supervisor ||
            symbol.kind == SymbolKind::trait || (symbol && !symbol.is_type())) {
            return nullptr;
        }
        // In `Set.new()`, the type arguments are inferred from the context.
        std::vector<TypeRef> arguments;
        for (std::size_t at = 0; at < symbol.type_parameters(); ++at) {
            arguments.push_back(any(expression->span));
        }
        return types().find_named(name->name.text, arguments, name->span);
    }
    if (expression->kind == ast::ExprKind::index) {
        ast::Expr const* written = ast::as<ast::Index>(*expression).base;
        auto const* base = ast::get_if<ast::NameExpr>(written);
        bool const named = base ? !find_local(base->name.text) : path_symbol(written).is_type();
        return named ? types().from_expression(expression) : nullptr;
    }
    if (expression->kind == ast::ExprKind::member) {
        Symbol const symbol = path_symbol(expression);
        if (symbol.is_type() && symbol.kind != SymbolKind::actor &&
            symbol.kind != SymbolKind::supervisor && symbol.kind != SymbolKind::trait) {
            return with_open_arguments(symbol, expression->span);
        }
    }
    return nullptr;
}

// -- undefined names

/// Returns the help text for a word of another language, such as `new`, or an empty string. An
/// entry that ends in `_` matches every word with that prefix.
static std::string_view advice_for(std::string_view word)
{
    constexpr auto known = std::to_array<std::pair<std::string_view, std::string_view>>({
        {"new", "write `Type { field: value }`; an actor starts with `spawn`"},
        {"delete", "remove it; a value is freed when nothing refers to it any more"},
        {"free", "remove it; a value is freed when nothing refers to it any more"},
        {"malloc", "write `[0; 10]` for ten zeros"},
        {"lambda", "write a closure as `|x| x + 1`"},
        {"throw", "write `fail SomeError.Case`"},
        {"raise", "write `fail SomeError.Case`"},
        {"repeat", "write `loop do … end`, and leave it with `break when done`"},
        {"reply", "bind the `Reply` in the pattern and send to it: `| Get(r) => r.send(value)`"},
        {"sender", "reply through the `Reply` of the message: `| Get(r) => r.send(value)`"},
        {"go", "start a task with `spawn f()` in a `nursery do … end`"},
        {"make", "write `Channel[i64].new(n)`"},
        {"Thread", "start a task with `spawn f()` in a `nursery do … end`"},
        {"Mutex", "keep the value in an actor, which handles one message at a time"},
        {"RwLock", "keep the value in an actor, which handles one message at a time"},
        {"WaitGroup", "remove it; a `nursery do … end` waits for its tasks"},
        {"range", "write `0..<n`"},
        {"int", "the type is `i64`; convert a number with `as i64`"},
        {"float", "the type is `f64`; convert a number with `as f64`"},
        {"str", "the type is `String`; convert a value with `$\"{value}\"`"},
        {"string", "the type is `String`; convert a value with `$\"{value}\"`"},
        {"send", "write `target.send(message)`"},
        {"try_send", "write `target.try_send(message)`"},
        {"send_after", "write `target.send_after(delay, message)`"},
        {"grain", "refer to a grain by its key, as in `Account(key)`"},
        {"io", "call `print`, `println`, `eprintln` or `read_line` without `io.`"},
        {"process", "write `args()`, `env(name)`, `exit(code)` or `os.run(program, arguments)`"},
        {"readFile", "write `fs.read(path)`"},
        {"writeFile", "write `fs.write(path, text)`"},
        {"mem", "remove the allocator; memory is managed automatically"},
        {"random_", "write `random.int(low, high)` or `random.float()`"},
        {"str_", "call a method of the string, as in `text.contains(part)`"},
        {"fs_", "call a function of the module `fs`, as in `fs.exists(path)`"},
        {"time_", "use a `Timestamp`, a `Duration` or the module `time`, as in `time.millis()`"},
        {"vector_", "use a list, as in `xs.push(value)`"},
        {"typeof", "write the type explicitly: `let x: i64 = …`"},
    });
    auto const found = std::ranges::find_if(known, [word](auto const& pair) {
        return pair.first.ends_with('_') ? word.starts_with(pair.first) : word == pair.first;
    });
    return found == known.end() ? advice_for_type(word) : found->second;
}

/// Returns whether the type `self` has a field or a method with this name.
static bool is_member(Environment& environment, TypeRef self, std::string_view name)
{
    auto const has = [&](auto const& fields) {
        return std::ranges::any_of(fields, [&](Field const& field) { return field.name == name; });
    };
    return self && ((self->kind == TypeKind::structure && has(self->structure->fields)) ||
                    !methods_of(environment, self, name).empty());
}

/// Returns whether the script binds the name twice, which hides it from the script's functions. If
/// so, it adds an explanation to the diagnostic.
static bool is_rebound(ModuleScope const& scope, std::string_view name, Diagnostic& problem)
{
    auto const rebound = scope.rebound.find(name);
    if (rebound == scope.rebound.end()) {
        return false;
    }
    problem.at(rebound->second, "bound for the second time here")
        .suggest("a function can only use a name that the script binds once; rename one of the "
                 "bindings");
    return true;
}

static void add_actor_names(Actor const& actor, bool call, Names& names)
{
    names.push_back(call ? "stop" : "self");
    if (call && actor.storage) {
        names.insert(names.end(), {"save", "erase", "stored_at"});
    }
}

/// Returns the names in scope in the body and the enclosing actor. If `call` is set, it returns
/// only the names that can be called.
std::vector<std::string_view> Lookup::names_here(bool call)
{
    Names own;
    for (Local const* local : body_.scopes.all()) {
        TypeKind const kind = resolve(local->type)->kind;
        if (!call || kind == TypeKind::function || kind == TypeKind::variable) {
            own.push_back(local->name);
        }
    }
    if (body_.acknowledgement && !call) {
        own.push_back("reply");
    }
    if (body_.actor) {
        add_actor_names(*body_.actor, call, own);
    }
    if (body_.own_functions) {
        for (Function const* function : *body_.own_functions) {
            own.push_back(function->name);
        }
    }
    return own;
}

Expr* Lookup::undefined(ast::Name name, Role role, ast::Call const* syntax)
{
    bool const call = role == Role::callee;
    if (body_.context.scope->is_poisoned(name.text) ||
        report_hidden_by_sibling(environment_, *body_.context.scope, name)) {
        return error_node(name.span);
    }
    if (name.text == "_") {
        environment_.unsupported(name.span, "`_` as a value",
                                 "write an explicit closure: `|value| value + 1`");
        return error_node(name.span);
    }
    // The user may have written a conversion as a call, such as `i64("3")`.
    if (call && name.text.front() >= 'a') {
        if (TypeRef const type = types().find_named(name.text, {}, name.span)) {
            auto problem =
                diagnostic(Code::S0002, name.span, "`{}` is a type, not a function", name.text);
            if (syntax) {
                offer_conversion(problem, *syntax, type);
            }
            return fail(problem.suggest(fmt::format("convert a number with `as {}`", name.text)));
        }
    }
    auto problem = diagnostic(call ? Code::S0002 : Code::S0001, name.span, "undefined {} `{}`",
                              call ? "function" : "identifier", name.text);
    if (name.text == "self" && body_.context.self && !body_.actor) {
        offer_self_parameter(problem, environment_, body_.outermost_function());
        return fail(problem.suggest("write `self` as the first parameter"));
    }
    if (is_member(environment_, body_.context.self, name.text)) {
        std::string_view const also =
            body_.scopes.find("self") ? "" : ", with `self` as the first parameter";
        if (also.empty()) {
            problem.edits = {{name.span, fmt::format("self.{}", name.text)}};
        }
        return fail(problem.suggest(fmt::format("write `self.{}`{}", name.text, also)));
    }
    if (name.text == "reload" && body_.actor && body_.actor->grain) {
        return fail(problem.note("a grain cannot return to its stored state")
                        .suggest("change a copy, as in `var draft := items`, and assign it to the "
                                 "field once the change is certain"));
    }
    if (is_rebound(*body_.context.scope, name.text, problem)) {
        return fail(std::move(problem));
    }
    if (!call && is_callable_name(*body_.context.scope, name.text)) {
        return fail(diagnostic(Code::S0001, name.span, "`{}` is not a value", name.text)
                        .suggest(fmt::format("call it: `{}(…)`", name.text)));
    }
    problem.note(call ? "no function with this name is in scope"
                      : "no binding with this name is in scope");
    if (deserves_suggestion(environment_, problem)) {
        suggest_name(problem, name, role);
    }
    return fail(std::move(problem));
}

/// Suggests a similar name, or else what to write instead.
void Lookup::suggest_name(Diagnostic& problem, ast::Name name, Role role)
{
    bool const call = role == Role::callee;
    Names const names =
        call ? callable_names(*body_.context.scope) : value_names(*body_.context.scope, name.text);
    std::string const near{nearest_name(name.text, names_here(call), names)};
    // `Array` resembles the module `array`, but is meant as a type.
    if (!near.empty() && advice_for_type(name.text).empty()) {
        problem.suggest(fmt::format("did you mean `{}`?", near), near);
        if (Local const* local = body_.scopes.find(near)) {
            problem.at(local->span, fmt::format("`{}` bound here", near));
        }
    } else if (std::string_view const advice = advice_for(name.text); !advice.empty()) {
        problem.suggest(std::string(advice));
        if (name.text == "throw" || name.text == "raise") {
            problem.fix({{name.span, "fail"}}, "write `fail`");
        }
    } else if (role == Role::target) {
        problem.suggest(fmt::format("declare it: `let {} = …`{}", name.text,
                                    body_.actor ? ", or as a `var` of the actor" : ""));
        if (!body_.actor) {
            problem.edits = {{name.span, fmt::format("let {}", name.text)}};
        }
    }
}

/// Returns the names of the functions of a module that other modules can see.
static Names visible_functions(ModuleScope const& module)
{
    Names names;
    for (auto const& [known, overloads] : module.functions) {
        if (overloads.front()->visible || !module.uses_visibility) {
            names.push_back(known);
        }
    }
    return names;
}

Expr* Lookup::no_function_of_module(ModuleScope const& module, ast::Name name)
{
    auto problem = diagnostic(Code::S0002, name.span, "module `{}` has no function `{}`",
                              module_name(module), name.text);
    if (deserves_suggestion(environment_, problem)) {
        suggest_nearest(problem, name.text, visible_functions(module));
    }
    return fail(std::move(problem));
}

Expr* Lookup::no_value_of_module(ModuleScope const& module, ast::Name name)
{
    if (module.is_poisoned(name.text)) {
        return error_node(name.span);
    }
    auto problem = diagnostic(Code::S0001, name.span, "module `{}` has no member `{}`",
                              module_name(module), name.text);
    if (deserves_suggestion(environment_, problem)) {
        Names names = visible_functions(module);
        for (auto const& [known, symbol] : module.names) {
            if (symbol.kind != SymbolKind::module && (symbol.visible || !module.uses_visibility)) {
                names.push_back(known);
            }
        }
        suggest_nearest(problem, name.text, names);
    }
    return fail(std::move(problem));
}

} // namespace janus::semantics

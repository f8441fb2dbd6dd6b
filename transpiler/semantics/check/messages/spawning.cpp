// Checks the expressions that start actors, grains and supervisors, and the calls on a supervisor.

#include "semantics/check/messages/messages.hpp"

#include "semantics/check/body/body_checker.hpp"
#include "semantics/check/definitions.hpp"
#include "semantics/declare/actor_annotations.hpp"
#include "semantics/declare/annotations.hpp"

namespace janus::semantics {

// -- spawning

Expr* Spawning::spawn(ast::Spawn const& expression)
{
    if (expression.body || !expression.target || expression.async) {
        node_option(expression, {});
        return parts_.tasks.spawn_task(expression);
    }
    ast::Expr const* target = expression.target;
    ast::List<ast::Argument> arguments;
    if (auto const* call = ast::get_if<ast::Call>(target)) {
        target = call->callee;
        arguments = call->arguments;
    }
    ActorClass const named = named_actor(target);
    Symbol const symbol = named.symbol;
    if (!symbol) {
        auto const* name = ast::get_if<ast::NameExpr>(target);
        if (name && body_.context.scope->is_poisoned(name->name.text)) {
            parts_.calls.check_each(arguments);
            return error_node(expression.span);
        }
        // An unknown callee is reported as an undefined actor, unless the call could start a task.
        bool const task = expression.target != target && !body_.nurseries.empty();
        if (name && !task && !find_local(name->name.text) &&
            !is_callable_name(*body_.context.scope, name->name.text)) {
            parts_.calls.check_each(arguments);
            auto problem =
                diagnostic(Code::S0001, name->name.span, "undefined actor `{}`", name->name.text);
            suggest_nearest(
                problem, name->name.text, names_where(*body_.context.scope, [](Symbol const& each) {
                    return each.kind == SymbolKind::actor || each.kind == SymbolKind::supervisor;
                }));
            return fail(std::move(problem));
        }
    }
    ast::Expr const* const node = node_option(expression, symbol);
    if (symbol.kind == SymbolKind::actor) {
        return symbol.actor->grain
                   ? grain_reference(named, arguments, expression.span, /*activate=*/true)
                   : spawn_actor(named, arguments, expression.span, node);
    }
    if (symbol.kind == SymbolKind::supervisor) {
        return start_supervisor(*symbol.supervisor, arguments, expression.span);
    }
    return parts_.tasks.spawn_task(expression);
}

Diagnostic misplaced_node_option(Symbol const& target, Span span)
{
    auto problem = diagnostic(Code::P0010, span, "only an actor can be given a `node`");
    if (target.kind == SymbolKind::actor) {
        problem.suggest("the cluster places a grain; use `@requires` or `cluster.migrate`");
    } else if (target.kind == SymbolKind::supervisor) {
        problem.suggest("a supervisor runs where it is started; give `node` to its children");
    } else {
        problem.suggest("do the work in an actor, and start that actor on the node");
    }
    return problem;
}

/// Returns the value of the option `node:`, or null if there is none. Reports all other options.
ast::Expr const* Spawning::node_option(ast::Spawn const& expression, Symbol const& target)
{
    ast::Expr const* node = nullptr;
    for (ast::Argument const& option : expression.options) {
        if (option.name.text != "node") {
            report(diagnostic(Code::P0010, option.name.span, "`spawn` has no option `{}`",
                              option.name.text)
                       .note("its only option is `node`")
                       .suggest("write named arguments in parentheses: `spawn Worker(size: 1)`"));
        } else if (node != nullptr) {
            report(Code::S0008, option.name.span, "`node` is given twice");
        } else if (target.kind != SymbolKind::actor || target.actor->grain) {
            report(misplaced_node_option(target, option.name.span));
        } else {
            node = option.value;
        }
    }
    return node;
}

NodeChoice Spawning::node_choice(ast::Expr const* value)
{
    if (value == nullptr) {
        return {"any"};
    }
    if (value->kind != ast::ExprKind::enum_literal) {
        return {{}, check_as(value, environment_.string())};
    }
    std::string_view const word = option_word(value);
    if (word != "any" && word != "other") {
        report(diagnostic(Code::S2001, value->span,
                          "`node` must be `.any`, `.other` or the name of a node")
                   .suggest(fmt::format("write a name as a string: `node: \"{}\"`", word)));
    }
    return {word};
}

/// Returns the default value of an actor's or supervisor's parameter, or null if it has none.
Expr* Spawning::default_of_actor_parameter(Local const& parameter, TypeRef type)
{
    auto const found = environment_.parameter_defaults.find(&parameter);
    if (found == environment_.parameter_defaults.end()) {
        return nullptr;
    }
    BodyChecker checker{environment_, {found->second.scope, {}, nullptr}};
    Expr* value = checker.check(found->second.value, type);
    checker.finish();
    return value;
}

std::vector<Expr*> Spawning::constructor_arguments(std::vector<Local*> const& parameters,
                                                   ast::List<ast::Argument> arguments,
                                                   std::string_view what, Span span,
                                                   Substitution const& substitution)
{
    auto const type = [&](std::size_t at) {
        return substitute(environment_.types, parameters[at]->type, substitution);
    };
    std::vector<Expr*> values(parameters.size(), nullptr);
    if (auto problem = find_naming_error(std::string(what), item_names(parameters), arguments)) {
        report(std::move(*problem));
        parts_.calls.check_each(arguments);
        for (Expr*& value : values) {
            value = error_node(span);
        }
        return values;
    }
    std::size_t next = 0;
    for (ast::Argument const& argument : arguments) {
        std::size_t at = next;
        if (argument.name) {
            at = 0;
            while (at < parameters.size() && parameters[at]->name != argument.name.text) {
                ++at;
            }
            if (at < parameters.size()) {
                record_name(environment_, argument.name.span, parameters[at]);
            }
        } else {
            ++next;
        }
        if (argument.value && at >= parameters.size()) {
            check(argument.value);
        } else if (argument.value) {
            values[at] = check_as(argument.value, type(at));
        }
    }
    for (std::size_t at = 0; at < values.size(); ++at) {
        if (!values[at]) {
            values[at] = default_of_actor_parameter(*parameters[at], type(at));
        }
    }
    std::size_t const given = static_cast<std::size_t>(
        std::ranges::count_if(values, [](Expr const* value) { return value != nullptr; }));
    if (given != parameters.size() || arguments.size() > parameters.size()) {
        wrong_argument_count(what, parameters.size(), arguments.size(), span);
    }
    for (Expr*& value : values) {
        value = value ? value : error_node(span);
    }
    return values;
}

ActorClass Spawning::named_actor(ast::Expr const* expression)
{
    ActorClass named;
    auto const* index = ast::get_if<ast::Index>(expression);
    named.symbol = parts_.lookup.path_symbol(index ? index->base : expression);
    if (!index) {
        return named;
    }
    if (named.symbol.kind != SymbolKind::actor) {
        return {};
    }
    for (ast::IndexArgument const& argument : index->arguments) {
        TypeRef const type =
            argument.type ? types().read(argument.type) : types().from_expression(argument.value);
        named.type_arguments.push_back(type ? type : environment_.error_type());
    }
    return named;
}

/// Chooses the actor's type arguments, which are either written or fresh variables. Returns false
/// after reporting a wrong number of them.
bool Spawning::instantiate_actor(ActorClass const& which, Span span, Substitution& substitution,
                                 std::vector<TypeRef>& chosen)
{
    Actor& actor = *which.symbol.actor;
    if (!which.type_arguments.empty() && which.type_arguments.size() != actor.generics.size()) {
        wrong_argument_count(fmt::format("`{}[…]`", actor.name), actor.generics.size(),
                             which.type_arguments.size(), span);
        return false;
    }
    PendingBounds pending;
    pending.name = std::string(actor.name);
    pending.span = span;
    for (std::size_t at = 0; at < actor.generics.size(); ++at) {
        TypeRef const parameter = actor.generics[at].type;
        chosen.push_back(which.type_arguments.empty() ? any(span) : which.type_arguments[at]);
        substitution[parameter->number] = chosen.back();
    }
    for (std::size_t at = 0; at < actor.generics.size(); ++at) {
        for (TypeRef const bound : actor.generics[at].type->bounds) {
            pending.wanted.emplace_back(chosen[at],
                                        substitute(environment_.types, bound, substitution));
        }
    }
    if (!pending.wanted.empty()) {
        body_.pending_bounds.push_back(std::move(pending));
    }
    return true;
}

Expr* Spawning::actor_intrinsic(Intrinsic kind, ActorClass const& which,
                                ast::List<ast::Argument> arguments, Span span)
{
    Actor& actor = *which.symbol.actor;
    Substitution substitution;
    std::vector<TypeRef> chosen;
    if (!instantiate_actor(which, span, substitution, chosen)) {
        return error_node(span);
    }
    std::string const what = fmt::format("{} `{}`", actor.grain ? "grain" : "actor", actor.name);
    std::vector<Expr*> values =
        constructor_arguments(actor.parameters, arguments, what, span, substitution);
    TypeRef const message = actor.message
                                ? substitute(environment_.types, actor.message, substitution)
                                : scalar(TypeKind::void_);
    auto* made = intrinsic(kind, std::move(values), environment_.actor_ref(message), span);
    made->actor = &actor;
    made->type_arguments = type_list(chosen);
    return made;
}

Expr* Spawning::spawn_actor(ActorClass const& which, ast::List<ast::Argument> arguments, Span span,
                            ast::Expr const* node)
{
    if (which.symbol.actor->module != body_.context.scope->module) {
        need_cluster(span, "actors");
    }
    if (node == nullptr && node_capabilities(*which.symbol.actor).empty()) {
        return actor_intrinsic(Intrinsic::spawn_actor, which, arguments, span);
    }
    which.symbol.actor->is_remote = true;
    Expr* const made = actor_intrinsic(Intrinsic::spawn_remote, which, arguments, span);
    NodeChoice const choice = node_choice(node);
    if (made->kind == ExprKind::intrinsic) {
        auto& call = as<IntrinsicCall>(*made);
        std::vector<Expr*> values(call.arguments.begin(), call.arguments.end());
        if (choice.name != nullptr) {
            values.push_back(choice.name);
        }
        call.arguments = list(values);
        call.text = choice.word;
    }
    return made;
}

Expr* Spawning::grain_reference(ActorClass const& which, ast::List<ast::Argument> arguments,
                                Span span, bool activate)
{
    return actor_intrinsic(activate ? Intrinsic::activate_grain : Intrinsic::grain_reference, which,
                           arguments, span);
}

Expr* Spawning::start_supervisor(Supervisor& supervisor, ast::List<ast::Argument> arguments,
                                 Span span)
{
    std::vector<Expr*> values = constructor_arguments(
        supervisor.parameters, arguments, fmt::format("supervisor `{}`", supervisor.name), span);
    auto* made = intrinsic(Intrinsic::start_supervisor, std::move(values),
                           environment_.types.supervisor_ref(&supervisor), span);
    made->supervisor = &supervisor;
    return made;
}

// -- supervisor calls

/// Returns the type of a reference to the child.
static TypeRef reference_to(Environment& environment, ChildSpec const& child)
{
    if (child.supervisor) {
        return environment.types.supervisor_ref(child.supervisor);
    }
    if (!child.actor) {
        return environment.actor_ref(environment.types.variants(environment.builtins.os_process));
    }
    TypeRef const message = child.actor->message;
    return environment.actor_ref(
        message ? substitute(environment.types, message, substitution_of(child))
                : environment.scalar(TypeKind::void_));
}

Expr* SupervisorCalls::supervisor_method(Expr* receiver, ast::Name name,
                                         CallArguments const& arguments, TypeRef expected)
{
    if (name.text == "child") {
        return supervisor_child(receiver, arguments, expected);
    }
    if (name.text == "start_child") {
        return start_child(receiver, arguments);
    }
    std::string const full = "Supervisor." + std::string(name.text);
    auto const found = environment_.prelude.functions.find(full);
    if (found == environment_.prelude.functions.end()) {
        return fail(
            diagnostic(Code::S0001, name.span, "a supervisor has no method `{}`", name.text)
                .suggest(
                    "use `child`, `children`, `status`, `start_child`, `stop_child` or `stop`"));
    }
    Function& function = *found->second.front();
    std::vector<Expr*> values{receiver};
    std::size_t const wanted = function.parameters.size();
    if (arguments.written.size() != wanted) {
        return wrong_argument_count(quoted(name.text), wanted, arguments.written.size(),
                                    arguments.span);
    }
    for (std::size_t at = 0; at < wanted; ++at) {
        values.push_back(check_as(arguments.written[at].value, function.parameters[at]->type));
    }
    return call_builtin(function, std::move(values), function.result, arguments.span);
}

Expr* SupervisorCalls::supervisor_child(Expr* receiver, CallArguments const& arguments,
                                        TypeRef expected)
{
    if (arguments.written.size() != 1 || !arguments.written[0].value) {
        return wrong_argument_count("`child`", 1, arguments.written.size(), arguments.span);
    }
    Supervisor const& supervisor = *resolve(receiver->type)->supervisor;
    Expr* id = check_as(arguments.written[0].value, environment_.string());
    if (is_error(id)) {
        return id;
    }
    if (id->kind != ExprKind::string) {
        // If the id is computed at run time, the child's protocol must be inferred from the
        // context.
        TypeRef const found = environment_.option(environment_.actor_ref(any(arguments.span)));
        if (expected && resolve(expected)->kind == TypeKind::option) {
            inference_.unify(found, expected);
        }
        return intrinsic(Intrinsic::supervisor_child, {receiver, id}, found, arguments.span);
    }
    std::vector<std::string_view> names;
    for (ChildSpec const& child : supervisor.children) {
        names.push_back(child.id);
        if (child.id == as<Text>(*id).value) {
            return intrinsic(Intrinsic::supervisor_child, {receiver, id},
                             reference_to(environment_, child), arguments.span);
        }
    }
    auto problem = diagnostic(Code::S0001, id->span, "supervisor `{}` has no child `{}`",
                              supervisor.name, as<Text>(*id).value);
    if (std::string const near{nearest_name(as<Text>(*id).value, names)}; !near.empty()) {
        problem.suggest(fmt::format("did you mean `{}`?", near));
        problem.edits = {{id->span, fmt::format("\"{}\"", near)}};
    }
    return fail(std::move(problem));
}

Expr* SupervisorCalls::start_child(Expr* receiver, CallArguments const& arguments)
{
    Supervisor const& supervisor = *resolve(receiver->type)->supervisor;
    if (arguments.written.empty() || !arguments.written[0].value) {
        return fail(Code::S2001, arguments.span, "`start_child` needs the id of a pool");
    }
    Expr* id = check_as(arguments.written[0].value, environment_.string());
    for (ChildSpec const& child : supervisor.children) {
        if (id->kind != ExprKind::string || child.id != as<Text>(*id).value ||
            (!child.actor && !child.supervisor)) {
            continue;
        }
        std::vector<Expr*> values = parts_.spawning.constructor_arguments(
            child.actor ? child.actor->parameters : child.supervisor->parameters,
            arguments.written.subspan(1), describe_child(child), arguments.span,
            substitution_of(child));
        values.insert(values.begin(), {receiver, id});

        auto* made =
            intrinsic(child.is_remote ? Intrinsic::start_remote_child : Intrinsic::start_child,
                      std::move(values), reference_to(environment_, child), arguments.span);
        made->actor = child.actor;
        made->supervisor = child.supervisor;
        made->type_arguments = list(child.type_arguments);
        return made;
    }
    return fail(
        diagnostic(Code::S0001, id->span, "supervisor `{}` has no such pool", supervisor.name)
            .suggest("declare one with `child Worker, kind: pool`"));
}

} // namespace janus::semantics

// Checks a call of a known function: its type arguments, its arguments and its result.

#include "semantics/check/calls/calls.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/definitions.hpp"
#include "semantics/program/places.hpp"

namespace janus::semantics {

// -- the call

Expr* FunctionCalls::call_overloads(std::vector<Function*> const& overloads,
                                    CallArguments const& arguments, TypeRef expected,
                                    std::vector<TypeRef> const& type_arguments,
                                    std::string_view name)
{
    if (Expr* const refused = refuse_graft(*overloads.front(), arguments.span)) {
        return refused;
    }
    Function* function = parts_.overloads.choose(overloads, arguments, name);
    return function ? call_function(*function, arguments, expected, type_arguments)
                    : error_node(arguments.span);
}

TypeRef FunctionCalls::result_of(Function& function, Span span)
{
    function.named = true;
    note_use(environment_, function);
    if (function.is_private && function.module != body_.context.scope->module) {
        report(diagnostic(Code::S4004, span, "the method `{}` is private", function.name)
                   .at(function.span, "declared here without `pub`, beside a method with it"));
    }
    if (!function.result) {
        check_callee(environment_, function);
    }
    if (!function.result) {
        report(diagnostic(
                   Code::S2002, span,
                   "the result type of `{}` cannot be inferred, because the function calls itself",
                   function.name)
                   .suggest("write its result type: `-> T`")
                   .at(function.span, "declared here"));
        function.result = environment_.error_type();
    }
    return function.result;
}

Expr* FunctionCalls::argument(Function const& function, Local const& parameter,
                              ast::Expr const* written, TypeRef type)
{
    if (parameter.reference && parameter.mutable_) {
        return parts_.places.reference_argument(written, type, parameter.name);
    }
    if (function.role == LibraryRole::installs_stand_in && &parameter == function.parameters[0]) {
        return replaced_function(written, type);
    }
    if (function.role == LibraryRole::serves_api && &parameter == function.parameters[1]) {
        return unit(written->span); // The names go into `Call::grains`.
    }
    if (parameter.type->kind == TypeKind::dyn && function.kind != FunctionKind::builtin) {
        return as_argument(check_as(written, type));
    }
    if (parameter.type->kind == TypeKind::function && !parameter.type->flag) {
        return function_argument(function, written, type);
    }
    if (function.kind == FunctionKind::builtin && function.owner == environment_.string() &&
        parameter.type == function.owner) {
        return string_argument(written);
    }
    if (parameter.type->kind == TypeKind::parameter && !parameter.type->bounds.empty() &&
        parameter.type->bounds[0]->trait == environment_.builtins.iterable) {
        return parts_.operators.with_type(collection_argument(written, type), type);
    }
    if (function.role == LibraryRole::encodes_json &&
        inference_.is_variable(type, VariableKind::any)) {
        parts_.literals.mark_json_objects(written);
    }
    if (function.role == LibraryRole::sends_body &&
        (parameter.name == "body" || parameter.name == "part")) {
        Expr* const body = check(written, type);
        return resolve(body->type)->structure == environment_.builtins.bytes ? body
                                                                             : coerce(body, type);
    }
    bool const time =
        parameter.name == "timeout" || parameter.name == "idle" || parameter.name == "milliseconds";
    Expr* value = time && !function.module
                      ? parts_.expressions.check_time(written, /*as_number=*/true)
                      : check_as(written, type);
    return parameter.type->open ? parts_.operators.with_type(value, type) : value;
}

/// Checks an argument of function type. A function that suspends is accepted, because the callee is
/// then specialised for it (see waiting_variants.hpp). A library method also accepts a function
/// that takes the elements of a tuple instead of the tuple.
Expr* FunctionCalls::function_argument(Function const& callee, ast::Expr const* written,
                                       TypeRef type)
{
    bool const spreads = callee.kind == FunctionKind::builtin && callee.owner;
    if (auto const* closure = ast::get_if<ast::Closure>(written); closure && spreads) {
        type = spread_to(type, closure->parameters.size());
    }
    Expr* value = parts_.coercions.widen_function(check(written, type), type);
    TypeRef const given = resolve(value->type);
    if (given->kind == TypeKind::function && spreads) {
        type = spread_to(type, given->arguments.size() - 1);
    }
    if (given->kind != TypeKind::function || !given->flag) {
        return coerce(value, type);
    }
    std::vector<TypeRef> const parts{given->arguments.begin(), given->arguments.end()};
    TypeRef const plain = environment_.types.composite(TypeKind::function, parts);
    return inference_.unify(plain, type) ? value : parts_.coercions.mismatch(value, type);
}

/// Suppresses follow-up errors about the type parameters that an invalid argument left unresolved.
static void poison_open_parameters(Inference& inference, Substitution const& substitution,
                                   std::vector<Expr*> const& arguments, TypeRef error)
{
    if (std::ranges::none_of(arguments, [&](Expr const* argument) {
            return argument && inference.resolve(argument->type) == error;
        })) {
        return;
    }
    for (auto const& [parameter, type] : substitution) {
        if (TypeRef const open = inference.resolve(type); open->kind == TypeKind::variable) {
            inference.bind(open, error);
        }
    }
}

Expr* FunctionCalls::call_function(Function& function, CallArguments const& arguments,
                                   TypeRef expected, std::vector<TypeRef> const& type_arguments,
                                   TypeRef static_owner)
{
    record_callee(environment_, function, arguments);
    std::vector<ast::Argument const*> placed;
    std::size_t const skip = arguments.receiver ? 1 : 0;
    if (!place_arguments(function, arguments, placed)) {
        return report_bad_arguments(function, arguments);
    }
    TypeRef const owner = arguments.receiver ? resolve(arguments.receiver->type) : static_owner;
    std::vector<TypeRef> variables;
    auto const& written = type_arguments.empty() ? arguments.type_arguments : type_arguments;
    auto const substitution = instantiate(function, owner, written, variables, arguments.span);
    auto actual = [&](TypeRef type) { return substitute(environment_.types, type, substitution); };
    TypeRef const result = actual(result_of(function, arguments.span));
    // The expected type may fix type parameters before the arguments are looked at.
    if (expected && (!variables.empty() || static_owner) &&
        resolve(result)->kind != TypeKind::parameter &&
        resolve(result)->kind == resolve(expected)->kind) {
        inference_.unify(result, expected);
    }
    std::vector<Expr*> values(function.parameters.size(), nullptr);
    if (skip) {
        values[0] = arguments.receiver;
        bool const of_type = function.owner && function.owner->kind != TypeKind::parameter &&
                             function.kind != FunctionKind::builtin;
        if (of_type || !function.owner) {
            values[0] = as_argument(coerce(values[0], actual(function.parameters[0]->type)));
        }
        if (borrows(function, 0) && function.parameters[0]->mutable_ && !is_error(values[0])) {
            parts_.places.check_assignable(values[0], values[0]->span);
        }
    }
    // Closures are checked last, because the other arguments may determine their parameter types.
    for (bool closures : {false, true}) {
        if (closures) {
            infer_from_bounds(function, substitution);
        }
        for (std::size_t at = skip; at < values.size(); ++at) {
            if (function.parameters[at] == function.context) {
                continue;
            }
            if (!placed[at]) {
                if (closures) { // by now the type arguments are inferred as far as possible
                    values[at] = parts_.defaults.default_of_parameter(function, at, substitution);
                }
                continue;
            }
            bool const closure = placed[at]->value->kind == ast::ExprKind::closure ||
                                 placed[at]->value->kind == ast::ExprKind::operator_reference;
            if (closure != closures) {
                continue;
            }
            Local const& parameter = *function.parameters[at];
            values[at] = argument(function, parameter, placed[at]->value, actual(parameter.type));
        }
    }
    poison_open_parameters(inference_, substitution, values, environment_.error_type());
    parts_.steps.settle_call(function, values, result);
    if (Expr* context = parts_.contexts.argument(function, arguments.span)) {
        values.back() = context;
    }
    check_bounds(function, substitution, arguments.span);
    parts_.tasks.require_await(function, arguments.span);
    auto* made = node<Call>(ExprKind::call, arguments.span, result);
    made->function = &function;
    made->arguments = list(values);
    made->type_arguments = type_list(variables);
    made->static_owner = skip ? nullptr : static_owner;
    made->trait = is_trait_method(function) ? actual(function.owner->bounds[0]) : nullptr;

    if (function.role == LibraryRole::serves_api) {
        made->grains = exposed_grains(placed[1]->value);
    } else if (skip && !(owner && owner->kind == TypeKind::slice)) {
        check_receiver_mutation(function, arguments);
    }
    return made;
}

void FunctionCalls::check_receiver_mutation(Function& function, CallArguments const& arguments)
{
    if (function.owner) {
        check_callee(environment_, function);
    }
    if (!function.mutates_self) {
        return parts_.places.record_receiver_use(function, arguments.receiver);
    }
    parts_.places.require_place(arguments.receiver, {function.name, function.span}, arguments.span);
    parts_.narrowing.forget_null_test(*arguments.receiver); // `option.take()` makes it null
}

// -- instantiation
// Creates the type variables for a call of a generic function, and collects their trait bounds.

Substitution FunctionCalls::instantiate(Function const& function, TypeRef owner,
                                        std::vector<TypeRef> const& type_arguments,
                                        std::vector<TypeRef>& variables, Span span)
{
    if (type_arguments.size() > function.generics.size()) {
        report(Code::S2001, span, "`{}` takes {}, {} given", function.name,
               count_with_noun(function.generics.size(), "type argument"), type_arguments.size());
    }
    Substitution substitution;
    std::vector<TypeParameter> const& outer =
        environment_.function_syntax[&function].outer_generics;
    // The type parameters of an actor are not substituted inside that actor.
    for (std::size_t at = 0; at < outer.size() && !function.actor; ++at) {
        // In a trait's default method, the trait's parameters are already replaced by concrete
        // types.
        if (outer[at].type->kind != TypeKind::parameter ||
            substitution.contains(outer[at].type->number)) {
            continue;
        }
        TypeRef const variable = any(span);
        substitution[outer[at].type->number] = variable;
        if (owner && function.kind == FunctionKind::builtin && at < owner->arguments.size()) {
            inference_.unify(variable, owner->arguments[at]);
        }
    }
    if (owner && function.owner && function.owner->kind == TypeKind::parameter) {
        substitution[function.owner->number] = owner; // binds `Self` of a trait method
        if (!function.owner->bounds.empty()) {
            add_trait_arguments(*function.owner->bounds[0]->trait, owner, substitution, span);
        }
    } else if (owner && function.owner && function.kind != FunctionKind::builtin) {
        inference_.unify(substitute(environment_.types, function.owner, substitution), owner);
    }
    for (std::size_t at = 0; at < function.generics.size(); ++at) {
        // In a call such as `array.create(n)`, no argument determines the element type.
        bool const only_named = function.cpp_name.ends_with("<>");
        TypeRef const variable = at < type_arguments.size() ? type_arguments[at]
                                 : only_named               ? any_or_integer(span)
                                                            : any(span);
        substitution[function.generics[at].type->number] = variable;
        variables.push_back(variable);
    }
    if (owner && function.kind == FunctionKind::builtin && function.owner && !function.is_static) {
        match_receiver(function, substitution, owner, span);
        // The receiver's elements are fixed, whereas the result can be widened to what is expected.
        infer_elements(function, substitution);
    }
    return substitution;
}

/// Adds to `known` the type arguments with which `type` implements the trait.
void FunctionCalls::add_trait_arguments(Trait const& trait, TypeRef type, Substitution& known,
                                        Span span)
{
    if (trait.generics.empty()) {
        return;
    }
    std::vector<TypeRef> const all = implementations(environment_, type, trait);
    for (std::size_t at = 0; at < trait.generics.size(); ++at) {
        known[trait.generics[at].type->number] =
            all.size() == 1 ? all.front()->arguments[at] : any(span);
    }
}

/// Infers type arguments from trait bounds. If `Box[i64]` implements `Container[i64]`, then passing
/// it for the `C` of `[T, C: Container[T]]` makes `T` an `i64`.
void FunctionCalls::infer_from_bounds(Function const& function, Substitution const& substitution)
{
    infer_elements(function, substitution); // check_bounds reports a mismatch later
    for (TypeParameter const& parameter : function.generics) {
        for (TypeRef const bound : parameter.type->bounds) {
            if (bound->arguments.empty()) {
                continue;
            }
            TypeRef const type = inference_.shown(substitution.at(parameter.type->number));
            std::vector<TypeRef> const all = implementations(environment_, type, *bound->trait);
            if (all.size() == 1) {
                inference_.unify(substitute(environment_.types, bound, substitution), all.front());
            }
        }
    }
}

void FunctionCalls::check_bounds(Function const& function, Substitution const& substitution,
                                 Span span)
{
    if (std::optional<ArgumentMismatch> const mismatch = infer_elements(function, substitution)) {
        return abandon(function, substitution, *mismatch, span);
    }
    PendingBounds pending;
    auto add = [&](TypeParameter const& parameter, std::span<TypeRef const> bounds) {
        // The `Item` of a shared method of the library may be any type, such as a map's `(K, V)`.
        if (parameter.type->kind == TypeKind::parameter &&
            !substitution.contains(parameter.type->number)) {
            return;
        }
        for (TypeRef const bound : bounds) {
            pending.wanted.emplace_back(
                substitute(environment_.types, parameter.type, substitution),
                substitute(environment_.types, bound, substitution));
        }
    };
    FunctionSyntax const& syntax = environment_.function_syntax[&function];
    for (auto const* parameters : {&function.generics, &syntax.outer_generics}) {
        for (TypeParameter const& parameter : *parameters) {
            add(parameter, parameter.type->bounds);
        }
    }
    for (auto const& [parameter, bounds] : syntax.where) {
        add(parameter, bounds);
    }
    if (pending.wanted.empty()) {
        return;
    }
    pending.name = std::string(function.name);
    pending.span = span;
    body_.pending_bounds.push_back(std::move(pending));
}

// -- arguments

void record_callee(Environment& environment, Function const& function,
                   CallArguments const& arguments)
{
    CallSite* const site = record_call(environment, arguments.span, arguments.written);
    if (!site) {
        return;
    }
    site->callee = &function;
    site->has_receiver = arguments.receiver && site->arguments.size() == arguments.written.size();
    // A property is called without parentheses, so the call ends with its name.
    record_name(environment,
                site->name.empty() ? name_at_end(site->span, function.name) : site->name,
                &function);
    for (ast::Argument const& argument : arguments.written) {
        auto const named = std::ranges::find(function.parameters, argument.name.text, &Local::name);
        if (argument.name && named != function.parameters.end()) {
            record_name(environment, argument.name.span, *named);
        }
    }
}

/// Returns whether the argument is a closure in the last position, where it may follow named
/// arguments without having a name.
static bool is_trailing_closure(ast::Argument const& argument, ast::List<ast::Argument> all)
{
    return &argument == &all.back() && argument.value &&
           argument.value->kind == ast::ExprKind::closure;
}

bool FunctionCalls::place_arguments(Function const& function, CallArguments const& arguments,
                                    std::vector<ast::Argument const*>& placed)
{
    FunctionSyntax const& syntax = environment_.function_syntax[&function];
    std::size_t const skip = arguments.receiver ? 1 : 0;
    placed.assign(function.parameters.size(), nullptr);
    std::size_t next = skip;
    bool has_named = false;
    for (ast::Argument const& argument : arguments.written) {
        std::size_t at = next;
        if (argument.name) {
            at = skip;
            while (at < function.parameters.size() &&
                   function.parameters[at]->name != argument.name.text) {
                ++at;
            }
            has_named = true;
        } else if (has_named && !is_trailing_closure(argument, arguments.written)) {
            return false;
        } else {
            while (at < placed.size() && placed[at]) {
                ++at;
            }
            next = at + 1;
        }
        bool const given = at < placed.size() && !placed[at] && argument.value;
        if (!given || function.parameters[at] == function.context) {
            return false;
        }
        placed[at] = &argument;
    }
    for (std::size_t at = skip; at < placed.size(); ++at) {
        bool const filled = placed[at] || function.parameters[at] == function.context;
        if (!filled && !(syntax.syntax && syntax.syntax->parameters[at].value)) {
            return false;
        }
    }
    return true;
}

std::optional<Diagnostic> find_naming_error(std::string const& callee, Names const& parameters,
                                            ast::List<ast::Argument> arguments)
{
    Names given;
    bool named = false;
    for (ast::Argument const& argument : arguments) {
        std::string_view const name = argument.name.text;
        if (!argument.name && named) {
            return diagnostic(Code::S2001, argument.value ? argument.value->span : Span{},
                              "a positional argument cannot follow a named argument")
                .suggest("name this argument too, or move it before the named arguments");
        }
        if (!argument.name) {
            if (given.size() < parameters.size()) {
                given.push_back(parameters[given.size()]);
            }
            continue;
        }
        named = true;
        if (std::ranges::find(parameters, name) == parameters.end()) {
            auto problem = diagnostic(Code::S0001, argument.name.span, "{} has no parameter `{}`",
                                      callee, name);
            if (name == "node") {
                problem.note("to choose an actor's node, write the option outside all parentheses: "
                             "`let a = spawn Worker(1), node: .any`");
            }
            suggest_nearest(problem, name, parameters);
            return problem;
        }
        if (std::ranges::find(given, name) != given.end()) {
            return diagnostic(Code::S2001, argument.name.span, "`{}` is given twice", name);
        }
        given.push_back(name);
    }
    return std::nullopt;
}

/// Reports why the arguments do not match the parameters.
Expr* FunctionCalls::report_bad_arguments(Function const& function, CallArguments const& arguments)
{
    std::string const name = quoted(function.name);
    std::size_t const skip = arguments.receiver ? 1 : 0;
    Names names;
    for (std::size_t at = skip; at < function.parameters.size(); ++at) {
        if (function.parameters[at] != function.context) {
            names.push_back(function.parameters[at]->name);
        }
    }
    ast::List<ast::Argument> written = arguments.written;
    if (!written.empty() && !written.back().name && is_trailing_closure(written.back(), written)) {
        written = written.first(written.size() - 1);
    }
    if (std::optional<Diagnostic> problem = find_naming_error(name, names, written)) {
        if (function.module) {
            problem->at(function.span, "declared here");
        }
        parts_.methods.check_for_errors_only(arguments);
        return fail(std::move(*problem));
    }
    std::size_t const count = function.parameters.size() - skip - (function.context ? 1 : 0);
    Expr* made = wrong_argument_count(name, count, arguments.written.size(), arguments.span);
    for (ast::Argument const& argument : arguments.written) {
        if (argument.value && argument.value->kind != ast::ExprKind::closure &&
            parts_.lookup.path_symbol(argument.value).kind != SymbolKind::functions) {
            check(argument.value);
        }
    }
    return made;
}

// -- deferred calls

namespace {

/// Returns whether the expression always has the same value, so that it can be evaluated later.
bool has_stable_value(Expr const& expression)
{
    switch (expression.kind) {
    case ExprKind::integer:
    case ExprKind::floating:
    case ExprKind::string:
    case ExprKind::boolean:
    case ExprKind::none:
    case ExprKind::unit:
    case ExprKind::function_reference:
    case ExprKind::enum_case:
    case ExprKind::closure:
        return true;
    case ExprKind::list:
        return as<Many>(expression).elements.empty();
    case ExprKind::local: {
        Local const& local = *as<LocalRef>(expression).local;
        return !local.mutable_ && !local.self && local.kind != LocalKind::state;
    }
    default:
        return false;
    }
}

/// Returns whether the argument borrows a `var` as a trait object, or an array `var` as a slice.
/// Evaluating such an argument early would make a copy.
bool borrows_variable(Expr const& argument)
{
    Expr const* const viewed = argument.kind == ExprKind::convert ? viewed_by(argument) : nullptr;
    if (!viewed || !(as<Convert>(argument).shares || viewed->type->kind == TypeKind::array)) {
        return false;
    }
    Local const* const local = changed_local(*viewed);
    return local ? local->mutable_ : variable_of(*viewed).kind == ExprKind::global;
}

/// Finds the parts of a deferred call that are evaluated at once.
struct EarlyOperands {
    void add_call(Expr& call)
    {
        if (call.kind == ExprKind::call) {
            auto const& made = as<Call>(call);
            for (std::size_t at = 0; at < made.arguments.size(); ++at) {
                add(made.arguments[at],
                    (at == 0 && made.function->mutates_self) || borrows(*made.function, at));
            }
        } else if (call.kind == ExprKind::intrinsic) {
            for (Expr*& argument : as<IntrinsicCall>(call).arguments) {
                if (argument && argument->kind == ExprKind::construct_case) {
                    for (Expr*& field : as<ConstructCase>(*argument).fields) {
                        add(field); // the message itself is built later, when its Reply is known
                    }
                } else {
                    add(argument);
                }
            }
        } else if (call.kind == ExprKind::call_value) {
            auto& made = as<CallValue>(call);
            add(made.callee);
            for (std::size_t at = 0; at < made.arguments.size(); ++at) {
                add(made.arguments[at], borrows(resolve(made.callee->type), at));
            }
        } else if (call.kind == ExprKind::option_chain) {
            add_chain(as<OptionChain>(call));
        } else if (call.kind == ExprKind::propagate) {
            add_call(*as<Propagate>(call).operand);
        } else if (call.kind == ExprKind::convert) {
            add_call(*as<Convert>(call).operand);
        }
    }

    /// In `option?.method(x)`, the option is treated like the receiver of the method.
    void add_chain(OptionChain& chain)
    {
        EarlyOperands rest{resolve, contents};
        rest.contents.push_back(chain.local);
        rest.add_call(*chain.body);
        if (!rest.changes_content && !uses_content(chain.operand)) {
            chain.local->stands_for = nullptr;
        }
        add(chain.operand, rest.changes_content && chain.local->stands_for);
        changes_content = changes_content || rest.changes_content;
        slots.insert(slots.end(), rest.slots.begin(), rest.slots.end());
    }

    /// A place that the call changes stays a place, and only its indices are evaluated.
    void add(Expr*& argument, bool is_changed = false)
    {
        if (!argument) {
            return;
        }
        bool const is_late = uses_content(argument);
        if (!is_changed && !is_late && !borrows_variable(*argument)) {
            return slots.push_back(&argument);
        }
        changes_content = changes_content || (is_late && is_changed);
        std::vector<Expr*> parts;
        for (Expr const* part = argument; part && !is_content(*part); part = around(*part)) {
            parts.push_back(const_cast<Expr*>(part));
        }
        std::for_each(parts.rbegin(), parts.rend(), [&](Expr* part) {
            if (part->kind == ExprKind::index) {
                add(as<Index>(*part).index);
            } else if (is_late && !around(*part)) {
                add_call(*part);
            }
        });
    }

    bool is_content(Expr const& node) const
    {
        return node.kind == ExprKind::local &&
               std::ranges::count(contents, as<LocalRef>(node).local) != 0;
    }

    bool uses_content(Expr* whole) const
    {
        bool is_found = false;
        if (!contents.empty()) {
            for_each_expression(*whole,
                                [&](Expr const& node) { is_found = is_found || is_content(node); });
        }
        return is_found;
    }

    std::function<TypeRef(TypeRef)> resolve;
    std::vector<Local const*> contents = {}; ///< The contents of the options of enclosing `?.`.
    std::vector<Expr**> slots = {};          ///< In the order of evaluation.
    bool changes_content = false;
};

} // namespace

std::vector<Let*> FunctionCalls::evaluate_arguments(Expr& call)
{
    EarlyOperands early{[this](TypeRef type) { return resolve(type); }};
    early.add_call(call);
    std::vector<Let*> evaluated;
    for (Expr** const slot : early.slots) {
        Expr*& argument = *slot;
        if (is_never(argument) || has_stable_value(*argument)) {
            continue;
        }
        auto* let = statement_node<Let>(StmtKind::let, argument->span);
        let->local = hidden_local(argument->span, argument->type);
        let->value = argument;
        argument = local_ref(let->local, argument->span);
        evaluated.push_back(let);
    }
    return evaluated;
}

// -- foreign functions
// Checks what is special about foreign functions: their stand-ins, and what a graft refuses.

Expr* FunctionCalls::refuse_graft(Function const& function, Span span)
{
    if (!is_zig_function(function)) {
        return nullptr;
    }
    auto const& refusals = function.module->graft->refusals;
    auto const found = refusals.find(function.name);
    if (found == refusals.end()) {
        return nullptr;
    }
    return fail(diagnostic(Code::S4011, span, "`{}` of {} cannot be used from Janus", function.name,
                           function.module->path)
                    .note(found->second)
                    .suggest("call a `pub fn` whose types `janusc explain S4011` lists; write one "
                             "in Zig as a wrapper if necessary"));
}

Expr* FunctionCalls::replaced_function(ast::Expr const* written, TypeRef type)
{
    Expr* value = check(written, type);
    Function* const function =
        value->kind == ExprKind::function_reference ? as<FunctionRef>(*value).function : nullptr;
    Symbol const symbol = parts_.lookup.path_symbol(written);
    bool const is_ambiguous = symbol.kind == SymbolKind::functions &&
                              symbol.functions->size() > 1 &&
                              resolve(type)->kind != TypeKind::function;
    if (!is_error(value) && (!function || !function->foreign)) {
        value = fail(diagnostic(Code::S2001, written->span, "this cannot have a stand-in")
                         .suggest("name an `extern func`, or a function of a graft"));
    } else if (function && function->result->kind == TypeKind::never) {
        value = fail(diagnostic(Code::S2001, written->span,
                                "a function that never returns cannot have a stand-in")
                         .suggest("declare it without `-> never`"));
    } else if (function && is_ambiguous) {
        value = fail(diagnostic(Code::S2001, written->span, "`{}` is overloaded", function->name)
                         .suggest("choose one by its type: `stand_in[fn(i64) -> i64](…)`"));
    } else if (function) {
        function->foreign->has_stand_in = true;
        auto const parts = value->type->arguments;
        value->type = environment_.types.composite(TypeKind::function, {parts.begin(), parts.end()},
                                                   function->blocking || function->suspends);
        return inference_.unify(type, value->type) ? value : parts_.coercions.mismatch(value, type);
    }
    inference_.poison(type, environment_.error_type());
    return value;
}

// -- the grains that `http.api` serves

NodeList<Actor*> FunctionCalls::exposed_grains(ast::Expr const* written)
{
    auto const refuse = [this](Span span, std::string problem, std::string help) {
        report(Diagnostic{Code::S8001, span, std::move(problem)}.suggest(std::move(help)));
    };
    char const* const form = "write `http.api(request, [Room, User], identify)`";
    if (written->kind != ast::ExprKind::array ||
        static_cast<ast::Many const*>(written)->elements.empty()) {
        refuse(written->span, "`http.api` needs a list of the names of grains", form);
        return {};
    }
    std::vector<Actor*> grains;
    for (ast::Expr const* const name : static_cast<ast::Many const*>(written)->elements) {
        Symbol const symbol = parts_.lookup.path_symbol(name);
        Actor* const grain = symbol.kind == SymbolKind::actor ? symbol.actor : nullptr;
        if (!symbol && is_error(check(name))) {
            continue;
        }
        if (!grain || !grain->grain) {
            refuse(name->span, "this must be the name of a grain, without a key", form);
        } else if (!grain->options.is_exposed) {
            refuse(name->span, fmt::format("`{}` exposes nothing", grain->name),
                   fmt::format("write `@expose(calls: […], views: […])` before `grain {}`",
                               grain->name));
        } else if (std::ranges::count(grains, grain->name, &Actor::name) != 0) {
            refuse(name->span, fmt::format("two grains are called `{}`", grain->name),
                   "list each grain once, and rename one of two that share a name");
        } else {
            grains.push_back(grain);
        }
    }
    return list(grains);
}

} // namespace janus::semantics

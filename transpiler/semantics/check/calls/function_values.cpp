// Checks functions as values: closures, named functions, and methods or operators that become
// closures.

#include "semantics/check/calls/calls.hpp"

#include "semantics/check/body/parts.hpp"

namespace janus::semantics {

// -- closures

/// Returns the result type of the closure, and converts the body and every `return` to it.
TypeRef Closures::closure_result(Frame const& frame, Expr*& body, bool known)
{
    bool const ends = !is_never(body);
    std::vector<Expr*> results;
    for (Expr* jump : frame.returns) {
        if (Expr* value = as<Jump>(*jump).value) {
            results.push_back(value);
        }
    }
    if (ends) {
        results.push_back(body);
    }
    TypeRef result = known ? frame.result : parts_.coercions.common_type(results);
    bool const failed =
        std::ranges::any_of(results, [&](Expr const* value) { return is_error(value); });
    if (!result) {
        result = failed ? environment_.error_type() : scalar(TypeKind::void_);
    }
    for (Expr* jump : frame.returns) {
        if (Expr*& value = as<Jump>(*jump).value) {
            value = coerce(value, result);
        } else {
            as<Jump>(*jump).value = parts_.jumps.empty_return_value(jump->span, result);
        }
    }
    bool const nothing = known && resolve(result)->kind == TypeKind::void_;
    if (ends && !nothing) {
        body = coerce(body, result);
    }
    return result;
}

/// Declares the parameters. Returns the statements that destructure those that are patterns.
std::vector<Stmt*> Closures::closure_parameters(Function& function, ast::Closure const& expression,
                                                TypeRef wanted)
{
    std::vector<Stmt*> unpacked;
    for (std::size_t at = 0; at < expression.parameters.size(); ++at) {
        ast::ClosureParameter const& parameter = expression.parameters[at];
        bool reference = false;
        TypeRef type = parameter.type ? parts_.places.read_reference(parameter.type, reference)
                       : wanted       ? resolve(wanted->arguments[at])
                                      : any(parameter.pattern->span);
        if (!parameter.type && type->kind == TypeKind::reference) {
            reference = true;
            type = type->arguments[0];
        } else if (wanted) {
            TypeRef const given = resolve(wanted->arguments[at]);
            bool const borrowed = given->kind == TypeKind::reference;
            inference_.unify(type, borrowed ? given->arguments[0] : given);
        }
        auto const* path = ast::get_if<ast::PathPattern>(parameter.pattern);
        bool const simple = path && path->path.size() == 1 && !path->positional && !path->named;
        if (simple && path->path[0].text != "_" &&
            body_.scopes.find_in_innermost(path->path[0].text)) {
            report(Code::S0008, path->span, "parameter `{}` is declared twice", path->path[0].text);
        }
        Local* local = simple ? declare(path->path[0].text, path->span, type, /*mutable_=*/false)
                              : declare("", parameter.pattern->span, type, /*mutable_=*/false);
        local->kind = LocalKind::parameter;
        local->reference = local->mutable_ = reference;
        function.parameters.push_back(local);
        if (!simple && parameter.pattern->kind != ast::PatternKind::wildcard) {
            auto* unpack = statement_node<Let>(StmtKind::let, parameter.pattern->span);
            unpack->value = local_ref(local, parameter.pattern->span);
            unpack->pattern = parts_.patterns.declaration(parameter.pattern, type);
            unpacked.push_back(unpack);
        }
    }
    return unpacked;
}

Expr* Closures::closure_around(Span span, std::function<Expr*()> const& check_value)
{
    Function& function = add_closure(span);
    Frame frame;
    frame.function = &function;
    frame.closure = true;
    frame.outer_locals = body_.scopes.all().size();
    body_.frames.push_back(&frame);
    Expr* const value = check_value();
    body_.frames.pop_back();
    function.body = block_node(span, value->type, {}, value);
    function.result = value->type;
    auto* made = node<Closure>(ExprKind::closure, span,
                               environment_.types.composite(TypeKind::function, {value->type}));
    made->function = &function;
    return made;
}

Expr* Closures::closure(ast::Closure const& expression, TypeRef expected)
{
    TypeRef const wanted = expected_inside(expected, TypeKind::function);

    std::size_t const count = expression.parameters.size();
    if (wanted && wanted->arguments.size() - 1 != count) {
        return fail(Code::S2001, expression.span, "expected {}, found a function with {}",
                    show(wanted), count_with_noun(count, "parameter"));
    }
    Function& function = add_closure(expression.span);
    std::vector<bool> const tested = body_.null_tests.enter_closure(expression.span);
    std::size_t const outer_locals = body_.scopes.all().size();
    body_.scopes.push();
    std::vector<Stmt*> const unpacked = closure_parameters(function, expression, wanted);
    std::vector<TypeRef> parts;
    for (Local const* parameter : function.parameters) {
        parts.push_back(parts_.function_values.parameter_type(*parameter, parameter->type));
    }
    Frame frame;
    frame.function = &function;
    frame.closure = true;
    frame.outer_locals = outer_locals;
    frame.task = function.task_body = std::exchange(body_.next_closure_is_task, false);
    frame.nursery = frame.task && !body_.nurseries.empty() ? body_.nurseries.back() : nullptr;
    frame.infer_result = true;
    if (expression.result) {
        frame.result = types().read(expression.result);
    } else if (wanted) {
        frame.result = wanted->arguments.back();
    }
    body_.frames.push_back(&frame);
    Want const want = frame.result ? parts_.statements.want_of_body(frame.result) : Want::value;
    Expr* body = parts_.statements.block(*expression.body, want, frame.result);
    TypeRef const result = closure_result(frame, body, expression.result || wanted);
    body_.frames.pop_back();
    body_.scopes.pop();
    body_.null_tests.leave_closure(tested);
    if (!unpacked.empty()) {
        body = block_node(expression.span, body->type, unpacked, body);
    }
    function.body = body;
    function.result = result;
    parts.push_back(result);
    auto* made = node<Closure>(
        ExprKind::closure, expression.span,
        environment_.types.composite(TypeKind::function, std::move(parts), wanted && wanted->flag));
    made->function = &function;
    return made;
}

// -- named functions

static bool takes(Function const& function, std::vector<TypeRef> const& wanted)
{
    return std::equal(function.parameters.begin(), function.parameters.end(), wanted.begin(),
                      wanted.end(),
                      [](Local const* parameter, TypeRef type) { return parameter->type == type; });
}

Expr* FunctionValues::function_value(std::vector<Function*> const& overloads, Span span,
                                     TypeRef expected)
{
    Function* chosen = overloads.front();
    if (Expr* const refused = parts_.function_calls.refuse_graft(*chosen, span)) {
        return refused;
    }
    if (chosen->role == LibraryRole::serves_api) {
        return fail(diagnostic(Code::S8001, span, "`http.api` cannot be used as a value")
                        .suggest("write `|request| http.api(request, [Room, User], identify)`"));
    }
    TypeRef const wanted = expected ? resolve(expected) : nullptr;
    if (overloads.size() > 1 && wanted && wanted->kind == TypeKind::function) {
        std::vector<TypeRef> parameters;
        for (TypeRef type : wanted->arguments.first(wanted->arguments.size() - 1)) {
            parameters.push_back(resolve(type));
        }
        for (Function* candidate : overloads) {
            if (takes(*candidate, parameters)) {
                chosen = candidate;
            }
        }
    }
    return function_reference(*chosen, {}, span);
}

/// Makes a reference to a function. Type arguments that are not in `type_arguments` are inferred.
Expr* FunctionValues::function_reference(Function& function,
                                         std::vector<TypeRef> const& type_arguments, Span span)
{
    std::vector<TypeRef> variables;
    Substitution const substitution =
        parts_.function_calls.instantiate(function, nullptr, type_arguments, variables, span);
    auto actual = [&](TypeRef type) { return substitute(environment_.types, type, substitution); };
    std::vector<TypeRef> parts;
    for (Local const* parameter : function.parameters) {
        parts.push_back(parameter_type(*parameter, actual(parameter->type)));
    }
    parts.push_back(actual(parts_.function_calls.result_of(function, span)));
    auto* made = node<FunctionRef>(
        ExprKind::function_reference, span,
        environment_.types.composite(TypeKind::function, std::move(parts), function.async));
    record_name(environment_, name_at_end(span, function.name), &function);
    made->function = &function;
    made->type_arguments = type_list(variables);
    parts_.function_calls.check_bounds(function, substitution, span);
    return made;
}

TypeRef FunctionValues::parameter_type(Local const& parameter, TypeRef type)
{
    return parameter.reference ? environment_.types.mutable_reference(type) : type;
}

std::vector<TypeRef> FunctionValues::written_types(ast::List<ast::IndexArgument> arguments)
{
    std::vector<TypeRef> written;
    for (ast::IndexArgument const& argument : arguments) {
        TypeRef const type = argument.type    ? types().read(argument.type)
                             : argument.value ? types().from_expression(argument.value)
                                              : nullptr;
        written.push_back(type ? type : not_a_type(argument));
    }
    return written;
}

/// Reports a value where the type arguments of a function or a type are written.
TypeRef FunctionValues::not_a_type(ast::IndexArgument const& argument)
{
    if (auto const* name = argument.value ? ast::get_if<ast::NameExpr>(argument.value) : nullptr) {
        return types().unknown(name->name.text, name->span);
    }
    if (argument.value) {
        bool const is_optional = argument.value->kind == ast::ExprKind::propagate;
        report(diagnostic(Code::S2001, argument.value->span, "expected a type, found a value")
                   .suggest(is_optional ? "an optional type is written `?T`" : ""));
    }
    return environment_.error_type();
}

Expr* FunctionValues::instantiated(ast::Index const& expression)
{
    std::vector<Function*> const* functions = parts_.calls.generic_functions(expression.base);
    if (!functions || expression.optional) {
        return nullptr;
    }
    std::vector<TypeRef> const written = written_types(expression.arguments);
    for (Function* candidate : *functions) {
        if (candidate->generics.size() == written.size()) {
            return function_reference(*candidate, written, expression.span);
        }
    }
    return fail(diagnostic(Code::S2001, expression.span, "`{}` takes {}, {} given",
                           functions->front()->name,
                           count_with_noun(functions->front()->generics.size(), "type argument"),
                           written.size())
                    .at(functions->front()->span, "declared here"));
}

// -- methods and operators
// Turns `Type.function` or an operator that is used as a value into a closure that calls it, such
// as `|x| Type.function(x)`.

Expr* FunctionValues::function_of_type(TypeRef type, ast::Member const& expression,
                                       TypeRef expected)
{
    std::vector<Function*> const found = methods_of(environment_, type, expression.name.text);
    if (found.empty() || found.front()->property) {
        return nullptr;
    }
    Names names;
    for (std::size_t at = 0; at < found.front()->parameters.size(); ++at) {
        names.push_back(environment_.keep("value_" + std::to_string(at)));
    }
    return forwarding_closure(environment_.program.arena->make<ast::Member>(expression), names,
                              expected);
}

Expr* FunctionValues::operator_value(ast::OperatorReference const& expression, TypeRef expected)
{
    Span const span = expression.span;
    auto* operation = syntax_node<ast::Binary>(ast::ExprKind::binary, span);
    operation->op_span = span;
    operation->op = expression.op;
    operation->left = name_syntax({"left", span});
    operation->right = name_syntax({"right", span});
    return closure_of({"left", "right"}, operation, expected);
}

Expr* FunctionValues::forwarding_closure(ast::Expr* callee, Names const& names, TypeRef expected)
{
    std::vector<ast::Argument> arguments;
    for (std::string_view const name : names) {
        arguments.emplace_back().value = name_syntax({name, callee->span});
    }
    auto* call = syntax_node<ast::Call>(ast::ExprKind::call, callee->span);
    call->callee = callee;
    call->arguments = list(arguments);
    return closure_of(names, call, expected);
}

/// Checks the closure `|names| value`. All its parts get the span of `value`.
Expr* FunctionValues::closure_of(Names const& names, ast::Expr* value, TypeRef expected)
{
    Span const span = value->span;
    std::vector<ast::ClosureParameter> parameters;
    for (std::string_view const name : names) {
        auto* pattern = syntax_node<ast::PathPattern>(ast::PatternKind::path, span);
        pattern->path = list(std::vector{ast::Name{name, span}});
        parameters.push_back({pattern, nullptr});
    }
    auto* statement = syntax_node<ast::ExprStmt>(ast::StmtKind::expression, span);
    statement->value = value;
    auto* made = syntax_node<ast::Closure>(ast::ExprKind::closure, span);
    made->parameters = list(parameters);
    made->body = environment_.make<ast::Block>();
    made->body->span = span;
    made->body->statements = list(std::vector<ast::Stmt*>{statement});
    made->expression = true;
    return parts_.closures.closure(*made, expected);
}

} // namespace janus::semantics

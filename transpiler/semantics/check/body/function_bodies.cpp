// Checks a whole body, and afterwards gives its nodes their final types.

#include "semantics/check/body/function_bodies.hpp"

#include "semantics/advice/fixes.hpp"
#include "semantics/check/body/parts.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/program/posts.hpp"

namespace janus::semantics {

// -- bodies

/// Returns the common type of the returned values, or null if no `return` has a value.
TypeRef FunctionBodies::common_result(Frame const& frame)
{
    std::vector<Expr*> results;
    for (Expr* jump : frame.returns) {
        if (Expr* value = as<Jump>(*jump).value) {
            results.push_back(value);
        }
    }
    TypeRef const common = parts_.coercions.common_type(results);
    bool const unknown =
        std::ranges::any_of(results, [this](Expr* value) { return is_error(value); });
    return common || !unknown ? common : environment_.error_type();
}

/// Returns the span of the body's `end`, which is the best place to report a missing value.
static Span end_keyword_span(Span body)
{
    constexpr std::uint32_t length = sizeof "end" - 1;
    return body.size() > length ? Span{body.file, body.end - length, body.end} : body;
}

/// Infers the result type of a function without `->`, and converts each returned value to it.
void FunctionBodies::infer_result_of(Function& function, Frame& frame, Expr& body,
                                     ast::Block const& syntax)
{
    bool const diverges = resolve(body.type)->kind == TypeKind::never;
    TypeRef const common = common_result(frame);
    function.result = common ? common : scalar(TypeKind::void_);
    for (Expr* jump : frame.returns) {
        if (Expr*& value = as<Jump>(*jump).value) {
            value = coerce(value, function.result);
        }
    }
    if (!common && !diverges) {
        parts_.contracts.end_contracts(as<Block>(body));
    }
    bool const exits = function.name == "main" && common && is_integer(inference_.shown(common));
    if (exits && !diverges) {
        // A `main` that reaches its end exits with code 0.
        auto* code =
            node<Integer>(ExprKind::integer, end_keyword_span(syntax.span), function.result);
        as<Block>(body).value = code;
        body.type = function.result;
        parts_.contracts.end_contracts(as<Block>(body));
    } else if (common && resolve(common)->kind != TypeKind::error &&
               resolve(common)->kind != TypeKind::void_ && !diverges) {
        report(Code::S0010, end_keyword_span(syntax.span), "`{}` may end without returning a value",
               function.name);
    }
    body_.closures.push_back(&function);
}

void FunctionBodies::function_body(Function& function, ast::Block const& syntax)
{
    Frame frame;
    frame.function = &function;
    frame.result = function.result;
    frame.infer_result = function.result == nullptr;
    body_.frames.push_back(&frame);
    body_.scopes.push();
    for (Local* parameter : function.parameters) {
        body_.scopes.declare(parameter);
    }
    std::vector<Stmt*> before;
    parts_.contracts.begin_contracts(function, before);
    Contexts::Mark const known = parts_.contexts.mark();
    std::vector<Stmt*> const guards = parts_.contexts.enter(function);
    before.insert(before.end(), guards.begin(), guards.end());
    TypeRef const result = function.result;
    Want const want = result ? parts_.statements.want_of_body(result) : Want::nothing;
    Expr* body = parts_.statements.block(syntax, want, result);
    bool const diverges = is_never(body);
    if (frame.infer_result) {
        infer_result_of(function, frame, *body, syntax);
    } else if (want == Want::outcome && !diverges) {
        // A `void ! E` function that reaches its end succeeds.
        auto* done =
            node<Jump>(ExprKind::return_, end_keyword_span(syntax.span), scalar(TypeKind::never));
        done->value = convert(Conversion::ok, unit(end_keyword_span(syntax.span)), result);
        auto& made = as<Block>(*body);
        parts_.contracts.end_contracts(made);
        append(made, wrap(done));
        made.type = scalar(TypeKind::never);
    } else if (want == Want::value && !diverges) {
        auto& made = as<Block>(*body);
        bool const valued = made.value && resolve(made.value->type)->kind != TypeKind::void_;
        if (valued) {
            made.value = parts_.contracts.with_postconditions(coerce(made.value, result));
            made.type = made.value->type;
        } else {
            report(
                diagnostic(Code::S0010, end_keyword_span(syntax.span),
                           "`{}` may end without returning a value", function.name)
                    .suggest(fmt::format("return a value of type {} on every path", show(result))));
        }
    } else if (!diverges) {
        parts_.contracts.end_contracts(as<Block>(*body));
    }
    prepend(as<Block>(*body), before);
    function.body = body;
    parts_.contexts.forget(known);
    body_.scopes.pop();
    body_.frames.pop_back();
}

Expr* FunctionBodies::effect_block(ast::Block const& syntax)
{
    Frame frame;
    frame.result = scalar(TypeKind::void_);
    body_.frames.push_back(&frame);
    Expr* body = parts_.statements.block(syntax, Want::nothing, nullptr);
    body_.frames.pop_back();
    return body;
}

Expr* FunctionBodies::message_block(ast::Block const& syntax)
{
    Frame frame;
    frame.result = scalar(TypeKind::i64);
    frame.is_message_body = true;
    body_.frames.push_back(&frame);
    Expr* body = parts_.statements.block(syntax, Want::nothing, nullptr);
    body_.frames.pop_back();
    if (is_never(body)) {
        return body;
    }
    auto* done =
        node<Jump>(ExprKind::return_, end_keyword_span(syntax.span), scalar(TypeKind::never));
    done->value =
        node<Integer>(ExprKind::integer, end_keyword_span(syntax.span), scalar(TypeKind::i64));
    auto& made = as<Block>(*body);
    if (made.value) {
        append(made, wrap(std::exchange(made.value, nullptr)));
    }
    append(made, wrap(done));
    made.type = scalar(TypeKind::never);
    return body;
}

Expr* FunctionBodies::workflow_block(ast::Block const& syntax)
{
    std::optional<Workflow> const& workflow = body_.actor->workflow;
    TypeRef const output = workflow ? workflow->protocol->arguments[1] : environment_.error_type();
    Frame frame;
    frame.result = environment_.result(output, environment_.open_error());
    frame.is_workflow = true;
    body_.frames.push_back(&frame);
    Want const want = parts_.statements.want_of_body(frame.result);
    auto& made = as<Block>(*parts_.statements.block(syntax, want, frame.result));
    if (workflow && want == Want::value && resolve(made.type)->kind != TypeKind::never) {
        if (made.value && resolve(made.value->type)->kind != TypeKind::void_) {
            made.value = coerce(made.value, frame.result);
            made.type = made.value->type;
        } else {
            report(
                diagnostic(Code::S0010, end_keyword_span(syntax.span),
                           "`on_run` may end without returning a value")
                    .suggest(fmt::format("return a value of type {} on every path", show(output))));
        }
    }
    body_.frames.pop_back();
    return &made;
}

Expr* FunctionBodies::decision_block(ast::Block const& syntax)
{
    Frame frame;
    frame.result = scalar(TypeKind::boolean);
    body_.frames.push_back(&frame);
    auto& made = as<Block>(*parts_.statements.block(syntax, Want::value, frame.result));
    if (made.value && resolve(made.value->type)->kind != TypeKind::void_) {
        made.value = coerce(made.value, frame.result);
        made.type = made.value->type;
    } else if (resolve(made.type)->kind != TypeKind::never) {
        report(diagnostic(Code::S0010, end_keyword_span(syntax.span),
                          "`on_authorize` may end without returning a value")
                   .suggest("return `true` or `false` on every path"));
    }
    body_.frames.pop_back();
    return &made;
}

void FunctionBodies::script_body(Function& main, std::vector<ast::Stmt const*> const& statements)
{
    Frame frame;
    frame.result = scalar(TypeKind::void_);
    frame.script = true;
    body_.frames.push_back(&frame);
    Span const all = source::join(main.span, statements.back()->span);
    main.body = parts_.statements.block_of(statements, all, Want::nothing, nullptr);
    body_.frames.pop_back();
    main.result = frame.result;
}

// -- final types

TypeRef FinalTypes::finish_type(TypeRef type)
{
    // A node has no type if checking abandoned it after reporting an error.
    if (!type) {
        return environment_.error_type();
    }
    if (!type->open) {
        return type;
    }
    std::vector<Span> unresolved;
    TypeRef const finished = inference_.finish(type, unresolved);
    for (Span span : unresolved) {
        report(diagnostic(Code::S2002, span, "the type cannot be inferred here")
                   .suggest("write the type: `let name: T = …`"));
    }
    return finished;
}

/// Verifies a widening whose target type was not yet inferred when the node was created. The target
/// may have turned out to be too narrow.
void FinalTypes::check_widening(Convert& made)
{
    TypeRef const from = made.operand->type;
    bool const numbers = made.conversion == Conversion::widen && is_integer(from);
    if (numbers && is_integer(made.type) && from != made.type &&
        !parts_.coercions.widens(from, made.type)) {
        auto problem = diagnostic(Code::S2001, made.operand->span, "expected `{}`, found `{}`",
                                  to_string(made.type), to_string(from));
        offer_cast(problem, problem.span, made.type);
        report(problem.suggest(fmt::format("convert it with `as {}`", to_string(made.type))));
    }
}

static void check_bound(Environment& environment, TypeRef type, TypeRef bound,
                        std::string const& wanted_by, Span span)
{
    if (type->kind == TypeKind::error || satisfies(environment, type, bound)) {
        return;
    }
    if (type->kind == TypeKind::parameter &&
        !environment.missed_bounds.emplace(type, bound).second) {
        return;
    }
    auto problem = diagnostic(Code::S2003, span,
                              "type `{}` does not satisfy trait bound `{}` required by `{}`",
                              to_string(type), trait_name(bound), wanted_by);
    if (std::string help = missing_impl(environment, type, bound->trait); !help.empty()) {
        problem.suggest(std::move(help));
    }
    environment.report(std::move(problem));
}

/// Checks the bounds of a struct's type arguments at a literal. No call would check, for example,
/// that the key of a `HashMap[fn() -> i64, String]` can be hashed.
static void check_type_bounds(Environment& environment, Expr const& made)
{
    if (made.type->kind != TypeKind::structure) {
        return;
    }
    Struct const& structure = *made.type->structure;
    Substitution const arguments = bind_generics(structure.generics, made.type->arguments);
    for (std::size_t at = 0; at < structure.generics.size(); ++at) {
        for (TypeRef const bound : structure.generics[at].type->bounds) {
            check_bound(environment, made.type->arguments[at],
                        substitute(environment.types, bound, arguments),
                        std::string(structure.name), made.span);
        }
    }
}

/// Gives the new records of the index their final types, and records the messages that are sent.
void FinalTypes::finish_index(FileIndex& index)
{
    std::vector<Span> unresolved;
    auto const finish_new = [&](auto& records, std::size_t& done, auto member) {
        for (; done < records.size(); ++done) {
            TypeRef& type = records[done].*member;
            type = type && type->open ? inference_.finish(type, unresolved) : type;
        }
    };
    finish_new(index.references, body_.final_references, &Reference::owner);
    finish_new(index.expressions, body_.final_expressions, &TypedExpression::type);
    finish_new(index.members, body_.final_members, &MemberSite::type);
    for (Expr const* const made : body_.nodes) {
        auto const* const call =
            made->kind == ExprKind::intrinsic ? &as<IntrinsicCall>(*made) : nullptr;
        if (!call || !is_messaging(*call)) {
            continue;
        }
        Expr const* message = &message_of(*call);
        while (message->kind == ExprKind::convert) {
            message = as<Convert>(*message).operand;
        }
        if (message->kind == ExprKind::construct_case) {
            index.messages.push_back(
                {call->span, call->intrinsic, as<ConstructCase>(*message).case_});
        }
    }
}

void FinalTypes::finish()
{
    environment_.choices.clear();
    parts_.literals.warn_of_numeric_characters();
    for (TypeRef const element : body_.default_to_integer) {
        if (inference_.is_variable(element, VariableKind::any)) {
            inference_.unify(element, scalar(TypeKind::i64));
        }
    }
    for (Local* local : body_.locals) {
        local->type = finish_type(local->type);
    }
    for (PatternVariable const& variable : std::exchange(body_.pattern_variables, {})) {
        warn_of_mistaken_variable(environment_, variable);
    }
    for (Function* made : body_.closures) {
        made->result = finish_type(made->result);
    }
    for (Pattern* pattern : body_.patterns) {
        pattern->type = finish_type(pattern->type);
        if (pattern->kind == PatternKind::case_ && as<CasePattern>(*pattern).error) {
            as<CasePattern>(*pattern).error = finish_type(as<CasePattern>(*pattern).error);
        }
    }
    for (Expr* expression : body_.nodes) {
        expression->type = finish_type(expression->type);
    }
    for (NodeList<TypeRef> types : body_.type_lists) {
        for (TypeRef& type : types) {
            type = finish_type(type);
        }
    }
    for (Expr* expression : body_.nodes) {
        if (expression->kind == ExprKind::call) {
            for (TypeRef* type :
                 {&as<Call>(*expression).static_owner, &as<Call>(*expression).trait}) {
                *type = *type ? finish_type(*type) : nullptr;
            }
        }
    }
    for (PendingBounds const& pending : body_.pending_bounds) {
        for (auto const& [wanted, bound] : pending.wanted) {
            check_bound(environment_, finish_type(wanted), finish_type(bound), pending.name,
                        pending.span);
        }
    }
    for (Expr const* value : body_.compared) {
        if (!satisfies(environment_, value->type, environment_.builtins.eq) ||
            value->type->kind == TypeKind::void_) {
            report(diagnostic(Code::S0005, value->span, "values of type `{}` cannot be compared",
                              to_string(value->type))
                       .suggest(value->type->kind == TypeKind::parameter
                                    ? fmt::format("add a bound to the type parameter: `[{}: Eq]`",
                                                  to_string(value->type))
                                    : ""));
        }
    }
    for (Expr* expression : body_.nodes) {
        if (expression->kind == ExprKind::convert) {
            check_widening(as<Convert>(*expression));
        } else if (expression->kind == ExprKind::map || expression->kind == ExprKind::construct) {
            check_type_bounds(environment_, *expression);
        } else if (expression->kind == ExprKind::match) {
            auto& match = as<Match>(*expression);
            parts_.branches.check_exhaustive(
                match, match.type->kind == TypeKind::void_ ? Want::nothing : Want::value);
        }
    }
    if (FileIndex* const index = recording(environment_)) {
        finish_index(*index);
    }
    body_.nodes.clear();
    body_.patterns.clear();
    body_.locals.clear();
    body_.closures.clear();
    body_.type_lists.clear();
    body_.pending_bounds.clear();
    body_.default_to_integer.clear();
    body_.characters.clear();
    body_.compared.clear();
    inference_.reset();
}

} // namespace janus::semantics

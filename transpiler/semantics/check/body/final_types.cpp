#include "semantics/check/body/final_types.hpp"

#include "semantics/advice/fixes.hpp"
#include "semantics/check/body/parts.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/program/type.hpp"

#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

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
        report(Diagnostic{Code::S2002, span, "the type cannot be inferred here"}.suggest(
            "write the type: `let name: T = …`"));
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
        Diagnostic problem{
            Code::S2001, made.operand->span,
            fmt::format("expected `{}`, found `{}`", to_string(made.type), to_string(from))};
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
    Diagnostic problem{Code::S2003, span,
                       fmt::format("type `{}` does not satisfy trait bound `{}` required by `{}`",
                                   to_string(type), trait_name(bound), wanted_by)};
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
    Substitution arguments;
    for (std::size_t at = 0; at < structure.generics.size(); ++at) {
        arguments[structure.generics[at].type->number] = made.type->arguments[at];
    }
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
        if (!call || call->intrinsic < Intrinsic::send || call->intrinsic > Intrinsic::ask) {
            continue;
        }
        Expr const* message = call->arguments[call->intrinsic == Intrinsic::send_after ? 2 : 1];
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
            report(Diagnostic{
                Code::S0005, value->span,
                fmt::format("values of type `{}` cannot be compared", to_string(value->type))}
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

// Chooses which of several functions with the same name a call refers to.

#include "semantics/check/calls/calls.hpp"

#include "semantics/check/body/parts.hpp"

namespace janus::semantics {

/// Returns whether the type satisfies the bounds, or is not yet known well enough to decide.
bool Overloads::may_satisfy_bounds(TypeRef type, Type const& wanted)
{
    TypeRef const given = resolve(type);
    if (given->kind == TypeKind::variable || given->kind == TypeKind::error) {
        return true;
    }
    return std::ranges::all_of(
        wanted.bounds, [&](TypeRef bound) { return satisfies(environment_, given, bound->trait); });
}

/// Returns whether the argument would need a numeric widening, which overload resolution does not
/// apply. A `u8` does not select `f(i64)` from several overloads.
static bool only_by_widening(Function const& function, TypeRef given, TypeRef wanted)
{
    return function.kind != FunctionKind::builtin && is_numeric(given) && is_numeric(wanted) &&
           given->kind != TypeKind::variable;
}

/// Scores the `x` of `x.f(…)` against the first parameter of a free function. Returns -1 for a
/// mismatch, and otherwise a rank: the exact type is best, then the types that an untyped number
/// can take, then a bounded type parameter, a conversion, and a type parameter without bounds.
int Overloads::score_receiver(Function const& function, TypeRef given)
{
    TypeRef const wanted = resolve(function.parameters[0]->type);
    if (wanted->kind == TypeKind::parameter) {
        return wanted->bounds.empty() ? 0 : may_satisfy_bounds(given, *wanted) ? 2 : -1;
    }
    if (given == wanted) {
        return 8;
    }
    if (given->kind == TypeKind::variable && is_numeric(wanted) &&
        parts_.coercions.is_coercible(given, wanted)) {
        return wanted->kind == TypeKind::i64   ? 6
               : wanted->kind == TypeKind::i32 ? 5
               : is_integer(wanted)            ? 4
               : wanted->kind == TypeKind::f64 ? 3
                                               : 2;
    }
    bool const generic = !function.generics.empty() && given->kind == wanted->kind;
    return generic || (parts_.coercions.is_coercible(given, wanted) &&
                       !only_by_widening(function, given, wanted))
               ? 1
               : -1;
}

/// Returns whether the type is or contains a type parameter.
static bool is_generic_part(TypeRef type)
{
    return type->kind == TypeKind::parameter ||
           std::ranges::any_of(type->arguments, is_generic_part);
}

/// Counts the type constructors of `wanted` that match `given`, so that `[[T]]` scores higher than
/// `[T]` for a list of lists. Returns -1 if the types do not match.
static int score_shape(Inference const& inference, TypeRef given, TypeRef wanted)
{
    if (wanted->kind == TypeKind::parameter || given->kind == TypeKind::error) {
        return 0;
    }
    if (given->kind == TypeKind::variable) {
        return inference.is_variable(given, VariableKind::any) || is_numeric(wanted) ? 0 : -1;
    }
    if (given->kind != wanted->kind || given->structure != wanted->structure ||
        given->variants != wanted->variants || given->trait != wanted->trait ||
        given->name != wanted->name || given->number != wanted->number ||
        given->arguments.size() != wanted->arguments.size()) {
        return -1;
    }
    int parts = 1;
    for (std::size_t at = 0; at < wanted->arguments.size(); ++at) {
        int const inside = score_shape(inference, given->arguments[at], wanted->arguments[at]);
        if (inside < 0) {
            return -1;
        }
        parts += inside;
    }
    return parts;
}

/// Scores a parameter for an integer whose type is not yet inferred. `i64` is preferred.
static int score_integer(TypeRef wanted)
{
    return !is_numeric(wanted)             ? -1
           : wanted->kind == TypeKind::i64 ? 6
           : wanted->kind == TypeKind::i32 ? 5
           : is_integer(wanted)            ? 4
                                           : 2;
}

/// Returns whether the argument takes its type from the parameter, as `|x| x`, `.Red` and `null`
/// do.
static bool needs_expected_type(ast::Expr const* value)
{
    auto const* call = ast::get_if<ast::Call>(value);
    ast::ExprKind const kind = call ? call->callee->kind : value->kind;
    return value->kind == ast::ExprKind::closure || kind == ast::ExprKind::enum_literal ||
           value->kind == ast::ExprKind::null_literal;
}

/// Returns whether `wanted` could be the type of an argument that has no type of its own.
static bool can_supply_type(TypeRef wanted, ast::Expr const* value)
{
    while (wanted->kind == TypeKind::option || wanted->kind == TypeKind::result) {
        if (value->kind == ast::ExprKind::null_literal) {
            return true;
        }
        wanted = wanted->arguments[0];
    }
    if (auto const* closure = ast::get_if<ast::Closure>(value)) {
        return wanted->kind == TypeKind::function &&
               wanted->arguments.size() == closure->parameters.size() + 1;
    }
    return !is_numeric(wanted) && wanted->kind != TypeKind::boolean &&
           wanted->kind != TypeKind::function && wanted->kind != TypeKind::tuple;
}

/// Scores an argument against a parameter. Higher is better, and -1 means that they do not match.
int Overloads::score_argument(Function const& function, TypeRef wanted, ast::Expr const* value)
{
    bool const unknown = needs_expected_type(value);
    if (wanted->kind == TypeKind::parameter) {
        // A bound that holds beats a parameter without one.
        if (wanted->bounds.empty()) {
            return 0;
        }
        if (value->kind == ast::ExprKind::closure) {
            return -1; // functions implement no traits
        }
        return unknown || may_satisfy_bounds(check(value)->type, *wanted) ? 2 : -1;
    }
    if (auto const* number = ast::get_if<ast::IntLiteral>(value);
        number && number->suffix.empty()) {
        return score_integer(wanted);
    }
    if (auto const* number = ast::get_if<ast::FloatLiteral>(value);
        number && number->suffix.empty()) {
        return !is_float(wanted) ? -1 : wanted->kind == TypeKind::f64 ? 6 : 5;
    }
    if (unknown) {
        return can_supply_type(wanted, value) ? 0 : -1;
    }
    TypeRef const given = inference_.deep(check(value)->type);
    bool const shaped = wanted->kind != TypeKind::dyn && wanted->kind != TypeKind::reference;
    if (shaped && !function.generics.empty() && is_generic_part(wanted)) {
        return parts_.coercions.slices(given, wanted)
                   ? score_shape(inference_, given->arguments[0], wanted->arguments[0])
                   : std::min(score_shape(inference_, given, wanted), 7);
    }
    if (given == wanted) {
        return 8;
    }
    if (is_numeric(wanted) && inference_.is_variable(given, VariableKind::integer)) {
        return score_integer(wanted);
    }
    if (!parts_.coercions.is_coercible(given, wanted) ||
        only_by_widening(function, given, wanted)) {
        return -1;
    }
    return given->kind == TypeKind::variable ? 4 : 1;
}

/// Scores a candidate for the whole call. Higher is better, and -1 means that it does not match.
int Overloads::score_candidate(Function const& function, CallArguments const& arguments)
{
    std::vector<ast::Argument const*> placed;
    if (!parts_.function_calls.place_arguments(function, arguments, placed)) {
        return -1;
    }
    int score = function.generics.empty() ? 1 : 0;
    // Arguments for the same type parameter must agree: `f[T](a: T, b: T)` does not accept a string
    // and a number.
    std::map<TypeRef, TypeRef> chosen;
    auto const agrees = [&](TypeRef wanted, TypeRef given) {
        TypeRef const earlier = chosen.emplace(wanted, given).first->second;
        return parts_.coercions.is_coercible(given, earlier) ||
               parts_.coercions.is_coercible(earlier, given);
    };
    if (arguments.receiver && !function.owner && !function.parameters.empty()) {
        TypeRef const given = resolve(arguments.receiver->type);
        int const part = score_receiver(function, given);
        if (part < 0) {
            return -1;
        }
        chosen.emplace(resolve(function.parameters[0]->type), given);
        score += part;
    }
    for (std::size_t at = arguments.receiver ? 1 : 0; at < placed.size(); ++at) {
        if (!placed[at]) {
            continue;
        }
        TypeRef const wanted = resolve(function.parameters[at]->type);
        // Overloads of a generic method of the library differ in the number of their parameters.
        if (function.kind == FunctionKind::builtin && function.owner && wanted->open) {
            continue;
        }
        ast::Expr const* value = placed[at]->value;
        int const part = score_argument(function, wanted, value);
        bool const parameter = wanted->kind == TypeKind::parameter && !needs_expected_type(value);
        if (part < 0 || (parameter && !agrees(wanted, resolve(check(value)->type)))) {
            return -1;
        }
        score += part;
    }
    return score;
}

/// Formats a signature for a diagnostic, such as `open(path: String, mode: String)`.
static std::string signature_of(Function const& function, std::string_view name)
{
    std::string text{name};
    text += '(';
    for (Local const* parameter : function.parameters) {
        if (parameter->self) {
            continue;
        }
        text += fmt::format("{}{}: {}", text.back() == '(' ? "" : ", ", parameter->name,
                            to_string(parameter->type));
    }
    return text + ")";
}

Function* Overloads::choose(std::vector<Function*> const& overloads, CallArguments const& arguments,
                            std::string_view name)
{
    if (overloads.size() == 1) {
        return overloads.front();
    }
    record_callee(environment_, *overloads.front(), arguments); // stays if no overload fits
    // The arguments are checked once for each candidate and again for the call. The choice is
    // cached, because nested calls would otherwise take exponential time.
    ChoicePlace const place{arguments.span.file, arguments.span.begin, arguments.span.end,
                            overloads.front()};
    if (auto const known = environment_.choices.find(place); known != environment_.choices.end()) {
        return known->second;
    }
    int best = -1;
    std::vector<Function*> winners;
    for (Function* candidate : overloads) {
        int const score = score_candidate(*candidate, arguments);
        if (score < 0 || score < best) {
            continue;
        }
        if (score > best) {
            winners.clear();
        }
        best = score;
        winners.push_back(candidate);
    }
    Function*& chosen = environment_.choices[place];
    if (winners.size() == 1) {
        return chosen = winners.front();
    }
    // An argument with an error fits every overload, and that error is the one to fix.
    auto const has_error = [this](ast::Argument const& argument) {
        return argument.value && !needs_expected_type(argument.value) &&
               resolve(check(argument.value)->type)->kind == TypeKind::error;
    };
    if (!winners.empty() && std::ranges::any_of(arguments.written, has_error)) {
        return nullptr;
    }
    Diagnostic problem{
        winners.empty() ? Code::S1102 : Code::S1101, arguments.span,
        winners.empty()
            ? fmt::format("no overload of `{}` takes these arguments", name)
            : fmt::format("this call is ambiguous: several overloads of `{}` take these arguments",
                          name)};
    for (Function const* candidate : winners.empty() ? overloads : winners) {
        if (candidate->module) {
            problem.at(candidate->span, "candidate");
        } else {
            problem.note(fmt::format("candidate: `{}`", signature_of(*candidate, name)));
        }
    }
    report(std::move(problem));
    if (best < 0) { // The number of arguments alone may have ruled out every candidate.
        parts_.methods.check_for_errors_only(arguments);
    }
    return nullptr;
}

} // namespace janus::semantics

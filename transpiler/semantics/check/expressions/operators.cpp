// Checks unary and binary operators, ranges and `as`.

#include "semantics/check/expressions/expressions.hpp"

#include "semantics/advice/fixes.hpp"
#include "semantics/check/body/parts.hpp"
#include "semantics/program/literal_rules.hpp"
#include "semantics/program/text/dump.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

// -- unary operators, casts and ranges

static void negate_literal(Integer& literal)
{
    literal.low = ~literal.low + 1;
    literal.high = ~literal.high + (literal.low == 0 ? 1 : 0);
    // 2^127 has the same bits as the smallest `i128`, so only `huge` distinguishes them.
    if (literal.low == 0 && literal.high == std::uint64_t{1} << 63) {
        literal.huge = !literal.huge;
    }
}

Expr* Operators::unary(ast::Unary const& expression, TypeRef expected)
{
    if (expression.op == ast::UnaryOp::not_) {
        auto* made = node<Unary>(ExprKind::unary, expression.span, scalar(TypeKind::boolean));
        made->op = UnaryOp::not_;
        made->operand = boolean(expression.operand);
        return made;
    }
    if (expression.op == ast::UnaryOp::reference || expression.op == ast::UnaryOp::reference_mut) {
        TypeRef const wanted = expected ? resolve(expected) : nullptr;
        if (wanted && wanted->kind == TypeKind::dyn) {
            return parts_.coercions.dynamic_reference(expression, wanted);
        }
        if (expression.op == ast::UnaryOp::reference) {
            return check(expression.operand, expected);
        }
        check(expression.operand);
        return fail(
            diagnostic(Code::S2001, expression.span, "a `&mut` reference is not allowed here")
                .suggest("pass it to a `&mut` parameter, or bind it: `let r = &mut x`"));
    }
    // Only a number or flags type is passed on as a hint, because the `n` in `return ~n` is a
    // number even if the function returns `u8 ! E`.
    TypeRef const wanted = expected ? resolve(expected) : nullptr;
    bool const hints = wanted && (is_numeric(wanted) || is_flags(wanted));
    Expr* operand = check(expression.operand, hints ? wanted : nullptr);
    TypeRef const type = resolve(operand->type);
    if (type->kind == TypeKind::error || type->kind == TypeKind::never) {
        return operand;
    }
    bool const negate = expression.op == ast::UnaryOp::minus;
    if (negate && operand->kind == ExprKind::integer && !is_float(type)) {
        negate_literal(as<Integer>(*operand));
        operand->span = expression.span;
        return operand;
    }
    if (negate && operand->kind == ExprKind::floating) {
        as<Floating>(*operand).value = -as<Floating>(*operand).value;
        operand->span = expression.span;
        return operand;
    }
    if (negate && is_duration(operand)) {
        return time_function("duration.negate", {operand}, expression.span);
    }
    if (!negate && is_flags(type)) {
        auto* inverted = node<Unary>(ExprKind::unary, expression.span, operand->type);
        inverted->op = UnaryOp::bit_not;
        inverted->operand = operand;
        return inverted;
    }
    bool const whole = may_be_integer(type) || inference_.is_variable(type, VariableKind::integer);
    bool const floating = is_float(type) || inference_.is_variable(type, VariableKind::floating);
    if (auto untyped = whole || floating ? std::nullopt
                                         : report_untyped(inference_, body_.scopes, {type},
                                                          environment_.error_type())) {
        return fail(std::move(*untyped));
    }
    if (!whole && !(negate && floating)) {
        return fail(Code::S0005, expression.span, "`{}` needs {}, found {}", negate ? "-" : "~",
                    negate ? "a number" : "an integer", show(type));
    }
    auto* made = node<Unary>(ExprKind::unary, expression.span, operand->type);
    made->op = negate ? UnaryOp::negate : UnaryOp::bit_not;
    made->operand = operand;
    return made;
}

Expr* Operators::boolean(ast::Expr const* expression)
{
    return coerce(check(expression, scalar(TypeKind::boolean)), scalar(TypeKind::boolean));
}

Expr* Operators::cast(ast::Cast const& expression)
{
    TypeRef const target = types().read(expression.type);
    Expr* operand = check(expression.operand);
    TypeRef from = resolve(operand->type);
    if (target->kind == TypeKind::error || from->kind == TypeKind::error) {
        return error_node(expression.span);
    }
    if (from->kind == TypeKind::unique && resolve(inference_.deep(from->arguments[0])) == target) {
        return convert(Conversion::unwrap_unique, operand, target);
    }
    bool const to_number =
        is_numeric(target) || is_any_number(target) || target->kind == TypeKind::character;
    // An enum is first converted to its number, which is then cast like any other.
    if (to_number && from->kind == TypeKind::variants && from->variants->payload_free) {
        bool const is_narrow =
            from->variants->cpp_name.empty() && becomes_number(from, scalar(TypeKind::i32));
        from = scalar(is_narrow ? TypeKind::i32 : TypeKind::i64);
        operand = convert(Conversion::enum_number, operand, from);
    }
    // An integer literal takes the target type. Any other untyped operand takes its default type.
    if (inference_.is_variable(from, VariableKind::integer) && operand->kind == ExprKind::integer &&
        may_be_integer(target)) {
        inference_.unify(from, target);
    } else if (from->kind == TypeKind::variable) {
        from = parts_.final_types.finish_type(from);
        inference_.unify(operand->type, from);
    }
    if (resolve(operand->type) == target) {
        return operand;
    }
    bool const from_number = is_numeric(from) || is_any_number(from) ||
                             from->kind == TypeKind::character ||
                             (from->kind == TypeKind::boolean && is_integer(target));
    if (to_number && from_number) {
        return convert(Conversion::cast, operand, target);
    }
    if (Expr* made = parts_.coercions.try_coerce(operand, target)) {
        return made;
    }
    return fail(Code::S2001, expression.span, "{} cannot be converted to {}", show(from),
                show(target));
}

Expr* Operators::range(ast::Range const& expression)
{
    if (!expression.low || !expression.high) {
        return fail(Code::S0005, expression.span, "this range needs both bounds");
    }
    Expr* low = check(expression.low);
    Expr* high = check(expression.high, low->type);
    if (!make_equal(low, high)) {
        return bad_operands(BinaryOp::less, low, high, expression.span);
    }
    TypeRef const bound = resolve(low->type);
    if (!may_be_integer(bound) && bound->kind != TypeKind::error &&
        !inference_.is_variable(bound, VariableKind::integer)) {
        return fail(Code::S0005, expression.span,
                    "the bounds of a range must be integers, found {}", show(bound));
    }
    auto* made = node<RangeValue>(ExprKind::range, expression.span,
                                  environment_.types.composite(TypeKind::range, {low->type}));
    made->low = low;
    made->high = high;
    made->exclusive = expression.exclusive;
    return made;
}

// -- binary operators

static BinaryOp lowered(ast::BinaryOp op)
{
    switch (op) {
    case ast::BinaryOp::equal:
        return BinaryOp::equal;
    case ast::BinaryOp::not_equal:
        return BinaryOp::not_equal;
    case ast::BinaryOp::less:
        return BinaryOp::less;
    case ast::BinaryOp::less_equal:
        return BinaryOp::less_equal;
    case ast::BinaryOp::greater:
        return BinaryOp::greater;
    case ast::BinaryOp::greater_equal:
        return BinaryOp::greater_equal;
    case ast::BinaryOp::bit_or:
        return BinaryOp::bit_or;
    case ast::BinaryOp::bit_xor:
        return BinaryOp::bit_xor;
    case ast::BinaryOp::bit_and:
        return BinaryOp::bit_and;
    case ast::BinaryOp::shift_left:
        return BinaryOp::shift_left;
    case ast::BinaryOp::shift_right:
        return BinaryOp::shift_right;
    case ast::BinaryOp::subtract:
        return BinaryOp::subtract;
    case ast::BinaryOp::concatenate:
        return BinaryOp::concatenate;
    case ast::BinaryOp::multiply:
        return BinaryOp::multiply;
    case ast::BinaryOp::divide:
        return BinaryOp::divide;
    case ast::BinaryOp::remainder:
        return BinaryOp::remainder;
    case ast::BinaryOp::power:
        return BinaryOp::power;
    default:
        return BinaryOp::add;
    }
}

Expr* Operators::binary(ast::Binary const& expression, TypeRef expected, bool assigns)
{
    switch (expression.op) {
    case ast::BinaryOp::or_:
    case ast::BinaryOp::and_:
        return logical(expression);
    case ast::BinaryOp::coalesce:
        return coalesce(expression, expected);
    default:
        break;
    }
    BinaryOp const op = lowered(expression.op);
    bool const compare = op <= BinaryOp::greater_equal;
    TypeRef const wanted = expected ? resolve(expected) : nullptr;
    TypeRef const hint = !compare && wanted && is_numeric(wanted) ? wanted : nullptr;
    Expr* left = nullptr;
    Expr* right = nullptr;
    // A case such as `.Variant` takes its type from the other operand.
    bool const right_first = compare && expression.left->kind == ast::ExprKind::enum_literal;
    if (right_first) {
        right = check(expression.right);
        left = check(expression.left, right->type);
    } else {
        left = check(expression.left, hint);
        bool const shifts = op == BinaryOp::shift_left || op == BinaryOp::shift_right;
        right = check(expression.right, shifts ? nullptr : left->type);
    }
    if (is_error(left) || is_error(right)) {
        return error_node(expression.span);
    }
    if (Expr* made = diverging_operation(left, right, expression.span)) {
        return made;
    }
    if (expression.op == ast::BinaryOp::power && expression.left->kind == ast::ExprKind::unary &&
        ast::as<ast::Unary>(*expression.left).op == ast::UnaryOp::minus) {
        report(diagnostic(Code::W0012, expression.left->span, "`-x ** y` means `(-x) ** y`")
                   .suggest("add parentheses: `(-x) ** y` or `-(x ** y)`"));
    }
    if (compare) {
        return comparison(op, left, right, expression.span);
    }
    if (op == BinaryOp::shift_left || op == BinaryOp::shift_right) {
        return shift(op, left, right, expression.span);
    }
    Expr* const made = arithmetic(op, left, right, expression.span);
    if (op == BinaryOp::add && !assigns && made->kind == ExprKind::binary &&
        as<Binary>(*made).op == BinaryOp::concatenate) {
        report(diagnostic(Code::S0005, expression.op_span, "`+` cannot join two values of type {}",
                          show(made->type))
                   .suggest("write `++`", "++"));
    }
    return made;
}

Expr* Operators::coalesce(ast::Binary const& expression, TypeRef expected)
{
    Expr* operand = parts_.narrowing.as_declared(parts_.channels.check_fallible(expression.left));
    TypeRef const type = resolve(operand->type);
    if (type->kind == TypeKind::error) {
        return operand;
    }
    if (type->kind != TypeKind::option && type->kind != TypeKind::result) {
        return fail(Code::S0005, expression.left->span,
                    "`??` needs an option or an error union, found {}", show(type));
    }
    TypeRef const inner = type->arguments[0];
    bool const widens_later = expected && is_numeric(resolve(inner)); // `u32_option ?? 0` for a u64
    Expr* otherwise = check(expression.right, expected && !widens_later ? expected : inner);
    // `a ?? b` is an option if b is one.
    bool const nested = resolve(otherwise->type)->kind == TypeKind::option &&
                        resolve(inner)->kind != TypeKind::option;
    auto* made = node<Coalesce>(ExprKind::coalesce, expression.span, inner);
    made->operand = operand;
    if (nested) {
        made->type = environment_.option(inner);
        made->otherwise = coerce(otherwise, made->type);
        return made;
    }
    made->otherwise = coerce(otherwise, inner);
    return made;
}

Expr* Operators::logical(ast::Binary const& expression)
{
    bool const conjunction = expression.op == ast::BinaryOp::and_;
    auto* made = node<Logical>(conjunction ? ExprKind::and_ : ExprKind::or_, expression.span,
                               scalar(TypeKind::boolean));
    Expr* const left = check(expression.left, made->type);
    if (!conjunction && resolve(left->type)->kind == TypeKind::result) {
        return fail(
            diagnostic(Code::S2001, left->span, "`or` needs a `bool`, found {}", show(left->type))
                .suggest("handle the error with `catch |e| …`, or pass it on with `?`"));
    }
    made->left = coerce(left, made->type);
    // A null test on the left narrows the right operand, as in `o != null and o.key > 3`.
    std::size_t const tested = body_.null_tests.mark();
    parts_.narrowing.apply_null_tests(expression.left, conjunction);
    made->right = boolean(expression.right);
    body_.null_tests.forget(tested);
    return made;
}

Expr* Operators::with_type(Expr* value, TypeRef type)
{
    if (!is_never(value)) {
        return value;
    }
    return block_node(value->span, type, {wrap(value)});
}

Expr* Operators::bad_operands(BinaryOp op, Expr* left, Expr* right, Span span)
{
    if (auto untyped = report_untyped(inference_, body_.scopes, {left->type, right->type},
                                      environment_.error_type())) {
        return fail(std::move(*untyped));
    }
    auto problem = diagnostic(Code::S0005, span, "`{}` cannot combine {} and {}", name_of(op),
                              show(left->type), show(right->type));
    if (is_numeric(resolve(left->type)) && is_numeric(resolve(right->type))) {
        problem.suggest("convert one of them with `as`");
        // Only the conversion of an integer to a float is offered, because the others lose more.
        if (is_integer(resolve(left->type)) && is_float(resolve(right->type))) {
            offer_cast(problem, *left, resolve(right->type));
        } else if (is_float(resolve(left->type)) && is_integer(resolve(right->type))) {
            offer_cast(problem, *right, resolve(left->type));
        }
    } else if (std::string help = operand_help(environment_, op, inference_.shown(left->type),
                                               inference_.shown(right->type));
               !help.empty()) {
        problem.suggest(std::move(help));
        parts_.jumps.offer_propagation(problem, *right);
        parts_.jumps.offer_propagation(problem, *left);
        if (op == BinaryOp::concatenate && is_numeric(inference_.shown(left->type)) &&
            resolve(right->type)->kind == TypeKind::void_) {
            // The statement after `n++` was parsed as the right operand.
            constexpr std::uint32_t length = sizeof "++" - 1;
            problem.fix({{{span.file, left->span.end, left->span.end + length}, " += 1"}});
        }
    } else if (resolve(left->type) == environment_.string() ||
               resolve(right->type) == environment_.string()) {
        problem.suggest("convert the other operand to a string: `$\"{value}\"`");
        Expr const* const other = resolve(left->type) == environment_.string() ? right : left;
        if ((op == BinaryOp::concatenate || op == BinaryOp::add) &&
            is_numeric(inference_.shown(other->type))) {
            offer_interpolation(problem, other->span);
        }
    }
    parts_.narrowing.explain_null(problem, left);
    parts_.narrowing.explain_null(problem, right);
    return fail(std::move(problem));
}

/// Makes the node for an operation whose result has the type of its left operand.
Expr* Operators::binary_node(BinaryOp op, Expr* left, Expr* right, Span span)
{
    auto* made = node<Binary>(ExprKind::binary, span, left->type);
    made->op = op;
    made->left = left;
    made->right = right;
    return made;
}

// -- arithmetic

Expr* Operators::arithmetic(BinaryOp op, Expr* left, Expr* right, Span span)
{
    TypeRef const type = resolve(left->type);
    bool const text = is_library_type(type, {"String", "List", "Bytes"});
    bool const adds_character = type == environment_.string() && op == BinaryOp::add &&
                                resolve(right->type)->kind == TypeKind::character;
    if (adds_character) {
        right = intrinsic(Intrinsic::to_text, {right}, environment_.string(), right->span);
    }
    if (text && (op == BinaryOp::add || op == BinaryOp::concatenate)) {
        return inference_.unify(left->type, right->type)
                   ? binary_node(BinaryOp::concatenate, left, right, span)
                   : bad_operands(op, left, right, span);
    }
    if (Expr* made = time_arithmetic(op, left, right, span)) {
        return made;
    }
    auto number = [&](Expr const* operand) {
        TypeRef const operand_type = resolve(operand->type);
        return is_numeric(operand_type) || operand_type->kind == TypeKind::character ||
               inference_.is_variable(operand_type, VariableKind::integer) ||
               inference_.is_variable(operand_type, VariableKind::floating);
    };
    TypeRef const generic = type->kind == TypeKind::parameter ? type : resolve(right->type);
    if (generic->kind == TypeKind::parameter && op != BinaryOp::concatenate &&
        inference_.unify(left->type, right->type) &&
        satisfies(environment_, generic, environment_.builtins.numeric)) {
        return binary_node(op, left, right, span);
    }
    bool const bit_op =
        op == BinaryOp::bit_and || op == BinaryOp::bit_or || op == BinaryOp::bit_xor;
    if (bit_op && is_flags(type) && inference_.unify(left->type, right->type)) {
        return binary_node(op, left, right, span);
    }
    if (!number(left) || !number(right) || op == BinaryOp::concatenate ||
        !make_equal(left, right)) {
        return bad_operands(op, left, right, span);
    }
    TypeRef const common = resolve(left->type);
    if (bit_op && (is_float(common) || inference_.is_variable(common, VariableKind::floating))) {
        return bad_operands(op, left, right, span);
    }
    return binary_node(op, left, right, span);
}

Expr* Operators::shift(BinaryOp op, Expr* left, Expr* right, Span span)
{
    auto integer = [&](Expr const* operand) {
        return may_be_integer(resolve(operand->type)) ||
               inference_.is_variable(operand->type, VariableKind::integer);
    };
    if (!integer(left) || !integer(right)) {
        return bad_operands(op, left, right, span);
    }
    return binary_node(op, left, right, span);
}

// -- comparisons and the common type of two operands

Expr* Operators::comparison(BinaryOp op, Expr* left, Expr* right, Span span)
{
    Expr* const written[] = {left, right};
    bool const order = op != BinaryOp::equal && op != BinaryOp::not_equal;
    if (!(order ? make_ordered(left, right) : make_equal(left, right))) {
        return bad_operands(op, written[0], written[1], span);
    }
    // C++ compilers warn of `a < true` and `!a < b`, so bools are ordered by `compare`.
    if (order && resolve(left->type)->kind == TypeKind::boolean) {
        TypeRef const number = scalar(TypeKind::i64);
        left = call_builtin(prelude_function("compare"), {left, right}, number, span);
        as<Call>(*left).type_arguments = list(std::vector{right->type});
        right = node<Integer>(ExprKind::integer, span, number);
    }
    // A comparison with `null` ignores the content, which therefore need not implement `Eq`.
    bool const against_null = left->kind == ExprKind::none || right->kind == ExprKind::none;
    if (!order && !against_null) {
        body_.compared.push_back(left);
    }
    auto* made = node<Binary>(ExprKind::binary, span, scalar(TypeKind::boolean));
    made->op = op;
    made->left = left;
    made->right = right;
    return made;
}

bool Operators::make_ordered(Expr*& left, Expr*& right)
{
    // `ages.get(name) < 18` is refused, because it would be true for a missing name.
    if ((resolve(left->type)->kind == TypeKind::option) !=
        (resolve(right->type)->kind == TypeKind::option)) {
        return false;
    }
    if (!make_equal(left, right)) {
        return false;
    }
    TypeRef const type = resolve(left->type);
    return type->kind == TypeKind::variable ||
           satisfies(environment_, inference_.shown(type), environment_.builtins.ord);
}

/// Returns whether two different error types are compared of which one can hold any error, namely
/// the error of `!T` or an `AskError`.
static bool compares_any_error(TypeRef left, TypeRef right, Variants const* ask_error)
{
    auto const any = [ask_error](TypeRef type) {
        return type->kind == TypeKind::open_error ||
               (type->kind == TypeKind::variants && type->variants == ask_error);
    };
    return left != right && is_error_type(left) && is_error_type(right) &&
           (any(left) || any(right));
}

bool Operators::make_equal(Expr*& left, Expr*& right)
{
    TypeRef const left_type = resolve(left->type);
    TypeRef const right_type = resolve(right->type);
    auto const replace = [](Expr*& operand, Expr* converted) {
        operand = converted ? converted : operand;
        return converted != nullptr;
    };
    auto const adapt = [&](Expr*& operand, Expr const* other) {
        return replace(operand, parts_.coercions.try_coerce(operand, other->type));
    };
    if ((left_type->kind == TypeKind::option) != (right_type->kind == TypeKind::option)) {
        return left_type->kind == TypeKind::option ? adapt(right, left) : adapt(left, right);
    }
    // A `GrainRef` can be compared with a grain, as in `to == Account("ann")`. One of the two may
    // have more protocols than the other.
    for (auto const& [one, other] : {std::pair{left_type, right_type}, {right_type, left_type}}) {
        if (is_library_type(one, {"GrainRef"}) && is_library_type(other, {"ActorRef"})) {
            bool const has_more = resolve(one->arguments[0])->kind == TypeKind::one_of;
            TypeRef const common = has_more ? environment_.grain_ref(other->arguments[0]) : one;
            left = parts_.coercions.try_coerce(left, common);
            right = parts_.coercions.try_coerce(right, common);
            return left && right;
        }
    }
    if (compares_any_error(left_type, right_type, environment_.builtins.ask_error)) {
        for (Expr** side : {&left, &right}) {
            if (resolve((*side)->type)->kind != TypeKind::open_error) {
                *side = convert(Conversion::error_widen, *side, environment_.open_error());
            }
        }
        return true;
    }
    for (TypeRef const type : {left_type, right_type}) {
        if (type->kind == TypeKind::variants || type->kind == TypeKind::parameter) {
            return inference_.unify(left_type, right_type);
        }
    }
    if (replace(right, widen_to_open(right, left)) || replace(left, widen_to_open(left, right))) {
        return true;
    }
    if (parts_.coercions.is_coercible(right_type, left_type) &&
        right_type->kind != TypeKind::result && adapt(right, left)) {
        return true;
    }
    return parts_.coercions.is_coercible(left_type, right_type) && adapt(left, right);
}

Expr* Operators::widen_to_open(Expr* narrow, Expr const* open)
{
    TypeRef const from = resolve(narrow->type);
    bool const defers =
        is_integer(from) && integer_bits(from) < 64 && from->kind != TypeKind::i32 &&
        inference_.is_variable(open->type, VariableKind::integer) && accumulates(*open);
    return defers ? convert(Conversion::widen, narrow, open->type) : nullptr;
}

bool Operators::accumulates(Expr const& expression) const
{
    switch (expression.kind) {
    case ExprKind::local:
        return as<LocalRef>(expression).local->mutable_;
    case ExprKind::unary:
        return accumulates(*as<Unary>(expression).operand);
    case ExprKind::binary:
        return accumulates(*as<Binary>(expression).left) ||
               accumulates(*as<Binary>(expression).right);
    default:
        return false;
    }
}

Expr* Operators::diverging_operation(Expr* left, Expr* right, Span span)
{
    bool const at_once = is_never(left);
    if (!at_once && !is_never(right)) {
        return nullptr;
    }
    auto* made = node<Block>(ExprKind::block, span, scalar(TypeKind::never));
    made->value = at_once ? left : right;
    if (!at_once) {
        made->statements = list(std::vector<Stmt*>{wrap(left)});
    }
    return made;
}

// -- time arithmetic
// Checks the operators of `Timestamp` and `Duration`.

bool Operators::is_duration(Expr const* value) const
{
    return resolve(value->type)->structure == environment_.builtins.duration;
}

/// Converts a number that scales a duration to `i64` or `f64`. Returns null for other values.
Expr* Operators::as_factor(Expr* value)
{
    TypeRef const type = resolve(value->type);
    if (is_float(type) || inference_.is_variable(type, VariableKind::floating)) {
        return parts_.coercions.try_coerce(value, scalar(TypeKind::f64));
    }
    return parts_.coercions.try_coerce(value, scalar(TypeKind::i64));
}

/// Calls the prelude's function `name` whose parameters have the types of the operands.
Expr* Operators::time_function(std::string_view name, std::vector<Expr*> operands, Span span)
{
    for (Function* function : environment_.prelude.functions.at(name)) {
        if (function->parameters[0]->type == resolve(operands[0]->type)) {
            return call_builtin(*function, std::move(operands), function->result, span);
        }
    }
    return nullptr;
}

/// Returns null if the operator is not defined for these operands. An operation whose result has
/// the type of its left operand is a `Binary`, so that it can be a compound assignment.
Expr* Operators::time_arithmetic(BinaryOp op, Expr* left, Expr* right, Span span)
{
    auto const is_timestamp = [this](Expr const* value) {
        return resolve(value->type)->structure == environment_.builtins.timestamp;
    };
    bool const adds = op == BinaryOp::add || op == BinaryOp::subtract;
    if (is_timestamp(left) && is_timestamp(right) && op == BinaryOp::subtract) {
        Expr* const made = binary_node(op, left, right, span);
        made->type = environment_.types.structure(environment_.builtins.duration);
        return made;
    }
    if (is_duration(right)) {
        if ((adds && is_timestamp(left)) ||
            ((adds || op == BinaryOp::remainder) && is_duration(left))) {
            return binary_node(op, left, right, span);
        }
        if (op == BinaryOp::divide && is_duration(left)) {
            return time_function("duration.ratio", {left, right}, span);
        }
        Expr* const factor = op == BinaryOp::multiply ? as_factor(left) : nullptr;
        return factor ? time_function("duration.scale", {factor, right}, span) : nullptr;
    }
    if (!is_duration(left)) {
        return nullptr;
    }
    if (op == BinaryOp::add && is_timestamp(right)) {
        return time_function("duration.after", {left, right}, span);
    }
    bool const scales = op == BinaryOp::multiply || op == BinaryOp::divide;
    Expr* const factor = scales ? as_factor(right) : nullptr;
    return factor ? binary_node(op, left, factor, span) : nullptr;
}

} // namespace janus::semantics

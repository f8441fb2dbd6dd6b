// Evaluates expressions, always from left to right. Every result is a copy.
#include "arithmetic.hpp"
#include "machine.hpp"

#include <fmt/format.h>

namespace janus::oracle {

using ast::as;
using ast::ExprKind;
using Kind = Value::Kind;

namespace {

bool has_content(Value const& option_or_result)
{
    return option_or_result.kind == Kind::some || option_or_result.kind == Kind::ok;
}

Value evaluate_elements(Machine& machine, Kind kind, ast::Many const& node, Scope scope)
{
    Value made = make_composite(kind == Kind::tuple && node.elements.empty() ? Kind::unit : kind);
    for (ast::Expr const* element : node.elements) {
        made.parts.push_back(evaluate(machine, *element, scope));
    }
    return made;
}

Value evaluate_map(Machine& machine, ast::Table const& node, Scope scope)
{
    Value map = make_composite(Kind::map);
    for (ast::TableEntry const& entry : node.entries) {
        Place const place{&map, {evaluate(machine, *entry.key, scope)}};
        store(place, evaluate(machine, *entry.value, scope));
    }
    return map;
}

/// Evaluates `Struct { … }` or `Enum.Case { … }`. The fields may be written in any order.
Value evaluate_record(Machine& machine, ast::Literal const& node, Scope scope)
{
    ast::Decl const& type = *machine.declarations.at(node.path[0].text);
    Value made{.kind = Kind::structure, .declaration = &type};
    ast::List<ast::Field> fields;
    if (node.path.size() == 1) {
        fields = as<ast::Struct>(type).fields;
    } else {
        made = make_variant(type, node.path[1].text);
        fields = as<ast::Variants>(type).variants[static_cast<std::size_t>(made.number)].fields;
    }
    made.parts.resize(fields.size());
    for (ast::FieldInit const& given : node.fields) {
        for (std::size_t at = 0; at < fields.size(); ++at) {
            if (fields[at].name.text == given.name.text) {
                made.parts[at] = evaluate(machine, *given.value, scope);
            }
        }
    }
    return made;
}

Value evaluate_member(Machine& machine, ast::Member const& node, Scope scope)
{
    if (ast::Decl const* const type = declaration_named(machine, *node.base)) {
        return make_variant(*type, node.name.text);
    }
    if (!is_property(node.name.text)) {
        return resolve(locate(machine, node, scope));
    }
    Value base = evaluate(machine, *node.base, scope);
    return call_library_method(machine, node.name.text, base, {});
}

Value evaluate_binary(Machine& machine, ast::Binary const& node, Scope scope)
{
    Value left = evaluate(machine, *node.left, scope);
    switch (node.op) {
    case ast::BinaryOp::and_:
        return left.number != 0 ? evaluate(machine, *node.right, scope) : left;
    case ast::BinaryOp::or_:
        return left.number != 0 ? left : evaluate(machine, *node.right, scope);
    case ast::BinaryOp::coalesce:
        return has_content(left) ? left.parts[0] : evaluate(machine, *node.right, scope);
    default:
        break;
    }
    Value const right = evaluate(machine, *node.right, scope);
    if (node.op == ast::BinaryOp::equal || node.op == ast::BinaryOp::not_equal) {
        return make_boolean(equal_by_impls(machine, left, right) ==
                            (node.op == ast::BinaryOp::equal));
    }
    if (std::optional<Value> const order = call_own_method(machine, "compare", {left, right})) {
        return compute(node.op, *order, make_integer(0));
    }
    return compute(node.op, std::move(left), right);
}

Value evaluate_interpolation(Machine& machine, ast::Interpolation const& node, Scope scope)
{
    std::string text;
    for (ast::InterpolationPart const& part : node.parts) {
        text += part.text;
        if (part.value) {
            text += text_of(formatted_by_impls(machine, evaluate(machine, *part.value, scope)));
        }
    }
    return make_string(text);
}

Value evaluate_cast(Machine& machine, ast::Cast const& node, Scope scope)
{
    IntegerType const type = integer_type_named(as<ast::NamedType>(*node.type).path[0].text);
    return checked_integer(evaluate(machine, *node.operand, scope).number, type);
}

Value evaluate_if(Machine& machine, ast::If const& node, Scope scope)
{
    if (Scope inner = scope; holds(machine, node.condition, inner)) {
        return run_block(machine, *node.then, inner);
    }
    return node.otherwise ? evaluate(machine, *node.otherwise, scope) : Value{};
}

Value evaluate_match(Machine& machine, ast::Match const& node, Scope scope)
{
    Subject const subject = evaluate_subject(machine, *node.value, scope);
    for (ast::MatchArm const& arm : node.arms) {
        Scope inner = scope;
        if (matches(machine, *arm.pattern, subject, inner) &&
            (!arm.guard || evaluate(machine, *arm.guard, inner).number != 0)) {
            return run_block(machine, *arm.body, inner);
        }
    }
    throw Unsupported{"a `match` that is not exhaustive"};
}

Value evaluate_catch(Machine& machine, ast::Catch const& node, Scope scope)
{
    Value const result = evaluate(machine, *node.operand, scope);
    if (has_content(result)) {
        return result.parts[0];
    }
    scope = machine.bind(scope, node.binding.text, machine.new_variable(result.parts[0]));
    return node.value ? evaluate(machine, *node.value, scope)
                      : run_block(machine, *node.body, scope);
}

Value evaluate_control(Machine& machine, ast::Expr const& node, Scope scope)
{
    switch (node.kind) {
    case ExprKind::if_:
        return evaluate_if(machine, as<ast::If>(node), scope);
    case ExprKind::match:
        return evaluate_match(machine, as<ast::Match>(node), scope);
    case ExprKind::block:
        return run_block(machine, *as<ast::BlockExpr>(node).block, scope);
    case ExprKind::catch_:
        return evaluate_catch(machine, as<ast::Catch>(node), scope);
    case ExprKind::propagate: {
        Value const result = evaluate(machine, *as<ast::Wrapped>(node).operand, scope);
        if (!has_content(result)) {
            throw Return{result};
        }
        return result.parts[0];
    }
    case ExprKind::return_:
    case ExprKind::fail: {
        ast::Expr const* const value = as<ast::Jump>(node).value;
        throw Return{value ? evaluate(machine, *value, scope) : Value{}};
    }
    case ExprKind::break_:
    case ExprKind::continue_:
        throw LoopExit{node.kind == ExprKind::continue_};
    default:
        throw Unsupported{fmt::format("an expression of kind {}", static_cast<int>(node.kind))};
    }
}

Value evaluate_data(Machine& machine, ast::Expr const& node, Scope scope)
{
    switch (node.kind) {
    case ExprKind::int_literal:
        return make_integer(as<ast::IntLiteral>(node).low,
                            integer_type_named(as<ast::IntLiteral>(node).suffix));
    case ExprKind::bool_literal:
        return make_boolean(as<ast::BoolLiteral>(node).value);
    case ExprKind::string_literal:
        return make_string(std::string(as<ast::StringLiteral>(node).value));
    case ExprKind::null_literal:
        return make_composite(Kind::null);
    case ExprKind::interpolation:
        return evaluate_interpolation(machine, as<ast::Interpolation>(node), scope);
    case ExprKind::array:
        return evaluate_elements(machine, Kind::list, as<ast::Many>(node), scope);
    case ExprKind::tuple:
        return evaluate_elements(machine, Kind::tuple, as<ast::Many>(node), scope);
    case ExprKind::table:
        return evaluate_map(machine, as<ast::Table>(node), scope);
    case ExprKind::struct_literal:
        return evaluate_record(machine, as<ast::Literal>(node), scope);
    case ExprKind::closure:
        return {.kind = Kind::closure, .closure = &as<ast::Closure>(node), .captured = scope};
    case ExprKind::name:
    case ExprKind::tuple_index:
    case ExprKind::index:
        return resolve(locate(machine, node, scope));
    case ExprKind::member:
        return evaluate_member(machine, as<ast::Member>(node), scope);
    case ExprKind::call:
        return evaluate_call(machine, as<ast::Call>(node), scope);
    case ExprKind::paren:
        return evaluate(machine, *as<ast::Wrapped>(node).operand, scope);
    case ExprKind::unary:
        return compute(as<ast::Unary>(node).op,
                       evaluate(machine, *as<ast::Unary>(node).operand, scope));
    case ExprKind::binary:
        return evaluate_binary(machine, as<ast::Binary>(node), scope);
    case ExprKind::cast:
        return evaluate_cast(machine, as<ast::Cast>(node), scope);
    default:
        return evaluate_control(machine, node, scope);
    }
}

} // namespace

Value evaluate(Machine& machine, ast::Expr const& node, Scope scope)
{
    Value value = evaluate_data(machine, node, scope);
    machine.spend(size_of(value));
    return value;
}

ast::Decl const* declaration_named(Machine const& machine, ast::Expr const& node)
{
    // `bind_type_arguments` reads the type arguments.
    auto const* const instance = ast::get_if<ast::Index>(&node);
    auto const* const name = ast::get_if<ast::NameExpr>(instance ? instance->base : &node);
    if (!name) {
        return nullptr;
    }
    auto const found = machine.declarations.find(name->name.text);
    return found == machine.declarations.end() ? nullptr : found->second;
}

Value make_variant(ast::Decl const& type, std::string_view name)
{
    Value made{.kind = Kind::variant, .declaration = &type};
    for (ast::Variant const& variant : as<ast::Variants>(type).variants) {
        if (variant.name.text == name) {
            return made;
        }
        ++made.number;
    }
    throw Unsupported{fmt::format("the case `{}`", name)};
}

} // namespace janus::oracle

#include "semantics/advice/operand_help.hpp"

#include "semantics/environment/traits.hpp"

#include <fmt/format.h>

namespace janus::semantics {

std::string unwrap_help(TypeRef type)
{
    if (type->kind == TypeKind::option) {
        return "it may be null: unwrap it with `?? default` or `if let Some(x) = …`";
    }
    if (type->kind == TypeKind::result) {
        return "it may be an error: handle it with `catch`, or pass it on with `?`";
    }
    return {};
}

std::string operand_help(Environment const& environment, BinaryOp op, TypeRef left, TypeRef right)
{
    for (TypeRef type : {left, right}) {
        if (type->kind == TypeKind::option) {
            return "an operand may be null: unwrap it with `?? default` or `if let Some(x) = …`";
        }
        if (type->kind == TypeKind::result) {
            return "an operand may be an error: handle it with `catch`, or pass it on with `?`";
        }
        if (type->kind == TypeKind::parameter) {
            bool const equality = op == BinaryOp::equal || op == BinaryOp::not_equal;
            std::string const trait = equality                        ? "Eq"
                                      : op <= BinaryOp::greater_equal ? "Ord"
                                                                      : "Numeric";
            return fmt::format("add the bound `[{0}: {1}]`, and give both operands the type `{0}`",
                               to_string(type), trait);
        }
    }
    TypeRef const string = environment.types.structure(environment.builtins.string);
    if (op == BinaryOp::multiply && left == string) {
        return "write `text.repeat(n)`";
    }
    if (op == BinaryOp::concatenate && is_numeric(left)) {
        return "to increment a number, write `+= 1`";
    }
    if (op <= BinaryOp::greater_equal &&
        ((left == string && is_integer(right)) || (right == string && is_integer(left)))) {
        return "a byte of a string is a number; compare it with `'a'`";
    }
    bool const letter = left->kind == TypeKind::character || right->kind == TypeKind::character;
    if (letter && (is_integer(left) || is_integer(right))) {
        return "convert the character to a number: `'a' as u32`";
    }
    bool const ordered = op <= BinaryOp::greater_equal && left == right;
    return ordered ? missing_impl(environment, left, environment.builtins.ord) : std::string{};
}

} // namespace janus::semantics

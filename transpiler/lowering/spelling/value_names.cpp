#include "lowering/spelling/value_names.hpp"

#include "lowering/spelling/names.hpp"
#include "semantics/program/value_parts.hpp"

#include <algorithm>
#include <cctype>

namespace janus::lowering {

using namespace semantics;

namespace {

std::string name_by_type(TypeRef type)
{
    if (is_library_type(type, {"String"})) {
        return "text";
    }
    if (type->structure || type->variants) {
        return snake_case(type->structure ? type->structure->name : type->variants->name);
    }
    switch (type->kind) {
    case TypeKind::option:
        return "maybe_" + name_by_type(type->arguments[0]);
    case TypeKind::result:
        return "outcome";
    case TypeKind::boolean:
        return "condition";
    case TypeKind::tuple:
        return "tuple";
    case TypeKind::function:
        return "callback";
    case TypeKind::array:
    case TypeKind::slice:
        return "elements";
    default:
        return is_numeric(type) ? "number" : "value";
    }
}

/// Returns `text` as a name if it is a short word, and `otherwise` if it is not.
std::string word_or(std::string_view text, std::string otherwise)
{
    constexpr std::size_t max_length = 24;
    bool const is_word =
        !text.empty() && text.size() <= max_length &&
        std::isalpha(static_cast<unsigned char>(text[0])) != 0 &&
        std::ranges::all_of(text, [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; });
    return is_word ? snake_case(text) : std::move(otherwise);
}

std::string name_by_call(Call const& call)
{
    Function const& function = *call.function;
    std::string result = temporary_name(function.name, "result");
    if (function.name == "get" && call.arguments.size() == 2 &&
        call.arguments[1]->kind == ExprKind::string) {
        return word_or(as<Text>(*call.arguments[1]).value, result);
    }
    return function.property ? word_or(function.name, result) : result;
}

} // namespace

std::string value_name(Expr const& value)
{
    switch (value.kind) {
    case ExprKind::local:
        return temporary_name(as<LocalRef>(value).local->name, "copy");
    case ExprKind::global:
        return temporary_name(as<GlobalRef>(value).global->name, "copy");
    case ExprKind::field:
        return word_or(as<FieldAccess>(value).field->name, "field");
    case ExprKind::index:
    case ExprKind::tuple_element:
        return "element";
    case ExprKind::call:
        return name_by_call(as<Call>(value));
    case ExprKind::convert:
        return value_name(*as<Convert>(value).operand);
    case ExprKind::option_chain:
        return value_name(*as<OptionChain>(value).body);
    case ExprKind::coalesce:
        if (Expr const& option = *as<Coalesce>(value).operand; option.kind == ExprKind::call) {
            return value_name(option);
        }
        break;
    case ExprKind::intrinsic:
        if (auto const& call = as<IntrinsicCall>(value);
            call.actor && call.intrinsic != Intrinsic::query) {
            return snake_case(call.actor->name);
        }
        break;
    default:
        break;
    }
    return name_by_type(value.type);
}

} // namespace janus::lowering

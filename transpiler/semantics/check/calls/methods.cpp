#include "semantics/check/calls/methods.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/program/type.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

void Methods::check_for_errors_only(CallArguments const& arguments)
{
    for (ast::Argument const& argument : arguments.written) {
        if (argument.value && argument.value->kind != ast::ExprKind::closure) {
            inference_.poison(check(argument.value, environment_.error_type())->type,
                              environment_.error_type());
        }
    }
}

/// Returns whether the field is visible and may hold a function. If not, `x.size()` calls the
/// method `size` rather than the field.
bool Methods::holds_function(TypeRef type, Field const& field)
{
    TypeKind const kind = resolve(parts_.members.field_type(type, field))->kind;
    return !parts_.members.is_hidden(type, field) &&
           (kind == TypeKind::function || kind == TypeKind::variable || kind == TypeKind::error);
}

bool Methods::finds_method(TypeRef type, std::string_view name)
{
    return !methods_of(environment_, type, name).empty() || !functions_taking(type, name).empty();
}

Expr* Methods::call_method(Expr* receiver, ast::Name name, CallArguments const& arguments,
                           TypeRef expected)
{
    TypeRef const type = resolve(receiver->type);
    record_receiver(environment_, name.span, MemberSite::Kind::value, type);
    if (type->kind == TypeKind::error) {
        check_for_errors_only(arguments);
        return error_node(arguments.span);
    }
    if (type->kind == TypeKind::structure) {
        for (Field const& field : type->structure->fields) {
            if (field.name == name.text &&
                (holds_function(type, field) || !finds_method(type, name.text))) {
                auto* callee = node<FieldAccess>(ExprKind::field, name.span,
                                                 parts_.members.field_type(type, field));
                callee->base = receiver;
                callee->field = &field;
                parts_.members.use_field(type, field, name.span);
                return parts_.calls.call_value(callee,
                                               {nullptr, arguments.written, arguments.span});
            }
        }
        if (type->structure == environment_.builtins.grain_ref && name.text != "post" &&
            !finds_method(type, name.text)) {
            TypeRef const actor = environment_.actor_ref(type->arguments[0]);
            return call_method(convert(Conversion::grain_ref, receiver, actor), name, arguments,
                               expected);
        }
        if (type->structure == environment_.builtins.actor_ref ||
            type->structure == environment_.builtins.grain_ref) {
            if (Expr* made = parts_.messages.actor_method(receiver, name, arguments)) {
                return made;
            }
        }
        if (type->structure == environment_.builtins.nursery && name.text == "spawn") {
            return parts_.tasks.nursery_spawn(receiver, arguments);
        }
        if (type->structure == environment_.builtins.context) {
            if (Expr* made = parts_.contexts.method(receiver, name, arguments)) {
                return made;
            }
        }
        if (type->structure == environment_.builtins.group) {
            if (Expr* made = parts_.group_calls.method(receiver, name, arguments)) {
                return made;
            }
        }
        if (type->structure == environment_.builtins.reply) {
            if (Expr* made = parts_.messages.reply_method(receiver, name, arguments)) {
                return made;
            }
        }
    }
    if (type->kind == TypeKind::supervisor_ref) {
        return parts_.supervisor_calls.supervisor_method(receiver, name, arguments, expected);
    }
    if (type->kind == TypeKind::range) {
        if (Expr* made = value_method(receiver, name, arguments)) {
            return made;
        }
    }
    if (type->kind == TypeKind::array && arguments.written.empty() &&
        (name.text == "len" || name.text == "length")) {
        return parts_.members.array_length(receiver, arguments.span);
    }
    if (parts_.members.view_if_mutated(*receiver, name.text)) {
        return call_method(receiver, name, arguments, expected);
    }
    // A number whose type is not yet inferred has the methods of its default type.
    std::vector<Function*> methods =
        methods_of(environment_, type->open ? inference_.shown(type) : type, name.text);
    std::erase_if(methods, [](Function const* method) { return method->is_static; });
    if (!methods.empty() && !is_shadowed(*methods.front(), receiver, arguments)) {
        return call_one_of(methods, receiver, name, arguments, expected);
    }
    if (Expr* made = value_method(receiver, name, arguments)) {
        return made;
    }
    if (Expr* made = call_free_function(receiver, name, arguments, expected)) {
        return made;
    }
    if (Expr* whole = parts_.narrowing.as_declared(receiver); whole != receiver) {
        return call_method(whole, name, arguments.on(whole), expected);
    }
    check_for_errors_only(arguments);
    return parts_.members.no_member(receiver, name, arguments.span);
}

/// Calls a free function that takes the receiver first, or returns null if there is none. A
/// function of the program hides those of the library only if it takes such arguments.
Expr* Methods::call_free_function(Expr* receiver, ast::Name name, CallArguments const& arguments,
                                  TypeRef expected)
{
    TypeRef const type = resolve(receiver->type);
    std::vector<Function*> fitting = functions_taking(type, name.text);
    if (!any_takes(fitting, arguments)) {
        std::vector<Function*> library =
            functions_taking(type, environment_.prelude.find_own(name.text));
        if (Function* own =
                type->kind == TypeKind::u8 ? numeric_member(type, name.text) : nullptr) {
            library.push_back(own);
        }
        if (any_takes(library, arguments)) {
            fitting = std::move(library);
        } else if (Expr* made = parts_.library_calls.intrinsic_method(receiver, name, arguments)) {
            return made;
        } else if (fitting.empty()) {
            fitting = std::move(library);
        }
    }
    return fitting.empty()
               ? nullptr
               : parts_.function_calls.call_overloads(fitting, arguments, expected, {}, name.text);
}

bool Methods::any_takes(std::vector<Function*> const& functions, CallArguments const& arguments)
{
    return std::ranges::any_of(functions, [&](Function const* function) {
        std::vector<ast::Argument const*> placed;
        return parts_.function_calls.place_arguments(*function, arguments, placed);
    });
}

Function* Methods::numeric_member(TypeRef type, std::string_view name) const
{
    auto const& library = environment_.prelude.functions;
    auto const found = library.find(fmt::format("{}.{}", to_string(type), name));
    return found == library.end() ? nullptr : found->second.front();
}

/// Widens the error of a result to the one that `expected` has, if it fits.
Expr* Methods::with_expected_error(Expr* result, TypeRef expected)
{
    if (!expected || resolve(expected)->kind != TypeKind::result) {
        return result;
    }
    TypeRef const own = resolve(result->type);
    TypeRef const error = resolve(resolve(expected)->arguments[1]);
    if (!is_error_type(resolve(own->arguments[1])) || resolve(own->arguments[1]) == error ||
        !parts_.coercions.error_fits(own->arguments[1], error)) {
        return result;
    }
    return convert(Conversion::result_error, result, environment_.result(own->arguments[0], error));
}

/// Returns whether the call means something other than the library's method of that name: a
/// function of the program, or the `take()` of the option that the receiver was narrowed from.
bool Methods::is_shadowed(Function const& method, Expr* receiver, CallArguments const& arguments)
{
    if (method.kind == FunctionKind::builtin && method.name == "take" &&
        arguments.written.empty() && parts_.narrowing.as_declared(receiver) != receiver) {
        return true;
    }
    auto const is_meant = [&](Function const* function) {
        std::vector<ast::Argument const*> placed;
        return function->module &&
               parts_.function_calls.place_arguments(*function, arguments, placed);
    };
    return method.yields &&
           std::ranges::any_of(functions_taking(resolve(receiver->type), method.name), is_meant);
}

Expr* Methods::call_one_of(std::vector<Function*> const& methods, Expr* receiver, ast::Name name,
                           CallArguments const& arguments, TypeRef expected)
{
    TypeRef const type = resolve(receiver->type);
    Function* chosen = parts_.overloads.choose(methods, arguments, name.text);
    if (!chosen) {
        return error_node(arguments.span);
    }
    if (type->kind == TypeKind::dyn && !is_dynamic(*chosen)) {
        return not_dynamic(*chosen, type, name);
    }
    CallArguments placed = arguments;
    placed.receiver = parts_.members.elements_of(receiver, *chosen, arguments.span);
    // The function of `and_then` may fail with anything that the whole expression may fail with.
    if (type->kind == TypeKind::result && !chosen->module && chosen->name == "and_then") {
        placed.receiver = with_expected_error(placed.receiver, expected);
    }
    return parts_.function_calls.call_function(*chosen, placed, expected, {});
}

/// Returns the free functions called `name` whose first parameter accepts `type`. The library's
/// functions are considered only if the program declares no such function.
std::vector<Function*> Methods::functions_taking(TypeRef type, std::string_view name)
{
    std::vector<Function*> const own = functions_taking(type, body_.context.scope->find(name));
    return own.empty() ? functions_taking(type, environment_.prelude.find_own(name)) : own;
}

std::vector<Function*> Methods::functions_taking(TypeRef type, Symbol const& symbol)
{
    std::vector<Function*> fitting;
    if (symbol.kind != SymbolKind::functions) {
        return fitting;
    }
    for (Function* candidate : *symbol.functions) {
        if (candidate->parameters.empty()) {
            continue;
        }
        TypeRef const wanted = candidate->parameters[0]->type;
        Substitution unknown;
        for (TypeParameter const& parameter : candidate->generics) {
            unknown[parameter.type->number] = any(candidate->span);
        }
        if (wanted->kind == TypeKind::parameter ||
            parts_.coercions.is_coercible(type, substitute(environment_.types, wanted, unknown))) {
            fitting.push_back(candidate);
        }
    }
    return fitting;
}

Expr* Methods::not_dynamic(Function const& method, TypeRef type, ast::Name name)
{
    return fail(
        Diagnostic{Code::S2001, name.span,
                   fmt::format("`{}` cannot be called through {}", name.text, show(type))}
            .note("it is generic or uses `Self`, and a trait object hides the concrete type")
            .at(method.span, "declared here"));
}

/// Checks the built-in methods that no type declares, such as `to_string()` or the `name()` of an
/// error. Returns null for other names.
Expr* Methods::value_method(Expr* receiver, ast::Name name, CallArguments const& arguments)
{
    TypeRef const type = resolve(receiver->type);
    if (name.text == "to_string" && arguments.written.empty()) {
        return intrinsic(Intrinsic::to_text, {parts_.intrinsics.displayed(receiver)},
                         environment_.string(), arguments.span);
    }
    bool const flags =
        type->kind == TypeKind::variants && type->variants->kind == VariantsKind::flags;
    if (flags && (name.text == "has" || name.text == "contains") && arguments.written.size() == 1) {
        return intrinsic(Intrinsic::flags_has,
                         {receiver, check_as(arguments.written[0].value, receiver->type)},
                         scalar(TypeKind::boolean), arguments.span);
    }
    if (name.text == "name" && arguments.written.empty() && is_error_type(type)) {
        return intrinsic(Intrinsic::error_name, {receiver}, environment_.string(), arguments.span);
    }
    if (type->kind == TypeKind::variants && arguments.written.empty() && !type->variants->module) {
        auto const& library = environment_.prelude.functions;
        auto const found = library.find(fmt::format("{}.{}", type->variants->name, name.text));
        if (found != library.end()) {
            return call_builtin(*found->second[0], {receiver}, found->second[0]->result,
                                arguments.span);
        }
    }
    return nullptr;
}

} // namespace janus::semantics

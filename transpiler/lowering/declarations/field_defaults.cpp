#include "lowering/declarations/field_defaults.hpp"

#include "lowering/bodies/body.hpp"
#include "lowering/declarations/functions.hpp"
#include "semantics/environment/type_properties.hpp"
#include "semantics/program/value_parts.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <span>
#include <string_view>

#include <fmt/format.h>

namespace janus::lowering {

using namespace semantics;

namespace {

/// Returns whether the value can be written inside the type's definition, because it consists of
/// literals. A struct qualifies only if it is `held` by value, because other types may be
/// incomplete.
bool is_self_contained(Expr const& value, bool held)
{
    auto const all = [](std::span<Expr* const> parts, bool held_too) {
        return std::all_of(parts.begin(), parts.end(), [held_too](Expr const* part) {
            return is_self_contained(*part, held_too);
        });
    };
    switch (value.kind) {
    case ExprKind::integer:
    case ExprKind::floating:
    case ExprKind::boolean:
    case ExprKind::string:
    case ExprKind::bytes:
    case ExprKind::none:
    case ExprKind::enum_case:
        return true;
    case ExprKind::convert: {
        Conversion const conversion = as<Convert>(value).conversion;
        bool const plain = conversion == Conversion::some || conversion == Conversion::widen ||
                           conversion == Conversion::wrap_unique;
        return plain && is_self_contained(*as<Convert>(value).operand, held);
    }
    case ExprKind::tuple:
        return all(as<Many>(value).elements, held);
    case ExprKind::construct:
        return held && all(as<Construct>(value).fields, true);
    case ExprKind::list:
        return all(as<Many>(value).elements, false);
    case ExprKind::map:
        return all(as<MapLiteral>(value).entries, false);
    case ExprKind::call: { // 5.seconds
        Call const& call = as<Call>(value);
        return call.function->kind == FunctionKind::builtin && call.arguments.size() == 1 &&
               call.arguments[0]->kind == ExprKind::integer &&
               is_library_type(value.type, {"Duration"});
    }
    default:
        return false;
    }
}

/// Returns whether the value is an empty collection such as `Set.new()`.
bool is_new_collection(Expr const& value)
{
    constexpr std::array<std::string_view, 6> collections{"List",  "HashMap",   "Set",
                                                          "Deque", "SortedMap", "PriorityQueue"};
    if (value.kind != ExprKind::call || value.type->kind != TypeKind::structure) {
        return false;
    }
    Struct const& made = *value.type->structure;
    return as<Call>(value).function->kind == FunctionKind::builtin &&
           as<Call>(value).arguments.empty() && made.builtin &&
           std::find(collections.begin(), collections.end(), made.name) != collections.end();
}

/// Returns whether the value equals a default-constructed member, and so needs no initialiser.
bool is_empty(Expr const& value)
{
    return value.kind == ExprKind::none || is_new_collection(value) ||
           (value.kind == ExprKind::list && as<Many>(value).elements.empty()) ||
           (value.kind == ExprKind::map && as<MapLiteral>(value).entries.empty());
}

/// Returns whether a function computes the default. A boxed field needs one, because its content
/// may be an incomplete type.
bool needs_function(Field const& field)
{
    if (!field.initial || field.initial->kind == ExprKind::none) {
        return false;
    }
    return field.boxed || !(is_empty(*field.initial) || is_self_contained(*field.initial, true));
}

/// Returns whether the C++ default constructor may reach a computed default. `entered` holds the
/// declarations that have been searched, whose type parameters are covered by the type's arguments.
bool may_compute_default(TypeRef type, bool is_in_declaration, std::set<void const*>& entered)
{
    if (type->kind == TypeKind::parameter) {
        return !is_in_declaration && !is_any_number(type);
    }
    if (starts_empty(type) || type->kind == TypeKind::function || type->kind == TypeKind::dyn) {
        return false;
    }
    auto const in_field = [&](Field const& field) {
        return needs_function(field) ||
               (!field.initial && may_compute_default(field.type, true, entered));
    };
    if (type->structure && entered.insert(type->structure).second &&
        std::ranges::any_of(type->structure->fields, in_field)) {
        return true;
    }
    if (type->variants && !type->variants->cases.empty() && entered.insert(type->variants).second &&
        std::ranges::any_of(type->variants->cases.front().fields, in_field)) {
        return true;
    }
    return std::ranges::any_of(type->arguments, [&](TypeRef part) {
        return may_compute_default(part, is_in_declaration, entered);
    });
}

std::string function_name(ModuleContext const& module, Field const& field, NameSet const& siblings)
{
    std::string name = "initial_" + module.field(field);
    while (siblings.contains(name) || module.hidden.contains(name) ||
           module.names.declared(&module.module).contains(name)) {
        name += '_';
    }
    return name;
}

/// `owner` is the type that contains the fields, as the definition of a member function names it.
template <class Fields>
void add_functions(ModuleContext& module, Fields const& fields, std::string const& owner,
                   std::string const& head, std::vector<cpp::Function>& functions)
{
    NameSet const siblings = field_names(module, fields);
    NameSet const outer = module.hidden;
    module.hidden.insert(siblings.begin(), siblings.end());
    for (Field const& field : fields) {
        if (!needs_function(field)) {
            continue;
        }
        module.place = field.span;
        cpp::Function made;
        made.owner = owner;
        made.template_head = head;
        made.in_header = !head.empty();
        made.declared = false; // The type declares the function.
        made.name = function_name(module, field, siblings);
        made.result = field_type(module, field);
        LocalNames names = names_around(module);
        names.around(siblings);
        names.open();
        Body body(module, names, {field.type, false, false, nullptr});
        std::vector<cpp::Stmt> before;
        cpp::Expr value = field.boxed ? body.lower_argument(*field.initial, before)
                                      : body.lower_value(*field.initial, before);
        made.body = std::move(before);
        made.body.push_back(cpp::jump("return", return_operand(std::move(value))));
        made.body.front().span = field.initial->span;
        functions.push_back(std::move(made));
    }
    module.hidden = outer;
}

} // namespace

std::string field_type(ModuleContext const& module, Field const& field)
{
    std::string type = module.spell(field.type);
    return field.boxed ? fmt::format("janus::Box<{}>", type) : type;
}

cpp::Stmt declare_placeholder(ModuleContext const& module, TypeRef type, std::string spelled,
                              std::string name)
{
    std::set<void const*> entered;
    if (!may_compute_default(type, false, entered)) {
        return cpp::declare(std::move(spelled), std::move(name));
    }
    return cpp::declare(std::move(spelled), std::move(name),
                        cpp::call(fmt::format("janus::placeholder<{}>", module.spell(type)), {}));
}

NameSet names_of_cases(Variants const& variants)
{
    NameSet names{"Case", "value"};
    for (Case const& one : variants.cases) {
        names.insert(case_name(one, variants));
    }
    return names;
}

void lower_default(ModuleContext& module, Field const& field, NameSet const& siblings,
                   cpp::Field& made)
{
    if (needs_function(field)) {
        made.default_function = function_name(module, field, siblings);
        made.initial =
            cpp::call(made.stored ? "janus::field_default" : "janus::local_field_default",
                      {cpp::name(made.default_function)});
    } else if (field.boxed && field.initial) {
        made.initial = cpp::call(made.type + "::of_default", {});
    } else if (field.initial && !is_empty(*field.initial)) {
        LocalNames names;
        std::vector<cpp::Stmt> before;
        made.initial = Body(module, names, {}).lower_value(*field.initial, before);
    }
}

std::vector<cpp::Function> default_functions(ModuleContext& module, Struct const& declared)
{
    cpp::DataType type;
    make_generic(module, type, declared.generics);
    std::vector<cpp::Function> functions;
    add_functions(module, declared.fields, module.names.simple(&declared) + type.template_arguments,
                  type.template_head, functions);
    return functions;
}

std::vector<cpp::Function> default_functions(ModuleContext& module, Variants const& declared)
{
    cpp::DataType type;
    make_generic(module, type, declared.generics);
    module.hidden = names_of_cases(declared);
    std::vector<cpp::Function> functions;
    for (Case const& one : declared.cases) {
        add_functions(module, one.fields,
                      fmt::format("{}{}::{}", module.names.simple(&declared),
                                  type.template_arguments, case_name(one, declared)),
                      type.template_head, functions);
    }
    module.hidden.clear();
    return functions;
}

} // namespace janus::lowering

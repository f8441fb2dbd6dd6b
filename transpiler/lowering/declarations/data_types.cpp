#include "lowering/declarations/data_types.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <span>
#include <string_view>

#include <fmt/format.h>

#include "lowering/bodies/body.hpp"
#include "lowering/declarations/actors.hpp"
#include "lowering/declarations/functions.hpp"
#include "lowering/declarations/workflows.hpp"
#include "lowering/spelling/names.hpp"
#include "ownership/storage.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/environment/zero_values.hpp"
#include "semantics/program/program.hpp"
#include "semantics/program/sendable.hpp"
#include "semantics/program/text/stored_names.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::lowering {

using namespace semantics;

namespace {

// -- The order of types

// Each type comes after the types that it holds by value, and after forward declarations of the
// types that it only refers to.

struct OrderedType {
    Declaration const* declaration = nullptr;
    Module const* module = nullptr; // the module that declares the type
    bool forward = false;
    /// At this position, a type that is needed to compare the fields is still incomplete.
    bool defers_equality = false;
};

/// Sorts types so that each comes after the types that it contains.
class TypeOrder {
public:
    explicit TypeOrder(std::vector<Module const*> const& modules)
    {
        for (Module const* module : modules) {
            for (Declaration const& entry : module->declarations) {
                add(entry, *module);
            }
        }
    }

    std::vector<OrderedType> run()
    {
        for (Declaration const* entry : all_) {
            place(entry);
        }
        for (OrderedType& one : order_) {
            one.module = modules_.at(one.declaration);
        }
        return std::move(order_);
    }

private:
    void add(Declaration const& entry, Module const& module)
    {
        if (entry.structure) {
            by_entity_[entry.structure] = &entry;
        }
        if (entry.variants) {
            by_entity_[entry.variants] = &entry;
        }
        if (entry.unique) {
            by_unique_[entry.unique->number] = &entry;
        }
        if (entry.structure || entry.variants || entry.unique) {
            all_.push_back(&entry);
            modules_[&entry] = &module;
        }
    }

    void place(Declaration const* entry)
    {
        if (!started_.insert(entry).second) {
            return;
        }
        bool late = false;
        for (Part const& part : parts(*entry)) {
            visit(part.type, part.by_value, *entry);
            // Looking up `==` for a box makes C++ ask too early whether the enclosing type is
            // default-constructible.
            late = late || !part.by_value || needs_incomplete_type(part.type, *entry) ||
                   may_need_incomplete_argument(part.type);
        }
        placed_.insert(entry);
        order_.push_back({.declaration = entry, .defers_equality = late});
    }

    struct Part {
        TypeRef type;
        bool by_value;
    };

    static std::vector<Part> parts(Declaration const& entry)
    {
        std::vector<Part> all;
        auto add = [&all](Field const& field) { all.push_back({field.type, !field.boxed}); };
        if (entry.structure) {
            std::for_each(entry.structure->fields.begin(), entry.structure->fields.end(), add);
        }
        if (entry.variants) {
            for (Case const& one : entry.variants->cases) {
                std::for_each(one.fields.begin(), one.fields.end(), add);
            }
        }
        if (entry.unique) {
            all.push_back({entry.unique->arguments[0], /*by_value=*/true});
        }
        return all;
    }

    void visit(TypeRef type, bool by_value, Declaration const& owner)
    {
        Declaration const* entry = find(type);
        if (entry && !placed_.contains(entry)) {
            std::set<Declaration const*> seen;
            // Inside a cycle, a forward declaration is enough for a container or a box.
            bool const name_suffices =
                started_.contains(entry) || (!by_value && leads_to(*entry, owner, seen));
            if (!name_suffices) {
                place(entry);
            } else if (forwarded_.insert(entry).second) {
                order_.push_back({.declaration = entry, .forward = true});
            }
        }
        bool const inside = by_value && type->kind != TypeKind::function && !is_container(type);
        std::size_t const held_count = held_types(type).size();
        for (std::size_t at = 0; at < type->arguments.size(); ++at) {
            bool const only_name = at >= held_count && find(type->arguments[at]) == &owner;
            if (!only_name) {
                visit(type->arguments[at], inside && at < held_count, owner);
            }
        }
    }

    static bool is_container(TypeRef type)
    {
        return type->kind == TypeKind::structure && type->structure->builtin;
    }

    bool leads_to(Declaration const& from, Declaration const& to,
                  std::set<Declaration const*>& seen) const
    {
        if (!seen.insert(&from).second) {
            return false;
        }
        auto const all = parts(from);
        return std::ranges::any_of(all,
                                   [&](Part const& part) { return leads_to(part.type, to, seen); });
    }

    bool leads_to(TypeRef type, Declaration const& to, std::set<Declaration const*>& seen) const
    {
        Declaration const* entry = find(type);
        return entry == &to || (entry && leads_to(*entry, to, seen)) ||
               std::ranges::any_of(type->arguments,
                                   [&](TypeRef argument) { return leads_to(argument, to, seen); });
    }

    /// Returns whether comparing the type needs a type that is still incomplete. To compare a
    /// `tuple<A, B>`, C++ needs A and B to be complete. The `==` of a case is declared before its
    /// own sum type is complete.
    bool needs_incomplete_type(TypeRef type, Declaration const& owner) const
    {
        bool const looked_into = !is_container(type) && !type->arguments.empty();
        return std::ranges::any_of(type->arguments, [&](TypeRef argument) {
            Declaration const* entry = find(argument);
            bool const open =
                entry && !placed_.contains(entry) && (entry != &owner || owner.variants);
            return (looked_into && open) || needs_incomplete_type(argument, owner);
        });
    }

    /// Returns whether a type parameter occurs in the arguments of a container or a declared type.
    /// It may then stand for a type that is still incomplete, as in `struct P { bag: Bag[P] }`.
    static bool may_need_incomplete_argument(TypeRef type)
    {
        bool const is_named = type->structure || type->variants || type->kind == TypeKind::unique;
        return type->open &&
               (is_named || std::ranges::any_of(type->arguments, may_need_incomplete_argument));
    }

    Declaration const* find(TypeRef type) const
    {
        if (type->kind == TypeKind::unique) {
            auto const found = by_unique_.find(type->number);
            return found == by_unique_.end() ? nullptr : found->second;
        }
        Entity const* entity = nullptr;
        if (type->kind == TypeKind::structure) {
            entity = type->structure;
        }
        if (type->kind == TypeKind::variants) {
            entity = type->variants;
        }
        auto const found = by_entity_.find(entity);
        return found == by_entity_.end() ? nullptr : found->second;
    }

    std::vector<Declaration const*> all_;
    std::map<Declaration const*, Module const*> modules_;
    std::map<Entity const*, Declaration const*> by_entity_;
    std::map<std::uint64_t, Declaration const*> by_unique_;
    std::set<Declaration const*> started_;
    std::set<Declaration const*> placed_;
    std::set<Declaration const*> forwarded_;
    std::vector<OrderedType> order_;
};

// -- Trait objects

void make_generic(ModuleContext const& module, cpp::DataType& made,
                  std::vector<TypeParameter> const& generics)
{
    std::vector<std::string> const names = type_parameters(module.names, generics);
    made.template_head = template_head(names);
    made.template_arguments = template_arguments(names);
}

cpp::Function virtual_method(ModuleContext& module, Function const& method)
{
    LocalNames names = names_around(module);
    names.take("object");
    names.take("self");
    cpp::Function made;
    made.name = module.names.simple(&method);
    made.result = result_type(module, method);
    for (Local const* parameter : method.parameters) {
        if (parameter->self) {
            continue;
        }
        std::string type = method.suspends ? module.spell(parameter->type)
                                           : module.spell_parameter(parameter->type);
        if (parameter->reference) {
            type = module.spell(parameter->type) + "&";
        }
        made.parameters.push_back({std::move(type), names.take(parameter->name)});
    }
    return made;
}

/// The methods of a generic supertrait are spelled with the type arguments that it is given.
void bind_supertraits(ModuleContext& module, Trait const& trait)
{
    for (TypeRef const super : trait.supertraits) {
        for (std::size_t at = 0; at < super->arguments.size(); ++at) {
            module.parameter_spellings.emplace(super->trait->generics[at].type,
                                               module.spell(super->arguments[at]));
        }
        bind_supertraits(module, *super->trait);
    }
}

/// Lowers a trait to the abstract class behind `&dyn Trait`. The class has a virtual function for
/// each method that can be called dynamically.
cpp::DataType lower_trait(ModuleContext& module, Trait const& trait)
{
    module.place = trait.span;
    cpp::DataType made;
    made.kind = cpp::DataKind::trait;
    made.name = module.names.simple(&trait);
    made.name_space = module.names.name_space(&module.module);
    made.janus_name = std::string(trait.name);
    made.qualified = module.qualified(trait);
    make_generic(module, made, trait.generics);
    made.held = module.names.type_parameter("T");
    auto const is_parameter = [&](TypeParameter const& parameter) {
        return module.names.type_parameter(parameter.name) == made.held;
    };
    while (module.names.declared(&module.module).contains(made.held) ||
           std::ranges::any_of(trait.generics, is_parameter)) {
        made.held += "_";
    }
    module.hidden = {made.held, "Of", "object"};
    for (Function const* method : dynamic_methods(trait)) {
        module.hidden.insert(module.names.simple(method));
    }
    bind_supertraits(module, trait);
    for (Function const* method : dynamic_methods(trait)) {
        made.methods.push_back(virtual_method(module, *method));
        TypeRef const declaring = method->owner->bounds[0];
        made.method_impls.push_back(
            fmt::format("janus::Impl<{}, {}>",
                        module.spell(*declaring->trait, declaring->arguments), made.held));
    }
    module.parameter_spellings.clear();
    module.hidden.clear();
    return made;
}

// -- Default values of fields

// Each default is a member initialiser, so that `T{}` is right everywhere: in variables, arrays,
// state, and rows that were stored without the field. A default that names something declared after
// the types is computed by a static member function, which does not run for a placeholder; see
// janus/values/language/placeholder.hpp.

/// Returns the C++ type of a field. A recursive field is held in a `janus::Box`.
std::string field_type(ModuleContext const& module, Field const& field)
{
    std::string type = module.spell(field.type);
    return field.boxed ? fmt::format("janus::Box<{}>", type) : type;
}

template <class Fields> NameSet field_names(ModuleContext const& module, Fields const& fields)
{
    NameSet names;
    for (Field const& field : fields) {
        names.insert(module.field(field));
    }
    return names;
}

/// Returns the names that the class of an enum with payloads declares, which its cases can see.
NameSet names_of_cases(Variants const& variants)
{
    NameSet names{"Case", "value"};
    for (Case const& one : variants.cases) {
        names.insert(case_name(one, variants));
    }
    return names;
}

/// Returns whether the value can be written inside the type's definition, because it consists of
/// literals. A struct qualifies only if it is `held` by value, because other types may be
/// incomplete.
bool is_self_contained(Expr const& value, bool held)
{
    auto const all = [](std::span<Expr* const> parts, bool held_too) {
        return std::ranges::all_of(
            parts, [held_too](Expr const* part) { return is_self_contained(*part, held_too); });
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
        return held && all(as<Construct>(value).fields, /*held_too=*/true);
    case ExprKind::list:
        return all(as<Many>(value).elements, /*held_too=*/false);
    case ExprKind::map:
        return all(as<MapLiteral>(value).entries, /*held_too=*/false);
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
    return field.boxed ||
           !(is_empty(*field.initial) || is_self_contained(*field.initial, /*held=*/true));
}

/// Returns whether the C++ default constructor may reach a computed default. `entered` holds the
/// declarations that have been searched. A type parameter inside such a declaration does not count,
/// because the type's arguments are searched instead.
bool may_compute_default(TypeRef type, bool is_in_declaration, std::set<Entity const*>& entered)
{
    if (type->kind == TypeKind::parameter) {
        return !is_in_declaration && !is_any_number(type);
    }
    if (starts_empty(type) || type->kind == TypeKind::function || type->kind == TypeKind::dyn) {
        return false;
    }
    auto const in_field = [&](Field const& field) {
        return needs_function(field) ||
               (!field.initial &&
                may_compute_default(field.type, /*is_in_declaration=*/true, entered));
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

/// Adds the functions that compute the defaults of the fields. `owner` is the type that contains
/// the fields, as the definition of a member function names it.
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
        Body body(module, names, {.result = field.type});
        Stmts before;
        cpp::Expr value = field.boxed ? body.lower_argument(*field.initial, before)
                                      : body.lower_value(*field.initial, before);
        made.body = std::move(before);
        made.body.push_back(cpp::jump("return", return_operand(std::move(value))));
        made.body.front().span = field.initial->span;
        functions.push_back(std::move(made));
    }
    module.hidden = outer;
}

/// Sets the initialiser of the member if the field has a default. `siblings` are the names of all
/// fields of the type.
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
        Stmts before;
        made.initial = Body(module, names, {}).lower_value(*field.initial, before);
    }
}

} // namespace

std::optional<cpp::Expr> zero_value(TypeRef type)
{
    if (is_integer(type)) {
        return cpp::number(0);
    }
    switch (type->kind) {
    case TypeKind::f64:
        return cpp::name("0.0");
    case TypeKind::f32:
        return cpp::name("0.0F");
    case TypeKind::boolean:
        return cpp::name("false");
    case TypeKind::character:
        return cpp::name("U'\\0'");
    case TypeKind::parameter:
    case TypeKind::array:
        return cpp::construct("", {});
    case TypeKind::variants:
        if (type->variants->payload_free) {
            return cpp::construct("", {});
        }
        return std::nullopt;
    default:
        return std::nullopt;
    }
}

cpp::Stmt declare_placeholder(ModuleContext const& module, TypeRef type, std::string spelled,
                              std::string name)
{
    std::set<Entity const*> entered;
    if (!may_compute_default(type, /*is_in_declaration=*/false, entered)) {
        return cpp::declare(std::move(spelled), std::move(name));
    }
    return cpp::declare(std::move(spelled), std::move(name),
                        cpp::call(fmt::format("janus::placeholder<{}>", module.spell(type)), {}));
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

// -- Data types

namespace {

/// Builds the C++ definition or the forward declaration of each type.
class TypeLowering {
public:
    TypeLowering(ModuleContext& module, cpp::Unit& unit) : module_(module), unit_(unit) {}

    cpp::DataType structure(Struct const& declared)
    {
        cpp::DataType made = start(declared, declared.generics);
        made.kind = cpp::DataKind::structure;
        made.has_custom_equality = has_custom_equality(declared.methods);
        made.is_plain = std::ranges::all_of(declared.fields, ownership::may_be_plain, &Field::type);
        made.is_frame = is_workflow_frame(declared);
        if (declared.current) {
            made.settings = settings(declared);
        }
        module_.hidden = field_names(module_, declared.fields);
        for (Field const& one : declared.fields) {
            made.fields.push_back(field(one, module_.hidden));
            cpp::Field& member = made.fields.back();
            if (!declared.is_row && !declared.implied) { // these are not written as declarations
                member.doc = comments_of(one.span);
            }
            if (!member.initial) {
                member.initial =
                    one.boxed ? cpp::call(member.type + "::of_default", {}) : zero_value(one.type);
            }
        }
        module_.hidden.clear();
        return made;
    }

    void variants(Variants const& declared)
    {
        cpp::DataType made = start(declared, declared.generics);
        made.error = declared.kind == VariantsKind::error;
        made.kind = declared.payload_free ? cpp::DataKind::enumeration : cpp::DataKind::sum;
        made.flags = declared.kind == VariantsKind::flags;
        made.message = declared.kind == VariantsKind::message;
        if (!made.error) {
            made.wire_name = declared.stored_name;
        } else if (!why_error_stays_local(declared)) {
            made.codec_name = stored_name_of_error(declared);
        }
        made.former_names.assign(declared.former_names.begin(), declared.former_names.end());
        made.is_plain =
            !declared.payload_free && std::ranges::all_of(declared.cases, [](Case const& one) {
                return std::ranges::all_of(one.fields, ownership::may_be_plain, &Field::type);
            });
        made.json_tag = declared.json_tag;
        made.foreign = !declared.cpp_name.empty();
        made.has_custom_equality = has_custom_equality(declared.methods);
        if (made.foreign) {
            made.qualified = declared.cpp_name;
        }
        module_.hidden = names_of_cases(declared);
        std::int64_t next = 0;
        for (Case const& one : declared.cases) {
            if (one.number) {
                next = *one.number;
            }
            made.cases.push_back(variant(one, declared));
            made.cases.back().number = std::to_string(next++);
        }
        module_.hidden.clear();
        unit_.types.push_back(std::move(made));
    }

    void unique(TypeRef declared)
    {
        cpp::DataType made;
        made.kind = cpp::DataKind::unique;
        made.name = module_.names.simple_unique(declared);
        made.name_space = module_.names.name_space(&module_.module);
        made.janus_name = std::string(declared->name);
        made.stored_name = stored_name(module_, declared->name);
        std::vector<TypeParameter> generics;
        for (TypeRef parameter : declared->arguments.subspan(1)) {
            generics.push_back({parameter->name, parameter});
        }
        make_generic(module_, made, generics);
        made.fields.push_back({{}, module_.spell(declared->arguments[0]), "value", "value", {}});
        unit_.types.push_back(std::move(made));
    }

    void forward(Declaration const& declared)
    {
        bool const plain =
            declared.structure || (declared.variants && !declared.variants->payload_free);
        if (!plain) {
            return;
        }
        Entity const& entity = declared.structure ? static_cast<Entity const&>(*declared.structure)
                                                  : *declared.variants;
        forward(entity,
                declared.structure ? declared.structure->generics : declared.variants->generics);
    }

    void forward(Entity const& entity, std::vector<TypeParameter> const& generics)
    {
        cpp::DataType made = start(entity, generics);
        made.kind = cpp::DataKind::forward;
        unit_.types.push_back(std::move(made));
    }

private:
    cpp::DataType start(Entity const& entity, std::vector<TypeParameter> const& generics)
    {
        cpp::DataType made;
        made.name = module_.names.simple(&entity);
        made.name_space = module_.names.name_space(&module_.module);
        made.janus_name = std::string(entity.name);
        made.stored_name = stored_name(module_, entity.name);
        made.qualified = module_.qualified(entity);
        make_generic(module_, made, generics);
        return made;
    }

    std::vector<cpp::Setting> settings(Struct const& declared) const
    {
        std::vector<cpp::Setting> made;
        std::uint32_t from = declared.span.end;
        for (Field const& one : declared.fields) {
            cpp::Lines help = module_.comments.doc(from, one.span.begin);
            for (std::string& line : help) {
                line.erase(0, line.find_first_not_of(' ', std::string_view("///").size()));
            }
            made.push_back({help, !one.initial && one.type->kind != TypeKind::option});
            from = one.span.end;
        }
        return made;
    }

    /// Returns the comments above a field or case, and the comment at the end of its line.
    cpp::Lines comments_of(Span member)
    {
        if (member.empty() || member.file != module_.module.file) {
            return {};
        }
        Comments& comments = module_.comments;
        cpp::Lines lines = comments.begins_line(member.begin)
                               ? comments.take_around({member.file, member.begin, member.begin + 1})
                               : comments.take(comments.gap_before(member.begin), member.begin);
        if (std::string trailing = comments.take_trailing(member.end); !trailing.empty()) {
            lines.push_back(std::move(trailing));
        }
        return lines;
    }

    cpp::Field field(Field const& declared, NameSet const& siblings)
    {
        module_.place = declared.span;
        cpp::Field made;
        made.name = module_.field(declared);
        made.stored_name = std::string(declared.name);
        made.type = field_type(module_, declared);
        made.stored = !declared.transient && !is_local_object(declared.type);
        made.local = !declared.transient && declared.type->kind == TypeKind::function;
        made.stored_as = std::string(declared.stored_as);
        lower_default(module_, declared, siblings, made);
        made.has_default = declared.initial != nullptr;
        made.json_name = std::string(declared.json_name);
        made.is_secret = declared.is_secret;
        made.is_recursive = module_.program.recursion.fields.contains(&declared);
        return made;
    }

    cpp::Case variant(Case const& declared, Variants const& owner)
    {
        cpp::Case made;
        made.doc = comments_of(declared.span);
        made.name = case_name(declared, owner);
        made.stored_name = std::string(declared.name);
        made.stored_as = std::string(declared.stored_as);
        made.json_name = std::string(declared.json_name);
        NameSet const outer = module_.hidden;
        NameSet const siblings = field_names(module_, declared.fields);
        module_.hidden.insert(siblings.begin(), siblings.end());
        for (Field const& one : declared.fields) {
            made.fields.push_back(field(one, siblings));
            made.fields.back().doc = comments_of(one.span);
        }
        module_.hidden = outer;
        if (declared.reply_field >= 0) {
            cpp::Field& reply = made.fields[static_cast<std::size_t>(declared.reply_field)];
            made.reply_field = reply.name;
            // With an initialiser, C++ callers can omit the field without a warning from -Wextra.
            if (!reply.initial) {
                reply.initial = cpp::construct({}, {});
            }
        }
        return made;
    }

    ModuleContext& module_;
    cpp::Unit& unit_;
};

} // namespace

void lower_data_types(ModuleContext& module, std::vector<Module const*> const& together,
                      source::SourceSet const& sources, cpp::Unit& unit)
{
    // The first module of `together` defines the types of all, each spelled in its own context.
    bool const leads = together.front() == &module.module;
    unit.types_elsewhere = !leads;
    std::map<Module const*, ModuleContext> siblings;
    auto const context = [&](Module const* declaring) -> ModuleContext& {
        if (declaring == &module.module) {
            return module;
        }
        auto const made = siblings.try_emplace(declaring, module.program, *declaring, module.names,
                                               sources, module.diagnostics, module.wrap);
        return made.first->second;
    };
    std::vector<Module const*> const shown = leads ? together : std::vector{&module.module};
    // Traits are declared first and defined last, because they and the types may name each other.
    for (Module const* one : shown) {
        for (Declaration const& declared : one->declarations) {
            if (declared.trait) {
                TypeLowering(context(one), unit).forward(*declared.trait, declared.trait->generics);
            }
        }
    }
    for (OrderedType const& entry : TypeOrder(shown).run()) {
        Declaration const& declared = *entry.declaration;
        if (is_omitted_workflow_type(module.program, declared)) {
            continue;
        }
        TypeLowering types(context(entry.module), unit);
        if (entry.forward) {
            types.forward(declared);
        } else if (declared.structure) {
            unit.types.push_back(types.structure(*declared.structure));
        } else if (declared.variants) {
            types.variants(*declared.variants);
        } else {
            types.unique(declared.unique);
        }
        if (!entry.forward) {
            unit.types.back().defers_equality = entry.defers_equality;
        }
    }
    for (Module const* one : shown) {
        for (Declaration const& declared : one->declarations) {
            if (declared.trait) {
                unit.types.push_back(lower_trait(context(one), *declared.trait));
            }
        }
    }
    for (auto& [declaring, sibling] : siblings) {
        module.anonymous_structs.merge(sibling.anonymous_structs);
    }
}

void lower_anonymous_structs(ModuleContext& module, cpp::Unit& unit)
{
    for (auto const& [name, declared] : module.anonymous_structs) {
        cpp::DataType made = TypeLowering(module, unit).structure(*declared);
        made.name_space = module.names.name_space(nullptr);
        made.stored_name = std::string(declared->prefix).append(declared->name);
        made.defers_equality = true;
        unit.anonymous_structs.push_back(std::move(made));
    }
}

} // namespace janus::lowering

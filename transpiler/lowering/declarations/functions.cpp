#include "lowering/declarations/functions.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "lowering/bodies/parts.hpp"
#include "lowering/declarations/actors.hpp"
#include "lowering/values/effects.hpp"
#include "lowering/values/literals.hpp"
#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/environment/zero_values.hpp"
#include "semantics/program/type.hpp"

namespace janus::lowering {

using namespace semantics;

// -- Functions and variables

LocalNames names_around(ModuleContext const& module, Entity const* owner)
{
    LocalNames names;
    names.around(module.names.declared(&module.module));
    if (owner) {
        names.around(module.names.members(owner));
    }
    return names;
}

std::string template_head(std::vector<std::string> const& parameters)
{
    return parameters.empty()
               ? ""
               : fmt::format("template <class {}>", fmt::join(parameters, ", class "));
}

std::string template_arguments(std::vector<std::string> const& parameters)
{
    return parameters.empty() ? "" : fmt::format("<{}>", fmt::join(parameters, ", "));
}

std::string result_type(ModuleContext const& module, Function const& function)
{
    if (function.suspends) {
        return module.spell_task(function.result);
    }
    if (function.result && function.result->kind == TypeKind::never) {
        return "[[noreturn]] void";
    }
    return module.spell_result(function.result);
}

std::vector<TypeRef> template_parameters(Function const& function)
{
    std::vector<TypeRef> parameters;
    collect_parameters(function.owner, parameters);
    for (TypeParameter const& parameter : function.generics) {
        parameters.push_back(parameter.type);
    }
    return parameters;
}

std::vector<std::string> type_parameters(ModuleContext const& module, Function const& function)
{
    std::vector<std::string> names;
    for (TypeRef const parameter : template_parameters(function)) {
        names.push_back(module.names.type_parameter(parameter->name));
    }
    return names;
}

std::vector<std::string> type_parameters(EntityNames const& names,
                                         std::vector<TypeParameter> const& generics)
{
    std::vector<std::string> spelled;
    for (TypeParameter const& parameter : generics) {
        spelled.push_back(names.type_parameter(parameter.name));
    }
    return spelled;
}

static bool is_changed_in_place(Function const& function, Local const& parameter)
{
    return parameter.reference || (parameter.self && (function.mutates_self || parameter.assigned));
}

static std::string parameter_type(ModuleContext& module, Function const& function,
                                  Local const& parameter)
{
    if (is_changed_in_place(function, parameter)) {
        return module.spell(parameter.type) + "&";
    }
    bool const by_value = function.kind == FunctionKind::actor_method || function.suspends;
    // A parameter that the function writes to is a copy, so that the caller does not see the write.
    bool const copies =
        !parameter.self && (by_value || parameter.assigned || parameter.shared_cell);
    return copies || module.consumption.takes_by_value(function, parameter)
               ? module.spell(parameter.type)
               : module.spell_parameter(parameter.type);
}

cpp::Function lower_function(ModuleContext& module, Function& function)
{
    bool const member = function.kind == FunctionKind::actor_method;
    Actor const* actor = member ? function.actor : nullptr;
    Supervisor const* supervisor = member ? function.supervisor : nullptr;
    module.place = function.span;
    LocalNames names = supervisor ? names_around(module, supervisor) : names_around(module, actor);
    cpp::Function made;
    made.name = module.names.simple(&function);
    made.template_head = template_head(type_parameters(module, function));
    made.in_header = !made.template_head.empty();
    made.result = result_type(module, function);
    if (actor) {
        made.owner = module.names.simple(actor);
    }
    if (supervisor) {
        made.owner = module.names.simple(supervisor);
        made.suffix = " const";
    }
    LocalUsage usage = local_usage_in(*function.body);
    Body body(module, names,
              {.result = function.result,
               .coroutine = function.suspends,
               .actor = actor,
               .reductions = function.reductions,
               .counts_calls = function.counts_calls});
    if (actor) {
        bind_members(module, *actor, body);
    }
    if (supervisor) {
        bind_members(module, *supervisor, body);
    }
    // The body may move from the parameters that `parameter_type` passes by value.
    bool const by_value = member || function.suspends;
    for (Local const* parameter : function.parameters) {
        bool const changes = is_changed_in_place(function, *parameter);
        bool const is_consumed = module.consumption.takes_by_value(function, *parameter);
        std::string const type = parameter_type(module, function, *parameter);
        std::string const name = names.take(parameter->name);
        body.bind(parameter, cpp::name(name),
                  is_consumed || (by_value && !parameter->self && !changes));
        made.parameters.push_back({type, name, !usage.uses(parameter)});
    }
    made.body = body.lower(*function.body, std::move(usage));
    if (function.declaration.file == module.module.file) {
        made.written = source::join(function.declaration, function.body->span);
    }
    return made;
}

static bool zero_runs_nothing(TypeRef type)
{
    std::vector<Expr*> const defaults = defaults_in_zero(type);
    return std::ranges::all_of(defaults,
                               [](Expr* value) { return effect_of(*value) == Effect::none; });
}

/// Returns the name of the function that computes the variable's initial value.
static std::string initialiser_name(ModuleContext const& module, Global const& global)
{
    std::string name = module.names.simple(&global) + "_initial";
    while (module.names.declared(global.module).contains(name)) {
        name += "_";
    }
    return name;
}

cpp::Expr on_demand_value(ModuleContext const& module, Global const& global)
{
    // The name is qualified, because a local or a field may hide it.
    return cpp::call(fmt::format("janus::on_demand<{}{}, ::{}::{}>", module.spell(global.type),
                                 global.mutable_ ? "" : " const",
                                 module.names.name_space(global.module),
                                 initialiser_name(module, global)),
                     {cpp::name(quoted(global.name))});
}

void lower_global(ModuleContext& module, Global& global, bool is_private, cpp::Unit& unit)
{
    module.place = global.span;
    cpp::Global made;
    made.name = module.names.simple(&global);
    made.type = module.spell(global.type);
    made.is_per_node = global.mutable_ || global.deferred;
    if (global.deferred) {
        made.type = fmt::format("janus::Lazy<{}>", made.type);
        made.value = cpp::construct(made.type, {});
        return unit.globals.push_back(std::move(made));
    }
    LocalNames names = names_around(module);
    Stmts before;
    Body body(module, names, {.result = global.type});
    made.value =
        global.initial ? body.lower_value(*global.initial, before) : cpp::construct(made.type, {});
    // Any value other than a literal is computed by a function in the source file.
    bool const literal =
        !global.is_on_demand &&
        (global.initial ? effect_of(*global.initial) == Effect::none && before.empty() &&
                              made.value.kind == cpp::ExprKind::name
                        : zero_runs_nothing(global.type));
    // Another variable that the value names may be known only at run time.
    bool const names_variable = global.initial && !accesses_of(*global.initial).places.empty();
    bool const is_ready_at_load = literal && !names_variable && is_scalar(global.type);
    made.constant = is_ready_at_load && !global.mutable_;
    // Any other variable must be in the header, to be initialised before those of importers.
    made.is_private = is_private && is_ready_at_load;
    bool const hides_value = is_private && global.initial && !is_ready_at_load;
    if (!literal || hides_value) {
        cpp::Function initial;
        initial.name = initialiser_name(module, global);
        initial.result = made.type;
        initial.body = std::move(before);
        initial.body.push_back(cpp::jump("return", return_operand(std::move(made.value))));
        if (global.declaration.file == module.module.file) {
            initial.body.front().span = global.declaration;
        }
        made.value = global.is_on_demand
                         ? on_demand_value(module, global)
                         : cpp::call("janus::first_value", {cpp::name(initial.name)});
        unit.definitions.push_back({cpp::Definition::Kind::function, unit.functions.size()});
        unit.functions.push_back(std::move(initial));
    }
    if (!global.mutable_ && !made.constant) {
        made.type += " const";
    }
    if (global.is_on_demand) {
        made.type += "&";
    }
    unit.globals.push_back(std::move(made));
}

// -- Impls

/// Returns the signature of `function` under the name of the trait's method `declared`.
static cpp::Function signature_in_impl(ModuleContext& module, Function const& declared,
                                       Function const& function)
{
    LocalNames names;
    cpp::Function made;
    made.name = module.names.simple(&declared);
    made.template_head = template_head(type_parameters(module.names, function.generics));
    made.result = function.suspends ? module.spell_task(function.result)
                                    : module.spell_result(function.result);
    for (Local const* const parameter : function.parameters) {
        made.parameters.push_back(
            {parameter_type(module, function, *parameter), names.take(parameter->name)});
    }
    return made;
}

cpp::Impl lower_impl(ModuleContext& module, Impl const& impl)
{
    return module.globally([&] {
        cpp::Impl made;
        made.template_head = impl.generics.empty()
                                 ? "template <>"
                                 : template_head(type_parameters(module.names, impl.generics));
        made.specialisation = module.spell_impl(impl.as_trait, impl.type);
        for (std::size_t at = 0; at < impl.methods.size(); ++at) {
            Function const& declared = *impl.trait->methods[at];
            Function const& own = *impl.methods[at];
            std::string const target =
                module.spell(own) + template_arguments(type_parameters(module, own));
            bool const lacks_value = !own.suspends && is_void(own.result) && declared.result &&
                                     !is_void(declared.result);
            using Form = cpp::ImplMethod::Form;
            made.methods.push_back({lacks_value ? Form::returning_unit : Form::pointer,
                                    signature_in_impl(module, declared, own), target});
        }
        return made;
    });
}

cpp::Impl lower_impl_of_dyn(ModuleContext& module, Trait const& trait)
{
    return module.globally([&] {
        std::vector<std::string> parameters = type_parameters(module.names, trait.generics);
        std::string subtrait = module.names.type_parameter("Subtrait");
        while (std::ranges::count(parameters, subtrait) != 0) {
            subtrait += "_";
        }
        parameters.push_back(subtrait);
        std::string const self = fmt::format("janus::Dyn<{}>", subtrait);
        cpp::Impl made;
        made.template_head = template_head(parameters);
        made.specialisation = fmt::format(
            "janus::Impl<{}, {}>", module.spell(trait, trait.self->bounds[0]->arguments), self);
        for (Function const* const method : trait.methods) {
            if (!is_dynamic(*method)) {
                continue;
            }
            cpp::Function signature = signature_in_impl(module, *method, *method);
            // The copy of the handle keeps the object alive if the method replaces the original.
            signature.parameters[0].type = self;
            std::string target = signature.name + "_";
            using Form = cpp::ImplMethod::Form;
            made.methods.push_back(
                {method->suspends ? Form::awaited_virtual_call : Form::virtual_call,
                 std::move(signature), std::move(target)});
        }
        return made;
    });
}

// -- Impls of built-in traits

namespace {

/// Returns the signature `inline result name(T const& self, …)`, and sets `call` to the call of the
/// method with the same arguments.
cpp::Function forwarding_function(ModuleContext& module, Function const& method, std::string result,
                                  std::string name, cpp::Expr& call)
{
    LocalNames names = names_around(module);
    cpp::Function made;
    made.name = std::move(name);
    made.template_head = template_head(type_parameters(module, method));
    made.result = "inline " + std::move(result);
    made.in_header = true;
    std::vector<cpp::Expr> arguments;
    for (Local const* parameter : method.parameters) {
        // A method that changes its `self` changes a copy here.
        bool const copies = parameter->self && method.mutates_self;
        std::string const own = names.take(parameter->name);
        made.parameters.push_back(
            {copies ? module.spell(parameter->type) : module.spell_parameter(parameter->type),
             own});
        arguments.push_back(cpp::name(own));
    }
    call = cpp::call(module.spell_callee(method), std::move(arguments));
    return made;
}

/// Returns the operators to define. An enum needs all of them, because C++ prefers its built-in `<`
/// to one that is rewritten from `<=>`.
std::vector<std::string> ordering_operators(TypeRef type)
{
    if (type->kind == TypeKind::variants && type->variants->payload_free) {
        return {"<=>", "<", ">", "<=", ">="};
    }
    return {"<=>"};
}

/// Returns the `<=>` that compares the cases of two values, and then their fields.
cpp::Function derived_comparison(ModuleContext& module, Impl const& impl)
{
    LocalNames names = names_around(module);
    cpp::Expr const left = cpp::name(names.take("left"));
    cpp::Expr const right = cpp::name(names.take("right"));
    std::string const type = module.spell(impl.type);
    cpp::Function made;
    made.name = "operator<=>";
    made.template_head = template_head(type_parameters(module.names, impl.generics));
    made.result = "inline std::strong_ordering";
    made.in_header = true;
    made.parameters = {{type + " const&", left.text}, {type + " const&", right.text}};
    auto const by_fields = [&](std::vector<cpp::Expr> parts, std::string const& owner,
                               auto const& fields) {
        for (Field const& field : fields) {
            parts.push_back(cpp::name(fmt::format("&{}::{}", owner, module.field(field))));
        }
        return cpp::jump("return", cpp::call("janus::compare_fields", std::move(parts)));
    };
    if (impl.type->structure) {
        made.body.push_back(by_fields({left, right}, type, impl.type->structure->fields));
        return made;
    }
    for (Case const& one : impl.type->variants->cases) {
        std::string const payload = case_type(module, impl.type, one);
        std::string const holds = fmt::format("janus::holds<{}>", payload);
        std::string const cast = fmt::format("janus::as<{}>", payload);
        if (!one.fields.empty()) {
            made.body.push_back(cpp::if_(
                cpp::binary("&&", cpp::call(holds, {left}), cpp::call(holds, {right})),
                {by_fields({cpp::call(cast, {left}), cpp::call(cast, {right})},
                           type + "::" + case_name(one, *impl.type->variants), one.fields)}));
        }
    }
    made.body.push_back(cpp::jump("return", cpp::binary("<=>", cpp::call("janus::which", {left}),
                                                        cpp::call("janus::which", {right}))));
    return made;
}

} // namespace

std::vector<cpp::Function> lower_operations(ModuleContext& module, Impl const& impl)
{
    if (impl.derives_order) {
        return {derived_comparison(module, impl)};
    }
    std::vector<cpp::Function> all;
    auto const add = [&](Function const& method, std::string result, std::string name,
                         std::string const& operation = {}) {
        cpp::Expr value;
        cpp::Function made =
            forwarding_function(module, method, std::move(result), std::move(name), value);
        if (!operation.empty()) {
            value = cpp::binary(operation, std::move(value), cpp::name("0"));
        }
        made.body.push_back(cpp::jump("return", std::move(value)));
        all.push_back(std::move(made));
    };
    for (Function const* method : impl.methods) {
        if (method->name == "compare") {
            for (std::string const& one : ordering_operators(impl.type)) {
                add(*method, one == "<=>" ? "std::strong_ordering" : "bool", "operator" + one, one);
            }
        } else if (method->name == "eq") {
            bool const has_fields =
                impl.type->kind == TypeKind::structure ||
                (impl.type->kind == TypeKind::variants && !impl.type->variants->payload_free);
            add(*method, "bool", has_fields ? "janus_equal" : "operator==");
        } else if (method->name == "hash") {
            add(*method, "std::int64_t", "janus_hash");
        } else {
            add(*method, "janus::String", "janus_text");
        }
    }
    return all;
}

bool has_custom_equality(std::vector<Function*> const& methods)
{
    return std::ranges::any_of(methods, [](Function const* method) {
        return method->implements && is_built_in(*method->implements) && method->name == "eq";
    });
}

bool has_built_in_comparisons(Variants const& enumeration)
{
    auto const compares = [](Function const* method) {
        return method->implements && (method->name == "eq" || method->name == "compare");
    };
    return enumeration.cpp_name.empty() && std::ranges::none_of(enumeration.methods, compares);
}

} // namespace janus::lowering

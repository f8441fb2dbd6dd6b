#include "lowering/values/operations.hpp"

#include "lowering/bodies/parts.hpp"
#include "lowering/declarations/functions.hpp"
#include "semantics/environment/traits.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace janus::lowering {

using namespace semantics;

namespace {

/// Returns the signature `inline result name(T const& self, …)`, and sets `call` to the call of the
/// method with the same arguments.
cpp::Function forward(ModuleContext& module, Function const& method, std::string result,
                      std::string name, cpp::Expr& call)
{
    LocalNames names = names_around(module);
    names.open();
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
            {copies ? module.spell(parameter->type) : module.spell_parameter(parameter->type), own,
             false});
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
    names.open();
    cpp::Expr const left = cpp::name(names.take("left"));
    cpp::Expr const right = cpp::name(names.take("right"));
    std::string const type = module.spell(impl.type);
    std::vector<std::string> generics;
    for (TypeParameter const& parameter : impl.generics) {
        generics.push_back(module.names.type_parameter(parameter.name));
    }
    cpp::Function made;
    made.name = "operator<=>";
    made.template_head = template_head(generics);
    made.result = "inline std::strong_ordering";
    made.in_header = true;
    made.parameters = {{type + " const&", left.text, false}, {type + " const&", right.text, false}};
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
        cpp::Function made = forward(module, method, std::move(result), std::move(name), value);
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
    return std::any_of(methods.begin(), methods.end(), [](Function const* method) {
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

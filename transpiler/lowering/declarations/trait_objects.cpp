#include "lowering/declarations/trait_objects.hpp"

#include "lowering/declarations/functions.hpp"
#include "lowering/spelling/names.hpp"
#include "semantics/environment/traits.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace janus::lowering {

using namespace semantics;

namespace {

cpp::Function virtual_method(ModuleContext& module, Function const& method)
{
    LocalNames names = names_around(module);
    names.open();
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
        made.parameters.push_back({std::move(type), names.take(parameter->name), false});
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

} // namespace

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
           std::any_of(trait.generics.begin(), trait.generics.end(), is_parameter)) {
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

} // namespace janus::lowering

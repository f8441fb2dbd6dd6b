#include "lowering/declarations/impls.hpp"

#include "lowering/declarations/functions.hpp"
#include "semantics/environment/traits.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace janus::lowering {

using namespace semantics;

namespace {

std::vector<std::string> parameter_names(ModuleContext const& module,
                                         std::vector<TypeParameter> const& generics)
{
    std::vector<std::string> names;
    for (TypeParameter const& parameter : generics) {
        names.push_back(module.names.type_parameter(parameter.name));
    }
    return names;
}

/// The signature of `function` under the name of the trait's method `declared`.
cpp::Function signature_in_impl(ModuleContext& module, Function const& declared,
                                Function const& function)
{
    LocalNames names;
    names.open();
    cpp::Function made;
    made.name = module.names.simple(&declared);
    made.template_head = template_head(parameter_names(module, function.generics));
    made.result = function.suspends ? module.spell_task(function.result)
                                    : module.spell_result(function.result);
    for (Local const* const parameter : function.parameters) {
        made.parameters.push_back(
            {parameter_type(module, function, *parameter), names.take(parameter->name), false});
    }
    return made;
}

} // namespace

cpp::Impl lower_impl(ModuleContext& module, Impl const& impl)
{
    return module.globally([&] {
        cpp::Impl made;
        made.template_head = impl.generics.empty()
                                 ? "template <>"
                                 : template_head(parameter_names(module, impl.generics));
        made.specialisation = module.spell_impl(impl.as_trait, impl.type);
        for (std::size_t at = 0; at < impl.methods.size(); ++at) {
            Function const& declared = *impl.trait->methods[at];
            Function const& own = *impl.methods[at];
            std::string target = module.spell(own);
            if (auto const arguments = type_parameters(module, own); !arguments.empty()) {
                target += fmt::format("<{}>", fmt::join(arguments, ", "));
            }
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
        std::vector<std::string> parameters = parameter_names(module, trait.generics);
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

} // namespace janus::lowering

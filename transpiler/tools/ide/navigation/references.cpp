#include "ide/navigation/references.hpp"

namespace janus::ide {

using namespace semantics;

namespace {

Function const* method_named(std::vector<Function*> const& methods, std::string_view name)
{
    auto const found =
        std::ranges::find_if(methods, [&](Function const* method) { return method->name == name; });
    return found == methods.end() ? nullptr : *found;
}

/// Returns the trait that declares the method or that the method implements, or null.
Trait const* trait_of(Program const& program, Function const& method)
{
    for (Trait const& trait : program.traits) {
        if (Function const* const declared = method_named(trait.methods, method.name);
            declared && (method.implements == &trait || declared->span == method.span)) {
            return &trait;
        }
    }
    return nullptr;
}

} // namespace

Reference const* reference_under(Cursor const& at)
{
    Reference const* found = nullptr;
    for (Reference const& reference : at.index().references) {
        if (touches(reference.span, at.offset) && (!found || target_as<Local>(reference.target))) {
            found = &reference;
        }
    }
    return found;
}

std::vector<Location> related_declarations(driver::Workspace& program, Target const& target)
{
    std::vector<Location> names;
    auto const add = [&](Target const& related) {
        std::optional<Location> const name = declaration_of(program, related);
        if (name && std::ranges::count(names, *name) == 0) {
            names.push_back(*name);
        }
    };
    Program const& checked = program.environment()->program;
    auto const* const method = target_as<Function>(target);
    if (Trait const* const trait = method ? trait_of(checked, *method) : nullptr) {
        add(method_named(trait->methods, method->name));
        for (Impl const& impl : checked.impls) {
            if (Function const* const own = method_named(impl.methods, method->name);
                own && impl.trait == trait) {
                add(own);
            }
        }
    }
    add(target);
    return names;
}

std::vector<Span> find_implementations(driver::Workspace& program, Target const& target)
{
    std::vector<Location> const names = related_declarations(program, target);
    std::vector<Span> implementations;
    for (std::size_t at = 1; at < names.size(); ++at) {
        if (!names[at].is_in_prelude) {
            implementations.push_back(names[at].span);
        }
    }
    return implementations;
}

std::vector<Reference> find_references(driver::Workspace& program, Target const& target,
                                       std::optional<std::uint32_t> only_file)
{
    std::vector<Location> const declarations = related_declarations(program, target);
    auto const refers_to_target = [&](Reference const& reference) {
        std::optional<Location> const name = declaration_of(program, reference.target);
        return name ? std::ranges::count(declarations, *name) != 0 : reference.target == target;
    };
    // An import may give a module another name, and programs omit the prefix of `HttpRequest`.
    bool const has_one_name = !target_as<ModuleScope>(target) && program.definition(target);
    std::string const name = has_one_name ? name_of(target) : "";
    std::vector<Reference> found;
    for (source::SourceFile const& file : program.sources()) {
        if (only_file.value_or(file.id()) != file.id() || file.text().find(name) == name.npos) {
            continue;
        }
        for (Reference const& reference : program.index(file.id()).references) {
            if ((!has_one_name || file.text(reference.span) == name) &&
                refers_to_target(reference)) {
                found.push_back(reference);
            }
        }
    }
    return found;
}

} // namespace janus::ide

#include "ide/navigation/references.hpp"

#include <set>

namespace janus::ide {

using namespace semantics;

// -- References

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

// -- Messages

namespace {

ArmSite const* arm_at(Cursor const& at)
{
    auto const& arms = at.index().arms;
    auto const found = std::ranges::find_if(
        arms, [&](ArmSite const& arm) { return touches(arm.head, at.offset); });
    return found == arms.end() ? nullptr : &*found;
}

bool receives(Actor const& actor, Case const& message)
{
    return std::ranges::any_of(actor.protocols, [&](TypeRef protocol) {
        return protocol->variants &&
               std::ranges::any_of(protocol->variants->cases,
                                   [&](Case const& case_) { return &case_ == &message; });
    });
}

} // namespace

Case const* message_at(Cursor const& at)
{
    Reference const* const name = reference_under(at);
    if (name && kind_of(name->target, name->owner) == Kind::message_case) {
        return target_as<Case>(name->target);
    }
    if (ArmSite const* const arm = arm_at(at)) {
        return arm->cases.empty() ? nullptr : arm->cases.front();
    }
    MessageSite const* innermost = nullptr;
    for (MessageSite const& site : at.index().messages) {
        if (touches(site.span, at.offset) && (!innermost || innermost->span.contains(site.span))) {
            innermost = &site;
        }
    }
    return innermost ? innermost->case_ : nullptr;
}

bool is_in_arm(Cursor const& at)
{
    return arm_at(at) != nullptr;
}

std::vector<Span> find_handlers(driver::Workspace& program, Case const& message)
{
    std::vector<Span> heads;
    std::set<Actor const*> handling;
    for (source::SourceFile const& file : program.sources()) {
        for (ArmSite const& arm : program.index(file.id()).arms) {
            bool const takes_the_rest = arm.cases.empty() && arm.actor &&
                                        receives(*arm.actor, message) &&
                                        !handling.contains(arm.actor);
            if (takes_the_rest || std::ranges::count(arm.cases, &message) != 0) {
                heads.push_back(arm.head);
                handling.insert(arm.actor);
            }
        }
    }
    return heads;
}

std::vector<Span> find_senders(driver::Workspace& program, Case const& message)
{
    std::vector<Span> calls;
    for (source::SourceFile const& file : program.sources()) {
        for (MessageSite const& site : program.index(file.id()).messages) {
            if (site.case_ == &message) {
                calls.push_back(site.span);
            }
        }
    }
    return calls;
}

} // namespace janus::ide

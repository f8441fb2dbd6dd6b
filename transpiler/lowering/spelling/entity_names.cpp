#include "lowering/spelling/entity_names.hpp"

#include "lowering/bodies/body.hpp"
#include "lowering/spelling/names.hpp"

#include <algorithm>
#include <stdexcept>

#include <fmt/format.h>

namespace janus::lowering {

using namespace semantics;

EntityNames::EntityNames(Program const& program)
{
    for (Module const* module : program.modules) {
        add_module(*module);
    }
}

std::string const& EntityNames::simple(Entity const* entity) const
{
    auto const found = names_.find(entity);
    if (found == names_.end()) {
        throw std::logic_error("no C++ name for " + std::string(entity->name));
    }
    return found->second;
}

std::string const& EntityNames::simple_unique(TypeRef unique) const
{
    return uniques_.at(unique->number).name;
}

Module const* EntityNames::module_of_unique(TypeRef unique) const
{
    auto const found = uniques_.find(unique->number);
    return found == uniques_.end() ? nullptr : found->second.module;
}

std::string const& EntityNames::name_space(Module const* module) const
{
    return spaces_.at(module).name;
}

NameSet const& EntityNames::declared(Module const* module) const
{
    return spaces_.at(module).declared;
}

void EntityNames::add_type(Module const& module, Entity const& entity)
{
    Space& space = spaces_[&module];
    std::string name = spell_name(entity.name);
    // Avoid the other types of the module, and the members `Of` and `serialize` of generated
    // classes.
    while (space.types.contains(name) || name == "Of" || name == "serialize") {
        name += "_";
    }
    space.types.insert(name);
    space.declared.insert(name);
    names_[&entity] = std::move(name);
}

namespace {

/// Returns the preferred name. The waiting variant of a function gets a suffix, because both exist.
std::string wanted_name(Function const& function)
{
    return std::string(function.name) + (function.variant_of ? "_waiting" : "");
}

/// Returns a key for the type as C++ distinguishes overloads, where type parameters have no names.
std::string shape(TypeRef type)
{
    if (type->kind == TypeKind::parameter) {
        return "*";
    }
    // `isize` and `usize` are the same C++ types as `i64` and `u64`.
    if (type->kind == TypeKind::isize || type->kind == TypeKind::usize) {
        return type->kind == TypeKind::isize ? "i64" : "u64";
    }
    if (!type->open) {
        return to_string(type);
    }
    std::string text = std::to_string(static_cast<int>(type->kind));
    if (type->structure || type->variants) {
        text += type->structure ? type->structure->name : type->variants->name;
    }
    for (TypeRef const argument : type->arguments) {
        text += fmt::format("[{}]", shape(argument));
    }
    return text;
}

} // namespace

void EntityNames::add_function(Module const& module, Function const& function)
{
    std::string name = spell_name(wanted_name(function));
    if (function.owner != nullptr && function.is_static && !is_trait_method(function)) {
        name = spell_name(
            fmt::format("{}_{}", snake_case(to_string(function.owner)), wanted_name(function)));
    }
    // A function must not hide a type, nor repeat another one that takes the same types.
    std::string parameters;
    for (Local const* parameter : function.parameters) {
        parameters += "," + (parameter->type ? shape(parameter->type) : std::string());
    }
    for (TypeParameter const& parameter : function.generics) {
        if (name == spell_name(parameter.name)) {
            name += "_";
        }
    }
    // The program begins with `main_`, and no overload may make its address ambiguous.
    if (name == spell_name("main") && function.name != "main") {
        name += "_";
    }
    Space& space = spaces_[&module];
    // A method of a trait may share its name with its implementations.
    bool const of_trait = function.owner && function.owner->kind == TypeKind::parameter &&
                          function.owner->name == "Self";
    while (space.types.contains(name) ||
           (!of_trait && space.functions.contains(name + parameters))) {
        name += "_";
    }
    if (!of_trait) {
        space.functions.insert(name + parameters);
    }
    space.declared.insert(name);
    ++space.overloads[name];
    if (function.changing_form) {
        names_[function.changing_form] = name;
    }
    names_[&function] = std::move(name);
}

std::string EntityNames::renamed(Field const& field) const
{
    auto const found = fields_.find(&field);
    return found == fields_.end() ? std::string() : found->second;
}

template <class Fields> void EntityNames::add_fields(Fields const& fields, std::string const& owner)
{
    for (Field const& field : fields) {
        std::string const plain = field_name(field);
        if (plain != owner && plain != "archive") { // the parameter of `serialize`
            continue;
        }
        std::string name = plain + (plain.ends_with('_') ? "2" : "_");
        while (std::any_of(fields.begin(), fields.end(),
                           [&](Field const& other) { return field_name(other) == name; })) {
            name += "2";
        }
        fields_[&field] = name;
    }
}

void EntityNames::add_actor(Actor const& actor)
{
    NameSet& taken = members_[&actor];
    taken = {"run",     "handle",      "serialize",     "on_start",   "on_stop",     "on_crash",
             "on_down", "on_activate", "on_deactivate", "on_migrate", "on_reminder", "on_returned"};
    taken.insert(simple(&actor));
    avoided_ = {"archive"}; // the parameter of `serialize`
    for (TypeRef const protocol : actor.protocols) {
        avoided_.insert(spell_name(protocol->variants->name));
    }
    if (!actor.migrations.empty()) {
        taken.insert({"migrate", "old"});
    }
    for (Local const* parameter : actor.parameters) {
        locals_[parameter] = choose_member(actor, parameter->name);
    }
    for (Local const* state : actor.state_locals) {
        locals_[state] = choose_member(actor, state->name);
    }
    for (Function const* function : actor.functions) {
        names_[function] = choose_member(actor, wanted_name(*function));
    }
    if (actor.cache_key) {
        caches_[&actor] = choose_member(actor, "cache");
    }
    avoided_.clear();
}

void EntityNames::add_supervisor(Supervisor const& supervisor)
{
    members_[&supervisor] = {"strategy",      "intensity", "backoff",
                             "auto_shutdown", "children",  simple(&supervisor)};
    for (Local const* parameter : supervisor.parameters) {
        locals_[parameter] = choose_member(supervisor, parameter->name);
    }
    for (Function const* function : supervisor.functions) {
        names_[function] = choose_member(supervisor, function->name);
    }
}

std::string EntityNames::choose_member(Entity const& owner, std::string_view wanted)
{
    NameSet& taken = members_[&owner];
    std::string name = spell_name(wanted);
    while (taken.contains(name) || avoided_.contains(name)) {
        name += "_";
    }
    taken.insert(name);
    return name;
}

std::string const& EntityNames::member(Function const* function) const
{
    return names_.at(function);
}

std::string const& EntityNames::member(Local const* local) const
{
    return locals_.at(local);
}

std::string const& EntityNames::cache(Actor const* actor) const
{
    return caches_.at(actor);
}

NameSet const& EntityNames::members(Entity const* owner) const
{
    return members_.at(owner);
}

bool EntityNames::is_overloaded(Function const* function) const
{
    auto const name = names_.find(function);
    if (name == names_.end() || !function->module) {
        return false;
    }
    auto const space = spaces_.find(function->module);
    if (space == spaces_.end()) {
        return false;
    }
    auto const found = space->second.overloads.find(name->second);
    return found != space->second.overloads.end() && found->second > 1;
}

void EntityNames::add_module(Module const& module)
{
    spaces_[&module].name = spell_namespace(module.path);
    for (Declaration const& entry : module.declarations) {
        if (entry.structure) {
            add_type(module, *entry.structure);
            add_fields(entry.structure->fields, simple(entry.structure));
        }
        if (entry.variants) {
            add_type(module, *entry.variants);
            for (Case const& one : entry.variants->cases) {
                add_fields(one.fields, case_name(one, *entry.variants));
            }
        }
        if (entry.trait) {
            add_type(module, *entry.trait);
        }
        if (entry.actor) {
            add_type(module, *entry.actor);
            add_actor(*entry.actor);
        }
        if (entry.supervisor) {
            add_type(module, *entry.supervisor);
            add_supervisor(*entry.supervisor);
        }
        if (entry.unique) {
            std::string const name = spell_name(entry.unique->name);
            uniques_[entry.unique->number] = {name, &module};
            spaces_[&module].types.insert(name);
            spaces_[&module].declared.insert(name);
        }
    }
    for (Declaration const& entry : module.declarations) {
        if (entry.function) {
            add_function(module, *entry.function);
        }
        if (entry.global) {
            add_type(module, *entry.global);
        }
        for (auto const* methods : {entry.structure ? &entry.structure->methods : nullptr,
                                    entry.variants ? &entry.variants->methods : nullptr,
                                    entry.trait ? &entry.trait->methods : nullptr,
                                    entry.impl ? &entry.impl->methods : nullptr}) {
            if (!methods) {
                continue;
            }
            for (Function const* method : *methods) {
                if (method->module == &module && !names_.contains(method)) {
                    add_function(module, *method);
                }
            }
        }
    }
    if (module.main && !names_.contains(module.main)) {
        add_function(module, *module.main);
    }
    for (Test const& test : module.tests) {
        add_function(module, *test.function);
        for (Function const* const settings : test.settings) {
            add_function(module, *settings);
        }
    }
}

} // namespace janus::lowering

#include "lowering/spelling/entity_names.hpp"

#include <algorithm>
#include <stdexcept>
#include <string_view>
#include <unordered_set>

#include <fmt/format.h>

#include "lowering/bodies/body.hpp"
#include "semantics/program/program.hpp"

namespace janus::lowering {

using namespace semantics;

// -- Choosing the names

/// Returns whether templates of the runtime or of its libraries call a function of this name
/// without a namespace. Argument-dependent lookup would let such a call choose a function of the
/// program instead. tests/compiler/names compares the list with the public headers.
static bool is_called_by_runtime(std::string_view name)
{
    // clang-format off
    static std::unordered_set<std::string_view> const names{
        "add_element", "append_fixed", "append_varint", "base64_encode", "begin_sending",
        "bounded_time", "call_hook", "case_key", "case_name", "cell_of_kind", "comes_before",
        "drop_owner", "encode_key", "encode_outcome", "encoded_key", "enum_bits", "enum_name",
        "error_name", "exit_code_of", "fail_replies", "field_tag", "find_grain", "flag_bits",
        "flags_and", "flags_has", "flags_or", "footprint", "for_each_field", "for_each_sql_column",
        "free_block", "free_value", "get_if", "grain", "grain_address", "has_default",
        "has_no_empty_box", "hash_of", "http_response", "id_of_grain", "insertion_sort",
        "is_case_listed", "iter_from", "iter_move", "iter_swap", "iterations_of", "json_name",
        "json_stringify", "list_of", "make_case", "make_case_at", "make_element", "make_envelope",
        "make_grain_guard", "make_guard_of", "make_supervisor_body", "masked_key_text",
        "merge_sort", "name_in_protocol", "new_actor_body", "number_of_case", "open_envelope",
        "outcome_of", "outcome_of_task", "payload_of", "println", "random_int",
        "ready_outcome", "run_function", "run_hook", "run_on", "run_task", "serialize",
        "short_name", "shorten_key_text", "show_case", "show_fields", "show_parts", "show_tuple",
        "some", "spawn_blocking", "start_function", "start_task", "static_kind", "swap",
        "table_begin", "table_end", "take_one_of", "to_text", "unhandled", "value_of", "visit_case",
        "wait_for_main", "wait_with", "weight_of_bytes", "write_api", "write_api_delta",
        "write_arguments", "write_bytes", "write_char", "write_elements", "write_enum",
        "write_fields", "write_flags", "write_float", "write_generic", "write_json",
        "write_json_duration", "write_json_elements", "write_json_enum", "write_json_fields",
        "write_json_float", "write_json_integer", "write_json_map", "write_json_text",
        "write_json_timestamp", "write_map", "write_number", "write_quoted", "write_record",
        "write_result", "write_signed", "write_spelled_list", "write_sum", "write_text",
        "write_tuple", "write_unsigned",
    };
    // clang-format on
    return names.contains(name);
}

/// Returns a name such as `Record_id_name`. A field with an underscore is preceded by its length,
/// so that different fields never result in the same name.
static std::string anonymous_struct_name(Struct const& structure)
{
    std::string name{structure.name};
    for (Field const& field : structure.fields) {
        bool const is_one_word = field.name.find('_') == field.name.npos;
        name +=
            fmt::format("_{}{}", is_one_word ? "" : std::to_string(field.name.size()), field.name);
    }
    return name;
}

EntityNames::EntityNames(Program const& program)
{
    for (Module const* module : program.modules) {
        spaces_[module].name = spell_namespace(module->path);
        // The generated source file defines these variables.
        spaces_[module].types = {"header_lines", "module_variables", "not_simulable",
                                 "registered_tests"};
        // Nothing may hide the C++ function that an `extern` names.
        for (Declaration const& entry : module->declarations) {
            if (entry.function && !entry.function->cpp_name.empty() &&
                !is_undeclared_c_function(*entry.function)) {
                choose_exclusive(*module, entry.function->cpp_name);
            }
        }
    }
    add_nested_namespaces(program);
    for (Module const* module : program.modules) {
        add_module(*module);
    }
    spaces_[nullptr].name = "janus_records";
    for (Struct const& structure : program.structs) {
        if (is_anonymous(structure)) {
            names_[&structure] = anonymous_struct_name(structure);
            add_fields(structure.fields, {});
        }
    }
    add_capitalised_names(program);
}

/// The namespace of the module "chat/room" is a name in the namespace of the module "chat".
void EntityNames::add_nested_namespaces(Program const& program)
{
    std::unordered_map<std::string_view, Space*> by_name;
    for (auto& [module, space] : spaces_) {
        by_name[space.name] = &space;
    }
    for (Module const* module : program.modules) {
        std::string_view path = name_space(module);
        for (std::size_t at = path.rfind("::"); at != path.npos; at = path.rfind("::")) {
            std::string_view const inner = path.substr(at + 2);
            path = path.substr(0, at);
            inner_namespaces_.emplace(inner);
            if (auto const outer = by_name.find(path); outer != by_name.end()) {
                outer->second->types.emplace(inner);
            }
        }
        add_capitalised(path);
    }
}

static bool is_capitalised(std::string_view name)
{
    return !name.empty() && name[0] >= 'A' && name[0] <= 'Z';
}

void EntityNames::add_capitalised(std::string_view name)
{
    if (is_capitalised(name)) {
        capitalised_.emplace(name);
    }
}

void EntityNames::add_capitalised_names(Program const& program)
{
    capitalised_.insert({"Archive", "Case", "Of", "Same"}); // Generated classes declare these.
    auto const add_all = [this](auto const& named) {
        for (auto const& one : named) {
            add_capitalised(one.name);
        }
    };
    for (auto const& [entity, name] : names_) {
        add_capitalised(name);
    }
    for (auto const& [number, unique] : uniques_) {
        add_capitalised(unique.name);
    }
    add_all(program.locals);
    for (Struct const& structure : program.structs) {
        add_all(structure.fields);
    }
    for (Variants const& variants : program.variants) {
        if (!variants.generics.empty()) {
            add_all(variants.cases);
            for (Case const& one : variants.cases) {
                add_all(one.fields);
            }
        }
    }
}

std::string EntityNames::choose_exclusive(Module const& module, std::string name)
{
    Space& space = spaces_[&module];
    while (space.types.contains(name) || space.declared.contains(name)) {
        name += "_";
    }
    space.types.insert(name);
    space.declared.insert(name);
    return name;
}

void EntityNames::add_type(Module const& module, Entity const& entity)
{
    names_[&entity] = choose_exclusive(module, spell_type_name(entity.name));
}

namespace {

/// Returns the preferred name. The waiting variant of a function gets a suffix, because both exist.
std::string wanted_name(Function const& function)
{
    // The header of a C++ function may use the module's namespace, or define the name as a macro.
    if (function.foreign && !is_undeclared_c_function(function) && !is_zig_function(function)) {
        return fmt::format("extern_{}", function.name);
    }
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

/// Returns whether the type may be, or have among its arguments, a type that the program declares.
bool mentions_program(TypeRef type)
{
    return type && (type->kind == TypeKind::parameter || type->kind == TypeKind::unique ||
                    type->kind == TypeKind::dyn || (type->structure && type->structure->module) ||
                    (type->variants && type->variants->module) ||
                    std::ranges::any_of(type->arguments, mentions_program));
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
    if (is_called_by_runtime(name) &&
        std::ranges::any_of(function.parameters, mentions_program, &Local::type)) {
        name += "_";
    }
    // The program begins with `main_`, and no overload may make its address ambiguous.
    if (name == spell_name("main") && function.name != "main") {
        name += "_";
    }
    Space& space = spaces_[&module];
    // A method of a trait may share its name with its implementations.
    bool const of_trait = function.owner && function.owner->kind == TypeKind::parameter &&
                          function.owner->name == "Self";
    // Only functions with one Janus name may be overloads. The class of a trait declares `Of`, and
    // for each method a virtual function whose name has one more underscore.
    std::string const janus_name = wanted_name(function);
    auto const is_of_other = [&](std::string const& spelled) {
        auto const found = space.janus_names.find(spelled);
        return space.types.contains(spelled) ||
               (found != space.janus_names.end() && found->second != janus_name);
    };
    while (is_of_other(name) ||
           (of_trait ? name == "Of" || name == "Impl" || is_of_other(name + "_")
                     : space.functions.contains(name + parameters))) {
        name += "_";
    }
    space.janus_names.emplace(name, janus_name);
    if (of_trait) {
        space.janus_names.emplace(name + "_", janus_name);
    } else {
        space.functions.insert(name + parameters);
    }
    space.declared.insert(name);
    ++space.overloads[name];
    if (function.changing_form) {
        names_[function.changing_form] = name;
    }
    names_[&function] = std::move(name);
}

/// `taken` has the name of the class, and those of its generated members.
template <class Fields> void EntityNames::add_fields(Fields const& fields, NameSet taken)
{
    taken.insert({"archive", "Archive", "reply_pointer"});
    std::vector<Field const*> clashing;
    for (Field const& field : fields) {
        if (!taken.insert(field_name(field)).second) {
            clashing.push_back(&field);
        }
    }
    for (Field const* const field : clashing) {
        std::string name = field_name(*field);
        do {
            name += name.ends_with('_') ? "2" : "_";
        } while (!taken.insert(name).second);
        fields_[field] = name;
    }
}

void EntityNames::add_actor(Actor const& actor)
{
    NameSet& taken = members_[&actor];
    taken = {"run",         "handle",      "serialize",    "on_start",      "on_stop",
             "on_crash",    "on_down",     "on_activate",  "on_deactivate", "on_migrate",
             "on_reminder", "on_returned", "on_authorize", "on_join",       "on_leave",
             "on_tick",     "migrate"};
    taken.insert(simple(&actor));
    avoided_ = {"archive", "Archive"}; // the parameters of `serialize`
    for (TypeRef const protocol : actor.protocols) {
        avoided_.insert(spell_type_name(protocol->variants->name));
    }
    if (!actor.migrations.empty()) {
        taken.insert({"old", "revision"});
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
    // A type parameter could have the name of the alias.
    if (actor.protocols.size() > 1 && actor.generics.empty()) {
        message_aliases_[&actor] = choose_member(actor, "Message");
    }
    avoided_.clear();
}

void EntityNames::add_supervisor(Supervisor const& supervisor)
{
    members_[&supervisor] = {"strategy", "intensity",  "backoff",          "auto_shutdown",
                             "children", "Supervisor", simple(&supervisor)};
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

/// A unique type is an alias, which comes with a struct whose name ends in `_tag`.
void EntityNames::add_unique(Module const& module, TypeRef unique)
{
    NameSet const& taken = spaces_[&module].types;
    std::string name = spell_type_name(unique->name);
    while (taken.contains(name) || taken.contains(name + "_tag")) {
        name += "_";
    }
    choose_exclusive(module, name + "_tag");
    uniques_[unique->number] = {choose_exclusive(module, name), &module};
}

/// Types choose their names first, so that a function or a variable is renamed if they clash.
void EntityNames::add_module(Module const& module)
{
    for (Declaration const& entry : module.declarations) {
        if (entry.structure) {
            add_type(module, *entry.structure);
            NameSet taken{simple(entry.structure)};
            if (entry.structure->current) {
                taken.insert("current");
            }
            add_fields(entry.structure->fields, std::move(taken));
        }
        if (entry.variants) {
            add_type(module, *entry.variants);
            for (Case const& one : entry.variants->cases) {
                add_fields(one.fields, {case_name(one, *entry.variants)});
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
            add_unique(module, entry.unique);
        }
    }
    for (Declaration const& entry : module.declarations) {
        if (entry.function) {
            add_function(module, *entry.function);
        }
        if (entry.global) {
            names_[entry.global] = choose_exclusive(module, spell_name(entry.global->name));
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

// -- Looking names up

std::string EntityNames::type_parameter(std::string_view name) const
{
    // Generated names begin with a small letter, and renamed ones have an underscore.
    std::string spelled(name);
    if (!is_capitalised(name) || name.find('_') != name.npos || spell_name(name) != name) {
        spelled = fmt::format("T_{}_t", name);
    }
    while (capitalised_.contains(spelled)) {
        spelled += "_t";
    }
    return spelled;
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

std::string EntityNames::renamed(Field const& field) const
{
    auto const found = fields_.find(&field);
    return found == fields_.end() ? std::string() : found->second;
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

std::string EntityNames::message_alias(Actor const* actor) const
{
    auto const found = message_aliases_.find(actor);
    return found == message_aliases_.end() ? std::string() : found->second;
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

} // namespace janus::lowering

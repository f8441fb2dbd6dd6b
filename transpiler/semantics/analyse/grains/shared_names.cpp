// Reports types that have the same name in a store or between nodes, although they are declared in
// different scopes. Not thread-safe for one program.

#include "semantics/analyse/grains/passes.hpp"

#include "semantics/program/report.hpp"
#include "semantics/program/text/stored_names.hpp"

namespace janus::semantics {

namespace {

/// Remembers the first entity that has each name.
class NameOwners {
public:
    /// Returns the earlier owner of the name, or null if there is none. The names of generic types
    /// end in their type arguments, so types with different numbers of parameters never clash.
    template <class Declared> Entity const* claim(std::string_view name, Declared const& entity)
    {
        Entity const* const owner =
            owners_.try_emplace({std::string(name), entity.generics.size()}, &entity).first->second;
        // Two declarations of one name in one scope have already been reported.
        bool const is_same = owner->module == entity.module && owner->prefix == entity.prefix &&
                             owner->name == entity.name;
        return is_same ? nullptr : owner;
    }

private:
    std::map<std::pair<std::string, std::size_t>, Entity const*> owners_;
};

Diagnostic name_clash(Code code, Entity const& first, Entity const& second, std::string_view what,
                      std::string_view name)
{
    return diagnostic(code, second.span, "`{}{}` and `{}{}` {} `{}`", first.prefix, first.name,
                      second.prefix, second.name, what, name)
        .at(first.span, fmt::format("`{}{}` declared here", first.prefix, first.name));
}

constexpr std::string_view known_to_nodes = "are both known to other nodes as";
constexpr std::string_view help_for_clash = "give one of them another name with `@name`";

void check_actor_names(Program const& program, Diagnostics& diagnostics)
{
    NameOwners grains;
    NameOwners remote_actors;
    for (Actor const& actor : program.actors) {
        std::string const& name = actor.options.stored_name;
        if (Entity const* const owner = actor.grain ? grains.claim(name, actor) : nullptr) {
            diagnostics.add(name_clash(Code::S0008, *owner, actor, "are both stored as", name)
                                .suggest(std::string(help_for_clash)));
        }
        bool const is_remote = actor.is_remote && !actor.grain;
        if (Entity const* const owner = is_remote ? remote_actors.claim(name, actor) : nullptr) {
            diagnostics.add(name_clash(Code::S0008, *owner, actor, known_to_nodes, name)
                                .suggest("rename one of them"));
        }
    }
}

/// A clash is only a warning for messages that may never be encoded.
void check_variants_names(Program const& program, Diagnostics& diagnostics)
{
    std::set<Entity const*> encoded;
    for (Actor const& actor : program.actors) {
        for (TypeRef const protocol : actor.protocols) {
            if (actor.grain || actor.is_remote) {
                encoded.insert(protocol->variants);
            }
        }
    }
    NameOwners messages;
    NameOwners errors;
    for (Variants const& type : program.variants) {
        // `read_message_names` reports the names that annotations give to messages.
        bool const is_annotated = !type.stored_name.empty() || !type.former_names.empty();
        if (type.module && type.kind == VariantsKind::message && !is_annotated) {
            std::string const name = wire_names_of(type).front();
            if (Entity const* const owner = messages.claim(name, type)) {
                bool const is_encoded = encoded.contains(owner) || encoded.contains(&type);
                diagnostics.add(name_clash(is_encoded ? Code::S0008 : Code::W0034, *owner, type,
                                           known_to_nodes, name)
                                    .suggest(std::string(help_for_clash)));
            }
        } else if (type.module && type.kind == VariantsKind::error) {
            std::string const name = stored_name_of_error(type);
            if (Entity const* const owner = errors.claim(name, type)) {
                diagnostics.add(name_clash(Code::S0008, *owner, type, "are both stored as", name)
                                    .suggest(std::string(help_for_clash)));
            }
        }
    }
}

} // namespace

void check_shared_names(Program const& program, Diagnostics& diagnostics)
{
    check_actor_names(program, diagnostics);
    check_variants_names(program, diagnostics);
}

} // namespace janus::semantics

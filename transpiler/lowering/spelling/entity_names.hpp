//! Chooses the C++ names of everything that a program declares, once, so that all modules agree on
//! them. The names depend only on the declarations and not on their uses. An `EntityNames` is
//! immutable after construction and may be used from any thread.
#pragma once

#include "lowering/spelling/names.hpp"
#include "semantics/program/program.hpp"

#include <string>
#include <unordered_map>

namespace janus::lowering {

class EntityNames {
public:
    explicit EntityNames(semantics::Program const& program);

    /// Returns the name without its namespace.
    std::string const& simple(semantics::Entity const* entity) const;
    /// Returns the member name of an actor's function, state field or parameter.
    std::string const& member(semantics::Function const* function) const;
    std::string const& member(semantics::Local const* local) const;
    /// Returns the name of the member that holds a grain's cache.
    std::string const& cache(semantics::Actor const* actor) const;
    /// Returns the alias that the class declares for its `janus::OneOf`, or an empty string.
    std::string message_alias(semantics::Actor const* actor) const;
    /// Returns all member names of the class of an actor or supervisor, including the hooks.
    NameSet const& members(semantics::Entity const* owner) const;
    /// Returns the new name of a field whose usual name would clash, and otherwise an empty string.
    std::string renamed(semantics::Field const& field) const;
    /// Returns whether another function of the same module has the same C++ name.
    bool is_overloaded(semantics::Function const* function) const;
    std::string const& simple_unique(semantics::TypeRef unique) const;
    semantics::Module const* module_of_unique(semantics::TypeRef unique) const;
    /// Returns the module's namespace, such as "chat::room".
    std::string const& name_space(semantics::Module const* module) const;
    /// Returns whether the path of some module has this name after its first part.
    bool is_inner_namespace(std::string const& name) const
    {
        return inner_namespaces_.contains(name);
    }
    /// Returns whether the name in the module's namespace may be that of a type or a namespace.
    bool is_type(semantics::Module const* module, std::string const& name) const
    {
        return spaces_.at(module).types.contains(name);
    }
    /// Returns every name that the module's namespace declares.
    NameSet const& declared(semantics::Module const* module) const;
    /// Returns the C++ name of a type parameter. C++ lets nothing in a template reuse that name, so
    /// it differs from every other name in the program. Unlike the other names it is seen only
    /// inside its template, and may therefore depend on other modules.
    std::string type_parameter(std::string_view name) const;

private:
    void add_nested_namespaces(semantics::Program const& program);
    void add_capitalised_names(semantics::Program const& program);
    void add_capitalised(std::string_view name);
    /// Reserves and returns a name in the module that nothing else may have.
    std::string choose_exclusive(semantics::Module const& module, std::string name);
    void add_module(semantics::Module const& module);
    void add_type(semantics::Module const& module, semantics::Entity const& entity);
    void add_unique(semantics::Module const& module, semantics::TypeRef unique);
    void add_function(semantics::Module const& module, semantics::Function const& function);

    template <class Fields> void add_fields(Fields const& fields, NameSet taken);
    void add_actor(semantics::Actor const& actor);
    void add_supervisor(semantics::Supervisor const& supervisor);
    /// Reserves and returns a member name that no other member of the class has.
    std::string choose_member(semantics::Entity const& owner, std::string_view wanted);

    struct Unique {
        std::string name;
        semantics::Module const* module = nullptr;
    };

    /// The namespace of a module.
    struct Space {
        std::string name;
        NameSet declared;
        NameSet types;
        NameSet functions; // with the types of their parameters
        std::unordered_map<std::string, int> overloads;
        std::unordered_map<std::string, std::string> janus_names; // of each C++ function name
    };

    std::unordered_map<semantics::Entity const*, std::string> names_;
    std::unordered_map<semantics::Local const*, std::string> locals_;
    std::unordered_map<semantics::Field const*, std::string> fields_;
    NameSet capitalised_; // the names with a capital letter that are not type parameters
    NameSet inner_namespaces_;
    NameSet avoided_; // names that members of the current actor must not have
    std::unordered_map<semantics::Actor const*, std::string> caches_;
    std::unordered_map<semantics::Actor const*, std::string> message_aliases_;
    std::unordered_map<semantics::Entity const*, NameSet> members_;
    std::unordered_map<std::uint64_t, Unique> uniques_;
    std::unordered_map<semantics::Module const*, Space> spaces_;
};

} // namespace janus::lowering

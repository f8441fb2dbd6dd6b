//! Holds what all of lowering shares while it works on one module: the program, the names, the
//! comments and the diagnostics. It spells types as the module's code sees them. Used by one
//! thread.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "lowering/spelling/comments.hpp"
#include "lowering/spelling/entity_names.hpp"
#include "ownership/consumption.hpp"
#include "ownership/storage.hpp"
#include "semantics/program/program.hpp"
#include "source/source_file.hpp"

#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace janus::lowering {

struct ModuleContext {
    ModuleContext(semantics::Program const& program, semantics::Module const& module,
                  EntityNames const& names, source::SourceSet const& sources,
                  diagnostics::Diagnostics& diagnostics, bool wrap);

    semantics::Program const& program;
    semantics::Module const& module;
    EntityNames const& names;
    diagnostics::Diagnostics& diagnostics;
    Comments comments;
    ownership::Consumption consumption{program};
    bool wrap;          // integer arithmetic wraps around instead of panicking
    bool tests = false; // failed assertions show the values they compared
    /// Whether each call of a foreign function first looks for a stand-in.
    bool has_stand_ins = false;
    source::SourceFile const* file;
    source::Span place; // the declaration being lowered, for diagnostics about its types
    NameSet hidden;     // names that mean something else in the current C++ scope

    /// The anonymous structs that have been spelled, by their C++ names. The header defines them.
    mutable std::map<std::string, semantics::Struct const*> anonymous_structs;

    /// The rows of queries that only this module can use, until their name is spelled.
    mutable std::set<semantics::Entity const*> unused_rows;

    /// Type parameters that are spelled as their arguments in the current C++ scope.
    std::map<semantics::TypeRef, std::string> parameter_spellings;

    /// Returns "ChatMsg" in its own module, and "chat::ChatMsg" elsewhere or if the name is hidden.
    std::string spell(semantics::Entity const& entity) const;
    /// Returns the name with type arguments, such as "Stack<std::int64_t>".
    std::string spell(semantics::Entity const& entity,
                      std::span<semantics::TypeRef const> arguments) const;
    /// Returns the actor's class as its own members spell it, such as "Stack<T>".
    std::string spell_class(semantics::Actor const& actor) const;
    std::string qualified(semantics::Entity const& entity) const;
    std::string spell(semantics::TypeRef type) const;
    /// Returns the C++ spelling of the type for use in the global namespace.
    std::string spell_global(semantics::TypeRef type) const;
    /// Returns what `make` returns, while all names are spelled as `spell_global` does.
    template <class Make> auto globally(Make const& make) const
    {
        bool const before = std::exchange(global_, true);
        auto made = make();
        global_ = before;
        return made;
    }
    /// Returns the type as a function result, the only position where `void` is not `janus::Unit`.
    std::string spell_result(semantics::TypeRef type) const;
    /// Returns the name by which to call a function, in whichever language it is written.
    std::string spell_function(semantics::Function const& function) const;
    /// Returns the name for a call of a Janus function. It includes the namespace if an argument
    /// could make C++ consider functions of other namespaces, such as `std::move`.
    std::string spell_callee(semantics::Function const& function) const;
    /// Returns the class with the methods that implement `trait` for `type`, a `janus::Impl`.
    std::string spell_impl(semantics::TypeRef trait, semantics::TypeRef type) const;
    /// Returns the `janus::Task` for a result type.
    std::string spell_task(semantics::TypeRef result) const;
    /// Returns the type as a parameter: scalars by value, and all others by `const&`.
    std::string spell_parameter(semantics::TypeRef type) const;

    /// Returns the C++ member name of a field.
    std::string field(semantics::Field const& field) const;

    /// Returns a piece of the source text, joined into one line.
    std::string text_of(source::Span span) const;

    void unsupported(source::Span span, std::string_view feature);

private:
    mutable bool global_ = false; // names are spelled for code outside of the namespace

    std::string spell_in(semantics::Module const* owner, std::string const& name) const;
    std::string with_namespace(semantics::Module const* owner, std::string const& name) const;
    std::string spell_arguments(std::span<semantics::TypeRef const> arguments) const;
};

using ownership::is_scalar;

bool is_void(semantics::TypeRef type);
/// Returns the default C++ name of a field. The fields of a tuple payload are item0, item1, …
std::string field_name(semantics::Field const& field);

} // namespace janus::lowering

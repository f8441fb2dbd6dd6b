//! The two passes over declarations. The first creates a named entity for each, so that their order
//! in a file does not matter. The second resolves signatures. Both record the syntax that the body
//! checker needs later.
#pragma once

#include "semantics/declare/type_reader.hpp"
#include "semantics/environment/environment.hpp"
#include "semantics/program/report.hpp"

#include <functional>
#include <vector>

namespace janus::semantics {

template <class Made, class Syntax> struct Declared {
    Made* entity = nullptr;
    Syntax const* syntax = nullptr;
    ModuleScope* scope = nullptr;
};

struct Declarations {
    std::vector<Declared<Struct, ast::Struct>> structs;
    std::vector<Declared<Variants, ast::Variants>> variants;
    std::vector<Declared<Trait, ast::Trait>> traits;
    std::vector<Declared<Impl, ast::Impl>> impls;
    std::vector<Declared<Impl, ast::Function>> outside_methods; // func Type.method(…)
    std::vector<Declared<Actor, ast::Actor>> actors;
    std::vector<Declared<Supervisor, ast::Supervisor>> supervisors;
    std::vector<Declared<Global, ast::Stmt>> globals;
    std::vector<Declared<AliasEntity, ast::Alias>> aliases;
    std::vector<Declared<Function, ast::Function>> functions; // with bodies to check
    std::vector<Declared<Function, ast::Test>> tests;
    /// File-level statements of an entry module, which become its main.
    std::vector<ast::Stmt const*> script;
    ModuleScope* script_scope = nullptr;
    Function* script_main = nullptr;
};

/// Declares the names of one module. `scope` must already be linked to its imports. The module's
/// `test` blocks are declared only if `tests` is set.
void declare_module(Environment& environment, Declarations& declarations, ModuleScope& scope,
                    ast::Module const& syntax, bool entry, bool tests);

/// Creates a scope inside `around`, in which all names of `around` are visible.
ModuleScope& inner_scope(Environment& environment, ModuleScope& around);

/// Declares the declarations inside a block.
void declare_nested(Environment& environment, Declarations& declarations, ModuleScope& scope,
                    std::vector<ast::Stmt const*> const& statements);

/// Resolves fields, payloads, parameters and results of everything declared.
void resolve_signatures(Environment& environment, Declarations& declarations);

/// Declares the entities of the prelude. Call it before any module is declared.
void declare_prelude(Environment& environment, Declarations& declarations);
void find_builtins(Environment& environment);

/// Returns the annotation with this name, or null.
ast::Annotation const* find_annotation(ast::List<ast::Annotation> annotations,
                                       std::string_view name);
/// Returns the string argument of an annotation such as `@name("…")`, or an empty string.
std::string_view annotation_text(ast::Annotation const* annotation);

/// Resolves the type parameters, the parameters and the result of a function.
void resolve_function(Environment& environment, Function& function, ast::Function const& syntax,
                      TypeContext context);

/// Makes a function from its declaration, without its signature.
Function* make_function(Environment& environment, ast::Function const& syntax, ModuleScope& scope,
                        FunctionKind kind);
/// Makes a method of a runtime class from its declaration in the prelude, without its signature.
Function* make_builtin_method(Environment& environment, ast::Function const& syntax,
                              ModuleScope& scope);
/// Creates a parameter. If it has no type, an implicit type parameter is appended to `generics`; if
/// `generics` is null, the missing type is an error.
Local* make_parameter(Environment& environment, ast::Parameter const& syntax, TypeReader& reader,
                      TypeRef self, std::vector<TypeParameter>* generics);
/// Creates the type parameters of a declaration, with their bounds.
std::vector<TypeParameter> make_generics(Environment& environment,
                                         ast::List<ast::GenericParameter> syntax,
                                         TypeContext const& context);

/// Extends `context` for code inside the trait, binding its type parameters to those of `trait`.
TypeContext inside_trait(TypeContext context, TypeRef trait);

/// Reports S0008 for each of the `earlier` fields, cases, parameters or methods that has this name.
/// `what` precedes the name in the message, as in "field ".
template <class Items>
void report_duplicates(Environment& environment, std::string_view what, ast::Name name,
                       Items const& earlier)
{
    using Item = std::remove_pointer_t<typename Items::value_type>;
    for (auto const& item : earlier) {
        if (std::invoke(&Item::name, item) == name.text) {
            environment.report(
                diagnostic(Code::S0008, name.span, "{}`{}` is declared twice", what, name.text)
                    .at(std::invoke(&Item::span, item), "first declared here"));
        }
    }
}

/// Returns whether the block contains `return value`, not counting closures and nested functions.
bool returns_value(ast::Block const& block);

/// Returns whether the file has statements other than declarations, and no `main`.
bool is_script(ast::Module const& syntax);

} // namespace janus::semantics

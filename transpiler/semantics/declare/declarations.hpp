//! First pass: every declaration becomes an entity with a name, so that order in a file does not
//! matter. Second pass: signatures. Both leave behind what the body checker reads again.
#pragma once

#include "semantics/declare/type_reader.hpp"
#include "semantics/environment/environment.hpp"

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

/// Declares the names of one module; `scope` is already linked to its imports. `tests`: also its
/// `test` blocks.
void declare_module(Environment& environment, Declarations& declarations, ModuleScope& scope,
                    ast::Module const& syntax, bool entry, bool tests);

/// A scope in the same module, with everything around visible.
ModuleScope& inner_scope(Environment& environment, ModuleScope& around);

/// Declarations inside a block.
void declare_nested(Environment& environment, Declarations& declarations, ModuleScope& scope,
                    std::vector<ast::Stmt const*> const& statements);

/// Resolves fields, payloads, parameters and results of everything declared.
void resolve_signatures(Environment& environment, Declarations& declarations);

/// The prelude's entities, from its own source. Must run first.
void declare_prelude(Environment& environment, Declarations& declarations);
void find_builtins(Environment& environment);

/// The annotation `@name(…)` of a declaration; null if it is not there.
ast::Annotation const* find_annotation(ast::List<ast::Annotation> annotations,
                                       std::string_view name);
/// The string an annotation like `@name("…")` carries.
std::string_view annotation_text(ast::Annotation const* annotation);

/// Parameters and result of a function whose context is known.
void resolve_function(Environment& environment, Function& function, ast::Function const& syntax,
                      TypeContext context);
/// Actors: protocol, parameters, state types, functions.
void resolve_actor(Environment& environment, Actor& actor, ast::Actor const& syntax,
                   ModuleScope& scope);
Function* make_function(Environment& environment, ast::Function const& syntax, ModuleScope& scope,
                        FunctionKind kind);
/// Makes a method of a runtime class from its declaration in the prelude, without its signature.
Function* make_builtin_method(Environment& environment, ast::Function const& syntax,
                              ModuleScope& scope);
/// `generics` takes the type parameter of a parameter without a type; null: it needs one.
Local* make_parameter(Environment& environment, ast::Parameter const& syntax, TypeReader& reader,
                      TypeRef self, std::vector<TypeParameter>* generics);
std::vector<TypeParameter> make_generics(Environment& environment,
                                         ast::List<ast::GenericParameter> syntax,
                                         TypeContext const& context);

/// `context` for the trait's own text, in which its type parameters mean the arguments of `trait`.
TypeContext inside_trait(TypeContext context, TypeRef trait);

/// The trait's method as the impl writes it: `func compare(self, other: Version) -> i64`.
std::string method_of_impl(Environment& environment, Impl const& impl, Function const& wanted);
/// Reports the type parameters of an impl that do not occur in its type.
void check_impl_parameters(Environment& environment, Impl const& impl, ast::Impl const& syntax);
/// Reports that an `impl` lacks a method.
void report_missing_method(Environment& environment, Impl const& impl, Function const& wanted,
                           Span span);
/// Reports where a method of an `impl` is unlike the trait's.
void compare_with_trait(Environment& environment, Function const& method, Function const& wanted,
                        Impl const& impl);

} // namespace janus::semantics

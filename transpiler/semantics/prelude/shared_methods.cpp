// The methods that several collections have in common are declared once in shared_methods.jan, and
// are given here to each collection with its own types (decision 108).
#include "semantics/prelude/prelude.hpp"

#include <algorithm>
#include <span>

namespace janus::semantics {

namespace {

ast::Struct const& struct_at(ast::Module const& shared, std::size_t at)
{
    return ast::as<ast::Struct>(*ast::as<ast::DeclStmt>(*shared.items[at].statement).declaration);
}

/// Returns the context in which the shared declarations have the types of `owner`. The context
/// refers to `scope`, to which this function adds the generic names `Adapted` and `SameMap`.
TypeContext context_of(Environment& environment, Struct& owner, ModuleScope& scope)
{
    Builtins const& known = environment.builtins;
    std::vector<TypeRef> parameters;
    for (TypeParameter const& parameter : owner.generics) {
        parameters.push_back(parameter.type);
    }
    TypeRef const self = environment.types.structure(&owner, parameters);
    TypeRef const item = element_type(environment, self);
    Struct* const adapted = &owner == known.iter ? known.iter : known.list;
    bool const has_keys = &owner == known.set || is_map(self);

    scope.parent = &environment.prelude;
    scope.names["Adapted"] = environment.prelude.find_own(adapted->name);
    scope.names["SameMap"] = environment.prelude.find_own(owner.name);
    TypeContext context{&scope, owner.generics, self};
    context.generics.push_back({"Item", item});
    context.generics.push_back(
        {"Filtered", has_keys ? self : environment.types.structure(adapted, {item})});
    return context;
}

/// Adds each shared method to `owner`, unless `owner` already has a method of that name.
void add_methods(Environment& environment, Struct& owner, ast::Struct const& shared,
                 TypeContext const& context)
{
    std::vector<Function*> const own = owner.methods;
    for (ast::Function const* syntax : shared.methods) {
        if (std::ranges::count(own, syntax->name.text, &Function::name) != 0) {
            continue;
        }
        Function* method = make_builtin_method(environment, *syntax, environment.prelude);
        method->owner = context.self;
        environment.function_syntax[method].outer_generics = owner.generics;
        resolve_function(environment, *method, *syntax, context);
        owner.methods.push_back(method);
    }
}

} // namespace

void add_shared_methods(Environment& environment, ast::Module const& shared)
{
    Builtins const& known = environment.builtins;
    for (Struct* owner : {known.list, known.range, known.iter, known.set, known.deque, known.bytes,
                          known.priority_queue, known.hash_map, known.sorted_map}) {
        ModuleScope scope;
        TypeContext const context = context_of(environment, *owner, scope);
        if (is_map(context.self)) {
            add_methods(environment, *owner, struct_at(shared, 1), context);
        }
        std::size_t const first_adapter = owner->methods.size();
        add_methods(environment, *owner, struct_at(shared, 0), context);
        // The language defines `map`, `sum` and the like only for lists, ranges and iterators.
        if (owner != known.list && owner != known.range && owner != known.iter) {
            for (Function* adapter : std::span(owner->methods).subspan(first_adapter)) {
                adapter->yields = true;
            }
        }
    }
}

} // namespace janus::semantics

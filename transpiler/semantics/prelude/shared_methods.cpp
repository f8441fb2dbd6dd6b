// The methods that several collections have in common are declared once here, and are then given to
// each collection with its own types (decision 108).
#include "semantics/prelude/prelude.hpp"

#include <algorithm>
#include <span>

namespace janus::semantics {

// Declares the shared methods with placeholder types. `Item` is the element type. `Adapted` is an
// iterator if the receiver is one, and otherwise a list. `Filtered` is what `filter` returns, and
// `SameMap` is the kind of map that has the method.
std::string_view prelude_shared_methods()
{
    return R"JANUS(
struct Adapters {
    @waitable func map[U](self, f: fn(Item) -> U) -> Adapted[U]
    @waitable func filter(self, f: fn(Item) -> bool) -> Filtered
    @yields @waitable func filter_map[U](self, f: fn(Item) -> ?U) -> Adapted[U]
    @yields @waitable func flat_map[U, S: Iterable[U]](self, f: fn(Item) -> S) -> Adapted[U]
    @yields func flatten[U, I: Iterable[U], S: Iterable[I]](self: S) -> Adapted[U]
    func take(self, count: i64) -> Adapted[Item]
    @yields @waitable func take_while(self, f: fn(Item) -> bool) -> Adapted[Item]
    func skip(self, count: i64) -> Adapted[Item]
    @yields @waitable func skip_while(self, f: fn(Item) -> bool) -> Adapted[Item]
    func step_by(self, count: i64) -> Adapted[Item]
    func enumerate(self) -> Adapted[(i64, Item)]
    func zip[U, S: Iterable[U]](self, other: S) -> Adapted[(Item, U)]
    @yields func chain[S: Iterable[Item]](self, other: S) -> Adapted[Item]
    @yields func rev(self) -> Adapted[Item]

    @waitable func each(self, f: fn(Item) -> void)
    @waitable func fold[A](self, start: A, f: fn(A, Item) -> A) -> A
    @waitable @cpp("fold") func reduce[A](self, start: A, f: fn(A, Item) -> A) -> A
    @waitable func any(self, f: fn(Item) -> bool) -> bool
    @waitable func all(self, f: fn(Item) -> bool) -> bool
    @waitable func find(self, f: fn(Item) -> bool) -> ?Item
    @yields @waitable func find_map[U](self, f: fn(Item) -> ?U) -> ?U
    @yields @waitable func position(self, f: fn(Item) -> bool) -> ?i64
    @yields func last(self) -> ?Item
    func contains(self, value: Item) -> bool where Item: Eq
    @yields func count(self) -> i64
    @yields @waitable func count(self, f: fn(Item) -> bool) -> i64
    func sum(self) -> Item where Item: Summable
    func min(self) -> ?Item where Item: Ord
    func max(self) -> ?Item where Item: Ord
    @yields @waitable func min_by[R: Comparison](self, less: fn(Item, Item) -> R) -> ?Item
    @yields @waitable func max_by[R: Comparison](self, less: fn(Item, Item) -> R) -> ?Item
    @yields @waitable func min_by_key[K: Ord](self, f: fn(Item) -> K) -> ?Item
    @yields @waitable func max_by_key[K: Ord](self, f: fn(Item) -> K) -> ?Item

    func to_list(self) -> [Item]
    @yields func try_collect[U, E, S: Iterable[Result[U, E]]](self: S) -> Result[[U], E]
    @yields func to_set(self) -> Set[Item] where Item: Hash
    @yields func to_map[A: Hash, B, S: Iterable[(A, B)]](self: S) -> HashMap[A, B]
    @yields @waitable func partition(self, f: fn(Item) -> bool) -> ([Item], [Item])
    @yields @waitable func group_by[K: Hash](self, f: fn(Item) -> K) -> HashMap[K, [Item]]
    func reversed(self) -> [Item]
    func sorted(self) -> [Item] where Item: Ord
    @waitable func sorted_by[R: Comparison](self, less: fn(Item, Item) -> R) -> [Item]
    @yields @waitable func sorted_by_key[K: Ord](self, f: fn(Item) -> K) -> [Item]
    func join(self, separator: String) -> String
    @yields func iter(self) -> Iter[Item]
}

struct MapMethods {
    @property func len(self) -> i64
    @property func is_empty(self) -> bool
    @changes func set(self, key: K, value: V)
    @changes @cpp("set") func put(self, key: K, value: V)
    @changes @cpp("set") func insert(self, key: K, value: V)
    func get(self, key: K) -> ?V
    func get_or(self, key: K, otherwise: V) -> V
    @yields @changes func get_or_insert(self, key: K, value: V) -> V
    @yields @waitable @changes func get_or_insert_with(self, key: K, f: fn() -> V) -> V
    @yields @waitable @changes func update(self, key: K, f: fn(V) -> V) -> bool
    @yields @waitable @changes func update(self, key: K, initial: V, f: fn(V) -> V)
    @changes func extend(self, more: Self)
    @changes func remove(self, key: K) -> ?V
    @yields @waitable @changes func retain(self, f: fn(Item) -> bool)
    func contains(self, key: K) -> bool
    @cpp("contains") func has(self, key: K) -> bool
    @cpp("contains") func contains_key(self, key: K) -> bool
    func keys(self) -> [K]
    func values(self) -> [V]
    func entries(self) -> [(K, V)]
    @yields @waitable func map_values[U](self, f: fn(V) -> U) -> SameMap[K, U]
    @changes func clear(self)
}
)JANUS";
}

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

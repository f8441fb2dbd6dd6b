// Finds the code that can recurse and the values that can nest to any depth, so that only those
// check the stack. Conservative: a call through a function value or a trait counts as a call of
// every function that could be behind it. Not thread-safe.

#include "semantics/analyse/effects/passes.hpp"

#include "semantics/environment/traits.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

namespace {

/// A directed graph whose nodes are identified by addresses.
class AddressGraph {
public:
    using Node = void const*;

    void link(Node from, Node to)
    {
        std::size_t const target = number_of(to);
        std::size_t const source = number_of(from);
        edges[source].push_back(target);
    }

    std::unordered_set<Node> nodes_on_cycles() const
    {
        std::vector<std::size_t> const component = components(edges);
        std::unordered_set<Node> found;
        for (auto const& [node, number] : numbers_) {
            for (std::size_t const target : edges[number]) {
                if (component[target] == component[number]) {
                    found.insert(node);
                }
            }
        }
        return found;
    }

    std::size_t number_of(Node node)
    {
        std::size_t const number = numbers_.try_emplace(node, numbers_.size()).first->second;
        edges.resize(numbers_.size());
        return number;
    }

    Edges edges;

private:
    std::unordered_map<Node, std::size_t> numbers_;
};

/// A node that stands for a set of other nodes, and has an edge to each of them.
struct NodeSet {};

Entity const* declaration_of_type(TypeRef type)
{
    return type->structure ? static_cast<Entity const*>(type->structure) : type->variants;
}

/// Calls `use(owner, field)` for each field of a struct or of a case.
template <class Use> void for_each_declared_field(Program& program, Use use)
{
    for (Struct& structure : program.structs) {
        for (Field* const field : declared_fields(structure)) {
            use(structure, *field);
        }
    }
    for (Variants& variants : program.variants) {
        for (Field* const field : declared_fields(variants)) {
            use(variants, *field);
        }
    }
}

/// Returns whether an operation on a value of the type never reaches its type arguments.
bool only_refers_to_arguments(TypeRef type)
{
    return type->kind == TypeKind::function || type->kind == TypeKind::dyn ||
           is_library_type(type, {"ActorRef", "GrainRef", "ClusterGroup", "Channel", "Task"});
}

/// Returns whether a value of the type keeps callbacks, and runs them when it is used.
bool runs_kept_callbacks(TypeRef type)
{
    return is_library_type(type, {"Iter", "CancelToken", "Context"});
}

/// Builds the graph of what may call what. Its nodes are functions, calls, fields (which stand for
/// their defaults) and types. A type stands for all that the library may call when it creates,
/// compares, hashes, prints or iterates over a value of that type.
class RecursionGraph final : public Visitor {
public:
    explicit RecursionGraph(Program& program) : program_(program)
    {
        link_impls();
        for_each_declared_field(program, [this](Entity const& owner, Field& field) {
            use_type(&owner, field.type);
            if (field.initial) {
                graph_.link(&owner, &field);
                graph_.link(&any_type_, &field);
                visit_body(&field, field.initial);
            }
        });
        graph_.link(&any_type_, &kept_callbacks_);
        link_unknown_code(&any_type_);
        link_unknown_code(&kept_callbacks_);
        for_each_root(program, *this);
    }

    void record(Recursion& recursion) const
    {
        std::unordered_set<Node> const cyclic = graph_.nodes_on_cycles();
        for (Function const* const function : functions_) {
            if (cyclic.contains(function)) {
                Span const place = function->span.empty() ? function->body->span : function->span;
                recursion.bodies.emplace(function->body, place);
            }
        }
        for_each_declared_field(program_, [&](Entity const&, Field const& field) {
            if (cyclic.contains(&field)) {
                recursion.bodies.emplace(field.initial, field.span);
            }
        });
        for (Expr const* const call : calls_) {
            if (cyclic.contains(call)) {
                recursion.calls.insert(call);
            }
        }
    }

    CallGraph take() { return {std::move(graph_.edges), std::move(bodies_)}; }

private:
    using Node = AddressGraph::Node;
    using Visitor::visit;

    void visit_body(Node node, Expr*& code, Function const* function = nullptr)
    {
        bodies_.push_back({graph_.number_of(node), code, function});
        Node const outer = std::exchange(caller_, node);
        visit(code);
        caller_ = outer;
    }

    void visit_function(Function& function) override
    {
        if (!function.body || !functions_.insert(&function).second) {
            return;
        }
        // The defaults of parameters are visited among the arguments of each call.
        visit_body(&function, function.body, &function);
    }

    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::for_) {
            use_type(caller_, as<For>(*slot).iterable->type);
        } else if (slot->kind == StmtKind::let && as<Let>(*slot).local) {
            Let& let = as<Let>(*slot);
            if (!let.value) {
                use_type(caller_, let.local->type);
            } else if (Function const* const known = function_in(*let.value);
                       known && !let.local->mutable_ && !let.local->assigned) {
                constants_.emplace(let.local, known);
                for_each_child(*let.value, *this);
                return;
            }
        }
        for_each_child(*slot, *this);
    }

    void visit(Expr*& slot) override
    {
        if (!caller_) {
            return visit_body(&roots_.emplace_back(), slot);
        }
        Expr& node = *slot;
        if (is_operand_) {
            use_type(caller_, node.type);
        }
        bool const was_operand = std::exchange(is_operand_, effects_of_node(node).calls_impls);
        if (Function const* const escaping = function_in(node)) {
            graph_.link(values_like(node.type), target_of(*escaping));
        }
        if (node.kind == ExprKind::call) {
            visit_call(as<Call>(node));
        } else if (node.kind == ExprKind::call_value) {
            begin_call(node);
            graph_.link(&node, visit_callee(as<CallValue>(node).callee));
            for (Expr*& argument : as<CallValue>(node).arguments) {
                visit(argument);
            }
        } else if (node.kind == ExprKind::spawn_task) {
            for (Stmt* operand : as<SpawnTask>(node).evaluated) {
                visit(operand);
            }
            if (as<SpawnTask>(node).nursery) {
                visit(as<SpawnTask>(node).nursery);
            }
            graph_.link(caller_, visit_callee(as<SpawnTask>(node).closure));
        } else {
            for_each_child(node, *this);
        }
        is_operand_ = was_operand;
    }

    void visit(Pattern*& slot) override
    {
        if (caller_ && effects_of_node(*slot).calls_impls) {
            use_type(caller_, as<LiteralPattern>(*slot).value->type);
        }
        for_each_child(*slot, *this);
    }

    void begin_call(Expr const& call)
    {
        calls_.push_back(&call);
        graph_.link(caller_, &call);
    }

    void visit_call(Call& call)
    {
        Function const& callee = *call.function;
        begin_call(call);
        graph_.link(&call, target_of(callee));
        bool const is_foreign = !callee.body && !(callee.module && is_trait_method(callee));
        bool const is_program_cpp = is_foreign && callee.module && !callee.c_abi;
        bool keeps_callbacks = is_program_cpp || runs_kept_callbacks(call.type);
        if (is_program_cpp) {
            graph_.link(&call, &kept_callbacks_);
        }
        if (is_foreign) {
            use_type(&call, call.type);
        }
        for (std::size_t at = 0; at < call.arguments.size(); ++at) {
            Expr*& argument = call.arguments[at];
            if (is_foreign && takes_callback(callee, at)) {
                Node const callback = visit_callee(argument);
                graph_.link(keeps_callbacks ? Node{&kept_callbacks_} : &call, callback);
                for (TypeRef const part : argument->type->arguments) {
                    use_type(&call, part);
                }
                continue;
            }
            if (is_foreign) {
                use_type(&call, argument->type);
                keeps_callbacks = keeps_callbacks || runs_kept_callbacks(argument->type);
            }
            visit(argument);
        }
    }

    /// Visits a function value that is only called, and returns the node for what it may be.
    Node visit_callee(Expr*& value)
    {
        if (Function const* const known = function_in(*value)) {
            for_each_child(*value, *this);
            return target_of(*known);
        }
        visit(value);
        return values_like(value->type);
    }

    Function const* function_in(Expr const& value) const
    {
        auto const constant = value.kind == ExprKind::local
                                  ? constants_.find(as<LocalRef>(value).local)
                                  : constants_.end();
        return constant != constants_.end() ? constant->second : named_function(value);
    }

    /// Returns the node for the function values that have as many parameters as `type`.
    Node values_like(TypeRef type)
    {
        auto const [found, is_new] = values_by_arity_.try_emplace(type->arguments.size());
        if (is_new) {
            link_unknown_code(&found->second);
        }
        return &found->second;
    }

    Node target_of(Function const& function)
    {
        if (!is_trait_method(function)) {
            return &function;
        }
        Node const implementations = &trait_methods_[{function.owner, function.name}];
        graph_.link(implementations, &function);
        link_unknown_code(implementations);
        return implementations;
    }

    void link_impls()
    {
        for (Impl const& impl : program_.impls) {
            for (Function const* const method : impl.methods) {
                if (!impl.trait || !method) {
                    continue;
                }
                graph_.link(&trait_methods_[{impl.trait->self, method->name}], method);
                if (is_built_in(*impl.trait)) {
                    graph_.link(&any_type_, method);
                    graph_.link(nominal_node(impl.type), method);
                }
            }
        }
    }

    /// Returns the node that all instances of a declared type share.
    Node nominal_node(TypeRef type)
    {
        if (type->kind == TypeKind::unique) {
            return &unique_types_[type->number];
        }
        return declaration_of_type(type);
    }

    void use_type(Node user, TypeRef type)
    {
        if (!type || only_refers_to_arguments(type)) {
            return;
        }
        if (type->kind == TypeKind::parameter || type->kind == TypeKind::open_error) {
            graph_.link(user, &any_type_);
        } else if (runs_kept_callbacks(type)) {
            graph_.link(user, &kept_callbacks_);
        } else if (Node const declared = nominal_node(type)) {
            graph_.link(user, declared);
        }
        for (TypeRef const part : type->arguments) {
            use_type(user, part);
        }
    }

    /// The users of a library can add members to the set, which may call any member of any set.
    void link_unknown_code(Node set)
    {
        if (!program_.is_whole) {
            graph_.link(set, &unknown_code_);
            graph_.link(&unknown_code_, set);
        }
    }

    Program& program_;
    AddressGraph graph_;
    std::vector<CallGraph::Body> bodies_;
    std::deque<NodeSet> roots_; // the code that nothing calls, such as arms and hooks
    NodeSet any_type_;
    NodeSet kept_callbacks_;
    NodeSet unknown_code_;
    std::map<std::size_t, NodeSet> values_by_arity_;
    std::map<std::uint64_t, NodeSet> unique_types_;
    std::map<std::pair<TypeRef, std::string_view>, NodeSet> trait_methods_; // by `Self` and name
    std::unordered_map<Local const*, Function const*> constants_;
    std::unordered_set<Function const*> functions_;
    std::vector<Expr const*> calls_;
    Node caller_ = nullptr;
    bool is_operand_ = false; // the parent of the visited node may compare, hash or print it
};

void link_held_types(AddressGraph& graph, Field const& field, TypeRef type, NodeSet const& errors)
{
    if (!type || only_refers_to_arguments(type)) {
        return;
    }
    if (type->kind == TypeKind::open_error) {
        graph.link(&field, &errors);
    } else if (Entity const* const declared = declaration_of_type(type)) {
        graph.link(&field, declared);
    }
    for (TypeRef const part : held_types(type)) {
        link_held_types(graph, field, part, errors);
    }
}

void find_nesting_fields(Program& program)
{
    AddressGraph graph;
    NodeSet const errors{};
    for (Variants const& variants : program.variants) {
        if (variants.kind == VariantsKind::error) {
            graph.link(&errors, static_cast<Entity const*>(&variants));
        }
    }
    for_each_declared_field(program, [&](Entity const& owner, Field const& field) {
        graph.link(&owner, &field);
        link_held_types(graph, field, field.type, errors);
    });
    auto const cyclic = graph.nodes_on_cycles();
    for_each_declared_field(program, [&](Entity const&, Field const& field) {
        if (cyclic.contains(&field)) {
            program.recursion.fields.insert(&field);
        }
    });
}

} // namespace

CallGraph find_recursion(Program& program)
{
    RecursionGraph graph(program);
    graph.record(program.recursion);
    find_nesting_fields(program);
    return graph.take();
}

} // namespace janus::semantics

// Protects the stack: finds the code that can recurse, and rejects values that are too large.

#include "semantics/analyse/effects/passes.hpp"

#include "semantics/environment/traits.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/value_parts.hpp"

#include <numeric>

namespace janus::semantics {

// -- recursion
// Finds the code that can recurse and the values that can nest to any depth, so that only those
// check the stack. Conservative: a call through a function value or a trait counts as a call of
// every function that could be behind it. Not thread-safe.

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

// -- stack use
// Rejects values that could overflow the stack between two of its checks, which would end the
// process. The sizes are estimates, for which the runtime's reserve (seams/thread_stack.cpp) has a
// margin. Whole chains of calls are limited, because a C++ compiler may inline one into one frame.

namespace {

using ByteCount = std::uint64_t;

constexpr ByteCount mebibyte = 1 << 20;
/// The library makes several copies of a value on the stack, for example to send it.
constexpr ByteCount max_value_bytes = 2 * mebibyte;
/// A third of the reserve of the runtime's threads.
constexpr ByteCount max_chain_bytes = 16 * mebibyte;
/// Initialisers run on the first thread, whose reserve is a quarter of the usual 8 MiB.
constexpr ByteCount max_initialiser_bytes = 2 * mebibyte;
/// Smaller values are not added up, so that the amount of ordinary code is not limited.
constexpr ByteCount min_counted_bytes = 1024;

/// Estimates the sizes of types, and reports those that are too large.
class ValueSizes {
public:
    ValueSizes(Program& program, Diagnostics& diagnostics)
        : program_(program), diagnostics_(diagnostics)
    {}

    /// Returns the size of a type that is used at `place`. A type that is too large is reported
    /// once and counts as empty, so that what contains it is not reported too.
    ByteCount of(TypeRef type, Span place)
    {
        if (!type) {
            return 0;
        }
        if (auto const known = sizes_.find(type); known != sizes_.end()) {
            return known->second;
        }
        ByteCount bytes = measure(type, place);
        if (bytes > max_value_bytes) {
            reject(place, fmt::format("a value of type `{}`", to_string(type)),
                   std::exchange(bytes, 0), max_value_bytes);
        }
        sizes_[type] = bytes;
        return bytes;
    }

    /// Checks the type and its arguments, because the elements of a list also use the stack.
    void check(TypeRef type, Span place)
    {
        if (type && checked_.insert(type).second) {
            of(type, place);
            for (TypeRef const argument : type->arguments) {
                check(argument, place);
            }
        }
    }

    /// Checks variables that C++ stores in one object.
    void check_together(std::span<Local* const> locals, Span place, std::string_view what)
    {
        ByteCount bytes = 0;
        for (Local const* const local : locals) {
            check(local->type, local->span);
            bytes += local->shared_cell || local->reference ? 0 : of(local->type, local->span);
        }
        if (bytes > max_value_bytes) {
            reject(place, what, bytes, max_value_bytes);
        }
    }

    void reject(Span place, std::string_view what, ByteCount bytes, ByteCount limit)
    {
        ByteCount const tenths = (bytes * 10 + mebibyte - 1) / mebibyte;
        diagnostics_.add(diagnostic(Code::S2050, place,
                                    "{} may take {}.{} MiB of stack, but the limit is {} MiB", what,
                                    tenths / 10, tenths % 10, limit / mebibyte)
                             .suggest("replace a large array, `[N]T`, with a list, `[T]`, whose "
                                      "elements are on the heap"));
    }

private:
    static constexpr ByteCount word = 8;
    static constexpr ByteCount handle = 3 * word; // a string, a collection or the like

    /// Returns the size of a record after a member has been added to it, with padding.
    static ByteCount with_member(ByteCount record, ByteCount member)
    {
        ByteCount const alignment = std::max(record == 0 ? 1 : std::gcd(record, word),
                                             member == 0 ? 1 : std::gcd(member, word));
        return (record + member + alignment - 1) / alignment * alignment;
    }

    template <class Fields> ByteCount of_fields(Fields const& fields, TypeRef owner, Span place)
    {
        auto const& generics =
            owner->structure ? owner->structure->generics : owner->variants->generics;
        Substitution const arguments = substitution_for(generics, owner->arguments);
        ByteCount bytes = 0;
        for (Field const& field : fields) {
            bytes = with_member(
                bytes,
                field.boxed ? word : of(substitute(program_.types, field.type, arguments), place));
        }
        return std::max<ByteCount>(bytes, 1);
    }

    ByteCount measure(TypeRef type, Span place)
    {
        ByteCount bytes = 0;
        switch (type->kind) {
        case TypeKind::array:
            return type->number * of(type->arguments[0], place);
        case TypeKind::structure:
            return std::max(type->structure->builtin ? handle : 0,
                            of_fields(type->structure->fields, type, place));
        case TypeKind::variants:
            for (Case const& one : type->variants->cases) {
                bytes = std::max(bytes, of_fields(one.fields, type, place));
            }
            return type->variants->payload_free ? 4 : with_member(bytes, 1);
        case TypeKind::tuple:
        case TypeKind::unique:
            for (TypeRef const part : held_types(type)) {
                bytes = with_member(bytes, of(part, place));
            }
            return bytes;
        case TypeKind::option:
        case TypeKind::result:
        case TypeKind::one_of:
            for (TypeRef const part : type->arguments) {
                bytes = std::max(bytes, of(part, place));
            }
            return with_member(bytes, 1);
        case TypeKind::parameter: // counts as its largest argument
            for (auto [at, end] = program_.type_arguments.equal_range(type); at != end; ++at) {
                bytes = std::max(bytes, of(at->second, place));
            }
            return bytes;
        case TypeKind::boolean:
            return 1;
        case TypeKind::character:
        case TypeKind::f32:
            return 4;
        case TypeKind::f64:
            return word;
        default:
            return is_integer(type) ? static_cast<ByteCount>(integer_bits(type)) / 8 : handle;
        }
    }

    Program& program_;
    Diagnostics& diagnostics_;
    std::unordered_map<TypeRef, ByteCount> sizes_;
    std::unordered_set<TypeRef> checked_;
};

/// Adds up the variables and temporaries of one body. Without optimisation, none share their space.
class FrameSize final : public Visitor {
public:
    explicit FrameSize(ValueSizes& sizes) : sizes_(sizes) {}

    using Visitor::visit;
    void visit_function(Function&) override {} // a closure is a body of its own
    void bind(Local& local) override { add(local.type, local.span, !local.reference); }

    void visit(Expr*& slot) override
    {
        Expr& node = *slot;
        bool const is_place = node.kind == ExprKind::local || node.kind == ExprKind::global ||
                              (node.kind != ExprKind::call && whole_of(node));
        add(node.type, node.span, !is_place || !is_used_in_place(node));
        if (node.kind == ExprKind::closure) {
            sizes_.check_together(as<Closure>(node).captures, node.span,
                                  "the variables that this closure captures");
            for (Local* const captured : as<Closure>(node).captures) {
                bind(*captured);
            }
        }
        Expr const* const outer = std::exchange(parent_, &node);
        for_each_child(node, *this);
        parent_ = outer;
    }

    ByteCount bytes = 0;

private:
    bool is_used_in_place(Expr const& place) const
    {
        return parent_ && (whole_of(*parent_) == &place || viewed_by(*parent_) == &place ||
                           (place.kind == ExprKind::local &&
                            std::ranges::count(changed_arguments(*parent_), &place) != 0));
    }

    void add(TypeRef type, Span place, bool takes_space)
    {
        if (!type || type->kind <= TypeKind::never) {
            return;
        }
        sizes_.check(type, place);
        if (ByteCount const size = sizes_.of(type, place);
            takes_space && size >= min_counted_bytes) {
            bytes += size;
        }
    }

    ValueSizes& sizes_;
    Expr const* parent_ = nullptr;
};

void check_declared_sizes(Program& program, ValueSizes& sizes)
{
    for (Field const* const field : declared_fields(program)) {
        sizes.check(field->type, field->span);
    }
    for (Global const& global : program.globals) {
        sizes.check(global.type, global.span);
    }
    for (Actor const& actor : program.actors) {
        std::vector<Local*> members = actor.parameters;
        members.insert(members.end(), actor.state_locals.begin(), actor.state_locals.end());
        sizes.check_together(members, actor.span, fmt::format("the fields of `{}`", actor.name));
        sizes.check(actor.message, actor.span);
    }
}

/// The nodes of the call graph that can all reach each other.
struct CallCycle {
    ByteCount own_bytes = 0;
    ByteCount callee_bytes = 0; // of the largest chain of calls that leaves the cycle
    std::vector<std::size_t> callers;
    std::size_t unmeasured_callees = 0;
    bool is_reported = false;
};

void measure_chains(std::vector<CallCycle>& cycles, Edges const& edges,
                    std::vector<std::size_t> const& cycle_of)
{
    for (std::size_t from = 0; from < edges.size(); ++from) {
        for (std::size_t const to : edges[from]) {
            if (cycle_of[from] != cycle_of[to]) {
                cycles[cycle_of[to]].callers.push_back(cycle_of[from]);
                ++cycles[cycle_of[from]].unmeasured_callees;
            }
        }
    }
    std::vector<CallCycle const*> measured;
    for (CallCycle const& cycle : cycles) {
        if (cycle.unmeasured_callees == 0) {
            measured.push_back(&cycle);
        }
    }
    while (!measured.empty()) {
        CallCycle const& callee = *measured.back();
        measured.pop_back();
        for (std::size_t const number : callee.callers) {
            CallCycle& caller = cycles[number];
            caller.callee_bytes =
                std::max(caller.callee_bytes, callee.own_bytes + callee.callee_bytes);
            if (--caller.unmeasured_callees == 0) {
                measured.push_back(&caller);
            }
        }
    }
}

} // namespace

void check_stack_use(Program& program, CallGraph const& calls, Diagnostics& diagnostics)
{
    ValueSizes sizes(program, diagnostics);
    check_declared_sizes(program, sizes);
    std::vector<ByteCount> frames;
    for (CallGraph::Body body : calls.bodies) {
        FrameSize frame(sizes);
        if (body.function) { // The caller provides the space for the arguments.
            for (Local const* const parameter : body.function->parameters) {
                sizes.check(parameter->type, parameter->span);
            }
        }
        frame.visit(body.code);
        frames.push_back(frame.bytes);
    }
    if (std::reduce(frames.begin(), frames.end()) <= max_initialiser_bytes) {
        return;
    }
    std::vector<std::size_t> const cycle_of = components(calls.edges);
    std::vector<CallCycle> cycles(std::ranges::max(cycle_of) + 1);
    for (std::size_t at = 0; at < frames.size(); ++at) {
        cycles[cycle_of[calls.bodies[at].node]].own_bytes += frames[at];
    }
    measure_chains(cycles, calls.edges, cycle_of);
    for (std::size_t at = 0; at < frames.size(); ++at) {
        auto const& [node, code, function] = calls.bodies[at];
        CallCycle& cycle = cycles[cycle_of[node]];
        ByteCount const bytes = cycle.own_bytes + cycle.callee_bytes;
        if (bytes <= max_initialiser_bytes || cycle.callee_bytes > max_chain_bytes ||
            cycle.is_reported) {
            continue;
        }
        if (std::ranges::count(program.globals, code, &Global::initial) != 0) {
            sizes.reject(code->span, "the values in this initialiser and its calls", bytes,
                         max_initialiser_bytes);
        } else if (bytes > max_chain_bytes && frames[at] != 0) {
            cycle.is_reported = true;
            sizes.reject(function && !function->span.empty() ? function->span : code->span,
                         "the values in this code and its calls", bytes, max_chain_bytes);
        }
    }
}

} // namespace janus::semantics

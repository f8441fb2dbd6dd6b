// Rejects values that could overflow the stack between two of its checks, which would end the
// process. The sizes are estimates, for which the runtime's reserve (seams/thread_stack.cpp) has a
// margin. Whole chains of calls are limited, because a C++ compiler may inline one into one frame.

#include "semantics/analyse/effects/passes.hpp"

#include "semantics/environment/traits.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"

#include <numeric>

namespace janus::semantics {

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

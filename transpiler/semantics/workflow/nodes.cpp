#include "semantics/workflow/nodes.hpp"

#include <limits>
#include <unordered_set>

#include <fmt/format.h>

#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/analyse/effects/passes.hpp"
#include "semantics/program/places.hpp"

namespace janus::semantics::workflow {

Expr* find_node(Stmt* code, std::function<bool(Expr const&)> const& test)
{
    struct Finder final : Visitor {
        using Visitor::visit;
        void visit(Expr*& slot) override
        {
            if (!found && (*passes)(*slot)) {
                found = slot;
            } else if (!found && slot->kind != ExprKind::closure) {
                for_each_child(*slot, *this);
            }
        }
        std::function<bool(Expr const&)> const* passes = nullptr;
        Expr* found = nullptr;
    } finder;
    finder.passes = &test;
    finder.visit(code);
    return finder.found;
}

Expr* find_node(Expr* code, std::function<bool(Expr const&)> const& test)
{
    ExprStmt statement{{StmtKind::expression, {}}, code};
    return find_node(&statement, test);
}

bool makes_reference(Expr const& node)
{
    if (node.kind == ExprKind::convert) {
        Conversion const how = as<Convert>(node).conversion;
        return how == Conversion::grain_ref || how == Conversion::narrow_ref;
    }
    return node.kind == ExprKind::intrinsic &&
           (as<IntrinsicCall>(node).intrinsic == Intrinsic::grain_reference ||
            as<IntrinsicCall>(node).intrinsic == Intrinsic::self_ref);
}

std::vector<Expr**> operands_of(Expr& node)
{
    struct Collector final : Visitor {
        using Visitor::visit;
        void visit(Expr*& slot) override { found.push_back(&slot); }
        void visit_function(Function&) override {}
        std::vector<Expr**> found;
    } collector;
    for_each_child(node, collector);
    return std::move(collector.found);
}

std::vector<Expr**> operands_in_order(Expr& node)
{
    std::vector<Expr**> operands = operands_of(node);
    bool const has_names = node.kind == ExprKind::call || node.kind == ExprKind::construct ||
                           node.kind == ExprKind::construct_case;
    if (!has_names || node.span.empty() || operands.empty()) {
        return operands;
    }
    // Outside the node there are only defaults, which come last, and the left side of a pipe.
    Expr** const piped = node.kind == ExprKind::call ? operands.front() : nullptr;
    std::ranges::stable_sort(operands, {}, [&](Expr** operand) {
        Span const span = (*operand)->span;
        return node.span.contains(span) ? span.begin : operand == piped ? 0 : node.span.end;
    });
    return operands;
}

std::vector<LocalRef*> free_locals(Expr* code)
{
    struct Finder final : Visitor {
        using Visitor::visit;
        void visit(Expr*& slot) override
        {
            if (slot->kind == ExprKind::local && used.insert(as<LocalRef>(*slot).local).second) {
                found.push_back(&as<LocalRef>(*slot));
            }
            for_each_child(*slot, *this);
        }
        void bind(Local& local) override { bound.insert(&local); }
        std::unordered_set<Local const*> used, bound;
        std::vector<LocalRef*> found;
    } finder;
    finder.visit(code);
    std::erase_if(finder.found, [&](LocalRef* use) { return finder.bound.contains(use->local); });
    return std::move(finder.found);
}

Expr const* borrowed_by(For const& loop)
{
    return find_node(loop.iterable, [](Expr const& node) {
        return node.is_matched_in_place && node.kind != ExprKind::range;
    });
}

std::string name_of_unnamed_loop(For const& loop, std::size_t depth)
{
    bool const binds_nothing = locals_bound_by(*loop.pattern).empty();
    std::string name = binds_nothing && depth == 1 ? "_" : std::to_string(depth);
    for (Expr const* part = borrowed_by(loop); part; part = whole_of(*part)) {
        if (part->kind == ExprKind::field) {
            name = fmt::format("{}.{}", as<FieldAccess>(*part).field->name, name);
        } else if (part->kind == ExprKind::local) {
            Local const& local = *as<LocalRef>(*part).local;
            name =
                fmt::format("{}.{}", local.stored_as.empty() ? local.name : local.stored_as, name);
        }
    }
    return name;
}

bool needs_coroutine(Expr* code)
{
    struct Finder final : Visitor {
        using Visitor::visit;
        void visit(Expr*& slot) override
        {
            found = found || waits(*slot);
            for_each_child(*slot, *this);
        }
        void visit(Stmt*& slot) override
        {
            found = found || effects_of_node(*slot).waits;
            for_each_child(*slot, *this);
        }
        void visit_function(Function&) override {}
        bool found = false;
    } finder;
    finder.visit(code);
    return finder.found;
}

Local* Nodes::constant(std::string_view name, TypeRef of, Span span)
{
    return add(Local{.name = arena_.text(name), .span = span, .type = of, .used = true});
}

Local* Nodes::variable(std::string_view name, TypeRef of, Span span)
{
    Local* const made = constant(name, of, span);
    made->mutable_ = made->assigned = true;
    return made;
}

Expr* Nodes::unit()
{
    return add(Expr{ExprKind::unit, {}, type(TypeKind::void_)});
}

Expr* Nodes::boolean(bool value)
{
    return add(Integer{{ExprKind::boolean, {}, type(TypeKind::boolean)}, value ? 1U : 0U});
}

Expr* Nodes::integer(std::uint64_t value, TypeRef of)
{
    return add(Integer{{ExprKind::integer, {}, of}, value});
}

Expr* Nodes::text(std::string_view value)
{
    return add(Text{{ExprKind::string, {}, environment.string()}, arena_.text(value)});
}

Expr* Nodes::read(Local* local, Span span)
{
    return local ? add(LocalRef{{ExprKind::local, span, local->type}, local}) : unit();
}

Expr* Nodes::convert(Conversion how, Expr* value, TypeRef to)
{
    return add(Convert{{ExprKind::convert, value->span, to}, how, value});
}

Expr* Nodes::compare(Expr* left, BinaryOp op, Expr* right)
{
    return add(Binary{{ExprKind::binary, {}, type(TypeKind::boolean)}, op, left, right});
}

Expr* Nodes::negate(Expr* condition)
{
    return add(Unary{{ExprKind::unary, {}, condition->type}, UnaryOp::not_, condition});
}

Block* Nodes::block(Statements const& statements, TypeKind kind)
{
    return add(Block{{ExprKind::block, {}, type(kind)}, list(statements)});
}

Expr* Nodes::if_(Expr* condition, Expr* then, Expr* otherwise)
{
    return add(If{{ExprKind::if_, {}, type(TypeKind::void_)}, condition, nullptr, then, otherwise});
}

Match* Nodes::match(Expr* value, std::vector<MatchArm> const& arms)
{
    return add(Match{{ExprKind::match, {}, type(TypeKind::void_)}, value, list(arms), true});
}

Expr* Nodes::return_(Expr* value)
{
    return add(
        Jump{{ExprKind::return_, value ? value->span : Span{}, type(TypeKind::never)}, value});
}

Expr* Nodes::call(std::string_view name, std::vector<Expr*> const& arguments)
{
    Function* const function = environment.prelude.functions.at(name).front();
    return add(Call{{ExprKind::call, {}, function->result}, function, {}, list(arguments)});
}

Expr* Nodes::method(std::string_view name, std::vector<Expr*> const& arguments, TypeRef result)
{
    Struct const* const owner = arguments[0]->type->structure;
    auto const& methods = (owner ? owner : environment.builtins.option)->methods;
    return add(Call{{ExprKind::call, arguments[0]->span, result},
                    *std::ranges::find(methods, name, &Function::name),
                    {},
                    list(arguments)});
}

Call* Nodes::runtime(std::string_view name, std::vector<Expr*> const& arguments, TypeRef result,
                     TypeRef argument)
{
    Function& function = functions_.emplace_back();
    function.name = "step";
    function.kind = FunctionKind::builtin;
    function.cpp_name = "janus::" + std::string(name);
    function.result = result ? result : type(TypeKind::void_);
    // Lowering takes an argument from the file of its function for a default, and omits it.
    function.span.file = std::numeric_limits<std::uint32_t>::max();
    for (Expr const* const value : arguments) {
        function.parameters.push_back(constant("", value->type));
    }
    return add(Call{{ExprKind::call, {}, function.result},
                    &function,
                    list(std::vector<TypeRef>(argument ? 1 : 0, argument)),
                    list(arguments)});
}

Pattern* Nodes::wildcard(TypeRef of)
{
    return add(Pattern{PatternKind::wildcard, {}, of});
}

Pattern* Nodes::binding(Local* local)
{
    return add(BindingPattern{{PatternKind::binding, {}, local->type}, local});
}

Stmt* Nodes::statement(Expr* value, Span span)
{
    return add(ExprStmt{{StmtKind::expression, span}, value});
}

Stmt* Nodes::let(Local* local, Expr* value, Span span)
{
    return add(Let{{StmtKind::let, span}, local, nullptr, nullptr, value});
}

Stmt* Nodes::assign(Expr* target, Expr* value, Span span)
{
    return add(Assign{{StmtKind::assign, span}, target, value});
}

} // namespace janus::semantics::workflow

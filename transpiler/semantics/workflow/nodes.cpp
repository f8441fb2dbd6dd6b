// Creates, searches and copies the nodes from which the workflow pass builds its code.

#include "semantics/workflow/nodes.hpp"

#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/analyse/effects/passes.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/sendable.hpp"

#include <fmt/format.h>
#include <limits>

namespace janus::semantics::workflow {

// -- creating and searching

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
    return as_intrinsic(node, Intrinsic::grain_reference) ||
           as_intrinsic(node, Intrinsic::self_ref);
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
    return any_node(
        *code, [](Expr& node) { return waits(node); },
        [](Stmt& node) { return effects_of_node(node).waits; });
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
    return add(Match{
        {ExprKind::match, {}, type(TypeKind::void_)}, value, list(arms), /*exhaustive=*/true});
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

// -- copying

template <class Element> void Cloner::detach(NodeList<Element>& list)
{
    list = nodes_.list(std::vector<Element>(list.begin(), list.end()));
    for ([[maybe_unused]] Element& element : list) {
        if constexpr (std::is_same_v<Element, TypeRef>) {
            detach(element);
        } else if constexpr (std::is_same_v<Element, SelectCase> ||
                             std::is_same_v<Element, BitsPart>) {
            detach(element.local);
        }
    }
}

template <class Node, class Base, class... Members>
Node* Cloner::shallow(Base const& node, Members... members)
{
    Node* const made = nodes_.add(as<Node>(node));
    (detach(made->*members), ...);
    return made;
}

void Cloner::detach(TypeRef& type)
{
    if (type && type->open) {
        type = substitute(nodes_.environment.types, type, types_);
    }
}

void Cloner::detach(Function*& closure)
{
    Function*& made = closures_[closure];
    closure = made = made ? made : nodes_.add(*closure);
}

void Cloner::detach(Stmt*& loop)
{
    if (auto const found = statements_.find(loop); found != statements_.end()) {
        loop = found->second;
    }
}

void Cloner::detach(Let*& let)
{
    let = static_cast<Let*>(copy<Stmt>(let));
    statements_[let] = let; // The walk over the children comes to it again.
}

Local* Cloner::renew(Local* local)
{
    if (!local) {
        return nullptr;
    }
    Local*& made = locals_[local];
    if (!made) {
        made = nodes_.add(*local);
        detach(made->type);
        made->stands_for = copy(made->stands_for);
        made->view_of = copy(const_cast<Expr*>(made->view_of));
        if (made->function) {
            detach(made->function);
        }
    }
    return made;
}

void Cloner::visit_function(Function& function)
{
    detach(function.result);
    detach(function.context);
    for (Local*& parameter : function.parameters) {
        detach(parameter);
    }
    Visitor::visit_function(function);
}

// This switch has no `default`, so that the compiler reports a new kind of node.
Expr* Cloner::copy_node(Expr const& node)
{
    switch (node.kind) {
    case ExprKind::unit:
    case ExprKind::none:
    case ExprKind::self_reference:
    case ExprKind::panic_none:
        break;
    case ExprKind::integer:
    case ExprKind::boolean:
        return shallow<Integer>(node);
    case ExprKind::floating:
        return shallow<Floating>(node);
    case ExprKind::string:
    case ExprKind::bytes:
        return shallow<Text>(node);
    case ExprKind::local:
        return locals_.contains(as<LocalRef>(node).local)
                   ? shallow<LocalRef>(node, &LocalRef::local)
                   : shallow<LocalRef>(node);
    case ExprKind::global:
        return shallow<GlobalRef>(node);
    case ExprKind::function_reference:
        return shallow<FunctionRef>(node, &FunctionRef::type_arguments);
    case ExprKind::call:
        return shallow<Call>(node, &Call::arguments, &Call::type_arguments, &Call::static_owner,
                             &Call::trait);
    case ExprKind::call_value:
        return shallow<CallValue>(node, &CallValue::arguments);
    case ExprKind::field:
        return shallow<FieldAccess>(node);
    case ExprKind::tuple_element:
        return shallow<TupleElement>(node);
    case ExprKind::index:
        return shallow<Index>(node);
    case ExprKind::slice:
        return shallow<Slice>(node);
    case ExprKind::unary:
        return shallow<Unary>(node);
    case ExprKind::binary:
        return shallow<Binary>(node);
    case ExprKind::and_:
    case ExprKind::or_:
        return shallow<Logical>(node);
    case ExprKind::convert:
        return shallow<Convert>(node);
    case ExprKind::construct:
        return shallow<Construct>(node, &Construct::fields);
    case ExprKind::construct_case:
        return shallow<ConstructCase>(node, &ConstructCase::fields);
    case ExprKind::enum_case:
        return shallow<EnumCase>(node);
    case ExprKind::tuple:
    case ExprKind::list:
        return shallow<Many>(node, &Many::elements);
    case ExprKind::repeat:
        return shallow<Repeat>(node);
    case ExprKind::map:
        return shallow<MapLiteral>(node, &MapLiteral::entries);
    case ExprKind::range:
        return shallow<RangeValue>(node);
    case ExprKind::if_:
        return shallow<If>(node);
    case ExprKind::match:
        return shallow<Match>(node, &Match::arms);
    case ExprKind::block:
        return shallow<Block>(node, &Block::statements);
    case ExprKind::propagate:
        return shallow<Propagate>(node);
    case ExprKind::catch_:
        return shallow<Catch>(node, &Catch::binding);
    case ExprKind::coalesce:
        return shallow<Coalesce>(node);
    case ExprKind::option_chain:
        return shallow<OptionChain>(node, &OptionChain::local);
    case ExprKind::closure:
        return shallow<Closure>(node, &Closure::function);
    case ExprKind::interpolation:
        return shallow<Interpolation>(node, &Interpolation::parts);
    case ExprKind::return_:
    case ExprKind::break_:
    case ExprKind::continue_:
        return shallow<Jump>(node, &Jump::loop);
    case ExprKind::intrinsic:
        return shallow<IntrinsicCall>(node, &IntrinsicCall::arguments,
                                      &IntrinsicCall::type_arguments);
    case ExprKind::spawn_task:
        return shallow<SpawnTask>(node, &SpawnTask::evaluated);
    case ExprKind::nursery:
        return shallow<NurseryBlock>(node, &NurseryBlock::nursery, &NurseryBlock::context,
                                     &NurseryBlock::error, &NurseryBlock::propagates_as,
                                     &NurseryBlock::narrower);
    case ExprKind::select:
        return shallow<Select>(node, &Select::cases);
    }
    return shallow<Expr>(node);
}

void Cloner::visit(Expr*& slot)
{
    Expr*& made = expressions_[slot];
    if (!made && slot->kind == ExprKind::local && values_.contains(as<LocalRef>(*slot).local)) {
        made = Cloner(nodes_).copy(values_.at(as<LocalRef>(*slot).local));
        made->span = slot->span;
        made->is_matched_in_place = slot->is_matched_in_place;
    } else if (!made) {
        made = copy_node(*slot);
        detach(made->type);
        for_each_child(*made, *this);
    }
    slot = made;
}

/// The variable of `let stock = Stock(item)` becomes a `GrainRef`, so that it can be stored.
Stmt* Cloner::copy_let(Let const& let)
{
    Let* const made = shallow<Let>(let, &Let::local);
    Local* const local = made->local;
    if (local && local->names_grain && !local->mutable_ &&
        local->type->structure == nodes_.environment.builtins.actor_ref) {
        TypeRef const written = local->type;
        local->type = nodes_.environment.grain_ref(written->arguments[0]);
        made->value = nodes_.convert(Conversion::grain_ref, made->value, local->type);
        replace(let.local, nodes_.convert(Conversion::grain_ref, nodes_.read(local), written));
    }
    return made;
}

void Cloner::visit(Stmt*& slot)
{
    Stmt*& made = statements_[slot];
    if (!made) {
        switch (slot->kind) {
        case StmtKind::let:
            made = copy_let(as<Let>(*slot));
            break;
        case StmtKind::assign:
            made = shallow<Assign>(*slot);
            break;
        case StmtKind::expression:
            made = shallow<ExprStmt>(*slot);
            break;
        case StmtKind::while_:
            made = shallow<While>(*slot);
            break;
        case StmtKind::for_:
            made = shallow<For>(*slot);
            break;
        case StmtKind::defer:
            made = shallow<Defer>(*slot, &Defer::evaluated);
            break;
        }
        for_each_child(*made, *this);
    }
    slot = made;
}

void Cloner::visit(Pattern*& slot)
{
    switch (slot->kind) {
    case PatternKind::wildcard:
    case PatternKind::none:
        slot = shallow<Pattern>(*slot);
        break;
    case PatternKind::binding:
        slot = shallow<BindingPattern>(*slot, &BindingPattern::local);
        break;
    case PatternKind::literal:
    case PatternKind::not_literal:
    case PatternKind::range:
        slot = shallow<LiteralPattern>(*slot);
        break;
    case PatternKind::tuple:
    case PatternKind::either:
    case PatternKind::some:
    case PatternKind::ok:
    case PatternKind::error:
        slot = shallow<ManyPattern>(*slot, &ManyPattern::elements);
        break;
    case PatternKind::case_:
        slot = shallow<CasePattern>(*slot, &CasePattern::elements, &CasePattern::error);
        break;
    case PatternKind::structure:
        slot = shallow<StructPattern>(*slot, &StructPattern::elements);
        break;
    case PatternKind::list:
        slot = shallow<ListPattern>(*slot, &ListPattern::front, &ListPattern::back,
                                    &ListPattern::rest);
        break;
    case PatternKind::bits:
        slot = shallow<BitsPattern>(*slot, &BitsPattern::parts, &BitsPattern::rest);
        break;
    }
    detach(slot->type);
    for_each_child(*slot, *this);
}

// -- the closure of `step.run`

Expr* detach_effect(Nodes& nodes, Expr* effect, Statements& before)
{
    Cloner cloner(nodes);
    for (LocalRef* const use : free_locals(effect)) {
        Local* const copy = nodes.constant(use->local->name, use->local->type);
        before.push_back(nodes.let(copy, use));
        cloner.replace(use->local, nodes.read(copy));
    }
    effect = cloner.copy(effect);
    struct SelfCopier final : Visitor {
        using Visitor::visit;
        void visit(Expr*& slot) override
        {
            if (as_intrinsic(*slot, Intrinsic::self_ref)) {
                slot = copy(slot);
            }
            for_each_child(*slot, *this);
        }
        std::function<Expr*(Expr*)> copy;
    } copier;
    copier.copy = [&](Expr* self) {
        Local* const grain = nodes.constant("own_grain", self->type);
        before.push_back(nodes.let(grain, self));
        return nodes.read(grain);
    };
    copier.visit(effect);
    Function& function = *as<Closure>(*effect).function;
    function.suspends = needs_coroutine(function.body);
    effect->type =
        nodes.environment.types.composite(TypeKind::function, {function.result}, function.suspends);
    return effect;
}

static bool is_member(Expr const& node)
{
    return node.kind == ExprKind::field || node.kind == ExprKind::tuple_element;
}

static bool is_same_path(Expr const& left, Expr const& right)
{
    if (left.kind != right.kind) {
        return false;
    }
    if (left.kind == ExprKind::local) {
        return as<LocalRef>(left).local == as<LocalRef>(right).local;
    }
    if (left.kind == ExprKind::global) {
        return as<GlobalRef>(left).global == as<GlobalRef>(right).global;
    }
    return (left.kind == ExprKind::field
                ? as<FieldAccess>(left).field == as<FieldAccess>(right).field
                : as<TupleElement>(left).index == as<TupleElement>(right).index) &&
           is_same_path(*whole_of(left), *whole_of(right));
}

std::vector<Expr*> inputs_of_effect(Expr& effect)
{
    struct Finder final : Visitor {
        using Visitor::visit;
        void visit(Expr*& slot) override
        {
            if (!is_input(*slot)) {
                for_each_child(*slot, *this);
            } else if (std::ranges::none_of(
                           found, [&](Expr* known) { return is_same_path(*known, *slot); })) {
                found.push_back(slot);
            }
        }
        [[nodiscard]] bool is_input(Expr const& path) const
        {
            if (path.kind == ExprKind::local) {
                return std::ranges::count(free, as<LocalRef>(path).local, &LocalRef::local) != 0;
            }
            if (path.kind == ExprKind::global) {
                return !as<GlobalRef>(path).global->mutable_ && !why_not_storable(path.type);
            }
            return is_member(path) && is_input(*whole_of(path));
        }
        std::vector<LocalRef*> free;
        std::vector<Expr*> found;
    } finder;
    finder.free = free_locals(&effect);
    for_each_child(effect, finder);
    return std::move(finder.found);
}

} // namespace janus::semantics::workflow

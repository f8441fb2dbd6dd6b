#include "semantics/workflow/cloner.hpp"

namespace janus::semantics::workflow {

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

} // namespace janus::semantics::workflow

// Visits the children of each kind of node, and the roots of each kind of declaration.

#include "semantics/program/walk.hpp"

namespace janus::semantics {

// -- nodes

template <class Node> static void child(Node*& slot, Visitor& visitor)
{
    if (slot) {
        visitor.visit(slot);
    }
}

template <class Node> static void children(NodeList<Node*> slots, Visitor& visitor)
{
    for (Node*& slot : slots) {
        child(slot, visitor);
    }
}

static void bound(Local* local, Visitor& visitor)
{
    if (local) {
        visitor.bind(*local);
    }
}

void Visitor::visit(Expr*& slot)
{
    for_each_child(*slot, *this);
}

void Visitor::visit(Stmt*& slot)
{
    for_each_child(*slot, *this);
}

void Visitor::visit(Pattern*& slot)
{
    for_each_child(*slot, *this);
}

void Visitor::bind(Local&) {}

void Visitor::visit_function(Function& function)
{
    for (Local* parameter : function.parameters) {
        bind(*parameter);
    }
    for (Expr*& value : function.defaults) {
        child(value, *this);
    }
    child(function.body, *this);
}

static void match_children(Match& node, Visitor& visitor)
{
    child(node.value, visitor);
    for (MatchArm& arm : node.arms) {
        child(arm.pattern, visitor);
        child(arm.guard, visitor);
        child(arm.body, visitor);
    }
}

static void let_children(NodeList<Let*> lets, Visitor& visitor)
{
    for (Let*& let : lets) {
        Stmt* slot = let;
        visitor.visit(slot);
        let = static_cast<Let*>(slot);
    }
}

static void spawn_children(SpawnTask& node, Visitor& visitor)
{
    let_children(node.evaluated, visitor);
    child(node.nursery, visitor);
    child(node.closure, visitor);
}

static void select_children(Select& node, Visitor& visitor)
{
    for (SelectCase& one : node.cases) {
        child(one.channel, visitor);
        child(one.value, visitor);
    }
    child(node.timeout, visitor);
    for (SelectCase& one : node.cases) {
        bound(one.local, visitor);
        child(one.body, visitor);
    }
    child(node.timeout_body, visitor);
    child(node.default_body, visitor);
    child(node.closed, visitor);
}

static void nursery_children(NurseryBlock& node, Visitor& visitor)
{
    child(node.limit, visitor);
    if (Stmt* context = node.context) {
        visitor.visit(context);
    }
    bound(node.nursery, visitor);
    child(node.body, visitor);
    bound(node.error, visitor);
    child(node.handler, visitor);
}

// This switch has no `default`, so that the compiler reports a new kind of node.
void for_each_child(Expr& node, Visitor& visitor)
{
    switch (node.kind) {
    case ExprKind::integer:
    case ExprKind::floating:
    case ExprKind::string:
    case ExprKind::bytes:
    case ExprKind::boolean:
    case ExprKind::unit:
    case ExprKind::none:
    case ExprKind::local:
    case ExprKind::global:
    case ExprKind::function_reference:
    case ExprKind::self_reference:
    case ExprKind::enum_case:
    case ExprKind::panic_none:
        break;
    case ExprKind::call:
        children(as<Call>(node).arguments, visitor);
        break;
    case ExprKind::call_value:
        child(as<CallValue>(node).callee, visitor);
        children(as<CallValue>(node).arguments, visitor);
        break;
    case ExprKind::field:
        child(as<FieldAccess>(node).base, visitor);
        break;
    case ExprKind::tuple_element:
        child(as<TupleElement>(node).base, visitor);
        break;
    case ExprKind::index:
        child(as<Index>(node).base, visitor);
        child(as<Index>(node).index, visitor);
        break;
    case ExprKind::slice:
        child(as<Slice>(node).base, visitor);
        child(as<Slice>(node).low, visitor);
        child(as<Slice>(node).high, visitor);
        break;
    case ExprKind::unary:
        child(as<Unary>(node).operand, visitor);
        break;
    case ExprKind::binary:
        child(as<Binary>(node).left, visitor);
        child(as<Binary>(node).right, visitor);
        break;
    case ExprKind::and_:
    case ExprKind::or_:
        child(as<Logical>(node).left, visitor);
        child(as<Logical>(node).right, visitor);
        break;
    case ExprKind::convert:
        child(as<Convert>(node).operand, visitor);
        break;
    case ExprKind::propagate:
        child(as<Propagate>(node).operand, visitor);
        break;
    case ExprKind::intrinsic:
        children(as<IntrinsicCall>(node).arguments, visitor);
        break;
    case ExprKind::construct:
        children(as<Construct>(node).fields, visitor);
        break;
    case ExprKind::construct_case:
        children(as<ConstructCase>(node).fields, visitor);
        break;
    case ExprKind::tuple:
    case ExprKind::list:
        children(as<Many>(node).elements, visitor);
        break;
    case ExprKind::repeat:
        child(as<Repeat>(node).value, visitor);
        child(as<Repeat>(node).count, visitor);
        break;
    case ExprKind::map:
        children(as<MapLiteral>(node).entries, visitor);
        break;
    case ExprKind::range:
        child(as<RangeValue>(node).low, visitor);
        child(as<RangeValue>(node).high, visitor);
        break;
    case ExprKind::interpolation:
        for (InterpolationPart& part : as<Interpolation>(node).parts) {
            child(part.value, visitor);
        }
        break;
    case ExprKind::if_:
        child(as<If>(node).condition, visitor);
        child(as<If>(node).pattern, visitor);
        child(as<If>(node).then, visitor);
        child(as<If>(node).otherwise, visitor);
        break;
    case ExprKind::match:
        match_children(as<Match>(node), visitor);
        break;
    case ExprKind::block:
        children(as<Block>(node).statements, visitor);
        child(as<Block>(node).value, visitor);
        break;
    case ExprKind::catch_:
        child(as<Catch>(node).operand, visitor);
        bound(as<Catch>(node).binding, visitor);
        child(as<Catch>(node).handler, visitor);
        break;
    case ExprKind::coalesce:
        child(as<Coalesce>(node).operand, visitor);
        child(as<Coalesce>(node).otherwise, visitor);
        break;
    case ExprKind::option_chain:
        child(as<OptionChain>(node).operand, visitor);
        bound(as<OptionChain>(node).local, visitor);
        child(as<OptionChain>(node).body, visitor);
        break;
    case ExprKind::closure:
        visitor.visit_function(*as<Closure>(node).function);
        break;
    case ExprKind::return_:
    case ExprKind::break_:
    case ExprKind::continue_:
        child(as<Jump>(node).value, visitor);
        break;
    case ExprKind::spawn_task:
        spawn_children(as<SpawnTask>(node), visitor);
        break;
    case ExprKind::select:
        select_children(as<Select>(node), visitor);
        break;
    case ExprKind::nursery:
        nursery_children(as<NurseryBlock>(node), visitor);
        break;
    }
}

void for_each_child(Stmt& node, Visitor& visitor)
{
    switch (node.kind) {
    case StmtKind::let:
        child(as<Let>(node).value, visitor);
        bound(as<Let>(node).local, visitor);
        child(as<Let>(node).pattern, visitor);
        break;
    case StmtKind::assign:
        child(as<Assign>(node).target, visitor);
        child(as<Assign>(node).value, visitor);
        break;
    case StmtKind::expression:
        child(as<ExprStmt>(node).value, visitor);
        break;
    case StmtKind::while_:
        child(as<While>(node).condition, visitor);
        child(as<While>(node).pattern, visitor);
        child(as<While>(node).body, visitor);
        break;
    case StmtKind::for_:
        child(as<For>(node).iterable, visitor);
        child(as<For>(node).pattern, visitor);
        child(as<For>(node).body, visitor);
        break;
    case StmtKind::defer:
        let_children(as<Defer>(node).evaluated, visitor);
        child(as<Defer>(node).body, visitor);
        break;
    }
}

void for_each_child(Pattern& node, Visitor& visitor)
{
    switch (node.kind) {
    case PatternKind::binding:
        bound(as<BindingPattern>(node).local, visitor);
        child(as<BindingPattern>(node).inner, visitor);
        break;
    case PatternKind::literal:
    case PatternKind::not_literal:
    case PatternKind::range:
        child(as<LiteralPattern>(node).value, visitor);
        child(as<LiteralPattern>(node).high, visitor);
        break;
    case PatternKind::tuple:
    case PatternKind::either:
    case PatternKind::some:
    case PatternKind::ok:
    case PatternKind::error:
        children(as<ManyPattern>(node).elements, visitor);
        break;
    case PatternKind::case_:
        children(as<CasePattern>(node).elements, visitor);
        break;
    case PatternKind::structure:
        children(as<StructPattern>(node).elements, visitor);
        break;
    case PatternKind::list:
        children(as<ListPattern>(node).front, visitor);
        bound(as<ListPattern>(node).rest, visitor);
        children(as<ListPattern>(node).back, visitor);
        break;
    case PatternKind::bits:
        for (BitsPart& part : as<BitsPattern>(node).parts) {
            bound(part.local, visitor);
            child(part.constant, visitor);
        }
        bound(as<BitsPattern>(node).rest, visitor);
        break;
    case PatternKind::wildcard:
    case PatternKind::none:
        break;
    }
}

// -- roots

std::vector<Field*> declared_fields(Struct& structure)
{
    std::vector<Field*> fields;
    for (Field& field : structure.fields) {
        fields.push_back(&field);
    }
    return fields;
}

std::vector<Field*> declared_fields(Variants& variants)
{
    std::vector<Field*> fields;
    for (Case& one : variants.cases) {
        for (Field& field : one.fields) {
            fields.push_back(&field);
        }
    }
    return fields;
}

std::vector<Field*> declared_fields(Program& program)
{
    std::vector<Field*> fields;
    for (Struct& structure : program.structs) {
        std::ranges::copy(declared_fields(structure), std::back_inserter(fields));
    }
    for (Variants& variants : program.variants) {
        std::ranges::copy(declared_fields(variants), std::back_inserter(fields));
    }
    return fields;
}

static void visit_defaults(std::vector<Field*> const& fields, Visitor& visitor)
{
    for (Field* const field : fields) {
        child(field->initial, visitor);
    }
}

void for_each_root(Actor& actor, Visitor& visitor)
{
    for (Field& field : actor.state) {
        child(field.initial, visitor);
    }
    for (Hook& hook : actor.hooks) {
        child(hook.body, visitor);
    }
    for (Migration& migration : actor.migrations) {
        child(migration.body, visitor);
    }
    for (Arm& arm : actor.arms) {
        child(arm.pattern, visitor);
        child(arm.guard, visitor);
        child(arm.body, visitor);
    }
    child(actor.message_body, visitor);
    child(actor.after_timeout, visitor);
    child(actor.after_body, visitor);
}

void for_each_root(Supervisor& supervisor, Visitor& visitor)
{
    child(supervisor.max_restarts, visitor);
    child(supervisor.max_seconds, visitor);
    for (Expr*& part : supervisor.backoff) {
        child(part, visitor);
    }
    child(supervisor.backoff_jitter, visitor);
    child(supervisor.backoff_reset_ms, visitor);
    for (ChildSpec& spec : supervisor.children) {
        for (Expr*& argument : spec.arguments) {
            child(argument, visitor);
        }
        child(spec.node.name, visitor);
        child(spec.shutdown_ms, visitor);
        child(spec.start_timeout_ms, visitor);
    }
}

void for_each_root(Program& program, Visitor& visitor)
{
    visit_defaults(declared_fields(program), visitor);
    for (Global& global : program.globals) {
        child(global.initial, visitor);
    }
    for (Function& function : program.functions) {
        if (function.kind != FunctionKind::closure) {
            visitor.visit_function(function);
        }
    }
    for (Actor& actor : program.actors) {
        for_each_root(actor, visitor);
    }
    for (Supervisor& supervisor : program.supervisors) {
        for_each_root(supervisor, visitor);
    }
}

// -- selections

std::vector<Function*> Selection::selected_functions() const
{
    if (handlers) {
        return {};
    }
    std::vector<Function*> all;
    for (Function& function : program.functions) {
        if (function.kind != FunctionKind::closure) {
            all.push_back(&function);
        }
    }
    return all;
}

void for_each_root(Handler handler, Visitor& visitor)
{
    Actor& actor = *handler.actor;
    switch (handler.kind) {
    case Handler::Kind::hook:
        return child(actor.hooks[handler.position].body, visitor);
    case Handler::Kind::migration:
        return child(actor.migrations[handler.position].body, visitor);
    case Handler::Kind::arm:
        child(actor.arms[handler.position].pattern, visitor);
        child(actor.arms[handler.position].guard, visitor);
        return child(actor.arms[handler.position].body, visitor);
    case Handler::Kind::message_body:
    case Handler::Kind::after:
        child(actor.message_body, visitor);
        child(actor.after_timeout, visitor);
        return child(actor.after_body, visitor);
    }
}

void for_each_root(Selection const& selection, Visitor& visitor)
{
    if (!selection.handlers) {
        return for_each_root(selection.program, visitor);
    }
    for (Handler const handler : *selection.handlers) {
        for_each_root(handler, visitor);
    }
}

void for_each_root(Owner owner, Visitor& visitor)
{
    if (auto* const function = owner_as<Function>(owner)) {
        visitor.visit_function(*function);
    } else if (auto* const actor = owner_as<Actor>(owner)) {
        for_each_root(*actor, visitor);
    } else if (auto* const supervisor = owner_as<Supervisor>(owner)) {
        for_each_root(*supervisor, visitor);
    } else if (auto* const global = owner_as<Global>(owner)) {
        child(global->initial, visitor);
    } else if (auto* const structure = owner_as<Struct>(owner)) {
        visit_defaults(declared_fields(*structure), visitor);
    } else {
        visit_defaults(declared_fields(*owner_as<Variants>(owner)), visitor);
    }
}

// -- walks without a visitor

namespace {

struct ActionVisitor final : Visitor {
    explicit ActionVisitor(ExprAction const& action_) : action(action_) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        action(*slot);
        for_each_child(*slot, *this);
    }

    ExprAction const& action;
};

} // namespace

void for_each_expression(Expr& root, ExprAction const& action)
{
    Expr* slot = &root;
    ActionVisitor{action}.visit(slot);
}

void for_each_expression(Owner owner, ExprAction const& action)
{
    ActionVisitor visitor{action};
    for_each_root(owner, visitor);
}

void for_each_expression(Program& program, ExprAction const& action)
{
    ActionVisitor visitor{action};
    for_each_root(program, visitor);
}

bool any_node(Expr& root, bool (*test_expression)(Expr&), bool (*test_statement)(Stmt&))
{
    struct Finder final : Visitor {
        using Visitor::visit;
        void visit(Expr*& slot) override
        {
            found = found || (passes_expression && passes_expression(*slot));
            if (!found && slot->kind != ExprKind::closure) {
                for_each_child(*slot, *this);
            }
        }
        void visit(Stmt*& slot) override
        {
            found = found || (passes_statement && passes_statement(*slot));
            if (!found) {
                for_each_child(*slot, *this);
            }
        }
        bool (*passes_expression)(Expr&) = nullptr;
        bool (*passes_statement)(Stmt&) = nullptr;
        bool found = false;
    } finder;
    finder.passes_expression = test_expression;
    finder.passes_statement = test_statement;
    Expr* slot = &root;
    finder.visit(slot);
    return finder.found;
}

std::vector<Local*> locals_bound_by(Pattern& pattern)
{
    struct Collector final : Visitor {
        void bind(Local& local) override { locals.push_back(&local); }
        std::vector<Local*> locals;
    } collector;
    for_each_child(pattern, collector);
    return std::move(collector.locals);
}

bool leaves(Expr& expression)
{
    return any_node(expression, [](Expr& node) {
        return node.kind == ExprKind::return_ || node.kind == ExprKind::propagate ||
               node.kind == ExprKind::break_ || node.kind == ExprKind::continue_;
    });
}

} // namespace janus::semantics

#include "semantics/workflow/plain_code.hpp"

#include <unordered_set>

#include "semantics/workflow/rules.hpp"

namespace janus::semantics::workflow {

namespace {

class JumpRewriter final : public Visitor {
public:
    explicit JumpRewriter(Flow& flow) : flow_(flow), nodes_(flow.nodes) {}

    using Visitor::visit;
    void visit_function(Function&) override {}

    void visit(Expr*& slot) override
    {
        switch (slot->kind) {
        case ExprKind::block:
            return visit_block(as<Block>(*slot));
        case ExprKind::return_:
            slot = rewrite_return(as<Jump>(*slot).value, slot->span);
            return;
        case ExprKind::break_:
        case ExprKind::continue_:
            slot = rewrite_loop_jump(as<Jump>(*slot));
            return;
        case ExprKind::propagate:
            slot = rewrite_propagate(as<Propagate>(*slot));
            return;
        case ExprKind::intrinsic:
            // A segment holds its messages until the commit, so it has no mailbox to wait for.
            as<IntrinsicCall>(*slot).in_loop = false;
            break;
        default:
            break;
        }
        check_segment_node(nodes_.environment.program, *slot, flow_.machine.problems);
        for_each_child(*slot, *this);
    }

    void visit(Stmt*& slot) override
    {
        check_segment_statement(*slot, flow_.machine.problems);
        Span const outer = std::exchange(flow_.span, slot->span.empty() ? flow_.span : slot->span);
        statements_.insert(slot);
        for_each_child(*slot, *this);
        flow_.span = outer;
    }

private:
    /// A transition is a `continue`, which an `errdefer` would not take for an error. The block
    /// therefore becomes a `defer` that tests a flag.
    struct ErrorFlag {
        Local* local;
        bool is_set = false;
    };

    void visit_block(Block& block)
    {
        std::size_t const outer = flags_.size();
        Statements statements;
        for (Stmt* statement : block.statements) {
            if (statement->kind == StmtKind::defer) {
                visit_defer(as<Defer>(*statement), statements);
            } else {
                visit(statement);
            }
            statements.push_back(statement);
        }
        block.statements = nodes_.list(statements);
        if (block.value) {
            visit(block.value);
        }
        for (; flags_.size() > outer; flags_.pop_back()) {
            if (!flags_.back().is_set && !flow_.routine().block) {
                flow_.machine.idle_errdefers.push_back(flags_.back().local->span);
            }
        }
    }

    void visit_defer(Defer& deferred, Statements& before)
    {
        for (Stmt* argument : deferred.evaluated) {
            visit(argument);
        }
        Routine block;
        flow_.push(&block);
        JumpRewriter(flow_).visit(deferred.body);
        flow_.pop(flow_.depth() - 1);
        if (std::exchange(deferred.on_error, false)) {
            Local* const flag =
                nodes_.variable("has_failed", nodes_.type(TypeKind::boolean), deferred.span);
            before.push_back(nodes_.let(flag, nodes_.boolean(false)));
            deferred.body = nodes_.if_(nodes_.read(flag), deferred.body);
            flags_.push_back({flag});
        }
    }

    Expr* refuse_jump(Span span)
    {
        flow_.machine.problems.push_back(
            Diagnostic{Code::S7007, span, "this would jump out of a deferred block"}.suggest(
                "put the rest of the block into an `if`"));
        return nodes_.call("unreachable");
    }

    Expr* rewrite_loop_jump(Jump& jump)
    {
        if (statements_.contains(jump.loop)) {
            return &jump;
        }
        Exit const exit{jump.kind == ExprKind::break_ ? Exit::Kind::break_ : Exit::Kind::continue_,
                        flow_.find_loop(jump.loop)};
        return exit.loop ? flow_.nested([&] { flow_.leave(exit, Transition::Kind::nested); })
                         : refuse_jump(jump.span);
    }

    Expr* fail(Expr* error)
    {
        Variable const* const held = flow_.routine().error;
        TypeRef const wanted = held ? held->local->type : nodes_.environment.open_error();
        if (error->type != wanted) {
            error = nodes_.convert(Conversion::error_widen, error, wanted);
        }
        if (!held) {
            return nodes_.runtime("workflow_deferred_failed", {error},
                                  nodes_.type(TypeKind::never));
        }
        return flow_.nested([&] {
            flow_.note_failure();
            if (flags_.empty() && flow_.ends_workflow({Exit::Kind::error})) {
                return flow_.end_workflow({Exit::Kind::error}, error);
            }
            flow_.append(nodes_.let(held->local, error));
            for (ErrorFlag& flag : flags_) {
                flag.is_set = true;
                flow_.append(nodes_.assign(nodes_.read(flag.local), nodes_.boolean(true)));
            }
            flow_.leave({Exit::Kind::error}, Transition::Kind::nested);
        });
    }

    Expr* succeed(Expr* value, Span span)
    {
        Routine const& routine = flow_.routine();
        if (!routine.result) {
            return refuse_jump(span);
        }
        return flow_.nested([&] {
            if (value && routine.value && has_value(value->type)) {
                if (flow_.ends_workflow({Exit::Kind::return_})) {
                    return flow_.end_workflow({Exit::Kind::return_}, value);
                }
                flow_.append(nodes_.let(routine.value->local, value));
            } else if (value) {
                flow_.append(value);
            }
            flow_.leave({Exit::Kind::return_}, Transition::Kind::nested);
        });
    }

    /// Moves a `return` into the branches of its value, so that their `errdefer`s see an error.
    /// Returns false if the value has no branches.
    bool move_return_into(Expr& value)
    {
        if (value.kind == ExprKind::block && as<Block>(value).value) {
            as<Block>(value).value = nodes_.return_(as<Block>(value).value);
        } else if (value.kind == ExprKind::if_) {
            as<If>(value).then = nodes_.return_(as<If>(value).then);
            as<If>(value).otherwise = nodes_.return_(as<If>(value).otherwise);
        } else if (value.kind == ExprKind::match && as<Match>(value).exhaustive) {
            for (MatchArm& arm : as<Match>(value).arms) {
                arm.body = nodes_.return_(arm.body);
            }
        } else {
            return false;
        }
        value.type = nodes_.type(TypeKind::never);
        return true;
    }

    Expr* rewrite_return(Expr* value, Span span)
    {
        if (!value) {
            return succeed(nullptr, span);
        }
        if (value->type->kind == TypeKind::result && !move_return_into(*value)) {
            auto* const wrapped = value->kind == ExprKind::convert ? &as<Convert>(*value) : nullptr;
            if (wrapped && wrapped->conversion == Conversion::fail) {
                visit(wrapped->operand);
                return fail(wrapped->operand);
            }
            value = wrapped && wrapped->conversion == Conversion::ok
                        ? wrapped->operand
                        : nodes_.add(Propagate{
                              {ExprKind::propagate, span, value->type->arguments[0]}, value});
        }
        visit(value);
        return is_never(value->type) ? value : succeed(value, span);
    }

    Expr* rewrite_propagate(Propagate& node)
    {
        visit(node.operand);
        if (node.option) {
            Expr* const none = nodes_.add(Expr{ExprKind::none, {}, flow_.routine().result});
            return nodes_.add(Coalesce{{ExprKind::coalesce, node.span, node.type},
                                       node.operand,
                                       succeed(none, node.span)});
        }
        Local* const error = nodes_.constant("failure", node.operand->type->arguments[1]);
        return nodes_.add(Catch{{ExprKind::catch_, node.span, node.type},
                                node.operand,
                                error,
                                fail(nodes_.read(error))});
    }

    Flow& flow_;
    Nodes& nodes_;
    std::unordered_set<Stmt const*> statements_; // include the loops that stay as they are
    std::vector<ErrorFlag> flags_;
};

} // namespace

Expr* adapt_plain(Flow& flow, Expr* code)
{
    JumpRewriter(flow).visit(code);
    return code;
}

void append_plain(Flow& flow, Stmt* statement)
{
    JumpRewriter(flow).visit(statement);
    flow.append(statement);
}

} // namespace janus::semantics::workflow

#include "semantics/workflow/graph_writer.hpp"

namespace janus::semantics::workflow {

GraphNode* GraphWriter::add(GraphNode node)
{
    node.number = graph.nodes.size();
    return &graph.nodes.emplace_back(std::move(node));
}

Term const* GraphWriter::add(Term term)
{
    term.number = graph.terms.size();
    return &graph.terms.emplace_back(std::move(term));
}

GraphNode* GraphWriter::append(GraphNode node)
{
    GraphNode* const added = add(std::move(node));
    current_->next.push_back(added);
    return current_ = added;
}

GraphNode* GraphWriter::act(Digest label, Terms operands)
{
    return append({GraphNode::Kind::action, label, std::move(operands)});
}

void GraphWriter::branch_from(GraphNode* choice)
{
    move_to(choice);
    append({});
}

void GraphWriter::move_to(GraphNode* node)
{
    current_ = node;
    is_reachable_ = true;
}

void GraphWriter::jump(GraphNode const* target)
{
    current_->next.push_back(target);
    stop();
}

void GraphWriter::stop()
{
    current_ = add_mark();
    is_reachable_ = false;
}

void GraphWriter::leave(Paths& paths, Term const* value)
{
    if (is_reachable_) {
        paths.push_back({append({}), value ? value : unit()});
    }
    stop();
}

Term const* GraphWriter::resume(Path path)
{
    move_to(path.end);
    return path.value;
}

Term const* GraphWriter::join(Paths const& paths)
{
    if (paths.empty()) {
        stop();
        return unit();
    }
    if (paths.size() == 1) {
        return resume(paths.front());
    }
    bool const has_value = std::ranges::any_of(paths, [](Path const& path) {
        return path.value->kind != Term::Kind::operation || path.value->label != 0;
    });
    GraphVariable* const held = has_value ? &graph.variables.emplace_back() : nullptr;
    GraphNode* const meeting = add_mark();
    for (Path const& path : paths) {
        resume(path);
        if (held) {
            held->writes.push_back(act(digest_of("assign"), {place(held), path.value}));
        }
        jump(meeting);
    }
    move_to(meeting);
    return held ? read(held) : unit();
}

Term const* GraphWriter::operation(Digest label, Terms parts, Term::Kind kind)
{
    return add(Term{kind, label, std::move(parts)});
}

Term const* GraphWriter::result_of(GraphNode const* node)
{
    return add(Term{.kind = Term::Kind::result, .node = node});
}

Term const* GraphWriter::read(GraphVariable const* variable)
{
    return add(Term{.kind = Term::Kind::read, .node = append({}), .variable = variable});
}

Term const* GraphWriter::place(GraphVariable const* variable)
{
    return add(Term{.kind = Term::Kind::place, .variable = variable});
}

void GraphWriter::declare(GraphVariable* variable, Term const* value)
{
    variable->writes.push_back(
        append({GraphNode::Kind::declaration, digest_of("declare"), {value}, variable}));
}

Term const* GraphWriter::write(Digest label, Terms operands,
                               std::vector<GraphVariable*> const& written)
{
    GraphNode const* const action = act(label, std::move(operands));
    for (GraphVariable* const variable : written) {
        variable->writes.push_back(action);
    }
    return result_of(action);
}

void GraphWriter::fork(GraphNode* test, Paths& yes, Paths& no)
{
    for (Paths* const paths : {&yes, &no}) {
        branch_from(test);
        leave(*paths);
    }
}

Term const* GraphWriter::detour(GraphNode* origin, std::function<void()> const& add_code)
{
    branch_from(origin);
    GraphNode* const rest = current();
    branch_from(origin);
    add_code();
    jump(rest);
    move_to(rest);
    return result_of(origin);
}

Term const* GraphWriter::join_result(Outcomes outcomes, TypeRef type)
{
    if (type->kind != TypeKind::result) {
        return join(outcomes.values);
    }
    for (Path& path : outcomes.values) {
        path.value = operation(digest_of("ok"), {path.value});
    }
    for (Path const& path : outcomes.errors) {
        outcomes.values.push_back({path.end, operation(digest_of("fail"), {path.value})});
    }
    return join(outcomes.values);
}

void GraphWriter::note_source(Span span)
{
    if (!span.empty()) {
        current_->sources.push_back(span);
    }
}

} // namespace janus::semantics::workflow

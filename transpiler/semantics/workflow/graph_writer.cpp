// Writes the nodes, variables and calls of a code graph.

#include "semantics/workflow/graph_writer.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/environment/zero_values.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/sendable.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics::workflow {

// -- nodes and terms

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

void GraphWriter::note_source(Span span)
{
    if (!span.empty()) {
        current_->sources.push_back(span);
    }
}

// -- variables

bool is_plain_data(TypeRef type)
{
    return !has_value(type) || type->kind == TypeKind::range ||
           is_library_type(type, {"ActorRef"}) || (!type->open && !why_not_storable(type));
}

GraphVariable* GraphVariables::add_stored(Local const& local)
{
    return stored_[&local] = add_local(local);
}

GraphVariable* GraphVariables::add_local(Local const& local)
{
    bool const is_shared =
        local.reference || local.stands_for || (local.mutable_ && !is_plain_data(local.type));
    return &out_.graph.variables.emplace_back(GraphVariable{0, is_shared});
}

void GraphVariables::declare(Local const* local, Term const* first)
{
    if (local) {
        auto const stored = stored_.find(local);
        locals_[local] = stored != stored_.end() ? stored->second : add_local(*local);
        out_.declare(locals_[local], first);
    }
}

GraphVariable* GraphVariables::add_named(Digest name)
{
    return &out_.graph.variables.emplace_back(GraphVariable{name, /*is_shared=*/true});
}

GraphVariable* GraphVariables::of(Local const& local)
{
    if (Field const* const field = grain_.field_of(&local)) {
        out_.current()->fields.insert(stored_name_of(*field));
        return add_named(digest_of("field", stored_name_of(*field)));
    }
    GraphVariable*& known = stored_.contains(&local) ? stored_[&local] : locals_[&local];
    return known = known ? known : add_named(digest_of("captured", local.name));
}

// -- calls

/// A larger function, counted with all that it calls, is hashed once instead of at each call.
constexpr std::size_t max_inlined_nodes = 400;

Local const* root_of_path(Expr const& path)
{
    if (path.kind == ExprKind::field || path.kind == ExprKind::tuple_element) {
        return root_of_path(*whole_of(path));
    }
    return path.kind == ExprKind::local ? as<LocalRef>(path).local : nullptr;
}

Term const* GraphCalls::declaration_in_script(Global const& global)
{
    auto const declares_it = [&](Stmt* one) {
        return one->kind == StmtKind::let && as<Let>(*one).global == &global;
    };
    Function const* const main = global.deferred && global.module ? global.module->main : nullptr;
    if (!main || !main->body || main->body->kind != ExprKind::block) {
        return out_.unit();
    }
    for (Stmt* const statement : as<Block>(*main->body).statements) {
        if (declares_it(statement)) {
            return add({as<Let>(*statement).value});
        }
        // A `let` with a pattern is followed by one for each of its variables, in a block.
        Expr* const block =
            statement->kind == StmtKind::expression ? as<ExprStmt>(*statement).value : nullptr;
        if (!block || block->kind != ExprKind::block) {
            continue;
        }
        auto const& parts = as<Block>(*block).statements;
        if (auto const own = std::ranges::find_if(parts, declares_it); own != parts.end()) {
            Let const& whole = as<Let>(*parts.front());
            std::vector<Expr*> literals;
            std::vector<Local*> locals;
            Digest const pattern = label_of(whole.pattern, literals, locals);
            return out_.operation(digest_of(pattern, static_cast<std::size_t>(own - parts.begin())),
                                  {add({whole.value})});
        }
    }
    return out_.unit();
}

bool GraphCalls::can_inline(Call const& node)
{
    Function const& callee = *node.function;
    if (is_in_effect || !callee.body || callee.kind == FunctionKind::closure || callee.context ||
        is_generic_function(callee) || !context_.is_small(callee)) {
        return false;
    }
    // A borrowed place is evaluated at each use, and may overlap with any other argument.
    std::vector<Expr*> const changed = changed_arguments(node);
    bool const has_self = !callee.parameters.empty() && callee.parameters[0]->self;
    return std::ranges::all_of(changed, [](Expr const* lent) { return root_of_path(*lent); }) &&
           (!has_self || callee.mutates_self || changed.empty());
}

Term const* GraphCalls::add(CalledCode code)
{
    if (is_in_effect) {
        return out_.operation(digest_of(code.function ? code.function->name : ""));
    }
    CalledCodeSummary const summary = summarise_(code);
    std::ranges::for_each(summary.sources, [&](Span span) { out_.note_source(span); });
    out_.current()->fields.insert(summary.fields.begin(), summary.fields.end());
    return out_.operation(summary.digest);
}

void GraphCalls::add_implicit_code(std::vector<TypeRef> const& types, bool runs_defaults,
                                   Terms& terms)
{
    Terms found;
    auto const add_code_of = [&](TypeRef part) {
        for (Impl const& impl : context_.program.impls) {
            if (!impl.trait || !impl.type || part->kind == TypeKind::parameter ||
                !may_be_same(part, impl.type)) {
                continue;
            }
            // A module that is translated by itself must get the same hashes.
            for (Function const* const method : impl.methods) {
                if (method && method->body && method->module &&
                    sees(*context_.grain.module, *method->module)) {
                    found.push_back(out_.operation(digest_of(method->name, to_string(part)),
                                                   {add({method->body, method})}));
                }
            }
        }
        for (Expr* const initial : runs_defaults ? field_defaults_of(part) : std::vector<Expr*>()) {
            terms.push_back(add({initial}));
        }
        return false;
    };
    std::ranges::for_each(types, [&](TypeRef type) { any_part(type, add_code_of); });
    if (!found.empty()) {
        terms.push_back(out_.operation(digest_of("impls"), found, Term::Kind::set));
    }
}

void GraphCalls::add_implicit_code(Expr& node, Terms& terms)
{
    Accesses const own = effects_of_node(node);
    if (node.kind == ExprKind::call || node.kind == ExprKind::function_reference) {
        Function const& callee = *(node.kind == ExprKind::call ? as<Call>(node).function
                                                               : as<FunctionRef>(node).function);
        if (callee.body) {
            terms.push_back(add({callee.body, &callee}));
        }
    }
    Insight const insight = insight_of(node);
    bool const runs_defaults =
        insight == Insight::everything || own.effects.has({EffectKind::runs_defaults});
    if (runs_defaults || insight != Insight::none || own.calls_impls) {
        add_implicit_code(touched_types(node), runs_defaults, terms);
    }
}

Term const* GraphCalls::iteration_of(Term const* collection, TypeRef type)
{
    Insight const insight = insight_of_iteration(type);
    Terms parts{collection};
    if (insight != Insight::none) {
        add_implicit_code({type}, /*runs_defaults=*/false, parts);
    }
    return out_.operation(with_declarations(digest_of("items"), {type}, insight), parts);
}

Term const* GraphCalls::with_hooks(Term const* read, Local const* field, Global const* global)
{
    Terms parts{read};
    for (auto const& [body, accesses] : context_.hooks()) {
        auto const is_write = [&](Access const& access) {
            return access.kind == Access::Kind::write && access.path.local == field &&
                   access.path.global == global;
        };
        if (accesses.calls_values || (global ? accesses.calls_impls : accesses.resets_actor) ||
            (field && field->has_alias) || std::ranges::any_of(accesses.places, is_write)) {
            parts.push_back(add({body}));
        }
    }
    return parts.size() == 1 ? read : out_.operation(digest_of("hooks"), parts);
}

Term const* GraphCalls::zero_of(TypeRef type)
{
    Terms defaults;
    for (Expr* const initial : defaults_in_zero(type)) {
        defaults.push_back(add({initial}));
    }
    Digest const zero = label_of_zero(type);
    return defaults.empty() ? out_.operation(zero) : out_.result_of(out_.act(zero, defaults));
}

// `on_reminder` and `on_returned` handle events, so `schema diff` treats them as arms.
std::vector<std::pair<Expr*, Accesses>> const& GraphContext::hooks()
{
    if (hooks_) {
        return *hooks_;
    }
    hooks_.emplace();
    for (Hook const& hook : grain.hooks) {
        if (hook.body && hook.kind != ast::HookKind::on_run &&
            hook.kind != ast::HookKind::on_authorize && hook.kind != ast::HookKind::on_reminder &&
            hook.kind != ast::HookKind::on_returned) {
            hooks_->emplace_back(hook.body, accesses_of(*hook.body));
        }
    }
    for (Migration const& step : grain.migrations) {
        hooks_->emplace_back(step.body, accesses_of(*step.body));
    }
    return *hooks_;
}

bool GraphContext::is_small(Function const& function)
{
    return size_of(function, 0) <= max_inlined_nodes;
}

/// A function that is being measured counts as too large, and so does any recursive one.
std::size_t GraphContext::size_of(Function const& function, std::size_t depth)
{
    if (!function.body) {
        return 0;
    }
    auto const [known, is_new] = sizes_.emplace(&function, max_inlined_nodes + 1);
    if (!is_new || depth > max_inlined_nodes) {
        return known->second;
    }
    std::size_t size = 0;
    std::vector<Function const*> callees;
    for_each_expression(*function.body, [&](Expr const& node) {
        ++size;
        if (node.kind == ExprKind::call) {
            callees.push_back(as<Call>(node).function);
        }
    });
    for (Function const* const callee : callees) {
        size += size > max_inlined_nodes ? 0 : size_of(*callee, depth + 1);
    }
    return sizes_[&function] = size;
}

} // namespace janus::semantics::workflow

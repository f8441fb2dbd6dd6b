// Finds the methods that change `self` only for some type arguments, and rewrites their calls.

#include "semantics/generics/changing_calls.hpp"

#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"

namespace janus::semantics {

/// Returns the variable or other value that the receiver is a part of.
static Expr const& root_of_receiver(Expr const& receiver)
{
    bool const is_new_value =
        receiver.kind == ExprKind::convert || receiver.kind == ExprKind::slice;
    Expr const* const whole = is_new_value ? nullptr : around(receiver);
    return whole ? root_of_receiver(*whole) : receiver;
}

/// Returns whether the call is of a method of the program, on a value other than a `&dyn`.
static bool has_static_receiver(Call const& call)
{
    Function const& method = *call.function;
    return method.kind == FunctionKind::method && !method.is_static &&
           call.arguments[0]->type->kind != TypeKind::dyn;
}

static bool is_declared_changing(Environment const& environment, Function const& method)
{
    auto const found = environment.function_syntax.find(&method);
    if (found == environment.function_syntax.end() || method.is_static) {
        return false;
    }
    ast::Parameter const& self = found->second.syntax->parameters[0];
    return self.mut || (self.type && self.type->kind == ast::TypeKind::reference &&
                        ast::as<ast::WrappedType>(*self.type).mut);
}

/// Visits the calls of methods. `defer` and `spawn` evaluate the receiver into a variable of their
/// own, unless they know that the call changes it; this visitor sees the receiver as it is written.
class MethodCallVisitor : public Visitor {
public:
    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::spawn_task) {
            note_evaluated(as<SpawnTask>(*slot).evaluated);
        }
        for_each_child(*slot, *this);
        if (slot->kind == ExprKind::call && has_static_receiver(as<Call>(*slot))) {
            visit_call(slot);
        }
    }

    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::defer) {
            note_evaluated(as<Defer>(*slot).evaluated);
        }
        for_each_child(*slot, *this);
    }

protected:
    virtual void visit_call(Expr*& slot) = 0;

    Expr* written_receiver(Call const& call) const
    {
        NodeList<Let*> const* const evaluated = evaluation_of(call);
        return evaluated ? evaluated->front()->value : call.arguments[0];
    }

    /// Makes the call work on the receiver as it is written.
    void restore_receiver(Call& call) const
    {
        if (NodeList<Let*>* const evaluated = evaluation_of(call)) {
            call.arguments[0] = evaluated->front()->value;
            *evaluated = evaluated->subspan(1);
        }
    }

private:
    /// The receiver is the first argument, so it is evaluated first if it is evaluated at all.
    void note_evaluated(NodeList<Let*>& evaluated)
    {
        if (!evaluated.empty()) {
            evaluations_[evaluated.front()->local] = &evaluated;
        }
    }

    NodeList<Let*>* evaluation_of(Call const& call) const
    {
        if (call.arguments[0]->kind != ExprKind::local) {
            return nullptr;
        }
        auto const found = evaluations_.find(as<LocalRef>(*call.arguments[0]).local);
        return found == evaluations_.end() ? nullptr : found->second;
    }

    std::unordered_map<Local const*, NodeList<Let*>*> evaluations_;
};

namespace {

class SelfCallFinder final : public MethodCallVisitor {
public:
    std::vector<Call const*> found;

private:
    void visit_call(Expr*& slot) override
    {
        Expr const& root = root_of_receiver(*written_receiver(as<Call>(*slot)));
        if (root.kind == ExprKind::local && as<LocalRef>(root).local->self) {
            found.push_back(&as<Call>(*slot));
        }
    }
};

} // namespace

/// Rewrites the calls in one definition.
class ChangingCalls::Rewriter final : public MethodCallVisitor {
public:
    Rewriter(ChangingCalls& calls, Entity const& definition)
        : calls_(calls), environment_(calls.environment_), definition_(definition)
    {}

private:
    void visit_call(Expr*& slot) override
    {
        auto& call = as<Call>(*slot);
        Function const& method = *call.function;
        if (!calls_.candidates_.contains(&method) ||
            !(method.changing_form || method.mutates_self)) {
            return;
        }
        if (method.changing_form) {
            call.function = method.changing_form;
        }
        Expr* const receiver = written_receiver(call);
        if (calls_.changes(method, receiver->type, call.trait)) {
            std::optional<Path> const path = path_of(*receiver);
            if ((path && path->has(PathStep::Kind::view)) ||
                mark_changed(root_of_receiver(*receiver))) {
                return restore_receiver(call);
            }
            std::vector<TypeRef> types{receiver->type};
            if (call.trait) {
                types.push_back(call.trait);
            }
            calls_.requirements_.emplace(
                &definition_,
                Requirement{need::UnchangedReceiver{&method, receiver}, types, receiver->span});
        }
        slot = on_copy_of_receiver(call);
    }

    /// Returns false if `root` is not a variable that may be changed.
    static bool mark_changed(Expr const& root)
    {
        if (root.kind == ExprKind::global) {
            return as<GlobalRef>(root).global->mutable_;
        }
        if (root.kind != ExprKind::local || !as<LocalRef>(root).local->mutable_) {
            return false;
        }
        as<LocalRef>(root).local->assigned = true;
        return true;
    }

    /// Returns `do var copy := receiver; copy.method(…) end`.
    Expr* on_copy_of_receiver(Call& call)
    {
        Expr* const receiver = call.arguments[0];
        Let* const let = environment_.make<Let>();
        let->kind = StmtKind::let;
        let->span = receiver->span;
        let->value = receiver;
        let->local = environment_.make_local("", receiver->span, receiver->type);
        let->local->mutable_ = let->local->assigned = let->local->used = true;

        auto* const copy = environment_.make<LocalRef>();
        *copy = {{ExprKind::local, receiver->span, receiver->type}, let->local};
        call.arguments[0] = copy;

        auto* const block = environment_.make<Block>();
        *block = {{ExprKind::block, call.span, call.type},
                  environment_.program.arena->list(std::vector<Stmt*>{let}),
                  &call};
        return block;
    }

    ChangingCalls& calls_;
    Environment& environment_;
    Entity const& definition_;
};

ChangingCalls::ChangingCalls(Environment& environment) : environment_(environment)
{
    for (Function& function : environment.program.functions) {
        find_self_calls(function);
    }
    find_candidates();
    if (candidates_.empty()) {
        return;
    }
    mark_methods();
    rewrite_calls();
}

void ChangingCalls::find_self_calls(Function& method)
{
    if (method.kind != FunctionKind::method || !method.body || method.mutates_self ||
        is_trait_method(method)) {
        return;
    }
    SelfCallFinder finder;
    finder.visit(method.body);
    for (Call const* const call : finder.found) {
        self_calls_[&method].push_back({call->function, call->arguments[0]->type, call->trait});
    }
}

/// Finds the trait methods that some impl implements by changing `self`, and all their callers.
void ChangingCalls::find_candidates()
{
    std::unordered_multimap<Function const*, Function const*> callers;
    std::vector<Function const*> open;
    for (auto const& [caller, calls] : self_calls_) {
        for (SelfCall const& call : calls) {
            callers.emplace(call.method, caller);
        }
    }
    for (Trait const& trait : environment_.program.traits) {
        for (Function const* const method : trait.methods) {
            if (is_declared_changing(environment_, *method)) {
                open.push_back(method);
            }
        }
    }
    for (Impl const& impl : environment_.program.impls) {
        if (!impl.trait) {
            continue;
        }
        for (Function const* const method : impl.trait->methods) {
            Function const* const own = method_of(impl, *method);
            if (own && own->mutates_self) {
                open.push_back(method);
            } else if (own) {
                callers.emplace(own, method);
            }
        }
    }
    while (!open.empty()) {
        Function const* const method = open.back();
        open.pop_back();
        if (!candidates_.insert(method).second) {
            continue;
        }
        for (auto [caller, end] = callers.equal_range(method); caller != end; ++caller) {
            open.push_back(caller->second);
        }
    }
}

void ChangingCalls::mark_methods()
{
    Program& program = environment_.program;
    for (Function& method : program.functions) {
        if (candidates_.contains(&method) && !is_trait_method(method)) {
            method.mutates_self = changes(method, method.owner, nullptr);
        }
    }
    for (Trait& trait : program.traits) {
        for (Function* const method : trait.methods) {
            if (!candidates_.contains(method)) {
                continue;
            }
            Function& form = program.functions.emplace_back(*method);
            form.mutates_self = true;
            form.body = nullptr;
            form.defaults.assign(form.defaults.size(), nullptr);
            method->changing_form = &form;
        }
    }
}

void ChangingCalls::rewrite_calls()
{
    Program& program = environment_.program;
    auto const rewrite = [this](Owner owner) {
        Rewriter rewriter{*this, entity_of(owner)};
        for_each_root(owner, rewriter);
    };
    auto const rewrite_all = [&](auto& entities) {
        for (auto& entity : entities) {
            rewrite(&entity);
        }
    };
    for (Function& function : program.functions) {
        if (function.kind != FunctionKind::closure && !is_trait_method(function)) {
            rewrite(&function);
        }
    }
    rewrite_all(program.actors);
    rewrite_all(program.supervisors);
    rewrite_all(program.globals);
    rewrite_all(program.structs);
    rewrite_all(program.variants);
}

bool ChangingCalls::changes(Function const& method, TypeRef receiver, TypeRef trait) const
{
    Visited visited;
    return changes({&method, receiver, trait}, visited);
}

/// The search ends because each receiver is a part of the one before, and types do not grow.
bool ChangingCalls::changes(SelfCall call, Visited& visited) const
{
    if (!candidates_.contains(call.method)) {
        return call.method->mutates_self;
    }
    if (is_trait_method(*call.method)) {
        auto const found = find_impl(environment_, call.receiver, call.trait);
        if (!found) {
            return call.receiver->open && call.receiver->kind != TypeKind::dyn;
        }
        Function const* const own = method_of(*found->impl, *call.method);
        return own && changes({own, call.receiver, nullptr}, visited);
    }
    if (!visited.emplace(call.method, call.receiver).second) {
        return false;
    }
    Substitution arguments;
    bind_parameters(call.method->owner, call.receiver, arguments);
    return std::ranges::any_of(self_calls_.at(call.method), [&](SelfCall inner) {
        inner.receiver = substitute(environment_.types, inner.receiver, arguments);
        if (inner.trait) {
            inner.trait = substitute(environment_.types, inner.trait, arguments);
        }
        return changes(inner, visited);
    });
}

void ChangingCalls::add_requirements(Definition& definition) const
{
    for (auto [found, end] = requirements_.equal_range(definition.entity); found != end; ++found) {
        definition.requirements.push_back(found->second);
    }
}

Function* method_of(Impl const& impl, Function const& method)
{
    auto const found = std::ranges::find(impl.methods, method.name, &Function::name);
    return found == impl.methods.end() ? nullptr : *found;
}

Diagnostic cannot_change(Function const& method, Expr const& receiver)
{
    Expr const& root = root_of_receiver(receiver);
    Local const* const local = root.kind == ExprKind::local ? as<LocalRef>(root).local : nullptr;
    auto const problem = [&](std::string const& what) {
        return diagnostic(Code::S0004, receiver.span, "`{}` {}", method.name, what);
    };
    if (root.kind == ExprKind::global) {
        return problem("changes a module-level `let`").suggest("declare it with `var`");
    }
    if (!local || local->name.empty()) {
        return problem("would change a copy that is dropped")
            .suggest("put the value into a `var` first");
    }
    return problem(fmt::format("changes `{}`, which is immutable", local->name))
        .suggest(local->kind == LocalKind::parameter
                     ? "declare the parameter as `&mut`, or put its value into a `var`"
                     : "declare it with `var`")
        .at(local->span, fmt::format("`{}` declared here", local->name));
}

} // namespace janus::semantics

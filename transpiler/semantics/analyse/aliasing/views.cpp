// Follows views through the program, and checks those that are stored.

#include "semantics/analyse/aliasing/views.hpp"

#include "semantics/analyse/aliasing/overlap.hpp"
#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/sendable.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

// -- escape analysis

namespace {

/// Type parameters that stand for types which cannot hold the view.
using ViewlessTypes = std::set<TypeRef>;

void add_viewless(TypeRef type, ViewlessTypes& viewless)
{
    if (type->kind == TypeKind::parameter) {
        viewless.insert(type);
    }
    for (TypeRef const argument : type->arguments) {
        add_viewless(argument, viewless);
    }
}

/// A function that receives the view in one of its parameters.
struct ViewReceiver {
    Function const* function = nullptr;
    Local const* parameter = nullptr;
    ViewlessTypes viewless;

    friend auto operator<=>(ViewReceiver const&, ViewReceiver const&) = default;
};

/// What is known so far about the functions that receive the view.
class ViewSummaries {
public:
    explicit ViewSummaries(Program& program_) : program(program_) {}

    /// Returns the flow in a function. It is empty until `refine` has seen the function.
    ViewFlow const& of(ViewReceiver const& receiver)
    {
        auto const [found, is_new] = positions_.emplace(receiver, flows_.size());
        if (is_new) {
            flows_.emplace_back(receiver, ViewFlow{}).second.holders = {receiver.parameter};
        }
        return flows_[found->second].second;
    }
    /// Goes through every function once more, and returns whether any flow has grown.
    bool refine();

    /// Returns the functions that a function value may be.
    std::vector<Function const*> candidates_for(Expr const& value)
    {
        if (Function const* const known = named_function(value)) {
            return {known};
        }
        if (!values_) {
            values_.emplace();
            for_each_expression(program, [&](Expr const& node) {
                if (is_function_literal(node)) {
                    values_->push_back(&node);
                }
            });
        }
        std::vector<Function const*> candidates;
        for (Expr const* const other : *values_) {
            if (std::ranges::equal(other->type->arguments, value.type->arguments, may_be_same)) {
                candidates.push_back(named_function(*other));
            }
        }
        return candidates;
    }

    Program& program;

private:
    std::deque<std::pair<ViewReceiver, ViewFlow>> flows_; // in the order of discovery
    std::map<ViewReceiver, std::size_t> positions_;
    std::optional<std::vector<Expr const*>> values_; // all functions that are used as values
};

bool only_reads_operands(Intrinsic intrinsic)
{
    using enum Intrinsic;
    constexpr Intrinsic reading[]{print,   println,    eprint,      eprintln, Intrinsic::log,
                                  assert_, mask,       open_error,  min,      max,
                                  to_text, error_name, format_text, hash,     await_task};
    return std::ranges::count(reading, intrinsic) != 0;
}

/// Makes one pass over a body, and adds what it finds to a flow.
class ViewTracer final : public Visitor {
public:
    /// `view` is null if the view arrives in a parameter, which is then a holder in `flow`.
    ViewTracer(ViewSummaries& summaries, ViewlessTypes const& viewless, Expr const* view,
               ViewFlow& flow)
        : summaries_(summaries), viewless_(viewless), view_(view), flow_(flow)
    {}

    /// Returns whether the flow has grown.
    bool run(Expr* body, std::span<Local* const> parameters)
    {
        ViewFlow const before = flow_;
        own_.insert(parameters.begin(), parameters.end());
        visit(body);
        if (carries(body)) {
            Expr const* const last =
                body->kind == ExprKind::block ? as<Block>(*body).value : nullptr;
            note_return((last ? last : body)->span);
        }
        return flow_ != before;
    }

    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        bool const outer = std::exchange(operand_carries_, false);
        std::size_t const seen_before = carriers_seen_;
        bool const is_closure = slot->kind == ExprKind::closure;
        if (slot->kind == ExprKind::nursery) {
            nurseries_.insert(as<NurseryBlock>(*slot).nursery);
        }
        closure_depth_ += is_closure ? 1 : 0;
        for_each_child(*slot, *this);
        closure_depth_ -= is_closure ? 1 : 0;
        bool const captures_view = is_closure && carriers_seen_ != seen_before;
        bool const is_holder = slot->kind == ExprKind::local &&
                               flow_.holders.contains(as<LocalRef>(*slot).local) &&
                               can_hold(slot->type);
        bool is_carrier = slot == view_ || captures_view || is_holder;
        if (!is_carrier && operand_carries_) {
            bool const is_in_result = apply(*slot);
            is_carrier = is_in_result && can_hold(slot->type);
        }
        if (is_carrier) {
            ++carriers_seen_;
            flow_.carriers.insert(slot);
            flow_.is_stored =
                flow_.is_stored || (slot->kind != ExprKind::local && !viewed_by(*slot));
        }
        operand_carries_ = outer || is_carrier;
    }

    void visit(Stmt*& slot) override
    {
        bool const outer = std::exchange(operand_carries_, false);
        for_each_child(*slot, *this);
        if (slot->kind == StmtKind::assign && carries(as<Assign>(*slot).value)) {
            store(*as<Assign>(*slot).target, slot->span);
        } else if (slot->kind == StmtKind::let && as<Let>(*slot).global && operand_carries_) {
            note_escape(slot->span);
        }
        operand_carries_ = outer;
    }

    void bind(Local& local) override
    {
        if (!local.reference) {
            own_.insert(&local);
        }
        if (operand_carries_ && can_hold(local.type)) {
            flow_.holders.insert(&local);
            flow_.is_stored = flow_.is_stored || !local.view_of;
        }
    }

private:
    bool carries(Expr const* value) const { return flow_.carriers.contains(value); }

    bool can_hold(TypeRef type) const
    {
        return any_part(type, [this](TypeRef part) {
            return part->kind == TypeKind::slice || part->kind == TypeKind::function ||
                   part->kind == TypeKind::dyn || is_iterator(part) ||
                   (part->kind == TypeKind::parameter && !viewless_.contains(part));
        });
    }

    void find_viewless(TypeRef declared, TypeRef given, ViewlessTypes& found) const
    {
        if (!can_hold(given)) {
            add_viewless(declared, found);
        } else if (declared->kind == given->kind &&
                   declared->arguments.size() == given->arguments.size()) {
            for (std::size_t at = 0; at < declared->arguments.size(); ++at) {
                find_viewless(declared->arguments[at], given->arguments[at], found);
            }
        }
    }

    /// A closure that returns the view is itself a carrier, and so is every call of that closure.
    void note_return(Span where)
    {
        if (closure_depth_ == 0) {
            flow_.returned_at = flow_.returned_at.value_or(where);
            flow_.is_stored = true;
        }
    }

    void note_escape(Span where) { flow_.escapes_at = flow_.escapes_at.value_or(where); }

    void store(Expr const& place, Span where)
    {
        flow_.is_stored = true;
        std::optional<Path> const path = path_of(place);
        if (path && own_.contains(path->local) && !path->has(PathStep::Kind::view)) {
            flow_.holders.insert(path->local);
        } else {
            note_escape(where);
        }
    }

    ViewFlow const& enter(ViewReceiver const& receiver)
    {
        ViewFlow const& inside = summaries_.of(receiver);
        flow_.is_stored = flow_.is_stored || inside.is_stored;
        if (inside.escapes_at) {
            note_escape(*inside.escapes_at);
        }
        return inside;
    }

    void pass_to_callback(Expr const& callback)
    {
        auto const types = callback.type->arguments;
        for (std::size_t at = 0; at + 1 < types.size(); ++at) {
            if (!can_hold(types[at])) {
                continue;
            }
            for (Function const* const candidate : summaries_.candidates_for(callback)) {
                for (Function const* const function :
                     bodies_behind(summaries_.program, *candidate)) {
                    if (function->body && at < function->parameters.size()) {
                        enter({function, function->parameters[at], {}});
                    }
                }
            }
        }
    }

    // The `apply` functions record what an operation does with the view. They return whether the
    // operation's result may hold the view.
    bool apply(Expr const& operation)
    {
        switch (operation.kind) {
        case ExprKind::call:
            return apply_call(operation, *as<Call>(operation).function);
        case ExprKind::call_value: {
            Expr const* const callee = as<CallValue>(operation).callee;
            bool is_in_result = carries(callee);
            flow_.is_stored = true;
            for (Function const* const candidate : summaries_.candidates_for(*callee)) {
                is_in_result = apply_call(operation, *candidate) || is_in_result;
            }
            return is_in_result;
        }
        case ExprKind::return_:
            note_return(operation.span);
            return false;
        case ExprKind::propagate:
            if (auto const& made = as<Propagate>(operation);
                !made.option && can_hold(made.operand->type->arguments.back())) {
                note_return(operation.span);
            }
            return true;
        case ExprKind::spawn_task: {
            // A task ends with its nursery. A variable that only refers to a nursery is not its
            // scope.
            Expr const* const nursery = as<SpawnTask>(operation).nursery;
            if (nursery && nursery->kind == ExprKind::local &&
                nurseries_.contains(as<LocalRef>(*nursery).local)) {
                store(*nursery, operation.span);
            } else {
                note_escape(operation.span);
            }
            return true;
        }
        case ExprKind::construct_case:
            // An error converts to `Error`, whose type does not show what it holds.
            if (Variants const* const type = operation.type->variants;
                type && type->kind == VariantsKind::error) {
                note_escape(operation.span);
            }
            return true;
        case ExprKind::select:
            for (SelectCase const& one : as<Select>(operation).cases) {
                if (carries(one.value)) {
                    note_escape(one.span);
                }
            }
            return true;
        case ExprKind::intrinsic:
            if (!only_reads_operands(as<IntrinsicCall>(operation).intrinsic)) {
                note_escape(operation.span);
            }
            return true;
        default:
            return true;
        }
    }

    bool apply_call(Expr const& call, Function const& callee)
    {
        flow_.is_stored |= may_run_unseen_code(summaries_.program, effects_of_entering(callee));
        bool is_in_result = false;
        for (Function const* const function : bodies_behind(summaries_.program, callee)) {
            is_in_result =
                (function->body ? apply_body(call, *function) : apply_library(call, *function)) ||
                is_in_result;
        }
        return is_in_result;
    }

    bool apply_body(Expr const& call, Function const& callee)
    {
        auto const arguments = arguments_of(call);
        std::size_t const count = std::min(arguments.size(), callee.parameters.size());
        ViewlessTypes viewless;
        for (std::size_t at = 0; at < count; ++at) {
            find_viewless(callee.parameters[at]->type, arguments[at]->type, viewless);
        }
        bool is_in_result = false;
        for (std::size_t at = 0; at < count; ++at) {
            if (!carries(arguments[at])) {
                continue;
            }
            ViewFlow const& inside = enter({&callee, callee.parameters[at], viewless});
            is_in_result = is_in_result || inside.returned_at;
            for (std::size_t other = 0; other < count; ++other) {
                Local const* const output = callee.parameters[other];
                if (other == at || !inside.holders.contains(output)) {
                    continue;
                }
                // A trait object may belong to any variable, and a type parameter may stand for
                // one.
                if (TypeKind const kind = arguments[other]->type->kind;
                    output->self && (kind == TypeKind::dyn || kind == TypeKind::parameter)) {
                    note_escape(call.span);
                } else if (output->self || output->reference) {
                    store(*arguments[other], call.span);
                }
            }
        }
        return is_in_result;
    }

    /// A function without a body may put an argument into its result, into what it changes, or into
    /// a call of a callback.
    bool apply_library(Expr const& call, Function const& callee)
    {
        auto const arguments = arguments_of(call);
        bool const has_receiver = callee.owner && !callee.is_static && !arguments.empty();
        bool is_given = false;
        for (Expr const* const argument : arguments) {
            bool const is_receiver = has_receiver && argument == arguments[0];
            // The methods of a view use only its elements.
            TypeRef const used = is_receiver && argument->type->kind == TypeKind::slice
                                     ? argument->type->arguments[0]
                                     : argument->type;
            if (!carries(argument) || !can_hold(used)) {
                continue;
            }
            is_given = true;
            // A channel or a server keeps what it is given. An iterator is followed like a value.
            bool const is_kept = has_receiver
                                     ? !is_receiver && is_handle(arguments[0]->type) &&
                                           !is_iterator(arguments[0]->type)
                                     : used->kind == TypeKind::function && !is_iterator(call.type);
            if (is_kept) {
                note_escape(call.span);
            }
            for (Expr const* const changed : changed_arguments(call)) {
                if (changed != argument && can_hold(changed->type)) {
                    store(*changed, call.span);
                }
            }
        }
        for (Expr const* const argument : arguments) {
            if (is_given && argument->type->kind == TypeKind::function) {
                pass_to_callback(*argument);
            }
        }
        return is_given;
    }

    ViewSummaries& summaries_;
    ViewlessTypes const& viewless_;
    Expr const* view_;
    ViewFlow& flow_;
    std::set<Local const*> own_;       // the variables that end with the body, and its parameters
    std::set<Local const*> nurseries_; // of the body's own `nursery` blocks
    bool operand_carries_ = false; // an operand of the current node, visited so far, is a carrier
    std::size_t carriers_seen_ = 0;
    int closure_depth_ = 0;
};

bool ViewSummaries::refine()
{
    bool has_grown = false;
    for (std::size_t at = 0; at < flows_.size(); ++at) { // Tracing adds entries.
        auto& [receiver, flow] = flows_[at];
        ViewTracer tracer{*this, receiver.viewless, nullptr, flow};
        has_grown = tracer.run(receiver.function->body, receiver.function->parameters) || has_grown;
    }
    return has_grown;
}

} // namespace

std::vector<Function const*> bodies_behind(Program const& program, Function const& function)
{
    if (!is_trait_method(function)) {
        return {&function};
    }
    std::vector<Function const*> bodies;
    if (function.body || !function.module) {
        bodies.push_back(&function);
    }
    for (Impl const& impl : program.impls) {
        for (Function const* const own : impl.methods) {
            if (impl.trait && impl.trait->self == function.owner && own &&
                own->name == function.name) {
                bodies.push_back(own);
            }
        }
    }
    return bodies;
}

ViewFlow trace_view(Program& program, Expr& body, Expr const& view)
{
    ViewlessTypes viewless;
    add_viewless(view.type, viewless);
    ViewSummaries summaries{program};
    ViewFlow flow;
    while (ViewTracer{summaries, viewless, &view, flow}.run(&body, {}) || summaries.refine()) {
    }
    return flow;
}

// -- stored views
// Keeps views from writing into memory that another value or thread shares (decision 102).
//
// A list knows its own views, and a copy of a viewed list shares nothing. A collection around that
// list does not know them, and neither does the commit of a grain. A view of such a list must
// therefore end with the function that makes it, and the collection must not be shared meanwhile.

namespace {

/// A statement of a block, or the block's value if `index` is the number of its statements.
struct BlockPosition {
    Block* block = nullptr;
    std::size_t index = 0;

    Stmt* statement() const
    {
        return index < block->statements.size() ? block->statements[index] : nullptr;
    }
};

/// An expression that makes a view of a list which is a place.
struct ViewSite {
    Expr* view = nullptr;
    Expr* list = nullptr;
    Path path;                         // of the list
    Expr const* parent = nullptr;      // the innermost expression around the view
    std::vector<BlockPosition> around; // the outermost block first

    /// Returns the variable of the `let` whose whole value is the view, or null.
    Local* bound_local() const
    {
        Stmt* const statement = around.empty() ? nullptr : around.back().statement();
        bool const is_bound =
            statement && statement->kind == StmtKind::let && as<Let>(*statement).value == view;
        return is_bound ? as<Let>(*statement).local : nullptr;
    }
};

/// Finds the views and the variables of one body, without those of its closures.
class ViewSiteFinder final : public Visitor {
public:
    struct Binding {
        Block const* block = nullptr; // null if no block is around the binding
        bool is_let = false;          // the variable lasts until the end of the block
    };

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        Expr const* const list = slot->type->kind == TypeKind::slice ? viewed_by(*slot) : nullptr;
        if (list && list->type->kind == TypeKind::structure && path_of(*list)) {
            sites.push_back({slot, const_cast<Expr*>(list), *path_of(*list), parent_, around_});
        }
        Expr const* const outer = std::exchange(parent_, slot);
        if (slot->kind == ExprKind::block) {
            visit_block(as<Block>(*slot));
        } else {
            for_each_child(*slot, *this);
        }
        parent_ = outer;
    }
    void visit_function(Function&) override {}
    void bind(Local& local) override
    {
        Block const* const block = around_.empty() ? nullptr : around_.back().block;
        Stmt const* const statement =
            block && block == parent_ ? around_.back().statement() : nullptr;
        bindings[&local] = {block, statement && (statement->kind == StmtKind::let ||
                                                 statement->kind == StmtKind::defer)};
    }

    std::vector<ViewSite> sites;
    std::unordered_map<Local const*, Binding> bindings;

private:
    void visit_block(Block& block)
    {
        around_.push_back({&block, 0});
        for (Stmt*& statement : block.statements) {
            visit(statement);
            ++around_.back().index;
        }
        if (block.value) {
            visit(block.value);
        }
        around_.pop_back();
    }

    std::vector<BlockPosition> around_;
    Expr const* parent_ = nullptr;
};

/// The code that may run while a view exists.
struct ViewExtent {
    std::vector<Stmt*> statements;
    Expr* value = nullptr;

    Accesses accesses() const
    {
        Accesses all = value ? accesses_of(*value) : Accesses{};
        for (Stmt* const statement : statements) {
            all.add(accesses_of(*statement));
        }
        return all;
    }
};

ViewExtent rest_of_block(BlockPosition from)
{
    ViewExtent rest{{}, from.block->value};
    for (std::size_t at = 0; at < from.block->statements.size(); ++at) {
        if (Stmt* const statement = from.block->statements[at];
            at >= from.index || statement->kind == StmtKind::defer) {
            rest.statements.push_back(statement);
        }
    }
    return rest;
}

/// Searches for a library method, such as `pop`, that moves a list out of its collection. Unlike a
/// copy, such a list keeps its views.
class ListRemovalSearch final : public Visitor {
public:
    ListRemovalSearch(Program& program, TypeRef list) : program_(program), list_(list) {}

    bool finds_in(ViewExtent extent, Accesses const& accesses)
    {
        if (accesses.calls_values || accesses.waits) {
            for_each_root(program_, *this);
        }
        for (Stmt*& statement : extent.statements) {
            visit(statement);
        }
        if (extent.value) {
            visit(extent.value);
        }
        while (!open_.empty()) {
            Expr* body = open_.back();
            open_.pop_back();
            visit(body);
        }
        return is_found_;
    }

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (Function const* const named = called_or_named_function(*slot)) {
            is_found_ = is_found_ || (named->kind == FunctionKind::builtin && named->mutates_self &&
                                      may_contain(slot->type, list_));
            for (Function const* const function : bodies_behind(program_, *named)) {
                if (function->body && seen_.insert(function).second) {
                    open_.push_back(function->body);
                }
            }
        }
        for_each_child(*slot, *this);
    }

private:
    Program& program_;
    TypeRef list_;
    std::set<Function const*> seen_;
    std::vector<Expr*> open_;
    bool is_found_ = false;
};

/// Checks the views that one function, closure or handler makes.
class StoredViewCheck {
public:
    StoredViewCheck(Program& program, Expr* body, bool is_in_grain, Diagnostics& diagnostics)
        : program_(program), body_(body), is_in_grain_(is_in_grain), diagnostics_(diagnostics)
    {}

    void run()
    {
        found_.visit(body_);
        std::erase_if(found_.sites, [this](ViewSite const& site) { return stands_alone(site); });
        for (ViewSite const& site : found_.sites) {
            check(site);
        }
    }

private:
    /// The parts of a diagnostic about something that happens while a view exists.
    struct Hazard {
        std::string_view event;
        std::string_view reason;
    };

    bool may_be_in_grain(Path const& path) const
    {
        if (path.local && (path.local->reference || path.local->self)) {
            return std::ranges::any_of(program_.actors, &Actor::grain);
        }
        return is_in_grain_ && path.local && path.local->kind == LocalKind::state;
    }

    /// Returns false for an unchanged parameter, capture or name in a pattern. Janus treats these
    /// as copies, whereas their C++ may refer to the original.
    bool has_own_storage(ViewSite const& site) const
    {
        auto const binding = found_.bindings.find(site.path.local);
        return is_changeable(*site.list) ||
               (binding != found_.bindings.end() && binding->second.is_let);
    }

    /// Returns whether the list is certainly in no collection and in no grain.
    bool stands_alone(ViewSite const& site) const
    {
        Local const* const local = site.path.local;
        bool const is_borrowed = local && (local->reference || local->self);
        return site.path.is_fixed() && has_own_storage(site) && !is_borrowed &&
               !may_be_in_grain(site.path);
    }

    /// Returns the code that may run while the view exists. The view lasts as long as its outermost
    /// holder: to the end of the block for a `let`, and otherwise to the end of the statement. If
    /// no block is around a holder, the extent is the whole body.
    ViewExtent extent_of(ViewSite const& site, ViewFlow const& flow) const
    {
        // Has an entry for each block that declares a holder.
        std::unordered_map<Block const*, bool> lasts_to_end;
        for (Local const* const holder : flow.holders) {
            if (auto const binding = found_.bindings.find(holder);
                binding != found_.bindings.end()) {
                lasts_to_end[binding->second.block] |= binding->second.is_let;
            }
        }
        // A temporary lasts until the end of the innermost statement.
        auto const innermost =
            std::find_if(site.around.rbegin(), site.around.rend(),
                         [](BlockPosition at) { return at.statement() != nullptr; });
        for (BlockPosition const& position : site.around) {
            if (lasts_to_end.contains(nullptr) ||
                (innermost == site.around.rend() && position.block != body_)) {
                break;
            }
            if (innermost == site.around.rend() || &position == &*innermost ||
                lasts_to_end.contains(position.block)) {
                return lasts_to_end[position.block] || !position.statement()
                           ? rest_of_block(position)
                           : ViewExtent{{position.statement()}};
            }
        }
        return {{}, body_};
    }

    void check(ViewSite const& site)
    {
        ViewFlow const flow = trace_view(program_, *body_, *site.view);
        bool const escapes = flow.escapes_at || flow.returned_at;
        bool const ends_with_call =
            site.parent && std::ranges::count(arguments_of(*site.parent), site.view) != 0 &&
            flow.holders.empty() && !flow.carriers.contains(site.parent);
        if (is_changeable(*site.list)) {
            if (escapes) {
                report_escape(site, flow);
            } else if (!ends_with_call) { // The loan of an argument protects it during the call.
                check_extent(site, flow);
            }
        } else if (escapes || (flow.is_stored && !has_own_storage(site))) {
            site.list->is_viewed_as_copy = true;
        } else if (flow.is_stored) {
            check_extent(site, flow);
        }
    }

    void check_extent(ViewSite const& site, ViewFlow const& flow)
    {
        ViewExtent const extent = extent_of(site, flow);
        Accesses const accesses = extent.accesses();
        Disturbance const possible = disturbance(program_, accesses, site.path);
        Disturbance const seen = visible_disturbance(accesses, site.path);
        bool const is_removed =
            possible.moves &&
            ListRemovalSearch{program_, site.list->type}.finds_in(extent, accesses);
        // A grain commits before it waits, and then looks only at the elements that it sees
        // changing.
        bool const is_committed =
            accesses.waits && site.path.has(PathStep::Kind::shared) && may_be_in_grain(site.path);
        if (!possible.shares && !is_removed && !is_committed) {
            return;
        }
        // A `let` can pin the lists on the path until its block ends. A pinned list that is changed
        // moves to new storage, which the view would not follow.
        Local* const bound = site.bound_local();
        if (bound && is_pinnable(site.path) &&
            extent.statements == rest_of_block(site.around.back()).statements &&
            !(seen.moves && (seen.shares || is_removed))) {
            bound->is_disturbed = true;
        } else if (!may_change(program_, accesses, *site.list)) {
            site.list->is_viewed_as_copy = true; // Nothing can tell the difference.
        } else {
            auto const [event, reason] =
                seen.shares       ? Hazard{"is copied and changed", "the copy would see"}
                : is_committed    ? Hazard{"may be committed", "the next commit would miss"}
                : possible.shares ? Hazard{"may be copied", "the copy would see"}
                                  : Hazard{"may lose elements", "a removed element would see"};
            diagnostics_.add(
                diagnostic(Code::S3011, site.view->span,
                           "`{}` {} while {} refers to an element of it", site.path.variable_name(),
                           event, bound ? fmt::format("`{}`", bound->name) : "a stored value")
                    .note(fmt::format("{} what is written through the slice", reason))
                    .suggest(
                        "borrow the element with `&mut`, or put the slice into an inner block"));
        }
    }

    void report_escape(ViewSite const& site, ViewFlow const& flow)
    {
        bool const is_element = !site.path.is_fixed();
        std::string_view const reason =
            is_element ? "copies of the collection would see what is written through the slice"
            : site.path.local->kind == LocalKind::state
                ? "the grain would not store what is written through the slice later"
                : "the borrowed list may be part of a collection or a grain, which would not "
                  "notice later writes through the slice";
        auto problem = diagnostic(
            Code::S3011, site.view->span, "this slice {} `{}` may outlive the code that makes it",
            is_element ? "into an element of" : "of", site.path.variable_name());
        if (Span const where = flow.escapes_at ? *flow.escapes_at : *flow.returned_at;
            where != site.view->span) {
            problem.at(where,
                       flow.escapes_at ? "the slice is kept here" : "the slice is returned here");
        }
        diagnostics_.add(
            std::move(problem)
                .note(std::string(reason))
                .suggest(
                    "keep a list, `[T]`, or take a slice of a copy that you make with `.copy()`"));
    }

    Program& program_;
    Expr* body_;
    bool is_in_grain_;
    Diagnostics& diagnostics_;
    ViewSiteFinder found_;
};

/// Finds the bodies that make a view. Most bodies make none, and need no further work.
class BodiesWithViews final : public Visitor {
public:
    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        Expr* const outer = std::exchange(body_, body_ ? body_ : slot);
        if (viewed_by(*slot) && std::ranges::count(found, body_) == 0) {
            found.push_back(body_);
        }
        if (slot->kind == ExprKind::closure) {
            body_ = nullptr;
        }
        for_each_child(*slot, *this);
        body_ = outer;
    }

    std::vector<Expr*> found;

private:
    Expr* body_ = nullptr;
};

} // namespace

void check_stored_views(Program& program, Owner owner, Diagnostics& diagnostics)
{
    Actor const* const actor = enclosing_actor(owner);
    BodiesWithViews bodies;
    for_each_root(owner, bodies);
    for (Expr* const body : bodies.found) {
        StoredViewCheck{program, body, actor && actor->grain, diagnostics}.run();
    }
}

} // namespace janus::semantics

#include "semantics/analyse/aliasing/stored_views.hpp"

#include "semantics/analyse/aliasing/overlap.hpp"
#include "semantics/analyse/aliasing/view_flow.hpp"
#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/sendable.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/program/walk.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>
#include <utility>

namespace janus::semantics {

using diagnostics::Code;
using diagnostics::Diagnostic;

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

    std::string_view variable() const
    {
        return path.local ? path.local->name : path.global ? path.global->name : "a list";
    }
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
        if (Function const* const named =
                slot->kind == ExprKind::call ? as<Call>(*slot).function : named_function(*slot)) {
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
    StoredViewCheck(Program& program, Expr* body, bool is_in_grain,
                    diagnostics::Diagnostics& diagnostics)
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

    bool may_be_in_grain(Path const& path) const;
    bool has_own_storage(ViewSite const& site) const;
    bool stands_alone(ViewSite const& site) const;
    ViewExtent extent_of(ViewSite const& site, ViewFlow const& flow) const;
    void check(ViewSite const& site);
    void check_extent(ViewSite const& site, ViewFlow const& flow);
    void report_escape(ViewSite const& site, ViewFlow const& flow);

    Program& program_;
    Expr* body_;
    bool is_in_grain_;
    diagnostics::Diagnostics& diagnostics_;
    ViewSiteFinder found_;
};

bool StoredViewCheck::may_be_in_grain(Path const& path) const
{
    if (path.local && (path.local->reference || path.local->self)) {
        return std::ranges::any_of(program_.actors, &Actor::grain);
    }
    return is_in_grain_ && path.local && path.local->kind == LocalKind::state;
}

/// Returns false for an unchanged parameter, capture or name in a pattern. Janus treats these as
/// copies, whereas their C++ may refer to the original.
bool StoredViewCheck::has_own_storage(ViewSite const& site) const
{
    auto const binding = found_.bindings.find(site.path.local);
    return is_changeable(*site.list) ||
           (binding != found_.bindings.end() && binding->second.is_let);
}

/// Returns whether the list is certainly in no collection and in no grain.
bool StoredViewCheck::stands_alone(ViewSite const& site) const
{
    Local const* const local = site.path.local;
    bool const is_borrowed = local && (local->reference || local->self);
    return site.path.is_fixed() && has_own_storage(site) && !is_borrowed &&
           !may_be_in_grain(site.path);
}

ViewExtent StoredViewCheck::extent_of(ViewSite const& site, ViewFlow const& flow) const
{
    std::unordered_map<Block const*, bool> lasts_to_end; // for each block that declares a holder
    for (Local const* const holder : flow.holders) {
        if (auto const binding = found_.bindings.find(holder); binding != found_.bindings.end()) {
            lasts_to_end[binding->second.block] |= binding->second.is_let;
        }
    }
    // A temporary lasts until the end of the innermost statement.
    auto const innermost = std::find_if(site.around.rbegin(), site.around.rend(),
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

void StoredViewCheck::check(ViewSite const& site)
{
    ViewFlow const flow = trace_view(program_, *body_, *site.view);
    bool const escapes = flow.escapes_at || flow.returned_at;
    bool const ends_with_call = site.parent &&
                                std::ranges::count(arguments_of(*site.parent), site.view) != 0 &&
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

void StoredViewCheck::check_extent(ViewSite const& site, ViewFlow const& flow)
{
    ViewExtent const extent = extent_of(site, flow);
    Accesses const accesses = extent.accesses();
    Disturbance const possible = disturbance(program_, accesses, site.path);
    Disturbance const seen = visible_disturbance(accesses, site.path);
    bool const is_removed =
        possible.moves && ListRemovalSearch{program_, site.list->type}.finds_in(extent, accesses);
    // A grain commits before it waits, and then looks only at the elements that it sees changing.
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
            Diagnostic{Code::S3011, site.view->span,
                       fmt::format("`{}` {} while {} refers to an element of it", site.variable(),
                                   event,
                                   bound ? fmt::format("`{}`", bound->name) : "a stored value")}
                .note(fmt::format("{} what is written through the slice", reason))
                .suggest("borrow the element with `&mut`, or put the slice into an inner block"));
    }
}

void StoredViewCheck::report_escape(ViewSite const& site, ViewFlow const& flow)
{
    bool const is_element = !site.path.is_fixed();
    std::string_view const reason =
        is_element ? "copies of the collection would see what is written through the slice"
        : site.path.local->kind == LocalKind::state
            ? "the grain would not store what is written through the slice later"
            : "the borrowed list may be part of a collection or a grain, which would not notice "
              "later writes through the slice";
    Diagnostic problem{Code::S3011, site.view->span,
                       fmt::format("this slice {} `{}` may outlive the code that makes it",
                                   is_element ? "into an element of" : "of", site.variable())};
    if (Span const where = flow.escapes_at ? *flow.escapes_at : *flow.returned_at;
        where != site.view->span) {
        problem.at(where,
                   flow.escapes_at ? "the slice is kept here" : "the slice is returned here");
    }
    diagnostics_.add(
        std::move(problem)
            .note(std::string(reason))
            .suggest("keep a list, `[T]`, or take a slice of a copy that you make with `.copy()`"));
}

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

void check_stored_views(Program& program, Owner owner, diagnostics::Diagnostics& diagnostics)
{
    Function const* const function = owner_as<Function>(owner);
    Actor const* const actor = function ? function->actor : owner_as<Actor>(owner);
    BodiesWithViews bodies;
    for_each_root(owner, bodies);
    for (Expr* const body : bodies.found) {
        StoredViewCheck{program, body, actor && actor->grain, diagnostics}.run();
    }
}

} // namespace janus::semantics

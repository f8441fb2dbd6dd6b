#include "lowering/readiness.hpp"

#include <unordered_set>
#include <vector>

#include "semantics/program/walk.hpp"

namespace janus::lowering {

using namespace semantics;

namespace {

bool waits_until_end(Expr& node)
{
    return (node.kind == ExprKind::call &&
            as<Call>(node).function->role == LibraryRole::serves_http) ||
           (node.kind == ExprKind::intrinsic &&
            as<IntrinsicCall>(node).intrinsic == Intrinsic::cluster_run);
}

/// Searches a function, and the functions that it calls, for `cluster.run()` or a server.
class WaitSearch final : public Visitor {
public:
    /// Says whether closures, which include tasks, and function values are searched too.
    enum class Closures : bool { skipped, searched };

    explicit WaitSearch(Closures closures) : closures_(closures) {}

    bool finds_wait_in(Function const& function)
    {
        // A work list keeps the stack shallow, however long a chain of calls is.
        for (enter(function); !open_.empty();) {
            Expr* body = open_.back();
            open_.pop_back();
            visit(body);
        }
        return is_found_;
    }

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        is_found_ = is_found_ || waits_until_end(*slot);
        if (slot->kind == ExprKind::call) {
            enter(*as<Call>(*slot).function);
        } else if (slot->kind == ExprKind::function_reference && closures_ == Closures::searched) {
            enter(*as<FunctionRef>(*slot).function);
        }
        if (slot->kind != ExprKind::closure || closures_ == Closures::searched) {
            for_each_child(*slot, *this);
        }
    }

private:
    void enter(Function const& function)
    {
        if (function.body && seen_.insert(&function).second) {
            open_.push_back(function.body);
        }
    }

    Closures const closures_;
    bool is_found_ = false;
    std::vector<Expr*> open_;
    std::unordered_set<Function const*> seen_;
};

struct ReadySearch final : Visitor {
    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        is_found = is_found || (slot->kind == ExprKind::call &&
                                as<Call>(*slot).function->cpp_name == "janus::cluster::ready");
        for_each_child(*slot, *this);
    }

    bool is_found = false;
};

} // namespace

std::string_view readiness_of(Program const& program, Function const& main)
{
    ReadySearch ready;
    for_each_root(const_cast<Program&>(program), ready); // the search replaces no node
    if (ready.is_found) {
        return "declared";
    }
    if (WaitSearch(WaitSearch::Closures::skipped).finds_wait_in(main)) {
        return "when_main_waits";
    }
    return WaitSearch(WaitSearch::Closures::searched).finds_wait_in(main) ? "at_first_server" : "";
}

} // namespace janus::lowering

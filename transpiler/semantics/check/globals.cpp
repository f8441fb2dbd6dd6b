#include "semantics/check/globals.hpp"

#include "semantics/check/body/body_checker.hpp"
#include "semantics/check/script_globals.hpp"
#include "semantics/environment/zero_value.hpp"
#include "semantics/program/walk.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <unordered_map>
#include <unordered_set>

namespace janus::semantics {

void check_value(Environment& environment, GlobalSyntax const& syntax, Global& global)
{
    auto const* let = ast::get_if<ast::Let>(syntax.statement);
    auto const* var = ast::get_if<ast::Var>(syntax.statement);
    ast::Type const* written = let ? let->type : var->type;
    ast::Expr const* value = let ? let->value : var->value;
    TypeContext const context{syntax.scope, {}, nullptr};
    if (written) {
        global.type = TypeReader{environment, context}.read(written);
    }
    if (value) {
        BodyChecker checker{environment, context};
        global.initial = global.type ? checker.check_as(value, global.type) : checker.check(value);
        checker.finish();
        global.type = global.type ? global.type : global.initial->type;
    } else if (!written) {
        environment.report(Code::S2002, global.span,
                           fmt::format("`{}` needs a type or a value", global.name));
        global.type = environment.error_type();
    }
}

void check_global(Environment& environment, Global& global)
{
    GlobalSyntax& syntax = environment.global_syntax.at(&global);
    if (environment.script_values.contains(syntax.statement)) {
        return check_script_global(environment, global);
    }
    if (syntax.checked || syntax.checking) {
        return;
    }
    syntax.checking = true;
    check_value(environment, syntax, global);
    syntax.checking = false;
    syntax.checked = true;
}

namespace {

struct GlobalDependency {
    Global* global = nullptr;
    // False if only a closure or function value reads it, which may happen later.
    bool is_immediate = false;
};

/// Finds the module-level values that an initialiser reads, directly or through calls.
class DependencyFinder final : public Visitor {
public:
    explicit DependencyFinder(Builtins const& builtins) : builtins_(builtins) {}

    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::global) {
            found.push_back({as<GlobalRef>(*slot).global, is_immediate_});
        } else if (slot->kind == ExprKind::call) {
            call(*slot);
        } else if (slot->kind == ExprKind::intrinsic && is_immediate_ && needs_system(*slot)) {
            actor_start = slot;
        } else if (slot->kind == ExprKind::function_reference) {
            later([&] { follow(as<FunctionRef>(*slot).function); });
        }
        for_each_child(*slot, *this);
    }

    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::let && !as<Let>(*slot).value && as<Let>(*slot).local) {
            visit_zero(as<Let>(*slot).local->type);
        }
        for_each_child(*slot, *this);
    }

    void visit_zero(TypeRef type)
    {
        for (Expr* value : defaults_in_zero(type)) {
            if (seen_defaults_.insert(value).second) {
                visit(value);
            }
        }
    }

    void visit_function(Function& closure) override
    {
        later([&] { Visitor::visit_function(closure); });
    }

    std::vector<GlobalDependency> found;
    Expr const* actor_start = nullptr;    // an expression that starts an actor before `main`
    Expr const* reply_creation = nullptr; // an expression that creates a `Reply` before `main`

private:
    void call(Expr const& expression)
    {
        Function* const function = as<Call>(expression).function;
        bool const reply = function && function->name == "new" && function->owner &&
                           function->owner->structure == builtins_.reply;
        if (reply && is_immediate_) {
            reply_creation = &expression;
        }
        follow(function);
    }

    static bool needs_system(Expr const& expression)
    {
        Intrinsic const which = as<IntrinsicCall>(expression).intrinsic;
        return which == Intrinsic::spawn_actor || which == Intrinsic::grain_reference ||
               which == Intrinsic::activate_grain;
    }

    template <class Visit> void later(Visit const& visit)
    {
        bool const before = std::exchange(is_immediate_, false);
        visit();
        is_immediate_ = before;
    }

    void follow(Function* function)
    {
        if (function && function->body && seen_.insert(function).second) {
            visit(function->body);
        }
    }

    Builtins const& builtins_;
    bool is_immediate_ = true;
    std::unordered_set<Function const*> seen_;
    std::unordered_set<Expr const*> seen_defaults_;
};

class GlobalOrder {
public:
    explicit GlobalOrder(Environment& environment) : environment_(environment) {}

    void make(Global& global, bool is_immediate)
    {
        if (positions_.contains(&global)) {
            return;
        }
        auto const same = [&](GlobalDependency const& dependency) {
            return dependency.global == &global;
        };
        auto const before = std::find_if(path_.begin(), path_.end(), same);
        if (before != path_.end()) {
            bool const certain =
                std::all_of(before + 1, path_.end(), [](GlobalDependency const& dependency) {
                    return dependency.is_immediate;
                });
            if (is_immediate && certain) {
                report({before, path_.end()});
            }
            return;
        }
        path_.push_back({&global, is_immediate});
        DependencyFinder finder(environment_.builtins);
        if (global.initial) {
            finder.visit(global.initial);
        } else if (global.type) { // a variable that only the script's statements use has no type
            finder.visit_zero(global.type);
        }
        for (GlobalDependency const& dependency : finder.found) {
            make(*dependency.global, dependency.is_immediate);
        }
        if (finder.actor_start) {
            environment_.report(
                Diagnostic{Code::P0010, finder.actor_start->span,
                           "an actor cannot be started before `main` runs"}
                    .at(global.span, "this value is initialised before `main`")
                    .suggest(
                        "start the actor in `main`, then pass it as an argument or `register` it"));
        }
        if (finder.reply_creation) {
            environment_.report(Diagnostic{Code::P0010, finder.reply_creation->span,
                                           "a `Reply` cannot be created before `main` runs"}
                                    .at(global.span, "this value is initialised before `main`")
                                    .suggest("create it in the function that waits for the reply"));
        }
        path_.pop_back();
        positions_.emplace(&global, positions_.size());
    }

    void sort(Module& module) const
    {
        std::vector<Global*> sorted;
        for (Declaration const& declaration : module.declarations) {
            if (declaration.global) {
                sorted.push_back(declaration.global);
            }
        }
        std::sort(sorted.begin(), sorted.end(), [&](Global const* left, Global const* right) {
            return positions_.at(left) < positions_.at(right);
        });
        auto next = sorted.begin();
        for (Declaration& declaration : module.declarations) {
            if (declaration.global) {
                declaration.global = *next++;
            }
        }
    }

private:
    void report(std::vector<GlobalDependency> const& cycle)
    {
        Global const& first = *cycle.front().global;
        if (!reported_.insert(&first).second) {
            return;
        }
        Diagnostic problem{Code::S2002, first.span,
                           fmt::format("the value of `{}` depends on itself", first.name)};
        for (auto dependency = cycle.begin() + 1; dependency != cycle.end(); ++dependency) {
            problem.at(dependency->global->span, "the cycle passes through this value");
        }
        environment_.report(std::move(problem));
    }

    Environment& environment_;
    std::vector<GlobalDependency> path_;
    std::unordered_map<Global const*, std::size_t> positions_;
    std::unordered_set<Global const*> reported_;
};

} // namespace

void order_globals(Environment& environment)
{
    GlobalOrder order{environment};
    for (Global& global : environment.program.globals) {
        order.make(global, true);
    }
    for (Module& module : environment.program.module_storage) {
        order.sort(module);
    }
}

} // namespace janus::semantics

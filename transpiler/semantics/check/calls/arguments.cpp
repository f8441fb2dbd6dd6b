#include "semantics/check/calls/function_calls.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/calls/argument_names.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/walk.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace janus::semantics {

void record_callee(Environment& environment, Function const& function,
                   CallArguments const& arguments)
{
    CallSite* const site = record_call(environment, arguments.span, arguments.written);
    if (!site) {
        return;
    }
    site->callee = &function;
    site->has_receiver = arguments.receiver && site->arguments.size() == arguments.written.size();
    // A property is called without parentheses, so the call ends with its name.
    record_name(environment,
                site->name.empty() ? name_at_end(site->span, function.name) : site->name,
                &function);
    for (ast::Argument const& argument : arguments.written) {
        auto const named = std::ranges::find(function.parameters, argument.name.text, &Local::name);
        if (argument.name && named != function.parameters.end()) {
            record_name(environment, argument.name.span, *named);
        }
    }
}

bool FunctionCalls::place_arguments(Function const& function, CallArguments const& arguments,
                                    std::vector<ast::Argument const*>& placed)
{
    FunctionSyntax const& syntax = environment_.function_syntax[&function];
    std::size_t const skip = arguments.receiver ? 1 : 0;
    placed.assign(function.parameters.size(), nullptr);
    std::size_t next = skip;
    bool has_named = false;
    for (ast::Argument const& argument : arguments.written) {
        std::size_t at = next;
        if (argument.name) {
            at = skip;
            while (at < function.parameters.size() &&
                   function.parameters[at]->name != argument.name.text) {
                ++at;
            }
            has_named = true;
        } else if (has_named && !is_trailing_closure(argument, arguments.written)) {
            return false;
        } else {
            while (at < placed.size() && placed[at]) {
                ++at;
            }
            next = at + 1;
        }
        bool const given = at < placed.size() && !placed[at] && argument.value;
        if (!given || function.parameters[at] == function.context) {
            return false;
        }
        placed[at] = &argument;
    }
    for (std::size_t at = skip; at < placed.size(); ++at) {
        bool const filled = placed[at] || function.parameters[at] == function.context;
        if (!filled && !(syntax.syntax && syntax.syntax->parameters[at].value)) {
            return false;
        }
    }
    return true;
}

/// Reports why the arguments do not match the parameters.
Expr* FunctionCalls::report_bad_arguments(Function const& function, CallArguments const& arguments)
{
    std::string const name = quoted(function.name);
    std::size_t const skip = arguments.receiver ? 1 : 0;
    Names names;
    for (std::size_t at = skip; at < function.parameters.size(); ++at) {
        if (function.parameters[at] != function.context) {
            names.push_back(function.parameters[at]->name);
        }
    }
    ast::List<ast::Argument> written = arguments.written;
    if (!written.empty() && !written.back().name && is_trailing_closure(written.back(), written)) {
        written = written.first(written.size() - 1);
    }
    if (std::optional<Diagnostic> problem = find_naming_error(name, names, written)) {
        if (function.module) {
            problem->at(function.span, "declared here");
        }
        parts_.methods.check_for_errors_only(arguments);
        return fail(std::move(*problem));
    }
    std::size_t const count = function.parameters.size() - skip - (function.context ? 1 : 0);
    Expr* made = wrong_argument_count(name, count, arguments.written.size(), arguments.span);
    for (ast::Argument const& argument : arguments.written) {
        if (argument.value && argument.value->kind != ast::ExprKind::closure &&
            parts_.lookup.path_symbol(argument.value).kind != SymbolKind::functions) {
            check(argument.value);
        }
    }
    return made;
}

namespace {

/// Returns whether the expression always has the same value, so that evaluating it can be
/// postponed.
bool has_stable_value(Expr const& expression)
{
    switch (expression.kind) {
    case ExprKind::integer:
    case ExprKind::floating:
    case ExprKind::string:
    case ExprKind::boolean:
    case ExprKind::none:
    case ExprKind::unit:
    case ExprKind::function_reference:
    case ExprKind::enum_case:
    case ExprKind::closure:
        return true;
    case ExprKind::list:
        return as<Many>(expression).elements.empty();
    case ExprKind::local: {
        Local const& local = *as<LocalRef>(expression).local;
        return !local.mutable_ && !local.self && local.kind != LocalKind::state;
    }
    default:
        return false;
    }
}

/// Returns whether the argument borrows a `var` as a trait object, or an array `var` as a slice.
/// Evaluating such an argument early would make a copy.
bool borrows_variable(Expr const& argument)
{
    Expr const* const viewed = argument.kind == ExprKind::convert ? viewed_by(argument) : nullptr;
    if (!viewed || !(as<Convert>(argument).shares || viewed->type->kind == TypeKind::array)) {
        return false;
    }
    Local const* const local = changed_local(*viewed);
    return local ? local->mutable_ : variable_of(*viewed).kind == ExprKind::global;
}

/// Finds the parts of a deferred call that are evaluated at once.
struct EarlyOperands {
    void add_call(Expr& call)
    {
        if (call.kind == ExprKind::call) {
            auto const& made = as<Call>(call);
            for (std::size_t at = 0; at < made.arguments.size(); ++at) {
                add(made.arguments[at],
                    (at == 0 && made.function->mutates_self) || borrows(*made.function, at));
            }
        } else if (call.kind == ExprKind::intrinsic) {
            for (Expr*& argument : as<IntrinsicCall>(call).arguments) {
                if (argument && argument->kind == ExprKind::construct_case) {
                    for (Expr*& field : as<ConstructCase>(*argument).fields) {
                        add(field); // the message itself is built later, when its Reply is known
                    }
                } else {
                    add(argument);
                }
            }
        } else if (call.kind == ExprKind::call_value) {
            auto& made = as<CallValue>(call);
            add(made.callee);
            for (std::size_t at = 0; at < made.arguments.size(); ++at) {
                add(made.arguments[at], borrows(resolve(made.callee->type), at));
            }
        } else if (call.kind == ExprKind::option_chain) {
            add_chain(as<OptionChain>(call));
        } else if (call.kind == ExprKind::propagate) {
            add_call(*as<Propagate>(call).operand);
        } else if (call.kind == ExprKind::convert) {
            add_call(*as<Convert>(call).operand);
        }
    }

    /// In `option?.method(x)`, the option is treated like the receiver of the method.
    void add_chain(OptionChain& chain)
    {
        EarlyOperands rest{resolve, contents};
        rest.contents.push_back(chain.local);
        rest.add_call(*chain.body);
        if (!rest.changes_content && !uses_content(chain.operand)) {
            chain.local->stands_for = nullptr;
        }
        add(chain.operand, rest.changes_content && chain.local->stands_for);
        changes_content = changes_content || rest.changes_content;
        slots.insert(slots.end(), rest.slots.begin(), rest.slots.end());
    }

    /// A place that the call changes stays a place, and only its indices are evaluated.
    void add(Expr*& argument, bool is_changed = false)
    {
        if (!argument) {
            return;
        }
        bool const is_late = uses_content(argument);
        if (!is_changed && !is_late && !borrows_variable(*argument)) {
            return slots.push_back(&argument);
        }
        changes_content = changes_content || (is_late && is_changed);
        std::vector<Expr*> parts;
        for (Expr const* part = argument; part && !is_content(*part); part = around(*part)) {
            parts.push_back(const_cast<Expr*>(part));
        }
        std::for_each(parts.rbegin(), parts.rend(), [&](Expr* part) {
            if (part->kind == ExprKind::index) {
                add(as<Index>(*part).index);
            } else if (is_late && !around(*part)) {
                add_call(*part);
            }
        });
    }

    bool is_content(Expr const& node) const
    {
        return node.kind == ExprKind::local &&
               std::ranges::count(contents, as<LocalRef>(node).local) != 0;
    }

    bool uses_content(Expr* whole) const
    {
        struct Search final : Visitor {
            explicit Search(EarlyOperands const& its_owner) : owner(its_owner) {}
            void visit(Expr*& slot) override
            {
                is_found = is_found || owner.is_content(*slot);
                for_each_child(*slot, *this);
            }

            EarlyOperands const& owner;
            bool is_found = false;
        } search(*this);
        if (!contents.empty()) {
            search.visit(whole);
        }
        return search.is_found;
    }

    std::function<TypeRef(TypeRef)> resolve;
    std::vector<Local const*> contents = {}; ///< The contents of the options of enclosing `?.`.
    std::vector<Expr**> slots = {};          ///< In the order of evaluation.
    bool changes_content = false;
};

} // namespace

std::vector<Let*> FunctionCalls::evaluate_arguments(Expr& call)
{
    EarlyOperands early{[this](TypeRef type) { return resolve(type); }};
    early.add_call(call);
    std::vector<Let*> evaluated;
    for (Expr** const slot : early.slots) {
        Expr*& argument = *slot;
        if (resolve(argument->type)->kind == TypeKind::never || has_stable_value(*argument)) {
            continue;
        }
        auto* let = statement_node<Let>(StmtKind::let, argument->span);
        let->local = environment_.make_local("", argument->span, argument->type);
        body_.locals.push_back(let->local);
        let->value = argument;
        argument = local_ref(let->local, argument->span);
        evaluated.push_back(let);
    }
    return evaluated;
}

} // namespace janus::semantics

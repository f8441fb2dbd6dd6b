//! Fuses a chain of list methods, such as `xs.map(f).sum()`, into one loop. A chain is only fused
//! if its functions are pure, because fusing interleaves their calls.

#include <algorithm>

#include "lowering/bodies/parts.hpp"
#include "lowering/values/effects.hpp"

namespace janus::lowering {

using namespace semantics;

namespace {

bool is_pure_function(Program const& program, Expr const& given)
{
    if (given.kind == ExprKind::closure) {
        return is_pure(program, *as<Closure>(given).function);
    }
    return given.kind == ExprKind::function_reference &&
           is_pure(program, *as<FunctionRef>(given).function);
}

/// Returns the C++ name of a library method that does not wait, and otherwise an empty string.
std::string_view method_of(Call const& call)
{
    Function const& function = *call.function;
    if (function.module || !function.owner || function.is_static || function.suspends) {
        return {};
    }
    return function.cpp_name.empty() ? function.name : function.cpp_name;
}

bool is_step(Program const& program, Expr const& node)
{
    std::string_view const name = node.kind == ExprKind::call ? method_of(as<Call>(node)) : "";
    return name == "enumerate" || ((name == "map" || name == "filter") &&
                                   is_pure_function(program, *as<Call>(node).arguments[1]));
}

/// Returns whether the call can end a fused chain. Only calls that consume all elements qualify,
/// because stopping early could skip a panic.
bool is_end(Program const& program, Call const& call)
{
    std::string_view const name = method_of(call);
    if (name == "fold") {
        return effect_of(*call.arguments[1]) == Effect::none &&
               is_scalar(call.arguments[1]->type) && is_pure_function(program, *call.arguments[2]);
    }
    return call.arguments.size() == 1 &&
           (name == "sum" || name == "len" || name == "count" || name == "to_list");
}

/// Returns whether the expression is `iter.from(xs)` or `xs.iter()`.
bool makes_iterator(Expr const& node)
{
    return node.kind == ExprKind::call && (method_of(as<Call>(node)) == "iter" ||
                                           as<Call>(node).function->role == LibraryRole::iterates);
}

} // namespace

std::optional<cpp::Expr> Pipelines::pipeline(Call& last)
{
    if (!is_end(module_.program, last)) {
        return std::nullopt;
    }
    std::vector<Call*> calls{&last};
    while (is_step(module_.program, *calls.back()->arguments[0])) {
        calls.push_back(&as<Call>(*calls.back()->arguments[0]));
    }
    Expr* source = calls.back()->arguments[0];
    if (makes_iterator(*source)) {
        source = as<Call>(*source).arguments[0];
    }
    if (source == last.arguments[0] || !is_indexed(source->type)) {
        return std::nullopt;
    }
    parts_.calls.take_result_variable(); // A wait in `source` must not initialise the variable.
    cpp::Expr made = cpp::call("janus::fused", {value(*source)});
    std::reverse(calls.begin(), calls.end());
    for (Call* call : calls) {
        std::vector<cpp::Expr> arguments;
        for (Expr* argument : call->arguments.subspan(1)) {
            // A step's function with several parameters takes the parts of a tuple.
            bool const spreads = call != &last && argument->type->arguments.size() > 2;
            arguments.push_back(spreads ? cpp::call("janus::Spread", {value(*argument)})
                                        : value(*argument));
        }
        made = cpp::method(std::move(made), std::string(method_of(*call)), std::move(arguments));
    }
    return made;
}

} // namespace janus::lowering

// Closures, and statements that keep them in variables.
#include "writer.hpp"

namespace janus::oracle {

namespace {

/// Returns the roots of the variables in scope that a closure could change or see changing.
Roots reachable_roots(Context const& context)
{
    Roots roots;
    for (Variable const& variable : context.scope) {
        if (variable.access != Access::constant) {
            roots.insert(variable.roots.begin(), variable.roots.end());
        }
    }
    return roots;
}

std::string local_callback(Writer& writer, int depth)
{
    TypePointer const result = writer.any_type();
    TypePointer const type = callback_type(writer, result);
    std::string const code = closure(writer, type, depth);
    std::string const name = writer.fresh("g");
    Roots const roots = reachable_roots(writer.context);
    writer.context.scope.push_back({name, type, Access::callback, roots});
    return fill("let @ = @\n@\n_ = @", {name, code, join(statements(writer, 1, depth), "\n"),
                                        call_of(writer, name, type, depth)});
}

/// Writes closures that outlive the iteration in which they and one of their variables were made.
std::string escaping_closures(Writer& writer, int depth)
{
    TypePointer const type = function_of({}, unit_type());
    std::string const list = writer.fresh("g");
    std::string fill_list;
    {
        Nested const nested(writer);
        std::string const counter = writer.declare("i", integer_type());
        std::string const local =
            variable_declaration(writer, writer.any_type(), Access::writing, 0);
        writer.context.target = Path{writer.context.scope.back()};
        // A stored closure must not keep a reference, so it sees only this variable and constants.
        Roots hidden = reachable_roots(writer.context);
        hidden.erase(writer.context.scope.back().name);
        hide(writer.context, hidden);
        fill_list = fill(
            "for @ in 0..1 @",
            {counter, block({local, fill("@.push(@)", {list, closure(writer, type, depth)})})});
    }
    return fill("var @: [@] := []\n@\nfor action in @ ++ @ do action() end",
                {list, type->name, fill_list, list, list});
}

} // namespace

std::string closure(Writer& writer, TypePointer const& type, int depth, std::string const& opening)
{
    Nested const nested(writer);
    Context& context = writer.context;
    TypePointer const result = type->parts.back();
    context.returns = nullptr;
    context.in_loop = false;
    context.may_wait = false;
    std::erase_if(context.scope, std::not_fn(is_capturable));
    if (context.target && !is_capturable(context.target->variable)) {
        context.target.reset();
    }
    Texts parameters;
    for (std::size_t at = 0; at + 1 < type->parts.size(); ++at) {
        parameters.push_back(writer.declare("a", type->parts[at]) + ": " +
                             enclosed_name(type->parts[at]));
    }
    Texts body;
    std::optional<Path> const changed = context.target && is_mutable(*context.target)
                                            ? pick_container(writer, *context.target)
                                            : pick_path(writer, is_mutable);
    if (changed && writer.dice.chance(75)) {
        body = {mutation(writer, *changed, depth - 1),
                observation(writer, changed->variable.name, changed->variable.type)};
    }
    if (!opening.empty()) {
        body.insert(body.begin(), opening);
    }
    if (result->shape != Shape::result && writer.dice.chance(70)) {
        body.push_back(expression(writer, result, depth - 1));
        return fill("|@| @", {join(parameters), body.size() == 1 ? body[0] : block(body)});
    }
    context.returns = result;
    return fill("func(@) -> @ @",
                {join(parameters), result->name, block(function_body(writer, body, depth - 1))});
}

std::string storable_closure(Writer& writer, TypePointer const& type, int depth)
{
    Nested const nested(writer);
    hide(writer.context, reachable_roots(writer.context));
    return closure(writer, type, depth);
}

TypePointer callback_type(Writer& writer, TypePointer const& result)
{
    return function_of(writer.dice.chance(50) ? Types{} : Types{integer_type()}, result);
}

std::string call_of(Writer& writer, std::string const& callee, TypePointer const& type, int depth)
{
    Texts arguments;
    for (std::size_t at = 0; at + 1 < type->parts.size(); ++at) {
        arguments.push_back(expression(writer, type->parts[at], depth));
    }
    return fill("@(@)", {callee, join(arguments)});
}

std::string closure_statement(Writer& writer, int depth)
{
    return writer.dice.chance(75) ? local_callback(writer, depth)
                                  : escaping_closures(writer, depth);
}

} // namespace janus::oracle

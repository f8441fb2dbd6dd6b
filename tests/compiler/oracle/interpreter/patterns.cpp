// Matches values against patterns.
#include "machine.hpp"

#include <fmt/format.h>

namespace janus::oracle {

using ast::as;
using ast::PatternKind;
using Kind = Value::Kind;

namespace {

bool all_match(Machine& machine, ast::List<ast::Pattern*> patterns, std::vector<Value> const& parts,
               Scope& scope)
{
    for (std::size_t at = 0; at < patterns.size(); ++at) {
        // The generator writes `..rest` only at the end of a list pattern.
        if (auto const* const rest = ast::get_if<ast::RestPattern>(patterns[at])) {
            std::vector<Value> tail(parts.begin() + static_cast<std::ptrdiff_t>(at), parts.end());
            scope = machine.bind(scope, rest->name.text,
                                 machine.new_variable(make_composite(Kind::list, std::move(tail))));
            return true;
        }
        if (at == parts.size() || !matches(machine, *patterns[at], parts[at], scope)) {
            return false;
        }
    }
    return patterns.size() == parts.size();
}

bool path_matches(Machine& machine, ast::PathPattern const& pattern, Value const& value,
                  Scope& scope)
{
    if (ast::Name const name = ast::single_name(&pattern)) {
        scope = machine.bind(scope, name.text, machine.new_variable(value));
        return true;
    }
    if (pattern.path.back().text != case_name(value)) {
        return false;
    }
    if (pattern.positional) {
        return all_match(machine, pattern.elements, value.parts, scope);
    }
    // The generator names all fields, in the order of their declaration.
    for (std::size_t at = 0; at < pattern.fields.size(); ++at) {
        if (!matches(machine, *pattern.fields[at].pattern, value.parts[at], scope)) {
            return false;
        }
    }
    return true;
}

} // namespace

bool matches(Machine& machine, ast::Pattern const& pattern, Value const& value, Scope& scope)
{
    switch (pattern.kind) {
    case PatternKind::wildcard:
        return true;
    case PatternKind::path:
        return path_matches(machine, as<ast::PathPattern>(pattern), value, scope);
    case PatternKind::literal:
        return equal(evaluate(machine, *as<ast::LiteralPattern>(pattern).value, scope), value);
    case PatternKind::range: {
        auto const& range = as<ast::RangePattern>(pattern);
        Number const low = evaluate(machine, *range.low, scope).number;
        Number const high = evaluate(machine, *range.high, scope).number;
        return value.number >= low &&
               (range.exclusive ? value.number < high : value.number <= high);
    }
    case PatternKind::tuple:
    case PatternKind::list:
        return all_match(machine, as<ast::ManyPattern>(pattern).elements, value.parts, scope);
    default:
        throw Unsupported{fmt::format("a pattern of kind {}", static_cast<int>(pattern.kind))};
    }
}

std::string_view case_name(Value const& value)
{
    switch (value.kind) {
    case Kind::some:
        return "Some";
    case Kind::null:
        return "null";
    case Kind::ok:
        return "Ok";
    case Kind::err:
        return "Err";
    case Kind::structure:
        return value.declaration->name.text;
    default:
        return as<ast::Variants>(*value.declaration)
            .variants[static_cast<std::size_t>(value.number)]
            .name.text;
    }
}

Subject evaluate_subject(Machine& machine, ast::Expr const& node, Scope scope)
{
    auto const* const borrow = ast::get_if<ast::Unary>(&node);
    if (!borrow || borrow->op != ast::UnaryOp::reference_mut) {
        return {evaluate(machine, node, scope)};
    }
    Place const place = locate(machine, *borrow->operand, scope);
    return {resolve(place), place};
}

bool matches(Machine& machine, ast::Pattern const& pattern, Subject const& subject, Scope& scope)
{
    if (!matches(machine, pattern, subject.value, scope)) {
        return false;
    }
    // For a place, the generator writes only a case with a name for each field.
    auto const* const path = subject.place ? ast::get_if<ast::PathPattern>(&pattern) : nullptr;
    for (std::size_t at = 0; path && at < path->elements.size(); ++at) {
        Place part = *subject.place;
        part.steps.push_back({.kind = Kind::variant,
                              .number = static_cast<Number>(at),
                              .text = std::string(case_name(subject.value))});
        scope = machine.bind(scope, ast::single_name(path->elements[at]).text, part);
    }
    return true;
}

} // namespace janus::oracle

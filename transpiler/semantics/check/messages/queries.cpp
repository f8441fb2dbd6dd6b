#include "semantics/check/messages/queries.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/calls/argument_names.hpp"
#include "semantics/program/view.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

namespace janus::semantics {

constexpr std::string_view query_prefix = "by_";

Expr* Queries::query(Actor& actor, ast::Call const& expression, ast::Name name)
{
    if (!actor.grain || !name.text.starts_with(query_prefix)) {
        return nullptr;
    }
    auto const column = std::ranges::find(actor.columns, name.text.substr(query_prefix.size()),
                                          &ExposedField::name);
    if (column != actor.columns.end() && column->is_indexed) {
        return call(actor, *column, expression, name);
    }
    // For a grain without a key, this may be a function that takes the reference to the grain.
    if (actor.parameters.empty() && body_.context.scope->find(name.text)) {
        return nullptr;
    }
    return no_index(actor, name);
}

Expr* Queries::no_index(Actor const& grain, ast::Name name)
{
    std::string_view const field = name.text.substr(query_prefix.size());
    Diagnostic problem{Code::S0002, name.span,
                       fmt::format("`{}` has no index on `{}`", grain.name, field)};
    Names queries;
    for (ExposedField const& column : grain.columns) {
        if (column.name == field) {
            return fail(problem.at(column.span, "declared here, with `@column`")
                            .suggest("write `@index` instead of `@column`"));
        }
        if (column.is_indexed) {
            queries.push_back(environment_.keep(fmt::format("{}{}", query_prefix, column.name)));
        }
    }
    if (std::ranges::count(grain.parameters, field, &Local::name) != 0) {
        return fail(problem.suggest(fmt::format("`{}` is a part of the key; list the keys with "
                                                "`{}.all(…)`",
                                                field, grain.name)));
    }
    if (!suggest_nearest(problem, name.text, queries)) {
        if (!queries.empty()) {
            problem.note(fmt::format("its queries are `{}`", fmt::join(queries, "`, `")));
        }
        problem.suggest(fmt::format("declare the field as `@index var {}`", field));
    }
    return fail(std::move(problem));
}

Expr* Queries::call(Actor& grain, ExposedField const& index, ast::Call const& expression,
                    ast::Name name)
{
    Names const parameters{"value", "from", "to", "descending", "limit", "after"};
    ast::List<ast::Argument> const written = expression.arguments;
    if (written.size() > 1 && !written[0].name && !written[1].name) {
        return fail(
            Diagnostic{Code::S2001, written[1].value ? written[1].value->span : expression.span,
                       fmt::format("`{}` takes only one argument without a name", name.text)}
                .suggest("name this argument: `from`, `to`, `descending`, `limit` or `after`"));
    }
    if (auto problem = find_naming_error(quoted(name.text), parameters, written)) {
        return fail(std::move(*problem));
    }
    TypeRef const row = environment_.types.structure(grain.row);
    TypeRef const bound = without_option(index.type);
    TypeRef const wanted[] = {index.type,
                              bound,
                              bound,
                              scalar(TypeKind::boolean),
                              scalar(TypeKind::i64),
                              environment_.option(row)};
    std::vector<Expr*> arguments(parameters.size(), nullptr);
    for (ast::Argument const& argument : written) {
        if (!argument.value) {
            return fail({Code::S2001, expression.span, "a query takes values, not types"});
        }
        auto const parameter =
            argument.name ? std::ranges::find(parameters, argument.name.text) : parameters.begin();
        auto const at = static_cast<std::size_t>(parameter - parameters.begin());
        arguments[at] = check_as(argument.value, wanted[at]);
    }
    Expr const* const range = arguments[1] ? arguments[1] : arguments[2];
    if (range && arguments[0]) {
        return fail(Diagnostic{Code::S2001, range->span,
                               fmt::format("`{}` takes either a value or a range", name.text)}
                        .suggest("remove the value, or remove `from` and `to`"));
    }
    if (range && bound->kind == TypeKind::variants) {
        return fail(Diagnostic{
            Code::S2001, range->span,
            fmt::format("`{}` takes no range, because {} is an enum", name.text, show(bound))}
                        .note("an index holds the names of the cases, not their order")
                        .suggest("make one query for each case"));
    }
    TypeRef const result = environment_.result(environment_.list(row), environment_.open_error());
    IntrinsicCall* const made = intrinsic(Intrinsic::query, arguments, result, expression.span);
    made->actor = &grain;
    made->text = index.name;
    return made;
}

} // namespace janus::semantics

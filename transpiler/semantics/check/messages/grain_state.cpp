// Checks the reminders of a grain, and the access to its old state in a schema migration.
#include "semantics/check/messages/own_actor.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/messages/cron_literal.hpp"
#include "semantics/declare/annotations.hpp"

#include <fmt/format.h>
#include <optional>

namespace janus::semantics {

Expr* OwnActor::reminder_time(ast::Argument const& argument)
{
    constexpr std::int64_t min_reminder_ms = 1000;
    if (std::optional<std::int64_t> const time = literal_milliseconds(argument.value);
        time && *time < min_reminder_ms) {
        report(Diagnostic{Code::S2001, argument.value->span,
                          "the delay or period of a reminder must be at least 1000 milliseconds"}
                   .suggest("use `send_after` for shorter times"));
    }
    return parts_.expressions.check_time(argument.value);
}

Expr* OwnActor::cron_expression(ast::Argument const& argument)
{
    if (auto const* literal = ast::get_if<ast::StringLiteral>(argument.value)) {
        if (std::optional<CronProblem> const problem = find_cron_problem(literal->value)) {
            report(Diagnostic{Code::S2001, argument.value->span,
                              fmt::format("'{}' is not a valid cron expression: {}", literal->value,
                                          problem->reason)}
                       .suggest(problem->hint));
        }
    }
    return check_as(argument.value, environment_.string());
}

Expr* OwnActor::time_zone(ast::Argument const& argument)
{
    auto const* literal = ast::get_if<ast::StringLiteral>(argument.value);
    auto const is_unknown = environment_.options.is_unknown_time_zone;
    if (literal && is_unknown && is_unknown(literal->value)) {
        report(
            Diagnostic{Code::S2001, argument.value->span,
                       fmt::format("there is no time zone '{}'", literal->value)}
                .suggest("write a name such as \"Europe/Berlin\" or \"UTC\"; if the zone is new, "
                         "update the package tzdata"));
    }
    return check_as(argument.value, environment_.string());
}

/// Checks `self.forget("name")` or `self.remind("name", …)`. The latter takes `after` or `at` with
/// an optional `every`, or else `cron` with an optional `zone`.
Expr* OwnActor::reminder(ast::Name name, CallArguments const& arguments)
{
    if (!body_.actor->grain) {
        return fail(
            Diagnostic{Code::P0010, arguments.span, "only a grain can have reminders"}.suggest(
                fmt::format("use `send_after`, or declare `grain {}`", body_.actor->name)));
    }
    bool const reminds = name.text == "remind";
    Expr* what = nullptr;
    Expr* first = nullptr; // `after` or `at`
    Expr* every = nullptr;
    Expr* cron = nullptr;
    Expr* zone = nullptr;
    bool fits = true;
    for (ast::Argument const& argument : arguments.written) {
        std::string_view const word = argument.name.text;
        if (!argument.value) {
            fits = false;
        } else if (word.empty() && !what) {
            what = check_as(argument.value, environment_.string());
        } else if (reminds && word == "after" && !first) {
            first = reminder_time(argument);
        } else if (reminds && word == "at" && !first) {
            first = check_as(argument.value,
                             environment_.types.structure(environment_.builtins.timestamp));
        } else if (reminds && word == "cron" && !cron) {
            cron = cron_expression(argument);
        } else if (reminds && word == "zone" && !zone) {
            zone = time_zone(argument);
        } else if (reminds && word == "every" && !every) {
            every = reminder_time(argument);
        } else {
            fits = false;
        }
    }
    bool const has_one_form = cron ? !first && !every : first && !zone;
    if (!fits || !what || (reminds && !has_one_form)) {
        return fail(Diagnostic{Code::S2001, arguments.span,
                               fmt::format("invalid arguments for `{}`", name.text)}
                        .suggest(reminds
                                     ? "write `self.remind(\"name\", after: 5000)` or `at: time`, "
                                       "and add `every: 60000` to repeat it; or write `cron: \"0 2 "
                                       "* * *\"`, and add "
                                       "`zone: \"Europe/Berlin\"` for local time"
                                     : "write `self.forget(\"name\")`"));
    }
    if (!reminds) {
        return intrinsic(Intrinsic::forget, {what}, scalar(TypeKind::void_), arguments.span);
    }
    if (cron) {
        return intrinsic(Intrinsic::remind_cron, {what, cron, zone}, scalar(TypeKind::void_),
                         arguments.span);
    }
    return intrinsic(Intrinsic::remind, {what, first, every}, scalar(TypeKind::void_),
                     arguments.span);
}

bool OwnActor::is_old_state(ast::Expr const* expression)
{
    auto const* name = ast::get_if<ast::NameExpr>(expression);
    return body_.in_migration && name && name->name.text == "old" && !find_local("old");
}

Expr* OwnActor::old_field(ast::Name name, TypeRef expected)
{
    auto* made =
        intrinsic(Intrinsic::old_field, {}, expected ? expected : any(name.span), name.span);
    made->text = name.text;
    return made;
}

Expr* OwnActor::old_state_method(ast::Name name, CallArguments const& arguments)
{
    if (name.text != "has") {
        return fail(
            Diagnostic{Code::S0002, name.span, fmt::format("`old` has no function `{}`", name.text)}
                .suggest("read a field with `old.name`, or test for it with `old.has(\"name\")`"));
    }
    if (arguments.written.size() != 1 || !arguments.written[0].value) {
        return wrong_argument_count("`old.has`", 1, arguments.written.size(), arguments.span);
    }
    return intrinsic(Intrinsic::old_has,
                     {check_as(arguments.written[0].value, environment_.string())},
                     scalar(TypeKind::boolean), arguments.span);
}

} // namespace janus::semantics

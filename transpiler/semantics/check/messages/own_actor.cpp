// Checks what an actor does with itself: its own functions, `stop()`, viewers, reminders and
// `old`.

#include "semantics/check/messages/messages.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/declare/annotations.hpp"

#include <array>
#include <charconv>
#include <sstream>

namespace janus::semantics {

// -- own functions

bool OwnActor::is_self(ast::Expr const* expression)
{
    auto const* name = ast::get_if<ast::NameExpr>(expression);
    return body_.actor && name && name->name.text == "self" && !find_local("self");
}

Expr* OwnActor::self_reference(Span span)
{
    TypeRef const message = body_.actor->message ? body_.actor->message : scalar(TypeKind::void_);
    auto* made = intrinsic(Intrinsic::self_ref, {}, environment_.actor_ref(message), span);
    made->actor = body_.actor;
    return made;
}

std::vector<Function*> OwnActor::own_functions(std::string_view name) const
{
    std::vector<Function*> own;
    if (body_.own_functions) {
        for (Function* function : *body_.own_functions) {
            if (function->name == name) {
                own.push_back(function);
            }
        }
    }
    return own;
}

Expr* OwnActor::own_function(ast::Name name, CallArguments const& arguments, TypeRef expected)
{
    std::vector<Function*> const own = own_functions(name.text);
    return own.empty()
               ? nullptr
               : parts_.function_calls.call_overloads(own, arguments, expected, {}, name.text);
}

Expr* OwnActor::self_method(ast::Name name, CallArguments const& arguments, TypeRef expected)
{
    if (Expr* made = own_function(name, arguments, expected)) {
        return made;
    }
    if (name.text == "stop") {
        return stop_self(arguments);
    }
    if (name.text == "remind" || name.text == "forget") {
        return reminder(name, arguments);
    }
    return name.text == "viewers" ? viewers(arguments) : nullptr;
}

Expr* OwnActor::viewers(CallArguments const& arguments)
{
    Actor& actor = *body_.actor;
    if (std::ranges::none_of(actor.exposed, &ExposedCase::is_view)) {
        return fail(diagnostic(Code::S8001, arguments.span,
                               "`{}` has no viewers, because it exposes no live view", actor.name)
                        .suggest("write `@expose(views: [.Items])` before a grain"));
    }
    actor.reads_viewers = true;
    return parts_.function_calls.call_function(
        *environment_.prelude.functions.find("exposed.viewers")->second.front(),
        {nullptr, arguments.written, arguments.span}, nullptr, {});
}

Expr* OwnActor::stop_self(CallArguments const& arguments)
{
    if (arguments.written.size() > 1) {
        return wrong_argument_count("`stop`", 1, arguments.written.size(), arguments.span);
    }
    std::vector<Expr*> reason;
    if (!arguments.written.empty() && arguments.written[0].value) {
        reason.push_back(check_as(arguments.written[0].value,
                                  environment_.types.variants(environment_.builtins.exit_reason)));
    }
    return intrinsic(Intrinsic::stop_self, std::move(reason), scalar(TypeKind::void_),
                     arguments.span);
}

// -- cron expressions
// Checks a cron expression that is written as a literal. The runtime has the same rules, and
// tests/tools/driver/schedules.sh checks that the two agree.

namespace {

struct CronProblem {
    std::string reason;
    std::string hint;
};

struct CronField {
    std::string_view name;
    int min;
    int max;
    std::string_view value_names = {}; // three letters and a space for each value, from `min` on
};

constexpr std::array<CronField, 5> cron_fields{
    {{"minute", 0, 59},
     {"hour", 0, 23},
     {"day of the month", 1, 31},
     {"month", 1, 12, "jan feb mar apr may jun jul aug sep oct nov dec "},
     {"day of the week", 0, 7, "sun mon tue wed thu fri sat "}}};
constexpr int last_sunday = 7; // Sunday is both 0 and 7

constexpr std::array<std::string_view, 5> cron_shorthands{"@hourly", "@daily", "@weekly",
                                                          "@monthly", "@yearly"};

std::optional<int> cron_number(std::string_view text, int min, int max)
{
    int number = 0;
    auto const [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    bool const is_number =
        error == std::errc() && end == text.data() + text.size() && text[0] != '-';
    return is_number && number >= min && number <= max ? std::optional(number) : std::nullopt;
}

std::optional<int> cron_value(std::string_view text, CronField const& field)
{
    for (std::size_t at = 0; at < field.value_names.size(); at += 4) {
        if (text == field.value_names.substr(at, 3)) {
            return field.min + static_cast<int>(at / 4);
        }
    }
    return cron_number(text, field.min, field.max);
}

/// Adds the values of `5`, `1-5`, `1-5/2`, `5/2`, `*` or `*/2`. Returns false for any other text.
bool add_cron_range(std::string_view text, CronField const& field, std::set<int>& values)
{
    std::size_t const slash = text.find('/');
    std::string_view const range = text.substr(0, slash);
    std::size_t const dash = range.find('-');
    std::optional<int> first = field.min;
    std::optional<int> last = field.max;
    if (range != "*") {
        first = cron_value(range.substr(0, dash), field);
        last = dash == range.npos ? first : cron_value(range.substr(dash + 1), field);
    }
    if (!first || !last) {
        return false;
    }
    if (range != "*" && dash == range.npos && slash != text.npos) {
        // `5/2` runs to the end of the field, which for the days of the week is Saturday.
        last = std::max(*first, field.max == last_sunday ? last_sunday - 1 : field.max);
    } else if (field.max == last_sunday && *first > 0 && *last == 0) {
        last = last_sunday;
    }
    std::optional<int> const step =
        slash == text.npos ? 1 : cron_number(text.substr(slash + 1), 1, *last - *first + 1);
    if (*first > *last || !step) {
        return false;
    }
    for (int value = *first; value <= *last; value += *step) {
        values.insert(value);
    }
    return true;
}

bool has_possible_date(std::set<int> const& days, std::set<int> const& months)
{
    constexpr std::array max_days{31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
    return std::ranges::any_of(months, [&](int month) {
        return *days.begin() <= max_days[static_cast<std::size_t>(month - 1)];
    });
}

} // namespace

/// Returns why the expression is invalid or can never match, or nothing if it is valid.
static std::optional<CronProblem> find_cron_problem(std::string_view text)
{
    std::string lower(text);
    for (char& c : lower) {
        c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    }
    if (std::ranges::count(cron_shorthands, lower) != 0) {
        return std::nullopt;
    }
    std::vector<std::string> words;
    std::istringstream stream(lower);
    for (std::string word; stream >> word;) {
        words.push_back(word);
    }
    if (words.size() != cron_fields.size()) {
        return CronProblem{"it must have five fields",
                           "write the minute, hour, day of the month, month and day of the week, "
                           "as in '30 2 * * mon-fri'"};
    }
    std::array<std::set<int>, cron_fields.size()> values;
    for (std::size_t i = 0; i < words.size(); ++i) {
        CronField const& field = cron_fields[i];
        std::istringstream elements(words[i] + ',');
        for (std::string element; std::getline(elements, element, ',');) {
            if (!add_cron_range(element, field, values[i])) {
                return CronProblem{
                    fmt::format("the {} cannot be '{}'", field.name, words[i]),
                    fmt::format("write values from {} to {}, as in 5 or 1,3 or 1-5 or */2",
                                field.min, field.max)};
            }
        }
    }
    // A day of the week is an alternative to the day of the month, unless it begins with `*`.
    if (words[4].starts_with('*') && !has_possible_date(values[2], values[3])) {
        return CronProblem{"none of its months has such a day", "choose an earlier day"};
    }
    return std::nullopt;
}

// -- reminders

Expr* OwnActor::reminder_time(ast::Argument const& argument)
{
    constexpr std::int64_t min_reminder_ms = 1000;
    if (std::optional<std::int64_t> const time = literal_milliseconds(argument.value);
        time && *time < min_reminder_ms) {
        report(diagnostic(Code::S2001, argument.value->span,
                          "the delay or period of a reminder must be at least 1000 milliseconds")
                   .suggest("use `send_after` for shorter times"));
    }
    return parts_.expressions.check_time(argument.value);
}

Expr* OwnActor::cron_expression(ast::Argument const& argument)
{
    if (auto const* literal = ast::get_if<ast::StringLiteral>(argument.value)) {
        if (std::optional<CronProblem> const problem = find_cron_problem(literal->value)) {
            report(diagnostic(Code::S2001, argument.value->span,
                              "'{}' is not a valid cron expression: {}", literal->value,
                              problem->reason)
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
            diagnostic(Code::S2001, argument.value->span, "there is no time zone '{}'",
                       literal->value)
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
        return fail(diagnostic(Code::P0010, arguments.span, "only a grain can have reminders")
                        .suggest(fmt::format("use `send_after`, or declare `grain {}`",
                                             body_.actor->name)));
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
        return fail(diagnostic(Code::S2001, arguments.span, "invalid arguments for `{}`", name.text)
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

// -- the old state in a schema migration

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
            diagnostic(Code::S0002, name.span, "`old` has no function `{}`", name.text)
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

#include "semantics/declare/exposed_cases.hpp"

#include "semantics/advice/option_words.hpp"
#include "semantics/declare/declarations.hpp"
#include "semantics/declare/exposed_types.hpp"
#include "semantics/environment/environment.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace janus::semantics {

namespace {

constexpr char const* expose_form = "write `@expose(calls: [.Add, .Remove], views: [.Items])`";

// The generated client repeats a call for at most this long.
constexpr std::int64_t max_client_retry_ms = 10 * 60 * 1000;

class ExposeReader {
public:
    ExposeReader(Environment& environment, Actor& grain) : environment_(environment), grain_(grain)
    {}

    void read(ast::Annotation const& annotation)
    {
        bool has_case = false;
        for (ast::Argument const& argument : annotation.arguments) {
            if ((argument.name.text != "calls" && argument.name.text != "views") ||
                !argument.value || argument.value->kind != ast::ExprKind::array) {
                return refuse(annotation.span, "invalid arguments for `@expose`", expose_form);
            }
            for (ast::Expr const* name : static_cast<ast::Many const*>(argument.value)->elements) {
                has_case = true;
                add(*name, argument.name.text == "views");
            }
        }
        if (!has_case) {
            refuse(annotation.span, "`@expose` names no case", expose_form);
        }
    }

private:
    void refuse(Span span, std::string problem, std::string help)
    {
        environment_.report(
            Diagnostic{Code::S8001, span, std::move(problem)}.suggest(std::move(help)));
    }

    void add(ast::Expr const& written, bool is_view)
    {
        std::string_view const name = option_word(&written);
        if (name.empty()) {
            return refuse(written.span, "this must be the name of a case", expose_form);
        }
        std::vector<ExposedCase> found;
        std::vector<std::string_view> known;
        for (TypeRef const protocol : grain_.protocols) {
            for (Case const& one : protocol->variants->cases) {
                known.push_back(one.name);
                if (one.name == name) {
                    found.push_back({&one, protocol, written.span, is_view});
                }
            }
        }
        if (found.empty()) {
            return refuse_unknown(written.span, name, known);
        }
        if (found.size() > 1) {
            return refuse(written.span,
                          fmt::format("both `{}` and `{}` have a case `{}`",
                                      to_string(found[0].protocol), to_string(found[1].protocol),
                                      name),
                          "rename one of them, because a client names only the grain and the case");
        }
        Span const word{written.span.file,
                        written.span.end - static_cast<std::uint32_t>(name.size()),
                        written.span.end};
        record_name(environment_, word, found[0].message, found[0].protocol);
        if (is_exposable(found[0])) {
            grain_.exposed.push_back(found[0]);
            check_exposed_types(environment_, found[0]);
        }
    }

    void refuse_unknown(Span span, std::string_view name,
                        std::vector<std::string_view> const& known)
    {
        Diagnostic problem{Code::S8001, span,
                           fmt::format("`{}` receives no message `{}`", grain_.name, name)};
        if (std::string const near{nearest_name(name, known)}; !near.empty()) {
            problem.suggest(fmt::format("did you mean `.{}`?", near), "." + near);
        } else if (known.empty()) {
            problem.suggest("declare a `message`, and name it after `implements`");
        } else {
            problem.suggest(fmt::format("write {}", option_choices(known, ".")));
        }
        environment_.report(std::move(problem));
    }

    bool is_exposable(ExposedCase const& one)
    {
        Case const& message = *one.message;
        if (std::ranges::count(grain_.exposed, &message, &ExposedCase::message) != 0) {
            refuse(one.span, fmt::format("`{}` is exposed twice", message.name),
                   "list it once; a client can also read a live view once, without following it");
        } else if (one.protocol->variants == environment_.builtins.workflow &&
                   message.reply_field >= 0) {
            refuse(one.span, "`Result` cannot be exposed, because it waits for the workflow to end",
                   "keep the result in a field, and expose a live view that replies with it and "
                   "`status`");
        } else if (one.is_view && message.reply_field < 0) {
            refuse(one.span, fmt::format("the live view `{}` has no `Reply`", message.name),
                   fmt::format("declare it as `{}(Reply[T])`, or list it under `calls`",
                               message.name));
        } else {
            return true;
        }
        return false;
    }

    Environment& environment_;
    Actor& grain_;
};

ast::Hook const* find_authorize_hook(ast::Actor const& syntax)
{
    for (ast::ActorMember const& member : syntax.members) {
        if (member.hook && member.hook->kind == ast::HookKind::on_authorize) {
            return member.hook;
        }
    }
    return nullptr;
}

std::optional<Diagnostic> find_unfit_exposure(Actor const& grain, ast::Actor const& syntax,
                                              Span annotation)
{
    auto const problem = [](Span span, std::string text, std::string help) {
        return Diagnostic{Code::S8001, span, std::move(text)}.suggest(std::move(help));
    };
    if (!grain.generics.empty()) {
        return problem(annotation, "a grain with type parameters cannot be exposed",
                       "declare a grain for each type that clients use");
    }
    if (!find_authorize_hook(syntax)) {
        return problem(annotation,
                       fmt::format("`{}` is exposed, but has no `on_authorize`", grain.name),
                       "add `on_authorize(caller, message) do … end`, which returns whether the "
                       "caller may send the message");
    }
    if (grain.options.key_retention_ms.value_or(max_client_retry_ms) < max_client_retry_ms) {
        return problem(find_annotation(syntax.annotations, "idempotency")->span,
                       "an exposed grain must keep its keys for at least 10 minutes",
                       "write `@idempotency(keep: 10.minutes)`, because a client may repeat a "
                       "call for that long");
    }
    return std::nullopt;
}

} // namespace

void read_exposed_cases(Environment& environment, Actor& actor, ast::Actor const& syntax)
{
    if (!actor.grain || actor.message == environment.error_type()) {
        return;
    }
    ast::Annotation const* const first = find_annotation(syntax.annotations, "expose");
    if (!first) {
        if (ast::Hook const* const hook = find_authorize_hook(syntax)) {
            environment.report(Diagnostic{
                Code::S8001, hook->name.span,
                fmt::format("`on_authorize` never runs, because `{}` exposes nothing", actor.name)}
                                   .note("the hook guards only what arrives through `http.api`")
                                   .suggest(fmt::format("{} before the grain", expose_form)));
        }
        return;
    }
    if (auto problem = find_unfit_exposure(actor, syntax, first->span)) {
        environment.report(*std::move(problem));
    }
    check_exposed_key(environment, actor);
    for (ast::Annotation const& annotation : syntax.annotations) {
        if (annotation.name.text == "expose") {
            ExposeReader{environment, actor}.read(annotation);
        }
    }
}

} // namespace janus::semantics

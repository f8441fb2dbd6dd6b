#include "semantics/declare/exposure.hpp"

#include "semantics/declare/actor_signature.hpp"
#include "semantics/declare/annotations.hpp"
#include "semantics/declare/declarations.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/sendable.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

// -- exposed types

namespace {

/// `in_call` is for the arguments of a call, and `from_client` for keys and those of a view.
enum class Direction : std::uint8_t { in_call, from_client, to_client };

struct Refusal {
    std::string reason;
    std::string help;
};

bool is_exposable_library_type(TypeRef type)
{
    return is_library_type(type, {"Bytes", "Caller", "Deque", "Duration", "HashMap", "JsonValue",
                                  "List", "Set", "SortedMap", "String", "Timestamp"});
}

/// Returns whether the type is one that a reader of the program may take for the real `Caller`.
/// `files` are those in which the type may have been written.
bool resembles_caller(Environment const& environment, TypeRef type,
                      std::set<std::uint32_t> const& files)
{
    std::string_view const name = type->structure  ? type->structure->name
                                  : type->variants ? type->variants->name
                                                   : type->name;
    if (is_caller(type) || type->kind == TypeKind::error) {
        return false;
    }
    return name == "Caller" ||
           std::ranges::any_of(environment.scopes, [&](ModuleScope const& scope) {
               bool const is_written_here = scope.module && files.contains(scope.module->file);
               AliasEntity const* const alias =
                   is_written_here ? scope.find("Caller").alias : nullptr;
               return alias && alias->resolved && may_be_same(alias->resolved, type);
           });
}

bool is_double_option(TypeRef type)
{
    return type->kind == TypeKind::option && type->arguments[0]->kind == TypeKind::option;
}

/// Applies the rules that go beyond those of JSON.
std::optional<Refusal> refuse_part(ValuePart part, Direction direction)
{
    TypeRef const type = part.type;
    auto const because = [&](std::string_view reason, std::string help) {
        return Refusal{fmt::format("`{}` {}", to_string(type), reason), std::move(help)};
    };
    if (direction == Direction::to_client && part.field && part.field->is_secret) {
        return Refusal{"it is `@secret`, and JSON does not mask it",
                       "reply with a struct that lacks this field"};
    }
    if (part.field && part.field->is_private) {
        return direction == Direction::to_client
                   ? Refusal{"it is private, and JSON would show it",
                             "reply with a struct that has only public fields"}
                   : Refusal{"it is private, and a client could give it any value",
                             "receive a struct with public fields, and make the value from that"};
    }
    if (is_library_type(type, {"ActorRef", "GrainRef"})) {
        return because("refers to an actor or a grain, and would bypass `on_authorize`",
                       "pass the key of a grain instead, such as `room: String`");
    }
    if (type->kind == TypeKind::result) {
        return because("is a result, which has no form in JSON",
                       "declare `Reply[T]`, and pass an error to `reply.send`");
    }
    // A client compares keys and the arguments of views without their members that are null.
    if (is_double_option(type) && direction != Direction::in_call) {
        return because("has two values that are both written as `null`",
                       "use one `?`; only a named field that a call sends can have two");
    }
    if (direction != Direction::to_client && is_caller(type)) {
        return because("would come from the client, which could then pose as any caller",
                       "make the `Caller` a field of the case itself, as in `Add { by: Caller }`, "
                       "where the server fills it in");
    }
    bool const is_from_library =
        (type->structure && type->structure->builtin && !is_exposable_library_type(type)) ||
        (type->variants && type->variants->builtin && !type->variants->payload_free);
    if (is_from_library || is_local_object(type) || type->kind == TypeKind::never) {
        return because("has no form that a client could use",
                       "copy what the client needs into a struct of your own");
    }
    return std::nullopt;
}

std::optional<Refusal> refuse_type(TypeTable& types, TypeRef whole, Direction direction)
{
    std::string help;
    auto reason = find_rejected_part(types, whole, [&](ValuePart part) -> PartVerdict {
        std::optional<Refusal> refusal = refuse_part(part, direction);
        if (!refusal) {
            return InspectPart{};
        }
        help = std::move(refusal->help);
        return RejectPart{std::move(refusal->reason)};
    });
    if (reason) {
        return Refusal{*std::move(reason), std::move(help)};
    }
    // A client must be able to tell all values apart, just as a decoder must.
    if ((reason = why_not_json_decodable(types, whole))) {
        return Refusal{*std::move(reason),
                       "use numbers, strings, collections, and structs or enums of these"};
    }
    return std::nullopt;
}

/// Checks a type that a client sends. `files` are those in which the type may have been written.
std::optional<Refusal> refuse_argument(Environment& environment, TypeRef whole, Direction direction,
                                       std::set<std::uint32_t> files)
{
    auto reason = find_rejected_part(environment.types, whole, [&](ValuePart part) -> PartVerdict {
        if (part.field) {
            files.insert(part.field->span.file);
        }
        if (resembles_caller(environment, part.type, files)) {
            return RejectPart{"the program declares a `Caller` of its own, which the server does "
                              "not fill in, so a client could pose as any caller"};
        }
        return InspectPart{};
    });
    if (reason) {
        return Refusal{*std::move(reason),
                       "remove that declaration to get the library's `Caller`, or rename it"};
    }
    return refuse_type(environment.types, whole, direction);
}

/// Only an error that can be encoded still has its fields in a stored reply or on another node.
bool is_own_encodable_error(Variants const* type)
{
    return type && type->kind == VariantsKind::error && type->module && !type->module->graft &&
           type->cpp_name.empty() && !why_error_stays_local(*type);
}

} // namespace

/// Reports S8002 for each field of the case that a client cannot send, and for such a reply.
static void check_exposed_types(Environment& environment, ExposedCase const& exposed)
{
    Case const& message = *exposed.message;
    Substitution const arguments =
        bind_generics(exposed.protocol->variants->generics, exposed.protocol->arguments);
    for (Field const& field : message.fields) {
        // The server fills in only a field that is declared as a `Caller`.
        if (!field.type || is_caller(field.type)) {
            continue;
        }
        TypeRef const type = substitute(environment.types, field.type, arguments);
        bool const is_reply = &field - message.fields.data() == message.reply_field;
        Direction const direction = exposed.is_view ? Direction::from_client : Direction::in_call;
        // The outer of two options says whether the member is missing.
        bool const is_patch = !exposed.is_view && !message.tuple && is_double_option(type) &&
                              !is_double_option(type->arguments[0]);
        auto const refusal =
            is_reply ? refuse_type(environment.types, type->arguments[0], Direction::to_client)
                     : refuse_argument(environment, is_patch ? type->arguments[0] : type, direction,
                                       {field.span.file, exposed.span.file});
        if (!refusal) {
            continue;
        }
        Diagnostic problem{
            Code::S8002, exposed.span,
            is_reply ? fmt::format("the reply of `{}` cannot be sent to a client", message.name)
                     : fmt::format("a client cannot send the field `{}` of `{}`", field.name,
                                   message.name)};
        if (exposed.protocol->variants->module) {
            problem.at(field.span, "declared here");
        }
        environment.report(problem.note(refusal->reason).suggest(refusal->help));
    }
}

/// Reports S8002 for each part of the grain's key that a client cannot send.
static void check_exposed_key(Environment& environment, Actor const& grain)
{
    for (Local const* const part : grain.parameters) {
        if (auto const refusal = refuse_argument(environment, part->type, Direction::from_client,
                                                 {part->span.file})) {
            environment.report(diagnostic(Code::S8002, part->span,
                                          "a client cannot send `{}`, which is in the key of `{}`",
                                          part->name, grain.name)
                                   .note(refusal->reason)
                                   .suggest("use a string or a number as the key"));
        }
    }
}

std::vector<ShownErrorField> error_fields_for_clients(Program const& program, Actor const& grain,
                                                      std::vector<TypeRef> const& generic_types)
{
    std::vector<ShownErrorField> shown;
    TypeTable scratch;
    auto const add = [&](TypeRef error) {
        Substitution const arguments = bind_generics(error->variants->generics, error->arguments);
        for (Case const& one : error->variants->cases) {
            for (Field const& field : one.fields) {
                if (!field.is_secret &&
                    !refuse_type(scratch, substitute(scratch, field.type, arguments),
                                 Direction::to_client)) {
                    shown.push_back({error->variants, error->arguments, &one, &field});
                }
            }
        }
    };
    for (Module const* const module : program.modules) {
        for (Declaration const& declared : module->declarations) {
            if (is_own_encodable_error(declared.variants) && declared.variants->generics.empty() &&
                sees(*grain.module, *module)) {
                add(scratch.variants(declared.variants));
            }
        }
    }
    for (TypeRef const type : generic_types) {
        if (is_own_encodable_error(type->variants)) {
            add(type);
        }
    }
    return shown;
}

// -- exposed cases

namespace {

constexpr char const* expose_form = "write `@expose(calls: [.Add, .Remove], views: [.Items])`";

// The generated client repeats a call for at most this long.
constexpr std::int64_t max_client_retry_ms = 10 * 60 * 1000;

// Timers count whole milliseconds.
constexpr std::int64_t min_tick_ms = 5;
// A feed may pause for half a second after a failure.
constexpr std::int64_t min_grace_ms = 1000;

/// Reads the arguments of `@expose` on one grain, and reports the cases that cannot be exposed.
class ExposeReader {
public:
    ExposeReader(Environment& environment, Actor& grain) : environment_(environment), grain_(grain)
    {}

    void read(ast::Annotation const& annotation)
    {
        bool is_empty = true;
        for (ast::Argument const& argument : annotation.arguments) {
            std::string_view const list = argument.name.text;
            if (argument.value && (list == "tick" || list == "grace")) {
                is_empty = false;
                read_time(argument);
                continue;
            }
            if ((list != "calls" && list != "views" && list != "inputs") || !argument.value ||
                argument.value->kind != ast::ExprKind::array) {
                return refuse(
                    annotation.span, "invalid arguments for `@expose`",
                    fmt::format("{}; a room also has `inputs`, `tick` and `grace`", expose_form));
            }
            for (ast::Expr const* name : static_cast<ast::Many const*>(argument.value)->elements) {
                is_empty = false;
                add(*name, list);
            }
        }
        if (is_empty) {
            refuse(annotation.span, "`@expose` names no case", expose_form);
        }
    }

private:
    void refuse(Span span, std::string problem, std::string help)
    {
        environment_.report(
            Diagnostic{Code::S8001, span, std::move(problem)}.suggest(std::move(help)));
    }

    void read_time(ast::Argument const& argument)
    {
        bool const is_tick = argument.name.text == "tick";
        std::int64_t const min_ms = is_tick ? min_tick_ms : min_grace_ms;
        std::int64_t const time_ms = literal_milliseconds(argument.value).value_or(0);
        (is_tick ? grain_.options.tick_ms : grain_.options.grace_ms) = time_ms;
        if (!report_time_without_unit(environment_, argument.value) && time_ms < min_ms) {
            refuse(argument.value->span,
                   fmt::format("`{}` must be a literal duration of at least {} ms",
                               argument.name.text, min_ms),
                   is_tick ? "write `tick: 100.millis`" : "write `grace: 10.seconds`");
        }
    }

    void add(ast::Expr const& written, std::string_view list)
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
                    found.push_back(
                        {&one, protocol, written.span, list == "views", list == "inputs"});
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
        record_name(environment_, name_at_end(written.span, name), found[0].message,
                    found[0].protocol);
        if (is_exposable(found[0])) {
            grain_.exposed.push_back(found[0]);
            check_exposed_types(environment_, found[0]);
        }
    }

    void refuse_unknown(Span span, std::string_view name,
                        std::vector<std::string_view> const& known)
    {
        auto problem =
            diagnostic(Code::S8001, span, "`{}` receives no message `{}`", grain_.name, name);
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
        } else if (one.is_input && message.reply_field >= 0) {
            refuse(one.span, fmt::format("the input `{}` has a `Reply`", message.name),
                   "remove the `Reply`, because an input gets none, or list it under `calls`");
        } else {
            return true;
        }
        return false;
    }

    Environment& environment_;
    Actor& grain_;
};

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
    if (!find_hook(syntax, ast::HookKind::on_authorize)) {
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

/// Reports the parts of a room that would never run.
void check_room(Environment& environment, Actor const& grain, ast::Actor const& syntax)
{
    bool const has_views = std::ranges::any_of(grain.exposed, &ExposedCase::is_view);
    auto const report_no_viewers = [&](Span span, std::string_view part) {
        environment.report(
            diagnostic(Code::S8001, span, "`{}` needs viewers, but `{}` exposes no live view", part,
                       grain.name)
                .note("a viewer is a client that subscribes to a live view of the grain")
                .suggest("write `@expose(views: [.Items])` before the grain"));
    };
    for (ast::HookKind const kind :
         {ast::HookKind::on_join, ast::HookKind::on_leave, ast::HookKind::on_tick}) {
        ast::Hook const* const hook = find_hook(syntax, kind);
        if (hook && !has_views) {
            report_no_viewers(hook->name.span, hook->name.text);
        } else if (hook && kind == ast::HookKind::on_tick && !grain.options.tick_ms) {
            environment.report(diagnostic(Code::S8001, hook->name.span,
                                          "`on_tick` never runs, because `{}` has no `tick`",
                                          grain.name)
                                   .suggest("add `tick: 100.millis` to `@expose`"));
        }
    }
    bool const has_inputs = std::ranges::any_of(grain.exposed, &ExposedCase::is_input);
    if (!has_views && (has_inputs || grain.options.tick_ms || grain.options.grace_ms)) {
        report_no_viewers(find_annotation(syntax.annotations, "expose")->span,
                          has_inputs              ? "inputs"
                          : grain.options.tick_ms ? "tick"
                                                  : "grace");
    }
}

} // namespace

void read_exposed_cases(Environment& environment, Actor& actor, ast::Actor const& syntax)
{
    if (!actor.grain || actor.message == environment.error_type()) {
        return;
    }
    ast::Annotation const* const first = find_annotation(syntax.annotations, "expose");
    if (!first) {
        if (ast::Hook const* const hook = find_hook(syntax, ast::HookKind::on_authorize)) {
            environment.report(diagnostic(Code::S8001, hook->name.span,
                                          "`on_authorize` never runs, because `{}` exposes nothing",
                                          actor.name)
                                   .note("the hook guards only what arrives through `http.api`")
                                   .suggest(fmt::format("{} before the grain", expose_form)));
        }
        return check_room(environment, actor, syntax);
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
    check_room(environment, actor, syntax);
}

} // namespace janus::semantics

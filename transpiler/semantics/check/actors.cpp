// Checks the contents of an actor or a grain: its state, its hooks and its handlers.

#include "semantics/check/definitions.hpp"

#include "semantics/check/body/body_checker.hpp"
#include "semantics/declare/actor_annotations.hpp"
#include "semantics/declare/actor_signature.hpp"
#include "semantics/declare/columns.hpp"
#include "semantics/declare/declarations.hpp"
#include "semantics/declare/exposure.hpp"
#include "semantics/declare/name_annotations.hpp"
#include "semantics/exhaustiveness/exhaustiveness.hpp"
#include "semantics/program/posts.hpp"
#include "semantics/program/sendable.hpp"
#include "semantics/program/text/schema.hpp"

namespace janus::semantics {

/// Returns whether a part of the type is unknown because of an error that was already reported.
static bool is_unknown(TypeRef type)
{
    return type->kind == TypeKind::error || std::ranges::any_of(type->arguments, is_unknown);
}

/// Returns why a member of an error set `A | B` in a valid type cannot be stored, or null. It reads
/// the syntax, because the type of such a set is just `Error`.
static std::optional<std::string> why_error_set_is_not_storable(Environment& environment,
                                                                TypeContext const& context,
                                                                ast::Type const& written,
                                                                bool is_member = false)
{
    std::vector<ast::Type const*> parts;
    if (auto const* const named = ast::get_if<ast::NamedType>(&written)) {
        Symbol const symbol = TypeReader{environment, context}.find_path(named->path);
        std::optional<std::string> reason;
        if (symbol.alias && symbol.alias->syntax && symbol.alias->generics.empty()) {
            reason = why_error_set_is_not_storable(environment, {symbol.alias->scope, {}},
                                                   *symbol.alias->syntax->type, is_member);
        } else if (is_member) {
            TypeRef const member = TypeReader{environment, context}.read(named);
            reason = is_error_type(member) ? why_not_storable(member) : std::nullopt;
        }
        if (reason) {
            return reason;
        }
        parts.assign(named->arguments.begin(), named->arguments.end());
    } else if (auto const* const result = ast::get_if<ast::ResultType>(&written)) {
        parts = {result->left, result->right};
    } else if (auto const* const array = ast::get_if<ast::ArrayType>(&written)) {
        parts.push_back(array->element);
    } else if (written.kind == ast::TypeKind::optional || written.kind == ast::TypeKind::list) {
        parts.push_back(static_cast<ast::WrappedType const&>(written).inner);
    } else if (written.kind == ast::TypeKind::tuple || written.kind == ast::TypeKind::one_of) {
        auto const& many = static_cast<ast::ManyType const&>(written);
        parts.assign(many.parts.begin(), many.parts.end());
    }
    bool const is_set = written.kind == ast::TypeKind::one_of;
    for (ast::Type const* const part : parts) {
        if (auto reason = part ? why_error_set_is_not_storable(environment, context, *part, is_set)
                               : std::nullopt) {
            return reason;
        }
    }
    return std::nullopt;
}

/// Adds a field for each name that `pattern` binds in `value`. Reports a refutable pattern.
static void add_state_parts(Environment& environment, Actor& actor, Pattern& pattern, Expr* value)
{
    auto const part = [&](auto* made, ExprKind kind, TypeRef type) {
        made->kind = kind;
        made->span = pattern.span;
        made->type = type;
        made->base = value;
        return made;
    };
    if (pattern.kind == PatternKind::binding && !as<BindingPattern>(pattern).inner) {
        Local const& name = *as<BindingPattern>(pattern).local;
        Field field{name.name, name.span, name.type, value, /*mutable_=*/false};
        field.transient = true;
        add_state(environment, actor, field);
    } else if (pattern.kind == PatternKind::tuple) {
        auto const elements = as<ManyPattern>(pattern).elements;
        for (std::size_t at = 0; at < elements.size(); ++at) {
            auto* element = part(environment.make<TupleElement>(), ExprKind::tuple_element,
                                 pattern.type->arguments[at]);
            element->index = static_cast<std::uint32_t>(at);
            add_state_parts(environment, actor, *elements[at], element);
        }
    } else if (pattern.kind == PatternKind::structure) {
        auto const elements = as<StructPattern>(pattern).elements;
        for (std::size_t at = 0; at < elements.size(); ++at) {
            if (!elements[at]) {
                continue;
            }
            auto* element =
                part(environment.make<FieldAccess>(), ExprKind::field, elements[at]->type);
            element->field = &pattern.type->structure->fields[at];
            add_state_parts(environment, actor, *elements[at], element);
        }
    } else if (pattern.kind != PatternKind::wildcard) {
        environment.report(
            diagnostic(Code::S5001, pattern.span, "this pattern may not match")
                .suggest("match it in `on_start`, and store the bound values in `var` fields"));
    }
}

namespace {

/// Checks the members of one actor or grain, with a function for each kind of member.
class ActorChecker {
public:
    ActorChecker(Environment& environment, Actor& actor, ModuleScope& scope)
        : environment_(environment), actor_(actor), scope_(scope)
    {}

    // -- state

    /// Checks a `var` or `let`: its type, its initial value, and how a grain stores it.
    void state(ast::StateField const& syntax)
    {
        auto const* var = ast::get_if<ast::Var>(syntax.statement);
        auto const* let = ast::get_if<ast::Let>(syntax.statement);
        auto const* path = let ? ast::get_if<ast::PathPattern>(let->pattern) : nullptr;
        if (let && let->otherwise) {
            environment_.report(
                diagnostic(Code::P0010, let->otherwise->span, "a field cannot have an `else`")
                    .suggest("match the value in a hook, and store the parts in `var` fields"));
        }
        if (!var && (!path || path->path.size() != 1 || path->positional || path->named)) {
            return state_parts(*let);
        }
        ast::Name const name = var ? var->name : path->path[0];
        ast::Type const* written = var ? var->type : let->type;
        ast::Expr const* value = var ? var->value : let->value;
        MemoryTag tag = MemoryTag::none;
        TypeContext const context{&scope_, actor_.generics, nullptr};
        TypeRef type =
            written ? TypeReader{environment_, context}.read_tagged(written, tag) : nullptr;
        Field field{name.text, name.span, type};
        if (value && is_table(type)) {
            environment_.report(
                diagnostic(Code::S3030, value->span, "a table has no initial value")
                    .suggest("remove the value, because a table starts empty")
                    .fix({{{written->span.file, written->span.end, value->span.end}, ""}}));
        } else if (value) {
            BodyChecker body{environment_, scope_, actor_};
            field.initial = body.check(value, type);
            body.finish();
            type = type ? type : field.initial->type;
            type = is_unknown(type) ? environment_.error_type() : type;
        } else if (!type) {
            environment_.report(Code::S2002, name.span,
                                fmt::format("`{}` needs a type or a value", name.text));
            type = environment_.error_type();
        }
        field.type = type;
        field.mutable_ = var != nullptr;
        storage_of(field, syntax, tag);
        bool const is_encoded = !field.transient || is_session_field(field);
        if (actor_.grain && is_encoded && written && !is_unknown(type)) {
            if (auto const reason =
                    why_error_set_is_not_storable(environment_, context, *written)) {
                environment_.report(
                    diagnostic(Code::S3002, name.span,
                               "`{}` may hold an error that cannot be stored", name.text)
                        .note(*reason)
                        .suggest("write `@transient` before the field to leave it out"));
            }
        }
        report_duplicates(environment_, "", name, actor_.state_locals);
        add_state(environment_, actor_, field)->constant = let && let->constant;
    }

    /// Reports fields of a grain that would be stored under the same name. Call it after all fields
    /// have been checked.
    void check_names()
    {
        std::vector<StoredName> stored;
        std::vector<StoredName> session;
        for (Field const& field : actor_.state) {
            if (actor_.grain && !field.transient) {
                stored.push_back({field.name, field.stored_as, field.span});
            } else if (actor_.grain && is_session_field(field)) {
                session.push_back({field.name, field.stored_as, field.span});
            }
        }
        check_stored_names(environment_, stored);
        check_stored_names(environment_, session);
    }

    /// Checks `let (a, b) = pair`, which becomes a hidden field for the whole value and one field
    /// for each name.
    void state_parts(ast::Let const& syntax)
    {
        BodyChecker body{environment_, scope_, actor_};
        TypeContext const context{&scope_, actor_.generics, nullptr};
        TypeRef const written =
            syntax.type ? TypeReader{environment_, context}.read(syntax.type) : nullptr;
        Expr* value = body.check(syntax.value, written);
        Pattern* pattern =
            body.parts.patterns.declaration(syntax.pattern, written ? written : value->type);
        body.finish();
        Field whole{environment_.keep("parts_" + std::to_string(actor_.state.size())),
                    syntax.pattern->span, written ? written : value->type, value,
                    /*mutable_=*/false};
        whole.transient = true;
        auto* all = environment_.make<LocalRef>();
        all->kind = ExprKind::local;
        all->span = syntax.pattern->span;
        all->type = whole.type;
        all->local = add_state(environment_, actor_, whole);
        add_state_parts(environment_, actor_, *pattern, all);
    }

    /// Decides whether and under which name the field is stored. A `var` of a grain is stored
    /// unless a memory tag or an annotation makes it transient.
    void storage_of(Field& field, ast::StateField const& syntax, MemoryTag written)
    {
        FieldAnnotations const from_annotations =
            read_field_annotations(environment_, syntax.annotations, written);
        field.tag = from_annotations.tag;
        if (field.tag == MemoryTag::none && !from_annotations.persists) {
            field.tag = actor_.options.memory;
        }
        // A default for all fields is not meant for the constants among them.
        bool const is_ignored = field.mutable_ ? !actor_.grain : from_annotations.tag == field.tag;
        if (field.tag == MemoryTag::session_replicated && is_ignored) {
            environment_.report(
                diagnostic(Code::W0027, field.span, "`{}` is not replicated, because {}",
                           field.name,
                           actor_.grain ? "a `let` is computed again at each activation"
                                        : "an actor ends with its node")
                    .suggest(actor_.grain ? std::string("declare it with `var`")
                                          : fmt::format("declare `grain {}`, or remove the tag",
                                                        actor_.name)));
        }
        field.transient = field.tag != MemoryTag::none || !field.mutable_;
        field.stored_as = read_stored_name(environment_, syntax.annotations);
        field.is_secret = find_annotation(syntax.annotations, "secret") != nullptr;
    }

    // -- hooks and schema migrations

    void hook(ast::Hook const& syntax)
    {
        CheckingBody const checking =
            begin(Handler::Kind::hook, actor_.hooks.size(), syntax.body->span);
        bool const grain_only =
            syntax.kind == ast::HookKind::on_activate ||
            syntax.kind == ast::HookKind::on_deactivate ||
            syntax.kind == ast::HookKind::on_migrate || syntax.kind == ast::HookKind::on_reminder ||
            syntax.kind == ast::HookKind::on_returned ||
            syntax.kind == ast::HookKind::on_authorize || is_room_hook(syntax.kind);
        if (grain_only && !actor_.grain) {
            environment_.report(diagnostic(Code::P0010, syntax.name.span,
                                           "only a grain can have an `{}` hook", syntax.name.text));
        }
        ast::HookKind const kind = syntax.kind;
        for (Hook const& earlier : actor_.hooks) {
            if (earlier.kind == kind) {
                environment_.report(diagnostic(Code::S0008, syntax.name.span,
                                               "`{}` is declared twice", syntax.name.text)
                                        .at(earlier.span, "first declared here"));
            }
        }
        Hook made;
        made.kind = kind;
        made.span = syntax.name.span;
        made.declaration = syntax.span;
        if (ast::Annotation const* limit = find_annotation(syntax.annotations, "reductions")) {
            made.reductions = read_reductions(environment_, *limit);
        }
        std::vector<TypeRef> const offered = hook_parameters(kind);
        if (syntax.parameters.size() > offered.size()) {
            environment_.report(Code::S2001, syntax.name.span,
                                offered.empty()
                                    ? fmt::format("`{}` takes no parameters", syntax.name.text)
                                    : fmt::format("`{}` takes at most {}", syntax.name.text,
                                                  count_with_noun(offered.size(), "parameter")));
        }
        BodyChecker body{environment_, scope_, actor_};
        for (std::size_t at = 0; at < syntax.parameters.size(); ++at) {
            Local* local = environment_.make_local(
                syntax.parameters[at].name.text, syntax.parameters[at].name.span,
                at < offered.size() ? offered[at] : environment_.error_type());
            local->kind = LocalKind::parameter;
            body.state.scopes.declare(local);
            made.parameters.push_back(local);
        }
        FunctionBodies& bodies = body.parts.function_bodies;
        made.body = kind == ast::HookKind::on_run         ? bodies.workflow_block(*syntax.body)
                    : kind == ast::HookKind::on_authorize ? bodies.decision_block(*syntax.body)
                                                          : bodies.effect_block(*syntax.body);
        body.finish();
        actor_.hooks.push_back(std::move(made));
    }

    /// Returns false after reporting that the actor cannot have this schema migration.
    bool check_migration(ast::Migrate const& syntax)
    {
        auto const refuse = [&](Diagnostic problem) {
            environment_.report(std::move(problem));
            return false;
        };
        if (!actor_.grain) {
            return refuse({Code::P0010, syntax.span, "only a grain can have a `migrate` block"});
        }
        if (syntax.from == 0 || syntax.from >= syntax.to) {
            return refuse(
                diagnostic(
                    Code::S2001, syntax.span,
                    "a schema migration must lead from revision 1 or later to a higher revision")
                    .suggest("write `migrate from 1 to 2 do … end`"));
        }
        if (syntax.to > actor_.options.revision) {
            return refuse(
                diagnostic(Code::S2001, syntax.span,
                           "this migration leads to revision {}, but the grain has revision {}",
                           syntax.to, actor_.options.revision)
                    .suggest(fmt::format("write `@revision({})` before the grain", syntax.to)));
        }
        for (Migration const& earlier : actor_.migrations) {
            if (earlier.from == static_cast<std::int64_t>(syntax.from)) {
                return refuse(diagnostic(Code::S0008, syntax.span,
                                         "there is already a migration from revision {}",
                                         syntax.from)
                                  .at(earlier.span, "first declared here"));
            }
        }
        return true;
    }

    void migration(ast::Migrate const& syntax)
    {
        if (!check_migration(syntax)) {
            return;
        }
        CheckingBody const checking =
            begin(Handler::Kind::migration, actor_.migrations.size(), syntax.body->span);
        BodyChecker body{environment_, scope_, actor_};
        body.state.in_migration = true;
        Migration made{static_cast<std::int64_t>(syntax.from), static_cast<std::int64_t>(syntax.to),
                       syntax.span};
        made.body = body.parts.function_bodies.effect_block(*syntax.body);
        body.finish();
        actor_.migrations.push_back(made);
    }

    std::vector<TypeRef> hook_parameters(ast::HookKind kind)
    {
        TypeTable& types = environment_.types;
        TypeRef const reason = types.variants(environment_.builtins.exit_reason);
        switch (kind) {
        case ast::HookKind::on_stop:
            return {reason};
        case ast::HookKind::on_crash:
            return {environment_.open_error()};
        case ast::HookKind::on_down:
            return {types.structure(environment_.builtins.pid), reason};
        case ast::HookKind::on_deactivate:
            return {types.variants(environment_.builtins.deactivation_reason)};
        case ast::HookKind::on_migrate:
            return {environment_.string()};
        case ast::HookKind::on_reminder:
            return {environment_.string(), types.structure(environment_.builtins.timestamp)};
        case ast::HookKind::on_run:
            return {actor_.workflow ? actor_.workflow->protocol->arguments[0]
                                    : environment_.error_type()};
        case ast::HookKind::on_join:
        case ast::HookKind::on_leave:
            return {types.structure(environment_.prelude.find_own("Caller").structure)};
        case ast::HookKind::on_authorize:
            return {types.structure(environment_.prelude.find_own("Caller").structure),
                    actor_.message ? actor_.message : environment_.error_type()};
        case ast::HookKind::on_returned:
            actor_.posts = true;
            actor_.returned = returned_message();
            return {environment_.grain_ref(actor_.returned), actor_.returned,
                    types.variants(environment_.builtins.ask_error)};
        default:
            return {};
        }
    }

    /// Returns the union of the protocols that the grain posts. A grain that no longer posts may
    /// still get back what an earlier version has posted, so it is offered its own protocols.
    TypeRef returned_message()
    {
        std::vector<TypeRef> protocols;
        auto const add = [&](IntrinsicCall const* post, TypeRef type) {
            auto const parts = type->kind == TypeKind::one_of
                                   ? std::vector(type->arguments.begin(), type->arguments.end())
                                   : std::vector{type};
            for (TypeRef const part : parts) {
                if (!is_durable_call(*post) && part->kind == TypeKind::variants &&
                    std::ranges::count(protocols, part) == 0) {
                    protocols.push_back(part);
                }
            }
        };
        for (IntrinsicCall const* const post : posts_of(actor_)) {
            add(post, post->arguments[1]->type);
        }
        for (auto const& [post, type_arguments] : posts_of_helpers(environment_.types, actor_)) {
            add(post, substitute(environment_.types, post->arguments[1]->type, type_arguments));
        }
        if (protocols.empty()) {
            return actor_.message ? actor_.message : environment_.scalar(TypeKind::i64);
        }
        return protocols.size() == 1 ? protocols[0]
                                     : environment_.types.composite(TypeKind::one_of, protocols);
    }

    // -- `receive`

    void receive(ast::Receive const& syntax)
    {
        if (!actor_.message) {
            return;
        }
        if (syntax.body) {
            CheckingBody const checking = begin(Handler::Kind::message_body, 0, syntax.span);
            return message_body(syntax);
        }
        for (ast::ReceiveArm const& one : syntax.arms) {
            CheckingBody const checking = begin(Handler::Kind::arm, actor_.arms.size(), one.span);
            arm(one);
        }
        if (syntax.after) {
            CheckingBody const checking = begin(Handler::Kind::after, 0, syntax.after->span);
            after(*syntax.after);
        }
    }

    void arm(ast::ReceiveArm const& syntax)
    {
        BodyChecker body{environment_, scope_, actor_};
        Arm made;
        arm_annotations(made, syntax);
        made.span = syntax.span;
        made.head = syntax.guard ? source::join(syntax.pattern->span, syntax.guard->span)
                                 : syntax.pattern->span;
        Frame frame;
        frame.result = environment_.scalar(TypeKind::void_);
        body.state.frames.push_back(&frame);
        // The flag is cleared, so that it shows afterwards whether this arm names the message.
        bool const was_used =
            actor_.message_local && std::exchange(actor_.message_local->used, false);
        if (actor_.message_local) {
            body.state.scopes.declare(actor_.message_local);
        }
        body.state.scopes.push();
        made.pattern = body.parts.patterns.pattern(syntax.pattern, actor_.message);
        record_arm(environment_, actor_, *made.pattern);
        if (!actor_.protocols.empty()) {
            cases_of(made);
        }
        Local* const acknowledgement =
            body.parts.receives.implicit_reply(*made.pattern, actor_.message, syntax.span);
        if (acknowledgement) {
            acknowledgement->kind = LocalKind::parameter;
            body.state.acknowledgement = acknowledgement;
        }
        if (syntax.guard) {
            made.guard = body.parts.statements.guard(syntax.guard);
        }
        made.body = body.parts.function_bodies.effect_block(*syntax.body);
        body.parts.receives.report_reply_misuses();
        body.state.scopes.pop();
        body.state.frames.pop_back();
        body.finish();
        bool const leaves = made.body->type->kind == TypeKind::never;
        if (!leaves && !environment_.diagnostics.has_errors() &&
            !environment_.body->syntax->is_damaged) {
            warn_of_lost_reply(*made.pattern);
        }
        if (actor_.message_local) {
            made.names_message = actor_.message_local->used;
            actor_.message_local->used = was_used || made.names_message;
        }
        if (acknowledgement && acknowledgement->used) {
            made.acknowledgement = acknowledgement;
        }
        actor_.arms.push_back(std::move(made));
    }

    /// Checks a `receive` that has one body for all messages instead of arms, such as
    /// `receive name do … end` or `receive do match __msg { … } end`.
    void message_body(ast::Receive const& syntax)
    {
        if (syntax.name || !actor_.message_local) {
            ast::Name const name = syntax.name ? syntax.name : ast::Name{"__msg", syntax.span};
            actor_.message_local = environment_.make_local(name.text, name.span, actor_.message);
            actor_.message_local->kind = LocalKind::parameter;
        }
        BodyChecker body{environment_, scope_, actor_};
        body.state.scopes.declare(actor_.message_local);
        body.state.message_local = actor_.message_local;
        actor_.message_body = body.parts.function_bodies.message_block(*syntax.body);
        actor_.stop_code = environment_.scalar(TypeKind::i64);
        body.finish();
        actor_.after_timeout = actor_.after_body = nullptr;
        if (syntax.after) {
            after(*syntax.after);
        }
    }

    void after(ast::After const& syntax)
    {
        BodyChecker body{environment_, scope_, actor_};
        Frame frame;
        frame.result = environment_.scalar(TypeKind::void_);
        body.state.frames.push_back(&frame);
        actor_.after_timeout = body.parts.expressions.check_time(syntax.timeout);
        actor_.after_body = body.parts.function_bodies.effect_block(*syntax.body);
        body.state.frames.pop_back();
        body.finish();
    }

    /// Finds the messages that no arm handles, and the arms that no message reaches.
    void coverage()
    {
        bool const unknown = std::ranges::any_of(
            actor_.arms, [](Arm const& arm) { return has_pattern_error(*arm.pattern); });
        if (unknown || actor_.arms.empty()) {
            return;
        }
        for (TypeRef protocol : actor_.protocols) {
            unreachable(protocol);
            if (protocol->variants != environment_.builtins.workflow) {
                missing_cases(*protocol->variants);
            }
        }
    }

    void arm_annotations(Arm& made, ast::ReceiveArm const& syntax)
    {
        for (ast::Annotation const& annotation : syntax.annotations) {
            std::string_view const name = annotation.name.text;
            if (name == "resume") {
                if (TypeRef const error = read_resumed_error(environment_, scope_, annotation)) {
                    made.resumes.push_back(error);
                }
            } else if (name == "reductions") {
                made.reductions = read_reductions(environment_, annotation);
            } else if (name == "reentrant") {
                made.reentrant = true;
            } else if (name == "atomic") {
                made.atomic = annotation.span;
                if (!annotation.arguments.empty()) {
                    environment_.report(
                        diagnostic(Code::S2001, annotation.span, "`@atomic` takes no arguments")
                            .suggest("remove them; a transaction is always serialisable, and is "
                                     "repeated after a conflict"));
                }
            } else {
                unknown_annotation(environment_, annotation,
                                   {"resume", "reductions", "reentrant", "atomic"});
            }
        }
    }

    /// Warns if an arm never uses its `Reply`, as in `Get(reply) => count`. The value of an arm is
    /// not sent as the reply.
    void warn_of_lost_reply(Pattern const& pattern)
    {
        if (pattern.kind != PatternKind::case_) {
            return;
        }
        auto const& message = as<CasePattern>(pattern);
        if (message.case_->reply_field < 0 || message.elements.empty()) {
            return;
        }
        Pattern const* taken =
            message.elements[static_cast<std::size_t>(message.case_->reply_field)];
        if (!taken || taken->kind != PatternKind::binding) {
            return;
        }
        Local const& reply = *as<BindingPattern>(*taken).local;
        std::string const name(reply.name);
        if (!reply.used && !name.starts_with('_')) {
            environment_.report(
                diagnostic(Code::W0014, taken->span, "this arm never sends a reply through `{}`",
                           name)
                    .suggest(fmt::format(
                        "write `{}.send(value)`, or rename it to `_` if no reply is intended",
                        name)));
        }
    }

    /// Records the cases that the arm's pattern can match. Lowering builds its `switch` from them.
    void cases_of(Arm& arm)
    {
        std::vector<Pattern const*> open{arm.pattern};
        bool all = false;
        while (!open.empty()) {
            Pattern const* pattern = open.back();
            open.pop_back();
            if (pattern->kind == PatternKind::either) {
                for (Pattern const* part : as<ManyPattern>(*pattern).elements) {
                    open.push_back(part);
                }
            } else if (pattern->kind == PatternKind::case_) {
                arm.cases.push_back(as<CasePattern>(*pattern).case_);
            } else if (pattern->kind == PatternKind::binding &&
                       as<BindingPattern>(*pattern).inner) {
                open.push_back(as<BindingPattern>(*pattern).inner);
            } else {
                all = true;
            }
        }
        if (all) {
            arm.cases.clear();
            for (TypeRef protocol : actor_.protocols) {
                for (Case const& case_ : protocol->variants->cases) {
                    arm.cases.push_back(&case_);
                }
            }
        }
    }

    /// Warns of the arms that no message of this protocol can reach.
    void unreachable(TypeRef protocol)
    {
        std::vector<ArmPattern> rows;
        std::vector<Arm const*> arms;
        for (Arm const& arm : actor_.arms) {
            Pattern const* pattern = arm.pattern;
            if (pattern->kind == PatternKind::binding && as<BindingPattern>(*pattern).inner) {
                pattern = as<BindingPattern>(*pattern).inner;
            }
            bool const other = pattern->kind == PatternKind::case_ && pattern->type != protocol;
            if (other || pattern->kind == PatternKind::either) {
                continue;
            }
            rows.push_back({pattern, arm.guard != nullptr});
            arms.push_back(&arm);
        }
        for (std::size_t at : check_coverage(protocol, rows).unreachable) {
            // A catch-all arm may still receive the messages of the actor's other protocols.
            bool const specific = arms[at]->pattern->kind == PatternKind::case_;
            if (!specific && actor_.protocols.size() > 1) {
                continue;
            }
            auto problem = diagnostic(Code::S5002, arms[at]->head, "this arm is never reached");
            problem.severity = diagnostics::Severity::warning;
            environment_.report(
                problem.note("earlier arms match every message that it could match"));
        }
    }

    void missing_cases(Variants const& protocol)
    {
        std::string missing;
        std::size_t missing_count = 0;
        for (Case const& case_ : protocol.cases) {
            bool const handled = environment_.received_inside[&actor_].contains(&case_) ||
                                 std::ranges::any_of(actor_.arms, [&](Arm const& arm) {
                                     return std::ranges::find(arm.cases, &case_) != arm.cases.end();
                                 });
            // A member of a group receives `Presence` only if it has asked for it.
            bool const is_optional =
                &protocol == environment_.builtins.group_event && case_.name == "Presence";
            if (!handled && !is_optional) {
                ++missing_count;
                missing += fmt::format("{}`{}.{}`", missing.empty() ? "" : ", ", protocol.name,
                                       case_.name);
            }
        }
        // No socket produces every kind of event, so its owner may handle only some of them. An
        // owner with a protocol of its own may only write to the socket, and handle none.
        bool const takes_some =
            actor_.protocols.size() > 1 || missing_count < protocol.cases.size();
        if (missing.empty() || (takes_some && protocol.builtin && protocol.name == "NetEvent")) {
            return;
        }
        auto problem =
            diagnostic(Code::W0006, actor_.span, "`{}` does not handle {}", actor_.name, missing);
        if (environment_.options.strict_receive) {
            problem.severity = diagnostics::Severity::error;
        }
        environment_.report(
            problem
                .note("an unhandled message becomes a dead letter, and an `ask` fails "
                      "with `AskError.Unhandled`")
                .at(protocol.span, "declared here"));
    }

private:
    /// Begins a body of its own for a handler, so that its errors hide no others.
    CheckingBody begin(Handler::Kind kind, std::size_t position, Span code)
    {
        CheckedBody& body = add_body(environment_, scope_, code);
        body.handler = Handler{&actor_, kind, position};
        return {environment_, body};
    }

    Environment& environment_;
    Actor& actor_;
    ModuleScope& scope_;
};

} // namespace

void check_actor(Environment& environment, Actor& actor, ast::Actor const& syntax,
                 ModuleScope& scope)
{
    ActorChecker checker{environment, actor, scope};
    for (ast::ActorMember const& member : syntax.members) {
        if (member.state) {
            checker.state(*member.state);
        }
    }
    checker.check_names();
    read_exposed_cases(environment, actor, syntax);
    record_indexed_names(environment, actor, syntax);
    for (Function* function : actor.functions) {
        if (actor.generics.empty() && function->generics.empty()) {
            check_default_arguments(environment, *function);
        }
    }
    for (Function* function : actor.functions) {
        check_function(environment, *function);
    }
    ast::Receive const* handler = nullptr;
    for (ast::ActorMember const& member : syntax.members) {
        if (member.hook && member.hook->kind != ast::HookKind::on_returned) {
            checker.hook(*member.hook);
        }
        if (member.migrate) {
            checker.migration(*member.migrate);
        }
        if (!member.receive) {
            continue;
        }
        if (handler) {
            environment.report(
                diagnostic(Code::S0008, member.receive->span, "this actor has a second `receive`")
                    .at(handler->span, "the first `receive` is here")
                    .suggest("move these arms into the first `receive`"));
        } else {
            handler = member.receive;
            checker.receive(*handler);
        }
    }
    // This hook comes last, because the type of its message depends on all posts of the grain.
    for (ast::ActorMember const& member : syntax.members) {
        if (member.hook && member.hook->kind == ast::HookKind::on_returned) {
            checker.hook(*member.hook);
        }
    }
}

void check_coverage_of_arms(Environment& environment, Actor& actor, ast::Actor const& syntax,
                            ModuleScope& scope)
{
    auto const first = std::ranges::find_if(
        syntax.members, [](ast::ActorMember const& member) { return member.receive != nullptr; });
    if (first != syntax.members.end() && !first->receive->incomplete) {
        ActorChecker{environment, actor, scope}.coverage();
    }
}

} // namespace janus::semantics

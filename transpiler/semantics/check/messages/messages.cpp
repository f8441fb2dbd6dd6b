// Checks the operations on references to actors and groups, and the queries over grains.

#include "semantics/check/messages/messages.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/declare/annotations.hpp"
#include "semantics/program/posts.hpp"
#include "semantics/program/view.hpp"

#include <fmt/ranges.h>

namespace janus::semantics {

// -- messages

/// Returns whether the code is in a function that a workflow inlines if it has steps.
/// `check_step_helpers` refuses its posts later if it has none.
static bool may_be_step_helper(BodyState const& body)
{
    Function const* const function = body.outermost_function();
    return function && function->module && function != function->module->main &&
           (function->kind == FunctionKind::free || function->kind == FunctionKind::method);
}

Expr* Messages::send(Expr* target, ast::Expr const* message, Span span, Intrinsic how)
{
    TypeRef const type = resolve(target->type);
    if (type->kind == TypeKind::error) {
        return error_node(span);
    }
    if (type->structure != environment_.builtins.actor_ref) {
        return fail(Code::S0005, target->span, "a message can only be sent to an actor, found {}",
                    show(type));
    }
    Expr* made = message_argument(type->arguments[0], message, false);
    TypeRef const result = scalar(how == Intrinsic::try_send ? TypeKind::boolean : TypeKind::void_);
    return intrinsic(how, {target, made}, result, span);
}

Expr* Messages::send_after(Expr* delay, Expr* target, ast::Expr const* message, Span span)
{
    Expr* made = send(target, message, span, Intrinsic::send);
    if (is_error(made)) {
        return made;
    }
    auto const& sent = as<IntrinsicCall>(*made);
    return intrinsic(Intrinsic::send_after, {delay, sent.arguments[0], sent.arguments[1]},
                     environment_.types.structure(environment_.builtins.timer), span);
}

Expr* Messages::ask(Expr* target, CallArguments const& arguments)
{
    TypeRef const protocol = resolve(resolve(target->type)->arguments[0]);
    ast::Argument const* message = nullptr;
    Expr* timeout = nullptr;
    Expr* key = nullptr;
    for (ast::Argument const& argument : arguments.written) {
        if (argument.name.text == "timeout") {
            timeout = parts_.expressions.check_time(argument.value);
        } else if (argument.name.text == "key" && argument.value) {
            key = check_as(argument.value, environment_.option(environment_.string()));
        } else if (!argument.name && !message) {
            message = &argument;
        } else if (auto problem = find_naming_error("`ask`", {"message", "timeout", "key"},
                                                    arguments.written)) {
            return fail(std::move(*problem));
        } else {
            return fail(Code::S2001, arguments.span,
                        "`ask` takes one message, and optionally `timeout:` and `key:`");
        }
    }
    if (!message || !message->value) {
        return fail(Code::S2001, arguments.span, "`ask` needs a message");
    }
    Expr* made = message_argument(protocol, message->value, true);
    if (is_error(made)) {
        return made;
    }
    if (made->kind != ExprKind::construct_case) {
        return fail(diagnostic(Code::S2001, made->span, "`ask` needs to see which case is sent")
                        .suggest("write the case in the call: `a.ask(.Case)`"));
    }
    auto& construct = as<ConstructCase>(*made);
    TypeRef reply_type = scalar(TypeKind::void_);
    int const reply = construct.case_->reply_field;
    if (reply >= 0) {
        if (construct.fields[static_cast<std::size_t>(reply)]) {
            return fail(diagnostic(Code::S2001, made->span,
                                   "`ask` fills in the reply field `{}` itself",
                                   construct.case_->fields[static_cast<std::size_t>(reply)].name)
                            .suggest("leave it out, or use `send`"));
        }
        reply_type =
            parts_.members
                .field_type(made->type, construct.case_->fields[static_cast<std::size_t>(reply)])
                ->arguments[0];
    }
    TypeRef const error = environment_.types.variants(environment_.builtins.ask_error);
    std::vector<Expr*> values{target, made, timeout};
    if (key) {
        values.push_back(key);
    }
    return intrinsic(Intrinsic::ask, std::move(values), environment_.result(reply_type, error),
                     arguments.span);
}

Expr* Messages::post(Expr* target, ast::Name name, CallArguments const& arguments)
{
    bool const is_post = name.text == "post";
    if (arguments.written.size() != 1 || !arguments.written[0].value) {
        return wrong_argument_count(quoted(name.text), 1, arguments.written.size(), arguments.span);
    }
    TypeRef const protocol = resolve(target->type)->arguments[0];
    Expr* const message = message_argument(protocol, arguments.written[0].value, true);
    if (is_post && (body_.actor ? !body_.actor->grain : !may_be_step_helper(body_))) {
        return fail(post_outside_grain(arguments.span));
    }
    Expr* const grain = parts_.coercions.try_coerce(target, environment_.grain_ref(protocol));
    if (!grain) {
        return fail(diagnostic(Code::S2001, target->span, "`{}` needs a `GrainRef`, found {}",
                               name.text, show(target->type))
                        .note("an `ActorRef` may refer to an actor that ends with its process")
                        .suggest(fmt::format("declare the reference as `GrainRef[{}]`",
                                             to_string(resolve(protocol)))));
    }
    if (!is_post) { // `check_transactions` finds out later whether a transaction runs this code.
        return intrinsic(Intrinsic::enlist, {grain, message}, scalar(TypeKind::void_),
                         arguments.span);
    }
    environment_.body->found.posts = true;
    if (body_.actor) {
        body_.actor->posts = true;
    }
    return intrinsic(Intrinsic::post, {grain, message}, scalar(TypeKind::void_), arguments.span);
}

Expr* Messages::actor_method(Expr* receiver, ast::Name name, CallArguments const& arguments)
{
    auto one_message = [&](Intrinsic how) -> Expr* {
        if (arguments.written.size() != 1 || !arguments.written[0].value) {
            return wrong_argument_count(quoted(name.text), 1, arguments.written.size(),
                                        arguments.span);
        }
        return send(receiver, arguments.written[0].value, arguments.span, how);
    };
    if (name.text == "send") {
        return one_message(Intrinsic::send);
    }
    if (name.text == "try_send") {
        return one_message(Intrinsic::try_send);
    }
    if (name.text == "post" || name.text == "enlist") {
        return post(receiver, name, arguments);
    }
    if (name.text == "ask") {
        return ask(receiver, arguments);
    }
    if (name.text == "send_after") {
        if (arguments.written.size() != 2 || !arguments.written[1].value) {
            return wrong_argument_count("`send_after`", 2, arguments.written.size(),
                                        arguments.span);
        }
        Expr* delay = parts_.expressions.check_time(arguments.written[0].value);
        return send_after(delay, receiver, arguments.written[1].value, arguments.span);
    }
    if (name.text == "deactivate" && arguments.written.empty()) {
        return intrinsic(Intrinsic::deactivate, {receiver}, scalar(TypeKind::void_),
                         arguments.span);
    }
    return nullptr;
}

Expr* Messages::reply_method(Expr* receiver, ast::Name name, CallArguments const& arguments)
{
    if (name.text != "send" && name.text != "fail" && name.text != "ok") {
        return nullptr;
    }
    TypeRef const inner = resolve(receiver->type)->arguments[0];
    TypeRef const reply_type = environment_.result(inner, environment_.open_error());
    std::vector<Expr*> values{receiver};
    if (arguments.written.empty()) {
        if (resolve(inner)->kind == TypeKind::variable) {
            inference_.unify(inner, scalar(TypeKind::void_));
        }
        TypeRef const given = resolve(inner);
        bool const whole = given->kind == TypeKind::result;
        TypeRef const success = whole ? resolve(given->arguments[0]) : given;
        if (name.text == "fail" || success->kind != TypeKind::void_) {
            return fail(Code::S2001, arguments.span, "`reply.{}` needs a value of type {}",
                        name.text, show(inner));
        }
        Expr* const nothing = unit(arguments.span);
        values.push_back(convert(
            Conversion::ok, whole ? convert(Conversion::ok, nothing, given) : nothing, reply_type));
    } else {
        if (arguments.written.size() != 1 || !arguments.written[0].value) {
            return wrong_argument_count(quoted(name.text), 1, arguments.written.size(),
                                        arguments.span);
        }
        Expr* value = check(arguments.written[0].value, inner);
        if (is_error(value) || is_error_type(resolve(value->type))) {
            std::erase(body_.reply_misuses, receiver->span);
        } else if (std::ranges::count(body_.reply_misuses, receiver->span) != 0) {
            return error_node(arguments.span); // `Receives::report_reply_misuses` explains it
        }
        if (name.text == "fail" && !is_error(value) && !is_error_type(resolve(value->type))) {
            return fail(Code::S2001, value->span, "`fail` needs an error, found {}",
                        show(value->type));
        }
        // With `Reply[T ! E]`, an error passed to `send` is the reply's value and not a failed ask.
        bool const whole = name.text != "fail" && resolve(inner)->kind == TypeKind::result;
        Expr* coerced = parts_.coercions.try_coerce(value, whole ? inner : reply_type);
        if (coerced && whole) {
            coerced = convert(Conversion::ok, coerced, reply_type);
        }
        if (!coerced) {
            return parts_.coercions.mismatch(value, inner);
        }
        values.push_back(coerced);
    }
    Function& function = builtin_method(*environment_.builtins.reply, "send");
    return call_builtin(function, std::move(values), scalar(TypeKind::void_), arguments.span);
}

Expr* Messages::whereis(ast::Call const& expression, TypeRef protocol, TypeRef expected)
{
    need_cluster(expression.callee->span, "`whereis`");
    if (expression.arguments.size() != 1 || !expression.arguments[0].value) {
        return wrong_argument_count("`whereis`", 1, expression.arguments.size(), expression.span);
    }
    Expr* name = check_as(expression.arguments[0].value, environment_.string());
    TypeRef const found =
        environment_.option(environment_.actor_ref(protocol ? protocol : any(expression.span)));
    if (expected && resolve(expected)->kind == TypeKind::option) {
        inference_.unify(found, expected);
    }
    return intrinsic(Intrinsic::whereis, {name}, found, expression.span);
}

// -- message arguments

TypeRef Messages::protocol_of(TypeRef several, ast::Expr const* message, bool& reported)
{
    ast::Expr const* written = message;
    if (auto const* call = ast::get_if<ast::Call>(written)) {
        written = call->callee;
    }
    ast::Name name;
    std::string_view owner;
    TypeRef type = nullptr;
    if (written->kind == ast::ExprKind::enum_literal ||
        written->kind == ast::ExprKind::struct_literal) {
        ast::Path const path = ast::as<ast::Literal>(*written).path;
        name = path.back();
        owner = path.size() > 1 ? path[path.size() - 2].text : std::string_view{};
        if (owner.empty() && written->kind == ast::ExprKind::struct_literal &&
            body_.context.scope->find(name.text).is_type()) {
            return nullptr;
        }
    } else if (auto const* member = ast::get_if<ast::Member>(written)) {
        type = parts_.lookup.path_type(member->base);
        if (!type) {
            return nullptr;
        }
        name = member->name;
    } else if (auto const* word = ast::get_if<ast::NameExpr>(written)) {
        if (find_local(word->name.text) || body_.context.scope->find(word->name.text)) {
            return nullptr;
        }
        name = word->name;
    } else {
        return nullptr;
    }
    record_receiver(environment_, name.span, MemberSite::Kind::type, type ? type : several);
    TypeRef found = nullptr;
    for (TypeRef part : several->arguments) {
        Variants const* const protocol = resolve(part)->variants;
        bool const meant =
            type ? type->variants == protocol : owner.empty() || owner == protocol->name;
        if (!meant || !parts_.cases.find_case(part, name.text)) {
            continue;
        }
        if (found) {
            reported = true;
            report(diagnostic(Code::S0006, name.span, "`{}` is a message of both {} and {}",
                              name.text, show(found), show(part))
                       .suggest(fmt::format("qualify it with its protocol: `{}.{}`",
                                            to_string(found), name.text)));
            return nullptr;
        }
        found = part;
    }
    if (!found && body_.context.scope->is_poisoned(name.text)) {
        reported = true;
    } else if (!found && written->kind == ast::ExprKind::enum_literal) {
        reported = true;
        std::vector<std::string_view> names;
        for (TypeRef part : several->arguments) {
            for (Case const& case_ : part->variants->cases) {
                names.push_back(case_.name);
            }
        }
        auto problem =
            diagnostic(Code::S2001, name.span, "{} has no case `{}`", show(several), name.text);
        if (std::string const near{nearest_name(name.text, names)}; !near.empty()) {
            problem.suggest(fmt::format("did you mean `{}`?", near));
            problem.edits = {{name.span, near}};
        }
        report(std::move(problem));
    }
    return found;
}

Expr* Messages::message_of_protocols(TypeRef protocol, ast::Expr const* message,
                                     bool reply_is_optional)
{
    bool reported = false;
    if (TypeRef const found = protocol_of(protocol, message, reported)) {
        return message_argument(found, message, reply_is_optional);
    }
    if (reported) {
        return error_node(message->span);
    }
    Expr* value = check(message);
    TypeRef const given = resolve(value->type);
    if (given == protocol ||
        std::ranges::find(protocol->arguments, given) != protocol->arguments.end()) {
        return value;
    }
    return is_error(value) ? value : parts_.coercions.mismatch(value, protocol);
}

/// Checks a message for an actor of this protocol. It is either a case, in any of its spellings, or
/// an expression of the message type.
Expr* Messages::message_argument(TypeRef protocol, ast::Expr const* message, bool reply_is_optional)
{
    protocol = resolve(protocol);
    if (protocol->kind == TypeKind::one_of) {
        return message_of_protocols(protocol, message, reply_is_optional);
    }
    if (protocol->kind != TypeKind::variants) {
        return check_as(message, protocol);
    }
    if (message->kind == ast::ExprKind::enum_literal) {
        auto const& literal = ast::as<ast::Literal>(*message);
        Case const* case_ = parts_.cases.named_case(protocol, literal.path[0]);
        if (!case_) {
            return parts_.cases.unknown_case(protocol, literal.path[0]);
        }
        return parts_.cases.case_with_fields(protocol, *case_, literal.fields, message->span,
                                             reply_is_optional);
    }
    if (message->kind == ast::ExprKind::struct_literal) {
        auto const& literal = ast::as<ast::Literal>(*message);
        Case const* case_ = parts_.cases.find_case(protocol, literal.path.back().text);
        bool const own = literal.path.size() == 1 ||
                         literal.path[literal.path.size() - 2].text == protocol->variants->name;
        if (case_ && own &&
            !(literal.path.size() == 1 &&
              body_.context.scope->find(literal.path[0].text).is_type())) {
            record_name(environment_, literal.path.back().span, case_, protocol);
            if (literal.path.size() > 1) {
                record_name(environment_, literal.path.last(2)[0].span, protocol->variants);
            }
            return parts_.cases.case_with_fields(protocol, *case_, literal.fields, message->span,
                                                 reply_is_optional);
        }
    }
    auto const* member = ast::get_if<ast::Member>(message);
    auto const* call = ast::get_if<ast::Call>(message);
    auto const* callee = call ? ast::get_if<ast::Member>(call->callee) : nullptr;
    // The qualifier may omit the type arguments, as in `Box.Put` for a `Box[i64]`.
    auto const names_protocol = [&](ast::Expr const* written) {
        TypeRef const type = parts_.lookup.path_type(written);
        return type && type->kind == TypeKind::variants && type->variants == protocol->variants &&
               inference_.unify(type, protocol);
    };
    if (member && names_protocol(member->base)) {
        if (Case const* case_ = parts_.cases.named_case(protocol, member->name)) {
            return parts_.cases.case_with_fields(protocol, *case_, {}, message->span,
                                                 reply_is_optional);
        }
    }
    if (callee && names_protocol(callee->base)) {
        if (Case const* case_ = parts_.cases.named_case(protocol, callee->name)) {
            return parts_.cases.case_with_arguments(
                protocol, *case_, {nullptr, call->arguments, message->span}, reply_is_optional);
        }
    }
    if (call && call->callee->kind == ast::ExprKind::enum_literal) {
        auto const& literal = ast::as<ast::Literal>(*call->callee);
        Case const* case_ = parts_.cases.named_case(protocol, literal.path[0]);
        return case_ ? parts_.cases.case_with_arguments(protocol, *case_,
                                                        {nullptr, call->arguments, message->span},
                                                        reply_is_optional)
                     : parts_.cases.unknown_case(protocol, literal.path[0]);
    }
    // A plain name may be a case, unless a variable or declaration shadows it.
    if (auto const* name = ast::get_if<ast::NameExpr>(message);
        name && !find_local(name->name.text)) {
        if (Case const* case_ = parts_.cases.find_case(protocol, name->name.text);
            case_ && !body_.context.scope->find(name->name.text)) {
            record_name(environment_, name->span, case_, protocol);
            return parts_.cases.case_with_fields(protocol, *case_, {}, message->span,
                                                 reply_is_optional);
        }
    }
    return check_as(message, protocol);
}

// -- groups

/// Finds the members for which `join` would panic, as far as the expression names its actor.
static std::optional<Diagnostic> find_unfit_member(Expr const& member)
{
    Actor const* const actor =
        member.kind == ExprKind::intrinsic ? as<IntrinsicCall>(member).actor : nullptr;
    if (actor != nullptr && actor->grain) {
        return diagnostic(Code::S0005, member.span, "a grain cannot join a group")
            .note("it would miss messages while it is inactive")
            .suggest("let an actor join, and send to the grain from there");
    }
    if (actor != nullptr && actor->options.mailbox.policy == MailboxPolicy::drop_oldest) {
        return diagnostic(Code::S0005, member.span,
                          "an actor with the mailbox policy `.drop_oldest` cannot join a group")
            .note("it would lose messages without a `Gap`")
            .suggest("choose another policy; a group never waits for a full mailbox");
    }
    return std::nullopt;
}

Expr* GroupCalls::method(Expr* receiver, ast::Name name, CallArguments const& arguments)
{
    if (name.text != "join" && name.text != "publish") {
        return nullptr;
    }
    TypeRef const published = resolve(resolve(receiver->type)->arguments[0]);
    bool const is_message =
        published->kind == TypeKind::variants && published->variants->kind == VariantsKind::message;
    if (!is_message && published->kind != TypeKind::parameter &&
        published->kind != TypeKind::error) {
        return wrong_message_type(receiver->span);
    }
    return name.text == "join" ? join(receiver, arguments) : publish(receiver, arguments);
}

Expr* GroupCalls::wrong_message_type(Span span)
{
    return fail(
        diagnostic(Code::S2001, span, "a group needs exactly one message type")
            .suggest("declare `message NewsMsg { … }`, and write `cluster.group[NewsMsg](name)`"));
}

// A publication is a `send` to the group, so that the rules for sent values and for loops apply.
Expr* GroupCalls::publish(Expr* receiver, CallArguments const& arguments)
{
    if (auto problem = find_naming_error("`publish`", {"message"}, arguments.written)) {
        return fail(std::move(*problem));
    }
    if (arguments.written.size() != 1 || !arguments.written[0].value) {
        return wrong_argument_count("`publish`", 1, arguments.written.size(), arguments.span);
    }
    Expr* message = parts_.messages.message_argument(resolve(receiver->type)->arguments[0],
                                                     arguments.written[0].value, true);
    if (message->kind == ExprKind::construct_case &&
        as<ConstructCase>(*message).case_->reply_field >= 0) {
        return fail(
            diagnostic(Code::S2001, message->span, "a message with a `Reply` cannot be published")
                .note("a request has one reply, but a group has any number of members")
                .suggest("publish an `ActorRef` to which the members can send their replies"));
    }
    auto* const made =
        intrinsic(Intrinsic::send, {receiver, message}, scalar(TypeKind::void_), arguments.span);
    made->text = "publish";
    return made;
}

Expr* GroupCalls::join(Expr* receiver, CallArguments const& arguments)
{
    Expr* made = parts_.function_calls.call_function(
        builtin_method(*environment_.builtins.group, "join"), arguments, nullptr, {});
    if (made->kind != ExprKind::call || is_error(as<Call>(*made).arguments[1])) {
        return made;
    }
    Expr const* member = as<Call>(*made).arguments[1];
    if (auto problem = find_unfit_member(*member)) {
        return fail(std::move(*problem));
    }
    TypeRef const accepted = resolve(resolve(member->type)->arguments[0]);
    TypeRef const published = resolve(resolve(receiver->type)->arguments[0]);
    TypeRef const event = environment_.types.variants(environment_.builtins.group_event);
    auto const accepts = [&](TypeRef protocol) {
        return accepted->kind == TypeKind::one_of &&
               std::ranges::any_of(accepted->arguments,
                                   [&](TypeRef one) { return inference_.unify(one, protocol); });
    };
    if (published->kind == TypeKind::error || (accepts(published) && accepts(event))) {
        return made;
    }
    return fail(
        diagnostic(Code::S0005, member->span,
                   "a member of this group must accept {} and `cluster.GroupEvent`, found {}",
                   show(published), show(member->type))
            .note("a member that misses messages receives `Gap`, a case of `cluster.GroupEvent`")
            .suggest(fmt::format("declare the actor with `implements {}, cluster.GroupEvent`",
                                 to_string(published))));
}

// -- queries

constexpr std::string_view query_prefix = "by_";
constexpr std::string_view count_prefix = "count_by_";

/// Returns the `by_` or `count_by_` with which the name begins, or an empty string.
static std::string_view prefix_of(ast::Name name)
{
    return name.text.starts_with(query_prefix)   ? query_prefix
           : name.text.starts_with(count_prefix) ? count_prefix
                                                 : "";
}

Expr* Queries::query(Actor& actor, ast::Call const& expression, ast::Name name)
{
    if (!actor.grain || prefix_of(name).empty()) {
        return nullptr;
    }
    auto const index = std::ranges::find(actor.indexes, name.text.substr(prefix_of(name).size()),
                                         &GrainIndex::name);
    if (index != actor.indexes.end()) {
        // An index on anything but the fields of the rows has been reported at its declaration.
        bool const is_valid = std::ranges::all_of(index->fields, [&](std::string_view field) {
            return actor.row && std::ranges::count(actor.row->fields, field, &Field::name) != 0;
        });
        return is_valid ? call(actor, *index, expression, name) : error_node(expression.span);
    }
    // For a grain without a key, this may be a function that takes the reference to the grain.
    if (actor.parameters.empty() && body_.context.scope->find(name.text)) {
        return nullptr;
    }
    return no_index(actor, name);
}

Expr* Queries::no_index(Actor const& grain, ast::Name name)
{
    std::string_view const field = name.text.substr(prefix_of(name).size());
    auto problem =
        diagnostic(Code::S0002, name.span, "`{}` has no index on `{}`", grain.name, field);
    Names queries;
    for (GrainIndex const& index : grain.indexes) {
        queries.push_back(environment_.keep(fmt::format("{}{}", prefix_of(name), index.name)));
        if (index.fields.front() == field) {
            return fail(problem.suggest(fmt::format(
                "write `{}`, which takes `{}` as its first argument", queries.back(), field)));
        }
    }
    if (auto const column = std::ranges::find(grain.columns, field, &ExposedField::name);
        column != grain.columns.end()) {
        return fail(problem.at(column->span, "declared here, with `@column`")
                        .suggest("write `@index` instead of `@column`"));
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
        problem.suggest(field.find("_and_") == field.npos
                            ? fmt::format("declare the field as `@index var {}`", field)
                            : "list the fields in this order before the grain, as in "
                              "`@index(author, created)`");
    }
    return fail(std::move(problem));
}

/// Checks that values for all fields but the last come first, and that at most one more value
/// has no name. `named` lists the other parameters.
static std::optional<Diagnostic> find_misplaced_value(GrainIndex const& index, Names const& named,
                                                      ast::Call const& call, ast::Name name)
{
    std::size_t const fields = index.fields.size();
    std::size_t values = 0;
    while (values < call.arguments.size() && !call.arguments[values].name) {
        ++values;
    }
    if (values + 1 < fields) {
        return diagnostic(Code::S2001, call.span, "`{}` needs a value for `{}`", name.text,
                          index.fields[values])
            .suggest(
                fmt::format("write `{}({}, …)`; only the last field can have a range or no value",
                            name.text, fmt::join(std::span(index.fields).first(fields - 1), ", ")));
    }
    if (values > fields) {
        ast::Expr const* const extra = call.arguments[fields].value;
        return diagnostic(Code::S2001, extra ? extra->span : call.span,
                          "`{}` takes only {} without a name", name.text,
                          fields == 1 ? "one argument" : fmt::format("{} arguments", fields))
            .suggest(fmt::format("name this argument: {}",
                                 option_choices({named.begin() + 1, named.end()})));
    }
    auto problem = find_naming_error(quoted(name.text), named, call.arguments.subspan(fields - 1));
    if (problem && problem->code == Code::S0001 && problem->help.empty()) {
        problem->suggest(fmt::format("pass the values of the fields without names, and then {}",
                                     option_choices({named.begin() + 1, named.end()})));
    }
    return problem;
}

void require_limit(Environment& environment, ast::Call const& call, ast::Name name)
{
    if (std::ranges::none_of(call.arguments,
                             [](auto const& one) { return one.name.text == "limit"; })) {
        environment.report(
            diagnostic(Code::S2001, call.span, "`{}` can find many grains, so it needs a `limit`",
                       name.text)
                .suggest("add `limit: 100` for one page, or `limit: null` for all of them"));
    }
}

Expr* Queries::call(Actor& grain, GrainIndex const& index, ast::Call const& expression,
                    ast::Name name)
{
    bool const counts = prefix_of(name) == count_prefix;
    Names const parameters = counts ? Names{"value", "from", "to"}
                                    : Names{"value", "from", "to", "descending", "limit", "after"};
    if (auto problem = find_misplaced_value(index, parameters, expression, name)) {
        return fail(std::move(*problem));
    }
    TypeRef const row = environment_.types.structure(grain.row);
    TypeRef const last = type_of_column(grain, index.fields.back());
    TypeRef const bound = without_option(last);
    std::vector<TypeRef> wanted{last,
                                bound,
                                bound,
                                scalar(TypeKind::boolean),
                                scalar(TypeKind::i64),
                                environment_.option(row)};
    std::vector<Expr*> arguments(wanted.size(), nullptr);
    for (std::size_t position = 0; position < expression.arguments.size(); ++position) {
        ast::Argument const& argument = expression.arguments[position];
        if (!argument.value) {
            return fail(Code::S2001, expression.span, "a query takes values, not types");
        }
        if (position + 1 < index.fields.size()) {
            arguments.push_back(
                check_as(argument.value, type_of_column(grain, index.fields[position])));
            continue;
        }
        auto const parameter =
            argument.name ? std::ranges::find(parameters, argument.name.text) : parameters.begin();
        auto const at = static_cast<std::size_t>(parameter - parameters.begin());
        if (*parameter != "limit" || argument.value->kind != ast::ExprKind::null_literal) {
            arguments[at] = check_as(argument.value, wanted[at]);
        }
    }
    Expr const* const range = arguments[1] ? arguments[1] : arguments[2];
    if (range && arguments[0]) {
        return fail(
            diagnostic(Code::S2001, range->span, "`{}` takes either a value or a range", name.text)
                .suggest("remove the value, or remove `from` and `to`"));
    }
    if (range && bound->kind == TypeKind::variants) {
        return fail(diagnostic(Code::S2001, range->span,
                               "`{}` takes no range, because {} is an enum", name.text, show(bound))
                        .note("an index holds the names of the cases, not their order")
                        .suggest("make one query for each case"));
    }
    if (!counts && !(index.is_unique && arguments[0])) {
        require_limit(environment_, expression, name);
    }
    TypeRef const result = environment_.result(
        counts ? scalar(TypeKind::i64) : environment_.list(row), environment_.open_error());
    IntrinsicCall* const made =
        intrinsic(counts ? Intrinsic::count : Intrinsic::query, arguments, result, expression.span);
    made->actor = &grain;
    made->text = index.name;
    return made;
}

} // namespace janus::semantics

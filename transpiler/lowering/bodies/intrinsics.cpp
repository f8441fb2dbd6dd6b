//! Lowers the operations that are built into the compiler, such as `spawn`, `send` and `assert`.

#include <algorithm>

#include <fmt/format.h>

#include "lowering/bodies/parts.hpp"
#include "lowering/values/effects.hpp"
#include "lowering/values/literals.hpp"
#include "semantics/program/posts.hpp"
#include "semantics/program/text/stored_names.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/program/view.hpp"

namespace janus::lowering {

using namespace semantics;

// -- Dispatch, and calls of the library

namespace {

/// Returns the runtime function that takes the arguments as they are, or an empty string.
std::string_view runtime_function_of(Intrinsic which)
{
    switch (which) {
    case Intrinsic::print:
        return "janus::print";
    case Intrinsic::println:
        return "janus::println";
    case Intrinsic::eprint:
        return "janus::eprint";
    case Intrinsic::eprintln:
        return "janus::eprintln";
    case Intrinsic::min:
        return "janus::min";
    case Intrinsic::max:
        return "janus::max";
    case Intrinsic::abs:
        return "janus::abs";
    case Intrinsic::to_text:
        return "janus::to_text";
    case Intrinsic::mask:
        return "janus::masked";
    case Intrinsic::error_name:
        return "janus::error_name";
    case Intrinsic::hash:
        return "janus::hash";
    default:
        return "";
    }
}

bool prints(Intrinsic which)
{
    return which == Intrinsic::print || which == Intrinsic::println || which == Intrinsic::eprint ||
           which == Intrinsic::eprintln;
}

} // namespace

cpp::Expr as_time(Expr const& given, cpp::Expr spelled, std::string_view unit)
{
    bool const is_time = is_library_type(given.type, {"Duration", "Timestamp"});
    return is_time ? spelled : cpp::call("janus::" + std::string(unit), {std::move(spelled)});
}

cpp::Expr Intrinsics::milliseconds(Expr& expression)
{
    return as_time(expression, value(expression, use_pass));
}

cpp::Expr Intrinsics::stored_key(std::string_view name) const
{
    return text_literal(stored_name_of_old_field(*shape_.actor, name));
}

cpp::Expr Intrinsics::intrinsic(Expr& expression)
{
    auto& made = as<IntrinsicCall>(expression);
    switch (made.intrinsic) {
    case Intrinsic::spawn_actor:
    case Intrinsic::grain_reference:
    case Intrinsic::activate_grain:
    case Intrinsic::spawn_remote:
    case Intrinsic::start_supervisor:
        return spawn(expression);
    case Intrinsic::send:
    case Intrinsic::try_send:
    case Intrinsic::post:
    case Intrinsic::enlist:
    case Intrinsic::send_after:
        return send(expression);
    case Intrinsic::ask:
        return ask(expression);
    case Intrinsic::query:
    case Intrinsic::count:
        return query(made);
    case Intrinsic::self_ref:
        return cpp::call(fmt::format("janus::self<{}>", module_.spell_class(*shape_.actor)), {});
    case Intrinsic::stop_self: {
        std::vector<cpp::Expr> reason;
        for (Expr* argument : made.arguments) {
            reason.push_back(value(*argument, use_read));
        }
        return cpp::call("janus::stop_self", std::move(reason));
    }
    case Intrinsic::cluster_idle:
    case Intrinsic::cluster_run: {
        bool const idle = made.intrinsic == Intrinsic::cluster_idle;
        return parts_.calls.awaited(
            cpp::call(idle ? "janus::cluster::idle" : "janus::cluster::run", {}), "auto",
            AwaitNames::of_call(idle ? "idle" : "run"), expression.type,
            parts_.calls.take_result_variable());
    }
    case Intrinsic::receive_message:
        return receive_message(expression);
    case Intrinsic::acknowledgement:
        return cpp::call("janus::any_reply", {value(*made.arguments[0], use_read)});
    case Intrinsic::unhandled:
        // The message has an effect, because the code after the `receive` continues.
        return cpp::call("janus::unhandled",
                         {value(*made.arguments[0], use_read), cpp::name("true")});
    case Intrinsic::await_task: {
        ResultVariable const wanted = parts_.calls.take_result_variable();
        cpp::Expr const task =
            operands({{made.arguments[0], use_read}}, OperandOrder::unspecified, &expression)[0];
        return parts_.calls.awaited(cpp::method(task, "join", {}), "auto",
                                    {temporary_name(name_hint(*made.arguments[0]), "join"),
                                     temporary_name(name_hint(*made.arguments[0]), "result")},
                                    expression.type, wanted);
    }
    case Intrinsic::supervisor_child:
    case Intrinsic::start_child:
    case Intrinsic::start_remote_child:
        return child(expression);
    case Intrinsic::log:
        return log(expression);
    case Intrinsic::assert_:
        return assertion(made);
    default:
        return library_call(made);
    }
}

cpp::Expr Intrinsics::library_call(IntrinsicCall& made)
{
    std::vector<Operand> wanted;
    for (Expr* argument : made.arguments) {
        if (!argument) {
            continue;
        }
        // These functions convert a literal themselves, so it needs no explicit type.
        bool const literal =
            argument->kind == ExprKind::string || argument->kind == ExprKind::integer;
        bool const converts = prints(made.intrinsic) || made.intrinsic == Intrinsic::remind ||
                              made.intrinsic == Intrinsic::remind_cron ||
                              made.intrinsic == Intrinsic::forget;
        wanted.push_back({argument, converts && literal ? use_pass : use_read});
    }
    if (std::string_view const name = runtime_function_of(made.intrinsic); !name.empty()) {
        return cpp::call(std::string(name), operands(wanted, OperandOrder::unspecified, &made));
    }
    switch (made.intrinsic) {
    case Intrinsic::cache_get:
        return cached("get", operands(wanted));
    case Intrinsic::cache_put:
        return cached("put", operands(wanted));
    case Intrinsic::cache_drop:
        return cached("drop", operands(wanted));
    case Intrinsic::format_text: {
        auto parts = operands(wanted);
        parts.push_back(text_literal(made.text));
        return cpp::call("janus::format_text", std::move(parts));
    }
    case Intrinsic::open_error: {
        std::vector<cpp::Expr> parts{text_literal(made.text)};
        auto arguments = operands(wanted);
        if (!arguments.empty()) {
            parts.push_back(cpp::call("janus::concat", std::move(arguments)));
        }
        return cpp::construct("janus::Error", std::move(parts));
    }
    case Intrinsic::flags_has:
        return cpp::call("janus::flags_has", operands(wanted));
    case Intrinsic::remind_cron:
        return cpp::call("janus::grain_remind_cron", operands(wanted));
    case Intrinsic::remind:
    case Intrinsic::forget: {
        auto parts = operands(wanted);
        for (std::size_t at = 1; at < parts.size(); ++at) {
            parts[at] = as_time(*wanted[at].expression, parts[at]);
        }
        bool const reminds = made.intrinsic == Intrinsic::remind;
        return cpp::call(reminds ? "janus::grain_remind" : "janus::grain_forget", std::move(parts));
    }
    case Intrinsic::old_has:
        if (made.arguments[0]->kind == ExprKind::string) {
            return cpp::method(cpp::name("old"), "has",
                               {stored_key(as<Text>(*made.arguments[0]).value)});
        }
        return cpp::method(cpp::name("old"), "has", operands(wanted));
    case Intrinsic::old_field:
        return cpp::method(cpp::name("old"), fmt::format("get<{}>", module_.spell(made.type)),
                           {stored_key(made.text)});
    case Intrinsic::deactivate:
        return cpp::call("janus::deactivate", operands(wanted));
    case Intrinsic::whereis: {
        TypeRef const actor = made.type->arguments[0];
        std::string const message = module_.spell(actor->arguments[0]);
        return cpp::call(fmt::format("janus::whereis<{}>", message), operands(wanted));
    }
    default:
        module_.unsupported(made.span, "this built-in function");
        return cpp::name("");
    }
}

cpp::Expr Intrinsics::cached(std::string_view function, std::vector<cpp::Expr> arguments) const
{
    cpp::Expr cache = cpp::name(module_.names.cache(shape_.actor));
    if (!body_.actor_object.empty()) {
        cache = cpp::arrow(cpp::name(body_.actor_object), cache.text);
    }
    return cpp::method(std::move(cache), std::string(function), std::move(arguments));
}

cpp::Expr Intrinsics::log(Expr& expression)
{
    auto& made = as<IntrinsicCall>(expression);
    std::vector<Operand> wanted{{made.arguments[0], use_pass}};
    // The message is followed by the name and the value of each field.
    for (std::size_t i = 2; i < made.arguments.size(); i += 2) {
        wanted.push_back({made.arguments[i], use_read});
    }
    TypeRef const type = made.arguments[0]->type;
    bool const text = type->kind == TypeKind::structure && type->structure->name == "String";
    auto parts = operands(wanted, OperandOrder::unspecified, &made);
    std::vector<cpp::Expr> arguments{text ? parts[0] : cpp::call("janus::to_text", {parts[0]})};
    std::vector<cpp::Expr> fields;
    for (std::size_t i = 1; i < parts.size(); ++i) {
        auto const& key = as<Text>(*made.arguments[2 * i - 1]);
        fields.push_back(cpp::construct("", {text_literal(key.value), parts[i]}));
    }
    if (!fields.empty()) {
        arguments.push_back(cpp::construct("", std::move(fields)));
    }
    return cpp::call("janus::log::" + std::string(made.text), std::move(arguments));
}

// -- Assertions

std::string Intrinsics::assertion_text(IntrinsicCall const& made) const
{
    std::string const condition =
        module_.tests ? module_.text_of(made.arguments[0]->span) : std::string();
    return condition.empty() ? "assertion failed" : "assertion failed: " + condition;
}

cpp::Expr Intrinsics::compared_assertion(IntrinsicCall& made, Binary& comparison)
{
    auto parts = operands({{comparison.left, use_read}, {comparison.right, use_read}});
    auto const held = [&](cpp::Expr& part, Expr& operand, std::string_view hint) {
        bool const stays = part.kind == cpp::ExprKind::name && effect_of(operand) != Effect::any;
        if (!stays) {
            part = cpp::name(temporary(hint, operand.type, std::move(part)));
        }
    };
    held(parts[0], *comparison.left, "left");
    held(parts[1], *comparison.right, "right");
    Stmts failure = collected_separately(
        [&] {
            cpp::Expr text = made.arguments.size() > 1
                                 ? value(*made.arguments[1], use_pass)
                                 : text_literal(module_.text_of(comparison.span));
            add(cpp::expression(
                cpp::call("janus::comparison_failed", {std::move(text), parts[0], parts[1]})));
        },
        made.span);
    cpp::Expr holds =
        parts_.operators.compute(comparison.op, parts[0], parts[1], comparison.left->type);
    add(cpp::if_(cpp::negate(std::move(holds)), std::move(failure)));
    return cpp::name("");
}

cpp::Expr Intrinsics::assertion(IntrinsicCall& made)
{
    // The checker sets `text` to "secret" if a failure must not show the operands.
    if (module_.tests && made.arguments[0]->kind == ExprKind::binary && made.text != "secret") {
        return compared_assertion(made, as<Binary>(*made.arguments[0]));
    }
    cpp::Expr condition = value(*made.arguments[0], use_read);
    Stmts failure = collected_separately(
        [&] {
            cpp::Expr text = made.arguments.size() > 1 ? value(*made.arguments[1], use_pass)
                                                       : text_literal(assertion_text(made));
            add(panic_statement("P004", std::move(text)));
        },
        made.span);
    add(cpp::if_(cpp::negate(std::move(condition)), std::move(failure)));
    return cpp::name("");
}

// -- Starting actors and supervisors

cpp::Expr Intrinsics::spawn(Expr& expression)
{
    auto& made = as<IntrinsicCall>(expression);
    ResultVariable const wanted = parts_.calls.take_result_variable();
    std::vector<Operand> arguments;
    for (Expr* argument : made.arguments) {
        arguments.push_back({argument, use_take});
    }
    auto parts = operands(arguments);
    auto const call = [&](std::string_view function) {
        std::string const actor = module_.spell(*made.actor, made.type_arguments);
        return cpp::call(fmt::format("{}<{}>", function, actor), std::move(parts));
    };
    switch (made.intrinsic) {
    case Intrinsic::spawn_actor:
        return call("janus::spawn");
    case Intrinsic::spawn_remote:
        if (made.text.empty()) {
            // The node's name is evaluated last, but is the first argument.
            std::rotate(parts.begin(), parts.end() - 1, parts.end());
            parts[0] = cpp::call("janus::NodeChoice::named", {parts[0]});
        } else {
            parts.insert(parts.begin(),
                         cpp::call(fmt::format("janus::NodeChoice::{}", made.text), {}));
        }
        return parts_.calls.awaited(call("janus::spawn_on"), "auto", AwaitNames::of_call("spawn"),
                                    expression.type, wanted);
    case Intrinsic::grain_reference:
        return call("janus::grain");
    case Intrinsic::activate_grain:
        return call("janus::activate");
    default:
        return parts_.calls.awaited(
            cpp::call(fmt::format("janus::start<{}>", module_.spell(*made.supervisor)),
                      std::move(parts)),
            "auto", AwaitNames::of_call("start"), expression.type, wanted);
    }
}

cpp::Expr Intrinsics::child(Expr& expression)
{
    auto& made = as<IntrinsicCall>(expression);
    ResultVariable const wanted = parts_.calls.take_result_variable();
    bool const is_remote = made.intrinsic == Intrinsic::start_remote_child;
    bool const starts = is_remote || made.intrinsic == Intrinsic::start_child;
    if (expression.type->kind == TypeKind::supervisor_ref && !starts) {
        auto parts = operands({{made.arguments[0], use_read}, {made.arguments[1], use_pass}});
        return cpp::method(parts[0], "supervisor", {parts[1]});
    }
    bool const computed = expression.type->kind == TypeKind::option;
    TypeRef const reference = computed ? expression.type->arguments[0] : expression.type;
    // Starting a child of a pool needs its class. Looking up a child needs only its protocol.
    std::string const which = made.supervisor ? module_.spell(*made.supervisor)
                              : starts        ? module_.spell(*made.actor, made.type_arguments)
                                              : module_.spell(reference->arguments[0]);
    std::vector<Operand> list{{made.arguments[0], use_read}, {made.arguments[1], use_pass}};
    for (std::size_t i = 2; i < made.arguments.size(); ++i) {
        list.push_back({made.arguments[i], use_take});
    }
    auto parts = operands(list);
    if (is_remote) {
        return parts_.calls.awaited(
            cpp::call(fmt::format("janus::start_child_on<{}>", which), std::move(parts)), "auto",
            AwaitNames::of_call("start_child"), expression.type, wanted);
    }
    cpp::Expr const supervisor = parts[0];
    parts.erase(parts.begin());
    std::string const name = fmt::format("{}{}>",
                                         starts     ? "start_child<"
                                         : computed ? "find_child<"
                                                    : "child<",
                                         which);
    cpp::Expr called = cpp::method(supervisor, name, std::move(parts));
    if (!starts) {
        return called;
    }
    return parts_.calls.awaited(std::move(called), "auto", AwaitNames::of_call("start_child"),
                                expression.type, wanted);
}

// -- Messages and queries

/// C++ evaluates the receiver of a method first, but several arguments in any order.
static OperandOrder order_of_sending(std::vector<Operand> const& wanted)
{
    return wanted.size() > 2 ? OperandOrder::unspecified : OperandOrder::left_to_right;
}

cpp::Expr Intrinsics::send(Expr& expression)
{
    auto& made = as<IntrinsicCall>(expression);
    if (is_durable_call(made)) {
        body_.bare_case = made.arguments[1];
        cpp::Expr step =
            cpp::call("janus::workflow_ask", operands({{made.arguments[2], use_pass},
                                                       {made.arguments[0], use_read},
                                                       {made.arguments[1], use_take}}));
        step.workflow_call = cpp::WorkflowCall::other;
        return step;
    }
    std::vector<Operand> wanted;
    for (Expr* argument : made.arguments) {
        wanted.push_back({argument, argument == made.arguments.back() ? use_take : use_read});
    }
    // The case is sent by itself, without the variant around it.
    body_.bare_case = made.arguments.back();
    auto parts = operands(wanted, order_of_sending(wanted));
    if (made.intrinsic == Intrinsic::send_after) {
        parts[0] = as_time(*made.arguments[0], parts[0]);
        return cpp::call("janus::send_after", std::move(parts));
    }
    if (made.intrinsic == Intrinsic::try_send) {
        return cpp::method(parts[0], "try_send", {parts[1]});
    }
    if (made.intrinsic == Intrinsic::post || made.intrinsic == Intrinsic::enlist) {
        return cpp::method(parts[0], made.intrinsic == Intrinsic::post ? "post" : "enlist",
                           {parts[1]});
    }
    std::string const method(made.text.empty() ? "send" : made.text);
    if (!made.in_loop) {
        return cpp::method(parts[0], method, {parts[1]});
    }
    return parts_.calls.awaited(cpp::method(parts[0], method + "_when_ready", {parts[1]}), "auto",
                                {temporary_name(name_hint(*made.arguments[1]), "send")},
                                expression.type, {});
}

cpp::Expr Intrinsics::ask(Expr& expression)
{
    auto& made = as<IntrinsicCall>(expression);
    ResultVariable const reply_value = parts_.calls.take_result_variable();
    std::vector<Operand> wanted{{made.arguments[0], use_read}, {made.arguments[1], use_take}};
    // The arguments are the target, the message, and optionally the timeout and the key.
    bool const has_key = made.arguments.size() > 3;
    if (has_key) {
        wanted.push_back({made.arguments[3], use_pass});
    }
    Expr* const timeout = made.arguments.size() > 2 ? made.arguments[2] : nullptr;
    if (timeout) {
        wanted.push_back({timeout, use_pass});
    }
    body_.bare_case = made.arguments[1];
    auto parts = operands(wanted, order_of_sending(wanted));
    if (timeout) {
        parts.back() = as_time(*timeout, parts.back());
    }
    if (has_key) {
        return parts_.calls.awaited(cpp::call("janus::ask_with_key", std::move(parts)), "auto",
                                    AwaitNames::of_request(name_hint(*made.arguments[1])),
                                    expression.type, reply_value);
    }
    std::vector<cpp::Expr> arguments(parts.begin() + 1, parts.end());
    return parts_.calls.awaited(cpp::method(parts[0], "ask", std::move(arguments)), "auto",
                                AwaitNames::of_request(name_hint(*made.arguments[1])),
                                expression.type, reply_value);
}

cpp::Expr Intrinsics::send_reply(Call& made)
{
    Expr& reply_value = *made.arguments[1];
    if (reply_value.type->kind == TypeKind::never) {
        auto parts =
            operands({{made.arguments[0], use_read, /*place=*/true}, {&reply_value, use_store}},
                     OperandOrder::left_to_right);
        return cpp::method(parts[0], "send", {parts[1]});
    }
    auto const* conversion =
        reply_value.kind == ExprKind::convert ? &as<Convert>(reply_value) : nullptr;
    if (conversion && conversion->conversion == Conversion::ok) {
        if (is_void(conversion->operand->type)) {
            into(*conversion->operand, Target{});
            return cpp::method(value(*made.arguments[0], use_read), "send", {});
        }
        auto parts = operands(
            {{made.arguments[0], use_read, /*place=*/true}, {conversion->operand, use_store}},
            OperandOrder::left_to_right);
        return cpp::method(parts[0], "send", {parts[1]});
    }
    std::string const fail = made.is_refusal ? "refuse" : "fail";
    if (conversion && conversion->conversion == Conversion::fail) {
        Expr* error = conversion->operand;
        // `fail` accepts any error, so the conversion to the open error type is unnecessary.
        if (error->kind == ExprKind::convert &&
            as<Convert>(*error).conversion == Conversion::error_widen) {
            error = as<Convert>(*error).operand;
        }
        auto parts = operands({{made.arguments[0], use_read, /*place=*/true}, {error, use_take}},
                              OperandOrder::left_to_right);
        return cpp::method(parts[0], fail, {parts[1]});
    }
    // Whether the reply is a success is known only at run time.
    Expr* outcome = &reply_value;
    if (conversion && conversion->conversion == Conversion::result_error) {
        outcome = conversion->operand;
    }
    std::string name;
    cpp::Expr const content = parts_.control_flow.attempt(*outcome, name);
    cpp::Expr const reply = value(*made.arguments[0], use_read);
    std::vector<cpp::Expr> sent;
    if (!is_void(outcome->type->arguments[0])) {
        sent.push_back(content);
    }
    Stmts success{cpp::expression(cpp::method(reply, "send", std::move(sent)))};
    Stmts failure{
        cpp::expression(cpp::method(reply, fail, {cpp::method(cpp::name(name), "error", {})}))};
    add(cpp::if_(cpp::method(cpp::name(name), "is_ok", {}), std::move(success),
                 std::move(failure)));
    return cpp::name("");
}

cpp::Expr Intrinsics::receive_message(Expr& expression)
{
    auto& made = as<IntrinsicCall>(expression);
    ResultVariable const result = parts_.calls.take_result_variable();
    TypeRef const message = made.arguments.empty() ? made.type : made.type->arguments[0];
    std::string const inner = names_.make("inner");
    std::vector<cpp::Expr> time;
    if (!made.arguments.empty()) {
        time.push_back(milliseconds(*made.arguments[0]));
    }
    bool const limited = !time.empty();
    add(cpp::declare(fmt::format("janus::InnerReceive<{}>", module_.spell(message)), inner));
    return parts_.calls.awaited(
        cpp::method(cpp::name(inner), limited ? "message_for" : "message", std::move(time)), "auto",
        {"receiving", "received"}, expression.type, result);
}

cpp::Expr Intrinsics::query(IntrinsicCall& made)
{
    // These members of `janus::Query` are in the order of the intrinsic's arguments.
    static constexpr char const* members[] = {".equals",     ".from",  ".to",
                                              ".descending", ".limit", ".after"};
    ResultVariable const rows = parts_.calls.take_result_variable();
    std::vector<Operand> written;
    for (Expr* argument : made.arguments) {
        if (argument) {
            written.push_back(
                {argument, argument->kind == ExprKind::integer ? use_pass : use_read});
        }
    }
    std::ranges::sort(written, {}, [](Operand const& one) { return one.expression->span.begin; });
    std::vector<cpp::Expr> const values = operands(written);
    std::vector<cpp::Expr> initialisers;
    Actor const& grain = *made.actor;
    auto const& fields = std::ranges::find(grain.indexes, made.text, &GrainIndex::name)->fields;
    bool const counts = made.intrinsic == Intrinsic::count;
    std::string const method = fmt::format("{}by_{}", counts ? "count_" : "", made.text);
    std::string const selection = names_.make(temporary_name(method, "query"));
    std::vector<cpp::Expr> arguments{text_literal(made.text), cpp::name(selection)};
    for (std::size_t at = 0; at < made.arguments.size(); ++at) {
        auto const given = std::ranges::find(written, made.arguments[at], &Operand::expression);
        if (given == written.end()) {
            continue;
        }
        cpp::Expr const& spelled = values[static_cast<std::size_t>(given - written.begin())];
        if (at < std::size(members)) {
            initialisers.push_back(cpp::binary("=", cpp::name(members[at]), spelled));
        } else { // The runtime deduces the type, which a literal would not have by itself.
            TypeRef const leading = type_of_column(grain, fields[at - std::size(members)]);
            arguments.push_back(cpp::call(module_.spell(leading), {spelled}));
        }
    }
    std::string const last = module_.spell(type_of_column(grain, fields.back()));
    std::string const type =
        counts ? fmt::format("janus::CountQuery<{}>", last)
               : fmt::format("janus::Query<{}, {}>", last,
                             module_.spell(made.type->arguments[0]->arguments[0]));
    add(cpp::declare(type + " const", selection, cpp::construct("", std::move(initialisers))));
    cpp::Expr task = cpp::call(fmt::format("janus::grain_{}<{}>", counts ? "count" : "query",
                                           module_.spell(*made.actor, made.type_arguments)),
                               std::move(arguments));
    return parts_.calls.awaited(std::move(task), "auto", AwaitNames::of_call(method), made.type,
                                rows);
}

} // namespace janus::lowering

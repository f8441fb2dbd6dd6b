#include "lowering/declarations/actor_handler.hpp"

#include "lowering/declarations/actor_dispatch.hpp"
#include "lowering/declarations/actor_members.hpp"
#include "lowering/declarations/functions.hpp"
#include "lowering/spelling/arm_names.hpp"
#include "semantics/program/value_parts.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace janus::lowering {

using namespace semantics;

namespace {

class Handler {
public:
    Handler(ModuleContext& module, Actor& actor, cpp::Actor& made)
        : module_(module), actor_(actor), made_(made), taken_(module.names.members(&actor))
    {
        for (Arm const& arm : actor.arms) {
            waits_ = waits_ || arm.suspends;
            acknowledges_ = acknowledges_ || (arm.acknowledgement && !matches_reply_field(arm));
        }
    }

    void run()
    {
        std::vector<std::string> const names = arm_names(module_, actor_);
        // The first arms of a workflow describe `janus::workflow_handle` to the analyses.
        std::size_t const first =
            actor_.workflow ? actor_.workflow->protocol->variants->cases.size() : 0;
        for (std::size_t at = first; at < names.size(); ++at) {
            add_arm(actor_.arms[at], names[at]);
        }
        if (inherits_run()) {
            return;
        }
        if (!actor_.arms.empty()) {
            made_.functions.push_back(handle());
        }
        if (actor_.message_body) {
            made_.functions.push_back(message_function());
        }
        if (actor_.after_body) {
            add_after();
        }
        for (cpp::Function& function : functions_) {
            made_.functions.push_back(std::move(function));
        }
        loop();
    }

private:
    /// Returns whether `janus::WorkflowGrain::run` suffices. A view would need `handle`.
    bool inherits_run() const
    {
        return actor_.workflow && actor_.protocols.size() == 1 && arms_.empty() &&
               !actor_.after_body && std::ranges::none_of(actor_.exposed, &ExposedCase::is_view);
    }

    std::string free_name(std::string name)
    {
        std::string const stem = name;
        NameSet const& declared = module_.names.declared(&module_.module);
        for (int number = 2; taken_.contains(name) || declared.contains(name); ++number) {
            name = fmt::format("{}_{}", stem, number);
        }
        taken_.insert(name);
        return name;
    }

    void add_arm(Arm& arm, std::string const& function)
    {
        LoweredArm lowered;
        lowered.arm = &arm;
        lowered.function = free_name(spell_name(function));
        LocalNames names = names_around(module_, &actor_);
        names.open();
        cpp::Function made;
        made.owner = made_.name;
        made.name = lowered.function;
        made.result = arm.suspends ? "janus::Task<>" : "void";
        made.place = arm.span.begin;
        made.written = arm.span;
        Body body(module_, names, {nullptr, arm.suspends, true, &actor_, arm.reductions});
        bind_members(module_, actor_, body);
        LocalUsage usage = local_usage_in(*arm.body);
        if (arm.names_message) {
            add_message(*actor_.message_local, usage, body, names, made);
        }
        Bindings bindings;
        body.test(*arm.pattern, cpp::name("message"), bindings);
        LocalUsage const in_guard = arm.guard ? local_usage_in(*arm.guard) : LocalUsage{};
        for (auto const& [local, path] : bindings.locals) {
            // A reply is passed even if only the guard uses it, so that it ends with the arm.
            if (usage.uses(local) || !in_guard.uses(local) || may_hold_reply(local->type)) {
                add_parameter(*local, usage, body, names, made, lowered);
            }
        }
        if (arm.acknowledgement) {
            std::string const name = names.take(arm.acknowledgement->name);
            body.bind(arm.acknowledgement, cpp::name(name), true);
            made.parameters.push_back({"janus::Reply<void>", name, false});
        }
        made.body = body.lower(*arm.body, std::move(usage));
        made.comments = module_.comments.take_around(arm.span);
        if (!arm.head.empty()) {
            made.comments.push_back(fmt::format("// | {} =>", module_.comments.text(arm.head)));
        }
        functions_.push_back(std::move(made));
        arms_.push_back(std::move(lowered));
    }

    /// Adds the whole message as a parameter, for an arm whose body or guard names it.
    void add_message(Local const& local, LocalUsage const& usage, Body& body, LocalNames& names,
                     cpp::Function& made)
    {
        std::string const name = names.take(local.name);
        made.parameters.push_back({module_.spell(local.type), name, !usage.uses(&local)});
        body.bind(&local, cpp::name(name), true);
    }

    void add_parameter(Local const& local, LocalUsage const& usage, Body& body, LocalNames& names,
                       cpp::Function& made, LoweredArm& lowered)
    {
        std::string const type = module_.spell(local.type);
        std::string const name = names.take(local.name);
        made.parameters.push_back({type, name, !usage.uses(&local)});
        lowered.parameters.push_back(&local);
        body.bind(&local, cpp::name(name), true);
        if (!local.shared_cell) {
            return;
        }
        module_.unsupported(local.span, "changing a pattern's variable in a closure");
    }

    cpp::Function handle()
    {
        cpp::Function made;
        made.owner = made_.name;
        made.name = "handle";
        made.result = waits_ ? "janus::Task<>" : "void";
        if (waits_) {
            made.comments.push_back("// Returns the task of the matching arm, or an empty task if "
                                    "that arm never waits.");
        }
        LocalNames names = names_around(module_, &actor_);
        names.around(taken_);
        names.open();
        std::string const message = names.make("message");
        made.parameters.push_back({made_.message + "&", message, false});
        std::string acknowledgement;
        if (acknowledges_) {
            acknowledgement = names.make("acknowledgement");
            made.parameters.push_back({"janus::Reply<void>", acknowledgement, false});
        }
        made.place = actor_.arms.front().span.begin;
        made.body =
            dispatch_message(module_, actor_, arms_, {message, acknowledgement, waits_}, names);
        for (cpp::Parameter& parameter : made.parameters) {
            parameter.maybe_unused = !cpp::mentions(made.body, parameter.name);
        }
        return made;
    }

    cpp::Function message_function()
    {
        LocalNames names = names_around(module_, &actor_);
        names.open();
        cpp::Function made;
        made.owner = made_.name;
        made.name = "handle";
        waits_ = actor_.message_suspends;
        made.result = waits_ ? "janus::Task<std::int64_t>" : "std::int64_t";
        made.comments.push_back("// Handles one message. A result other than 0 stops the actor.");
        made.place = actor_.message_body->span.begin;
        made.written = actor_.message_body->span;
        TypeRef const result = actor_.stop_code;
        Body body(module_, names, {result, waits_, true, &actor_});
        bind_members(module_, actor_, body);
        LocalUsage const usage = local_usage_in(*actor_.message_body);
        Local const& local = *actor_.message_local;
        std::string const name = names.take(local.name == "__msg" ? "message" : local.name);
        body.bind(&local, cpp::name(name), true);
        made.parameters.push_back({made_.message + "&", name, !usage.uses(&local)});
        made.body = body.lower(*actor_.message_body);
        return made;
    }

    void add_after()
    {
        LocalNames names = names_around(module_, &actor_);
        names.open();
        cpp::Function made;
        made.owner = made_.name;
        made.name = after_ = free_name("on_timeout");
        made.result = actor_.after_suspends ? "janus::Task<>" : "void";
        made.place = actor_.after_body->span.begin;
        made.written = actor_.after_body->span;
        made.comments.push_back(
            "// The `after` clause, which runs when no message arrives in time.");
        Body body(module_, names, {nullptr, actor_.after_suspends, true, &actor_});
        bind_members(module_, actor_, body);
        made.body = body.lower(*actor_.after_body);
        functions_.push_back(std::move(made));
    }

    /// Generates the body of the loop in `run`, which receives and handles one message.
    void loop()
    {
        LocalNames names = names_around(module_, &actor_);
        names.open();
        made_.inbox = names.make("inbox");
        std::string const message = names.make("message");
        bool const handles = !actor_.arms.empty() || actor_.message_body;
        cpp::Expr const inbox = cpp::name(made_.inbox);
        Stmts body;
        cpp::Expr received = cpp::name(message);
        if (actor_.after_body) {
            std::string const option = names.make("received");
            receive_for(option, names, body);
            received = cpp::prefix("*", cpp::name(option));
        } else {
            body.push_back(cpp::declare(made_.message + "&", message,
                                        cpp::prefix("co_await ", cpp::method(inbox, "next", {}))));
        }
        std::vector<cpp::Expr> arguments{received};
        if (acknowledges_) {
            arguments.push_back(cpp::method(inbox, "acknowledgement", {}));
        }
        cpp::Expr call = cpp::call(handles ? "handle" : "janus::unhandled", std::move(arguments));
        if (actor_.message_body) {
            stop_on_nonzero_result(std::move(call), names, body);
        } else if (handles && waits_) {
            std::string const handled = names.make("handled");
            body.push_back(cpp::declare("janus::Task<>", handled, std::move(call)));
            body.push_back(cpp::expression(cpp::prefix("co_await ", cpp::name(handled))));
        } else {
            body.push_back(cpp::expression(std::move(call)));
        }
        made_.loop = std::move(body);
    }

    /// Calls the body of a `receive` without arms, and stops the actor unless the result is 0.
    void stop_on_nonzero_result(cpp::Expr call, LocalNames& names, Stmts& body)
    {
        std::string const code = names.make("code");
        if (waits_) {
            std::string const handled = names.make("handled");
            body.push_back(cpp::declare("auto", handled, std::move(call)));
            call = cpp::prefix("co_await ", cpp::name(handled));
        }
        body.push_back(cpp::declare("std::int64_t const", code, std::move(call)));
        body.push_back(cpp::if_(cpp::binary("!=", cpp::name(code), cpp::name("0")),
                                {cpp::expression(cpp::call("janus::stop_self", {}))}));
    }

    void receive_for(std::string const& option, LocalNames& names, Stmts& body)
    {
        Body timeout(module_, names, {nullptr, true, true, &actor_});
        bind_members(module_, actor_, timeout);
        std::vector<cpp::Stmt> before;
        cpp::Expr limit = timeout.lower_value(*actor_.after_timeout, before);
        for (cpp::Stmt& statement : before) {
            body.push_back(std::move(statement));
        }
        cpp::Expr waiting = cpp::method(cpp::name(made_.inbox), "receive_for",
                                        {as_time(*actor_.after_timeout, std::move(limit))});
        body.push_back(cpp::declare(fmt::format("janus::Option<{}>", made_.message), option,
                                    cpp::prefix("co_await ", std::move(waiting))));
        Stmts idle;
        if (actor_.after_suspends) {
            std::string const waited = names.make("timed_out");
            idle.push_back(cpp::declare("janus::Task<>", waited, cpp::call(after_, {})));
            idle.push_back(cpp::expression(cpp::prefix("co_await ", cpp::name(waited))));
        } else {
            idle.push_back(cpp::expression(cpp::call(after_, {})));
        }
        idle.push_back(cpp::statement(cpp::StmtKind::continue_));
        body.push_back(cpp::if_(cpp::method(cpp::name(option), "is_none", {}), std::move(idle)));
    }

    ModuleContext& module_;
    Actor& actor_;
    cpp::Actor& made_;
    NameSet taken_;
    std::vector<LoweredArm> arms_;
    std::vector<cpp::Function> functions_;
    std::string after_;
    bool waits_ = false;
    bool acknowledges_ = false;
};

} // namespace

void lower_handler(ModuleContext& module, Actor& actor, cpp::Actor& made)
{
    Handler(module, actor, made).run();
}

} // namespace janus::lowering

#include "lowering/declarations/actors.hpp"

#include <algorithm>
#include <cassert>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "lowering/bodies/parts.hpp"
#include "lowering/declarations/data_types.hpp"
#include "lowering/declarations/functions.hpp"
#include "lowering/declarations/workflows.hpp"
#include "lowering/spelling/names.hpp"
#include "lowering/values/effects.hpp"
#include "lowering/values/literals.hpp"
#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/analyse/grains/passes.hpp"
#include "semantics/declare/actor_annotations.hpp"
#include "semantics/declare/exposure.hpp"
#include "semantics/program/text/schema.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/program/view.hpp"

namespace janus::lowering {

using namespace semantics;

/// Returns the digits of an option, or an empty string if the option is not set.
template <class Number> static std::string optional_number(std::optional<Number> const& option)
{
    return option ? std::to_string(*option) : "";
}

// -- What a grain declares for its clients

/// Returns the instances of generic types that the grain's arms mention.
static std::vector<TypeRef> generic_types_in_arms(Program const& program, Actor const& grain)
{
    std::vector<Expr*> code{grain.message_body};
    std::ranges::transform(grain.arms, std::back_inserter(code), &Arm::body);
    std::vector<TypeRef> found;
    std::set<TypeRef> seen;
    find_reached({program, Reach::named_calls, &grain}, code, [&](ReachedNode reached) {
        return seen.insert(reached.node->type).second &&
               any_part(reached.node->type, [&](TypeRef part) {
                   if (!part->open && !part->arguments.empty() &&
                       std::ranges::count(found, part) == 0) {
                       found.push_back(part);
                   }
                   return false;
               });
    });
    return found;
}

/// Describes the cases that clients may send. Returns nothing for a grain that exposes none.
static std::optional<cpp::Api> lower_api(ModuleContext const& module, Actor const& grain)
{
    if (grain.exposed.empty()) {
        return std::nullopt;
    }
    cpp::Api made;
    made.name = grain.name;
    for (ExposedCase const& one : grain.exposed) {
        std::string const name =
            fmt::format("{}.{}", one.protocol->variants->name, one.message->name);
        (one.is_view ? made.views : one.is_input ? made.inputs : made.calls).push_back(name);
        if (one.only_reads) {
            made.reads.push_back(name);
        }
    }
    made.tick_ms = optional_number(grain.options.tick_ms);
    made.grace_ms = optional_number(grain.options.grace_ms);
    made.reads_viewers = grain.reads_viewers;
    std::vector<TypeRef> const generic_types = generic_types_in_arms(module.program, grain);
    for (ShownErrorField const& one :
         error_fields_for_clients(module.program, grain, generic_types)) {
        std::string const error =
            module.globally([&] { return module.spell(*one.error, one.type_arguments); });
        made.error_fields.push_back(fmt::format("janus::ErrorField<{0}, &{0}::{1}::{2}>", error,
                                                case_name(*one.case_, *one.error),
                                                module.field(*one.field)));
    }
    return made;
}

/// Lowers `on_authorize`. The C++ function has both parameters, even if the hook names fewer.
static cpp::Function lower_authorization(ModuleContext& module, Actor& grain, Hook& hook)
{
    LocalNames names = names_around(module, &grain);
    cpp::Function made;
    made.owner = module.names.simple(&grain);
    made.name = "on_authorize";
    made.result = "bool";
    std::string const alias = module.names.message_alias(&grain);
    made.parameters = {{"janus::Caller const&", ""},
                       {(alias.empty() ? module.spell(grain.message) : alias) + " const&", ""}};
    TypeRef const result = module.program.types.scalar(TypeKind::boolean);
    Body body(
        module, names,
        {.result = result, .throws_errors = true, .actor = &grain, .reductions = hook.reductions});
    bind_members(module, grain, body);
    LocalUsage const usage = local_usage_in(*hook.body);
    for (std::size_t at = 0; at < hook.parameters.size(); ++at) {
        if (usage.uses(hook.parameters[at])) {
            made.parameters[at].name = names.take(hook.parameters[at]->name);
            body.bind(hook.parameters[at], cpp::name(made.parameters[at].name));
        }
    }
    made.body = body.lower(*hook.body);
    made.written = hook.declaration;
    return made;
}

// -- Actors and grains

std::string stored_name(ModuleContext const& module, std::string_view name)
{
    std::string path = module.module.path;
    std::replace(path.begin(), path.end(), '/', '.');
    return fmt::format("{}.{}", path, name);
}

/// Turns constructor parameters into constant members with the same names.
static void lower_parameters(ModuleContext const& module, std::vector<Local*> const& declared,
                             NameSet taken, std::vector<cpp::Parameter>& parameters,
                             std::vector<cpp::Field>& members)
{
    NameSet own;
    for (Local const* parameter : declared) {
        std::string const name = module.names.member(parameter);
        std::string argument = name.ends_with('_') ? name + "2" : name + "_";
        while (taken.contains(argument) || own.contains(argument)) {
            argument += "2";
        }
        own.insert(argument);
        std::string const type = module.spell(parameter->type);
        parameters.push_back({type, argument});
        cpp::Field member;
        member.type = type + " const";
        member.name = name;
        member.stored_name = std::string(parameter->name);
        member.initial =
            is_scalar(parameter->type) ? cpp::name(argument) : cpp::move(cpp::name(argument));
        members.push_back(std::move(member));
    }
}

namespace {

/// Builds the class and the traits of one actor or grain.
class ActorLowering {
public:
    ActorLowering(ModuleContext& module, Actor& actor) : module_(module), actor_(actor) {}

    cpp::Actor run()
    {
        module_.place = actor_.span;
        made_.name = module_.names.simple(&actor_);
        made_.qualified = module_.qualified(actor_);
        made_.section = (actor_.grain ? "grain " : "actor ") + std::string(actor_.name);
        made_.stored_name = actor_.grain && !actor_.options.stored_name.empty()
                                ? actor_.options.stored_name
                                : stored_name(module_, actor_.name);
        module_.hidden = module_.names.members(&actor_);
        message_type();
        lower_parameters(module_, actor_.parameters, module_.names.members(&actor_),
                         made_.parameters, made_.constants);
        std::uint32_t from = actor_.span.end;
        for (std::size_t i = 0; i < actor_.state.size(); ++i) {
            state(actor_.state[i], *actor_.state_locals[i], from);
        }
        if (actor_.workflow) {
            inherit_workflow_fields();
            made_.step_table = lower_step_table(module_, *actor_.workflow->translated);
        }
        if (actor_.cache_key) {
            cache();
        }
        for (Hook& hook : actor_.hooks) {
            made_.hooks.push_back(hook.kind == ast::HookKind::on_authorize
                                      ? lower_authorization(module_, actor_, hook)
                                      : lower_hook(hook));
            place(made_.hooks.back(), hook.declaration);
        }
        if (!actor_.migrations.empty()) {
            migrate();
        }
        lower_handler(module_, actor_, made_);
        for (Function* function : actor_.functions) {
            made_.functions.push_back(method(*function));
        }
        std::ranges::move(initials_, std::back_inserter(made_.functions));
        traits();
        module_.hidden.clear();
        // The sort is stable, so that `handle` stays before the arms.
        std::ranges::stable_sort(made_.functions, {}, &cpp::Function::place);
        make_generic();
        return std::move(made_);
    }

private:
    void message_type()
    {
        made_.message = actor_.message ? module_.spell(actor_.message) : "janus::Unit";
        made_.traits_message =
            actor_.message ? module_.spell_global(actor_.message) : "janus::Unit";
        if (std::string const alias = module_.names.message_alias(&actor_); !alias.empty()) {
            made_.aliased_message = std::exchange(made_.message, alias);
        }
    }

    void state(Field const& field, Local const& local, std::uint32_t& from)
    {
        cpp::Field member;
        member.doc = module_.comments.take_around(field.span);
        std::ranges::move(module_.comments.doc(from, field.span.begin),
                          std::back_inserter(member.doc));
        from = field.span.end;
        member.name = module_.names.member(&local);
        member.stored_name = std::string(field.name);
        member.type = module_.spell(field.type);
        member.stored = field.mutable_ && !field.transient;
        member.stored_as = std::string(field.stored_as);
        member.is_secret = field.is_secret;
        member.session = actor_.grain && is_session_field(field);
        member.initial = initial(field, member);
        if (!field.mutable_ && is_scalar(field.type)) {
            member.type += " const";
        }
        made_.durable = made_.durable || (actor_.grain && member.stored);
        made_.has_transient_state |= actor_.grain && !member.stored && !member.session &&
                                     (field.mutable_ || may_hold_reply(field.type));
        made_.state.push_back(std::move(member));
    }

    /// Replaces the fields that every workflow has with the base class that declares them.
    void inherit_workflow_fields()
    {
        static constexpr std::string_view inherited[] = {"status", "step",   "error",
                                                         "input",  "output", "frame"};
        auto const types = actor_.workflow->protocol->arguments;
        auto const frame = std::ranges::find(made_.state, "frame", &cpp::Field::stored_name);
        bool const has_variables = !actor_.state.back().type->structure->fields.empty();
        made_.base = fmt::format("janus::WorkflowGrain<{}, {}{}>", module_.spell(types[0]),
                                 module_.spell(types[1]), has_variables ? ", " + frame->type : "");
        std::erase_if(made_.state, [](cpp::Field const& field) {
            bool const is_inherited = std::ranges::count(inherited, field.stored_name) != 0;
            assert(!is_inherited || (field.name == field.stored_name && !field.is_secret));
            return is_inherited;
        });
    }

    void cache()
    {
        cpp::Field member;
        member.name = module_.names.cache(&actor_);
        member.type = fmt::format("janus::Cache<{}, {}>", module_.spell(actor_.cache_key),
                                  module_.spell(actor_.cache_value));
        member.stored = false;
        made_.state.push_back(std::move(member));
    }

    std::optional<cpp::Expr> initial(Field const& field, cpp::Field const& member)
    {
        if (is_table(field.type)) {
            std::string_view const name = field.stored_as.empty() ? field.name : field.stored_as;
            return cpp::construct("", {cpp::name(lowering::quoted(name))});
        }
        if (!field.initial) {
            return zero_value(field.type);
        }
        LocalNames names = names_around(module_, &actor_);
        Body body(module_, names, {.result = field.type, .throws_errors = true, .actor = &actor_});
        bind_members(module_, actor_, body);
        Stmts before;
        cpp::Expr value = body.lower_value(*field.initial, before);
        // An initialiser that runs user code becomes a function, so that it can have statements.
        if (before.empty() && effect_of(*field.initial) != Effect::any) {
            bool const zero = value.kind == cpp::ExprKind::construct && value.parts.empty() &&
                              value.text == member.type;
            return zero ? std::nullopt : std::optional(std::move(value));
        }
        cpp::Function made;
        made.owner = made_.name;
        made.name = names.make("initial_" + member.name);
        made.result = member.type;
        made.body = std::move(before);
        made.body.push_back(cpp::jump("return", return_operand(std::move(value))));
        cpp::Expr call = cpp::call(made.name, {});
        initials_.push_back(std::move(made));
        return call;
    }

    cpp::Function method(Function& function)
    {
        cpp::Function made = lower_function(module_, function);
        made.name = module_.names.member(&function);
        // The default method of a trait is written elsewhere, so it has no comments to take here.
        if (function.inherited) {
            made.place = actor_.declaration.end;
        } else {
            place(made, function.declaration);
        }
        return made;
    }

    /// Adds the parameters that a grain's `on_down` or `on_crash` leaves out, because the runtime
    /// calls these hooks only if they take all their arguments.
    static void add_omitted_parameters(ast::HookKind kind, std::vector<cpp::Parameter>& parameters)
    {
        std::vector<std::string> all;
        if (kind == ast::HookKind::on_down) {
            all = {"janus::Pid", "janus::ExitReason"};
        } else if (kind == ast::HookKind::on_crash) {
            all = {"janus::Error"};
        }
        while (parameters.size() < all.size()) {
            parameters.push_back({all[parameters.size()], ""});
        }
    }

    cpp::Function lower_hook(Hook& hook)
    {
        LocalNames names = names_around(module_, &actor_);
        cpp::Function made;
        made.owner = made_.name;
        made.name = ast::to_string(hook.kind);
        made.result = hook.suspends ? "janus::Task<>" : "void";
        FunctionShape shape{.coroutine = hook.suspends,
                            .throws_errors = true,
                            .actor = &actor_,
                            .reductions = hook.reductions};
        if (hook.kind == ast::HookKind::on_run) {
            made.name = "janus_resume";
            made.comments.push_back(
                "// Runs `on_run` from the stored step until it reaches the next one.");
            shape.is_rearranged = true;
        }
        Body body(module_, names, shape);
        bind_members(module_, actor_, body);
        LocalUsage const usage = local_usage_in(*hook.body);
        for (Local const* parameter : hook.parameters) {
            std::string const name = names.take(parameter->name);
            body.bind(parameter, cpp::name(name), /*owned=*/true);
            made.parameters.push_back(
                {module_.spell(parameter->type), name, !usage.uses(parameter)});
        }
        if (actor_.grain) {
            add_omitted_parameters(hook.kind, made.parameters);
        }
        made.body = body.lower(*hook.body);
        if (hook.kind == ast::HookKind::on_run) {
            flatten_resume_body(made.body, *actor_.workflow->translated);
        }
        made.written = hook.declaration;
        return made;
    }

    /// Generates `migrate`, which runs the schema migration from a revision and returns the new
    /// revision, or 0 if there is no such migration.
    void migrate()
    {
        cpp::Function chooser;
        chooser.owner = made_.name;
        chooser.name = "migrate";
        chooser.result = "std::uint32_t";
        chooser.parameters.push_back({"std::uint32_t", "revision"});
        chooser.parameters.push_back({"janus::OldState const&", "old"});
        cpp::Stmt choice = cpp::statement(cpp::StmtKind::switch_);
        choice.value = cpp::name("revision");
        for (Migration& migration : actor_.migrations) {
            cpp::Function step = migration_step(migration);
            cpp::SwitchCase entry;
            entry.labels.push_back(std::to_string(migration.from));
            entry.body.push_back(cpp::expression(cpp::call(step.name, {cpp::name("old")})));
            entry.body.push_back(cpp::jump("return", cpp::name(std::to_string(migration.to))));
            choice.cases.push_back(std::move(entry));
            made_.functions.push_back(std::move(step));
        }
        chooser.body.push_back(std::move(choice));
        chooser.body.push_back(cpp::jump("return", cpp::name("0")));
        made_.hooks.push_back(std::move(chooser));
    }

    cpp::Function migration_step(Migration& migration)
    {
        LocalNames names = names_around(module_, &actor_);
        cpp::Function made;
        made.owner = made_.name;
        made.name = names.make("migrate_from_" + std::to_string(migration.from));
        made.result = "void";
        made.parameters.push_back({"janus::OldState const&", "old", /*maybe_unused=*/true});
        Body body(module_, names, {.throws_errors = true, .actor = &actor_});
        bind_members(module_, actor_, body);
        made.body = body.lower(*migration.body);
        made.written = migration.span;
        place(made, migration.span);
        return made;
    }

    void place(cpp::Function& function, Span declaration)
    {
        function.place = declaration.begin;
        std::vector<std::string> comments = module_.comments.take_around(declaration);
        function.comments.insert(function.comments.begin(), comments.begin(), comments.end());
    }

    /// Lowers `@mailbox(…)`. Designated initialisers must follow the order of
    /// `janus::MailboxOptions`.
    void mailbox()
    {
        MailboxOptions const& options = actor_.options.mailbox;
        static constexpr std::string_view policies[] = {"suspend", "reject", "drop_new",
                                                        "drop_oldest", "unbounded"};
        if (options.capacity) {
            made_.mailbox.push_back(".capacity = " + std::to_string(*options.capacity));
        }
        if (options.bytes) {
            made_.mailbox.push_back(".bytes = " + std::to_string(*options.bytes));
        }
        if (options.policy) {
            made_.mailbox.push_back(
                ".policy = janus::MailboxPolicy::" +
                std::string(policies[static_cast<std::size_t>(*options.policy)]));
        }
    }

    /// Lists the messages that have an arm, and all of whose arms satisfy `holds`.
    template <class Predicate> std::vector<std::string> messages_where(Predicate holds) const
    {
        std::vector<std::string> messages;
        for (TypeRef protocol : actor_.protocols) {
            for (Case const& one : protocol->variants->cases) {
                std::vector<Arm const*> const arms = arms_reached_by(actor_, one);
                if (!arms.empty() &&
                    std::ranges::all_of(arms, [&](Arm const* arm) { return holds(*arm, one); })) {
                    messages.push_back(fmt::format("{}.{}", protocol->variants->name, one.name));
                }
            }
        }
        return messages;
    }

    void traits()
    {
        mailbox();
        made_.reentrant = messages_where([](Arm const& arm, Case const&) { return arm.reentrant; });
        made_.atomic = messages_where(
            [&](Arm const&, Case const& one) { return atomic_arm_of(actor_, one) != nullptr; });
        made_.writing_messages =
            messages_where([](Arm const& arm, Case const&) { return arm.may_write; });
        if (!made_.has_transient_state) {
            made_.repeatable_messages =
                messages_where([](Arm const& arm, Case const&) { return arm.is_repeatable; });
        }
        for (std::string_view const pledge : actor_.options.pledges) {
            made_.pledges.push_back("janus::Pledge::" + std::string(pledge));
        }
        made_.reductions = optional_number(actor_.options.reductions);
        made_.shares_variables = actor_.shares_variables;
        made_.grain = actor_.grain;
        module_.hidden.clear();
        for (Local const* parameter : actor_.parameters) {
            made_.parameter_types +=
                (made_.parameter_types.empty() ? "" : ", ") + module_.spell_global(parameter->type);
        }
        // Another module, which is compiled later, may start a public actor on another node.
        if (!actor_.grain && !actor_.is_remote && !actor_.visible) {
            return;
        }
        for (std::string_view const capability : node_capabilities(actor_)) {
            made_.capabilities.emplace_back(capability);
        }
        if (actor_.grain) {
            grain_traits();
        } else {
            made_.signature = signature();
        }
    }

    /// Returns the text by which nodes identify the actor, such as `app.Worker(size: i64)`.
    std::string signature() const
    {
        std::string parameters;
        for (Local const* parameter : actor_.parameters) {
            parameters += fmt::format("{}{}: {}", parameters.empty() ? "" : ", ", parameter->name,
                                      to_string(parameter->type));
        }
        return fmt::format("{}({})", made_.stored_name, parameters);
    }

    void grain_traits()
    {
        made_.idle_timeout_ms = optional_number(actor_.options.idle_timeout_ms);
        made_.expiry_ms = optional_number(actor_.options.expiry_ms);
        made_.schema = schema_of(module_.program, actor_);
        made_.stored_types = stored_types_of(module_.program, actor_);
        if (std::ranges::any_of(actor_.parameters, holds_secret)) {
            for (Local const* const part : actor_.parameters) {
                made_.secret_key.emplace_back(part->is_secret ? "true" : "false");
            }
        }
        // Reminders and the expiry time are stored with the state, even if there is no other state.
        made_.durable = made_.durable || actor_.has_hook(ast::HookKind::on_reminder) ||
                        has_expiring_session(actor_);
        post_traits();
        if (actor_.row) {
            made_.view = view();
        }
        made_.api = lower_api(module_, actor_);
        if (actor_.workflow) {
            made_.workflow = module_.spell_global(actor_.workflow->protocol);
        }
        made_.revision = std::to_string(actor_.options.revision);
        made_.persist_interval_ms = optional_number(actor_.options.persist_interval_ms);
        made_.initial_state_varies = actor_.state_variation == StateVariation::initial;
        made_.upgraded_state_varies = actor_.state_variation == StateVariation::upgraded;
        made_.has_tables = actor_.has_tables();
        made_.is_movable = actor_.options.is_movable;
        made_.is_pinned = actor_.options.is_pinned;
        made_.refuses_unknown = actor_.options.refuses_unknown;
        static constexpr std::string_view modes[] = {"", "interval", "never"};
        made_.persist = modes[static_cast<std::size_t>(actor_.options.persist)];
    }

    cpp::View view() const
    {
        cpp::View made;
        made.name = actor_.options.view;
        for (ViewColumn const& column : view_columns(actor_)) {
            std::string more;
            if (column.stored_as != 0) {
                more = fmt::format(", {}, {:#x}, {:#x}", column.since, column.origin,
                                   column.stored_as);
            } else if (column.origin != 0) {
                more = fmt::format(", {}, {:#x}", column.since, column.origin);
            } else if (column.since != actor_.options.revision) {
                more = fmt::format(", {}", column.since);
            }
            made.columns.push_back(fmt::format(
                "{{\"{}\", janus::ColumnType::{}, janus::ColumnRole::{}{}}}", column.name,
                column.type, column.role == "key" ? "key" : "field", more));
        }
        for (GrainIndex const& index : actor_.indexes) {
            made.indexes.push_back(fmt::format("{{.fields = {{\"{}\"}}{}}}",
                                               fmt::join(index.fields, "\", \""),
                                               index.is_unique ? ", .is_unique = true" : ""));
        }
        for (ExposedField const& column : actor_.columns) {
            auto const field = std::ranges::find(actor_.state_locals, column.name, &Local::name);
            made.members.push_back(module_.names.member(*field));
        }
        if (actor_.workflow) {
            inherit_workflow_columns(made);
        }
        return made;
    }

    /// Refers to the base classes for `status`, `step` and `error`, which follow the key.
    void inherit_workflow_columns(cpp::View& view) const
    {
        constexpr std::ptrdiff_t count = 3;
        if (std::ssize(view.members) == count) {
            view.members.clear();
        }
        if (view.indexes.size() == 1) { // It is the index on `status`.
            view.indexes.clear();
        }
        // In a later revision, each column also says since which revision it is unchanged.
        if (actor_.options.revision == 1) {
            auto const first = view.columns.begin() + std::ssize(actor_.parameters);
            *first = "status_column, step_column, error_column";
            view.columns.erase(first + 1, first + count);
        }
    }

    void post_traits()
    {
        made_.durable = made_.durable || actor_.needs_row_for_posts();
        made_.posts = actor_.posts;
        if (actor_.returned) {
            made_.returned = module_.spell_global(actor_.returned);
        }
        made_.is_droppable = actor_.options.is_droppable;
        made_.key_retention_ms = optional_number(actor_.options.key_retention_ms);
        made_.max_post_attempts = optional_number(actor_.options.max_post_attempts);
    }

    /// Turns a generic actor into a template, whose functions are defined in the header.
    void make_generic()
    {
        if (actor_.generics.empty()) {
            return;
        }
        std::vector<std::string> const names = type_parameters(module_.names, actor_.generics);
        made_.template_head = template_head(names);
        made_.template_arguments = template_arguments(names);
        for (auto* group : {&made_.hooks, &made_.functions}) {
            for (cpp::Function& function : *group) {
                function.class_head = made_.template_head;
                function.owner += made_.template_arguments;
                function.in_header = true;
            }
        }
    }

    ModuleContext& module_;
    Actor& actor_;
    cpp::Actor made_;
    std::vector<cpp::Function> initials_;
};

} // namespace

cpp::Actor lower_actor(ModuleContext& module, Actor& actor)
{
    return ActorLowering(module, actor).run();
}

// -- Supervisors

namespace {

std::string_view strategy_name(semantics::Strategy strategy)
{
    switch (strategy) {
    case Strategy::one_for_one:
        return "one_for_one";
    case Strategy::one_for_all:
        return "one_for_all";
    case Strategy::rest_for_one:
        return "rest_for_one";
    }
    return {};
}

/// Builds the class of one supervisor, whose options become overrides of virtual functions.
class SupervisorLowering {
public:
    SupervisorLowering(ModuleContext& module, Supervisor& supervisor)
        : module_(module), supervisor_(supervisor)
    {}

    cpp::Supervisor run()
    {
        made_.name = module_.names.simple(&supervisor_);
        made_.qualified = module_.qualified(supervisor_);
        made_.stored_name = stored_name(module_, supervisor_.name);
        made_.section = "supervisor " + std::string(supervisor_.name);
        NameSet const& members = module_.names.members(&supervisor_);
        module_.hidden = members;
        lower_parameters(module_, supervisor_.parameters, members, made_.parameters,
                         made_.constants);
        functions();
        add_override(
            "janus::Strategy", "strategy",
            cpp::name("janus::Strategy::" + std::string(strategy_name(supervisor_.strategy))));
        if (supervisor_.max_restarts || supervisor_.max_seconds) {
            add_override("janus::Intensity", "intensity", intensity());
        }
        if (supervisor_.no_backoff) {
            add_override("janus::Backoff", "backoff", cpp::call("janus::Backoff::none", {}));
        } else if (!supervisor_.backoff.empty()) {
            add_override("janus::Backoff", "backoff", backoff());
        }
        if (supervisor_.auto_shutdown != AutoShutdown::never) {
            bool const any = supervisor_.auto_shutdown == AutoShutdown::any_significant;
            add_override("janus::AutoShutdown", "auto_shutdown",
                         cpp::name(any ? "janus::AutoShutdown::any_significant"
                                       : "janus::AutoShutdown::all_significant"));
        }
        children();
        module_.hidden.clear();
        return std::move(made_);
    }

private:
    void functions()
    {
        for (Function* function : supervisor_.functions) {
            cpp::Function made = lower_function(module_, *function);
            Span const declaration = function->declaration;
            std::vector<std::string> comments = module_.comments.take(
                module_.comments.gap_before(declaration.begin), declaration.begin);
            made.comments.insert(made.comments.begin(), comments.begin(), comments.end());
            made_.functions.push_back(std::move(made));
        }
    }

    cpp::Expr value(Expr& expression)
    {
        LocalNames names = names_around(module_, &supervisor_);
        Body body(module_, names, {});
        bind_members(module_, supervisor_, body);
        Stmts before;
        cpp::Expr made = body.lower_value(expression, before);
        if (before.empty()) {
            return made;
        }
        return immediately_invoked(std::move(before), std::move(made),
                                   module_.spell(expression.type));
    }

    cpp::Expr time(std::string_view unit, Expr& expression)
    {
        return as_time(expression, value(expression), unit);
    }

    void add_override(std::string type, std::string name, cpp::Expr result)
    {
        cpp::Function made;
        made.result = std::move(type);
        made.name = std::move(name);
        made.suffix = " const override";
        made.body.push_back(cpp::jump("return", std::move(result)));
        made_.overrides.push_back(std::move(made));
    }

    cpp::Expr intensity()
    {
        std::vector<cpp::Expr> parts;
        if (supervisor_.max_restarts) {
            parts.push_back(
                cpp::binary("=", cpp::name(".max_restarts"), value(*supervisor_.max_restarts)));
        }
        if (supervisor_.max_seconds) {
            parts.push_back(
                cpp::binary("=", cpp::name(".period"), time("seconds", *supervisor_.max_seconds)));
        }
        std::string type = parts.size() == 2 ? "" : "janus::Intensity";
        return cpp::construct(std::move(type), std::move(parts));
    }

    /// Returns the call of `exponential`, which takes the base, the cap, the jitter and the time
    /// after which the delay is reset.
    cpp::Expr backoff()
    {
        std::vector<cpp::Expr> parts;
        for (std::size_t i = 0; i < supervisor_.backoff.size(); ++i) {
            Expr& given = *supervisor_.backoff[i];
            parts.push_back(i == 2 ? value(given) : time("milliseconds", given));
        }
        if (supervisor_.backoff_jitter && parts.size() == 2) {
            parts.push_back(value(*supervisor_.backoff_jitter));
        }
        if (supervisor_.backoff_reset_ms) {
            if (parts.size() == 2) {
                parts.push_back(cpp::name("0.2")); // the runtime's default jitter
            }
            parts.push_back(time("milliseconds", *supervisor_.backoff_reset_ms));
        }
        return cpp::call("janus::Backoff::exponential", std::move(parts));
    }

    void children()
    {
        cpp::Function& made = made_.children;
        made.owner = made_.name;
        made.result = "janus::List<janus::ChildSpec>";
        made.name = "children";
        made.suffix = " const";
        std::uint32_t from = supervisor_.span.end;
        for (ChildSpec& child : supervisor_.children) {
            cpp::ListedChild listed;
            listed.comments = module_.comments.take(from, child.span.begin);
            listed.trailing = module_.comments.take_trailing(child.span.end);
            from = child.span.end;
            listed.value = child_spec(child);
            made_.listed.push_back(std::move(listed));
        }
        made_.closing = module_.comments.take(from, supervisor_.declaration.end);
    }

    cpp::Expr child_spec(ChildSpec& child)
    {
        std::vector<cpp::Expr> arguments{text_literal(child.id)};
        LocalNames names = names_around(module_, &supervisor_);
        Body body(module_, names, {});
        bind_members(module_, supervisor_, body);
        for (Expr* argument : child.arguments) {
            Stmts before;
            arguments.push_back(body.lower_argument(*argument, before));
            cpp::append(made_.children.body, std::move(before));
        }
        if (child.pool) {
            arguments.resize(1);
        }
        if (child.is_remote) {
            arguments.insert(arguments.begin(), node_choice(child.node));
        }
        cpp::Expr made = cpp::call(spec_function(child), std::move(arguments));
        if (child.restart != RestartPolicy::permanent) {
            bool const transient = child.restart == RestartPolicy::transient;
            made = cpp::method(
                std::move(made), "restart",
                {cpp::name(transient ? "janus::Restart::transient" : "janus::Restart::temporary")});
        }
        if (child.significant) {
            made = cpp::method(std::move(made), "significant", {});
        }
        if (child.restart_on_pledge) {
            made = cpp::method(std::move(made), "restart_on_pledge", {});
        }
        return limits(child, std::move(made));
    }

    cpp::Expr node_choice(NodeChoice const& node)
    {
        return node.name != nullptr
                   ? cpp::call("janus::NodeChoice::named", {value(*node.name)})
                   : cpp::call(fmt::format("janus::NodeChoice::{}", node.word), {});
    }

    std::string spec_function(ChildSpec const& child) const
    {
        if (!child.actor && !child.supervisor) {
            return "janus::os_process";
        }
        Entity const& entity =
            child.actor ? static_cast<Entity const&>(*child.actor) : *child.supervisor;
        return fmt::format("janus::{}{}<{}>", child.pool ? "pool" : "child",
                           child.is_remote ? "_on" : "",
                           module_.spell(entity, child.type_arguments));
    }

    cpp::Expr limits(ChildSpec& child, cpp::Expr made)
    {
        if (child.shutdown == ChildSpec::Shutdown::brutal_kill) {
            made = cpp::method(std::move(made), "shutdown",
                               {cpp::call("janus::Shutdown::brutal_kill", {})});
        } else if (child.shutdown == ChildSpec::Shutdown::infinity) {
            made = cpp::method(std::move(made), "shutdown",
                               {cpp::call("janus::Shutdown::infinity", {})});
        } else if (child.shutdown_ms) {
            made = cpp::method(std::move(made), "shutdown",
                               {time("milliseconds", *child.shutdown_ms)});
        }
        if (child.start_timeout_ms) {
            made = cpp::method(std::move(made), "start_timeout",
                               {time("milliseconds", *child.start_timeout_ms)});
        }
        return made;
    }

    ModuleContext& module_;
    Supervisor& supervisor_;
    cpp::Supervisor made_;
};

} // namespace

cpp::Supervisor lower_supervisor(ModuleContext& module, Supervisor& supervisor)
{
    return SupervisorLowering(module, supervisor).run();
}

} // namespace janus::lowering

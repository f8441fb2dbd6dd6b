// Runs the grain of a program. A call is an ordinary function call, and a commit copies every
// stored field, whether or not it has changed.
#include "machine.hpp"

#include <utility>

namespace janus::oracle {

using ast::as;

namespace {

ast::Var const& variable_of(ast::ActorMember const& member)
{
    return as<ast::Var>(*member.state->statement);
}

/// The only annotation of a generated grain is `@persist(.turn)`, or an interval that never ends.
bool commits_every_turn(GrainModel const& grain)
{
    return grain.declaration->annotations[0].arguments[0].value->kind != ast::ExprKind::call;
}

void initialise_fields(Machine& machine)
{
    GrainModel& grain = *machine.grain;
    for (ast::ActorMember const& member : grain.declaration->members) {
        if (member.state) {
            grain.fields[variable_of(member).name.text] = initial_value(
                machine, variable_of(member).value, variable_of(member).type, grain.scope);
        }
    }
}

/// The only annotation that the generator gives a field is `@transient`.
void commit_fields(Machine& machine)
{
    GrainModel& grain = *machine.grain;
    for (ast::ActorMember const& member : grain.declaration->members) {
        if (member.state && member.state->annotations.empty()) {
            std::string_view const name = variable_of(member).name.text;
            machine.world.row[name] = grain.fields[name];
        }
    }
}

void load_fields(Machine& machine)
{
    GrainModel& grain = *machine.grain;
    for (auto const& [name, value] : machine.world.row) {
        grain.fields[name] = value;
    }
}

void end_turn(Machine& machine)
{
    GrainModel& grain = *machine.grain;
    if (commits_every_turn(grain) || grain.has_saved) {
        commit_fields(machine);
    }
}

void run_hook(Machine& machine, ast::HookKind kind)
{
    for (ast::ActorMember const& member : machine.grain->declaration->members) {
        if (member.hook && member.hook->kind == kind) {
            run_block(machine, *member.hook->body, machine.grain->scope);
        }
    }
}

/// Handles `Run { step, reply }`, and returns the reply.
Value handle_step(Machine& machine, Value const& step)
{
    GrainModel& grain = *machine.grain;
    grain.has_saved = false;
    if (!std::exchange(grain.is_active, true)) {
        initialise_fields(machine);
        load_fields(machine);
        run_hook(machine, ast::HookKind::on_start);
        run_hook(machine, ast::HookKind::on_activate);
        end_turn(machine);
    }
    Place const reply = machine.new_variable({});
    for (ast::ReceiveArm const& arm : grain.declaration->members.back().receive->arms) {
        Scope scope = machine.bind(grain.scope, "reply", reply);
        if (matches(machine, *as<ast::PathPattern>(*arm.pattern).fields[0].pattern, step, scope) &&
            (!arm.guard || evaluate(machine, *arm.guard, scope).number != 0)) {
            run_block(machine, *arm.body, scope);
            end_turn(machine);
            return resolve(reply);
        }
    }
    throw Unsupported{"a message without an arm"};
}

void deactivate_grain(Machine& machine)
{
    if (GrainModel& grain = *machine.grain; std::exchange(grain.is_active, false)) {
        commit_fields(machine); // a panic in the hook loses only the hook's own changes
        run_hook(machine, ast::HookKind::on_deactivate);
        commit_fields(machine);
    }
}

/// The fields become visible to all functions, which is harmless because their names are unique.
void declare_grain(Machine& machine, ast::Actor const& declaration, Value key, Scope outer)
{
    if (machine.grain) {
        throw Unsupported{"a second reference to a grain"};
    }
    GrainModel& grain = machine.grain.emplace();
    grain.declaration = &declaration;
    grain.scope = machine.bind(outer, declaration.parameters[0].name.text,
                               machine.new_variable(std::move(key)));
    for (ast::ActorMember const& member : declaration.members) {
        if (member.state) {
            std::string_view const name = variable_of(member).name.text;
            grain.scope = machine.bind(grain.scope, name, {&grain.fields[name]});
        } else if (member.function) {
            machine.declarations[member.function->name.text] = member.function;
        }
    }
    machine.globals = grain.scope;
}

/// Runs `ask`, `deactivate` or `kill`. A panic ends only the activation.
Value call_grain(Machine& machine, std::string_view name, ast::Call const& node, Scope scope)
try {
    if (name == "ask") {
        auto const& message = static_cast<ast::Literal const&>(*node.arguments[0].value);
        Value const step = evaluate(machine, *message.fields[0].value, scope);
        return make_composite(Value::Kind::ok, {handle_step(machine, step)});
    }
    if (name == "deactivate") {
        deactivate_grain(machine);
    }
    machine.grain->is_active = false;
    return {};
} catch (Panic const&) {
    machine.grain->is_active = false;
    return make_composite(Value::Kind::err, {Value{}});
}

} // namespace

std::optional<Value> evaluate_grain_call(Machine& machine, ast::Call const& node, Scope scope)
{
    auto const argument = [&] { return evaluate(machine, *node.arguments[0].value, scope); };
    if (auto const* const type =
            ast::get_if<ast::Actor>(declaration_named(machine, *node.callee))) {
        declare_grain(machine, *type, argument(),
                      bind_type_arguments(machine, type->generics, *node.callee, scope));
        return Value{};
    }
    auto const* const method = ast::get_if<ast::Member>(node.callee);
    auto const* const function = ast::get_if<ast::NameExpr>(node.callee);
    if (!machine.grain || (!method && !function)) {
        return std::nullopt;
    }
    std::string_view const name = method ? method->name.text : function->name.text;
    if (name == "ask" || name == "deactivate" || name == "kill") {
        return call_grain(machine, name, node, scope);
    }
    if (name == "millis") {
        return make_integer(++machine.world.last_token);
    }
    if (name == "send" && method) {
        store(locate(machine, *method->base, scope), argument());
    } else if (name == "save") {
        commit_fields(machine);
        machine.grain->has_saved = true;
    } else if (name == "erase") {
        initialise_fields(machine);
    } else if (name != "idle") {
        return std::nullopt;
    }
    return Value{};
}

} // namespace janus::oracle

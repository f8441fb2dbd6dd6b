// Writes a grain, and the steps with which grain_driver.jan calls, kills and reloads it.
#include "writer.hpp"

namespace janus::oracle {

namespace {

/// The steps below this number may have arms of their own. The last arm takes all others.
constexpr std::size_t steps_with_arms = 2;

struct GrainPlan {
    std::string persist;
    bool has_storage = false;
    Texts members = {};
};

/// Writes a small change of the state, because a grain is already slow to compile without any code.
std::string state_change(Writer& writer)
{
    Nested const nested(writer);
    writer.expressions_left = 4;
    if (writer.dice.chance(20)) {
        return statements(writer, 1, 2)[0];
    }
    return mutation(writer, *pick_path(writer, is_mutable), writer.dice.chance(40) ? 1 : 0);
}

/// Adds a function to the grain, and returns a call of it.
std::string grain_function(Writer& writer, GrainPlan& plan, std::string const& result,
                           Texts const& body)
{
    std::string const call = writer.fresh("own") + "()";
    plan.members.push_back(fill("func @@ @", {call, result, block(body)}));
    return call;
}

void declare_state(Writer& writer, GrainPlan& plan)
{
    for (std::size_t at = 0; at < 2; ++at) {
        TypePointer const type = at == 0 ? writer.favourite_types[0] : integer_type();
        std::string const initial = construction(writer, type, 0);
        std::string const annotation = at > 0 && writer.dice.chance(20) ? "@transient " : "";
        plan.members.push_back(
            fill("@var @: @ := @",
                 {annotation, writer.declare("s", type, Access::writing), type->name, initial}));
    }
    // A state of more than 1 KiB is stored as changes, which the journals of its collections find.
    if (writer.dice.chance(40)) {
        plan.members.push_back("var ballast: String := \"x\".repeat(1500)");
    }
}

void declare_token_and_hooks(Writer& writer, GrainPlan& plan)
{
    std::string const source =
        writer.dice.one_of({"key", "key", "key", "random_token()", "clock_token()",
                            "random.int(1, 4000000000000000000)"});
    Texts activation;
    if (writer.dice.chance(15)) {
        plan.members.push_back("var token: i64 := 0");
        activation.push_back(fill("token = @ when token == 0", {source}));
    } else if (writer.dice.chance(20)) {
        plan.members.push_back(
            fill("@ var origin: i64 := @\nvar token: i64 := origin", {"@transient", source}));
    } else {
        plan.members.push_back("var token: i64 := " + source);
    }
    if (writer.dice.chance(20)) {
        activation.push_back(state_change(writer));
    }
    if (!activation.empty()) {
        plan.members.push_back(
            fill("@ @", {writer.dice.one_of({"on_activate", "on_activate", "on_start"}),
                         block(activation)}));
    }
    if (writer.dice.chance(15)) {
        plan.members.push_back("on_deactivate " + block({state_change(writer)}));
    }
}

std::string arm_guard(Writer& writer, GrainPlan& plan)
{
    writer.expressions_left = 4;
    if (writer.dice.chance(25)) {
        return condition(writer, 2);
    }
    Texts const body{state_change(writer), condition(writer, 1)};
    if (writer.dice.chance(40)) {
        return fill("(@)", {block(body)});
    }
    std::string const call = grain_function(writer, plan, " -> bool", body);
    return writer.dice.chance(70) ? call : grain_function(writer, plan, " -> bool", {call});
}

std::string step_arm(Writer& writer, GrainPlan& plan, std::size_t step)
{
    std::string const guard = writer.dice.chance(50) ? " when " + arm_guard(writer, plan) : "";
    Texts body;
    if (guard.empty() || writer.dice.chance(40)) {
        std::string const change = state_change(writer);
        body.push_back(writer.dice.chance(75) ? change
                                              : grain_function(writer, plan, "", {change}));
    }
    if (plan.has_storage && writer.dice.chance(70)) {
        body.push_back(plan.persist == "turn" ? writer.dice.one_of({"save()", "erase()"})
                                              : "save()");
        body.push_back(writer.dice.chance(40) ? state_change(writer) : "");
    }
    body.push_back(writer.features.waiting ? "pause()" : "");
    body.push_back("reply.send(token)");
    return fill("| Run { step: @, reply }@ => @", {std::to_string(step), guard, block(body)});
}

/// The grain is inactive after the last step, so that no hook runs during a later program.
std::string driver_steps(Dice& dice)
{
    std::string const show = std::to_string(steps_with_arms);
    Texts steps;
    for (std::size_t left = 4 + dice.roll(6); left > 0; --left) {
        steps.push_back(dice.digits(steps_with_arms + 1));
        steps.push_back(dice.one_of({"", "", "", "-1", "-1", "-2"}));
    }
    return join({join(steps), show, "-1", show, "-1"});
}

} // namespace

std::string drive_new_grain(Writer& writer)
{
    Nested const nested(writer);
    GrainPlan plan{writer.dice.chance(85) ? "turn" : "interval(3600000)"};
    plan.has_storage = writer.dice.chance(25);
    declare_state(writer, plan);
    writer.functions_left = 1;
    declare_token_and_hooks(writer, plan);
    Texts arms;
    for (std::size_t step = 0; step < steps_with_arms; ++step) {
        arms.push_back(step_arm(writer, plan, step));
    }
    arms.push_back("| Run { step: _, reply } => " +
                   block({observe_scope(writer, 0), "reply.send(token)"}));
    plan.members.push_back("receive " + block(arms));
    std::string const name = "Subject" + writer.suffix;
    writer.declarations.push_back(
        fill("@(.@)\ngrain @(key: i64) implements StepMsg@ @",
             {"@persist", plan.persist, name, plan.has_storage ? " with Storage" : "",
              block(plan.members)}));
    return fill("drive(@(7), [@])", {name, driver_steps(writer.dice)});
}

} // namespace janus::oracle

// Models the C++ functions of split/probes, and random numbers.
#include "machine.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

namespace janus::oracle {

namespace {

/// Finds the resources that variables hold. Unlike the compiled program it counts no references, so
/// it knows nothing of moves and temporaries.
struct HeldResources {
    std::set<Number> numbers;
    std::set<Scope> visited;

    void add(Scope scope)
    {
        for (; scope && visited.insert(scope).second; scope = scope->outer) {
            add(*scope->place.variable);
        }
    }

    /// The generator lets a closure outlive only those variables that the closure uses.
    void add(Value const& value)
    {
        if (value.kind == Value::Kind::resource) {
            numbers.insert(value.number);
        }
        add(value.captured);
        for (Value const& part : value.parts) {
            add(part);
        }
    }
};

} // namespace

std::optional<Value> call_probe(Machine& machine, std::string_view name,
                                std::vector<Value> const& arguments)
{
    if (name == "acquire") {
        return Value{.kind = Value::Kind::resource, .number = ++machine.last_resource};
    }
    if (name == "live_resources") {
        HeldResources held;
        for (Scope const scope : machine.callers) {
            held.add(scope);
        }
        return make_string(fmt::format("{}", fmt::join(held.numbers, " ")));
    }
    if (name == "counted") {
        ++machine.evaluations[arguments[0].number];
        return arguments[1];
    }
    if (name == "evaluations") {
        std::string text;
        for (auto const& [site, count] : machine.evaluations) {
            text += fmt::format(" {}:{}", site, count);
        }
        return make_string(text);
    }
    if (name == "random.int" || name == "foreign_token") {
        return make_integer(++machine.world.last_token);
    }
    if (name == "is_restarted") {
        return make_boolean(machine.world.is_restarted);
    }
    if (name == "kill_process") {
        throw ProcessKilled{};
    }
    return std::nullopt;
}

} // namespace janus::oracle

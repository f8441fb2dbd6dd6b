#include "diagnostics/explanations.hpp"

#include <array>

namespace janus::diagnostics {

namespace {

constexpr auto exposure_table = std::to_array<Explanation>({
    {Code::S8001,
     "`@expose(calls: […], views: […])` names the cases of a grain that clients can reach through\n"
     "`http.api`. Each case is named once, and a live view has a `Reply`. The grain needs the\n"
     "hook `on_authorize`, which decides who may send them.",
     "message CounterMsg { Add }\n"
     "@expose(calls: [.Add])\n"
     "grain Counter(name: String) implements CounterMsg do\n"
     "    var count := 0\n"
     "    receive do | Add => count += 1 end\n"
     "end\n"},
    {Code::S8002,
     "The fields and the reply of an exposed case travel as JSON. They cannot hold a reference to\n"
     "an actor or a grain, or a private field. A reply cannot hold a `@secret` field, or a value\n"
     "that is derived from a secret. A `Caller` must be the library's type and a field of the "
     "case\n"
     "itself, because the server fills in only those.",
     "message RoomMsg { Invite { guests: [Caller] } }\n"
     "@expose(calls: [.Invite])\n"
     "grain Room(name: String) implements RoomMsg do\n"
     "    on_authorize do true end\n"
     "    receive do | Invite { guests } => println(guests) end\n"
     "end\n"},
    {Code::S8003,
     "The runtime repeats `on_authorize` and the arm of a live view after each change, so\n"
     "they must have no effects. The arm must reply by itself, and its value may depend only on\n"
     "the message and the grain's fields. Do everything else in a call.",
     "message PageMsg { Visits(Reply[i64]) }\n"
     "@expose(views: [.Visits])\n"
     "grain Page(name: String) implements PageMsg do\n"
     "    var visits := 0\n"
     "    on_authorize do true end\n"
     "    receive do | Visits(reply) => do visits += 1; reply.send(visits) end end\n"
     "end\n"},
    {Code::W0090,
     "`on_authorize` normally runs before the grain's other hooks, so a denied request has no\n"
     "effect. That is impossible if the hook reads a module-level `var`, or a field that the\n"
     "activation changes, be it in `on_activate`, in a task or through a message to `self`. A\n"
     "caller without permission then activates a grain for every key that it invents. Initial\n"
     "values and `migrate` steps always run before the hook, so move their effects into\n"
     "`on_activate`.",
     "message PageMsg { Title(Reply[String]) }\n"
     "@expose(views: [.Title])\n"
     "grain Page(name: String) implements PageMsg do\n"
     "    var title: String\n"
     "    on_activate do title = name end\n"
     "    on_authorize(caller) do caller.id == title end\n"
     "    receive do | Title(reply) => reply.send(title) end\n"
     "end\n"},
    {Code::W0091,
     "A panic returns a grain to its last commit. With `@persist(.interval)` or `.none`, that\n"
     "discards changes that other callers have seen acknowledged. Any caller who can make an\n"
     "exposed call panic, for example with a number that overflows, can do that at will. Store\n"
     "the grain after every turn, or keep the fields in a replicated session, which needs no\n"
     "write to the store. Mark a field `@transient` if losing it does no harm.",
     "message ScoreMsg { Add { points: i64 } }\n"
     "@expose(calls: [.Add])\n"
     "@persist(.interval(1000))\n"
     "grain Score(team: String) implements ScoreMsg do\n"
     "    var total := 0\n"
     "    on_authorize do true end\n"
     "    receive do | Add { points } => total += points end\n"
     "end\n"},
});

} // namespace

std::span<Explanation const> exposure_explanations() noexcept
{
    return exposure_table;
}

} // namespace janus::diagnostics

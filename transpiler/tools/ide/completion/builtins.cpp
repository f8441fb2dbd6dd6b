#include "ide/completion/builtins.hpp"

namespace janus::ide {

namespace {

using After = Builtin::After;

constexpr Builtin all_builtins[] = {
    {After::nothing, "print", "(values…)", "Writes its arguments to standard output."},
    {After::nothing, "println", "(values…)", "Writes its arguments and a line break."},
    {After::nothing, "eprint", "(values…)", "Writes its arguments to standard error."},
    {After::nothing, "eprintln", "(values…)",
     "Writes its arguments and a line break to standard error."},
    {After::nothing, "assert", "(condition: bool, message: String = \"\")",
     "Panics if the condition is false."},
    {After::nothing, "min", "(a: T, b: T) -> T", "Returns the smaller value."},
    {After::nothing, "max", "(a: T, b: T) -> T", "Returns the larger value."},
    {After::nothing, "abs", "(number: T) -> T", "Returns the absolute value."},
    {After::nothing, "Some", "(value: T) -> ?T", "Makes an option that has a value."},
    {After::nothing, "None", ": ?T", "The option without a value, which is the same as `null`."},
    {After::nothing, "Ok", "(value: T) -> T ! E", "Makes a successful result."},
    {After::nothing, "Err", "(error: E) -> T ! E", "Makes a failed result."},
    {After::nothing, "whereis", "(name: String) -> ?ActorRef[M]",
     "Returns the actor that is registered under this name."},
    {After::any_value, "to_string", "() -> String", "Returns the text that `print` would write."},
    {After::number, "abs", "() -> Self", "Returns the absolute value."},
    {After::number, "min", "(other: Self) -> Self", "Returns the smaller number."},
    {After::number, "max", "(other: Self) -> Self", "Returns the larger number."},
    {After::integer_type, "MIN", ": Self", "The smallest value of the type."},
    {After::integer_type, "MAX", ": Self", "The largest value of the type."},
    {After::enum_type, "variants", "() -> [Self]",
     "Returns all variants, in the order of their declaration."},
    {After::array, "len", ": i64", "The number of elements."},
    {After::flags, "has", "(flags: Self) -> bool", "Returns whether all these flags are set."},
    {After::error, "name", "() -> String", "Returns the name of the error's case."},
    {After::actor_ref, "send", "(message: M)",
     "Puts a message into the mailbox. In a loop, it waits while the mailbox is full."},
    {After::actor_ref, "try_send", "(message: M) -> bool",
     "Sends a message, or returns `false` if the mailbox is full or the actor has ended."},
    {After::actor_ref, "ask",
     "(message: M, timeout: i64 = 5000, key: ?String = null) -> T ! AskError",
     "Sends a request and returns the reply. A grain handles it at most once for each `key`.",
     true},
    {After::actor_ref, "send_after", "(delay: Duration, message: M) -> Timer",
     "Sends a message later."},
    {After::actor_ref, "deactivate", "()", "Deactivates a grain."},
    {After::grain_ref, "post", "(message: M)",
     "Stores a durable message with the current turn of the calling grain."},
    {After::reply, "fail", "(error: Error)", "Replies with an error."},
    {After::reply, "ok", "()", "Replies to a request that expects no value."},
    {After::nursery, "spawn", "(function: F, arguments…) -> Task[T]",
     "Starts a task in the nursery."},
    {After::supervisor_ref, "child", "(id: String) -> ActorRef[M]",
     "Returns the reference of a child."},
    {After::supervisor_ref, "start_child", "(id: String, arguments…) -> ActorRef[M]",
     "Adds a member to a pool, and returns its reference.", true},
    {After::self, "stop", "(reason: ExitReason = .normal)", "Stops this actor."},
    {After::self_of_grain, "remind",
     "(name: String, after: Duration, at: Timestamp, every: Duration, cron: String, zone: String)",
     "Sets a durable reminder for `on_reminder`. Name one of `after`, `at` and `cron`."},
    {After::self_of_grain, "forget", "(name: String)", "Cancels a reminder."},
    {After::actor_name, "spawn", "(arguments…) -> ActorRef[M]", "Starts the actor."},
    {After::grain_name, "get", "(key…) -> GrainRef[M]",
     "Returns a reference without activating the grain."},
    {After::grain_name, "all",
     "(prefix: String = \"\", after: ?K = null, limit: i64 = 1000) -> [K] ! AskError",
     "Returns one page of the stored keys.", true},
    {After::indexed_grain_name, "by_",
     "(value: T, from: T, to: T, descending: bool = false, limit: i64 = 100, after: ?Row = null)"
     " -> ![Row]",
     "Returns the rows of the grains whose indexed field has this value, or is in this range.",
     true},
    {After::supervisor_name, "start", "(arguments…)", "Starts the supervisor and its children.",
     true},
    {After::void_type, "ok", "()", "Returns the value of a `void` that has succeeded."},
    {After::cluster, "idle", "()", "Returns when every message has been handled.", true},
    {After::cluster, "run", "()", "Returns when the program receives SIGINT or SIGTERM.", true},
    {After::log, "debug", "(message: String, fields…)", "Logs a line at the level `debug`."},
    {After::log, "info", "(message: String, fields…)", "Logs a line at the level `info`."},
    {After::log, "warn", "(message: String, fields…)", "Logs a line at the level `warn`."},
    {After::log, "error", "(message: String, fields…)", "Logs a line at the level `error`."},
};

constexpr AnnotationWords all_annotations[] = {
    {"blocking"},
    {"borrowed"},
    {"column"},
    {"consumed"},
    {"evolve", "keep refuse"},
    {"expose"},
    {"free"},
    {"idempotency"},
    {"independent"},
    {"index"},
    {"invalidates"},
    {"json"},
    {"kept"},
    {"length"},
    {"length_of"},
    {"lifecycle", "idle_timeout on_first_message"},
    {"mailbox", "suspend reject drop_new drop_oldest unbounded"},
    {"memory"},
    {"name"},
    {"opaque"},
    {"persist", "turn interval none"},
    {"placement", "movable pinned"},
    {"pledge"},
    {"reductions"},
    {"reentrant"},
    {"requires"},
    {"resume"},
    {"retry"},
    {"revision"},
    {"serializable"},
    {"simulable"},
    {"tag"},
    {"transient"},
    {"view"},
    {"waits"},
    {"was"},
};

} // namespace

std::span<Builtin const> builtins()
{
    return all_builtins;
}

std::span<AnnotationWords const> annotations()
{
    return all_annotations;
}

} // namespace janus::ide

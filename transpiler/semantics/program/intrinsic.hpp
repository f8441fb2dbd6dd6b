//! The operations of the checked program that have no ordinary call form.
#pragma once

#include <cstdint>

namespace janus::semantics {

/// The comment on each operation lists the arguments of its `IntrinsicCall`, with optional ones in
/// brackets. Names in backticks are members of `IntrinsicCall`.
enum class Intrinsic : std::uint8_t {
    spawn_actor, // constructor arguments for `actor`
    /// Constructor arguments for `actor`, [name of the node]; suspends. Without a name, `text` is
    /// "any" or "other".
    spawn_remote,
    start_supervisor, // arguments for `supervisor`; suspends
    grain_reference,  // the key of the grain `actor`
    activate_grain,   // the key of the grain `actor`
    /// Value, from, to, descending, limit, after, each of which may be null; suspends. Lists the
    /// rows of the grain `actor` by its indexed field `text`.
    query,
    send,     // target, message; suspends if `in_loop`; `text` is "publish" for a group
    try_send, // target, message
    /// A `GrainRef`, message. In a `step.ask`, `text` is "step", and the translation of the
    /// workflow appends the name of the step.
    post,
    send_after, // milliseconds, target, message
    ask,        // target, case, timeout in milliseconds or null, [key]; suspends
    self_ref,
    stop_self,    // [reason]
    cluster_idle, // suspends
    cluster_run,  // suspends
    /// Supervisor, id; returns an `ActorRef`, which is optional if the id is computed.
    supervisor_child,
    start_child,        // supervisor, id, constructor arguments for `actor`; suspends
    start_remote_child, // like `start_child`, for a pool whose members run on chosen nodes
    print,
    println,
    eprint,
    eprintln,   // any values
    log,        // message, then alternating names and values; `text` is the level
    assert_,    // condition, [message]; `text` is "secret" if the operands must not be shown
    mask,       // a secret value; returns the text that is shown instead
    open_error, // the arguments of `Error.name(…)`; `text` is the name
    print_int,  // an integer or bool
    abs,
    min,
    max,
    cache_get,
    cache_put,
    cache_drop,  // key; `cache_put` also takes a value and milliseconds
    to_text,     // any value
    error_name,  // an error; returns the name of its case
    format_text, // value; `text` is the format
    flags_has,   // two sets of flags; tests whether the first includes the second
    whereis,
    deactivate, // a reference to a grain
    hash,
    await_task,      // a task; suspends
    remind,          // name, milliseconds or a timestamp, period in milliseconds or null
    remind_cron,     // name, cron expression, time zone or null
    forget,          // name
    old_field,       // none; reads the field `text` in a schema migration
    old_has,         // the name of a field, in a schema migration
    receive_message, // [timeout in milliseconds]; suspends
    acknowledgement, // the last message received; returns its implicit reply
    unhandled,       // a message that no arm matched
};

} // namespace janus::semantics

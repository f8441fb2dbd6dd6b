//! Declares the passes that check grains. Each heading names the file that explains them.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics {

// -- commits.cpp

/// Reports each post, `step.ask` and `ask` with a key whose message cannot be stored, or whose
/// grains are not stored after every turn.
void check_posted_messages(Owner owner, diagnostics::Diagnostics& diagnostics);

/// Checks the posts of the generic functions that a workflow calls, with their type arguments.
void check_generic_posts(TypeTable& types, Actor& workflow, diagnostics::Diagnostics& diagnostics);

/// Warns where a durable grain passes a `Reply` to a new actor or into a channel. Unlike a message,
/// neither waits for the commit, so the caller could get a reply for a change that is then lost.
void check_early_replies(Owner owner, diagnostics::Diagnostics& diagnostics);

using AtomicCalls = std::vector<IntrinsicCall const*>;

/// Returns the calls of `post`, `enlist` and `ask` with a key that name the case of their message.
AtomicCalls find_atomic_calls(Owner owner);

/// Reports S3003 for a commit or a `receive` in the middle of an atomic turn. `calls` are those of
/// the whole program.
void check_atomic_turns(Program& program, AtomicCalls const& calls,
                        diagnostics::Diagnostics& diagnostics);

// -- hooks.cpp

/// Reports S3020 for a reminder without `on_reminder`, and S3021 for a hook written as a function.
void warn_of_missing_hooks(Actor& actor, diagnostics::Diagnostics& diagnostics);

/// Reports S2001 for each `monitor`, `link` or `trap_exits` directly in `main` or in a test.
void check_outside_actors(Owner owner, diagnostics::Diagnostics& diagnostics);

// -- migrations.cpp

/// Sets `Migration::retypes`. A retyped field gets its initial value unless the step assigns it.
void find_retyped_fields(Program& program);

/// Reports P0010 for a `migrate` step that has an effect on actors, or uses a field too early.
void check_migration_steps(Program const& program, diagnostics::Diagnostics& diagnostics);

/// Reports P0010 for code that fills in columns but needs an activation, or whose result varies.
void check_backfilled_fields(Program& program, diagnostics::Diagnostics& diagnostics);

/// Sets `origin` and `stored_as` of each `ExposedField`. The program must have no errors, and
/// `Migration::writes` and `retypes` must be known. The origin is 0 for a field that starts at zero
/// or empty, and is changed by no schema migration.
void find_column_origins(Program& program);

// -- outliving_tasks.cpp

/// Reports S3004 for each task that may outlive its handler and can reach a stored or session
/// field. Captures must be known.
void check_outliving_tasks(Program& program, diagnostics::Diagnostics& diagnostics);
/// Reports S3004 for the stored variables of workflows. Call it after `translate_workflows`, which
/// decides which variables are stored.
void check_tasks_of_workflows(Program& program, diagnostics::Diagnostics& diagnostics);

// -- read_only_code.cpp

/// Reports S8003 if `on_authorize` or the arm of a view has an effect, or if that arm does not
/// reply. Reports S8004 if a denied message may have an effect, and S8005 if the panic of a call
/// may discard the changes of other calls. The suspension analysis has already reported the places
/// at which such code waits.
void check_read_only_code(Program& program, diagnostics::Diagnostics& diagnostics);

/// Sets `ExposedCase::only_reads`. The program must have no errors.
void find_reading_calls(Program& program);

// -- replied_secrets.cpp

/// Reports S8002 wherever the reply to an exposed case, or an error that is sent in its place, may
/// be derived from a secret. Call it before `mask_logged_secrets`.
void check_replied_secrets(Program& program, diagnostics::Diagnostics& diagnostics);

// -- shared_names.cpp

/// Checks the grains, remote actors, messages and errors of all modules. Call it once all bodies
/// have been checked, because they decide which actors are remote.
void check_shared_names(Program const& program, diagnostics::Diagnostics& diagnostics);

// -- stored_state.cpp

/// An operation that may give another result at another time or on another node.
struct Variation {
    Span span;
    std::string_view reason; ///< Completes "the initial value …", such as "is random".
};

/// Returns why the initial value of the field may differ between two activations with the same key,
/// or nothing if it cannot. Without `initial`, the field defaults in its zero value count.
std::optional<Variation> find_variation(Program const& program, Actor const& grain,
                                        Field const& field);

/// Sets `Actor::state_variation`, `Field::default_varies` and `Local::reports_use`.
void find_varying_state(Program& program);

/// Reports S3022 for each `let` of a grain whose value is random or depends on the time.
void warn_of_varying_constants(Program const& program, diagnostics::Diagnostics& diagnostics);

/// Sets `Arm::keeps_state`, `Arm::may_write` and `Arm::is_repeatable` in every grain that is
/// persisted after each turn.
void find_unchanged_state(Program& program);

/// Sets `Actor::in_place` and `Actor::edited`. Call it after a check of the whole program.
void find_replaced_state(Program& program);

// -- table_uses.cpp

/// Reports S3030 for a table that is declared or used as if it were a value, and S3031 for one in
/// code that is not a turn of its grain. Captures must be known.
void check_tables(Program& program, Owner owner, diagnostics::Diagnostics& diagnostics);

// -- transactions.cpp

/// Reports S3003 for an `enlist` or a change of a `@unique` field outside a transaction, for grains
/// and messages that cannot take part in one, and for a `send` of an atomic message.
void check_transactions(Program& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics

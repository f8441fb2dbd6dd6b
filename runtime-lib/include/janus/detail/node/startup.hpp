#pragma once
// Keeps the work that grains resume from their store from reading module-level variables before
// `main` has set them.

namespace janus {

/// Used by generated code, before `run_program`. Holds recovered work back.
void hold_recovered_work() noexcept;
/// Used by generated code, where `main` has set each variable once, but may set one again.
/// Recovered work then waits for one more minute at most. Further calls do nothing.
void limit_hold_of_recovered_work() noexcept;
/// Used by generated code, where `main` has set the variables. Further calls do nothing.
void release_recovered_work() noexcept;

} // namespace janus

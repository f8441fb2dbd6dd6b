#pragma once
// Keeps the list of runtimes from which the scripts in runtime-lib/gdb find all actors, in a live
// process or a core file. Any thread may call these functions.

namespace janus::detail {

class Runtime;

// Lists the runtime until `hide_from_debugger` is called.
void show_to_debugger(Runtime const& runtime);
void hide_from_debugger(Runtime const& runtime) noexcept;

} // namespace janus::detail

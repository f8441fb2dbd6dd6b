// Lists the runtimes of the process for the gdb scripts. This file is always compiled with debug
// information, so that gdb knows the types that the scripts read. It also embeds the scripts, so
// that gdb finds them wherever the program is. Neither is loaded at run time, and `strip` removes
// both.

#include "message/runtime.hpp"

#include <vector>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/reply_slot.hpp>
#include <janus/values/panic.hpp>

#include "platform/gdb_scripts.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

namespace {

constinit Lock shown_lock;

} // namespace

// The scripts read this variable by name. It is never destroyed, because a runtime may be static.
constinit std::vector<Runtime const*>* shown_runtimes = nullptr;
// These variables exist only to put their types into the debug information.
[[gnu::used]] constinit ReplySlot* shown_reply_slot = nullptr;
[[gnu::used]] constinit Panic* shown_panic = nullptr;

void show_to_debugger(Runtime const& runtime)
{
    LockGuard const guard(shown_lock);
    if (shown_runtimes == nullptr) {
        shown_runtimes = new std::vector<Runtime const*>;
    }
    shown_runtimes->push_back(&runtime);
}

void hide_from_debugger(Runtime const& runtime) noexcept
{
    LockGuard const guard(shown_lock);
    std::erase(*shown_runtimes, &runtime);
}

} // namespace janus::detail

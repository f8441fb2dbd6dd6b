// Compiled with debug information whatever the others have, so that gdb knows the types its scripts
// read; and it carries these scripts, so that gdb finds them wherever the library and the program
// are. Neither is loaded when the program runs, and `strip` removes both.

#include "message/debugger.hpp"

#include <vector>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/reply_slot.hpp>

#include "message/runtime.hpp"
#include "platform/gdb_scripts.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

namespace {

constinit Lock shown_lock;

} // namespace

// Named by the scripts. The list is never destroyed: runtimes may outlive everything.
constinit std::vector<Runtime const*>* shown_runtimes = nullptr;
// For its type, which no other variable here has.
[[gnu::used]] constinit ReplySlot* shown_reply_slot = nullptr;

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

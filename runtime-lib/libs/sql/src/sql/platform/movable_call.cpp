// Switches stacks with glibc's contexts, and wraps SQLite's VFS. With other C libraries, and with
// sanitizers, which cannot follow such a switch, every call runs on the connection's thread.

#include "sql/movable_call.hpp"

#include <exception>
#include <new>
#include <utility>

#include <sqlite3.h>
#include <sys/mman.h>

#include <janus/task.hpp> // JANUS_SANITIZED

#if defined(__GLIBC__) && !JANUS_SANITIZED
#include <ucontext.h>
#endif

namespace janus::detail {

#if defined(__GLIBC__) && !JANUS_SANITIZED

namespace {

// A thread has as much. Only the pages that are used take memory, and the lowest ones are a guard.
constexpr std::size_t stack_bytes = 8 << 20;
constexpr std::size_t guard_bytes = 64 << 10;

// The call that this worker is running.
thread_local constinit MovableCall* call_on_worker = nullptr;

} // namespace

struct MovableCall::Fiber {
    ~Fiber() { ::munmap(stack, stack_bytes); }

    // Between two calls this stack holds no objects, so it is never unwound.
    static void run()
    {
        for (MovableCall& call = *call_on_worker;;) {
            call.function_();
            call.fiber_->is_in_call = false;
            ::swapcontext(&call.fiber_->own, &call.fiber_->caller);
        }
    }

    void* const stack;
    ucontext_t own = {};
    ucontext_t caller = {};
    bool is_in_call = false;
};

bool MovableCall::try_on_worker()
{
    if (fiber_ == nullptr) {
        void* const stack = ::mmap(nullptr, stack_bytes, PROT_READ | PROT_WRITE,
                                   MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK, -1, 0);
        if (stack == MAP_FAILED) {
            return false;
        }
        ::mprotect(stack, guard_bytes, PROT_NONE);
        fiber_.reset(new Fiber{stack});
        ::getcontext(&fiber_->own);
        fiber_->own.uc_stack = {.ss_sp = stack, .ss_flags = 0, .ss_size = stack_bytes};
        ::makecontext(&fiber_->own, &Fiber::run, 0);
    }
    fiber_->is_in_call = true;
    call_on_worker = this;
    ::swapcontext(&fiber_->caller, &fiber_->own);
    call_on_worker = nullptr;
    return !fiber_->is_in_call;
}

void MovableCall::finish()
{
    if (fiber_ != nullptr && fiber_->is_in_call) {
        ::swapcontext(&fiber_->caller, &fiber_->own);
    } else {
        function_();
    }
}

[[gnu::noinline]] void MovableCall::leave_worker()
{
    // An exception in flight belongs to its thread.
    if (call_on_worker != nullptr && std::uncaught_exceptions() == 0) {
        ::swapcontext(&call_on_worker->fiber_->own, &call_on_worker->fiber_->caller);
    }
}

#else

struct MovableCall::Fiber {};

bool MovableCall::try_on_worker()
{
    return false;
}

void MovableCall::finish()
{
    function_();
}

void MovableCall::leave_worker() {}

#endif

MovableCall::MovableCall(std::function<void()> function) : function_(std::move(function)) {}

MovableCall::~MovableCall() = default;

// -- the VFS

namespace {

sqlite3_vfs* plain_vfs = nullptr;

// The methods of one file, which are stored after the file.
struct LeavingMethods : sqlite3_io_methods {
    sqlite3_io_methods const* plain;
};

template <auto method, class... Arguments> int call_file(sqlite3_file* file, Arguments... arguments)
{
    MovableCall::leave_worker();
    return (static_cast<LeavingMethods const*>(file->pMethods)->plain->*method)(file, arguments...);
}

template <auto method, class... Arguments> int call_vfs(sqlite3_vfs*, Arguments... arguments)
{
    MovableCall::leave_worker();
    return (plain_vfs->*method)(plain_vfs, arguments...);
}

int open_file(sqlite3_vfs* vfs, char const* name, sqlite3_file* file, int flags, int* used_flags)
{
    int const code = call_vfs<&sqlite3_vfs::xOpen>(vfs, name, file, flags, used_flags);
    if (file->pMethods != nullptr) {
        auto* const methods = new (reinterpret_cast<char*>(file) + plain_vfs->szOsFile)
            LeavingMethods{*file->pMethods, file->pMethods};
        methods->xRead = &call_file<&sqlite3_io_methods::xRead>;
        methods->xWrite = &call_file<&sqlite3_io_methods::xWrite>;
        methods->xTruncate = &call_file<&sqlite3_io_methods::xTruncate>;
        methods->xSync = &call_file<&sqlite3_io_methods::xSync>;
        file->pMethods = methods;
    }
    return code;
}

} // namespace

char const* worker_leaving_vfs()
{
    static sqlite3_vfs vfs = [] {
        sqlite3_vfs made = *(plain_vfs = sqlite3_vfs_find(nullptr));
        made.zName = "janus-leaving";
        made.szOsFile += static_cast<int>(sizeof(LeavingMethods));
        made.xOpen = &open_file;
        made.xDelete = &call_vfs<&sqlite3_vfs::xDelete>;
        made.xAccess = &call_vfs<&sqlite3_vfs::xAccess>;
        made.xSleep = &call_vfs<&sqlite3_vfs::xSleep>;
        return made;
    }();
    sqlite3_vfs_register(&vfs, 0);
    return vfs.zName;
}

} // namespace janus::detail

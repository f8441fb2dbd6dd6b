#include "memory/memory_ledger.hpp"

#include <algorithm>
#include <mutex>

#include <fmt/format.h>

#include <janus/values/panic.hpp>

#include "memory/charged_bytes.hpp"
#include "memory/memory_scope.hpp"

namespace janus::detail {

thread_local constinit MemoryUser const* scoped_memory_user = nullptr;

namespace {

constexpr std::int64_t ledger_mib = 1 << 20;
// The default limit of a handler is a tenth of the memory, but at least this much. In a small
// container, the memory that is still available limits a handler first.
constexpr std::int64_t min_default_limit = 2'048 * ledger_mib;
// A handler may hold this many times the memory that is still available, so the largest handler is
// refused first (Choudhury and Hahne, "Dynamic Queue Length Thresholds", 1998).
constexpr std::int64_t max_times_available = 4;
// One new element may make a handler copy its actor's collection and then double the copy.
constexpr std::int64_t max_times_state = 3;
// A few samples say too little about a handler to blame it.
constexpr std::int64_t max_small_handler = 4 * memory_sample_interval;
// Destructors and `defer`s may allocate this much after a panic.
constexpr std::int64_t cleanup_allowance = ledger_mib;

// Returns what is kept free for the runtime, the application and the error of sampling.
std::int64_t reserve_of(platform::SystemMemory const& memory)
{
    return std::min(memory.total_bytes / 16, 256 * ledger_mib);
}

} // namespace

class MemoryLedger::Charge final : public MemoryCharge {
public:
    Charge(MemoryLedger& ledger, MemoryUser const& user, std::int64_t bytes)
        : ledger_(ledger), handler_(user.handler), bytes_(bytes)
    {
        LockGuard const guard(ledger_.lock_);
        entry_ = ledger_.accounts_.try_emplace(user.actor).first;
        if (Account& own = account(); own.handler != handler_) {
            own = {.bytes = own.bytes, .handler = handler_, .bytes_before_handler = own.bytes};
        }
        add(bytes_);
    }
    ~Charge() override
    {
        if (withdraw()) {
            platform::release_free_memory();
        }
    }

    // The system does not count the unused capacity of a list, which fills without another sample.
    // The pages are therefore touched as soon as such capacity could exhaust the memory.
    void on_allocated(char* block, std::size_t size) noexcept override
    {
        constexpr std::size_t min_page_size = 4'096;
        std::unique_lock lock(ledger_.lock_);
        if (ledger_.measured_.total_bytes != 0 &&
            ledger_.live_bytes_ > ledger_.available_bytes() / 2) {
            lock.unlock();
            for (std::size_t at = 0; at < size; at += min_page_size) {
                block[at] = 0;
            }
            lock.lock();
        }
        is_pending_ = false;
        ledger_.pending_bytes_ -= bytes_;
        ledger_.allocated_bytes_ += bytes_;
    }

    Account& account() const { return entry_->second; }

    // Changes the size of the charge. The caller holds the lock.
    void resize(std::int64_t bytes) { add(bytes - std::exchange(bytes_, bytes)); }

private:
    void add(std::int64_t bytes)
    {
        account().bytes += bytes;
        account().handler_bytes += account().handler == handler_ ? bytes : 0;
        ledger_.live_bytes_ += bytes;
        all_charged_bytes.fetch_add(bytes, std::memory_order_relaxed);
        ledger_.pending_bytes_ += is_pending_ ? bytes : 0;
    }
    // Returns whether a refused handler has freed so much that the system should get it back.
    bool withdraw()
    {
        LockGuard const guard(ledger_.lock_);
        add(-bytes_);
        Account& own = account();
        bool const releases = own.handler_bytes < own.release_below_bytes;
        if (releases) {
            own.release_below_bytes = own.handler_bytes / 16;
        }
        if (own.bytes == 0) {
            ledger_.accounts_.erase(entry_);
        }
        return releases;
    }

    MemoryLedger& ledger_;
    decltype(accounts_)::iterator entry_;
    std::uint64_t const handler_;
    std::int64_t bytes_;
    bool is_pending_ = true;
};

std::unique_ptr<MemoryCharge> MemoryLedger::charge(MemoryUser const& user, std::size_t size)
{
    auto const bytes = static_cast<std::int64_t>(size);
    // The charge only holds the account open until it is accepted, so that an absurd request does
    // not make the memory look exhausted to other threads.
    auto made = std::make_unique<Charge>(*this, user, 1);
    Account& account = made->account();
    std::unique_lock lock(lock_);
    if (user.role != MemoryUser::Role::runtime &&
        account.handler_bytes + bytes > account.granted_bytes) {
        if (allocated_bytes_ - allocated_bytes_when_measured_ + bytes > available_bytes() / 16) {
            measure(lock);
        }
        std::int64_t const limit = limit_of(user, account);
        if (account.handler_bytes + bytes > limit) {
            refuse(lock, account, bytes,
                   fmt::format("its limit is {} MiB; see --turn-memory-mb", limit / ledger_mib));
        }
        if (is_short_of_memory(user, account, bytes)) {
            lock.unlock();
            platform::release_free_memory();
            lock.lock();
            measure(lock);
        }
        if (is_short_of_memory(user, account, bytes)) {
            refuse(lock, account, bytes,
                   fmt::format("too little of the process's {} MiB is left",
                               measured_.total_bytes / ledger_mib));
        }
    }
    made->resize(bytes);
    return made;
}

void MemoryLedger::refuse(std::unique_lock<Lock>& lock, Account& account, std::int64_t bytes,
                          std::string_view reason)
{
    std::int64_t const wanted_mib = (account.handler_bytes + bytes + ledger_mib - 1) / ledger_mib;
    account.granted_bytes = account.handler_bytes + cleanup_allowance;
    account.release_below_bytes = account.handler_bytes / 16;
    lock.unlock();
    panic("P006", fmt::format("out of memory: this turn needs {} MiB, and {}", wanted_mib, reason),
          std::source_location());
}

void MemoryLedger::measure(std::unique_lock<Lock>& lock)
{
    std::int64_t const allocated = allocated_bytes_;
    std::int64_t const settled = live_bytes_ - pending_bytes_;
    lock.unlock();
    platform::SystemMemory const memory = measure_();
    lock.lock();
    if (allocated >= allocated_bytes_when_measured_) {
        measured_ = memory;
        allocated_bytes_when_measured_ = allocated;
        settled_bytes_when_measured_ = settled;
    }
}

std::int64_t MemoryLedger::available_bytes() const
{
    // What was allocated since the measurement may have been freed, so it counts only as far as the
    // live values have grown.
    std::int64_t const unmeasured =
        std::max(live_bytes_ - settled_bytes_when_measured_, pending_bytes_);
    return std::min(measured_.available_bytes - unmeasured, measured_.total_bytes - live_bytes_) -
           reserve_of(measured_);
}

std::int64_t MemoryLedger::limit_of(MemoryUser const& user, Account const& account) const
{
    if (user.role != MemoryUser::Role::handler) {
        return INT64_MAX;
    }
    std::int64_t const by_default =
        std::max(min_default_limit, user.is_simulated ? 0 : measured_.total_bytes / 10);
    return std::max(user.limit_bytes != 0 ? user.limit_bytes : by_default,
                    max_times_state * account.bytes_before_handler);
}

bool MemoryLedger::is_short_of_memory(MemoryUser const& user, Account const& account,
                                      std::int64_t bytes) const
{
    std::int64_t const left = available_bytes() - bytes;
    // A simulation may depend on the machine only when the kernel is about to end it.
    if (user.role == MemoryUser::Role::main || user.is_simulated) {
        return left < 0 && account.bytes + bytes > reserve_of(measured_);
    }
    // Small handlers may use half of the reserve, so that they outlast every large handler.
    std::int64_t const wanted = account.handler_bytes + bytes;
    return wanted <= max_small_handler ? left < -reserve_of(measured_) / 2
                                       : wanted > max_times_available * left;
}

} // namespace janus::detail

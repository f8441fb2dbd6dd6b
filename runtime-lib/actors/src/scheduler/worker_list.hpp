#pragma once
// WorkerList holds the workers of a runtime. One thread may append spare workers while other
// threads read the list. Workers are never removed, but a spare thread may reuse one.

#include <array>
#include <atomic>
#include <cstddef>
#include <memory>

#include "scheduler/worker.hpp"

namespace janus::detail {

class WorkerList {
public:
    // With its default settings, Linux lets a process map the stacks of fewer threads than this.
    static constexpr std::size_t max_spares = 32'768;

    WorkerList() = default;
    WorkerList(WorkerList const&) = delete;
    WorkerList& operator=(WorkerList const&) = delete;
    ~WorkerList()
    {
        for (Worker* const worker : *this) {
            delete worker;
        }
    }

    // Allocates space for `count` workers and all spares.
    void reserve(std::size_t count)
    {
        places_ = std::make_unique_for_overwrite<Worker*[]>(count + max_spares);
        limit_ = count + max_spares;
    }
    bool has_capacity() const noexcept { return size() < limit_; }
    Worker& add(Scheduler& scheduler)
    {
        std::size_t const number = size();
        places_[number] = new Worker(scheduler, static_cast<std::uint32_t>(number));
        count_.store(number + 1, std::memory_order_release);
        return *places_[number];
    }

    std::size_t size() const noexcept { return count_.load(std::memory_order_acquire); }
    Worker& operator[](std::size_t number) const noexcept { return *places_[number]; }
    Worker* const* begin() const noexcept { return places_.get(); }
    Worker* const* end() const noexcept { return places_.get() + size(); }

private:
    std::unique_ptr<Worker*[]> places_;
    std::size_t limit_ = 0;
    std::atomic<std::size_t> count_{0};
};

} // namespace janus::detail

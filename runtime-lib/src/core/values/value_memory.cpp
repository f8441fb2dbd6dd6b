// Each thread samples the block that contains every n-th byte that it allocates, as the heap
// profiler of TCMalloc does. The sample stands for n bytes for as long as its block lives.
#include <janus/values/value_memory.hpp>

#include <algorithm>
#include <atomic>

#include "values/memory_sampling.hpp"

namespace janus::detail {

namespace {

// What `malloc` typically adds to a block, which matters for small nodes.
constexpr std::size_t block_overhead = 16;
// No larger block can exist, and sums of smaller sizes do not overflow.
constexpr std::size_t max_block_size = PTRDIFF_MAX / 256;

struct MemorySampler {
    std::size_t bytes_until_sample = memory_sample_interval;
    std::uint64_t random = 0;

    std::size_t random_part_of_interval() noexcept
    {
        random = random * 6'364'136'223'846'793'005 + 1; // Knuth's linear congruential generator
        return (random >> 40) % memory_sample_interval;
    }
    // Counts a block, and returns the bytes that it stands for, which are 0 unless it is sampled.
    std::size_t count(std::size_t bytes) noexcept
    {
        if (bytes >= 2 * memory_sample_interval) {
            return bytes;
        }
        std::size_t sampled = 0;
        for (; bytes_until_sample < bytes; sampled += memory_sample_interval) {
            // The gap varies, because a loop allocates in a fixed cycle.
            bytes_until_sample += memory_sample_interval / 2 + random_part_of_interval();
        }
        bytes_until_sample -= bytes;
        return sampled;
    }
};

thread_local constinit MemorySampler memory_sampler;
constinit std::atomic<ChargeMemory> charge_memory{nullptr};

// Precedes a tracked block.
struct TrackedHeader {
    void* allocation;
    MemoryCharge* charge; // owned, or null
};

std::unique_ptr<MemoryCharge> charge_for(std::size_t bytes)
{
    ChargeMemory const charge = charge_memory.load(std::memory_order_acquire);
    return charge != nullptr && bytes != 0 ? charge(bytes) : nullptr;
}

} // namespace

void charge_samples_with(ChargeMemory charge) noexcept
{
    charge_memory.store(charge, std::memory_order_release);
}

std::unique_ptr<MemoryCharge> charge_object(std::size_t bytes)
{
    std::size_t const sampled = memory_sampler.count(bytes);
    if (sampled == 0) [[likely]] {
        return nullptr;
    }
    std::unique_ptr<MemoryCharge> charge = charge_for(sampled);
    if (charge != nullptr) {
        charge->on_allocated(nullptr, 0);
    }
    return charge;
}

void restart_memory_sampling(std::uint64_t seed) noexcept
{
    memory_sampler.random = seed;
    memory_sampler.bytes_until_sample = memory_sampler.random_part_of_interval();
}

void* allocate_untracked(std::size_t size)
{
    std::size_t& left = memory_sampler.bytes_until_sample;
    if (left < size + block_overhead) [[unlikely]] {
        return nullptr;
    }
    left -= size + block_overhead;
    return ::operator new(size);
}

[[gnu::noinline]] void* allocate_tracked(std::size_t size, std::size_t alignment)
{
    if (size > max_block_size) {
        throw std::bad_alloc();
    }
    std::size_t const total = sizeof(TrackedHeader) + 2 * alignment + size;
    std::unique_ptr<MemoryCharge> charge = charge_for(memory_sampler.count(total + block_overhead));
    void* const allocation = ::operator new(total);
    char* block = static_cast<char*>(allocation) + sizeof(TrackedHeader);
    block += (alignment - reinterpret_cast<std::uintptr_t>(block)) & (2 * alignment - 1);
    if (charge != nullptr) {
        charge->on_allocated(block, size);
    }
    ::new (block - sizeof(TrackedHeader)) TrackedHeader{allocation, charge.release()};
    return block;
}

[[gnu::noinline]] void free_tracked(void* block) noexcept
{
    TrackedHeader const header = static_cast<TrackedHeader*>(block)[-1];
    ::operator delete(header.allocation);
    delete header.charge;
}

void* allocate_value(std::size_t size)
{
    // The application's own `operator new` may align a small block to only 8 bytes. The volatile
    // variable keeps compilers from assuming more.
    void* volatile const allocated = allocate_untracked(size);
    void* const block = allocated;
    if (block != nullptr && (reinterpret_cast<std::uintptr_t>(block) & tracked_bit) == 0)
        [[likely]] {
        return block;
    }
    ::operator delete(block);
    return allocate_tracked(size, tracked_bit);
}

void reserve_long_text(std::string& text, std::size_t more)
{
    // The margin is for the text that is appended without a call, such as numbers and escapes.
    std::size_t const needed = text.size() + more + text.size() / 8;
    if (needed > max_block_size) {
        throw std::bad_alloc();
    }
    if (needed > text.capacity()) {
        std::size_t const capacity = std::max(needed, 2 * text.capacity());
        auto const charge = charge_for(text.size() + capacity);
        text.reserve(capacity);
    }
}

} // namespace janus::detail

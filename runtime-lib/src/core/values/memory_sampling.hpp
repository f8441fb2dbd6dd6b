#pragma once
// Connects the memory of values to the runtime, which decides whose memory a sampled block is.

#include <cstddef>
#include <cstdint>
#include <memory>

namespace janus::detail {

/// The mean number of bytes between two samples. A sample costs far less than filling these bytes.
inline constexpr std::size_t memory_sample_interval = std::size_t{256} << 10;

/// Stands for some bytes in an account, until any thread destroys it.
class MemoryCharge {
public:
    virtual ~MemoryCharge() = default;
    /// Called when the sampled block has been allocated, and before it is used.
    virtual void on_allocated(char* block, std::size_t size) noexcept = 0;
};

/// Charges `bytes` to the code that the calling thread runs, or panics.
using ChargeMemory = std::unique_ptr<MemoryCharge> (*)(std::size_t bytes);

/// Sets the function that all threads call for their samples.
void charge_samples_with(ChargeMemory charge) noexcept;

/// Counts an object that is not a value, such as an actor or a timer. Returns null unless the
/// object is sampled, and otherwise a charge that must end with the object. Panics like a value.
std::unique_ptr<MemoryCharge> charge_object(std::size_t bytes);

/// Makes the calling thread's samples depend only on `seed` and on what it allocates from now on.
void restart_memory_sampling(std::uint64_t seed) noexcept;

} // namespace janus::detail

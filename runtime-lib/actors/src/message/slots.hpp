#pragma once
// Slots lets higher layers attach objects to a runtime, which does not know their types.

#include <array>
#include <atomic>
#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

#include "values/assertion.hpp"

namespace janus::detail {

/// Holds at most one object of each type. Any thread may find an object, but only the thread that
/// starts or destroys the node may add or remove one.
class Slots {
public:
    Slots() = default;
    Slots(Slots const&) = delete;
    Slots& operator=(Slots const&) = delete;
    ~Slots();

    /// Returns the object of type `T`, or null if there is none.
    template <class T> T* find() const noexcept
    {
        std::size_t const index = index_of<T>.load(std::memory_order_relaxed);
        return static_cast<T*>(objects_[index].load(std::memory_order_acquire));
    }
    /// Attaches an object that the caller owns. Null empties the slot.
    template <class T> void set(T* object) noexcept { store(index_of<T>, object); }
    /// Attaches a new object. Such objects are released with the slots, the newest first.
    template <class T, class... Arguments> void emplace(Arguments&&... arguments)
    {
        JANUS_ASSERT(find<T>() == nullptr);
        auto const object = std::make_shared<T>(std::forward<Arguments>(arguments)...);
        owned_.push_back(object);
        set(object.get());
    }

private:
    static constexpr std::size_t max_types = 64; // all components together have about 40

    // A type has the index 0, whose slot stays empty, until any node attaches an object of the
    // type.
    template <class T> static inline std::atomic<std::size_t> index_of{0};

    void store(std::atomic<std::size_t>& index, void* object) noexcept;

    std::array<std::atomic<void*>, max_types + 1> objects_{};
    std::vector<std::shared_ptr<void>> owned_;
};

} // namespace janus::detail

//! The memory of one syntax tree. Nodes are trivially destructible and live as long as the arena,
//! so allocation is a pointer bump and the whole tree is freed at once. An arena is not
//! thread-safe.
#pragma once

#include <cstddef>
#include <cstring>
#include <memory_resource>
#include <new>
#include <span>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace janus::syntax {

class Arena {
public:
    Arena() = default;
    Arena(Arena const&) = delete;
    Arena& operator=(Arena const&) = delete;

    template <class T, class... Arguments> T* make(Arguments&&... arguments)
    {
        static_assert(std::is_trivially_destructible_v<T>);
        return new (memory_.allocate(sizeof(T), alignof(T)))
            T{std::forward<Arguments>(arguments)...};
    }

    /// Copies the elements into the arena, and returns a view of the copy.
    template <class T> std::span<T> list(std::vector<T> const& elements)
    {
        static_assert(std::is_trivially_copyable_v<T>);
        if (elements.empty()) {
            return {};
        }
        auto* copy = static_cast<T*>(memory_.allocate(sizeof(T) * elements.size(), alignof(T)));
        std::uninitialized_copy(elements.begin(), elements.end(), copy);
        return {copy, elements.size()};
    }

    std::string_view text(std::string_view text)
    {
        if (text.empty()) {
            return {};
        }
        auto* copy = static_cast<char*>(memory_.allocate(text.size(), 1));
        std::memcpy(copy, text.data(), text.size());
        return {copy, text.size()};
    }

private:
    std::pmr::monotonic_buffer_resource memory_{64 * 1024};
};

} // namespace janus::syntax

#pragma once
// Calls the entries that templates/zig/entries.zig.in exports for a graft.
//
// The input has the arguments. The output has the changed arguments, and then the result unless it
// is an error. Both are byte strings without padding, in which a value is encoded as follows:
//
// - a number, a boolean or an enum: its bytes;
// - an option: a boolean, and the content if there is one;
// - a struct, a tuple or an array: its parts in order;
// - a tagged union: the index of the case, and the payload;
// - a string or a list: the length, and the elements. In the input, the address of the elements
//   takes their place if they are numbers or booleans.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

#include <janus/bytes.hpp>
#include <janus/detail/seams/lock.hpp>
#include <janus/result.hpp>
#include <janus/values/panic.hpp>
#include <janus/values/reflection/value_shape.hpp>

namespace janus {

/// Used by generated code. The only argument of an entry; it is `Frame` in Zig.
struct ZigFrame {
    char const* input;
    void* (*allocate)(ZigFrame*, std::size_t size, std::size_t alignment);
    void (*release)(ZigFrame*, void* memory);
    void (*output)(ZigFrame*, char const* bytes, std::size_t size);
    void (*fail)(ZigFrame*, char const* text, std::size_t size);
};

namespace detail {

// The memory of one call. It frees whatever Zig has not freed. Any thread of Zig may use it.
class ZigMemory {
public:
    ZigMemory() = default;
    ZigMemory(ZigMemory const&) = delete;
    ZigMemory& operator=(ZigMemory const&) = delete;
    ~ZigMemory()
    {
        for (Block* block = ring_.next; block != &ring_;) {
            std::free(std::exchange(block, block->next)->start);
        }
    }

    void* allocate(std::size_t size, std::size_t alignment)
    {
        alignment = std::max(alignment, alignof(Block));
        std::size_t space = size + alignment;
        void* const start = size > PTRDIFF_MAX / 2 ? nullptr : std::malloc(sizeof(Block) + space);
        if (start == nullptr) {
            return nullptr;
        }
        void* memory = static_cast<Block*>(start) + 1;
        std::align(alignment, size, memory, space);
        LockGuard const guard(lock_);
        auto* const block =
            ::new (static_cast<Block*>(memory) - 1) Block{&ring_, ring_.next, start};
        block->next->previous = block;
        ring_.next = block;
        return memory;
    }

    void release(void* memory)
    {
        Block const* const block = static_cast<Block*>(memory) - 1;
        LockGuard const guard(lock_);
        block->previous->next = block->next;
        block->next->previous = block->previous;
        std::free(block->start);
    }

private:
    struct Block {
        Block* previous;
        Block* next;
        void* start;
    };

    Lock lock_;
    Block ring_{&ring_, &ring_, nullptr};
};

template <class T>
concept ZigText = std::is_same_v<T, String> || std::is_same_v<T, Bytes>;

// One call of an entry: `put` encodes the input, `run` calls Zig, and `take` decodes the output.
class ZigCall : ZigFrame {
public:
    explicit ZigCall(char const* name) : ZigFrame{}, name_(name)
    {
        allocate = [](ZigFrame* frame, std::size_t size, std::size_t alignment) {
            return of(frame).memory_.allocate(size, alignment);
        };
        release = [](ZigFrame* frame, void* memory) { of(frame).memory_.release(memory); };
        output = [](ZigFrame* frame, char const* bytes, std::size_t size) {
            check_nesting(); // Slices may form a cycle.
            of(frame).output_.append(bytes, size);
        };
        fail = [](ZigFrame* frame, char const* text, std::size_t size) {
            panic("", "Zig panicked in `" + std::string(of(frame).name_) +
                          "`: " + std::string(text, size));
        };
    }

    // Returns null, or the name of an error.
    char const* run(char const* (*entry)(ZigFrame*))
    {
        input = input_.data();
        return entry(this);
    }

    template <class T> void put(T const& value)
    {
        if constexpr (!std::is_class_v<T>) {
            input_.append(reinterpret_cast<char const*>(&value), sizeof(T));
        } else if constexpr (ZigText<T>) {
            put(value.view().size());
            put(value.view().data());
        } else if constexpr (OptionShape<T>) {
            put(value.is_some());
            if (value) {
                put(*value);
            }
        } else if constexpr (ListShape<T>) {
            put_list(value);
        } else if constexpr (Sum<T>) {
            put(std::size_t{value.value.index()});
            visit_case(value, [this](auto const& payload) { this->put(payload); });
        } else {
            for_each_part(value, [this](auto const& part) { this->put(part); });
        }
    }

    template <class T> void take(T& value)
    {
        if constexpr (!std::is_class_v<T>) {
            std::memcpy(&value, next_bytes(sizeof(T)).data(), sizeof(T));
        } else if constexpr (ZigText<T>) {
            value = T(next_bytes(next<std::size_t>()));
        } else if constexpr (OptionShape<T>) {
            value.reset();
            if (next<bool>()) {
                take(value.emplace());
            }
        } else if constexpr (ListShape<T>) {
            take_list(value);
        } else if constexpr (Sum<T>) {
            take_case(value.value);
        } else {
            for_each_part(value, [this](auto& part) { this->take(part); });
        }
    }
    // An argument that is `const` has not been changed.
    template <class T> void take(T const&) {}

    template <class T> T next()
    {
        T value{};
        take(value);
        return value;
    }

private:
    static ZigCall& of(ZigFrame* frame) { return static_cast<ZigCall&>(*frame); }

    template <class T, class F> static void for_each_part(T& value, F function)
    {
        if constexpr (ArrayShape<std::remove_const_t<T>>) {
            std::for_each(value.begin(), value.end(), function);
        } else if constexpr (TupleShape<std::remove_const_t<T>>) {
            std::apply([&](auto&... parts) { (function(parts), ...); }, value);
        } else {
            for_each_field(value, [&](std::string_view, auto& field) { function(field); });
        }
    }

    template <class T> void put_list(List<T> const& list)
    {
        put(static_cast<std::size_t>(list.len()));
        if constexpr (std::is_class_v<T> || std::is_enum_v<T>) {
            for (T const& element : list) {
                put(element);
            }
        } else {
            put(list.begin());
        }
    }

    template <class T> void take_list(List<T>& list)
    {
        auto const length = static_cast<std::int64_t>(next<std::size_t>());
        list.clear();
        list.reserve(length);
        while (list.len() < length) {
            list.push(next<T>());
        }
    }

    template <class... Cases> void take_case(Variant<Cases...>& variant)
    {
        auto const wanted = next<std::size_t>();
        std::size_t index = 0;
        static_cast<void>(((index++ == wanted && (variant = next<Cases>(), true)) || ...));
    }

    std::string_view next_bytes(std::size_t size)
    {
        return std::string_view(output_).substr(std::exchange(taken_, taken_ + size), size);
    }

    char const* name_;
    ZigMemory memory_;
    std::string input_;
    std::string output_;
    std::size_t taken_ = 0; // the length of the prefix of `output_` that has been decoded
};

} // namespace detail

/// Used by generated code. Calls a Zig function, and updates the arguments that are not `const`.
/// A panic in Zig is thrown as a `Panic`. Any thread may call it.
template <class R, class... Arguments>
R call_zig(char const* name, char const* (*entry)(ZigFrame*), Arguments&... arguments)
{
    detail::ZigCall call(name);
    (call.put(arguments), ...);
    [[maybe_unused]] char const* const error = call.run(entry);
    (call.take(arguments), ...);
    if constexpr (detail::ResultShape<R>) {
        if (error != nullptr) {
            return failure(Error(error));
        }
        return call.next<typename R::value_type>();
    } else if constexpr (!std::is_void_v<R>) {
        return call.next<R>();
    }
}

} // namespace janus

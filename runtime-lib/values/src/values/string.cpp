#include <janus/string.hpp>

#include <algorithm>
#include <atomic>
#include <new>

#include <janus/values/value_memory.hpp>

namespace janus {

struct String::Buffer {
    std::atomic<std::size_t> count{1};
    std::size_t capacity = 0;

    char* text() { return reinterpret_cast<char*>(this + 1); }

    static Buffer* create(std::size_t capacity)
    {
        if (capacity > static_cast<std::size_t>(PTRDIFF_MAX) - sizeof(Buffer)) {
            throw std::bad_alloc();
        }
        void* const memory = detail::allocate_value(sizeof(Buffer) + capacity);
        Buffer* const made = new (memory) Buffer;
        made->capacity = capacity;
        return made;
    }
};

void String::assign_shared(std::string_view text)
{
    Buffer* const made = Buffer::create(text.size());
    std::memcpy(made->text(), text.data(), text.size());
    adopt(made, text.size());
}

void String::reserve(std::size_t size)
{
    if (size > inline_capacity) {
        adopt(Buffer::create(size), 0);
    }
}

void String::adopt(Buffer* buffer, std::size_t size, std::uint32_t offset) noexcept
{
    char* const text = buffer->text() + offset;
    std::memcpy(bytes_, &text, sizeof text);
    std::memcpy(bytes_ + size_at, &size, sizeof size);
    std::memcpy(bytes_ + offset_at, &offset, sizeof offset);
    bytes_[inline_capacity] = static_cast<char>(shared_mark);
}

String::Buffer* String::buffer() const noexcept
{
    return reinterpret_cast<Buffer*>(stored<char*>(0) - stored<std::uint32_t>(offset_at)) - 1;
}

// A part below half of the buffer is copied, so that it does not keep much memory alive. A series
// of ever shorter parts still takes linear time.
String String::long_part(std::string_view text) const
{
    Buffer* const held = buffer();
    auto const offset = static_cast<std::size_t>(text.data() - held->text());
    String made;
    if (text.size() < held->capacity / 2 || offset > UINT32_MAX) {
        made.assign_shared(text);
    } else {
        retain();
        made.adopt(held, text.size(), static_cast<std::uint32_t>(offset));
    }
    return made;
}

void String::retain() const noexcept
{
    buffer()->count.fetch_add(1, std::memory_order_relaxed);
}

void String::release() noexcept
{
    Buffer* const held = buffer();
    if (held->count.fetch_sub(1, std::memory_order_acq_rel) == 1) {
        held->~Buffer();
        detail::free_value(held, alignof(Buffer));
    }
}

// Appends in place if no other string shares the buffer, so that `s = move(s) + t` in a loop takes
// amortized time in proportion to `t`.
String& String::operator+=(std::string_view tail)
{
    if (tail.empty()) {
        return *this;
    }
    std::string_view const head = view();
    std::size_t const size = head.size() + tail.size();
    if (size <= inline_capacity && !is_shared()) {
        std::memmove(bytes_ + head.size(), tail.data(), tail.size());
        set_inline_size(size);
        return *this;
    }
    if (is_shared()) {
        Buffer* const held = buffer();
        if (held->capacity >= stored<std::uint32_t>(offset_at) + size &&
            held->count.load(std::memory_order_acquire) == 1) {
            std::memmove(stored<char*>(0) + head.size(), tail.data(), tail.size());
            std::memcpy(bytes_ + size_at, &size, sizeof size);
            return *this;
        }
    }
    Buffer* const made = Buffer::create(std::max(size, head.size() * 2));
    std::memcpy(made->text(), head.data(), head.size());
    std::memcpy(made->text() + head.size(), tail.data(), tail.size());
    if (is_shared()) {
        release();
    }
    adopt(made, size);
    return *this;
}

} // namespace janus

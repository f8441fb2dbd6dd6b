#pragma once
// SharedArray is the copy-on-write storage of List. Copies share the elements with an atomic
// reference count, and `own` unshares them before a change. A read is a plain pointer access. If
// copying an element throws, the array is unchanged. One thread may change an array while other
// threads use its copies.
//
// An ArrayView, which a slice holds, keeps the storage of one array alive and sees the array's
// writes. If the array moves to other storage, the views keep the old elements and learn why.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <new>
#include <stdexcept>
#include <utility>

#include <janus/values/deep_drop.hpp>
#include <janus/values/journal.hpp>

namespace janus::detail {

// This is not std::size_t, which may alias an `i64`. Compilers would then reload the lengths after
// each write to an element.
using Length = unsigned long long;

// Converts a length or a position to a signed number. The hint about its range lets compilers drop
// the overflow check in `xs.len - i`.
[[gnu::always_inline]] inline std::int64_t signed_of(Length length) noexcept
{
    if (length > PTRDIFF_MAX / 2) {
        __builtin_unreachable();
    }
    return static_cast<std::int64_t>(length);
}

/// A request to be notified when an array leaves viewed storage. An entry of `Viewing::watches`.
struct StorageWatch {
    void (*notify)(void* watcher) noexcept = nullptr;
    void* watcher = nullptr;
    StorageWatch* next = nullptr;
};

/// What the views of one block of storage know about the array that they were taken of.
struct Viewing {
    enum class Fate : std::uint8_t {
        attached,   // The array uses this storage.
        grown,      // The array outgrew it; the same elements are at the start of `successor`.
        rearranged, // The array left it to insert, remove or reorder elements.
        released,   // The array was cleared, assigned to or destroyed.
    };

    Fate fate = Fate::attached;
    std::size_t left = 0;      // number of elements that outlive the array for the sake of views
    void* successor = nullptr; // counted as a view of that storage
    StorageWatch* watches = nullptr;

    /// Records that the array leaves `size` elements behind, and notifies the watches.
    void leave(std::size_t size) noexcept;
};

struct ArrayHeader {
    // This bit is set in `count` while a journal is open. The array then looks shared, so that each
    // change takes the slow path, and arrays without a journal pay nothing.
    static constexpr std::size_t journaled = ~(~std::size_t{0} >> 1);

    std::atomic<std::size_t> count{1}; // arrays and views
    std::atomic<std::size_t> views{0};
    Viewing* viewing = nullptr; // owned; allocated for the first view
    Journal journal;

    // Drops one reference, and returns whether it was the last.
    bool release() noexcept
    {
        return count.load(std::memory_order_acquire) == 1 ||
               (count.fetch_sub(1, std::memory_order_acq_rel) & ~journaled) == 1;
    }
    // Returns the journal: moved out if the array is unshared, and otherwise copied.
    Journal take_journal();
    // Attaches a journal. The array must be unshared.
    void set_journal(Journal given) noexcept;
};

template <class T> class ArrayView;

template <class T> class SharedArray {
public:
    SharedArray() noexcept = default;
    SharedArray(SharedArray const& other)
        : data_(other.data_), size_(other.size_), capacity_(other.capacity_)
    {
        if (!data_) {
            return;
        }
        if (header()->views.load(std::memory_order_relaxed) != 0) [[unlikely]] {
            // A copy does not see what is written through a view.
            T* const source = std::exchange(data_, nullptr);
            capacity_ = size_;
            copy_from(source);
            return;
        }
        header()->count.fetch_add(1, std::memory_order_relaxed);
    }
    SharedArray(SharedArray&& other) noexcept
        : data_(std::exchange(other.data_, nullptr)), size_(std::exchange(other.size_, 0)),
          capacity_(std::exchange(other.capacity_, 0))
    {}
    SharedArray& operator=(SharedArray other) noexcept
    {
        swap(other);
        return *this;
    }
    ~SharedArray()
    {
        if (!data_) {
            return;
        }
        if (header()->views.load(std::memory_order_relaxed) != 0) [[unlikely]] {
            header()->viewing->leave(size_);
        }
        if (header()->release()) {
            destroy(data_, size_);
        }
    }

    T* data() const noexcept { return data_; }
    std::size_t size() const noexcept { return size_; }
    std::size_t capacity() const noexcept { return capacity_; }

    bool is_own() const noexcept { return !must_move(0); }

    // Unshares the array and ensures the capacity. Any element may be changed afterwards.
    void own(std::size_t min_capacity)
    {
        if (must_move(min_capacity)) [[unlikely]] {
            make_own(min_capacity);
        }
    }
    void own() { own(size_); }
    // Does the same as `own`, for a caller that changes, adds or removes only the element at `at`.
    void own_for(std::size_t at, std::size_t min_capacity)
    {
        if (must_move(min_capacity)) [[unlikely]] {
            own_and_note(at, min_capacity);
        }
    }
    // Prepares a write to an existing element. Views stay attached and see the write.
    void own_element(std::size_t at)
    {
        if (header()->count.load(std::memory_order_acquire) != 1 && !only_viewed()) [[unlikely]] {
            own_and_note(at, size_);
        }
    }
    // Records that the first element was removed. Call it after `own_for(0, …)`.
    void shift() noexcept { header()->journal.shift(1); }
    // Returns whether no other array shares the elements. Views do not count.
    bool only_viewed() const noexcept
    {
        return data_ && header()->count.load(std::memory_order_acquire) -
                                header()->views.load(std::memory_order_relaxed) ==
                            1;
    }

    // The new element is built before any reallocation, because `arguments` may refer to an
    // element.
    template <class... Arguments> T& append(Arguments&&... arguments)
    {
        if (data_ && size_ < capacity_ && header()->count.load(std::memory_order_acquire) == 1)
            [[likely]] {
            T* const made = std::construct_at(data_ + size_, std::forward<Arguments>(arguments)...);
            ++size_;
            return *made;
        }
        T element(std::forward<Arguments>(arguments)...);
        own_for(size_, size_ + 1);
        T* const made = std::construct_at(data_ + size_, std::move(element));
        ++size_;
        return *made;
    }
    // The array must be empty.
    void fill(std::size_t count, T const& value)
    {
        own(count);
        std::uninitialized_fill_n(data_, count, value);
        size_ = count;
    }
    // Removes the last `count` elements. The array must be unshared.
    void drop(std::size_t count) noexcept
    {
        size_ -= count;
        std::destroy_n(data_ + size_, count);
    }
    void swap(SharedArray& other) noexcept
    {
        std::swap(data_, other.data_);
        std::swap(size_, other.size_);
        std::swap(capacity_, other.capacity_);
    }

private:
    template <class> friend class ArrayView;

    friend JournalAccess;
    using Header = ArrayHeader;

    static constexpr std::size_t alignment = alignof(T) > alignof(std::max_align_t)
                                                 ? alignof(T)
                                                 : alignof(std::max_align_t);
    static constexpr bool is_over_aligned = alignment > __STDCPP_DEFAULT_NEW_ALIGNMENT__;
    static constexpr std::size_t offset = (sizeof(Header) + alignment - 1) / alignment * alignment;

    Header* header() const noexcept
    {
        return reinterpret_cast<Header*>(reinterpret_cast<char*>(data_) - offset);
    }
    bool must_move(std::size_t min_capacity) const noexcept
    {
        return !data_ ? min_capacity != 0
                      : min_capacity > capacity_ ||
                            header()->count.load(std::memory_order_acquire) != 1;
    }
    // Unshares or grows the storage, and returns the journal that it had.
    Journal make_own(std::size_t min_capacity, bool appends = false)
    {
        Journal journal =
            data_ && header()->journal.is_open() ? header()->take_journal() : Journal();
        // Appending does not disturb the elements that views see.
        if (must_move(min_capacity) && !(appends && min_capacity <= capacity_ && only_viewed())) {
            move_to(min_capacity <= capacity_ ? (min_capacity < size_ ? size_ : min_capacity)
                                              : grown(min_capacity),
                    appends);
        }
        return journal;
    }
    void own_and_note(std::size_t at, std::size_t min_capacity)
    {
        if (Journal journal = make_own(min_capacity, at == size_); journal.is_open()) {
            journal.note(at);
            header()->set_journal(std::move(journal));
        }
    }
    std::size_t grown(std::size_t min_capacity) const noexcept
    {
        std::size_t const doubled = capacity_ * 2;
        std::size_t const wanted = min_capacity > doubled ? min_capacity : doubled;
        return wanted < 4 ? 4 : wanted;
    }
    static T* allocate(std::size_t capacity)
    {
        if (capacity > (static_cast<std::size_t>(PTRDIFF_MAX) - offset) / sizeof(T)) {
            throw std::length_error("list too long");
        }
        std::size_t const bytes = offset + capacity * sizeof(T);
        char* const memory =
            static_cast<char*>(is_over_aligned ? ::operator new(bytes, std::align_val_t{alignment})
                                               : ::operator new(bytes));
        ::new (memory) Header;
        return reinterpret_cast<T*>(memory + offset);
    }
    static void deallocate(T* data) noexcept
    {
        auto* const header = reinterpret_cast<Header*>(reinterpret_cast<char*>(data) - offset);
        delete header->viewing;
        header->~Header();
        is_over_aligned ? ::operator delete(header, std::align_val_t{alignment})
                        : ::operator delete(header);
    }
    [[gnu::always_inline]] static void destroy(T* data, std::size_t size) noexcept
    {
        if constexpr (is_recursive<T>) {
            if (is_stack_low()) [[unlikely]] {
                auto const later = [](void* elements, std::size_t count) noexcept {
                    std::destroy_n(static_cast<T*>(elements), count);
                    deallocate(static_cast<T*>(elements));
                };
                detail::drop_iteratively(later, data, size);
                return;
            }
        }
        std::destroy_n(data, size);
        deallocate(data);
    }
    void copy_from(T const* source)
    {
        check_nesting_of<T>();
        T* const made = allocate(capacity_);
        try {
            std::uninitialized_copy_n(source, size_, made);
        } catch (...) {
            deallocate(made);
            throw;
        }
        data_ = made;
    }
    void move_to(std::size_t capacity, bool appends)
    {
        SharedArray made;
        made.data_ = allocate(capacity);
        made.capacity_ = capacity;
        if (data_ && header()->count.load(std::memory_order_acquire) == 1) {
            std::uninitialized_move_n(data_, size_, made.data_);
        } else {
            std::uninitialized_copy_n(data_, size_, made.data_);
        }
        made.size_ = size_;
        if (data_ && header()->views.load(std::memory_order_relaxed) != 0) [[unlikely]] {
            Viewing& viewing = *header()->viewing;
            viewing.successor = appends ? ArrayView<T>(made).release() : nullptr;
            viewing.fate = appends ? Viewing::Fate::grown : Viewing::Fate::rearranged;
        }
        swap(made);
    }

    T* data_ = nullptr;
    Length size_ = 0;
    Length capacity_ = 0;
};

// Keeps the elements of an array alive and writable in place. Only one thread may use it.
template <class T> class ArrayView {
public:
    ArrayView() noexcept = default;
    // The array must not share its elements with another array.
    explicit ArrayView(SharedArray<T> const& array) : data_(array.data_)
    {
        if (data_ && !header()->viewing) {
            header()->viewing = new Viewing;
        }
        enter();
    }
    ArrayView(ArrayView const& other) noexcept : data_(other.data_) { enter(); }
    ArrayView(ArrayView&& other) noexcept : data_(std::exchange(other.data_, nullptr)) {}
    ArrayView& operator=(ArrayView other) noexcept
    {
        std::swap(data_, other.data_);
        return *this;
    }
    ~ArrayView()
    {
        if (!data_) {
            return;
        }
        header()->views.fetch_sub(1, std::memory_order_relaxed);
        if (header()->release()) {
            void* const successor = viewing().successor;
            SharedArray<T>::destroy(data_, viewing().left);
            end(successor);
        }
    }

    /// Gives up the view without ending it. The caller passes the result to `end` later.
    void* release() noexcept { return std::exchange(data_, nullptr); }
    /// Ends a view that was given up with `release`. Does nothing for null.
    static void end(void* released) noexcept
    {
        ArrayView view;
        view.data_ = static_cast<T*>(released);
    }

    T* data() const noexcept { return data_; }
    /// The view must not be empty.
    Viewing& viewing() const noexcept { return *header()->viewing; }
    /// Returns a view of the storage `current()`.
    ArrayView followed() const noexcept
    {
        ArrayView made;
        made.data_ = current();
        made.enter();
        return made;
    }
    /// Returns the storage that holds the viewed elements now, following the array as it grows.
    T* current() const noexcept
    {
        T* data = data_;
        while (data && header_of(data)->viewing->successor) [[unlikely]] {
            data = static_cast<T*>(header_of(data)->viewing->successor);
        }
        return data;
    }
    /// Returns whether the array has left the storage `current` to rearrange its elements.
    static bool is_stale(T* current) noexcept
    {
        return current && header_of(current)->viewing->fate == Viewing::Fate::rearranged;
    }

private:
    using Header = typename SharedArray<T>::Header;

    static Header* header_of(T* data) noexcept
    {
        return reinterpret_cast<Header*>(reinterpret_cast<char*>(data) - SharedArray<T>::offset);
    }
    Header* header() const noexcept { return header_of(data_); }
    void enter() noexcept
    {
        if (data_) {
            header()->count.fetch_add(1, std::memory_order_relaxed);
            header()->views.fetch_add(1, std::memory_order_relaxed);
        }
    }

    T* data_ = nullptr;
};

} // namespace janus::detail

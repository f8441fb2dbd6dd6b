#pragma once
// SharedArray is the copy-on-write storage of List. Copies share the elements with an atomic
// reference count, and `own` unshares them before a change. A read is a plain pointer access. If
// copying an element throws, the array is unchanged. One thread may change an array while other
// threads use its copies.
//
// An array may begin after the start of its storage. The elements before it stay constructed until
// the storage is freed.
//
// An ArrayView, which a slice holds, keeps the storage of one array alive and sees the array's
// writes. If the array moves to other storage, the views keep the old elements and learn why.

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <new>
#include <stdexcept>
#include <utility>

#include <janus/values/collections/journal.hpp>
#include <janus/values/light_utilities.hpp>
#include <janus/values/memory/deep_drop.hpp>
#include <janus/values/memory/value_memory.hpp>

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

struct ArrayHeader;

/// What the views of one block of storage know about the array that they were taken of.
struct Viewing {
    enum class Fate : std::uint8_t {
        attached,   // The array uses this storage.
        grown,      // The array outgrew it; the same elements are at the start of `successor`.
        rearranged, // The array left it to insert, remove or reorder elements.
        released,   // The array was cleared, assigned to or destroyed.
    };

    Fate fate = Fate::attached;
    std::size_t left = 0; // number of elements that outlive the array for the sake of views
    ArrayHeader* successor = nullptr; // counted as a view of that storage
    StorageWatch* watches = nullptr;

    /// Records that the array leaves `size` elements behind, and notifies the watches.
    void leave(std::size_t size) noexcept;
};

struct ArrayHeader {
    // This bit is set in `count` while a journal is open. The array then looks shared, so that each
    // change takes the slow path, and arrays without a journal pay nothing.
    static constexpr std::size_t journaled = ~(~std::size_t{0} >> 1);
    // This bit is set in `count` once an array ends before `constructed`. The storage then looks
    // shared forever, so that no array appends over the elements after its end.
    static constexpr std::size_t truncated = journaled >> 1;

    std::atomic<std::size_t> count{1}; // arrays and views
    std::atomic<std::uint32_t> views{0};
    Viewing* viewing = nullptr; // owned; allocated for the first view
    Journal journal;
    void* limit = nullptr;                   // the end of the allocated space
    std::atomic<std::size_t> constructed{0}; // the number of elements if `truncated`, or else 0

    // Drops one reference, and returns whether it was the last.
    bool release() noexcept
    {
        return count.load(std::memory_order_acquire) == 1 ||
               (count.fetch_sub(1, std::memory_order_acq_rel) & (truncated - 1)) == 1;
    }
    // Returns the journal: moved out if the array is unshared, and otherwise copied.
    Journal take_journal();

    // The following functions are here and not in SharedArray, so that an unoptimised build has
    // them once and not for each type of element.

    static ArrayHeader* allocate(std::size_t bytes, std::size_t alignment)
    {
        char* const memory = static_cast<char*>(allocate_value(bytes, alignment));
        auto* const header = ::new (memory) ArrayHeader;
        header->limit = memory + bytes;
        return header;
    }
    static void deallocate(ArrayHeader* header, std::size_t alignment) noexcept
    {
        delete header->viewing;
        header->~ArrayHeader();
        free_value(header, alignment);
    }
    [[noreturn]] static void refuse_length() { throw std::bad_alloc(); }
    // Returns the capacity to which an array grows.
    static std::size_t grown(std::size_t capacity, std::size_t min_capacity) noexcept
    {
        std::size_t const wanted = min_capacity > capacity * 2 ? min_capacity : capacity * 2;
        return wanted < 4 ? 4 : wanted;
    }

    // These accept null. The second returns whether only views share the storage with one array.
    static bool is_viewed(ArrayHeader const* header) noexcept
    {
        return header && header->views.load(std::memory_order_relaxed) != 0;
    }
    static bool only_viewed(ArrayHeader const* header) noexcept
    {
        return header && header->count.load(std::memory_order_acquire) -
                                 header->views.load(std::memory_order_relaxed) ==
                             1;
    }
    bool is_unshared() const noexcept { return count.load(std::memory_order_acquire) == 1; }
    // Drops the reference of an array with `size` elements. If that was the last reference, returns
    // true and sets `size` to the number of elements to destroy.
    bool leave(std::size_t& size) noexcept
    {
        if (is_viewed(this)) [[unlikely]] {
            viewing->leave(size);
        }
        if (!release()) {
            return false;
        }
        std::size_t const all = constructed.load(std::memory_order_relaxed);
        size = all != 0 ? all : size;
        return true;
    }
    // Tells the views that their array moves to `successor`.
    void note_move(ArrayHeader& successor, bool appends)
    {
        viewing->successor = appends ? successor.add_view() : nullptr;
        viewing->fate = appends ? Viewing::Fate::grown : Viewing::Fate::rearranged;
    }
    // Counts one more view of this storage, and returns `this`.
    ArrayHeader* add_view()
    {
        if (viewing == nullptr) {
            viewing = new Viewing;
        }
        count.fetch_add(1, std::memory_order_relaxed);
        views.fetch_add(1, std::memory_order_relaxed);
        return this;
    }
    // Attaches a journal. The array must be unshared.
    void set_journal(Journal given) noexcept;
};

template <class T> class ArrayView;

template <class T> class SharedArray {
public:
    SharedArray() noexcept = default;
    SharedArray(SharedArray const& other)
        : data_(other.data_), size_(other.size_), header_(other.header_)
    {
        if (Header::is_viewed(header_)) [[unlikely]] {
            // A copy does not see what is written through a view.
            header_ = copy_of(data_, size_);
            data_ = start_of(header_);
        } else if (header_) {
            header_->count.fetch_add(1, std::memory_order_relaxed);
        }
    }
    SharedArray(SharedArray&& other) noexcept
        : data_(detail::take_and_reset(other.data_)), size_(detail::take_and_reset(other.size_)),
          header_(detail::take_and_reset(other.header_))
    {}
    SharedArray& operator=(SharedArray other) noexcept
    {
        swap(other);
        return *this;
    }
    ~SharedArray()
    {
        if (header_) {
            release(header_, data_ + size_);
        }
    }

    T* data() const noexcept { return data_; }
    std::size_t size() const noexcept { return size_; }
    std::size_t capacity() const noexcept
    {
        return header_ ? static_cast<std::size_t>(static_cast<T*>(header_->limit) - data_) : 0;
    }

    bool is_viewed() const noexcept { return ArrayHeader::is_viewed(header_); }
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
        if (!header_->is_unshared() && !Header::only_viewed(header_)) [[unlikely]] {
            own_and_note(at, size_);
        }
    }
    // Does the same as `own`, for a caller that inserts (1) or removes (-1) the element at `at`.
    void own_for_splice(std::size_t at, int by)
    {
        if (std::size_t const needed = size_ + (by > 0); must_move(needed)) [[unlikely]] {
            Journal journal = make_own(needed);
            journal.splice(at, by, size_);
            header_->set_journal(std::move(journal));
        }
    }
    // Returns whether no other array shares the elements. Views do not count.
    bool only_viewed() const noexcept { return ArrayHeader::only_viewed(header_); }

    // The new element is built before any reallocation, because `arguments` may refer to an
    // element.
    template <class... Arguments> T& append(Arguments&&... arguments)
    {
        if (header_ && data_ + size_ != header_->limit && header_->is_unshared()) [[likely]] {
            T* const made =
                ::new (static_cast<void*>(data_ + size_)) T(std::forward<Arguments>(arguments)...);
            ++size_;
            return *made;
        }
        return append_slowly(T(std::forward<Arguments>(arguments)...));
    }
    // These two move the elements on the shorter side of `at`.
    void insert(std::size_t at, T&& element)
    {
        own_for_splice(at, 1);
        T held(std::move(element));
        if (is_near_front(at)) {
            if (data_ == start_of(header_)) {
                move_behind_copies_of(element);
            }
            --data_;
            std::move(data_ + 1, data_ + at + 1, data_);
        } else {
            ::new (static_cast<void*>(data_ + size_)) T(std::move(element));
            std::move_backward(data_ + at, data_ + size_, data_ + size_ + 1);
        }
        ++size_;
        data_[at] = std::move(held);
    }
    T remove(std::size_t at)
    {
        own_for_splice(at, -1);
        T taken(std::move(data_[at]));
        if (is_near_front(at)) {
            std::move_backward(data_, data_ + at, data_ + at + 1);
            drop_front(1);
        } else {
            std::move(data_ + at + 1, data_ + size_, data_ + at);
            drop(1);
        }
        return taken;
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
        detail::destroy_elements(data_ + size_, count);
    }
    // Removes the first `count` elements without moving the others. The array must be unshared.
    void drop_front(std::size_t count)
    {
        for (std::size_t at = 0; at < count; ++at) {
            [[maybe_unused]] T const dropped(std::move(data_[at]));
        }
        data_ += count;
        size_ -= count;
    }
    // Returns `count` elements from `first` on. They share this storage if they fill half of it, so
    // that a small part never keeps much memory alive, and a series of ever shorter parts takes
    // linear time.
    SharedArray part(std::size_t first, std::size_t count) const
    {
        if (count == 0) {
            return {};
        }
        T* const start = start_of(header_);
        if (count * 2 < static_cast<std::size_t>(static_cast<T*>(header_->limit) - start) ||
            Header::is_viewed(header_) || header_->journal.is_open()) {
            return SharedArray(copy_of(data_ + first, count), count);
        }
        if (first + count < size_) {
            // Threads that race here store the same number, because their arrays all end there.
            if (header_->constructed.load(std::memory_order_relaxed) == 0) {
                header_->constructed.store(static_cast<std::size_t>(data_ + size_ - start),
                                           std::memory_order_relaxed);
            }
            header_->count.fetch_or(Header::truncated, std::memory_order_relaxed);
        }
        SharedArray made(*this);
        made.data_ += first;
        made.size_ = count;
        return made;
    }
    void swap(SharedArray& other) noexcept
    {
        detail::swap_scalars(data_, other.data_);
        detail::swap_scalars(size_, other.size_);
        detail::swap_scalars(header_, other.header_);
    }

private:
    template <class> friend class ArrayView;

    friend JournalAccess;
    using Header = ArrayHeader;

    static constexpr std::size_t alignment = alignof(T) > alignof(std::max_align_t)
                                                 ? alignof(T)
                                                 : alignof(std::max_align_t);
    static constexpr std::size_t offset = (sizeof(Header) + alignment - 1) / alignment * alignment;

    SharedArray(Header* header, std::size_t size) noexcept
        : data_(start_of(header)), size_(size), header_(header)
    {}

    static T* start_of(Header* header) noexcept
    {
        return reinterpret_cast<T*>(reinterpret_cast<char*>(header) + offset);
    }
    [[gnu::noinline]] T& append_slowly(T element)
    {
        own_for(size_, size_ + 1);
        T* const made = ::new (static_cast<void*>(data_ + size_)) T(std::move(element));
        ++size_;
        return *made;
    }
    // This is not inlined, so that compilers inline the destructor, and omit it after a move.
    [[gnu::noinline]] static void release(Header* header, T* end) noexcept
    {
        auto size = static_cast<std::size_t>(end - start_of(header));
        if (header->leave(size)) {
            destroy(header, size);
        }
    }
    // A short array always keeps its front in place, and with that its capacity.
    bool is_near_front(std::size_t at) const noexcept { return size_ > 16 && at < size_ / 2; }
    // Moves the unshared array to storage with space at both ends. The space in front must hold
    // constructed elements, which are made from a moved-from value.
    void move_behind_copies_of(T& spent)
    {
        Journal journal = make_own(size_);
        std::size_t const space = size_ / 2;
        SharedArray made(allocate(size_ + 2 * space), 0);
        while (made.size_ < space) {
            made.append(std::move(spent));
        }
        detail::construct_elements<T&&>(made.data_ + space, data_, size_);
        made.data_ += space;
        made.size_ = size_;
        swap(made);
        header_->set_journal(std::move(journal));
    }
    bool must_move(std::size_t min_capacity) const noexcept
    {
        return !header_ ? min_capacity != 0 : min_capacity > capacity() || !header_->is_unshared();
    }
    // Unshares or grows the storage, and returns the journal that it had.
    Journal make_own(std::size_t min_capacity, bool appends = false)
    {
        Journal journal =
            header_ && header_->journal.is_open() ? header_->take_journal() : Journal();
        // Appending does not disturb the elements that views see.
        if (must_move(min_capacity) &&
            !(appends && min_capacity <= capacity() && Header::only_viewed(header_))) {
            move_to(min_capacity <= capacity() ? (min_capacity < size_ ? size_ : min_capacity)
                                               : Header::grown(capacity(), min_capacity),
                    appends);
        }
        return journal;
    }
    void own_and_note(std::size_t at, std::size_t min_capacity)
    {
        if (Journal journal = make_own(min_capacity, at == size_); journal.is_open()) {
            journal.note(at);
            header_->set_journal(std::move(journal));
        }
    }
    static Header* allocate(std::size_t capacity)
    {
        if (capacity > (static_cast<std::size_t>(PTRDIFF_MAX) - offset) / sizeof(T)) {
            Header::refuse_length();
        }
        return Header::allocate(offset + capacity * sizeof(T), alignment);
    }
    [[gnu::always_inline]] static void destroy(Header* header, std::size_t size) noexcept
    {
        if constexpr (is_recursive<T>) {
            if (is_stack_low()) [[unlikely]] {
                auto const later = [](void* storage, std::size_t count) noexcept {
                    detail::destroy_elements(start_of(static_cast<Header*>(storage)), count);
                    Header::deallocate(static_cast<Header*>(storage), alignment);
                };
                detail::drop_iteratively(later, header, size);
                return;
            }
        }
        detail::destroy_elements(start_of(header), size);
        Header::deallocate(header, alignment);
    }
    static Header* copy_of(T const* source, std::size_t count)
    {
        check_nesting_of<T>();
        Header* const made = allocate(count);
        try {
            detail::construct_elements<T const&>(start_of(made), source, count);
        } catch (...) {
            Header::deallocate(made, alignment);
            throw;
        }
        return made;
    }
    void move_to(std::size_t capacity, bool appends)
    {
        SharedArray made(allocate(capacity), 0);
        if (header_ && header_->is_unshared()) {
            detail::construct_elements<T&&>(made.data_, data_, size_);
        } else {
            detail::construct_elements<T const&>(made.data_, data_, size_);
        }
        made.size_ = size_;
        if (Header::is_viewed(header_)) [[unlikely]] {
            header_->note_move(*made.header_, appends);
        }
        swap(made);
    }

    T* data_ = nullptr;
    Length size_ = 0;
    Header* header_ = nullptr; // null, like `data_`, while there is no storage
};

// Keeps the elements of an array alive and writable in place. Only one thread may use it.
template <class T> class ArrayView {
public:
    ArrayView() noexcept = default;
    // The array must not share its elements with another array.
    explicit ArrayView(SharedArray<T> const& array) : data_(array.data_), header_(array.header_)
    {
        if (header_) {
            header_->add_view();
        }
    }
    ArrayView(ArrayView const& other) noexcept : data_(other.data_), header_(other.header_)
    {
        enter();
    }
    ArrayView(ArrayView&& other) noexcept : data_(other.data_), header_(other.release()) {}
    ArrayView& operator=(ArrayView other) noexcept
    {
        detail::swap_scalars(data_, other.data_);
        detail::swap_scalars(header_, other.header_);
        return *this;
    }
    ~ArrayView() { end(header_); }

    /// Gives up the view without ending it. The caller passes the result to `end` later.
    ArrayHeader* release() noexcept
    {
        data_ = nullptr;
        return detail::take_and_reset(header_);
    }
    /// Ends a view that was given up with `release`. Does nothing for null.
    static void end(void* released) noexcept
    {
        for (auto* header = static_cast<ArrayHeader*>(released); header != nullptr;) {
            header->views.fetch_sub(1, std::memory_order_relaxed);
            if (!header->release()) {
                return;
            }
            ArrayHeader* const successor = header->viewing->successor;
            SharedArray<T>::destroy(header, header->viewing->left);
            header = successor;
        }
    }

    /// The view must not be empty.
    Viewing& viewing() const noexcept { return *header_->viewing; }
    /// Returns a view of the storage `current()`.
    ArrayView followed() const noexcept
    {
        ArrayView made;
        made.data_ = current();
        made.header_ = current_header();
        made.enter();
        return made;
    }
    /// Returns where the array's elements are now, following the array as it grows.
    T* current() const noexcept
    {
        if (header_ && header_->viewing->successor) [[unlikely]] {
            return SharedArray<T>::start_of(current_header());
        }
        return data_;
    }
    /// Returns whether the array has left the storage `current()` to rearrange its elements.
    bool is_stale() const noexcept
    {
        return header_ && current_header()->viewing->fate == Viewing::Fate::rearranged;
    }

private:
    ArrayHeader* current_header() const noexcept
    {
        ArrayHeader* header = header_;
        while (header && header->viewing->successor) [[unlikely]] {
            header = header->viewing->successor;
        }
        return header;
    }
    void enter() noexcept
    {
        if (header_) {
            header_->count.fetch_add(1, std::memory_order_relaxed);
            header_->views.fetch_add(1, std::memory_order_relaxed);
        }
    }

    T* data_ = nullptr;
    ArrayHeader* header_ = nullptr;
};

} // namespace janus::detail

#pragma once
// The opaque handles of C libraries, and the bookkeeping that frees each C object once, after the
// objects that depend on it. CCall in c_call.hpp updates that bookkeeping. All of it is in headers,
// so that a program without foreign code contains none of it.

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include <janus/detail/seams/lock.hpp>
#include <janus/string.hpp>

namespace janus {

namespace detail {

// The C objects that may refer to each other, such as a connection and its statements. They share a
// lock. Families merge as the sets of a union-find structure do.
struct CFamily {
    Lock lock;
    std::shared_ptr<CFamily> merged_into;
    std::size_t size = 1; // counts the families that have been merged into this one
};

// Holds the locks of several families. It takes them in the order of their addresses, so that two
// calls cannot wait for each other.
class CFamilyLocks {
public:
    CFamilyLocks() = default;
    CFamilyLocks(CFamilyLocks const&) = delete;
    CFamilyLocks& operator=(CFamilyLocks const&) = delete;
    ~CFamilyLocks() { unlock(); }

    void lock(std::vector<std::shared_ptr<CFamily>> wanted)
    {
        while (wanted != held_) {
            unlock();
            std::sort(wanted.begin(), wanted.end());
            wanted.erase(std::unique(wanted.begin(), wanted.end()), wanted.end());
            held_ = wanted;
            for (std::shared_ptr<CFamily>& family : wanted) {
                family->lock.lock();
                if (family->merged_into) {
                    family = family->merged_into;
                }
            }
        }
    }

    // Merges the locked families, and returns the result. Returns a new family if none is locked.
    std::shared_ptr<CFamily> merge()
    {
        if (held_.empty()) {
            lock({std::make_shared<CFamily>()});
        }
        std::shared_ptr<CFamily> largest = *std::max_element(
            held_.begin(), held_.end(), [](auto& a, auto& b) { return a->size < b->size; });
        for (std::shared_ptr<CFamily> const& family : held_) {
            if (family != largest && !family->merged_into) {
                family->merged_into = largest;
                largest->size += family->size;
            }
        }
        return largest;
    }

private:
    void unlock() noexcept
    {
        for (std::shared_ptr<CFamily> const& family : held_) {
            family->lock.unlock();
        }
        held_.clear();
    }

    std::vector<std::shared_ptr<CFamily>> held_;
};

using CFree = void (*)(void*);

// What the copies of a handle share. The lock of `family` protects the members that can change.
struct CObject {
    // The owned objects that must outlive an object, each with its `generation` at that time.
    using Needs = std::map<std::shared_ptr<CObject>, std::size_t>;

    CObject(void* pointer_, CFree release_, std::shared_ptr<CFamily> family_)
        : pointer(pointer_), release(release_), family(std::move(family_))
    {}
    CObject(CObject const&) = delete;
    CObject& operator=(CObject const&) = delete;
    ~CObject()
    {
        if (is_owned()) {
            CFamilyLocks locks;
            locks.lock({family});
            release(pointer);
            end_ownership();
        }
        drop_without_recursion(std::move(needs));
    }

    bool is_owned() const { return release != nullptr && !is_consumed; }
    // Returns whether C has freed the object, or the object that lent it.
    bool is_gone() const
    {
        auto const has_changed = [](Needs::value_type const& need) {
            return need.first->is_consumed || need.first->generation != need.second;
        };
        return release != nullptr ? is_consumed
                                  : std::any_of(needs.begin(), needs.end(), has_changed);
    }
    void add_need(std::shared_ptr<CObject> const& other)
    {
        if (other.get() != this && needs.emplace(other, other->generation).second && is_owned()) {
            ++other->dependents;
        }
    }
    void end_ownership()
    {
        is_consumed = true;
        for (Needs::value_type const& need : needs) {
            --need.first->dependents;
        }
    }

    void* const pointer; // null in the zero value
    CFree const release; // null if the object is borrowed
    std::shared_ptr<CFamily> const family;
    Needs needs;
    std::size_t dependents = 0; // the owned objects that need this one
    std::size_t generation = 0; // counts the calls that have invalidated what this object lent
    bool is_consumed = false;

private:
    // A loop that makes each handle from the one before builds a chain of any length.
    static void drop_without_recursion(Needs dropped)
    {
        thread_local Needs* pending = nullptr;
        if (pending != nullptr) {
            pending->merge(dropped);
            return;
        }
        pending = &dropped;
        while (!dropped.empty()) {
            Needs::node_type const next = dropped.extract(dropped.begin());
        }
        pending = nullptr;
    }
};

// A string literal as a template argument, which gives each `extern type` its own C++ type.
template <std::size_t size> struct HandleName {
    constexpr HandleName(char const (&name)[size]) { std::copy_n(name, size, text); }
    char text[size]{};
};

} // namespace detail

/// A handle of a C object: Janus's `@free("…") extern type`. Copies refer to the same object, which
/// is freed with the last copy. Any thread may use a handle, because `CCall` locks the object.
template <detail::HandleName name> class CHandle {
public:
    /// Creates a handle without a C object, which is equal only to its copies.
    CHandle()
        : object_(std::make_shared<detail::CObject>(nullptr, nullptr,
                                                    std::make_shared<detail::CFamily>()))
    {}
    explicit CHandle(std::shared_ptr<detail::CObject> object) : object_(std::move(object)) {}

    /// Used by `CCall`.
    std::shared_ptr<detail::CObject> const& object() const { return object_; }

    /// Returns the text that `println` shows.
    String to_text() const { return String("extern value"); }
    friend bool operator==(CHandle const& a, CHandle const& b)
    {
        // Each borrowing of one C object makes a new `CObject`.
        bool const is_borrowed = a.object_->release == nullptr || b.object_->release == nullptr;
        return a.object_ == b.object_ || (is_borrowed && a.object_->pointer != nullptr &&
                                          a.object_->pointer == b.object_->pointer);
    }

private:
    std::shared_ptr<detail::CObject> object_;
};

} // namespace janus

template <janus::detail::HandleName name> struct std::hash<janus::CHandle<name>> {
    std::size_t operator()(janus::CHandle<name> const& handle) const noexcept
    {
        return std::hash<void*>{}(handle.object()->pointer);
    }
};

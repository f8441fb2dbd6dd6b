#pragma once
// JournalAccess lets the code that stores a large state reach the elements of a collection by the
// numbers in its journal, without knowing the collection's type. Not thread-safe.

#include <cstdint>
#include <utility>
#include <vector>

#include <janus/values/collections/journal.hpp>
#include <janus/values/reflection/value_shape.hpp>

namespace janus::detail {

/// Each function takes the address of a collection. An `offset` is the number of an element minus
/// `Journal::front`. All but the first two require a journal.
struct JournalAccess {
    /// Returns null if the collection has not allocated any storage.
    Journal const* (*journal)(void const* all);
    /// Empties or opens the journal and returns its baseline, or 0 if the collection cannot have a
    /// journal. With `renumber`, the elements get the offsets from 0 on. Shared storage is copied,
    /// which invalidates references to the elements.
    std::uint64_t (*begin)(void* all, bool renumber, Journal::Number front);
    /// Returns an element that the journal has noted, or null if it has been removed.
    void* (*element)(void* all, std::int64_t offset, bool for_change);
    /// Moves `element` to `offset`, or removes the element there if `element` is null. A map, a set
    /// or a queue only takes back an entry that it has lost, and returns false if it cannot.
    bool (*try_splice)(void* all, std::int64_t offset, void* element);
    /// Appends the offset of each element, in the order in which the collection is encoded. It is
    /// null for a list and a deque, whose offsets are their positions.
    void (*list_offsets)(void const* all, std::vector<std::int64_t>& offsets);

    /// Returns the functions for the collection `C`.
    template <class C> static constexpr JournalAccess of()
    {
        JournalAccess access{&journal_of<C>, &begin_of<C>, &element_of<C>, &splice_of<C>, nullptr};
        if constexpr (!ListShape<C> && !DequeShape<C>) {
            access.list_offsets = &offsets_of<C>;
        }
        return access;
    }

private:
    template <class C> static Journal const* journal_of(void const* place)
    {
        C const& all = *static_cast<C const*>(place);
        if constexpr (ListShape<C>) {
            return all.elements_.data() ? &all.elements_.header_->journal : nullptr;
        } else if constexpr (DequeShape<C>) {
            return all.elements_.get() ? &all.elements_.get()->journal : nullptr;
        } else {
            return all.table_.get() ? &all.table_.get()->journal_ : nullptr;
        }
    }
    template <class C>
    static std::uint64_t begin_of(void* place, bool renumber, Journal::Number front)
    {
        C& all = *static_cast<C*>(place);
        auto const size = static_cast<std::size_t>(all.len());
        if constexpr (ListShape<C>) {
            if (all.elements_.is_viewed()) {
                return 0;
            }
            Journal journal = all.elements_.make_own(size == 0 ? 1 : size);
            std::uint64_t const baseline = journal.begin(size, front);
            all.elements_.header_->set_journal(std::move(journal));
            return baseline;
        } else if constexpr (DequeShape<C>) {
            return all.elements_.own().journal.begin(size, front);
        } else {
            return all.table_.own().prepare_journal(renumber).begin(size, front);
        }
    }
    template <class C> static void* element_of(void* place, std::int64_t offset, bool for_change)
    {
        C& all = *static_cast<C*>(place);
        if constexpr (ListShape<C> || DequeShape<C>) {
            if (offset < 0 || offset >= all.len()) {
                return nullptr;
            }
            using Element = typename C::value_type;
            return for_change ? &all[offset] : const_cast<Element*>(&all.begin()[offset]);
        } else {
            return (for_change ? &all.table_.own() : all.table_.get())->numbered(offset);
        }
    }
    template <class C> static bool splice_of(void* place, std::int64_t offset, void* element)
    {
        C& all = *static_cast<C*>(place);
        auto* const added = static_cast<typename C::value_type*>(element);
        if constexpr (ListShape<C>) {
            if (added != nullptr) {
                all.elements_.insert(static_cast<std::size_t>(offset), std::move(*added));
            } else {
                all.elements_.remove(static_cast<std::size_t>(offset));
            }
        } else if constexpr (DequeShape<C>) {
            auto& elements = all.elements_.own().elements;
            if (added != nullptr) {
                elements.insert(elements.begin() + offset, std::move(*added));
            } else {
                elements.erase(elements.begin() + offset);
            }
        } else {
            return all.table_.own().try_splice(offset, added);
        }
        return true;
    }
    template <class C> static void offsets_of(void const* place, std::vector<std::int64_t>& offsets)
    {
        static_cast<C const*>(place)->table_.get()->list_numbers(offsets);
    }
};

template <class C> inline constexpr JournalAccess journal_access = JournalAccess::of<C>();

} // namespace janus::detail

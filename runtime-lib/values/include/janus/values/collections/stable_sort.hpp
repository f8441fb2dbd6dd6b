#pragma once
// A merge sort that stays within its range whatever the comparison returns. A comparison written in
// Janus may be inconsistent, and the standard sorts may then access memory outside the range.

#include <cstddef>
#include <utility>
#include <vector>

namespace janus::detail {

template <class T, class Less> void insertion_sort(T* first, std::size_t count, Less& less)
{
    for (std::size_t i = 1; i < count; ++i) {
        for (std::size_t j = i; j > 0 && less(first[j], first[j - 1]); --j) {
            std::swap(first[j], first[j - 1]);
        }
    }
}

/// Wrapping the element avoids the specialization `std::vector<bool>`.
template <class T> struct Spare {
    T element;
};

/// Merges the sorted runs before and after `middle`. `spare` is scratch space for the first run.
template <class T, class Less>
void merge(T* first, std::size_t middle, std::size_t count, std::vector<Spare<T>>& spare,
           Less& less)
{
    if (!less(first[middle], first[middle - 1])) {
        return;
    }
    spare.clear();
    for (std::size_t i = 0; i < middle; ++i) {
        spare.push_back(Spare<T>{std::move(first[i])});
    }
    std::size_t left = 0;
    std::size_t right = middle;
    std::size_t out = 0;
    while (left < spare.size() && right < count) {
        if (less(first[right], spare[left].element)) {
            first[out++] = std::move(first[right++]);
        } else {
            first[out++] = std::move(spare[left++].element);
        }
    }
    while (left < spare.size()) {
        first[out++] = std::move(spare[left++].element);
    }
}

template <class T, class Less>
void merge_sort(T* first, std::size_t count, std::vector<Spare<T>>& spare, Less& less)
{
    if (count <= 12) { // a short run is not worth merging
        insertion_sort(first, count, less);
        return;
    }
    std::size_t const middle = count / 2;
    merge_sort(first, middle, spare, less);
    merge_sort(first + middle, count - middle, spare, less);
    merge(first, middle, count, spare, less);
}

/// Sorts `count` elements by `less(a, b)`, and keeps the order of equal ones.
template <class T, class Less> void stable_sort(T* first, std::size_t count, Less less)
{
    std::vector<Spare<T>> spare;
    merge_sort(first, count, spare, less);
}

} // namespace janus::detail

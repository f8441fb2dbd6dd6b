#pragma once
// Turns a Janus value with a method `next` into an `Iter`. Used by generated code.

#include <type_traits>
#include <utility>

#include <janus/option.hpp>
#include <janus/values/collections/iterator.hpp>

namespace janus {

/// Returns an iterator over the options that `produce` returns. It ends at the first null, and does
/// not call `produce` again.
template <class Produce> auto iter_until_null(Produce produce)
{
    using T = typename std::invoke_result_t<Produce&>::value_type;
    return Iter<T>::calling([produce = std::move(produce), has_ended = false]() mutable {
        Option<T> element = has_ended ? Option<T>() : produce();
        has_ended = element.is_none();
        return element;
    });
}

} // namespace janus

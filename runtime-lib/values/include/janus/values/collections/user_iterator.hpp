#pragma once
// Turns a Janus value with a method `next` into an `Iter`. Used by generated code.

#include <memory>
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
    class UntilNull final : public Iter<T>::Source {
    public:
        explicit UntilNull(Produce from) : produce_(std::move(from)) {}
        Option<T> next() override
        {
            Option<T> element = has_ended_ ? Option<T>() : produce_();
            has_ended_ = element.is_none();
            return element;
        }

    private:
        Produce produce_;
        bool has_ended_ = false;
    };
    return Iter<T>(std::make_shared<UntilNull>(std::move(produce)));
}

} // namespace janus

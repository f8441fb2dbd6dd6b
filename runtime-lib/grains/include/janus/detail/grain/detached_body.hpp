#pragma once
// `DetachedBody<T>` holds a grain's object outside any activation, so that the runtime can compute
// the exposed fields of a stored row.

#include <iterator>
#include <memory>
#include <string>
#include <tuple>
#include <utility>

#include <janus/codec.hpp>
#include <janus/detail/codec/old_state.hpp>
#include <janus/detail/grain/column_writer.hpp>
#include <janus/detail/grain/grain_base.hpp>
#include <janus/detail/message/actor_traits.hpp>

namespace janus::detail {

// A grain with a `view` in its traits passes its exposed fields to the ColumnWriter that
// its `janus_columns` gets.
template <class T>
concept HasView = requires { actor_traits<T>::view; };

// The indexes of the parts of the key, which are the arguments of the grain's constructor.
template <class T>
using KeyPositions = std::make_index_sequence<std::tuple_size_v<typename actor_traits<T>::key>>;

inline std::unique_ptr<DetachedGrain> own_detached(DetachedGrain* grain)
{
    return std::unique_ptr<DetachedGrain>(grain);
}

// Implements DetachedGrain for the grain class `T`, whose constructor gets the decoded key.
template <class T> class DetachedBody final : public DetachedGrain {
    using Key = typename actor_traits<T>::key;

public:
    template <std::size_t... at>
    DetachedBody(Key key, std::index_sequence<at...>)
        : key_(std::move(key)), actor_(std::get<at>(key_)...)
    {}
    // Returns an object in its initial state, or null if `key` is not an encoded key of `T`.
    static std::unique_ptr<DetachedGrain> make(std::string const& key)
    {
        Option<Key> decoded = janus::decode<Key>(key);
        return detail::own_detached(
            decoded ? new DetachedBody(*std::move(decoded), KeyPositions<T>()) : nullptr);
    }

    void encode(StateWriter& writer) const override { writer.write_record(actor_); }
    void decode(StateReader& reader) override { reader.read_record(actor_); }
    void adopt(OldState const& old) override
    {
        CompatibleFieldReader fields(old);
        actor_.serialize(fields, 0u);
    }
    std::uint32_t migrate([[maybe_unused]] std::uint32_t revision,
                          [[maybe_unused]] OldState const& old) override
    {
        if constexpr (requires { actor_.migrate(revision, old); }) {
            return actor_.migrate(revision, old);
        } else {
            return 0;
        }
    }
    void expose(ColumnValues& values) const override
    {
        ColumnWriter columns(values, &key_, wire_type<Key>);
        actor_.janus_columns(columns);
    }

private:
    Key const key_;
    T actor_;
};

template <class T>
inline constexpr ExposedType exposed_type{actor_traits<T>::view, &DetachedBody<T>::make};

// Returns the value of `GrainType::exposed`, which is null if `T` exposes no fields.
template <class T> constexpr ExposedType const* exposed_type_of()
{
    if constexpr (HasView<T>) {
        using Traits = actor_traits<T>;
        static_assert(Traits::view.type == Traits::name);
        if constexpr (requires { Traits::revision; }) {
            static_assert(Traits::view.revision == Traits::revision);
        }
        return &exposed_type<T>;
    } else {
        return nullptr;
    }
}

} // namespace janus::detail

#pragma once
// WireMessage describes how the messages of one type are sent between nodes. The module that
// declares a message M defines the constant `type_info<M>::wire`, whose constructor adds it to the
// list of types that this program can receive, before `main` starts. All code that sends or
// receives an M refers to the constant, so the linker cannot drop it.

#include <cstdint>
#include <new>
#include <span>
#include <string_view>
#include <type_traits>

#include <janus/detail/message/envelope.hpp>
#include <janus/detail/wire/wire_type.hpp>
#include <janus/values/reflection/type_info.hpp>

namespace janus {

class WireMessage {
public:
    /// Registers the type. `former_names`, `payload`, `type` and the name must have static storage.
    WireMessage(std::string_view name, std::span<std::string_view const> former_names,
                std::uint32_t revision, detail::PayloadOperations const& payload,
                detail::WireType const& type, void (*create)(void* place)) noexcept;
    WireMessage(WireMessage const&) = delete;
    WireMessage& operator=(WireMessage const&) = delete;

    /// Returns whether a receiver could identify and construct such a message. No other is ever
    /// sent.
    bool can_travel() const { return !name.empty() && create != nullptr; }

    std::string_view const name; // includes the module, as in "chat.ChatMsg"
    std::span<std::string_view const> const former_names; // see `former_message_names`
    std::uint32_t const revision;
    detail::PayloadOperations const& payload;
    detail::WireType const& type;
    void (*const create)(void* place); // see `default_to_decode`; may be null
    WireMessage const* const next;     // the previously registered type
};

namespace detail {

template <class M> void create_message(void* place)
{
    ::new (place) M(detail::default_to_decode<M>());
}

} // namespace detail

/// Returns the value of `type_info<M>::wire`.
template <class M> WireMessage wire_message(std::uint32_t revision = 1) noexcept
{
    void (*create)(void*) = nullptr;
    if constexpr (detail::HasDefault<M>) {
        create = &detail::create_message<M>;
    }
    constexpr std::string_view name = detail::message_name<M>();
    constexpr auto former_names = detail::former_message_names<M>();
    return WireMessage(name, former_names, revision, detail::payload_operations<M>,
                       detail::wire_type<M>, create);
}

} // namespace janus

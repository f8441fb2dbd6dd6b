#include "wire/message_types.hpp"

#include <algorithm>
#include <atomic>
#include <tuple>

#include <fmt/format.h>

#include "wire/type_hash.hpp"

namespace janus {

namespace {

// Constant initialization makes the list usable before the first static constructor runs.
constinit std::atomic<WireMessage const*> last_message_type{nullptr};

} // namespace

WireMessage::WireMessage(std::string_view name_, std::uint32_t revision_,
                         detail::PayloadOperations const& payload_, detail::WireType const& type_,
                         void (*create_)(void* place)) noexcept
    : name(name_), revision(revision_), payload(payload_), type(type_), create(create_),
      next(last_message_type.load(std::memory_order_relaxed))
{
    last_message_type.store(this, std::memory_order_release);
}

namespace detail {

WireMessage const number_message = wire_message<std::int64_t>();

WireMessage const* find_message_type(std::string_view name, std::uint32_t revision) noexcept
{
    WireMessage const* type = last_message_type.load(std::memory_order_acquire);
    while (type != nullptr &&
           (type->name != name || type->revision != revision || !type->can_travel())) {
        type = type->next;
    }
    return type;
}

std::string message_type_text(std::string_view name, std::uint32_t revision)
{
    return fmt::format("revision {} of '{}'", revision, name);
}

std::vector<MessageTypeEntry> const& message_type_list()
{
    static std::vector<MessageTypeEntry> const list = [] {
        std::vector<MessageTypeEntry> entries;
        for (WireMessage const* type = last_message_type.load(std::memory_order_acquire);
             type != nullptr; type = type->next) {
            if (type->can_travel()) {
                entries.push_back({type->name, type->revision, hash_of_fields(*type)});
            }
        }
        std::sort(entries.begin(), entries.end(), [](auto const& a, auto const& b) {
            return std::tie(a.name, a.revision) < std::tie(b.name, b.revision);
        });
        return entries;
    }();
    return list;
}

std::uint64_t message_type_digest()
{
    TypeHash hash;
    for (MessageTypeEntry const& entry : message_type_list()) {
        hash.add(entry.name);
        hash.add(entry.revision);
        hash.add(entry.fields);
    }
    return hash.value();
}

} // namespace detail

} // namespace janus

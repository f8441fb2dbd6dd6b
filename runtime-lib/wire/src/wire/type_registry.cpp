// Both registries are linked lists that static constructors extend. This file also compares the
// message types of two nodes, and encodes the arguments of an actor that starts on another node.
#include "wire/type_registry.hpp"

#include <algorithm>
#include <atomic>
#include <map>

#include <fmt/format.h>

#include "message/runtime.hpp"
#include "wire/value_codec.hpp"
#include "wire/wire_layout.hpp"

namespace janus {

namespace {

// Constant initialization makes the list usable before the first static constructor runs.
constinit std::atomic<WireMessage const*> last_message_type{nullptr};

} // namespace

WireMessage::WireMessage(std::string_view name_, std::span<std::string_view const> former_names_,
                         std::uint32_t revision_, detail::PayloadOperations const& payload_,
                         detail::WireType const& type_, void (*create_)(void* place)) noexcept
    : name(name_), former_names(former_names_), revision(revision_), payload(payload_), type(type_),
      create(create_), next(last_message_type.load(std::memory_order_relaxed))
{
    last_message_type.store(this, std::memory_order_release);
}

namespace detail {

// A plain `i64` is a message too, and no module declares its type.
WireMessage const number_message = wire_message<std::int64_t>();

namespace {

// Bounds the work that the untrusted names in one message can cause.
constexpr std::size_t max_wire_names_bytes = 16'384;

// Returns the first of a node's types for which `holds` is true, or null.
template <class Predicate>
WireMessage const* first_message_type(ProgramTypes const* types, Predicate holds)
{
    if (types != nullptr) {
        auto const found =
            std::ranges::find_if(types->messages, [&](auto const* type) { return holds(*type); });
        return found != types->messages.end() ? *found : nullptr;
    }
    WireMessage const* type = last_message_type.load(std::memory_order_acquire);
    while (type != nullptr && !(type->can_travel() && holds(*type))) {
        type = type->next;
    }
    return type;
}

// Removes the first of some wire names, and returns it.
std::string_view take_wire_name(std::string_view& names)
{
    std::string_view const first = names.substr(0, names.find('\n'));
    names.remove_prefix(std::min(first.size() + 1, names.size()));
    return first;
}

// Returns whether `name` is a former name of the type, with the same type arguments.
bool was_called(WireMessage const& type, std::string_view name)
{
    std::string_view const arguments = arguments_in(name);
    name.remove_suffix(arguments.size());
    return std::ranges::count(type.former_names, name) != 0 && arguments == arguments_in(type.name);
}

List<MessageTypeEntry> build_type_list(ProgramTypes const* types)
{
    std::vector<MessageTypeEntry> entries;
    first_message_type(types, [&](WireMessage const& type) {
        if (!type.payload.is_for_runtime) {
            entries.emplace_back(wire_names_of(type), type.revision, hash_of_fields(type));
        }
        return false;
    });
    std::sort(entries.begin(), entries.end());
    List<MessageTypeEntry> list;
    for (MessageTypeEntry& entry : entries) {
        list.push(std::move(entry));
    }
    return list;
}

} // namespace

String wire_names_of(WireMessage const& type)
{
    String names(type.name);
    for (std::string_view const former : type.former_names) {
        names += String(fmt::format("\n{}{}", former, arguments_in(type.name)));
    }
    return names;
}

WireMessage const* find_message_type(std::string_view wire_names, std::uint32_t revision,
                                     ProgramTypes const* types)
{
    WireMessage const* found = nullptr;
    while (found == nullptr && !wire_names.empty() && wire_names.size() <= max_wire_names_bytes) {
        std::string_view const name = take_wire_name(wire_names);
        // The runtime's own types, whose names begin with `@`, belong to every program.
        found = first_message_type(
            name.starts_with('@') ? nullptr : types, [&](WireMessage const& type) {
                return type.revision == revision &&
                       (type.name == name ||
                        (!type.former_names.empty() && was_called(type, name)));
            });
    }
    return found;
}

std::string message_type_text(std::string_view wire_names, std::uint32_t revision)
{
    return fmt::format("revision {} of '{}'", revision, take_wire_name(wire_names));
}

List<MessageTypeEntry> message_type_list(ProgramTypes const* types)
{
    if (types != nullptr) {
        return build_type_list(types);
    }
    static auto const& of_process = *new List<MessageTypeEntry>(build_type_list(nullptr));
    return of_process;
}

std::uint64_t message_type_digest(ProgramTypes const* types)
{
    TypeHash hash;
    List<MessageTypeEntry> const list = message_type_list(types);
    for (auto const& [names, revision, fields] : list) {
        hash.add(names.view());
        hash.add(revision);
        hash.add(fields);
    }
    return hash.value();
}

void log_type_differences(Log& log, std::string_view other_node,
                          List<MessageTypeEntry> const& theirs, ProgramTypes const* types)
{
    std::map<WireMessage const*, std::uint64_t> their_fields;
    for (auto const& [names, revision, fields] : theirs) {
        their_fields[find_message_type(names.view(), revision, types)] = fields;
    }
    List<MessageTypeEntry> const ours = message_type_list(types);
    for (auto const& [names, revision, fields] : ours) {
        auto const known = their_fields.find(find_message_type(names.view(), revision, types));
        std::string const type = message_type_text(names.view(), revision);
        if (known == their_fields.end()) {
            log.write(LogLevel::warning,
                      fmt::format("{} does not know {}: such messages to it fail with Unhandled",
                                  other_node, type));
        } else if (known->second != fields) {
            log.write(LogLevel::info,
                      fmt::format("{} has different fields in {}", other_node, type));
        }
    }
}

// -- actor types

namespace {

// Constant initialization makes the list usable before the first static constructor runs.
constinit std::atomic<ActorTypeRegistration const*> last_actor_type{nullptr};

// Returns null if a parameter has no default value, or if computing one panics.
std::shared_ptr<void> default_arguments(ActorType const& type) noexcept
{
    try {
        return type.create_arguments != nullptr ? type.create_arguments() : nullptr;
    } catch (...) {
        return nullptr;
    }
}

} // namespace

ActorTypeRegistration::ActorTypeRegistration(ActorType const& its_type) noexcept
    : type(its_type), next(last_actor_type.load(std::memory_order_relaxed))
{
    last_actor_type.store(this, std::memory_order_release);
}

std::vector<ActorType const*> actor_types(ProgramTypes const* types)
{
    std::vector<ActorType const*> all;
    if (types != nullptr) {
        all = types->actors;
    } else {
        for (auto const* entry = last_actor_type.load(std::memory_order_acquire); entry != nullptr;
             entry = entry->next) {
            all.push_back(&entry->type);
        }
    }
    std::ranges::sort(all, {}, &ActorType::signature);
    return all;
}

ActorType const* find_actor_type(std::string_view signature, ProgramTypes const* types)
{
    std::vector<ActorType const*> const all = actor_types(types);
    auto const found = std::ranges::find(all, signature, &ActorType::signature);
    return found != all.end() ? *found : nullptr;
}

EncodedArguments encode_arguments(ActorType const& type, ActorArguments const& arguments,
                                  ReferenceTable& table)
{
    ValueWriter writer(table);
    if (type.parameters != nullptr) {
        writer.field(wire_field::content, const_cast<void*>(arguments.get()), *type.parameters);
    }
    writer.finish();
    if (writer.failed()) {
        return {{}, {}, writer.reason()};
    }
    return {writer.take_bytes(), writer.take_calls(), {}};
}

DecodedArguments decode_arguments(ActorType const& type, std::string_view bytes,
                                  ReferenceTable& table)
{
    ValueReader reader(bytes, table);
    reader.read_calls();
    std::shared_ptr<void> arguments = default_arguments(type);
    if (arguments == nullptr) {
        reader.fail("a parameter has no default value");
    } else if (type.parameters != nullptr && reader.expect(wire_field::content)) {
        reader.read_guarded(wire_field::content, arguments.get(), *type.parameters);
    }
    if (reader.failed()) {
        reader.drop_calls(AskError{AskError::Unhandled{}});
        return {nullptr, reader.reason()};
    }
    reader.drop_calls(AskError{AskError::NoReply{}});
    return {std::move(arguments), {}};
}

} // namespace detail

} // namespace janus

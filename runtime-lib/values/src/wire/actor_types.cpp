#include "wire/actor_types.hpp"

#include <algorithm>
#include <atomic>

#include "message/program_types.hpp"
#include "wire/fields.hpp"
#include "wire/value_reader.hpp"
#include "wire/value_writer.hpp"

namespace janus::detail {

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

} // namespace janus::detail

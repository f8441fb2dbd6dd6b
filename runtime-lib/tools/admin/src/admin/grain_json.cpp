// Builds the JSON that names grains and dead letters, without revealing a secret key.
#include "admin/grain_json.hpp"

#include "activation/grain_types.hpp"
#include "admin/state_json.hpp"
#include "delivery/grain_ids.hpp"
#include "posts/post_sender.hpp"

namespace janus::detail {

schema::Schema schema_in_program(GrainType const& type)
{
    std::string_view const text = schema_of(type.name);
    return {text.empty() ? schema::json::value() : schema::parse(text)};
}

schema::SchemaLookup lookup_in_program(GrainHost const& host)
{
    return [&host](std::string const& name) {
        GrainType const* const type = find_grain_type(host, name);
        return type == nullptr || type->has_secret_key ? schema::Schema::with_secret_key()
                                                       : schema_in_program(*type);
    };
}

schema::json::object grain_json(GrainHost const& host, StoreKey const& grain)
{
    constexpr std::size_t max_id_bytes = 1'024; // an id must fit into the head of a request
    GrainId const id{String(grain.type), Bytes(std::string_view(grain.key))};
    schema::json::object described{{"name", text_of_id(host, id)}, {"type", grain.type}};
    GrainType const* const type = find_grain_type(host, grain.type);
    // A part of the key may be a `GrainRef`, which holds the name of its type and its own key.
    bool const refers_to_secret = std::ranges::any_of(host.types(), [&](GrainType const* other) {
        return other->has_secret_key && grain.key.find(other->name) != std::string::npos;
    });
    if (type != nullptr && !type->has_secret_key && !refers_to_secret &&
        grain.key.size() <= max_id_bytes) {
        described["id"] = schema::hexadecimal(grain.key);
    }
    return described;
}

schema::json::object grain_json(GrainHost& host, std::uint32_t generation)
{
    GrainName name = host.name_of(generation);
    return grain_json(host, {std::string(name.type), std::move(name.key)});
}

schema::json::object dead_letter_json(GrainHost const& host, DeadPostEvent const& post)
{
    return {{"sender", grain_json(host, {post.sender_type, post.sender_key})},
            {"number", post.number},
            {"made_at_ms", post.made_at_ms},
            {"receiver", post.receiver},
            {"message", post.message},
            {"error", post.error}};
}

schema::json::array dead_letters_json(GrainHost const& host, StoreKey const& sender,
                                      StoredPosts const& posts)
{
    constexpr std::size_t max_letters = 100;
    schema::json::array letters;
    for (auto const& [number, post] : posts.dead_letters) {
        if (letters.size() == max_letters) {
            break;
        }
        letters.push_back(dead_letter_json(host, describe_dead_post(host, sender, number, post)));
    }
    return letters;
}

} // namespace janus::detail

#include "schema/grain_key.hpp"

#include <fmt/format.h>

#include "schema/state_json.hpp"

namespace janus::schema {

StoreKey key_of(Schema const& schema, std::span<std::string const> words)
{
    json::object const no_types;
    json::value guessed = json::array{"tuple"};
    for (std::string const& word : words.subspan(1)) {
        bool const is_number = !word.empty() && word.find_first_not_of("-0123456789") == word.npos;
        guessed.as_array().push_back(is_number ? "i64" : "String");
    }
    Type const key = schema.facts.is_null() ? Type(guessed, no_types) : schema.key();
    if (key.members().size() != words.size() - 1) {
        throw Problem(fmt::format("the key of {} is {}; pass one argument for each part", words[0],
                                  key.name()));
    }
    json::array parts;
    for (Member const& part : key.members()) {
        std::string const& word = words[parts.size() + 1];
        std::string const form = part.type.form();
        bool const is_bare = form == "String" || form == "Bytes" || form == "enum";
        parts.push_back(is_bare ? json::value(word) : parse(word));
    }
    return {words[0], field_of_json(1, key, parts)};
}

std::string key_of_parts(Schema const& schema, json::array const& parts)
{
    json::object const no_types;
    json::value guessed = json::array(1, "tuple");
    for (json::value const& part : parts) {
        guessed.as_array().push_back(part.is_string() ? "String" : "i64");
    }
    return field_of_json(1, schema.facts.is_null() ? Type(guessed, no_types) : schema.key(), parts);
}

} // namespace janus::schema

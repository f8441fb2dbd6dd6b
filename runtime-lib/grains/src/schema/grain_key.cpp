#include "schema/grain_key.hpp"

#include <fmt/format.h>

#include "schema/state_json.hpp"

namespace janus::schema {

Layout layout_of_key(Schema const& schema, json::array guessed)
{
    guessed.insert(guessed.begin(), json::value("tuple"));
    return schema.facts.is_null() ? layout_of(guessed) : schema.key();
}

StoreKey key_of(Schema const& schema, std::span<std::string const> words)
{
    json::array guessed;
    for (std::string const& word : words.subspan(1)) {
        bool const is_number = !word.empty() && word.find_first_not_of("-0123456789") == word.npos;
        guessed.push_back(is_number ? "i64" : "String");
    }
    Layout const layout = layout_of_key(schema, guessed);
    Type const key = layout;
    if (key.members().size() != words.size() - 1) {
        throw Problem(fmt::format("the key of {} is {}; pass one argument for each part", words[0],
                                  key.name()));
    }
    json::array parts;
    for (Member const& part : key.members()) {
        std::string const& word = words[parts.size() + 1];
        Form const form = key.type_of(part).form();
        bool const is_bare =
            form == Form::string || form == Form::bytes || form == Form::enumeration;
        parts.push_back(is_bare ? json::value(word) : parse(word));
    }
    return {words[0], field_of_json(1, key, parts, {.lookup = schema.lookup, .is_key = true})};
}

std::string key_of_parts(Schema const& schema, json::array const& parts)
{
    json::array guessed;
    for (json::value const& part : parts) {
        guessed.push_back(part.is_string() ? "String" : "i64");
    }
    return field_of_json(1, layout_of_key(schema, guessed), parts,
                         {.lookup = schema.lookup, .is_key = true});
}

} // namespace janus::schema

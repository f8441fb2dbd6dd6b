// Converts the layouts of a grain's key and messages into the JSON that `janusc call` reads.
#include "client/grain_description.hpp"

#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/wire/wire_message.hpp>

#include "schema/schema.hpp"
#include "wire/wire_layout.hpp"

namespace janus::detail {

namespace {

namespace json = boost::json;

template <class... Parts> json::value array_of(Parts const&... parts)
{
    json::array all;
    (all.emplace_back(parts), ...);
    return all;
}

// Writes each node of a layout as an entry of `types`, because a layout may have cycles.
class TypeDescriber {
public:
    json::value describe(Layout const& layout)
    {
        offset_ = types.size();
        for (Layout::Id id = Layout::first_node; id < Layout::first_node + layout.nodes.size();
             ++id) {
            types[name_of({layout, id})] = define({layout, id});
        }
        return define(layout);
    }

    json::object types;

private:
    std::string name_of(LayoutType type) const
    {
        return type.id < Layout::first_node ? std::string(type.name())
                                            : fmt::format("#{}", offset_ + type.id);
    }

    json::value define(LayoutType type) const
    {
        LayoutForm const form = type.form();
        if (form < LayoutForm::option || form == LayoutForm::opaque) {
            return json::value(std::string(type.name()));
        }
        json::array all(1, json::value(std::string(schema_word_of(form))));
        if (form == LayoutForm::reply) {
            all.push_back(array_of("tuple", name_of(type.member(0))));
        } else if (form == LayoutForm::option || family_of(form) == LayoutForm::list) {
            all.emplace_back(name_of(type.member(0)));
        } else if (form != LayoutForm::actor) {
            for (Layout::Member const& member : type.members()) {
                all.push_back(define_member(type, member));
            }
        }
        if (type.length()) {
            all.emplace_back(*type.length());
        }
        return all;
    }

    json::value define_member(LayoutType owner, Layout::Member const& member) const
    {
        json::value type(name_of({*owner.layout, member.type}));
        if (owner.form() == LayoutForm::tuple) {
            return type;
        }
        bool const is_content_of_result = member.name == "#1";
        json::value described =
            array_of(is_content_of_result ? "value" : member.name,
                     is_enum_or_flags(owner.form()) ? json::value(member.number) : type,
                     fmt::format("#{}", member.tag));
        if (member.is_secret) {
            described.as_array().emplace_back("secret");
        }
        if (member.has_default) {
            described.as_array().emplace_back("default");
        }
        return described;
    }

    std::size_t offset_ = 0; // keeps the names of several layouts apart
};

} // namespace

std::string describe_grain(GrainType const& type)
try {
    TypeDescriber describer;
    json::array messages(1, "actor");
    json::array revisions;
    for (PayloadOperations const* const protocol : protocols_of(*type.kind)) {
        if (WireMessage const* const wire = protocol->wire; wire != nullptr && wire->can_travel()) {
            messages.push_back(
                array_of(describer.describe(layout_of_type(*wire)), std::string(wire->name)));
            revisions.emplace_back(wire->revision);
        }
    }
    json::object facts;
    facts["name"] = std::string(type.name);
    facts["key"] = describer.describe(layout_of_type(type.show_key));
    facts["has_secret_key"] = type.has_secret_key;
    facts["messages"] = std::move(messages);
    facts["revisions"] = std::move(revisions);
    facts["types"] = std::move(describer.types);
    return json::serialize(facts);
} catch (...) {
    return {};
}

} // namespace janus::detail

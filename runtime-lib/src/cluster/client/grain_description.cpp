#include "client/grain_description.hpp"

#include <algorithm>
#include <bit>
#include <cstring>
#include <map>
#include <utility>
#include <vector>

#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/wire/wire_message.hpp>

#include "schema/schema.hpp"
#include "wire/missing_fields.hpp"
#include "wire/type_hash.hpp"

namespace janus::detail {

namespace {

namespace json = boost::json;

template <class... Parts> json::value array_of(Parts const&... parts)
{
    json::array all;
    (all.emplace_back(parts), ...);
    return all;
}

std::string literal_tag(std::uint32_t tag)
{
    return fmt::format("#{}", tag);
}

// Constructs every part that a default value could have, and writes down its type.
class TypeDescriber final : public PartVisitor {
public:
    /// Returns the type of the one value that `show` passes to this visitor.
    template <class Show> json::value type_shown_by(Show show)
    {
        json::array const parts = parts_shown_by(show);
        return parts.empty() ? json::value("unknown") : parts[0];
    }

    json::object named_types; // the recursive types, which cannot be written in place

private:
    void field(std::string_view name, void* value, WireType const& type) override
    {
        renamed_field(name, name, value, type);
    }

    void renamed_field(std::string_view name, std::string_view key, void* value,
                       WireType const& type) override
    {
        json::value const described = describe(value, type);
        parts_.push_back(array_of(std::string(name), described, std::string(key)));
    }

    void secret_field(std::string_view name, std::string_view key, void* value,
                      WireType const& type) override
    {
        renamed_field(name, key, value, type);
        parts_.back().as_array().emplace_back("secret");
    }

    bool element(void* value, WireType const& type) override
    {
        json::value const described = describe(value, type);
        parts_.push_back(described);
        return false;
    }

    template <class Show> json::array parts_shown_by(Show show)
    {
        json::array outer = std::exchange(parts_, json::array());
        show();
        return std::exchange(parts_, std::move(outer));
    }

    json::value describe(void* value, WireType const& type)
    {
        // Every cycle has a record or a sum, and only these get a name.
        bool const may_be_named = type.form == WireForm::record || type.form == WireForm::sum;
        if (may_be_named && std::ranges::count(path_, &type) != 0) {
            names_.try_emplace(&type, fmt::format("#{}", names_.size() + 1));
        }
        if (!names_.contains(&type)) {
            path_.push_back(&type);
            json::value definition = define(value, type);
            path_.pop_back();
            if (!names_.contains(&type)) {
                return definition;
            }
            named_types[names_.at(&type)] = std::move(definition);
        }
        return json::value(names_.at(&type));
    }

    json::value define(void* value, WireType const& type)
    {
        char const sign = type.kind == WireKind::signed_number ? 'i' : 'u';
        switch (type.form) {
        case WireForm::boolean:
            return "bool";
        case WireForm::integer:
            return json::value(fmt::format("{}{}", sign, 8 * type.size));
        case WireForm::floating:
            return json::value(fmt::format("f{}", 8 * type.size));
        case WireForm::string:
            return "String";
        case WireForm::bytes:
            return "Bytes";
        case WireForm::duration:
            return "Duration";
        case WireForm::timestamp:
            return "Timestamp";
        case WireForm::enumeration:
            return define_enum(value, type);
        case WireForm::record:
            return define_record(value, type);
        case WireForm::sum:
            return define_sum(value, type);
        case WireForm::sequence:
            return array_of(type.is_map ? "map" : "list", content_of(value, type));
        case WireForm::array:
            return array_of("array", type.count(value) == 0 ? "u8" : content_of(value, type),
                            type.count(value));
        case WireForm::option:
            return array_of("option", content_of(value, type));
        case WireForm::wrapper:
            return content_of(value, type);
        case WireForm::reply:
            return array_of("reply", array_of("tuple", reply_content(*type.reply)));
        case WireForm::actor:
            return array_of("actor");
        case WireForm::pid:
            return "Pid";
        case WireForm::none:
            break;
        }
        return "function";
    }

    json::value content_of(void* value, WireType const& type)
    {
        return type_shown_by([&] {
            if (type.make != nullptr) {
                type.make(value, 0, *this);
            }
        });
    }

    json::value reply_content(ReplyWireType const& reply)
    {
        return type_shown_by([&] {
            if (reply.begin != nullptr) {
                ReplySlot* const slot = reply.create();
                element(reply.begin(*slot), *reply.content);
                drop_owner(*slot);
            }
        });
    }

    static json::value define_enum(void* value, WireType const& type)
    {
        static_assert(std::endian::native == std::endian::little);
        json::array all(1, type.enumeration->is_flags ? "flags" : "enum");
        for (auto const& [bits, tag] : type.enumeration->cases) {
            std::memcpy(value, &bits, std::min<std::size_t>(type.size, sizeof bits));
            all.push_back(array_of(std::string(type.case_name(value)),
                                   static_cast<std::int64_t>(bits), literal_tag(tag)));
        }
        return all;
    }

    json::value define_record(void* value, WireType const& type)
    {
        json::array const fields = parts_shown_by([&] { type.show(value, *this); });
        if (!fields.empty() && fields[0].at(0) != "#1") {
            return struct_of(fields, type, 0);
        }
        json::array tuple(1, "tuple");
        for (json::value const& part : fields) {
            tuple.push_back(part.at(1));
        }
        return tuple;
    }

    json::value define_sum(void* value, WireType const& type)
    {
        json::array all(1, "union");
        for (std::size_t i = 0; i < type.cases.size() && type.make != nullptr; ++i) {
            json::array const fields = parts_shown_by([&] { type.make(value, i, *this); });
            std::string const name =
                type.case_name != nullptr ? std::string(type.case_name(value)) : std::to_string(i);
            all.push_back(array_of(name, struct_of(fields, type, i), literal_tag(type.cases[i])));
        }
        return all;
    }

    static json::value struct_of(json::array const& fields, WireType const& owner,
                                 std::size_t case_index)
    {
        json::array all(1, "struct");
        for (json::value described : fields) {
            std::string const name = schema::string_of(described.at(0));
            if (name == "#1") { // the content of a `Result`
                described.at(0) = "value";
            } else if (owner.defaults == nullptr ||
                       declares_default(*owner.defaults, case_index, name)) {
                described.as_array().emplace_back("default");
            }
            all.push_back(std::move(described));
        }
        return all;
    }

    json::array parts_;
    std::vector<WireType const*> path_;
    std::map<WireType const*, std::string> names_;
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
                array_of(describer.type_shown_by([&] { show_default_message(*wire, describer); }),
                         std::string(wire->name)));
            revisions.emplace_back(wire->revision);
        }
    }
    json::object facts;
    facts["name"] = std::string(type.name);
    facts["key"] = describer.type_shown_by([&] { type.show_key(describer); });
    facts["has_secret_key"] = type.has_secret_key;
    facts["messages"] = std::move(messages);
    facts["revisions"] = std::move(revisions);
    facts["types"] = std::move(describer.named_types);
    return json::serialize(facts);
} catch (...) {
    return {};
}

} // namespace janus::detail

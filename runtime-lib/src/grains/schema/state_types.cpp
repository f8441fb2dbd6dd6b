#include "schema/state_types.hpp"

#include <algorithm>
#include <map>

#include "codec/change_log.hpp"
#include "schema/schema.hpp"

namespace janus::detail {

namespace {

LayoutForm layout_form_in_schema(schema::Type const& type)
{
    // These are in the order of LayoutForm.
    constexpr std::string_view node_forms[] = {"option", "list",   "set",   "map",  "array",
                                               "tuple",  "struct", "union", "enum", "flags"};
    std::string const form = type.form();
    if (form == "struct" && type.members().empty()) {
        return LayoutForm::empty_record;
    }
    auto const found = std::ranges::find(node_forms, std::string_view(form));
    return found == std::end(node_forms)
               ? scalar_form_named(form)
               : static_cast<LayoutForm>(Layout::first_node + (found - std::begin(node_forms)));
}

class SchemaLayoutBuilder {
public:
    Layout run(schema::Type const& type)
    {
        layout_.root = add(type);
        return std::move(layout_);
    }

private:
    Layout::Id add(schema::Type const& type)
    {
        if (type.has_name() && named_.contains(type.name())) {
            return named_.at(type.name());
        }
        Layout::Id const id = layout_.add(layout_form_in_schema(type));
        if (id < Layout::first_node) {
            return id;
        }
        if (type.has_name()) {
            named_[type.name()] = id;
        }
        std::vector<Layout::Member> members;
        if (type.form() == "option" || type.is_sequence()) {
            members.push_back({0, add(type.element())});
        } else {
            for (schema::Member const& member : type.members()) {
                members.push_back(
                    {static_cast<std::uint32_t>(member.tag), add(member.type), member.name});
            }
        }
        layout_.members_of(id) = std::move(members);
        return id;
    }

    Layout layout_;
    std::map<std::string, Layout::Id> named_;
};

} // namespace

StateTypes::StateTypes(schema::Schema const& schema)
    : revision(static_cast<std::uint32_t>(schema.revision())),
      fields(SchemaLayoutBuilder().run(schema.state())),
      session(schema.has_session() ? SchemaLayoutBuilder().run(schema.session()) : Layout()),
      in_place(schema.places("in_place"))
{
    for (schema::MigrationStep const& step : schema.steps()) {
        steps.push_back({step.from, step.to, SchemaLayoutBuilder().run(step.reads), step.writes});
    }
    // The cases only tell an older version that one is gone, which takes a schema migration.
    enum_cases = steps.empty() ? Layout::EnumCases::omitted : Layout::EnumCases::listed;
    encoded_fields = fields.encoded(enum_cases);
    row_trailer = layout_trailer(encoded_fields);
    encoded_session = session.encoded(Layout::EnumCases::omitted);
}

std::vector<StateTypes::Step const*> StateTypes::steps_from(std::uint32_t stored_revision) const
{
    std::vector<Step const*> all;
    for (Step const& step : steps) {
        all.push_back(&step);
    }
    std::ranges::sort(all, {}, &Step::from);
    std::vector<Step const*> chain;
    for (Step const* const step : all) {
        if (step->from >= (chain.empty() ? stored_revision : chain.back()->to)) {
            chain.push_back(step);
        }
    }
    return chain;
}

bool remove_conflicting_fields(schema::Schema& schema, std::string_view layout)
{
    if (schema.facts.is_null() || layout.empty()) {
        return false;
    }
    Layout const stored = Layout::decode(layout).value_or(Layout());
    Layout const own = SchemaLayoutBuilder().run(schema.state());
    auto& fields = schema.facts.at("state").as_array();
    std::size_t const count = fields.size();
    auto next = fields.begin() + 1; // after the word "struct"
    for (Layout::Member const& field : LayoutType(own).members()) {
        next = find_conflict(LayoutType(stored).member(field.tag), {own, field.type})
                   ? fields.erase(next)
                   : next + 1;
    }
    return fields.size() != count;
}

} // namespace janus::detail

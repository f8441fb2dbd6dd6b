#include "schema/state_types.hpp"

#include <algorithm>
#include <map>

#include "codec/change_log.hpp"
#include "schema/schema.hpp"

namespace janus::detail {

namespace {

class SchemaLayoutBuilder {
public:
    SchemaLayoutBuilder() = default;
    // The arguments of an instance that C++ code has made are unknown.
    explicit SchemaLayoutBuilder(schema::Schema const& grain) : parameters_(grain.type_arguments())
    {}

    Layout run(schema::Type const& type)
    {
        layout_.root = add(type);
        return std::move(layout_);
    }

private:
    Layout::Id add(schema::Type const& type)
    {
        std::string const word = type.form();
        LayoutForm const form = word == "struct" && type.members().empty()
                                    ? LayoutForm::empty_record
                                    : form_in_schema(word);
        if (form < LayoutForm::option) {
            return layout_.add(form);
        }
        if (form == LayoutForm::opaque) {
            return parameters_.contains(word) ? layout_.add(LayoutForm::unknown)
                                              : layout_.add_opaque(word);
        }
        std::string name = type.name();
        if (type.has_name() && named_.contains(name)) {
            return named_.at(name);
        }
        Layout::Id const id = layout_.add(form);
        if (type.has_name()) {
            named_[name] = id;
        }
        Layout::Node node{form, members_of(type, form), std::move(name)};
        if (form == LayoutForm::array) {
            node.length = type.length();
        }
        layout_.node_of(id) = std::move(node);
        return id;
    }

    std::vector<Layout::Member> members_of(schema::Type const& type, LayoutForm form)
    {
        std::vector<Layout::Member> members;
        if (form == LayoutForm::actor) {
            for (schema::Protocol const& one : type.protocols()) {
                members.push_back(
                    {.type = add(one.type), .name = one.names.at(0), .wire_names = one.names});
            }
        } else if (form == LayoutForm::option || form == LayoutForm::reply ||
                   family_of(form) == LayoutForm::list) {
            members.push_back({0, add(type.element())});
        } else {
            members.reserve(type.members().size());
            for (schema::Member const& one : type.members()) {
                members.push_back({static_cast<std::uint32_t>(one.tag), add(one.type), one.name,
                                   one.stored_name, one.number, one.has_default, one.is_secret});
            }
        }
        return members;
    }

    schema::json::object parameters_;
    Layout layout_;
    std::map<std::string, Layout::Id> named_;
};

} // namespace

Layout layout_in_schema(schema::Type const& type)
{
    return SchemaLayoutBuilder().run(type);
}

StateTypes::StateTypes(schema::Schema const& schema)
    : revision(static_cast<std::uint32_t>(schema.revision())), is_workflow(schema.is_workflow()),
      fields(SchemaLayoutBuilder(schema).run(schema.state())),
      session(schema.has_session() ? SchemaLayoutBuilder(schema).run(schema.session()) : Layout()),
      in_place(schema.places("in_place"))
{
    for (schema::MigrationStep const& step : schema.steps()) {
        steps.push_back({step.from, step.to, SchemaLayoutBuilder(schema).run(step.reads),
                         step.tests, step.writes});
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

bool StateTypes::is_assignable(std::uint32_t tag) const
{
    return !is_workflow ||
           (tag != frame_tag && tag != field_tag("input") && tag != field_tag("output"));
}

bool remove_conflicting_fields(schema::Schema& schema, std::string_view layout)
{
    if (schema.facts.is_null() || layout.empty()) {
        return false;
    }
    Layout const stored = Layout::decode(layout).value_or(Layout());
    Layout const own = SchemaLayoutBuilder(schema).run(schema.state());
    auto& fields = schema.facts.at("state").as_array();
    std::size_t const count = fields.size();
    auto next = fields.begin() + 1; // after the word "struct"
    for (Layout::Member const& field : LayoutType(own).members()) {
        next =
            find_conflict(LayoutType(stored).member(field.tag), {own, field.type}, LayoutUse::state)
                ? fields.erase(next)
                : next + 1;
    }
    return fields.size() != count;
}

} // namespace janus::detail

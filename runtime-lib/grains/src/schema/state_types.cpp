#include "schema/state_types.hpp"

#include <algorithm>

#include "codec/change_log.hpp"
#include "schema/schema.hpp"

namespace janus::detail {

namespace {

Layout stored_layout(schema::Schema const& schema, std::string_view part)
{
    return schema.layout_of(schema.facts.at(part), schema::LayoutFor::storage);
}

} // namespace

StateTypes::StateTypes(schema::Schema const& schema)
    : revision(static_cast<std::uint32_t>(schema.revision())), is_workflow(schema.is_workflow()),
      fields(stored_layout(schema, "state")),
      session(schema.has_session() ? stored_layout(schema, "session") : Layout()),
      in_place(schema.places("in_place")), steps(schema.steps(schema::LayoutFor::storage))
{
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
    Layout const own = stored_layout(schema, "state");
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

#include "schema/misfits.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace janus::schema {

namespace {

using detail::LayoutDifference;
using detail::LayoutUse;

bool has_case_named(Layout const& layout, std::string const& name)
{
    return std::ranges::any_of(layout.nodes, [&](Layout::Node const& node) {
        return is_enum_or_flags(node.form) &&
               std::ranges::count(node.members, name, &Member::name) != 0;
    });
}

// The bytes of a key hold only the positions of its parts, so a parameter may get a new name.
bool has_moved_parameter(Schema const& before, Schema const& now)
{
    std::vector<std::string> const was = before.names("key_names");
    std::vector<std::string> const is = now.names("key_names");
    return std::ranges::any_of(is, [&](std::string const& name) {
        auto const former = std::ranges::find(was, name);
        return former != was.end() && former - was.begin() != &name - is.data();
    });
}

std::uint32_t outermost_tag(LayoutDifference const& one)
{
    return static_cast<std::uint32_t>(std::stoul(one.path));
}

// Compares each table of `before` with the field that it is now. A comparison of the whole states
// would report a change only where its type first appears.
std::vector<LayoutDifference> compare_tables(Type before, Type now, std::string const& grain)
{
    std::vector<LayoutDifference> all;
    for (Member const& field : now.members()) {
        if (Type const table = before.member(field.tag); table.form() == Form::table) {
            for (LayoutDifference& one : compare_layouts(
                     table, now.type_of(field), LayoutUse::state, grain + '.' + field.name)) {
                one.path = fmt::format("{}/{}", field.tag, one.path);
                all.push_back(std::move(one));
            }
        }
    }
    return all;
}

} // namespace

std::vector<Misfit> find_key_misfits(Schema const& before, Schema const& now)
{
    std::vector<Misfit> found;
    Layout const key = now.key();
    for (LayoutDifference const& one :
         compare_layouts(before.key(), key, LayoutUse::key, now.name() + ".key")) {
        if (one.kind == LayoutDifference::Kind::removed && is_enum_or_flags(one.reader)) {
            bool const is_declared = has_case_named(key, one.member.name);
            if (is_declared || !one.counterpart.empty()) {
                std::string const effect =
                    one.counterpart.empty() ? "would be unreadable"
                                            : fmt::format("would be read as `{}`", one.counterpart);
                std::string const cure =
                    is_declared
                        ? fmt::format("write `{} = {}`", one.member.name, one.member.number)
                        : fmt::format("if it was renamed, write @was(\"{}\"), and else give "
                                      "`{}` another number",
                                      one.member.stored_name, one.counterpart);
                found.push_back(
                    {one.place, fmt::format("{}; it is stored by number: {}", effect, cure)});
            }
        } else if (one.effect != detail::ReadEffect::none) {
            found.push_back(
                {now.name(),
                 fmt::format("its key has changed, from {} to {}: existing grains would "
                             "not be found; keep the old grain and add a new one",
                             Type(before.key()).name(), Type(key).name())});
        }
    }
    if (found.empty() && has_moved_parameter(before, now)) {
        found.push_back({now.name(), "the parameters of its key have changed places, so grains "
                                     "would get each other's states; restore their order"});
    }
    return found;
}

std::vector<Misfit> find_renames(Schema const& before, Schema const& now)
{
    std::vector<Misfit> found;
    if (before.revision() > now.revision()) {
        return found; // loading refuses each migrated row that lacks a field
    }
    detail::StateTypes const types(now);
    auto const revision = static_cast<std::uint32_t>(before.revision());
    Layout const stored = before.state();
    Layout const own = now.state();
    auto const is_of_table = [&](LayoutDifference const& one) {
        return Type(stored).member(outermost_tag(one)).form() == Form::table;
    };
    auto changes = compare_layouts(stored, own, LayoutUse::state, now.name());
    std::erase_if(changes, [&](LayoutDifference const& one) {
        return is_of_table(one) && Type(own).has_member(outermost_tag(one));
    });
    std::ranges::move(compare_tables(stored, own, now.name()), std::back_inserter(changes));
    auto const is_checked = [&](LayoutDifference const& one) {
        return !types.is_frame(outermost_tag(one));
    };
    // A field may also have moved into or out of a struct.
    auto const added = std::ranges::find_if(changes, [&](LayoutDifference const& one) {
        return one.kind == LayoutDifference::Kind::added && one.is_of_field() && is_checked(one);
    });
    for (LayoutDifference const& one : changes) {
        std::string const& name = one.member.stored_name;
        bool const may_have_moved =
            one.counterpart.empty() && added != changes.end() && one.is_of_field();
        std::string const& other = may_have_moved ? added->member.name : one.counterpart;
        if (one.kind != LayoutDifference::Kind::removed || other.empty() || now.ignores(name) ||
            before.ignores(other) || !is_checked(one) ||
            !(is_of_table(one) || is_left_alone(types, revision, outermost_tag(one)))) {
            continue;
        }
        std::string const cure =
            may_have_moved
                ? fmt::format("is gone, and {} is new. If it has moved, {}", added->place,
                              is_of_table(one) ? "move it back, because `migrate` never visits the "
                                                 "entries of a table"
                                               : "write a `migrate` step")
            : other == one.member.name
                ? fmt::format("is stored as `{0}`. To keep its data, write @was(\"{0}\") before it",
                              name)
                : fmt::format("is gone, and `{}` is new. If it was renamed, write @was(\"{}\") "
                              "before the new name",
                              other, name);
        found.push_back(
            {one.place,
             fmt::format(
                 "{}. To give up the stored values, write @ignores(\"{}\") before the grain", cure,
                 name)});
    }
    return found;
}

std::vector<Misfit> find_table_misfits(Schema const& before, Schema const& now)
{
    std::vector<Misfit> found;
    if (before.revision() > now.revision()) {
        return found; // loading refuses each migrated row
    }
    for (LayoutDifference const& one : compare_tables(before.state(), now.state(), now.name())) {
        if (one.effect >= detail::ReadEffect::refuses_all) {
            found.push_back({one.place, fmt::format("was {}, is {}{}", one.written_name,
                                                    one.reader_name, needs_new_table)});
        }
    }
    return found;
}

std::vector<std::pair<Schema, Schema>> bind_shared_arguments(Schema const& before,
                                                             Schema const& now)
{
    std::vector<std::pair<Schema, Schema>> pairs;
    json::object const present = now.type_arguments();
    for (auto const& parameter : before.type_arguments()) {
        for (auto const& argument : parameter.value().as_object()) {
            if (present.contains(parameter.key()) &&
                present.at(parameter.key()).as_object().contains(argument.key())) {
                auto& [older, newer] = pairs.emplace_back(before, now);
                older.bind(parameter.key(), argument.key());
                newer.bind(parameter.key(), argument.key());
            }
        }
    }
    return pairs;
}

} // namespace janus::schema

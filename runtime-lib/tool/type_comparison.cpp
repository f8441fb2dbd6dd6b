#include "type_comparison.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace janus::tool {

bool is_wider(Type const& before, Type const& now)
{
    bool const keeps_sign = before.form()[0] == 'u' || now.form()[0] == 'i';
    return (before.bits() != 0 && now.bits() > before.bits() && keeps_sign) ||
           (before.form() == "f32" && now.form() == "f64");
}

void TypeComparison::compare(std::string const& place, Type const& before, Type const& now)
{
    std::string const form = now.form();
    std::string const change = fmt::format("was {}, is {}", before.name(), now.name());
    if ((before.has_named_cases() && now.has_named_cases()) ||
        (before.form() == form && (form != "array" || before.length() == now.length()))) {
        compare_parts(place, before, now);
    } else if (form == "option") {
        found.push_back({false, place, fmt::format("may be null now{}", no_rollback)});
        compare(place, before, now.element());
    } else if (form == "list" && before.is_sequence()) {
        found.push_back({false, place, fmt::format("{}, which holds more{}", change, no_rollback)});
        compare_parts(place, before, now);
    } else if (is_wider(before, now)) {
        changes_bytes = changes_bytes || before.kind() != now.kind();
        found.push_back({false, place, fmt::format("{}, which holds more{}", change, no_rollback)});
    } else {
        found.push_back({true, place, fmt::format("{}{}", change, needs_migration)});
        unreadable.push_back(found.back());
    }
}

void TypeComparison::compare_parts(std::string const& place, Type const& before, Type const& now)
{
    if (!is_inside_key_ && before.form() == now.form() &&
        (now.form() == "set" || now.form() == "map")) {
        compare_element_keys(place, before, now);
    }
    if (now.form() == "option" || now.is_sequence()) {
        return compare(place + (now.is_sequence() ? "[]" : ""), before.element(), now.element());
    }
    // A named type is compared only where it first appears, because it may be recursive.
    bool const is_declared = now.form() != "tuple" && now.name() != now.form();
    if (!is_declared || seen_.insert({before.name(), now.name()}).second) {
        if (before.is_numbered()) {
            compare_numbers(place, before, now);
        } else {
            compare_members(place, before, now);
        }
    }
}

// This takes a comparison of its own, because the type of the keys may have appeared before.
void TypeComparison::compare_element_keys(std::string const& place, Type const& before,
                                          Type const& now)
{
    auto const key_type = [](Type const& all) {
        return all.form() == "set" ? all.element() : Type(all.element().members().at(0).type);
    };
    TypeComparison keys;
    keys.is_inside_key_ = true;
    keys.compare(place, key_type(before), key_type(now));
    if (!keys.new_fields.empty()) {
        extended_keys.push_back(place);
    }
}

void TypeComparison::compare_numbers(std::string const& outer, Type const& before, Type const& now)
{
    for (Member const& old : before.members()) {
        Member const* const same = member_numbered(now, old.number);
        bool const is_another = same && same->name != old.name &&
                                (member_named(now, old.name) || member_named(before, same->name));
        if (!same || is_another) {
            renumbers_cases = true;
            std::string const effect =
                same ? fmt::format("would be read as `{}`", same->name) : "would be unreadable";
            found.push_back({true, outer + '.' + old.name,
                             fmt::format("{}; it is stored by number: write `{} = {}`", effect,
                                         old.name, old.number)});
            unreadable.push_back(found.back());
        }
    }
    for (Member const& one : now.members()) {
        if (!member_numbered(before, one.number) && !member_named(before, one.name)) {
            new_numbers.push_back(outer + '.' + one.name);
        }
    }
}

void TypeComparison::compare_members(std::string const& outer, Type const& before, Type const& now)
{
    bool const are_fields = now.form() == "struct" || now.form() == "tuple";
    changes_bytes =
        changes_bytes || (are_fields && !std::ranges::equal(before.members(), now.members(), {},
                                                            &Member::tag, &Member::tag));
    for (Member const& old : before.members()) {
        std::string const place = outer + '.' + old.name;
        std::string const outer_path = std::exchange(path_, fmt::format("{}{}/", path_, old.tag));
        Member const* const same = member_with(now, old.tag);
        if (!same) {
            found.push_back({true, place,
                             fmt::format("{}; if it was renamed, write @was(\"{}\")",
                                         are_fields ? "is no longer read" : "would be unreadable",
                                         old.stored_name)});
            if (are_fields) {
                unread.push_back({path_, place});
            } else {
                unreadable.push_back(found.back());
            }
        } else {
            if (same->name != old.name) {
                found.push_back({false, place, fmt::format("was renamed to `{}`", same->name)});
            }
            compare(outer + '.' + same->name, old.type, same->type);
        }
        path_ = outer_path;
    }
    for (Member const& one : now.members()) {
        if (are_fields && !member_with(before, one.tag)) {
            new_fields.push_back(outer + '.' + one.name);
        }
        if (!member_with(before, one.tag) && !member_named(before, one.name)) {
            found.push_back(
                {false, outer + '.' + one.name,
                 "is new" + std::string(are_fields ? ", and starts with its default value"
                                                   : no_rollback)});
        }
    }
}

} // namespace janus::tool

// Reports whether two versions of a program understand each other's messages and replies. During an
// upgrade every type may travel in both directions, because old and new nodes call and host grains.
//
// A change is an error if it makes the nodes refuse or misread what the old version sends today, or
// what the new version cannot avoid sending. It is a note if it affects only new values.

#include "schema_diff.hpp"

#include <algorithm>
#include <optional>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace janus::tool {

namespace {

constexpr std::string_view add_a_case =
    "keep it as it was, and add a new case to the message instead";

Difference error(std::string place, std::string text)
{
    return {.loses_data = true, .place = std::move(place), .text = std::move(text)};
}

Difference note(std::string place, std::string text)
{
    return {.loses_data = false, .place = std::move(place), .text = std::move(text)};
}

bool is_local_error(Type error)
{
    return error.form() == Form::opaque && error.name() == "local";
}

// Returns the error type that may have taken over from `old`. That is one that has gained a case
// which `old` has lost, or else, if `old` is gone, any new one.
Member const* find_successor(Member const& old, Type before, Type now)
{
    auto const has_case = [](Type error, std::string const& name) {
        return error.has_cases() && error.find_named(name) != nullptr;
    };
    Type const cases = before.type_of(old);
    for (Member const& other : now.members()) {
        if (cases.has_cases() && std::ranges::any_of(cases.members(), [&](Member const& one) {
                return !now.member(old.tag).has_member(one.tag) &&
                       has_case(now.type_of(other), one.name) &&
                       !has_case(before.member(other.tag), one.name);
            })) {
            return &other;
        }
    }
    auto const added = std::ranges::find_if(
        now.members(), [&](Member const& one) { return before.find(one.tag) == nullptr; });
    return now.has_member(old.tag) || added == now.members().end() ? nullptr : &*added;
}

Difference describe_type(LayoutDifference const& change)
{
    if (change.effect != ReadEffect::none || change.reverse > ReadEffect::refuses_some) {
        return error(change.place, fmt::format("{}, so the versions cannot exchange it; {}",
                                               summary_of(change), add_a_case));
    }
    return note(change.place,
                fmt::format("{}; old nodes cannot read a message or reply {}", summary_of(change),
                            change.reader == LayoutForm::option ? "in which it is null"
                            : change.reader == LayoutForm::list
                                ? "with another length"
                                : "with a number that does not fit"));
}

Difference describe_renamed_protocol(std::string const& old, std::string const& now)
{
    std::string const base = old.substr(0, old.find('['));
    std::string const hint =
        now.starts_with(base + '[')
            ? "the names of its type arguments are part of its name, so keep them as they were"
            : fmt::format("if it or its file was renamed, write @was(\"{}\") before the message",
                          base);
    return error(
        old, fmt::format("is called `{}` now, so the versions cannot exchange it; {}", now, hint));
}

// Describes a protocol that only one version has, either in a grain or in a reference.
Difference describe_protocol(LayoutDifference const& change, bool is_of_grain)
{
    if (!change.counterpart.empty()) {
        return describe_renamed_protocol(change.member.name, change.counterpart);
    }
    if (!is_of_grain) {
        return error(
            change.place,
            fmt::format("refers to actors with other protocols than before; {}", add_a_case));
    }
    bool const is_new = change.kind == LayoutDifference::Kind::added;
    return note(change.place, fmt::format("{} implements `{}`; {} nodes will not handle it",
                                          is_new ? "now" : "no longer", change.member.name,
                                          is_new ? "old" : "new"));
}

// Describes a field or a case that only one version has.
Difference describe_member(LayoutDifference const& change)
{
    std::string const& place = change.place;
    bool const is_new = change.kind == LayoutDifference::Kind::added;
    if (!is_new && !change.counterpart.empty()) {
        return error(place,
                     fmt::format("is gone, and `{}` is new; if it was renamed, write @was(\"{}\"), "
                                 "or else make the two changes in separate deployments",
                                 change.counterpart, change.member.stored_name));
    }
    if (!change.is_of_field()) {
        return note(place, is_new ? "is a new case; old nodes will not handle it"
                                  : "is gone; new nodes will not handle it");
    }
    if (change.member_form == LayoutForm::reply) {
        return error(place,
                     fmt::format("is a `Reply` that only the {} version has, so its callers would "
                                 "get no reply from the other; {}",
                                 is_new ? "new" : "old",
                                 is_new ? "add a new case to the message instead" : add_a_case));
    }
    if (change.effect > ReadEffect::skips) {
        return error(place,
                     "is new and has no default, so new nodes would refuse what old nodes send; "
                     "give it a default");
    }
    if (change.reverse > ReadEffect::skips) {
        return error(place,
                     "is gone, but old nodes refuse a message without it; give it a default in "
                     "this deployment, and remove it in the next");
    }
    return note(place, is_new ? "is new; old nodes ignore it, and their messages get its default"
                              : "is gone; old nodes will use its default");
}

// Returns whether `stored_types` in the grain's schema lists the type, or the given field of that
// type. The list writes names with dots, and without type arguments.
bool lists_stored_type(json::value const& grain, std::string_view name, std::string_view field = {})
{
    std::string entry(name.substr(0, name.find_first_of("['")));
    std::ranges::replace(entry, '/', '.');
    entry += field.empty() ? "" : fmt::format(".{}", field);
    json::value const* const listed = grain.as_object().if_contains("stored_types");
    return listed != nullptr && std::ranges::count(listed->as_array(), json::value(entry)) != 0;
}

bool can_hold(Type type, std::string const& name, std::set<Layout::Id>& seen)
{
    if (type.form() == Form::actor || !seen.insert(type.id).second) {
        return false;
    }
    return type.name() == name || std::ranges::any_of(type.members(), [&](Member const& one) {
               return can_hold(type.type_of(one), name, seen);
           });
}

// Lists the cases of a grain's protocols whose message or reply can hold the named type.
std::string calls_with(Type messages, std::string const& name)
{
    std::vector<std::string> calls;
    for (Member const& protocol : messages.members()) {
        for (Member const& call : messages.type_of(protocol).members()) {
            if (std::set<Layout::Id> seen; can_hold(messages.type_of(call), name, seen)) {
                calls.push_back(protocol.name + '.' + call.name);
            }
        }
    }
    return calls.empty() ? "calls with it" : fmt::to_string(fmt::join(calls, ", "));
}

// Says which values the version that lacks a field refuses; see RequiredFields.
enum class RefusedValues { none, other_than_default, all };

RefusedValues values_refused_for(LayoutDifference const& change, ProgramSchemas const& program)
{
    bool const is_new = change.kind == LayoutDifference::Kind::added;
    bool is_stored = false;
    bool varies = false;
    for (json::value const& grain : is_new ? program.newer : program.older) {
        if (!lists_stored_type(grain, change.owner)) {
            continue;
        }
        if (!is_new && std::ranges::any_of(program.newer, [&](json::value const& later) {
                return later.at("name") == grain.at("name") &&
                       later.at("revision").as_int64() > grain.at("revision").as_int64();
            })) {
            return RefusedValues::none;
        }
        is_stored = true;
        varies = varies || lists_stored_type(grain, change.owner, change.member.name);
    }
    if (!is_stored || !change.is_of_field()) {
        return RefusedValues::none;
    }
    return varies ? RefusedValues::all : RefusedValues::other_than_default;
}

// Describes a field with a default if the version that lacks it cannot skip it.
std::optional<Difference> describe_required(LayoutDifference const& change, Type before, Type now,
                                            ProgramSchemas const& program)
{
    RefusedValues const refused = values_refused_for(change, program);
    if (refused == RefusedValues::none) {
        return std::nullopt;
    }
    bool const is_new = change.kind == LayoutDifference::Kind::added;
    bool const varies = refused == RefusedValues::all;
    std::string const text = fmt::format(
        "is {}, and `{}` is stored, so {} nodes refuse {}. {} can then fail, or wait as a post or "
        "a step; to avoid that, {}{}. A `send` with such a value is dropped, and a call whose "
        "reply is refused has still run",
        is_new ? "new" : "gone", change.owner, is_new ? "old" : "new",
        varies ? "every value, because its default varies"
               : "a value in which it is not the default",
        calls_with(is_new ? now : before, change.owner),
        is_new ? "add the field in one release and set it in the next"
               : "raise the @revision of a grain that stores it, and drop it in a `migrate`",
        is_new && varies ? ", with a constant default" : "");
    Difference difference = note(change.place, text);
    difference.refusal = Difference::Refusal::possible;
    difference.required_field = is_new ? change.owner + '.' + change.member.name : "";
    return difference;
}

} // namespace

void compare_messages(std::string const& place, Type before, Type now, std::vector<Difference>& all,
                      ProgramSchemas const& program)
{
    using enum LayoutDifference::Kind;
    for (LayoutDifference const& one : compare_types(place, before, now, LayoutUse::message)) {
        if (one.kind == retyped) {
            all.push_back(describe_type(one));
        } else if (one.kind == key_extended) {
            all.push_back(note(one.place, "old nodes merge keys that differ only in new fields"));
        } else if (one.kind != renamed && one.reader != LayoutForm::actor) {
            Difference const plain = describe_member(one);
            all.push_back(plain.loses_data
                              ? plain
                              : describe_required(one, before, now, program).value_or(plain));
        } else if (one.kind == removed || (one.kind == added && one.counterpart.empty())) {
            all.push_back(describe_protocol(one, one.path.empty()));
        }
    }
}

// A type or a case that is only removed is harmless, because no pattern can name it any more.
void compare_errors(Type before, Type now, std::vector<Difference>& all)
{
    auto const add_error = [&](std::string const& place, std::string text) {
        all.push_back(error(place, std::move(text)));
    };
    auto const known = std::ssize(all);
    for (Member const& old : before.members()) {
        Member const* const same = now.find(old.tag);
        if (is_local_error(before.type_of(old))) {
            continue;
        }
        if (same != nullptr && is_local_error(now.type_of(*same))) {
            add_error(old.name,
                      "can no longer be stored or sent, so an `Error` that holds it would match "
                      "no pattern; move the case with a function to a type of its own");
        } else if (Member const* const successor = find_successor(old, before, now);
                   successor && same == nullptr && before.find(successor->tag) == nullptr) {
            add_error(
                old.name,
                fmt::format("is gone, and `{}` is new, so an `Error` that holds it would match no "
                            "pattern; {}, or else make the two changes in separate deployments",
                            successor->name,
                            old.name.ends_with(']')
                                ? "keep the names of its type arguments"
                                : fmt::format("if it was renamed or moved, write @name(\"{}\")",
                                              old.name)));
        } else if (successor != nullptr) {
            add_error(old.name,
                      fmt::format("has lost a case to `{}`, which an `Error` that holds it "
                                  "would not match; keep the case, and match both",
                                  successor->name));
        } else if (same != nullptr) {
            compare_messages(old.name, before.type_of(old), now.type_of(*same), all);
        }
    }
    all.erase(std::remove_if(all.begin() + known, all.end(),
                             [](Difference const& one) { return !one.loses_data; }),
              all.end());
}

} // namespace janus::tool

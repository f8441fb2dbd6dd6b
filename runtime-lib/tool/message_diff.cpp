#include "message_diff.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "type_comparison.hpp"

namespace janus::tool {

namespace {

constexpr std::string_view add_a_case =
    "keep it as it was, and add a new case to the message instead";

bool share_a_name(Protocol const& one, Protocol const& other)
{
    return std::ranges::find_first_of(one.names, other.names) != one.names.end();
}

bool have_same_form(Type const& before, Type const& now)
{
    return (before.has_named_cases() && now.has_named_cases()) ||
           (before.form() == now.form() &&
            (now.form() != "array" || before.length() == now.length()));
}

// Returns the members of `type` that `other` does not have under the same tag.
std::vector<Member const*> members_only_in(Type const& type, Type const& other)
{
    std::vector<Member const*> found;
    for (Member const& member : type.members()) {
        if (member_with(other, member.tag) == nullptr) {
            found.push_back(&member);
        }
    }
    return found;
}

bool is_local_error(Member const& error)
{
    return error.type.form() == "local";
}

// Returns the error type that may have taken over from `old`. That is one that has gained a case
// which `old` has lost, or else, if `old` is gone, any new one.
Member const* find_successor(Member const& old, Type const& before, Type const& now)
{
    auto const has_case = [](Member const* error, std::string const& name) {
        return error != nullptr && error->type.has_named_cases() &&
               member_named(error->type, name) != nullptr;
    };
    Member const* const same = member_with(now, old.tag);
    for (Member const& other : now.members()) {
        if (old.type.has_named_cases() &&
            std::ranges::any_of(old.type.members(), [&](Member const& one) {
                return (same == nullptr || member_with(same->type, one.tag) == nullptr) &&
                       has_case(&other, one.name) &&
                       !has_case(member_with(before, other.tag), one.name);
            })) {
            return &other;
        }
    }
    std::vector<Member const*> const added = members_only_in(now, before);
    return same != nullptr || added.empty() ? nullptr : added.front();
}

std::string type_change(Type const& before, Type const& now)
{
    return fmt::format("was {}, is {}", before.name(), now.name());
}

} // namespace

void MessageComparison::error(std::string place, std::string text)
{
    found_.push_back({true, std::move(place), std::move(text)});
}

void MessageComparison::note(std::string place, std::string text)
{
    found_.push_back({false, std::move(place), std::move(text)});
}

void MessageComparison::compare_grain(std::string const& grain, Type const& before, Type const& now)
{
    Unmatched const protocols = compare_protocols(before, now);
    if (report_renamed(protocols)) {
        return;
    }
    for (std::string const& name : protocols.removed) {
        note(grain, fmt::format("no longer implements `{}`; new nodes will not handle it", name));
    }
    for (std::string const& name : protocols.added) {
        note(grain, fmt::format("now implements `{}`; old nodes will not handle it", name));
    }
}

// A type or a case that is only removed is harmless, because no pattern can name it any more.
void MessageComparison::compare_errors(Type const& before, Type const& now)
{
    auto const known = std::ssize(found_);
    for (Member const& old : before.members()) {
        Member const* const same = member_with(now, old.tag);
        if (is_local_error(old)) {
            continue;
        }
        if (same != nullptr && is_local_error(*same)) {
            error(old.name,
                  "can no longer be stored or sent, so an `Error` that holds it would match "
                  "no pattern; move the case with a function to a type of its own");
        } else if (Member const* const successor = find_successor(old, before, now);
                   successor && same == nullptr && member_with(before, successor->tag) == nullptr) {
            error(
                old.name,
                fmt::format("is gone, and `{}` is new, so an `Error` that holds it would match no "
                            "pattern; {}, or else make the two changes in separate deployments",
                            successor->name,
                            old.name.ends_with(']')
                                ? "keep the names of its type arguments"
                                : fmt::format("if it was renamed or moved, write @name(\"{}\")",
                                              old.name)));
        } else if (successor != nullptr) {
            error(old.name, fmt::format("has lost a case to `{}`, which an `Error` that holds it "
                                        "would not match; keep the case, and match both",
                                        successor->name));
        } else if (same != nullptr) {
            compare(old.name, old.type, same->type);
        }
    }
    found_.erase(std::remove_if(found_.begin() + known, found_.end(),
                                [](Difference const& one) { return !one.loses_data; }),
                 found_.end());
}

MessageComparison::Unmatched MessageComparison::compare_protocols(Type const& before,
                                                                  Type const& now)
{
    Unmatched unmatched;
    std::vector<Protocol> newer = now.protocols();
    for (Protocol const& old : before.protocols()) {
        auto const same = std::ranges::find_if(
            newer, [&](Protocol const& one) { return share_a_name(old, one); });
        if (same == newer.end()) {
            unmatched.removed.push_back(old.names.front());
            continue;
        }
        compare(same->names.front(), old.type, same->type);
        newer.erase(same);
    }
    for (Protocol const& one : newer) {
        unmatched.added.push_back(one.names.front());
    }
    return unmatched;
}

// Reports an error and returns true if one protocol has gone while another has appeared.
bool MessageComparison::report_renamed(Unmatched const& protocols)
{
    if (protocols.removed.empty() || protocols.added.empty()) {
        return false;
    }
    for (std::size_t i = 0; i < protocols.removed.size(); ++i) {
        std::string const& old = protocols.removed[i];
        std::string const& now = protocols.added[std::min(i, protocols.added.size() - 1)];
        std::string const base = old.substr(0, old.find('['));
        std::string const hint =
            now.starts_with(base + '[')
                ? "the names of its type arguments are part of its name, so keep them as they were"
                : fmt::format(
                      "if it or its file was renamed, write @was(\"{}\") before the message", base);
        if (seen_.insert({"protocol " + old, now}).second) {
            error(old, fmt::format("is called `{}` now, so the versions cannot exchange it; {}",
                                   now, hint));
        }
    }
    return true;
}

void MessageComparison::compare(std::string const& place, Type const& before, Type const& now)
{
    if (have_same_form(before, now)) {
        compare_parts(place, before, now);
    } else if (now.form() == "option" && now.element().form() != "option") {
        note(place,
             "may be null now; old nodes cannot read a message or reply in which it is null");
        compare(place, before, now.element());
    } else if (now.bits() != 0 && is_wider(before, now)) {
        note(place, fmt::format("{}; old nodes cannot read a message or reply with a number that "
                                "does not fit",
                                type_change(before, now)));
    } else {
        error(place, fmt::format("{}, so the versions cannot exchange it; {}",
                                 type_change(before, now), add_a_case));
    }
}

void MessageComparison::compare_parts(std::string const& place, Type const& before, Type const& now)
{
    std::string const form = now.form();
    if (form == "actor") {
        return compare_reference(place, before, now);
    }
    // A caller learns too late that it cannot read a reply, because the handler has already run.
    // An option inside an option is encoded differently from a single one.
    if ((form == "reply" && !have_same_form(before.element(), now.element())) ||
        (form == "option" && before.element().form() != "option" &&
         now.element().form() == "option")) {
        return error(place, fmt::format("{}, so the versions cannot exchange it; {}",
                                        type_change(before, now), add_a_case));
    }
    if (form == "reply" || form == "option" || now.is_sequence()) {
        return compare(place + (now.is_sequence() ? "[]" : ""), before.element(), now.element());
    }
    // A named type is compared only where it first appears, because it may be recursive.
    bool const is_declared = form != "tuple" && now.name() != form;
    if (!is_declared || seen_.insert({before.name(), now.name()}).second) {
        compare_members(place, before, now);
    }
}

void MessageComparison::compare_reference(std::string const& place, Type const& before,
                                          Type const& now)
{
    Unmatched const protocols = compare_protocols(before, now);
    if (!report_renamed(protocols) && (!protocols.removed.empty() || !protocols.added.empty())) {
        error(place,
              fmt::format("refers to actors with other protocols than before; {}", add_a_case));
    }
}

void MessageComparison::compare_members(std::string const& outer, Type const& before,
                                        Type const& now)
{
    bool const are_fields = now.form() == "struct" || now.form() == "tuple";
    std::vector<Member const*> const added = members_only_in(now, before);
    for (Member const& old : before.members()) {
        std::string const place = outer + '.' + old.name;
        if (Member const* const same = member_with(now, old.tag)) {
            compare(outer + '.' + same->name, old.type, same->type);
        } else if (!added.empty()) {
            error(place,
                  fmt::format("is gone, and `{}` is new; if it was renamed, write @was(\"{}\"), "
                              "or else make the two changes in separate deployments",
                              added.front()->name, old.stored_name));
        } else if (are_fields) {
            report_field(place, old, false);
        } else {
            note(place, "is gone; new nodes will not handle it");
        }
    }
    for (Member const* const one : added) {
        if (are_fields) {
            report_field(outer + '.' + one->name, *one, true);
        } else {
            note(outer + '.' + one->name, "is a new case; old nodes will not handle it");
        }
    }
}

// Reports a field that only one of the two versions has.
void MessageComparison::report_field(std::string const& place, Member const& field, bool is_new)
{
    if (field.type.form() == "reply") {
        error(place, fmt::format("is a `Reply` that only the {} version has, so its callers would "
                                 "get no reply from the other; {}",
                                 is_new ? "new" : "old",
                                 is_new ? "add a new case to the message instead" : add_a_case));
    } else if (field.has_default) {
        note(place, is_new ? "is new; old nodes ignore it, and their messages get its default"
                           : "is gone; old nodes will use its default");
    } else if (is_new) {
        error(place, "is new and has no default, so new nodes would refuse what old nodes send; "
                     "give it a default");
    } else {
        error(place, "is gone, but old nodes refuse a message without it; give it a default in "
                     "this deployment, and remove it in the next");
    }
}

} // namespace janus::tool

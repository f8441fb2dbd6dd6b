#include "ledger.hpp"

#include <fmt/format.h>

namespace caller_workload {

namespace {

using janus::JsonValue;

// A request may write an integer as a string, and a number may have several forms.
bool is_same_value(JsonValue const& sent, JsonValue const& shown)
{
    auto const digits = [](JsonValue const& value) {
        return value.as_string().unwrap_or(value.to_text());
    };
    return sent == shown || digits(sent) == digits(shown) ||
           (sent.as_number() && sent.as_number() == shown.as_number());
}

bool is_shown_as_sent(Entry const& entry, JsonValue const& shown)
{
    JsonValue const text = *shown.get("text");
    return (text.is_null() ? std::ssize(entry.text) > max_listed_text
                           : text.as_string()->view() == entry.text) &&
           (entry.field.empty() ||
            is_same_value(*JsonValue::parse(entry.literal),
                          shown.get("values")->get(entry.field).unwrap_or(JsonValue())));
}

} // namespace

std::string Violation::to_text() const
{
    constexpr std::array names{
        "a denied request changes nothing", "whatever is accepted can be shown",
        "the next request and the other caller still work", "a limit is where the manual says"};
    constexpr std::size_t max_length = 400;
    return fmt::format("violates \"{}\": {}", names.at(static_cast<std::size_t>(property)),
                       detail.substr(0, max_length));
}

void expect(bool holds, Property property, std::string const& detail)
{
    if (!holds) {
        throw Violation{property, detail};
    }
}

std::string Entry::arguments() const
{
    // The texts of the workload need no escapes.
    return fmt::format(R"({{"id":{}{}{},"text":"{}"}})", id, others,
                       field.empty() ? "" : fmt::format(R"(,"values":{{"{}":{}}})", field, literal),
                       text);
}

Entry& Ledger::add(Entry entry)
{
    entry.id = std::ssize(entries_) + 1;
    return entries_.emplace_back(std::move(entry));
}

std::optional<Violation> Ledger::compare(BoardName const& board, JsonValue const& value,
                                         Duration since) const
{
    auto const violation = [&](Property property, std::int64_t id, std::string_view problem) {
        return Violation{property, fmt::format("entry {} of {} {}", id, board.key, problem)};
    };
    if (value.kind() != "array") {
        return Violation{Property::shown, "the value is " + value.to_text().to_std()};
    }
    std::set<std::int64_t> seen;
    for (std::int64_t i = 0; i < value.len(); ++i) {
        JsonValue const shown = *value.at(i);
        std::int64_t const id = shown.get("id").unwrap_or(JsonValue()).as_int().unwrap_or(0);
        if (id < 1 || id > std::ssize(entries_)) {
            return violation(Property::shown, id, "was never sent");
        }
        Entry const& entry = entries_[static_cast<std::size_t>(id - 1)];
        if (entry.outcome == Entry::Outcome::refused || entry.board != board) {
            return violation(Property::no_effect, id, "is there although it was refused");
        }
        if (!seen.insert(id).second) {
            return violation(Property::shown, id, "is there twice");
        }
        if (!is_shown_as_sent(entry, shown)) {
            return violation(
                Property::shown, id,
                fmt::format("has changed from {} to {}", entry.literal, shown.to_text().view()));
        }
    }
    for (Entry const& entry : entries_) {
        if (entry.outcome == Entry::Outcome::accepted && entry.accepted_at <= since &&
            entry.board == board && !seen.contains(entry.id)) {
            return violation(Property::shown, entry.id, "was acknowledged, but is missing");
        }
    }
    return std::nullopt;
}

// Describes all that outlasts a request. Only in virtual time can the workload be sure that the
// writes of earlier turns are over, so a real run does not count the writes. A node must claim a
// row in order to activate a grain that it cannot authorise otherwise.
std::string Ledger::traces_of(BoardName const& board)
{
    janus::StoreRow const row = site_.read_row(board);
    bool const is_claimed = row.owner != 0 && !plan_.authorizes_after_activation;
    return fmt::format("{}, {} writes and {} announcements",
                       row.etag != 0 || is_claimed ? "a row" : "no row",
                       plan_.is_simulated() ? std::to_string(row.etag) : "uncounted",
                       site_.count("announced " + board.key));
}

void Ledger::protect(BoardName const& board)
{
    protected_.emplace(board, traces_of(board));
}

void Ledger::check_protected_boards()
{
    if (!protected_.empty() && plan_.is_simulated()) {
        site_.pass(janus::seconds(2)); // longer than the interval of `@persist`
    }
    for (auto const& [board, before] : std::exchange(protected_, {})) {
        std::string const after = traces_of(board);
        expect(after == before, Property::no_effect,
               fmt::format("{} had {}, and now has {}", board.key, before, after));
    }
}

} // namespace caller_workload

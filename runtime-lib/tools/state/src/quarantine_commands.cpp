// Implements `janusc state quarantine`. It works while programs run, because they poll the ledger.

#include "commands.hpp"

#include <algorithm>
#include <future>
#include <iostream>

#include <fmt/format.h>

#include "quarantine/attempt_ledger.hpp"

namespace janus::tool {

namespace {

using detail::LedgerEntry;
using detail::WorkKind;

// Nodes that recover a backlog write the ledger all the time.
constexpr int max_ledger_conflicts = 1'000;

void list_quarantined(Command const& command)
{
    for (LedgerEntry const& entry : detail::ledger_in(command.store.read(detail::ledger_key()))) {
        if (entry.state == LedgerEntry::quarantined) {
            std::string const work = entry.text.to_std();
            std::cout << (command.as_json
                              ? text_of({{"id", entry.id()}, {"work", work}, {"at_ms", entry.at}})
                              : fmt::format("{}: {}. {}", entry.id(), detail::escape_controls(work),
                                            entry.advice()))
                      << '\n';
        }
    }
}

// Releases or drops the work with this id. A dropped reminder stays in the ledger with that state.
void end_quarantine(detail::AttemptLedger& ledger, std::string const& id, bool drops, Timestamp now)
{
    auto const entry = std::ranges::find_if(ledger, [&](LedgerEntry const& one) {
        return one.state == LedgerEntry::quarantined && one.id() == id;
    });
    if (entry == ledger.end()) {
        throw Problem(fmt::format("nothing is quarantined as '{}'; `ls` shows the ids", id));
    }
    auto const kind = static_cast<WorkKind>(entry->kind);
    if (kind != WorkKind::reminder && drops != is_returned_work(kind)) {
        throw Problem(fmt::format("{} cannot be {}. {}", entry->text.view(),
                                  drops ? "dropped" : "released", entry->advice()));
    }
    if (kind == WorkKind::reminder && drops) {
        entry->state = LedgerEntry::dropped;
        entry->at = now.millis();
    } else {
        ledger.erase(entry);
    }
}

} // namespace

int manage_quarantine(Command const& command)
{
    std::string const& action = command.words[0];
    if (action == "ls" && command.words.size() == 1) {
        list_quarantined(command);
        return 0;
    }
    if ((action != "release" && action != "drop") || command.words.size() != 2) {
        throw Problem("usage: janusc state quarantine ls, or quarantine release|drop ID");
    }
    for (int conflicts = 0; conflicts < max_ledger_conflicts; ++conflicts) {
        StoreRow const row = command.store.read(detail::ledger_key());
        detail::AttemptLedger ledger = detail::ledger_in(row);
        Timestamp const now = command.store.clock().wall_time();
        end_quarantine(ledger, command.words[1], action == "drop", now);
        auto const written = std::make_shared<std::promise<CommitResult>>();
        detail::replace_ledger(command.store.engine(), row, ledger, now.millis(),
                               [written](CommitResult const& done) { written->set_value(done); });
        CommitResult const result = written->get_future().get();
        if (result.status == StoreStatus::done) {
            return 0;
        }
        if (result.status != StoreStatus::conflict) {
            throw Problem(result.failure.text);
        }
    }
    throw Problem("the nodes are busy with recovered work; try again");
}

} // namespace janus::tool

// Implements `janusc state restore`.

#include "commands.hpp"

#include <future>
#include <iostream>

#include <fmt/format.h>

#include "delivery/row_posts.hpp"
#include "dump_file.hpp"
#include "store/purging.hpp"
#include "store/restore_mark.hpp"
#include "store/runtime_rows.hpp"
#include "workflow_diff.hpp"
#include "workflow_repair.hpp"

namespace janus::tool {

namespace {

bool lacks_state(StoreRow const& present, StoreRow const& dumped)
{
    return !present.has_state || (!present.has_fields() && dumped.has_fields());
}

bool is_of_grain(StoreKey const& key)
{
    return !detail::is_runtime_row_type(key.type);
}

enum class IntactState : std::uint8_t { keep, replace };

bool is_wanted(StoreKey const& key, StoreRow const& dumped, LoadResult const& present,
               IntactState intact)
{
    return intact == IntactState::replace ||
           (present.status == StoreStatus::done ? lacks_state(present.row, dumped)
                                                : is_of_grain(key));
}

// The sender of a mark may have been deleted before the dump, and must number its next post above
// that mark. A store records the logical time of a deletion even if it matches no row.
void record_senders_as_deleted(OpenStore& store, std::span<StoreRow const> rows)
{
    constexpr std::uint64_t impossible_epoch = INT64_MAX;
    std::map<StoreKey, detail::PostNumber> senders;
    for (StoreRow const& row : rows) {
        if (auto const posts = detail::decode_posts(row.bytes); posts.is_some()) {
            for (auto const& [sender, mark] : posts->marks) {
                auto& highest = senders[{sender.type.to_std(), std::string(sender.key.view())}];
                highest = std::max(highest, mark.number);
            }
        }
    }
    std::vector<std::future<CommitResult>> results;
    for (auto const& [key, number] : senders) {
        auto const result = std::make_shared<std::promise<CommitResult>>();
        results.push_back(result->get_future());
        store.engine().features().purging->edit(
            {.kind = detail::RowEdit::Kind::remove,
             .key = key,
             .row = {.bytes = {}, .epoch = impossible_epoch},
             .logical_time = detail::time_that_passes(number)},
            [result](CommitResult done) { result->set_value(std::move(done)); });
    }
    for (std::future<CommitResult>& result : results) {
        if (CommitResult const done = result.get(); done.status != StoreStatus::conflict) {
            throw Problem(done.failure.text);
        }
    }
}

// Returns the number of rows that it has written. It judges each row again when it owns the row,
// because a running program may write the row until then.
std::size_t write_page(OpenStore& store, DumpPage const& page, IntactState intact)
{
    DumpPage wanted;
    std::vector<LoadResult> present = store.read(page.keys);
    for (std::size_t i = 0; i < present.size(); ++i) {
        if (is_wanted(page.keys[i], page.rows[i], present[i], intact)) {
            wanted.keys.push_back(page.keys[i]);
            wanted.rows.push_back(page.rows[i]);
        }
    }
    std::vector<StoreRow> const owned = store.own(wanted.keys, OpenStore::Purpose::replace);
    present = store.read(wanted.keys);
    DumpPage written;
    for (std::size_t i = 0; i < present.size(); ++i) {
        if (!is_wanted(wanted.keys[i], wanted.rows[i], present[i], intact)) {
            store.engine().release(wanted.keys[i]);
            continue;
        }
        written.keys.push_back(wanted.keys[i]);
        StoreRow& row = written.rows.emplace_back(wanted.rows[i]);
        row.etag = owned[i].etag;
        row.epoch = owned[i].epoch;
        row.write_id = owned[i].write_id;
        if (intact == IntactState::replace) {
            row.stored_at =
                RowTime(store.clock().wall_time()); // The grain must not expire at once.
            require_restorable_step(present[i].row, row);
            carry_over_joiners(present[i].row, row);
        }
        carry_over_posts(present[i].row, row);
    }
    record_senders_as_deleted(store, written.rows);
    store.write(written.keys, written.rows);
    return written.keys.size();
}

// One write replaces the row, so that no caller finds the grain in its initial state meanwhile.
int restore_grain(Command const& command)
{
    auto const grain = command.words.subspan(1);
    StoreKey const wanted = find_key(command.store, grain);
    DumpPage found;
    DumpFile(command.words[0]).for_each_page(command.store.page_rows(), [&](DumpPage const& page) {
        for (std::size_t i = 0; i < page.keys.size(); ++i) {
            if (page.keys[i] == wanted) {
                found = {{page.keys[i]}, {page.rows[i]}};
            }
        }
    });
    if (found.keys.empty()) {
        throw Problem(fmt::format("'{}' has no such grain; use another dump, or `rm` to reset it",
                                  command.words[0]));
    }
    print_counts(command, {{"restored", write_page(command.store, found, IntactState::replace)},
                           {"already there", 0}});
    return 0;
}

// Prints a line whenever the added rows pass a multiple of 10,000, which is every few seconds.
void show_progress(std::size_t before, std::size_t added, std::size_t total)
{
    constexpr std::size_t rows_per_line = 10'000;
    if (std::size_t const done = before + added; done / rows_per_line != before / rows_per_line) {
        std::cerr << fmt::format("restoring: {} of {} rows ({} %)\n", done, total,
                                 100 * done / total);
    }
}

// Returns whether the store lacks a state that the dump has. It also takes the wanted rows that a
// running program may own, so that a program which keeps one fails the restore before the store is
// marked.
bool prepare_unmarked_store(OpenStore& store, DumpFile const& file)
{
    bool lacks_any = false;
    file.for_each_page(store.page_rows(), [&](DumpPage const& page) {
        std::vector<StoreKey> held;
        std::vector<LoadResult> const present = store.read(page.keys);
        for (std::size_t i = 0; i < present.size(); ++i) {
            if (is_wanted(page.keys[i], page.rows[i], present[i], IntactState::keep)) {
                bool const is_damaged = present[i].status != StoreStatus::done;
                lacks_any = lacks_any || !is_damaged;
                if (is_damaged || present[i].row.owner != 0) {
                    held.push_back(page.keys[i]);
                }
            }
        }
        store.own(held, OpenStore::Purpose::replace);
    });
    return lacks_any;
}

// Another restore may change the mark at the same time. A mark that is already there is written
// again, because an interrupted commit may not have reached every worker of Citus.
void set_own_mark(detail::RestoreMarking& marking, detail::RestoreMark found,
                  detail::RestoreMark own)
{
    if (found == own) {
        found = marking.replace_restore_mark(own, own);
    }
    while (found == detail::no_restore || found == detail::restore_of_any_dump) {
        found = marking.replace_restore_mark(found, own);
    }
    if (found != own) {
        throw Problem(
            "the store has an unfinished restore of another dump; repeat that restore, or "
            "restore this dump into a new store");
    }
}

// Counts the grains that keep another state than the dump has.
std::size_t count_differing(OpenStore& store, DumpPage const& page)
{
    std::size_t count = 0;
    std::vector<LoadResult> const present = store.read(page.keys);
    for (std::size_t i = 0; i < present.size(); ++i) {
        count += present[i].row.stored_at != page.rows[i].stored_at ? 1U : 0U;
    }
    return count;
}

} // namespace

// The restore of a whole dump never overwrites intact state, so it can be repeated after an
// interruption. A store that is only damaged needs no mark, because a damaged grain is never taken
// for a new one.
int restore(Command const& command)
{
    if (command.words.size() > 1) {
        return restore_grain(command);
    }
    OpenStore& store = command.store;
    DumpFile const file(command.words[0]);
    detail::RestoreMarking& marking = *store.engine().features().marking;
    detail::RestoreMark const own = std::max(file.identity(), detail::restore_of_any_dump + 1);
    detail::RestoreMark const found = marking.read_restore_mark();
    bool const needs_mark = found != detail::no_restore || prepare_unmarked_store(store, file);
    if (needs_mark) {
        set_own_mark(marking, found, own);
    }
    std::size_t grains = 0;
    std::size_t restored = 0;
    std::size_t differing = 0;
    std::size_t done = 0;
    file.for_each_page(store.page_rows(), [&](DumpPage const& page) {
        write_page(store, page.only(std::not_fn(is_of_grain)), IntactState::keep);
        DumpPage const of_grains = page.only(is_of_grain);
        std::size_t const written = write_page(store, of_grains, IntactState::keep);
        grains += of_grains.keys.size();
        restored += written;
        differing += written < of_grains.keys.size() ? count_differing(store, of_grains) : 0;
        show_progress(std::exchange(done, done + page.keys.size()), page.keys.size(), file.size());
    });
    if (needs_mark) {
        marking.replace_restore_mark(own, detail::no_restore);
    }
    if (file.is_rescued()) {
        std::cerr << "janusc: warning: this dump was made from a damaged store, and may lack the "
                     "grains that `dump` has named; restore those from an older dump\n";
    }
    if (differing != 0) {
        std::cerr << fmt::format("janusc: warning: the store keeps its own state of {} grains, "
                                 "which differs from the dump; to get the dump's state, restore "
                                 "into a new store\n",
                                 differing);
    }
    print_counts(command, {{"restored", restored}, {"already there", grains - restored}});
    command.store.load_schemas();
    if (std::ranges::any_of(command.store.schemas(), &Schema::is_workflow)) {
        std::cerr << "janusc: warning: this dump lacks what workflows have done since, and one "
                     "that starts again repeats its effects with new step ids; compare it with the "
                     "records of other services before you start the program\n";
    }
    return 0;
}

} // namespace janus::tool

// `janusc state verify`, `dump` and `restore`, which work on all rows of a store.

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <future>
#include <iostream>
#include <map>
#include <memory>

#include <sys/stat.h>
#include <unistd.h>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "activation/grain_types.hpp"
#include "admin/state_json.hpp"
#include "codec/change_log.hpp"
#include "commands.hpp"
#include "damaged_rows.hpp"
#include "delivery/stored_posts.hpp"
#include "open_store.hpp"
#include "progress.hpp"
#include "schema_diff.hpp"
#include "store/hashes.hpp"
#include "store/purging.hpp"
#include "store/runtime_rows.hpp"
#include "store/store_engine.hpp"
#include "store_census.hpp"
#include "table_scan.hpp"
#include "transactions/unique_values.hpp"

namespace janus::tool {

// -- the format of a dump
// A dump has one line of JSON for each row, and a last line with the dump's format and the number
// of rows. Bytes are hexadecimal. Pages of entries follow the row of their grain. Each looks like a
// row of the type `@entries`, so that an older janusc reads on to the format and names it. Its
// `revision` is the table's tag, and its `state` has each key and value with a length prefix.

namespace {

// Does not rise with the format of the store, so that a dump can move grains between two of those.
constexpr std::int64_t dump_format = 7;
constexpr std::int64_t dump_format_with_entries = 8;

StoreKey key_of_entries(StoreKey const& grain)
{
    return {"@entries", grain.type + ' ' + grain.key};
}

// Calls `visit(key, value)` for each entry in a line. Returns false if the line is malformed.
bool try_unpack_entries(std::string_view packed, auto const& visit)
{
    detail::ByteCursor from(packed);
    while (!from.at_end() && !from.failed()) {
        std::string_view const key = from.counted();
        visit(key, from.counted());
    }
    return !from.failed();
}

// A grain with more entries than fit into one page is alone in each of several pages.
struct DumpPage {
    std::vector<StoreKey> keys;
    std::vector<StoreRow> rows;
    std::vector<TableEdit> tables;
    bool continues_grain = false; // the previous page had the same row

    void add(StoreKey key, StoreRow row, TableEdit edit)
    {
        keys.push_back(std::move(key));
        rows.push_back(std::move(row));
        tables.push_back(std::move(edit));
    }

    DumpPage only(std::function<bool(StoreKey const&)> const& is_wanted) const
    {
        DumpPage part{{}, {}, {}, continues_grain};
        for (std::size_t i = 0; i < keys.size(); ++i) {
            if (is_wanted(keys[i])) {
                part.add(keys[i], rows[i], tables[i]);
            }
        }
        return part;
    }
};

// These two return the checksums in the line of a row.
std::uint64_t checksum_in_dump(StoreKey const& key, StoreRow const& row)
{
    return detail::checksum_of(
        row.bytes, detail::checksum_of(key.type + key.key + std::to_string(row.revision)));
}

std::uint64_t times_checksum_in_dump(StoreRow const& row)
{
    return detail::checksum_of(
        fmt::format("{} {}", row.stored_at.millis(), row.next_reminder.millis()));
}

void write_row(StoreKey const& key, StoreRow const& row)
{
    std::cout << json::value{{"type", key.type},
                             {"key", hexadecimal(key.key)},
                             {"revision", row.revision},
                             {"stored_at", row.stored_at.millis()},
                             {"next_reminder", row.next_reminder.millis()},
                             {"checksum", checksum_in_dump(key, row)},
                             {"times_checksum", times_checksum_in_dump(row)},
                             {"state", hexadecimal(row.bytes)}}
              << '\n';
}

// Returns false if a checksum is wrong.
bool try_read_row(json::value const& line, StoreKey& key, StoreRow& row)
{
    key = {string_of(line.at("type")), from_hexadecimal(string_of(line.at("key")))};
    row.has_state = true;
    row.bytes = from_hexadecimal(string_of(line.at("state")));
    row.revision = line.at("revision").to_number<std::uint32_t>();
    row.stored_at = RowTime(line.at("stored_at").as_int64());
    row.next_reminder = RowTime(line.at("next_reminder").as_int64());
    return line.at("checksum") == checksum_in_dump(key, row) &&
           line.at("times_checksum") == times_checksum_in_dump(row);
}

std::shared_ptr<std::FILE> owned_file(std::FILE* file, std::string const& failure)
{
    if (file == nullptr) {
        throw Problem(fmt::format("{}: {}", failure, std::strerror(errno)));
    }
    return {file, [](std::FILE* opened) { std::fclose(opened); }};
}

// A dump is read more than once, so the content of a pipe is copied to a file without a name.
std::shared_ptr<std::FILE> open_rewindable(std::string const& path)
{
    auto const file =
        owned_file(std::fopen(path.c_str(), "r"), fmt::format("cannot read '{}'", path));
    if (struct stat status{};
        ::fstat(fileno(file.get()), &status) == 0 && S_ISREG(status.st_mode)) {
        return file;
    }
    std::filesystem::path const folder = std::filesystem::temp_directory_path();
    std::string const failure = fmt::format("cannot copy '{}' to '{}'", path, folder.string());
    std::string name = folder / "janus-dump-XXXXXX";
    int const descriptor = ::mkstemp(name.data());
    auto const copy = owned_file(descriptor >= 0 ? ::fdopen(descriptor, "w+") : nullptr, failure);
    ::unlink(name.c_str());
    char buffer[BUFSIZ];
    for (std::size_t size = 1; size != 0;) {
        size = std::fread(buffer, 1, sizeof buffer, file.get());
        if (std::ferror(file.get()) != 0 || std::fwrite(buffer, 1, size, copy.get()) != size ||
            std::fflush(copy.get()) != 0) {
            throw Problem(fmt::format("{}: {}", failure, std::strerror(errno)));
        }
    }
    return copy;
}

bool try_read_line(std::FILE* file, std::string& line)
{
    char* buffer = nullptr;
    std::size_t capacity = 0;
    ssize_t const size = ::getline(&buffer, &capacity, file);
    std::unique_ptr<char, decltype(&std::free)> const owned(buffer, &std::free);
    if (size > 0) {
        line.assign(buffer, static_cast<std::size_t>(size));
    }
    return size > 0;
}

bool has_only_spaces_left(std::FILE* file)
{
    int next = 0;
    do {
        next = std::getc(file);
    } while (std::isspace(next) != 0);
    return next == EOF && std::ferror(file) == 0;
}

// Gathers the lines of a dump into pages, each with a limited number of rows and size of entries.
class DumpPager {
public:
    using Visitor = std::function<void(DumpPage const&)>;

    DumpPager(std::size_t max_rows, Visitor const& visit) : max_rows_(max_rows), visit_(visit) {}

    void add_row(StoreKey const& key, StoreRow row)
    {
        if (page_.keys.size() == max_rows_ || page_.continues_grain || bytes_ >= max_bytes) {
            flush();
        }
        page_.add(key, std::move(row), {});
    }

    void add_entries(detail::TableTag tag, std::string_view packed)
    {
        if (auto const& so_far = page_.tables.back().entries;
            so_far && so_far->bytes >= max_bytes) {
            flush_with_unfinished_grain();
        }
        auto& write = page_.tables.back().entries;
        if (!write) {
            changes_ = std::make_shared<detail::TableChanges>();
            write = std::make_shared<detail::TableWrite>(detail::TableWrite{{changes_}});
        }
        detail::EntryChanges& entries = (*changes_)[tag].entries;
        try_unpack_entries(packed, [&](std::string_view key, std::string_view value) {
            constexpr std::size_t overhead = 128; // the memory of an entry besides its bytes
            entries.emplace_hint(entries.end(), key, value);
            write->bytes += key.size() + value.size() + overhead;
            bytes_ += key.size() + value.size() + overhead;
        });
    }

    void flush()
    {
        bytes_ = 0;
        visit_(std::exchange(page_, {}));
    }

private:
    static constexpr std::size_t max_bytes = std::size_t{8} << 20; // makes a commit's sync cheap

    void flush_with_unfinished_grain()
    {
        StoreKey const grain = page_.keys.back();
        DumpPage last = page_.only([&](StoreKey const& key) { return key == grain; });
        if (page_.keys.size() > 1) {
            visit_(page_.only([&](StoreKey const& key) { return key != grain; }));
        }
        last.tables[0].is_unfinished = true;
        visit_(last);
        page_ = {last.keys, last.rows, {TableEdit()}, /*continues_grain=*/true};
        bytes_ = 0;
    }

    std::size_t const max_rows_;
    Visitor const& visit_;
    DumpPage page_;
    std::size_t bytes_ = 0;                         // of the entries in `page_`
    std::shared_ptr<detail::TableChanges> changes_; // of the last row of `page_`
};

// Reads a dump. The constructor and the methods throw Problem.
class DumpFile {
public:
    // Validates the whole dump, so that a bad one causes no write. The path may name a pipe.
    explicit DumpFile(std::string path) : path_(std::move(path)), file_(open_rewindable(path_))
    {
        Progress progress("checking the dump");
        auto const count_row = [&](StoreKey const&, StoreRow const&) {
            ++size_;
            progress.add(1, 0);
        };
        auto const count_entries = [&](detail::TableTag, std::string_view packed) {
            std::size_t const before = entries_;
            if (!try_unpack_entries(packed, [&](auto, auto) { ++entries_; })) {
                throw Problem(fmt::format("{}: the entries of a table are damaged", path_));
            }
            progress.add(0, entries_ - before);
        };
        auto const [format, identity, is_rescued] = read_rows(count_row, count_entries);
        identity_ = identity;
        is_rescued_ = is_rescued;
        if (format != dump_format && format != dump_format_with_entries) {
            throw Problem(
                fmt::format("'{}' has format {}, but this janusc knows {} and {}; use the "
                            "janusc that has written it",
                            path_, format, dump_format, dump_format_with_entries));
        }
    }

    std::size_t size() const { return size_; }
    std::size_t entry_count() const { return entries_; }
    // Returns a checksum of all rows, by which a repeated restore recognises its dump.
    std::uint64_t identity() const { return identity_; }
    // Returns whether `dump` has reported damage, so that the dump may lack grains.
    bool is_rescued() const { return is_rescued_; }

    enum class Content : std::uint8_t { rows, rows_and_entries };

    // Visits the rows in pages of at most `rows`. Throws at the end if the file has changed.
    void for_each_page(std::size_t rows, Content content, DumpPager::Visitor const& visit) const
    {
        DumpPager pager(rows, visit);
        auto const add_entries = [&](detail::TableTag tag, std::string_view packed) {
            if (content == Content::rows_and_entries) {
                pager.add_entries(tag, packed);
            }
        };
        auto const add = [&](StoreKey const& key, StoreRow row) {
            if (!detail::is_runtime_row_type(key.type) &&
                detail::fold_changes(row.bytes, &row.layout) == detail::Folded::damaged) {
                throw Problem(fmt::format("{}: a state of {} is damaged", path_, key.type));
            }
            pager.add_row(key, std::move(row));
        };
        if (read_rows(add, add_entries).identity != identity_) {
            throw Problem(fmt::format("'{}' was changed while it was being restored", path_));
        }
        pager.flush();
    }

private:
    struct Summary {
        std::int64_t format;
        std::uint64_t identity;
        bool is_rescued;
    };

    Summary read_rows(
        std::function<void(StoreKey const&, StoreRow)> const& visit,
        std::function<void(detail::TableTag, std::string_view)> const& visit_entries) const
    {
        std::rewind(file_.get());
        StoreKey entries_of_last_row;
        std::size_t count = 0;
        std::uint64_t identity = 0;
        for (std::string text; try_read_line(file_.get(), text); ++count) {
            if (auto const problem = detail::encoding_problem(text); !problem.empty()) {
                throw Problem(fmt::format("cannot read '{}': {}", path_, problem));
            }
            StoreKey key;
            StoreRow row;
            try {
                json::value const line = parse(text);
                if (line.as_object().contains("janus_dump") && line.at("rows") == count &&
                    has_only_spaces_left(file_.get())) {
                    return {line.at("janus_dump").as_int64(), identity,
                            line.as_object().contains("damaged")};
                }
                if (!try_read_row(line, key, row)) {
                    break;
                }
            } catch (std::exception const&) {
                break;
            }
            identity = detail::checksum_of(fmt::format(
                "{} {} {}", identity, checksum_in_dump(key, row), row.stored_at.millis()));
            if (key == entries_of_last_row) {
                visit_entries(row.revision, row.bytes);
                continue;
            }
            entries_of_last_row = key_of_entries(key);
            if (key.type == entries_of_last_row.type) {
                break;
            }
            visit(key, std::move(row));
        }
        throw Problem(fmt::format("{}:{}: the dump is damaged or cut off", path_, count + 1));
    }

    std::string const path_;
    std::shared_ptr<std::FILE> const file_; // stays open, because a new dump may take over the path
    std::size_t size_ = 0;
    std::size_t entries_ = 0;
    std::uint64_t identity_ = 0;
    bool is_rescued_ = false;
};

// Prints a line such as `2 restored, 1 already there`, or the same as JSON.
void print_counts(Command const& command, json::object const& counts)
{
    std::string line;
    for (auto const& count : counts) {
        line += (line.empty() ? "" : ", ") + text_of(count.value()) + ' ' + count.key_c_str();
    }
    std::cout << (command.as_json ? text_of(counts) : line) << '\n';
}

bool are_entries_intact(StoreRow const& row, GrainEntries const& entries)
{
    return entries([&](detail::TableTag tag, std::span<detail::StoredEntry const> page) {
        Layout const state = Layout::decode(row.layout).value_or(Layout());
        for (detail::StoredEntry const& entry : page) {
            json_of_entry(Type(state).member(tag), entry, {}, Secrets::revealed);
        }
    });
}

} // namespace

// -- verify and dump

int verify(Command const& command)
{
    std::size_t intact = 0;
    std::size_t unverified = 0; // written without a checksum
    std::size_t stale = 0;
    std::map<std::string, SchemaView> views;
    std::map<std::string, detail::DuplicateFinder> duplicates;
    auto const check = [&](StoreKey const& key, StoreRow const& row, GrainEntries const& entries) {
        if (detail::is_runtime_row_type(key.type) || !are_entries_intact(row, entries)) {
            return;
        }
        if (!views.contains(key.type)) {
            views.try_emplace(key.type, command.store.schema_of(key.type));
        }
        SchemaView const& exposed = views.at(key.type);
        if (auto const duplicate =
                exposed.view().has_unique_index()
                    ? duplicates[key.type].add(exposed.view(), key.key, exposed.values_of(key, row))
                    : std::nullopt) {
            ++stale;
            report_damage(
                command, std::cout, key,
                fmt::format(
                    "has the same `{}` as {}, although that must be unique; `set` "
                    "another value in one of them, or `rm` it",
                    duplicate->fields,
                    text_of(json_of_damaged_key(command, {key.type, duplicate->earlier_key}))));
            return;
        }
        if (auto const unknown = exposed.find_unknown_columns(row); !unknown.empty()) {
            ++stale;
            report_damage(command, std::cout, key,
                          fmt::format("the program cannot compute `{}`, and its log says why; "
                                      "correct the program or the state",
                                      fmt::join(unknown, "`, `")));
            return;
        }
        auto const columns = exposed.find_stale_columns(key, row);
        if (columns.empty()) {
            ++(row.checksum != 0 ? intact : unverified);
            return;
        }
        ++stale;
        report_damage(command, std::cout, key,
                      fmt::format("queries see a wrong value for `{}`; `set` any field to have the "
                                  "columns computed again",
                                  fmt::join(columns, "`, `")));
    };
    std::size_t damaged = for_each_row_with_entries(command, std::cout, UnusableRows::skip, check);
    damaged += stale;
    print_counts(command, {{"intact", intact}, {"unverified", unverified}, {"damaged", damaged}});
    return damaged + unverified == 0 ? 0 : 1;
}

// A dump of rows from different moments could hold a post twice or not at all.
int dump(Command const& command)
{
    std::size_t count = 0;
    std::int64_t format = dump_format;
    auto const write = [&](StoreKey const& key, StoreRow row, GrainEntries const& entries) {
        if (key.type == detail::unfilled_row_type) {
            return;
        }
        ++count;
        row.bytes += detail::layout_trailer(row.layout);
        write_row(key, row);
        entries([&](detail::TableTag tag, std::span<detail::StoredEntry const> page) {
            StoreRow packed{.bytes = {}, .revision = tag};
            for (detail::StoredEntry const& entry : page) {
                detail::append_counted(packed.bytes, entry.key);
                detail::append_counted(packed.bytes, entry.value);
            }
            ++count;
            format = dump_format_with_entries;
            write_row(key_of_entries(key), packed);
        });
    };
    std::size_t const damaged =
        for_each_row_with_entries(command, std::cerr, UnusableRows::rescue, write);
    json::object last{{"janus_dump", format}, {"rows", count}};
    if (damaged != 0) {
        last["damaged"] = damaged;
    }
    std::cout << last << '\n';
    return damaged == 0 ? 0 : 1;
}

// -- restore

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

// Takes the wanted rows of a page, and returns what is to be written. It judges each row again when
// it owns the row, because a running program may write the row until then.
DumpPage claim_page(OpenStore& store, DumpPage const& page, IntactState intact)
{
    DumpPage wanted;
    std::vector<LoadResult> present = store.read(page.keys);
    for (std::size_t i = 0; i < present.size(); ++i) {
        if (is_wanted(page.keys[i], page.rows[i], present[i], intact)) {
            wanted.add(page.keys[i], page.rows[i], page.tables[i]);
        }
    }
    std::vector<StoreRow> owned = store.own(wanted.keys, OpenStore::Purpose::replace);
    present = store.read(wanted.keys);
    DumpPage written;
    for (std::size_t i = 0; i < present.size(); ++i) {
        if (!is_wanted(wanted.keys[i], wanted.rows[i], present[i], intact)) {
            store.engine().release(wanted.keys[i]);
            continue;
        }
        if (present[i].status != StoreStatus::done && try_finish(owned[i])) {
            present[i].row = owned[i]; // has the posts that an interrupted restore has carried over
        }
        written.add(wanted.keys[i], wanted.rows[i], wanted.tables[i]);
        written.tables.back().retires_all = owned[i].has_state;
        StoreRow& row = written.rows.back();
        row.etag = owned[i].etag;
        row.epoch = owned[i].epoch;
        // A former activation must not take the new entries for those of its own write.
        bool const changes_entries =
            wanted.tables[i].entries || store.may_have_tables(wanted.keys[i], present[i].row);
        row.write_id = changes_entries ? 0 : owned[i].write_id;
        if (intact == IntactState::replace) {
            // The grain must not expire at once.
            row.stored_at = RowTime(store.clock().wall_time());
            require_restorable_step(present[i].row, row);
            carry_over_joiners(present[i].row, row);
        }
        carry_over_posts(present[i].row, row);
    }
    record_senders_as_deleted(store, written.rows);
    return written;
}

// Writes the pages of a dump, in their order. The row of a grain that has several pages counts as
// damaged until the last, so that no program uses it, and so that a repeated restore replaces it.
class PageWriter {
public:
    PageWriter(OpenStore& store, DumpFile const& file, IntactState intact)
        : store_(store), intact_(intact), total_(file.size() + file.entry_count())
    {
        if (file.entry_count() != 0) {
            store.tables().allow_tables();
        }
    }

    // Returns the number of rows that it has begun to write.
    std::size_t write(DumpPage const& page)
    {
        if (page.keys.empty()) {
            return 0;
        }
        if (!page.continues_grain) {
            last_ = claim_page(store_, page, intact_);
        } else if (!last_.keys.empty()) {
            ++last_.rows[0].etag;
            last_.tables = page.tables;
        }
        store_.write(last_.keys, last_.rows, last_.tables);
        last_.tables.clear();
        return page.continues_grain ? 0 : last_.keys.size();
    }

    void show_progress(DumpPage const& page)
    {
        progress.add(page.continues_grain ? 0 : page.keys.size(), 0, total_);
        for (TableEdit const& edit : page.tables) {
            if (edit.entries) {
                for (auto const& [tag, change] : *edit.entries->commits[0]) {
                    progress.add(0, change.entries.size(), total_);
                }
            }
        }
    }

    Progress progress{"restoring"};

private:
    OpenStore& store_;
    IntactState const intact_;
    std::size_t const total_;
    DumpPage last_; // the rows that the last page has written
};

// No write erases the row, so that no caller finds the grain in its initial state meanwhile.
int restore_grain(Command const& command)
{
    OpenStore& store = command.store;
    StoreKey const wanted = find_key(store, command.words.subspan(1));
    DumpFile const file(command.words[0]);
    PageWriter writer(store, file, IntactState::replace);
    std::size_t restored = 0;
    file.for_each_page(
        store.page_rows(), DumpFile::Content::rows_and_entries, [&](DumpPage const& page) {
            restored += writer.write(page.only([&](StoreKey const& key) { return key == wanted; }));
            writer.show_progress(page);
        });
    writer.progress.clear();
    if (restored == 0) {
        throw Problem(fmt::format("'{}' has no such grain; use another dump, or `rm` to reset it",
                                  command.words[0]));
    }
    print_counts(command, {{"restored", restored}, {"already there", 0}});
    return 0;
}

// Prints a line whenever the added rows pass a multiple of 10,000, which is every few seconds.
void log_progress(std::size_t before, std::size_t added, std::size_t total)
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
    file.for_each_page(store.page_rows(), DumpFile::Content::rows, [&](DumpPage const& page) {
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

// A dump has no columns, so nodes must not be ready until the backfill has computed them.
void mark_as_unfilled(OpenStore& store)
{
    std::set<std::string> types;
    for (Schema const& schema : store.schemas()) {
        if (schema.facts.as_object().contains("view")) {
            types.insert(schema.name());
        }
    }
    for (std::string const& type : types) {
        std::array const key{StoreKey{std::string(detail::unfilled_row_type), type}};
        StoreRow row = store.read(key[0]);
        if (row.etag == 0) { // else a program may be serving, and must stay ready
            row = store.own(key, OpenStore::Purpose::replace)[0];
            row.has_state = true;
            row.stored_at = RowTime(store.clock().wall_time());
            store.write(key, {&row, 1});
        }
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
    PageWriter writer(store, file, IntactState::keep);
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
    file.for_each_page(
        store.page_rows(), DumpFile::Content::rows_and_entries, [&](DumpPage const& page) {
            writer.write(page.only(std::not_fn(is_of_grain)));
            DumpPage const of_grains = page.only(is_of_grain);
            std::size_t const written = writer.write(of_grains);
            writer.show_progress(page);
            if (page.continues_grain) {
                return;
            }
            grains += of_grains.keys.size();
            restored += written;
            differing += written < of_grains.keys.size() ? count_differing(store, of_grains) : 0;
            if (!writer.progress.is_shown()) {
                log_progress(std::exchange(done, done + page.keys.size()), page.keys.size(),
                             file.size());
            }
        });
    writer.progress.clear();
    store.load_schemas();
    if (needs_mark) {
        mark_as_unfilled(store);
        marking.replace_restore_mark(own, detail::no_restore);
    }
    if (file.is_rescued()) {
        std::cerr << "janusc: warning: this dump was made from a damaged store, and may lack the "
                     "grains or entries that `dump` has named; restore those from an older dump\n";
    }
    if (differing != 0) {
        std::cerr << fmt::format("janusc: warning: the store keeps its own state of {} grains, "
                                 "which differs from the dump; to get the dump's state, restore "
                                 "into a new store\n",
                                 differing);
    }
    print_counts(command, {{"restored", restored}, {"already there", grains - restored}});
    if (std::ranges::any_of(store.schemas(), &Schema::is_workflow)) {
        std::cerr << "janusc: warning: this dump lacks what workflows have done since, and one "
                     "that starts again repeats its effects with new step ids; compare it with the "
                     "records of other services before you start the program\n";
    }
    return 0;
}

} // namespace janus::tool

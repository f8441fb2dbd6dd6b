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

#include <fmt/compile.h>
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
constexpr std::string_view entries_type = "@entries";

StoreKey key_of_entries(StoreKey const& grain)
{
    return {std::string(entries_type), grain.type + ' ' + grain.key};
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

// The rows of a page have one type. A grain with more entries than fit into one page is alone in
// each of several pages.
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
    using detail::checksum_of;
    std::uint64_t const of_key = checksum_of(key.key, checksum_of(key.type));
    return checksum_of(row.bytes, checksum_of(std::to_string(row.revision), of_key));
}

std::uint64_t times_checksum_in_dump(StoreRow const& row)
{
    return detail::checksum_of(
        fmt::format(FMT_COMPILE("{} {}"), row.stored_at.millis(), row.next_reminder.millis()));
}

// Collects lines for standard output. Building a JSON value for each would take most of the time.
class DumpWriter {
public:
    void write(StoreKey const& key, StoreRow const& row)
    {
        constexpr std::size_t flush_bytes = 64 << 10;
        if (key.type != type_) {
            quoted_type_ = text_of(json::string(type_ = key.type));
        }
        fmt::format_to(fmt::appender(lines_),
                       FMT_COMPILE(R"({{"type":{},"key":"{}","revision":{},"stored_at":{},)"
                                   R"("next_reminder":{},"checksum":{},"times_checksum":{},)"
                                   R"("state":"{}"}})"
                                   "\n"),
                       quoted_type_, hexadecimal(key.key), row.revision, row.stored_at.millis(),
                       row.next_reminder.millis(), checksum_in_dump(key, row),
                       times_checksum_in_dump(row), hexadecimal(row.bytes));
        ++count;
        if (lines_.size() >= flush_bytes) {
            flush();
        }
    }

    void flush()
    {
        std::cout << std::string_view(lines_.data(), lines_.size());
        lines_.clear();
    }

    std::size_t count = 0;

private:
    fmt::memory_buffer lines_;
    std::string type_;
    std::string quoted_type_ = R"("")";
};

// Returns the row's `checksum_in_dump`, or nothing if a checksum is wrong.
std::optional<std::uint64_t> read_row(json::value const& line, StoreKey& key, StoreRow& row)
{
    key = {string_of(line.at("type")), from_hexadecimal(string_of(line.at("key")))};
    row.has_state = true;
    row.bytes = from_hexadecimal(string_of(line.at("state")));
    row.revision = line.at("revision").to_number<std::uint32_t>();
    row.stored_at = RowTime(line.at("stored_at").as_int64());
    row.next_reminder = RowTime(line.at("next_reminder").as_int64());
    std::uint64_t const checksum = checksum_in_dump(key, row);
    bool const is_right =
        line.at("checksum") == checksum && line.at("times_checksum") == times_checksum_in_dump(row);
    return is_right ? std::optional(checksum) : std::nullopt;
}

std::shared_ptr<std::FILE> owned_file(std::FILE* file, std::string const& failure)
{
    if (file == nullptr) {
        throw Problem(fmt::format("{}: {}", failure, std::strerror(errno)));
    }
    return {file, [](std::FILE* opened) { std::fclose(opened); }};
}

// A large dump is read more than once, so the content of a pipe is copied to a file without a name.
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

// Gathers the lines of a dump into pages, each with a limited number of rows and size.
class DumpPager {
public:
    using Visitor = std::function<void(DumpPage const&)>;

    DumpPager(std::size_t max_rows, Visitor const& visit) : max_rows_(max_rows), visit_(visit) {}

    void add_row(StoreKey const& key, StoreRow row)
    {
        if (page_.keys.size() == max_rows_ || page_.continues_grain || bytes_ >= max_bytes ||
            (!page_.keys.empty() && page_.keys[0].type != key.type)) {
            flush();
        }
        bytes_ += key.key.size() + row.bytes.size();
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
        if (!page_.keys.empty()) {
            visit_(std::exchange(page_, {}));
        }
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
    std::size_t bytes_ = 0;                         // of the rows and entries in `page_`
    std::shared_ptr<detail::TableChanges> changes_; // of the last row of `page_`
};

// Reads a dump. The constructor and the methods throw Problem.
class DumpFile {
public:
    // Validates the whole dump, so that a bad one causes no write. The path may name a pipe.
    explicit DumpFile(std::string path) : path_(std::move(path)), file_(open_rewindable(path_))
    {
        Progress progress("checking the dump");
        auto const [format, identity, is_rescued] =
            parse_lines([&](StoreKey const& key, StoreRow row) {
                std::size_t const before = entries_;
                bool const is_row = key.type != entries_type;
                if (!is_row && !try_unpack_entries(row.bytes, [&](auto, auto) { ++entries_; })) {
                    throw Problem(fmt::format("{}: the entries of a table are damaged", path_));
                }
                size_ += is_row ? 1 : 0;
                progress.add(is_row ? 1 : 0, entries_ - before);
                keep(key, row);
            });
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
        auto const add = [&](StoreKey const& key, StoreRow row) {
            if (key.type == entries_type) {
                if (content == Content::rows_and_entries) {
                    pager.add_entries(row.revision, row.bytes);
                }
                return;
            }
            if (!detail::is_runtime_row_type(key.type) &&
                detail::fold_changes(row.bytes, &row.layout) == detail::Folded::damaged) {
                throw Problem(fmt::format("{}: a state of {} is damaged", path_, key.type));
            }
            pager.add_row(key, std::move(row));
        };
        if (kept_) {
            read_kept_lines(add);
        } else if (parse_lines(add).identity != identity_) {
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

    void keep(StoreKey const& key, StoreRow const& row)
    {
        constexpr std::size_t max_kept_bytes = 32 << 20; // about 250,000 small grains
        if (!kept_ || kept_->size() + row.bytes.size() > max_kept_bytes) {
            return kept_.reset();
        }
        for (std::string const* const bytes : {&key.type, &key.key, &row.bytes}) {
            detail::append_counted(*kept_, *bytes);
        }
        for (std::int64_t const number :
             {row.stored_at.millis(), std::int64_t{row.revision}, row.next_reminder.millis()}) {
            detail::append_varint(*kept_, static_cast<std::uint64_t>(number));
        }
    }

    void read_kept_lines(detail::RowVisitor const& visit) const
    {
        for (detail::ByteCursor from(*kept_); !from.at_end();) {
            StoreKey const key{std::string(from.counted()), std::string(from.counted())};
            visit(key, {.has_state = true,
                        .bytes = std::string(from.counted()),
                        .stored_at = RowTime(static_cast<std::int64_t>(from.varint())),
                        .revision = static_cast<std::uint32_t>(from.varint()),
                        .next_reminder = RowTime(static_cast<std::int64_t>(from.varint()))});
        }
    }

    Summary parse_lines(detail::RowVisitor const& visit) const
    {
        std::rewind(file_.get());
        StoreKey last_row{std::string(entries_type), {}}; // has this type until the first row
        std::size_t count = 0;
        std::uint64_t identity = 0;
        for (std::string text; try_read_line(file_.get(), text); ++count) {
            if (auto const problem = detail::encoding_problem(text); !problem.empty()) {
                throw Problem(fmt::format("cannot read '{}': {}", path_, problem));
            }
            StoreKey key;
            StoreRow row;
            std::optional<std::uint64_t> checksum;
            try {
                unsigned char buffer[4'096]; // saves the allocations for a line of the usual size
                json::monotonic_resource memory(buffer);
                json::value const line = json::parse(text, &memory);
                if (line.as_object().contains("janus_dump") && line.at("rows") == count &&
                    has_only_spaces_left(file_.get())) {
                    return {line.at("janus_dump").as_int64(), identity,
                            line.as_object().contains("damaged")};
                }
                checksum = read_row(line, key, row);
            } catch (std::exception const&) {
                break;
            }
            if (!checksum || (key.type == entries_type &&
                              (last_row.type == entries_type || key != key_of_entries(last_row)))) {
                break;
            }
            identity = detail::checksum_of(
                fmt::format(FMT_COMPILE("{} {} {}"), identity, *checksum, row.stored_at.millis()));
            if (key.type != entries_type) {
                last_row = key;
            }
            visit(key, std::move(row));
        }
        throw Problem(fmt::format("{}:{}: the dump is damaged or cut off", path_, count + 1));
    }

    std::string const path_;
    std::shared_ptr<std::FILE> const file_; // stays open, because a new dump may take over the path
    std::optional<std::string> kept_{""};   // the parsed lines, unless they are too large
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

} // namespace

// -- verify and dump

int verify(Command const& command)
{
    std::size_t intact = 0;
    std::size_t unverified = 0; // written without a checksum
    std::size_t stale = 0;
    std::map<std::string, SchemaView> views;
    std::map<std::string, detail::DuplicateFinder> duplicates;
    auto const check_entries = [](StoreKey const&, StoreRow const& row, detail::TableTag tag,
                                  std::span<detail::StoredEntry const> page) {
        Layout const state = Layout::decode(row.layout).value_or(Layout());
        for (detail::StoredEntry const& entry : page) {
            json_of_entry(Type(state).member(tag), entry, {}, Secrets::revealed);
        }
    };
    auto const check = [&](StoreKey const& key, StoreRow const& row) {
        if (detail::is_runtime_row_type(key.type)) {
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
    std::size_t damaged = for_each_row_with_entries(command, std::cout, UnusableRows::skip,
                                                    {.entries = check_entries, .end = check});
    damaged += stale;
    print_counts(command, {{"intact", intact}, {"unverified", unverified}, {"damaged", damaged}});
    return damaged + unverified == 0 ? 0 : 1;
}

// A dump of rows from different moments could hold a post twice or not at all.
int dump(Command const& command)
{
    DumpWriter lines;
    std::int64_t format = dump_format;
    auto const write_row = [&](StoreKey const& key, StoreRow row) {
        if (key.type != detail::unfilled_row_type) {
            row.bytes += detail::layout_trailer(row.layout);
            lines.write(key, row);
        }
    };
    auto const write_entries = [&](StoreKey const& key, StoreRow const&, detail::TableTag tag,
                                   std::span<detail::StoredEntry const> page) {
        StoreRow packed{.bytes = {}, .revision = tag};
        for (detail::StoredEntry const& entry : page) {
            detail::append_counted(packed.bytes, entry.key);
            detail::append_counted(packed.bytes, entry.value);
        }
        format = dump_format_with_entries;
        lines.write(key_of_entries(key), packed);
    };
    std::size_t const damaged = for_each_row_with_entries(command, std::cerr, UnusableRows::rescue,
                                                          {write_row, write_entries});
    lines.flush();
    json::object last{{"janus_dump", format}, {"rows", lines.count}};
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
// it owns the row, because a running program may write the row until then. `differing` counts the
// grains that keep another state than the dump has.
DumpPage claim_page(OpenStore& store, DumpPage const& page, IntactState intact,
                    std::size_t& differing)
{
    DumpPage wanted;
    std::vector<LoadResult> present = store.read(page.keys);
    auto const keeps_present = [&](DumpPage const& dumped, std::size_t i) {
        bool const keeps = !is_wanted(dumped.keys[i], dumped.rows[i], present[i], intact);
        if (keeps && is_of_grain(dumped.keys[i]) &&
            present[i].row.stored_at != dumped.rows[i].stored_at) {
            ++differing;
        }
        return keeps;
    };
    for (std::size_t i = 0; i < present.size(); ++i) {
        if (!keeps_present(page, i)) {
            wanted.add(page.keys[i], page.rows[i], page.tables[i]);
        }
    }
    std::vector<StoreRow> owned = store.own(wanted.keys, OpenStore::Purpose::replace);
    present = store.read(wanted.keys);
    DumpPage written;
    for (std::size_t i = 0; i < present.size(); ++i) {
        if (keeps_present(wanted, i)) {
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
        if (page.continues_grain) {
            if (!page.keys.empty() && !last_.keys.empty()) {
                ++last_.rows[0].etag;
                store_.write(last_.keys, last_.rows, page.tables);
            }
            return 0;
        }
        if (expects_new_rows) {
            record_senders_as_deleted(store_, page.rows);
            if (store_.try_insert(page.keys, page.rows, page.tables)) {
                last_ = {{page.keys[0]}, {page.rows[0]}, {}};
                last_.rows[0].epoch = 1;
                return page.keys.size();
            }
        }
        std::size_t written = 0;
        for (std::size_t at = 0; at < page.keys.size();) {
            DumpPage part; // is small, because the rows in the store may be large
            for (; at < page.keys.size() && part.keys.size() < store_.page_rows(); ++at) {
                part.add(page.keys[at], page.rows[at], page.tables[at]);
            }
            last_ = claim_page(store_, part, intact_, differing);
            store_.write(last_.keys, last_.rows, std::exchange(last_.tables, {}));
            written += last_.keys.size();
        }
        if (intact_ == IntactState::keep && !page.keys.empty() && is_of_grain(page.keys[0])) {
            expects_new_rows = written == page.keys.size();
        }
        return written;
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
    bool expects_new_rows = false; // the next page is first tried in bulk
    std::size_t differing = 0;     // see `claim_page`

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

// Prints a line whenever the added rows pass a multiple of 10,000.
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
    std::size_t done = 0;
    constexpr std::size_t page_rows = 4'096; // makes a commit's sync cheap
    writer.expects_new_rows = needs_mark;
    file.for_each_page(page_rows, DumpFile::Content::rows_and_entries, [&](DumpPage const& page) {
        std::size_t const written = writer.write(page);
        writer.show_progress(page);
        if (page.continues_grain) {
            return;
        }
        if (is_of_grain(page.keys[0])) {
            grains += page.keys.size();
            restored += written;
        }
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
    if (writer.differing != 0) {
        std::cerr << fmt::format("janusc: warning: the store keeps its own state of {} grains, "
                                 "which differs from the dump; to get the dump's state, restore "
                                 "into a new store\n",
                                 writer.differing);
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

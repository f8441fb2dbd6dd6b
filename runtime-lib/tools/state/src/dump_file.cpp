#include "dump_file.hpp"

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "codec/change_log.hpp"
#include "schema/state_json.hpp"
#include "store/checksum.hpp"
#include "store/runtime_rows.hpp"

namespace janus::tool {

namespace {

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

} // namespace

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

DumpFile::DumpFile(std::string path) : path_(std::move(path)), file_(open_rewindable(path_))
{
    auto const [format, identity, is_rescued] =
        read_rows([&](StoreKey const&, StoreRow const&) { ++size_; });
    identity_ = identity;
    is_rescued_ = is_rescued;
    if (format != dump_format) {
        throw Problem(fmt::format("'{}' has format {}, but this janusc knows {}; use the janusc "
                                  "that has written it",
                                  path_, format, dump_format));
    }
}

void DumpFile::for_each_page(std::size_t rows,
                             std::function<void(DumpPage const&)> const& visit) const
{
    DumpPage page;
    auto const add = [&](StoreKey const& key, StoreRow row) {
        if (!detail::is_runtime_row_type(key.type) &&
            detail::fold_changes(row.bytes, &row.layout) == detail::Folded::damaged) {
            throw Problem(fmt::format("{}: a state of {} is damaged", path_, key.type));
        }
        page.keys.push_back(key);
        page.rows.push_back(std::move(row));
        if (page.keys.size() == rows) {
            visit(std::exchange(page, {}));
        }
    };
    if (read_rows(add).identity != identity_) {
        throw Problem(fmt::format("'{}' was changed while it was being restored", path_));
    }
    visit(page);
}

DumpFile::Summary DumpFile::read_rows(
    std::function<void(StoreKey const&, StoreRow)> const& visit) const
{
    std::rewind(file_.get());
    std::size_t count = 0;
    std::uint64_t identity = 0;
    for (std::string text; try_read_line(file_.get(), text); ++count) {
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
        identity = detail::checksum_of(
            fmt::format("{} {} {}", identity, checksum_in_dump(key, row), row.stored_at.millis()));
        visit(key, std::move(row));
    }
    throw Problem(fmt::format("{}:{}: the dump is damaged or cut off", path_, count + 1));
}

} // namespace janus::tool

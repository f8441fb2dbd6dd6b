#include "build/inputs.hpp"

#include "build/content_hash.hpp"
#include "driver/disk.hpp"
#include "platform/platform.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <iomanip>
#include <sstream>
#include <sys/stat.h>

namespace janus::driver {

namespace {

std::string hash_or_absent(std::optional<std::string_view> content)
{
    return content ? hash_of(*content) : "absent";
}

constexpr char status_mark = '@';

// A package manager or `cp -p` can keep the size and the modification time, but not the others.
std::string status_of(std::string const& file)
{
    struct stat status{};
    if (::stat(file.c_str(), &status) != 0) {
        return {status_mark};
    }
    timespec const modified = platform::modification_time(status);
    return fmt::format("{}{},{}.{},{},{}", status_mark, status.st_size, modified.tv_sec,
                       modified.tv_nsec, status.st_ctime, status.st_ino);
}

} // namespace

void Inputs::add(std::filesystem::path const& file, std::optional<std::string_view> content)
{
    hashes_.emplace(std::filesystem::absolute(file).string(), hash_or_absent(content));
}

void Inputs::add_status(std::filesystem::path const& file)
{
    hashes_.emplace(std::filesystem::absolute(file).string(), status_of(file));
}

void Inputs::add(Inputs const& others)
{
    hashes_.insert(others.hashes_.begin(), others.hashes_.end());
}

bool Inputs::are_unchanged() const
{
    return std::all_of(hashes_.begin(), hashes_.end(), [](auto const& file) {
        return file.second == (file.second.starts_with(status_mark)
                                   ? status_of(file.first)
                                   : hash_or_absent(Disk{}.read(file.first)));
    });
}

std::string Inputs::text() const
{
    std::ostringstream text;
    text << hashes_.size() << '\n';
    for (auto const& [file, hash] : hashes_) {
        text << hash << ' ' << std::quoted(file) << '\n';
    }
    return text.str();
}

Inputs Inputs::read(std::istream& text)
{
    Inputs inputs;
    std::size_t count = 0;
    text >> count;
    for (std::string hash, file; count > 0 && text >> hash >> std::quoted(file); --count) {
        inputs.hashes_.emplace(file, hash);
    }
    return inputs;
}

} // namespace janus::driver

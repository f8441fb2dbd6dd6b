#include "build/inputs.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <iomanip>
#include <sstream>

#include <sys/stat.h>

#include <fmt/format.h>

#include "driver/disk.hpp"
#include "platform/platform.hpp"

namespace janus::driver {

// -- Hashes

// This is 128-bit FNV-1a. It takes a few lines, and collisions are negligible for a build cache.
void ContentHash::mix(std::string_view bytes)
{
    constexpr Wide prime = (Wide{1} << 88) | 0x13b;
    for (char byte : bytes) {
        state_ ^= static_cast<unsigned char>(byte);
        state_ *= prime;
    }
}

ContentHash& ContentHash::add(std::uint64_t number)
{
    std::array<char, sizeof(number)> bytes{};
    std::memcpy(bytes.data(), &number, sizeof(number));
    mix({bytes.data(), bytes.size()});
    return *this;
}

ContentHash& ContentHash::add(std::string_view piece)
{
    add(static_cast<std::uint64_t>(piece.size()));
    mix(piece);
    return *this;
}

ContentHash& ContentHash::add_status(std::filesystem::path const& file)
{
    add(file.string());
    if (struct stat status{}; ::stat(file.c_str(), &status) == 0) {
        timespec const modified = platform::modification_time(status);
        add(static_cast<std::uint64_t>(status.st_size));
        add(static_cast<std::uint64_t>(modified.tv_sec));
        add(static_cast<std::uint64_t>(modified.tv_nsec));
    }
    return *this;
}

std::string ContentHash::text() const
{
    return fmt::format("{:016x}{:016x}", static_cast<std::uint64_t>(state_ >> 64),
                       static_cast<std::uint64_t>(state_));
}

std::string hash_of(std::string_view content)
{
    return ContentHash{}.add(content).text();
}

// -- Inputs

namespace {

std::string hash_or_absent(std::optional<std::string_view> content)
{
    return content ? hash_of(*content) : "absent";
}

constexpr char status_mark = '@';

// A package manager or `cp -p` can keep the size and the modification time, but not the inode
// and the time of the last change of status.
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
    return std::ranges::all_of(hashes_, [](auto const& file) {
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

// -- Dependency files

namespace {

void append_escaped(std::string& text, std::string_view path)
{
    for (std::size_t index = 0; index < path.size(); ++index) {
        char const character = path[index];
        if (character == ' ' || character == '#') {
            // A backslash before an escaped character would be read as part of the escape.
            for (std::size_t back = index; back > 0 && path[back - 1] == '\\'; --back) {
                text += '\\';
            }
            text += '\\';
        } else if (character == '$') {
            text += '$';
        }
        text += character;
    }
}

} // namespace

std::string depfile_text(std::string_view target, std::span<std::string const> sources)
{
    std::string text;
    append_escaped(text, target);
    text += ':';
    for (std::string const& source : sources) {
        text += " \\\n  ";
        append_escaped(text, source);
    }
    text += '\n';
    return text;
}

std::vector<std::string> prerequisites(std::string_view rule)
{
    std::vector<std::string> files;
    std::string file;
    std::size_t const colon = rule.find(": ");
    auto const end_file = [&] {
        if (!file.empty()) {
            files.push_back(std::move(file));
        }
        file.clear();
    };
    // Make escapes a space or `#` with a backslash and `$` as `$$`. A backslash continues a line.
    for (std::size_t at = colon == std::string_view::npos ? rule.size() : colon + 2;
         at < rule.size(); ++at) {
        char const letter = rule[at];
        char const next = at + 1 < rule.size() ? rule[at + 1] : '\0';
        if (letter == '\\' && (next == ' ' || next == '#')) {
            file += next;
            ++at;
        } else if (letter == '\\' && next == '\n') {
            ++at;
        } else if (letter == '$' && next == '$') {
            file += '$';
            ++at;
        } else if (letter == ' ' || letter == '\n') {
            end_file();
        } else {
            file += letter;
        }
    }
    end_file();
    return files;
}

} // namespace janus::driver

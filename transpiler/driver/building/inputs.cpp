#include "driver/building/inputs.hpp"

#include "driver/building/content_hash.hpp"
#include "driver/disk.hpp"

#include <algorithm>
#include <iomanip>
#include <sstream>

namespace janus::driver {

namespace {

std::string hash_or_absent(std::optional<std::string_view> content)
{
    return content ? hash_of(*content) : "absent";
}

} // namespace

void Inputs::add(std::filesystem::path const& file, std::optional<std::string_view> content)
{
    hashes_.emplace(std::filesystem::absolute(file).lexically_normal().string(),
                    hash_or_absent(content));
}

void Inputs::add(Inputs const& others)
{
    hashes_.insert(others.hashes_.begin(), others.hashes_.end());
}

bool Inputs::are_unchanged() const
{
    return std::all_of(hashes_.begin(), hashes_.end(), [](auto const& file) {
        return hash_or_absent(Disk{}.read(file.first)) == file.second;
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

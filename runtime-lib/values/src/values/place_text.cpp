#include "values/place_text.hpp"

#include <vector>

#include <janus/result.hpp>
#include <janus/values/header_lines.hpp>

namespace janus {

namespace {

struct KnownHeader {
    std::string_view header;
    std::string_view source;
    std::vector<std::pair<int, int>> lines;

    bool is(std::string_view file) const
    {
        return file == header ||
               (file.ends_with(header) && file[file.size() - header.size() - 1] == '/');
    }
    // Returns the corresponding line of the Janus source, or 0 if there is none.
    int source_line(int header_line) const
    {
        int found = 0;
        for (auto const& [from, source_from] : lines) {
            if (from > header_line) {
                break;
            }
            found = source_from == 0 ? 0 : source_from + header_line - from;
        }
        return found;
    }
};

std::vector<KnownHeader>& known_headers()
{
    static auto& headers = *new std::vector<KnownHeader>; // written before `main` only
    return headers;
}

} // namespace

HeaderLines::HeaderLines(char const* header, char const* source,
                         std::initializer_list<std::pair<int, int>> lines)
{
    known_headers().push_back({header, source, lines});
}

namespace detail {

std::string place_text(std::source_location where)
{
    return place_text(where.file_name(), static_cast<int>(where.line()));
}

std::string place_text(std::string_view file, int line)
{
    // The longest name wins, because the path of `shop/cart` also ends with that of `cart`.
    KnownHeader const* found = nullptr;
    for (KnownHeader const& known : known_headers()) {
        if (known.is(file) && (found == nullptr || known.header.size() > found->header.size())) {
            found = &known;
        }
    }
    if (int const source = found == nullptr ? 0 : found->source_line(line); source != 0) {
        return std::string(found->source) + ':' + std::to_string(source);
    }
    return std::string(file) + ':' + std::to_string(line);
}

bool is_in_program(std::source_location where)
{
    return place_in_program(where, {}, __FILE__).line() != 0;
}

std::string at_place(std::source_location where)
{
    return is_in_program(where) ? " at " + place_text(where) : std::string();
}

} // namespace detail

} // namespace janus

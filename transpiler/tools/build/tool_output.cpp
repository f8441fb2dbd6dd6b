#include "build/tool_output.hpp"

#include "build/flag_words.hpp"

#include <cctype>
#include <sstream>

namespace janus::driver {

namespace {

/// Returns the text between the two marks, from each line that has both.
Words texts_between(std::string const& output, std::string_view before, std::string_view after)
{
    Words texts;
    std::istringstream lines{output};
    for (std::string line; std::getline(lines, line);) {
        std::size_t const begin = line.find(before);
        std::size_t const end = line.rfind(after);
        if (begin != line.npos && end != line.npos && begin + before.size() < end) {
            add_once(texts, line.substr(begin + before.size(), end - begin - before.size()));
        }
    }
    return texts;
}

} // namespace

std::string missing_header(std::string const& tool_output)
{
    Words const headers = joined(texts_between(tool_output, "fatal error: ", ": No such file"),
                                 texts_between(tool_output, "fatal error: '", "' file not found"));
    return headers.empty() ? "" : headers.front();
}

bool has_located_error(std::string const& tool_output)
{
    for (std::string const& place : texts_between(tool_output, ":", ": error: ")) {
        if (std::isdigit(static_cast<unsigned char>(place.back()))) {
            return true;
        }
    }
    return false;
}

Words undefined_symbols(std::string const& tool_output)
{
    Words symbols = texts_between(tool_output, "undefined symbol: ", "");
    for (char const* mark : {"undefined reference to `", "undefined reference to '",
                             "undefined reference to symbol '"}) {
        for (std::string const& symbol : texts_between(tool_output, mark, "'")) {
            symbols.push_back(symbol.substr(0, symbol.find('@'))); // without its version
        }
    }
    for (std::string const& symbol : texts_between(tool_output, "\"", "\", referenced from:")) {
        symbols.push_back(symbol.substr(symbol.starts_with('_') ? 1 : 0));
    }
    return symbols;
}

bool has_duplicate_symbol(std::string const& tool_output)
{
    return tool_output.find("duplicate symbol") != std::string::npos ||
           tool_output.find("multiple definition of") != std::string::npos;
}

} // namespace janus::driver

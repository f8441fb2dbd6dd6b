#include "build/depfile.hpp"

namespace janus::driver {

static void append_escaped(std::string& text, std::string_view path)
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

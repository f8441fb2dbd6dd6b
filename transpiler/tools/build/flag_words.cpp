#include "build/flag_words.hpp"

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <sstream>

namespace janus::driver {

Words split_shell_words(std::string_view text)
{
    Words words(1);
    char quote = '\0';
    for (std::size_t at = 0; at < text.size(); ++at) {
        char const letter = text[at];
        if (letter == '\\' && quote != '\'' && at + 1 < text.size()) {
            words.back() += text[++at];
        } else if (letter == quote) {
            quote = '\0';
        } else if (quote == '\0' && (letter == '"' || letter == '\'')) {
            quote = letter;
        } else if (quote == '\0' && std::isspace(static_cast<unsigned char>(letter))) {
            words.emplace_back();
        } else {
            words.back() += letter;
        }
    }
    std::erase(words, "");
    return words;
}

Words with_absolute_folders(Words const& flags)
{
    Words result;
    for (std::size_t at = 0; at < flags.size(); ++at) {
        std::string flag = flags[at];
        for (std::string const option : {"-I", "-L", "-isystem", "-l", "-D"}) {
            if (flag == option && at + 1 < flags.size()) {
                flag += flags[++at];
            }
            if (flag.starts_with(option) && option != "-l" && option != "-D") {
                flag = option +
                       (std::filesystem::current_path() / flag.substr(option.size())).string();
            }
        }
        result.push_back(flag);
    }
    return result;
}

Words folders_in_list(std::string const& list)
{
    Words folders;
    std::istringstream parts{list};
    for (std::string folder; std::getline(parts, folder, ':');) {
        folders.push_back(std::filesystem::current_path() / folder);
    }
    return folders;
}

Words folders_in_variable(char const* name)
{
    char const* const value = std::getenv(name);
    return folders_in_list(value ? value : "");
}

bool is_library_file(std::string_view text)
{
    return text.ends_with(".a") || text.ends_with(".o") || text.ends_with(".so") ||
           text.ends_with(".dylib") || text.find(".so.") != text.npos;
}

void add_once(Words& words, std::string const& word)
{
    if (std::ranges::find(words, word) == words.end()) {
        words.push_back(word);
    }
}

} // namespace janus::driver

#include "build/compiler_flags.hpp"

#include <algorithm>
#include <cctype>
#include <set>
#include <sstream>

#include "driver/disk.hpp"

namespace janus::driver {

namespace fs = std::filesystem;

// -- Flags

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
    return folders_in_list(environment_variable(name));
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

// -- The search for headers

namespace {

/// Follows `#include` lines without a preprocessor, so it may find more files than a compiler
/// reads.
class IncludeScan {
public:
    explicit IncludeScan(HeaderSearch const& search) : search_(search) {}

    /// Looks for an included file, first in `nearest` folders.
    void look_for(std::string const& name, Words const& nearest)
    {
        bool const is_absolute = name.starts_with('/');
        for (std::string const& folder :
             is_absolute ? Words{"/"} : joined(nearest, search_.own_folders)) {
            if (scan(fs::path{folder} / name)) {
                return;
            }
        }
        for (std::string const& folder : joined(search_.library_folders, {"/usr/local/include"})) {
            found.add_status(fs::path{folder} / name);
        }
    }

    Inputs found;

private:
    /// Returns whether the file exists.
    bool scan(fs::path const& file)
    {
        if (present_.contains(file)) {
            return true;
        }
        std::optional<std::string> const text = Disk{}.read(file.string());
        found.add(file, text);
        if (!text) {
            return false;
        }
        present_.insert(file);
        // Without the real folder, two files that include each other through `..` would have ever
        // longer paths.
        std::error_code error;
        std::string const folder = fs::canonical(file.parent_path(), error);
        constexpr std::string_view word = "include"; // also the end of __has_include
        for (std::size_t at = text->find(word); at != word.npos; at = text->find(word, at + 1)) {
            std::size_t const open = text->find_first_not_of(" \t(", at + word.size());
            char const bracket = open == word.npos ? '\0' : (*text)[open];
            if (bracket == '"' || bracket == '<') {
                std::size_t const close = text->find_first_of("\">\n", open + 1);
                if (close != word.npos && close != open + 1 && (*text)[close] != '\n') {
                    look_for(text->substr(open + 1, close - open - 1),
                             bracket == '"' ? Words{folder} : Words{});
                }
            }
        }
        return true;
    }

    HeaderSearch const& search_;
    std::set<std::string> present_;
};

} // namespace

Words HeaderSearch::arguments() const
{
    Words words;
    for (std::string const& folder : joined(own_folders, library_folders)) {
        words.push_back("-I" + folder);
    }
    return joined(words, flags);
}

Inputs scan_includes(HeaderSearch const& search)
{
    IncludeScan scan{search};
    for (std::string const& name : search.first_files) {
        scan.look_for(name, {});
    }
    return std::move(scan.found);
}

} // namespace janus::driver

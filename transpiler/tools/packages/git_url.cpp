#include "packages/git_url.hpp"

#include <algorithm>
#include <cctype>
#include <sstream>

namespace janus::driver {

bool is_git_path(std::string_view url)
{
    return url.find(':') == url.npos;
}

std::string_view git_url_problem(std::string_view url)
{
    constexpr std::string_view invalid =
        "'git' must be a URL with https, http, ssh, git or file, an address such as "
        "\"git@host:geo.git\", or the path of a repository";
    if (url.empty() || url.starts_with('-') ||
        std::ranges::any_of(url, [](unsigned char letter) { return std::iscntrl(letter) != 0; })) {
        return invalid;
    }
    if (is_git_path(url) || url.starts_with("file:///")) {
        return {};
    }
    std::size_t const mark = url.find("://");
    std::string_view const scheme = mark == url.npos ? "ssh" : url.substr(0, mark);
    std::string_view const rest = mark == url.npos ? url : url.substr(mark + 3);
    std::size_t const at = rest.rfind('@');
    if (rest.find_first_of("?#") != rest.npos ||
        (at != rest.npos && (scheme != "ssh" || rest.find_first_of(":%") < at))) {
        return "the URL must not contain credentials or a query; let an SSH key or git's "
               "credential helper sign in";
    }
    std::string_view const host = at == rest.npos ? rest : rest.substr(at + 1);
    bool const is_known =
        scheme == "https" || scheme == "http" || scheme == "ssh" || scheme == "git";
    bool const names_helper = rest.find("::") < rest.find('['); // such as ext::COMMAND
    bool const is_option = rest.starts_with('-') || host.find_first_of("-%") == 0;
    return is_known && !names_helper && !is_option && !host.empty() ? "" : invalid;
}

std::string without_git_credentials(std::string const& output)
{
    std::string shown;
    std::istringstream lines{output};
    for (std::string line; std::getline(lines, line);) {
        std::erase_if(line, [](unsigned char letter) { return std::iscntrl(letter) != 0; });
        if (line.empty() || line.starts_with("remote:")) {
            continue;
        }
        shown += "\n ";
        std::istringstream words{line};
        for (std::string word; words >> word;) {
            std::size_t const at = word.rfind('@');
            shown += ' ';
            shown += word.find("://") != word.npos ? "(the URL)"
                                                   : word.substr(at == word.npos ? 0 : at + 1);
        }
    }
    return shown;
}

} // namespace janus::driver

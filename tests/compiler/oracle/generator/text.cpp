#include "text.hpp"

#include <cassert>

namespace janus::oracle {

std::string fill(std::string_view pattern, std::initializer_list<std::string> pieces)
{
    std::string text;
    for (std::string const& piece : pieces) {
        std::size_t const hole = pattern.find('@');
        assert(hole != std::string_view::npos);
        text.append(pattern.substr(0, hole)).append(piece);
        pattern.remove_prefix(hole + 1);
    }
    return text.append(pattern);
}

std::string join(Texts const& texts, std::string_view separator)
{
    std::string joined;
    for (std::string const& text : texts) {
        if (!text.empty()) {
            joined.append(joined.empty() ? "" : separator).append(text);
        }
    }
    return joined;
}

std::string indented(Texts const& statements)
{
    std::string const lines = join(statements, "\n");
    std::string text = lines.empty() ? "" : "\n    ";
    for (char const letter : lines) {
        text += letter == '\n' ? "\n    " : std::string(1, letter);
    }
    return text + "\n";
}

std::string braces(Texts const& members)
{
    return "{" + indented(members) + "}";
}

std::string block(Texts const& statements)
{
    return "do" + indented(statements) + "end";
}

} // namespace janus::oracle

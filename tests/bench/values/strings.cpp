// The plain C++ version of strings.jan.
#include <cctype>
#include <charconv>
#include <cstdio>
#include <string>
#include <string_view>
#include <vector>

using Strings = std::vector<std::string>;

static std::string log_line(long i)
{
    return std::to_string(i * 7919) + ", " + (i % 3 == 0 ? "POST" : "GET") + " , /Shop/Items/" +
           std::to_string(i % 97) + "/Reviews ," + std::to_string(i % 4 == 0 ? 503 : 200) +
           ", took " + std::to_string(i % 1000) + " ms in all";
}

static Strings split(std::string_view text, char separator)
{
    Strings parts;
    while (!text.empty()) {
        std::size_t const at = text.find(separator);
        if (at != 0) {
            parts.emplace_back(text.substr(0, at));
        }
        text.remove_prefix(at == text.npos ? text.size() : at + 1);
    }
    return parts;
}

static std::string trim(std::string const& text)
{
    std::size_t const first = text.find_first_not_of(' ');
    return text.substr(first, text.find_last_not_of(' ') + 1 - first);
}

static long number(std::string_view text)
{
    long value = 0;
    std::from_chars(text.data(), text.data() + text.size(), value);
    return value;
}

int main(int, char** arguments)
{
    std::string text;
    for (long i = 0, count = number(arguments[1]); i < count; ++i) {
        text += log_line(i);
        text += '\n';
    }
    Strings report;
    long millis = 0;
    for (std::string const& line : split(text, '\n')) {
        Strings const fields = split(line, ',');
        std::string path = trim(fields[2]);
        for (char& letter : path) {
            letter = static_cast<char>(std::tolower(letter));
        }
        millis += number(split(fields[4], ' ')[1]);
        if (path.starts_with("/shop") && number(fields[3]) >= 500) {
            for (char& letter : path) {
                letter = letter == '/' ? '.' : letter;
            }
            report.push_back(trim(fields[1]) + " " + path);
        }
    }
    std::string joined;
    for (std::string const& line : report) {
        joined += joined.empty() ? "" : "; ";
        joined += line;
    }
    std::printf("%ld %zu %zu\n", millis, report.size(), joined.size());
}

#include "semantics/declare/test_name.hpp"

namespace janus::semantics {

std::string test_name(std::string_view title)
{
    constexpr std::size_t max_length = 48;
    std::string name = "test";
    bool gap = true;
    for (char const letter : title.substr(0, max_length)) {
        bool const fits = (letter >= 'a' && letter <= 'z') || (letter >= 'A' && letter <= 'Z') ||
                          (letter >= '0' && letter <= '9');
        if (fits && gap) {
            name += '_';
        }
        if (fits) {
            name += letter;
        }
        gap = !fits;
    }
    return name;
}

} // namespace janus::semantics

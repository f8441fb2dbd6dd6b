// Tests that a WebSocket keeps reading after frames that fill its flow-control window.

#include "site.hpp"

namespace api_test {

TEST_CASE("a socket reads the frames that follow a large one", "[api]")
{
    Site site;
    Browser& ann = site.open("ann");
    std::size_t id = 0;
    for (std::size_t const padding : {70'000U, 0U, 1'000'000U, 65'536U, 0U}) {
        ann.send(fmt::format(R"(["call",{},"Room",["ann"],"Do",{{"number":1}}{}])", ++id,
                             std::string(padding, ' ')));
        site.pass(seconds(2));
        CHECK(ann.others.back() == fmt::format(R"(["reply",{0},{0}])", id));
    }
}

} // namespace api_test

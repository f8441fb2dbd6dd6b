// Tests which `tracestate` a trace passes on.

#include <catch2.hpp>

#include <fmt/format.h>

#include "observe/span_context.hpp"

namespace span_context_test {

std::string passed_on(std::string const& state)
{
    constexpr char const* parent = "00-11111111111111111111111111111111-2222222222222222-00";
    return janus::detail::SpanContext::from_headers(parent, state).value().state.to_std();
}

TEST_CASE("only a valid tracestate is passed on", "[spans]")
{
    std::string full = "k=1";
    for (int i = 1; i < 32; ++i) {
        full += fmt::format(",k{}=1", i);
    }
    std::string const longest(256, 'x');
    for (std::string const& valid :
         {full, longest + "=1", "a=" + longest, std::string("1_-*/@z= !~,b=2")}) {
        CHECK(passed_on(valid) == valid);
    }
    CHECK(passed_on(" a=1 \t,, \tb=2,a=3,") == "a=1,b=2");
    for (std::string const& invalid : std::vector<std::string>{
             "RED=1", "a=1=2", "a", "a=", "a= ", "=1", "@a=1", "a.b=1", "a =1", "a=1\t2", "a=\x7f",
             "a=\xc3\xa9", full, longest + "x=1", "a=x" + longest}) {
        CAPTURE(invalid);
        CHECK(passed_on("good=1," + invalid).empty());
    }
}

} // namespace span_context_test

#include "build/side_by_side.hpp"

#include <catch2.hpp>

using janus::driver::side_by_side;

TEST_CASE("each line of C++ is shown beside its source line")
{
    std::string const source = "func main() do\n"
                               "    // why\n"
                               "    f()\n"
                               "    g()\n"
                               "end\n";
    std::string const generated = "void main_()\n"
                                  "{\n"
                                  "#line 3 \"a.jan\"\n"
                                  "    f();\n"
                                  "    g();\n"
                                  "#line 7 \"a.jan.cpp\"\n"
                                  "}\n";
    CHECK(side_by_side(source, "a.jan", generated) == "               | void main_()\n"
                                                      "               | {\n"
                                                      "func main() do |\n"
                                                      "    // why     |\n"
                                                      "    f()        |     f();\n"
                                                      "    g()        |     g();\n"
                                                      "               | }\n"
                                                      "end            |\n");
}

TEST_CASE("a line that became several is shown once")
{
    CHECK(side_by_side("ask\n", "a.jan", "#line 1 \"a.jan\"\none\n#line 1\ntwo\n") ==
          "ask | one\n"
          "    | two\n");
    // A directive without a file stays in the current one, and a comment takes no line either.
    CHECK(side_by_side("f\ng\n", "a.jan", "#line 1 \"a.jan\"\nf\n// why\n#line 2\ng\n") ==
          "f | f\n  | // why\ng | g\n");
    CHECK(side_by_side("f\n", "a.jan", "#line 5 \"b.jan\"\n#line 1\ng\n") == "  | g\nf |\n");
    // The opening brace takes no line of the source.
    CHECK(side_by_side("f\nbody\n", "a.jan", "#line 1 \"a.jan\"\nf()\n{\n#line 2 \"a.jan\"\ng\n") ==
          "f    | f()\n     | {\nbody | g\n");
    CHECK(side_by_side("", "a.jan", "x\n#line 9 \"a.jan\"\ny\n") == " | x\n | y\n");
}

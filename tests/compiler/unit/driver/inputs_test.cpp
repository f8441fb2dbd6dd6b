#include "build/inputs.hpp"
#include "build/output_file.hpp"

#include <catch2.hpp>
#include <filesystem>
#include <fstream>
#include <sstream>

using namespace janus::driver;

TEST_CASE("the rule a compiler writes is read with its escapes")
{
    using Files = std::vector<std::string>;
    CHECK(prerequisites("a.o: a.cpp b.hpp \\\n  /two\\ words/c.hpp d$$e.hpp\n") ==
          Files{"a.cpp", "b.hpp", "/two words/c.hpp", "d$e.hpp"});
    CHECK(prerequisites("no rule") == Files{});
    CHECK(prerequisites("a.o: one\\#two\n") == Files{"one#two"});
}

TEST_CASE("recorded inputs are valid until one of them changes, disappears or appears")
{
    TemporaryFolder const folder{std::filesystem::temp_directory_path()};
    auto const path = folder.path() / "odd \"name\n.hpp";
    std::ofstream{path} << "one";
    Inputs written;
    written.add(path, "one");
    written.add(folder.path() / "absent", std::nullopt);
    std::istringstream note{written.text()};
    Inputs const inputs = Inputs::read(note);
    CHECK(inputs.are_unchanged());
    std::ofstream{path} << "two";
    CHECK_FALSE(inputs.are_unchanged());
    std::filesystem::remove(path);
    CHECK_FALSE(inputs.are_unchanged());
    std::ofstream{path} << "one";
    CHECK(inputs.are_unchanged());
    std::ofstream{folder.path() / "absent"} << "";
    CHECK_FALSE(inputs.are_unchanged());
}

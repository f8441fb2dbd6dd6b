// Generates random Janus programs and computes their expected behaviour. oracle.sh compares that
// with the behaviour of the compiled programs.
#include "diagnostics/render.hpp"
#include "driver/compile.hpp"
#include "driver/disk.hpp"
#include "generator/generator.hpp"
#include "interpreter/interpreter.hpp"
#include "syntax/parser.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <sstream>
#include <stdexcept>

namespace {

using namespace janus;
using oracle::Outcome;

constexpr char const* usage = R"(usage: oracle write FOLDER SEED...
           Writes the programs pSEED.jan, the modules they import, and pSEED.expected with the
           output of each. Prints a line for each seed: the seed, and then `returns`, `panics CODE`
           or `incomparable REASON`. The seeds must differ only in their last two digits.
       oracle run FILE...
           Interprets the program that consists of the files.
       oracle translate FILE FOLDER
           Writes the C++ for the file and for all that it imports, as `janusc run` does.
)";

/// Parses modules and keeps their text and their syntax trees alive.
class Modules {
public:
    ast::Module const* parse(std::string const& path, std::string text)
    {
        diagnostics::Diagnostics diagnostics;
        trees_.push_back(syntax::parse(sources_.add(path, path, std::move(text)), diagnostics));
        if (diagnostics.has_errors()) {
            throw std::runtime_error(diagnostics::render_text(diagnostics, sources_));
        }
        return &trees_.back();
    }

private:
    source::SourceSet sources_;
    std::deque<ast::Module> trees_;
};

void write_file(std::filesystem::path const& path, std::string const& text)
{
    std::ofstream file(path);
    if (!(file << text).flush()) {
        throw std::runtime_error(fmt::format("cannot write '{}'", path.string()));
    }
}

std::string read_file(std::string const& path)
{
    std::ostringstream text;
    if (!(text << std::ifstream(path).rdbuf())) {
        throw std::runtime_error(fmt::format("cannot read '{}'", path));
    }
    return text.str();
}

std::string ending_of(Outcome const& outcome)
{
    if (outcome.ending == Outcome::Ending::returned) {
        return "returns";
    }
    return (outcome.ending == Outcome::Ending::panicked ? "panics " : "incomparable ") +
           outcome.detail;
}

Outcome interpret(std::vector<ast::Module const*> const& program, std::string const& name)
{
    try {
        return oracle::interpret(program);
    } catch (oracle::Unsupported const& unsupported) {
        throw std::runtime_error(
            fmt::format("{}: the interpreter does not support {}", name, unsupported.construct));
    }
}

void write_programs(std::filesystem::path const& folder, std::span<std::string const> seeds)
{
    std::uint64_t const family_number = std::stoull(seeds[0]) / oracle::TypeFamily::size;
    oracle::TypeFamily const family(family_number);
    Modules modules;
    auto const add = [&](oracle::GeneratedModule const& module) {
        std::filesystem::path const path = folder / (module.name + ".jan");
        write_file(path, module.text);
        return modules.parse(path.string(), module.text);
    };
    std::filesystem::create_directories(folder);
    std::vector const imported{
        add({"shared", read_file(JANUS_ORACLE_FOLDER "/shared.jan")}),
        add({"grain_driver", read_file(JANUS_ORACLE_FOLDER "/grain_driver.jan")}),
        add({"types", family.module})};
    for (std::string const& seed : seeds) {
        if (std::stoull(seed) / oracle::TypeFamily::size != family_number) {
            throw std::runtime_error(fmt::format(
                "the seeds {} and {} use different types; write them to different folders",
                seeds[0], seed));
        }
        std::vector<ast::Module const*> program = imported;
        for (auto const& module : oracle::random_program(std::stoull(seed), family)) {
            program.push_back(add(module));
        }
        Outcome const outcome = interpret(program, "seed " + seed);
        write_file(folder / fmt::format("p{}.expected", seed), outcome.output);
        fmt::print("{} {}\n", seed, ending_of(outcome));
    }
}

int run_program(std::span<std::string const> paths)
{
    Modules modules;
    std::vector<ast::Module const*> program;
    for (std::string const& path : paths) {
        program.push_back(modules.parse(path, read_file(path)));
    }
    Outcome const outcome = interpret(program, paths[0]);
    fmt::print("{}", outcome.output);
    if (outcome.ending == Outcome::Ending::returned) {
        return 0;
    }
    fmt::print(stderr, "{}\n", ending_of(outcome));
    return 1;
}

/// `janusc compile` cannot do this: it writes only the files that are named, and files that are
/// named together all see each other.
int translate(std::string const& path, std::filesystem::path const& folder)
{
    driver::Options options;
    options.load.files = {path};
    options.load.emit_imports = true;
    options.goal = driver::Goal::generate;
    auto const result = driver::compile(driver::Disk(), options);
    fmt::print(stderr, "{}", diagnostics::render_text(result->diagnostics, result->loaded.sources));
    std::filesystem::create_directories(folder);
    for (driver::GeneratedFile const& file : result->generated) {
        write_file(folder / file.name, file.text);
    }
    return result->ok() ? 0 : 1;
}

} // namespace

int main(int argc, char** argv)
{
    std::vector<std::string> const words(argv + 1, argv + argc);
    try {
        if (words.size() >= 3 && words[0] == "write") {
            write_programs(words[1], std::span(words).subspan(2));
            return 0;
        }
        if (words.size() >= 2 && words[0] == "run") {
            return run_program(std::span(words).subspan(1));
        }
        if (words.size() == 3 && words[0] == "translate") {
            return translate(words[1], words[2]);
        }
        fmt::print(stderr, "{}", usage);
    } catch (std::exception const& error) {
        fmt::print(stderr, "oracle: {}\n", error.what());
    }
    return 2;
}

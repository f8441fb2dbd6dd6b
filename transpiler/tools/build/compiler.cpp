#include "build/compiler.hpp"

#include "build/content_hash.hpp"
#include "build/process.hpp"

#include <cstdlib>
#include <fmt/format.h>
#include <fstream>
#include <sstream>

namespace janus::driver {

namespace {

namespace fs = std::filesystem;

/// Returns the number that a macro stands for in the output of `-dM`, or 0.
int macro_value(std::string const& macros, std::string_view name)
{
    std::string const definition = fmt::format("#define {} ", name);
    std::size_t const at = macros.find(definition);
    return at == macros.npos ? 0 : std::atoi(macros.c_str() + at + definition.size());
}

bool is_script(fs::path const& program)
{
    std::ifstream file{program};
    return file.get() == '#' && file.get() == '!';
}

} // namespace

std::string CompilerVersion::text() const
{
    return fmt::format("{} {}.{}", is_clang ? "clang" : "g++", major, minor);
}

std::vector<fs::path> find_programs(std::string const& name)
{
    std::vector<fs::path> found;
    auto const consider = [&found](fs::path const& candidate) {
        if (std::error_code error; fs::is_regular_file(candidate, error)) {
            found.push_back(candidate);
        }
    };
    if (name.find('/') != name.npos) {
        consider(name);
        return found;
    }
    char const* const path = std::getenv("PATH");
    std::istringstream folders{path ? path : "/usr/local/bin:/usr/bin:/bin"};
    for (std::string folder; std::getline(folders, folder, ':');) {
        consider(fs::path{folder} / name);
    }
    return found;
}

std::optional<CompilerVersion> query_compiler(std::string const& command)
{
    ChildProcess preprocessor{{command, "-dM", "-E", "-x", "c++", "/dev/null"}, "."};
    if (preprocessor.finish() != 0) {
        return std::nullopt;
    }
    std::string const& macros = preprocessor.output();
    // clang defines the macros of g++ as well.
    if (int const major = macro_value(macros, "__clang_major__")) {
        return CompilerVersion{true, major, macro_value(macros, "__clang_minor__")};
    }
    if (int const major = macro_value(macros, "__GNUC__")) {
        return CompilerVersion{false, major, macro_value(macros, "__GNUC_MINOR__")};
    }
    return std::nullopt;
}

std::optional<CompilerVersion> query_compiler_cached(std::string const& command,
                                                     BuildCache const& cache)
{
    std::vector<fs::path> const files = find_programs(command);
    // A script is never cached, because the compiler that it runs can change without the script.
    if (files.empty() || is_script(files.front())) {
        return query_compiler(command);
    }
    ContentHash hash;
    hash.add_status(files.front());
    // A link to ccache runs the next program of the same name.
    for (fs::path const& namesake : find_programs(files.front().filename())) {
        hash.add_status(namesake);
    }
    std::string const name = "compiler-" + hash.text();

    std::istringstream cached{cache.find_text(name).value_or("")};
    if (CompilerVersion known; cached >> known.is_clang >> known.major >> known.minor) {
        return known;
    }
    std::optional<CompilerVersion> const reply = query_compiler(command);
    if (reply && !cache.prepare()) {
        cache.store_text(name,
                         fmt::format("{:d} {} {}\n", reply->is_clang, reply->major, reply->minor));
    }
    return reply;
}

} // namespace janus::driver

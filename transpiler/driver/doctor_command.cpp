#include "build/process.hpp"
#include "build/toolchain.hpp"
#include "driver/commands.hpp"
#include "driver/gdb.hpp"
#include "platform/platform.hpp"

#include <dlfcn.h>
#include <fmt/format.h>

namespace janus::driver {

namespace {

/// Prints one line for each check, and remembers whether a required one has failed.
class Checkup {
public:
    /// Reports something without which no program can be built. An empty `problem` means none.
    void require(std::string_view subject, std::string_view problem)
    {
        print("MISSING", subject, problem);
        can_build_ = can_build_ && problem.empty();
    }

    /// Reports something that only some commands or programs need.
    static void recommend(std::string_view subject, std::string_view problem)
    {
        print("optional", subject, problem);
    }

    [[nodiscard]] bool can_build() const { return can_build_; }

private:
    static void print(std::string_view verdict, std::string_view subject, std::string_view problem)
    {
        if (problem.empty()) {
            fmt::print("{:10}{}\n", "ok", subject);
        } else {
            fmt::print("{:10}{}: {}\n", verdict, subject, problem);
        }
    }

    bool can_build_ = true;
};

std::string toolchain_problem(std::variant<Toolchain, ToolchainError> const& found)
{
    auto const* const error = std::get_if<ToolchainError>(&found);
    return error ? error->text : "";
}

/// Returns the first error that the preprocessor finds in the runtime's headers.
std::string header_problem(Toolchain const& toolchain)
{
    ChildProcess preprocessor{
        joined(joined({toolchain.compiler}, toolchain.compile_flags),
               {"-M", "-MF", "/dev/null", "-include", "janus/actor.hpp", "-x", "c++", "/dev/null"}),
        "."};
    if (preprocessor.finish() == 0) {
        return "";
    }
    std::string_view error = preprocessor.output();
    if (std::size_t const at = error.find("error: "); at != error.npos) {
        error.remove_prefix(at);
    }
    bool const is_boost = error.substr(0, error.find('\n')).find("boost/") != error.npos;
    return fmt::format("{}; {}", error.substr(0, error.find('\n')),
                       is_boost ? "install Boost 1.81 or later (Debian 12: libboost1.81-dev)"
                                : "check JANUS_CXXFLAGS, or install Janus and the compiler again");
}

void check_compiler(Checkup& checkup, Toolchain const& toolchain)
{
    // These versions must match cmake/JanusCompilers.cmake.
    constexpr int oldest_gcc = 12;
    constexpr int oldest_clang = 16;
    std::string const hint =
        fmt::format("install g++ {} or clang {}, or a later one; JANUS_CXX names another compiler",
                    oldest_gcc, oldest_clang);
    std::string const subject = fmt::format("C++ compiler {}", toolchain.compiler);
    std::optional<CompilerVersion> const version = query_compiler(toolchain.compiler);
    if (!version) {
        checkup.require(subject, fmt::format("it does not run as g++ or clang; {}", hint));
    } else if (version->major < (version->is_clang ? oldest_clang : oldest_gcc)) {
        checkup.require(subject, fmt::format("{} is too old; {}", version->text(), hint));
    } else {
        checkup.require(fmt::format("{} ({})", subject, version->text()), "");
        checkup.require("headers", header_problem(toolchain));
    }
}

void check_speed(Toolchain const& quick, BuildCache const& cache)
{
    Checkup::recommend("clang for `janusc run`",
                       quick.is_clang ? "" : "builds are slower without it; install clang-19");
    if (!platform::fast_linkers(quick.format).empty()) {
        Checkup::recommend("fast linker", !quick.fast_link_flags.empty() ? "" : "install mold");
    }
    std::error_code ignored;
    Checkup::recommend("precompiled runtime",
                       std::filesystem::exists(quick.precompiled(), ignored)
                           ? ""
                           : "builds are slower without it; run `janusc cache precompile` as the "
                             "owner of the installation");
    auto const problem = cache.prepare();
    Checkup::recommend(fmt::format("build cache {}", cache.folder().string()),
                       problem ? fmt::format("{}; JANUS_CACHE_DIR names another folder", *problem)
                               : "");
}

} // namespace

int doctor_command(CommandLine const& line)
{
    Checkup checkup;
    auto const release = find_toolchain(BuildMode::release, nullptr);
    checkup.require("runtime and its libraries", toolchain_problem(release));
    if (auto const* const toolchain = std::get_if<Toolchain>(&release)) {
        check_compiler(checkup, *toolchain);
        Checkup::recommend("libraries for `janusc build --static`",
                           toolchain_problem(find_toolchain(BuildMode::release_static, nullptr)));
    }
    auto const quick = find_toolchain(BuildMode::quick, nullptr);
    if (auto const* const toolchain = std::get_if<Toolchain>(&quick)) {
        check_speed(*toolchain, cache_of(line));
    }
    Checkup::recommend(
        "libpq for PostgreSQL stores",
        ::dlopen(platform::libpq_name, RTLD_LAZY) ? "" : "install it (Debian and Ubuntu: libpq5)");
    Checkup::recommend("gdb for `--gdb`",
                       find_programs(gdb_program()).empty() ? "install gdb" : "");
    Checkup::recommend("gdb for `janusc dap`", debug_adapter_problem());
    Checkup::recommend("CMake for mixed projects",
                       find_programs("cmake").empty() ? "install cmake" : "");
    fmt::print("{}\n", checkup.can_build() ? "This machine can build Janus programs."
                                           : "This machine cannot build Janus programs yet.");
    return checkup.can_build() ? 0 : 1;
}

} // namespace janus::driver

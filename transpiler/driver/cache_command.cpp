#include "build/precompiled_header.hpp"
#include "driver/commands.hpp"

#include <fmt/format.h>

namespace janus::driver {

namespace {

int precompile_for_installation()
{
    auto const found = find_toolchain(BuildMode::quick, nullptr);
    if (auto const* const error = std::get_if<ToolchainError>(&found)) {
        return fail(error->text);
    }
    try {
        std::string const tool_output = install_precompiled_header(std::get<Toolchain>(found));
        return tool_output.empty()
                   ? 0
                   : fail(fmt::format("cannot compile the runtime's headers:\n{}", tool_output));
    } catch (std::filesystem::filesystem_error const& error) {
        return fail(
            fmt::format("cannot write to '{}': {}; run this as the owner of the installation",
                        error.path1().string(), error.code().message()));
    }
}

std::string mebibytes(std::uintmax_t bytes)
{
    return fmt::format("{:.1f} MiB", static_cast<double>(bytes) / (1 << 20));
}

void show_usage(BuildCache const& cache)
{
    auto kinds = cache.usage_by_kind();
    std::uintmax_t total = 0;
    for (auto const& [kind, usage] : kinds) {
        total += usage.bytes;
    }
    fmt::print("{}: {} of at most {}\n", cache.folder().string(), mebibytes(total),
               mebibytes(cache.limit()));
    auto const row = [&](std::string const& kind, std::string_view title) {
        fmt::print("  {:<20}{:>6}{:>13}\n", title, kinds[kind].entries,
                   mebibytes(kinds[kind].bytes));
    };
    row("module", "modules");
    row("program", "programs");
    row("precompiled", "precompiled headers");
}

} // namespace

BuildCache cache_of(CommandLine const& line)
{
    return {BuildCache::default_folder(), line.cache_size.value_or(BuildCache::default_limit())};
}

int cache_command(CommandLine const& line)
{
    if (line.action == "precompile") {
        return precompile_for_installation();
    }
    BuildCache const cache = cache_of(line);
    if (line.action == "clear") {
        BuildCache{cache.folder(), 0}.trim();
        if (auto const problem = cache.prepare()) {
            return fail(fmt::format("cannot clear '{}': {}", cache.folder().string(), *problem));
        }
    } else if (line.cache_size) {
        cache.trim();
    }
    show_usage(cache);
    return 0;
}

} // namespace janus::driver

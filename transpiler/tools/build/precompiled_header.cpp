#include "build/precompiled_header.hpp"

namespace janus::driver {

namespace {

namespace fs = std::filesystem;

/// Precompiles the headers into `folder`, which may be moved afterwards. Returns the error output.
std::string precompile(Toolchain const& toolchain, fs::path const& folder)
{
    if (toolchain.include_folders.empty()) {
        return "the toolchain names no headers\n";
    }
    fs::create_directory(folder);
    std::string const title = "compiling the runtime's headers, once";
    std::string const source = toolchain.include_folders.front() / "janus/precompiled.hpp";
    Words const compiler = joined({toolchain.compiler, "-w"}, toolchain.compile_flags);
    // Without -c, a clang whose configuration file has linker options would also try to link.
    Job header{title, joined(compiler, {"-c", "-x", "c++-header", source, "-o"})};
    if (!toolchain.is_clang) {
        header.command.push_back("runtime.gch");
        return run_jobs({&header, 1}, folder);
    }
    header.command =
        joined(header.command, {"runtime.pch", "-fpch-instantiate-templates", "-fpch-codegen"});
    Job code{title, joined(compiler, {"-g0", "-c", "runtime.pch", "-o", "runtime.o"})};
    std::string const tool_output = run_jobs({&header, 1}, folder);
    return tool_output.empty() ? run_jobs({&code, 1}, folder) : tool_output;
}

Words flags_for(Toolchain const& toolchain, fs::path const& folder)
{
    if (toolchain.is_clang) {
        return {"-include-pch", folder / "runtime.pch"};
    }
    return {"-include", folder / "runtime"};
}

Words code_in(Toolchain const& toolchain, fs::path const& folder)
{
    return toolchain.is_clang ? Words{folder / "runtime.o"} : Words{};
}

PrecompiledHeader header_in(Toolchain const& toolchain, fs::path const& folder)
{
    return {flags_for(toolchain, folder),
            joined(code_in(toolchain, folder), toolchain.link_flags())};
}

Words shared_link_flags(Toolchain const& toolchain)
{
    Words flags{toolchain.precompiled() / "runtime.so"};
    for (LinkItem const& item : toolchain.link_items) {
        if (item.kind != LinkItem::Kind::runtime_archive || item.is_on_demand) {
            flags.push_back(item.text);
        }
    }
    return joined(flags, platform::flags_to_load_from(toolchain.format, toolchain.precompiled()));
}

/// Links the runtime into one shared library, which makes linking a program very fast. Only
/// an installation has this library, because a program must not depend on an evictable cache entry.
std::string prelink(Toolchain toolchain, fs::path const& folder)
{
    std::erase_if(toolchain.link_items, [](LinkItem const& item) { return item.is_on_demand; });
    Words archives;
    for (LinkItem const& item : toolchain.link_items) {
        if (item.kind == LinkItem::Kind::runtime_archive) {
            archives.push_back(item.text);
        }
    }
    // The archives come first, so that their optimised copy of a duplicated function is used.
    Job job{"linking the runtime, once",
            joined({toolchain.linker},
                   platform::flags_to_share(toolchain.format, archives, "runtime.so"))};
    job.command = joined(joined(job.command, code_in(toolchain, folder)),
                         joined(toolchain.link_flags(), toolchain.fast_link_flags));
    std::string const tool_output = run_jobs({&job, 1}, folder);
    fs::remove(folder / "runtime.o");
    return tool_output;
}

} // namespace

PrecompiledHeader find_precompiled_header(Toolchain const& toolchain, BuildCache const& cache,
                                          fs::path const& work)
{
    PrecompiledHeader const without{{}, toolchain.link_flags()};
    // The precompiled code calls functions of the optional components.
    if (toolchain.mode != BuildMode::quick || toolchain.components != all_components()) {
        return without;
    }
    if (fs::exists(toolchain.precompiled()) && !cache.find("stale-" + toolchain.identity)) {
        return {flags_for(toolchain, toolchain.precompiled()), shared_link_flags(toolchain)};
    }
    std::string const name = "precompiled-" + toolchain.compile_identity;
    CacheLock const lock{cache.lock_file(name)};
    if (auto const folder = cache.find(name)) {
        return header_in(toolchain, *folder);
    }
    if (!precompile(toolchain, work / name).empty()) {
        return without;
    }
    return header_in(toolchain, cache.store(name, work / name));
}

void discard_precompiled_header(Toolchain const& toolchain, BuildCache const& cache)
{
    cache.remove("precompiled-" + toolchain.compile_identity);
    cache.store_text("stale-" + toolchain.identity, "");
}

std::string install_precompiled_header(Toolchain const& toolchain)
{
    if (toolchain.components != all_components()) {
        return "only a runtime with all components can be precompiled\n";
    }
    TemporaryFolder const work{toolchain.folder};
    std::string tool_output = precompile(toolchain, work.path() / "made");
    if (tool_output.empty()) {
        tool_output = prelink(toolchain, work.path() / "made");
    }
    if (tool_output.empty()) {
        fs::path const installed = toolchain.precompiled();
        fs::remove_all(installed.parent_path());
        fs::create_directory(installed.parent_path());
        fs::rename(work.path() / "made", installed);
    }
    return tool_output;
}

} // namespace janus::driver

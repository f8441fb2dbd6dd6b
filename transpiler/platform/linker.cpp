#include "platform/linker.hpp"

namespace janus::platform {

std::vector<FastLinker> fast_linkers(ObjectFormat format)
{
    // Apple's linker is fast, and mold and gold cannot write its format.
    if (format == ObjectFormat::mach_o) {
        return {};
    }
    // Without --no-fork, mold would still hold the program open when it reports that it is done.
    return {{"ld.mold", {"-fuse-ld=mold", "-Wl,--no-fork"}},
            {"ld.lld", {"-fuse-ld=lld"}},
            {"ld.gold", {"-fuse-ld=gold"}}};
}

std::vector<std::string> flags_to_omit_unused(ObjectFormat format)
{
    if (format == ObjectFormat::mach_o) {
        return {"-Wl,-dead_strip", "-Wl,-dead_strip_dylibs"};
    }
    return {"-Wl,--gc-sections", "-Wl,--as-needed"};
}

std::vector<std::string> flags_to_share(ObjectFormat format,
                                        std::vector<std::string> const& archives,
                                        std::string const& name)
{
    if (format == ObjectFormat::mach_o) {
        std::vector<std::string> flags{"-dynamiclib", "-o", name, "-install_name",
                                       "@rpath/" + name};
        for (std::string const& archive : archives) {
            flags.insert(flags.end(), {"-force_load", archive});
        }
        return flags;
    }
    std::vector<std::string> flags{"-shared", "-o", name, "-Wl,--whole-archive"};
    flags.insert(flags.end(), archives.begin(), archives.end());
    flags.emplace_back("-Wl,--no-whole-archive");
    return flags;
}

// An ELF program remembers the path by which it was given a library without a soname.
std::vector<std::string> flags_to_load_from(ObjectFormat format,
                                            std::filesystem::path const& folder)
{
    if (format == ObjectFormat::mach_o) {
        return {"-rpath", folder};
    }
    return {};
}

// -Xlinker keeps a comma in the folder's name.
std::vector<std::string> flags_to_search_at_start(std::string const& folder)
{
    return {"-Xlinker", "-rpath", "-Xlinker", folder};
}

std::vector<std::string> library_files(ObjectFormat format, std::string const& name,
                                       bool needs_archive)
{
    std::string const stem = "lib" + name;
    if (needs_archive) {
        return {stem + ".a"};
    }
    return {stem + (format == ObjectFormat::mach_o ? ".dylib" : ".so"), stem + ".a"};
}

bool is_linker_flag(std::string const& flag)
{
    return flag.starts_with("-l") || flag.starts_with("-L") || flag.starts_with("-Wl,") ||
           flag.starts_with("-fuse-ld") || flag == "-rdynamic";
}

} // namespace janus::platform

#include "driver/native/pkg_config.hpp"

#include "build/compiler_flags.hpp"
#include "build/process.hpp"
#include "driver/project.hpp"

#include <cstdlib>
#include <fmt/format.h>

namespace janus::driver {

namespace {

std::string pkg_config_program()
{
    char const* const named = std::getenv("PKG_CONFIG");
    return named && *named ? named : "pkg-config";
}

Words ask_pkg_config(ManifestValue const& wanted, Words const& options)
{
    Words const command = joined(joined({pkg_config_program()}, options), {wanted.text});
    // Warnings would be mixed into the flags, so only a second call shows them.
    ChildProcess query{joined(command, {"--silence-errors"}), "."};
    int const code = query.finish();
    if (code == 0) {
        return with_absolute_folders(split_shell_words(query.output()));
    }
    if (code == 127) {
        throw ProjectError(
            fmt::format("{}: cannot run '{}'; install it (Debian and Ubuntu: pkgconf)",
                        wanted.place, command.front()));
    }
    ChildProcess again{joined(command, {"--print-errors", "--short-errors"}), "."};
    again.finish();
    std::string const& reason = again.output();
    throw ProjectError(fmt::format("{}: pkg-config does not find '{}'; install its development "
                                   "package, or add its folder to PKG_CONFIG_PATH\n{}",
                                   wanted.place, wanted.text,
                                   reason.substr(0, reason.find_last_not_of('\n') + 1)));
}

} // namespace

PkgConfigResults query_pkg_config(Packages const& packages, bool is_static)
{
    PkgConfigResults results;
    Words const mode = is_static ? Words{"--static"} : Words{};
    for (Package const& package : packages) {
        for (ManifestValue const& wanted : package.native.pkg_config) {
            if (!results.contains(wanted.text)) {
                PkgConfigFlags& flags = results[wanted.text];
                flags.compile = ask_pkg_config(wanted, joined(mode, {"--cflags"}));
                flags.link = ask_pkg_config(wanted, joined(mode, {"--libs"}));
            }
        }
    }
    return results;
}

void add_pkg_config_files(Packages const& packages, Inputs& inputs)
{
    for (Package const& package : packages) {
        for (ManifestValue const& wanted : package.native.pkg_config) {
            std::string const name = wanted.text.substr(0, wanted.text.find(' '));
            ChildProcess query{
                {pkg_config_program(), "--silence-errors", "--variable=pcfiledir", name}, "."};
            query.finish();
            for (std::string const& folder : joined(split_shell_words(query.output()),
                                                    folders_in_variable("PKG_CONFIG_PATH"))) {
                inputs.add_status(std::filesystem::path{folder} / (name + ".pc"));
            }
        }
    }
}

} // namespace janus::driver

#include "driver/graft/graft.hpp"

#include <fmt/format.h>

namespace janus::driver {

using diagnostics::Code;
using diagnostics::Diagnostic;

Diagnostic graft_problem(ZigError const& error, source::Span span)
{
    Diagnostic problem{Code::S4010, span, error.what()};
    if (!error.output.empty()) {
        problem.note(zig_errors_in(error.output));
    }
    problem.suggest(error.help);
    return problem;
}

std::optional<Diagnostic> check_graft_path(std::string_view path, source::Span span)
{
    if (path.find("://") != path.npos) {
        return Diagnostic{Code::S4010, span, "a graft cannot be a URL"}.suggest(
            "copy the Zig files into the project, and name the path of one");
    }
    if (!path.ends_with(".zig")) {
        return Diagnostic{Code::S4010, span, fmt::format("`{}` is not a Zig file", path)}.suggest(
            "name a .zig file of your own, whose functions call this module");
    }
    return std::nullopt;
}

std::optional<Diagnostic> load_graft(source::FileSystem const& files, std::string const& file,
                                     Graft& graft)
{
    if (!files.exists(file)) {
        graft.sources.files[file] = std::nullopt;
        return Diagnostic{Code::S4010, graft.span,
                          fmt::format("there is no Zig file `{}`", graft.module_path)}
            .suggest("write its path relative to the folder of this file");
    }
    graft.sources = read_zig_sources(file);
    for (auto const& [path, content] : graft.sources.files) {
        static_cast<void>(files.exists(path)); // An editor watches the paths that it is asked for.
    }
    try {
        graft.interface = read_zig_interface(describe_zig(graft.sources), graft.module_path);
        return std::nullopt;
    } catch (ZigError const& error) {
        return graft_problem(error, graft.span);
    }
}

} // namespace janus::driver

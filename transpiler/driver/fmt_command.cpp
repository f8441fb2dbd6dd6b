#include "driver/commands.hpp"

#include "build/output_file.hpp"
#include "diagnostics/render.hpp"
#include "driver/disk.hpp"
#include "driver/project.hpp"
#include "driver/project_tests.hpp"
#include "format/formatter.hpp"
#include "syntax/parser.hpp"

#include <algorithm>
#include <iostream>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>

namespace janus::driver {

namespace {

enum class Outcome { fine, changed, syntax_errors, unusable };

/// The file name that means: read standard input and write to standard output.
constexpr std::string_view standard_input = "-";

std::optional<std::string> read_source(std::string const& path)
{
    if (path != standard_input) {
        return read_whole(path);
    }
    return std::string(std::istreambuf_iterator<char>(std::cin), {});
}

/// Formats one file. A file with syntax errors is reported and left unchanged.
Outcome format_file(std::string const& path, bool check_only)
{
    auto const text = read_source(path);
    if (!text) {
        std::cerr << "janusc: error: cannot read '" << path << "'\n";
        return Outcome::unusable;
    }
    source::SourceSet sources;
    diagnostics::Diagnostics problems;
    source::SourceFile const& file = sources.add(path, path, *text);
    ast::Module const module = syntax::parse(file, problems);
    if (problems.has_errors() || !module.complete) {
        std::cerr << diagnostics::render_text(problems, sources);
        return Outcome::syntax_errors;
    }
    std::optional<std::string> const result = syntax::format(file, module);
    if (!result) {
        std::cerr << "janusc: error: '" << path
                  << "' is unchanged, because formatting would change how it is parsed; please "
                     "report this\n";
        return Outcome::unusable;
    }
    std::string const& formatted = *result;
    if (path == standard_input && !check_only) {
        std::cout << formatted;
        return Outcome::fine;
    }
    if (formatted == *text) {
        return Outcome::fine;
    }
    if (check_only) {
        std::cout << path << '\n';
        return Outcome::changed;
    }
    if (auto const problem = replace_source_file(path, formatted)) {
        std::cerr << "janusc: error: " << *problem << '\n';
        return Outcome::unusable;
    }
    return Outcome::fine;
}

} // namespace

int fmt_command(CommandLine const& line)
{
    std::vector<std::string> operands = line.options.load.files;
    if (operands.empty()) {
        if (!read_project()) {
            return fail("name a FILE, or run this in a folder whose janus.toml has a [project] "
                        "table");
        }
        operands.emplace_back(".");
    }
    Outcome worst = Outcome::fine;
    for (std::string const& operand : operands) {
        for (std::string const& path :
             Disk{}.is_directory(operand) ? find_project_files(operand) : std::vector{operand}) {
            worst = std::max(worst, format_file(path, line.check_only));
        }
    }
    std::cout << std::flush;
    return worst == Outcome::unusable ? 2 : worst == Outcome::fine ? 0 : 1;
}

} // namespace janus::driver

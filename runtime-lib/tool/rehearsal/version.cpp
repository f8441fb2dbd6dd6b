#include "version.hpp"

#include <cstdio>
#include <filesystem>

#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include "seams/process_start.hpp"

namespace janus::tool {

namespace {

// Returns a file without a name, so that no copy of a real store can be left behind.
int open_step_file()
{
    std::string name = std::filesystem::temp_directory_path() / "janus-XXXXXX";
    int const descriptor = ::mkstemp(name.data());
    if (descriptor < 0) {
        throw std::system_error(errno, std::generic_category(), "cannot create " + name);
    }
    ::unlink(name.c_str());
    return descriptor;
}

} // namespace

StepResult Version::run(StepRequest const& request, Snapshot const& snapshot) const
{
    static int const file = open_step_file();
    write_descriptor(file, encode_request(request, snapshot));
    std::vector<std::string> words{"--sim", "--rehearsal-step", std::to_string(file)};
    words.insert(words.end(), arguments.begin(), arguments.end());
    std::filesystem::current_path(folder);
    detail::ProcessPipe output;
    int const process = detail::start_process(program, words, {nullptr, output, output});
    output.close(1);
    std::string printed = read_descriptor(output.fd(0));
    printed.erase(printed.find_last_not_of('\n') + 1);
    int status = 0;
    ::waitpid(process, &status, 0);
    StepResult result;
    if (status != 0 || !decode_result(read_descriptor(file), result)) {
        throw Problem(fmt::format("{} cannot be rehearsed: {}", title(),
                                  printed.empty() ? "its process has ended early" : printed));
    }
    if (!result.defects.empty() && result.defects[0].kind == DefectKind::ended_process) {
        Defect& defect = result.defects[0];
        defect.text = fmt::format("in {}, {}{}{}", title(), defect.text,
                                  printed.empty() ? "" : "\n", printed);
        throw StepEnded{defect};
    }
    return result;
}

// All instances of a generic grain share one schema.
Schema const* Version::schema_of(std::string_view type) const
{
    type = type.substr(0, type.find('['));
    auto const found = std::ranges::find(schemas, type, &Schema::name);
    return found == schemas.end() ? nullptr : &*found;
}

} // namespace janus::tool

#include "driver/building/jobs.hpp"
#include "driver/building/process.hpp"
#include "driver/commands.hpp"
#include "driver/disk.hpp"
#include "platform/platform.hpp"
#include "semantics/program/schema.hpp"

#include <cstdlib>
#include <fmt/format.h>
#include <fstream>
#include <iostream>
#include <unistd.h>

namespace janus::driver {

namespace {

int exec_tool(CommandLine const& line, Words const& operands)
{
    Words words = joined({line.json ? "json" : "text", line.action}, operands);
    if (line.reveals) {
        words.insert(words.begin(), "--reveal");
    }
    std::string const problem = exec_program(program_folder() / "janus-state", words);
    return fail(fmt::format("{}; it comes with the Janus runtime", problem));
}

/// Writes the schemas of a program as JSON. If the files have errors or `out` fails, prints the
/// reason and returns false.
bool write_schemas(CommandLine const& line, Words const& files, std::ostream& out)
{
    Options options = line.options;
    options.goal = Goal::check;
    options.load.files = files;
    auto const result = compile(Disk{}, options);
    if (!result->ok()) {
        report(*result, line.json);
        return false;
    }
    std::string all;
    for (semantics::Actor const& actor : result->program->actors) {
        if (actor.grain) {
            all += (all.empty() ? "" : ", ") + semantics::schema_with_messages_of(actor);
        }
    }
    out << '[' << all << ']' << std::endl;
    if (!out) {
        fail("cannot write the schemas");
    }
    return !out.fail();
}

/// Returns the path of a file with the schemas of a program, or an empty string after an error. The
/// file is anonymous, so that it survives the exec of janus-state and needs no cleanup.
std::string schema_file(CommandLine const& line, Words const& files)
{
    int const held = platform::open_anonymous_file();
    std::string path = platform::path_of_descriptor(held);
    if (std::ofstream out{path}; !write_schemas(line, files, out)) {
        return {};
    }
    ::lseek(held, 0, SEEK_SET); // on macOS, reopening the path shares this file position
    return path;
}

int print_sql(CommandLine const& line)
{
    Words const& words = line.operands;
    if (words.size() < 2 || (words[0] != "sqlite" && words[0] != "postgresql")) {
        return fail("usage: janusc schema sql sqlite|postgresql FILE...");
    }
    std::string const path = schema_file(line, Words(words.begin() + 1, words.end()));
    return path.empty() ? 2 : exec_tool(line, {words[0], path});
}

} // namespace

int state_command(CommandLine const& line)
{
    if (!line.store.empty()) {
        ::setenv("JANUS_STORE", line.store.c_str(), 1);
    }
    return exec_tool(line, line.operands);
}

int schema_command(CommandLine const& line)
{
    if (line.action == "show" && !line.operands.empty()) {
        return write_schemas(line, line.operands, std::cout) ? 0 : 2;
    }
    if (line.action == "sql") {
        return print_sql(line);
    }
    if (line.operands.size() != 2) {
        return fail("usage: janusc schema show FILE..., or janusc schema diff OLD NEW");
    }
    Words files = line.operands;
    for (std::string& file : files) {
        if (!file.ends_with(".jan")) {
            continue;
        }
        file = schema_file(line, {file});
        if (file.empty()) {
            return 2;
        }
    }
    return exec_tool(line, files);
}

} // namespace janus::driver

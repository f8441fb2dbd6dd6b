// `janusc fix` rewrites old forms, and checks the program again before it keeps a change.
#include "driver/commands.hpp"

#include "diagnostics/render.hpp"
#include "driver/apply_project.hpp"
#include "driver/building/output_file.hpp"
#include "driver/disk.hpp"
#include "driver/project_tests.hpp"
#include "driver/workspace/workspace.hpp"
#include "semantics/canonical/old_uses.hpp"
#include "syntax/parser.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <iostream>

namespace janus::driver {

namespace {

bool is_valid_program(Workspace& program)
{
    return program.environment() && !program.diagnostics().has_errors();
}

/// Returns what no rewrite may change: the types of the file's variables, and its comments.
std::string preserved_facts(Workspace& program, std::uint32_t file)
{
    std::string facts;
    for (semantics::Reference const& name : program.index(file).references) {
        auto const* const local = std::get_if<semantics::Local const*>(&name.target);
        if (local && name.is_definition && (*local)->type) {
            facts += fmt::format("{}: {}\n", (*local)->name, to_string((*local)->type));
        }
    }
    for (ast::Comment const& comment : program.syntax(file).comments) {
        facts += comment.text;
    }
    return facts;
}

/// Returns the canonical text of a file of a valid program, and leaves that text in `program`.
std::string canonical_text(Workspace& program, std::uint32_t file)
{
    std::string const path = program.sources()[file].path();
    std::string facts;
    auto const check = [&](std::string const& text) {
        program.set_text(path, text);
        program.update();
        return is_valid_program(program);
    };
    auto const find = [&](std::string const& text) -> std::vector<syntax::OldUse> {
        check(text);
        facts = preserved_facts(program, file);
        return semantics::find_old_names(syntax::parse_concrete(program.sources()[file]).value(),
                                         program.index(file), *program.environment());
    };
    auto const accept = [&](std::string const& text) {
        return check(text) && preserved_facts(program, file) == facts;
    };
    // A new name may reveal old syntax, as when `let mut x = 1` becomes `var x = 1`.
    for (std::string text{program.sources()[file].text()};;) {
        std::string const respelled = rewrite_syntax(text, syntax::Rewriting::same_meaning);
        std::string const start = check(respelled) ? respelled : text;
        text = syntax::rewrite(start, find, accept);
        if (text == start) {
            check(text);
            return text;
        }
    }
}

class Fixer {
public:
    explicit Fixer(CommandLine const& line) : line_(line) {}

    /// Fixes a project, or else takes the files of each folder below `folder` for one program.
    void fix_folder(std::filesystem::path const& folder)
    {
        if (std::optional<Project> const project = read_project(folder)) {
            return fix_in_project(*project, folder, find_project_files(folder));
        }
        std::map<std::filesystem::path, std::vector<std::string>> by_folder;
        for (std::string const& path : find_project_files(folder)) {
            by_folder[std::filesystem::path{path}.parent_path()].push_back(path);
        }
        for (auto const& [parent, paths] : by_folder) {
            fix_files(paths);
        }
    }

    void fix_files(std::vector<std::string> const& paths)
    {
        if (std::optional<Project> const project = read_project()) {
            return fix_in_project(*project, ".", paths);
        }
        LoadOptions load = line_.options.load;
        load.files = paths;
        fix_program(load, paths);
    }

    [[nodiscard]] int exit_code() const { return exit_code_; }

private:
    void fix_in_project(Project const& project, std::filesystem::path const& folder,
                        std::vector<std::string> const& paths)
    {
        LoadOptions load = line_.options.load;
        load.files = {(folder / project.entry).lexically_normal().string()};
        load.project_tests = ProjectTests{folder.string(), find_test_files(folder)};
        add_search_paths(load, project, folder);
        fix_program(load, paths);
    }

    /// Fixes the files as parts of one program. A file that is not part of it is checked alone.
    void fix_program(LoadOptions const& load, std::vector<std::string> const& paths)
    {
        Options options = line_.options;
        options.load = load;
        options.analyze.tests = options.analyze.tests_of_imports = true;
        options.policy = {};
        Workspace program{disk_, options};
        program.update();
        auto const is_main = [](semantics::Function const& one) {
            return one.name == "main" && !one.owner;
        };
        bool const are_several =
            load.files.size() > 1 && program.environment() &&
            std::ranges::count_if(program.environment()->program.functions, is_main) > 1;
        if (!are_several && !is_valid_program(program)) {
            for (std::string const& problem : program.unreadable()) {
                exit_code_ = fail(problem);
            }
            print(program.diagnostics(), program);
            exit_code_ = std::max(exit_code_, 1);
            return;
        }
        for (std::string const& path : paths) {
            if (auto const file = program.find_file(path); file && !are_several) {
                fix_file(program, *file, path);
            } else {
                options.load.files = {path};
                options.load.project_tests.reset();
                fix_program(options.load, {path});
            }
        }
    }

    void fix_file(Workspace& program, std::uint32_t file, std::string const& path)
    {
        std::string const before{program.sources()[file].text()};
        std::string const after = canonical_text(program, file);
        if (after != before) {
            std::cout << path << std::endl;
            if (line_.check_only) {
                exit_code_ = std::max(exit_code_, 1);
                return;
            }
            if (auto const problem = replace_source_file(path, after)) {
                exit_code_ = fail(*problem);
            }
        }
        diagnostics::Policy policy = line_.options.policy;
        policy.enabled.insert(diagnostics::Code::W0060);
        diagnostics::Diagnostics remaining{policy};
        for (auto& warning : old_form_warnings(program.sources()[file], program.index(file),
                                               *program.environment())) {
            remaining.add(std::move(warning));
        }
        print(remaining, program);
        exit_code_ = std::max(exit_code_, remaining.has_errors() ? 1 : 0);
    }

    void print(diagnostics::Diagnostics const& problems, Workspace const& program) const
    {
        std::cerr << (line_.json ? render_json(problems, program.sources())
                                 : render_text(problems, program.sources()));
    }

    CommandLine const& line_;
    Disk disk_;
    int exit_code_ = 0;
};

} // namespace

int fix_command(CommandLine const& line)
{
    std::vector<std::string> const& operands = line.options.load.files;
    if (operands.empty() && !read_project()) {
        return fail("name a FILE, or run this in a folder whose janus.toml has a [project] table");
    }
    Fixer fixer{line};
    std::vector<std::string> files;
    for (std::string const& operand : operands.empty() ? std::vector<std::string>{"."} : operands) {
        if (Disk{}.is_directory(operand)) {
            fixer.fix_folder(operand);
        } else {
            files.push_back(operand);
        }
    }
    if (!files.empty()) {
        fixer.fix_files(files);
    }
    return fixer.exit_code();
}

} // namespace janus::driver

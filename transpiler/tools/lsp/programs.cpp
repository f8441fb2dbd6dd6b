#include "lsp/programs.hpp"

#include <algorithm>
#include <utility>

namespace janus::lsp {

CheckedProgram::CheckedProgram(Documents const& documents, ProgramFiles files)
    : files_(std::move(files)), workspace_(documents, files_.options())
{}

driver::Workspace& CheckedProgram::workspace()
{
    if (!is_current_) {
        workspace_.update();
        is_current_ = true;
        paths_.resize(workspace_.sources().size());
        for (source::SourceFile const& file : workspace_.sources()) {
            if (paths_[file.id()].loaded != file.path()) {
                paths_[file.id()] = {file.path(), real_path(file.path())};
            }
        }
    }
    return workspace_;
}

std::optional<std::uint32_t> CheckedProgram::find(std::string const& real)
{
    if (!workspace().unreadable().empty()) {
        return std::nullopt;
    }
    auto const found = std::ranges::find(paths_, real, &Paths::real);
    if (found == paths_.end()) {
        return std::nullopt;
    }
    return static_cast<std::uint32_t>(found - paths_.begin());
}

std::string const& CheckedProgram::real_path_of(std::uint32_t file) const
{
    return paths_.at(file).real;
}

void CheckedProgram::mark_changed(std::string const& path, std::string const& real)
{
    is_current_ = false;
    workspace_.reload(path);
    for (Paths const& file : paths_) {
        if (file.real == real && file.loaded != path) {
            workspace_.reload(file.loaded);
        }
    }
}

void Programs::mark_changed(std::string const& path)
{
    std::string const real = real_path(path);
    for (auto& [files, program] : checked_) {
        program.mark_changed(path, real);
    }
}

void Programs::reset()
{
    chosen_.clear();
    checked_.clear();
}

CheckedProgram& Programs::checked(ProgramFiles const& files)
{
    return checked_.try_emplace(files, documents_, files).first->second;
}

CheckedProgram& Programs::choose(std::string const& path)
{
    std::string const real = real_path(path);
    ProgramSearch const search{documents_, path};
    if (std::string const& error = search.project_error();
        !error.empty() && seen_project_errors_.insert(error).second) {
        new_project_errors_.push_back(error);
    }
    if (search.project() && checked(*search.project()).find(real)) {
        return checked(*search.project());
    }
    for (auto const& [other, program] : chosen_) {
        if (program->find(real)) {
            return *program;
        }
    }
    return checked(search.all().front());
}

CheckedProgram& Programs::of_file(std::string const& path)
{
    if (auto const known = chosen_.find(path); known != chosen_.end()) {
        return *known->second;
    }
    CheckedProgram& program = choose(path);
    chosen_.emplace(path, &program);
    return program;
}

std::vector<CheckedProgram*> Programs::all_of_file(std::string const& path)
{
    std::vector<CheckedProgram*> programs;
    for (ProgramFiles const& files : ProgramSearch{documents_, path}.all()) {
        programs.push_back(&checked(files));
    }
    // A program may reach the file through the `imports` of a project in another folder.
    for (auto& [files, program] : checked_) {
        if (std::ranges::count(programs, &program) == 0 && program.find(real_path(path))) {
            programs.push_back(&program);
        }
    }
    return programs;
}

void Programs::keep_only(std::vector<CheckedProgram*> const& needed)
{
    auto const is_needed = [&](CheckedProgram const* program) {
        return std::ranges::count(needed, program) != 0;
    };
    std::erase_if(chosen_, [&](auto const& entry) { return !is_needed(entry.second); });
    std::erase_if(checked_, [&](auto const& entry) { return !is_needed(&entry.second); });
}

std::vector<std::string> Programs::take_project_errors()
{
    return std::exchange(new_project_errors_, {});
}

} // namespace janus::lsp

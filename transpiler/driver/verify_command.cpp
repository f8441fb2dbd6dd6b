//! `janusc verify` acts as a common importer of the modules that are linked into one program,
//! so that what each translation has assumed about unseen code is verified even if only C++ joins
//! the modules. See docs/internals/effects.md.

#include "driver/commands.hpp"
#include "driver/disk.hpp"
#include "driver/loader.hpp"
#include "packages/package_graph.hpp"
#include "syntax/parser.hpp"

#include <algorithm>
#include <filesystem>
#include <fmt/format.h>
#include <iostream>
#include <map>
#include <set>
#include <sstream>

namespace janus::driver {

namespace {

/// Returns the options in a file of arguments. Throws ProjectError.
Options read_target_options(std::string const& file)
{
    std::vector<std::string> arguments{"compile", "--out-dir=."};
    std::istringstream text{Disk{}.read(file).value_or("")};
    for (std::string argument; std::getline(text, argument, ';');) {
        if (!argument.empty()) {
            arguments.push_back(argument);
        }
    }
    auto const parsed = parse_command_line(arguments);
    auto const* const line = std::get_if<CommandLine>(&parsed);
    if (!line) {
        throw ProjectError(fmt::format("'{}' does not hold arguments of `janusc compile`", file));
    }
    Options options = line->options;
    LoadOptions& load = options.load;
    load.working_folder = std::filesystem::absolute(file).parent_path().string();
    for (auto* const paths : {&load.files, &load.siblings, &load.include_folders}) {
        for (std::string& path : *paths) {
            path = absolute_path(load, path);
        }
    }
    if (!line->project_folder.empty()) {
        std::string const folder = absolute_path(load, line->project_folder);
        load.packages = find_packages(require_project(folder), folder);
    }
    return options;
}

/// The modules of several targets. The index of a module is also the id of its file.
class LinkedModules {
public:
    explicit LinkedModules(std::string const& program_name)
        : result_({}), all_(result_.loaded.modules)
    {
        // The first module stands for the common importer, and has no code.
        parse_once(program_name, "", "");
        all_.front().path = program_name;
        all_.front().to_emit = true;
        options_.separate_modules = true;
    }

    /// Adds the modules of a target with their imports, which only the target's options can find.
    void add_target(Options const& target)
    {
        Loaded& loaded = targets_.emplace_back();
        diagnostics::Diagnostics ignored; // The target's own translation reports its errors.
        load(Disk{}, target.load, loaded, ignored,
             [this](source::SourceFile const& file) -> ast::Module const& {
                 return parse_once(file.module_path(), file.path(), file.text());
             });
        auto const id_of = [&](int index) {
            return loaded.modules[static_cast<std::size_t>(index)].syntax->file;
        };
        for (semantics::ModuleInput module : loaded.modules) {
            std::uint32_t const id = module.syntax->file;
            // A module means what it means in the target that translates it.
            if (!all_[id].path.empty() && !module.to_emit && !module.sibling) {
                continue;
            }
            if (target.load.siblings.empty()) {
                module.sibling = false;
                module.entry = module.to_emit && !target.load.no_main;
            } else if (module.sibling) {
                join_groups(id, id_of(0));
            }
            module.to_emit = false;
            for (semantics::ResolvedImport& import : module.imports) {
                if (import.module >= 0) {
                    join_groups(id, id_of(import.module));
                    imported_.insert(id_of(import.module));
                    import.module = static_cast<int>(id_of(import.module));
                }
            }
            all_[id] = std::move(module);
        }
        // All modules are checked with the same options, so the most permissive ones apply.
        options_.wrap |= target.analyze.wrap;
        if (!target.analyze.profile.empty()) {
            options_.profile = "cluster";
        }
    }

    /// Checks each group of modules that imports connect. Other modules share no trait, type or
    /// variable, and may be independent programs. Returns the exit code.
    int check()
    {
        report_duplicate_names();
        std::map<std::uint32_t, std::vector<std::uint32_t>> groups;
        for (std::uint32_t id = 1; id < all_.size(); ++id) {
            groups[group_of_[id]].push_back(id);
        }
        for (auto const& [group, ids] : groups) {
            auto const is_outermost = [this](std::uint32_t id) { return !imported_.contains(id); };
            // The translation of a single outermost module has seen the whole group.
            if (std::ranges::count_if(ids, is_outermost) > 1) {
                check_group(ids);
            }
        }
        return report(result_, /*json=*/false);
    }

private:
    ast::Module const& parse_once(std::string const& name, std::string const& file,
                                  std::string_view text)
    {
        Loaded& loaded = result_.loaded;
        auto const [known, is_new] = ids_.try_emplace({name, file}, all_.size());
        if (is_new) {
            diagnostics::Diagnostics ignored;
            source::SourceFile const& source = loaded.sources.add(file, name, std::string{text});
            all_.emplace_back().syntax =
                &loaded.syntax.emplace_back(syntax::parse(source, ignored));
            group_of_.push_back(source.id());
        }
        return loaded.syntax[known->second];
    }

    /// A linker silently takes one definition of each name. Copies of one file are the same module.
    void report_duplicate_names()
    {
        source::SourceSet const& sources = result_.loaded.sources;
        std::map<std::string, std::uint32_t> known;
        for (std::uint32_t id = 1; id < all_.size(); ++id) {
            std::uint32_t const first =
                known.try_emplace(namespace_key(all_[id].path), id).first->second;
            if (sources[first].text() != sources[id].text()) {
                result_.diagnostics.add(
                    diagnostics::Diagnostic{
                        diagnostics::Code::S0008,
                        {id, 0, 0},
                        fmt::format("`{}` links two different modules called `{}`",
                                    all_.front().path, all_[id].path)}
                        .note(fmt::format("the other module is in {}", sources[first].path()))
                        .suggest("rename one of the files, or give its target a MODULE_ROOT "
                                 "further up"));
            }
        }
    }

    void join_groups(std::uint32_t first, std::uint32_t second)
    {
        std::uint32_t const from = group_of_[first];
        std::uint32_t const to = group_of_[second];
        if (from != to) {
            std::ranges::replace(group_of_, from, to);
        }
    }

    void check_group(std::vector<std::uint32_t> const& ids)
    {
        std::vector<semantics::ModuleInput> inputs{all_.front()};
        for (std::uint32_t const id : ids) {
            for (semantics::ResolvedImport& import : inputs.emplace_back(all_[id]).imports) {
                if (import.module >= 0) {
                    auto const at =
                        std::ranges::find(ids, static_cast<std::uint32_t>(import.module));
                    import.module = 1 + static_cast<int>(at - ids.begin());
                }
            }
        }
        diagnostics::Diagnostics found;
        semantics::analyze(inputs, options_, found);
        for (diagnostics::Diagnostic const& problem : found.sorted()) {
            using enum diagnostics::Code;
            if (std::set{S2031, S3002, S3004, S3011}.contains(problem.code)) {
                result_.diagnostics.add(problem);
            } else if (problem.severity == diagnostics::Severity::error) {
                // Modules that no Janus program could import together may still link and work.
                std::cerr << fmt::format(
                    "janusc: warning: the modules of `{}` cannot be checked together: {}: {}\n",
                    all_.front().path, result_.loaded.sources[problem.span.file].path(),
                    problem.message);
            }
        }
    }

    Result result_;
    std::vector<semantics::ModuleInput>& all_;
    std::deque<Loaded> targets_; // They own the grafts that `all_` refers to.
    std::map<std::pair<std::string, std::string>, std::size_t> ids_; // by module name and file
    std::vector<std::uint32_t> group_of_; // for each module, the id of one member of its group
    std::set<std::uint32_t> imported_;
    semantics::AnalyzeOptions options_;
};

} // namespace

int verify_command(CommandLine const& line)
{
    LinkedModules modules{line.executable};
    for (std::string const& file : line.operands) {
        modules.add_target(read_target_options(file));
    }
    return modules.check();
}

} // namespace janus::driver

#include "driver/prepare_program.hpp"

#include "build/inputs.hpp"
#include "build/program_builder.hpp"
#include "driver/commands.hpp"
#include "driver/component_uses.hpp"
#include "driver/disk.hpp"
#include "driver/graft/graft_outputs.hpp"
#include "driver/native/native_code.hpp"
#include "driver/project.hpp"
#include "semantics/program/text/schema.hpp"

#include <algorithm>
#include <cstdlib>
#include <fmt/format.h>
#include <iomanip>
#include <iostream>
#include <sstream>

namespace janus::driver {

namespace {

namespace fs = std::filesystem;

/// Returns a hash of what the janus.toml files and the environment say about the program's parts.
std::string packages_key(Packages const& packages, PkgConfigResults const& pkg_config)
{
    ContentHash hash;
    auto const add_all = [&](Words const& words) {
        hash.add(static_cast<std::uint64_t>(words.size()));
        for (std::string const& word : words) {
            hash.add(word);
        }
    };
    for (char const* name : {"CPATH", "C_INCLUDE_PATH", "CPLUS_INCLUDE_PATH", "LIBRARY_PATH",
                             "JANUS_ZIG", "JANUS_ZIG_TARGET"}) {
        char const* const value = std::getenv(name);
        hash.add(value ? value : "");
    }
    for (Package const& package : packages) {
        add_all(joined({package.name, package.folder, package.entry}, package.dependencies));
        for (NativeKey const& key : native_keys()) {
            for (ManifestValue const& value : package.native.*key.list) {
                hash.add(key.name).add(value.text);
            }
        }
    }
    for (auto const& [name, flags] : pkg_config) {
        add_all(flags.compile);
        add_all(flags.link);
    }
    return hash.text();
}

/// Returns a hash of everything that affects the executable, except the content of the files.
std::string run_key(CommandLine const& line, Toolchain const& toolchain,
                    PkgConfigResults const& pkg_config)
{
    Options const& options = line.options;
    ContentHash hash;
    hash.add(toolchain.identity).add(options.load.working_folder).add(options.load.module_root);
    hash.add(options.analyze.profile).add(packages_key(options.load.packages, pkg_config));
    hash.add(options.program_name);
    hash.add(options.chosen ? component_list(options.chosen->components) : "");
    ProjectTests const tests = options.load.project_tests.value_or(ProjectTests{});
    for (auto const* list : {&options.load.files, &options.load.siblings,
                             &options.load.include_folders, &tests.files}) {
        hash.add(static_cast<std::uint64_t>(list->size()));
        for (std::string const& word : *list) {
            hash.add(word);
        }
    }
    semantics::AnalyzeOptions const& analyze = options.analyze;
    for (bool flag : {analyze.wrap, analyze.strict, analyze.strict_receive, analyze.tests,
                      analyze.tests_of_imports, options.test_main, options.needs_named_store,
                      options.load.no_main, line.json, line.simulates,
                      options.policy.warnings_are_errors, line.command == Command::build}) {
        hash.add(std::uint64_t{flag});
    }
    for (auto const* codes :
         {&options.policy.enabled, &options.policy.disabled, &options.policy.as_errors}) {
        hash.add(static_cast<std::uint64_t>(codes->size()));
        for (diagnostics::Code code : *codes) {
            hash.add(static_cast<std::uint64_t>(code));
        }
    }
    return hash.text();
}

/// Returns an error message if the program has no `main` or no tests to run, or the empty string.
std::string missing_entry_point(CommandLine const& line, semantics::Program const& program)
{
    auto const any = [&](auto const& has) {
        return std::any_of(program.modules.begin(), program.modules.end(), has);
    };
    std::string const& file = line.options.load.files.front();
    auto const has_main = [](semantics::Module const* module) { return module->main != nullptr; };
    if (line.simulates && any(has_main)) {
        return "";
    }
    if (line.command != Command::test) {
        return any(has_main) ? ""
                             : fmt::format("nothing to run: '{}' has neither a `main` nor "
                                           "statements outside of functions",
                                           file);
    }
    return any([](semantics::Module const* module) { return !module->tests.empty(); })
               ? ""
               : fmt::format("nothing to test: there is no `test \"name\" do … end` in {}",
                             line.options.load.project_tests ? "this project"
                                                             : fmt::format("'{}'", file));
}

/// Returns the inputs with the content that the compiler read, which may differ from the disk now.
Inputs inputs_of(Loaded const& loaded, LoadOptions const& load)
{
    Inputs inputs;
    // The grafts come first, because the text of their modules is not that of their files.
    for (Graft const& graft : loaded.grafts) {
        for (auto const& [file, content] : graft.sources.files) {
            inputs.add(file, content);
        }
    }
    for (source::SourceFile const& source : loaded.sources) {
        inputs.add(loaded.read_files[source.id()], source.text());
    }
    for (std::string const& file : loaded.absent_files) {
        inputs.add(file, std::nullopt);
    }
    for (auto const* named : {&load.files, &load.siblings}) {
        for (std::string const& file : *named) {
            inputs.add(file, Disk{}.read(file));
        }
    }
    return inputs;
}

/// Leaves in the toolchain only the components to link. Returns why they cannot be linked, or the
/// empty string.
std::string choose_components(Toolchain& toolchain, CommandLine const& line,
                              semantics::Program& program)
{
    std::optional<ComponentChoice> const& chosen = line.options.chosen;
    ComponentUses const uses = find_component_uses(program, line.options);
    Components needed = chosen ? chosen->components : minimal_components();
    for (ComponentUse const& use : uses.first_uses) {
        add_component(needed, use.component);
    }
    if (line.simulates) {
        add_component(needed, "sim");
    }
    for (std::string const& name : needed) {
        if (!toolchain.components.contains(name)) {
            return fmt::format("the program needs the component `{}`, which '{}' lacks; add it to "
                               "JANUS_COMPONENTS, and build Janus again",
                               name, toolchain.file.string());
        }
    }
    if (line.command == Command::build) {
        Components kept = chosen || uses.is_plain ? needed : toolchain.components;
        if (!needed.contains("sim")) {
            kept.erase("sim");
        }
        keep_components(toolchain, kept);
    }
    if (!uses.has_cpp) {
        std::erase_if(toolchain.link_items, [&](LinkItem const& item) {
            return item.is_on_demand && !needed.contains(item.component);
        });
    }
    return link_problem(toolchain);
}

// The cache entry of a run holds its inputs, the name of the executable's entry, and the warnings,
// which are printed again.
std::optional<PreparedProgram> find_cached_run(BuildCache const& cache, std::string const& name)
{
    std::istringstream cached{cache.find_text(name).value_or("")};
    PreparedProgram program;
    program.inputs = Inputs::read(cached);
    std::string entry;
    std::string warnings;
    if (cached >> entry >> program.stores_grains >> std::quoted(warnings) &&
        program.inputs.are_unchanged()) {
        program.executable = cached_program(cache, entry);
    }
    if (!program.executable) {
        return std::nullopt;
    }
    std::cerr << warnings << std::flush;
    return program;
}

/// Builds the program from `parts`, which it fills. Adds the files that it looks at to `inputs`, so
/// that the caller has them if it throws ProjectError. Leaves `result` null if the run is cached.
PreparedProgram prepare_from(CommandLine const& line, ProgramParts& parts, Inputs& inputs,
                             std::unique_ptr<Result>& result)
{
    Packages const& packages = line.options.load.packages;
    BuildCache const cache = cache_of(line);
    auto found = read_toolchain(line.mode, &cache);
    if (auto const* const error = std::get_if<ToolchainError>(&found)) {
        return {std::nullopt, fail(error->text), inputs_of({}, line.options.load)};
    }
    Toolchain& toolchain = std::get<Toolchain>(found);
    PkgConfigResults const pkg_config =
        query_pkg_config(packages, line.mode == BuildMode::release_static);
    std::string const name = "run-" + run_key(line, toolchain, pkg_config);
    if (auto const known = find_cached_run(cache, name)) {
        return *known;
    }

    result = compile(Disk{}, line.options);
    inputs.add(inputs_of(result->loaded, line.options.load));
    GraftObjects const grafts{*result, cache};
    if (int const code = report(*result, line.json)) {
        return {std::nullopt, code, inputs};
    }
    if (std::string const problem = missing_entry_point(line, *result->program); !problem.empty()) {
        std::cerr << "janusc: error: " << problem << std::endl;
        return {std::nullopt, 1, inputs};
    }
    if (std::string const problem = choose_components(toolchain, line, *result->program);
        !problem.empty()) {
        return {std::nullopt, fail(problem), inputs};
    }
    parts.units = plan_units(*result, line.options.load, pkg_config, inputs);
    add_libraries(parts, packages, pkg_config, toolchain);
    parts.objects = grafts.files();
    parts.generated = result->generated;
    BuiltProgram const built = build_program(toolchain, cache, parts);
    std::cerr << build_messages(built, *result, line.json) << std::flush;
    inputs.add(parts.libraries);
    inputs.add(built.headers);
    bool const stores_grains =
        std::ranges::any_of(result->program->actors, &semantics::stores_something);
    if (built.executable && !built.entry.empty()) {
        std::ostringstream cached;
        cached << inputs.text() << built.entry << ' ' << stores_grains << '\n'
               << std::quoted(report_text(*result, line.json));
        cache.store_text(name, cached.str());
    }
    cache.trim();
    return {built.executable, 1, inputs, stores_grains};
}

} // namespace

PreparedProgram prepare_program(CommandLine const& line)
{
    ProgramParts parts;
    Inputs inputs;
    if (line.watches) {
        add_pkg_config_files(line.options.load.packages, inputs);
    }
    try {
        std::unique_ptr<Result> compiled;
        PreparedProgram program = prepare_from(line, parts, inputs, compiled);
        program.inputs.add(inputs);
        if (program.executable && !write_clients(line, compiled.get())) {
            return {std::nullopt, 2, program.inputs};
        }
        return program;
    } catch (ProjectError const& error) {
        inputs.add(parts.libraries);
        return {std::nullopt, fail(error.what()), inputs};
    }
}

} // namespace janus::driver

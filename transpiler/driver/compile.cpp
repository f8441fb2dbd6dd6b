#include "driver/compile.hpp"

#include "driver/component_uses.hpp"
#include "driver/generate.hpp"

#include <filesystem>

namespace janus::driver {

namespace {

std::string source_path(source::SourceFile const& source, Loaded const& loaded,
                        Options const& options)
{
    switch (options.line_paths) {
    case LinePaths::as_given:
        return source.path();
    case LinePaths::absolute:
        return (std::filesystem::path{options.load.working_folder} / source.path())
            .lexically_normal()
            .string();
    case LinePaths::relative:
        return loaded.modules[source.id()].path + ".jan";
    }
    return source.path();
}

GenerateOptions generate_options(Loaded const& loaded, Options const& options)
{
    GenerateOptions chosen;
    chosen.line_directives = options.line_directives;
    chosen.lowering.wrap = options.analyze.wrap;
    chosen.lowering.main = !options.load.no_main;
    chosen.lowering.needs_named_store = options.needs_named_store;
    chosen.lowering.program_name = options.program_name;
    chosen.lowering.tests = options.analyze.tests && options.test_main;
    chosen.is_incremental = options.is_incremental;
    chosen.tool_version = JANUS_VERSION;
    chosen.source_path = [&](source::SourceFile const& source) {
        return source_path(source, loaded, options);
    };
    // The debugger looks for the generated file where the C++ compiler was told it is.
    if (!options.out_folder.empty() && options.line_paths != LinePaths::relative) {
        chosen.generated_path = [&](std::string const& module) {
            return (std::filesystem::path{options.out_folder} / (module + ".jan.cpp")).string();
        };
    }
    return chosen;
}

std::vector<GeneratedFile> header_files(std::vector<emit::ReducedHeader> const& headers)
{
    std::vector<GeneratedFile> files;
    for (emit::ReducedHeader const& header : headers) {
        files.push_back({header.module_path + ".jan.hpp", header.text});
    }
    return files;
}

} // namespace

std::unique_ptr<Result> compile(source::FileSystem const& files, Options const& options)
{
    auto result = std::make_unique<Result>(options.policy);
    load(files, options.load, result->loaded, result->diagnostics);
    // Modules that import each other have no order in which they could be checked.
    if (!result->loaded.unreadable.empty() || !result->loaded.acyclic) {
        return result;
    }
    result->program =
        semantics::analyze(result->loaded.modules, options.analyze, result->diagnostics);
    if (options.chosen && !result->diagnostics.has_errors()) {
        report_absent_components(find_component_uses(*result->program, options), *options.chosen,
                                 result->diagnostics);
    }
    if (options.goal != Goal::generate || result->diagnostics.has_errors()) {
        return result;
    }
    for (GeneratedModule& module :
         generate(*result->program, result->loaded.sources,
                  generate_options(result->loaded, options), result->diagnostics)) {
        result->generated.push_back({module.module_path + ".jan.hpp", std::move(module.header)});
        result->generated.push_back({module.module_path + ".jan.cpp", std::move(module.source),
                                     header_files(module.reduced_headers)});
    }
    return result;
}

} // namespace janus::driver

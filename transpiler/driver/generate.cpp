#include "driver/generate.hpp"

#include "emit/emit.hpp"

#include <utility>

namespace janus::driver {

namespace {

/// What the source file of a module sees.
struct SourceScope {
    std::string name_space;
    std::vector<std::string> includes; // the paths of modules
};

void reduce_headers(std::vector<GeneratedModule>& modules, std::vector<SourceScope> const& scopes,
                    std::vector<emit::ModuleHeader> const& headers)
{
    emit::HeaderReducer const reducer(headers);
    for (std::size_t at = 0; at < modules.size(); ++at) {
        modules[at].reduced_headers =
            reducer.reduce(modules[at].source, scopes[at].name_space, scopes[at].includes);
    }
}

} // namespace

std::vector<GeneratedModule> generate(semantics::Program const& program,
                                      source::SourceSet const& sources,
                                      GenerateOptions const& options,
                                      diagnostics::Diagnostics& diagnostics)
{
    lowering::EntityNames const names(program);
    std::vector<GeneratedModule> generated;
    std::vector<emit::ModuleHeader> headers;
    std::vector<SourceScope> scopes;
    for (semantics::Module const* module : program.modules) {
        if (!module->to_emit) {
            continue;
        }
        lowering::cpp::Unit const unit =
            lowering::lower_module(program, *module, names, sources, options.lowering, diagnostics);
        source::SourceFile const& file = sources[module->file];
        emit::LineNames lines;
        lines.enabled = options.line_directives;
        lines.source = options.source_path ? options.source_path(file) : file.path();
        lines.path_of = options.source_path;
        lines.generated = options.generated_path ? options.generated_path(module->path)
                                                 : module->path + ".jan.cpp";
        emit::UnitText text =
            emit::emit(unit, sources, lines, options.tool_version,
                       options.is_incremental ? emit::Build::incremental : emit::Build::whole);
        generated.push_back({module->path, std::move(text.header.text), std::move(text.source)});
        headers.push_back(std::move(text.header.parts));
        scopes.push_back({unit.name_space, unit.source_includes});
        scopes.back().includes.push_back(module->path);
    }
    if (options.is_incremental) {
        reduce_headers(generated, scopes, headers);
    }
    return generated;
}

} // namespace janus::driver

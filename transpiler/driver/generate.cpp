#include "driver/generate.hpp"

#include "emit/emit.hpp"

#include <utility>

namespace janus::driver {

std::vector<GeneratedModule> generate(semantics::Program const& program,
                                      source::SourceSet const& sources,
                                      GenerateOptions const& options,
                                      diagnostics::Diagnostics& diagnostics)
{
    lowering::EntityNames const names(program);
    std::vector<GeneratedModule> generated;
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
                       options.separate_tables ? emit::Tables::apart : emit::Tables::in_source);
        generated.push_back(
            {module->path, std::move(text.header), std::move(text.source), std::move(text.tables)});
    }
    return generated;
}

} // namespace janus::driver

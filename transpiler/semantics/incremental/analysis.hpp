//! The semantic phase for one program, which can be repeated for only the bodies that have been
//! edited. The command line and the editor both use it. It reads no files.
#pragma once

#include "semantics/analyze.hpp"
#include "semantics/incremental/final_checks.hpp"
#include "semantics/incremental/index_builder.hpp"
#include "semantics/incremental/rechecker.hpp"

namespace janus::semantics {

/// A later version of a module. Its outline has the hash of the first version, and its spans have a
/// file number that no other version in use has.
struct EditedModule {
    std::size_t module = 0;
    ast::Module const* syntax = nullptr;
};

struct Rechecked {
    std::size_t body_count = 0;
    std::size_t text_bytes = 0;    ///< The size of these bodies. Their old code stays in memory.
    std::set<std::size_t> modules; ///< The modules in which these bodies are written.
};

/// Only one thread may use an analysis at a time.
class Analysis {
public:
    /// Checks the whole program. The syntax trees must outlive the analysis.
    Analysis(std::vector<ModuleInput> inputs, AnalyzeOptions options);
    Analysis(Analysis const&) = delete;
    Analysis& operator=(Analysis const&) = delete;

    /// Brings the analysis to the state that a check of the edited program would give. Returns
    /// nothing if that takes a new analysis; this one may then only be destroyed.
    [[nodiscard]] std::optional<Rechecked> update(std::span<EditedModule const> edits);
    /// Returns the file numbers of the versions of a module that its bodies were checked from.
    /// The caller must keep these versions of the module, and also its first and latest version.
    [[nodiscard]] std::set<std::uint32_t> versions_in_use(std::size_t module) const;

    /// Calls `read` for each diagnostic. Those at the same position always come in the same order.
    void read_diagnostics(std::function<void(Diagnostic const&)> const& read) const;
    /// Returns the index of a module, whose current text is `file`. Needs `AnalyzeOptions::index`.
    [[nodiscard]] FileIndex index(std::size_t module, source::SourceFile const& file,
                                  Locate const& locate) const;

    [[nodiscard]] Environment& environment() { return environment_; }
    [[nodiscard]] std::unique_ptr<Program> take_program() && { return std::move(program_); }

private:
    struct ModuleState {
        std::vector<CheckedBody*> bodies;
        std::unordered_set<void const*> imports_of_declarations;
        std::vector<Diagnostic> unused_imports;
    };

    void sort_bodies_into_modules();
    void find_unused_imports(std::size_t module);
    [[nodiscard]] bool take_edit(EditedModule edit, std::vector<CheckedBody*>& edited,
                                 std::vector<Span>& replaced);

    std::vector<ModuleInput> const inputs_;
    AnalyzeOptions const options_;
    std::unique_ptr<Program> program_;
    diagnostics::Diagnostics recorder_ = diagnostics::Diagnostics::recorder();
    Environment environment_;
    EffectInference inference_{environment_};
    Rechecker rechecker_{environment_, inference_};
    std::optional<FinalChecks> final_checks_;
    std::vector<ModuleState> modules_;
    std::unordered_map<Module const*, std::size_t> module_numbers_;
    /// For each body with syntax, the index of that syntax in `ast::Module::bodies`.
    std::unordered_map<CheckedBody const*, std::size_t> syntax_numbers_;
};

} // namespace janus::semantics

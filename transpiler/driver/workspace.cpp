#include "driver/workspace.hpp"

#include "semantics/passes/analysis.hpp"
#include "semantics/passes/index_builder.hpp"
#include "syntax/parser.hpp"

namespace janus::driver {

namespace {

/// A file system in which the texts from an editor hide the files on the disk.
class EditedFiles final : public source::FileSystem {
public:
    EditedFiles(source::FileSystem const& disk, LoadOptions const& options)
        : disk_(disk), options_(options)
    {}

    [[nodiscard]] std::optional<std::string> read(std::string_view path) const override
    {
        auto const found = texts.find(absolute_path(options_, std::string(path)));
        return found == texts.end() ? disk_.read(path) : found->second;
    }
    [[nodiscard]] bool exists(std::string_view path) const override
    {
        return texts.contains(absolute_path(options_, std::string(path))) || disk_.exists(path);
    }
    [[nodiscard]] bool is_directory(std::string_view path) const override
    {
        return disk_.is_directory(path);
    }

    std::map<std::string, std::string> texts; ///< By absolute path.

private:
    source::FileSystem const& disk_;
    LoadOptions const& options_;
};

/// One text of a file with its tree. It must not be moved, because the tree points into the text.
struct ParsedFile {
    ParsedFile(source::SourceFile file, diagnostics::Policy policy)
        : source(std::move(file)), diagnostics(std::move(policy)),
          syntax(syntax::parse(source, diagnostics))
    {}
    ParsedFile(ParsedFile const&) = delete;
    ParsedFile& operator=(ParsedFile const&) = delete;

    source::SourceFile const source;
    diagnostics::Diagnostics diagnostics;
    ast::Module const syntax;
};

} // namespace

/// The edited files, and what the workspace keeps of them between two checks.
struct Workspace::State {
    State(source::FileSystem const& disk, Options options_)
        : options(std::move(options_)), files(disk, options.load)
    {
        options.analyze.index = true;
    }

    /// Loads the program again, and returns the number of files that had to be parsed.
    std::size_t load_files()
    {
        std::size_t parse_count = 0;
        auto const parse = [&](source::SourceFile const& source) -> ast::Module const& {
            std::string const path = absolute_path(options.load, source.path());
            inputs.insert(path);
            std::unique_ptr<ParsedFile const>& file = parsed[path];
            // The spans of a tree contain the index of its file, which a new import may change.
            if (!file || file->source.id() != source.id() || file->source.text() != source.text()) {
                file = std::make_unique<ParsedFile>(source, options.policy);
                ++parse_count;
            }
            diagnostics.append(file->diagnostics, source.id());
            return file->syntax;
        };
        inputs.clear();
        loaded = std::make_unique<Loaded>();
        load(files, options.load, *loaded, diagnostics, parse);
        std::erase_if(parsed, [&](auto const& entry) { return !inputs.contains(entry.first); });
        for (std::string const& path : loaded->absent_files) {
            inputs.insert(absolute_path(options.load, path));
        }
        for (Graft const& graft : loaded->grafts) {
            for (auto const& [path, content] : graft.sources.files) {
                inputs.insert(path);
            }
        }
        return parse_count;
    }

    Options options;
    EditedFiles files;
    std::map<std::string, std::unique_ptr<ParsedFile const>> parsed; // by absolute path
    std::unique_ptr<Loaded> loaded;
    std::set<std::string> inputs; // the absolute paths of all files that can change the program
    bool is_outdated = true;
    std::optional<semantics::Analysis> analysis;
    std::map<std::uint32_t, semantics::FileIndex> indexes; // built on demand
    diagnostics::Diagnostics diagnostics;
};

Workspace::Workspace(source::FileSystem const& files, Options options)
    : state_(std::make_unique<State>(files, std::move(options)))
{}

Workspace::~Workspace() = default;

void Workspace::set_text(std::string const& path, std::string text)
{
    std::string const key = absolute_path(state_->options.load, path);
    state_->files.texts[key] = std::move(text);
    state_->is_outdated |= !state_->analysis || state_->inputs.contains(key);
}

void Workspace::reload(std::string const& path)
{
    std::string const key = absolute_path(state_->options.load, path);
    state_->files.texts.erase(key);
    state_->is_outdated |= !state_->analysis || state_->inputs.contains(key);
}

std::size_t Workspace::update()
{
    State& state = *state_;
    if (!state.is_outdated) {
        return 0;
    }
    state.indexes.clear();
    state.analysis.reset();
    state.diagnostics = diagnostics::Diagnostics(state.options.policy);
    std::size_t const parse_count = state.load_files();
    // Modules that import each other have no order in which they could be checked.
    if (state.loaded->unreadable.empty() && state.loaded->acyclic) {
        state.analysis.emplace(state.loaded->modules, state.options.analyze, state.diagnostics);
    }
    state.is_outdated = false;
    return parse_count;
}

diagnostics::Diagnostics const& Workspace::diagnostics() const
{
    return state_->diagnostics;
}

std::vector<std::string> const& Workspace::unreadable() const
{
    return state_->loaded->unreadable;
}

std::vector<std::string> const& Workspace::absent_files() const
{
    return state_->loaded->absent_files;
}

source::SourceSet const& Workspace::sources() const
{
    return state_->loaded->sources;
}

std::optional<std::uint32_t> Workspace::find_file(std::string const& path) const
{
    auto const found = state_->parsed.find(absolute_path(state_->options.load, path));
    return found == state_->parsed.end() ? std::nullopt : std::optional(found->second->source.id());
}

ast::Module const& Workspace::syntax(std::uint32_t file) const
{
    return *state_->loaded->modules.at(file).syntax;
}

semantics::FileIndex const& Workspace::index(std::uint32_t file)
{
    auto const [known, is_new] = state_->indexes.try_emplace(file);
    if (is_new && state_->analysis) {
        known->second = build_index(state_->analysis->environment(), sources()[file]);
    }
    return known->second;
}

semantics::Environment* Workspace::environment()
{
    return state_->analysis ? &state_->analysis->environment() : nullptr;
}

std::optional<source::Span> Workspace::definition(semantics::Target const& target) const
{
    std::optional<source::Span> const span =
        state_->analysis ? declared_at(state_->analysis->environment(), target) : std::nullopt;
    // What the compiler declares without any source has a span that is all zeros, and the files
    // of the prelude are not among the sources.
    return span && *span != source::Span{} && span->file < sources().size() ? span : std::nullopt;
}

} // namespace janus::driver

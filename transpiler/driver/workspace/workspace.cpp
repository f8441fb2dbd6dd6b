#include "driver/workspace/workspace.hpp"

#include "driver/workspace/file_versions.hpp"
#include "semantics/incremental/analysis.hpp"

namespace janus::driver {

namespace {

/// The code of a replaced body stays in memory until the next full check. A full check is therefore
/// due when as much text has been replaced as the program has, but not before this amount.
constexpr std::size_t min_replaced_bytes = std::size_t{1} << 20U;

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

struct ProgramFile {
    FileVersions* versions = nullptr;
    std::unique_ptr<ParsedFile const> current = {}; // parsed under its own index, on demand
    std::optional<semantics::FileIndex> index = {};
};

} // namespace

class Workspace::State {
public:
    State(source::FileSystem const& disk, Options options_)
        : options(std::move(options_)), texts(disk, options.load)
    {
        options.analyze.index = true;
    }

    UpdateCounts update();
    [[nodiscard]] semantics::FileIndex const& index(std::uint32_t file);
    [[nodiscard]] std::optional<source::Span> locate(source::Span span) const;

    Options options;
    EditedFiles texts;
    std::set<std::string> changed_paths;
    std::map<std::string, FileVersions> versions; // by absolute path
    std::unique_ptr<Loaded> loaded;
    std::map<std::string, std::uint32_t> file_indexes; // by absolute path
    std::vector<ProgramFile> files;
    std::optional<semantics::Analysis> analysis;
    diagnostics::Diagnostics diagnostics;

private:
    [[nodiscard]] bool check_edits(UpdateCounts& counts);
    void check_everything(UpdateCounts& counts);
    void collect_diagnostics();

    std::set<std::string> other_inputs_; // absent modules, and the files of grafts
    std::vector<diagnostics::Diagnostic> import_problems_;
    std::size_t replaceable_bytes_ = 0; // until the next full check
};

UpdateCounts Workspace::State::update()
{
    UpdateCounts counts;
    if (loaded && changed_paths.empty()) {
        return counts;
    }
    try {
        bool is_done = analysis && check_edits(counts);
        if (is_done) {
            collect_diagnostics();
            // An error that was too late in its file for a suggestion may now be among the first.
            is_done = std::ranges::none_of(diagnostics.sorted(),
                                           &diagnostics::Diagnostic::lacks_suggestion);
        }
        if (!is_done) {
            check_everything(counts);
            collect_diagnostics();
        }
    } catch (...) {
        // The next update must not build on a check that has stopped halfway.
        analysis.reset();
        throw;
    }
    changed_paths.clear();
    return counts;
}

/// Returns false if the changes need a full check.
bool Workspace::State::check_edits(UpdateCounts& counts)
{
    std::vector<semantics::EditedModule> edits;
    for (std::string const& path : changed_paths) {
        auto const known = file_indexes.find(path);
        if (known == file_indexes.end()) {
            if (other_inputs_.contains(path)) {
                return false;
            }
            continue;
        }
        std::uint32_t const id = known->second;
        std::optional<std::string> text = texts.read(loaded->sources[id].path());
        if (!text) {
            return false;
        }
        if (*text == loaded->sources[id].text()) {
            continue;
        }
        loaded->sources.replace(id, std::move(*text));
        FileVersions& file = *files[id].versions;
        files[id] = {&file};
        ++counts.parsed_files;
        if (!file.add(loaded->sources[id], options.policy) || !file.has_same_declarations()) {
            return false;
        }
        edits.push_back({id, &file.latest().syntax});
    }
    if (edits.empty()) {
        return true;
    }
    std::optional<semantics::Rechecked> const rechecked = analysis->update(edits);
    if (!rechecked || rechecked->text_bytes > replaceable_bytes_) {
        return false;
    }
    replaceable_bytes_ -= rechecked->text_bytes;
    counts.checked_bodies = rechecked->body_count;
    for (std::size_t const module : rechecked->modules) {
        files[module].index.reset();
    }
    for (semantics::EditedModule const edit : edits) {
        files[edit.module].versions->keep_only(analysis->versions_in_use(edit.module));
    }
    return true;
}

void Workspace::State::check_everything(UpdateCounts& counts)
{
    counts.is_full_check = true;
    analysis.reset();
    files.clear();
    file_indexes.clear();
    loaded = std::make_unique<Loaded>();
    std::size_t program_bytes = 0;
    auto const parse = [&](source::SourceFile const& source) -> ast::Module const& {
        std::string const path = absolute_path(options.load, source.path());
        FileVersions& file = versions[path];
        if (!file.is_current(source)) {
            file = {};
            counts.parsed_files += file.add(source, options.policy) ? 1U : 0U;
        }
        file.restart();
        files.push_back({&file});
        file_indexes.emplace(path, source.id());
        program_bytes += source.text().size();
        return file.latest().syntax;
    };
    diagnostics::Diagnostics recorder = diagnostics::Diagnostics::recorder();
    load(texts, options.load, *loaded, recorder, parse);
    import_problems_ = recorder.take();
    replaceable_bytes_ = std::max(program_bytes, min_replaced_bytes);
    std::erase_if(versions, [&](auto const& entry) { return !file_indexes.contains(entry.first); });
    other_inputs_.clear();
    for (std::string const& path : loaded->absent_files) {
        other_inputs_.insert(absolute_path(options.load, path));
    }
    for (Graft const& graft : loaded->grafts) {
        for (auto const& [path, content] : graft.sources.files) {
            other_inputs_.insert(path);
        }
    }
    // Modules that import each other have no order in which they could be checked.
    if (loaded->unreadable.empty() && loaded->acyclic) {
        analysis.emplace(loaded->modules, options.analyze);
        counts.checked_bodies = static_cast<std::size_t>(
            std::ranges::count_if(analysis->environment().bodies,
                                  [](auto const& body) { return body.declared.has_value(); }));
    }
}

void Workspace::State::collect_diagnostics()
{
    diagnostics = diagnostics::Diagnostics(options.policy);
    for (std::uint32_t const id : loaded->fetched_files) {
        diagnostics.mute_warnings(id);
    }
    for (std::uint32_t id = 0; id < files.size(); ++id) {
        diagnostics.append(files[id].versions->latest().diagnostics, id);
    }
    auto const add = [this](diagnostics::Diagnostic problem) {
        auto const move = [this](source::Span& span) { span = locate(span).value_or(span); };
        move(problem.span);
        for (diagnostics::Place& place : problem.places) {
            move(place.span);
        }
        for (diagnostics::Edit& edit : problem.edits) {
            move(edit.span);
        }
        diagnostics.add(std::move(problem));
    };
    std::ranges::for_each(import_problems_, add);
    if (analysis) {
        analysis->read_diagnostics(add);
    }
}

semantics::FileIndex const& Workspace::State::index(std::uint32_t file)
{
    std::optional<semantics::FileIndex>& known = files.at(file).index;
    if (!known && analysis) {
        known = analysis->index(file, loaded->sources[file],
                                [this](source::Span span) { return locate(span); });
    }
    return known ? *known : known.emplace();
}

std::optional<source::Span> Workspace::State::locate(source::Span span) const
{
    std::uint32_t const id = file_of_version(span.file);
    if (id >= files.size()) {
        return std::nullopt;
    }
    return id == span.file ? span : files[id].versions->locate(span);
}

Workspace::Workspace(source::FileSystem const& files, Options options)
    : state_(std::make_unique<State>(files, std::move(options)))
{}

Workspace::~Workspace() = default;

void Workspace::set_text(std::string const& path, std::string text)
{
    std::string const key = absolute_path(state_->options.load, path);
    state_->texts.texts[key] = std::move(text);
    state_->changed_paths.insert(key);
}

void Workspace::reload(std::string const& path)
{
    std::string const key = absolute_path(state_->options.load, path);
    state_->texts.texts.erase(key);
    state_->changed_paths.insert(key);
}

UpdateCounts Workspace::update()
{
    return state_->update();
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
    auto const found = state_->file_indexes.find(absolute_path(state_->options.load, path));
    return found == state_->file_indexes.end() ? std::nullopt : std::optional(found->second);
}

ast::Module const& Workspace::syntax(std::uint32_t file)
{
    std::unique_ptr<ParsedFile const>& current = state_->files.at(file).current;
    if (!current) {
        current = std::make_unique<ParsedFile>(sources()[file], file, state_->options.policy);
    }
    return current->syntax;
}

semantics::FileIndex const& Workspace::index(std::uint32_t file)
{
    return state_->index(file);
}

semantics::Environment* Workspace::environment()
{
    return state_->analysis ? &state_->analysis->environment() : nullptr;
}

std::optional<source::Span> Workspace::locate(source::Span span) const
{
    return state_->locate(span);
}

std::optional<source::Span> Workspace::definition(semantics::Target const& target) const
{
    std::optional<source::Span> const span =
        state_->analysis ? declared_at(state_->analysis->environment(), target) : std::nullopt;
    // What the compiler declares without any source has a span that is all zeros.
    return span && *span != source::Span{} ? locate(*span) : std::nullopt;
}

} // namespace janus::driver

#include "semantics/incremental/analysis.hpp"

#include "semantics/analyse/c_functions.hpp"
#include "semantics/analyse/growing_types.hpp"
#include "semantics/analyse/recursive_types.hpp"
#include "semantics/check/settings_uses.hpp"
#include "semantics/incremental/bodies.hpp"
#include "semantics/incremental/contested_names.hpp"
#include "semantics/incremental/linking.hpp"

namespace janus::semantics {

namespace {

/// Finds the spans around a position by binary search, because a file may have thousands of both
/// errors and broken bodies. The spans may overlap.
class SpanSearch {
public:
    struct Entry {
        Span span;
        CheckedBody const* body = nullptr;
        std::uint32_t max_end = 0; // of this entry and the earlier ones in its file
    };

    SpanSearch() = default;
    explicit SpanSearch(std::vector<Entry> entries) : entries_(std::move(entries))
    {
        std::ranges::sort(entries_, {}, start_of);
        Entry before;
        for (Entry& entry : entries_) {
            bool const has_same_file = before.span.file == entry.span.file;
            entry.max_end = std::max(entry.span.end, has_same_file ? before.max_end : 0);
            before = entry;
        }
    }

    /// Returns whether a span contains the start of `place`, and its body passes the test.
    template <class Test> [[nodiscard]] bool any_around(Span place, Test const& test) const
    {
        auto at = std::ranges::upper_bound(entries_, start_of({place}), {}, start_of);
        while (at != entries_.begin() && (--at)->span.file == place.file &&
               at->max_end >= place.begin) {
            if (at->span.end >= place.begin && test(at->body)) {
                return true;
            }
        }
        return false;
    }

private:
    static std::pair<std::uint32_t, std::uint32_t> start_of(Entry const& entry)
    {
        return {entry.span.file, entry.span.begin};
    }

    std::vector<Entry> entries_;
};

/// Recognises the diagnostics that only follow from another error.
class FollowOnFilter {
public:
    FollowOnFilter(Environment const& environment, std::vector<ModuleInput> const& inputs)
    {
        std::vector<SpanSearch::Entry> lines;
        std::vector<SpanSearch::Entry> bodies;
        for (ModuleInput const& input : inputs) {
            for (Span const line : input.syntax->unfinished) {
                lines.push_back({line});
            }
        }
        for (CheckedBody const& body : environment.bodies) {
            if (!body.found.is_broken) {
                continue;
            }
            bodies.push_back({body.extent, &body});
            if (body.function) {
                bodies.push_back({body.function->declaration, &body});
            }
            if (body.syntax) {
                for (Span const line : body.syntax->unfinished) {
                    lines.push_back({line});
                }
            }
        }
        unfinished_ = SpanSearch(std::move(lines));
        broken_ = SpanSearch(std::move(bodies));
    }

    [[nodiscard]] bool is_follow_on(Diagnostic const& problem, Reliability reliability) const
    {
        Span const start{problem.span.file, problem.span.begin, problem.span.begin};
        if (unfinished_.any_around(start, [](CheckedBody const*) { return true; })) {
            return true;
        }
        // The rest of an unfinished line may yet return a value or decide a type.
        bool const lacks_code = problem.code == Code::S0010 || problem.code == Code::S2002;
        return broken_.any_around(start, [&](CheckedBody const* body) {
            return reliability == Reliability::unless_broken
                       ? body->covers(problem.span)
                       : lacks_code && body->syntax && !body->syntax->unfinished.empty() &&
                             body->syntax->span.contains(start);
        });
    }

private:
    SpanSearch unfinished_;
    SpanSearch broken_;
};

} // namespace

Analysis::Analysis(std::vector<ModuleInput> inputs, AnalyzeOptions options)
    : inputs_(std::move(inputs)), options_(std::move(options)),
      program_(std::make_unique<Program>()), environment_(*program_, options_, recorder_),
      modules_(inputs_.size())
{
    program_->arena = std::make_unique<syntax::Arena>();
    Declarations const declarations = declare_program(environment_, inputs_);
    check_all_bodies(environment_, declarations);
    sort_bodies_into_modules();
    for (std::size_t module = 0; module < modules_.size(); ++module) {
        modules_[module].imports_of_declarations = environment_.scopes[module].used_imports;
        find_unused_imports(module);
    }
    // The later passes follow types into their parts, which never ends for types of infinite size.
    reject_growing_types(*program_, recorder_);
    find_recursive_types(*program_, recorder_);
    bool const has_finite_types = !recorder_.has_errors();
    check_c_functions(*program_, recorder_);
    refuse_early_settings(environment_);
    std::ranges::move(recorder_.take(),
                      std::back_inserter(environment_.bodies.front().found.problems));
    if (has_finite_types) {
        inference_.run();
    } else {
        environment_.needs_full_check = true;
    }
    final_checks_.emplace(environment_, declarations, has_finite_types ? &inference_ : nullptr);
}

void Analysis::sort_bodies_into_modules()
{
    for (std::size_t module = 0; module < modules_.size(); ++module) {
        module_numbers_[&program_->module_storage[module]] = module;
    }
    std::unordered_map<ast::Body const*, CheckedBody*> first_copies;
    for (CheckedBody& body : environment_.bodies) {
        if (!body.scope || !body.scope->module) {
            continue;
        }
        modules_[module_numbers_.at(body.scope->module)].bodies.push_back(&body);
        if (!body.syntax) {
            continue;
        }
        syntax_numbers_[&body] =
            static_cast<std::size_t>(body.syntax - body.scope->module->syntax->bodies.data());
        // Each impl has a copy of a default method, and a diagnostic cannot tell them apart.
        if (auto const [first, is_new] = first_copies.emplace(body.syntax, &body); !is_new) {
            body.needs_full_check = first->second->needs_full_check = true;
        }
    }
}

void Analysis::find_unused_imports(std::size_t module)
{
    ModuleState& state = modules_[module];
    std::unordered_set<void const*> used = state.imports_of_declarations;
    for (CheckedBody const* const body : state.bodies) {
        used.insert(body->found.used_imports.begin(), body->found.used_imports.end());
    }
    warn_of_unused_imports(environment_, inputs_[module], environment_.scopes[module], used);
    report_contested_names(environment_, inputs_, module, used);
    state.unused_imports = recorder_.take();
}

/// Gives the bodies that have changed their new syntax. Returns false if the edit concerns more.
bool Analysis::take_edit(EditedModule edit, std::vector<CheckedBody*>& edited,
                         std::vector<Span>& replaced)
{
    Module& module = program_->module_storage[edit.module];
    bool const has_same_records = module.syntax->record_names == edit.syntax->record_names;
    if (!environment_.scopes[edit.module].beyond_profile.empty() ||
        (!has_same_records && environment_.bodies.front().found.depends_on_file)) {
        return false;
    }
    module.syntax = edit.syntax;
    for (CheckedBody* const body : modules_[edit.module].bodies) {
        ast::Body const* const now =
            body->syntax ? &edit.syntax->bodies[syntax_numbers_.at(body)] : nullptr;
        if (now && now->hash != body->syntax->hash) {
            replaced.push_back(std::exchange(body->extent, now->extent));
            body->syntax = now;
            edited.push_back(body);
        } else if (!has_same_records && body->found.depends_on_file) {
            edited.push_back(body);
        }
    }
    return true;
}

std::optional<Rechecked> Analysis::update(std::span<EditedModule const> edits)
{
    std::vector<CheckedBody*> edited;
    std::vector<Span> replaced;
    for (EditedModule const edit : edits) {
        if (environment_.needs_full_check || !take_edit(edit, edited, replaced)) {
            return std::nullopt;
        }
    }
    Rechecked result;
    if (edited.empty()) {
        return result;
    }
    auto const checked = rechecker_.run(std::move(edited), std::move(replaced));
    if (!checked || !final_checks_->run_again(*checked)) {
        return std::nullopt;
    }
    for (CheckedBody const* const body : *checked) {
        if (body->syntax) {
            ++result.body_count;
            result.text_bytes += body->extent.size();
            result.modules.insert(module_numbers_.at(body->scope->module));
        }
    }
    for (std::size_t const module : result.modules) {
        find_unused_imports(module);
    }
    return result;
}

std::set<std::uint32_t> Analysis::versions_in_use(std::size_t module) const
{
    std::set<std::uint32_t> files;
    for (CheckedBody const* const body : modules_[module].bodies) {
        files.insert(body->extent.file);
    }
    return files;
}

void Analysis::read_diagnostics(std::function<void(Diagnostic const&)> const& read) const
{
    FollowOnFilter const filter{environment_, inputs_};
    auto const read_all = [&](std::vector<Diagnostic> const& problems, Reliability reliability) {
        for (Diagnostic const& problem : problems) {
            if (!filter.is_follow_on(problem, reliability)) {
                read(problem);
            }
        }
    };
    for (CheckedBody const& body : environment_.bodies) {
        read_all(body.found.problems, Reliability::always);
        read_all(body.found.later_problems, Reliability::unless_broken);
    }
    for (ModuleState const& module : modules_) {
        read_all(module.unused_imports, Reliability::always);
    }
    final_checks_->read_diagnostics(read_all);
}

FileIndex Analysis::index(std::size_t module, source::SourceFile const& file,
                          Locate const& locate) const
{
    return build_index(environment_, environment_.scopes[module], modules_[module].bodies, file,
                       locate);
}

} // namespace janus::semantics

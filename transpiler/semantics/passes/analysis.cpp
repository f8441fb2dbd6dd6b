#include "semantics/passes/analysis.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/passes.hpp"
#include "semantics/analyse/passes.hpp"
#include "semantics/check/settings_uses.hpp"
#include "semantics/check/waiting_variants.hpp"
#include "semantics/passes/bodies.hpp"
#include "semantics/passes/final_checks.hpp"
#include "semantics/passes/linking.hpp"
#include "semantics/program/report.hpp"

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

/// Says whether a diagnostic can be trusted in a body from which statements have been removed.
enum class Reliability : std::uint8_t { always, unless_broken };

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

Analysis::Analysis(std::vector<ModuleInput> const& inputs, AnalyzeOptions options,
                   Diagnostics& diagnostics)
    : options_(std::move(options)), program_(std::make_unique<Program>()),
      environment_(*program_, options_, recorder_)
{
    Program& program = *program_;
    program.arena = std::make_unique<syntax::Arena>();
    Declarations const declarations = declare_program(environment_, inputs);
    check_all_bodies(environment_, declarations);

    FollowOnFilter const filter{environment_, inputs};
    auto const report = [&](std::vector<Diagnostic> const& problems, Reliability reliability) {
        for (Diagnostic const& problem : problems) {
            if (!filter.is_follow_on(problem, reliability)) {
                diagnostics.add(problem);
            }
        }
    };
    for (CheckedBody const& body : environment_.bodies) {
        report(body.found.problems, Reliability::always);
    }
    for (std::size_t module = 0; module < inputs.size(); ++module) {
        warn_of_unused_imports(environment_, inputs[module], environment_.scopes[module]);
        report_contested_names(environment_, inputs, module);
    }
    report(recorder_.take(), Reliability::always);

    // The later passes follow types into their parts, which never ends for types of infinite size.
    reject_growing_types(program, recorder_);
    find_recursive_types(program, recorder_);
    bool const has_finite_types = !recorder_.has_errors();
    check_c_functions(program, recorder_);
    refuse_early_settings(environment_);
    report(recorder_.take(), Reliability::always);

    std::optional<ChangingCalls> changing_calls;
    if (has_finite_types) {
        WaitingVariants variants{environment_};
        infer_suspension(program, recorder_, &variants);
        changing_calls.emplace(environment_);
        find_function_accesses(program);
        find_captures(program, recorder_);
        report(recorder_.take(), Reliability::unless_broken);
    }

    FinalChecks final_checks{environment_};
    final_checks.check_types(declarations);
    report(recorder_.take(), Reliability::always);
    if (changing_calls) {
        final_checks.check_generics(*changing_calls);
        final_checks.check_flow();
        report(recorder_.take(), Reliability::unless_broken);
    }
}

} // namespace janus::semantics

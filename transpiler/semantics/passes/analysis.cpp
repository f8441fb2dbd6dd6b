// Runs the passes in order: linking, the bodies, inference, and the checks that follow it.

#include "semantics/passes/analysis.hpp"

#include "semantics/analyse/aliasing/lost_updates.hpp"
#include "semantics/analyse/aliasing/passes.hpp"
#include "semantics/analyse/aliasing/views.hpp"
#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/passes.hpp"
#include "semantics/analyse/grains/passes.hpp"
#include "semantics/analyse/passes.hpp"
#include "semantics/check/definitions.hpp"
#include "semantics/check/waiting_variants.hpp"
#include "semantics/declare/declarations.hpp"
#include "semantics/generics/instances.hpp"
#include "semantics/passes/bodies.hpp"
#include "semantics/passes/linking.hpp"
#include "semantics/program/report.hpp"
#include "semantics/workflow/workflows.hpp"

namespace janus::semantics {

// -- the checks after inference
// These checks only read the code, and report to the environment.

namespace {

/// Checks that `main` has no parameters, and that it returns an exit code or nothing.
void check_main(Environment& environment, Function const& main)
{
    if (!main.parameters.empty()) {
        environment.report(diagnostic(Code::S2001, main.span, "`main` takes no parameters")
                               .suggest("read the command line with `args()`"));
    }
    TypeRef result = main.result ? main.result : environment.error_type();
    if (result->kind == TypeKind::result) {
        result = result->arguments[0];
    }
    bool const code = is_integer(result) || result->kind == TypeKind::void_ ||
                      result->kind == TypeKind::error || result->kind == TypeKind::never;
    if (!code) {
        environment.report(diagnostic(Code::S0009, main.span,
                                      "`main` returns `{}`, which is not an exit code",
                                      to_string(result))
                               .suggest("return an integer, or nothing"));
    }
}

/// Runs the checks of whole declarations. Call `check_types`, `check_generics` and `check_flow` in
/// this order. The last two need the results of inference.
class FinalChecks {
public:
    explicit FinalChecks(Environment& environment) : environment_(environment)
    {
        Program& program = environment.program;
        auto const add = [this](auto& entities) {
            for (auto& entity : entities) {
                owners_.emplace_back(&entity);
            }
        };
        add(program.structs);
        add(program.variants);
        add(program.actors);
        add(program.supervisors);
        add(program.globals);
        for (Function& function : program.functions) {
            if (function.kind != FunctionKind::closure) {
                owners_.emplace_back(&function);
            }
        }
        for (CheckedBody const& body : environment.bodies) {
            if (body.function) {
                bodies_[body.function].push_back(&body);
            }
            if (body.actor()) {
                bodies_[body.actor()].push_back(&body);
            }
        }
    }

    /// Checks what each declaration requires of its types, whatever its type arguments are.
    void check_types(Declarations const& declarations)
    {
        for (CheckedBody& body : environment_.bodies) {
            if (!body.function || !body.function->variant_of) {
                warn_of_dropped_errors(environment_, body.found);
            }
        }
        for (auto const& declared : declarations.actors) {
            check_coverage_of_arms(environment_, *declared.entity, *declared.syntax,
                                   *declared.scope);
        }
        for (Owner const owner : owners_) {
            Function const* const function = owner_as<Function>(owner);
            if (function && function->module && function == function->module->main) {
                check_main(environment_, *function);
            }
            if (auto definition = collect_requirements(environment_, owner, dropped_by(owner))) {
                check_definition(environment_, *definition);
                definitions_[&entity_of(owner)] = std::move(*definition);
            }
        }
    }

    /// Checks the instances of generic code that each module needs.
    void check_generics(ChangingCalls const& changing_calls)
    {
        std::unordered_map<Module const*, std::vector<Entity const*>> roots;
        for (Owner const owner : owners_) {
            if (auto const found = definitions_.find(&entity_of(owner));
                found != definitions_.end()) {
                changing_calls.add_requirements(found->second);
                roots[found->first->module].push_back(found->first);
            }
        }
        Program& program = environment_.program;
        std::set<std::pair<TypeRef, TypeRef>> seen;
        for (Module const& module : program.module_storage) {
            Instances const instances =
                check_instances(environment_, changing_calls, definitions_, roots[&module]);
            std::ranges::copy(instances.all, std::back_inserter(program.instances));
            for (auto const& argument : instances.type_arguments) {
                if (seen.insert(argument).second) {
                    program.type_arguments.insert(argument);
                }
            }
        }
    }

    /// Checks what the code of each declaration does, and then what connects distant code.
    void check_flow()
    {
        Program& program = environment_.program;
        Diagnostics& diagnostics = environment_.diagnostics;
        find_indirect_accesses(program);
        Gathered gathered{find_function_changes(program)};
        for (Owner const owner : owners_) {
            if (entity_of(owner).module) {
                check_flow_of(owner, gathered);
            }
        }
        warn_of_unused_values(environment_);
        order_globals(program, diagnostics);
        check_atomic_turns(program, gathered.atomic_calls, diagnostics);
        check_transactions(program, diagnostics);
        check_outliving_tasks(program, diagnostics);
        check_backfilled_fields(program, diagnostics);
        check_migration_steps(program, diagnostics);
        check_read_only_code(program, diagnostics);
        check_replied_secrets(program, diagnostics);
        check_step_helpers(environment_);
        check_workflows(environment_);
        check_decoded_types(program, diagnostics);
        warn_of_varying_constants(program, diagnostics);
        check_metric_names(gathered.metrics, diagnostics);
        check_shared_names(program, diagnostics);
        warn_of_shared_globals(program, gathered.tasks, diagnostics);
        warn_of_lost_global_updates(gathered.global_changes, diagnostics);
    }

private:
    /// What the checks of the single declarations share, and what they collect for those of the
    /// whole program.
    struct Gathered {
        FunctionChanges function_changes;
        AtomicCalls atomic_calls = {};
        std::vector<Expr*> tasks = {};
        std::vector<MetricName> metrics = {};
        Changes global_changes = {};
    };

    [[nodiscard]] std::vector<DroppedValue> dropped_by(Owner owner)
    {
        std::vector<DroppedValue> all = environment_.bodies.front().found.dropped;
        for (CheckedBody const* const body : bodies_[&entity_of(owner)]) {
            all.insert(all.end(), body->found.dropped.begin(), body->found.dropped.end());
        }
        return all;
    }

    void check_flow_of(Owner owner, Gathered& gathered)
    {
        Program& program = environment_.program;
        Diagnostics& diagnostics = environment_.diagnostics;
        warn_of_unread_results(environment_, owner, dropped_by(owner));
        check_sent_values(owner, diagnostics);
        check_tables(program, owner, diagnostics);
        check_early_replies(owner, diagnostics);
        check_posted_messages(owner, diagnostics);
        std::ranges::copy(check_metric_calls(owner, diagnostics),
                          std::back_inserter(gathered.metrics));
        check_outside_actors(owner, diagnostics);
        check_imported_methods(owner, diagnostics);
        reject_lost_writes(owner, diagnostics);
        check_closure_cycles(owner, diagnostics);
        reject_replaced_subjects(owner, diagnostics);
        check_exclusivity(program, owner, diagnostics);
        check_stored_views(program, owner, diagnostics);
        std::ranges::copy(warn_of_shared_variables(program, owner, diagnostics),
                          std::back_inserter(gathered.tasks));
        gathered.global_changes.merge(
            warn_of_lost_updates(gathered.function_changes, owner, diagnostics));
        // Code that has been removed or could not be parsed may be what seems to be missing.
        auto const is_broken = [](CheckedBody const* body) { return body->found.is_broken; };
        if (Actor* const actor = owner_as<Actor>(owner);
            actor && actor->module->syntax->lost_names.empty() &&
            std::ranges::none_of(bodies_[actor], is_broken)) {
            warn_of_missing_hooks(*actor, diagnostics);
        }
        std::ranges::copy(find_atomic_calls(owner), std::back_inserter(gathered.atomic_calls));
    }

    Environment& environment_;
    std::vector<Owner> owners_;
    std::unordered_map<Entity const*, std::vector<CheckedBody const*>> bodies_; // by their owners
    Definitions definitions_;
};

// -- follow-on errors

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

/// Describes whether a diagnostic can be trusted in a body from which statements have been removed.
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

// -- the order of the passes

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
        report_ambiguous_names(environment_, inputs, module);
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

// Reports whether the running instances of a workflow can continue in a new version.

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "commands.hpp"
#include "schema_diff.hpp"
#include "store_census.hpp"
#include "workflows/stored_workflow.hpp"

namespace janus::tool {

// -- the member `workflow` of a schema

namespace {

using NameSet = std::set<std::string>;

struct SourceLine {
    std::string place; // For example `shop/orders.jan:12`.
    std::string text;
};

struct SchemaBlock {
    NameSet steps;
    NameSet retired_steps;
    NameSet needs;
    NameSet exits;

    bool has_step(std::string const& name) const
    {
        return steps.contains(name) || retired_steps.contains(name);
    }

    // Returns whether an instance that has deferred these steps runs the block.
    bool is_registered_by(NameSet const& deferred) const
    {
        return std::ranges::any_of(deferred,
                                   [&](std::string const& name) { return has_step(name); });
    }
};

struct SchemaStep {
    struct PendingBlock {
        SchemaBlock const* block;
        std::uint64_t hash;
    };

    std::string name;
    std::string kind;
    Layout type;
    bool is_retired;
    bool is_deferred;
    NameSet needs;
    NameSet optional;
    NameSet variables; // All that are in scope.
    NameSet next;
    NameSet fields;
    detail::CodeHashes hashes; // Without the pending blocks.
    std::vector<PendingBlock> pending;
    json::object const& lines;

    // Returns the hashes for an instance that has deferred these steps.
    detail::CodeHashes hashes_with(NameSet const& deferred) const
    {
        detail::CodeHashes own = hashes;
        for (auto const& [block, hash] : pending) {
            own.add_block(hash, block->steps.empty(), block->is_registered_by(deferred));
        }
        return own;
    }

    // Returns the pending block with this step, or null.
    SchemaBlock const* pending_block_with(std::string const& step) const
    {
        auto const found = std::ranges::find_if(
            pending, [&](PendingBlock const& one) { return one.block->has_step(step); });
        return found != pending.end() ? found->block : nullptr;
    }
};

// The schema leaves an empty list out.
NameSet names_in(json::value const& facts, std::string_view member)
{
    json::value const* const listed = facts.as_object().if_contains(member);
    return listed != nullptr ? json::value_to<NameSet>(*listed) : NameSet();
}

std::uint64_t hash_in(json::value const& text)
{
    return std::stoull(string_of(text), nullptr, 16);
}

// The schema must outlive this object. The transpiler writes it in
// semantics/program/text/schema.cpp.
class WorkflowSchema {
public:
    // Throws Problem if the schema is not that of a workflow from this version of janusc.
    explicit WorkflowSchema(Schema const& schema) : facts_(schema.facts.at("workflow").as_object())
    {
        if (!facts_.contains("hash")) {
            throw Problem(
                fmt::format("the schema of {} has no hashes of its code; compare with the "
                            "sources, or run `janusc schema show` on them again",
                            schema.name()));
        }
        for (json::value const& block : facts_.at("deferred").as_array()) {
            blocks.push_back({names_in(block, "steps"), names_in(block, "retired_steps"),
                              names_in(block, "needs"), names_in(block, "exits")});
        }
        for (json::value const& facts : facts_.at("steps").as_array()) {
            json::value const& hashes = facts.at("hashes");
            SchemaStep step{string_of(facts.at("name")),
                            string_of(facts.at("kind")),
                            schema.layout_of(facts.at("type")),
                            facts.as_object().contains("retired"),
                            facts.as_object().contains("deferred"),
                            names_in(facts, "needs"),
                            names_in(facts, "optional"),
                            names_in(facts, "unused"),
                            names_in(facts, "next"),
                            names_in(facts, "fields"),
                            {hash_in(facts_.at("hash")), hash_in(hashes.at("before")),
                             hash_in(hashes.at("step")), hash_in(hashes.at("after"))},
                            {},
                            facts.at("lines").as_object()};
            step.variables.insert(step.needs.begin(), step.needs.end());
            step.variables.insert(step.optional.begin(), step.optional.end());
            for (json::value const& pending : facts.at("blocks").as_array()) {
                auto const block = std::ranges::find_if(blocks, [&](SchemaBlock const& one) {
                    return one.has_step(string_of(pending.at(0)));
                });
                step.pending.push_back(
                    {&blocks.at(static_cast<std::size_t>(block - blocks.begin())),
                     hash_in(pending.at(1))});
            }
            steps.push_back(std::move(step));
        }
        for (auto const& handler : facts_.at("handlers").as_object()) {
            handlers[std::string(handler.key())] = json::value_to<NameSet>(handler.value());
        }
    }

    WorkflowSchema(WorkflowSchema const&) = delete;

    // Returns null if there is no such step.
    SchemaStep const* find(std::string const& step) const
    {
        auto const found = std::ranges::find(steps, step, &SchemaStep::name);
        return found != steps.end() ? &*found : nullptr;
    }

    // Returns the steps that can follow this one, directly or not.
    NameSet steps_after(SchemaStep const& step) const
    {
        NameSet found;
        for (std::vector<SchemaStep const*> open{&step}; !open.empty();) {
            SchemaStep const& from = *open.back();
            open.pop_back();
            for (std::string const& name : from.next) {
                if (SchemaStep const* const next =
                        found.insert(name).second ? find(name) : nullptr) {
                    open.push_back(next);
                }
            }
        }
        return found;
    }

    // Returns the source of one part of the code, which is "before", "step" or "after".
    std::vector<SourceLine> lines_of(SchemaStep const& step, std::string_view part) const
    {
        auto const bounds = json::value_to<std::vector<std::size_t>>(step.lines.at(part));
        std::vector<SourceLine> lines;
        for (std::size_t range = 0; range + 1 < bounds.size(); range += 2) {
            for (std::size_t at = bounds[range]; at <= bounds[range + 1]; ++at) {
                json::value const& line = facts_.at("lines").at(at);
                lines.push_back({string_of(line.at(0)), string_of(line.at(1))});
            }
        }
        return lines;
    }

    std::vector<SchemaBlock> blocks;
    std::vector<SchemaStep> steps;
    std::map<std::string, NameSet> handlers; // The fields that each handler may change.

private:
    json::object const& facts_;
};

// -- the lines that differ between two versions

// A longer list would bury the other findings.
constexpr std::size_t max_shown_lines = 12;

// Returns a title and the first few lines that were removed or added, each after a line break.
// Returns an empty string if the texts are equal.
// This is the textbook search for a longest common subsequence.
std::string changed_lines(std::string_view title, std::vector<SourceLine> const& before,
                          std::vector<SourceLine> const& now)
{
    std::vector common(before.size() + 1, std::vector<std::uint32_t>(now.size() + 1));
    for (std::size_t left = before.size(); left-- > 0;) {
        for (std::size_t right = now.size(); right-- > 0;) {
            common[left][right] = before[left].text == now[right].text
                                      ? common[left + 1][right + 1] + 1
                                      : std::max(common[left + 1][right], common[left][right + 1]);
        }
    }
    std::string text;
    std::size_t count = 0;
    auto const show = [&](char sign, SourceLine const& line) {
        if (++count <= max_shown_lines) {
            text += fmt::format("\n    {} {}: {}", sign, line.place, line.text);
        }
    };
    for (std::size_t left = 0, right = 0; left < before.size() || right < now.size();) {
        bool const has_both = left < before.size() && right < now.size();
        if (has_both && before[left].text == now[right].text) {
            ++left;
            ++right;
        } else if (has_both ? common[left + 1][right] >= common[left][right + 1]
                            : left < before.size()) {
            show('-', before[left++]);
        } else {
            show('+', now[right++]);
        }
    }
    if (count > max_shown_lines) {
        text += fmt::format("\n    and {} more lines", count - max_shown_lines);
    }
    return count == 0 ? "" : fmt::format("\n  {}:{}", title, text);
}

// -- the comparison

using detail::CodeHashes;
using detail::Proof;

// Returns `price` for the variables `price` and `book.price`.
std::string without_function(std::string const& variable)
{
    return variable.substr(variable.find_last_of("./") + 1);
}

Layout frame_type(Schema const& schema)
{
    Layout state = schema.state();
    Member const* const frame = Type(state).find_named("frame");
    if (frame == nullptr) {
        throw Problem("the schema of a workflow has no frame");
    }
    state.root = frame->type;
    return state;
}

// A reason why an instance could not continue, or might not end as one of the versions would.
struct Hazard {
    std::string subject; // the step or variable that has changed
    std::string problem;
    std::string advice;
    bool needs_review = false;
    std::string lines = {};

    friend auto operator<=>(Hazard const&, Hazard const&) = default;
};

// The old steps at which each hazard applies.
using Hazards = std::map<Hazard, NameSet>;

// Returns an instance that has run only this version, and perhaps an earlier one that has
// registered the retired blocks.
InstancePlace instance_at(SchemaStep const& step, NameSet const& retired_steps)
{
    InstancePlace instance{step.name, step.kind, step.variables, {}, {}};
    for (SchemaStep::PendingBlock const& pending : step.pending) {
        instance.deferred.insert(pending.block->steps.begin(), pending.block->steps.end());
        std::ranges::set_intersection(pending.block->retired_steps, retired_steps,
                                      std::inserter(instance.deferred, instance.deferred.end()));
    }
    instance.hashes = step.hashes_with(instance.deferred);
    return instance;
}

// Compares the steps of one workflow in two versions, and finds the hazards for its instances.
class StepComparison {
public:
    StepComparison(Schema const& before, Schema const& now) : old_(before), new_(now) {}

    // Returns what can happen to any instance that the old version has started or may be running.
    Hazards possible_hazards() const
    {
        NameSet all_retired;
        for (SchemaBlock const& block : old_.blocks) {
            all_retired.insert(block.retired_steps.begin(), block.retired_steps.end());
        }
        Hazards found;
        for (SchemaStep const& step : old_.steps) {
            check(instance_at(step, {}), found);
            check(instance_at(step, all_retired), found);
        }
        return found;
    }

    // The instance may move on in the old version until the new one takes over.
    Hazards hazards_of(InstancePlace const& instance) const
    {
        Hazards found;
        SchemaStep const* const present = old_.find(instance.step);
        if (!instance.step.empty()) {
            check(instance, found);
        }
        NameSet const ahead = present != nullptr ? old_.steps_after(*present) : NameSet();
        for (SchemaStep const& step : old_.steps) {
            bool const can_enter = !step.is_retired || instance.deferred.contains(step.name) ||
                                   (present != nullptr && present->is_retired);
            if (can_enter && instance.step.empty()) {
                check(instance_at(step, {}), found);
            } else if (can_enter && ahead.contains(step.name)) {
                check(moved_on(instance, *present, step), found);
            }
        }
        return found;
    }

    void add_notes(std::string const& grain, std::vector<Difference>& all) const
    {
        NameSet options;
        for (SchemaStep const& step : new_.steps) {
            SchemaStep const* const old = old_.find(step.name);
            if (old == nullptr) {
                all.push_back({/*loses_data=*/false, grain + '.' + step.name,
                               "is a new step; instances that are past it skip it, and the old "
                               "version pauses those that are at it or have deferred it",
                               Difference::Refusal::possible});
            } else {
                std::ranges::set_difference(step.optional, old->variables,
                                            std::inserter(options, options.end()));
            }
        }
        for (std::string const& name : options) {
            all.push_back({/*loses_data=*/false, grain + ".frame." + name,
                           "is null in the instances that are past its declaration"});
        }
    }

private:
    static InstancePlace moved_on(InstancePlace const& instance, SchemaStep const& from,
                                  SchemaStep const& to)
    {
        InstancePlace later = instance_at(to, instance.deferred);
        std::erase_if(later.variables, [&](std::string const& name) {
            return from.variables.contains(name) && !instance.variables.contains(name) &&
                   !to.needs.contains(name) && !to.optional.contains(name);
        });
        if (prove_continuation(instance.hashes, from.hashes_with(instance.deferred),
                               /*restarts=*/false) != Proof::as_running) {
            later.hashes.before = 0;
        }
        return later;
    }

    void check(InstancePlace const& instance, Hazards& found) const
    {
        std::vector<Hazard> hazards = refusals_of(instance);
        if (hazards.empty()) {
            hazards = doubts_about(instance, *new_.find(instance.step));
        }
        for (Hazard const& hazard : hazards) {
            found[hazard].insert(instance.step);
        }
    }

    // -- The exact checks, which the running program makes too

    std::vector<Hazard> refusals_of(InstancePlace const& instance) const
    {
        SchemaStep const* const step = new_.find(instance.step);
        if (step == nullptr) {
            return {missing_step(instance.step)};
        }
        std::vector<Hazard> found;
        SchemaStep const* const old = old_.find(instance.step);
        if (auto const change = changed_outcome(instance, old, *step)) {
            found.push_back(
                {step->name, *change,
                 "give it a new name, and write `if step.retired do OLD else NEW end`"});
        }
        NameSet needs = step->needs;
        for (std::string const& name : instance.deferred) {
            SchemaBlock const* const block = step->pending_block_with(name);
            if (block == nullptr) {
                found.push_back(lost_block(name));
            } else if (!block->has_step(step->name)) { // Inside it, only the step's needs count.
                needs.insert(block->needs.begin(), block->needs.end());
            }
        }
        for (std::string const& name : needs) {
            if (!instance.variables.contains(name)) {
                found.push_back(missing_variable(name));
            }
        }
        for (std::string const& name : instance.foreign) {
            if (needs.contains(name) || step->optional.contains(name)) {
                found.push_back({"frame." + name,
                                 "has a value of another type in running instances",
                                 "give the variable another name"});
            }
        }
        if (old != nullptr) {
            check_exits(*old, *step, found);
        }
        return found;
    }

    Hazard missing_step(std::string const& name) const
    {
        SchemaStep const* const old = old_.find(name);
        if (old != nullptr && old->is_retired) {
            return {name, "is a retired step that is gone",
                    "remove it once --store finds no instance that needs it"};
        }
        std::string const renaming = fmt::format("if it was renamed, write @was(step: \"{}\") "
                                                 "before its statement; otherwise ",
                                                 name);
        if (old != nullptr && old->is_deferred) {
            return {name, "is a deferred step that is gone",
                    renaming + "keep its block, and mark that `@retired`"};
        }
        return {name, "is a step that is gone",
                renaming + "keep it under `if step.retired do … end`, and put any step that "
                           "replaces it into the `else`"};
    }

    Hazard lost_block(std::string const& step) const
    {
        if (new_.find(step) == nullptr) {
            return missing_step(step);
        }
        return {step,
                "is no longer deferred at every step, so instances that have registered it would "
                "not run it",
                "write `if step.retired do OLD else NEW end` from there to the end of the block, "
                "with new names for the steps in NEW"};
    }

    static Hazard missing_variable(std::string const& name)
    {
        bool const is_written = !name.starts_with("for.") && name.find("/for.") == name.npos &&
                                std::ranges::count(name, '.') < 2;
        if (is_written) {
            return {"frame." + name,
                    "is read after a step at which running instances have not set it",
                    "write @was if it was renamed or has moved, and otherwise set it after the "
                    "step"};
        }
        return {"frame." + name,
                "is missing in running instances, because the loop, call or expression around a "
                "step has changed",
                "write @was if a loop variable or a function was renamed, and otherwise write `if "
                "step.retired do OLD else NEW end`"};
    }

    static std::optional<std::string> changed_outcome(InstancePlace const& instance,
                                                      SchemaStep const* old, SchemaStep const& step)
    {
        if (instance.kind != step.kind) {
            return fmt::format("was a `step.{}`, is a `step.{}`", instance.kind, step.kind);
        }
        if (old == nullptr) {
            return std::nullopt;
        }
        Type const was = old->type;
        Type const is = step.type;
        if ((was.form() != is.form() && !(was.has_cases() && is.has_cases())) ||
            (is.form() == Form::opaque && was.name() != is.name())) {
            return fmt::format("returned {}, returns {}", was.name(), is.name());
        }
        for (auto const& one : compare_types("result", was, is, LayoutUse::message)) {
            if (one.effect != ReadEffect::none) {
                return fmt::format("its {} {}", one.place, summary_of(one));
            }
        }
        return std::nullopt;
    }

    static void check_exits(SchemaStep const& old, SchemaStep const& step,
                            std::vector<Hazard>& found)
    {
        SchemaBlock const* const before = old.pending_block_with(step.name);
        SchemaBlock const* const now = step.pending_block_with(step.name);
        for (std::string const& exit : before != nullptr ? before->exits : NameSet()) {
            if (now != nullptr && !now->exits.contains(exit)) {
                found.push_back({step.name,
                                 fmt::format("may be running because its block was left by `{}`, "
                                             "which is no longer possible",
                                             exit),
                                 "keep that exit after a retired step"});
            }
        }
    }

    // -- The proof

    std::vector<Hazard> doubts_about(InstancePlace const& instance, SchemaStep const& step) const
    {
        CodeHashes const running = step.hashes_with(instance.deferred);
        // Whether the step will be retried is unknown.
        if (prove_continuation(instance.hashes, running, /*restarts=*/false) == Proof::none ||
            prove_continuation(instance.hashes, running, /*restarts=*/true) == Proof::none) {
            return {unproven_change(instance, step)};
        }
        return instance.hashes.after == running.after && instance.hashes.step == running.step
                   ? std::vector<Hazard>()
                   : unset_fields(step);
    }

    Hazard unproven_change(InstancePlace const& instance, SchemaStep const& step) const
    {
        Hazard hazard{step.name, {}, {}, /*needs_review=*/true};
        SchemaStep const* const old = old_.find(step.name);
        std::vector<std::string_view> parts;
        if (old != nullptr) {
            CodeHashes const before = old->hashes_with(instance.deferred);
            CodeHashes const now = step.hashes_with(instance.deferred);
            auto const add = [&](char const* part, char const* word, bool has_changed) {
                if (has_changed) {
                    parts.push_back(word);
                    std::string const title = fmt::format("{} the step", word);
                    std::string const lines =
                        changed_lines(title, old_.lines_of(*old, part), new_.lines_of(step, part));
                    hazard.lines += !lines.empty() ? lines
                                                   : fmt::format("\n  {}: no line has changed, but "
                                                                 "a declaration that it uses has",
                                                                 title);
                }
            };
            add("before", "before", before.before != now.before);
            add("step", "in", before.step != now.step);
            add("after", "after", before.after != now.after);
        }
        hazard.problem =
            parts.size() < 2
                ? "an instance at this step has run the code of an earlier release, and what it "
                  "would run now differs too"
                : fmt::format("the code has changed {} and {} this step",
                              fmt::join(parts.begin(), parts.end() - 1, ", "), parts.back());
        hazard.problem +=
            parts.size() < 2 ? "" : ", so an instance here may end as neither version would";
        hazard.advice = step.is_deferred
                            ? "keep the old block as `@retired`, and add the new one beside it"
                            : "write `if step.retired do OLD else NEW end` around the step and the "
                              "changes after it, with new names for the steps in NEW";
        return hazard;
    }

    // The hashes do not cover arms, which may have handled a message before they stored this field.
    std::vector<Hazard> unset_fields(SchemaStep const& step) const
    {
        SchemaStep const* const old = old_.find(step.name);
        std::vector<Hazard> found;
        for (auto const& [handler, fields] : new_.handlers) {
            auto const former = old_.handlers.find(handler);
            for (std::string const& field : former != old_.handlers.end() ? fields : NameSet()) {
                if (step.fields.contains(field) && !former->second.contains(field) &&
                    (old == nullptr || !old->fields.contains(field))) {
                    found.push_back(
                        {step.name,
                         fmt::format(
                             "later code uses the field `{}`, which an instance lacks if it "
                             "has handled `{}` in the old version",
                             field, handler),
                         "set the field in the arm for a new message", /*needs_review=*/true});
                }
            }
        }
        return found;
    }

    WorkflowSchema const old_;
    WorkflowSchema const new_;
};

// Variables may come and go, so the rules for fields apply only to those of both versions.
Schema with_common_variables(Schema schema, Schema const& other)
{
    Layout const frame = frame_type(schema);
    Layout const others = frame_type(other);
    Type const own = frame;
    json::array& members = schema.facts.at("types").at(own.name()).as_array();
    json::array common{members.front()};
    for (std::size_t at = 0; at < own.members().size(); ++at) {
        if (Type(others).has_member(own.members()[at].tag)) {
            common.push_back(members[at + 1]);
        }
    }
    members = std::move(common);
    return schema;
}

void compare_stored_types(Schema const& before, Schema const& now, std::vector<Difference>& all)
{
    std::vector<Difference> found;
    compare_fields(with_common_variables(before, now), with_common_variables(now, before), found);
    for (Difference& one : found) {
        // A `migrate` block cannot assign to the fields that the compiler has added.
        auto const advise = [&](std::string_view field, std::string_view advice) {
            if (one.text.ends_with(needs_migration) &&
                (one.place + '.').starts_with(fmt::format("{}.{}.", now.name(), field))) {
                one.text.replace(one.text.size() - needs_migration.size(), one.text.npos, advice);
            }
        };
        std::string const member = without_function(one.place);
        if (one.place.starts_with(now.name() + ".frame.") && one.text.starts_with("is new, and") &&
            member.find_first_not_of("0123456789") == member.npos) {
            one = {/*loses_data=*/true, one.place,
                   "is a new element of a tuple, which running instances have not "
                   "set; give the variable another name"};
        }
        advise("frame", "; keep it, and add a variable or field with another name");
        advise("input", "; keep the type, or declare a new workflow");
        advise("output", "; keep the type, or declare a new workflow");
        all.push_back(std::move(one));
    }
}

} // namespace

void compare_workflows(Schema const& before, Schema const& now, StoreCensus const* census,
                       std::vector<Difference>& all)
{
    if (!now.is_workflow()) {
        return all.push_back({/*loses_data=*/true, now.name(),
                              "is no longer a workflow, so its instances would never end and their "
                              "results would be lost; keep it, and add a new grain"});
    }
    compare_stored_types(before, now, all);
    StepComparison const steps(before, now);
    Hazards hazards;
    // The counts are the running instances that each hazard affects. With a census, a hazard that
    // affects no instance is only a note.
    std::map<Hazard, std::size_t> counts;
    for (auto const& [instance, count] :
         census != nullptr ? census->instances_of(now) : StoreCensus::Counts()) {
        for (auto const& [hazard, at] : steps.hazards_of(instance)) {
            hazards[hazard].insert(at.begin(), at.end());
            counts[hazard] += count;
        }
    }
    hazards.merge(steps.possible_hazards());
    std::set<std::string> shown_lines;
    for (auto const& [hazard, at] : hazards) {
        std::string const place = now.name() + '.' + hazard.subject;
        std::size_t const count = counts[hazard];
        if (census != nullptr && count == 0) {
            all.push_back({/*loses_data=*/false, place,
                           hazard.problem + "; no running instance is affected"});
            continue;
        }
        std::string text =
            (hazard.needs_review ? "needs review: " : "") + hazard.problem + "; " + hazard.advice;
        if (hazard.needs_review) {
            text += fmt::format(", or pass `--accept {}` if that outcome is right", place);
        }
        if (census != nullptr) {
            text += fmt::format(" ({} running {} affected)", count,
                                count == 1 ? "instance is" : "instances are");
        }
        if (shown_lines.insert(hazard.lines).second) {
            text += hazard.lines;
        }
        all.push_back(
            {/*loses_data=*/true, place, text, {}, hazard.needs_review, {at.begin(), at.end()}});
    }
    steps.add_notes(now.name(), all);
}

} // namespace janus::tool

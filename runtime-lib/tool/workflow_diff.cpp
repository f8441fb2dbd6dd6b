#include "workflow_diff.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "state_diff.hpp"
#include "step_graph.hpp"

namespace janus::tool {

namespace {

bool is_mark(std::string const& name)
{
    return name.starts_with("defer ") || name.starts_with("errdefer ");
}

// These variables are set when a block is left, and so just before its deferred code runs.
bool is_exit_variable(std::string const& name)
{
    return name.ends_with(".return.error") || name.ends_with(".defer.exit");
}

bool have_common_name(NameSet const& some, NameSet const& others)
{
    return std::ranges::find_first_of(some, others) != some.end();
}

bool is_deferred(ResumePoint const& step)
{
    return have_common_name({"defer " + step.name, "errdefer " + step.name}, step.has);
}

bool reads(ResumePoint const& step, std::string const& variable)
{
    return step.needs.contains(variable) || step.optional.contains(variable);
}

// Returns `price` for the variables `price` and `book.price`.
std::string without_function(std::string const& variable)
{
    return variable.substr(variable.find_last_of("./") + 1);
}

// A reason why an instance could not continue correctly.
struct Hazard {
    std::string subject; // the step or variable that has changed
    std::string text;

    friend auto operator<=>(Hazard const&, Hazard const&) = default;
};

class StepComparison {
public:
    StepComparison(Schema const& before, Schema const& now) : old_(before), new_(now)
    {
        find_reordered_steps();
        Type const old_state = before.state();
        Type const new_state = now.state();
        for (Member const& field : new_state.members()) {
            if (member_with(old_state, field.tag) == nullptr) {
                new_fields_.insert({field.name, field.stored_name});
            }
        }
    }

    // Returns what can happen to any instance that the old version has started or may be running.
    std::set<Hazard> possible_hazards() const
    {
        std::set<Hazard> found;
        for (ResumePoint const& step : old_.steps) {
            check({step.name, step.kind, step.has}, found);
        }
        return found;
    }

    // The instance may move on in the old version until the new one takes over.
    std::set<Hazard> hazards_of(InstancePlace const& instance) const
    {
        std::set<Hazard> found;
        NameSet const ahead = old_.after(instance.step, &ResumePoint::next);
        if (!instance.step.empty()) {
            check(instance, found);
        }
        ResumePoint const* const present = old_.find(instance.step);
        for (ResumePoint const& step : old_.steps) {
            NameSet defined = step.has;
            std::erase_if(defined, [&](std::string const& name) {
                return is_mark(name) && !instance.defined.contains(name) && !old_.registers(name);
            });
            bool const can_enter =
                !step.is_retired || (present != nullptr && present->is_retired) ||
                have_common_name({"defer " + step.name, "errdefer " + step.name}, defined);
            if (can_enter && (instance.step.empty() || ahead.contains(step.name))) {
                check({step.name, step.kind, defined}, found);
            }
        }
        return found;
    }

    void add_notes(std::string const& grain, std::vector<Difference>& all) const
    {
        NameSet options;
        for (ResumePoint const& step : new_.steps) {
            ResumePoint const* const old = old_.find(step.name);
            if (old == nullptr) {
                all.push_back({false, grain + '.' + step.name,
                               "is a new step; instances that are past it skip it, and the old "
                               "version pauses those that are at it or have deferred it",
                               Difference::Refusal::possible});
            } else {
                std::ranges::set_difference(step.optional, old->has,
                                            std::inserter(options, options.end()));
            }
        }
        for (std::string const& name : options) {
            all.push_back({false, grain + ".frame." + name,
                           "is null in the instances that are past its declaration"});
        }
    }

private:
    void check(InstancePlace const& instance, std::set<Hazard>& found) const
    {
        ResumePoint const* const old = old_.find(instance.step);
        ResumePoint const* const step = new_.find(instance.step);
        if (step == nullptr) {
            found.insert(missing_step(instance.step));
            return;
        }
        if (auto const change = changed_outcome(instance, old, *step)) {
            found.insert({step->name, *change + "; give it a new name, and keep the old step under "
                                                "`if step.retired do … end`"});
        }
        if (auto const reordered = reordered_.find(step->name); reordered != reordered_.end()) {
            found.insert(reordered->second);
        }
        if (old != nullptr && !keeps_loops(*old, *step)) {
            found.insert({step->name,
                          "is in loops that were merged, split, swapped or removed, so an instance "
                          "could repeat or skip iterations; retire the old loop, and give the "
                          "steps of the new one new names"});
        } else if (old != nullptr &&
                   (may_have_swapped_loops(*old, *step) || has_swapped_changes(*old, *step) ||
                    old_.has_reordered_loop(*old, new_))) {
            found.insert({step->name,
                          "is in nested loops that may have been swapped, because several have "
                          "changed; change one loop in each release, or retire them"});
        }
        for (std::string const& name : step->needs) {
            if (!instance.defined.contains(name)) {
                found.insert(missing_variable(name));
            }
        }
        if (old != nullptr) {
            check_namesakes(*old, *step, found);
            check_moved_changes(*old, *step, found);
        }
        check_renamed_options(instance, *step, *step, found);
        check_deferred(instance, *step, found);
        check_new_fields(instance, *step, found);
        for (std::string const& name : step->has) {
            // A `defer` may be running after a `return` that had no value yet.
            if (name.ends_with(".return.value") && old != nullptr && !old->has.contains(name)) {
                found.insert(missing_variable(name));
            }
        }
    }

    // A further loop is allowed, because an instance is then in its first iteration.
    bool keeps_loops(ResumePoint const& old, ResumePoint const& step) const
    {
        std::vector<LoopShape> const present = new_.loops_around(step, old_);
        auto next = present.begin();
        for (LoopShape const& loop : old_.loops_around(old, new_)) {
            next = std::find(next, present.end(), loop);
            if (next == present.end()) {
                return false;
            }
            ++next;
        }
        return true;
    }

    // A statement has moved if each version has as many like it, but not as many after the step.
    void check_moved_changes(ResumePoint const& old, ResumePoint const& step,
                             std::set<Hazard>& found) const
    {
        auto const before = old_.changes_after(old);
        auto const now = new_.changes_after(step);
        for (std::string const& change : old_.changes) {
            auto const gained =
                std::ranges::count(now, change) - std::ranges::count(before, change);
            if (gained != 0 && std::ranges::count(old_.changes, change) ==
                                   std::ranges::count(new_.changes, change)) {
                found.insert(
                    {step.name,
                     fmt::format("a {} has moved across this step, so an instance would {} it; "
                                 "retire the step together with that statement",
                                 change, gained > 0 ? "repeat" : "skip")});
            }
        }
    }

    // When a function is inlined or extracted, a name can come to mean another stored variable.
    void check_namesakes(ResumePoint const& old, ResumePoint const& step,
                         std::set<Hazard>& found) const
    {
        for (std::string const& name : step.has) {
            if (!reads(step, name) || reads(old, name) || std::ranges::count(name, '.') > 1 ||
                (step.needs.contains(name) && !old.has.contains(name))) {
                continue;
            }
            for (std::string const& other : old.has) {
                if (reads(old, other) && without_function(other) == without_function(name) &&
                    (!reads(step, other) || !old.has.contains(name))) {
                    found.insert({"frame." + name,
                                  fmt::format("would be read in place of `{}`; keep the function "
                                              "around the step, or move the variable with @was",
                                              other)});
                }
            }
        }
    }

    void check_new_fields(InstancePlace const& instance, ResumePoint const& step,
                          std::set<Hazard>& found) const
    {
        for (std::string const& name : instance.defined) {
            if (!step.has.contains(name) && std::ranges::count(name, '.') < 2 &&
                new_fields_.contains(without_function(name))) {
                found.insert({"frame." + name,
                              "has become a field, which would begin with its initial value; keep "
                              "the variable, and copy it to a field with another name"});
            }
        }
    }

    Hazard missing_step(std::string const& name) const
    {
        ResumePoint const* const old = old_.find(name);
        return {name,
                old != nullptr && old->is_retired ? "is a retired step that is gone; remove it "
                                                    "once --store finds no instance that needs it"
                : old != nullptr && is_deferred(*old)
                    ? "is a deferred step that is gone; keep its block, and mark that `@retired`"
                    : "is a step that is gone; keep it under `if step.retired do … end` until no "
                      "instance is there"};
    }

    static Hazard missing_variable(std::string const& name)
    {
        bool const is_written = !name.starts_with("for.") && name.find("/for.") == name.npos &&
                                std::ranges::count(name, '.') < 2;
        return {
            "frame." + name,
            is_written
                ? "is read after a step at which running instances have not set it; make it an "
                  "option, set it after the step or inside its closure, or write @was if it was "
                  "renamed"
                : "is missing in running instances, because the loop, function or deferred block "
                  "around a step has changed; keep its form and names, or retire the step"};
    }

    static std::optional<std::string> changed_outcome(InstancePlace const& instance,
                                                      ResumePoint const* old,
                                                      ResumePoint const& step)
    {
        if (instance.kind != step.kind) {
            return fmt::format("was a `step.{}`, is a `step.{}`", instance.kind, step.kind);
        }
        if (old == nullptr) {
            return std::nullopt;
        }
        if (old->type.form() != step.type.form() &&
            !(old->type.has_named_cases() && step.type.has_named_cases())) {
            return fmt::format("returned {}, returns {}", old->type.name(), step.type.name());
        }
        for (auto const& one : compare_types("result", old->type, step.type, LayoutUse::message)) {
            if (one.effect != ReadEffect::none) {
                return fmt::format("its {} {}", one.place, summary_of(one));
            }
        }
        return std::nullopt;
    }

    // A renamed option would look like a new one, and silently become null.
    void check_renamed_options(InstancePlace const& instance, ResumePoint const& step,
                               ResumePoint const& reader, std::set<Hazard>& found) const
    {
        for (std::string const& name : reader.optional) {
            for (std::string const& other : instance.defined) {
                if (!instance.defined.contains(name) && !step.has.contains(other) &&
                    old_.type_of(other) == new_.type_of(name)) {
                    found.insert(
                        {"frame." + name,
                         fmt::format("would be null, whereas `{0}` of the same type is gone; write "
                                     "@was(\"{0}\"), or remove `{0}` in a later release",
                                     other)});
                }
            }
        }
    }

    void check_deferred(InstancePlace const& instance, ResumePoint const& step,
                        std::set<Hazard>& found) const
    {
        for (std::string const& mark : instance.defined) {
            if (is_mark(mark) && !step.has.contains(mark)) {
                std::string const name = step_of_mark(mark);
                found.insert(
                    new_.find(name) == nullptr
                        ? missing_step(name)
                        : Hazard{name, "is no longer deferred in the same way at every step, so "
                                       "instances that have registered it would not run it; keep "
                                       "its block in place as `@retired`"});
            }
        }
        for (ResumePoint const& block : new_.blocks) {
            if (!have_common_name(block.marks, instance.defined)) {
                continue;
            }
            // An instance that is inside the block needs only what its step needs.
            if (block.marks.contains(block.kind + ' ' + step.name)) {
                check_exits(block, step, found);
                continue;
            }
            for (std::string const& name : block.needs) {
                if (!instance.defined.contains(name) && !is_exit_variable(name)) {
                    found.insert(missing_variable(name));
                }
            }
            check_renamed_options(instance, step, block, found);
            for (std::string const& mark : block.marks) {
                ResumePoint const* const old = old_.find(step.name);
                if (old != nullptr && !old->has.contains(mark) && old_.registers(mark)) {
                    found.insert({step_of_mark(mark),
                                  "has moved into an earlier deferred block, so it would undo what "
                                  "an instance has not done; keep the blocks apart"});
                }
            }
        }
    }

    void check_exits(ResumePoint const& block, ResumePoint const& step,
                     std::set<Hazard>& found) const
    {
        for (ResumePoint const& old : old_.blocks) {
            for (std::string const& exit : old.exits) {
                if (old.marks.contains("defer " + step.name) && !block.exits.contains(exit)) {
                    found.insert(
                        {step.name,
                         fmt::format("may be running because its block was left by `{}`, which is "
                                     "no longer possible; keep that exit after a retired step",
                                     exit)});
                }
            }
        }
    }

    // Returns whether the new version runs the step, other than as a compensation.
    bool is_in_use(std::string const& name) const
    {
        ResumePoint const* const step = new_.find(name);
        return step != nullptr && !step->is_retired && !is_deferred(*step);
    }

    void find_reordered_steps()
    {
        std::map<std::string, NameSet> before;
        std::map<std::string, NameSet> now;
        for (ResumePoint const& step : old_.steps) {
            before[step.name] = old_.after(step.name, &ResumePoint::forward);
            now[step.name] = new_.after(step.name, &ResumePoint::forward);
        }
        for (ResumePoint const& first : old_.steps) {
            for (ResumePoint const& second : old_.steps) {
                if (before[first.name].contains(second.name) &&
                    now[second.name].contains(first.name)) {
                    Hazard const hazard{
                        first.name,
                        fmt::format(
                            "has changed places with `{}`, so an instance could repeat one step "
                            "and skip the other; retire both, and add them under new names",
                            second.name)};
                    reordered_.emplace(first.name, hazard);
                    reordered_.emplace(second.name, hazard);
                } else if (before[first.name].contains(second.name) &&
                           !now[first.name].contains(second.name) && is_in_use(second.name)) {
                    reordered_.emplace(
                        first.name,
                        Hazard{first.name,
                               fmt::format("no longer leads to `{}`, which an instance would skip; "
                                           "keep their order, also under `if step.retired`",
                                           second.name)});
                }
            }
        }
    }

    StepGraph const old_;
    StepGraph const new_;
    NameSet new_fields_;
    std::map<std::string, Hazard> reordered_; // by each step at which it applies
};

// Variables may come and go, so the rules for fields apply only to those of both versions.
Schema with_common_variables(Schema schema, Schema const& other)
{
    Type const own = frame_type(schema);
    Type const others = frame_type(other);
    json::array& members = schema.facts.at("types").at(own.name()).as_array();
    json::array common{members.front()};
    for (std::size_t at = 0; at < own.members().size(); ++at) {
        if (member_with(others, own.members()[at].tag) != nullptr) {
            common.push_back(members[at + 1]);
        }
    }
    members = std::move(common);
    return schema;
}

void compare_stored_types(Schema const& before, Schema const& now, std::vector<Difference>& all)
{
    std::vector<Difference> found;
    compare_fields(now.refuses_unknown() ? before : with_common_variables(before, now),
                   before.refuses_unknown() ? now : with_common_variables(now, before), found);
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
            one = {true, one.place,
                   "is a new element of a tuple, which running instances have not "
                   "set; give the variable another name"};
        }
        advise("frame", "; give the new variable or field another name");
        advise("input", "; keep the type, or declare a new workflow");
        advise("output", "; keep the type, or declare a new workflow");
        all.push_back(std::move(one));
    }
}

} // namespace

void compare_workflows(Schema const& before, Schema const& now, WorkflowCensus const* census,
                       std::vector<Difference>& all)
{
    if (!is_workflow(now)) {
        return all.push_back({true, now.name(),
                              "is no longer a workflow, so its instances would never end and their "
                              "results would be lost; keep it, and add a new grain"});
    }
    compare_stored_types(before, now, all);
    StepComparison const steps(before, now);
    std::map<Hazard, std::size_t> affected;
    for (Hazard const& hazard : steps.possible_hazards()) {
        affected[hazard] = 0;
    }
    for (auto const& [instance, count] :
         census != nullptr ? census->instances_of(now) : WorkflowCensus::Counts()) {
        for (Hazard const& hazard : steps.hazards_of(instance)) {
            affected[hazard] += count;
        }
    }
    for (auto const& [hazard, count] : affected) {
        std::string text = hazard.text;
        if (census != nullptr && count == 0) {
            text = text.substr(0, text.find(';')) + "; no running instance is affected";
        } else if (census != nullptr) {
            text += fmt::format(" ({} running {} affected)", count,
                                count == 1 ? "instance is" : "instances are");
        }
        all.push_back({census == nullptr || count != 0, now.name() + '.' + hazard.subject, text});
    }
    steps.add_notes(now.name(), all);
}

} // namespace janus::tool

#pragma once
// StepGraph reads the steps and the deferred blocks of a workflow from its schema, which must
// outlive it.

#include <algorithm>
#include <map>
#include <numeric>
#include <set>

#include "commands.hpp"
#include "schema_diff.hpp"

namespace janus::tool {

using NameSet = std::set<std::string>;

// A step or a deferred block; see transpiler/semantics/program/workflow.hpp.
struct ResumePoint {
    std::string name;
    std::string kind;
    Type type;
    bool is_retired;
    NameSet has, needs, optional, next, forward, marks, exits;
    std::vector<std::string> loops, headers, repeats;
    std::vector<std::size_t> changes;
};

// What must stay the same in a loop: its kind with its variable, and the steps that it repeats.
using LoopShape = std::pair<std::string, NameSet>;

inline std::string step_of_mark(std::string const& mark)
{
    return mark.substr(mark.find(' ') + 1);
}

// A `while` or a `for _` has no variable that would show a swap, and a swap may come with an edit.
// It takes two changed headers to hide one. A further loop explains only a shift.
inline bool may_have_swapped_loops(ResumePoint const& before, ResumePoint const& now)
{
    if (before.headers.size() == now.headers.size()) {
        return std::inner_product(before.headers.begin(), before.headers.end(), now.headers.begin(),
                                  0, std::plus(), std::not_equal_to()) > 1;
    }
    auto kept = before.headers.begin();
    for (std::string const& header : now.headers) {
        kept += kept != before.headers.end() && *kept == header ? 1 : 0;
    }
    return kept != before.headers.end();
}

// However the loops end, a swap moves the change that advances the inner loop outwards, past the
// one that advances the outer loop.
inline bool has_swapped_changes(ResumePoint const& before, ResumePoint const& now)
{
    auto const is_deeper = [](ResumePoint const& step, auto const& one, auto const& other) {
        auto const depth = std::ranges::count(step.repeats, other);
        return depth != 0 && std::ranges::count(step.repeats, one) > depth;
    };
    return std::ranges::any_of(before.repeats, [&](std::string const& inner) {
        return std::ranges::any_of(before.repeats, [&](std::string const& outer) {
            return is_deeper(before, inner, outer) && is_deeper(now, outer, inner);
        });
    });
}

inline Type frame_type(Schema const& schema)
{
    Type const state = schema.state();
    Member const* const frame = member_named(state, "frame");
    return frame != nullptr ? frame->type : throw Problem("the schema of a workflow has no frame");
}

// The schema leaves an empty list out.
template <class T> std::vector<T> list_in(json::object const& facts, std::string_view member)
{
    json::value const* const listed = facts.if_contains(member);
    return listed != nullptr ? json::value_to<std::vector<T>>(*listed) : std::vector<T>();
}

class StepGraph {
public:
    explicit StepGraph(Schema const& schema)
        : steps(read(schema, "steps")), blocks(read(schema, "deferred")),
          changes(list_in<std::string>(schema.facts.at("workflow").as_object(), "changes")),
          frame_(frame_type(schema))
    {
        for (ResumePoint const& step : steps) {
            by_name_[step.name] = &step;
        }
    }
    StepGraph(StepGraph const&) = delete;

    ResumePoint const* find(std::string const& step) const
    {
        auto const found = by_name_.find(step);
        return found == by_name_.end() ? nullptr : found->second;
    }

    // Returns the steps to which one or more edges of this kind lead.
    NameSet after(std::string const& step, NameSet ResumePoint::* edges) const
    {
        NameSet found;
        for (std::vector<ResumePoint const*> open{find(step)}; !open.empty();) {
            ResumePoint const* const from = open.back();
            open.pop_back();
            for (std::string const& name : from != nullptr ? from->*edges : NameSet()) {
                if (found.insert(name).second) {
                    open.push_back(find(name));
                }
            }
        }
        return found;
    }

    // Returns whether an instance that lacks the mark can still get it.
    bool registers(std::string const& mark) const
    {
        auto const is_retired = [&](std::string const& one) {
            return by_name_.at(step_of_mark(one))->is_retired;
        };
        return std::ranges::any_of(blocks, [&](ResumePoint const& block) {
            return block.marks.contains(mark) && !block.is_retired &&
                   (!is_retired(mark) || std::ranges::all_of(block.marks, is_retired));
        });
    }

    // Returns the loops around a step, the outermost first. Steps that `other` lacks are left out.
    std::vector<LoopShape> loops_around(ResumePoint const& step, StepGraph const& other) const
    {
        std::vector<LoopShape> shapes;
        for (std::string const& loop : step.loops) {
            std::size_t const depth = shapes.size();
            NameSet& inside = shapes.emplace_back(loop.substr(0, loop.find(' ')), NameSet()).second;
            for (ResumePoint const& one : steps) {
                if (depth < one.loops.size() && one.loops[depth] == loop &&
                    other.find(one.name) != nullptr) {
                    inside.insert(one.name);
                }
            }
        }
        return shapes;
    }

    // Returns the entries of `changes` that can follow the step without a further iteration, in
    // the order of the source.
    std::vector<std::string> changes_after(ResumePoint const& step) const
    {
        std::set<std::size_t> positions(step.changes.begin(), step.changes.end());
        for (std::string const& name : after(step.name, &ResumePoint::forward)) {
            positions.insert(find(name)->changes.begin(), find(name)->changes.end());
        }
        std::vector<std::string> found;
        for (std::size_t const position : positions) {
            found.push_back(changes.at(position));
        }
        return found;
    }

    // An inner loop may advance the outer one itself. A swap then changes only the outer header,
    // and the order of the two changes.
    bool has_reordered_loop(ResumePoint const& step, StepGraph const& next) const
    {
        ResumePoint const& successor = *next.find(step.name);
        auto const before = changes_after(step);
        auto const now = next.changes_after(successor);
        return step.headers.size() == successor.headers.size() &&
               step.headers != successor.headers && before != now &&
               std::ranges::is_permutation(before, now);
    }

    std::string type_of(std::string const& variable) const
    {
        Member const* const member = member_with(frame_, detail::field_tag(variable));
        return member != nullptr ? member->type.name() : "";
    }

    std::vector<ResumePoint> const steps;
    std::vector<ResumePoint> const blocks;
    std::vector<std::string> const changes;

private:
    static std::vector<ResumePoint> read(Schema const& schema, std::string_view list)
    {
        std::vector<ResumePoint> all;
        for (json::value const& entry : schema.facts.at("workflow").at(list).as_array()) {
            json::object const& facts = entry.as_object();
            auto const names = [&](std::string_view member) {
                std::vector<std::string> const found = list_in<std::string>(facts, member);
                return NameSet(found.begin(), found.end());
            };
            all.push_back(
                {string_of(facts.at("name")), string_of(facts.at("kind")),
                 facts.contains("type")
                     ? Type(facts.at("type"), schema.facts.at("types").as_object())
                     : Type(),
                 facts.contains("retired"), names("has"), names("needs"), names("optional"),
                 names("next"), names("forward"), names("marks"), names("exits"),
                 list_in<std::string>(facts, "loops"), list_in<std::string>(facts, "headers"),
                 list_in<std::string>(facts, "repeats"), list_in<std::size_t>(facts, "changes")});
        }
        return all;
    }

    Type frame_;
    std::map<std::string, ResumePoint const*> by_name_;
};

} // namespace janus::tool

#pragma once
// StoredScope keeps track of the variables and deferred blocks that an instance has, while one
// segment takes it from a step to the next. Generated code does not report its declarations. They
// follow from the tables of the two steps, because each variable that the second step needs is
// either needed by the first or declared in between. Only the grain's turns use it.

#include "workflows/workflow_instance.hpp"

namespace janus::detail {

class StoredScope {
public:
    StoredScope(GrainActivation& grain, WorkflowInstance& workflow);

    /// Returns the step at which the instance is, or null before the first. Throws WorkflowStuck
    /// if this version cannot continue from there.
    WorkflowStep const* open();
    /// Returns the step with this name in the source. Panics if there is none.
    WorkflowStep const& step_named(std::string_view name) const;

    void register_block(std::string_view name);
    /// Returns whether the instance has registered the block. Throws WorkflowStuck if it has, but
    /// lacks a variable of the block.
    bool prepare_block(std::string_view name);

    /// Clears what is not in scope at the step that the instance has entered, or everything for
    /// null. Until then, the variables of other versions are set aside, because they may go out of
    /// date.
    void close(WorkflowStep const* next);

    /// Returns this version's hashes for the instance at the step.
    CodeHashes hashes_at(WorkflowStep const& step) const;

private:
    StoredWorkflow const& stored() const { return workflow_.stored(); }
    DeferredBlock const& block_named(std::string_view name) const;
    bool is_registered(DeferredBlock const& block) const;
    bool is_pending(WorkflowStep const& step, std::string_view deferred_step) const;
    template <class Place> void require_variables(Place const& place);
    bool has_value(String const& name) const;
    void set_to_null(std::string_view name);
    void define(std::string_view name);

    GrainState& state_;
    WorkflowType const& type_;
    WorkflowInstance& workflow_;
    WorkflowStep const* step_ = nullptr; // at which the segment has begun
};

} // namespace janus::detail

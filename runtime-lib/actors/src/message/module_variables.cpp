// Gives each node its own module-level variables. The first node of a process uses the originals,
// and each further node gets copies of their initial values.
#include <janus/detail/message/module_variables.hpp>

#include "message/runtime.hpp"
#include "scheduler/this_thread.hpp"
#include "values/never_destroyed.hpp"

namespace janus::detail {

namespace {

struct ProgramVariables {
    Lock lock;
    std::vector<ModuleVariable> all;
    NodeVariables::Copies initial; // the values when the first node started
    bool are_taken = false;
};

} // namespace

NodeVariables::NodeVariables()
{
    ProgramVariables& program = never_destroyed<ProgramVariables>();
    LockGuard const guard(program.lock);
    has_originals_ = !std::exchange(program.are_taken, true);
    for (auto const& [place, copy, destroy] : program.all) {
        if (!program.initial.contains(place)) {
            program.initial.try_emplace(place, copy(place), destroy);
        }
        if (!has_originals_) {
            copies_.try_emplace(place, copy(program.initial.at(place).get()), destroy);
        }
    }
}

NodeVariables::~NodeVariables()
{
    if (has_originals_) {
        LockGuard const guard(never_destroyed<ProgramVariables>().lock);
        never_destroyed<ProgramVariables>().are_taken = false;
    }
}

void* NodeVariables::place_of(void* variable) const noexcept
{
    auto const found = copies_.find(variable);
    return found == copies_.end() ? variable : found->second.get();
}

void* place_on_this_node(void* variable) noexcept
{
    Cell const* const cell = this_thread().cell;
    return cell == nullptr ? variable : cell->runtime->variables.place_of(variable);
}

} // namespace janus::detail

janus::ModuleVariables::ModuleVariables(std::initializer_list<detail::ModuleVariable> variables)
{
    detail::ProgramVariables& program = detail::never_destroyed<detail::ProgramVariables>();
    detail::LockGuard const guard(program.lock);
    for (detail::ModuleVariable const& variable : variables) {
        if (variable.copy != nullptr) {
            program.all.push_back(variable);
        }
    }
}

//! Maps the locals of the program to the variables of a code graph.
#pragma once

#include "semantics/workflow/graph_writer.hpp"

namespace janus::semantics::workflow {

/// Returns whether a value of the type is independent of everything that changes later.
bool is_plain_data(TypeRef type);

class GraphVariables {
public:
    GraphVariables(GraphWriter& out, Actor const& grain) : out_(out), grain_(grain) {}

    /// Adds a variable of the machine, which stays the same in all of its declarations.
    GraphVariable* add_stored(Local const& local);
    /// Adds a variable that lives outside the graph.
    GraphVariable* add_named(Digest name);
    /// Appends the declaration of a local, unless that is null.
    void declare(Local const* local, Term const* first);

    GraphVariable* of(Local const& local);
    [[nodiscard]] bool has(Local const& local) const
    {
        return stored_.contains(&local) || locals_.contains(&local);
    }
    /// Returns null unless the local is a field of the grain.
    [[nodiscard]] Field const* field_of(Local const& local) const;

private:
    GraphVariable* add_local(Local const& local);

    GraphWriter& out_;
    Actor const& grain_;
    std::unordered_map<Local const*, GraphVariable*> stored_;
    std::unordered_map<Local const*, GraphVariable*> locals_; // by their latest declaration
};

} // namespace janus::semantics::workflow

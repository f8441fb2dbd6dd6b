//! A control-flow graph of a workflow's code that omits everything that does not affect its
//! behaviour: names, layout, blocks, the boundaries of small functions, and the order of
//! computations without effects. Nodes are what must happen in order, and terms are the values that
//! nodes use.
#pragma once

#include "semantics/workflow/code_labels.hpp"
#include "semantics/workflow/machine.hpp"

#include <deque>
#include <optional>
#include <set>
#include <unordered_map>
#include <vector>

namespace janus::semantics::workflow {

struct GraphNode;

/// A variable. An inlined function has new ones for each call.
struct GraphVariable {
    Digest name = 0;        ///< Identifies a field or a module-level variable; 0 for a local.
    bool is_shared = false; ///< It can change without a node in `writes`.
    std::vector<GraphNode const*> writes = {}; ///< The nodes that declare or change it.
};

struct Term {
    enum class Kind : std::uint8_t {
        operation, ///< A function of `parts` that has no effect.
        set,       ///< An operation in which the order and repetitions of `parts` do not matter.
        result,    ///< What `node` has yielded when it ran last.
        read,      ///< The value that `variable` had at `node`.
        place,     ///< `variable` itself, which the node that has this term may change.
    };

    Kind kind{};
    Digest label = 0;
    std::vector<Term const*> parts = {};
    GraphNode const* node = nullptr;
    GraphVariable const* variable = nullptr;
    std::size_t number = 0; ///< Its position in `CodeGraph::terms`.
};

struct GraphNode {
    enum class Kind : std::uint8_t {
        mark,         ///< Does nothing.
        action,       ///< Has an effect, or chooses one of its successors.
        declaration,  ///< Gives `variable` its first value, which is the only operand.
        registration, ///< Registers `block`.
        test,         ///< Continues at its first successor if `block` is registered.
        effect,       ///< Has the closure of a `step.run` as its second successor.
        captures,     ///< Has the values that such a closure captures as its operand.
    };

    Kind kind{};
    Digest label = 0;
    std::vector<Term const*> operands = {};
    GraphVariable const* variable = nullptr;
    Deferred const* block = nullptr;
    std::vector<GraphNode const*> next = {};
    std::vector<Span> sources = {};
    std::set<std::string_view> fields = {}; ///< The fields of the grain that it uses.
    std::size_t number = 0;                 ///< Its position in `CodeGraph::nodes`.
};

struct GraphStep {
    /// The last node that is certain to have run in the version that has entered the step. It is
    /// null if no instance can enter the step.
    GraphNode const* reached = nullptr;
    GraphNode const* entered = nullptr; ///< Differs from `reached` if a retry runs code again.
    GraphNode const* resumed = nullptr; ///< The first node after the step.
};

struct CodeGraph {
    std::deque<GraphNode> nodes; ///< The code begins at the first one.
    std::deque<Term> terms;
    std::deque<GraphVariable> variables;
    std::unordered_map<Variable const*, GraphVariable const*> of_machine;
    std::unordered_map<Step const*, GraphStep> steps;
};

/// A function, or an initial value, that a graph calls instead of containing it.
struct CalledCode {
    Expr* body = nullptr;
    Function const* function = nullptr; ///< Null for an initial value.
};

/// What a graph knows of called code, including all that this code calls.
struct CalledCodeSummary {
    Digest digest = 0;
    std::vector<Span> sources = {};
    std::set<std::string_view> fields = {};
};

/// Builds the graphs of one workflow, and caches what they have in common.
class GraphContext {
public:
    using Summarise = std::function<CalledCodeSummary(CalledCode)>;

    GraphContext(Machine const& machine_, Program const& program_, Actor const& grain_)
        : machine(machine_), program(program_), grain(grain_)
    {}

    /// Returns the graph of the machine, which must not have been installed yet.
    CodeGraph graph_of_machine(Summarise const& summarise);
    CodeGraph graph_of(CalledCode code, Summarise const& summarise);

    /// Returns whether a call of the function is replaced by its body.
    bool is_small(Function const& function);
    /// Returns the bodies of the hooks and `migrate` steps that run without a message.
    std::vector<std::pair<Expr*, Accesses>> const& hooks();

    Machine const& machine;
    Program const& program;
    Actor const& grain;

private:
    std::size_t size_of(Function const& function, std::size_t depth);

    std::unordered_map<Function const*, std::size_t> sizes_;
    std::optional<std::vector<std::pair<Expr*, Accesses>>> hooks_;
};

} // namespace janus::semantics::workflow

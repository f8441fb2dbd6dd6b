// Hashes the parts of the code graph before, in and after each step.

#include "semantics/workflow/code_hashes.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/workflow/code_graph.hpp"
#include "semantics/workflow/code_labels.hpp"
#include "semantics/workflow/variables.hpp"

#include <cassert>

namespace janus::semantics::workflow {

namespace {

using NodeSet = std::vector<bool>; // by `GraphNode::number`
using GraphNodes = std::span<GraphNode const* const>;

/// Decides whether the deferred blocks and the closures of effects count as part of the code.
struct Inclusion {
    /// Returns whether a block runs, or nothing if that depends on whether it has been registered.
    std::function<std::optional<bool>(Deferred const&)> runs;
    bool has_effects = false;

    [[nodiscard]] GraphNodes successors(GraphNode const& node) const
    {
        GraphNodes const all = node.next;
        if (node.kind == GraphNode::Kind::effect && !has_effects) {
            return all.first(1);
        }
        std::optional<bool> const is_taken =
            node.kind == GraphNode::Kind::test ? runs(*node.block) : std::nullopt;
        return is_taken ? all.subspan(*is_taken ? 0 : 1, 1) : all;
    }
};

/// Returns the nodes that can follow `first`, including itself and `last`, but not beyond that.
NodeSet reachable(CodeGraph const& graph, Inclusion const& inclusion, GraphNode const* first,
                  GraphNode const* last = nullptr)
{
    NodeSet found(graph.nodes.size());
    for (std::vector<GraphNode const*> open{first}; !open.empty();) {
        GraphNode const& node = *open.back();
        open.pop_back();
        if (!found[node.number] && &node != last) {
            std::ranges::copy(inclusion.successors(node), std::back_inserter(open));
        }
        found[node.number] = true;
    }
    return found;
}

/// Returns the nodes on the paths from the beginning to `target`.
NodeSet leading_to(CodeGraph const& graph, Inclusion const& inclusion, GraphNode const* target)
{
    NodeSet const reached = reachable(graph, inclusion, &graph.nodes.front());
    std::vector<std::vector<GraphNode const*>> predecessors(graph.nodes.size());
    for (GraphNode const& node : graph.nodes) {
        for (GraphNode const* const next : inclusion.successors(node)) {
            predecessors[next->number].push_back(&node);
        }
    }
    NodeSet found(graph.nodes.size());
    for (std::vector<GraphNode const*> open{target}; !open.empty();) {
        GraphNode const& node = *open.back();
        open.pop_back();
        if (reached[node.number] && !found[node.number]) {
            found[node.number] = true;
            std::ranges::copy(predecessors[node.number], std::back_inserter(open));
        }
    }
    return found;
}

/// Hashes a part of a graph. Its nodes and variables are numbered in the order of a breadth-first
/// search, so that the hash depends on nothing outside that part.
class PartHasher {
public:
    PartHasher(CodeGraph const& graph, Inclusion const& inclusion, NodeSet const& members,
               GraphNode const* first)
        : graph_(graph), inclusion_(inclusion), members_(members), first_(first),
          numbers_(graph.nodes.size()), values_(graph.terms.size())
    {}

    /// Records that the part begins with the values that an instance has stored at the state.
    void begin_with(State const& state)
    {
        for (Variable const* const variable : stored_variables(state)) {
            inputs_[graph_.of_machine.at(variable)] = digest_of(variable->stored_name);
        }
    }
    /// Records that the variables of the state are stored at this node.
    void store_at(GraphNode const* node, State const& state) { outputs_[node] = &state; }

    Digest run()
    {
        Digest digest = number_of(first_);
        for (std::size_t at = 0; at < order_.size(); ++at) {
            for (GraphNode const* const next : inclusion_.successors(*order_[at])) {
                digest = extended(digest, number_of(next));
            }
            digest = extended(digest, "end of successors");
        }
        for (GraphNode const* const node : order_) {
            digest = extended(digest, node_digest(*node));
        }
        return digest;
    }

private:
    /// Returns the declaration of a variable that is only a name for its first value here, or null.
    [[nodiscard]] GraphNode const* sole_declaration(GraphVariable const& variable) const
    {
        return count_writes(variable) == 1 && !variable.is_shared ? declaration_in_part(variable)
                                                                  : nullptr;
    }

    [[nodiscard]] GraphNode const* declaration_in_part(GraphVariable const& variable) const
    {
        auto const found = std::ranges::find_if(variable.writes, [&](GraphNode const* node) {
            return members_[node->number] && node->kind == GraphNode::Kind::declaration;
        });
        return found == variable.writes.end() ? nullptr : *found;
    }

    [[nodiscard]] std::ptrdiff_t count_writes(GraphVariable const& variable) const
    {
        return std::ranges::count_if(variable.writes,
                                     [&](GraphNode const* node) { return members_[node->number]; });
    }

    [[nodiscard]] bool matters(GraphNode const& node) const
    {
        switch (node.kind) {
        case GraphNode::Kind::mark:
            return false;
        case GraphNode::Kind::action:
            return true;
        case GraphNode::Kind::declaration:
            return !sole_declaration(*node.variable);
        case GraphNode::Kind::registration:
        case GraphNode::Kind::test:
            return !inclusion_.runs(*node.block);
        case GraphNode::Kind::effect:
            return inclusion_.has_effects;
        case GraphNode::Kind::captures:
            return !inclusion_.has_effects;
        }
        return true;
    }

    /// Numbers the first node from `node` on that matters. Returns 0 if that is outside the part.
    std::size_t number_of(GraphNode const* node)
    {
        std::vector<GraphNode const*> skipped;
        while (node && members_[node->number] && !numbers_[node->number] && !matters(*node)) {
            GraphNodes const next = inclusion_.successors(*skipped.emplace_back(node));
            node = next.empty() ? nullptr : next.front();
        }
        bool const is_inside = node && members_[node->number];
        if (is_inside && !numbers_[node->number]) {
            order_.push_back(node);
            numbers_[node->number] = order_.size();
        }
        std::size_t const number = is_inside ? *numbers_[node->number] : 0;
        std::ranges::for_each(skipped,
                              [&](GraphNode const* one) { numbers_[one->number] = number; });
        return number;
    }

    [[nodiscard]] std::size_t position_of(GraphNode const* node) const
    {
        return numbers_[node->number].value_or(0);
    }

    Digest node_digest(GraphNode const& node)
    {
        Digest digest = digest_of(static_cast<unsigned>(node.kind), node.label);
        if (node.variable) {
            digest = extended(digest, identity_of(*node.variable));
        }
        if (node.block) {
            auto const block = block_numbers_.emplace(node.block, block_numbers_.size()).first;
            digest = digest_of(digest, block->second, node.block->statement->is_retired);
        }
        for (Term const* const operand : node.operands) {
            digest = extended(digest, value_of(*operand));
        }
        auto const output = outputs_.find(&node);
        return output == outputs_.end() ? digest : extended(digest, stored_values(*output->second));
    }

    Digest stored_values(State const& state)
    {
        std::vector<Variable const*> stored = stored_variables(state);
        std::ranges::sort(stored, {}, &Variable::stored_name);
        Digest digest = digest_of("stored");
        for (Variable const* const one : stored) {
            GraphVariable const& variable = *graph_.of_machine.at(one);
            GraphNode const* const declaration = sole_declaration(variable);
            digest = digest_of(digest, one->stored_name,
                               declaration ? value_of(*declaration->operands.front())
                                           : identity_of(variable));
        }
        return digest;
    }

    Digest identity_of(GraphVariable const& variable)
    {
        if (auto const input = inputs_.find(&variable); input != inputs_.end()) {
            return input->second;
        }
        if (variable.name != 0) {
            return variable.name;
        }
        return digest_of("local",
                         local_numbers_.emplace(&variable, local_numbers_.size()).first->second);
    }

    Digest value_of(Term const& term)
    {
        std::optional<Digest>& known = values_[term.number];
        if (known) {
            return *known;
        }
        std::vector<Digest> parts;
        std::ranges::transform(term.parts, std::back_inserter(parts),
                               [&](Term const* part) { return value_of(*part); });
        if (term.kind == Term::Kind::set) {
            std::ranges::sort(parts);
            parts.erase(std::unique(parts.begin(), parts.end()), parts.end());
        }
        Digest digest =
            term.kind == Term::Kind::read     ? value_of_read(term)
            : term.kind == Term::Kind::result ? digest_of("result", position_of(term.node))
            : term.kind == Term::Kind::place  ? digest_of("place", identity_of(*term.variable))
                                              : term.label;
        for (Digest const part : parts) {
            digest = extended(digest, part);
        }
        return *(known = digest);
    }

    Digest value_of_read(Term const& read)
    {
        GraphVariable const& variable = *read.variable;
        GraphNode const* const declaration = sole_declaration(variable);
        if (!declaration) {
            bool const is_constant = !variable.is_shared && count_writes(variable) == 0;
            return digest_of("read", identity_of(variable),
                             is_constant ? 0 : position_of(read.node));
        }
        Digest const first_value = value_of(*declaration->operands.front());
        if (!inputs_.contains(&variable)) {
            return first_value;
        }
        // Until a loop declares the variable again, it has the value that is stored.
        NodeSet& keeps_stored_value = stored_until_[declaration];
        if (keeps_stored_value.empty()) {
            keeps_stored_value = reachable(graph_, inclusion_, first_, declaration);
        }
        return keeps_stored_value[read.node->number]
                   ? digest_of("stored or", identity_of(variable), first_value)
                   : first_value;
    }

    CodeGraph const& graph_;
    Inclusion const& inclusion_;
    NodeSet const& members_;
    GraphNode const* const first_;
    std::unordered_map<GraphVariable const*, Digest> inputs_;
    std::unordered_map<GraphNode const*, State const*> outputs_;
    std::vector<GraphNode const*> order_;             // the nodes that matter
    std::vector<std::optional<std::size_t>> numbers_; // the results of `number_of`
    std::vector<std::optional<Digest>> values_;       // the results of `value_of`
    std::unordered_map<GraphVariable const*, std::size_t> local_numbers_;
    std::unordered_map<Deferred const*, std::size_t> block_numbers_;
    std::unordered_map<GraphNode const*, NodeSet> stored_until_;
};

Inclusion everything(bool has_effects)
{
    return {[](Deferred const&) { return std::nullopt; }, has_effects};
}

/// Hashes the functions and initial values that graphs call. Those may be recursive, so each is
/// hashed by itself, with numbers for its callees.
class CalledCodeHasher {
public:
    explicit CalledCodeHasher(GraphContext& context) : context_(context) {}

    CalledCodeSummary const& summary_of(CalledCode root)
    {
        auto const [found, is_new] = summaries_.try_emplace(root.body);
        CalledCodeSummary& summary = found->second;
        std::vector<CalledCode> order{root};
        std::unordered_map<Expr const*, std::size_t> numbers{{root.body, 0}};
        for (std::size_t at = 0; is_new && at < order.size(); ++at) {
            OwnCode const& own = own_code(order[at]);
            summary.digest = extended(summary.digest, own.summary.digest);
            std::ranges::copy(own.summary.sources, std::back_inserter(summary.sources));
            summary.fields.insert(own.summary.fields.begin(), own.summary.fields.end());
            for (CalledCode const callee : own.callees) {
                if (numbers.emplace(callee.body, order.size()).second) {
                    order.push_back(callee);
                }
                summary.digest = extended(summary.digest, numbers.at(callee.body));
            }
        }
        return summary;
    }

private:
    struct OwnCode {
        CalledCodeSummary summary;
        std::vector<CalledCode> callees;
    };

    OwnCode const& own_code(CalledCode code)
    {
        auto const [found, is_new] = own_code_.try_emplace(code.body);
        OwnCode& own = found->second;
        if (!is_new) {
            return own;
        }
        CodeGraph const graph = context_.graph_of(code, [&](CalledCode callee) {
            own.callees.push_back(callee);
            return CalledCodeSummary{digest_of("callee", own.callees.size())};
        });
        Inclusion const all = everything(/*has_effects=*/true);
        GraphNode const* const first = &graph.nodes.front();
        own.summary.digest = PartHasher(graph, all, reachable(graph, all, first), first).run();
        for (GraphNode const& node : graph.nodes) {
            std::ranges::unique_copy(node.sources, std::back_inserter(own.summary.sources));
            own.summary.fields.insert(node.fields.begin(), node.fields.end());
        }
        return own;
    }

    GraphContext& context_;
    std::unordered_map<Expr const*, OwnCode> own_code_;
    std::unordered_map<Expr const*, CalledCodeSummary> summaries_;
};

/// Computes the hashes of the steps of one workflow.
class StepHasher {
public:
    StepHasher(CodeGraph const& graph, Step const& step, WorkflowStep& described)
        : graph_(graph), step_(step), nodes_(graph.steps.at(&step)), described_(described),
          pending_(step.state->scope.deferred)
    {}

    void run()
    {
        hash_code_before();
        if (step_.restart) {
            Inclusion const all = everything(/*has_effects=*/false);
            described_.is_in_step = reachable(graph_, all, nodes_.reached, nodes_.entered);
            described_.step_hash = hash_from(nodes_.reached, all, described_.is_in_step);
        }
        described_.is_after = reachable(graph_, everything(/*has_effects=*/false), nodes_.resumed);
        for (GraphNode const& node : graph_.nodes) {
            bool const is_after = described_.is_after[node.number];
            if (is_after || (step_.restart && described_.is_in_step[node.number])) {
                described_.fields.insert(node.fields.begin(), node.fields.end());
            }
            if (is_after && node.kind == GraphNode::Kind::registration) {
                registered_later_.insert(node.block);
            }
        }
        described_.after_hash = hash_code_after(nullptr);
        for (Deferred const* const block : pending_) {
            described_.pending.push_back({block->names.name, hash_code_after(block)});
        }
    }

private:
    /// The hash assumes that each current block has been registered. An instance that lacks one is
    /// not a whole run of this version in any case.
    void hash_code_before()
    {
        Inclusion const current{[](Deferred const& block) { return !block.statement->is_retired; }};
        if (!nodes_.reached) {
            return;
        }
        described_.is_before = leading_to(graph_, current, nodes_.reached);
        if (described_.is_before.front()) {
            PartHasher hasher(graph_, current, described_.is_before, &graph_.nodes.front());
            hasher.store_at(nodes_.reached, *step_.state);
            described_.before_hash = hasher.run();
        }
    }

    /// Hashes the code after the step. Of the deferred blocks that are pending at the step, the
    /// hash covers only `included`, which may be null, and the blocks that a loop registers again.
    Digest hash_code_after(Deferred const* included)
    {
        Inclusion const chosen{[&](Deferred const& block) -> std::optional<bool> {
            if (std::ranges::count(pending_, &block) == 0) {
                return !block.statement->is_retired;
            }
            return registered_later_.contains(&block) ? std::nullopt
                                                      : std::optional(&block == included);
        }};
        return hash_from(nodes_.resumed, chosen, reachable(graph_, chosen, nodes_.resumed));
    }

    Digest hash_from(GraphNode const* first, Inclusion const& inclusion, NodeSet const& members)
    {
        PartHasher hasher(graph_, inclusion, members, first);
        hasher.begin_with(*step_.state);
        return hasher.run();
    }

    CodeGraph const& graph_;
    Step const& step_;
    GraphStep const& nodes_;
    WorkflowStep& described_;
    std::vector<Deferred const*> const& pending_;
    std::set<Deferred const*> registered_later_;
};

/// The code after a retired step counts too, although the beginning does not lead to it.
Digest hash_whole_code(Machine const& machine, CodeGraph const& graph)
{
    Inclusion const all = everything(/*has_effects=*/true);
    NodeSet const from_start = reachable(graph, all, &graph.nodes.front());
    auto const hash_from = [&](GraphNode const* first, State const* state) {
        NodeSet const members = reachable(graph, all, first);
        PartHasher hasher(graph, all, members, first);
        if (state) {
            hasher.begin_with(*state);
        }
        for (Step const& step : machine.steps) {
            hasher.store_at(graph.steps.at(&step).entered, *step.state);
        }
        return hasher.run();
    };
    Digest digest = hash_from(&graph.nodes.front(), nullptr);
    for (Step const& step : machine.steps) {
        GraphStep const& nodes = graph.steps.at(&step);
        if (!from_start[nodes.resumed->number]) {
            digest = digest_of(digest, step.name,
                               hash_from(step.restart ? nodes.reached : nodes.resumed, step.state));
        }
    }
    return digest;
}

void describe_handlers(Actor const& grain, WorkflowSteps& described)
{
    auto const add = [&](std::string_view handler, Expr& body) {
        std::set<std::string_view>& fields = described.handlers[handler];
        for (Local const* const local : written_locals(accesses_of(body))) {
            if (Field const* const field = grain.field_of(local)) {
                fields.insert(stored_name_of(*field));
            }
        }
    };
    for (Arm const& arm : grain.arms) {
        for (Case const* const one : arm.cases) {
            add(stored_name_of(*one), *arm.body);
        }
    }
    for (Hook const& hook : grain.hooks) {
        if (hook.kind == ast::HookKind::on_reminder || hook.kind == ast::HookKind::on_returned) {
            add(ast::to_string(hook.kind), *hook.body);
        }
    }
}

} // namespace

void add_code_hashes(Machine const& machine, Program const& program, Actor const& grain,
                     WorkflowSteps& described)
{
    assert(described.steps.size() == machine.steps.size());
    GraphContext context(machine, program, grain);
    CalledCodeHasher callees(context);
    CodeGraph graph =
        context.graph_of_machine([&](CalledCode code) { return callees.summary_of(code); });
    for (std::size_t at = 0; at < machine.steps.size(); ++at) {
        StepHasher(graph, machine.steps[at], described.steps[at]).run();
    }
    described.hash = hash_whole_code(machine, graph);
    for (GraphNode& node : graph.nodes) {
        described.sources.push_back(std::move(node.sources));
    }
    describe_handlers(grain, described);
}

} // namespace janus::semantics::workflow

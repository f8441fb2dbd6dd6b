#include "semantics/analyse/grains/startup.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/reached_code.hpp"
#include "semantics/program/walk.hpp"

#include <algorithm>
#include <functional>
#include <limits>
#include <optional>
#include <unordered_set>

namespace janus::semantics {

namespace {

constexpr std::string_view end_of_startup_name = "janus::release_recovered_work";
constexpr std::string_view limit_of_startup_name = "janus::limit_hold_of_recovered_work";

using GlobalSet = std::unordered_set<Global const*>;

/// Offers the nodes of some code to two tests, and descends into the nodes that fail them.
class StartupSearch final : public Visitor {
public:
    enum class Depth : std::uint8_t { own_code, called_code, all_named_code };

    explicit StartupSearch(Depth depth) : depth_(depth) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (expression_test && expression_test(*slot)) {
            is_found_ = true;
            return;
        }
        if (slot->kind == ExprKind::call && depth_ >= Depth::called_code) {
            enter(*as<Call>(*slot).function);
        } else if (slot->kind == ExprKind::function_reference && depth_ == Depth::all_named_code) {
            enter(*as<FunctionRef>(*slot).function);
        }
        if (slot->kind != ExprKind::closure || depth_ == Depth::all_named_code) {
            for_each_child(*slot, *this);
        }
    }
    void visit(Stmt*& slot) override
    {
        if (statement_test && statement_test(*slot)) {
            is_found_ = true;
        } else {
            for_each_child(*slot, *this);
        }
    }

    /// Visits the bodies of the functions that were named, and returns whether a test has passed.
    bool finish()
    {
        // A work list keeps the stack shallow, however long a chain of calls is.
        while (!open_.empty()) {
            Expr* body = open_.back();
            open_.pop_back();
            visit(body);
        }
        return is_found_;
    }
    template <class Node> bool run(Node* code)
    {
        visit(code);
        return finish();
    }

    std::function<bool(Expr&)> expression_test;
    std::function<bool(Stmt&)> statement_test;

private:
    void enter(Function const& function)
    {
        if (function.body && seen_.insert(&function).second) {
            open_.push_back(function.body);
        }
    }

    Depth const depth_;
    bool is_found_ = false;
    std::vector<Expr*> open_;
    std::unordered_set<Function const*> seen_;
};

bool is_endless_loop(Stmt& code)
{
    if (code.kind != StmtKind::while_) {
        return false;
    }
    While const& loop = as<While>(code);
    StartupSearch returns(StartupSearch::Depth::own_code);
    returns.expression_test = [](Expr& node) { return node.kind == ExprKind::return_; };
    return (!loop.condition || loop.condition->kind == ExprKind::boolean) && !loop.has_break &&
           !loop.labelled_jump && !returns.run(loop.body);
}

bool has_loop(Stmt* code)
{
    StartupSearch search(StartupSearch::Depth::called_code);
    search.statement_test = [](Stmt& node) {
        return node.kind == StmtKind::while_ || node.kind == StmtKind::for_;
    };
    return search.run(code);
}

/// Returns whether the code may serve, or loop, until the program ends.
template <class Node> bool may_stay(Node* code)
{
    StartupSearch search(StartupSearch::Depth::called_code);
    search.statement_test = is_endless_loop;
    search.expression_test = [](Expr& node) {
        return (node.kind == ExprKind::call &&
                as<Call>(node).function->role == LibraryRole::serves_http) ||
               (node.kind == ExprKind::intrinsic &&
                as<IntrinsicCall>(node).intrinsic == Intrinsic::cluster_run);
    };
    return search.run(code);
}

/// Returns the variables that actors name, and those of any function value or impl.
GlobalSet globals_of_actors(Program& program)
{
    GlobalSet globals;
    StartupSearch search(StartupSearch::Depth::all_named_code);
    search.expression_test = [&](Expr& node) {
        if (node.kind == ExprKind::global) {
            globals.insert(as<GlobalRef>(node).global);
        }
        return false;
    };
    for (Actor& actor : program.actors) {
        for_each_root(actor, search);
        for (Function* const function : actor.functions) {
            search.visit_function(*function);
        }
    }
    for (Impl const& impl : program.impls) {
        for (Function* const method : impl.methods) {
            if (impl.trait && method) {
                search.visit_function(*method);
            }
        }
    }
    for (Expr* initial : field_defaults_of(program)) {
        search.visit(initial);
    }
    search.finish();
    for (Access const& access : program.of_function_values.places) {
        if (access.path.global) {
            globals.insert(access.path.global);
        }
    }
    return globals;
}

class StartupMarker {
public:
    StartupMarker(Program& program, TypeRef void_type)
        : program_(program), void_type_(void_type), globals_(globals_of_actors(program))
    {}

    void mark_main(Block& body)
    {
        if (sets_variable<Expr>(&body)) {
            mark(body, true);
        }
    }

private:
    /// Marks the end of the last statement that sets a variable, if the start of the program ends
    /// in this block. It does so at a statement that stays, and at the end of a block that
    /// `is_last`.
    void mark(Block& block, bool is_last)
    {
        if (!marked_.insert(&block).second) {
            return;
        }
        std::size_t end = 0;
        for (std::size_t at = 0; at < block.statements.size(); ++at) {
            Stmt* const statement = block.statements[at];
            end = sets_variable(statement) ? at + 1 : end;
            if (mark_if_staying(statement)) {
                mark_end(block, end);
                return;
            }
        }
        bool const stays = block.value && mark_if_staying(block.value);
        if ((is_last || stays) && !(block.value && sets_variable(block.value))) {
            mark_end(block, end);
        }
    }

    void mark_end(Block& block, std::size_t end)
    {
        GlobalSet unset;
        for (std::size_t at = 0; at < end; ++at) {
            unset.merge(variables_set_by(block.statements[at]));
        }
        add_call(block, end, end_of_startup_name);
        if (!unset.empty()) {
            mark_limit(block, std::move(unset), end);
        }
    }

    /// Marks the innermost statements that complete the setting of `unset`, except just before
    /// `end`. The code that follows them may run for as long as the program does.
    void mark_limit(Block& block, GlobalSet unset, std::optional<std::size_t> end)
    {
        std::vector<std::size_t> positions;
        for (std::size_t at = 0; at < end.value_or(block.statements.size()); ++at) {
            Stmt* const statement = block.statements[at];
            if (GlobalSet rest = left_unset_by(statement, unset); !rest.empty()) {
                unset = std::move(rest);
            } else if ((at + 1 != end || has_loop(statement)) &&
                       !mark_limit_inside(statement, unset)) {
                positions.push_back(at + 1);
            }
        }
        if (!end && block.value && left_unset_by(block.value, unset).empty() &&
            !mark_limit_inside(block.value, unset)) {
            positions.push_back(block.statements.size());
        }
        for (; !positions.empty(); positions.pop_back()) {
            add_call(block, positions.back(), limit_of_startup_name);
        }
    }

    /// Returns whether the code has a block that sets all of `unset`.
    template <class Node> bool mark_limit_inside(Node* code, GlobalSet const& unset)
    {
        StartupSearch search(StartupSearch::Depth::called_code);
        search.expression_test = [&](Expr& node) {
            if (node.kind != ExprKind::block || !left_unset_by(&node, unset).empty()) {
                return false;
            }
            if (limited_.insert(&as<Block>(node)).second) {
                mark_limit(as<Block>(node), unset, std::nullopt);
            }
            return true;
        };
        return search.run(code);
    }

    /// Marks the blocks in which the code stays, where that is needed. Returns true if the code
    /// stays outside any branch, so that what follows runs only when the program ends.
    template <class Node> bool mark_if_staying(Node* code)
    {
        if (!may_stay(code)) {
            return false;
        }
        StartupSearch branches(StartupSearch::Depth::called_code);
        branches.expression_test = [](Expr& node) {
            return (node.kind == ExprKind::if_ || node.kind == ExprKind::match) && may_stay(&node);
        };
        bool const has_branch = branches.run(code);
        if (has_branch || sets_variable(code)) {
            mark_inside(code);
        }
        return !has_branch;
    }

    template <class Node> GlobalSet variables_set_by(Node* code) const
    {
        GlobalSet found;
        StartupSearch declarations(StartupSearch::Depth::own_code);
        declarations.statement_test = [&](Stmt& node) {
            if (node.kind == StmtKind::let && globals_.contains(as<Let>(node).global)) {
                found.insert(as<Let>(node).global);
            }
            return false;
        };
        declarations.run(code);
        Accesses const accesses = accesses_of(*code);
        for (Access const& access : accesses.places) {
            if (access.kind == Access::Kind::write && globals_.contains(access.path.global)) {
                found.insert(access.path.global);
            }
        }
        return found;
    }
    template <class Node> bool sets_variable(Node* code) const
    {
        return !variables_set_by(code).empty();
    }
    template <class Node> GlobalSet left_unset_by(Node* code, GlobalSet unset) const
    {
        for (Global const* const variable : variables_set_by(code)) {
            unset.erase(variable);
        }
        return unset;
    }

    template <class Node> void mark_inside(Node* code)
    {
        StartupSearch search(StartupSearch::Depth::called_code);
        search.statement_test = [this](Stmt& node) {
            if (!is_endless_loop(node) || as<While>(node).body->kind != ExprKind::block) {
                return false;
            }
            mark(as<Block>(*as<While>(node).body), true);
            return true;
        };
        search.expression_test = [this](Expr& node) {
            if (node.kind == ExprKind::block && may_stay(&node)) {
                mark(as<Block>(node), false);
            }
            return node.kind == ExprKind::block;
        };
        search.run(code);
    }

    void add_call(Block& block, std::size_t position, std::string_view cpp_name)
    {
        Function& function = program_.functions.emplace_back();
        function.name = cpp_name.substr(cpp_name.rfind(':') + 1);
        function.kind = FunctionKind::builtin;
        function.cpp_name = std::string(cpp_name);
        function.result = void_type_;
        function.declared_effects = {EffectKind::output};
        function.span.file = std::numeric_limits<std::uint32_t>::max();
        Expr* const call =
            program_.arena->make<Call>(Call{{ExprKind::call, {}, void_type_}, &function, {}, {}});
        std::vector<Stmt*> statements(block.statements.begin(), block.statements.end());
        statements.insert(
            statements.begin() + static_cast<std::ptrdiff_t>(position),
            program_.arena->make<ExprStmt>(ExprStmt{{StmtKind::expression, {}}, call}));
        block.statements = program_.arena->list(statements);
    }

    Program& program_;
    TypeRef const void_type_;
    GlobalSet const globals_;
    std::unordered_set<Block const*> marked_;
    std::unordered_set<Block const*> limited_;
};

} // namespace

void mark_end_of_startup(Program& program, TypeRef void_type)
{
    if (std::ranges::none_of(program.actors, &Actor::grain)) {
        return;
    }
    for (Module const* const module : program.modules) {
        if (module->main && module->main->body && module->main->body->kind == ExprKind::block) {
            StartupMarker(program, void_type).mark_main(as<Block>(*module->main->body));
        }
    }
}

bool has_end_of_startup(Function const& main)
{
    StartupSearch search(StartupSearch::Depth::called_code);
    search.expression_test = [](Expr& node) {
        return node.kind == ExprKind::call &&
               as<Call>(node).function->cpp_name == end_of_startup_name;
    };
    return main.body && search.run(main.body);
}

} // namespace janus::semantics

#include "syntax/parser.hpp"

#include "syntax/builder/builder.hpp"
#include "syntax/grammar/control.hpp"
#include "syntax/lexer/lexer.hpp"
#include "syntax/lints.hpp"
#include "syntax/outline.hpp"
#include "syntax/repair/repair.hpp"
#include "syntax/repair/undeclared_names.hpp"
#include "syntax/syntax_error.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <utility>

namespace janus::syntax {

using diagnostics::Code;

namespace {

// Parsing stops after this many errors, because further errors would not be shown anyway.
constexpr std::size_t max_errors = 500;

// When attempts are compared, an error costs as much as this many skipped tokens. An error that a
// repair explains costs half as much.
constexpr std::size_t error_cost = 20;

/// The result of parsing a file once, with either its original or its repaired tokens.
struct Attempt {
    diagnostics::Diagnostics diagnostics;
    std::vector<ast::Item> items;
    std::optional<TokenList> repaired; // null if the original tokens were parsed
    std::vector<SkippedTokens> skipped;
    std::vector<SyntaxError> errors; // the errors that the grammar found
    std::vector<diagnostics::Diagnostic> layout_errors;
    std::size_t cost = 0;
};

/// Makes one attempt. It reports to its own copy of the diagnostics.
class Parser {
public:
    Parser(source::SourceFile const& file, TokenList const& list,
           std::vector<std::uint32_t> const& damaged, Arena& arena,
           diagnostics::Diagnostics diagnostics)
        : file_(file), list_(list), diagnostics_(std::move(diagnostics)), input_(list, file.text()),
          builder_(file, list, arena, diagnostics_), layout_(list, file)
    {
        for (auto const offset : damaged) {
            damaged_lines_.insert(file.position(offset).line);
            is_truncated_ = is_truncated_ || offset >= last_token_begin();
        }
    }

    /// Parses one item at a time, so that only the records of that item are in memory. `repairs`
    /// are the errors that were found while the tokens were repaired.
    Attempt run(std::vector<SyntaxError> const& repairs) &&
    {
        input_.errors() = repairs;
        report_errors();
        Attempt result;
        while (next(result.items) && reported_ < max_errors) {
        }
        result.skipped = input_.skipped();
        result.errors = input_.errors();
        result.layout_errors = std::move(layout_errors_);
        result.cost = diagnostics_.error_count(file_.id()) * error_cost -
                      repairs.size() * (error_cost / 2) + lost_tokens();
        result.diagnostics = std::move(diagnostics_);
        return result;
    }

private:
    /// Returns how many tokens error recovery has skipped.
    std::size_t lost_tokens() const
    {
        auto skipped = input_.skipped();
        std::ranges::sort(skipped, {}, &SkippedTokens::first);
        std::size_t lost = 0;
        std::uint32_t end = 0;
        for (auto const& [first, last, member] : skipped) {
            lost += last > std::max(first, end) ? last - std::max(first, end) : 0;
            end = std::max(end, last);
        }
        return lost;
    }

    bool next(std::vector<ast::Item>& items)
    {
        input_.forget_nodes();
        auto const start = input_.token();
        bool found = false;
        try {
            found = grammar::run<grammar::next_item>(input_);
        } catch (SyntaxError const& error) {
            input_.record(error);
            skip_from(std::max(start, error.token));
            report_errors();
            return true;
        } catch (grammar::TooDeep const& deep) {
            auto const& token = list_.tokens[deep.token];
            diagnostics_.report(Code::P0016, {file_.id(), token.begin, token.end},
                                "nesting is too deep");
            return false;
        }
        report_errors();
        if (found) {
            NodeView const item(input_.nodes().data());
            builder_.item(item, items);
            if (input_.errors().empty()) {
                warn_of_misleading_operators(std::span(input_.nodes()).first(input_.cursor().node),
                                             list_, file_, diagnostics_);
            }
            if (input_.errors().empty() && layout_errors_.size() < max_errors) {
                if (auto problem = layout_.check(item)) {
                    layout_errors_.push_back(std::move(*problem));
                }
            }
        } else if (!has_only_separators_left()) {
            skip_from(input_.token());
            return true;
        }
        return found;
    }

    [[nodiscard]] bool has_only_separators_left() const
    {
        std::uint32_t ahead = 0;
        while (input_.kind(ahead) == TokenKind::newline ||
               input_.kind(ahead) == TokenKind::semicolon) {
            ++ahead;
        }
        return input_.kind(ahead) == TokenKind::end_of_file;
    }

    void skip_from(std::uint32_t token)
    {
        input_.restore({});
        input_.depth = 0;
        input_.move_to(list_.kinds[token] == TokenKind::end_of_file ? token : token + 1);
        input_.note_skipped(token > 0 ? token - 1 : token);
    }

    void report_errors()
    {
        auto& errors = input_.errors();
        for (; reported_ < errors.size(); ++reported_) {
            auto const& error = errors[reported_];
            bool const is_follow_on =
                damaged(error.token) || (error.opening != no_token && damaged(error.opening)) ||
                (is_truncated_ && list_.kinds[error.token] == TokenKind::end_of_file);
            if (!is_follow_on) {
                diagnostics_.add(describe(error, file_, list_));
            }
        }
    }

    [[nodiscard]] std::uint32_t last_token_begin() const
    {
        auto token = list_.kinds.size();
        while (token > 0 && (list_.kinds[token - 1] == TokenKind::end_of_file ||
                             list_.kinds[token - 1] == TokenKind::newline)) {
            --token;
        }
        return token == 0 ? 0 : list_.tokens[token - 1].begin;
    }

    // Returns whether the token's line already has an error, of which another would be a follow-on.
    [[nodiscard]] bool damaged(std::uint32_t token) const
    {
        return !damaged_lines_.empty() &&
               damaged_lines_.contains(file_.position(list_.tokens[token].begin).line);
    }

    source::SourceFile const& file_;
    TokenList const& list_;
    diagnostics::Diagnostics diagnostics_;
    grammar::TokenInput input_;
    Builder builder_;
    LayoutCheck layout_;
    std::vector<diagnostics::Diagnostic> layout_errors_; // up to the first syntax error
    std::set<std::uint32_t> damaged_lines_;
    bool is_truncated_ = false; // an unclosed comment or string swallowed the rest of the file
    std::size_t reported_ = 0;
};

/// Parses the file again with repaired tokens, and keeps the attempt with the lowest cost.
void read_repaired(source::SourceFile const& file, Lexed const& lexed, Arena& arena,
                   diagnostics::Diagnostics const& before, Attempt& best)
{
    Repaired best_tokens{lexed.list, {}};
    auto const attempt = [&](Repaired const& repaired) {
        auto next = Parser(file, repaired.list, lexed.damaged, arena, before).run(repaired.errors);
        auto errors = next.errors;
        if (next.cost < best.cost) {
            best = std::move(next);
            best.repaired = repaired.list;
            best_tokens = repaired;
        }
        return errors;
    };
    // Several passes are needed, because repairing one error may reveal the next.
    constexpr std::size_t max_passes = 4;
    auto words = best_tokens;
    auto errors = best.errors;
    for (std::size_t pass = 0; pass < max_passes; ++pass) {
        auto next = repair_words(words, file.text(), errors);
        if (next.errors.size() == words.errors.size()) {
            break;
        }
        words = std::move(next);
        errors = attempt(words);
    }
    for (std::size_t known = best.cost + 1, pass = 0; best.cost < known && pass < max_passes;
         ++pass) {
        known = best.cost;
        attempt(repair_blocks(best_tokens, file.text(), best.errors));
    }
}

/// Parses the tokens, and repairs them if they have errors. `first_errors` receives the errors of
/// the tokens as they are.
Attempt read_best(source::SourceFile const& file, Lexed const& lexed, Arena& arena,
                  diagnostics::Diagnostics const& before, std::vector<SyntaxError>& first_errors)
{
    Attempt best = Parser(file, lexed.list, lexed.damaged, arena, before).run({});
    first_errors = best.errors;
    if (!best.errors.empty()) {
        read_repaired(file, lexed, arena, before, best);
    }
    return best;
}

void take_tree(ast::Module& module, source::SourceFile const& file, TokenList const& list,
               Attempt const& attempt, std::vector<source::Span> const& unfinished)
{
    module.items = module.arena->list(attempt.items);
    outline_module(module, file,
                   {attempt.repaired ? *attempt.repaired : list, attempt.skipped, unfinished});
}

/// Builds the tree of `module`, and returns the attempt whose diagnostics are reported. The tree
/// comes from another attempt if completing the unfinished lines saves more of the code.
Attempt build_tree(ast::Module& module, source::SourceFile const& file, Lexed const& lexed,
                   diagnostics::Diagnostics const& before)
{
    std::vector<SyntaxError> errors;
    Attempt best = read_best(file, lexed, *module.arena, before, errors);
    if (!errors.empty()) {
        auto [list, lines] = complete_lines(file, lexed.list, errors);
        Lexed const completed{std::move(list), {}, lexed.damaged};
        if (!lines.empty()) {
            Attempt const other = read_best(file, completed, *module.arena, before, errors);
            if (other.cost <= best.cost) {
                take_tree(module, file, completed.list, other, lines);
                return best;
            }
        }
    }
    take_tree(module, file, lexed.list, best, {});
    return best;
}

} // namespace

ast::Module parse(source::SourceFile const& file, diagnostics::Diagnostics& diagnostics)
{
    ast::Module module;
    module.arena = std::make_unique<Arena>();
    module.file = file.id();
    if (file.text().size() > max_file_size) {
        diagnostics.add(diagnostics::Diagnostic(Code::P0017, {file.id(), 0, 0},
                                                "this file is larger than 40 MiB"));
        return module;
    }
    // Each attempt copies the sink, so the sink must not hold the diagnostics of other files.
    diagnostics::Diagnostics own(diagnostics.policy());
    auto lexed = lex(file, own);
    module.comments = std::move(lexed.comments);
    std::vector<diagnostics::Diagnostic> layout_errors;
    if (lexed.readable) {
        Attempt best = build_tree(module, file, lexed, own);
        own = std::move(best.diagnostics);
        layout_errors = std::move(best.layout_errors);
    }
    module.complete = !own.has_errors();
    if (module.complete) {
        module.record_names = undeclared_records(lexed.list, file.text());
        // Layout errors are reported only here, because they would duplicate other syntax errors.
        for (auto const& problem : layout_errors) {
            own.add(problem);
        }
        module.complete = layout_errors.empty();
    }
    diagnostics.append(own, file.id());
    return module;
}

std::optional<ConcreteTree> parse_concrete(source::SourceFile const& file)
{
    if (file.text().size() > max_file_size) {
        return std::nullopt;
    }
    diagnostics::Diagnostics problems;
    Lexed lexed = lex(file, problems);
    grammar::TokenInput input(lexed.list, file.text());
    std::uint32_t const root = input.open_node();
    try {
        while (input.errors().empty() && grammar::run<grammar::next_item>(input)) {
        }
    } catch (SyntaxError const&) {
        return std::nullopt;
    } catch (grammar::TooDeep const&) {
        return std::nullopt;
    }
    if (problems.has_errors() || !input.errors().empty()) {
        return std::nullopt;
    }
    input.close_node(root, NodeKind::item, 0);
    std::vector<Node> nodes(input.nodes().begin(), input.nodes().begin() + input.cursor().node);
    return ConcreteTree(file, std::move(lexed), std::move(nodes));
}

} // namespace janus::syntax

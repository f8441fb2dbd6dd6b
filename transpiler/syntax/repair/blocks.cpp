//! Repairs the blocks of a file whose openers and closers do not match.

#include <algorithm>
#include <utility>
#include <vector>

#include "syntax/grammar/input.hpp"
#include "syntax/repair/repair.hpp"

namespace janus::syntax {

using diagnostics::Code;
using T = TokenKind;

namespace {

// This matches the nesting limit of the grammar.
constexpr std::size_t max_open = 500;

/// Returns whether the keyword is followed by a block that opens on the same line.
bool begins_block(T kind)
{
    switch (kind) {
    case T::keyword_if:
    case T::keyword_while:
    case T::keyword_for:
    case T::keyword_match:
    case T::keyword_nursery:
    case T::keyword_select:
    case T::keyword_with:
    case T::keyword_using:
        return true;
    default:
        return false;
    }
}

/// Returns whether the word is followed by `do` when it is the first on its line.
bool line_begins_block(T kind)
{
    switch (kind) {
    case T::keyword_func:
    case T::keyword_fn:
    case T::word_actor:
    case T::word_grain:
    case T::word_supervisor:
    case T::word_test:
    case T::word_receive:
    case T::word_loop:
    case T::word_migrate:
        return true;
    default:
        return in_range(kind, T::word_on_activate, T::word_on_tick);
    }
}

/// Returns whether the grammar itself recovers from a missing `do` after this keyword.
bool recovers_without_do(T kind)
{
    return kind == T::keyword_if || kind == T::keyword_while || kind == T::keyword_for ||
           kind == T::keyword_func || kind == T::keyword_fn;
}

/// The tokens from one declaration without indentation to the next.
struct Chunk {
    std::uint32_t first = 0;
    std::uint32_t last = 0;
    int balance = 0; // the number of openers minus the number of closers
    bool has_receive = false;
};

/// A block that is not closed yet. `opening` and `dedent` index the repaired token list.
struct OpenBlock {
    TokenKind kind{};
    std::uint32_t opening = 0;
    std::uint32_t indent = 0;
    std::uint32_t line = 0;        // the first token of its line
    std::uint32_t dedent = 0;      // the first later line that is not indented more; 0: none
    std::uint32_t head = no_token; // if the opener is missing, the keyword that requires it
    bool is_recovered = false;     // the grammar itself recovers from the missing opener
    bool receive = false;
    bool actor = false;
    bool may_share_end = false; // an actor whose `receive` was closed
};

/// Uses indentation to decide which block a line or a closer belongs to. Repairs are limited by the
/// imbalance between openers and closers, so an unusual layout alone changes nothing.
class BlockRepair {
public:
    BlockRepair(Repaired const& before, std::string_view text,
                std::vector<SyntaxError> const& errors)
        : before_(before), list_(before.list), text_(text), errors_(errors), in_(before.list, text)
    {
        result_.list.kinds.reserve(list_.size() + 8);
        result_.list.tokens.reserve(list_.size() + 8);
    }

    Repaired run() &&
    {
        for (std::uint32_t token = 0; token < list_.size();) {
            Chunk one = chunk(token);
            measure(one);
            // One missing closer is normal where an actor shares the `end` of its `receive`.
            bool const odd = one.balance != 0 && !(one.balance == 1 && one.has_receive);
            if (odd || has_error(one)) {
                repair_chunk(one);
            } else {
                for (auto at = one.first; at < one.last; ++at) {
                    copy(at);
                }
            }
            token = one.last;
        }
        for (SyntaxError error : before_.errors) {
            for (auto* const token : {&error.token, &error.opening, &error.after}) {
                *token = *token == no_token ? no_token : new_index_[*token];
            }
            result_.errors.push_back(error);
        }
        pair_brackets(result_.list, text_);
        return std::move(result_);
    }

private:
    [[nodiscard]] TokenKind kind(std::uint32_t token) const { return in_.kind_at(token); }
    [[nodiscard]] bool first_on_line(std::uint32_t token) const
    {
        return list_.first_on_line(token);
    }

    // -- Inspecting the original tokens

    /// Returns whether the token opens a block that needs a closer of its own.
    bool opens(std::uint32_t token) const
    {
        if (kind(token) == T::brace_open) {
            return true;
        }
        if (kind(token) != T::keyword_do || (token > 0 && kind(token - 1) == T::dot)) {
            return false;
        }
        for (auto at = token; at-- > 0 && kind(at) != T::newline;) {
            if (kind(at) == T::keyword_do || kind(at) == T::keyword_end) {
                break;
            }
            if (kind(at) == T::keyword_else) {
                return false; // An `else if` shares the `end` of its `if`.
            }
        }
        return true;
    }

    bool closes(std::uint32_t token) const
    {
        if (kind(token) == T::brace_close) {
            return true;
        }
        if (kind(token) != T::keyword_end || (token > 0 && kind(token - 1) == T::dot)) {
            return false;
        }
        auto const next = kind(token + 1);
        // `end` may be meant as a name, as in `end: 5` or `start + end - 1`.
        bool const name =
            next == T::colon || next == T::equal || next == T::minus || next == T::plus;
        return first_on_line(token) ? next != T::colon : !name;
    }

    /// Returns whether the token is an `end` that begins its line, and is followed by an `else`
    /// with the same indentation.
    bool is_end_before_else(std::uint32_t token) const
    {
        auto const next = token + (kind(token + 1) == T::newline ? 2 : 1);
        return kind(token) == T::keyword_end && first_on_line(token) &&
               kind(next) == T::keyword_else &&
               grammar::indentation(in_, next) == grammar::indentation(in_, token);
    }

    /// Returns whether the token begins both a line and a declaration.
    bool declares(std::uint32_t token) const
    {
        if (!first_on_line(token)) {
            return false;
        }
        bool const async = kind(token) == T::keyword_async && is_word(kind(token + 1));
        return async || grammar::declaration_at(in_, token);
    }

    Chunk chunk(std::uint32_t first) const
    {
        auto last = first + 1;
        // Annotations on lines of their own belong to what follows them.
        for (bool annotated = kind(first) == T::at; annotated && last < list_.size(); ++last) {
            annotated = !(first_on_line(last) && kind(last) != T::at);
        }
        while (last < list_.size() && !(declares(last) && grammar::indentation(in_, last) == 0)) {
            ++last;
        }
        return {first, last};
    }

    void measure(Chunk& chunk) const
    {
        for (auto at = chunk.first; at < chunk.last; ++at) {
            chunk.has_receive = chunk.has_receive || kind(at) == T::word_receive;
            if (opens(at)) {
                ++chunk.balance;
            } else if (closes(at) && !is_end_before_else(at)) {
                --chunk.balance;
            }
        }
    }

    bool has_error(Chunk const& chunk) const
    {
        auto const inside = [&](std::uint32_t token) {
            return chunk.first <= token && token < chunk.last;
        };
        return std::ranges::any_of(errors_, [&](SyntaxError const& error) {
            return inside(error.token) || inside(error.opening);
        });
    }

    // -- Writing the repaired tokens

    void copy(std::uint32_t token)
    {
        new_index_.resize(token + 1);
        new_index_[token] = result_.list.size();
        result_.list.kinds.push_back(list_.kinds[token]);
        result_.list.tokens.push_back(list_.tokens[token]);
        result_.list.tokens.back().partner = no_token;
    }

    /// Appends a token of zero width. If the list ends with a line break, another follows the
    /// token.
    void add(TokenKind kind)
    {
        auto& list = result_.list;
        auto const size = list.size();
        bool const after_break = size > 1 && list.kinds.back() == T::newline;
        auto const end = size == 0 ? 0 : list.tokens[after_break ? size - 2 : size - 1].end;
        list.kinds.push_back(kind);
        list.tokens.push_back({end, end, no_token});
        if (after_break) {
            list.kinds.push_back(T::newline);
            list.tokens.push_back(list.tokens[size - 1]);
        }
    }

    /// Reports the token, and replaces it by a semicolon, which has no effect on the parse.
    void blank_out(std::uint32_t token, char const* problem)
    {
        copy(token);
        result_.list.kinds.back() = T::semicolon;
        result_.errors.push_back({Code::P0001, result_.list.size() - 1, no_token, problem, no_token,
                                  /*complete=*/true});
    }

    /// Records an error at the next token that will be appended.
    void report(Code code, char const* expected)
    {
        result_.errors.push_back({code, result_.list.size(), no_token, expected});
    }

    /// Adds a token as `add` does, but at index `at`, and updates all stored indexes.
    void insert(std::uint32_t at, TokenKind kind)
    {
        auto& list = result_.list;
        std::vector<T> const kinds(list.kinds.begin() + at, list.kinds.end());
        std::vector<Token> const tokens(list.tokens.begin() + at, list.tokens.end());
        list.kinds.resize(at);
        list.tokens.resize(at);
        add(kind);
        auto const shift = list.size() - at;
        list.kinds.insert(list.kinds.end(), kinds.begin(), kinds.end());
        list.tokens.insert(list.tokens.end(), tokens.begin(), tokens.end());
        auto const move = [&](std::uint32_t& token) {
            if (token != no_token && token >= at) {
                token += shift;
            }
        };
        for (auto& error : result_.errors) {
            move(error.token);
            move(error.opening);
            move(error.after);
        }
        for (auto& index : new_index_) {
            move(index);
        }
        for (auto& block : open_) {
            move(block.opening);
            if (block.dedent != 0) {
                move(block.dedent);
            }
        }
    }

    // -- Indentation

    void repair_chunk(Chunk const& chunk)
    {
        balance_ = chunk.balance;
        open_.clear();
        head_ = no_token;
        for (auto token = chunk.first; token < chunk.last; ++token) {
            if (result_.errors.size() >= max_repairs || open_.size() > max_open) {
                copy(token);
                continue;
            }
            if (first_on_line(token) && kind(token) != T::end_of_file) {
                begin_line(token);
            }
            take(token);
        }
        // Missing closers are inserted before the end-of-file token, so it is removed temporarily.
        auto const size = result_.list.size();
        bool const at_end = size > 0 && result_.list.kinds.back() == T::end_of_file;
        auto const last = result_.list.tokens.back();
        if (at_end) {
            result_.list.kinds.pop_back();
            result_.list.tokens.pop_back();
        }
        while (!open_.empty() && result_.errors.size() < max_repairs) {
            close_before(open_.back());
            open_.pop_back();
        }
        if (at_end) {
            result_.list.kinds.push_back(T::end_of_file);
            result_.list.tokens.push_back(last);
            new_index_[chunk.last - 1] = result_.list.size() - 1;
        }
    }

    /// Closes the blocks that a declaration on this line has left, while closers are missing. For
    /// the other blocks that the line has left, notes where their closer would belong.
    void begin_line(std::uint32_t token)
    {
        auto const indent = grammar::indentation(in_, token);
        bool const declaration = declares(token) || kind(token) == T::at;
        while (declaration && balance_ > 0 && !open_.empty() && open_.back().indent >= indent) {
            close_before(open_.back());
            open_.pop_back();
        }
        bool const is_continuation = closes(token) || kind(token) == T::keyword_else ||
                                     kind(token) == T::bar || kind(token) == T::dot;
        for (auto& block : open_) {
            bool const next_arm = kind(token) == T::bar && kind(block.line) == T::bar;
            if ((!is_continuation || next_arm) && block.dedent == 0 && block.indent >= indent) {
                block.dedent = result_.list.size();
            }
        }
        line_ = token;
        open_at_line_ = open_.size();
        head_ = no_token;
    }

    void take(std::uint32_t token)
    {
        note_head(token);
        if (kind(token) == T::newline) {
            end_line(token);
            copy(token);
        } else if (opens(token)) {
            open(token);
            copy(token);
        } else if (is_end_before_else(token)) {
            blank_out(token, "closes the `if` before its `else`; remove it");
        } else if (closes(token)) {
            close(token);
        } else {
            copy(token);
        }
    }

    /// Keeps `head_` at the latest keyword on this line that still needs a block.
    void note_head(std::uint32_t token)
    {
        auto const one = kind(token);
        auto const before = token > 0 ? kind(token - 1) : T::newline;
        auto const next = kind(token + 1);
        bool const first =
            first_on_line(token) || before == T::keyword_pub || before == T::keyword_async;
        bool const operand =
            is_word(next) || is_string(next) || next == T::newline || next == T::paren_open;
        if ((begins_block(one) && before != T::dot) ||
            (first && line_begins_block(one) && operand)) {
            head_ = token;
        } else if (one == T::fat_arrow || one == T::keyword_return) {
            head_ = no_token; // `if x return`, or the body of an arm
        }
    }

    /// Called at a line break. Records a missing opener if this line should have opened a block and
    /// the next line is indented.
    void end_line(std::uint32_t token)
    {
        bool const inside = token + 1 < list_.size() && kind(token + 1) != T::end_of_file &&
                            grammar::indentation(in_, token + 1) > grammar::indentation(in_, line_);
        if (head_ == no_token || !inside || open_.size() > open_at_line_) {
            return;
        }
        bool const chained = head_ > 1 && kind(head_) == T::keyword_if &&
                             kind(head_ - 1) == T::keyword_else && kind(head_ - 2) == T::newline;
        if (chained) {
            // An `else if` has no `end` to confirm the guess, so a syntax error on its line must do
            // so.
            bool const wrong = std::ranges::any_of(errors_, [&](SyntaxError const& one) {
                return one.opening == no_token && line_ < one.token && one.token <= token + 1;
            });
            if (wrong) {
                add(T::keyword_do);
                report(Code::P0006, "`do` after the condition");
            }
            return;
        }
        OpenBlock missing;
        missing.kind = T::keyword_do;
        missing.opening = result_.list.size();
        missing.indent = grammar::indentation(in_, line_);
        missing.line = line_;
        missing.head = head_;
        missing.is_recovered = recovers_without_do(kind(head_));
        missing.receive = kind(head_) == T::word_receive;
        missing.actor = kind(head_) == T::word_actor || kind(head_) == T::word_grain;
        open_.push_back(missing);
    }

    void open(std::uint32_t token)
    {
        OpenBlock block;
        block.kind = kind(token);
        block.opening = result_.list.size();
        block.indent = grammar::indentation(in_, token);
        block.line = line_;
        auto const head = head_ == no_token ? T::newline : kind(head_);
        block.receive = head == T::word_receive;
        block.actor = head == T::word_actor || head == T::word_grain;
        open_.push_back(block);
        head_ = no_token;
    }

    /// Returns whether the closer has no block to close.
    bool superfluous(std::uint32_t token) const
    {
        if (open_.empty()) {
            return true;
        }
        if (balance_ >= 0) {
            return false;
        }
        return first_on_line(token) ? grammar::indentation(in_, token) > open_.back().indent
                                    : open_.back().line != line_;
    }

    /// Returns whether the token is the `end` of a block whose opener is missing, and if so repairs
    /// it.
    bool confirm_missing_opener(std::uint32_t token)
    {
        while (!open_.empty() && open_.back().head != no_token) {
            auto const missing = open_.back();
            open_.pop_back();
            bool const here = balance_ < 0 && first_on_line(token) &&
                              grammar::indentation(in_, token) == missing.indent &&
                              kind(token) == T::keyword_end;
            if (!here) {
                continue;
            }
            ++balance_;
            if (!missing.is_recovered) {
                insert_opener(missing);
            }
            return true;
        }
        return false;
    }

    void insert_opener(OpenBlock const& missing)
    {
        auto const head = kind(missing.head);
        insert(missing.opening, T::keyword_do);
        // The message names the preceding word, unless an expression precedes the missing `do`.
        bool const named = line_begins_block(head) && is_word(kind(missing.head + 1));
        auto const word = begins_block(head) && head != T::keyword_nursery
                              ? no_token
                              : new_index_[missing.head + (named ? 1 : 0)];
        result_.errors.push_back({Code::P0006, missing.opening + 1, no_token, "`do`", word});
    }

    void close(std::uint32_t token)
    {
        if (confirm_missing_opener(token)) {
            copy(token);
            return;
        }
        if (superfluous(token)) {
            ++balance_;
            blank_out(token, "closes nothing that is open here");
            return;
        }
        close_inner(token);
        auto const block = open_.back();
        bool const brace = kind(token) == T::brace_close;
        if (brace == (block.kind == T::brace_open)) {
            open_.pop_back();
            copy(token);
        } else {
            close_with(token, brace ? T::keyword_end : T::brace_close);
            open_.pop_back();
        }
        if (block.receive && !open_.empty() && open_.back().actor) {
            open_.back().may_share_end = true;
        }
    }

    /// Closes the unclosed blocks inside the block with which this closer is aligned.
    void close_inner(std::uint32_t token)
    {
        auto const indent = grammar::indentation(in_, token);
        auto const closes_this = [&](OpenBlock const& block) {
            bool const same_kind = (kind(token) == T::brace_close) == (block.kind == T::brace_open);
            return same_kind && (!first_on_line(token) || block.indent == indent);
        };
        bool const deeper =
            !closes_this(open_.back()) && (!first_on_line(token) || open_.back().indent > indent ||
                                           open_.back().kind == T::brace_open);
        auto const outer = std::find_if(open_.rbegin(), open_.rend(), closes_this);
        if (!deeper || outer == open_.rend()) {
            return;
        }
        auto const keep = static_cast<std::size_t>(open_.rend() - outer);
        while (open_.size() > keep && (balance_ > 0 || open_.back().head != no_token)) {
            close_before(open_.back());
            open_.pop_back();
        }
    }

    void close_with(std::uint32_t token, TokenKind closer)
    {
        auto const opening = open_.back().opening;
        copy(token);
        result_.list.kinds.back() = closer;
        result_.errors.push_back({Code::P0001, result_.list.size() - 1, opening,
                                  closer == T::keyword_end ? "`end`" : "`}`"});
    }

    /// Inserts the closer of a block before the first line outside it, or else at the current
    /// position.
    void close_before(OpenBlock const& block)
    {
        if (block.head != no_token) {
            return; // its opener was only a guess
        }
        --balance_;
        // The `end` of a `receive` may be that of the actor too.
        bool const within_actor = open_.size() > 1 && open_[open_.size() - 2].actor;
        if (block.may_share_end || (block.receive && within_actor)) {
            return;
        }
        auto const at = block.dedent != 0 ? block.dedent : result_.list.size();
        bool const brace = block.kind == T::brace_open;
        auto const opening = block.opening;
        insert(at, brace ? T::brace_close : T::keyword_end);
        auto const after_break = at > 0 && result_.list.kinds[at - 1] == T::newline;
        result_.errors.push_back({Code::P0008, at + (after_break ? 2U : 1U), opening, ""});
    }

    Repaired const& before_;
    TokenList const& list_;
    std::string_view text_;
    std::vector<SyntaxError> const& errors_;
    grammar::TokenInput in_;
    Repaired result_;
    std::vector<std::uint32_t> new_index_;
    std::vector<OpenBlock> open_;
    int balance_ = 0;
    std::uint32_t line_ = 0;        // the first token of the line
    std::size_t open_at_line_ = 0;  // the number of open blocks at the start of the line
    std::uint32_t head_ = no_token; // the keyword whose block has not been opened yet
};

} // namespace

void pair_brackets(TokenList& list, std::string_view text)
{
    grammar::TokenInput const in(list, text);
    std::vector<std::uint32_t> open;
    for (std::uint32_t token = 0; token < list.size(); ++token) {
        auto const one = list.kinds[token];
        bool const opening = one == T::paren_open || one == T::square_open ||
                             one == T::brace_open || one == T::interpolation_begin;
        bool const closing = one == T::paren_close || one == T::square_close ||
                             one == T::brace_close || one == T::interpolation_end;
        if (opening) {
            open.push_back(token);
        } else if (closing) {
            // In `TokenKind`, each opening bracket directly precedes its closer. The search for the
            // opener is bounded to keep the time linear, and does not leave an interpolation.
            auto const wanted = one == T::interpolation_end
                                    ? T::interpolation_begin
                                    : static_cast<T>(static_cast<int>(one) - 1);
            constexpr std::size_t max_unclosed = 64;
            auto at = open.size();
            auto const floor = at > max_unclosed ? at - max_unclosed : 0;
            while (at > floor && list.kinds[open[at - 1]] != wanted &&
                   list.kinds[open[at - 1]] != T::interpolation_begin) {
                --at;
            }
            if (at > floor && list.kinds[open[at - 1]] == wanted) {
                if (one != T::interpolation_end) {
                    list.tokens[token].partner = open[at - 1];
                    list.tokens[open[at - 1]].partner = token;
                }
                open.resize(at - 1);
            }
        } else if (!open.empty() && list.first_on_line(token) &&
                   grammar::declaration_at(in, token)) {
            // A declaration abandons the open brackets on lines that are indented at least as far.
            auto const indent = grammar::indentation(in, token);
            while (!open.empty() && grammar::indentation(in, open.back()) >= indent) {
                open.pop_back();
            }
        }
    }
}

Repaired repair_blocks(Repaired const& before, std::string_view text,
                       std::vector<SyntaxError> const& errors)
{
    return BlockRepair(before, text, errors).run();
}

} // namespace janus::syntax

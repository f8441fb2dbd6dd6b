//! The parser's input: the tokens with their layout, and the records that the rules append.
#pragma once

#include <cstdint>

#include <tao/pegtl.hpp>

#include "syntax/node.hpp"
#include "syntax/repair/undeclared_names.hpp"

namespace janus::grammar {

namespace pegtl = tao::pegtl;
using diagnostics::Code;
using syntax::no_token;
using syntax::Node;
using syntax::NodeKind;
using syntax::SyntaxError;
using syntax::TokenKind;
using syntax::TokenList;
using T = TokenKind;

// -- Backtracking, in the forms that PEGTL 3 and PEGTL 4 expect of a custom input and control

/// The position of a parse: the next token and the number of valid records. A `RewindGuard`
/// restores both, so backtracking forgets records without any further work.
struct Cursor {
    std::uint32_t token = 0;
    std::uint32_t node = 0;
};

/// The mode in which a rule that fails may leave the cursor anywhere, because its caller rewinds.
/// PEGTL 4 has renamed this mode.
inline constexpr pegtl::rewind_mode caller_rewinds = []<class Mode>(Mode) {
    if constexpr (requires { Mode::optional; }) {
        return Mode::optional;
    } else {
        return Mode::active;
    }
}(pegtl::rewind_mode::required);

/// Moves a cursor back at the end of the scope, unless the rule has matched or `Mode` leaves the
/// rewinding to the caller. A rule ends with `return guard(matched)`.
template <pegtl::rewind_mode Mode> class [[nodiscard]] RewindGuard {
public:
    /// The mode that PEGTL 3 passes to the rules that run under this guard.
    static constexpr pegtl::rewind_mode next_rewind_mode = caller_rewinds;

    explicit RewindGuard(Cursor& cursor) : cursor_(cursor), start_(cursor) {}
    RewindGuard(RewindGuard const&) = delete;
    RewindGuard& operator=(RewindGuard const&) = delete;
    ~RewindGuard()
    {
        if (Mode == pegtl::rewind_mode::required && !matched_) {
            cursor_ = start_;
        }
    }

    /// Records whether the rule has matched, and returns `matched`.
    [[nodiscard]] bool operator()(bool matched) { return matched_ = matched; }

private:
    Cursor& cursor_;
    Cursor const start_;
    bool matched_ = false;
};

// -- The input

/// What a comma separates here: only command arguments, the elements of a list, or possibly arms.
enum class Commas : std::uint8_t { free, in_list, in_arm };

/// The grammar's input: the token kinds of one file. It is also the state of the parse.
/// Used by one parse on one thread.
class TokenInput {
public:
    TokenInput(TokenList const& list, std::string_view text)
        : list_(list), kinds_(list.kinds.data()), text_(text)
    {}

    /// Returns a guard for the current position. PEGTL 3 calls this function by its name.
    template <pegtl::rewind_mode Mode> RewindGuard<Mode> mark()
    {
        return RewindGuard<Mode>(cursor_);
    }

    [[nodiscard]] TokenKind kind() const { return kinds_[cursor_.token]; }
    /// Returns the kind `ahead` tokens further on, or `end_of_file` past the end.
    [[nodiscard]] TokenKind kind(std::uint32_t ahead) const { return kind_at(token() + ahead); }
    [[nodiscard]] TokenKind kind_at(std::uint32_t index) const
    {
        return index < list_.size() ? kinds_[index] : TokenKind::end_of_file;
    }
    /// Returns the index of the next token that is not a line break.
    [[nodiscard]] std::uint32_t after_newline() const
    {
        return kind() == TokenKind::newline ? cursor_.token + 1 : cursor_.token;
    }
    [[nodiscard]] std::uint32_t token() const { return cursor_.token; }
    [[nodiscard]] TokenList const& list() const { return list_; }
    [[nodiscard]] std::uint32_t partner(std::uint32_t index) const
    {
        return list_.tokens[index].partner;
    }
    void bump() { ++cursor_.token; }
    void move_to(std::uint32_t token) { cursor_.token = token; }

    [[nodiscard]] Cursor cursor() const { return cursor_; }
    void restore(Cursor cursor) { cursor_ = cursor; }

    [[nodiscard]] std::uint32_t open_node()
    {
        if (nodes_.size() <= cursor_.node) {
            nodes_.resize(cursor_.node + 1 + nodes_.size() / 2);
        }
        return cursor_.node++;
    }
    void close_node(std::uint32_t node, NodeKind kind, std::uint32_t first)
    {
        nodes_[node] = {first, cursor_.token, cursor_.node - node - 1, kind};
    }
    void drop_node(std::uint32_t node) { cursor_.node = node; }

    /// Returns the records so far. They are complete only between top-level items.
    [[nodiscard]] std::vector<Node> const& nodes() const { return nodes_; }
    void forget_nodes() { cursor_.node = 0; }

    /// Records an error, unless there already is one for the same token or opener.
    void record(SyntaxError const& error);
    [[nodiscard]] std::vector<SyntaxError>& errors() { return errors_; }
    /// Records that error recovery skipped the tokens from `first` to the current position.
    void note_skipped(std::uint32_t first, bool member = false)
    {
        skipped_.push_back({first, token(), member});
    }
    [[nodiscard]] std::vector<syntax::SkippedTokens> const& skipped() const { return skipped_; }

    /// Records where an operand was missing. The furthest such position is a better location for an
    /// error than the position to which the parser backtracked.
    void note_missing_operand(std::uint32_t token)
    {
        missing_operand_ = token > missing_operand_ ? token : missing_operand_;
    }
    [[nodiscard]] std::uint32_t missing_operand() const { return missing_operand_; }
    /// Returns whether an operand was missing within the two tokens after `token`, which leaves
    /// space for an operator and a line break.
    [[nodiscard]] bool lacks_operand_after(std::uint32_t token) const
    {
        return missing_operand_ > token && missing_operand_ - token < 3;
    }
    [[nodiscard]] std::string_view text() const { return text_; }

    std::uint32_t depth = 0; ///< The number of `nested` rules that are being matched.
    /// The latest opener whose closer is indented less than it, and whose `end` is likely missing.
    std::uint32_t misplaced_opening = no_token;
    bool receive_seen = false; ///< The members of an actor with a `receive` are being read.
    bool in_receive_body = false;
    Commas commas = Commas::free; ///< The meaning of a comma at the end of a `spawn`.

private:
    TokenList const& list_;
    TokenKind const* kinds_;
    std::string_view text_;
    Cursor cursor_;
    std::vector<Node> nodes_;
    std::vector<SyntaxError> errors_;
    std::vector<syntax::SkippedTokens> skipped_;
    std::uint32_t missing_operand_ = 0;
};

inline void TokenInput::record(SyntaxError const& error)
{
    // Only the latest errors can concern the same token, because parsing moves forward.
    constexpr int max_compared = 8;
    auto const begin =
        errors_.size() > max_compared ? errors_.end() - max_compared : errors_.begin();
    for (auto at = begin; at != errors_.end(); ++at) {
        auto const& earlier = *at;
        bool const same_opening = error.opening != no_token && (earlier.opening == error.opening ||
                                                                earlier.token == error.opening);
        if (earlier.token == error.token || same_opening) {
            return;
        }
    }
    errors_.push_back(error);
}

// -- Layout

// Indentation and line breaks help to locate errors and to recover from them. The parse of a
// correct program never depends on its indentation.

inline bool declaration_word(TokenKind kind)
{
    switch (kind) {
    case T::keyword_func:
    case T::keyword_fn:
    case T::keyword_struct:
    case T::keyword_enum:
    case T::keyword_trait:
    case T::keyword_impl:
    case T::keyword_extern:
    case T::keyword_pub:
    case T::keyword_import:
    case T::at:
    case T::word_actor:
    case T::word_grain:
    case T::word_message:
    case T::word_supervisor:
    case T::word_error:
    case T::word_type:
    case T::word_test:
    case T::word_use:
    case T::word_module:
    case T::word_namespace:
        return true;
    default:
        return false;
    }
}

/// Returns whether a declaration begins at `index`: its keyword, followed by a word or a string.
inline bool declaration_at(TokenInput const& in, std::uint32_t index)
{
    if (!declaration_word(in.kind_at(index))) {
        return false;
    }
    auto const next = in.kind_at(index + 1);
    return syntax::is_word(next) || next == T::string;
}

/// Returns whether the line begins with a declaration that cannot be a member. That means that the
/// enclosing block was never closed.
inline bool foreign_declaration_ahead(TokenInput const& in)
{
    switch (in.kind()) {
    case T::at:
    case T::keyword_func:
    case T::keyword_fn:
    case T::keyword_pub:
        return false;
    default:
        return in.list().first_on_line(in.token()) && declaration_at(in, in.token());
    }
}

/// Returns the number of spaces and tabs at the start of the token's line.
inline std::uint32_t indentation(TokenInput const& in, std::uint32_t token)
{
    auto const text = in.text();
    std::size_t const begin = in.list().tokens[token].begin;
    auto const line_break = begin == 0 ? std::string_view::npos : text.rfind('\n', begin - 1);
    std::size_t const line = line_break == std::string_view::npos ? 0 : line_break + 1;
    std::size_t at = line;
    while (at < begin && (text[at] == ' ' || text[at] == '\t')) {
        ++at;
    }
    return static_cast<std::uint32_t>(at - line);
}

/// Returns whether the line ends here and the next line is indented more, like a body.
inline bool indented_line_ahead(TokenInput const& in)
{
    return in.kind() == T::newline && in.token() > 0 &&
           indentation(in, in.token() + 1) > indentation(in, in.token() - 1);
}

} // namespace janus::grammar

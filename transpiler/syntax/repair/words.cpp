//! Repairs misspelt keywords, and keywords of other languages.

#include "diagnostics/nearest_name.hpp"
#include "syntax/grammar/input.hpp"
#include "syntax/repair/repair.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace janus::syntax {

using T = TokenKind;

namespace {

/// Keywords of other languages, with their Janus equivalents.
constexpr auto foreign_words = std::to_array<std::pair<std::string_view, TokenKind>>({
    {"def", T::keyword_func},       {"defp", T::keyword_func},      {"fun", T::keyword_func},
    {"function", T::keyword_func},  {"proc", T::keyword_func},      {"sub", T::keyword_func},
    {"class", T::keyword_struct},   {"record", T::keyword_struct},  {"interface", T::keyword_trait},
    {"protocol", T::keyword_trait}, {"implement", T::keyword_impl}, {"throw", T::keyword_fail},
    {"raise", T::keyword_fail},     {"val", T::keyword_let},        {"foreach", T::keyword_for},
    {"union", T::keyword_enum},     {"export", T::keyword_pub},     {"spec", T::word_test},
    {"package", T::word_module},
});

/// Contextual words that begin a declaration or a statement.
constexpr auto first_words = std::to_array<TokenKind>(
    {T::word_actor, T::word_grain, T::word_message, T::word_supervisor, T::word_error, T::word_type,
     T::word_test, T::word_use, T::word_module, T::word_receive, T::word_child, T::word_loop,
     T::word_on_start, T::word_on_stop, T::word_on_crash, T::word_on_down});

constexpr auto first_keywords = std::to_array<TokenKind>(
    {T::keyword_func,    T::keyword_struct, T::keyword_enum,  T::keyword_trait, T::keyword_impl,
     T::keyword_extern,  T::keyword_import, T::keyword_let,   T::keyword_var,   T::keyword_const,
     T::keyword_if,      T::keyword_while,  T::keyword_for,   T::keyword_match, T::keyword_return,
     T::keyword_select,  T::keyword_defer,  T::keyword_fail,  T::keyword_spawn, T::keyword_using,
     T::keyword_nursery, T::keyword_else,   T::keyword_async, T::keyword_pub,   T::keyword_with});

/// Tries to repair the words on each line that has a syntax error.
class WordRepair {
public:
    WordRepair(Repaired before, std::string_view text) : text_(text), result_(std::move(before))
    {
        for (auto const kind : first_words) {
            starters_.push_back(spelling(kind));
        }
        for (auto const kind : first_keywords) {
            starters_.push_back(spelling(kind));
        }
    }

    Repaired run(std::vector<SyntaxError> const& errors) &&
    {
        bool unclosed = false;
        for (auto const& error : errors) {
            if (error.opening != no_token) {
                unclosed = true;
                repair_line(error.opening);
            }
            repair_line(error.token);
            if (error.token > 0) {
                repair_line(error.token - 1); // the cause may be on the previous line
            }
        }
        if (unclosed) {
            repair_ends();
        }
        repair_else_if();
        return std::move(result_);
    }

private:
    [[nodiscard]] T kind(std::uint32_t token) const
    {
        return token < result_.list.size() ? result_.list.kinds[token] : T::end_of_file;
    }
    [[nodiscard]] std::string_view written(std::uint32_t token) const
    {
        auto const& where = result_.list.tokens[token];
        return text_.substr(where.begin, where.end - where.begin);
    }

    /// Repairs each word on the line, up to `token`, at which a statement or a value may begin.
    /// Also replaces `then`, and Python's colon at the end of a head, with `do`.
    void repair_line(std::uint32_t token)
    {
        constexpr std::uint32_t max_line_tokens = 200;
        auto first = token;
        while (first > 0 && kind(first - 1) != T::newline && token - first < max_line_tokens) {
            --first;
        }
        for (auto at = first; at <= token; ++at) {
            auto const before = at == first ? T::newline : kind(at - 1);
            bool const begins = before == T::newline || before == T::keyword_pub ||
                                before == T::keyword_async || before == T::semicolon ||
                                before == T::fat_arrow || before == T::keyword_do ||
                                before == T::equal || before == T::keyword_else;
            if (begins && kind(at) == T::identifier) {
                repair_word(at);
            } else if (begins && kind(at) == T::keyword_try) {
                repair_try(at);
            } else if (kind(at) == T::keyword_fn && is_name(kind(at + 1))) {
                replace(at, T::keyword_func);
            }
        }
        if (kind(token) == T::colon && kind(token + 1) == T::newline && has_block(kind(first))) {
            replace(token, T::keyword_do);
        } else if (kind(token) == T::identifier && written(token) == "then") {
            replace(token, T::keyword_do);
        }
    }

    void repair_word(std::uint32_t token)
    {
        // A call or an assignment may have such a name.
        auto const next = kind(token + 1);
        bool const starts = is_word(next) || is_string(next) || next == T::paren_open ||
                            in_range(next, T::integer, T::interpolation_begin) ||
                            next == T::keyword_do || next == T::square_open || next == T::newline ||
                            next == T::minus;
        auto const word = written(token);
        if (!starts) {
            return;
        }
        for (auto const& [foreign, meant] : foreign_words) {
            if (word == foreign && next != T::paren_open && next != T::newline) {
                return replace(token, meant);
            }
        }
        if (word.size() < 3) {
            return;
        }
        auto const near = diagnostics::nearest_name(word, starters_);
        if (!near.empty()) {
            replace(token, word_kind(near));
        }
    }

    /// Reports `try do … catch e do … end` and similar blocks, and blanks them out up to their
    /// `end`.
    void repair_try(std::uint32_t token)
    {
        auto& list = result_.list;
        if (found_unclosed_try_ ||
            (kind(token + 1) != T::keyword_do && kind(token + 1) != T::newline)) {
            return;
        }
        grammar::TokenInput const in(list, text_);
        auto const indent = grammar::indentation(in, token);
        auto end = token + 1;
        while (end < list.size() && !(kind(end) == T::keyword_end && list.first_on_line(end) &&
                                      grammar::indentation(in, end) <= indent)) {
            ++end;
        }
        found_unclosed_try_ = end >= list.size();
        if (found_unclosed_try_) {
            return;
        }
        for (auto at = token; at <= end; ++at) {
            list.kinds[at] = T::semicolon;
        }
        result_.errors.push_back({diagnostics::Code::P0018, token, no_token,
                                  "does not begin a block; write `call() catch |error| do … end`",
                                  no_token, /*complete=*/true});
    }

    /// Returns whether a line that starts with this keyword ends with a colon in Python.
    static bool has_block(T first)
    {
        return first == T::keyword_if || first == T::keyword_while || first == T::keyword_for ||
               first == T::keyword_else || first == T::keyword_match || first == T::keyword_func;
    }

    // Repairs typos such as `edn`. They parse as names, so only an unclosed block reveals them.
    void repair_ends()
    {
        for (std::uint32_t token = 1; token < result_.list.size(); ++token) {
            bool const alone = kind(token) == T::identifier && kind(token - 1) == T::newline &&
                               (kind(token + 1) == T::newline || kind(token + 1) == T::end_of_file);
            if (alone && written(token).size() > 2 &&
                !diagnostics::nearest_name(written(token), {"end"}).empty()) {
                replace(token, T::keyword_end);
            }
        }
    }

    void replace(std::uint32_t token, T meant)
    {
        result_.list.kinds[token] = meant;
        result_.errors.push_back(
            {diagnostics::Code::P0018, token, no_token, spelling(meant).data()});
    }

    // Splits `elif`, `elsif` and `elseif` at the start of any line into `else if`.
    void repair_else_if()
    {
        auto& list = result_.list;
        for (std::uint32_t token = 1; token < list.size(); ++token) {
            bool const first = kind(token) == T::identifier && list.first_on_line(token) &&
                               kind(token + 1) != T::equal && kind(token + 1) != T::walrus;
            if (!first || result_.errors.size() >= max_repairs) {
                continue;
            }
            auto const word = written(token);
            if (word == "elif" || word == "elsif" || word == "elseif") {
                split_else_if(token);
            }
        }
    }

    void split_else_if(std::uint32_t token)
    {
        auto& list = result_.list;
        auto const end = list.tokens[token].end;
        list.kinds[token] = T::keyword_else;
        list.kinds.insert(list.kinds.begin() + token + 1, T::keyword_if);
        list.tokens.insert(list.tokens.begin() + token + 1, Token{end, end, no_token});
        for (auto& where : list.tokens) {
            where.partner += where.partner != no_token && where.partner > token ? 1 : 0;
        }
        for (auto& error : result_.errors) {
            error.token += error.token > token ? 1 : 0;
        }
        result_.errors.push_back({diagnostics::Code::P0018, token, no_token, "else if"});
    }

    std::string_view text_;
    Repaired result_;
    std::vector<std::string_view> starters_;
    bool found_unclosed_try_ = false; // avoids searching to the end of the file again
};

} // namespace

Repaired repair_words(Repaired const& before, std::string_view text,
                      std::vector<SyntaxError> const& errors)
{
    return WordRepair(before, text).run(errors);
}

} // namespace janus::syntax

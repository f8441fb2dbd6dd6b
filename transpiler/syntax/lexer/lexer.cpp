#include "syntax/lexer/lexer.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "source/utf8.hpp"

namespace janus::syntax {

using diagnostics::Code;

// -- Tokens

namespace {

constexpr auto spellings = std::to_array<std::string_view>({
#define JANUS_TOKEN(kind, spelling) spelling,
#include "syntax/tokens.def"
#undef JANUS_TOKEN
});

constexpr std::size_t table_size = 512;

/// Reads only three letters and the length, because every identifier is looked up.
constexpr std::size_t hash(std::string_view word)
{
    auto const byte = [&](std::size_t at) { return static_cast<std::size_t>(word[at]); };
    return byte(0) * 31 + byte(word.size() / 2) * 17 + byte(word.size() - 1) * 7 + word.size();
}

// An open-addressed table, filled at compile time; `end_of_file` marks a free slot.
constexpr auto word_table = [] {
    std::array<TokenKind, table_size> table{};
    for (auto kind = static_cast<std::size_t>(TokenKind::word_actor);
         kind <= static_cast<std::size_t>(TokenKind::keyword_with); ++kind) {
        std::size_t slot = hash(spellings[kind]) % table_size;
        while (table[slot] != TokenKind::end_of_file) {
            slot = (slot + 1) % table_size;
        }
        table[slot] = static_cast<TokenKind>(kind);
    }
    return table;
}();

} // namespace

std::string_view spelling(TokenKind kind)
{
    return spellings[static_cast<std::size_t>(kind)];
}

TokenKind word_kind(std::string_view word)
{
    for (std::size_t slot = hash(word) % table_size;; slot = (slot + 1) % table_size) {
        TokenKind const kind = word_table[slot];
        if (kind == TokenKind::end_of_file) {
            return TokenKind::identifier;
        }
        if (spelling(kind) == word) {
            return kind;
        }
    }
}

namespace {

// -- Characters and punctuation

enum CharacterClass : std::uint8_t { other, blank, letter, digit };

constexpr auto classes = [] {
    std::array<CharacterClass, 256> table{};
    for (unsigned character = 0; character < table.size(); ++character) {
        auto& entry = table[character];
        if (character == ' ' || character == '\t' || character == '\r' || character == '\f' ||
            character == '\v') {
            entry = blank;
        } else if ((character >= 'a' && character <= 'z') ||
                   (character >= 'A' && character <= 'Z') || character == '_') {
            entry = letter;
        } else if (character >= '0' && character <= '9') {
            entry = digit;
        } else {
            entry = other;
        }
    }
    return table;
}();

CharacterClass class_of(char character)
{
    return classes[static_cast<unsigned char>(character)];
}

bool is_word_character(char character)
{
    return class_of(character) >= letter;
}

struct Spelling {
    char first = 0;
    std::uint8_t size = 0;
    std::array<char, 4> text{};
    TokenKind kind{};
};

// Spellings with the same first character are sorted longest first, so the first match is right.
constexpr auto punctuation = [] {
    constexpr auto first_kind = static_cast<std::size_t>(TokenKind::paren_open);
    constexpr auto last_kind = static_cast<std::size_t>(TokenKind::tilde);
    std::array<Spelling, last_kind - first_kind + 1> table{};
    for (std::size_t kind = first_kind; kind <= last_kind; ++kind) {
        auto& entry = table[kind - first_kind];
        entry.first = spellings[kind][0];
        entry.size = static_cast<std::uint8_t>(spellings[kind].size());
        std::copy(spellings[kind].begin(), spellings[kind].end(), entry.text.begin());
        entry.kind = static_cast<TokenKind>(kind);
    }
    std::sort(table.begin(), table.end(), [](Spelling const& left, Spelling const& right) {
        return left.first != right.first ? left.first < right.first : left.size > right.size;
    });
    return table;
}();

// Maps a character to its first entry in `punctuation`, or to the table's size if it has none.
constexpr auto first_spelling = [] {
    std::array<std::uint8_t, 128> table{};
    table.fill(static_cast<std::uint8_t>(punctuation.size()));
    for (std::size_t at = punctuation.size(); at-- > 0;) {
        table[static_cast<std::size_t>(punctuation[at].first)] = static_cast<std::uint8_t>(at);
    }
    return table;
}();

/// Returns the name of an invisible character, or the empty string for a visible one.
std::string_view invisible_character(std::string_view character)
{
    constexpr auto invisible = std::to_array<std::pair<std::string_view, std::string_view>>({
        {"\xC2\xA0", "U+00A0 (a no-break space)"},
        {"\xC2\xAD", "U+00AD (a soft hyphen)"},
        {"\xE2\x80\x8B", "U+200B (a zero-width space)"},
        {"\xE2\x80\x8C", "U+200C"},
        {"\xE2\x80\x8D", "U+200D"},
        {"\xE2\x80\x8E", "U+200E"},
        {"\xE2\x80\x8F", "U+200F"},
        {"\xE2\x80\xA8", "U+2028"},
        {"\xE2\x80\xA9", "U+2029"},
        {"\xE2\x80\xAF", "U+202F"},
        {"\xE2\x81\xA0", "U+2060"},
        {"\xE3\x80\x80", "U+3000"},
        {"\xEF\xBB\xBF", "U+FEFF"},
    });
    for (auto const& [bytes, code] : invisible) {
        if (character == bytes) {
            return code;
        }
    }
    return {};
}

// -- The lexer

/// The implementation of `lex`. Each `lex_…` function consumes the construct that it is named
/// after, and appends the token.
class Lexer {
public:
    Lexer(source::SourceFile const& file, diagnostics::Diagnostics& diagnostics)
        : file_(file), diagnostics_(diagnostics), text_(file.text())
    {}

    Lexed run()
    {
        if (check_text()) {
            result_.list.kinds.reserve(text_.size() / 4);
            result_.list.tokens.reserve(text_.size() / 4);
            if (starts_with("\xEF\xBB\xBF")) { // the byte order mark
                at_ = 3;
            }
            while (at_ < text_.size()) {
                lex_next();
                if (at_ >= text_.size() && in_hole()) {
                    unterminated_string(holes_.back().begin);
                }
            }
        } else {
            result_.readable = false;
            at_ = static_cast<std::uint32_t>(text_.size());
        }
        append(TokenKind::end_of_file, at_);
        return std::move(result_);
    }

private:
    /// A `{…}` in an interpolated string that is being lexed.
    struct Hole {
        std::size_t open_brackets; // how many brackets were open when the hole began
        std::uint32_t begin;       // where its string began
    };

    [[nodiscard]] char peek(std::uint32_t ahead = 0) const
    {
        return at_ + ahead < text_.size() ? text_[at_ + ahead] : '\0';
    }
    [[nodiscard]] bool starts_with(std::string_view prefix) const
    {
        return text_.substr(at_, prefix.size()) == prefix;
    }
    [[nodiscard]] bool in_hole() const { return !holes_.empty(); }

    bool check_text()
    {
        if (auto const problem = source::encoding_problem(text_); !problem.empty()) {
            report(Code::L0007, 0, 1, fmt::format("cannot read this file: {}", problem));
            return false;
        }
        if (auto const nul = text_.find('\0'); nul != std::string_view::npos) {
            auto const at = static_cast<std::uint32_t>(nul);
            report(Code::L0001, at, at + 1,
                   fmt::format("NUL byte at offset {}: this is not a text file", nul));
            return false;
        }
        if (auto const invalid = source::find_invalid_utf8(text_)) {
            auto const at = static_cast<std::uint32_t>(*invalid);
            report(Code::L0007, at, at + 1,
                   fmt::format("invalid UTF-8 at byte offset {}", *invalid));
            return false;
        }
        return true;
    }

    void lex_next()
    {
        char const character = text_[at_];
        switch (class_of(character)) {
        case blank:
            do {
                ++at_;
            } while (at_ < text_.size() && class_of(text_[at_]) == blank);
            return;
        case letter:
            return lex_word();
        case digit:
            return lex_number();
        case other:
            break;
        }
        switch (character) {
        case '\n':
            return lex_line_break();
        case '"':
            if (starts_with("\"\"\"")) {
                lex_multi_line_string();
            } else {
                lex_string(at_, TokenKind::string);
            }
            return;
        case '\'':
            return lex_character();
        case '#':
            return lex_line_comment(/*marker_size=*/1);
        case '/':
            if (peek(1) == '/') {
                lex_line_comment(/*marker_size=*/2);
            } else if (peek(1) == '*') {
                lex_block_comment();
            } else {
                lex_punctuation();
            }
            return;
        default:
            return lex_punctuation();
        }
    }

    void lex_line_break()
    {
        if (in_hole() && strings_end_with_line_) {
            return unterminated_string(holes_.back().begin);
        }
        if (in_hole()) {
            note_line_break_in_interpolation();
        }
        bool const repeated =
            !result_.list.kinds.empty() && result_.list.kinds.back() == TokenKind::newline;
        if (repeated || in_hole()) {
            ++at_;
        } else {
            take(TokenKind::newline, 1);
        }
        code_on_line_ = false;
    }

    void lex_word()
    {
        std::uint32_t const begin = at_;
        do {
            ++at_;
        } while (at_ < text_.size() && is_word_character(text_[at_]));
        auto const word = text_.substr(begin, at_ - begin);
        if (peek() == '"' && word == "b") {
            lex_string(begin, TokenKind::string_bytes);
        } else if (peek() == '"' && word == "re") {
            lex_string(begin, TokenKind::string_regex);
        } else if (word != "r" || !try_lex_raw_string(begin)) {
            append(word_kind(word), begin);
        }
    }

    /// Consumes the rest of a raw string of Rust or Python, if one follows the `r` at `begin`. It
    /// becomes the same token as `re"…"`, which the builder reports without decoding its escapes.
    bool try_lex_raw_string(std::uint32_t begin)
    {
        using Quotes = std::pair<std::string_view, std::string_view>;
        for (auto const& [opener, closer] :
             {Quotes{R"(""")", R"(""")"}, Quotes{"\"", "\""}, Quotes{"#\"", "\"#"}}) {
            auto const closing = starts_with(opener) && !in_hole()
                                     ? text_.find(closer, at_ + opener.size())
                                     : std::string_view::npos;
            if (closing != std::string_view::npos) {
                at_ = static_cast<std::uint32_t>(closing + closer.size());
                append(TokenKind::string_regex, begin);
                return true;
            }
        }
        return false;
    }

    void lex_number()
    {
        std::uint32_t const begin = at_;
        auto const skip_digits = [&] {
            while (class_of(peek()) == digit || peek() == '_') {
                ++at_;
            }
        };
        auto const& list = result_.list;
        if (!list.kinds.empty() &&
            (list.kinds.back() == TokenKind::dot || list.kinds.back() == TokenKind::question_dot) &&
            list.tokens.back().end == begin) {
            skip_digits(); // `t.1.0`: two tuple accesses, not a fraction
            append(TokenKind::integer, begin);
            return;
        }
        auto kind = TokenKind::integer;
        bool const prefixed = peek() == '0' && class_of(peek(1)) == letter && peek(1) != '_' &&
                              std::string_view("xXbBoO").find(peek(1)) != std::string_view::npos;
        if (!prefixed) {
            skip_digits();
            if (peek() == '.' && class_of(peek(1)) == digit) {
                kind = TokenKind::floating;
                ++at_;
                skip_digits();
            }
            bool const sign = peek(1) == '+' || peek(1) == '-';
            if ((peek() == 'e' || peek() == 'E') && class_of(peek(sign ? 2 : 1)) == digit) {
                kind = TokenKind::floating;
                at_ += sign ? 2 : 1;
                skip_digits();
            }
            if (peek() == 'f') {
                kind = TokenKind::floating;
            }
        }
        while (is_word_character(peek())) {
            ++at_;
        }
        append(kind, begin);
    }

    void append(TokenKind kind, std::uint32_t begin)
    {
        result_.list.kinds.push_back(kind);
        result_.list.tokens.push_back({begin, at_, no_token});
        code_on_line_ = true;
    }

    void take(TokenKind kind, std::uint32_t size)
    {
        std::uint32_t const begin = at_;
        at_ += size;
        append(kind, begin);
    }

    void report(Code code, std::uint32_t begin, std::uint32_t end, std::string message)
    {
        result_.damaged.push_back(begin);
        diagnostics_.report(code, {file_.id(), begin, end}, std::move(message));
    }

    // -- Comments

    void lex_line_comment(std::uint32_t marker_size)
    {
        std::uint32_t const begin = at_;
        auto const line_end = std::min(text_.find('\n', at_), text_.size());
        at_ = static_cast<std::uint32_t>(line_end);
        auto line = text_.substr(begin, line_end - begin);
        while (!line.empty() &&
               (line.back() == '\r' || line.back() == ' ' || line.back() == '\t')) {
            line.remove_suffix(1);
        }
        auto form = ast::Comment::Form::line;
        bool const slashes = marker_size == 2;
        if (slashes && line.substr(0, 3) == "///" && line.substr(0, 4) != "////") {
            form = ast::Comment::Form::doc;
            marker_size = 3;
        } else if (slashes && line.substr(0, 3) == "//!") {
            form = ast::Comment::Form::module_doc;
            marker_size = 3;
        }
        bool const own_line = !code_on_line_;
        auto const end = begin + static_cast<std::uint32_t>(line.size());
        result_.comments.push_back({{file_.id(), begin, end},
                                    line.substr(std::min<std::size_t>(marker_size, line.size())),
                                    form,
                                    own_line});
    }

    void lex_block_comment()
    {
        std::uint32_t const begin = at_;
        auto const closing = text_.find("*/", at_ + 2);
        if (closing == std::string_view::npos) {
            report(Code::L0006, begin, begin + 2, "comment is never closed with `*/`");
            at_ = static_cast<std::uint32_t>(text_.size());
            return;
        }
        at_ = static_cast<std::uint32_t>(closing) + 2;
        result_.comments.push_back({{file_.id(), begin, at_},
                                    text_.substr(begin + 2, closing - begin - 2),
                                    ast::Comment::Form::block,
                                    !code_on_line_});
    }

    // -- Strings

    /// The opening quote is at `at_`; a prefix such as `b` starts at `begin`.
    void lex_string(std::uint32_t begin, TokenKind kind)
    {
        bool has_line_break = false;
        for (++at_; at_ < text_.size(); ++at_) {
            char const character = text_[at_];
            if (character == '"') {
                if (has_line_break && in_hole()) {
                    note_line_break_in_interpolation();
                } else if (has_line_break && !restart_.known) {
                    restart_ = {begin, result_.list.kinds.size(), result_.comments.size(),
                                open_brackets_, /*known=*/true};
                }
                ++at_;
                append(kind, begin);
                return;
            }
            if (character == '\\') {
                ++at_;
            } else if (character == '\n') {
                if (strings_end_with_line_) {
                    break;
                }
                has_line_break = true;
            }
        }
        unterminated_string(begin);
    }

    void lex_multi_line_string()
    {
        std::uint32_t const begin = at_;
        auto const closing = text_.find("\"\"\"", at_ + 3);
        if (closing == std::string_view::npos) {
            report(Code::L0002, begin, begin + 3, "string is never closed with `\"\"\"`");
            at_ = static_cast<std::uint32_t>(text_.size());
        } else {
            at_ = static_cast<std::uint32_t>(closing) + 3;
            while (peek() == '"') {
                ++at_; // quotes right before the closing ones belong to the content
            }
        }
        append(TokenKind::string_multi_line, begin);
    }

    /// Scans text up to a hole or the closing quote, from `at_`; the token starts at `begin`.
    void lex_interpolation(std::uint32_t begin, TokenKind when_hole, TokenKind when_end)
    {
        std::uint32_t const string_begin =
            in_hole() && when_end == TokenKind::interpolation_end ? holes_.back().begin : begin;
        if (when_end == TokenKind::interpolation_end) {
            holes_.pop_back();
        }
        for (; at_ < text_.size(); ++at_) {
            char const character = text_[at_];
            if (character == '"') {
                ++at_;
                append(when_end, begin);
                return;
            }
            if (character == '\\' && peek(1) == 'u' && peek(2) == '{') {
                at_ += 2; // the braces of `\u{41}` do not begin a hole
            } else if (character == '\\' || (character == '{' && peek(1) == '{')) {
                ++at_;
            } else if (character == '{') {
                ++at_;
                append(when_hole, begin);
                holes_.push_back({open_brackets_.size(), string_begin});
                return;
            } else if (character == '\n' && strings_end_with_line_) {
                break;
            } else if (character == '\n') {
                note_line_break_in_interpolation();
            }
        }
        append(when_end, begin);
        unterminated_string(string_begin);
    }

    void note_line_break_in_interpolation()
    {
        if (!restart_.known) {
            restart_ = interpolation_start_;
        }
    }

    /// Called at the `}` or `:` that ends the value of a hole. A format extends to the closing
    /// brace.
    void end_hole()
    {
        std::uint32_t const begin = at_;
        while (at_ < text_.size() && text_[at_] != '}' && text_[at_] != '"' && text_[at_] != '\n') {
            ++at_;
        }
        if (peek() == '}') {
            ++at_;
        } else if (restart_.known && restart_.at == interpolation_start_.at &&
                   !strings_end_with_line_) {
            // The hole was left open on an earlier line, and this colon belongs to the code after
            // it.
            return unterminated_string(holes_.back().begin);
        }
        lex_interpolation(begin, TokenKind::interpolation_middle, TokenKind::interpolation_end);
    }

    void unterminated_string(std::uint32_t begin)
    {
        if (restart_.known && !strings_end_with_line_) {
            strings_end_with_line_ = true;
            at_ = restart_.at;
            result_.list.kinds.resize(restart_.tokens);
            result_.list.tokens.resize(restart_.tokens);
            result_.comments.resize(restart_.comments);
            open_brackets_ = restart_.open_brackets;
            for (auto const index : open_brackets_) {
                result_.list.tokens[index].partner = no_token;
            }
            holes_.clear();
            return;
        }
        auto const line_end = std::min(text_.find('\n', begin), text_.size());
        holes_.clear();
        report(Code::L0002, begin, begin + 1, "string is never closed with `\"`");
        at_ = std::max(begin + 1, static_cast<std::uint32_t>(line_end));
        if (result_.list.tokens.empty() || result_.list.tokens.back().begin < begin) {
            append(TokenKind::string, begin);
        }
        strings_end_with_line_ = true;
    }

    void lex_character()
    {
        std::uint32_t const begin = at_;
        std::uint32_t end = at_ + 1;
        if (peek(1) == '\\') {
            end += 2;
            while (end < text_.size() && text_[end] != '\'' && text_[end] != '\n') {
                ++end;
            }
        } else if (peek(1) != '\n' && peek(1) != '\0') {
            end += static_cast<std::uint32_t>(source::code_point_size(peek(1)));
        }
        if (end < text_.size() && text_[end] == '\'') {
            at_ = end + 1;
            append(TokenKind::character, begin);
            return;
        }
        auto const line_end = std::min(text_.find('\n', begin), text_.size());
        auto const quote = text_.find('\'', begin + 1);
        if (quote < line_end) {
            at_ = static_cast<std::uint32_t>(quote) + 1;
            result_.damaged.push_back(begin);
            diagnostics::Diagnostic problem(Code::L0003, {file_.id(), begin, at_},
                                            "a character literal holds exactly one character");
            if (text_.substr(begin, at_ - begin).find('"') == std::string_view::npos) {
                problem.fix(diagnostics::replace_ends(problem.span, '"', '"'));
            }
            diagnostics_.add(problem.suggest("write text in double quotes"));
            return append(TokenKind::string, begin); // the author meant a string
        }
        report(Code::L0003, begin, begin + 1, "character literal is never closed with `'`");
        at_ = static_cast<std::uint32_t>(line_end);
        append(TokenKind::character, begin);
    }

    // -- Punctuation

    void lex_punctuation()
    {
        char const first = text_[at_];
        if (first == '$' && peek(1) == '"') {
            if (!in_hole()) {
                interpolation_start_ = {at_, result_.list.kinds.size(), result_.comments.size(),
                                        open_brackets_, /*known=*/true};
            }
            std::uint32_t const begin = at_;
            at_ += 2;
            lex_interpolation(begin, TokenKind::interpolation_begin, TokenKind::interpolation);
            return;
        }
        if (static_cast<unsigned char>(first) >= first_spelling.size()) {
            return lex_bad_character();
        }
        if (in_hole() && open_brackets_.size() == holes_.back().open_brackets &&
            (first == '}' || (first == ':' && peek(1) != ':'))) {
            return end_hole();
        }
        for (std::size_t at = first_spelling[static_cast<std::size_t>(first)];
             at < punctuation.size() && punctuation[at].first == first; ++at) {
            auto const& entry = punctuation[at];
            if (entry.size > 1 && !starts_with({entry.text.data(), entry.size})) {
                continue;
            }
            // `a<-1` compares with minus one; only ` <- ` is an arrow.
            bool const spaced = at_ == 0 || text_[at_ - 1] == ' ' || text_[at_ - 1] == '\t' ||
                                text_[at_ - 1] == '\n';
            if (entry.kind == TokenKind::back_arrow && !(spaced && peek(2) == ' ')) {
                continue;
            }
            // The `?` stands alone in `option.?.name`, in `result?.?` and in `result?..last`.
            bool const follows_dot = at_ > 0 && text_[at_ - 1] == '.';
            if (first == '?' && entry.size > 1 &&
                (follows_dot || starts_with("?.?") || starts_with("?.."))) {
                continue;
            }
            take(entry.kind, entry.size);
            if (entry.kind >= TokenKind::paren_open && entry.kind <= TokenKind::brace_close) {
                open_bracket(entry.kind);
                close_bracket(entry.kind);
            }
            return;
        }
        lex_bad_character();
    }

    void open_bracket(TokenKind kind)
    {
        if (kind == TokenKind::paren_open || kind == TokenKind::square_open ||
            kind == TokenKind::brace_open) {
            open_brackets_.push_back(result_.list.size() - 1);
        }
    }

    void close_bracket(TokenKind kind)
    {
        if (kind != TokenKind::paren_close && kind != TokenKind::square_close &&
            kind != TokenKind::brace_close) {
            return;
        }
        auto& list = result_.list;
        auto const opening = static_cast<TokenKind>(static_cast<int>(kind) - 1);
        std::size_t const floor = in_hole() ? holes_.back().open_brackets : 0;
        // Unclosed inner brackets stay unpaired. The search is bounded to keep lexing linear.
        constexpr std::size_t max_unclosed = 64;
        std::size_t unclosed = 0;
        for (std::size_t at = open_brackets_.size(); at > floor && unclosed < max_unclosed;
             ++unclosed) {
            --at;
            std::uint32_t const index = open_brackets_[at];
            if (list.kinds[index] == opening) {
                list.tokens[index].partner = list.size() - 1;
                list.tokens.back().partner = index;
                open_brackets_.resize(at);
                return;
            }
        }
    }

    /// Reports text in typographic quotes or backticks, and lexes it as a string. Returns false if
    /// there is no such text.
    bool lex_foreign_string()
    {
        constexpr auto quotes = std::to_array<std::pair<std::string_view, std::string_view>>(
            {{"\xE2\x80\x9C", "\xE2\x80\x9D"}, {"\xE2\x80\x9E", "\xE2\x80\x9C"}, {"`", "`"}});
        for (auto const& [open, close] : quotes) {
            if (!starts_with(open)) {
                continue;
            }
            auto const end = text_.find(close, at_ + open.size());
            if (end == std::string_view::npos || end > text_.find('\n', at_)) {
                return false;
            }
            report(Code::L0001, at_, at_ + static_cast<std::uint32_t>(open.size()),
                   fmt::format("{} does not begin a string; enclose strings in `\"`",
                               open == "`" ? "a backtick" : fmt::format("`{}`", open)));
            // The token includes one byte of each quote, because ordinary quotes are one byte long.
            auto const begin = at_ + static_cast<std::uint32_t>(open.size()) - 1;
            at_ = static_cast<std::uint32_t>(end) + 1;
            append(TokenKind::string, begin);
            at_ = static_cast<std::uint32_t>(end + close.size());
            return true;
        }
        return false;
    }

    void lex_bad_character()
    {
        if (lex_foreign_string()) {
            return;
        }
        std::uint32_t const begin = at_;
        auto const size = static_cast<std::uint32_t>(source::code_point_size(text_[at_]));
        std::string const character(text_.substr(begin, size));
        at_ = std::min(at_ + size, static_cast<std::uint32_t>(text_.size()));
        if (character == "$" || character == "\xC2\xA7") { // the section sign
            result_.damaged.push_back(begin);
            diagnostics_.add(
                diagnostics::Diagnostic(
                    Code::C0001, {file_.id(), begin, at_},
                    fmt::format("compile-time code with `{}` is not supported", character))
                    .suggest("remove it; `$` begins an interpolated string: `$\"{name}\"`"));
            return;
        }
        bool const visible = size > 1 || static_cast<unsigned char>(character[0]) > 0x20;
        if (auto const code = invisible_character(character); !code.empty()) {
            result_.damaged.push_back(begin);
            diagnostics_.add(
                diagnostics::Diagnostic(Code::L0001, {file_.id(), begin, at_},
                                        fmt::format("character {} is not valid white space", code))
                    .suggest("write a space", " "));
            return;
        }
        auto const name = visible ? fmt::format("`{}`", character)
                                  : fmt::format("with code {}", static_cast<int>(character[0]));
        diagnostics::Diagnostic bad(Code::L0001, {file_.id(), begin, at_},
                                    fmt::format("bad character {}", name));
        if (size > 1) {
            bad.note("names are plain ASCII; other characters belong in strings and comments");
            // A run of such characters is reported only once.
            while (at_ < text_.size() && static_cast<unsigned char>(text_[at_]) >= 0x80) {
                ++at_;
            }
        }
        result_.damaged.push_back(begin);
        diagnostics_.add(std::move(bad));
    }

    source::SourceFile const& file_;
    diagnostics::Diagnostics& diagnostics_;
    std::string_view text_;
    std::uint32_t at_ = 0;
    Lexed result_;
    std::vector<std::uint32_t> open_brackets_;
    std::vector<Hole> holes_;
    bool code_on_line_ = false;

    // A string may span lines. If a later string is never closed, though, the first string that
    // spans lines probably lacks its quote. Lexing then restarts there, with strings limited to one
    // line.
    struct Restart {
        std::uint32_t at = 0;
        std::size_t tokens = 0;
        std::size_t comments = 0;
        std::vector<std::uint32_t> open_brackets;
        bool known = false;
    };
    Restart restart_;
    Restart interpolation_start_; // where the outermost interpolated string has begun
    bool strings_end_with_line_ = false;
};

} // namespace

Lexed lex(source::SourceFile const& file, diagnostics::Diagnostics& diagnostics)
{
    return Lexer(file, diagnostics).run();
}

} // namespace janus::syntax

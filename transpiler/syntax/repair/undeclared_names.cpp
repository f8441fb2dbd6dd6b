#include "syntax/repair/undeclared_names.hpp"

#include <algorithm>
#include <unordered_map>
#include <utility>

namespace janus::syntax {

using T = TokenKind;

// -- Names in unparsable code

namespace {

/// Returns whether the keyword directly precedes the name that it declares.
bool declares_next(TokenKind kind)
{
    switch (kind) {
    case T::keyword_func:
    case T::keyword_fn:
    case T::keyword_let:
    case T::keyword_var:
    case T::keyword_const:
    case T::keyword_struct:
    case T::keyword_enum:
    case T::keyword_trait:
    case T::word_mut:
    case T::word_actor:
    case T::word_grain:
    case T::word_message:
    case T::word_supervisor:
    case T::word_error:
    case T::word_type:
    case T::word_flags:
        return true;
    default:
        return false;
    }
}

/// Returns whether the keyword may declare all names up to a token for which `ends_names` holds.
bool declares_several(TokenKind kind)
{
    return kind == T::keyword_let || kind == T::keyword_var || kind == T::keyword_const ||
           kind == T::keyword_for || kind == T::keyword_func || kind == T::keyword_fn;
}

bool ends_names(TokenKind kind)
{
    return kind == T::equal || kind == T::walrus || kind == T::keyword_in ||
           kind == T::keyword_do || kind == T::brace_open || kind == T::newline;
}

bool declares_members(TokenKind kind)
{
    return kind == T::keyword_struct || kind == T::keyword_enum || kind == T::keyword_trait ||
           kind == T::word_message || kind == T::word_error || kind == T::word_flags ||
           kind == T::word_type || kind == T::word_actor || kind == T::word_grain;
}

/// Collects the names that the tokens which the parser has skipped may have declared.
class LostNames {
public:
    LostNames(TokenList const& list, std::string_view text) : list_(list), text_(text) {}

    /// Adds the names in a skipped member, and the name of the type that it belongs to.
    void member(SkippedTokens const& skipped)
    {
        for (auto token = skipped.first; token < skipped.last; ++token) {
            add(token);
        }
        for (auto token = skipped.first; token-- > 0;) {
            if (declares_members(list_.kinds[token]) && is_name(list_.kinds[token + 1])) {
                add(token + 1);
                return;
            }
        }
    }

    /// Handles `let = 3`. Any identifier in the rest of the function could be the missing name.
    void nameless(std::uint32_t token)
    {
        for (; token + 1 < list_.size(); ++token) {
            bool const function =
                list_.kinds[token] == T::keyword_func || list_.kinds[token] == T::keyword_fn;
            if (function && list_.first_on_line(token)) {
                return;
            }
            auto const before = list_.kinds[token - 1];
            bool const plain = before != T::dot && list_.kinds[token + 1] != T::paren_open;
            if (list_.kinds[token] == T::identifier && plain) {
                add(token);
            }
        }
    }

    /// Adds the names that a skipped statement or declaration may declare.
    void part(SkippedTokens const& skipped)
    {
        auto const word = list_.kinds[skipped.first];
        bool const binds = word == T::keyword_let || word == T::keyword_var;
        auto const next = list_.kinds[std::min(skipped.first + 1, list_.size() - 1)];
        if (binds &&
            (next == T::equal || next == T::walrus || next == T::colon || next == T::semicolon)) {
            nameless(skipped.first + 1);
        }
        if (word == T::identifier && next == T::walrus) {
            add(skipped.first);
        }
        bool several = false;
        // Begin at the start of the line, because a function's name precedes an error in its head.
        auto first = skipped.first;
        while (!list_.first_on_line(first)) {
            --first;
        }
        // `def greet(name):`, `class Dog {`
        if (is_foreign_declaration(first)) {
            for (auto token = first + 1; token < skipped.first; ++token) {
                add(token);
            }
        }
        for (auto token = first; token < skipped.last && token < list_.size(); ++token) {
            TokenKind const kind = list_.kinds[token];
            several = declares_several(kind) || (several && !ends_names(kind));
            if (token == skipped.first || several ||
                (token > 0 && declares_next(list_.kinds[token - 1]))) {
                add(token);
            }
            if (kind == T::equal && token > first + 1) {
                add(token - 1); // `int x = 5`
            }
            if (kind == T::keyword_do && token > 1 && list_.kinds[token - 2] == T::fat_arrow) {
                add(token - 1); // `=> atomic do`
            }
        }
    }

    std::unordered_set<std::string_view> names;

private:
    bool is_foreign_declaration(std::uint32_t token) const
    {
        auto const& where = list_.tokens[token];
        auto const word = text_.substr(where.begin, where.end - where.begin);
        return word == "def" || word == "class";
    }
    void add(std::uint32_t token)
    {
        auto const& where = list_.tokens[token];
        if (token < list_.size() && is_name(list_.kinds[token])) {
            names.insert(text_.substr(where.begin, where.end - where.begin));
        }
    }

    TokenList const& list_;
    std::string_view text_;
};

} // namespace

std::unordered_set<std::string_view> lost_names(TokenList const& list, std::string_view text,
                                                std::vector<SkippedTokens> const& skipped)
{
    LostNames lost(list, text);
    for (auto const& one : skipped) {
        if (one.member) {
            lost.member(one);
        } else {
            lost.part(one);
        }
    }
    return std::move(lost.names);
}

// -- Undeclared structs

namespace {

using FieldNames = std::vector<std::string_view>;

class Records {
public:
    Records(TokenList const& list, std::string_view text) : list_(list), text_(text) {}

    std::unordered_set<std::string_view> find()
    {
        for (std::uint32_t at = 0; at < list_.size(); ++at) {
            if (list_.kinds[at] == T::identifier && list_.kinds[at + 1] == T::brace_open) {
                note_literal(at);
            }
        }
        std::erase_if(records_, [](auto const& record) { return record.second.empty(); });
        if (!records_.empty()) {
            drop_other_uses();
        }
        std::unordered_set<std::string_view> names;
        for (auto const& [name, fields] : records_) {
            names.insert(name);
        }
        return names;
    }

private:
    std::string_view word(std::uint32_t at) const
    {
        Token const& token = list_.tokens[at];
        return text_.substr(token.begin, token.end - token.begin);
    }

    std::uint32_t after_newline(std::uint32_t at) const
    {
        return list_.kinds[at] == T::newline ? at + 1 : at;
    }

    /// Returns the sorted field names, or an empty list if any element is not `name: value`.
    FieldNames fields(std::uint32_t open) const
    {
        FieldNames names;
        std::uint32_t const close = list_.tokens[open].partner;
        for (std::uint32_t at = after_newline(open + 1); at < close;) {
            if (!is_word(list_.kinds[at]) || list_.kinds[at + 1] != T::colon) {
                return {};
            }
            names.push_back(word(at));
            while (at < close && list_.kinds[at] != T::comma) {
                at = is_open(at) ? list_.tokens[at].partner + 1 : at + 1;
            }
            at = at < close ? after_newline(at + 1) : close;
        }
        std::sort(names.begin(), names.end());
        return names;
    }

    bool is_open(std::uint32_t at) const
    {
        std::uint32_t const partner = list_.tokens[at].partner;
        return partner != no_token && partner > at;
    }

    /// Returns false for braces that are not a literal, as in `struct Point {` or `impl Point {`.
    bool begins_literal(std::uint32_t at) const
    {
        if (at == 0 || is_name(list_.kinds[at - 1])) {
            return at == 0;
        }
        switch (list_.kinds[at - 1]) {
        case T::dot:
        case T::keyword_let:
        case T::keyword_var:
        case T::keyword_for:
        case T::keyword_struct:
        case T::keyword_enum:
        case T::keyword_trait:
        case T::keyword_impl:
            return false;
        default:
            return true;
        }
    }

    void note_literal(std::uint32_t at)
    {
        bool const closed = list_.tokens[at + 1].partner != no_token;
        FieldNames names = closed && begins_literal(at) ? fields(at + 1) : FieldNames{};
        auto const [known, first] = records_.try_emplace(word(at), std::move(names));
        if (!first && known->second != names) {
            known->second.clear();
        }
    }

    void drop_other_uses()
    {
        for (std::uint32_t at = 0; at < list_.size(); ++at) {
            if (list_.kinds[at] == T::identifier && list_.kinds[at + 1] != T::brace_open) {
                records_.erase(word(at));
            }
        }
    }

    TokenList const& list_;
    std::string_view text_;
    std::unordered_map<std::string_view, FieldNames> records_;
};

} // namespace

std::unordered_set<std::string_view> undeclared_records(TokenList const& list,
                                                        std::string_view text)
{
    return Records{list, text}.find();
}

} // namespace janus::syntax

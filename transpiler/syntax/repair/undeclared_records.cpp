#include "syntax/repair/undeclared_records.hpp"

#include <algorithm>
#include <unordered_map>
#include <utility>
#include <vector>

namespace janus::syntax {

using T = TokenKind;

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
        case T::keyword_union:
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

#include "semantics/canonical/old_calls.hpp"

#include <algorithm>
#include <cctype>
#include <fmt/format.h>

namespace janus::semantics {

using syntax::NodeView;
using syntax::OldForm;

namespace {

struct OldCall {
    using K = syntax::NodeKind;
    using T = syntax::TokenKind;

    syntax::ConcreteTree const& tree;
    CheckedFile const& file;
    OldForm const& form;
    std::uint32_t first; // the first token of the function's name
    std::uint32_t name;  // the last token of that name
    NodeView expression = tree.parent(tree.owner(first));

    std::vector<diagnostics::Edit> edits() const
    {
        if (form.rewriting == syntax::Rewriting::by_hand ||
            (!is_placeholder(0) && !file.means_library(form.canonical, first))) {
            return {};
        }
        if (!form.old.ends_with(')')) {
            return {{tree.span(first, name + 1), std::string(form.canonical)}};
        }
        NodeView const call = tree.owner(name + 1);
        if (!call.is(K::call) || call.first() != name + 1 || !has_plain_arguments(call)) {
            return {};
        }
        std::uint32_t last = call.last();
        bool is_negated = false;
        if (form.rewriting == syntax::Rewriting::as_condition && !is_condition(last, is_negated)) {
            return {};
        }
        std::string text = filled(call.children());
        bool const has_operator = form.canonical.find(' ') != std::string_view::npos;
        if (has_operator &&
            (is_negated || first != expression.first() || last != expression.last())) {
            text = fmt::format("({})", text);
        }
        return {{tree.span(first, last), is_negated ? "not " + text : text}};
    }

    bool is_placeholder(std::size_t at) const
    {
        std::string_view const text = form.canonical;
        auto const is_letter = [&](std::size_t other) {
            return other < text.size() &&
                   std::isalpha(static_cast<unsigned char>(text[other])) != 0;
        };
        return (text[at] == 'a' || text[at] == 'b') && !is_letter(at - 1) && !is_letter(at + 1);
    }

    /// Returns whether the arguments are those of the table's row, and none of them is converted.
    /// `abs_f64(3)`, for example, is a float, whereas `abs(3)` is an integer.
    bool has_plain_arguments(NodeView call) const
    {
        std::vector<NodeView> const arguments = call.children();
        if (std::ssize(arguments) != std::ranges::count(form.old, ',') + 1) {
            return false;
        }
        auto const* const callee = file.target_as<Function>(name);
        for (std::size_t at = 0; at < arguments.size(); ++at) {
            NodeView const value = arguments[at].front();
            if (!value.is(K::expression) || value.first() != arguments[at].first()) {
                return false;
            }
            // A number without a variable in it takes its type from the parameter.
            TypeRef const type = file.type_up_to(value.last() - 1);
            bool const adapts = type && is_numeric(type) &&
                                tree.kind(value.last() - 1) != T::floating &&
                                tree.kind(value.last() - 1) != T::identifier;
            if (callee && (at >= callee->parameters.size() ||
                           type != callee->parameters[at]->type || adapts)) {
                return false;
            }
        }
        return true;
    }

    /// Returns whether the 1 or 0 of the call only stands for a `bool`. Moves `last` past a
    /// comparison such as `== 0`.
    bool is_condition(std::uint32_t& last, bool& is_negated) const
    {
        auto const is_logical = [&](std::uint32_t token) {
            return tree.kind(token) == T::keyword_and || tree.kind(token) == T::keyword_or;
        };
        bool const is_compared =
            (tree.kind(last) == T::equal_equal || tree.kind(last) == T::not_equal) &&
            (tree.text(last + 1) == "0" || tree.text(last + 1) == "1");
        if (is_compared) {
            is_negated = (tree.kind(last) == T::equal_equal) == (tree.text(last + 1) == "0");
            last += 2;
        }
        bool const begins = first == expression.first();
        bool const ends = last == expression.last();
        if (begins && ends) {
            NodeView const user = tree.parent(expression);
            return is_compared || (user.is(K::condition, K::guard) && !user.find(K::pattern));
        }
        return (begins || is_logical(first - 1) ||
                (!is_compared && tree.kind(first - 1) == T::keyword_not)) &&
               (ends || is_logical(last));
    }

    std::string filled(std::vector<NodeView> const& arguments) const
    {
        std::string text;
        for (std::size_t at = 0; at < form.canonical.size(); ++at) {
            if (!is_placeholder(at)) {
                text += form.canonical[at];
                continue;
            }
            NodeView const value = arguments[form.canonical[at] == 'a' ? 0 : 1].front();
            bool const is_bare = text.ends_with('(') || is_plain_operand(value);
            text.append(is_bare ? "" : "(").append(tree.text(value)).append(is_bare ? "" : ")");
        }
        return text;
    }
};

} // namespace

std::optional<syntax::OldUse> find_old_call(syntax::ConcreteTree const& tree,
                                            CheckedFile const& file, std::uint32_t token)
{
    std::uint32_t const name = token + (tree.kind(token + 1) == syntax::TokenKind::dot ? 2 : 0);
    Span const span = tree.span(token, name + 1);
    OldForm const* const form = find_old_name(OldForm::Kind::function, tree.file().text(span));
    if (!form || !file.means_library(form->old, token)) {
        return std::nullopt;
    }
    auto const* const callee = file.target_as<Function>(name);
    if (file.target(name) && (!callee || callee->module)) {
        return std::nullopt;
    }
    return syntax::OldUse{form, span, OldCall{tree, file, *form, token, name}.edits()};
}

} // namespace janus::semantics

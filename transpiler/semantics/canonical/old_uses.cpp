#include "semantics/canonical/old_uses.hpp"

#include "semantics/advice/old_names.hpp"
#include "semantics/canonical/old_calls.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace janus::semantics {

using syntax::NodeView;
using syntax::OldForm;

namespace {

class OldNameSearch {
public:
    OldNameSearch(syntax::ConcreteTree const& tree, FileIndex const& index,
                  Environment& environment)
        : tree_(tree), file_(tree, index), environment_(environment)
    {}

    std::vector<syntax::OldUse> run() &&
    {
        for (syntax::Node const& node : tree_.nodes()) {
            visit(NodeView(&node));
        }
        return std::move(uses_);
    }

private:
    using K = syntax::NodeKind;
    using T = syntax::TokenKind;
    using Old = syntax::Construct;
    using Edits = std::vector<diagnostics::Edit>;

    void visit(NodeView node)
    {
        std::uint32_t const first = node.first();
        switch (node.kind()) {
        case K::name_expression:
            if (tree_.text(node) == "None") {
                return none(node);
            }
            if (auto use = find_old_call(tree_, file_, first)) {
                return uses_.push_back(std::move(*use));
            }
            actor_function(node);
            return type_name(node);
        case K::pattern_path:
            return none(node);
        case K::type_named:
            return type_name(node);
        case K::type_slice:
            if (tree_.text(node.front()) == "u8") {
                add(old_form(Old::byte_slice), first, {{tree_.span(node), "String"}},
                    file_.means_library("String", first));
            }
            return;
        case K::member:
            return member(node.last() - 1);
        case K::binary_operator:
            return plus(node);
        case K::assign_operator:
            return assignment(node);
        case K::slice:
            return slice(node);
        case K::let_statement:
            if (tree_.kind(first) == T::keyword_let && tree_.kind(first + 1) == T::word_mut) {
                add(old_form(Old::let_mut), first, {{tree_.span(first, first + 2), "var"}});
            }
            return;
        case K::variants:
            if (tree_.kind(first) == T::keyword_union) {
                // Without any payload, an `enum` has numbers and is stored differently.
                rename(old_form(Old::union_word), first,
                       std::ranges::any_of(node.children(), [](NodeView variant) {
                           return variant.find(K::payload_tuple) ||
                                  variant.find(K::payload_record) || variant.find(K::type);
                       }));
            }
            return;
        case K::option:
            if (OldForm const* const form =
                    find_old_name(OldForm::Kind::option, tree_.text(first))) {
                rename(*form, first, true);
            }
            return;
        default:
            return;
        }
    }

    void add(OldForm const& form, std::uint32_t token, Edits edits, bool is_safe = true)
    {
        uses_.push_back({&form, tree_.span(token), is_safe ? std::move(edits) : Edits{}});
    }

    void rename(OldForm const& form, std::uint32_t token, bool is_safe)
    {
        add(form, token, {{tree_.span(token), std::string(form.canonical)}}, is_safe);
    }

    bool is_empty_call(std::uint32_t token) const
    {
        return tree_.kind(token) == T::paren_open && tree_.kind(token + 1) == T::paren_close;
    }

    bool is_library_method(TypeRef type, std::string_view name) const
    {
        return std::ranges::none_of(methods_of(environment_, type, name), &Function::module);
    }

    void none(NodeView node)
    {
        std::uint32_t const token = node.first();
        if (tree_.text(node) != "None" || file_.target(token) ||
            !file_.means_library("None", token)) {
            return;
        }
        // A comparison with `null` narrows the other operand, and one with `None` does not.
        NodeView around = tree_.parent(node);
        while (tree_.parent(around).is(K::group) && !around.find(K::binary_operator)) {
            around = tree_.parent(tree_.parent(around));
        }
        rename(*find_old_name(OldForm::Kind::function, "None"), token,
               !around.find(K::binary_operator));
    }

    void type_name(NodeView node)
    {
        std::uint32_t const name = node.first();
        OldForm const* const form = find_old_name(OldForm::Kind::type, tree_.text(name));
        if (!form) {
            return;
        }
        auto const* const structure = file_.target_as<Struct>(name);
        TypeRef const scalar = file_.target_as<Type>(name);
        bool const has_member = tree_.kind(name + 1) == T::dot;
        if (!(structure ? structure->builtin : scalar && scalar->kind != TypeKind::parameter) ||
            (has_member && form->old == "string")) { // `string.len(s)` names the module
            return;
        }
        if (!form->old.ends_with(']')) {
            return rename(*form, name, file_.means_library(form->canonical, name));
        }
        bool const is_list = structure == environment_.builtins.list;
        if (is_list && has_member) {
            bool const is_new = tree_.text(name + 2) == "new" && is_empty_call(name + 3);
            add(old_form(Old::new_list), name,
                is_new ? Edits{{tree_.span(name, name + 5), "[]"}} : Edits{});
        } else if (tree_.kind(name + 1) == T::square_open && is_list) {
            bool const is_type = tree_.kind(tree_.list().tokens[name + 1].partner + 1) != T::dot;
            add(*form, name, {{tree_.span(name), ""}}, is_type);
        } else if (tree_.kind(name + 1) == T::square_open && node.is(K::type_named)) {
            option_or_result(*form, node);
        }
    }

    /// The long form remains canonical where the operator would group differently, and for a
    /// `Result` whose second type is not an error type.
    void option_or_result(OldForm const& form, NodeView node)
    {
        std::vector<NodeView> const parts = node.children();
        if (parts[0].find(K::type_operator) || parts[0].find(K::type_function)) {
            return;
        }
        Edits edits{{tree_.span(node.first(), parts[0].first()), parts.size() == 1 ? "?" : ""},
                    {tree_.span(parts.back().last(), node.last()), ""}};
        if (parts.size() > 1) {
            NodeView const whole = tree_.parent(node);
            auto const* const error = file_.target_as<Variants>(parts[1].last() - 1);
            if (!error || error->kind != VariantsKind::error || whole.find(K::type_operator) ||
                tree_.text(parts[0].first()) == "Result" ||
                !tree_.parent(whole).is(K::return_type, K::parameter, K::field, K::let_statement,
                                        K::var_statement, K::alias, K::type_list)) {
                return;
            }
            edits.push_back({tree_.span(parts[0].last()), " !"});
        }
        add(form, node.first(), std::move(edits));
    }

    /// Handles `Worker.spawn(…)`, `Worker.start(…)` and `Account.get(key)`.
    void actor_function(NodeView node)
    {
        std::uint32_t const name = node.first();
        auto const* const actor = file_.target_as<Actor>(name);
        if (!actor || tree_.kind(name + 1) != T::dot || tree_.kind(name + 3) != T::paren_open) {
            return;
        }
        std::string_view const function = tree_.text(name + 2);
        Edits edits{{tree_.span(name + 1, name + 3), ""}};
        if (actor->grain && function == "get") {
            add(old_form(Old::grain_get), name + 2, std::move(edits));
        } else if (function == "spawn" || function == "start" || function == "start_link") {
            Span const call = tree_.span(name, tree_.owner(name + 3).last());
            bool const is_whole = call == tree_.span(tree_.parent(node));
            edits.push_back(diagnostics::insert_before(call, is_whole ? "spawn " : "(spawn "));
            edits.push_back(diagnostics::insert_after(call, is_whole ? "" : ")"));
            add(old_form(Old::spawn_method), name + 2, std::move(edits));
        }
    }

    void member(std::uint32_t name)
    {
        auto const* const method = file_.target_as<Function>(name);
        TypeRef const type = file_.receiver(name);
        if (!type || (file_.target(name) && (!method || method->module))) {
            return;
        }
        if (OldForm const* const form = find_old_method(type, tree_.text(name))) {
            bool const has_allocator = method && method->is_static && !method->parameters.empty();
            rename(*form, name, !has_allocator && is_library_method(type, form->canonical));
        } else if (method && !method->owner && has_old_name(*method)) {
            add(*find_old_name(OldForm::Kind::function, method->name), name, {});
        } else if (method && method->owner && method->property && is_empty_call(name + 1)) {
            add(old_form(Old::called_property), name, {{tree_.span(name + 1, name + 3), ""}});
        }
    }

    void plus(NodeView node)
    {
        std::uint32_t const sign = tree_.own(node, T::plus);
        TypeRef const left = file_.type_up_to(node.first() - 1);
        if (sign != syntax::no_token && left &&
            (left == environment_.string() || left->structure == environment_.builtins.list)) {
            add(old_form(Old::plus_concatenation), sign, {{tree_.span(sign), "++"}});
        }
    }

    void assignment(NodeView sign)
    {
        NodeView const key = tree_.owner(sign.first() - 1);
        if (tree_.kind(sign.first()) != T::equal || !key.is(K::index)) {
            return;
        }
        TypeRef const map = file_.type_up_to(key.first() - 1);
        if (!map || !is_map(map)) {
            return;
        }
        // The entries of a `let` may be assigned to, but `set` needs a `var`.
        auto const* const root = file_.target_as<Local>(tree_.parent(key).first());
        bool const is_let = root && !root->mutable_ && !root->reference && !root->self;
        add(old_form(Old::map_assignment), key.first(),
            {{tree_.span(key.first()), ".set("},
             {tree_.span(sign.first() - 1, sign.last()), ","},
             diagnostics::insert_after(tree_.span(tree_.parent(sign)), ")")},
            !is_let && is_library_method(map, "set"));
    }

    /// A slice with a step has no other form.
    void slice(NodeView node)
    {
        NodeView const low = tree_.parent(node).find(K::expression);
        NodeView const high = node.find(K::slice_end);
        if ((high ? high.last() : node.first() + 1) != node.last() ||
            tree_.kind(node.first()) != T::colon) {
            return;
        }
        Edits edits{
            {tree_.span(node.first()), fmt::format("{}..{}", low ? "" : "0", high ? "<" : "")}};
        for (NodeView const bound : {low, high ? high.front() : high}) {
            if (bound && !is_plain_operand(bound)) {
                edits.push_back(diagnostics::insert_before(tree_.span(bound), "("));
                edits.push_back(diagnostics::insert_after(tree_.span(bound), ")"));
            }
        }
        add(old_form(Old::colon_slice), node.first(), std::move(edits));
    }

    syntax::ConcreteTree const& tree_;
    CheckedFile const file_;
    Environment& environment_;
    std::vector<syntax::OldUse> uses_;
};

} // namespace

std::vector<syntax::OldUse> find_old_names(syntax::ConcreteTree const& tree, FileIndex const& index,
                                           Environment& environment)
{
    return OldNameSearch{tree, index, environment}.run();
}

} // namespace janus::semantics

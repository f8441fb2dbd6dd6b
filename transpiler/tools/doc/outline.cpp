#include "doc/outline.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include <fmt/format.h>

namespace janus::documentation {

using syntax::TokenKind;

// -- Excerpts

namespace {

syntax::Lexed tokens_of(source::SourceFile const& file)
{
    diagnostics::Diagnostics ignored;
    return syntax::lex(file, ignored);
}

/// Drops only one space after the marker, because further indentation has a meaning in Markdown.
void append_comment_line(std::string& text, ast::Comment const& comment)
{
    text.append(comment.text.substr(comment.text.starts_with(' ') ? 1 : 0)).append("\n");
}

} // namespace

Excerpts::Excerpts(source::SourceFile const& file) : file_(file), lexed_(tokens_of(file)) {}

std::uint32_t Excerpts::token_at(std::uint32_t offset) const
{
    auto const& tokens = lexed_.list.tokens;
    auto const found = std::ranges::lower_bound(tokens, offset, {}, &syntax::Token::begin);
    return std::min(static_cast<std::uint32_t>(found - tokens.begin()), lexed_.list.size() - 1);
}

std::uint32_t Excerpts::with_visibility(std::uint32_t offset) const
{
    std::uint32_t const token = token_at(offset);
    TokenKind const before = token > 0 ? lexed_.list.kinds[token - 1] : TokenKind::newline;
    return before == TokenKind::keyword_pub ? lexed_.list.tokens[token - 1].begin : offset;
}

std::uint32_t Excerpts::body_begin(std::uint32_t begin, std::uint32_t end) const
{
    for (std::uint32_t at = token_at(begin), last = token_at(end); at < last; ++at) {
        syntax::Token const& token = lexed_.list.tokens[at];
        if (syntax::opens_block(lexed_.list.kinds[at])) {
            return token.begin;
        }
        if (token.partner != syntax::no_token) {
            at = std::max(at, token.partner);
        }
    }
    return end;
}

std::string Excerpts::code(std::uint32_t begin, std::uint32_t end) const
{
    std::string_view const first_line = file_.line_text(file_.position(begin).line);
    std::size_t const indentation = first_line.find_first_not_of(" \t");
    std::string text;
    for (std::uint32_t at = token_at(begin), last = token_at(end); at < last; ++at) {
        if (lexed_.list.kinds[at] == TokenKind::newline) {
            continue;
        }
        syntax::Token const& token = lexed_.list.tokens[at];
        if (!text.empty() && lexed_.list.first_on_line(at)) {
            std::size_t const column = file_.position(token.begin).column - 1;
            text.append("\n").append(column - std::min(column, indentation), ' ');
        } else if (!text.empty() && lexed_.list.spaced(at)) {
            text += ' ';
        }
        text += file_.text().substr(token.begin, token.end - token.begin);
    }
    return text;
}

std::string Excerpts::comment(source::Span declaration, std::uint32_t name) const
{
    std::uint32_t first = token_at(declaration.begin);
    while (first > 0 && lexed_.list.kinds[first - 1] == TokenKind::newline) {
        --first;
    }
    auto const first_after = [&](std::uint32_t offset) {
        return std::ranges::lower_bound(lexed_.comments, offset, {},
                                        [](ast::Comment const& each) { return each.span.begin; });
    };
    std::string text;
    std::uint32_t const previous_end = first > 0 ? lexed_.list.tokens[first - 1].end : 0;
    for (auto at = first_after(previous_end), last = first_after(name); at < last; ++at) {
        if (at->form == ast::Comment::Form::doc && at->own_line) {
            append_comment_line(text, *at);
        }
    }
    auto const next = first_after(declaration.end);
    if (next != lexed_.comments.end() && next->form == ast::Comment::Form::doc &&
        file_.text().find_first_not_of(" \t,;", declaration.end) == next->span.begin) {
        append_comment_line(text, *next);
    }
    return text;
}

std::string Excerpts::module_comment() const
{
    std::string text;
    for (ast::Comment const& each : lexed_.comments) {
        if (each.form == ast::Comment::Form::module_doc) {
            append_comment_line(text, each);
        }
    }
    return text;
}

// -- The outline

namespace {

using Annotations = ast::List<ast::Annotation>;

std::string dotted_name(ast::Path path)
{
    std::string text;
    for (ast::Name const& part : path) {
        text.append(text.empty() ? "" : ".").append(part.text);
    }
    return text;
}

/// Appends the names of the types in `A` or `A | B`, without their type arguments.
void append_type_names(ast::Type const& type, std::vector<std::string>& names)
{
    if (auto const* const named = ast::get_if<ast::NamedType>(&type)) {
        names.push_back(dotted_name(named->path));
    } else if (type.kind == ast::TypeKind::one_of) {
        for (ast::Type const* part : ast::as<ast::ManyType>(type).parts) {
            append_type_names(*part, names);
        }
    }
}

ast::Decl const* declaration_in(ast::Item const& item)
{
    auto const* const statement = ast::get_if<ast::DeclStmt>(item.statement);
    return statement ? statement->declaration : nullptr;
}

bool is_marked_public(ast::Item const& item)
{
    auto const* const declaration = declaration_in(item);
    auto const* const let = ast::get_if<ast::Let>(item.statement);
    auto const* const var = ast::get_if<ast::Var>(item.statement);
    return (declaration && declaration->visible) || (let && let->visible) || (var && var->visible);
}

void assign_anchors(std::vector<Entry>& entries, std::map<std::string, int>& uses)
{
    std::ranges::stable_sort(entries, {}, &Entry::kind);
    for (Entry& entry : entries) {
        int const use = ++uses[entry.name];
        entry.anchor = use == 1 ? entry.name : fmt::format("{}-{}", entry.name, use);
        assign_anchors(entry.members, uses);
    }
}

/// Turns declarations into entries. A parameter `scope` is the prefix of their names, such as
/// `geometry.`, or empty.
class Outliner {
public:
    explicit Outliner(source::SourceFile const& file) : excerpts_(file) {}

    /// Adds the declarations among `items`.
    void add_items(ast::List<ast::Item> items, std::string const& scope, bool only_public)
    {
        for (ast::Item const& item : items) {
            ast::Decl const* const declaration = declaration_in(item);
            auto const* const function = ast::get_if<ast::Function>(declaration);
            bool const is_shown = !only_public || is_marked_public(item);
            if (auto const* const impl = ast::get_if<ast::Impl>(declaration)) {
                add_impl(*impl, scope, !only_public);
            } else if (function && !function->owner.empty()) {
                std::string const owner = scope + dotted_name(function->owner);
                extensions_.push_back(
                    {owner, from_function(EntryKind::method, *function, owner + "."), is_shown});
            } else if (auto const* const group = ast::get_if<ast::Namespace>(declaration)) {
                bool const has_marks = std::ranges::any_of(group->items, is_marked_public);
                add_items(group->items, fmt::format("{}{}.", scope, group->name.text),
                          only_public && (has_marks || !is_shown));
            } else if (is_shown && item.statement) {
                add(entries_, declaration
                                  ? from_declaration(*declaration, scope)
                                  : from_binding(EntryKind::value, *item.statement, {}, scope));
            }
        }
    }

    /// Moves the methods that are declared outside of their types into these types.
    std::vector<Entry> finish()
    {
        for (Extension& extension : extensions_) {
            auto const owner = std::ranges::find_if(entries_, [&](Entry const& entry) {
                return is_type(entry.kind) && entry.name == extension.owner;
            });
            if (owner != entries_.end()) {
                owner->members.push_back(std::move(extension.entry));
            } else if (extension.is_shown_alone) {
                entries_.push_back(std::move(extension.entry));
            }
        }
        std::map<std::string, int> uses;
        assign_anchors(entries_, uses);
        return std::move(entries_);
    }

    [[nodiscard]] std::string module_comment() const { return excerpts_.module_comment(); }

private:
    /// A method or an implementation of a trait, whose type may be declared later or elsewhere.
    struct Extension {
        std::string owner;
        Entry entry;
        bool is_shown_alone = false; ///< Whether to show it even if its type is not on the page.
    };

    /// Where an entry is written. The signature ends at `signature_end`.
    struct Written {
        source::Span span;
        Annotations annotations;
        ast::Name name;
        std::uint32_t signature_end = 0;
    };

    static void add(std::vector<Entry>& entries, std::optional<Entry> entry)
    {
        if (entry) {
            entries.push_back(std::move(*entry));
        }
    }

    Entry make(EntryKind kind, Written written, std::string const& scope) const
    {
        source::Span span = written.span;
        span.begin = excerpts_.with_visibility(span.begin);
        std::uint32_t const name = written.name ? written.name.span.begin : span.begin;
        if (!written.annotations.empty()) {
            span.begin = std::min(span.begin, written.annotations.front().span.begin);
        }
        Entry entry;
        entry.kind = kind;
        entry.name = scope + std::string{written.name.text};
        entry.signature = excerpts_.code(span.begin, written.signature_end);
        entry.comment = excerpts_.comment(span, name);
        return entry;
    }

    /// Makes the entry of a declaration whose signature ends where its members begin.
    Entry from_head(EntryKind kind, ast::Decl const& head, std::string const& scope) const
    {
        std::uint32_t const end = excerpts_.body_begin(head.name.span.end, head.span.end);
        return make(kind, {head.span, head.annotations, head.name, end}, scope);
    }

    Entry from_whole(EntryKind kind, auto const& node, std::string const& scope) const
    {
        return make(kind, {node.span, node.annotations, node.name, node.span.end}, scope);
    }

    Entry from_function(EntryKind kind, ast::Function const& function,
                        std::string const& scope) const
    {
        std::uint32_t const end = function.body ? function.body->span.begin : function.span.end;
        return make(kind, {function.span, function.annotations, function.name, end}, scope);
    }

    std::optional<Entry> from_binding(EntryKind kind, ast::Stmt const& statement,
                                      Annotations annotations, std::string const& scope) const
    {
        auto const* const let = ast::get_if<ast::Let>(&statement);
        auto const* const var = ast::get_if<ast::Var>(&statement);
        ast::Name const name = let ? ast::single_name(let->pattern) : var ? var->name : ast::Name{};
        if (!name) {
            return std::nullopt;
        }
        Entry entry = make(kind, {statement.span, annotations, name, statement.span.end}, scope);
        ast::Expr const* const value = let ? let->value : var->value;
        if (value &&
            excerpts_.code(value->span.begin, value->span.end).find('\n') != std::string::npos) {
            entry.signature =
                make(kind, {statement.span, annotations, name, value->span.begin}, scope)
                    .signature +
                " ...";
        }
        return entry;
    }

    void add_methods(Entry& owner, ast::List<ast::Function*> methods) const
    {
        for (ast::Function const* method : methods) {
            owner.members.push_back(from_function(EntryKind::method, *method, owner.name + "."));
        }
    }

    void add_fields(Entry& owner, ast::List<ast::Field> fields) const
    {
        for (ast::Field const& field : fields) {
            owner.members.push_back(from_whole(EntryKind::field, field, owner.name + "."));
        }
    }

    /// Removes the members that would only repeat what their owner's signature shows.
    static void keep_commented(Entry& owner)
    {
        std::erase_if(owner.members, [](Entry const& member) { return member.comment.empty(); });
    }

    void add_impl(ast::Impl const& impl, std::string const& scope, bool is_shown_alone)
    {
        std::vector<std::string> names;
        append_type_names(*impl.type, names);
        std::string const type = names.empty()
                                     ? excerpts_.code(impl.type->span.begin, impl.type->span.end)
                                     : names.front();
        std::string const owner = scope + type;
        Entry entry = make(EntryKind::implementation,
                           {impl.span, impl.annotations, {}, impl.type->span.end}, owner);
        add_methods(entry, impl.methods);
        if (impl.trait) {
            keep_commented(entry);
            entry.name += ".impl";
            extensions_.push_back({owner, std::move(entry), is_shown_alone});
            return;
        }
        for (Entry& method : entry.members) {
            extensions_.push_back({owner, std::move(method), is_shown_alone});
        }
    }

    Entry from_variants(ast::Variants const& variants, std::string const& scope) const
    {
        EntryKind const kind =
            variants.variants_kind == ast::VariantsKind::message ? EntryKind::message
            : variants.variants_kind == ast::VariantsKind::error ? EntryKind::error
                                                                 : EntryKind::enumeration;
        Entry entry = from_head(kind, variants, scope);
        for (ast::Variant const& variant : variants.variants) {
            Entry member = from_whole(EntryKind::variant, variant, entry.name + ".");
            if (variant.record) {
                add_fields(member, variant.fields);
                keep_commented(member);
            }
            entry.members.push_back(std::move(member));
        }
        return entry;
    }

    /// Adds the arms that have a comment, and the `@atomic` ones, which take no `send`. An actor
    /// without message types gets all of its arms, because nothing else shows what it accepts.
    void add_handlers(Entry& actor, ast::Receive const& receive) const
    {
        for (ast::ReceiveArm const& arm : receive.arms) {
            std::uint32_t const end = arm.guard ? arm.guard->span.end : arm.pattern->span.end;
            Entry handler = make(EntryKind::handler, {arm.span, arm.annotations, {}, end},
                                 actor.name + ".receive");
            bool const is_atomic = std::ranges::any_of(arm.annotations, [](auto const& annotation) {
                return annotation.name.text == "atomic";
            });
            if (!handler.comment.empty() || is_atomic || actor.protocols.empty()) {
                actor.members.push_back(std::move(handler));
            }
        }
    }

    Entry from_actor(ast::Actor const& actor, std::string const& scope) const
    {
        Entry entry = from_head(actor.grain ? EntryKind::grain : EntryKind::actor, actor, scope);
        for (ast::Clause const& clause : actor.clauses) {
            for (ast::Type const* type : clause.types) {
                if (clause.kind == ast::ClauseKind::implements) {
                    append_type_names(*type, entry.protocols);
                }
            }
        }
        std::string const inside = entry.name + ".";
        for (ast::ActorMember const& member : actor.members) {
            if (member.state) {
                add(entry.members, from_binding(EntryKind::state, *member.state->statement,
                                                member.state->annotations, inside));
            } else if (member.function) {
                add(entry.members, from_function(EntryKind::method, *member.function, inside));
            } else if (member.receive) {
                add_handlers(entry, *member.receive);
            } else if (ast::Hook const* const hook = member.hook) {
                Written const written{hook->span, hook->annotations, hook->name,
                                      hook->body->span.begin};
                if (Entry made = make(EntryKind::handler, written, inside); !made.comment.empty()) {
                    entry.members.push_back(std::move(made));
                }
            }
        }
        return entry;
    }

    Entry from_supervisor(ast::Supervisor const& supervisor, std::string const& scope) const
    {
        Entry entry = from_head(EntryKind::supervisor, supervisor, scope);
        std::string const inside = entry.name + ".";
        for (ast::SupervisorMember const& member : supervisor.members) {
            if (ast::Child const* const child = member.child) {
                add(entry.members, make(EntryKind::child, {child->span, {}, {}, child->span.end},
                                        inside + dotted_name(child->path)));
            } else if (member.function) {
                add(entry.members, from_function(EntryKind::method, *member.function, inside));
            }
        }
        return entry;
    }

    std::optional<Entry> from_declaration(ast::Decl const& node, std::string const& scope) const
    {
        switch (node.kind) {
        case ast::DeclKind::function:
            return from_function(EntryKind::function, ast::as<ast::Function>(node), scope);
        case ast::DeclKind::extern_:
            return from_whole(ast::as<ast::Extern>(node).function ? EntryKind::function
                                                                  : EntryKind::type,
                              node, scope);
        case ast::DeclKind::structure: {
            Entry entry = from_head(EntryKind::structure, node, scope);
            add_fields(entry, ast::as<ast::Struct>(node).fields);
            add_methods(entry, ast::as<ast::Struct>(node).methods);
            return entry;
        }
        case ast::DeclKind::variants:
            return from_variants(ast::as<ast::Variants>(node), scope);
        case ast::DeclKind::trait: {
            Entry entry = from_head(EntryKind::trait, node, scope);
            add_methods(entry, ast::as<ast::Trait>(node).methods);
            return entry;
        }
        case ast::DeclKind::alias:
            return from_whole(EntryKind::type, node, scope);
        case ast::DeclKind::actor:
            return from_actor(ast::as<ast::Actor>(node), scope);
        case ast::DeclKind::supervisor:
            return from_supervisor(ast::as<ast::Supervisor>(node), scope);
        case ast::DeclKind::impl:
        case ast::DeclKind::test:
        case ast::DeclKind::namespace_:
        case ast::DeclKind::error:
            break;
        }
        return std::nullopt;
    }

    Excerpts excerpts_;
    std::vector<Entry> entries_;
    std::vector<Extension> extensions_;
};

} // namespace

Outline outline_of(source::SourceFile const& file, ast::Module const& module, bool includes_private)
{
    Outliner outliner{file};
    outliner.add_items(module.items, "",
                       !includes_private && std::ranges::any_of(module.items, is_marked_public));
    return {file.module_path(), outliner.module_comment(), outliner.finish(), {}};
}

} // namespace janus::documentation

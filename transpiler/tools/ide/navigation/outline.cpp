#include "ide/navigation/outline.hpp"

#include <cctype>
#include <fmt/format.h>

namespace janus::ide {

namespace {

using Entries = std::vector<OutlineEntry>;
using Annotations = ast::List<ast::Annotation>;

/// Turns declarations into the entries of an outline, with their members as children.
class Outliner {
public:
    explicit Outliner(source::SourceFile const& file) : file_(file) {}

    Entries items(ast::List<ast::Item> all) const
    {
        Entries entries;
        for (ast::Item const& item : all) {
            if (auto const* const nested = ast::get_if<ast::DeclStmt>(item.statement)) {
                declaration(*nested->declaration, entries);
            } else if (ast::Name const name = variable_name(item.statement)) {
                auto const* const let = ast::get_if<ast::Let>(item.statement);
                bool const is_mutable = !let || let->mutable_;
                add(entries, name, is_mutable ? Kind::variable : Kind::constant, item.span);
            }
        }
        return entries;
    }

private:
    /// Adds an entry, unless a syntax error has left the declaration without a name.
    static void add(Entries& entries, ast::Name name, Kind kind, source::Span span,
                    Annotations annotations = {}, Entries children = {})
    {
        if (!name) {
            return;
        }
        span = join(span, name.span);
        if (!annotations.empty()) {
            span = join(span, annotations.front().span);
        }
        entries.push_back(
            {std::string(name.text), kind, name.span, span, annotations, std::move(children)});
    }

    static ast::Name variable_name(ast::Stmt const* statement)
    {
        if (auto const* const let = ast::get_if<ast::Let>(statement)) {
            return ast::single_name(let->pattern);
        }
        auto const* const var = ast::get_if<ast::Var>(statement);
        return var ? var->name : ast::Name{};
    }

    /// Returns the first line of a span as a name, for a part that has no name of its own.
    ast::Name written(source::Span span) const
    {
        std::string_view const text = file_.text(span);
        return {text.substr(0, text.find_first_of("\r\n")), span};
    }

    static void method(ast::Function const* function, Entries& entries)
    {
        add(entries, function->name, Kind::method, function->span, function->annotations);
    }

    static Entries members(ast::List<ast::Field> fields, ast::List<ast::Function*> methods)
    {
        Entries entries;
        for (ast::Field const& field : fields) {
            add(entries, field.name, Kind::field, field.span, field.annotations);
        }
        for (ast::Function const* const function : methods) {
            method(function, entries);
        }
        return entries;
    }

    static Entries cases(ast::Variants const& type)
    {
        bool const is_message = type.variants_kind == ast::VariantsKind::message;
        Entries entries;
        for (ast::Variant const& one : type.variants) {
            add(entries, one.name, is_message ? Kind::message_case : Kind::case_, one.span,
                one.annotations, members(one.fields, {}));
        }
        return entries;
    }

    Entries actor_members(ast::Actor const& actor) const
    {
        Entries entries;
        for (ast::ActorMember const& member : actor.members) {
            if (member.state) {
                add(entries, variable_name(member.state->statement), Kind::field, member.span,
                    member.state->annotations);
            } else if (member.function) {
                method(member.function, entries);
            } else if (member.hook) {
                add(entries, member.hook->name, Kind::method, member.span);
            } else if (member.migrate) {
                std::string const title =
                    fmt::format("migrate from {} to {}", member.migrate->from, member.migrate->to);
                add(entries, {title, member.span}, Kind::method, member.span);
            } else if (member.receive) {
                for (ast::ReceiveArm const& arm : member.receive->arms) {
                    add(entries, written(arm.pattern->span), Kind::message_case, arm.span);
                }
            }
        }
        return entries;
    }

    static Entries supervisor_members(ast::Supervisor const& supervisor)
    {
        Entries entries;
        for (ast::SupervisorMember const& member : supervisor.members) {
            if (member.function) {
                method(member.function, entries);
            } else if (member.child && !member.child->path.empty()) {
                add(entries, member.child->path.back(), Kind::field, member.child->span);
            }
        }
        return entries;
    }

    void extern_(ast::Extern const& syntax, Entries& entries) const
    {
        Entries children;
        for (ast::Name const name : syntax.cases) {
            add(children, name, Kind::case_, name.span);
        }
        add(entries, syntax.function ? syntax.function->name : syntax.name,
            syntax.function ? Kind::function : Kind::type, syntax.span, syntax.annotations,
            std::move(children));
    }

    void impl(ast::Impl const& syntax, Entries& entries) const
    {
        if (syntax.type) {
            source::Span const last = syntax.type->span;
            add(entries, written({last.file, syntax.span.begin, last.end}), Kind::impl, syntax.span,
                {}, members({}, syntax.methods));
        }
    }

    void declaration(ast::Decl const& syntax, Entries& entries) const
    {
        auto const named = [&](Kind kind, Entries children = {}) {
            add(entries, syntax.name, kind, syntax.span, syntax.annotations, std::move(children));
        };
        switch (syntax.kind) {
        case ast::DeclKind::function:
            return named(ast::as<ast::Function>(syntax).owner.empty() ? Kind::function
                                                                      : Kind::method);
        case ast::DeclKind::extern_:
            return extern_(ast::as<ast::Extern>(syntax), entries);
        case ast::DeclKind::structure:
            return named(Kind::structure, members(ast::as<ast::Struct>(syntax).fields,
                                                  ast::as<ast::Struct>(syntax).methods));
        case ast::DeclKind::variants:
            return named(Kind::variants, cases(ast::as<ast::Variants>(syntax)));
        case ast::DeclKind::trait:
            return named(Kind::trait, members({}, ast::as<ast::Trait>(syntax).methods));
        case ast::DeclKind::impl:
            return impl(ast::as<ast::Impl>(syntax), entries);
        case ast::DeclKind::alias:
            return named(Kind::type);
        case ast::DeclKind::actor:
            return named(Kind::actor, actor_members(ast::as<ast::Actor>(syntax)));
        case ast::DeclKind::supervisor:
            return named(Kind::actor, supervisor_members(ast::as<ast::Supervisor>(syntax)));
        case ast::DeclKind::test:
            return add(entries,
                       {fmt::format("test \"{}\"", ast::as<ast::Test>(syntax).title),
                        {syntax.span.file, syntax.span.begin, syntax.span.begin}},
                       Kind::function, syntax.span);
        case ast::DeclKind::namespace_:
            return named(Kind::module, items(ast::as<ast::Namespace>(syntax).items));
        case ast::DeclKind::error:
            return;
        }
    }

    source::SourceFile const& file_;
};

} // namespace

std::vector<OutlineEntry> outline(source::SourceFile const& file, ast::Module const& syntax)
{
    return Outliner{file}.items(syntax.items);
}

OutlineEntry const* find_entry(std::vector<OutlineEntry> const& entries, std::uint32_t name_offset)
{
    for (OutlineEntry const& entry : entries) {
        if (entry.name_span.begin == name_offset) {
            return &entry;
        }
        if (OutlineEntry const* const found = find_entry(entry.children, name_offset)) {
            return found;
        }
    }
    return nullptr;
}

bool matches_query(std::string_view name, std::string_view query)
{
    auto const lower = [](char c) { return std::tolower(static_cast<unsigned char>(c)); };
    for (char const c : name) {
        if (!query.empty() && lower(c) == lower(query.front())) {
            query.remove_prefix(1);
        }
    }
    return query.empty();
}

} // namespace janus::ide

#include "syntax/outline.hpp"

#include "syntax/grammar/input.hpp"

#include <algorithm>

namespace janus::syntax {

namespace {

using source::Span;

/// Walks the declarations of a file, and records each body.
class BodyFinder {
public:
    explicit BodyFinder(std::vector<ast::Body>& bodies) : bodies_(bodies) {}

    void items(ast::List<ast::Item> all)
    {
        for (ast::Item const& item : all) {
            if (auto const* const declared = ast::get_if<ast::DeclStmt>(item.statement)) {
                declaration(*declared->declaration);
            }
        }
    }

private:
    void add(Span span, Span extent)
    {
        ast::Body& body = bodies_.emplace_back();
        body.span = span;
        body.extent = extent;
    }

    void function(ast::Function const* one)
    {
        if (one && one->body) {
            add(one->body->span, one->span);
        }
    }

    void functions(ast::List<ast::Function*> all)
    {
        for (ast::Function const* const one : all) {
            function(one);
        }
    }

    void receive(ast::Receive const& one)
    {
        if (one.body) {
            return add(one.span, one.span);
        }
        for (ast::ReceiveArm const& arm : one.arms) {
            add(arm.span, arm.span);
        }
        if (one.after) {
            add(one.after->span, one.after->span);
        }
    }

    void actor(ast::Actor const& one)
    {
        for (ast::ActorMember const& member : one.members) {
            function(member.function);
            if (member.hook) {
                add(member.hook->body->span, member.span);
            } else if (member.migrate) {
                add(member.migrate->body->span, member.span);
            } else if (member.receive) {
                receive(*member.receive);
            }
        }
    }

    void declaration(ast::Decl const& one)
    {
        switch (one.kind) {
        case ast::DeclKind::function:
            return function(&ast::as<ast::Function>(one));
        case ast::DeclKind::structure:
            return functions(ast::as<ast::Struct>(one).methods);
        case ast::DeclKind::trait:
            return functions(ast::as<ast::Trait>(one).methods);
        case ast::DeclKind::impl:
            return functions(ast::as<ast::Impl>(one).methods);
        case ast::DeclKind::actor:
            return actor(ast::as<ast::Actor>(one));
        case ast::DeclKind::supervisor:
            for (ast::SupervisorMember const& member : ast::as<ast::Supervisor>(one).members) {
                function(member.function);
            }
            return;
        case ast::DeclKind::test:
            add(ast::as<ast::Test>(one).body->span, one.span);
            bodies_.back().is_test = true;
            return;
        case ast::DeclKind::namespace_:
            return items(ast::as<ast::Namespace>(one).items);
        default:
            return;
        }
    }

    std::vector<ast::Body>& bodies_;
};

/// Returns the last body that begins at or before `offset`, or null.
template <class Bodies> auto* last_body_from(Bodies& bodies, std::uint32_t offset)
{
    auto const after = std::ranges::upper_bound(
        bodies, offset, {}, [](ast::Body const& body) { return body.span.begin; });
    return after == bodies.begin() ? nullptr : &after[-1];
}

/// Marks the bodies in which the parser has skipped a token, or inserted one of zero width.
void mark_damaged_bodies(ast::Module& module, ParsedTokens const& tokens)
{
    TokenList const& list = tokens.list;
    auto const mark = [&](std::uint32_t at) {
        Token const& token = list.tokens[at];
        ast::Body* const body = last_body_from(module.bodies, token.begin);
        if (body && token.end <= body->span.end && list.kinds[at] != TokenKind::newline &&
            list.kinds[at] != TokenKind::end_of_file) {
            body->is_damaged = true;
        }
    };
    for (SkippedTokens const& skipped : tokens.skipped) {
        for (std::uint32_t at = skipped.first; at < skipped.last; ++at) {
            mark(at);
        }
    }
    for (std::uint32_t at = 0; at < list.size(); ++at) {
        if (list.tokens[at].begin == list.tokens[at].end) {
            mark(at);
        }
    }
}

void assign_unfinished_lines(ast::Module& module, std::vector<Span> const& lines)
{
    for (Span line : lines) {
        ast::Body* const before = last_body_from(module.bodies, line.end);
        if (before && line.end <= before->span.end) {
            line.begin = std::max(line.begin, before->span.begin);
            before->unfinished.push_back(line);
            before->is_damaged = true;
        } else {
            line.begin = std::max(line.begin, before ? before->span.end : 0);
            module.unfinished.push_back(line);
        }
    }
}

/// A name that is lost inside a body concerns only that body, unless the skipped tokens include a
/// declaration, which a missing `end` may have drawn into the body.
void assign_lost_names(ast::Module& module, std::string_view text, ParsedTokens const& tokens)
{
    TokenList const& list = tokens.list;
    grammar::TokenInput const in(list, text);
    for (SkippedTokens const& skipped : tokens.skipped) {
        std::uint32_t const begin = list.tokens[skipped.first].begin;
        ast::Body* const body = last_body_from(module.bodies, begin);
        bool is_local = body && begin < body->span.end;
        for (std::uint32_t at = skipped.first; is_local && at < skipped.last; ++at) {
            is_local = !list.first_on_line(at) || !grammar::declaration_at(in, at) ||
                       grammar::indentation(in, at) > 0;
        }
        (is_local ? body->lost_names : module.lost_names).merge(lost_names(list, text, {skipped}));
    }
}

} // namespace

void outline_module(ast::Module& module, source::SourceFile const& file, ParsedTokens const& tokens)
{
    BodyFinder(module.bodies).items(module.items);
    mark_damaged_bodies(module, tokens);
    assign_unfinished_lines(module, tokens.unfinished);
    assign_lost_names(module, file.text(), tokens);
}

ast::Body const* body_around(ast::Module const& module, Span span)
{
    ast::Body const* const body = last_body_from(module.bodies, span.begin);
    return body && body->span.contains(span) ? body : nullptr;
}

} // namespace janus::syntax

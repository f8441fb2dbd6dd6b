#include "syntax/outline.hpp"

#include "syntax/grammar/layout.hpp"

#include <algorithm>
#include <boost/container_hash/hash.hpp>
#include <cassert>

namespace janus::syntax {

namespace {

using source::Span;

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
    void add(ast::BodyOwner owner, Span span, Span extent)
    {
        ast::Body& body = bodies_.emplace_back();
        body.owner = owner;
        body.span = span;
        body.extent = extent;
    }

    void function(ast::Function const* one)
    {
        if (one && one->body) {
            add(one, one->body->span, one->span);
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
            return add(&one, one.span, one.span);
        }
        for (ast::ReceiveArm const& arm : one.arms) {
            add(&arm, arm.span, arm.span);
        }
        if (one.after) {
            add(one.after, one.after->span, one.after->span);
        }
    }

    void actor(ast::Actor const& one)
    {
        for (ast::ActorMember const& member : one.members) {
            function(member.function);
            if (member.hook) {
                add(member.hook, member.hook->body->span, member.span);
            } else if (member.migrate) {
                add(member.migrate, member.migrate->body->span, member.span);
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
            return add(&ast::as<ast::Test>(one), ast::as<ast::Test>(one).body->span, one.span);
        case ast::DeclKind::namespace_:
            return items(ast::as<ast::Namespace>(one).items);
        default:
            return;
        }
    }

    std::vector<ast::Body>& bodies_;
};

/// Walks the tokens once. It hashes each body, and separately everything outside the bodies.
class Outliner {
public:
    Outliner(ast::Module& module, source::SourceFile const& file, ParsedTokens const& tokens)
        : module_(module), text_(file.text()), list_(tokens.list), is_skipped_(list_.size())
    {
        for (SkippedTokens const& skipped : tokens.skipped) {
            std::fill(is_skipped_.begin() + skipped.first,
                      is_skipped_.begin() + std::max(skipped.first, skipped.last), true);
        }
    }

    void run()
    {
        for (ast::Body& body : module_.bodies) {
            while (has_token() &&
                   (is_line_break(at_) || list_.tokens[at_].begin < body.span.begin)) {
                outer_token();
            }
            inner_tokens(body);
        }
        while (has_token()) {
            outer_token();
        }
        module_.outline.hash = hash_;
    }

private:
    [[nodiscard]] bool has_token() const { return at_ + 1 < list_.size(); }
    [[nodiscard]] bool is_line_break(std::uint32_t token) const
    {
        return list_.kinds[token] == TokenKind::newline;
    }
    [[nodiscard]] std::size_t hash_of_text(std::uint32_t begin, std::uint32_t end) const
    {
        return std::hash<std::string_view>{}(text_.substr(begin, end - begin));
    }
    [[nodiscard]] unsigned code_of_token() const
    {
        return static_cast<unsigned>(list_.kinds[at_]) * 2 + (is_skipped_[at_] ? 1 : 0);
    }

    void outer_token()
    {
        Token const& token = list_.tokens[at_];
        if (!is_line_break(at_)) {
            module_.outline.pieces.push_back({token.begin, token.end});
            boost::hash_combine(hash_, code_of_token());
            boost::hash_combine(hash_, hash_of_text(token.begin, token.end));
            boost::hash_combine(hash_, list_.spaced(at_));
            boost::hash_combine(hash_, list_.first_on_line(at_));
        }
        ++at_;
    }

    void inner_tokens(ast::Body& body)
    {
        module_.outline.pieces.push_back({body.span.begin, body.span.end});
        boost::hash_combine(hash_, body.owner.index());
        std::size_t hash = hash_of_text(body.span.begin, body.span.end);
        for (; has_token() && (is_line_break(at_) || list_.tokens[at_].end <= body.span.end);
             ++at_) {
            if (!is_line_break(at_)) {
                boost::hash_combine(hash, code_of_token());
                body.is_damaged = body.is_damaged || is_skipped_[at_] ||
                                  list_.tokens[at_].begin == list_.tokens[at_].end;
            }
        }
        body.hash = hash;
    }

    ast::Module& module_;
    std::string_view text_;
    TokenList const& list_;
    std::vector<bool> is_skipped_;
    std::uint32_t at_ = 0;
    std::size_t hash_ = 0;
};

/// Returns the last body that begins at or before `offset`, or null.
template <class Bodies> auto* last_body_from(Bodies& bodies, std::uint32_t offset)
{
    auto const after = std::ranges::upper_bound(
        bodies, offset, {}, [](ast::Body const& body) { return body.span.begin; });
    return after == bodies.begin() ? nullptr : &after[-1];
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

/// Returns a hash that does not depend on the order of the names.
std::size_t hash_of_names(std::unordered_set<std::string_view> const& names)
{
    std::size_t sum = 0;
    for (std::string_view const name : names) {
        sum += std::hash<std::string_view>{}(name);
    }
    return sum;
}

} // namespace

void outline_module(ast::Module& module, source::SourceFile const& file, ParsedTokens const& tokens)
{
    BodyFinder(module.bodies).items(module.items);
    Outliner(module, file, tokens).run();
    assign_unfinished_lines(module, tokens.unfinished);
    assign_lost_names(module, file.text(), tokens);
    module.outline.hash += hash_of_names(module.lost_names) + module.unfinished.size();
    for (ast::Body& body : module.bodies) {
        body.hash += hash_of_names(body.lost_names) + body.unfinished.size();
    }
}

ast::Body const* body_around(ast::Module const& module, Span span)
{
    ast::Body const* const body = last_body_from(module.bodies, span.begin);
    return body && body->span.contains(span) ? body : nullptr;
}

Span translate(Span span, ast::Outline const& from, ast::Outline const& to)
{
    using Piece = ast::Outline::Piece;
    assert(from.pieces.size() == to.pieces.size());
    auto const moved = [&](std::uint32_t offset, std::ptrdiff_t position) {
        Piece const before = from.pieces[static_cast<std::size_t>(position)];
        Piece const now = to.pieces[static_cast<std::size_t>(position)];
        return offset >= before.end
                   ? now.end
                   : std::min(now.begin + (std::max(offset, before.begin) - before.begin), now.end);
    };
    auto const first = from.pieces.begin();
    auto const after = std::ranges::upper_bound(from.pieces, span.begin, {}, &Piece::begin);
    auto const last = std::ranges::lower_bound(from.pieces, span.end, {}, &Piece::end);
    // An empty span at offset 0 stands for the whole file.
    std::uint32_t const begin =
        after == first || span.end == 0 ? 0 : moved(span.begin, after - first - 1);
    if (span.empty() || last == from.pieces.end()) {
        return {span.file, begin, begin};
    }
    return {span.file, begin, std::max(begin, moved(span.end, last - first))};
}

} // namespace janus::syntax

//! Builds actors, grains and supervisors.

#include "syntax/builder/builder.hpp"

#include <charconv>

namespace janus::syntax {

using ast::DeclKind;
using diagnostics::Code;
using K = NodeKind;
using T = TokenKind;

namespace {

ast::HookKind hook_kind(TokenKind kind)
{
    switch (kind) {
    case T::word_on_stop:
        return ast::HookKind::on_stop;
    case T::word_on_crash:
        return ast::HookKind::on_crash;
    case T::word_on_activate:
        return ast::HookKind::on_activate;
    case T::word_on_deactivate:
        return ast::HookKind::on_deactivate;
    case T::word_on_migrate:
        return ast::HookKind::on_migrate;
    case T::word_on_down:
        return ast::HookKind::on_down;
    case T::word_on_reminder:
        return ast::HookKind::on_reminder;
    case T::word_on_returned:
        return ast::HookKind::on_returned;
    case T::word_on_authorize:
        return ast::HookKind::on_authorize;
    case T::word_on_join:
        return ast::HookKind::on_join;
    case T::word_on_leave:
        return ast::HookKind::on_leave;
    case T::word_on_tick:
        return ast::HookKind::on_tick;
    case T::word_on_run:
        return ast::HookKind::on_run;
    default:
        return ast::HookKind::on_start;
    }
}

std::uint64_t revision(std::string_view digits)
{
    std::uint64_t value = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), value);
    return value;
}

} // namespace

ast::Decl* Builder::actor(NodeView node)
{
    auto* const result = make<ast::Actor>(DeclKind::actor, span(node));
    result->grain = is(node.first(), T::word_grain);
    result->shared_end = static_cast<bool>(node.find(K::shared_end));
    std::vector<ast::Clause> clauses;
    std::vector<ast::ActorMember> members;
    // These go to `after_actor_` only at the end, because nested blocks would take them from there.
    std::vector<ast::Stmt*> after;
    bool receive_seen = false;
    for (NodeView const child : node) {
        switch (child.kind()) {
        case K::name:
            result->name = name(child);
            break;
        case K::generics:
            result->generics = generics(child);
            break;
        case K::parameters:
            result->parameters = parameters(child);
            result->has_parameters = true;
            break;
        case K::actor_clause: {
            auto const word =
                kind(is(child.first(), T::newline) ? child.first() + 1 : child.first());
            auto const kind = word == T::word_implements ? ast::ClauseKind::implements
                              : word == T::word_does     ? ast::ClauseKind::does
                                                         : ast::ClauseKind::with;
            clauses.push_back({kind, types_in(child)});
            break;
        }
        case K::receive:
        case K::actor_member:
            // A member after the `receive` that closed the actor belongs to the enclosing scope.
            if (receive_seen && result->shared_end) {
                after.push_back(statement(child.is(K::receive) ? child : child.children().back()));
                break;
            }
            receive_seen = receive_seen || child.kind() == K::receive;
            members.push_back(actor_member(child));
            result->span.end =
                receive_seen && result->shared_end ? span(child).end : result->span.end;
            break;
        default:
            break;
        }
    }
    result->clauses = list(clauses);
    result->members = list(members);
    after_actor_.insert(after_actor_.end(), after.begin(), after.end());
    if (result->shared_end) {
        auto const end = result->span.end;
        report(Code::W0300, {file_.id(), end - 3, end},
               "this `end` closes the `receive` and its actor; usually each has its own");
    }
    return result;
}

ast::ActorMember Builder::actor_member(NodeView node)
{
    ast::ActorMember result;
    result.span = span(node);
    if (node.kind() == K::receive) {
        result.receive = receive(node);
        return result;
    }
    for (NodeView const child : node) {
        switch (child.kind()) {
        case K::annotation:
            break;
        case K::hook:
            result.hook = hook(child);
            result.hook->annotations = annotations(node);
            break;
        case K::migrate:
            result.migrate = arena_.make<ast::Migrate>();
            result.migrate->span = span(child);
            result.migrate->from = revision(text(child.first() + 2));
            result.migrate->to = revision(text(child.first() + 4));
            result.migrate->body = block(child.front());
            break;
        case K::declaration: {
            result.function = method(child);
            require_body(*result.function);
            result.function->annotations = annotations(node);
            break;
        }
        default:
            result.state = arena_.make<ast::StateField>();
            result.state->annotations = annotations(node);
            result.state->statement = statement(child);
            break;
        }
    }
    return result;
}

ast::Hook* Builder::hook(NodeView node)
{
    auto* const result = arena_.make<ast::Hook>();
    result->span = span(node);
    result->name = name(node.first());
    result->kind = hook_kind(kind(node.first()));
    if (auto const written = node.find(K::parameters)) {
        result->parameters = parameters(written);
    }
    result->body = block(node.find(K::block));
    return result;
}

ast::Decl* Builder::supervisor(NodeView node)
{
    auto* const result = make<ast::Supervisor>(DeclKind::supervisor, span(node));
    std::vector<ast::Option> header;
    std::vector<ast::SupervisorMember> members;
    // Options in the header are told from members by their position before the `do`.
    std::uint32_t body = node.first();
    while (!is(body, T::keyword_do)) {
        ++body;
    }
    for (NodeView const child : node) {
        ast::SupervisorMember member;
        switch (child.kind()) {
        case K::name:
            result->name = name(child);
            continue;
        case K::parameters:
            result->parameters = parameters(child);
            continue;
        case K::option:
            if (child.first() < body) {
                header.push_back(*option(child));
                continue;
            }
            member.option = option(child);
            break;
        case K::child:
            member.child = this->child(child);
            break;
        case K::declaration:
            member.function = method(child);
            require_body(*member.function);
            break;
        default:
            continue;
        }
        members.push_back(member);
    }
    result->header_options = list(header);
    result->members = list(members);
    return result;
}

ast::Option* Builder::option(NodeView node)
{
    auto* const result = arena_.make<ast::Option>();
    result->span = span(node);
    auto const parts = node.children();
    result->name = name(parts[0]);
    result->value = expression(parts[1]);
    return result;
}

ast::Child* Builder::child(NodeView node)
{
    auto* const result = arena_.make<ast::Child>();
    result->span = span(node);
    std::vector<ast::Option> options;
    for (NodeView const part : node) {
        switch (part.kind()) {
        case K::path:
            result->path = path(part.first(), part.last());
            break;
        case K::generic_arguments:
            result->generics = types_in(part);
            break;
        case K::call:
            result->arguments = arguments(part);
            result->has_arguments = true;
            break;
        case K::option:
            options.push_back(*option(part));
            break;
        default:
            break;
        }
    }
    result->options = list(options);
    return result;
}

} // namespace janus::syntax

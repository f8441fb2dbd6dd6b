#include "semantics/check/messages/messages.hpp"

#include "semantics/check/body/parts.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

TypeRef Messages::protocol_of(TypeRef several, ast::Expr const* message, bool& reported)
{
    ast::Expr const* written = message;
    if (auto const* call = ast::get_if<ast::Call>(written)) {
        written = call->callee;
    }
    ast::Name name;
    std::string_view owner;
    TypeRef type = nullptr;
    if (written->kind == ast::ExprKind::enum_literal ||
        written->kind == ast::ExprKind::struct_literal) {
        ast::Path const path = ast::as<ast::Literal>(*written).path;
        name = path.back();
        owner = path.size() > 1 ? path[path.size() - 2].text : std::string_view{};
        if (owner.empty() && written->kind == ast::ExprKind::struct_literal &&
            body_.context.scope->find(name.text).is_type()) {
            return nullptr;
        }
    } else if (auto const* member = ast::get_if<ast::Member>(written)) {
        type = parts_.lookup.path_type(member->base);
        if (!type) {
            return nullptr;
        }
        name = member->name;
    } else if (auto const* word = ast::get_if<ast::NameExpr>(written)) {
        if (find_local(word->name.text) || body_.context.scope->find(word->name.text)) {
            return nullptr;
        }
        name = word->name;
    } else {
        return nullptr;
    }
    record_receiver(environment_, name.span, MemberSite::Kind::type, type ? type : several);
    TypeRef found = nullptr;
    for (TypeRef part : several->arguments) {
        Variants const* const protocol = resolve(part)->variants;
        bool const meant =
            type ? type->variants == protocol : owner.empty() || owner == protocol->name;
        if (!meant || !parts_.cases.find_case(part, name.text)) {
            continue;
        }
        if (found) {
            reported = true;
            report(Diagnostic{Code::S0006, name.span,
                              fmt::format("`{}` is a message of both {} and {}", name.text,
                                          show(found), show(part))}
                       .suggest(fmt::format("qualify it with its protocol: `{}.{}`",
                                            to_string(found), name.text)));
            return nullptr;
        }
        found = part;
    }
    if (!found && body_.context.scope->is_poisoned(name.text)) {
        reported = true;
    } else if (!found && written->kind == ast::ExprKind::enum_literal) {
        reported = true;
        std::vector<std::string_view> names;
        for (TypeRef part : several->arguments) {
            for (Case const& case_ : part->variants->cases) {
                names.push_back(case_.name);
            }
        }
        Diagnostic problem{Code::S2001, name.span,
                           fmt::format("{} has no case `{}`", show(several), name.text)};
        if (std::string const near{nearest_name(name.text, names)}; !near.empty()) {
            problem.suggest(fmt::format("did you mean `{}`?", near));
            problem.edits = {{name.span, near}};
        }
        report(std::move(problem));
    }
    return found;
}

Expr* Messages::message_of_protocols(TypeRef protocol, ast::Expr const* message,
                                     bool reply_is_optional)
{
    bool reported = false;
    if (TypeRef const found = protocol_of(protocol, message, reported)) {
        return message_argument(found, message, reply_is_optional);
    }
    if (reported) {
        return error_node(message->span);
    }
    Expr* value = check(message);
    TypeRef const given = resolve(value->type);
    if (given == protocol || std::find(protocol->arguments.begin(), protocol->arguments.end(),
                                       given) != protocol->arguments.end()) {
        return value;
    }
    return is_error(value) ? value : parts_.coercions.mismatch(value, protocol);
}

/// Checks a message for an actor of this protocol. It is either a case, in any of its spellings, or
/// an expression of the message type.
Expr* Messages::message_argument(TypeRef protocol, ast::Expr const* message, bool reply_is_optional)
{
    protocol = resolve(protocol);
    if (protocol->kind == TypeKind::one_of) {
        return message_of_protocols(protocol, message, reply_is_optional);
    }
    if (protocol->kind != TypeKind::variants) {
        return check_as(message, protocol);
    }
    if (message->kind == ast::ExprKind::enum_literal) {
        auto const& literal = ast::as<ast::Literal>(*message);
        Case const* case_ = parts_.cases.named_case(protocol, literal.path[0]);
        if (!case_) {
            return parts_.cases.unknown_case(protocol, literal.path[0]);
        }
        return parts_.cases.case_with_fields(protocol, *case_, literal.fields, message->span,
                                             reply_is_optional);
    }
    if (message->kind == ast::ExprKind::struct_literal) {
        auto const& literal = ast::as<ast::Literal>(*message);
        Case const* case_ = parts_.cases.find_case(protocol, literal.path.back().text);
        bool const own = literal.path.size() == 1 ||
                         literal.path[literal.path.size() - 2].text == protocol->variants->name;
        if (case_ && own &&
            !(literal.path.size() == 1 &&
              body_.context.scope->find(literal.path[0].text).is_type())) {
            record_name(environment_, literal.path.back().span, case_, protocol);
            if (literal.path.size() > 1) {
                record_name(environment_, literal.path.last(2)[0].span, protocol->variants);
            }
            return parts_.cases.case_with_fields(protocol, *case_, literal.fields, message->span,
                                                 reply_is_optional);
        }
    }
    auto const* member = ast::get_if<ast::Member>(message);
    auto const* call = ast::get_if<ast::Call>(message);
    auto const* callee = call ? ast::get_if<ast::Member>(call->callee) : nullptr;
    // The qualifier may omit the type arguments, as in `Box.Put` for a `Box[i64]`.
    auto const names_protocol = [&](ast::Expr const* written) {
        TypeRef const type = parts_.lookup.path_type(written);
        return type && type->kind == TypeKind::variants && type->variants == protocol->variants &&
               inference_.unify(type, protocol);
    };
    if (member && names_protocol(member->base)) {
        if (Case const* case_ = parts_.cases.named_case(protocol, member->name)) {
            return parts_.cases.case_with_fields(protocol, *case_, {}, message->span,
                                                 reply_is_optional);
        }
    }
    if (callee && names_protocol(callee->base)) {
        if (Case const* case_ = parts_.cases.named_case(protocol, callee->name)) {
            return parts_.cases.case_with_arguments(
                protocol, *case_, {nullptr, call->arguments, message->span}, reply_is_optional);
        }
    }
    if (call && call->callee->kind == ast::ExprKind::enum_literal) {
        auto const& literal = ast::as<ast::Literal>(*call->callee);
        Case const* case_ = parts_.cases.named_case(protocol, literal.path[0]);
        return case_ ? parts_.cases.case_with_arguments(protocol, *case_,
                                                        {nullptr, call->arguments, message->span},
                                                        reply_is_optional)
                     : parts_.cases.unknown_case(protocol, literal.path[0]);
    }
    // A plain name may be a case, unless a variable or declaration shadows it.
    if (auto const* name = ast::get_if<ast::NameExpr>(message);
        name && !find_local(name->name.text)) {
        if (Case const* case_ = parts_.cases.find_case(protocol, name->name.text);
            case_ && !body_.context.scope->find(name->name.text)) {
            record_name(environment_, name->span, case_, protocol);
            return parts_.cases.case_with_fields(protocol, *case_, {}, message->span,
                                                 reply_is_optional);
        }
    }
    return check_as(message, protocol);
}

} // namespace janus::semantics

#include "ide/completion/signature_help.hpp"

#include "ide/completion/members.hpp"

namespace janus::ide {

using namespace semantics;

namespace {

struct WrittenArgument {
    std::size_t position = 0;
    std::string_view name; // empty unless the argument is named
};

/// Returns the argument that contains the token `cursor`, in the list that `opener` begins.
WrittenArgument argument_at(Tokens const& tokens, std::uint32_t opener, std::uint32_t cursor)
{
    WrittenArgument argument;
    for (std::uint32_t at = opener + 1; at < cursor; ++at) {
        if (tokens.kind(at) == TokenKind::comma && tokens.enclosing(at) == opener) {
            argument = {argument.position + 1, {}};
        } else if (tokens.kind(at) == TokenKind::colon && argument.name.empty() &&
                   tokens.enclosing(at) == opener) {
            argument.name = tokens.text(at - 1);
        }
    }
    return argument;
}

std::size_t parameter_for(Signature const& signature, WrittenArgument argument)
{
    auto const& parameters = signature.parameters;
    if (!argument.name.empty()) {
        auto const found = std::ranges::find(parameters, argument.name, parameter_name);
        if (found != parameters.end()) {
            return static_cast<std::size_t>(found - parameters.begin());
        }
    }
    if (!parameters.empty() && parameters.back().ends_with("…")) {
        return std::min(argument.position, parameters.size() - 1);
    }
    return argument.position;
}

/// Returns the name that the bracket follows, skipping type arguments as in `group[M](`.
std::uint32_t callee_before(Tokens const& tokens, std::uint32_t opener)
{
    bool const has_type_arguments = tokens.kind(opener - 1) == TokenKind::square_close;
    return (has_type_arguments ? tokens.enclosing(opener - 1) : opener) - 1;
}

bool takes_list(Candidate const& callee, TokenKind bracket)
{
    if (auto const* const case_ = callee.as<Case>()) {
        return case_->tuple == (bracket == TokenKind::paren_open);
    }
    return bracket == TokenKind::paren_open ? callee.is_called() || callee.kind == Kind::actor
                                            : callee.kind == Kind::structure;
}

} // namespace

std::vector<SignatureHelp> signature_help(Cursor const& at)
{
    Tokens const tokens{at.source()};
    std::uint32_t const cursor = tokens.first_from(at.offset);
    std::vector<SignatureHelp> found;
    for (std::uint32_t opener = tokens.enclosing(cursor);
         found.empty() && opener != no_token && tokens.kind(opener) != TokenKind::keyword_do;
         opener = tokens.enclosing(opener)) {
        std::uint32_t const name = callee_before(tokens, opener);
        Reference const* const reference = at.index().reference_at(tokens.span(name).begin);
        if (tokens.kind(opener) == TokenKind::square_open ||
            (reference && reference->is_definition)) {
            continue;
        }
        for (Candidate const& callee : meanings_of(at, tokens, name)) {
            if (!takes_list(callee, tokens.kind(opener))) {
                continue;
            }
            Signature signature = callee.signature(at.program);
            bool const is_piped = tokens.kind(name - 1) == TokenKind::bar_greater;
            if ((callee.takes_receiver || is_piped) && !signature.parameters.empty()) {
                signature.parameters.erase(signature.parameters.begin());
            }
            std::size_t const active =
                parameter_for(signature, argument_at(tokens, opener, cursor));
            found.push_back({std::move(signature), callee.documentation(at.program), active});
        }
    }
    return found;
}

} // namespace janus::ide

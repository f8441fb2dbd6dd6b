#include "ide/completion/completion.hpp"

#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "ide/completion/candidates.hpp"
#include "ide/navigation/outline.hpp"
#include "semantics/environment/library.hpp"

namespace janus::ide {

using namespace semantics;

// -- Completion

namespace {

// A user does not read a longer list, and each item costs time to describe, send and filter.
constexpr std::size_t max_completions = 200;

/// Finds the candidates for the word that is, or will be, the token `word`.
class Completer {
public:
    Completer(Cursor const& at, Tokens const& tokens, std::uint32_t word)
        : at_(at), tokens_(tokens), word_(word), line_(tokens.first_on_line(word)),
          opener_(tokens.enclosing(word))
    {}

    bool is_in_import() const
    {
        return line_ < word_ && (tokens_.kind(line_) == TokenKind::keyword_import ||
                                 tokens_.kind(line_) == TokenKind::word_use);
    }

    /// Returns the path that an import has before the word, such as `std/net/`.
    std::string import_folder() const
    {
        std::string path;
        for (std::uint32_t at = line_ + 1; at < word_; ++at) {
            path += tokens_.is_dot(at) ? "/" : tokens_.text(at);
        }
        return path;
    }

    Candidates candidates(std::string_view query) const
    {
        Candidates found;
        if (tokens_.is_dot(word_ - 1)) {
            return members_after(at_, tokens_, word_ - 1);
        }
        if (tokens_.kind(word_ - 1) == TokenKind::at) {
            for (AnnotationWords const& annotation : annotations()) {
                add_words(annotation.name, Kind::keyword, found);
            }
        } else if (!is_declaring() && !add_fields(found) && !add_messages(found)) {
            found = names_in_scope(at_, query);
            add_argument_names(found);
        }
        return found;
    }

    Completion describe(Candidate const& candidate) const
    {
        Completion made{candidate.name,
                        candidate.kind,
                        candidate.signature(at_.program).text(),
                        candidate.documentation(at_.program),
                        candidate.name,
                        {}};
        if (candidate.as<Field>() && !tokens_.is_dot(word_ - 1) && !is_in_pattern()) {
            made.text += ": ";
        }
        std::uint32_t const next = word_ + (tokens_.is_word(word_) ? 1 : 0);
        if (tokens_.kind(next) == TokenKind::paren_open ||
            tokens_.kind(next) == TokenKind::brace_open) {
            return made;
        }
        if (candidate.is_called()) {
            std::size_t const given = candidate.takes_receiver ? 1 : 0;
            bool const has_arguments = candidate.signature(at_.program).parameters.size() > given;
            made.snippet = candidate.name + (has_arguments ? "($0)" : "()");
        } else if (auto const* const case_ = candidate.as<Case>()) {
            made.snippet = case_snippet(*case_);
        }
        return made;
    }

private:
    /// Returns whether the word is the name of a new declaration, which nothing can predict.
    bool is_declaring() const
    {
        switch (tokens_.kind(word_ - 1)) {
        case TokenKind::keyword_var:
        case TokenKind::keyword_const:
        case TokenKind::keyword_func:
        case TokenKind::keyword_struct:
        case TokenKind::keyword_enum:
        case TokenKind::keyword_trait:
            return true;
        case TokenKind::keyword_let:
        case TokenKind::word_actor:
        case TokenKind::word_grain:
        case TokenKind::word_message:
            return word_ - 1 == line_;
        default:
            return false;
        }
    }

    /// Returns whether the word is in the pattern of an arm.
    bool is_in_pattern() const
    {
        for (std::uint32_t at = line_; at < word_; ++at) {
            if (tokens_.kind(at) == TokenKind::fat_arrow ||
                tokens_.kind(at) == TokenKind::keyword_when) {
                return false;
            }
        }
        std::uint32_t const head = tokens_.first_on_line(tokens_.enclosing(line_));
        for (std::uint32_t at = head; at < line_ && tokens_.kind(at) != TokenKind::newline; ++at) {
            if (tokens_.kind(at) == TokenKind::keyword_match ||
                tokens_.kind(at) == TokenKind::word_receive) {
                return true;
            }
        }
        return false;
    }

    bool begins_list_element() const
    {
        TokenKind const before = tokens_.kind(word_ - 1);
        return word_ - 1 == opener_ || before == TokenKind::comma || before == TokenKind::newline;
    }

    /// Returns whether the list around the word has an element that begins with this name.
    bool is_given(std::string_view name) const
    {
        for (std::uint32_t at = opener_ + 1; at < word_; ++at) {
            if (tokens_.text(at) == name && tokens_.kind(at - 1) != TokenKind::colon &&
                !tokens_.is_dot(at - 1)) {
                return true;
            }
        }
        return false;
    }

    /// Adds the missing fields, if the word begins a field in the braces of a literal or a pattern.
    bool add_fields(Candidates& found) const
    {
        if (tokens_.kind(opener_) != TokenKind::brace_open || !begins_list_element()) {
            return false;
        }
        Reference const* const name = at_.index().reference_at(tokens_.span(opener_ - 1).begin);
        if (name && name->is_definition) {
            return false;
        }
        Candidates types = meanings_of(at_, tokens_, opener_ - 1);
        if (types.empty() && is_in_pattern()) {
            add_protocol_cases(types);
            std::erase_if(types, [&](Candidate const& case_) {
                return case_.name != tokens_.text(opener_ - 1);
            });
        }
        auto const* const scope = at_.index().names_at(tokens_.span(opener_).begin).region.names;
        auto const add = [&](auto const& fields) {
            auto const* const owner = types.front().as<Struct>();
            bool const shows_all = !owner || (scope && scope->module == owner->module);
            for (Field const& field : fields) {
                if (!is_given(field.name) && (shows_all || !field.is_private)) {
                    found.push_back(candidate_for(&field, types.front().owner));
                }
            }
            return true;
        };
        if (types.empty() || is_block_after_type()) {
            return false;
        }
        if (auto const* const structure = types.front().as<Struct>()) {
            return add(structure->fields);
        }
        auto const* const variant = types.front().as<Case>();
        return variant && add(variant->fields);
    }

    /// Returns whether the brace opens a body, as in `impl Point {` or `-> Point {`.
    bool is_block_after_type() const
    {
        return tokens_.kind(opener_ - 2) == TokenKind::arrow ||
               tokens_.kind(tokens_.first_on_line(opener_)) == TokenKind::keyword_impl;
    }

    /// Finds the actor among the tokens, because the checker sees nothing of an unfinished pattern.
    Actor const* enclosing_actor() const
    {
        for (std::uint32_t at = word_; at-- > 0;) {
            if (Actor const* const actor = actor_declared_at(at_, tokens_, at)) {
                return actor;
            }
        }
        return nullptr;
    }

    void add_protocol_cases(Candidates& found) const
    {
        if (Actor const* const actor = enclosing_actor()) {
            for (TypeRef const protocol : actor->protocols) {
                add_cases(protocol, found);
            }
        }
    }

    /// Adds the cases of the actor's protocols, if the word begins an arm of a `receive`.
    bool add_messages(Candidates& found) const
    {
        if (tokens_.kind(opener_ - 1) == TokenKind::word_receive && is_in_pattern() &&
            tokens_.kind(word_ - 1) == TokenKind::bar) {
            add_protocol_cases(found);
        }
        return !found.empty();
    }

    /// Adds `name: ` for the parameters of the surrounding call that have a default value.
    void add_argument_names(Candidates& found) const
    {
        if (tokens_.kind(opener_) != TokenKind::paren_open || !begins_list_element()) {
            return;
        }
        Candidates names;
        for (Candidate const& callee : meanings_of(at_, tokens_, opener_ - 1)) {
            for (std::string const& parameter : callee.signature(at_.program).parameters) {
                std::string_view const name = parameter_name(parameter);
                if (parameter.find(" = ") != parameter.npos && !is_given(name)) {
                    names.push_back({fmt::format("{}: ", name), Kind::parameter});
                }
            }
        }
        found.insert(found.begin(), names.begin(), names.end());
    }

    /// Returns the case with its fields. Outside of a pattern, `ask` will fill in the reply.
    std::string case_snippet(Case const& case_) const
    {
        bool const is_pattern = is_in_pattern();
        std::vector<std::string> fields;
        for (Field const& field : case_.fields) {
            std::size_t const number = fields.size() + 1;
            if (!is_pattern && &field - case_.fields.data() == case_.reply_field) {
                continue;
            }
            fields.push_back(case_.tuple  ? fmt::format("${}", number)
                             : is_pattern ? std::string(field.name)
                                          : fmt::format("{}: ${}", field.name, number));
        }
        if (fields.empty()) {
            return {};
        }
        return case_.tuple ? fmt::format("{}({})", case_.name, fmt::join(fields, ", "))
                           : fmt::format("{} {{ {} }}", case_.name, fmt::join(fields, ", "));
    }

    Cursor const& at_;
    Tokens const& tokens_;
    std::uint32_t word_;
    std::uint32_t line_;   // the first token of the word's line
    std::uint32_t opener_; // the bracket or `do` around the word
};

/// Returns the next parts of the module paths that begin with `folder`.
Candidates module_names(std::string const& folder, std::vector<std::string> const& files)
{
    Candidates found;
    for (std::string const& name : files) {
        found.push_back({name, Kind::module});
    }
    for (std::string_view path : library_paths()) {
        if (path.starts_with(folder)) {
            path.remove_prefix(folder.size());
            add_words(path.substr(0, path.find('/')), Kind::module, found);
        }
    }
    return found;
}

} // namespace

Completions complete(
    Cursor const& at,
    std::function<std::vector<std::string>(std::string const& folder)> const& neighbours)
{
    Tokens const tokens{at.source()};
    Completions result{{at.file, at.offset, at.offset}, {}};
    if (tokens.is_in_comment_or_literal(at.offset)) {
        return result;
    }
    std::uint32_t word = tokens.first_from(at.offset);
    if (tokens.is_word(word - 1) && tokens.span(word - 1).end >= at.offset) {
        result.replaced.begin = tokens.span(--word).begin;
    } else if (tokens.kind(word - 1) == TokenKind::dot_dot) {
        return result; // The editor asks after every dot, but this one begins no member.
    }
    std::string_view const query = at.source().text(result.replaced);
    Completer const completer{at, tokens, word};
    Candidates found =
        completer.is_in_import()
            ? module_names(completer.import_folder(), neighbours(completer.import_folder()))
            : completer.candidates(query);
    std::ranges::stable_partition(
        found, [&](Candidate const& candidate) { return candidate.name.starts_with(query); });
    std::set<std::string_view> seen;
    for (Candidate const& candidate : found) {
        if (!matches_query(candidate.name, query) || !seen.insert(candidate.name).second) {
            continue;
        }
        if (result.items.size() == max_completions) {
            result.is_cut = true;
            break;
        }
        result.items.push_back(completer.describe(candidate));
    }
    return result;
}

// -- Signature help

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

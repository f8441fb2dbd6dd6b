#include "ide/completion/candidate.hpp"

#include "semantics/environment/environment.hpp"

namespace janus::ide {

using namespace semantics;

namespace {

/// Removes the text up to the next separator and returns it.
std::string_view take_part(std::string_view& text, std::string_view separator)
{
    std::string_view const part = text.substr(0, text.find(separator));
    text.remove_prefix(std::min(part.size() + separator.size(), text.size()));
    return part;
}

Signature builtin_signature(std::string const& name, std::string_view text)
{
    if (!text.starts_with('(')) {
        return {name + std::string(text), {}, {}};
    }
    std::size_t const closer = text.find(')');
    Signature made{"func " + name + "(", {}, std::string(text.substr(closer))};
    for (std::string_view rest = text.substr(1, closer - 1); !rest.empty();) {
        made.parameters.emplace_back(take_part(rest, ", "));
    }
    return made;
}

} // namespace

Signature Candidate::signature(driver::Workspace& program) const
{
    if (auto const* const target = std::get_if<Target>(&meaning)) {
        return signature_of(program, *target, owner);
    }
    auto const* const builtin = std::get_if<Builtin const*>(&meaning);
    return builtin ? builtin_signature(name, (*builtin)->signature) : Signature{};
}

std::string Candidate::documentation(driver::Workspace& program) const
{
    if (auto const* const target = std::get_if<Target>(&meaning)) {
        return documentation_of(program, *target);
    }
    auto const* const builtin = std::get_if<Builtin const*>(&meaning);
    return builtin ? std::string((*builtin)->documentation) : "";
}

bool Candidate::is_called() const
{
    if (auto const* const builtin = std::get_if<Builtin const*>(&meaning)) {
        return (*builtin)->signature.starts_with('(');
    }
    return kind == Kind::function || kind == Kind::method;
}

bool Candidate::waits() const
{
    if (auto const* const builtin = std::get_if<Builtin const*>(&meaning)) {
        return (*builtin)->waits;
    }
    Function const* const function = as<Local>() ? as<Local>()->function : as<Function>();
    return function && ((function->suspends && !function->only_yields) || function->blocking);
}

Candidate candidate_for(Target const& target, TypeRef owner)
{
    auto const* const function = target_as<Function>(target);
    bool const is_property = function && function->property;
    return {name_of(target), is_property ? Kind::field : kind_of(target, owner), target, owner};
}

void add_builtins(Builtin::After after, Candidates& candidates)
{
    for (Builtin const& builtin : builtins()) {
        if (builtin.after == after) {
            Kind const called = after == Builtin::After::nothing ? Kind::function : Kind::method;
            candidates.push_back({std::string(builtin.name),
                                  builtin.signature.starts_with('(') ? called : Kind::constant,
                                  &builtin});
        }
    }
}

void add_symbol(std::string_view name, Symbol const& symbol, Candidates& candidates)
{
    if (symbol.kind == SymbolKind::functions) {
        for (Function const* const overload : *symbol.functions) {
            candidates.emplace_back(candidate_for(overload)).name = name;
        }
    } else if (symbol) {
        candidates.emplace_back(candidate_for(target_of(symbol))).name = name;
    }
}

void add_words(std::string_view words, Kind kind, Candidates& candidates)
{
    while (!words.empty()) {
        candidates.push_back({std::string(take_part(words, " ")), kind});
    }
}

} // namespace janus::ide

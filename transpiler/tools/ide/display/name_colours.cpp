#include "ide/display/name_colours.hpp"

#include "ide/completion/candidate.hpp"
#include "ide/tokens.hpp"

#include <map>

namespace janus::ide {

using namespace semantics;

std::vector<ColouredName> name_colours(driver::Workspace& program, std::uint32_t file)
{
    FileIndex const& index = program.index(file);
    Tokens const tokens{program.sources()[file]};
    std::map<std::uint32_t, ColouredName> by_offset;
    for (Reference const& reference : index.references) {
        Candidate const meant = candidate_for(reference.target, reference.owner);
        ColouredName const name{reference.span, meant.kind, reference.is_definition,
                                !program.definition(reference.target), meant.waits()};
        // In the shorthand `Point { x }`, the variable matters more than the field.
        if (!by_offset.emplace(name.span.begin, name).second && meant.as<Local>()) {
            by_offset[name.span.begin] = name;
        }
    }
    for (CallSite const& call : index.calls) {
        // A built-in function such as `ask` has no declaration, and therefore no reference.
        bool const is_method = tokens.is_dot(tokens.first_from(call.name.begin) - 1);
        ColouredName const name{call.name, is_method ? Kind::method : Kind::function, false, true};
        if (!call.name.empty()) {
            by_offset.emplace(name.span.begin, name).first->second.waits |= call.waits;
        }
    }
    std::vector<ColouredName> names;
    for (auto const& [offset, name] : by_offset) {
        std::uint32_t const word = tokens.word_at(offset);
        if (tokens.is_word(word) && tokens.span(word) == name.span && tokens.text(word) != "self") {
            names.push_back(name);
        }
    }
    return names;
}

} // namespace janus::ide

#include "ide/navigation/definition.hpp"

#include "ide/completion/members.hpp"

namespace janus::ide {

using namespace semantics;

namespace {

std::optional<Target> target_at(Cursor const& at)
{
    // In the pattern `Point { x }`, the cursor is already on the variable's declaration.
    std::optional<Target> found;
    for (Reference const& reference : at.index().references) {
        if (touches(reference.span, at.offset) && (!found || !reference.is_definition)) {
            found = reference.target;
        }
    }
    if (found) {
        return found;
    }
    Tokens const tokens{at.source()};
    for (Candidate const& candidate : meanings_of(at, tokens, tokens.word_at(at.offset))) {
        if (auto const* const target = std::get_if<Target>(&candidate.meaning)) {
            return *target;
        }
    }
    return std::nullopt;
}

std::string_view cpp_name_of(Target const& target)
{
    return std::visit(
        [](auto const* declared) {
            if constexpr (requires { declared->cpp_name; }) {
                return std::string_view{declared->cpp_name};
            } else {
                return std::string_view{};
            }
        },
        target);
}

std::vector<ast::Import const*> cpp_imports(ast::Module const& syntax)
{
    std::vector<ast::Import const*> imports;
    for (ast::Item const& item : syntax.items) {
        if (item.import && item.import->language == "cpp") {
            imports.push_back(item.import);
        }
    }
    return imports;
}

} // namespace

std::optional<Location> find_declaration(Cursor const& at)
{
    std::optional<Target> const target = target_at(at);
    return target ? declaration_of(at.program, *target) : std::nullopt;
}

std::optional<HeaderPlace> find_cpp_declaration(Cursor const& at, source::FileSystem const& files)
{
    for (ast::Import const* const import : cpp_imports(at.program.syntax(at.file))) {
        if (touches(import->span, at.offset)) {
            auto header = read_header(files, at.source().path(), import->text);
            return header ? std::optional{HeaderPlace{std::move(*header), {}}} : std::nullopt;
        }
    }
    std::optional<Target> const target = target_at(at);
    std::optional<Span> const name = target ? at.program.definition(*target) : std::nullopt;
    if (!name || cpp_name_of(*target).empty()) {
        return std::nullopt;
    }
    for (ast::Import const* const import : cpp_imports(at.program.syntax(name->file))) {
        if (auto header =
                read_header(files, at.program.sources()[name->file].path(), import->text)) {
            if (auto place = find_in_header(files, std::move(*header), cpp_name_of(*target))) {
                return place;
            }
        }
    }
    return std::nullopt;
}

} // namespace janus::ide

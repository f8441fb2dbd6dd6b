#include "ide/navigation/definition.hpp"

#include <algorithm>
#include <cctype>
#include <deque>
#include <filesystem>
#include <set>
#include <vector>

#include "ide/completion/candidates.hpp"

namespace janus::ide {

using namespace semantics;

// -- C++ headers

namespace {

bool is_identifier_character(char c)
{
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
}

/// The words and punctuation marks of a header, without its comments, strings and directives.
struct HeaderText {
    explicit HeaderText(std::string_view rest)
    {
        while (!rest.empty()) {
            std::string_view const token = rest.substr(0, token_size(rest));
            rest.remove_prefix(token.size());
            if (token.starts_with("#include \"")) {
                std::string_view const name = token.substr(token.find('"') + 1);
                includes.push_back(name.substr(0, name.find('"')));
            } else if (is_identifier_character(token[0]) ||
                       (token.size() == 1 && std::ispunct(static_cast<unsigned char>(token[0])))) {
                tokens.push_back(token);
            }
        }
    }

    static std::size_t token_size(std::string_view text)
    {
        auto const through = [&](std::string_view closer, std::size_t from) {
            std::size_t const found = text.find(closer, from);
            return found == text.npos ? text.size() : found + closer.size();
        };
        if (text.starts_with("//") || text.starts_with('#')) {
            return through("\n", 1);
        }
        if (text.starts_with("/*")) {
            return through("*/", 2);
        }
        std::size_t size = 1;
        if (text[0] == '"' || text[0] == '\'') {
            while (size < text.size() && text[size] != text[0] && text[size] != '\n') {
                size += text[size] == '\\' ? 2U : 1U;
            }
            return size + 1;
        }
        while (is_identifier_character(text[0]) && size < text.size() &&
               is_identifier_character(text[size])) {
            ++size;
        }
        return size;
    }

    std::vector<std::string_view> tokens;
    std::vector<std::string_view> includes;
};

bool is_type_keyword(std::string_view word)
{
    return word == "class" || word == "struct" || word == "enum" || word == "union";
}

/// Returns the qualifier that a brace adds after these tokens, such as `geo::`. A function body
/// gets one that no name can match.
std::string qualifier_of_scope(std::span<std::string_view const> head)
{
    std::string qualifier;
    if (auto const word = std::ranges::find(head, "namespace"); word != head.end()) {
        for (std::string_view const part : std::span{word + 1, head.end()}) {
            qualifier += part;
        }
        bool const is_transparent = qualifier.empty() || head.front() == "inline";
        return is_transparent ? "" : qualifier + "::";
    }
    if (std::ranges::count(head, "(") != 0) {
        return "()";
    }
    for (std::size_t at = 0; at + 1 < head.size(); ++at) {
        if (is_type_keyword(head[at])) {
            qualifier = std::string(head[at + 1]) + "::";
        }
    }
    return qualifier;
}

/// Returns the token that declares the name, or an empty string.
std::string_view find_declared_name(std::span<std::string_view const> tokens,
                                    std::string_view cpp_name)
{
    std::vector<std::string> scopes{""}; // the whole qualifier inside each open brace
    std::size_t statement = 0;
    for (std::size_t at = 0; at + 1 < tokens.size(); ++at) {
        std::string_view const token = tokens[at];
        if (token == "{") {
            scopes.push_back(scopes.back() +
                             qualifier_of_scope(tokens.subspan(statement, at - statement)));
        } else if (token == "}" && scopes.size() > 1) {
            scopes.pop_back();
        }
        if (token == "{" || token == "}" || token == ";") {
            statement = at + 1;
        } else if (at > 0 && cpp_name.ends_with(token) &&
                   cpp_name == scopes.back() + std::string(token)) {
            bool const is_type = is_type_keyword(tokens[at - 1]) && tokens[at + 1] != ";";
            if (is_type || tokens[at - 1] == "using" || tokens[at + 1] == "(") {
                return token;
            }
        }
    }
    return {};
}

/// Reads the header that a `use cpp` or an `#include` in the file `user` names. Looks in the folder
/// of `user` and in the folders above it, and in their subfolders `include` and `src`.
std::optional<source::SourceFile> read_header(source::FileSystem const& files,
                                              std::string const& user, std::string_view header)
{
    for (std::filesystem::path folder = user; folder.has_relative_path();) {
        folder = folder.parent_path();
        for (char const* const subfolder : {".", "include", "src"}) {
            std::string const path = (folder / subfolder / header).lexically_normal().string();
            if (std::optional<std::string> text = files.read(path)) {
                return source::SourceFile{0, path, {}, std::move(*text)};
            }
        }
    }
    return std::nullopt;
}

/// Finds the function or the type with a qualified name such as `geo::Route`, in the header or in
/// the headers that it includes with quotes. It looks only at names and braces and expands no
/// macros, which is enough to move a cursor there.
std::optional<HeaderPlace> find_in_header(source::FileSystem const& files,
                                          source::SourceFile header, std::string_view cpp_name)
{
    cpp_name = cpp_name.substr(0, cpp_name.find('<'));
    cpp_name.remove_prefix(cpp_name.starts_with("::") ? 2 : 0);
    std::set<std::string> seen{header.path()};
    std::deque<source::SourceFile> pending;
    for (pending.push_back(std::move(header)); !pending.empty(); pending.pop_front()) {
        source::SourceFile const& file = pending.front();
        HeaderText const text{file.text()};
        if (std::string_view const name = find_declared_name(text.tokens, cpp_name);
            !name.empty()) {
            auto const begin = static_cast<std::uint32_t>(name.data() - file.text().data());
            return HeaderPlace{file, {0, begin, begin + static_cast<std::uint32_t>(name.size())}};
        }
        for (std::string_view const include : text.includes) {
            std::optional<source::SourceFile> next = read_header(files, file.path(), include);
            if (next && seen.insert(next->path()).second) {
                pending.push_back(std::move(*next));
            }
        }
    }
    return std::nullopt;
}

// -- Definitions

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

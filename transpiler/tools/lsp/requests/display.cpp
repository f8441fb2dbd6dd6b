#include "ide/display.hpp"
#include "driver/import_path.hpp"
#include "lsp/requests/kinds.hpp"
#include "lsp/requests/requests.hpp"
#include "platform/platform.hpp"

#include <fmt/format.h>

namespace janus::lsp {

namespace {

/// Returns the command line of `janusc` that runs or tests a file of the program.
Array janusc_arguments(char const* command, ProgramFiles const& program, std::string const& file)
{
    auto const relative = [&](std::filesystem::path const& path) {
        return path.lexically_relative(program.folder).string();
    };
    Array arguments;
    arguments.emplace_back(command);
    if (std::ranges::count(program.files, file) != 0) {
        for (std::string const& named : program.files) {
            arguments.emplace_back(relative(named));
        }
        return arguments;
    }
    // `janusc test` runs only the tests of the files that it is given, and not those of imports.
    arguments.emplace_back(relative(file));
    std::filesystem::path const root = std::filesystem::path{program.files.front()}.parent_path();
    if (root != std::filesystem::path{file}.parent_path() &&
        driver::is_below(root.string(), file)) {
        arguments.emplace_back("--module-root");
        arguments.emplace_back(relative(root));
    }
    return arguments;
}

} // namespace

Json hover(Session& session, Json const& params)
{
    ide::Cursor const at = session.cursor_in(params);
    std::optional<ide::Hover> const found = ide::hover(at);
    if (!found) {
        return nullptr;
    }
    std::string text =
        session.client.has_markdown ? fmt::format("```janus\n{}\n```", found->code) : found->code;
    if (!found->text.empty()) {
        text += "\n\n" + found->text;
    }
    return Object{{"contents", session.markup(text)},
                  {"range", session.positions(at.source()).range(found->span)}};
}

Json inlay_hints(Session& session, Json const& params)
{
    constexpr int type_hint = 1;
    ide::Cursor const at = session.file_in(params);
    Positions const positions = session.positions(at.source());
    Array hints;
    source::Span const range = positions.span(member(params, "range"));
    for (auto const& hint : ide::inlay_types(at.program, range)) {
        hints.push_back(Object{{"position", positions.position(hint.offset)},
                               {"label", ": " + hint.type},
                               {"kind", type_hint}});
    }
    for (auto const& [offset, reason] : ide::inlay_copies(at.program, range)) {
        hints.push_back(Object{{"position", positions.position(offset)},
                               {"label", "copy"},
                               {"tooltip", fmt::format("Each iteration copies this. {}", reason)},
                               {"paddingRight", true}});
    }
    return hints;
}

Json semantic_tokens(Session& session, Json const& params)
{
    ide::Cursor const at = session.file_in(params);
    Positions const positions = session.positions(at.source());
    Array data;
    std::uint32_t last_line = 0;
    std::uint32_t last_column = 0;
    for (ide::ColouredName const& name : ide::name_colours(at.program, at.file)) {
        std::uint32_t const line = positions.line(name.span.begin);
        std::uint32_t const column = positions.column(name.span.begin);
        auto const type = std::ranges::find(token_types, protocol_kinds(name.kind).token_type);
        int const modifiers = (name.is_declaration ? 1 : 0) |
                              (name.kind == ide::Kind::constant ? 2 : 0) |
                              (name.is_built_in ? 4 : 0) | (name.waits ? 8 : 0);
        // Each position is relative to the previous token. Names are ASCII, so bytes are columns.
        data.emplace_back(line - last_line);
        data.emplace_back(line == last_line ? column - last_column : column);
        data.emplace_back(name.span.size());
        data.emplace_back(type - token_types.begin());
        data.emplace_back(modifiers);
        last_line = line;
        last_column = column;
    }
    return Object{{"data", std::move(data)}};
}

Json code_lenses(Session& session, Json const& params)
{
    ide::Cursor const at = session.file_in(params);
    ProgramFiles const& program = session.programs.of_file(session.path_in(params)).files();
    // This is plain `janusc` if the folder of janus-lsp is unknown.
    std::string const executable = platform::own_executable().replace_filename("janusc").string();
    Array lenses;
    auto const add = [&](source::Span span, Object command, std::string_view name,
                         Array arguments) {
        command["arguments"].emplace_array().push_back(
            Object{{"cwd", program.folder},
                   {"program", executable},
                   {"args", std::move(arguments)},
                   {"name", std::string(name)},
                   {"uri", session.documents.uri_of(at.source().path())}});
        Object const range =
            session.positions(at.source()).range({at.file, span.begin, span.begin});
        lenses.push_back(Object{{"range", range}, {"command", std::move(command)}});
    };
    ast::Module const& syntax = at.program.syntax(at.file);
    if (std::optional<source::Span> const start = ide::find_start(syntax)) {
        add(*start, {{"title", "Run"}, {"command", "janus.run"}}, "main",
            janusc_arguments("run", program, at.source().path()));
    }
    for (ast::Test const* const test : ide::find_tests(syntax.items)) {
        Array arguments = janusc_arguments("test", program, at.source().path());
        arguments.emplace_back("--filter");
        arguments.emplace_back(test->title);
        add(test->span, {{"title", "Run test"}, {"command", "janus.runTest"}}, test->title,
            arguments);
        arguments.emplace_back("--sim");
        add(test->span, {{"title", "Simulate"}, {"command", "janus.simulateTest"}}, test->title,
            arguments);
    }
    return lenses;
}

} // namespace janus::lsp

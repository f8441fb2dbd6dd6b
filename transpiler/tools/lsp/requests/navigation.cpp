#include "ide/navigation/definition.hpp"
#include "ide/navigation/references.hpp"
#include "lsp/prelude_files.hpp"
#include "lsp/requests/requests.hpp"
#include "lsp/uri.hpp"

namespace janus::lsp {

namespace {

using Spans = std::vector<source::Span>;

/// Runs `search(program, target)` in every program that contains the target's declaration, and
/// returns the locations without duplicates.
template <class Search>
Array search_all_programs(Session& session, ide::Cursor const& at, semantics::Target const& target,
                          Search const& search)
{
    Array locations;
    std::set<std::pair<std::string, std::uint32_t>> seen;
    auto const add_results = [&](driver::Workspace& program, semantics::Target const& own_target) {
        for (source::Span const span : search(program, own_target)) {
            source::SourceFile const& file = program.sources()[span.file];
            if (seen.emplace(real_path(file.path()), span.begin).second) {
                locations.push_back(session.location(file, span));
            }
        }
    };
    add_results(at.program, target);
    for (auto const& [other, files] : session.in_other_programs(at, target)) {
        if (semantics::Reference const* const name = ide::reference_under(other)) {
            add_results(other.program, name->target);
        }
    }
    return locations;
}

} // namespace

Json definition(Session& session, Json const& params)
{
    if (auto const place =
            ide::find_cpp_declaration(session.cursor_in(params), session.documents)) {
        return session.location(place->file, place->span);
    }
    return declaration(session, params);
}

Json declaration(Session& session, Json const& params)
{
    std::optional<ide::Location> const name = ide::find_declaration(session.cursor_in(params));
    if (!name) {
        return nullptr;
    }
    if (name->is_in_prelude) {
        return Object{{"uri", uri_of_path(write_prelude_file(*name->file))},
                      {"range", session.positions(*name->file).range(name->span)}};
    }
    return session.location(*name->file, name->span);
}

Json implementation(Session& session, Json const& params)
{
    ide::Cursor const at = session.cursor_in(params);
    if (semantics::Case const* const message = ide::message_at(at)) {
        auto const find = ide::is_in_arm(at) ? &ide::find_senders : &ide::find_handlers;
        return search_all_programs(
            session, at, message, [&](driver::Workspace& program, semantics::Target const& target) {
                auto const* const own = ide::target_as<semantics::Case>(target);
                return own ? find(program, *own) : Spans{};
            });
    }
    semantics::Reference const* const name = ide::reference_under(at);
    if (!name) {
        return nullptr;
    }
    return search_all_programs(session, at, name->target, &ide::find_implementations);
}

Json references(Session& session, Json const& params)
{
    ide::Cursor const at = session.cursor_in(params);
    semantics::Reference const* const name = ide::reference_under(at);
    if (!name) {
        return nullptr;
    }
    bool const includes_declaration = is_true_at(params, "context.includeDeclaration");
    return search_all_programs(session, at, name->target,
                               [&](driver::Workspace& program, semantics::Target const& target) {
                                   Spans spans;
                                   for (semantics::Reference const& found :
                                        ide::find_references(program, target)) {
                                       if (includes_declaration || !found.is_definition) {
                                           spans.push_back(found.span);
                                       }
                                   }
                                   return spans;
                               });
}

Json document_highlight(Session& session, Json const& params)
{
    ide::Cursor const at = session.cursor_in(params);
    Array highlights;
    if (semantics::Reference const* const name = ide::reference_under(at)) {
        for (auto const& found : ide::find_references(at.program, name->target, at.file)) {
            highlights.push_back(
                Object{{"range", session.positions(at.source()).range(found.span)}});
        }
    }
    return highlights;
}

} // namespace janus::lsp

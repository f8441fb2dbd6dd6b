#include "ide/completion/completion.hpp"
#include "lsp/requests/kinds.hpp"
#include "lsp/requests/requests.hpp"

#include <filesystem>
#include <fmt/format.h>

namespace janus::lsp {

namespace {

Array parameter_labels(Client const& client, ide::Signature const& signature)
{
    // Eglot counts these offsets in characters even if positions are in bytes, so the text of each
    // parameter is sent if the two differ.
    std::string const text = signature.text();
    bool const has_offsets =
        client.has_parameter_offsets &&
        column_count(text, client.encoding) == column_count(text, Encoding::utf16);
    Array labels;
    std::uint32_t begin = column_count(signature.before, client.encoding);
    for (std::string const& parameter : signature.parameters) {
        std::uint32_t const end = begin + column_count(parameter, client.encoding);
        labels.push_back(has_offsets ? Object{{"label", Array{begin, end}}}
                                     : Object{{"label", parameter}});
        begin = end + column_count(", ", client.encoding);
    }
    return labels;
}

/// Returns the packages that a file may import if `below` is empty, and otherwise the modules in a
/// folder of one of them, such as `geo/`.
std::vector<std::string> names_in_packages(Session& session, driver::Packages const& packages,
                                           source::SourceFile const& file, std::string const& below)
{
    if (below.empty() && !packages.empty()) {
        driver::Package const* const own = driver::package_of_module(packages, file.module_path());
        return (own ? *own : packages.front()).dependencies;
    }
    std::vector<std::string> names;
    if (driver::Package const* const package = driver::package_of_module(packages, below)) {
        for (std::string const& module : session.documents.sources_in(
                 real_path(package->module_root() + below.substr(package->name.size())))) {
            if (module != real_path(package->entry)) {
                names.push_back(std::filesystem::path{module}.stem());
            }
        }
    }
    return names;
}

} // namespace

Json completion(Session& session, Json const& params)
{
    constexpr int plain_text = 1;
    constexpr int snippet = 2;
    ide::Cursor const at = session.cursor_in(params);
    ide::Completions const found = ide::complete(at, [&](std::string const& below) {
        std::filesystem::path const own = at.source().path();
        std::vector<std::string> names = names_in_packages(
            session, session.programs.of_file(session.path_in(params)).files().packages,
            at.source(), below);
        for (std::filesystem::path const file :
             session.documents.sources_in(real_path((own.parent_path() / below).string()))) {
            if (file != own) {
                names.push_back(file.stem().string());
            }
        }
        return names;
    });
    Object const range = session.positions(at.source()).range(found.replaced);
    Array items;
    for (ide::Completion const& one : found.items) {
        bool const is_snippet = session.client.has_snippets && !one.snippet.empty();
        Object item{{"label", one.name},
                    {"kind", protocol_kinds(one.kind).completion},
                    {"sortText", fmt::format("{:04}", items.size())},
                    {"insertTextFormat", is_snippet ? snippet : plain_text},
                    {"textEdit",
                     Object{{"range", range}, {"newText", is_snippet ? one.snippet : one.text}}}};
        if (!one.detail.empty()) {
            item["detail"] = one.detail;
        }
        if (!one.documentation.empty()) {
            item["documentation"] = session.markup(one.documentation);
        }
        items.push_back(std::move(item));
    }
    return Object{{"isIncomplete", found.is_cut}, {"items", std::move(items)}};
}

Json signature_help(Session& session, Json const& params)
{
    std::vector<ide::SignatureHelp> const overloads =
        ide::signature_help(session.cursor_in(params));
    if (overloads.empty()) {
        return nullptr;
    }
    Array signatures;
    for (ide::SignatureHelp const& one : overloads) {
        Object signature{{"label", one.signature.text()},
                         {"parameters", parameter_labels(session.client, one.signature)},
                         {"activeParameter", one.active}};
        if (!one.documentation.empty()) {
            signature["documentation"] = session.markup(one.documentation);
        }
        signatures.push_back(std::move(signature));
    }
    return Object{{"signatures", std::move(signatures)},
                  {"activeSignature", 0},
                  {"activeParameter", overloads.front().active}};
}

} // namespace janus::lsp

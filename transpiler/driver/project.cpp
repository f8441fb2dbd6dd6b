#include "driver/project.hpp"

#include "driver/disk.hpp"

#include <cstdlib>
#include <fmt/format.h>
#include <toml_library.hpp>

namespace janus::driver {

namespace {

constexpr char const* project_file = "janus.toml";

[[noreturn]] void refuse(toml::node const& node, std::string_view problem)
{
    throw ProjectError(fmt::format("{}:{}: {}", project_file, node.source().begin.line, problem));
}

/// Returns the empty string unless the node is a string that can be a path.
std::string path_in(toml::node const& node)
{
    std::string const text = node.value_exact<std::string>().value_or("");
    return text.find('\0') == text.npos ? text : "";
}

std::string name_in(toml::node const& node)
{
    std::string const name = path_in(node);
    if (name.empty() || name.find('/') != name.npos) {
        refuse(node, "'name' must be a file name without a folder, such as \"shop\"");
    }
    return name;
}

std::string entry_in(toml::node const& node, std::filesystem::path const& folder)
{
    std::string const entry = path_in(node);
    if (!entry.ends_with(".jan")) {
        refuse(node, "'entry' must name a Janus file, such as \"src/main.jan\"");
    }
    if (!Disk{}.exists((folder / entry).string())) {
        refuse(node, "the file that 'entry' names does not exist");
    }
    return entry;
}

std::vector<std::string> imports_in(toml::node const& node, std::filesystem::path const& folder)
{
    if (!node.is_array()) {
        refuse(node, "'imports' must be an array of folders, such as [\"lib\"]");
    }
    std::vector<std::string> folders;
    for (toml::node const& element : *node.as_array()) {
        folders.push_back(path_in(element));
        if (folders.back().empty() || !Disk{}.is_directory((folder / folders.back()).string())) {
            refuse(element, fmt::format("element {} of 'imports' does not name an existing folder",
                                        folders.size()));
        }
    }
    return folders;
}

Components components_in(toml::node const& node)
{
    if (!node.is_array()) {
        refuse(node, "'components' must be an array of names, such as [\"sqlite\", \"net\"]");
    }
    Components components = minimal_components();
    std::size_t position = 0;
    for (toml::node const& element : *node.as_array()) {
        ++position;
        if (!add_component(components, element.value_exact<std::string>().value_or(""))) {
            refuse(element, unknown_component(fmt::format("element {} of 'components'", position)));
        }
    }
    return components;
}

Project project_in(toml::node const& table, std::filesystem::path const& folder)
{
    if (!table.is_table()) {
        refuse(table, "'project' must be a table; write [project] on a line of its own");
    }
    Project project;
    for (auto const& [key, node] : *table.as_table()) {
        if (key == "name") {
            project.name = name_in(node);
        } else if (key == "entry") {
            project.entry = entry_in(node, folder);
        } else if (key == "imports") {
            project.imports = imports_in(node, folder);
        } else if (key == "components") {
            project.components = components_in(node);
        } else if (key == "canonical") {
            if (!node.is_boolean()) {
                refuse(node, "'canonical' must be true or false");
            }
            project.is_canonical = node.value_or(false);
        } else {
            refuse(node, "[project] takes only 'name', 'entry', 'imports', 'components' and "
                         "'canonical'; options of the program belong above it");
        }
    }
    if (project.entry.empty()) {
        refuse(table, "[project] needs a line such as entry = \"src/main.jan\"");
    }
    return project;
}

toml::table parse_file(std::string const& path, std::string_view shown_name)
{
    std::optional<std::string> const text = Disk{}.read(path);
    if (!text) {
        throw ProjectError(fmt::format("cannot read '{}'; it is not a regular file, or its "
                                       "permissions forbid it",
                                       shown_name));
    }
    try {
        return toml::parse(*text);
    } catch (toml::parse_error const& error) {
        throw ProjectError(fmt::format("{}:{}:{}: this is not valid TOML ({})", shown_name,
                                       error.source().begin.line, error.source().begin.column,
                                       toml_description(error)));
    }
}

} // namespace

std::optional<Project> read_project(std::filesystem::path const& folder)
{
    std::string const path = (folder / project_file).string();
    if (!Disk{}.exists(path)) {
        return std::nullopt;
    }
    toml::table const file = parse_file(path, project_file);
    toml::node const* const table = file.get("project");
    return table ? std::optional{project_in(*table, folder)} : std::nullopt;
}

std::string read_configured_store()
{
    char const* const named = std::getenv("JANUS_CONFIG");
    bool const is_named = named != nullptr && *named != '\0';
    if (!is_named && !Disk{}.exists(project_file)) {
        return {};
    }
    // The value of the variable is not shown, because it may be a URL with a password by mistake.
    std::string_view const shown_name = is_named ? "$JANUS_CONFIG" : project_file;
    toml::table const file = parse_file(is_named ? named : project_file, shown_name);
    toml::node const* const store = file.get("store");
    if (store && !store->is_string()) {
        throw ProjectError(fmt::format("{}:{}: 'store' must be a string in quotes", shown_name,
                                       store->source().begin.line));
    }
    return store ? path_in(*store) : std::string();
}

} // namespace janus::driver

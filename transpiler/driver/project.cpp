#include "driver/project.hpp"

#include "diagnostics/nearest_name.hpp"
#include "driver/disk.hpp"
#include "driver/import_path.hpp"
#include "packages/git.hpp"
#include "source/utf8.hpp"

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <toml_library.hpp>

namespace janus::driver {

namespace {

std::string place_of(toml::node const& node)
{
    toml::source_region const& source = node.source();
    return fmt::format("{}:{}", source.path ? *source.path : project_file, source.begin.line);
}

[[noreturn]] void refuse(toml::node const& node, std::string_view problem)
{
    throw ProjectError(fmt::format("{}: {}", place_of(node), problem));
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

std::vector<std::string> clients_in(toml::node const& node)
{
    if (!node.is_array()) {
        refuse(node, "'clients' must be an array of files, such as [\"public/api.js\"]");
    }
    std::vector<std::string> files;
    for (toml::node const& element : *node.as_array()) {
        std::string const& file = files.emplace_back(path_in(element));
        if (!file.ends_with(".ts") && !file.ends_with(".js") && !file.ends_with(".mjs") &&
            !file.ends_with(".json")) {
            refuse(element, fmt::format("element {} of 'clients' must end in .ts, .js or .mjs, or "
                                        "in .json for OpenAPI",
                                        files.size()));
        }
    }
    return files;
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

ManifestList native_list_in(toml::node const& node, NativeKey const& key)
{
    if (!node.is_array()) {
        refuse(node,
               fmt::format("'{}' must be an array, and each element {}", key.name, key.expected));
    }
    ManifestList values;
    for (toml::node const& element : *node.as_array()) {
        values.push_back({path_in(element), place_of(element)});
        if (!key.accepts(values.back().text)) {
            refuse(element, fmt::format("element {} of '{}' must be {}", values.size(), key.name,
                                        key.expected));
        }
    }
    return values;
}

bool flag_in(toml::node const& node, std::string_view key)
{
    if (!node.is_boolean()) {
        refuse(node, fmt::format("'{}' must be true or false", key));
    }
    return node.value_or(false);
}

/// The rule gives each name its own C++ namespace, and its own folder where case is ignored.
void check_package_name(std::string_view name, toml::node const& node)
{
    if (name.empty() || name.front() < 'a' || name.back() == '_' || name.find("__") != name.npos ||
        name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != name.npos) {
        refuse(node, "a package needs a name such as \"geo_shapes\", which begins with a small "
                     "letter and has only small letters and digits, joined by single underscores");
    }
    if (name == "std" || name == "janus") {
        refuse(node, fmt::format("the name `{}` is reserved; give the package another name", name));
    }
}

GitCommit git_commit_in(toml::table const& table)
{
    toml::node const& url = *table.get("git");
    GitCommit git{path_in(url), table["commit"].value_exact<std::string>().value_or("")};
    if (std::string_view const problem = git_url_problem(git.url); !problem.empty()) {
        refuse(url, problem);
    }
    for (char& digit : git.commit) {
        digit = static_cast<char>(std::tolower(static_cast<unsigned char>(digit)));
    }
    // These are the lengths of SHA-1 and SHA-256.
    if ((git.commit.size() != 40 && git.commit.size() != 64) ||
        git.commit.find_first_not_of("0123456789abcdef") != std::string::npos) {
        refuse(url, "'git' needs a 'commit' with the full hash, because a branch or a tag can "
                    "change; `git ls-remote URL` lists the hashes");
    }
    return git;
}

std::vector<std::string_view> project_keys(bool is_package)
{
    std::vector<std::string_view> keys{"name", "entry"};
    if (!is_package) {
        keys.insert(keys.end(), {"imports", "clients", "components"});
    }
    std::ranges::transform(native_keys(), std::back_inserter(keys), &NativeKey::name);
    return keys;
}

/// janusc cannot tell whether a key is an option, because a program declares settings of its own.
constexpr std::string_view remove_or_move =
    "remove this key, or move it above the first table if it is an option of the program";

/// Refuses `key`, which is not among the `known` keys of `table`. The message suggests the missing
/// key that is spelt most like it, or else gives `advice`. It shows `key` only if that is a plain
/// name, because a key in quotes can be a URL with a password.
[[noreturn]] void refuse_key(toml::table const& table, std::string_view key, std::string_view title,
                             std::vector<std::string_view> known, std::string_view advice)
{
    std::string rule = fmt::format("{} takes only '{}'", title, fmt::join(known, "', '"));
    if (std::ranges::all_of(key,
                            [](unsigned char one) { return std::islower(one) || one == '_'; })) {
        rule += fmt::format(", and not '{}'", key);
    }
    std::erase_if(known, [&](std::string_view name) { return table.contains(name); });
    std::string_view const nearest = diagnostics::nearest_name(key, known);
    refuse(*table.get(key), nearest.empty() ? fmt::format("{}; {}", rule, advice)
                                            : fmt::format("{}; did you mean '{}'?", rule, nearest));
}

Dependency dependency_in(std::string_view name, toml::node const& node)
{
    toml::table const* const table = node.as_table();
    if (!table && std::ranges::count(project_keys(false), name) != 0) {
        refuse(node,
               fmt::format("'{}' is not a dependency; move it under [project] or [package]", name));
    }
    if (!table || !(table->contains("path") || table->contains("git"))) {
        refuse(node,
               fmt::format("a dependency must be {{ path = \"FOLDER\" }} or {{ git = \"URL\", "
                           "commit = \"HASH\" }}; otherwise {}",
                           remove_or_move));
    }
    check_package_name(name, node);
    Dependency dependency{std::string{name}, place_of(node)};
    if (table->contains("git")) {
        dependency.git = git_commit_in(*table);
    }
    for (auto const& [key, value] : *table) {
        if (key == "path") {
            dependency.folder = path_in(value);
            if (!is_plain_path(dependency.folder)) {
                refuse(value,
                       "'path' must be a folder, such as \"../geo\"; a URL belongs in 'git'");
            }
        } else if (key == "override") {
            dependency.overrides = flag_in(value, key.str());
        } else if (key == "commit" && !dependency.git) {
            refuse(value, "'commit' needs 'git'; add the URL, or remove 'commit'");
        } else if (key != "git" && key != "commit") {
            refuse_key(*table, key.str(), "a dependency", {"path", "override", "git", "commit"},
                       remove_or_move);
        }
    }
    return dependency;
}

Project project_in(toml::node const& table, std::string_view title,
                   std::filesystem::path const& folder)
{
    if (!table.is_table()) {
        refuse(table,
               fmt::format("'{0}' must be a table; write [{0}] on a line of its own", title));
    }
    Project project;
    project.is_package = title == "package";
    for (auto const& [key, node] : *table.as_table()) {
        auto const native = std::ranges::find(native_keys(), key.str(), &NativeKey::name);
        if (key == "name") {
            project.name = name_in(node);
        } else if (key == "entry") {
            if (project.is_package && !is_below(".", tidy_path(path_in(node)))) {
                refuse(node, "'entry' must be in the folder of the package");
            }
            project.entry = entry_in(node, folder);
        } else if (key == "imports" && !project.is_package) {
            project.imports = imports_in(node, folder);
        } else if (key == "clients" && !project.is_package) {
            project.clients = clients_in(node);
        } else if (key == "components" && !project.is_package) {
            project.components = components_in(node);
        } else if (native != native_keys().end()) {
            project.native.*native->list = native_list_in(node, *native);
        } else if (node.at_path("path") || node.at_path("git") || key == "dependencies") {
            refuse(node, "dependencies belong in a table of their own; write [dependencies], and "
                         "below it lines such as geo = { path = \"../geo\" }");
        } else {
            refuse_key(*table.as_table(), key.str(), fmt::format("[{}]", title),
                       project_keys(project.is_package),
                       project.is_package ? "remove this key" : remove_or_move);
        }
    }
    if (project.is_package) {
        toml::node const* const name = table.as_table()->get("name");
        check_package_name(project.name, name ? *name : table);
    }
    if (project.entry.empty()) {
        refuse(table, fmt::format("[{}] needs a line such as entry = \"src/{}.jan\"", title,
                                  project.is_package ? project.name : "main"));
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
    if (auto const problem = source::encoding_problem(*text); !problem.empty()) {
        throw ProjectError(fmt::format("cannot read '{}': {}", shown_name, problem));
    }
    try {
        return toml::parse(*text, shown_name);
    } catch (toml::parse_error const& error) {
        throw ProjectError(fmt::format("{}:{}:{}: this is not valid TOML ({})", shown_name,
                                       error.source().begin.line, error.source().begin.column,
                                       toml_description(error)));
    }
}

} // namespace

std::optional<Project> read_project(std::filesystem::path const& folder,
                                    std::string const& shown_name)
{
    std::string const path = (folder / project_file).string();
    if (!Disk{}.exists(path)) {
        return std::nullopt;
    }
    toml::table const file = parse_file(path, shown_name);
    for (auto const& [key, node] : file) {
        auto const title = diagnostics::nearest_name(key, {"project", "dependencies"});
        if (node.is_table() && !title.empty() && !file.contains(title)) {
            refuse(node, fmt::format("this table is unknown; did you mean [{}]?", title));
        }
    }
    // A program may have settings with the names `package` and `dependencies`.
    toml::table const* const package = file["package"].as_table();
    toml::table const* const dependencies = file["dependencies"].as_table();
    toml::node const* const table = package ? package : file.get("project");
    if (package && file.contains("project")) {
        refuse(*package, "write either [project] for a program, or [package] for a library");
    }
    if (!table) {
        if (dependencies) {
            refuse(*dependencies, "[dependencies] needs a [project] or a [package] table");
        }
        return std::nullopt;
    }
    Project project = project_in(*table, package ? "package" : "project", folder);
    project.names_store = file.contains("store");
    if (dependencies) {
        for (auto const& [name, node] : *dependencies) {
            project.dependencies.push_back(dependency_in(name.str(), node));
        }
    }
    return project;
}

Project require_project(std::filesystem::path const& folder)
{
    std::optional<Project> project = read_project(folder);
    if (!project) {
        throw ProjectError("the folder has no janus.toml with a [project] or a [package] table");
    }
    return std::move(*project);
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
    // A path is relative to the file, by the rule that programs follow.
    std::string value = store ? path_in(*store) : std::string();
    std::size_t const start = value.starts_with("sqlite://") ? value.find("//") + 2 : 0;
    if (is_named && value.size() > start && value != "memory" &&
        value.find_first_of(":=", start) == value.npos &&
        value.find_first_of("$~\"' -", start) != start) {
        value.replace(start, value.npos,
                      (std::filesystem::path(named).parent_path() / value.substr(start)).string());
    }
    return value;
}

} // namespace janus::driver

#include "diagnostics/render.hpp"
#include "driver/commands.hpp"
#include "driver/project_tests.hpp"
#include "packages/git.hpp"
#include "packages/package_graph.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <iostream>

namespace janus::driver {

namespace {

std::string package_json(Package const& package)
{
    using diagnostics::json_string;
    std::string text = fmt::format(R"({{"name": {}, "folder": {})", json_string(package.name),
                                   json_string(package.folder));
    std::vector<std::string> items;
    auto const end_list = [&](std::string_view key) {
        text += fmt::format(R"(, "{}": [{}])", key, fmt::join(items, ", "));
        items.clear();
    };
    text += fmt::format(R"(, "source_root": {})", json_string(package.module_root()));
    for (std::string const& name : package.dependencies) {
        items.push_back(json_string(name));
    }
    end_list("dependencies");
    if (!package.name.empty()) {
        for (std::string const& file : find_project_files(package.folder)) {
            items.push_back(fmt::format(R"({{"path": {}, "file": {}}})",
                                        json_string(module_path_in(package, file, "")),
                                        json_string(file)));
        }
    }
    end_list("modules");
    for (NativeKey const& key : native_keys()) {
        for (ManifestValue const& value : package.native.*key.list) {
            items.push_back(json_string(value.text));
        }
        end_list(key.name);
    }
    return text + "}";
}

} // namespace

int fetch_command(CommandLine const& line)
{
    std::filesystem::path const folder = std::filesystem::current_path() / line.project_folder;
    Packages const packages = find_packages(require_project(folder), folder);
    if (line.json) {
        std::vector<std::string> objects;
        for (Package const& package : packages) {
            objects.push_back(package_json(package));
        }
        std::cout << fmt::format("{{\"package_dir\": {}, \"packages\": [\n{}]}}\n",
                                 diagnostics::json_string(fetched_packages_folder().string()),
                                 fmt::join(objects, ",\n"));
    }
    return std::cout.flush() ? 0 : fail("cannot write to standard output");
}

} // namespace janus::driver

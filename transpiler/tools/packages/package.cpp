#include "packages/package.hpp"

#include "driver/import_path.hpp"

#include <algorithm>
#include <filesystem>

namespace janus::driver {

std::string Package::module_root() const
{
    return tidy_path((std::filesystem::path{entry} / "..").string());
}

Package const* find_package(Packages const& packages, std::string const& name)
{
    auto const found = std::ranges::find(packages, name, &Package::name);
    return found == packages.end() || name.empty() ? nullptr : &*found;
}

Package const* package_of_module(Packages const& packages, std::string const& path)
{
    return find_package(packages, path.substr(0, path.find_first_of("/.")));
}

std::string module_path_in(Package const& package, std::string const& file,
                           std::string const& working_folder)
{
    auto const whole = [&](std::string const& path) {
        return tidy_path((std::filesystem::path{working_folder} / path).string());
    };
    if (whole(file) == whole(package.entry)) {
        return package.name;
    }
    std::string const root = whole(package.module_root());
    return package.name + "/" +
           path_below(is_below(root, whole(file)) ? root : whole(package.folder), whole(file));
}

} // namespace janus::driver

#include "build/generated_file.hpp"

#include <algorithm>
#include <string_view>

namespace janus::driver {

std::vector<GeneratedFile const*> included_files(GeneratedFile const& source,
                                                 std::vector<GeneratedFile> const& files)
{
    constexpr std::string_view directive = "\n#include <";
    std::vector<GeneratedFile const*> found{&source};
    for (std::size_t next = 0; next < found.size(); ++next) {
        std::string_view const text = found[next]->text;
        for (std::size_t at = text.find(directive); at != text.npos;
             at = text.find(directive, at)) {
            at += directive.size();
            std::string_view const name = text.substr(at, text.find(">\n", at) - at);
            auto const header = std::ranges::find(files, name, &GeneratedFile::name);
            if (header != files.end() && std::ranges::count(found, &*header) == 0) {
                found.push_back(&*header);
            }
        }
    }
    return found;
}

} // namespace janus::driver

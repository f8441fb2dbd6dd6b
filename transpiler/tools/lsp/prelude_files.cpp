#include "lsp/prelude_files.hpp"

#include "build/build_cache.hpp"
#include "build/output_file.hpp"
#include "driver/import_path.hpp"
#include "lsp/documents.hpp"
#include "lsp/json.hpp"

namespace janus::lsp {

namespace {

std::string const& prelude_folder()
{
    static std::string const folder = real_path(
        (std::filesystem::absolute(driver::BuildCache::default_folder()) / "prelude").string());
    return folder;
}

} // namespace

std::string write_prelude_file(source::SourceFile const& part)
{
    auto const path = std::filesystem::path{prelude_folder()} / JANUS_VERSION / part.path();
    if (driver::read_whole(path) != part.text()) {
        auto const read_only = std::filesystem::perms{0444};
        if (auto const problem = driver::replace_file(path, part.text(), read_only)) {
            throw RequestError(ErrorCode::request_failed,
                               *problem + "; set JANUS_CACHE_DIR to a folder that you can write");
        }
    }
    return path.string();
}

bool is_prelude_file(std::string const& path)
{
    return driver::is_below(prelude_folder(), path);
}

} // namespace janus::lsp

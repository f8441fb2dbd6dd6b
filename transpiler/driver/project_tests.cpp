#include "driver/project_tests.hpp"

#include "driver/disk.hpp"
#include "syntax/lexer/lexer.hpp"

#include <algorithm>

namespace janus::driver {

namespace {

namespace fs = std::filesystem;

/// Looks at tokens instead of parsing, so that a syntax error cannot hide a test. A file that
/// cannot be read or split into tokens may have tests too, and the loader reports it. So may one
/// with a line that begins like a test without a proper title.
bool may_have_tests(std::string const& file)
{
    using syntax::TokenKind;
    std::optional<std::string> text = Disk{}.read(file);
    auto const begins_line = [&](std::string const& start) {
        return text->starts_with(start) || text->find('\n' + start) != text->npos;
    };
    if (!text || begins_line("test ") || begins_line("test(")) {
        return true;
    }
    diagnostics::Diagnostics problems;
    syntax::Lexed const lexed = syntax::lex({0, file, "", std::move(*text)}, problems);
    auto const begins_test = [](TokenKind word, TokenKind title) {
        return (word == TokenKind::word_test || word == TokenKind::word_spec) && is_string(title);
    };
    return !lexed.readable || problems.has_errors() ||
           std::ranges::adjacent_find(lexed.list.kinds, begins_test) != lexed.list.kinds.end();
}

bool is_part_of_project(fs::path const& folder)
{
    auto const has = [&](char const* file) { return Disk{}.exists((folder / file).string()); };
    return folder.filename() != "node_modules" && !has("CMakeCache.txt") && !has("janus.toml");
}

void collect_project_files(fs::path const& folder, std::vector<std::string>& files)
{
    std::error_code error;
    for (fs::directory_iterator at{folder, error}, end; at != end; at.increment(error)) {
        fs::path const path = at->path().lexically_normal();
        if (path.filename().string().starts_with('.')) {
            continue;
        }
        if (!at->is_directory(error)) {
            if (path.extension() == ".jan") {
                files.push_back(path);
            }
        } else if (!at->is_symlink(error) && is_part_of_project(path)) {
            collect_project_files(path, files);
        }
    }
}

} // namespace

std::vector<std::string> find_project_files(fs::path const& folder)
{
    std::vector<std::string> files;
    collect_project_files(folder, files);
    std::ranges::sort(files);
    return files;
}

std::vector<std::string> find_test_files(fs::path const& folder)
{
    std::vector<std::string> files = find_project_files(folder);
    std::erase_if(files, [&](std::string const& file) {
        fs::path const inner = fs::path{file}.lexically_relative(folder.lexically_normal());
        return *inner.begin() != "tests" && !may_have_tests(file);
    });
    return files;
}

} // namespace janus::driver

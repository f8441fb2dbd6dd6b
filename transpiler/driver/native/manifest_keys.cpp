#include "driver/native/manifest_keys.hpp"

#include "build/compiler_flags.hpp"

#include <algorithm>
#include <array>
#include <cctype>

namespace janus::driver {

namespace {

/// Returns whether the text is made of letters, digits and `others`, and is not an option.
bool is_word_with(std::string_view text, std::string_view others)
{
    return !text.empty() && !text.starts_with('-') && std::ranges::all_of(text, [&](char letter) {
        return std::isalnum(static_cast<unsigned char>(letter)) || others.find(letter) != text.npos;
    });
}

bool has_control_character(std::string_view text)
{
    return std::ranges::any_of(text,
                               [](unsigned char letter) { return std::iscntrl(letter) != 0; });
}

bool is_library_entry(std::string_view text)
{
    return is_library_file(text) ? is_plain_path(text) && text.find('/') != text.npos
                                 : is_word_with(text, "_+-.");
}

bool is_pkg_config_entry(std::string_view text)
{
    std::string_view const name = text.substr(0, text.find(' '));
    std::string_view const bound = text.substr(name.size());
    auto const is_bound = [&](std::string_view sign) {
        return bound.starts_with(sign) && is_word_with(bound.substr(sign.size()), "_+-.");
    };
    return is_word_with(name, "_+-.") && !name.ends_with(".pc") &&
           (bound.empty() ||
            std::ranges::any_of(std::array{" >= ", " <= ", " = ", " < ", " > "}, is_bound));
}

bool is_source_entry(std::string_view text)
{
    return is_plain_path(text) && (text.ends_with(".c") || text.ends_with(".cpp") ||
                                   text.ends_with(".cc") || text.ends_with(".cxx"));
}

bool is_define_entry(std::string_view text)
{
    return is_word_with(text.substr(0, text.find('=')), "_") && !has_control_character(text) &&
           text.find(';') == text.npos;
}

} // namespace

bool is_plain_path(std::string_view text)
{
    return !text.empty() && !text.starts_with('-') && text.find_first_of(":;\"") == text.npos &&
           !has_control_character(text);
}

std::span<NativeKey const> native_keys()
{
    static constexpr std::array keys{
        NativeKey{"link", &NativeCode::libraries, &is_library_entry,
                  R"(the name of a library, such as "pq", or its path, such as "./libgeo.a")"},
        NativeKey{"link_folders", &NativeCode::library_folders, &is_plain_path,
                  R"(a folder, such as "lib")"},
        NativeKey{"pkg_config", &NativeCode::pkg_config, &is_pkg_config_entry,
                  R"(a package of pkg-config, such as "zlib" or "zlib >= 1.2")"},
        NativeKey{"include", &NativeCode::include_folders, &is_plain_path,
                  R"(a folder, such as "include")"},
        NativeKey{"sources", &NativeCode::sources, &is_source_entry,
                  "a file that ends in .c, .cpp, .cc or .cxx"},
        NativeKey{"defines", &NativeCode::defines, &is_define_entry,
                  R"(a macro without semicolons, such as "GEO_FAST" or "GEO_LEVEL=2")"}};
    return keys;
}

} // namespace janus::driver

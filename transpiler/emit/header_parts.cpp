#include "emit/header_parts.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace janus::emit {

namespace {

bool is_word_letter(char c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
           static_cast<unsigned char>(c) >= 0x80;
}

std::size_t end_of(std::string_view closing, std::string_view code, std::size_t from)
{
    std::size_t const found = code.find(closing, from);
    return found == code.npos ? code.size() : found + closing.size();
}

/// Returns the end of the comment, literal or other character at `at`, which begins no word.
std::size_t skip_other(std::string_view code, std::size_t at)
{
    char const first = code[at];
    if (first == '/' && code.substr(at).starts_with("//")) {
        return end_of("\n", code, at);
    }
    if (first == '"' && at > 0 && code[at - 1] == 'R') {
        std::string_view const delimiter = code.substr(at + 1, code.find('(', at) - at - 1);
        return end_of(fmt::format("){}\"", delimiter), code, at);
    }
    bool const separates_digits = at > 0 && code[at - 1] >= '0' && code[at - 1] <= '9';
    if (first == '"' || (first == '\'' && !separates_digits)) {
        for (++at; at < code.size() && code[at] != first; ++at) {
            at += code[at] == '\\' ? 1U : 0U;
        }
    }
    return at + 1;
}

/// Returns the end of the template arguments that begin at `at`, or `at` if there are none.
std::size_t skip_arguments(std::string_view code, std::size_t at)
{
    for (int depth = 0; at < code.size() && (depth > 0 || code[at] == '<'); ++at) {
        depth += code[at] == '<' ? 1 : code[at] == '>' ? -1 : 0;
    }
    return at;
}

/// How needed code refers to a name. `listed` means only as an argument of `janus::http_api`.
enum class Need : std::uint8_t { none, listed, used };

} // namespace

std::string joined_parts(ModuleHeader const& header, std::vector<bool> const& is_kept,
                         std::vector<std::size_t>* first_lines)
{
    std::string text = header.head;
    std::string_view open; // the current namespace, if any
    auto const close = [&] {
        text += open.empty() ? "" : fmt::format("\n}}  // namespace {}\n", open);
    };
    HeaderPart::Run run = HeaderPart::Run::none;
    std::size_t counted = 0;
    std::size_t line = 1;
    for (std::size_t at = 0; at < header.parts.size(); ++at) {
        HeaderPart const& part = header.parts[at];
        if (!is_kept[at]) {
            continue;
        }
        std::string_view const wanted = part.is_enclosed ? part.name_space : std::string_view();
        if (wanted != open) {
            close();
            open = wanted;
            text += open.empty() ? "" : fmt::format("\nnamespace {} {{\n", open);
            run = HeaderPart::Run::none;
        }
        bool const continues_run = part.run == run && run != HeaderPart::Run::none;
        run = part.run;
        text += continues_run ? "" : "\n";
        if (first_lines) {
            line += static_cast<std::size_t>(
                std::ranges::count(std::string_view(text).substr(counted), '\n'));
            counted = text.size();
            first_lines->push_back(line);
        }
        text += part.text;
    }
    close();
    return text + header.tail;
}

HeaderReducer::HeaderReducer(std::vector<ModuleHeader> const& headers) : headers_(headers)
{
    for (ModuleHeader const& header : headers) {
        headers_by_path_.emplace(header.module_path, links_.size());
        std::vector<Links>& links = links_.emplace_back(header.parts.size());
        for (std::size_t at = 0; at < links.size(); ++at) {
            if (!header.parts[at].name.empty()) {
                links[at].conditions.push_back(add_name(header.parts[at]));
            }
        }
    }
    for (std::size_t header = 0; header < headers.size(); ++header) {
        for (std::size_t at = 0; at < links_[header].size(); ++at) {
            HeaderPart const& part = headers[header].parts[at];
            Links& links = links_[header][at];
            links.mentions = mentions_in(part.text, part.name_space);
            // A part that repeats its own name does not turn a listed name into a used one.
            std::erase_if(links.mentions, [&](Mention const& mention) {
                return !links.conditions.empty() && mention.name == links.conditions.front();
            });
            for (Mention const& mention : mentions_in(part.subject, part.name_space)) {
                if (names_[mention.name].is_type) {
                    links.conditions.push_back(mention.name);
                }
            }
        }
    }
}

std::size_t HeaderReducer::add_name(HeaderPart const& part)
{
    std::vector<std::size_t>& alike = names_by_word_[part.name];
    for (std::size_t const known : alike) {
        if (names_[known].name_space == part.name_space) {
            names_[known].is_type = names_[known].is_type || part.is_type;
            return known;
        }
    }
    names_.push_back({part.name_space, part.is_type});
    return alike.emplace_back(names_.size() - 1);
}

// Generated code writes the whole namespace before each name of another module. A local variable or
// a field may be mistaken for a declaration of the same name, which only keeps one more part.
auto HeaderReducer::mentions_in(std::string_view code, std::string_view name_space) const
    -> std::vector<Mention>
{
    std::vector<Mention> found;
    std::size_t chain = 0;          // the start of the qualified name that is being read
    std::size_t next = code.npos;   // where the next word of that name would start
    std::size_t end_of_listing = 0; // of the latest `http_api<…>`
    for (std::size_t at = 0; at < code.size();) {
        if (!is_word_letter(code[at])) {
            at = skip_other(code, at);
            continue;
        }
        std::size_t const begin = at;
        while (at < code.size() && is_word_letter(code[at])) {
            ++at;
        }
        std::string_view const word = code.substr(begin, at - begin);
        chain = begin == next ? chain : begin;
        next = code.substr(at).starts_with("::") ? at + 2 : code.npos;
        std::string_view const scope =
            chain == begin ? name_space : code.substr(chain, begin - 2 - chain);
        if (word == "http_api" && scope == "janus") {
            end_of_listing = skip_arguments(code, at);
        } else if (auto const alike = names_by_word_.find(word); alike != names_by_word_.end()) {
            for (std::size_t const name : alike->second) {
                if (names_[name].name_space == scope) {
                    found.push_back({name, begin < end_of_listing});
                }
            }
        }
    }
    return found;
}

std::vector<std::size_t> HeaderReducer::reached_from(std::vector<std::string> modules) const
{
    std::vector<std::size_t> reached;
    std::vector<bool> is_reached(headers_.size());
    for (std::size_t next = 0; next < modules.size(); ++next) {
        auto const found = headers_by_path_.find(modules[next]);
        if (found != headers_by_path_.end() && !is_reached[found->second]) {
            is_reached[found->second] = true;
            std::vector<std::string> const& includes = headers_[found->second].includes;
            modules.insert(modules.end(), includes.begin(), includes.end());
            reached.push_back(found->second);
        }
    }
    return reached;
}

std::vector<ReducedHeader> HeaderReducer::reduce(std::string_view source,
                                                 std::string_view name_space,
                                                 std::vector<std::string> includes) const
{
    std::vector<Need> needs(names_.size());
    auto const note = [&](std::vector<Mention> const& mentions) {
        for (Mention const& mention : mentions) {
            Need& need = needs[mention.name];
            need = std::max(need, mention.is_listed ? Need::listed : Need::used);
        }
    };
    note(mentions_in(source, name_space));
    std::vector<std::size_t> const reached = reached_from(std::move(includes));
    std::vector<std::vector<bool>> is_kept;
    for (std::size_t const header : reached) {
        is_kept.emplace_back(links_[header].size());
    }
    for (bool has_grown = true; std::exchange(has_grown, false);) {
        for (std::size_t at = 0; at < reached.size(); ++at) {
            // Most parts name earlier ones, so going backwards finds them in the same pass.
            for (std::size_t part = is_kept[at].size(); part-- > 0;) {
                Links const& links = links_[reached[at]][part];
                Need const enough =
                    headers_[reached[at]].parts[part].is_interface ? Need::used : Need::listed;
                auto const is_met = [&](std::size_t name) { return needs[name] >= enough; };
                if (!is_kept[at][part] && std::ranges::all_of(links.conditions, is_met)) {
                    is_kept[at][part] = has_grown = true;
                    note(links.mentions);
                }
            }
        }
    }
    std::vector<ReducedHeader> reduced;
    for (std::size_t at = 0; at < reached.size(); ++at) {
        ModuleHeader const& header = headers_[reached[at]];
        reduced.push_back({header.module_path, joined_parts(header, is_kept[at])});
    }
    return reduced;
}

} // namespace janus::emit

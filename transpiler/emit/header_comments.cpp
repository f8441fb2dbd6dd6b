#include "emit/header_comments.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace janus::emit {

namespace cpp = lowering::cpp;

namespace {

/// Returns the name of a declaration and its indented comments, or nothing if it has none.
std::string comment_entry(std::string const& name, cpp::Lines const& comments,
                          cpp::Lines const& more = {})
{
    std::string text;
    for (cpp::Lines const* const lines : {&comments, &more}) {
        for (std::string_view line : *lines) {
            line.remove_prefix(std::min(line.find_first_not_of('/'), line.size()));
            text += line.empty() ? "" : fmt::format("//  {}\n", line);
        }
    }
    return text.empty() ? text : fmt::format("// {}\n{}", name, text);
}

std::string field_comments(std::string const& owner, std::vector<cpp::Field> const& fields)
{
    std::string text;
    for (cpp::Field const& field : fields) {
        text += comment_entry(fmt::format("{}::{}", owner, field.name), field.doc);
    }
    return text;
}

} // namespace

std::string header_comments_text(cpp::Unit const& unit)
{
    std::string text;
    for (cpp::DataType const& type : unit.types) {
        if (type.name_space != unit.name_space) {
            continue;
        }
        text += comment_entry(type.name, type.doc) + field_comments(type.name, type.fields);
        for (cpp::Case const& one : type.cases) {
            std::string const name = fmt::format("{}::{}", type.name, one.name);
            text += comment_entry(name, one.doc) + field_comments(name, one.fields);
        }
    }
    for (cpp::Global const& global : unit.globals) {
        text += global.is_private ? "" : comment_entry(global.name, global.doc);
    }
    for (cpp::Actor const& actor : unit.actors) {
        text += actor.is_opaque() ? "" : comment_entry(actor.name, actor.doc, actor.comments);
    }
    for (cpp::Function const& function : unit.functions) {
        if (function.in_header) {
            text += comment_entry(function.name + "()", function.doc, function.comments);
        }
    }
    return text.empty() ? text
                        : fmt::format("\n// Comments on the declarations in {}.jan.hpp:\n//\n{}",
                                      unit.module_path, text);
}

} // namespace janus::emit

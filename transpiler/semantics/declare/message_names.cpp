#include "semantics/declare/message_names.hpp"

#include "semantics/declare/stored_names.hpp"
#include "semantics/program/text/stored_names.hpp"

#include <fmt/format.h>

#include <map>
#include <string>

namespace janus::semantics {

namespace {

void read_message_name(Environment& environment, Variants& message,
                       ast::Annotation const& annotation)
{
    std::string_view const text = annotation_text(&annotation);
    // A bracket would be mistaken for the type arguments of a generic message.
    if (annotation.arguments.size() != 1 || !is_valid_stored_name(text) ||
        text.find('[') != std::string_view::npos) {
        environment.report(
            Diagnostic{Code::S2001, annotation.span,
                       fmt::format("invalid arguments for `@{}`", annotation.name.text)}
                .suggest(fmt::format("write `@{}(\"module.Type\")`", annotation.name.text)));
    } else if (annotation.name.text == "was") {
        message.former_names.push_back(text);
    } else if (message.stored_name.empty()) {
        message.stored_name = text;
    } else {
        environment.report(
            Diagnostic{Code::S2001, annotation.span, "this message type already has a name"}
                .suggest("write `@was` for a former name"));
    }
}

bool is_named_by_annotation(Variants const& message)
{
    return !message.stored_name.empty() || !message.former_names.empty();
}

} // namespace

void read_message_names(Environment& environment, Declarations const& declarations)
{
    std::map<std::string, Variants const*> owners;
    for (auto const& declared : declarations.variants) {
        Variants& message = *declared.entity;
        if (ast::Annotation const* const name =
                find_annotation(declared.syntax->annotations, "name");
            name && message.kind == VariantsKind::error) {
            read_message_name(environment, message, *name);
        }
        if (message.kind != VariantsKind::message) {
            continue;
        }
        for (ast::Annotation const& annotation : declared.syntax->annotations) {
            if (annotation.name.text == "name" || annotation.name.text == "was") {
                read_message_name(environment, message, annotation);
            }
        }
        for (std::string const& name : wire_names_of(message)) {
            Variants const& owner = *owners.try_emplace(name, &message).first->second;
            if (&owner != &message &&
                (is_named_by_annotation(owner) || is_named_by_annotation(message))) {
                environment.report(
                    Diagnostic{Code::S0008, message.span,
                               fmt::format("`{}` and `{}` are both known to other nodes as `{}`",
                                           owner.name, message.name, name)}
                        .at(owner.span, fmt::format("`{}` declared here", owner.name))
                        .suggest("give one of them another name with `@name`"));
            }
        }
    }
}

} // namespace janus::semantics

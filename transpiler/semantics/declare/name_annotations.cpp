// Reads `@was`, `@tag`, `@name` and `@json`.

#include "semantics/declare/name_annotations.hpp"

#include "semantics/program/report.hpp"
#include "semantics/program/text/stored_names.hpp"

namespace janus::semantics {

// -- stored names

constexpr std::uint32_t max_stored_tag = 0x1FFF'FFFF;

/// Returns the explicit tag, or the folded FNV-1a hash of the name. This must match the runtime's
/// codec.
static std::uint32_t tag_of(StoredName const& one)
{
    std::string_view const key = one.stored_as.empty() ? one.name : one.stored_as;
    if (key.starts_with('#')) {
        return static_cast<std::uint32_t>(std::stoul(std::string(key.substr(1))));
    }
    std::uint32_t hash = 2166136261u;
    for (char const byte : key) {
        hash = (hash ^ static_cast<unsigned char>(byte)) * 16777619u;
    }
    std::uint32_t const tag = (hash ^ (hash >> 29)) & max_stored_tag;
    return tag == 0 ? 1 : tag;
}

static std::string_view one_name(Environment& environment, ast::Annotation const& annotation)
{
    if (annotation.name.text == "was") {
        std::string_view const text = annotation_text(&annotation);
        if (annotation.arguments.size() == 1 && !annotation.arguments[0].name &&
            is_valid_stored_name(text)) {
            return text;
        }
    } else if (annotation.arguments.size() == 1) {
        auto const* number = ast::get_if<ast::IntLiteral>(annotation.arguments[0].value);
        if (number && !number->high && number->low > 0 && number->low <= max_stored_tag) {
            return environment.keep("#" + std::to_string(number->low));
        }
    }
    bool const tag = annotation.name.text == "tag";
    environment.report(
        diagnostic(Code::S2001, annotation.span, "invalid arguments for `@{}`",
                   annotation.name.text)
            .suggest(tag ? fmt::format("write `@tag(7)`, with a number up to {}", max_stored_tag)
                         : "write `@was(\"old_name\")`"));
    return {};
}

bool is_valid_stored_name(std::string_view name)
{
    return name.find_first_of("#@") != 0 && !name.empty() &&
           std::ranges::none_of(
               name, [](unsigned char byte) { return byte < ' ' || byte == '"' || byte == '\\'; });
}

std::string_view read_stored_name(Environment& environment, ast::List<ast::Annotation> annotations)
{
    std::string_view found;
    for (ast::Annotation const& annotation : annotations) {
        if (annotation.name.text != "was" && annotation.name.text != "tag") {
            continue;
        }
        if (!found.empty()) {
            environment.report(
                diagnostic(Code::S2001, annotation.span, "this already has a stored name")
                    .suggest("keep only the name or tag that it was first stored under"));
        } else {
            found = one_name(environment, annotation);
        }
    }
    return found;
}

void check_stored_names(Environment& environment, std::vector<StoredName> const& names)
{
    std::map<std::uint32_t, StoredName const*> taken;
    for (StoredName const& one : names) {
        auto const [entry, fresh] = taken.emplace(tag_of(one), &one);
        if (fresh || entry->second->name == one.name) {
            continue;
        }
        environment.report(
            diagnostic(Code::S0008, one.span, "`{}` is stored under the same tag as `{}`", one.name,
                       entry->second->name)
                .at(entry->second->span, fmt::format("`{}` declared here", entry->second->name))
                .suggest("give one of them another tag: `@tag(n)`"));
    }
}

// -- message names

static void read_message_name(Environment& environment, Variants& message,
                              ast::Annotation const& annotation)
{
    std::string_view const text = annotation_text(&annotation);
    // A bracket would be mistaken for the type arguments of a generic message.
    if (annotation.arguments.size() != 1 || !is_valid_stored_name(text) ||
        text.find('[') != std::string_view::npos) {
        environment.report(
            diagnostic(Code::S2001, annotation.span, "invalid arguments for `@{}`",
                       annotation.name.text)
                .suggest(fmt::format("write `@{}(\"module.Type\")`", annotation.name.text)));
    } else if (annotation.name.text == "was") {
        message.former_names.push_back(text);
    } else if (message.stored_name.empty()) {
        message.stored_name = text;
    } else {
        environment.report(
            diagnostic(Code::S2001, annotation.span, "this message type already has a name")
                .suggest("write `@was` for a former name"));
    }
}

static bool is_named_by_annotation(Variants const& message)
{
    return !message.stored_name.empty() || !message.former_names.empty();
}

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
                    diagnostic(Code::S0008, message.span,
                               "`{}` and `{}` are both known to other nodes as `{}`", owner.name,
                               message.name, name)
                        .at(owner.span, fmt::format("`{}` declared here", owner.name))
                        .suggest("give one of them another name with `@name`"));
            }
        }
    }
}

// -- JSON names

static std::string_view read_json_name(Environment& environment,
                                       ast::List<ast::Annotation> annotations)
{
    std::string_view name;
    for (ast::Annotation const& annotation : annotations) {
        if (annotation.name.text != "json") {
            continue;
        }
        std::string_view const text = annotation_text(&annotation);
        if (annotation.arguments.size() != 1 || text.empty() || text.find('\0') != text.npos) {
            environment.report(diagnostic(Code::S2001, annotation.span, "`@json` needs one name")
                                   .suggest("write `@json(\"otherName\")`"));
        } else if (!name.empty()) {
            environment.report(Code::S2001, annotation.span, "this already has a name in JSON");
        } else {
            name = text;
        }
    }
    return name;
}

/// `parts` are the fields or the cases that `syntax` declares.
template <class Parts, class Syntax>
static void read_json_names_of(Environment& environment, Parts& parts, Syntax syntax)
{
    std::map<std::string_view, std::size_t> taken;
    for (std::size_t at = 0; at < parts.size(); ++at) {
        auto& part = parts[at];
        part.json_name = read_json_name(environment, syntax[at].annotations);
        std::string_view const name = part.json_name.empty() ? part.name : part.json_name;
        auto const& first = parts[taken.emplace(name, at).first->second];
        if (first.name != part.name) {
            environment.report(diagnostic(Code::S0008, part.span,
                                          "`{}` and `{}` are both called \"{}\" in JSON",
                                          first.name, part.name, name)
                                   .at(first.span, fmt::format("`{}` declared here", first.name)));
        }
    }
}

/// Reports a case whose fields cannot share an object with the tag.
static void check_tagged_case(Environment& environment, Case const& one, std::string_view tag)
{
    auto const check = [&](auto const& fields) {
        for (Field const& field : fields) {
            if ((field.json_name.empty() ? field.name : field.json_name) == tag) {
                environment.report(
                    diagnostic(Code::S0008, one.span,
                               "the tag and a field of `{}` are both called \"{}\" in JSON",
                               one.name, tag)
                        .at(field.span, "the field is declared here")
                        .suggest("remove the field, or rename it with `@json(\"otherName\")`"));
            }
        }
    };
    if (!one.tuple || one.fields.empty()) {
        return check(one.fields);
    }
    TypeRef const payload = one.fields[0].type;
    if (one.fields.size() == 1 && payload->structure && !payload->structure->builtin) {
        check(payload->structure->fields);
    } else if (payload->kind != TypeKind::error) {
        environment.report(
            diagnostic(Code::S2030, one.span,
                       "the payload of `{}` has no names to write beside the tag", one.name)
                .suggest(fmt::format(
                    "name its fields, as in `{} {{ value: {} }}`, or give it one struct", one.name,
                    to_string(payload))));
    }
}

static void read_json_tag(Environment& environment, Variants& variants,
                          ast::Annotation const& annotation)
{
    bool const is_named =
        annotation.arguments.size() == 1 && annotation.arguments[0].name.text == "tag";
    auto const* const tag =
        is_named ? ast::get_if<ast::StringLiteral>(annotation.arguments[0].value) : nullptr;
    if (!tag || tag->value.empty() || tag->value.find('\0') != tag->value.npos ||
        !variants.json_tag.empty()) {
        return environment.report(
            diagnostic(Code::S2001, annotation.span, "`@json` on a type needs one tag")
                .suggest("write `@json(tag: \"type\")`"));
    }
    if (variants.kind == VariantsKind::flags) {
        return environment.report(
            Code::S2030, annotation.span,
            "flags cannot have a tag, because a value may have several names");
    }
    variants.json_tag = tag->value;
    for (Case const& one : variants.cases) {
        check_tagged_case(environment, one, variants.json_tag);
    }
}

void read_json_names(Environment& environment, Struct& structure, ast::Struct const& syntax)
{
    read_json_names_of(environment, structure.fields, syntax.fields);
}

void read_json_names(Environment& environment, Variants& variants, ast::Variants const& syntax)
{
    read_json_names_of(environment, variants.cases, syntax.variants);
    for (std::size_t at = 0; at < variants.cases.size(); ++at) {
        Case& one = variants.cases[at];
        read_json_names_of(environment, one.fields, syntax.variants[at].fields);
        for (Field const& field : one.fields) {
            if (one.tuple && !field.json_name.empty()) {
                environment.report(Code::S2001, field.span,
                                   "`@json` cannot be used on a positional field");
            }
        }
    }
    for (ast::Annotation const& annotation : syntax.annotations) {
        if (annotation.name.text == "json") {
            read_json_tag(environment, variants, annotation);
        }
    }
}

} // namespace janus::semantics

// Looks up annotations, checks where they are written, and reads their arguments.

#include "semantics/declare/annotations.hpp"

#include "semantics/advice/candidates.hpp"
#include "semantics/declare/actor_annotations.hpp"
#include "semantics/program/report.hpp"

#include <array>
#include <limits>

namespace janus::semantics {

// -- lookup

ast::Annotation const* find_annotation(ast::List<ast::Annotation> annotations,
                                       std::string_view name)
{
    for (ast::Annotation const& annotation : annotations) {
        if (annotation.name.text == name) {
            return &annotation;
        }
    }
    return nullptr;
}

std::string_view annotation_text(ast::Annotation const* annotation)
{
    if (!annotation || annotation->arguments.empty()) {
        return {};
    }
    auto const* text = ast::get_if<ast::StringLiteral>(annotation->arguments[0].value);
    return text ? text->value : std::string_view{};
}

// -- places

namespace {

/// Returns whether a declaration inside a function becomes a closure, which cannot have steps.
bool is_closure(ast::Decl const& syntax)
{
    auto const* const function = ast::get_if<ast::Function>(&syntax);
    return function && function->generics.empty() && function->owner.empty();
}

/// Walks declarations, and reports each annotation that is not allowed where it is written.
class AnnotationPlaces {
public:
    explicit AnnotationPlaces(Environment& environment) : environment_(environment) {}

    void items(ast::List<ast::Item> items)
    {
        for (ast::Item const& item : items) {
            if (item.kind == ast::ItemKind::statement) {
                check(item.statement->annotations, {});
                if (auto const* nested = ast::get_if<ast::DeclStmt>(item.statement)) {
                    declaration(*nested->declaration);
                }
            }
        }
    }

    void nested(ast::Decl const& syntax)
    {
        if (ast::Annotation const* const mark = find_annotation(syntax.annotations, "settings")) {
            environment_.report(
                diagnostic(Code::P0010, mark->span, "`@settings` is not allowed inside a function")
                    .suggest("move the struct out of the function"));
        } else if (is_closure(syntax)) {
            parameters(ast::as<ast::Function>(syntax).parameters, {});
            check(syntax.annotations, {"requires", "reductions"}, {"simulable"});
        } else {
            declaration(syntax);
        }
    }

private:
    /// Accepts the annotations in `known`. Those in `later` are reported as not implemented yet.
    void check(ast::List<ast::Annotation> annotations, Names const& known, Names const& later = {})
    {
        auto const in = [](Names const& names, std::string_view name) {
            return std::ranges::find(names, name) != names.end();
        };
        for (ast::Annotation const& annotation : annotations) {
            std::string_view const name = annotation.name.text;
            if (in(later, name)) {
                environment_.unsupported(annotation.span,
                                         fmt::format("`@{}` in this position", name),
                                         "write it in front of the `extern func` that is called");
            } else if (!in(known, name)) {
                Names all = known;
                all.insert(all.end(), later.begin(), later.end());
                unknown_annotation(environment_, annotation, all);
            }
        }
    }

    void parameters(ast::List<ast::Parameter> all, Names const& known)
    {
        for (ast::Parameter const& parameter : all) {
            check(parameter.annotations, known);
        }
    }

    void function(ast::Function const& syntax)
    {
        parameters(syntax.parameters, {"was"});
        check(syntax.annotations, {"requires", "reductions", "was"}, {"simulable"});
    }

    void functions(ast::List<ast::Function*> all)
    {
        for (ast::Function const* one : all) {
            function(*one);
        }
    }

    void fields(ast::List<ast::Field> all)
    {
        for (ast::Field const& field : all) {
            // `@json` on a positional field gets a message of its own later.
            check(field.annotations,
                  field.name ? Names{"json", "secret", "tag", "was"} : Names{"json", "secret"});
        }
    }

    void actor(ast::Actor const& syntax)
    {
        parameters(syntax.parameters, {"secret"});
        for (ast::ActorMember const& member : syntax.members) {
            if (member.function) {
                function(*member.function);
            }
            if (member.hook) {
                check(member.hook->annotations, {"reductions"});
                parameters(member.hook->parameters, {});
            }
        }
    }

    void extern_(ast::Extern const& syntax)
    {
        if (syntax.extern_kind == ast::ExternKind::type) {
            bool const is_value = find_annotation(syntax.annotations, "serializable") != nullptr;
            return check(syntax.annotations, is_value ? Names{"serializable"}
                                                      : Names{"borrowed", "free", "serializable"});
        }
        Names known{"blocking", "requires", "simulable"};
        if (syntax.function) {
            known.insert(known.end(), {"borrowed", "free", "independent", "length"});
            parameters(syntax.function->parameters, {"borrowed", "consumed", "free", "independent",
                                                     "invalidates", "kept", "length", "length_of"});
        }
        // A `janus::Task` comes only from a C++ function, and cannot run on the blocking pool.
        if (syntax.function && syntax.has_cpp_name &&
            !find_annotation(syntax.annotations, "blocking")) {
            known.push_back("waits");
        }
        check(syntax.annotations, known);
    }

    void declaration(ast::Decl const& syntax)
    {
        switch (syntax.kind) {
        case ast::DeclKind::actor:
            return actor(ast::as<ast::Actor>(syntax));
        case ast::DeclKind::function:
            return function(ast::as<ast::Function>(syntax));
        case ast::DeclKind::extern_:
            return extern_(ast::as<ast::Extern>(syntax));
        case ast::DeclKind::namespace_:
            check(syntax.annotations, {});
            return items(ast::as<ast::Namespace>(syntax).items);
        case ast::DeclKind::structure:
            fields(ast::as<ast::Struct>(syntax).fields);
            functions(ast::as<ast::Struct>(syntax).methods);
            return check(syntax.annotations, {"opaque", "settings"});
        case ast::DeclKind::test:
            return check(syntax.annotations, {"settings"});
        case ast::DeclKind::variants:
            for (ast::Variant const& variant : ast::as<ast::Variants>(syntax).variants) {
                check(variant.annotations, {"json", "tag", "was"});
                fields(variant.fields);
            }
            if (ast::as<ast::Variants>(syntax).variants_kind == ast::VariantsKind::message) {
                return check(syntax.annotations, {"json", "name", "was"});
            }
            if (ast::as<ast::Variants>(syntax).variants_kind == ast::VariantsKind::error) {
                return check(syntax.annotations, {"json", "name"});
            }
            return check(syntax.annotations, {"json"});
        case ast::DeclKind::trait:
            functions(ast::as<ast::Trait>(syntax).methods);
            break;
        case ast::DeclKind::impl:
            functions(ast::as<ast::Impl>(syntax).methods);
            break;
        case ast::DeclKind::supervisor:
            parameters(ast::as<ast::Supervisor>(syntax).parameters, {"secret"});
            for (ast::SupervisorMember const& member : ast::as<ast::Supervisor>(syntax).members) {
                if (member.function) {
                    function(*member.function);
                }
            }
            break;
        default:
            break;
        }
        check(syntax.annotations, {});
    }

    Environment& environment_;
};

} // namespace

void check_annotation_places(Environment& environment, ast::Module const& module)
{
    AnnotationPlaces{environment}.items(module.items);
}

void check_nested_annotation_places(Environment& environment, ast::Decl const& declaration)
{
    AnnotationPlaces{environment}.nested(declaration);
}

// -- literal options

std::string_view option_word(ast::Expr const* value)
{
    if (auto const* name = ast::get_if<ast::NameExpr>(value)) {
        return name->name.text;
    }
    if (value && value->kind == ast::ExprKind::enum_literal) {
        return ast::as<ast::Literal>(*value).path[0].text;
    }
    return {};
}

std::string option_choices(std::vector<std::string_view> const& words, std::string_view prefix)
{
    std::string text;
    for (std::size_t at = 0; at < words.size(); ++at) {
        text += at == 0 ? "`" : at + 1 == words.size() ? " or `" : ", `";
        text.append(prefix).append(words[at]) += '`';
    }
    return text;
}

std::optional<std::int64_t> literal_milliseconds(ast::Expr const* value)
{
    struct Unit {
        std::string_view name;
        std::uint64_t milliseconds;
    };
    constexpr std::array<Unit, 5> units{{{"millis", 1},
                                         {"seconds", 1000},
                                         {"minutes", 60'000},
                                         {"hours", 3'600'000},
                                         {"days", 86'400'000}}};
    std::uint64_t factor = 1;
    if (auto const* member = ast::get_if<ast::Member>(value)) {
        auto const unit = std::ranges::find_if(
            units, [member](Unit const& one) { return one.name == member->name.text; });
        if (unit == units.end()) {
            return std::nullopt;
        }
        factor = unit->milliseconds;
        value = member->base;
    }
    constexpr std::uint64_t max_value = std::numeric_limits<std::int64_t>::max();
    auto const* number = ast::get_if<ast::IntLiteral>(value);
    if (!number || number->high != 0 || number->low > max_value / factor) {
        return std::nullopt;
    }
    return static_cast<std::int64_t>(number->low * factor);
}

bool report_time_without_unit(Environment& environment, ast::Expr const* value)
{
    auto const* number = ast::get_if<ast::IntLiteral>(value);
    if (number) {
        environment.report(
            diagnostic(Code::S2001, value->span, "this time needs a unit")
                .suggest(
                    fmt::format("write `{0}.millis`, `{0}.seconds` or another unit", number->low)));
    }
    return number != nullptr;
}

// -- C pointers

template <class Node> static Node const* argument_as(ast::Argument const& argument)
{
    return argument.value && !argument.name ? ast::get_if<Node>(argument.value) : nullptr;
}

/// Reads the arguments into `marks`. If they are invalid, returns how the annotation is written.
static std::string_view read_c_arguments(ast::Annotation const& annotation, CMarks& marks)
{
    std::string_view const name = annotation.name.text;
    auto const& arguments = annotation.arguments;
    if (name == "free") {
        auto const* const text =
            arguments.size() == 1 ? argument_as<ast::StringLiteral>(arguments[0]) : nullptr;
        marks.free = text ? text->value : "";
        return is_c_identifier(marks.free) ? "" : "the name of a C function: `@free(\"free\")`";
    }
    if (name == "length") {
        for (ast::Argument const& argument : arguments) {
            if (auto const* const number = argument_as<ast::IntLiteral>(argument)) {
                marks.length = number->low;
            } else if (auto const* const named = argument_as<ast::NameExpr>(argument)) {
                marks.length_name = named->name.text;
            }
        }
        bool const is_valid = arguments.size() == 1 && (marks.length || !marks.length_name.empty());
        return is_valid ? "" : "a number or a name: `@length(32)`";
    }
    if (name == "length_of") {
        for (ast::Argument const& argument : arguments) {
            if (auto const* const named = argument_as<ast::NameExpr>(argument)) {
                marks.length_of.push_back(named->name.text);
            }
        }
        bool const is_valid = !arguments.empty() && marks.length_of.size() == arguments.size();
        return is_valid ? "" : "the names of parameters: `@length_of(data)`";
    }
    return arguments.empty() ? "" : "no arguments";
}

CMarks read_c_marks(Environment& environment, ast::List<ast::Annotation> annotations)
{
    using Use = CMarks::Use;
    static std::map<std::string_view, Use> const known{
        {"borrowed", Use::used},    {"consumed", Use::consumed},       {"free", Use::used},
        {"independent", Use::used}, {"invalidates", Use::invalidates}, {"kept", Use::kept},
        {"length", Use::used},      {"length_of", Use::used}};
    CMarks marks;
    for (ast::Annotation const& annotation : annotations) {
        std::string_view const name = annotation.name.text;
        auto const found = known.find(name);
        if (found == known.end()) {
            continue;
        }
        bool const is_use = found->second != Use::used;
        bool const is_new = marks.written.emplace(name, annotation.span).second;
        if (!is_new || (is_use && marks.use != Use::used) ||
            (marks.has("borrowed") && marks.has("free"))) {
            environment.report(Code::P0010, annotation.span,
                               fmt::format("`@{}` contradicts an annotation before it", name));
        } else if (auto const usage = read_c_arguments(annotation, marks); !usage.empty()) {
            environment.report(Code::P0010, annotation.span,
                               fmt::format("`@{}` takes {}", name, usage));
        }
        marks.use = is_use ? found->second : marks.use;
    }
    return marks;
}

std::shared_ptr<ForeignFunction> read_foreign_function(Environment& environment,
                                                       ast::Extern const& syntax)
{
    ForeignFunction made;
    made.result = read_c_marks(environment, syntax.annotations);
    for (ast::Parameter const& parameter : syntax.function->parameters) {
        made.parameters.push_back(read_c_marks(environment, parameter.annotations));
    }
    return std::make_shared<ForeignFunction>(std::move(made));
}

} // namespace janus::semantics

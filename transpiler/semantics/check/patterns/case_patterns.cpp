// Checks the patterns that name a case or a struct, and the patterns of their fields.

#include "semantics/check/patterns/patterns.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/program/sendable.hpp"

namespace janus::semantics {

// -- cases

bool is_result_pattern(ast::Pattern const* pattern)
{
    auto const* path = pattern ? ast::get_if<ast::PathPattern>(pattern) : nullptr;
    return path && path->path.size() == 1 &&
           (path->path[0].text == "Ok" || path->path[0].text == "Err");
}

bool is_option_pattern(ast::Pattern const* pattern)
{
    if (!pattern) {
        return false;
    }
    if (pattern->kind == ast::PatternKind::either) {
        auto const& parts = static_cast<ast::ManyPattern const*>(pattern)->elements;
        return std::ranges::any_of(parts, is_option_pattern);
    }
    if (pattern->kind == ast::PatternKind::literal) {
        return static_cast<ast::LiteralPattern const*>(pattern)->value->kind ==
               ast::ExprKind::null_literal;
    }
    auto const* path = ast::get_if<ast::PathPattern>(pattern);
    return path && path->path.size() == 1 &&
           (path->path[0].text == "Some" || path->path[0].text == "None");
}

/// Returns whether the path names the type that is being matched, and reports an error otherwise.
bool CasePatterns::check_names_type(ast::Path path, TypeRef type, std::string_view what)
{
    TypeRef const scrutinee = resolve(type);
    ast::Name const name = path.back();
    if (path.size() == 1 && (name.text == "Self" || name.text == "self")) {
        return true;
    }
    Symbol const owner = types().find_path(path);
    bool const one_type = owner.kind == SymbolKind::variants || owner.kind == SymbolKind::structure;
    if (one_type && owner.variants == scrutinee->variants &&
        owner.structure == scrutinee->structure) {
        return true;
    }
    if (owner && !one_type) {
        return owner.is_type(); // an alias is accepted without being resolved
    }
    if (!owner && path.size() == 1 && types().find_named(name.text, {}, name.span)) {
        return true; // a built-in type
    }
    if (!owner) {
        types().unknown(name.text, name.span);
        return false;
    }
    std::string_view const found = owner.variants ? owner.variants->name : owner.structure->name;
    parts_.patterns.report_mismatch(
        name.span, fmt::format("expected {0} of {1}, found {0} of `{2}`", what, show(type), found));
    return false;
}

/// Returns whether the pattern is spelled like a case rather than like a new variable.
static bool names_case(ast::PathPattern const& syntax)
{
    return syntax.positional || syntax.named || syntax.leading_dot || syntax.path.size() > 1 ||
           begins_like_type(syntax.path.back().text);
}

/// Returns "Some", "None", "Ok" or "Err" if the pattern names one of them, also in the form
/// `.ok(v)`. Returns an empty string otherwise.
static std::string_view wrapper_named(ast::PathPattern const& syntax)
{
    struct Spelling {
        std::string_view name;
        std::string_view made;
    };
    static constexpr Spelling spellings[] = {
        {"Some", "some"}, {"None", "none"}, {"Ok", "ok"}, {"Err", "err"}};
    std::string_view const text = syntax.path.back().text;
    for (auto const& [name, made] : spellings) {
        if (syntax.path.size() == 1 &&
            (text == name || (text == made && (syntax.leading_dot || syntax.positional)))) {
            return name;
        }
    }
    return {};
}

/// Returns whether the type has a case with this name, looking through options, results and unions
/// of protocols.
static bool has_case(Inference const& inference, TypeRef type, std::string_view name)
{
    type = inference.resolve(type);
    if (type->kind == TypeKind::variants) {
        return std::ranges::count(type->variants->cases, name, &Case::name) != 0;
    }
    bool const wraps = type->kind == TypeKind::option || type->kind == TypeKind::result ||
                       type->kind == TypeKind::one_of;
    return wraps && std::ranges::any_of(type->arguments, [&](TypeRef part) {
               return has_case(inference, part, name);
           });
}

/// Records what an editor can offer after the last dot of a pattern for the type `scrutinee`.
static void record_pattern_dot(Environment& environment, ModuleScope const& scope, ast::Path path,
                               TypeRef scrutinee)
{
    std::string_view const qualifier = path.size() > 1 ? path.last(2)[0].text : "";
    if (Symbol const module = scope.find_own(qualifier); module.kind == SymbolKind::module) {
        return record_qualifier(environment, path.back().span, module);
    }
    for (TypeRef const part : scrutinee->arguments) {
        if (scrutinee->kind == TypeKind::one_of && part->variants->name == qualifier) {
            return record_receiver(environment, path.back().span, MemberSite::Kind::type, part);
        }
    }
    if (scrutinee->kind == TypeKind::one_of) {
        record_receiver(environment, path.back().span, MemberSite::Kind::type, scrutinee);
    }
}

Pattern* CasePatterns::path_pattern(ast::PathPattern const& syntax, TypeRef type,
                                    bool mutable_bindings)
{
    if (recording(environment_)) {
        record_pattern_dot(environment_, *body_.context.scope, syntax.path, resolve(type));
    }
    TypeRef const scrutinee = resolve(type);
    ast::Name const last = syntax.path.back();
    bool const bare = syntax.path.size() == 1 && !syntax.leading_dot;
    bool const payload = syntax.positional || syntax.named;
    std::string_view const wrapper = wrapper_named(syntax);
    TypeRef const inner = parts_.cases.variants_of_expected(scrutinee);
    if (!wrapper.empty() && (bare || !inner || !parts_.cases.find_case(inner, last.text)) &&
        (scrutinee->kind == TypeKind::option || scrutinee->kind == TypeKind::result)) {
        return wrapper_pattern(syntax, type, wrapper, mutable_bindings);
    }
    bool const is_case = bare && has_case(inference_, scrutinee, last.text);
    if (Pattern* made = is_case ? nullptr : parts_.patterns.constant(syntax, type)) {
        return made;
    }
    if (names_held_error(syntax, scrutinee)) {
        return error_pattern(syntax, type, mutable_bindings);
    }
    if (scrutinee->kind == TypeKind::variants) {
        if (Case const* case_ = parts_.cases.named_case(scrutinee, last)) {
            if (syntax.path.size() > 1 &&
                !check_names_type(syntax.path.first(syntax.path.size() - 1), type, "a case")) {
                return path_pattern(syntax, environment_.error_type(), mutable_bindings);
            }
            return case_or_failure(syntax, type, *case_, mutable_bindings);
        }
    }
    if (scrutinee->kind == TypeKind::one_of) {
        if (Pattern* made = protocol_pattern(syntax, scrutinee, mutable_bindings)) {
            return made;
        }
    }
    bool const misspelt = bare && !is_case && is_misspelt_case(last.text, scrutinee);
    // A case may match the content of an option, as `Red` matches a `?Color`.
    if (scrutinee->kind == TypeKind::option && !misspelt && (payload || !bare || is_case)) {
        return pattern_around(PatternKind::some, syntax.span, type,
                              path_pattern(syntax, scrutinee->arguments[0], mutable_bindings));
    }
    if (bare && !payload && !misspelt && !is_case) {
        return parts_.patterns.variable(syntax, type, mutable_bindings);
    }
    if (scrutinee->kind == TypeKind::error) {
        for (ast::Pattern const* element : syntax.elements) {
            parts_.patterns.pattern(element, scrutinee, mutable_bindings);
        }
        bind_names(syntax.fields, mutable_bindings);
        return parts_.patterns.wildcard(syntax.span, scrutinee);
    }
    if (scrutinee->kind == TypeKind::structure && syntax.named && !syntax.leading_dot &&
        !check_names_type(syntax.path, type, "a value")) {
        bind_names(syntax.fields, mutable_bindings);
        return parts_.patterns.wildcard(syntax.span, environment_.error_type());
    }
    if (scrutinee->kind == TypeKind::structure && syntax.named) {
        return struct_pattern(syntax.fields, type, syntax.span, mutable_bindings);
    }
    if (scrutinee->kind == TypeKind::variants || misspelt) {
        report_no_case(syntax, type);
        return path_pattern(syntax, environment_.error_type(), mutable_bindings);
    }
    parts_.patterns.report_mismatch(syntax.span,
                                    fmt::format("a case pattern cannot match {}", show(type)));
    return path_pattern(syntax, environment_.error_type(), mutable_bindings); // binds its names
}

void CasePatterns::report_no_case(ast::PathPattern const& syntax, TypeRef type)
{
    TypeRef const scrutinee = resolve(type);
    ast::Name const last = syntax.path.back();
    auto problem = diagnostic(Code::S5003, last.span, "{} has no case `{}`", show(type), last.text);
    if (!suggest_nearest(problem, last.text, case_names(scrutinee)) && syntax.positional &&
        !begins_like_type(last.text)) {
        problem.suggest("if the previous arm has several statements, put them in `do … end`");
    }
    if (scrutinee->variants) {
        problem.at(scrutinee->variants->span, "declared here");
    }
    if (!body_.context.scope->is_poisoned(last.text)) {
        report(std::move(problem));
    }
}

/// Returns whether the pattern looks into an `Error`, or names the handler's error in an
/// `AskError`.
bool CasePatterns::names_held_error(ast::PathPattern const& syntax, TypeRef scrutinee)
{
    if (scrutinee->variants != environment_.builtins.ask_error || syntax.path.size() < 2) {
        return scrutinee->kind == TypeKind::open_error && names_case(syntax);
    }
    Variants const* const owner =
        types()
            .find_path(syntax.path.first(syntax.path.size() - 1), /*reports_private=*/true)
            .variants;
    return owner && owner->kind == VariantsKind::error && owner != scrutinee->variants;
}

/// Checks a pattern such as `IoError.NotFound` against a value that may be any error.
Pattern* CasePatterns::error_pattern(ast::PathPattern const& syntax, TypeRef type,
                                     bool mutable_bindings)
{
    Symbol owner;
    if (syntax.path.size() > 1) {
        owner =
            types().find_path(syntax.path.first(syntax.path.size() - 1), /*reports_private=*/true);
    }
    if (owner.variants && owner.variants->kind == VariantsKind::error) {
        if (auto const reason = why_error_stays_local(*owner.variants);
            reason && resolve(type)->kind != TypeKind::open_error) {
            report(diagnostic(Code::S3002, syntax.span,
                              "only the name of a `{}` reaches the caller", owner.variants->name)
                       .note(*reason)
                       .suggest("match `AskError.Failed { name }`, or remove that field"));
        }
        Pattern* made = path_pattern(syntax, parts_.lookup.with_open_arguments(owner, syntax.span),
                                     mutable_bindings);
        if (made->kind == PatternKind::case_) {
            as<CasePattern>(*made).error = std::exchange(made->type, type);
        }
        return made;
    }
    std::string const name(syntax.path.back().text);
    report(
        diagnostic(Code::S5003, syntax.span, "cannot infer which error type `{}` belongs to", name)
            .suggest(fmt::format("qualify it with its type: `SomeError.{}`", name)));
    return path_pattern(syntax, environment_.error_type(), mutable_bindings);
}

/// Checks a case pattern. For the result of a nursery, a bare `error` also matches `cancelled`,
/// unless `cancelled` has its own arm.
Pattern* CasePatterns::case_or_failure(ast::PathPattern const& syntax, TypeRef type,
                                       Case const& case_, bool mutable_bindings)
{
    TypeRef const scrutinee = resolve(type);
    Pattern* made = case_pattern(syntax, type, case_, mutable_bindings);
    if (body_.has_cancelled_arm || syntax.path.back().text != "error" || syntax.positional ||
        syntax.named || scrutinee->variants != environment_.builtins.nursery_result) {
        return made;
    }
    auto* cancelled = pattern_node<CasePattern>(PatternKind::case_, syntax.span, type);
    cancelled->case_ = parts_.cases.find_case(scrutinee, "cancelled");
    auto* either = pattern_node<ManyPattern>(PatternKind::either, syntax.span, type);
    either->elements = list(std::vector<Pattern*>{made, cancelled});
    return either;
}

/// Checks a message pattern of an actor with several protocols. Returns null if none has the case.
Pattern* CasePatterns::protocol_pattern(ast::PathPattern const& syntax, TypeRef type,
                                        bool mutable_bindings)
{
    ast::Name const last = syntax.path.back();
    std::string_view const owner =
        syntax.path.size() > 1 ? syntax.path[syntax.path.size() - 2].text : std::string_view{};
    TypeRef found = nullptr;
    std::size_t place = 0;
    for (std::size_t at = 0; at < type->arguments.size(); ++at) {
        TypeRef const part = type->arguments[at];
        bool const meant = owner.empty() || owner == part->variants->name;
        if (!meant || !parts_.cases.find_case(part, last.text)) {
            continue;
        }
        if (found) {
            report(diagnostic(Code::S0006, syntax.span, "`{}` is a message of both {} and {}",
                              last.text, show(found), show(part))
                       .suggest(fmt::format("qualify it with its protocol: `{}.{}`",
                                            to_string(found), last.text)));
            path_pattern(syntax, found, mutable_bindings); // binds its names
            return parts_.patterns.wildcard(syntax.span, environment_.error_type());
        }
        found = part;
        place = at;
    }
    Pattern* made = found ? path_pattern(syntax, found, mutable_bindings) : nullptr;
    if (made && made->kind == PatternKind::case_) {
        as<CasePattern>(*made).protocol = place;
    }
    return made;
}

Pattern* CasePatterns::wrapper_pattern(ast::PathPattern const& syntax, TypeRef type,
                                       std::string_view name, bool mutable_bindings)
{
    TypeRef const scrutinee = resolve(type);
    bool const option = scrutinee->kind == TypeKind::option;
    // A wrong spelling must not be taken for a variable, or for a case of the value inside.
    if (ast::Name const written = syntax.path.back(); name == "None" || name != written.text) {
        std::string const right{name == "None" ? "null" : name};
        report(
            diagnostic(Code::S5003, written.span, "{} has no case `{}`", show(type), written.text)
                .suggest(fmt::format("write `{}`", right))
                .fix({{{syntax.span.file, syntax.span.begin, written.span.end}, right}}));
        return path_pattern(syntax, environment_.error_type(), mutable_bindings);
    }
    if (option != (name == "Some")) {
        parts_.patterns.report_mismatch(syntax.span,
                                        fmt::format("`{}` cannot match {}", name, show(type)));
        return path_pattern(syntax, environment_.error_type(), mutable_bindings);
    }
    PatternKind const kind = name == "Some" ? PatternKind::some
                             : name == "Ok" ? PatternKind::ok
                                            : PatternKind::error;
    TypeRef const inner = scrutinee->arguments[name == "Err" ? 1 : 0];
    auto* made = pattern_node<ManyPattern>(kind, syntax.span, type);
    if (syntax.elements.size() > 1) {
        parts_.patterns.report_mismatch(syntax.span, fmt::format("`{}` holds one value", name));
        return path_pattern(syntax, environment_.error_type(), mutable_bindings);
    }
    made->elements = list(std::vector<Pattern*>{
        syntax.elements.empty()
            ? parts_.patterns.wildcard(syntax.span, inner)
            : parts_.patterns.pattern(syntax.elements[0], inner, mutable_bindings)});
    return made;
}

// -- fields

/// Binds the names in an invalid pattern, so that their uses are not reported as undefined.
void CasePatterns::bind_names(ast::List<ast::FieldPattern> fields, bool mutable_bindings)
{
    TypeRef const unknown = environment_.error_type();
    for (ast::FieldPattern const& field : fields) {
        if (field.pattern) {
            parts_.patterns.pattern(field.pattern, unknown, mutable_bindings);
        } else if (field.name) {
            parts_.patterns.bind(field.name, unknown, field.name.span, mutable_bindings);
        }
    }
}

/// The struct or case whose fields a pattern names.
struct CasePatterns::FieldOwner {
    std::string name; // as shown in diagnostics
    Span span;
    TypeRef type = nullptr;
    std::vector<Field const*> fields;
};

/// Checks `{ a, b: pattern }`, and stores each subpattern at the index of its field.
NodeList<Pattern*> CasePatterns::field_patterns(ast::List<ast::FieldPattern> written,
                                                FieldOwner const& owner,
                                                std::vector<Pattern*> elements,
                                                bool mutable_bindings)
{
    Names const names = item_names(owner.fields);
    for (ast::FieldPattern const& field : written) {
        if (!field.name) {
            continue;
        }
        auto const found = std::ranges::find(names, field.name.text);
        if (found == names.end()) {
            auto problem = diagnostic(Code::S5003, field.name.span, "{} has no field `{}`",
                                      owner.name, field.name.text);
            suggest_nearest(problem, field.name.text, names);
            if (!body_.context.scope->is_poisoned(field.name.text)) {
                report(problem.at(owner.span, "declared here"));
            }
            parts_.patterns.bind(field.name, environment_.error_type(), field.name.span,
                                 mutable_bindings);
            continue;
        }
        auto const at = static_cast<std::size_t>(found - names.begin());
        parts_.members.use_field(owner.type, *owner.fields[at], field.name.span);
        TypeRef const inner = parts_.members.field_type(owner.type, *owner.fields[at]);
        elements[at] =
            field.pattern
                ? parts_.patterns.pattern(field.pattern, inner, mutable_bindings)
                : parts_.patterns.bind(field.name, inner, field.name.span, mutable_bindings);
    }
    return list(elements);
}

Pattern* CasePatterns::case_pattern(ast::PathPattern const& syntax, TypeRef type, Case const& case_,
                                    bool mutable_bindings)
{
    auto* made = pattern_node<CasePattern>(PatternKind::case_, syntax.span, type);
    made->case_ = &case_;
    TypeRef const owner = resolve(type);
    std::vector<Pattern*> elements(case_.fields.size(), nullptr);
    std::size_t next = 0;
    for (ast::Pattern const* element : syntax.elements) {
        if (element->kind == ast::PatternKind::rest) {
            break;
        }
        if (next >= elements.size()) {
            report(diagnostic(Code::S5003, element->span, "case `{}` holds {}", case_.name,
                              count_with_noun(case_.fields.size(), "value"))
                       .at(case_.span, "declared here"));
            parts_.patterns.pattern(element, environment_.error_type(), mutable_bindings);
            continue;
        }
        elements[next] = parts_.patterns.pattern(
            element, parts_.members.field_type(owner, case_.fields[next]), mutable_bindings);
        ++next;
    }
    FieldOwner whole{fmt::format("case `{}`", case_.name), case_.span, owner, {}};
    for (Field const& field : case_.fields) {
        whole.fields.push_back(&field);
    }
    made->elements = field_patterns(syntax.fields, whole, std::move(elements), mutable_bindings);
    return made;
}

Pattern* CasePatterns::struct_pattern(ast::List<ast::FieldPattern> fields, TypeRef type, Span span,
                                      bool mutable_bindings)
{
    TypeRef const owner = resolve(type);
    if (!has_literals(owner)) {
        if (owner->kind != TypeKind::error) {
            parts_.patterns.report_mismatch(
                span, fmt::format("a struct pattern cannot match {}", show(type)));
        }
        bind_names(fields, mutable_bindings);
        return parts_.patterns.wildcard(span, environment_.error_type());
    }
    Struct& structure = *owner->structure;
    auto* made = pattern_node<StructPattern>(PatternKind::structure, span, type);
    FieldOwner whole{fmt::format("struct `{}`", structure.name), structure.span, owner, {}};
    for (Field const& field : structure.fields) {
        whole.fields.push_back(&field);
    }
    std::vector<Pattern*> elements(structure.fields.size(), nullptr);
    made->elements = field_patterns(fields, whole, std::move(elements), mutable_bindings);
    return made;
}

} // namespace janus::semantics

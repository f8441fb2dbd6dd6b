#include "ide/editing/former_names.hpp"

#include "ide/editing/layout.hpp"
#include "ide/navigation/outline.hpp"
#include "ide/targets.hpp"
#include "ide/tokens.hpp"
#include "semantics/declare/declarations.hpp"
#include "semantics/program/text/schema.hpp"
#include "semantics/program/walk.hpp"
#include "semantics/workflow/rules.hpp"

#include <fmt/format.h>
#include <set>

namespace janus::ide {

using namespace semantics;

namespace {

/// A statement that declares variables which are in scope at a step.
struct StoredDeclaration {
    Span statement;
    Span subject; ///< The value that the variables take apart. It is empty for `var name: Type`.
    Span pattern; ///< May cover only a part of the names.
};

/// Finds what workflows may store: the locals in code with steps, and the statements that declare
/// those which are in scope at a step.
class WorkflowLocals final : Visitor {
public:
    explicit WorkflowLocals(driver::Workspace& program) : users_(*program.environment())
    {
        for (CheckedBody const* const body : users_.bodies()) {
            if (body->handler) {
                for_each_root(*body->handler, *this);
            } else if (body->function) {
                functions.push_back(body->function);
                visit_function(*body->function);
            }
        }
    }

    std::vector<TypeRef> types;
    std::vector<Function const*> functions;
    std::vector<StoredDeclaration> declarations;

private:
    using Visitor::visit;
    void bind(Local& local) override { types.push_back(local.type); }

    void add(Span statement, Expr const* subject, Pattern const* pattern, Expr* scope)
    {
        if (pattern && users_.find_step(scope)) {
            declarations.push_back({statement, subject->span, pattern->span});
        }
    }

    void add(Let const& let)
    {
        if (let.local || let.pattern) {
            declarations.push_back({let.span, let.value ? let.value->span : Span{},
                                    let.local ? let.local->span : let.pattern->span});
        }
    }

    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::for_) {
            auto const& loop = as<For>(*slot);
            add(loop.span, loop.iterable, loop.pattern, loop.body);
        } else if (slot->kind == StmtKind::while_) {
            auto const& loop = as<While>(*slot);
            add(loop.span, loop.condition, loop.pattern, loop.body);
        }
        for_each_child(*slot, *this);
    }

    void visit(Expr*& slot) override
    {
        if (!workflow::step_kind(*slot).empty()) {
            types.push_back(slot->type);
        }
        if (slot->kind == ExprKind::if_) {
            auto const& branch = as<If>(*slot);
            add(branch.span, branch.condition, branch.pattern, branch.then);
        } else if (slot->kind == ExprKind::block) {
            auto const& block = as<Block>(*slot);
            bool is_before_step = users_.find_step(block.value) != nullptr;
            for (auto at = block.statements.rbegin(); at != block.statements.rend(); ++at) {
                if (is_before_step && (*at)->kind == StmtKind::let) {
                    add(as<Let>(**at));
                }
                is_before_step = is_before_step || users_.find_step(*at) != nullptr;
            }
        }
        for_each_child(*slot, *this);
    }

    workflow::StepUsers const users_;
};

bool is_among(TokenKind kind, std::initializer_list<TokenKind> kinds)
{
    return std::ranges::count(kinds, kind) != 0;
}

/// Returns the `(` of the annotation that ends right before the token, or `no_token`.
std::uint32_t annotation_before(Tokens const& tokens, std::uint32_t token)
{
    std::uint32_t const last = token - (tokens.kind(token - 1) == TokenKind::newline ? 2 : 1);
    if (tokens.kind(last) != TokenKind::paren_close) {
        return no_token;
    }
    std::uint32_t const opener = tokens.enclosing(last);
    return tokens.kind(opener - 2) == TokenKind::at ? opener : no_token;
}

/// Returns whether `@was` before the token would name variables. It would not before an `if let`
/// that is a part of a larger statement, or before code that the checker has made.
bool begins_declaration(Tokens const& tokens, std::uint32_t first)
{
    using enum TokenKind;
    if (tokens.kind(first) == keyword_if) {
        return is_among(tokens.kind(first - 1), {newline, semicolon, keyword_do, brace_open,
                                                 fat_arrow, arrow, paren_close});
    }
    return is_among(tokens.kind(first),
                    {keyword_let, keyword_const, keyword_var, keyword_for, keyword_while}) ||
           is_among(tokens.kind(first + 1), {walrus, colon}); // The colon follows a label.
}

/// Returns the variables that the statement declares, in order. It uses the index, because the
/// checker removes the names that are borrowed with `&mut` from their pattern.
std::vector<Reference> variables_of(driver::Workspace& program, StoredDeclaration const& declared,
                                    Span statement)
{
    Span const pattern = declared.pattern;
    Span head = statement;
    if (!declared.subject.empty() && statement.contains(declared.subject)) {
        head.end = declared.subject.begin;
    } else {
        head = pattern;
    }
    std::vector<Reference> variables;
    for (Reference const& reference : program.index(statement.file).references) {
        bool const is_in_pattern = pattern.contains(reference.span) && !pattern.empty();
        if (reference.is_definition && target_as<Local>(reference.target) &&
            (head.contains(reference.span) || is_in_pattern)) {
            variables.push_back(reference);
        }
    }
    std::ranges::sort(variables, {}, [](Reference const& one) { return one.span.begin; });
    return variables;
}

Edit insertion(Tokens const& tokens, std::uint32_t token, std::string text)
{
    Span const before = tokens.span(token);
    return {{before.file, before.begin, before.begin}, std::move(text)};
}

std::vector<Edit> keep_parameter_name(Tokens const& tokens, Span name, Local const& parameter)
{
    using enum TokenKind;
    if (!parameter.stored_as.empty()) {
        return {};
    }
    std::uint32_t first = tokens.first_from(name.begin);
    while (is_among(tokens.kind(first - 1), {word_mut, word_comptime, ampersand, star})) {
        --first;
    }
    return {insertion(tokens, first, fmt::format("@was(\"{}\") ", parameter.name))};
}

std::vector<Edit> keep_variable_name(driver::Workspace& program, Span name)
{
    WorkflowLocals const locals(program);
    Tokens const tokens{program.sources()[name.file]};
    for (Function const* const function : locals.functions) {
        for (Local const* const parameter : function->parameters) {
            if (parameter != function->context && parameter->span == name) {
                return keep_parameter_name(tokens, name, *parameter);
            }
        }
    }
    for (StoredDeclaration const& declared : locals.declarations) {
        Span const statement = declared.statement;
        if (!statement.contains(name)) {
            continue;
        }
        std::uint32_t const first = tokens.first_from(statement.begin);
        std::vector<Reference> const variables = variables_of(program, declared, statement);
        auto const renamed = std::ranges::find(variables, name, &Reference::span);
        if (renamed == variables.end() || !begins_declaration(tokens, first)) {
            continue;
        }
        if (!target_as<Local>(renamed->target)->stored_as.empty()) {
            return {};
        }
        std::string names;
        for (Reference const& variable : variables) {
            names += fmt::format("{}\"{}\"", names.empty() ? "" : ", ",
                                 target_as<Local>(variable.target)->name);
        }
        // The statement may already have `@was(step: …)`.
        std::uint32_t const opener = annotation_before(tokens, first);
        if (opener != no_token && tokens.text(opener - 1) == "was") {
            return {insertion(tokens, opener + 1, names + ", ")};
        }
        return {insertion(tokens, first, fmt::format("@was({}) ", names))};
    }
    return {};
}

/// The fields and cases whose names are part of a stored state or of a message.
class StoredMembers {
public:
    explicit StoredMembers(driver::Workspace& program)
    {
        Program const& checked = program.environment()->program;
        for (Variants const& type : checked.variants) {
            if (type.kind == VariantsKind::message) {
                add_cases_of(type);
            }
        }
        for (Actor const& actor : checked.actors) {
            if (actor.grain || actor.is_remote) {
                add_state_of(actor);
            }
        }
        WorkflowLocals const locals(program);
        for (TypeRef const type : locals.types) {
            add(type);
        }
        // A generic grain or message holds whatever its type parameters stand for.
        for (std::size_t count = 0; count != types_.size();) {
            count = types_.size();
            for (auto const& [parameter, argument] : checked.type_arguments) {
                if (types_.contains(parameter)) {
                    add(argument);
                }
            }
        }
    }

    bool contains(Span name) const { return names_.contains({name.file, name.begin}); }

private:
    void add_name(Span declared) { names_.emplace(declared.file, declared.begin); }

    void add_field(Field const& field)
    {
        add_name(field.span);
        add(field.type);
    }

    void add_cases_of(Variants const& type)
    {
        for (Case const& case_ : type.cases) {
            add_name(case_.span);
            for (Field const& field : case_.fields) {
                add_field(field);
            }
        }
    }

    void add_state_of(Actor const& actor)
    {
        add(actor.workflow ? actor.workflow->protocol : nullptr);
        for (Local const* const parameter : actor.parameters) {
            add(parameter->type);
        }
        for (Field const& field : actor.state) {
            bool const is_stored = !field.transient && actor.options.persist != Persist::never;
            if (actor.grain && (is_stored || is_session_field(field))) {
                add_field(field);
            }
        }
    }

    void add(TypeRef type)
    {
        if (!type || !types_.insert(type).second) {
            return;
        }
        for (TypeRef const argument : type->arguments) {
            add(argument);
        }
        if (type->structure) {
            for (Field const& field : type->structure->fields) {
                add_field(field);
            }
        } else if (type->variants) {
            add_cases_of(*type->variants);
        }
    }

    std::set<TypeRef> types_;
    std::set<std::pair<std::uint32_t, std::uint32_t>> names_; // the file and offset of each name
};

/// Removes an annotation with the white space after it.
Edit removal_of(ast::Annotation const& annotation, source::SourceFile const& file)
{
    Span span = annotation.span;
    span.end = static_cast<std::uint32_t>(
        std::min(file.text().find_first_not_of(" \t\r\n", span.end), file.text().size()));
    return {span, ""};
}

/// A field or a case has one stored name, which is the name that it had first.
std::vector<Edit> keep_member_name(OutlineEntry const& entry, source::SourceFile const& file,
                                   std::string_view new_name)
{
    if (ast::Annotation const* const was = find_annotation(entry.annotations, "was")) {
        return annotation_text(was) == new_name ? std::vector{removal_of(*was, file)}
                                                : std::vector<Edit>{};
    }
    if (find_annotation(entry.annotations, "tag")) {
        return {};
    }
    return {{{entry.span.file, entry.span.begin, entry.span.begin},
             fmt::format("@was(\"{}\") ", entry.name)}};
}

/// A workflow stores the variables of a function with steps under the function's first name.
std::vector<Edit> keep_function_name(OutlineEntry entry, source::SourceFile const& file,
                                     std::string_view new_name)
{
    using enum TokenKind;
    Tokens const tokens{file};
    std::uint32_t const first = tokens.first_from(entry.span.begin);
    if (is_among(tokens.kind(first - 1), {keyword_pub, word_export})) {
        entry.span.begin = tokens.span(first - 1).begin;
    }
    return keep_member_name(entry, file, new_name);
}

/// A message type lists all its former names with `@was`, the most recent one first. A grain keeps
/// its one stored name with `@name`.
std::vector<Edit> keep_type_name(OutlineEntry const& entry, source::SourceFile const& file,
                                 std::string_view new_name, bool is_grain)
{
    if (find_annotation(entry.annotations, "name")) {
        return {};
    }
    source::Position const start = file.position(entry.span.begin);
    std::string_view const indentation = file.line_text(start.line).substr(0, start.column - 1);
    bool const begins_line = indentation.find_first_not_of(" \t") == indentation.npos;
    std::string_view const line_break = line_break_of(file);
    std::vector<Edit> edits{
        {{entry.span.file, entry.span.begin, entry.span.begin},
         fmt::format("@{}(\"{}.{}\"){}{}", is_grain ? "name" : "was", file.module_path(),
                     entry.name, begins_line ? line_break : " ", begins_line ? indentation : "")}};
    for (ast::Annotation const& annotation : entry.annotations) {
        if (annotation.name.text == "was" &&
            annotation_text(&annotation) == fmt::format("{}.{}", file.module_path(), new_name)) {
            edits.push_back(removal_of(annotation, file));
        }
    }
    return edits;
}

} // namespace

Actor const* actor_with_state(Program const& program, Local const* local)
{
    auto const found = std::ranges::find_if(program.actors, [&](Actor const& actor) {
        return std::ranges::count(actor.state_locals, local) != 0;
    });
    return found == program.actors.end() ? nullptr : &*found;
}

std::vector<Edit> keep_former_name(driver::Workspace& program, Target const& target,
                                   std::string_view new_name)
{
    Span const name = program.definition(target).value();
    source::SourceFile const& file = program.sources()[name.file];
    std::vector<OutlineEntry> const entries = outline(file, program.syntax(name.file));
    OutlineEntry const* const entry = find_entry(entries, name.begin);
    if (!entry) {
        return keep_variable_name(program, name);
    }
    if (auto const* const function = target_as<Function>(target)) {
        return workflow::StepUsers{*program.environment()}.has_steps(*function)
                   ? keep_function_name(*entry, file, new_name)
                   : std::vector<Edit>{};
    }
    auto const* const actor = target_as<Actor>(target);
    auto const* const type = target_as<Variants>(target);
    if ((actor && actor->grain) || (type && type->kind == VariantsKind::message)) {
        return keep_type_name(*entry, file, new_name, actor != nullptr);
    }
    return StoredMembers{program}.contains(name) ? keep_member_name(*entry, file, new_name)
                                                 : std::vector<Edit>{};
}

} // namespace janus::ide

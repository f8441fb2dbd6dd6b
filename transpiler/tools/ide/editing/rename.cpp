#include "ide/editing/rename.hpp"

#include <filesystem>
#include <map>
#include <set>

#include <fmt/format.h>

#include "ide/navigation/outline.hpp"
#include "ide/navigation/references.hpp"
#include "ide/targets.hpp"
#include "semantics/declare/declarations.hpp"
#include "semantics/environment/library.hpp"
#include "semantics/program/text/schema.hpp"
#include "semantics/program/walk.hpp"
#include "semantics/workflow/rules.hpp"

namespace janus::ide {

using namespace semantics;

// -- Former names

// Former names keep stored state readable, and messages understood by older nodes.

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
        return is_among(tokens.kind(first - 1), {newline, semicolon, keyword_do, fat_arrow});
    }
    return is_among(tokens.kind(first),
                    {keyword_let, keyword_const, keyword_var, keyword_for, keyword_while}) ||
           tokens.kind(first + 1) == colon; // The colon follows a label.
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

std::vector<Edit> keep_parameter_name(Tokens const& tokens, Span name, Local const& parameter)
{
    using enum TokenKind;
    if (!parameter.stored_as.empty()) {
        return {};
    }
    std::uint32_t first = tokens.first_from(name.begin);
    while (is_among(tokens.kind(first - 1), {word_mut, word_comptime, ampersand})) {
        --first;
    }
    return {insert_before(tokens.span(first), fmt::format("@was(\"{}\") ", parameter.name))};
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
            return {insert_before(tokens.span(opener + 1), names + ", ")};
        }
        return {insert_before(tokens.span(first), fmt::format("@was({}) ", names))};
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
    return {insert_before(entry.span, fmt::format("@was(\"{}\") ", entry.name))};
}

/// A workflow stores the variables of a function with steps under the function's first name.
std::vector<Edit> keep_function_name(OutlineEntry entry, source::SourceFile const& file,
                                     std::string_view new_name)
{
    using enum TokenKind;
    Tokens const tokens{file};
    std::uint32_t const first = tokens.first_from(entry.span.begin);
    if (tokens.kind(first - 1) == keyword_pub) {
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
    std::vector<Edit> edits{insert_before(
        entry.span,
        fmt::format("@{}(\"{}.{}\"){}{}", is_grain ? "name" : "was", file.module_path(), entry.name,
                    begins_line ? line_break : " ", begins_line ? indentation : ""))};
    for (ast::Annotation const& annotation : entry.annotations) {
        if (annotation.name.text == "was" &&
            annotation_text(&annotation) == fmt::format("{}.{}", file.module_path(), new_name)) {
            edits.push_back(removal_of(annotation, file));
        }
    }
    return edits;
}

/// Returns the edits to the `@was` annotations of a declaration that is renamed to `new_name`.
/// There are none if the name is neither stored nor sent, or if an annotation already fixes it.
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

// -- Renaming

using Offset = std::pair<std::uint32_t, std::uint32_t>; // a file and an offset in it

std::string file_and_line(driver::Workspace& program, Span span)
{
    source::SourceFile const& file = program.sources()[span.file];
    return fmt::format("{}:{}", std::filesystem::path{file.path()}.filename().string(),
                       file.position(span.begin).line);
}

/// Returns why the target must keep its name, or an empty string.
std::string_view reason_to_keep(driver::Workspace& program, Reference const& reference)
{
    Target const& target = reference.target;
    auto const* const scope = target_as<ModuleScope>(target);
    if (scope && !scope->parent) {
        return "it is a module; rename its file instead";
    }
    std::vector<Location> const declarations = related_declarations(program, target);
    if (declarations.empty() || declarations.front().is_in_prelude) {
        return "the language defines it";
    }
    std::string const name = name_of(target);
    Location const& declaration = declarations.front();
    if (declaration.file->path().ends_with(".zig.jan")) {
        return "a Zig file declares it";
    }
    if (name == "self" || (!scope && declaration.file->text(declaration.span) != name)) {
        return "the compiler declares it";
    }
    auto const* const function = target_as<Function>(target);
    if (function && function->kind == FunctionKind::free && name == "main") {
        return "the program starts there";
    }
    auto const* const type = target_as<ExternType>(target);
    bool const is_cpp_case = target_as<Case>(target) && reference.owner &&
                             reference.owner->variants &&
                             !reference.owner->variants->cpp_name.empty();
    if ((function && function->c_abi) || (type && type->cpp_name == "::" + name) || is_cpp_case) {
        return "it is also the name in C++";
    }
    return {};
}

void check_new_name(std::string const& name)
{
    source::SourceFile const text{0, {}, {}, name};
    Tokens const tokens{text};
    if (tokens.text(0) == name && (syntax::is_keyword(tokens.kind(0)) || name == "self")) {
        throw RenameError(fmt::format("`{}` is a keyword; choose another name", name));
    }
    if (tokens.text(0) != name || !syntax::is_name(tokens.kind(0)) || name == "_" || name == "__") {
        throw RenameError(
            fmt::format("`{}` is not a valid name; use ASCII letters, digits and `_`, "
                        "and do not begin with a digit",
                        name));
    }
}

/// Returns the name of a `using` whose value has the method, or nothing.
std::optional<Span> find_using(driver::Workspace& program, Function const& method)
{
    std::vector<Location> const declarations = related_declarations(program, &method);
    auto const is_method = [&](Function const* other) {
        std::optional<Location> const name = declaration_of(program, other);
        return name && std::ranges::count(declarations, *name) != 0;
    };
    for (source::SourceFile const& file : program.sources()) {
        Tokens const tokens{file};
        for (std::uint32_t at = 0; at < tokens.size(); ++at) {
            if (tokens.kind(at) != TokenKind::keyword_using) {
                continue;
            }
            bool const is_shared = tokens.text(at + 1) == "shared" && tokens.is_word(at + 2);
            Span const name = tokens.span(at + (is_shared ? 2 : 1));
            Reference const* const named = reference_under({program, file.id(), name.begin});
            Local const* const local = named ? target_as<Local>(named->target) : nullptr;
            if (local && local->type &&
                std::ranges::any_of(methods_of(*program.environment(), local->type, method.name),
                                    is_method)) {
                return name;
            }
        }
    }
    return std::nullopt;
}

/// `using` finds its closing method by name, and accepts a type that has none. Renaming a method
/// could therefore add or remove a call without any error.
void check_closing_method(driver::Workspace& program, Target const& target,
                          std::string_view new_name)
{
    auto const* const method = target_as<Function>(target);
    auto const closes = [](std::string_view name) {
        return std::ranges::count(closing_methods, name) != 0;
    };
    if (!method || !(closes(method->name) || closes(new_name))) {
        return;
    }
    if (std::optional<Span> const place = find_using(program, *method)) {
        throw RenameError(fmt::format("the `using` at {} looks for a method named `{}`, so the new "
                                      "name could change what it calls",
                                      file_and_line(program, *place),
                                      closes(method->name) ? method->name : new_name));
    }
}

/// Returns the actor that has the local as a state field or a parameter, or null.
Actor const* actor_with_state(Program const& program, Local const* local)
{
    auto const found = std::ranges::find_if(program.actors, [&](Actor const& actor) {
        return std::ranges::count(actor.state_locals, local) != 0 ||
               std::ranges::count(actor.parameters, local) != 0;
    });
    return found == program.actors.end() ? nullptr : &*found;
}

/// Returns the name of a query, such as `count_by_a_and_b`, with one of its fields renamed.
std::string renamed_query(std::string_view query, std::string const& from, std::string const& to)
{
    std::string const padded = fmt::format("{}_and_", query);
    for (std::string const before : {"by_", "_and_"}) {
        if (std::size_t const at = padded.find(before + from + "_and_"); at != padded.npos) {
            return std::string(query).replace(at + before.size(), from.size(), to);
        }
    }
    return std::string(query);
}

/// The edits of one rename.
class Renaming {
public:
    Renaming(driver::Workspace& program, Reference const& reference, std::string new_name)
        : program_(program), target_(reference.target), new_name_(std::move(new_name)),
          old_name_(program.sources()[reference.span.file].text(reference.span)),
          references_(find_references(program, target_))
    {
        // A field of a query's row is declared by a state field, which is what must be renamed.
        for (Reference const& found : references_) {
            if (found.is_definition && target_as<Local>(found.target)) {
                target_ = found.target;
            }
        }
        for (Reference const& found : references_) {
            rename_reference(found);
        }
        for (source::SourceFile const& file : program.sources()) {
            if (file.text().find(old_name_) != old_name_.npos) {
                rename_other_words(file);
            }
        }
        for (Edit const& edit : keep_former_name(program, target_, new_name_)) {
            add_before(edit);
        }
    }

    std::vector<Edit> edits() const
    {
        std::vector<Edit> all;
        for (auto const& [offset, planned] : edits_) {
            all.push_back(planned.edit);
        }
        return all;
    }

    /// Applies the edits to `copy`, and throws unless the program still has the same meaning.
    void verify(driver::Workspace& copy) const
    {
        std::set<Offset> expected;
        for (source::SourceFile const& file : program_.sources()) {
            copy.set_text(file.path(), edited_text(file, expected));
        }
        copy.update();
        reject_new_errors(copy);
        // The first renamed name must have exactly the expected references. A shorthand has two
        // targets at one position, and either may match.
        std::set<Offset> found;
        if (!expected.empty() && copy.sources().size() == program_.sources().size()) {
            for (Reference const& name : copy.index(expected.begin()->first).references) {
                if (name.span.begin == expected.begin()->second && found != expected) {
                    found.clear();
                    for (Reference const& reference : find_references(copy, name.target)) {
                        found.emplace(reference.span.file, reference.span.begin);
                    }
                }
            }
        }
        std::vector<Offset> differing;
        std::ranges::set_symmetric_difference(expected, found, std::back_inserter(differing));
        if (!differing.empty()) {
            auto const [file, offset] = differing.front();
            throw RenameError(fmt::format("`{}` at {} would refer to another declaration; choose "
                                          "another name",
                                          new_name_, file_and_line(copy, {file, offset, offset})));
        }
    }

private:
    struct PlannedEdit {
        Edit edit;
        std::optional<std::size_t> reference; // where in the new text the reference begins
    };

    void rename_reference(Reference const& reference)
    {
        auto const& all = program_.index(reference.span.file).references;
        // In `Point { x }`, one name is both a field and a variable, so it must be written out.
        bool const is_shorthand = std::ranges::any_of(all, [&](Reference const& other) {
            return other.span == reference.span &&
                   !target_as<Field>(other.target) != !target_as<Field>(reference.target) &&
                   program_.definition(other.target) != program_.definition(reference.target);
        });
        PlannedEdit planned{{reference.span, new_name_}, 0};
        if (is_shorthand && target_as<Field>(reference.target)) {
            planned.edit.text += ": " + old_name_;
        } else if (is_shorthand) {
            planned.edit.text.insert(0, old_name_ + ": ");
            planned.reference = old_name_.size() + 2;
        }
        edits_.emplace(Offset{reference.span.file, reference.span.begin}, std::move(planned));
    }

    /// Adds an edit. If another begins where this one ends, the two become one.
    void add_before(Edit edit)
    {
        PlannedEdit planned{edit, std::nullopt};
        if (auto next = edits_.extract({edit.span.file, edit.span.end})) {
            planned.edit = {join(edit.span, next.mapped().edit.span),
                            edit.text + next.mapped().edit.text};
            if (next.mapped().reference) {
                planned.reference = edit.text.size() + *next.mapped().reference;
            }
        }
        // An annotation is inserted first, and then another is removed at the same place.
        if (auto earlier = edits_.extract({edit.span.file, edit.span.begin})) {
            planned.edit.text.insert(0, earlier.mapped().edit.text);
        }
        edits_.emplace(Offset{edit.span.file, edit.span.begin}, std::move(planned));
    }

    /// Handles the words that depend on the name without being references to it.
    void rename_other_words(source::SourceFile const& file)
    {
        Tokens const tokens{file};
        FileIndex const& index = program_.index(file.id());
        auto const* const local = target_as<Local>(target_);
        Actor const* const grain = actor_with_state(program_.environment()->program, local);
        bool const may_hide_uses = program_.diagnostics().error_count(file.id()) != 0 &&
                                   (!local || grain || references_.front().span.file == file.id());
        for (std::uint32_t at = 0; at < tokens.size(); ++at) {
            std::string_view const text = tokens.text(at);
            if (text.find(old_name_) == text.npos) {
                continue;
            }
            if (grain && text.find("by_") != text.npos && tokens.is_dot(at - 1) &&
                tokens.text(at - 2) == grain->name) {
                add_before({tokens.span(at), renamed_query(text, old_name_, new_name_)});
            } else if (kind_of(target_) == Kind::actor && text == '"' + old_name_ + '"' &&
                       tokens.is_dot(at - 3) && tokens.text(at - 2).ends_with("child")) {
                add_before({tokens.span(at), '"' + new_name_ + '"'}); // the default id of a child
            } else if (target_as<Actor>(target_) && text == old_name_ + "Row") {
                add_before({tokens.span(at), new_name_ + "Row"});
            } else if (may_hide_uses && text == old_name_ &&
                       !index.reference_at(tokens.span(at).begin)) {
                throw RenameError(fmt::format("an error hides what `{}` at {} refers to; fix the "
                                              "errors in that file first",
                                              text, file_and_line(program_, tokens.span(at))));
            }
        }
    }

    /// Returns the new text of a file, and adds the offsets that its references have there.
    std::string edited_text(source::SourceFile const& file, std::set<Offset>& references) const
    {
        std::string text;
        std::uint32_t copied = 0;
        for (auto entry = edits_.lower_bound({file.id(), 0});
             entry != edits_.end() && entry->first.first == file.id(); ++entry) {
            auto const& [edit, reference] = entry->second;
            text += file.text({file.id(), copied, edit.span.begin});
            if (reference) {
                references.emplace(file.id(), static_cast<std::uint32_t>(text.size() + *reference));
            }
            text += edit.text;
            copied = edit.span.end;
        }
        return text += file.text().substr(copied);
    }

    void reject_new_errors(driver::Workspace& copy) const
    {
        std::multiset<std::pair<std::uint32_t, Code>> known;
        for (Diagnostic const& problem : program_.diagnostics().sorted()) {
            known.emplace(problem.span.file, problem.code);
        }
        for (Diagnostic const& problem : copy.diagnostics().sorted()) {
            bool const is_serious =
                problem.severity == diagnostics::Severity::error || problem.code == Code::W0010;
            if (is_serious && !known.extract({problem.span.file, problem.code})) {
                throw RenameError(fmt::format("the name `{}` would cause an error at {}: {}",
                                              new_name_, file_and_line(copy, problem.span),
                                              problem.message));
            }
        }
    }

    driver::Workspace& program_;
    Target target_;
    std::string new_name_;
    std::string old_name_;
    std::vector<Reference> references_;
    std::map<Offset, PlannedEdit> edits_;
};

} // namespace

Span renamable_name(Cursor const& at)
{
    Reference const* const reference = reference_under(at);
    if (!reference) {
        throw RenameError("the cursor is not on a name that the program declares");
    }
    if (std::string_view const reason = reason_to_keep(at.program, *reference); !reason.empty()) {
        throw RenameError(fmt::format("`{}` cannot be renamed, because {}",
                                      at.source().text(reference->span), reason));
    }
    return reference->span;
}

std::vector<Edit> rename(Cursor const& at, std::string const& new_name, driver::Workspace& copy)
{
    Span const name = renamable_name(at);
    check_new_name(new_name);
    if (at.source().text(name) == new_name) {
        return {};
    }
    check_closing_method(at.program, reference_under(at)->target, new_name);
    Renaming const renaming{at.program, *reference_under(at), new_name};
    renaming.verify(copy);
    return renaming.edits();
}

} // namespace janus::ide

#include "ide/editing/former_names.hpp"

#include "ide/editing/layout.hpp"
#include "ide/navigation/outline.hpp"
#include "ide/targets.hpp"
#include "semantics/declare/declarations.hpp"
#include "semantics/program/text/schema.hpp"
#include "semantics/program/walk.hpp"
#include "semantics/workflow/step_users.hpp"

#include <fmt/format.h>
#include <set>

namespace janus::ide {

using namespace semantics;

namespace {

/// Finds what workflows may store: the locals in code with steps, and the `let`s that a step
/// follows.
class WorkflowLocals final : Visitor {
public:
    explicit WorkflowLocals(driver::Workspace& program) : users_(*program.environment())
    {
        for (CheckedBody const* const body : users_.bodies()) {
            if (body->handler) {
                for_each_root(*body->handler, *this);
            } else if (body->function) {
                visit_function(*body->function);
            }
        }
    }

    std::vector<TypeRef> types;
    std::vector<Let const*> lets;

private:
    using Visitor::visit;
    void bind(Local& local) override { types.push_back(local.type); }

    void visit(Expr*& slot) override
    {
        if (!workflow::step_kind(*slot).empty()) {
            types.push_back(slot->type);
        }
        if (slot->kind == ExprKind::block) {
            auto const& block = as<Block>(*slot);
            bool is_before_step = users_.find_step(block.value) != nullptr;
            for (auto at = block.statements.rbegin(); at != block.statements.rend(); ++at) {
                if (is_before_step && (*at)->kind == StmtKind::let && as<Let>(**at).local) {
                    lets.push_back(&as<Let>(**at));
                }
                is_before_step = is_before_step || users_.find_step(*at) != nullptr;
            }
        }
        for_each_child(*slot, *this);
    }

    workflow::StepUsers const users_;
};

std::vector<Edit> keep_variable_name(driver::Workspace& program, Span name)
{
    WorkflowLocals const locals(program);
    for (Let const* const let : locals.lets) {
        std::optional<Span> const statement = program.locate(let->span);
        // The form `name := value` begins with the name, and cannot have an annotation.
        if (statement && statement->begin != name.begin &&
            program.locate(let->local->span) == name && let->local->stored_as.empty()) {
            return {{{name.file, statement->begin, statement->begin},
                     fmt::format("@was(\"{}\") ", let->local->name)}};
        }
    }
    return {};
}

/// The fields and cases whose names are part of a stored state or of a message.
class StoredMembers {
public:
    explicit StoredMembers(driver::Workspace& program) : program_(program)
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
    void add_name(Span declared)
    {
        if (std::optional<Span> const name = program_.locate(declared)) {
            names_.emplace(name->file, name->begin);
        }
    }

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

    driver::Workspace& program_;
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
    auto const* const actor = target_as<Actor>(target);
    auto const* const type = target_as<Variants>(target);
    if ((actor && actor->grain) || (type && type->kind == VariantsKind::message)) {
        return keep_type_name(*entry, file, new_name, actor != nullptr);
    }
    return StoredMembers{program}.contains(name) ? keep_member_name(*entry, file, new_name)
                                                 : std::vector<Edit>{};
}

} // namespace janus::ide

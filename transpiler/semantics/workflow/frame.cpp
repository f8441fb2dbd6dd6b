#include "semantics/workflow/frame.hpp"

#include <fmt/format.h>

#include "semantics/program/value_parts.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics::workflow {

/// Returns whether a default calls a function, which a blank value must not do.
template <class Fields> static bool has_computed_default(Fields const& fields)
{
    return std::ranges::any_of(fields, [](Field const& field) {
        return field.initial && any_node(*field.initial, [](Expr& node) {
                   return node.kind == ExprKind::call_value || node.kind == ExprKind::intrinsic ||
                          node.kind == ExprKind::call;
               });
    });
}

/// Returns whether a member of this type can be reset and encoded while its variable is out of
/// scope. Any other member is an option, in which collections have no journals.
static bool has_blank_value(TypeTable& types, TypeRef type)
{
    return !find_rejected_part(types, type, [](ValuePart part) -> PartVerdict {
        Variants const* const variants = part.type->variants;
        if (part.type->extern_type ||
            (variants &&
             (variants->recursive || (!variants->builtin && !variants->cpp_name.empty()) ||
              variants->cases.empty() || variants->cases[0].number.value_or(0) != 0))) {
            return RejectPart{};
        }
        if ((part.type->structure && has_computed_default(part.type->structure->fields)) ||
            (variants && has_computed_default(variants->cases[0].fields))) {
            return RejectPart{};
        }
        bool const is_empty = part.type->kind == TypeKind::option ||
                              (part.type->structure && part.type->structure->builtin);
        return is_empty ? PartVerdict{AcceptPart{}} : InspectPart{};
    });
}

/// Returns whether the statement is the generated block that ends a state, which needs no braces.
static bool is_transition(Stmt const& statement)
{
    Expr const* const value = statement.kind == StmtKind::expression && statement.span.empty()
                                  ? as<ExprStmt>(statement).value
                                  : nullptr;
    return value && value->kind == ExprKind::block && is_never(value->type) &&
           !as<Block>(*value).value;
}

StoredFrame::StoredFrame(Machine const& machine, Nodes& nodes, Actor& grain)
    : machine_(machine), nodes_(nodes), grain_(grain)
{
    Environment& environment = nodes.environment;
    Struct& type = environment.program.structs.emplace_back();
    type.name = environment.keep(fmt::format("{}Frame", grain.name));
    type.module = grain.module;
    grain.module->declarations.push_back(
        {.kind = Declaration::Kind::structure, .structure = &type});

    auto const types = grain.workflow->protocol->arguments;
    grain.state_locals.front()->mutable_ = true; // The runtime changes `status`.
    add_field("step", environment.string());
    add_field("error", environment.string());
    input_ = add_field("input", environment.option(types[0]));
    add_field("output", environment.option(types[1]));
    frame_ = add_field("frame", environment.types.structure(&type));

    std::map<std::string, Field*> by_name;
    for (Variable const& variable : machine.variables) {
        Local const& local = *variable.local;
        variables_[&local] = &variable;
        if (variable.home != Variable::Home::frame) {
            continue;
        }
        Field*& field = by_name[variable.stored_name];
        if (!field) {
            field = &type.fields.emplace_back(Field{environment.keep(variable.name),
                                                    {},
                                                    has_blank_value(environment.types, local.type)
                                                        ? local.type
                                                        : environment.option(local.type)});
            field->stored_as =
                variable.stored_name == variable.name ? "" : environment.keep(variable.stored_name);
        }
        field->is_secret = field->is_secret || local.is_secret;
        frame_->has_alias = frame_->has_alias || local.has_alias;
        members_[&local] = field;
    }
}

Local* StoredFrame::add_field(std::string_view name, TypeRef type)
{
    grain_.state.push_back({name, {}, type});
    Local* const local = grain_.state_locals.emplace_back(nodes_.variable(name, type));
    local->kind = LocalKind::state;
    return local;
}

Expr* StoredFrame::member(Local const* local, Span span)
{
    Field const* const field = members_.at(local);
    return nodes_.add(
        FieldAccess{{ExprKind::field, span, field->type}, nodes_.read(frame_, span), field});
}

/// Returns the place that holds the local, or null if the local is not stored.
Expr* StoredFrame::read(Local const* local, Span span)
{
    Expr* const place = local == machine_.input    ? nodes_.read(input_, span)
                        : members_.contains(local) ? member(local, span)
                                                   : nullptr;
    return place && place->type != local->type ? nodes_.method("unwrap", {place}, local->type)
                                               : place;
}

void StoredFrame::rewrite_let(Let const& let, Statements& code)
{
    Variable const& variable = *variables_.at(let.local);
    Expr* value = let.value;
    if (!value) {
        Local* const zero = nodes_.constant("zero", let.local->type);
        code.push_back(nodes_.let(zero, nullptr, let.span));
        value = nodes_.read(zero);
    }
    if (variable.home == Variable::Home::segment) {
        return code.push_back(nodes_.assign(nodes_.read(let.local), value, let.span));
    }
    Expr* const place = member(let.local, {});
    if (place->type != let.local->type) {
        value = nodes_.convert(Conversion::some, value, place->type);
    }
    code.push_back(nodes_.assign(place, value, let.span));
}

void StoredFrame::rewrite_block(Block& block)
{
    Statements code;
    Statements* const outer = std::exchange(before_, &code);
    for (Stmt* statement : block.statements) {
        visit(statement);
        auto const declared =
            variables_.find(statement->kind == StmtKind::let ? as<Let>(*statement).local : nullptr);
        if (declared != variables_.end() && declared->second->home != Variable::Home::state) {
            rewrite_let(as<Let>(*statement), code);
        } else if (statement == block.statements.back() && is_transition(*statement)) {
            std::ranges::copy(as<Block>(*as<ExprStmt>(*statement).value).statements,
                              std::back_inserter(code));
        } else {
            code.push_back(statement);
        }
    }
    if (block.value) {
        visit(block.value);
    }
    block.statements = nodes_.list(code);
    before_ = outer;
}

/// A closure that outlives its statement has copies of constants, as it has in any other code.
void StoredFrame::copy_captures(Expr*& closure)
{
    struct Replacer final : Visitor {
        using Visitor::visit;
        void visit(Expr*& slot) override
        {
            if (slot->kind == ExprKind::local && copies.contains(as<LocalRef>(*slot).local)) {
                as<LocalRef>(*slot).local = copies.at(as<LocalRef>(*slot).local);
            }
            for_each_child(*slot, *this);
        }
        std::unordered_map<Local const*, Local*> copies;
    } replacer;
    for (LocalRef const* const use : free_locals(closure)) {
        if (Expr* const place = use->local->shared_cell ? nullptr : read(use->local, {})) {
            Local* const copy = nodes_.constant(use->local->name, use->local->type);
            before_->push_back(nodes_.let(copy, place));
            replacer.copies[use->local] = copy;
        }
    }
    replacer.visit(closure);
}

void StoredFrame::visit(Expr*& slot)
{
    if (slot->kind == ExprKind::block) {
        return rewrite_block(as<Block>(*slot));
    }
    if (slot->kind == ExprKind::closure && as<Closure>(*slot).kept) {
        copy_captures(slot);
    }
    if (Expr* const place =
            slot->kind == ExprKind::local ? read(as<LocalRef>(*slot).local, slot->span) : nullptr) {
        place->is_matched_in_place = slot->is_matched_in_place;
        place->is_borrowed_name = slot->is_borrowed_name;
        place->is_viewed_as_copy = slot->is_viewed_as_copy;
        slot = place;
        return;
    }
    for_each_child(*slot, *this);
}

void StoredFrame::visit_function(Function& function)
{
    function.accesses = {}; // They name the locals of the original code.
    Visitor::visit_function(function);
}

void StoredFrame::bind(Local& local)
{
    if (local.stands_for) {
        visit(local.stands_for);
    }
}

} // namespace janus::semantics::workflow

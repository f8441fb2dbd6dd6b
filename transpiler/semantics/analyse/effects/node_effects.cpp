// The switches have no `default`, so that the compiler reports a new kind of node.
#include "semantics/analyse/effects/node_effects.hpp"

#include "semantics/analyse/effects/waits.hpp"
#include "semantics/environment/type_properties.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/value_parts.hpp"

#include <algorithm>

namespace janus::semantics {

namespace {

/// Returns whether the program may define how values of this type are compared, hashed or printed.
bool may_have_impls(TypeRef type)
{
    bool const is_declared = (type->kind == TypeKind::structure && !type->structure->builtin) ||
                             type->kind == TypeKind::variants || type->kind == TypeKind::unique ||
                             type->kind == TypeKind::parameter || type->kind == TypeKind::dyn ||
                             type->kind == TypeKind::open_error ||
                             type->kind == TypeKind::extern_type;
    return is_declared || std::ranges::any_of(type->arguments, may_have_impls);
}

bool has_generic_part(TypeRef type)
{
    return type->kind == TypeKind::parameter
               ? !is_any_number(type)
               : type->open && std::ranges::any_of(type->arguments, has_generic_part);
}

/// Records that a value of this type may be created, compared, hashed or printed.
void add_impls_of(TypeRef type, Accesses& found)
{
    found.calls_impls = found.calls_impls || may_have_impls(type);
    found.calls_generic_impls = found.calls_generic_impls || has_generic_part(type);
}

void add_impls_of(Expr const* operand, Accesses& found)
{
    if (operand) {
        add_impls_of(operand->type, found);
    }
}

TypeRef error_type_in(TypeRef type)
{
    return type->kind == TypeKind::result ? type->arguments[1] : type;
}

/// Adds the impls that the node calls on its operands. A call is left to `effects_of_call_node`.
void add_impls_of_operands(Expr const& node, Accesses& found)
{
    if (node.kind == ExprKind::intrinsic) {
        for (Expr const* const argument : as<IntrinsicCall>(node).arguments) {
            add_impls_of(argument, found);
        }
    } else if (node.kind == ExprKind::interpolation) {
        for (InterpolationPart const& part : as<Interpolation>(node).parts) {
            add_impls_of(part.value, found);
        }
    } else if (node.kind == ExprKind::binary && as<Binary>(node).op != BinaryOp::concatenate) {
        TypeRef const type = as<Binary>(node).left->type;
        add_impls_of(type, found);
        found.calls_generic_impls |= error_type_in(type)->kind == TypeKind::open_error;
    } else if (node.kind == ExprKind::index) {
        add_impls_of(as<Index>(node).index, found);
    } else if (node.kind == ExprKind::map && !as<MapLiteral>(node).entries.empty()) {
        add_impls_of(as<MapLiteral>(node).entries.front(), found);
    } else if (node.kind == ExprKind::propagate &&
               as<Propagate>(node).operand->type->kind == TypeKind::result) {
        // Widening an error prints it.
        add_impls_of(error_type_in(as<Propagate>(node).operand->type), found);
    } else if (node.kind == ExprKind::convert &&
               error_type_in(node.type)->kind == TypeKind::open_error) {
        add_impls_of(error_type_in(as<Convert>(node).operand->type), found);
    }
}

EffectSet effects_of_intrinsic(Intrinsic which)
{
    switch (which) {
    case Intrinsic::spawn_actor:
    case Intrinsic::spawn_remote:
    case Intrinsic::start_supervisor:
    case Intrinsic::activate_grain:
    case Intrinsic::start_child:
    case Intrinsic::start_remote_child:
        return {EffectKind::starts_actor};
    case Intrinsic::grain_reference:
        return {EffectKind::names_grain};
    case Intrinsic::send:
        return {EffectKind::sends};
    case Intrinsic::try_send:
    case Intrinsic::send_after:
    case Intrinsic::ask:
        return {EffectKind::sends, EffectKind::io};
    case Intrinsic::post:
        return {EffectKind::sends, EffectKind::changes_grain};
    case Intrinsic::remind:
    case Intrinsic::remind_cron:
    case Intrinsic::forget:
        return {EffectKind::uses_self, EffectKind::changes_grain};
    case Intrinsic::self_ref:
    case Intrinsic::stop_self:
    case Intrinsic::acknowledgement:
    case Intrinsic::unhandled:
        return {EffectKind::uses_self};
    case Intrinsic::receive_message:
        return {EffectKind::uses_self, EffectKind::io};
    case Intrinsic::query:
    case Intrinsic::cluster_idle:
    case Intrinsic::cluster_run:
    case Intrinsic::supervisor_child:
    case Intrinsic::whereis:
    case Intrinsic::deactivate:
    case Intrinsic::await_task:
    case Intrinsic::cache_get:
    case Intrinsic::cache_put:
    case Intrinsic::cache_drop:
        return {EffectKind::io};
    case Intrinsic::print:
    case Intrinsic::println:
    case Intrinsic::eprint:
    case Intrinsic::eprintln:
    case Intrinsic::log:
    case Intrinsic::print_int:
        return {EffectKind::output};
    case Intrinsic::assert_:
        return {EffectKind::panics};
    case Intrinsic::old_field:
        return {EffectKind::runs_defaults};
    case Intrinsic::mask:
    case Intrinsic::open_error:
    case Intrinsic::abs:
    case Intrinsic::min:
    case Intrinsic::max:
    case Intrinsic::to_text:
    case Intrinsic::error_name:
    case Intrinsic::format_text:
    case Intrinsic::flags_has:
    case Intrinsic::hash:
    case Intrinsic::old_has:
        return {};
    }
    return {EffectKind::unknown};
}

Accesses effects_of_call_node(Call const& call)
{
    Function const& callee = *call.function;
    Accesses found = effects_of_entering(callee);
    for (std::size_t at = 0; is_native(callee) && at < call.arguments.size(); ++at) {
        Expr const& argument = *call.arguments[at];
        found.calls_values = found.calls_values || holds_callbacks(argument.type) ||
                             (takes_callback(callee, at) && !named_function(argument));
        if (!reads_only_length(callee)) {
            add_impls_of(&argument, found);
        }
    }
    if (found.effects.has({EffectKind::runs_defaults})) {
        add_impls_of(call.type, found);
    }
    return found;
}

} // namespace

bool holds_callbacks(TypeRef type)
{
    return is_library_type(type, {"Iter", "CancelToken", "Context"}) ||
           std::ranges::any_of(type->arguments, holds_callbacks);
}

bool may_hold_code(TypeRef type)
{
    return any_part(type, [](TypeRef part) {
        return part->kind == TypeKind::function || part->kind == TypeKind::dyn ||
               holds_callbacks(part);
    });
}

bool reads_only_length(Function const& function)
{
    return function.kind == FunctionKind::builtin &&
           (function.name == "len" || function.name == "is_empty");
}

Accesses effects_of_entering(Function const& function)
{
    Accesses found;
    if (is_native(function)) {
        found.effects = function.declared_effects;
        found.calls_values = function.foreign && function.foreign->has_stand_in;
        found.resets_actor = found.effects.has({EffectKind::erases});
        // A commit affects the state as one during a wait does.
        found.waits = found.effects.has({EffectKind::saves});
        found.calls_impls = function.role == LibraryRole::decodes_json; // It may hash keys.
        if (function.role == LibraryRole::decodes_json ||
            function.role == LibraryRole::converts_sql_rows ||
            function.role == LibraryRole::makes_zero_values) {
            found.effects.add({EffectKind::runs_defaults});
        }
    } else if (is_trait_method(function)) {
        found.effects = {EffectKind::dispatches};
        // A derived method calls those of the fields.
        found.calls_impls = found.calls_generic_impls = !function.module;
    }
    return found;
}

Accesses effects_of_node(Expr const& node)
{
    Accesses found;
    switch (node.kind) {
    case ExprKind::call:
        found = effects_of_call_node(as<Call>(node));
        break;
    case ExprKind::call_value: {
        Function const* const callee = named_function(*as<CallValue>(node).callee);
        found.calls_values = !callee || is_native(*callee);
        break;
    }
    case ExprKind::intrinsic:
        found.effects = effects_of_intrinsic(as<IntrinsicCall>(node).intrinsic);
        break;
    case ExprKind::panic_none:
        found.effects = {EffectKind::panics};
        break;
    case ExprKind::spawn_task:
        found.effects = {EffectKind::starts_task};
        break;
    case ExprKind::nursery:
    case ExprKind::select:
        found.effects = {EffectKind::io};
        break;
    case ExprKind::integer:
    case ExprKind::floating:
    case ExprKind::string:
    case ExprKind::bytes:
    case ExprKind::boolean:
    case ExprKind::unit:
    case ExprKind::none:
    case ExprKind::local:
    case ExprKind::global:
    case ExprKind::function_reference:
    case ExprKind::self_reference:
    case ExprKind::field:
    case ExprKind::tuple_element:
    case ExprKind::slice:
    case ExprKind::index:
    case ExprKind::unary:
    case ExprKind::binary:
    case ExprKind::and_:
    case ExprKind::or_:
    case ExprKind::convert:
    case ExprKind::construct:
    case ExprKind::construct_case:
    case ExprKind::enum_case:
    case ExprKind::tuple:
    case ExprKind::list:
    case ExprKind::repeat:
    case ExprKind::map:
    case ExprKind::interpolation:
    case ExprKind::range:
    case ExprKind::if_:
    case ExprKind::match:
    case ExprKind::block:
    case ExprKind::propagate:
    case ExprKind::catch_:
    case ExprKind::coalesce:
    case ExprKind::option_chain:
    case ExprKind::closure:
    case ExprKind::return_:
    case ExprKind::break_:
    case ExprKind::continue_:
        break;
    }
    add_impls_of_operands(node, found);
    found.waits = found.waits || waits(node);
    return found;
}

Accesses effects_of_node(Stmt const& node)
{
    Accesses found;
    switch (node.kind) {
    case StmtKind::let: {
        Local const* const zero = as<Let>(node).value ? nullptr : as<Let>(node).local;
        if (zero && !starts_empty(zero->type) &&
            (zero->type->open || !defaults_in_zero(zero->type).empty())) {
            found.effects = {EffectKind::runs_defaults};
            add_impls_of(zero->type, found);
        }
        break;
    }
    case StmtKind::while_:
        found.waits = as<While>(node).may_yield;
        break;
    case StmtKind::for_:
        found.waits = as<For>(node).may_yield || receives(node);
        found.calls_values = holds_callbacks(as<For>(node).iterable->type);
        if (receives(node)) {
            found.effects = {EffectKind::io};
        }
        break;
    case StmtKind::assign:
    case StmtKind::expression:
    case StmtKind::defer:
        break;
    }
    return found;
}

Accesses effects_of_node(Pattern const& node)
{
    bool const compares = node.kind == PatternKind::literal ||
                          node.kind == PatternKind::not_literal || node.kind == PatternKind::range;
    Accesses found;
    add_impls_of(compares ? as<LiteralPattern>(node).value : nullptr, found);
    return found;
}

} // namespace janus::semantics

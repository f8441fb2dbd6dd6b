// Computes the label of each kind of node and pattern, and which declarations it depends on.

#include "semantics/workflow/code_labels.hpp"

#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/program/text/dump.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/workflow/nodes.hpp"

#include <array>
#include <bit>

namespace janus::semantics::workflow {

/// Describes a type as far as the operations on its values depend on it.
static Digest label_of_type(TypeRef type)
{
    if (type->variants && type->variants->kind == VariantsKind::error) {
        Variants const& error = *type->variants; // A built-in error has no module.
        return digest_of("error",
                         error.module ? stored_name_of_error(error) : std::string(error.name));
    }
    // Two protocols of one grain may have equally named cases. The oldest name survives `@was`.
    if (type->variants && type->variants->kind == VariantsKind::message) {
        return digest_of("message", wire_names_of(*type->variants).back());
    }
    if (type->kind == TypeKind::result) {
        return digest_of("result", label_of_type(type->arguments[1]));
    }
    if (type->structure && type->structure->builtin) {
        return digest_of(type->structure->name);
    }
    if (type->kind == TypeKind::array) {
        return digest_of("array", type->number);
    }
    bool const has_fixed_name = type->kind <= TypeKind::never ||
                                type->kind == TypeKind::open_error ||
                                type->kind == TypeKind::parameter;
    return has_fixed_name ? digest_of(to_string(type)) : 0;
}

static Digest label_of_case(Case const& one, TypeRef type)
{
    return digest_of(stored_name_of(one), static_cast<std::uint64_t>(one.number.value_or(0)),
                     label_of_type(type));
}

static Digest label_of_callee(Function const& function, NodeList<TypeRef> type_arguments)
{
    Digest label = digest_of("call", function.body != nullptr);
    if (!function.body || is_trait_method(function)) {
        label = digest_of(label, function.name, function.cpp_name,
                          function.owner ? label_of_type(function.owner) : 0);
        for (Local const* const parameter : function.parameters) {
            label = extended(label, label_of_type(parameter->type));
        }
    }
    // Other type arguments follow from the operands.
    bool const chooses_by_type = function.module || (function.role != LibraryRole::none &&
                                                     function.role != LibraryRole::sends_body);
    for (TypeRef const argument : type_arguments) {
        label = extended(label, chooses_by_type ? digest_of(to_string(argument))
                                                : label_of_type(argument));
    }
    return label;
}

static Digest label_of_intrinsic(IntrinsicCall const& call)
{
    Digest label = digest_of(name_of(call.intrinsic), call.text);
    if (call.actor) {
        label = extended(label, call.actor->grain ? call.actor->options.stored_name
                                                  : std::string(call.actor->name));
    }
    if (call.supervisor) {
        label = extended(label, call.supervisor->name);
    }
    for (TypeRef const argument : call.type_arguments) {
        label = extended(label, to_string(argument));
    }
    for (Expr const* const argument : call.arguments) {
        label = extended(label, argument != nullptr);
    }
    return label;
}

static Digest label_of_interpolation(Interpolation const& node)
{
    Digest label = digest_of("interpolation");
    for (InterpolationPart const& part : node.parts) {
        label = digest_of(label, part.text, part.format, part.value != nullptr);
    }
    return label;
}

static bool is_sequence_in_given_order(TypeRef type)
{
    return type->kind == TypeKind::array || type->kind == TypeKind::slice ||
           is_library_type(type, {"List", "Deque"});
}

/// Returns whether the call is known to pass the values in a list or an option on without reading
/// them.
static bool only_moves_values(Call const& call)
{
    static constexpr std::string_view methods[] = {
        "push", "pop",  "insert",  "clear",   "extend", "reverse",  "swap",     "first",
        "last", "get",  "copy",    "map",     "filter", "truncate", "unwrap",   "any",
        "all",  "find", "is_some", "is_none", "is_ok",  "is_err",   "unwrap_or"};
    Function const& callee = *call.function;
    if (callee.kind != FunctionKind::builtin || call.arguments.empty() || !call.arguments[0]) {
        return false;
    }
    TypeRef const receiver = call.arguments[0]->type;
    return reads_only_length(callee) ||
           ((is_sequence_in_given_order(receiver) || receiver->kind == TypeKind::option ||
             receiver->kind == TypeKind::result) &&
            std::ranges::count(methods, callee.name) != 0);
}

static Insight insight_of_callee(Function const& callee)
{
    if (callee.role == LibraryRole::encodes_json || callee.role == LibraryRole::decodes_json) {
        return Insight::text;
    }
    // The functions for steps only store and send values, by their stored names.
    if (callee.role == LibraryRole::step || callee.cpp_name.starts_with("janus::workflow_")) {
        return Insight::none;
    }
    return callee.body && !is_generic_function(callee) ? Insight::none : Insight::everything;
}

static Insight insight_of_conversion(Conversion conversion)
{
    using enum Conversion;
    constexpr std::array moving{some,    ok,     fail,      wrap_unique, unwrap_unique,  to_slice,
                                to_list, forget, grain_ref, narrow_ref,  plain_function, one_of};
    if (conversion == error_widen || conversion == result_error) {
        return Insight::impls;
    }
    return std::ranges::count(moving, conversion) != 0 ? Insight::none : Insight::everything;
}

static Insight insight_of_intrinsic(Intrinsic which)
{
    using enum Intrinsic;
    constexpr std::array passing{send, try_send, post, enlist, send_after, ask, assert_};
    constexpr std::array printing{print, println, eprint,      eprintln,
                                  log,   to_text, format_text, error_name};
    return std::ranges::count(passing, which) != 0    ? Insight::impls
           : std::ranges::count(printing, which) != 0 ? Insight::text
                                                      : Insight::everything;
}

static Digest with_declaration(Digest label, TypeRef part, Insight insight)
{
    auto const add_fields = [&](auto const& fields) {
        for (Field const& field : fields) {
            label = digest_of(label, field.name, field.json_name, field.is_secret, field.transient);
        }
    };
    if (part->structure && part->structure->module) {
        label = extended(label, part->structure->name);
        add_fields(part->structure->fields);
    } else if (part->variants && part->variants->module) {
        label = extended(label, part->variants->json_tag);
        for (Case const& one : part->variants->cases) {
            // The text of any other case is its stored name, so such a case can be added.
            if (insight == Insight::everything || !one.stored_as.empty() ||
                !one.json_name.empty() || !one.fields.empty()) {
                label = digest_of(label, label_of_case(one, part), one.name, one.json_name);
                add_fields(one.fields);
            }
        }
    } else if (part->structure && !part->arguments.empty()) {
        label = extended(label, part->structure->name); // the kind of collection
    } else if (part->kind == TypeKind::unique || part->kind == TypeKind::extern_type) {
        label = extended(label, to_string(part));
    }
    return label;
}

// This switch has no `default`, so that the compiler reports a new kind of node.
static Digest own_label_of(Expr const& node)
{
    switch (node.kind) {
    case ExprKind::integer:
    case ExprKind::boolean:
        return digest_of(label_of_type(node.type), as<Integer>(node).low, as<Integer>(node).high);
    case ExprKind::floating:
        return digest_of(label_of_type(node.type),
                         std::bit_cast<std::uint64_t>(as<Floating>(node).value));
    case ExprKind::string:
    case ExprKind::bytes:
        return digest_of(label_of_type(node.type), as<Text>(node).value);
    case ExprKind::function_reference:
        return digest_of("reference", label_of_callee(*as<FunctionRef>(node).function,
                                                      as<FunctionRef>(node).type_arguments));
    case ExprKind::call: {
        auto const& call = as<Call>(node);
        return digest_of(label_of_callee(*call.function, call.type_arguments),
                         call.static_owner ? to_string(call.static_owner) : "");
    }
    case ExprKind::field: {
        auto const& access = as<FieldAccess>(node);
        return digest_of("field", stored_name_of(*access.field),
                         access.case_ ? stored_name_of(*access.case_) : "");
    }
    case ExprKind::tuple_element:
        return digest_of("element", as<TupleElement>(node).index);
    case ExprKind::slice: {
        auto const& slice = as<Slice>(node);
        return digest_of("slice", slice.low != nullptr, slice.high != nullptr, slice.exclusive,
                         label_of_type(node.type));
    }
    case ExprKind::unary:
        return digest_of("unary", static_cast<unsigned>(as<Unary>(node).op));
    case ExprKind::binary:
        return digest_of("binary", name_of(as<Binary>(node).op));
    case ExprKind::convert:
        return digest_of(name_of(as<Convert>(node).conversion),
                         label_of_type(as<Convert>(node).operand->type), label_of_type(node.type));
    case ExprKind::construct_case:
        return label_of_case(*as<ConstructCase>(node).case_, node.type);
    case ExprKind::enum_case:
        return label_of_case(*as<EnumCase>(node).case_, node.type);
    case ExprKind::range:
        return digest_of("range", as<RangeValue>(node).exclusive);
    case ExprKind::interpolation:
        return label_of_interpolation(as<Interpolation>(node));
    case ExprKind::intrinsic:
        return label_of_intrinsic(as<IntrinsicCall>(node));
    case ExprKind::select: {
        auto const& select = as<Select>(node);
        Digest label = digest_of("select", select.timeout != nullptr,
                                 select.default_body != nullptr, select.closed != nullptr);
        for (SelectCase const& one : select.cases) {
            label = extended(label, one.value != nullptr);
        }
        return label;
    }
    case ExprKind::nursery:
        return digest_of("nursery", static_cast<unsigned>(as<NurseryBlock>(node).form));
    case ExprKind::unit:
    case ExprKind::none:
    case ExprKind::local:
    case ExprKind::global:
    case ExprKind::self_reference:
    case ExprKind::call_value:
    case ExprKind::index:
    case ExprKind::and_:
    case ExprKind::or_:
    case ExprKind::construct:
    case ExprKind::tuple:
    case ExprKind::list:
    case ExprKind::repeat:
    case ExprKind::map:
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
    case ExprKind::panic_none:
    case ExprKind::spawn_task:
        break;
    }
    return digest_of(static_cast<unsigned>(node.kind), label_of_type(node.type));
}

Insight insight_of(Expr const& node)
{
    switch (node.kind) {
    case ExprKind::unit:
    case ExprKind::none:
    case ExprKind::field:
    case ExprKind::tuple_element:
    case ExprKind::tuple:
    case ExprKind::list:
    case ExprKind::repeat:
    case ExprKind::slice:
    case ExprKind::construct:
    case ExprKind::construct_case:
    case ExprKind::enum_case:
    case ExprKind::self_reference:
    case ExprKind::call_value:
    case ExprKind::panic_none:
        return Insight::none;
    case ExprKind::index:
        return insight_of_iteration(as<Index>(node).base->type);
    case ExprKind::interpolation:
        return Insight::text;
    case ExprKind::call:
        return only_moves_values(as<Call>(node)) ? Insight::none
                                                 : insight_of_callee(*as<Call>(node).function);
    case ExprKind::function_reference:
        return insight_of_callee(*as<FunctionRef>(node).function);
    case ExprKind::convert:
        return insight_of_conversion(as<Convert>(node).conversion);
    case ExprKind::binary: {
        BinaryOp const op = as<Binary>(node).op;
        return op == BinaryOp::concatenate                          ? Insight::none
               : op == BinaryOp::equal || op == BinaryOp::not_equal ? Insight::impls
                                                                    : Insight::everything;
    }
    case ExprKind::intrinsic:
        return insight_of_intrinsic(as<IntrinsicCall>(node).intrinsic);
    default:
        return Insight::everything;
    }
}

Insight insight_of_iteration(TypeRef collection)
{
    return is_sequence_in_given_order(collection) ? Insight::none : Insight::everything;
}

// The cases of a protocol say nothing about the actor that a reference names.
std::vector<TypeRef> touched_types(Expr const& node)
{
    std::vector<TypeRef> types{node.type};
    for (Expr** const operand : operands_of(const_cast<Expr&>(node))) {
        types.push_back((*operand)->type);
    }
    if (node.kind == ExprKind::function_reference) {
        std::ranges::copy(as<FunctionRef>(node).type_arguments, std::back_inserter(types));
    } else if (node.kind == ExprKind::call) {
        std::ranges::copy(as<Call>(node).type_arguments, std::back_inserter(types));
        types.push_back(as<Call>(node).static_owner);
    }
    std::erase_if(types, [](TypeRef type) {
        return !type || is_library_type(type, {"ActorRef", "GrainRef"});
    });
    return types;
}

Digest with_declarations(Digest label, std::vector<TypeRef> const& types, Insight insight)
{
    for (TypeRef const type : insight >= Insight::text ? types : std::vector<TypeRef>()) {
        any_part(type, [&](TypeRef part) {
            label = with_declaration(label, part, insight);
            return false;
        });
    }
    return label;
}

Digest label_of(Expr const& node)
{
    return with_declarations(own_label_of(node), touched_types(node), insight_of(node));
}

Digest label_of_zero(TypeRef type)
{
    bool const has_cases = type->variants && !type->variants->cases.empty();
    return digest_of("zero", label_of_type(type),
                     has_cases ? stored_name_of(type->variants->cases.front()) : "");
}

Digest label_of_widening(TypeRef from, TypeRef to)
{
    return digest_of(name_of(Conversion::error_widen), label_of_type(from), label_of_type(to));
}

// This switch has no `default`, so that the compiler reports a new kind of pattern.
Digest label_of(Pattern const* pattern, std::vector<Expr*>& values, std::vector<Local*>& locals)
{
    if (!pattern || pattern->kind == PatternKind::wildcard) {
        return 0;
    }
    Digest label = digest_of("pattern", static_cast<unsigned>(pattern->kind));
    // The alternatives of a pattern bind the same locals, perhaps in another order.
    auto const add_local = [&](Local* local) {
        auto const position =
            static_cast<std::size_t>(std::ranges::find(locals, local) - locals.begin());
        if (local && position == locals.size()) {
            locals.push_back(local);
        }
        label = extended(label, local ? position + 1 : 0);
    };
    auto const add_value = [&](Expr* value) {
        if (value) {
            values.push_back(value);
        }
        label = extended(label, value != nullptr);
    };
    auto const add_all = [&](NodeList<Pattern*> elements) {
        for (Pattern const* const element : elements) {
            label = extended(label, label_of(element, values, locals));
        }
        label = extended(label, elements.size());
    };
    auto const add_fields = [&](auto const& fields, NodeList<Pattern*> elements) {
        for (std::size_t at = 0; at < elements.size(); ++at) {
            if (Digest const element = label_of(elements[at], values, locals); element != 0) {
                label = digest_of(label, stored_name_of(fields[at]), element);
            }
        }
    };
    switch (pattern->kind) {
    case PatternKind::wildcard:
    case PatternKind::none:
        break;
    case PatternKind::binding: {
        add_local(as<BindingPattern>(*pattern).local);
        Digest const inner = label_of(as<BindingPattern>(*pattern).inner, values, locals);
        return extended(label, inner);
    }
    case PatternKind::literal:
    case PatternKind::not_literal:
    case PatternKind::range:
        add_value(as<LiteralPattern>(*pattern).value);
        add_value(as<LiteralPattern>(*pattern).high);
        return extended(label, as<LiteralPattern>(*pattern).exclusive);
    case PatternKind::tuple:
    case PatternKind::either:
    case PatternKind::some:
    case PatternKind::ok:
    case PatternKind::error:
        add_all(as<ManyPattern>(*pattern).elements);
        break;
    case PatternKind::case_: {
        auto const& one = as<CasePattern>(*pattern);
        label = extended(label, label_of_case(*one.case_, one.error ? one.error : one.type));
        add_fields(one.case_->fields, one.elements);
        break;
    }
    case PatternKind::structure:
        add_fields(pattern->type->structure->fields, as<StructPattern>(*pattern).elements);
        break;
    case PatternKind::list: {
        auto const& list = as<ListPattern>(*pattern);
        add_all(list.front);
        add_local(list.rest);
        add_all(list.back);
        return extended(label, list.has_rest);
    }
    case PatternKind::bits: {
        auto const& bits = as<BitsPattern>(*pattern);
        for (BitsPart const& part : bits.parts) {
            add_local(part.local);
            add_value(part.constant);
            label = extended(label, static_cast<std::uint64_t>(part.width));
        }
        add_local(bits.rest);
        return extended(label, bits.has_rest);
    }
    }
    return label;
}

std::vector<Field const*> constructed_fields(Expr const& node)
{
    std::vector<Field const*> found;
    auto const add = [&](auto const& fields, NodeList<Expr*> values) {
        for (std::size_t at = 0; at < values.size(); ++at) {
            if (values[at]) {
                found.push_back(&fields[at]);
            }
        }
    };
    if (node.kind == ExprKind::construct) {
        add(node.type->structure->fields, as<Construct>(node).fields);
    } else if (node.kind == ExprKind::construct_case) {
        add(as<ConstructCase>(node).case_->fields, as<ConstructCase>(node).fields);
    }
    return found;
}

} // namespace janus::semantics::workflow

#include "ownership/storage.hpp"

#include "semantics/program/value_parts.hpp"
#include "semantics/program/walk.hpp"

#include <algorithm>

namespace janus::ownership {

using namespace semantics;

namespace {

bool is_library_collection(TypeRef type)
{
    return is_library_type(
        type, {"List", "Bytes", "HashMap", "SortedMap", "Set", "Deque", "PriorityQueue"});
}

/// Works like `any_part`, but does not look into handles or errors, which are never extended.
bool holds_part(TypeRef type, bool (*is_wanted)(TypeRef), std::vector<TypeRef>& entered)
{
    if (!type || is_scalar(type) || std::ranges::count(entered, type) != 0) {
        return false;
    }
    if (is_wanted(type)) {
        return true;
    }
    entered.push_back(type);
    auto const holds = [&](TypeRef part) { return holds_part(part, is_wanted, entered); };
    auto const in_fields = [&](auto const& owner) {
        return std::ranges::any_of(owner.fields, holds, &Field::type);
    };
    switch (type->kind) {
    case TypeKind::option:
    case TypeKind::result:
        return holds(type->arguments[0]);
    case TypeKind::tuple:
        return std::ranges::any_of(type->arguments, holds);
    case TypeKind::structure:
        return !type->structure->builtin && in_fields(*type->structure);
    case TypeKind::variants:
        return !type->variants->builtin && std::ranges::any_of(type->variants->cases, in_fields);
    default:
        return false;
    }
}

struct NameCollector final : Visitor {
    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::local) {
            named.push_back(as<LocalRef>(*slot).local);
        }
        for_each_child(*slot, *this);
    }
    void bind(Local& local) override { bound.push_back(&local); }

    std::vector<Local const*> named;
    std::vector<Local const*> bound;
};

struct MovableBindings final : Visitor {
    using Visitor::visit;
    void visit(Pattern*& slot) override
    {
        PatternKind const kind = slot->kind;
        if (kind == PatternKind::list && as<ListPattern>(*slot).rest) {
            bind(*as<ListPattern>(*slot).rest);
        } else if (kind == PatternKind::tuple || kind == PatternKind::some ||
                   kind == PatternKind::ok || kind == PatternKind::structure ||
                   (kind == PatternKind::binding && !as<BindingPattern>(*slot).inner) ||
                   (kind == PatternKind::case_ && !as<CasePattern>(*slot).error)) {
            for_each_child(*slot, *this);
        }
    }
    void bind(Local& local) override
    {
        if (holds_storage(local.type) && !local.reference && !local.stands_for) {
            found.push_back(&local);
        }
    }

    std::vector<Local const*> found;
};

} // namespace

bool is_scalar(TypeRef type)
{
    return type->kind < TypeKind::void_ ||
           (type->kind == TypeKind::variants && type->variants->payload_free);
}

bool holds_collection(TypeRef type)
{
    std::vector<TypeRef> entered;
    return holds_part(type, is_library_collection, entered);
}

bool holds_storage(TypeRef type)
{
    auto const is_storage = [](TypeRef part) {
        return is_library_collection(part) || is_library_type(part, {"String"}) ||
               (part->kind == TypeKind::parameter && !is_any_number(part));
    };
    std::vector<TypeRef> entered;
    return holds_part(type, is_storage, entered);
}

Call* library_method(Expr const& node, std::initializer_list<std::string_view> names)
{
    if (node.kind != ExprKind::call) {
        return nullptr;
    }
    auto& call = const_cast<Call&>(as<Call>(node));
    Function const& callee = *call.function;
    bool const is_method =
        callee.kind == FunctionKind::builtin && callee.owner && !callee.is_static;
    return is_method && std::ranges::count(names, callee.name) != 0 ? &call : nullptr;
}

Binary* as_concatenation(Expr const& node)
{
    if (node.kind != ExprKind::binary || !is_library_type(node.type, {"List", "String", "Bytes"})) {
        return nullptr;
    }
    auto& binary = const_cast<Binary&>(as<Binary>(node));
    bool const joins = binary.op == BinaryOp::add || binary.op == BinaryOp::concatenate;
    return joins && binary.left->type == node.type && binary.right->type == node.type ? &binary
                                                                                      : nullptr;
}

bool is_same_expression(Expr const& left, Expr const& right)
{
    if (left.kind != right.kind || left.type != right.type) {
        return false;
    }
    auto const equal = [&]<class Node, class T>(T Node::* member) {
        return as<Node>(left).*member == as<Node>(right).*member;
    };
    auto const same = [&]<class Node>(Expr* Node::* child) {
        return is_same_expression(*(as<Node>(left).*child), *(as<Node>(right).*child));
    };
    switch (left.kind) {
    case ExprKind::integer:
    case ExprKind::boolean:
        return equal(&Integer::low) && equal(&Integer::high);
    case ExprKind::string:
        return equal(&Text::value);
    case ExprKind::enum_case:
        return equal(&EnumCase::case_);
    case ExprKind::local:
        return equal(&LocalRef::local);
    case ExprKind::global:
        return equal(&GlobalRef::global);
    case ExprKind::field:
        return equal(&FieldAccess::field) && same(&FieldAccess::base);
    case ExprKind::tuple_element:
        return equal(&TupleElement::index) && same(&TupleElement::base);
    case ExprKind::index:
        return same(&Index::base) && same(&Index::index);
    case ExprKind::binary:
        return is_integer(left.type) && equal(&Binary::op) && same(&Binary::left) &&
               same(&Binary::right);
    case ExprKind::call:
        return library_method(left, {"len"}) && equal(&Call::function) &&
               holds_storage(as<Call>(left).arguments[0]->type) &&
               is_same_expression(*as<Call>(left).arguments[0], *as<Call>(right).arguments[0]);
    default:
        return false;
    }
}

static std::optional<EntryAccess> entry_of_map(Call const* call)
{
    if (!call || !is_map(call->arguments[0]->type)) {
        return std::nullopt;
    }
    auto const given = call->arguments;
    return EntryAccess{given[0], given[1], given.size() > 2 ? given[2] : nullptr};
}

std::optional<EntryAccess> entry_read(Expr const& node)
{
    if (node.kind == ExprKind::index && is_library_collection(as<Index>(node).base->type)) {
        return EntryAccess{as<Index>(node).base, as<Index>(node).index};
    }
    return entry_of_map(library_method(node, {"get", "get_or"}));
}

std::optional<EntryAccess> entry_write(Expr const& node)
{
    return entry_of_map(library_method(node, {"set", "put", "insert"}));
}

std::optional<EntryAccess> entry_write(Assign const& assignment)
{
    auto const entry = entry_read(*assignment.target);
    if (!entry || assignment.compound) {
        return std::nullopt;
    }
    return EntryAccess{entry->collection, entry->key, assignment.value};
}

bool is_borrowed_subject(Expr const& value)
{
    return value.is_matched_in_place ||
           (value.kind == ExprKind::tuple &&
            std::ranges::any_of(as<Many>(value).elements, &Expr::is_matched_in_place));
}

template <class Collector, class Node> static void collect_from(Node& node, Collector& collector)
{
    Node* root = &node;
    collector.visit(root);
}

std::vector<Local const*> bindings_of(Pattern& pattern)
{
    NameCollector names;
    collect_from(pattern, names);
    return std::move(names.bound);
}

std::vector<Local const*> movable_bindings(Pattern& pattern)
{
    MovableBindings bindings;
    collect_from(pattern, bindings);
    return std::move(bindings.found);
}

std::vector<Local const*> locals_named_in(Expr& code)
{
    NameCollector names;
    collect_from(code, names);
    return std::move(names.named);
}

} // namespace janus::ownership

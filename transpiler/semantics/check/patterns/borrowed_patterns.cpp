// Checks the patterns that are matched against `&mut place`.

#include "semantics/check/patterns/patterns.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/program/places.hpp"

namespace janus::semantics {

Expr* BorrowedPatterns::subject(ast::Expr const* written, std::vector<Stmt*>& before)
{
    written = ast::without_parentheses(written);
    if (ast::Expr const* const operand = borrowed_operand(written)) {
        return borrow(parts_.narrowing.as_declared(check(operand)), before);
    }
    if (written->kind != ast::ExprKind::tuple ||
        std::ranges::none_of(ast::as<ast::Many>(*written).elements, borrowed_operand)) {
        return nullptr;
    }
    std::vector<Expr*> elements;
    std::vector<TypeRef> parts;
    for (ast::Expr const* const one : ast::as<ast::Many>(*written).elements) {
        elements.push_back(borrowed_operand(one) ? subject(one, before)
                                                 : evaluated_once(check(one), before));
        parts.push_back(elements.back()->type);
    }
    auto* made = node<Many>(ExprKind::tuple, written->span,
                            environment_.types.composite(TypeKind::tuple, std::move(parts)));
    made->elements = list(elements);
    return made;
}

Expr* BorrowedPatterns::borrow(Expr* place, std::vector<Stmt*>& before)
{
    if (!is_error(place) && !path_of(*place)) {
        return fail(
            diagnostic(Code::S0004, place->span, "`&mut` would change a copy that is dropped")
                .suggest("borrow a variable, a field or an element, as in `&mut users[id]`"));
    }
    place = parts_.places.borrow(place, nullptr, place->span);
    if (!is_error(place)) {
        evaluate_indexes(*place, before);
        place->is_matched_in_place = true;
    }
    return place;
}

void BorrowedPatterns::evaluate_indexes(Expr& place, std::vector<Stmt*>& before)
{
    if (Expr const* const whole = whole_of(place)) {
        evaluate_indexes(const_cast<Expr&>(*whole), before);
    }
    if (place.kind != ExprKind::index) {
        return;
    }
    Expr*& index = as<Index>(place).index;
    TypeRef const type = inference_.shown(index->type);
    bool const is_fixed = index->kind == ExprKind::local && !as<LocalRef>(*index).local->mutable_ &&
                          (type == environment_.string() || is_integer(type));
    if (!is_fixed) {
        index = evaluated_once(index, before);
    }
}

void BorrowedPatterns::bind(Pattern*& pattern, Expr& subject)
{
    bool const is_tuple = subject.kind == ExprKind::tuple;
    if (subject.is_matched_in_place) {
        refer(pattern, subject);
    } else if (is_tuple && pattern->kind == PatternKind::tuple) {
        for (std::size_t at = 0; at < as<Many>(subject).elements.size(); ++at) {
            bind(as<ManyPattern>(*pattern).elements[at], *as<Many>(subject).elements[at]);
        }
        return;
    }
    bool const is_borrowed =
        subject.is_matched_in_place ||
        (is_tuple && std::ranges::any_of(as<Many>(subject).elements, &Expr::is_matched_in_place));
    for (Local* const name : locals_bound_by(*pattern)) {
        if (is_borrowed) {
            copies_.insert(name);
        } else if (path_of(subject)) {
            name->copied_from = subject.span;
        }
    }
}

void BorrowedPatterns::refer(Local& name, Expr& place)
{
    name.reference = name.mutable_ = true;
    places_[&name] = &place;
}

/// Returns whether the pattern looks for another type inside an `Error` or a union of protocols.
static bool selects_type(Pattern const* pattern)
{
    return pattern && pattern->kind == PatternKind::case_ &&
           (as<CasePattern>(*pattern).error || as<CasePattern>(*pattern).protocol);
}

void BorrowedPatterns::refer(Pattern*& pattern, Expr& place)
{
    TypeRef const type = resolve(place.type);
    if (pattern->kind == PatternKind::binding &&
        !selects_type(as<BindingPattern>(*pattern).inner)) {
        auto const& name = as<BindingPattern>(*pattern);
        refer(*name.local, place);
        pattern = name.inner ? name.inner : parts_.patterns.wildcard(name.span, name.type);
        refer(pattern, place);
    } else if (pattern->kind == PatternKind::tuple) {
        for (std::uint32_t at = 0; at < type->arguments.size(); ++at) {
            auto* part =
                node<TupleElement>(ExprKind::tuple_element, place.span, type->arguments[at]);
            part->base = &place;
            part->index = at;
            refer(as<ManyPattern>(*pattern).elements[at], *part);
        }
    } else if (pattern->kind == PatternKind::structure) {
        for (std::size_t at = 0; Pattern * &part : as<StructPattern>(*pattern).elements) {
            refer_to_field(part, place, type->structure->fields[at++], nullptr);
        }
    } else if (pattern->kind == PatternKind::case_ && !selects_type(pattern)) {
        Case const* const case_ = as<CasePattern>(*pattern).case_;
        for (std::size_t at = 0; Pattern * &part : as<CasePattern>(*pattern).elements) {
            refer_to_field(part, place, case_->fields[at++], case_);
        }
    } else if (pattern->kind == PatternKind::some || pattern->kind == PatternKind::ok) {
        Builtins const& known = environment_.builtins;
        Struct& owner = pattern->kind == PatternKind::some ? *known.option : *known.result;
        refer(as<ManyPattern>(*pattern).elements[0],
              *call_builtin(builtin_method(owner, "unwrap"), {&place}, type->arguments[0],
                            place.span));
    } else if (pattern->kind == PatternKind::list) {
        refer_to_elements(as<ListPattern>(*pattern), place);
    }
}

void BorrowedPatterns::refer_to_field(Pattern*& pattern, Expr& whole, Field const& field,
                                      Case const* case_)
{
    if (pattern) {
        auto* part = node<FieldAccess>(ExprKind::field, whole.span,
                                       parts_.members.field_type(resolve(whole.type), field));
        part->base = &whole;
        part->field = &field;
        part->case_ = case_;
        refer(pattern, *part);
    }
}

void BorrowedPatterns::refer_to_elements(ListPattern& pattern, Expr& place)
{
    for (std::size_t at = 0; at < pattern.front.size(); ++at) {
        auto* position = node<Integer>(ExprKind::integer, place.span, scalar(TypeKind::i64));
        position->low = at;
        refer(pattern.front[at], *element(place, position, pattern.front[at]->type));
    }
    if (pattern.rest && pattern.front.empty() && pattern.back.empty()) {
        refer(*std::exchange(pattern.rest, nullptr), place);
    }
}

Expr* BorrowedPatterns::element(Expr& collection, Expr* index, TypeRef type)
{
    auto* made = node<Index>(ExprKind::index, collection.span, type);
    made->base = &collection;
    made->index = index;
    made->is_matched_in_place = true;
    return made;
}

Expr* BorrowedPatterns::place_of(Local const& name, Span span)
{
    auto const found = places_.find(&name);
    if (found == places_.end()) {
        return nullptr;
    }
    Expr* const made = repeated(*found->second, span);
    made->is_borrowed_name = true;
    return made;
}

template <class T> T* BorrowedPatterns::copy_of(Expr const& original, Span span)
{
    T* const made = node<T>(original.kind, span, original.type);
    *made = as<T>(original);
    static_cast<Expr&>(*made) = {original.kind, span, original.type};
    if constexpr (requires { made->base; }) {
        made->base = repeated(*made->base, span);
    }
    return made;
}

Expr* BorrowedPatterns::repeated(Expr const& place, Span span)
{
    switch (place.kind) {
    case ExprKind::local:
        return copy_of<LocalRef>(place, span);
    case ExprKind::global:
        return copy_of<GlobalRef>(place, span);
    case ExprKind::integer:
        return copy_of<Integer>(place, span);
    case ExprKind::string:
        return copy_of<Text>(place, span);
    case ExprKind::field:
        return copy_of<FieldAccess>(place, span);
    case ExprKind::tuple_element:
        return copy_of<TupleElement>(place, span);
    case ExprKind::index: {
        Index* const made = copy_of<Index>(place, span);
        made->index = repeated(*made->index, span);
        return made;
    }
    case ExprKind::call:
        return call_builtin(*as<Call>(place).function, {repeated(*whole_of(place), span)},
                            place.type, span);
    default:
        return error_node(span); // `borrow` has reported it.
    }
}

bool BorrowedPatterns::refuse_copy(Local const& name, Span change)
{
    if (!copies_.contains(&name)) {
        return false;
    }
    report(diagnostic(Code::S0004, change,
                      "`{}` is a copy, although the value is matched with `&mut`", name.name)
               .at(name.span, "bound here")
               .note("alternatives, errors, bits and the end of a list are not borrowed")
               .suggest("write an arm for each alternative, or change the value through its own "
                        "name"));
    return true;
}

Expr* BorrowedPatterns::after(std::vector<Stmt*> const& before, Expr* value)
{
    if (before.empty()) {
        return value;
    }
    return block_node(value->span, value->type, before, value);
}

} // namespace janus::semantics

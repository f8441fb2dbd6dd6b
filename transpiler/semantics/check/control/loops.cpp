// Checks loops and what they iterate over.

#include "semantics/check/control/control.hpp"

#include "semantics/advice/fixes.hpp"
#include "semantics/check/body/parts.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

Stmt* Statements::while_(ast::While const& syntax)
{
    auto* made = statement_node<While>(StmtKind::while_, syntax.span);
    body_.scopes.push();
    body_.null_tests.enter_loop(*syntax.body);
    std::size_t const tested = body_.null_tests.mark();
    std::vector<Stmt*> before;
    if (syntax.condition.value) {
        made->condition = parts_.branches.condition(syntax.condition, made->pattern, before);
    }
    if (syntax.condition.value && !syntax.condition.pattern) {
        parts_.narrowing.apply_null_tests(syntax.condition.value, /*holds=*/true);
    }
    body_.frame_here().loops.push_back({syntax.label.text, made});
    made->body = block(*syntax.body, Want::nothing, nullptr);
    body_.frame_here().loops.pop_back();
    body_.null_tests.forget(tested);
    body_.scopes.pop();
    if (!before.empty()) { // The indexes of `&mut xs[i]` are evaluated in each iteration.
        auto* leave = node<Jump>(ExprKind::break_, syntax.span, scalar(TypeKind::never));
        leave->loop = made;
        auto* test = node<If>(ExprKind::if_, syntax.span, scalar(TypeKind::void_));
        test->condition = std::exchange(made->condition, nullptr);
        test->pattern = std::exchange(made->pattern, nullptr);
        test->then = made->body;
        test->otherwise = leave;
        made->body = parts_.borrowed.after(before, test);
        made->has_break = true;
    }
    return made;
}

/// Returns the type of the elements that a loop over the value yields. A map yields pairs.
TypeRef Statements::iterated(Expr* iterable)
{
    TypeRef const type = resolve(iterable->type);
    if (TypeRef const element = element_type(environment_, type)) {
        return element;
    }
    if (type->structure == environment_.builtins.channel) {
        return type->arguments[0];
    }
    if (type->kind == TypeKind::error) {
        return type;
    }
    auto problem =
        diagnostic(Code::S0005, iterable->span, "{} cannot be iterated over", show(type));
    if (is_integer(type) || type->kind == TypeKind::variable) {
        problem.suggest("count with a range: `0..<n`").enclose(iterable->span, "0..<", "");
    } else if (type == environment_.string()) {
        problem.suggest("iterate over its `chars()` or `bytes()`")
            .enclose(iterable->span, "", ".chars()", "iterate over its `chars()`");
    } else if (type->structure && !type->structure->builtin) {
        problem.suggest("iterate over one of its fields, or give it `func next(self) -> ?T`");
    } else {
        problem.suggest(unwrap_help(type));
        parts_.jumps.offer_propagation(problem, *iterable);
    }
    report(std::move(problem));
    return environment_.error_type();
}

/// Declares the variables of a loop. Two patterns count as a tuple pattern.
Pattern* Statements::loop_pattern(ast::For const& syntax, TypeRef element)
{
    if (syntax.patterns.empty()) {
        return parts_.patterns.wildcard(syntax.span, element);
    }
    ast::ManyPattern several;
    several.kind = ast::PatternKind::tuple;
    several.span = syntax.patterns[0]->span;
    several.elements = syntax.patterns;
    Pattern* const made = parts_.patterns.declaration(
        syntax.patterns.size() == 1 ? syntax.patterns[0] : &several, element);
    if (!parts_.patterns.irrefutable(*made)) {
        report(Code::S5001, made->span, "the pattern of a loop must match every element");
    }
    return made;
}

static bool has_positions(TypeRef type)
{
    return type->kind == TypeKind::array || type->kind == TypeKind::slice ||
           is_library_type(type, {"List", "Deque"});
}

/// Checks the operand of `&mut` in the head of a loop. `list[a..<b]` becomes a view.
Expr* Statements::borrowed_collection(ast::Expr const* written, std::vector<Stmt*>& before)
{
    Expr* const made = check(written);
    TypeRef const type = resolve(made->type);
    if (made->kind == ExprKind::slice && is_library_type(type, {"List"})) {
        if (!parts_.places.check_assignable(as<Slice>(*made).base, made->span)) {
            return error_node(made->span);
        }
        made->type = environment_.slice(type->arguments[0]);
    } else if (type->kind != TypeKind::slice) {
        return parts_.borrowed.borrow(made, before);
    }
    bool const is_named = made->kind == ExprKind::local && !as<LocalRef>(*made).local->mutable_;
    Expr* const view = is_named ? made : evaluated_once(made, before);
    view->is_matched_in_place = true;
    return view;
}

/// Turns `for x in &mut xs` into a loop over the positions, in which `x` stands for `xs[i]`.
void Statements::visit_positions(For& loop)
{
    Expr& collection = *loop.iterable;
    Span const span = collection.span;
    TypeRef const type = resolve(collection.type);
    TypeRef const number = scalar(TypeKind::i64);
    auto* position = pattern_node<BindingPattern>(PatternKind::binding, span, number);
    position->local = hidden_local(span, number);
    parts_.borrowed.bind(
        loop.pattern,
        *parts_.borrowed.element(collection, local_ref(position->local, span), type->arguments[0]));
    auto* range = node<RangeValue>(ExprKind::range, span,
                                   environment_.types.composite(TypeKind::range, {number}));
    range->low = node<Integer>(ExprKind::integer, span, number);
    range->exclusive = true;
    range->is_matched_in_place = type->kind == TypeKind::array;
    Struct& owner = type->structure ? *type->structure : *environment_.builtins.list;
    range->high = type->kind == TypeKind::array
                      ? parts_.members.array_length(&collection, span)
                      : call_builtin(builtin_method(owner, "len"), {&collection}, number, span);
    loop.pattern = position;
    loop.iterable = range;
}

/// Turns `for key, value in &mut map` into a loop over the keys, in which `value` stands for
/// `map[key]`.
void Statements::visit_keys(For& loop)
{
    Expr& map = *loop.iterable;
    TypeRef const type = resolve(map.type);
    NodeList<Pattern*> const parts = as<ManyPattern>(*loop.pattern).elements;
    loop.pattern = parts[0];
    if (parts[0]->kind != PatternKind::binding) {
        auto* named = pattern_node<BindingPattern>(PatternKind::binding, map.span, parts[0]->type);
        named->local = hidden_local(map.span, named->type);
        named->inner = parts[0]->kind == PatternKind::wildcard ? nullptr : parts[0];
        loop.pattern = named;
    }
    auto* key = node<LocalRef>(ExprKind::local, map.span, type->arguments[0]);
    key->local = as<BindingPattern>(*loop.pattern).local;
    parts_.borrowed.bind(parts[1], *parts_.borrowed.element(map, key, type->arguments[1]));
    loop.iterable = call_builtin(builtin_method(*type->structure, "keys"), {&map},
                                 environment_.list(key->type), map.span);
}

/// Checks the head of a loop over a range, a collection, an iterator of the library or a channel.
For* Statements::collection_loop(ast::For const& syntax, Expr* iterable)
{
    auto* made = statement_node<For>(StmtKind::for_, syntax.span);
    made->iterable = iterable;
    TypeRef const type = resolve(iterable->type);
    TypeRef element = iterated(iterable);
    bool const has_key =
        syntax.patterns.size() > 1 ||
        (!syntax.patterns.empty() && syntax.patterns[0]->kind == ast::PatternKind::tuple);
    bool const is_borrowed = iterable->is_matched_in_place && !is_iterator(type);
    if (is_borrowed && element->kind != TypeKind::error && !has_positions(type) &&
        !(is_map(type) && has_key)) {
        element =
            fail(diagnostic(Code::S0004, iterable->span, "the {} of {} cannot be changed in place",
                            is_map(type) ? "keys" : "elements", show(type))
                     .suggest(is_map(type) ? "write `for key, value in &mut …`"
                                           : "remove `&mut`, and collect the new elements"))
                ->type;
    }
    made->pattern = loop_pattern(syntax, element);
    // A loop over `&mut` visits keys or positions, so that the body can reach each element in
    // place.
    bool const has_entries = is_map(type) && made->pattern->kind == PatternKind::tuple;
    if (is_borrowed && has_entries) {
        visit_keys(*made);
    } else if (is_borrowed && has_positions(type)) {
        visit_positions(*made);
    } else if (has_entries || has_positions(type)) {
        parts_.borrowed.bind(
            has_entries ? as<ManyPattern>(*made->pattern).elements[1] : made->pattern, *iterable);
    }
    return made;
}

bool Statements::has_own_next(TypeRef type)
{
    return !is_numeric(type) && type != environment_.string() && type->kind != TypeKind::variable &&
           type->kind != TypeKind::function && !element_type(environment_, type) &&
           !methods_of(environment_, type, "next").empty();
}

Expr* Statements::call_next(Expr* source)
{
    Span const span = source->span;
    // The source does not name `next`, so an editor must not find the call.
    FileIndex* const index = recording(environment_);
    FileIndex written = index ? std::exchange(*index, {}) : FileIndex{};
    Expr* call = parts_.methods.call_method(source, {"next", span}, {source, {}, span}, nullptr);
    if (index) {
        *index = std::move(written);
    }
    TypeRef const result = resolve(call->type);
    if (result->kind != TypeKind::option && !is_error(call)) {
        call = fail(diagnostic(Code::S0005, span,
                               "iterating needs a `next` that returns an option, but that "
                               "of {} returns {}",
                               show(source->type), show(result))
                        .suggest(result->kind == TypeKind::result
                                     ? "write `while let Some(x) = source.next()? do`"
                                     : "return `?T`, with `null` after the last element"));
    }
    return call;
}

/// Checks the head of a loop over a value with a method `next`, as `while let Some(x) = it.next()`.
While* Statements::next_loop(ast::For const& syntax, Expr* source, std::vector<Stmt*>& before)
{
    Span const span = source->span;
    if (!std::exchange(source->is_matched_in_place, false)) {
        source = evaluated_once(source, before);
        as<LocalRef>(*source).local->mutable_ = true;
    }
    Expr* const call = call_next(source);
    TypeRef const result = resolve(call->type);
    Pattern* const some =
        pattern_around(PatternKind::some, span, call->type,
                       loop_pattern(syntax, is_error(call) ? call->type : result->arguments[0]));
    auto* made = statement_node<While>(StmtKind::while_, syntax.span);
    made->condition = call;
    made->pattern = some;
    return made;
}

Stmt* Statements::for_(ast::For const& syntax)
{
    std::vector<Stmt*> statements;
    ast::Expr const* const borrowed = borrowed_operand(syntax.iterable);
    Expr* const iterable = parts_.stored_tables.loop_source(
        borrowed ? borrowed_collection(borrowed, statements) : check(syntax.iterable), syntax);
    bool const has_next = has_own_next(resolve(iterable->type));
    body_.scopes.push();
    Stmt* const loop = has_next ? static_cast<Stmt*>(next_loop(syntax, iterable, statements))
                                : collection_loop(syntax, iterable);
    body_.frame_here().loops.push_back({syntax.label.text, loop});
    body_.null_tests.enter_loop(*syntax.body);
    Expr*& body = has_next ? as<While>(*loop).body : as<For>(*loop).body;
    body = block(*syntax.body, Want::nothing, nullptr);
    body_.frame_here().loops.pop_back();
    body_.scopes.pop();
    if (statements.empty()) {
        return loop;
    }
    statements.push_back(loop);
    return wrap(block_node(syntax.span, scalar(TypeKind::void_), statements));
}

} // namespace janus::semantics

//! Lowers patterns and `match`.

#include <algorithm>

#include <fmt/format.h>

#include "lowering/bodies/parts.hpp"
#include "lowering/declarations/functions.hpp"
#include "lowering/values/effects.hpp"
#include "lowering/values/literals.hpp"
#include "ownership/storage.hpp"
#include "semantics/program/walk.hpp"

namespace janus::lowering {

using namespace semantics;

// -- Patterns

static cpp::Expr content(cpp::Expr subject)
{
    return cpp::prefix("*", std::move(subject));
}

cpp::Expr all_of(std::vector<cpp::Expr> conditions)
{
    if (conditions.empty()) {
        return cpp::name("true");
    }
    cpp::Expr all = std::move(conditions[0]);
    for (std::size_t i = 1; i < conditions.size(); ++i) {
        all = cpp::binary("&&", std::move(all), std::move(conditions[i]));
    }
    return all;
}

bool is_rest_of_list(cpp::Expr const& path)
{
    return path.kind == cpp::ExprKind::call &&
           (path.parts[0].text == "slice" || path.parts[0].text == "janus::rest_of" ||
            path.parts[0].text == "janus::if_plain::rest_of");
}

void Patterns::test(Pattern& pattern, cpp::Expr const& subject, Bindings& bindings)
{
    switch (pattern.kind) {
    case PatternKind::wildcard:
        return;
    case PatternKind::binding: {
        auto& made = as<BindingPattern>(pattern);
        bool const case_ = made.inner && made.inner->kind == PatternKind::case_;
        bindings.locals.emplace_back(
            made.local, case_ ? own_value(as<CasePattern>(*made.inner), subject) : subject);
        if (made.inner) {
            test(*made.inner, subject, bindings);
        }
        return;
    }
    case PatternKind::literal:
    case PatternKind::not_literal:
    case PatternKind::range:
        return test_literal(as<LiteralPattern>(pattern), subject, bindings);
    case PatternKind::tuple: {
        auto& made = as<ManyPattern>(pattern);
        for (std::size_t i = 0; i < made.elements.size(); ++i) {
            test(*made.elements[i],
                 subject.kind == cpp::ExprKind::construct
                     ? subject.parts[i]
                     : cpp::call(fmt::format("std::get<{}>", i), {subject}),
                 bindings);
        }
        return;
    }
    case PatternKind::case_:
        return test_case(as<CasePattern>(pattern), subject, bindings);
    case PatternKind::none:
        return bindings.conditions.push_back(cpp::method(subject, "is_none", {}));
    case PatternKind::some:
        bindings.conditions.push_back(cpp::method(subject, "is_some", {}));
        return test(*as<ManyPattern>(pattern).elements[0], content(subject), bindings);
    case PatternKind::ok: {
        bindings.conditions.push_back(cpp::method(subject, "is_ok", {}));
        auto& made = as<ManyPattern>(pattern);
        if (!made.elements.empty() && made.elements[0]) {
            test(*made.elements[0], content(subject), bindings);
        }
        return;
    }
    case PatternKind::error:
        bindings.conditions.push_back(cpp::method(subject, "is_error", {}));
        return test(*as<ManyPattern>(pattern).elements[0], cpp::method(subject, "error", {}),
                    bindings);
    case PatternKind::structure: {
        auto& made = as<StructPattern>(pattern);
        std::size_t at = 0;
        for (Field const& field : pattern.type->structure->fields) {
            if (at < made.elements.size() && made.elements[at]) {
                cpp::Expr held = cpp::field(subject, module_.field(field));
                test(*made.elements[at], field.boxed ? content(std::move(held)) : held, bindings);
            }
            ++at;
        }
        return;
    }
    case PatternKind::list:
        return test_list(as<ListPattern>(pattern), subject, bindings);
    case PatternKind::bits:
        return test_bits(as<BitsPattern>(pattern), subject, bindings);
    case PatternKind::either:
        return test_either(as<ManyPattern>(pattern), subject, bindings);
    }
}

void Patterns::test_literal(LiteralPattern& pattern, cpp::Expr const& subject, Bindings& bindings)
{
    auto& conditions = bindings.conditions;
    if (pattern.kind == PatternKind::range) {
        conditions.push_back(cpp::binary(">=", subject, value(*pattern.value, use_pass)));
        conditions.push_back(
            cpp::binary(pattern.exclusive ? "<" : "<=", subject, value(*pattern.high, use_pass)));
        return;
    }
    bool const positive = pattern.kind == PatternKind::literal;
    if (pattern.value->kind == ExprKind::boolean) {
        bool const wanted = (as<Integer>(*pattern.value).low != 0) == positive;
        return conditions.push_back(wanted ? subject : cpp::negate(subject));
    }
    if (pattern.value->kind == ExprKind::none) {
        return conditions.push_back(cpp::method(subject, positive ? "is_none" : "is_some", {}));
    }
    conditions.push_back(
        cpp::binary(positive ? "==" : "!=", subject, value(*pattern.value, use_pass)));
}

cpp::Expr Patterns::own_value(CasePattern const& pattern, cpp::Expr const& whole)
{
    if (pattern.protocol) {
        return cpp::call(fmt::format("janus::as<{}>", module_.spell(pattern.type)), {whole});
    }
    return pattern.error
               ? cpp::call(fmt::format("janus::as_error_of<{}>", module_.spell(pattern.error)),
                           {whole})
               : whole;
}

void Patterns::test_case(CasePattern& pattern, cpp::Expr const& whole, Bindings& bindings)
{
    cpp::Expr const subject = own_value(pattern, whole);
    if (pattern.protocol) {
        bindings.conditions.push_back(
            cpp::call(fmt::format("janus::holds<{}>", module_.spell(pattern.type)), {whole}));
    }
    TypeRef const owner = pattern.error ? pattern.error : pattern.type;
    std::string const type = module_.spell(owner);
    if (pattern.error) {
        bindings.conditions.push_back(
            cpp::call(fmt::format("janus::is_error_of<{}>", type), {whole}));
    }
    std::string const name = case_name(*pattern.case_, *owner->variants);
    if (owner->variants->payload_free) {
        cpp::Expr const wanted = cpp::name(fmt::format("{}::{}", type, name));
        return bindings.conditions.push_back(
            has_built_in_comparisons(*owner->variants)
                ? cpp::binary("==", subject, wanted)
                : cpp::call("janus::is_same_case", {subject, wanted}));
    }
    bindings.conditions.push_back(cpp::binary("==", cpp::call("janus::which", {subject}),
                                              cpp::name(fmt::format("{}::Case::{}", type, name))));
    cpp::Expr const payload = cpp::call(
        fmt::format("janus::as<{}>", case_type(module_, owner, *pattern.case_)), {subject});
    test_fields(pattern, payload, bindings);
}

void Patterns::test_fields(CasePattern const& pattern, cpp::Expr const& payload, Bindings& bindings)
{
    for (std::size_t i = 0; i < pattern.elements.size(); ++i) {
        if (!pattern.elements[i]) {
            continue;
        }
        Field const& field = pattern.case_->fields[i];
        cpp::Expr held = cpp::field(payload, module_.field(field));
        test(*pattern.elements[i], field.boxed ? content(std::move(held)) : std::move(held),
             bindings);
    }
}

void Patterns::test_list(ListPattern& pattern, cpp::Expr const& subject, Bindings& bindings)
{
    std::size_t const front = pattern.front.size();
    std::size_t const back = pattern.back.size();
    bool const array = pattern.type->kind == TypeKind::array;
    cpp::Expr const length = cpp::method(subject, array ? "size" : "len", {});
    if (!array && (!pattern.has_rest || front + back > 0)) {
        bindings.conditions.push_back(
            cpp::binary(pattern.has_rest ? ">=" : "==", length, cpp::number(front + back)));
    }
    auto const element = [&](cpp::Expr at) { // The non-const `[]` of a list would unshare it.
        return is_list(pattern.type) ? cpp::method(subject, "at", {std::move(at)})
                                     : cpp::index(subject, std::move(at));
    };
    for (std::size_t i = 0; i < front; ++i) {
        test(*pattern.front[i], element(cpp::number(i)), bindings);
    }
    for (std::size_t i = 0; i < back; ++i) {
        test(*pattern.back[i], element(cpp::binary("-", length, cpp::number(back - i))), bindings);
    }
    if (!pattern.rest) {
        return;
    }
    std::vector<cpp::Expr> bounds{cpp::number(front)};
    if (ownership::can_share_parts(pattern.type)) {
        bounds.insert(bounds.begin(), subject);
        if (back > 0) {
            bounds.push_back(cpp::number(back));
        }
        bindings.locals.emplace_back(
            pattern.rest, cpp::call(optimisation("rest_of", pattern.type), std::move(bounds)));
        return;
    }
    bool const view = pattern.type->kind == TypeKind::slice;
    if (back > 0) {
        bounds.push_back(cpp::binary("-", length, cpp::number(back)));
    } else if (view) {
        bounds.push_back(length);
    }
    bindings.locals.emplace_back(pattern.rest,
                                 cpp::method(subject, view ? "view" : "slice", std::move(bounds)));
}

void Patterns::test_bits(BitsPattern const& pattern, cpp::Expr const& subject, Bindings& bindings)
{
    std::size_t total = 0;
    for (BitsPart const& part : pattern.parts) {
        total += static_cast<std::size_t>(part.width);
    }
    std::size_t const bytes = total / 8;
    bindings.conditions.push_back(cpp::binary(
        pattern.has_rest ? ">=" : "==", cpp::method(subject, "len", {}), cpp::number(bytes)));
    std::size_t first = 0;
    for (BitsPart const& part : pattern.parts) {
        auto const width = static_cast<std::size_t>(part.width);
        cpp::Expr bits = cpp::method(subject, "bits", {cpp::number(first), cpp::number(width)});
        if (part.constant) {
            bindings.conditions.push_back(cpp::binary("==", bits, value(*part.constant, use_pass)));
        } else if (part.local) {
            bindings.locals.emplace_back(part.local, std::move(bits));
        }
        first += width;
    }
    if (pattern.rest) {
        bindings.locals.emplace_back(pattern.rest,
                                     cpp::method(subject, "slice", {cpp::number(bytes)}));
    }
}

void Patterns::test_either(ManyPattern& pattern, cpp::Expr const& subject, Bindings& bindings)
{
    std::vector<Bindings> alternatives;
    std::vector<cpp::Expr> conditions;
    for (Pattern* alternative : pattern.elements) {
        Bindings one;
        test(*alternative, subject, one);
        conditions.push_back(all_of(one.conditions));
        alternatives.push_back(std::move(one));
    }
    for (auto const& [local, path] : alternatives.back().locals) {
        cpp::Expr chosen = path;
        for (std::size_t i = alternatives.size() - 1; i-- > 0;) {
            for (auto const& [other, other_path] : alternatives[i].locals) {
                if (other == local) {
                    chosen = cpp::conditional(conditions[i], other_path, std::move(chosen));
                }
            }
        }
        bindings.locals.emplace_back(local, std::move(chosen));
    }
    cpp::Expr any = conditions[0];
    for (std::size_t i = 1; i < conditions.size(); ++i) {
        any = cpp::binary("||", std::move(any), conditions[i]);
    }
    bindings.conditions.push_back(std::move(any));
}

// -- Matches

namespace {

bool is_name_or_wildcard(Pattern const* pattern)
{
    return !pattern || pattern->kind == PatternKind::wildcard ||
           (pattern->kind == PatternKind::binding && !as<BindingPattern>(*pattern).inner);
}

/// Returns whether the pattern can be a label of a `switch`: either a case whose fields are only
/// bound to names, or several cases that bind nothing.
bool is_switchable(Pattern const& pattern, std::set<Case const*>& seen)
{
    if (pattern.kind == PatternKind::either) {
        auto const& elements = as<ManyPattern>(pattern).elements;
        return std::ranges::all_of(elements, [&](Pattern const* one) {
            if (one->kind != PatternKind::case_) {
                return false;
            }
            auto const& fields = as<CasePattern>(*one).elements;
            bool const names = std::ranges::any_of(fields, [](Pattern const* field) {
                return field && field->kind != PatternKind::wildcard;
            });
            return !names && is_switchable(*one, seen);
        });
    }
    if (pattern.kind != PatternKind::case_) {
        return false;
    }
    auto const& made = as<CasePattern>(pattern);
    return !made.error && seen.insert(made.case_).second &&
           std::ranges::all_of(made.elements, is_name_or_wildcard);
}

bool can_switch(Match const& match)
{
    if (match.value->type->kind != TypeKind::variants ||
        match.value->type->variants->kind == VariantsKind::flags) {
        return false;
    }
    std::set<Case const*> seen;
    for (std::size_t i = 0; i < match.arms.size(); ++i) {
        MatchArm const& arm = match.arms[i];
        bool const last = i + 1 == match.arms.size();
        if (arm.guard || breaks_out(*arm.body)) {
            return false;
        }
        if (!(last && is_name_or_wildcard(arm.pattern)) && !is_switchable(*arm.pattern, seen)) {
            return false;
        }
    }
    return !seen.empty();
}

/// Returns whether the pattern never needs a tuple as a whole.
bool takes_tuple_apart(Pattern const* pattern)
{
    if (pattern->kind == PatternKind::either) {
        return std::ranges::all_of(as<ManyPattern>(*pattern).elements, takes_tuple_apart);
    }
    return pattern->kind == PatternKind::tuple || pattern->kind == PatternKind::wildcard;
}

/// Returns whether the subject is spelled again at each use, instead of being copied.
bool is_matched_as_path(Expr& subject)
{
    return root_of(subject) != nullptr && subject.kind != ExprKind::index &&
           effect_of(subject) != Effect::any;
}

bool ends_with_jump(std::vector<cpp::Stmt> const& body)
{
    if (body.empty()) {
        return false;
    }
    cpp::StmtKind const kind = body.back().kind;
    return kind == cpp::StmtKind::return_ || kind == cpp::StmtKind::continue_ ||
           kind == cpp::StmtKind::goto_;
}

} // namespace

cpp::Expr Matches::subject(Expr& expression, bool is_changed)
{
    // A copy would share its collections with the place, so each change would have to copy them.
    if (expression.is_matched_in_place && !is_changed) {
        return parts_.places.place(expression, Effect::none, Intent::read);
    }
    cpp::Expr made = value(expression, use_read);
    bool const path = is_matched_as_path(expression);
    bool const held = made.kind == cpp::ExprKind::name && body_.temporaries.contains(made.text);
    if (is_changed) {
        made = parts_.operands.snapshot(expression, std::move(made));
    }
    if (is_changed || (!path && !held)) {
        made = cpp::name(temporary(hint_for(expression), expression.type, std::move(made)));
    }
    parts_.moves.note_subject(expression, made);
    return made;
}

cpp::Expr Matches::tuple_elements(Expr& tuple, bool is_changed)
{
    std::vector<cpp::Expr> elements;
    if (tuple.kind == ExprKind::tuple && !tuple.copies_objects &&
        std::ranges::none_of(as<Many>(tuple).elements, is_void, &Expr::type)) {
        for (Expr* element : as<Many>(tuple).elements) {
            if (element->is_matched_in_place) {
                elements.push_back(subject(*element, is_changed));
                continue;
            }
            cpp::Expr made = value(*element, use_store);
            bool const is_constant = element->kind == ExprKind::local && is_scalar(element->type) &&
                                     effect_of(*element) == Effect::none;
            elements.push_back(
                is_constant ? made : cpp::name(temporary(hint_for(*element), element->type, made)));
        }
        cpp::Expr all = cpp::construct("", std::move(elements));
        parts_.moves.note_subject(tuple, all);
        return all;
    }
    constexpr char const* ordinals[] = {"first", "second", "third", "fourth"};
    cpp::Expr const whole = subject(tuple, is_changed);
    for (std::size_t at = 0; at < tuple.type->arguments.size(); ++at) {
        std::string const name =
            names_.make(unused_hint(at < std::size(ordinals) ? ordinals[at] : "element"));
        add(cpp::declare(is_scalar(tuple.type->arguments[at]) ? "auto const&" : "auto&", name,
                         cpp::call(fmt::format("std::get<{}>", at), {whole})));
        elements.push_back(cpp::name(name));
    }
    return cpp::construct("", std::move(elements));
}

/// Returns whether the code may change the subject, or an element of it that is not copied.
bool Matches::changes_subject(Expr& code, Expr& matched)
{
    if (matched.kind != ExprKind::tuple) {
        return may_change(code, matched);
    }
    return std::ranges::any_of(as<Many>(matched).elements, [&](Expr* element) {
        return element->is_matched_in_place && may_change(code, *element);
    });
}

void Matches::match(Expr& expression, Target const& target)
{
    auto& made = as<Match>(expression);
    if (made.value->type->kind == TypeKind::never) {
        parts_.targets.declare_first(target);
        return into(*made.value, Target{});
    }
    bool const is_changed = std::ranges::any_of(made.arms, [&](MatchArm const& arm) {
        return arm.guard && changes_subject(*arm.guard, *made.value);
    });
    // The subject is looked up for each test and each name, and a guard may change its indices.
    if (is_matched_as_path(*made.value) && std::ranges::any_of(made.arms, [](MatchArm const& arm) {
            return arm.guard && effect_of(*arm.guard) == Effect::any;
        })) {
        parts_.places.save_indices(*made.value);
    }
    bool const is_split = made.value->type->kind == TypeKind::tuple &&
                          std::ranges::all_of(made.arms, takes_tuple_apart, &MatchArm::pattern);
    cpp::Expr const matched =
        is_split ? tuple_elements(*made.value, is_changed) : subject(*made.value, is_changed);
    bool const never = expression.type->kind == TypeKind::never;
    Target const arms = never || target.kind == Target::Kind::discard
                            ? target
                            : parts_.targets.declare_first(target);
    for (MatchArm const& arm : made.arms) {
        parts_.moves.plan_bindings(*made.value, *arm.pattern, is_mutable_place(*made.value));
    }
    if (can_switch(made)) {
        match_switch(made, matched, arms);
        return parts_.moves.end_match(made, *made.value, target);
    }
    Stmts chain = collected([&] { match_chain(made, matched, arms); });
    for (std::size_t at = 0; is_split && at < matched.parts.size(); ++at) {
        cpp::Expr const& element = matched.parts[at];
        if (element.kind == cpp::ExprKind::name && !cpp::mentions(chain, element.text)) {
            add(cpp::expression(cpp::call("static_cast<void>", {element})));
        }
    }
    add_all(std::move(chain));
    parts_.moves.end_match(made, *made.value, target);
}

Stmts Matches::arm_body(Expr& body, Bindings const& bindings, bool copy, Target const& target)
{
    return block_of([&] {
        declare_bindings(bindings, copy, local_usage_in(body));
        body_.fresh_scope = true;
        into(body, target);
    });
}

Bindings Matches::with_named_cases(Bindings bindings, LocalUsage const& used)
{
    for (auto const& first : bindings.locals) {
        cpp::Expr const& path = first.second;
        if (path.kind != cpp::ExprKind::member || path.parts[0].kind != cpp::ExprKind::call ||
            !path.parts[0].parts[0].text.starts_with("janus::as<")) {
            continue;
        }
        cpp::Expr const payload = path.parts[0];
        auto const is_its_field = [&](auto const& binding) {
            return used.uses(binding.first) && binding.second.kind == cpp::ExprKind::member &&
                   binding.second.parts[0] == payload;
        };
        if (std::ranges::count_if(bindings.locals, is_its_field) < 2) {
            continue;
        }
        std::string const& cast = payload.parts[0].text;
        std::string const name =
            names_.make(unused_hint(snake_case(cast.substr(cast.rfind(':') + 1))));
        add(cpp::declare("auto const&", name, payload));
        for (auto& binding : bindings.locals) {
            if (is_its_field(binding)) {
                binding.second.parts[0] = cpp::name(name);
            }
        }
    }
    return bindings;
}

void Matches::declare_bindings(Bindings const& bindings, bool copy, LocalUsage const& used)
{
    Bindings moved = bindings;
    copy = parts_.moves.move_bindings(moved) || copy; // A reference could point into a moved part.
    Bindings const named = with_named_cases(std::move(moved), used);
    for (auto const& [local, path] : named.locals) {
        // Even an unused name holds its resource, because the matched place may lose it.
        bool const holds =
            copy && ownership::resources_of(local->type) != ownership::Resources::none;
        if (!used.uses(local) && !holds) {
            bind(local, path);
            continue;
        }
        bool const small = is_scalar(local->type);
        std::string const name = names_.take(local->name.empty() ? "value" : local->name);
        std::string const type = module_.spell(local->type);
        if (local->shared_cell) {
            bind(local, cpp::name(name));
            parts_.statements.declare_cell(*local, path);
            continue;
        }
        bool const rvalue = is_rest_of_list(path);
        bool const changes = local->mutable_ || local->assigned;
        std::string const qualifier = changes          ? ""
                                      : small          ? " const"
                                      : copy || rvalue ? ""
                                                       : " const&";
        add(cpp::declare((used.uses(local) ? "" : "[[maybe_unused]] ") + type + qualifier, name,
                         path));
        bind(local, cpp::name(name), (copy || rvalue || changes) && !small);
    }
}

bool Matches::declare_structured(CasePattern const& pattern, cpp::Expr const& payload, bool copy)
{
    if (pattern.elements.size() < 2) {
        return false;
    }
    for (Pattern const* element : pattern.elements) {
        if (!element || element->kind != PatternKind::binding) {
            return false;
        }
        Local const* local = as<BindingPattern>(*element).local;
        // The names of a structured binding share one declaration, so none may need its own.
        if (!body_.usage.uses(local) || local->shared_cell || local->mutable_ || local->assigned ||
            parts_.moves.is_moved_binding(local)) {
            return false;
        }
    }
    std::string names;
    for (std::size_t i = 0; i < pattern.elements.size(); ++i) {
        Local const* local = as<BindingPattern>(*pattern.elements[i]).local;
        std::string const name = names_.take(local->name);
        names += (names.empty() ? "" : ", ") + name;
        bool const boxed = pattern.case_->fields[i].boxed;
        bind(local, boxed ? cpp::prefix("*", cpp::name(name)) : cpp::name(name));
    }
    add(cpp::declare(copy ? "auto" : "auto const&", fmt::format("[{}]", names), payload));
    return true;
}

Stmts Matches::case_body(MatchArm& arm, cpp::Expr const& subject, bool copy, Target const& target)
{
    return block_of([&] {
        Bindings bindings;
        if (arm.pattern->kind == PatternKind::case_) {
            auto const& pattern = as<CasePattern>(*arm.pattern);
            std::string const type = case_type(module_, pattern.type, *pattern.case_);
            cpp::Expr const payload = cpp::call(fmt::format("janus::as<{}>", type), {subject});
            if (!declare_structured(pattern, payload, copy)) {
                parts_.patterns.test_fields(pattern, payload, bindings);
            }
        } else if (arm.pattern->kind == PatternKind::binding) {
            parts_.patterns.test(*arm.pattern, subject, bindings);
        }
        declare_bindings(bindings, copy, body_.usage);
        body_.fresh_scope = true;
        into(*arm.body, target);
    });
}

void Matches::match_switch(Match& match, cpp::Expr const& subject, Target const& target)
{
    Variants const& variants = *match.value->type->variants;
    std::string const type = module_.spell(match.value->type);
    bool const copy = is_mutable_place(*match.value) || may_change<Expr>(match, *match.value);
    cpp::Stmt choice = cpp::statement(cpp::StmtKind::switch_);
    choice.value = variants.payload_free ? subject : cpp::call("janus::which", {subject});
    std::string const scope = variants.payload_free ? type + "::" : type + "::Case::";
    std::size_t covered = 0;
    bool otherwise = false;
    std::uint32_t from = match.value->span.end;
    for (MatchArm& arm : match.arms) {
        cpp::SwitchCase entry;
        entry.comments = module_.comments.take(from, arm.span.begin);
        from = arm.span.end;
        if (arm.pattern->kind == PatternKind::case_) {
            entry.labels.push_back(scope +
                                   case_name(*as<CasePattern>(*arm.pattern).case_, variants));
        }
        if (arm.pattern->kind == PatternKind::either) {
            for (Pattern const* one : as<ManyPattern>(*arm.pattern).elements) {
                entry.labels.push_back(scope + case_name(*as<CasePattern>(*one).case_, variants));
            }
        }
        covered += entry.labels.size();
        otherwise = otherwise || entry.labels.empty();
        entry.body = case_body(arm, subject, copy, target);
        if (!ends_with_jump(entry.body)) {
            entry.body.push_back(cpp::statement(cpp::StmtKind::break_));
        }
        choice.cases.push_back(std::move(entry));
    }
    bool const all = covered == variants.cases.size();
    if (!all && !otherwise) {
        cpp::SwitchCase rest;
        rest.body.push_back(cpp::statement(cpp::StmtKind::break_));
        choice.cases.push_back(std::move(rest));
    }
    add(std::move(choice));
    // The C++ compiler does not know that an enum holds no other value.
    bool const must = target.kind != Target::Kind::discard;
    bool const leaves = match.type->kind == TypeKind::never || target.kind == Target::Kind::return_;
    if (!otherwise && (leaves || (must && !all))) {
        add(panic_statement("P005", text_literal("no match")));
    }
}

Stmts Matches::guard_with_jump(MatchArm& arm, Bindings const& bindings, bool copy,
                               Target const& target, std::string& taken)
{
    if (taken.empty() && target.kind != Target::Kind::return_) {
        taken = names_.make("taken");
        add(cpp::declare("bool", taken, cpp::name("false")));
    }
    return block_of([&] {
        cpp::Expr condition = value(*arm.guard, use_pass);
        Stmts body;
        if (!taken.empty()) {
            body.push_back(cpp::assign(cpp::name(taken), cpp::name("true")));
        }
        cpp::append(body, arm_body(*arm.body, bindings, copy, target));
        add(cpp::if_(std::move(condition), std::move(body), {}));
    });
}

/// Appends the arms after a `guard_with_jump`, which run only if its arm was not taken.
static void append_remaining_arms(Stmts& chain, Stmts rest, std::string const& taken)
{
    if (!taken.empty() && !rest.empty()) {
        chain.push_back(cpp::if_(cpp::negate(cpp::name(taken)), std::move(rest)));
    } else {
        cpp::append(chain, std::move(rest));
    }
}

void Matches::match_chain(Match& match, cpp::Expr const& subject, Target const& target)
{
    bool const copy = is_mutable_place(*match.value) || changes_subject(match, *match.value);
    struct Branch {
        std::vector<cpp::Expr> conditions;
        Stmts body;
        bool passes = false; // the body tests whether the arm is taken
    };
    std::vector<Branch> branches;
    std::string taken; // the variable that records whether an arm was taken
    for (MatchArm& arm : match.arms) {
        Bindings bindings;
        Branch branch;
        cpp::Stmt above = cpp::statement(cpp::StmtKind::comment);
        if (arm.span.file == module_.module.file) {
            above.comments =
                module_.comments.take(module_.comments.gap_before(arm.span.begin), arm.span.begin);
        }
        parts_.patterns.test(*arm.pattern, subject, bindings);
        if (arm.guard) {
            for (auto const& [local, path] : bindings.locals) {
                bind(local, path);
            }
            branch.passes = leaves(*arm.guard);
            if (!branch.passes) {
                bindings.conditions.push_back(parts_.function_bodies.lower_guard(*arm.guard));
            }
        }
        branch.body = branch.passes ? guard_with_jump(arm, bindings, copy, target, taken)
                                    : arm_body(*arm.body, bindings, copy, target);
        if (!above.comments.empty()) {
            branch.body.insert(branch.body.begin(), std::move(above));
        }
        branch.conditions = std::move(bindings.conditions);
        bool const last = &arm == &match.arms.back();
        if (last && match.exhaustive && !arm.guard && branches.size() > 0) {
            branch.conditions.clear();
        }
        branches.push_back(std::move(branch));
        if (branches.back().conditions.empty() && !branches.back().passes) {
            break;
        }
    }
    // The chain is built from the last arm backwards, and each `tail` becomes the `else` before it.
    Stmts tail;
    bool const open = !branches.back().conditions.empty() || branches.back().passes;
    if (open && target.kind != Target::Kind::discard) {
        tail.push_back(panic_statement("P005", text_literal("no match")));
    }
    for (auto branch = branches.rbegin(); branch != branches.rend(); ++branch) {
        Stmts outer;
        if (branch->conditions.empty()) {
            outer = std::move(branch->body);
        } else {
            outer.push_back(cpp::if_(all_of(std::move(branch->conditions)), std::move(branch->body),
                                     branch->passes ? Stmts{} : std::move(tail)));
        }
        if (branch->passes) {
            append_remaining_arms(outer, std::move(tail), taken);
        }
        tail = std::move(outer);
    }
    add_scoped(std::move(tail));
}

} // namespace janus::lowering

#include "lowering/bodies/pattern.hpp"

#include <fmt/format.h>

#include "lowering/bodies/parts.hpp"
#include "lowering/values/operations.hpp"
#include "ownership/storage.hpp"

namespace janus::lowering {

using namespace semantics;

namespace {

cpp::Expr number(std::size_t value)
{
    return cpp::literal(std::to_string(value), cpp::Literal::number);
}

cpp::Expr content(cpp::Expr subject)
{
    return cpp::prefix("*", std::move(subject));
}

void append(std::vector<cpp::Expr>& conditions, cpp::Expr condition)
{
    conditions.push_back(std::move(condition));
}

} // namespace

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
        return append(bindings.conditions, cpp::method(subject, "is_none", {}));
    case PatternKind::some:
        append(bindings.conditions, cpp::method(subject, "is_some", {}));
        return test(*as<ManyPattern>(pattern).elements[0], content(subject), bindings);
    case PatternKind::ok: {
        append(bindings.conditions, cpp::method(subject, "is_ok", {}));
        auto& made = as<ManyPattern>(pattern);
        if (!made.elements.empty() && made.elements[0]) {
            test(*made.elements[0], content(subject), bindings);
        }
        return;
    }
    case PatternKind::error:
        append(bindings.conditions, cpp::method(subject, "is_error", {}));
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
        append(conditions, cpp::binary(">=", subject, value(*pattern.value, use_pass)));
        append(conditions, cpp::binary(pattern.exclusive ? "<" : "<=", subject,
                                       value(*pattern.high, use_pass)));
        return;
    }
    bool const positive = pattern.kind == PatternKind::literal;
    if (pattern.value->kind == ExprKind::boolean) {
        bool const wanted = (as<Integer>(*pattern.value).low != 0) == positive;
        return append(conditions, wanted ? subject : cpp::negate(subject));
    }
    if (pattern.value->kind == ExprKind::none) {
        return append(conditions, cpp::method(subject, positive ? "is_none" : "is_some", {}));
    }
    append(conditions,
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
        append(bindings.conditions,
               cpp::call(fmt::format("janus::holds<{}>", module_.spell(pattern.type)), {whole}));
    }
    TypeRef const owner = pattern.error ? pattern.error : pattern.type;
    std::string const type = module_.spell(owner);
    if (pattern.error) {
        append(bindings.conditions,
               cpp::call(fmt::format("janus::is_error_of<{}>", type), {whole}));
    }
    std::string const name = case_name(*pattern.case_, *owner->variants);
    if (owner->variants->payload_free) {
        cpp::Expr const wanted = cpp::name(fmt::format("{}::{}", type, name));
        return append(bindings.conditions,
                      has_built_in_comparisons(*owner->variants)
                          ? cpp::binary("==", subject, wanted)
                          : cpp::call("janus::is_same_case", {subject, wanted}));
    }
    append(bindings.conditions, cpp::binary("==", cpp::call("janus::which", {subject}),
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
        append(bindings.conditions,
               cpp::binary(pattern.has_rest ? ">=" : "==", length, number(front + back)));
    }
    auto const element = [&](cpp::Expr at) { // The non-const `[]` of a list would unshare it.
        return is_list(pattern.type) ? cpp::method(subject, "at", {std::move(at)})
                                     : cpp::index(subject, std::move(at));
    };
    for (std::size_t i = 0; i < front; ++i) {
        test(*pattern.front[i], element(number(i)), bindings);
    }
    for (std::size_t i = 0; i < back; ++i) {
        test(*pattern.back[i], element(cpp::binary("-", length, number(back - i))), bindings);
    }
    if (!pattern.rest) {
        return;
    }
    std::vector<cpp::Expr> bounds{number(front)};
    if (ownership::can_share_parts(pattern.type)) {
        bounds.insert(bounds.begin(), subject);
        if (back > 0) {
            bounds.push_back(number(back));
        }
        bindings.locals.emplace_back(
            pattern.rest, cpp::call(optimisation("rest_of", pattern.type), std::move(bounds)));
        return;
    }
    bool const view = pattern.type->kind == TypeKind::slice;
    if (back > 0) {
        bounds.push_back(cpp::binary("-", length, number(back)));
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
    append(bindings.conditions, cpp::binary(pattern.has_rest ? ">=" : "==",
                                            cpp::method(subject, "len", {}), number(bytes)));
    std::size_t first = 0;
    for (BitsPart const& part : pattern.parts) {
        auto const width = static_cast<std::size_t>(part.width);
        cpp::Expr bits = cpp::method(subject, "bits", {number(first), number(width)});
        if (part.constant) {
            append(bindings.conditions, cpp::binary("==", bits, value(*part.constant, use_pass)));
        } else if (part.local) {
            bindings.locals.emplace_back(part.local, std::move(bits));
        }
        first += width;
    }
    if (pattern.rest) {
        bindings.locals.emplace_back(pattern.rest, cpp::method(subject, "slice", {number(bytes)}));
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
    append(bindings.conditions, std::move(any));
}

} // namespace janus::lowering

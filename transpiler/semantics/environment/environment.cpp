// Records what the checker finds in each body, including what an editor needs.

#include "semantics/environment/environment.hpp"

#include "syntax/outline.hpp"

#include <stdexcept>

namespace janus::semantics {

// -- bodies

static void show_lost_names(CheckedBody const& body, bool is_shown)
{
    if (!body.syntax) {
        return;
    }
    ModuleScope* scope = body.scope;
    while (scope->parent) {
        scope = scope->parent;
    }
    scope->lost_in_body = is_shown ? &body.syntax->lost_names : nullptr;
}

static CheckedBody& new_body(Environment& environment)
{
    CheckedBody& body = environment.bodies.emplace_back();
    body.number = environment.bodies.size() - 1;
    return body;
}

CheckedBody& add_body(Environment& environment, ModuleScope& scope, Span code)
{
    CheckedBody& body = new_body(environment);
    body.scope = &scope;
    body.syntax = scope.module ? syntax::body_around(*scope.module->syntax, code) : nullptr;
    body.extent = body.syntax ? body.syntax->extent : code;
    return body;
}

CheckedBody* body_of(Environment& environment, Function& function)
{
    if (function.kind > FunctionKind::actor_method) {
        return nullptr;
    }
    CheckedBody*& body = environment.function_bodies[&function];
    if (body) {
        return body;
    }
    auto const found = environment.function_syntax.find(&function);
    ast::Function const* const written =
        found == environment.function_syntax.end() ? nullptr : found->second.syntax;
    if (written && written->body) {
        body = &add_body(environment, *found->second.scope, written->body->span);
        if (function.variant_of || !body->syntax || body->syntax->span != written->body->span) {
            body->syntax = nullptr;
            body->extent = function.variant_of ? Span{} : function.declaration;
        }
    } else {
        body = &new_body(environment);
    }
    body->function = &function;
    return body;
}

void note_use(Environment& environment, Function& function)
{
    environment.body->found.has_steps |= function.role == LibraryRole::step;
    if (CheckedBody* const used = body_of(environment, function)) {
        environment.body->found.uses.push_back(used);
    }
}

CheckingBody::CheckingBody(Environment& environment, CheckedBody& body)
    : environment_(environment), body_(body), outer_(*std::exchange(environment.body, &body))
{
    show_lost_names(outer_, /*is_shown=*/false);
    show_lost_names(body_, /*is_shown=*/true);
    exchange_state();
}

CheckingBody::~CheckingBody()
{
    exchange_state();
    show_lost_names(body_, /*is_shown=*/false);
    show_lost_names(outer_, /*is_shown=*/true);
    environment_.body = &outer_;
    body_.found.problems = diagnostics_.take();
}

void CheckingBody::exchange_state()
{
    std::swap(environment_.diagnostics, diagnostics_);
    std::swap(environment_.missed_bounds, missed_bounds_);
}

// -- the editor's index

Target target_of(Symbol const& symbol)
{
    switch (symbol.kind) {
    case SymbolKind::local:
        return symbol.local;
    case SymbolKind::functions:
        return symbol.functions->front();
    case SymbolKind::global:
        return symbol.global;
    case SymbolKind::structure:
        return symbol.structure;
    case SymbolKind::variants:
        return symbol.variants;
    case SymbolKind::trait:
        return symbol.trait;
    case SymbolKind::actor:
        return symbol.actor;
    case SymbolKind::supervisor:
        return symbol.supervisor;
    case SymbolKind::alias:
        return symbol.alias;
    case SymbolKind::extern_type:
        return symbol.extern_type;
    case SymbolKind::module:
        return symbol.module;
    case SymbolKind::none:
        break;
    }
    throw std::logic_error("an undefined name has no declaration");
}

void record_name(Environment& environment, Span span, Target target, TypeRef owner)
{
    if (FileIndex* const index = recording(environment); index && !span.empty()) {
        index->references.push_back({span, target, /*is_definition=*/false, owner});
    }
}

void record_symbol(Environment& environment, Span span, Symbol const& symbol)
{
    if (environment.options.index && symbol) {
        record_name(environment, span, target_of(symbol));
    }
}

void record_type_parameter(Environment& environment, Span span, TypeRef type)
{
    if (FileIndex* const index = recording(environment)) {
        index->references.push_back({span, type, /*is_definition=*/true, nullptr});
        environment.type_parameter_names.emplace(type, span);
    }
}

void record_qualifier(Environment& environment, Span name, Symbol const& qualifier)
{
    FileIndex* const index = recording(environment);
    if (qualifier.kind == SymbolKind::module) {
        record_qualifier(environment, name, *qualifier.module);
    } else if (index && (qualifier.actor || qualifier.supervisor)) {
        index->members.push_back({name, MemberSite::Kind::actor, nullptr, nullptr, qualifier.actor,
                                  qualifier.supervisor});
    }
}

void record_qualifier(Environment& environment, Span name, ModuleScope const& module)
{
    if (FileIndex* const index = recording(environment)) {
        index->members.push_back({name, MemberSite::Kind::module, nullptr, &module});
    }
}

void record_receiver(Environment& environment, Span name, MemberSite::Kind kind, TypeRef type)
{
    if (FileIndex* const index = recording(environment); index && type) {
        index->members.push_back({name, kind, type});
    }
}

CallSite* record_call(Environment& environment, Span span, ast::List<ast::Argument> arguments)
{
    FileIndex* const index = recording(environment);
    if (!index) {
        return nullptr;
    }
    // Only the calls inside this one can have been recorded after it.
    for (auto site = index->calls.rbegin(); site != index->calls.rend(); ++site) {
        if (site->span == span) {
            return &*site;
        }
        if (site->span.file == span.file && site->span.end <= span.begin) {
            break;
        }
    }
    CallSite& site = index->calls.emplace_back();
    site.span = span;
    site.name = {span.file, span.begin, span.begin};
    for (ast::Argument const& argument : arguments) {
        Span const value = argument.value ? argument.value->span : argument.type->span;
        site.arguments.push_back(argument.name ? source::join(argument.name.span, value) : value);
    }
    return &site;
}

void add_named_cases(Pattern const& pattern, std::vector<Case const*>& cases)
{
    if (pattern.kind == PatternKind::case_) {
        cases.push_back(as<CasePattern>(pattern).case_);
    } else if (pattern.kind == PatternKind::binding && as<BindingPattern>(pattern).inner) {
        add_named_cases(*as<BindingPattern>(pattern).inner, cases);
    } else if (pattern.kind == PatternKind::either) {
        for (Pattern const* const one : as<ManyPattern>(pattern).elements) {
            add_named_cases(*one, cases);
        }
    }
}

void record_arm(Environment& environment, Actor const& actor, Pattern const& pattern)
{
    if (FileIndex* const index = recording(environment)) {
        index->arms.push_back({pattern.span, &actor, {}});
        add_named_cases(pattern, index->arms.back().cases);
    }
}

} // namespace janus::semantics

// Resolves the signatures of functions: type parameters, parameters, contexts and results.

#include "semantics/declare/declarations.hpp"

#include "semantics/advice/candidates.hpp"
#include "semantics/declare/actor_annotations.hpp"
#include "semantics/declare/name_annotations.hpp"
#include "semantics/program/report.hpp"

namespace janus::semantics {

// -- type parameters

/// Returns the trait that a bound names. Reports an error and returns null if it is not a trait.
static TypeRef bound_trait(Environment& environment, TypeContext const& context,
                           ast::Type const& bound)
{
    if (TypeRef const trait = TypeReader{environment, context}.trait(bound)) {
        return trait->kind == TypeKind::dyn ? trait : nullptr;
    }
    report_no_trait(environment, *context.scope, bound, "a bound must name a trait");
    return nullptr;
}

std::vector<TypeParameter> make_generics(Environment& environment,
                                         ast::List<ast::GenericParameter> syntax,
                                         TypeContext const& context)
{
    std::vector<TypeParameter> made;
    for (ast::GenericParameter const& parameter : syntax) {
        std::string_view const name = parameter.name.text;
        if (std::ranges::count(made, name, &TypeParameter::name) != 0 ||
            (context.scope->module &&
             std::ranges::count(context.generics, name, &TypeParameter::name) != 0)) {
            environment.report(diagnostic(Code::S0008, parameter.name.span,
                                          "there is already a type parameter `{}`", name)
                                   .suggest("give this parameter another name"));
        }
        made.push_back({name, environment.types.parameter(name, environment.next_identity++, {})});
        record_type_parameter(environment, parameter.name.span, made.back().type);
    }
    for (std::size_t at = 0; at < made.size(); ++at) {
        std::vector<TypeRef> bounds;
        for (ast::Type const* bound : syntax[at].bounds) {
            TypeContext with_all = context; // `[C: Container[T], T]`
            with_all.generics.insert(with_all.generics.end(), made.begin(), made.end());
            if (TypeRef const trait = bound_trait(environment, with_all, *bound)) {
                bounds.push_back(trait);
            }
        }
        environment.types.add_bounds(made[at].type, std::move(bounds));
    }
    return made;
}

/// Adds the bounds of `where T: Ord` to a type parameter of the function or of its enclosing type.
static void add_where_bounds(Environment& environment, Function& function,
                             ast::Function const& syntax, TypeContext const& context)
{
    for (ast::Bound const& bound : syntax.bounds) {
        std::vector<TypeRef> bounds;
        for (ast::Type const* type : bound.bounds) {
            TypeContext with_own = context;
            with_own.generics.insert(with_own.generics.end(), function.generics.begin(),
                                     function.generics.end());
            if (TypeRef const trait = bound_trait(environment, with_own, *type)) {
                bounds.push_back(trait);
            }
        }
        for (TypeParameter& parameter : function.generics) {
            if (parameter.name == bound.name.text) {
                environment.types.add_bounds(parameter.type, bounds);
                record_name(environment, bound.name.span, parameter.type);
            }
        }
        for (TypeParameter const& parameter : context.generics) {
            if (parameter.name == bound.name.text) {
                environment.function_syntax[&function].where.emplace_back(parameter, bounds);
            }
        }
    }
}

/// Creates the implicit type parameter for a parameter that was written without a type.
static TypeRef implicit_parameter(Environment& environment, std::vector<TypeParameter>& generics)
{
    std::string_view name = environment.keep(fmt::format("A{}", generics.size() + 1));
    while (std::ranges::count(generics, name, &TypeParameter::name) != 0) {
        name = environment.keep(fmt::format("A{}", name));
    }
    TypeRef const type =
        environment.types.parameter(name, environment.next_identity++, {}, /*implicit=*/true);
    generics.push_back({name, type});
    return type;
}

// -- parameters and results

Local* make_parameter(Environment& environment, ast::Parameter const& syntax, TypeReader& reader,
                      TypeRef self, std::vector<TypeParameter>* generics)
{
    Local* local = environment.make_local(syntax.name.text, syntax.name.span, nullptr);
    local->kind = LocalKind::parameter;
    if (!syntax.type) {
        if (syntax.name.text == "self" && self) {
            local->self = true;
            local->mutable_ = true;
            local->type = self;
            return local;
        }
        if (generics) {
            local->type = implicit_parameter(environment, *generics);
            return local;
        }
        environment.report(
            diagnostic(Code::S2002, syntax.span, "parameter `{}` needs a type", syntax.name.text)
                .suggest(fmt::format("write `{}: T`", syntax.name.text)));
        local->type = environment.error_type();
        return local;
    }
    ast::Type const* type = syntax.type;
    bool const is_self = syntax.name.text == "self" && self;
    if (type->kind == ast::TypeKind::reference ||
        (is_self && type->kind == ast::TypeKind::pointer)) {
        local->reference = !is_self && ast::as<ast::WrappedType>(*type).mut;
        type = ast::as<ast::WrappedType>(*type).inner;
    }
    local->reference = local->reference || (!is_self && syntax.mut && syntax.reference);
    local->type = is_self ? reader.read(type) : reader.read_or_table(type);
    local->self = is_self;
    local->mutable_ = is_self || local->reference;
    // A table is never copied, so a parameter that only reads it is a reference too.
    local->reference = local->reference || is_table(local->type);
    return local;
}

/// Records the capabilities of `@requires(cap: [.fs_read])`, which a caller's context must have.
static void note_capabilities(Environment& environment, Function& function,
                              ast::Function const& syntax)
{
    ast::Annotation const* annotation = find_annotation(syntax.annotations, "requires");
    if (annotation && function.kind != FunctionKind::builtin) {
        function.capabilities = read_capabilities(environment, *annotation);
    }
}

static std::string_view former_name(Environment& environment,
                                    ast::List<ast::Annotation> annotations)
{
    return find_annotation(annotations, "was") ? read_stored_name(environment, annotations) : "";
}

Function* make_builtin_method(Environment& environment, ast::Function const& syntax,
                              ModuleScope& scope)
{
    Function* made = make_function(environment, syntax, scope, FunctionKind::builtin);
    std::string_view const cpp = annotation_text(find_annotation(syntax.annotations, "cpp"));
    made->cpp_name = cpp.empty() ? syntax.name.text : cpp;
    made->suspends = find_annotation(syntax.annotations, "waits") != nullptr;
    made->mutates_self = find_annotation(syntax.annotations, "changes") != nullptr;
    made->property = find_annotation(syntax.annotations, "property") != nullptr;
    made->yields = find_annotation(syntax.annotations, "yields") != nullptr;
    made->error_matters = find_annotation(syntax.annotations, "optional") == nullptr;
    return made;
}

void resolve_function(Environment& environment, Function& function, ast::Function const& syntax,
                      TypeContext context)
{
    function.generics = make_generics(environment, syntax.generics, context);
    add_where_bounds(environment, function, syntax, context);
    context.generics.insert(context.generics.begin(), function.generics.begin(),
                            function.generics.end());
    TypeReader reader{environment, context};
    bool self = false;
    for (ast::Parameter const& parameter : syntax.parameters) {
        if (parameter.name.text != "_") {
            report_duplicates(environment, "parameter ", parameter.name, function.parameters);
        }
        function.parameters.push_back(
            make_parameter(environment, parameter, reader, context.self, &function.generics));
        function.parameters.back()->stored_as = former_name(environment, parameter.annotations);
        self = self || function.parameters.back()->self;
    }
    function.stored_as = former_name(environment, syntax.annotations);
    function.is_static = function.owner && !self;
    function.defaults.resize(function.parameters.size(), nullptr);
    note_capabilities(environment, function, syntax);
    bool const foreign = function.kind == FunctionKind::extern_;
    if (!foreign && (syntax.context || !function.capabilities.empty())) {
        ast::Name const name = syntax.context ? syntax.context : syntax.name;
        function.context =
            environment.make_local(syntax.context.text, name.span,
                                   environment.types.structure(environment.builtins.context));
        function.context->kind = LocalKind::parameter;
        function.context->used = !syntax.context;
        function.parameters.push_back(function.context);
        function.defaults.push_back(nullptr);
    }
    if (syntax.result) {
        function.result = reader.read(syntax.result);
    } else if (!syntax.body || !returns_value(*syntax.body)) {
        function.result = environment.scalar(TypeKind::void_);
    }
}

// -- implicit results
// A function that is declared without `->` has a result only if its body returns a value.

static bool in_expression(ast::Expr const* expression)
{
    if (!expression) {
        return false;
    }
    auto const in_body = [](auto const& arm) { return arm.body && returns_value(*arm.body); };
    switch (expression->kind) {
    case ast::ExprKind::return_:
        return static_cast<ast::Jump const*>(expression)->value != nullptr;
    case ast::ExprKind::block:
        return returns_value(*ast::as<ast::BlockExpr>(*expression).block);
    case ast::ExprKind::paren:
    case ast::ExprKind::await:
    case ast::ExprKind::propagate:
        return in_expression(static_cast<ast::Wrapped const*>(expression)->operand);
    case ast::ExprKind::if_: {
        auto const& node = ast::as<ast::If>(*expression);
        return (node.then && returns_value(*node.then)) || in_expression(node.otherwise);
    }
    case ast::ExprKind::match:
        return std::ranges::any_of(ast::as<ast::Match>(*expression).arms, in_body);
    case ast::ExprKind::catch_: {
        auto const& node = ast::as<ast::Catch>(*expression);
        return in_expression(node.value) || (node.body && returns_value(*node.body));
    }
    case ast::ExprKind::nursery: {
        auto const& node = ast::as<ast::Nursery>(*expression);
        return node.body && returns_value(*node.body);
    }
    case ast::ExprKind::select:
        return std::ranges::any_of(ast::as<ast::Select>(*expression).cases, in_body);
    case ast::ExprKind::binary: {
        auto const& node = ast::as<ast::Binary>(*expression);
        return in_expression(node.left) || in_expression(node.right);
    }
    default:
        return false;
    }
}

static bool in_statement(ast::Stmt const& statement)
{
    switch (statement.kind) {
    case ast::StmtKind::expression:
        return in_expression(ast::as<ast::ExprStmt>(statement).value);
    case ast::StmtKind::let: {
        auto const& node = ast::as<ast::Let>(statement);
        return in_expression(node.value) || (node.otherwise && returns_value(*node.otherwise));
    }
    case ast::StmtKind::var:
        return in_expression(ast::as<ast::Var>(statement).value);
    case ast::StmtKind::assign:
        return in_expression(ast::as<ast::Assign>(statement).value);
    case ast::StmtKind::while_:
        return returns_value(*ast::as<ast::While>(statement).body);
    case ast::StmtKind::for_:
        return returns_value(*ast::as<ast::For>(statement).body);
    case ast::StmtKind::using_:
        return returns_value(*ast::as<ast::Using>(statement).body);
    case ast::StmtKind::with_block:
        return returns_value(*ast::as<ast::WithBlock>(statement).body);
    case ast::StmtKind::with_chain: {
        auto const& node = ast::as<ast::WithChain>(statement);
        return returns_value(*node.body) || (node.otherwise && returns_value(*node.otherwise));
    }
    default:
        return false;
    }
}

bool returns_value(ast::Block const& block)
{
    return std::ranges::any_of(block.statements,
                               [](ast::Stmt const* one) { return in_statement(*one); });
}

} // namespace janus::semantics

// The first pass over a module, which creates a named entity for each declaration.

#include "semantics/declare/declarations.hpp"

#include "semantics/declare/actor_annotations.hpp"
#include "semantics/declare/annotations.hpp"
#include "semantics/program/report.hpp"

namespace janus::semantics {

// -- patterns at module level
// Desugars a module-level `let (a, b) = pair` into simple declarations.

namespace {

class PartCollector {
public:
    explicit PartCollector(Environment& environment) : environment_(environment) {}

    ast::Let* bind(ast::Name name, ast::Expr* value, ast::Let const& let)
    {
        auto* pattern = environment_.make<ast::PathPattern>();
        pattern->kind = ast::PatternKind::path;
        pattern->span = name.span;
        pattern->path = environment_.program.arena->list(std::vector<ast::Name>{name});
        auto* made = environment_.program.arena->make<ast::Let>(let);
        made->pattern = pattern;
        made->type = nullptr;
        made->value = value;
        lets.push_back(made);
        return made;
    }

    /// Adds a `let` for each name. Returns false unless the pattern has only tuples, structs and
    /// names.
    bool add(ast::Pattern const* pattern, ast::Expr* value, ast::Let const& let)
    {
        if (pattern->kind == ast::PatternKind::wildcard) {
            return true;
        }
        if (ast::Name const name = ast::single_name(pattern)) {
            bind(name, value, let);
            return true;
        }
        if (auto const* fields = ast::get_if<ast::FieldsPattern>(pattern)) {
            for (ast::FieldPattern const& field : fields->fields) {
                if (!field.name) {
                    return false;
                }
                auto* part = expression<ast::Member>(ast::ExprKind::member, field.name.span);
                part->base = value;
                part->name = field.name;
                if (!field.pattern) {
                    bind(field.name, part, let);
                } else if (!add(field.pattern, part, let)) {
                    return false;
                }
            }
            return true;
        }
        if (pattern->kind != ast::PatternKind::tuple) {
            return false;
        }
        std::uint32_t at = 0;
        for (ast::Pattern const* element :
             static_cast<ast::ManyPattern const*>(pattern)->elements) {
            auto* part = expression<ast::TupleIndex>(ast::ExprKind::tuple_index, element->span);
            part->base = value;
            part->index = at++;
            if (!add(element, part, let)) {
                return false;
            }
        }
        return true;
    }

    template <class T> T* expression(ast::ExprKind kind, Span span)
    {
        T* made = environment_.make<T>();
        made->kind = kind;
        made->span = span;
        return made;
    }

    std::vector<ast::Let const*> lets;

private:
    Environment& environment_;
};

} // namespace

/// Returns a hidden `let` for the whole value, followed by one for each name. Returns an empty list
/// if the pattern does more than destructure tuples and structs. Reports nothing.
static std::vector<ast::Let const*> module_parts(Environment& environment, ast::Let const& let)
{
    PartCollector parts{environment};
    ast::Name const whole{
        environment.keep("parts_" + std::to_string(environment.program.globals.size())),
        let.pattern->span};
    parts.bind(whole, let.value, let)->type = let.type;
    auto* name = parts.expression<ast::NameExpr>(ast::ExprKind::name, whole.span);
    name->name = whole;
    return parts.add(let.pattern, name, let) ? parts.lets : std::vector<ast::Let const*>{};
}

// -- tests

/// Derives the name of a test's function from the letters and digits of its title.
static std::string test_name(std::string_view title)
{
    constexpr std::size_t max_length = 48;
    std::string name = "test";
    bool gap = true;
    for (char const letter : title.substr(0, max_length)) {
        bool const fits = (letter >= 'a' && letter <= 'z') || (letter >= 'A' && letter <= 'Z') ||
                          (letter >= '0' && letter <= '9');
        if (fits && gap) {
            name += '_';
        }
        if (fits) {
            name += letter;
        }
        gap = !fits;
    }
    return name;
}

// -- scripts
// The variables of a script are visible to the functions in its file. `finalize_script_globals`
// later decides which of them really become globals.

/// Appends the names that a pattern binds, judging by its syntax alone.
static void add_names(ast::Pattern const* pattern, std::vector<ast::Name>& names)
{
    auto const add_fields = [&](ast::List<ast::FieldPattern> fields) {
        for (ast::FieldPattern const& field : fields) {
            if (field.pattern) {
                add_names(field.pattern, names);
            } else {
                names.push_back(field.name);
            }
        }
    };
    if (auto const* path = ast::get_if<ast::PathPattern>(pattern)) {
        if (ast::Name const name = ast::single_name(path)) {
            names.push_back(name);
        }
        for (ast::Pattern const* element : path->elements) {
            add_names(element, names);
        }
        add_fields(path->fields);
    } else if (auto const* at = ast::get_if<ast::AtPattern>(pattern)) {
        names.push_back(at->name);
        add_names(at->inner, names);
    } else if (auto const* fields = ast::get_if<ast::FieldsPattern>(pattern)) {
        add_fields(fields->fields);
    } else if (auto const* rest = ast::get_if<ast::RestPattern>(pattern)) {
        names.push_back(rest->name);
    } else if (pattern->kind == ast::PatternKind::tuple ||
               pattern->kind == ast::PatternKind::list) {
        for (ast::Pattern const* element :
             static_cast<ast::ManyPattern const*>(pattern)->elements) {
            add_names(element, names);
        }
    }
}

static std::vector<ast::Name> bound_names(ast::Stmt const& statement)
{
    std::vector<ast::Name> names;
    if (auto const* var = ast::get_if<ast::Var>(&statement)) {
        names.push_back(var->name);
    } else if (auto const* let = ast::get_if<ast::Let>(&statement); let && !let->otherwise) {
        add_names(let->pattern, names);
    }
    std::erase_if(names, [](ast::Name name) { return !name || name.text == "_"; });
    return names;
}

bool is_script(ast::Module const& syntax)
{
    bool statements = false;
    for (ast::Item const& item : syntax.items) {
        if (item.kind != ast::ItemKind::statement) {
            continue;
        }
        if (auto const* nested = ast::get_if<ast::DeclStmt>(item.statement)) {
            auto const* function = ast::get_if<ast::Function>(nested->declaration);
            if (function && function->name.text == "main") {
                return false;
            }
        } else if (item.statement->kind != ast::StmtKind::let &&
                   item.statement->kind != ast::StmtKind::var &&
                   item.statement->kind != ast::StmtKind::error) {
            statements = true;
        }
    }
    return statements;
}

/// Declares a global for each name that the script binds. A name stays local if it is bound twice,
/// or if the module or a function of the prelude already uses it.
static void offer_script_names(Environment& environment, ModuleScope& scope,
                               std::vector<ast::Stmt const*> const& script)
{
    std::map<std::string_view, int> times;
    for (ast::Stmt const* statement : script) {
        for (ast::Name const name : bound_names(*statement)) {
            ++times[name.text];
        }
    }
    for (ast::Stmt const* statement : script) {
        for (ast::Name const name : bound_names(*statement)) {
            if (times[name.text] != 1) {
                scope.rebound[name.text] = name.span;
            }
            if (times[name.text] != 1 || scope.find_own(name.text) ||
                scope.prelude->functions.contains(name.text)) {
                continue;
            }
            Global& made = environment.program.globals.emplace_back();
            made.name = name.text;
            made.span = name.span;
            made.declaration = statement->span;
            made.module = scope.module;
            auto const* let = ast::get_if<ast::Let>(statement);
            made.mutable_ = !let || let->mutable_;
            scope.names.emplace(
                name.text, Symbol{.kind = SymbolKind::global, .span = name.span, .global = &made});
            environment.global_syntax.emplace(&made, GlobalSyntax{statement, &scope});
            environment.script_values[statement].globals.push_back(&made);
        }
    }
}

// -- declarations

Function* make_function(Environment& environment, ast::Function const& syntax, ModuleScope& scope,
                        FunctionKind kind)
{
    Function& function = environment.program.functions.emplace_back();
    function.name = syntax.name.text;
    function.span = syntax.name.span;
    function.declaration = syntax.span;
    function.module = scope.module;
    function.visible = syntax.visible;
    function.kind = kind;
    function.async = syntax.async;
    if (ast::Annotation const* limit = find_annotation(syntax.annotations, "reductions")) {
        function.reductions = read_reductions(environment, *limit);
    }
    environment.function_syntax[&function].syntax = &syntax;
    environment.function_syntax[&function].scope = &scope;
    return &function;
}

namespace {

/// Returns the C++ name. Without `= "…"`, it is the Janus name in the global namespace.
std::string cpp_name_of(ast::Extern const& syntax)
{
    return syntax.has_cpp_name ? std::string(syntax.cpp_name)
                               : "::" + std::string(syntax.name.text);
}

/// Enters the declarations of one module into its scope.
class Declarer {
public:
    Declarer(Environment& environment, Declarations& declarations, ModuleScope& scope, bool tests)
        : environment_(environment), declarations_(declarations), scope_(scope), tests_(tests)
    {}

    void statement(ast::Stmt const& statement, bool entry, bool script)
    {
        if (auto const* nested = ast::get_if<ast::DeclStmt>(&statement)) {
            return declaration(*nested->declaration);
        }
        if (statement.kind == ast::StmtKind::error && !script) {
            return;
        }
        if (entry && script) {
            declarations_.script.push_back(&statement);
            return;
        }
        if (auto const* let = ast::get_if<ast::Let>(&statement); let && !let->otherwise) {
            auto const* name = ast::get_if<ast::PathPattern>(let->pattern);
            if (name && name->path.size() == 1 && !name->positional && !name->named) {
                return global(statement, name->path[0], let->mutable_, let->visible);
            }
            if (auto const parts = module_parts(environment_, *let); !parts.empty()) {
                for (ast::Let const* part : parts) {
                    this->statement(*part, /*entry=*/false, /*script=*/false);
                }
                return;
            }
        }
        if (auto const* var = ast::get_if<ast::Var>(&statement)) {
            return global(statement, var->name, /*mutable_=*/true, var->visible);
        }
        environment_.report(
            diagnostic(Code::P0010, statement.span, "this statement is outside any function")
                .suggest(entry
                             ? "move it into `func main`"
                             : "only the first file of a program may have file-level statements"));
    }

    void declaration(ast::Decl const& declaration)
    {
        switch (declaration.kind) {
        case ast::DeclKind::function:
            return function(ast::as<ast::Function>(declaration));
        case ast::DeclKind::extern_:
            return extern_(ast::as<ast::Extern>(declaration));
        case ast::DeclKind::structure:
            return structure(ast::as<ast::Struct>(declaration));
        case ast::DeclKind::variants:
            return variants(ast::as<ast::Variants>(declaration));
        case ast::DeclKind::trait:
            return trait(ast::as<ast::Trait>(declaration));
        case ast::DeclKind::impl:
            return impl(ast::as<ast::Impl>(declaration));
        case ast::DeclKind::alias:
            return alias(ast::as<ast::Alias>(declaration));
        case ast::DeclKind::actor:
            return actor(ast::as<ast::Actor>(declaration));
        case ast::DeclKind::supervisor:
            return supervisor(ast::as<ast::Supervisor>(declaration));
        case ast::DeclKind::test:
            return test(ast::as<ast::Test>(declaration));
        case ast::DeclKind::namespace_:
            return namespace_(ast::as<ast::Namespace>(declaration));
        case ast::DeclKind::error:
            return;
        }
    }

private:
    template <class E> E& fill(E& entity, ast::Decl const& syntax)
    {
        entity.name = syntax.name.text;
        entity.span = syntax.name.span;
        entity.declaration = syntax.span;
        entity.module = scope_.module;
        entity.prefix = scope_.prefix;
        entity.visible = syntax.visible;
        entity.cpp_name = annotation_text(find_annotation(syntax.annotations, "cpp"));
        scope_.uses_visibility = scope_.uses_visibility || syntax.visible;
        return entity;
    }

    void enter(Entity const& entity, Symbol symbol)
    {
        symbol.span = entity.span;
        symbol.visible = entity.visible;
        if (entity.name.empty()) {
            return;
        }
        Symbol const earlier = scope_.find_own(entity.name);
        if (earlier.kind == SymbolKind::module && earlier.module->parent == &scope_ &&
            symbol.is_type()) {
            symbol.module = earlier.module;
            scope_.names[entity.name] = symbol;
            return;
        }
        if (earlier) {
            environment_.report(
                diagnostic(Code::S0008, entity.span, "`{}` is declared twice", entity.name)
                    .at(earlier.span, "first declared here"));
            scope_.poisoned_names.insert(entity.name); // a use could mean either declaration
            return;
        }
        scope_.names.emplace(entity.name, symbol);
    }

    void function(ast::Function const& syntax)
    {
        if (!syntax.owner.empty()) {
            // `func Type.method(…)` is treated like a method in an impl of the type.
            Impl& made = environment_.program.impls.emplace_back();
            declarations_.outside_methods.push_back({&made, &syntax, &scope_});
            add({.kind = Declaration::Kind::impl, .impl = &made});
            return;
        }
        Function* made = make_function(environment_, syntax, scope_, FunctionKind::free);
        scope_.uses_visibility = scope_.uses_visibility || syntax.visible;
        if (auto found = scope_.names.find(made->name); found != scope_.names.end()) {
            environment_.report(
                diagnostic(Code::S0008, made->span, "`{}` is declared twice", made->name)
                    .at(found->second.span, "first declared here"));
            return;
        }
        scope_.functions[made->name].push_back(made);
        declarations_.functions.push_back({made, &syntax, &scope_});
        add({.kind = Declaration::Kind::function, .function = made});
    }

    void structure(ast::Struct const& syntax)
    {
        ModuleScope* around = &scope_;
        for (ast::Name const outer : syntax.path.first(syntax.path.size() - 1)) {
            around = &Declarer{environment_, declarations_, *around, tests_}.namespace_scope(outer);
        }
        Declarer{environment_, declarations_, *around, tests_}.structure_here(syntax);
    }

    void structure_here(ast::Struct const& syntax)
    {
        Struct& made = fill(environment_.program.structs.emplace_back(), syntax);
        made.builtin = scope_.module == nullptr;
        enter(made, {.kind = SymbolKind::structure, .structure = &made});
        declarations_.structs.push_back({&made, &syntax, &scope_});
        add({.kind = Declaration::Kind::structure, .structure = &made});
    }

    void variants(ast::Variants const& syntax)
    {
        Variants& made = fill(environment_.program.variants.emplace_back(), syntax);
        made.kind = static_cast<VariantsKind>(syntax.variants_kind);
        made.builtin = scope_.module == nullptr;
        if (made.builtin && made.cpp_name.empty()) {
            made.cpp_name = "janus::" + std::string(made.name);
        }
        enter(made, {.kind = SymbolKind::variants, .variants = &made});
        declarations_.variants.push_back({&made, &syntax, &scope_});
        add({.kind = Declaration::Kind::variants, .variants = &made});
    }

    void trait(ast::Trait const& syntax)
    {
        Trait& made = fill(environment_.program.traits.emplace_back(), syntax);
        enter(made, {.kind = SymbolKind::trait, .trait = &made});
        declarations_.traits.push_back({&made, &syntax, &scope_});
        add({.kind = Declaration::Kind::trait, .trait = &made});
    }

    void impl(ast::Impl const& syntax)
    {
        Impl& made = environment_.program.impls.emplace_back();
        declarations_.impls.push_back({&made, &syntax, &scope_});
        add({.kind = Declaration::Kind::impl, .impl = &made});
    }

    void alias(ast::Alias const& syntax)
    {
        AliasEntity& made = fill(environment_.aliases.emplace_back(), syntax);
        made.syntax = &syntax;
        made.scope = &scope_;
        enter(made, {.kind = SymbolKind::alias, .alias = &made});
        declarations_.aliases.push_back({&made, &syntax, &scope_});
    }

    void actor(ast::Actor const& syntax)
    {
        Actor& made = fill(environment_.program.actors.emplace_back(), syntax);
        made.grain = syntax.grain;
        enter(made, {.kind = SymbolKind::actor, .actor = &made});
        declarations_.actors.push_back({&made, &syntax, &scope_});
        add({.kind = Declaration::Kind::actor, .actor = &made});
    }

    void supervisor(ast::Supervisor const& syntax)
    {
        Supervisor& made = fill(environment_.program.supervisors.emplace_back(), syntax);
        enter(made, {.kind = SymbolKind::supervisor, .supervisor = &made});
        declarations_.supervisors.push_back({&made, &syntax, &scope_});
        add({.kind = Declaration::Kind::supervisor, .supervisor = &made});
    }

    void extern_(ast::Extern const& syntax)
    {
        if (syntax.extern_kind == ast::ExternKind::type) {
            return extern_type(syntax);
        }
        if (syntax.extern_kind == ast::ExternKind::enumeration) {
            return extern_enumeration(syntax);
        }
        ast::Function const& signature = *syntax.function;
        bool const prelude = scope_.module == nullptr;
        Function* made = make_function(environment_, signature, scope_,
                                       prelude ? FunctionKind::builtin : FunctionKind::extern_);
        made->declaration = syntax.span;
        made->visible = syntax.visible;
        scope_.uses_visibility = scope_.uses_visibility || syntax.visible;
        made->cpp_name = syntax.has_cpp_name ? syntax.cpp_name : signature.name.text;
        made->c_abi = !syntax.has_cpp_name;
        made->suspends = find_annotation(syntax.annotations, "waits") != nullptr;
        made->error_matters = find_annotation(syntax.annotations, "optional") == nullptr;
        made->property = prelude && find_annotation(syntax.annotations, "property") != nullptr;
        made->blocking = find_annotation(syntax.annotations, "blocking") != nullptr;
        made->simulable = prelude || find_annotation(syntax.annotations, "simulable") != nullptr;
        made->foreign = prelude ? nullptr : read_foreign_function(environment_, syntax);
        if (!prelude && !signature.owner.empty()) {
            environment_.unsupported(signature.name.span, "an `extern` method",
                                     "declare a plain `extern func`, and call it from a method");
        }
        std::string_view name = made->name;
        if (!signature.owner.empty()) {
            name = environment_.keep(fmt::format("{}.{}", signature.owner[0].text, made->name));
        }
        scope_.functions[name].push_back(made);
        declarations_.functions.push_back({made, &signature, &scope_});
        add({.kind = Declaration::Kind::function, .function = made});
    }

    void extern_type(ast::Extern const& syntax)
    {
        ExternType& made = fill(environment_.program.extern_types.emplace_back(), syntax);
        made.cpp_name = cpp_name_of(syntax);
        made.serializable = find_annotation(syntax.annotations, "serializable") != nullptr;
        made.marks = read_c_marks(environment_, syntax.annotations);
        enter(made, {.kind = SymbolKind::extern_type, .extern_type = &made});
    }

    /// Declares a C++ enum. Its cases get no numbers here, because the C++ header defines them.
    void extern_enumeration(ast::Extern const& syntax)
    {
        Variants& made = fill(environment_.program.variants.emplace_back(), syntax);
        made.kind = VariantsKind::enumeration;
        made.cpp_name = cpp_name_of(syntax);
        made.payload_free = true;
        for (ast::Name const name : syntax.cases) {
            report_duplicates(environment_, "case ", name, made.cases);
            Case& one = made.cases.emplace_back();
            one.name = name.text;
            one.span = name.span;
        }
        enter(made, {.kind = SymbolKind::variants, .variants = &made});
        add({.kind = Declaration::Kind::variants, .variants = &made});
    }

    /// Declares a test as a function without parameters. An error that it returns fails the test.
    void test(ast::Test const& syntax)
    {
        if (!tests_) {
            return;
        }
        Function& made = environment_.program.functions.emplace_back();
        made.name = environment_.keep(test_name(syntax.title));
        made.span = made.declaration = syntax.span;
        made.module = scope_.module;
        made.result =
            environment_.result(environment_.scalar(TypeKind::void_), environment_.open_error());
        declarations_.tests.push_back({&made, &syntax, &scope_});
        scope_.module->tests.push_back({syntax.title, syntax.span, &made});
    }

    void global(ast::Stmt const& syntax, ast::Name name, bool mutable_, bool visible)
    {
        Global& made = environment_.program.globals.emplace_back();
        made.name = name.text;
        made.span = name.span;
        made.declaration = syntax.span;
        made.module = scope_.module;
        made.mutable_ = mutable_;
        made.visible = visible;
        scope_.uses_visibility = scope_.uses_visibility || visible;
        enter(made, {.kind = SymbolKind::global, .global = &made});
        declarations_.globals.push_back({&made, &syntax, &scope_});
        environment_.global_syntax.emplace(&made, GlobalSyntax{&syntax, &scope_});
        add({.kind = Declaration::Kind::global, .global = &made});
    }

    /// Returns the scope of the namespace `outer`, creating it on first use.
    /// A type may have the same name.
    ModuleScope& namespace_scope(ast::Name outer)
    {
        Symbol const earlier = scope_.find_own(outer.text);
        if (earlier.module && earlier.module->parent == &scope_) {
            return *earlier.module;
        }
        ModuleScope& inner = inner_scope(environment_, scope_);
        inner.prefix = environment_.keep(fmt::format("{}{}.", scope_.prefix, outer.text));
        if (earlier.is_type()) {
            scope_.names[outer.text].module = &inner;
            return inner;
        }
        Entity entity;
        entity.name = outer.text;
        entity.span = outer.span;
        entity.visible = true;
        enter(entity, {.kind = SymbolKind::module, .module = &inner});
        return inner;
    }

    void namespace_(ast::Namespace const& syntax)
    {
        Declarer declarer{environment_, declarations_, namespace_scope(syntax.name), tests_};
        for (ast::Item const& item : syntax.items) {
            if (item.kind == ast::ItemKind::statement) {
                declarer.statement(*item.statement, /*entry=*/false, /*script=*/false);
            }
        }
    }

    void add(Declaration declaration)
    {
        if (scope_.module) {
            scope_.module->declarations.push_back(declaration);
        }
    }

    Environment& environment_;
    Declarations& declarations_;
    ModuleScope& scope_;
    bool tests_;
};

} // namespace

ModuleScope& inner_scope(Environment& environment, ModuleScope& around)
{
    ModuleScope& inner = environment.scopes.emplace_back();
    inner.module = around.module;
    inner.prelude = around.prelude;
    inner.parent = &around;
    inner.profile = around.profile;
    inner.lenient_profile = around.lenient_profile;
    return inner;
}

void declare_nested(Environment& environment, Declarations& declarations, ModuleScope& scope,
                    std::vector<ast::Stmt const*> const& statements)
{
    Declarer declarer{environment, declarations, scope, /*tests=*/false};
    for (ast::Stmt const* statement : statements) {
        declarer.statement(*statement, /*entry=*/false, /*script=*/false);
    }
}

void declare_module(Environment& environment, Declarations& declarations, ModuleScope& scope,
                    ast::Module const& syntax, bool entry, bool tests)
{
    Declarer declarer{environment, declarations, scope, tests};
    bool const script = entry && is_script(syntax);
    for (ast::Item const& item : syntax.items) {
        if (item.kind == ast::ItemKind::statement) {
            declarer.statement(*item.statement, entry, script);
        }
    }
    if (script) {
        offer_script_names(environment, scope, declarations.script);
        Function& main = environment.program.functions.emplace_back();
        main.name = "main";
        main.module = scope.module;
        main.result = environment.scalar(TypeKind::void_);
        main.span = main.declaration = declarations.script.front()->span;
        declarations.script_main = &main;
        declarations.script_scope = &scope;
        scope.module->main = &main;
    } else if (entry) {
        if (auto found = scope.functions.find("main"); found != scope.functions.end()) {
            scope.module->main = found->second.front();
        }
    }
}

} // namespace janus::semantics

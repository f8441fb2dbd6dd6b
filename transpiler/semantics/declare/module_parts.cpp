#include "semantics/declare/module_parts.hpp"

namespace janus::semantics {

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

std::vector<ast::Let const*> module_parts(Environment& environment, ast::Let const& let)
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

} // namespace janus::semantics

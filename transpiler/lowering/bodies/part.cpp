#include "lowering/bodies/part.hpp"

#include "lowering/bodies/parts.hpp"
#include "lowering/spelling/names.hpp"
#include "lowering/values/literals.hpp"
#include "semantics/analyse/aliasing/overlap.hpp"

namespace janus::lowering {

using namespace semantics;

cpp::Stmt declaration(std::string type, std::string name, cpp::Expr value)
{
    std::string const plain =
        type.ends_with(" const") ? type.substr(0, type.rfind(" const")) : type;
    cpp::Stmt made = cpp::declare(std::move(type), std::move(name), std::move(value));
    if (made.value.kind != cpp::ExprKind::construct || made.value.text != plain) {
        return made;
    }
    made.braced = true;
    made.value.text.clear();
    made.has_value = !made.value.parts.empty();
    if (!made.has_value) {
        made.braced = plain.starts_with("janus::");
    }
    return made;
}

cpp::Expr return_operand(cpp::Expr value)
{
    bool const moved =
        value.kind == cpp::ExprKind::call && value.parts.size() == 2 &&
        (value.parts[0].text == "std::move" || value.parts[0].text == "janus::if_plain::move") &&
        value.parts[1].kind == cpp::ExprKind::name;
    return moved ? value.parts[1] : value;
}

cpp::Expr immediately_invoked(Stmts statements, cpp::Expr value, std::string type)
{
    cpp::Lambda lambda;
    lambda.captures.push_back("&");
    lambda.result = std::move(type);
    lambda.body = std::move(statements);
    lambda.body.push_back(cpp::jump("return", return_operand(std::move(value))));
    return cpp::call(cpp::lambda(std::move(lambda)), {});
}

cpp::Stmt panic_statement(std::string_view code, cpp::Expr message)
{
    return cpp::expression(cpp::call("janus::panic", {text_literal(code), std::move(message)}));
}

void BodyPart::add(cpp::Stmt statement)
{
    if (!body_.pending.span.empty()) {
        if (body_.pending.span.file == module_.module.file ||
            (shape_.is_rearranged && body_.pending.span.file < module_.program.modules.size())) {
            statement.span = body_.pending.span;
        }
        body_.pending.span = {};
    }
    if (!body_.pending.comments.empty()) {
        statement.comments.insert(statement.comments.begin(), body_.pending.comments.begin(),
                                  body_.pending.comments.end());
        body_.pending.comments.clear();
    }
    body_.out->push_back(std::move(statement));
}

void BodyPart::add_scoped(Stmts statements)
{
    if (cpp::declares_variables(statements)) {
        return add(cpp::block(std::move(statements)));
    }
    for (cpp::Stmt& statement : statements) {
        add(std::move(statement));
    }
}

std::string BodyPart::hint_for(Expr const& value) const
{
    return unused_hint(value_name(value));
}

std::string BodyPart::unused_hint(std::string const& name) const
{
    bool const is_needed = name == "old" || // the parameter of a schema migration
                           (names_.is_taken(name) && !body_.temporaries.contains(name)) ||
                           std::ranges::count(body_.usage.bound, name, &Local::name) != 0;
    return is_needed ? temporary_name(name, "value") : name;
}

std::string BodyPart::temporary(std::string_view hint, TypeRef type, cpp::Expr value)
{
    return declare_temporary(names_.make(hint), type, std::move(value));
}

std::string BodyPart::declare_temporary(std::string name, TypeRef type, cpp::Expr value)
{
    body_.temporaries.insert(name);
    add(declaration(module_.spell(type), name, std::move(value)));
    return name;
}

bool BodyPart::is_temporary(cpp::Expr const& text) const
{
    bool const is_moved = text.kind == cpp::ExprKind::call && text.parts[0].text == "std::move";
    cpp::Expr const& variable = is_moved ? text.parts[1] : text;
    return variable.kind == cpp::ExprKind::name && body_.temporaries.contains(variable.text);
}

bool BodyPart::is_changed_by(Accesses const& code, Expr const& value) const
{
    return semantics::may_change(module_.program, code, value) ||
           may_change_elements(module_.program, code, value);
}

cpp::Expr BodyPart::value(Expr& expression, Use use)
{
    return parts_.values.value(expression, use);
}

void BodyPart::into(Expr& expression, Target const& target)
{
    parts_.targets.into(expression, target);
}

std::vector<cpp::Expr> BodyPart::operands(std::vector<Operand> const& wanted, OperandOrder order,
                                          Expr const* operation)
{
    return parts_.operands.operands(wanted, order, operation);
}

} // namespace janus::lowering

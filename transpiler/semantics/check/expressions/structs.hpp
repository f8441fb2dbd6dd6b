//! Checks the struct literals `Name { … }` and `.{ … }`, including literals of undeclared structs.
#pragma once

#include "semantics/check/body/part.hpp"

#include <string>
#include <vector>

namespace janus::semantics {

class Structs : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* anonymous_literal(ast::Literal const& literal, TypeRef expected);
    Expr* struct_literal(ast::Literal const& literal, TypeRef expected);
    /// Checks the fields of a literal, which may be named, shorthand or positional.
    Expr* construct(TypeRef type, ast::List<ast::FieldInit> fields, Span span);

private:
    Expr* literal_of_path(ast::Literal const& literal, std::vector<TypeRef> arguments,
                          TypeRef expected);
    Expr* record_literal(ast::Literal const& literal);
    Expr* undeclared_literal(ast::Literal const& literal);
    void unknown_struct_field(Struct const& structure, ast::Name name, Span value);
    std::string fill_from_defaults(TypeRef type, std::vector<Expr*>& values, Expr* base, Span span);
    std::vector<Stmt*> evaluate_once(std::vector<Expr*>& values, Expr*& base);
    Expr* constructed(TypeRef type, std::vector<Expr*>& values, Expr* base, bool unknown,
                      Span span);
};

} // namespace janus::semantics

#include "syntax/dump/dump.hpp"

#include <array>
#include <charconv>
#include <cstdint>
#include <string_view>

#include <fmt/format.h>

namespace janus::syntax {
namespace {

using ast::DeclKind;
using ast::ExprKind;
using ast::PatternKind;
using ast::StmtKind;
using ast::TypeKind;

constexpr auto binary_names =
    std::to_array<std::string_view>({"or", "??", "and", "==", "!=", "<",  "<=", ">", ">=", "|", "^",
                                     "&",  "<<", ">>",  "+",  "-",  "++", "*",  "/", "%",  "**"});
constexpr auto unary_names = std::to_array<std::string_view>({"-", "not", "~", "&", "&mut"});

std::string_view name_of(ast::BinaryOp op)
{
    return binary_names[static_cast<std::size_t>(op)];
}

char const* wrapper(TypeKind kind)
{
    switch (kind) {
    case TypeKind::optional:
        return "?";
    case TypeKind::list:
        return "list ";
    case TypeKind::slice:
        return "slice ";
    case TypeKind::reference:
        return "&";
    default:
        return "*";
    }
}

constexpr auto variants_names =
    std::to_array<std::string_view>({"enum", "flags", "message", "error"});
constexpr auto clause_names = std::to_array<std::string_view>({"implements", "does", "with"});
constexpr auto select_names = std::to_array<std::string_view>({"case", "timeout", "default"});
constexpr auto import_names =
    std::to_array<std::string_view>({"import", "use", "use-foreign", "graft"});
constexpr auto extern_names = std::to_array<std::string_view>({"func", "type", "enum"});

/// Prints nodes of the syntax tree, with one overload for each kind of node.
class Dumper {
public:
    std::string take() { return std::move(out_); }

    void item(ast::Item const& item)
    {
        switch (item.kind) {
        case ast::ItemKind::profile:
            put("(profile ", item.profile->profile, ")");
            break;
        case ast::ItemKind::module:
            put("(module ", item.module, ")");
            break;
        case ast::ItemKind::import:
            import(*item.import);
            break;
        case ast::ItemKind::statement:
            put(item.statement);
            break;
        }
        line();
    }

    void print(ast::Expr const* node)
    {
        if (node == nullptr) {
            return put("_");
        }
        switch (node->kind) {
        case ExprKind::int_literal:
        case ExprKind::float_literal:
        case ExprKind::string_literal:
        case ExprKind::char_literal:
        case ExprKind::bool_literal:
        case ExprKind::null_literal:
        case ExprKind::interpolation:
        case ExprKind::name:
        case ExprKind::operator_reference:
        case ExprKind::error:
            return literal(*node);
        case ExprKind::member:
        case ExprKind::tuple_index:
        case ExprKind::index:
        case ExprKind::call:
        case ExprKind::unary:
        case ExprKind::binary:
        case ExprKind::range:
        case ExprKind::pipe:
        case ExprKind::cast:
        case ExprKind::with_context:
        case ExprKind::catch_:
            return operation(*node);
        case ExprKind::array:
        case ExprKind::array_repeat:
        case ExprKind::tuple:
        case ExprKind::enum_literal:
        case ExprKind::struct_literal:
        case ExprKind::table:
        case ExprKind::at_call:
            return composite(*node);
        default:
            return control(*node);
        }
    }

private:
    /// Appends strings and nodes of the tree in the given order.
    template <class... Parts> void put(Parts const&... parts) { (print(parts), ...); }
    /// Appends the label and the node, unless the node is null or an empty name.
    template <class Node> void put_if_present(std::string_view label, Node const& node)
    {
        if (node) {
            put(label, node);
        }
    }
    /// Appends the nodes with a separator between them.
    template <class Node> void put_joined(ast::List<Node> nodes, std::string_view separator)
    {
        for (std::size_t at = 0; at < nodes.size(); ++at) {
            put(at == 0 ? "" : separator, nodes[at]);
        }
    }
    void print(std::string_view text) { out_ += text; }
    void print(ast::Name const& name) { out_ += name.text; }
    void open() { ++depth_; }
    void close() { --depth_; }

    void line()
    {
        out_ += '\n';
        out_.append(static_cast<std::size_t>(depth_) * 2, ' ');
    }

    void print(ast::Path path) { put_joined(path, "."); }

    void quoted(std::string_view text)
    {
        out_ += '"';
        for (char const character : text) {
            switch (character) {
            case '"':
            case '\\':
                out_ += '\\';
                out_ += character;
                break;
            case '\n':
                out_ += "\\n";
                break;
            case '\t':
                out_ += "\\t";
                break;
            case '\r':
                out_ += "\\r";
                break;
            case '\0':
                out_ += "\\0";
                break;
            default:
                out_ += character;
                break;
            }
        }
        out_ += '"';
    }

    // -- Types and patterns

    void print(ast::Type const* node)
    {
        if (node == nullptr) {
            return put("_");
        }
        switch (node->kind) {
        case TypeKind::named: {
            auto const& named = ast::as<ast::NamedType>(*node);
            put(named.path);
            if (!named.arguments.empty()) {
                types("", named.arguments);
            }
            return;
        }
        case TypeKind::optional:
        case TypeKind::list:
        case TypeKind::slice:
        case TypeKind::reference:
        case TypeKind::pointer: {
            auto const& inner = ast::as<ast::WrappedType>(*node);
            return put("(", wrapper(node->kind), inner.mut ? "mut " : "", inner.inner, ")");
        }
        case TypeKind::result: {
            auto const& result = ast::as<ast::ResultType>(*node);
            return put("(result ", result.left, " ", result.right, ")");
        }
        case TypeKind::array: {
            auto const& array = ast::as<ast::ArrayType>(*node);
            return put("(array ", array.size, " ", array.element, ")");
        }
        case TypeKind::tuple:
            return types("tuple", ast::as<ast::ManyType>(*node).parts);
        case TypeKind::one_of:
            return types("one-of", ast::as<ast::ManyType>(*node).parts);
        case TypeKind::function: {
            auto const& function = ast::as<ast::FunctionType>(*node);
            put(function.async ? "(async-" : "(");
            types("fn", function.parameters);
            return put(" ", function.result, ")");
        }
        case TypeKind::dyn:
            return put("(&dyn ", ast::as<ast::DynType>(*node).trait, ")");
        case TypeKind::structure:
            return put("(structure)");
        case TypeKind::error:
            return put("(error)");
        }
    }

    void types(std::string_view label, ast::List<ast::Type*> list)
    {
        put(label, "[");
        put_joined(list, " ");
        put("]");
    }

    void print(ast::Pattern const* node)
    {
        switch (node->kind) {
        case PatternKind::wildcard:
            return put("_");
        case PatternKind::path: {
            auto const& written = ast::as<ast::PathPattern>(*node);
            put(written.leading_dot ? "." : "", written.path);
            if (written.positional) {
                put("(");
                patterns(written.elements);
            } else if (written.named) {
                fields(written.fields);
            }
            return;
        }
        case PatternKind::binding_at: {
            auto const& bound = ast::as<ast::AtPattern>(*node);
            return put(bound.name, "@", bound.inner);
        }
        case PatternKind::not_literal:
            put("!");
            [[fallthrough]];
        case PatternKind::literal:
            return put(ast::as<ast::LiteralPattern>(*node).value);
        case PatternKind::range: {
            auto const& range = ast::as<ast::RangePattern>(*node);
            return put(range.exclusive ? "(..< " : "(.. ", range.low, " ", range.high, ")");
        }
        case PatternKind::tuple:
            put("(tuple");
            return patterns(ast::as<ast::ManyPattern>(*node).elements);
        case PatternKind::list:
            put("(list");
            return patterns(ast::as<ast::ManyPattern>(*node).elements);
        case PatternKind::either:
            put("(or");
            return patterns(ast::as<ast::ManyPattern>(*node).elements);
        case PatternKind::fields:
            return fields(ast::as<ast::FieldsPattern>(*node).fields);
        case PatternKind::rest:
            return put("..", ast::as<ast::RestPattern>(*node).name);
        case PatternKind::bits:
            put("(bits");
            for (ast::BitsPart const& part : ast::as<ast::BitsPattern>(*node).parts) {
                put_if_present(part.width ? " " : " ...", part.name);
            }
            return put(")");
        case PatternKind::error:
            return put("(error)");
        }
    }

    void patterns(ast::List<ast::Pattern*> list)
    {
        for (auto const* const one : list) {
            put(" ", one);
        }
        put(")");
    }

    void fields(ast::List<ast::FieldPattern> list)
    {
        put("{");
        bool first = true;
        for (auto const& field : list) {
            put(first ? "" : " ", field.name);
            if (field.pattern != nullptr) {
                put(field.name ? ":" : "", field.pattern);
            }
            first = false;
        }
        put("}");
    }

    // -- Expressions

    void literal(ast::Expr const& node)
    {
        switch (node.kind) {
        case ExprKind::int_literal: {
            auto const& number = ast::as<ast::IntLiteral>(node);
            return put(number.high != 0 || number.too_large ? "big:" : "",
                       std::to_string(number.low), number.suffix);
        }
        case ExprKind::float_literal: {
            auto const& number = ast::as<ast::FloatLiteral>(node);
            std::array<char, 64> text{};
            auto const end =
                std::to_chars(text.data(), text.data() + text.size(), number.value).ptr;
            return put(std::string_view(text.data(), end), "f", number.suffix);
        }
        case ExprKind::string_literal: {
            auto const& string = ast::as<ast::StringLiteral>(node);
            put(string.form == ast::StringForm::bytes ? "b" : "");
            return quoted(string.value);
        }
        case ExprKind::char_literal:
            return put(fmt::format("'{}'", ast::as<ast::CharLiteral>(node).code_point));
        case ExprKind::bool_literal:
            return put(ast::as<ast::BoolLiteral>(node).value ? "true" : "false");
        case ExprKind::null_literal:
            return put("null");
        case ExprKind::name:
            return put(ast::as<ast::NameExpr>(node).name);
        case ExprKind::operator_reference:
            return put("(op ", name_of(ast::as<ast::OperatorReference>(node).op), ")");
        case ExprKind::interpolation:
            put("($");
            for (auto const& part : ast::as<ast::Interpolation>(node).parts) {
                put(" ");
                quoted(part.text);
                if (part.value != nullptr) {
                    put(" ", part.value, part.format.empty() ? "" : ":", part.format);
                }
            }
            return put(")");
        default:
            return put("(error)");
        }
    }

    void operation(ast::Expr const& node)
    {
        auto const list = [&](std::string_view label, ast::Expr const* left,
                              ast::Expr const* right) {
            put("(", label, " ", left, " ", right, ")");
        };
        switch (node.kind) {
        case ExprKind::member: {
            auto const& member = ast::as<ast::Member>(node);
            return put(member.base, member.optional ? "?." : ".", member.name);
        }
        case ExprKind::tuple_index: {
            auto const& index = ast::as<ast::TupleIndex>(node);
            return put(index.base, index.optional ? "?." : ".", std::to_string(index.index));
        }
        case ExprKind::index:
            return index(ast::as<ast::Index>(node));
        case ExprKind::call: {
            auto const& call = ast::as<ast::Call>(node);
            return put(call.contract ? "(contract " : "(call ", call.callee, call.arguments, ")");
        }
        case ExprKind::unary: {
            auto const& unary = ast::as<ast::Unary>(node);
            return put("(", unary_names[static_cast<std::size_t>(unary.op)], " ", unary.operand,
                       ")");
        }
        case ExprKind::binary: {
            auto const& binary = ast::as<ast::Binary>(node);
            return list(name_of(binary.op), binary.left, binary.right);
        }
        case ExprKind::range: {
            auto const& range = ast::as<ast::Range>(node);
            return list(range.exclusive ? "..<" : "..", range.low, range.high);
        }
        case ExprKind::pipe:
            return list("|>", ast::as<ast::Pipe>(node).left, ast::as<ast::Pipe>(node).right);
        case ExprKind::cast:
            return put("(as ", ast::as<ast::Cast>(node).operand, " ", ast::as<ast::Cast>(node).type,
                       ")");
        case ExprKind::with_context: {
            auto const& with = ast::as<ast::WithContext>(node);
            list("with", with.operand, with.context);
            if (with.where != nullptr) {
                put("(where ", with.where, ")");
            }
            return;
        }
        default:
            return catch_handler(ast::as<ast::Catch>(node));
        }
    }

    void wrapped(std::string_view label, ast::Expr const& node)
    {
        put("(", label, " ", ast::as<ast::Wrapped>(node).operand, ")");
    }

    void many(std::string_view label, ast::Expr const& node)
    {
        auto const& many = ast::as<ast::Many>(node);
        put("(", label);
        for (auto const* const element : many.elements) {
            put(" ", element);
        }
        put(")");
    }

    void fields(std::string_view label, ast::Expr const& node)
    {
        auto const& literal = ast::as<ast::Literal>(node);
        put("(", label, literal.path.empty() ? "" : " ", literal.path);
        if (!literal.type_arguments.empty()) {
            types("", literal.type_arguments);
        }
        put(literal.has_fields ? " {" : "");
        for (auto const& field : literal.fields) {
            put(field.spread ? " .." : " ", field.name, field.name ? ":" : "", field.value);
        }
        put(literal.has_fields ? " })" : ")");
    }

    void composite(ast::Expr const& node)
    {
        switch (node.kind) {
        case ExprKind::array:
            return many("array", node);
        case ExprKind::tuple:
            return many("tuple", node);
        case ExprKind::array_repeat:
            return put("(repeat ", ast::as<ast::ArrayRepeat>(node).value, " ",
                       ast::as<ast::ArrayRepeat>(node).count, ")");
        case ExprKind::enum_literal:
            return fields("variant", node);
        case ExprKind::struct_literal:
            return fields("new", node);
        case ExprKind::table:
            put("(table");
            for (auto const& entry : ast::as<ast::Table>(node).entries) {
                put(entry.key == nullptr ? " .." : " ");
                if (entry.key != nullptr) {
                    put(entry.key, ":");
                }
                put(entry.value);
            }
            return put(")");
        default:
            return put("(@", ast::as<ast::AtCall>(node).name, ast::as<ast::AtCall>(node).arguments,
                       ")");
        }
    }

    void control(ast::Expr const& node)
    {
        switch (node.kind) {
        case ExprKind::propagate:
            return wrapped("?", node);
        case ExprKind::unwrap:
            return wrapped("unwrap", node);
        case ExprKind::deref:
            return wrapped("deref", node);
        case ExprKind::await:
            return wrapped("await", node);
        case ExprKind::comptime:
            return wrapped("comptime", node);
        case ExprKind::paren:
            return put(ast::as<ast::Wrapped>(node).operand);
        case ExprKind::spawn: {
            auto const& spawn = ast::as<ast::Spawn>(node);
            put("(spawn ");
            if (spawn.body != nullptr) {
                put(spawn.body);
            } else {
                put(spawn.target);
            }
            for (ast::Argument const& option : spawn.options) {
                put(" ", option.name, ": ", option.value);
            }
            return put(")");
        }
        case ExprKind::nursery:
            return nursery(ast::as<ast::Nursery>(node));
        case ExprKind::select:
            return select(ast::as<ast::Select>(node));
        case ExprKind::if_: {
            auto const& branch = ast::as<ast::If>(node);
            put("(if ", branch.condition, " ", branch.then);
            put_if_present(" else ", branch.otherwise);
            return put(")");
        }
        case ExprKind::match:
            return match(ast::as<ast::Match>(node));
        case ExprKind::block:
            return put(ast::as<ast::BlockExpr>(node).block);
        case ExprKind::closure:
            return closure(ast::as<ast::Closure>(node));
        case ExprKind::return_:
            return jump("return", node);
        case ExprKind::break_:
            return jump("break", node);
        case ExprKind::continue_:
            return jump("continue", node);
        default:
            return jump("fail", node);
        }
    }

    void jump(std::string_view label, ast::Expr const& node)
    {
        auto const& jump = ast::as<ast::Jump>(node);
        put("(", label);
        put_if_present(" ", jump.label);
        put_if_present(" ", jump.value);
        put(")");
    }

    void index(ast::Index const& node)
    {
        put(node.optional ? "(?index " : "(index ", node.base);
        for (auto const& argument : node.arguments) {
            put(" ");
            if (argument.type != nullptr) {
                put("type:", argument.type);
            } else if (argument.slice_step != nullptr) {
                put("(slice ", argument.value, " ", argument.slice_end, " ", argument.slice_step,
                    ")");
            } else {
                put(argument.value);
            }
        }
        put(")");
    }

    void catch_handler(ast::Catch const& node)
    {
        put("(catch ", node.operand);
        put_if_present(" |", node.binding);
        put(node.binding ? "| " : " ");
        if (node.value != nullptr) {
            put(node.value);
        } else {
            put(node.body);
        }
        put(")");
    }

    void nursery(ast::Nursery const& node)
    {
        put("(nursery", node.arguments);
        put_if_present(" with ", node.context);
        put_if_present(" |", node.name);
        put(node.name ? "| " : " ", node.body);
        if (node.handler != nullptr) {
            put_if_present(" catch |", node.error);
            put("| ", node.handler);
        }
        put(")");
    }

    void match(ast::Match const& node)
    {
        put("(match ", node.value);
        open();
        for (auto const& arm : node.arms) {
            line();
            put(arm.pattern);
            put_if_present(" when ", arm.guard);
            put(" => ", arm.body);
        }
        close();
        put(")");
    }

    void closure(ast::Closure const& node)
    {
        put("(closure |");
        bool first = true;
        for (auto const& parameter : node.parameters) {
            put(first ? "" : " ", parameter.pattern);
            put_if_present(":", parameter.type);
            first = false;
        }
        put("| ");
        if (node.result != nullptr) {
            put("-> ", node.result, " ");
        }
        put(node.body, ")");
    }

    void print(ast::Condition const& condition)
    {
        if (condition.pattern != nullptr) {
            put("let ", condition.pattern, " = ");
        }
        put(condition.value);
    }

    void print(ast::List<ast::Argument> list)
    {
        for (auto const& argument : list) {
            put(argument.spread ? " **" : " ", argument.name, argument.name ? ":" : "");
            if (argument.type != nullptr) {
                put("type:", argument.type);
            } else {
                put(argument.value);
            }
        }
    }

    // -- Statements

    // A block of one statement stays on its line, so `=> x` and `=> do x end` read the same.
    void print(ast::Block const* node)
    {
        if (node == nullptr) {
            return put("{missing}");
        }
        put("{");
        if (node->statements.size() == 1) {
            put(node->statements[0]);
        } else {
            open();
            for (auto const* const one : node->statements) {
                line();
                put(one);
            }
            close();
        }
        put("}");
    }

    void print(ast::Stmt const* node)
    {
        put(node->annotations);
        plain_statement(*node);
        if (node->guard.condition != nullptr) {
            put(node->guard.unless ? " unless " : " when ", node->guard.condition);
        }
    }

    void plain_statement(ast::Stmt const& node)
    {
        switch (node.kind) {
        case StmtKind::let: {
            auto const& let = ast::as<ast::Let>(node);
            put(let.constant ? "(const " : "(let ", let.pattern, " ", let.type, " ", let.value);
            put_if_present(" else ", let.otherwise);
            return put(")");
        }
        case StmtKind::var: {
            auto const& var = ast::as<ast::Var>(node);
            put_if_present("(var ", var.name);
            return put(" ", var.type, " ", var.value, ")");
        }
        case StmtKind::assign: {
            auto const& assign = ast::as<ast::Assign>(node);
            return put("(", assign.compound ? name_of(assign.op) : "", "= ", assign.target, " ",
                       assign.value, ")");
        }
        case StmtKind::expression:
            return put(ast::as<ast::ExprStmt>(node).value);
        case StmtKind::defer: {
            auto const& defer = ast::as<ast::Defer>(node);
            return put(defer.on_error ? "(errdefer " : "(defer ", defer.block_form ? "block " : "",
                       defer.body, ")");
        }
        case StmtKind::receive:
            return receive(ast::as<ast::Receive>(node));
        case StmtKind::declaration:
            return declaration(ast::as<ast::DeclStmt>(node).declaration);
        case StmtKind::yield:
            return put("(yield ", ast::as<ast::Yield>(node).value, ")");
        case StmtKind::error:
            return put("(error)");
        default:
            return compound_statement(node);
        }
    }

    void compound_statement(ast::Stmt const& node)
    {
        switch (node.kind) {
        case StmtKind::while_: {
            auto const& loop = ast::as<ast::While>(node);
            return put("(while ", loop.label, loop.label ? ": " : "", loop.condition, " ",
                       loop.body, ")");
        }
        case StmtKind::for_: {
            auto const& loop = ast::as<ast::For>(node);
            put("(for ", loop.label, loop.label ? ": " : "");
            for (auto const* const one : loop.patterns) {
                put(one, " ");
            }
            return put("in ", loop.iterable, " ", loop.body, ")");
        }
        case StmtKind::using_: {
            auto const& resource = ast::as<ast::Using>(node);
            put_if_present(resource.shared ? "(using shared " : "(using ", resource.name);
            return put(" ", resource.type, " ", resource.value, " ", resource.body, ")");
        }
        case StmtKind::with_chain:
            return with_chain(ast::as<ast::WithChain>(node));
        default:
            return put("(with ", ast::as<ast::WithBlock>(node).context, " ",
                       ast::as<ast::WithBlock>(node).body, ")");
        }
    }

    void with_chain(ast::WithChain const& node)
    {
        put("(with-chain ");
        for (auto const& step : node.steps) {
            if (step.pattern != nullptr) {
                put(step.pattern, " <- ");
            }
            put(step.value, " ");
        }
        put(node.body);
        if (node.otherwise != nullptr) {
            put(" else ");
            put_if_present("|", node.error);
            put(node.error ? "| " : "", node.otherwise);
        }
        put(")");
    }

    void select(ast::Select const& node)
    {
        put("(select");
        open();
        for (auto const& one : node.cases) {
            line();
            put(select_names[static_cast<std::size_t>(one.kind)], " ");
            put(one.binding, one.binding ? " = " : "");
            if (one.value != nullptr) {
                put(one.value, " ");
            }
            put(one.body);
        }
        close();
        put(")");
    }

    void receive(ast::Receive const& node)
    {
        put("(receive");
        put_if_present(" ", node.name);
        open();
        put_if_present(" ", node.body);
        for (auto const& arm : node.arms) {
            line();
            put(arm.annotations, arm.pattern);
            put_if_present(" when ", arm.guard);
            put(" => ", arm.body);
        }
        if (node.after != nullptr) {
            line();
            put("after ", node.after->timeout, " ", node.after->body);
        }
        close();
        put(")");
    }

    // -- Declarations

    void declaration(ast::Decl const* node)
    {
        if (node->kind == DeclKind::function) {
            return function(ast::as<ast::Function>(*node));
        }
        put(node->annotations, node->visible ? "pub " : "");
        switch (node->kind) {
        case DeclKind::structure:
            return structure(ast::as<ast::Struct>(*node));
        case DeclKind::variants:
            return variants(ast::as<ast::Variants>(*node));
        case DeclKind::trait: {
            auto const& trait = ast::as<ast::Trait>(*node);
            put_if_present("(trait ", trait.name);
            put(trait.generics);
            if (!trait.supertraits.empty()) {
                types(" : ", trait.supertraits);
            }
            return methods(trait.methods);
        }
        case DeclKind::impl: {
            auto const& impl = ast::as<ast::Impl>(*node);
            put("(impl ", impl.generics);
            if (impl.trait != nullptr) {
                put(impl.trait, " for ");
            }
            put(impl.type);
            return methods(impl.methods);
        }
        case DeclKind::alias: {
            auto const& alias = ast::as<ast::Alias>(*node);
            put_if_present("(type ", alias.name);
            return put(alias.generics, alias.unique ? " unique " : " ", alias.type, ")");
        }
        case DeclKind::extern_:
            return external(ast::as<ast::Extern>(*node));
        case DeclKind::actor:
            return actor(ast::as<ast::Actor>(*node));
        case DeclKind::supervisor:
            return supervisor(ast::as<ast::Supervisor>(*node));
        case DeclKind::test:
            put("(test ");
            quoted(ast::as<ast::Test>(*node).title);
            return put(" ", ast::as<ast::Test>(*node).body, ")");
        case DeclKind::namespace_:
            put_if_present("(namespace ", node->name);
            open();
            for (auto const& one : ast::as<ast::Namespace>(*node).items) {
                line();
                item(one);
            }
            close();
            return put(")");
        default:
            return put("(error)");
        }
    }

    void print(ast::List<ast::Annotation> list)
    {
        for (auto const& annotation : list) {
            put("@", annotation.name);
            if (!annotation.arguments.empty()) {
                put("(", annotation.arguments, ")");
            }
            put(" ");
        }
    }

    void function(ast::Function const& node)
    {
        put(node.annotations, node.visible ? "pub " : "", node.async ? "(async-func " : "(func ",
            node.owner, node.owner.empty() ? "" : ".", node.name, node.generics, node.parameters);
        put_if_present(" -> ", node.result);
        put_if_present(" with ", node.context);
        put_if_present(" where ", node.context_where);
        for (auto const& bound : node.bounds) {
            put_if_present(" where ", bound.name);
            types(": ", bound.bounds);
        }
        for (auto const& contract : node.contracts) {
            put(contract.ensures ? " ensures " : " requires ", contract.condition);
        }
        put_if_present(" ", node.body);
        put(")");
    }

    void print(ast::List<ast::Parameter> list)
    {
        put("(");
        bool first = true;
        for (auto const& parameter : list) {
            put(first ? "" : ", ", parameter.annotations, parameter.comptime ? "comptime " : "",
                parameter.reference ? "&" : "", parameter.mut ? "mut " : "", parameter.name);
            put_if_present(": ", parameter.type);
            put_if_present(" = ", parameter.value);
            first = false;
        }
        put(")");
    }

    void print(ast::List<ast::GenericParameter> list)
    {
        if (list.empty()) {
            return;
        }
        put("[");
        bool first = true;
        for (auto const& parameter : list) {
            put(first ? "" : ", ", parameter.name);
            if (!parameter.bounds.empty()) {
                types(": ", parameter.bounds);
            }
            first = false;
        }
        put("]");
    }

    void print(ast::Field const& node)
    {
        put(node.annotations, node.visible ? "pub " : "", node.name, node.name ? ": " : "",
            node.type);
        put_if_present(" = ", node.value);
    }

    void structure(ast::Struct const& node)
    {
        put("(struct ", node.path, node.generics);
        open();
        for (auto const& one : node.fields) {
            line();
            put(one);
        }
        close();
        methods(node.methods);
    }

    void variants(ast::Variants const& node)
    {
        put("(", variants_names[static_cast<std::size_t>(node.variants_kind)]);
        put_if_present(" ", node.name);
        put(node.generics);
        open();
        for (auto const& variant : node.variants) {
            line();
            put(variant.annotations, variant.name,
                variant.tuple    ? "("
                : variant.record ? " {"
                                 : "");
            put_joined(variant.fields, ", ");
            put(variant.tuple ? ")" : variant.record ? "}" : "");
            put_if_present(" = ", variant.value);
        }
        close();
        put(")");
    }

    void external(ast::Extern const& node)
    {
        put("(extern ", extern_names[static_cast<std::size_t>(node.extern_kind)], " ");
        if (node.function != nullptr) {
            function(*node.function);
        } else {
            put(node.name);
        }
        for (auto const& one : node.cases) {
            put_if_present(" ", one);
        }
        if (node.has_cpp_name) {
            put(" = ");
            quoted(node.cpp_name);
        }
        put(")");
    }

    void actor(ast::Actor const& node)
    {
        put_if_present(node.grain ? "(grain " : "(actor ", node.name);
        put(node.generics);
        if (node.has_parameters) {
            put(node.parameters);
        }
        for (auto const& clause : node.clauses) {
            put(" ", clause_names[static_cast<std::size_t>(clause.kind)]);
            types("", clause.types);
        }
        open();
        for (auto const& one : node.members) {
            line();
            member(one);
        }
        close();
        put(")");
    }

    void member(ast::ActorMember const& node)
    {
        if (node.state != nullptr) {
            put(node.state->annotations, node.state->statement);
        } else if (node.hook != nullptr) {
            put(node.hook->annotations);
            put_if_present("(hook ", node.hook->name);
            put(node.hook->parameters, " ", node.hook->body, ")");
        } else if (node.function != nullptr) {
            function(*node.function);
        } else if (node.migrate != nullptr) {
            put(fmt::format("(migrate {} {} ", node.migrate->from, node.migrate->to),
                node.migrate->body, ")");
        } else if (node.receive != nullptr) {
            receive(*node.receive);
        }
    }

    void supervisor(ast::Supervisor const& node)
    {
        put_if_present("(supervisor ", node.name);
        put(node.parameters);
        open();
        for (auto const& one : node.header_options) {
            line();
            put(one);
        }
        for (auto const& one : node.members) {
            line();
            if (one.option != nullptr) {
                put(*one.option);
            } else if (one.child != nullptr) {
                child(*one.child);
            } else {
                function(*one.function);
            }
        }
        close();
        put(")");
    }

    void print(ast::Option const& node) { put(node.name, ": ", node.value); }

    void child(ast::Child const& node)
    {
        put("(child ", node.path);
        if (!node.generics.empty()) {
            types("", node.generics);
        }
        put(node.arguments);
        for (auto const& one : node.options) {
            put(", ", one);
        }
        put(")");
    }

    void import(ast::Import const& node)
    {
        put("(", import_names[static_cast<std::size_t>(node.kind)], " ");
        if (node.path.empty()) {
            put(node.language, " ");
            quoted(node.text);
        } else {
            put(node.path);
        }
        for (auto const& name : node.names) {
            put_if_present(" ", name);
        }
        put_if_present(" as ", node.alias);
        put(")");
    }

    void methods(ast::List<ast::Function*> list)
    {
        open();
        for (auto const* const one : list) {
            line();
            function(*one);
        }
        close();
        put(")");
    }

    std::string out_;
    int depth_ = 0;
};

} // namespace

std::string dump(ast::Module const& module)
{
    Dumper dumper;
    for (auto const& item : module.items) {
        dumper.item(item);
    }
    return dumper.take();
}

std::string dump(ast::Expr const& expression)
{
    Dumper dumper;
    dumper.print(&expression);
    return dumper.take();
}

} // namespace janus::syntax

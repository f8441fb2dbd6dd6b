// Prints a checked program: its expressions, its statements and its declarations.

#include "semantics/program/text/dump.hpp"

#include <array>
#include <charconv>
#include <fmt/format.h>

namespace janus::semantics {

namespace {

std::string dump_statement(Stmt const& statement, int depth);
std::string dump_pattern(Pattern const* pattern);

// -- names and types

std::string dump_local_name(Local const* local)
{
    if (!local) {
        return "_";
    }
    return local->name.empty() ? "(unnamed)" : std::string{local->name};
}

std::string dump_indentation(int depth)
{
    return std::string(static_cast<std::size_t>(depth) * 2, ' ');
}

/// Formats a type, or returns `?` if the checker has not assigned one.
std::string dump_type(TypeRef type)
{
    return type ? to_string(type) : "?";
}

/// Formats a local as `name: T`, `var name: T` or `shared var name: T`.
std::string dump_local(Local const& local)
{
    return fmt::format("{}{}{}: {}", local.shared_cell ? "shared " : "",
                       local.mutable_ ? "var " : "", dump_local_name(&local),
                       dump_type(local.type));
}

std::string dump_function_name(Function const& function)
{
    std::string name = function.name.empty() ? "(unnamed)" : std::string{function.name};
    if (function.owner) {
        return fmt::format("{}.{}", dump_type(function.owner), name);
    }
    return function.actor ? fmt::format("{}.{}", function.actor->name, name) : name;
}

/// Formats the parameters as `(a: i64, b: String = "x")`.
std::string dump_parameters(Function const& function, int depth)
{
    std::string text;
    for (std::size_t i = 0; i < function.parameters.size(); ++i) {
        text += (i == 0 ? "" : ", ") + dump_local(*function.parameters[i]);
        if (i < function.defaults.size() && function.defaults[i]) {
            text += " = " + dump_expression(function.defaults[i], depth);
        }
    }
    return fmt::format("({})", text);
}

// -- expressions

std::string escaped(std::string_view text)
{
    constexpr char const* digits = "0123456789abcdef";
    std::string made = "\"";
    for (char each : text) {
        auto code = static_cast<unsigned char>(each);
        if (each == '"' || each == '\\') {
            made += std::string{"\\"} + each;
        } else if (each == '\n') {
            made += "\\n";
        } else if (code < 0x20) {
            made += std::string{"\\x"} + digits[code >> 4] + digits[code & 15];
        } else {
            made += each;
        }
    }
    return made + "\"";
}

std::string integer_text(Integer const& integer)
{
    bool negative =
        is_integer(integer.type) && is_signed_integer(integer.type) && integer.high >> 63 != 0;
    __extension__ typedef unsigned __int128 Wide;
    Wide magnitude = (Wide{integer.high} << 64) | integer.low;
    if (negative) {
        magnitude = -magnitude;
    }
    std::string text;
    do {
        text.insert(text.begin(), static_cast<char>('0' + static_cast<int>(magnitude % 10)));
        magnitude /= 10;
    } while (magnitude != 0);
    text.insert(0, negative ? "-" : "");
    return integer.type->kind == TypeKind::i64 ? text : text + dump_type(integer.type);
}

std::string floating_text(Floating const& floating)
{
    std::array<char, 32> buffer{};
    auto end = std::to_chars(buffer.data(), buffer.data() + buffer.size(), floating.value).ptr;
    std::string text{buffer.data(), end};
    return floating.type->kind == TypeKind::f64 ? text : text + dump_type(floating.type);
}

template <class List> std::string joined(List const& list, int depth)
{
    std::string text;
    bool first = true;
    for (auto const* each : list) {
        text += (first ? "" : ", ") + dump_expression(each, depth);
        first = false;
    }
    return text;
}

std::string type_arguments(NodeList<TypeRef> arguments)
{
    std::string text;
    for (TypeRef argument : arguments) {
        text += (text.empty() ? "[" : ", ") + dump_type(argument);
    }
    return text.empty() ? text : text + "]";
}

std::string intrinsic_text(IntrinsicCall const& call, int depth)
{
    std::string text = fmt::format("@{}", name_of(call.intrinsic));
    if (call.actor) {
        text += " " + std::string{call.actor->name};
    }
    if (call.supervisor) {
        text += " " + std::string{call.supervisor->name};
    }
    if (!call.text.empty()) {
        text += " " + escaped(call.text);
    }
    return fmt::format("{}{}({})", text, call.in_loop ? " in loop" : "",
                       joined(call.arguments, depth));
}

/// Formats a block as `do`, its indented lines and `end`.
std::string block_text(Block const& block, int depth)
{
    std::string text = "do\n";
    for (Stmt const* statement : block.statements) {
        text += fmt::format("{}{}\n", dump_indentation(depth + 1),
                            dump_statement(*statement, depth + 1));
    }
    if (block.value) {
        text += fmt::format("{}{}\n", dump_indentation(depth + 1),
                            dump_expression(block.value, depth + 1));
    }
    return fmt::format("{}{}end", text, dump_indentation(depth));
}

std::string match_text(Match const& match, int depth)
{
    std::string text = match.exhaustive ? "match " : "match partly ";
    text += dump_expression(match.value, depth) + " {\n";
    for (MatchArm const& arm : match.arms) {
        text += dump_indentation(depth + 1) + dump_pattern(arm.pattern);
        if (arm.guard) {
            text += " when " + dump_expression(arm.guard, depth + 1);
        }
        text += fmt::format(" => {}\n", dump_expression(arm.body, depth + 1));
    }
    return text + dump_indentation(depth) + "}";
}

std::string if_text(If const& node, int depth)
{
    std::string text = "if ";
    if (node.pattern) {
        text += fmt::format("let {} = ", dump_pattern(node.pattern));
    }
    text += fmt::format("{} then {}", dump_expression(node.condition, depth),
                        dump_expression(node.then, depth));
    if (node.otherwise) {
        text += " else " + dump_expression(node.otherwise, depth);
    }
    return text;
}

std::string closure_text(Closure const& closure, int depth)
{
    std::string captures;
    for (Local const* local : closure.captures) {
        captures += (captures.empty() ? "" : ", ") + dump_local_name(local);
    }
    Function const& function = *closure.function;
    return fmt::format("{}fn[{}]{} -> {} {}", function.suspends ? "async " : "", captures,
                       dump_parameters(function, depth), dump_type(function.result),
                       dump_expression(function.body, depth));
}

std::string interpolation_text(Interpolation const& node, int depth)
{
    std::string text = "interpolate(";
    bool first = true;
    for (InterpolationPart const& part : node.parts) {
        text += first ? "" : ", ";
        first = false;
        text += part.value ? dump_expression(part.value, depth) : escaped(part.text);
        if (!part.format.empty()) {
            text += ":" + std::string{part.format};
        }
    }
    return text + ")";
}

/// Formats names, literals and places. Returns an empty string for other expressions.
std::string place_text(Expr const& node, int depth)
{
    switch (node.kind) {
    case ExprKind::integer:
        return integer_text(as<Integer>(node));
    case ExprKind::floating:
        return floating_text(as<Floating>(node));
    case ExprKind::string:
        return escaped(as<Text>(node).value);
    case ExprKind::bytes:
        return "b" + escaped(as<Text>(node).value);
    case ExprKind::boolean:
        return as<Integer>(node).low != 0 ? "true" : "false";
    case ExprKind::unit:
        return "()";
    case ExprKind::none:
        return fmt::format("None[{}]", dump_type(node.type));
    case ExprKind::local:
        return dump_local_name(as<LocalRef>(node).local);
    case ExprKind::global:
        return "global " + std::string{as<GlobalRef>(node).global->name};
    case ExprKind::self_reference:
        return "self";
    case ExprKind::function_reference:
        return fmt::format("&{}{}", dump_function_name(*as<FunctionRef>(node).function),
                           type_arguments(as<FunctionRef>(node).type_arguments));
    case ExprKind::field:
        return fmt::format("{}.{}", dump_expression(as<FieldAccess>(node).base, depth),
                           as<FieldAccess>(node).field->name);
    case ExprKind::tuple_element:
        return fmt::format("{}.{}", dump_expression(as<TupleElement>(node).base, depth),
                           as<TupleElement>(node).index);
    case ExprKind::index:
        return fmt::format("{}[{}]", dump_expression(as<Index>(node).base, depth),
                           dump_expression(as<Index>(node).index, depth));
    case ExprKind::slice: {
        auto const& slice = as<Slice>(node);
        return fmt::format(
            "{}[{}{}{}]", dump_expression(slice.base, depth),
            slice.low ? dump_expression(slice.low, depth) : "",
            slice.exclusive ? "..<" : "..=", slice.high ? dump_expression(slice.high, depth) : "");
    }
    default:
        return "";
    }
}

/// Formats expressions that build a value from parts. Returns an empty string for others.
std::string construction_text(Expr const& node, int depth)
{
    switch (node.kind) {
    case ExprKind::construct:
        return dump_type(node.type) + " { " + joined(as<Construct>(node).fields, depth) + " }";
    case ExprKind::construct_case:
        return fmt::format("{}.{}({})", dump_type(node.type), as<ConstructCase>(node).case_->name,
                           joined(as<ConstructCase>(node).fields, depth));
    case ExprKind::enum_case:
        return fmt::format("{}.{}", dump_type(node.type), as<EnumCase>(node).case_->name);
    case ExprKind::tuple:
        return fmt::format("({})", joined(as<Many>(node).elements, depth));
    case ExprKind::list:
        return dump_type(node.type) + "{" + joined(as<Many>(node).elements, depth) + "}";
    case ExprKind::repeat:
        return dump_type(node.type) + "{" + dump_expression(as<Repeat>(node).value, depth) + "; " +
               dump_expression(as<Repeat>(node).count, depth) + "}";
    case ExprKind::map:
        return dump_type(node.type) + "{" + joined(as<MapLiteral>(node).entries, depth) + "}";
    case ExprKind::range: {
        auto const& range = as<RangeValue>(node);
        return fmt::format("({}{}{})", dump_expression(range.low, depth),
                           range.exclusive ? "..<" : "..=", dump_expression(range.high, depth));
    }
    case ExprKind::interpolation:
        return interpolation_text(as<Interpolation>(node), depth);
    case ExprKind::closure:
        return closure_text(as<Closure>(node), depth);
    default:
        return "";
    }
}

std::string operator_text(Expr const& node, int depth)
{
    auto text = [depth](Expr const* part) { return dump_expression(part, depth); };
    switch (node.kind) {
    case ExprKind::call: {
        auto const& call = as<Call>(node);
        return fmt::format("{}{}({}){}", dump_function_name(*call.function),
                           type_arguments(call.type_arguments), joined(call.arguments, depth),
                           call.function->suspends ? "~" : "");
    }
    case ExprKind::call_value:
        return fmt::format("call {}({})", text(as<CallValue>(node).callee),
                           joined(as<CallValue>(node).arguments, depth));
    case ExprKind::unary: {
        auto op = as<Unary>(node).op;
        char const* sign = op == UnaryOp::negate ? "-" : op == UnaryOp::not_ ? "not " : "~";
        return fmt::format("({}{})", sign, text(as<Unary>(node).operand));
    }
    case ExprKind::binary: {
        auto const& binary = as<Binary>(node);
        return fmt::format("({} {} {})", text(binary.left), name_of(binary.op), text(binary.right));
    }
    case ExprKind::and_:
    case ExprKind::or_:
        return fmt::format("({}{}{})", text(as<Logical>(node).left),
                           node.kind == ExprKind::and_ ? " and " : " or ",
                           text(as<Logical>(node).right));
    case ExprKind::convert:
        return fmt::format("{}[{}]({})", name_of(as<Convert>(node).conversion),
                           dump_type(node.type), text(as<Convert>(node).operand));
    case ExprKind::intrinsic:
        return intrinsic_text(as<IntrinsicCall>(node), depth);
    case ExprKind::propagate:
        return text(as<Propagate>(node).operand) + (as<Propagate>(node).option ? "?none" : "?");
    case ExprKind::catch_:
        return fmt::format("({} catch |{}| {})", text(as<Catch>(node).operand),
                           dump_local_name(as<Catch>(node).binding), text(as<Catch>(node).handler));
    case ExprKind::coalesce:
        return fmt::format("({} ?? {})", text(as<Coalesce>(node).operand),
                           text(as<Coalesce>(node).otherwise));
    case ExprKind::option_chain:
        return fmt::format("({} ?. |{}| {})", text(as<OptionChain>(node).operand),
                           dump_local_name(as<OptionChain>(node).local),
                           text(as<OptionChain>(node).body));
    default:
        return "";
    }
}

std::string control_text(Expr const& node, int depth)
{
    auto jump = [&](std::string word) {
        Expr const* value = as<Jump>(node).value;
        return value ? fmt::format("{} {}", word, dump_expression(value, depth)) : word;
    };
    switch (node.kind) {
    case ExprKind::if_:
        return if_text(as<If>(node), depth);
    case ExprKind::match:
        return match_text(as<Match>(node), depth);
    case ExprKind::block:
        return block_text(as<Block>(node), depth);
    case ExprKind::return_:
        return jump("return");
    case ExprKind::break_:
        return jump("break");
    case ExprKind::continue_:
        return jump("continue");
    case ExprKind::panic_none:
        return "panic_none";
    case ExprKind::select: {
        auto const& select = as<Select>(node);
        std::string text = "select";
        for (SelectCase const& one : select.cases) {
            text +=
                fmt::format(" case {} = {}{} {}", dump_local_name(one.local),
                            dump_expression(one.channel, depth),
                            one.value ? " <- " + dump_expression(one.value, depth) : std::string{},
                            dump_expression(one.body, depth));
        }
        if (select.timeout) {
            text += fmt::format(" timeout {} {}", dump_expression(select.timeout, depth),
                                dump_expression(select.timeout_body, depth));
        }
        if (select.default_body) {
            text += " default " + dump_expression(select.default_body, depth);
        }
        return text;
    }
    case ExprKind::spawn_task:
        return "spawn " + dump_expression(as<SpawnTask>(node).closure, depth);
    case ExprKind::nursery: {
        auto const& nursery = as<NurseryBlock>(node);
        std::string text = fmt::format("nursery |{}| {}", dump_local_name(nursery.nursery),
                                       dump_expression(nursery.body, depth));
        if (nursery.context) {
            text += " with " + dump_expression(nursery.context->value, depth);
        }
        if (nursery.handler) {
            text += fmt::format(" catch |{}| {}", dump_local_name(nursery.error),
                                dump_expression(nursery.handler, depth));
        }
        return text;
    }
    default:
        return "";
    }
}

// -- statements

std::string let_text(Let const& let, int depth)
{
    std::string text = "let ";
    text += let.local    ? dump_local(*let.local)
            : let.global ? std::string(let.global->name)
                         : dump_pattern(let.pattern);
    return let.value ? fmt::format("{} = {}", text, dump_expression(let.value, depth)) : text;
}

std::string assign_text(Assign const& assign, int depth)
{
    return fmt::format("{} {}= {}", dump_expression(assign.target, depth),
                       assign.compound ? name_of(assign.op) : "",
                       dump_expression(assign.value, depth));
}

std::string while_text(While const& loop, int depth)
{
    std::string text = "while ";
    if (loop.pattern) {
        text += fmt::format("let {} = ", dump_pattern(loop.pattern));
    }
    text += loop.condition ? dump_expression(loop.condition, depth) : "true";
    return fmt::format("{} {}", text, dump_expression(loop.body, depth));
}

std::string defer_text(Defer const& defer, int depth)
{
    std::string text = defer.on_error ? "errdefer " : "defer ";
    for (Let const* let : defer.evaluated) {
        text += fmt::format("[{}] ", let_text(*let, depth));
    }
    return text + dump_expression(defer.body, depth);
}

std::string dump_statement(Stmt const& statement, int depth)
{
    switch (statement.kind) {
    case StmtKind::let:
        return let_text(as<Let>(statement), depth);
    case StmtKind::assign:
        return assign_text(as<Assign>(statement), depth);
    case StmtKind::expression:
        return dump_expression(as<ExprStmt>(statement).value, depth);
    case StmtKind::while_:
        return while_text(as<While>(statement), depth);
    case StmtKind::for_: {
        auto const& loop = as<For>(statement);
        return fmt::format("for {} in {} {}", dump_pattern(loop.pattern),
                           dump_expression(loop.iterable, depth),
                           dump_expression(loop.body, depth));
    }
    case StmtKind::defer:
        return defer_text(as<Defer>(statement), depth);
    }
    return "unknown";
}

// -- patterns

template <class List> std::string joined(List const& patterns, std::string_view separator = ", ")
{
    std::string text;
    for (Pattern const* pattern : patterns) {
        if (!text.empty()) {
            text += separator;
        }
        text += dump_pattern(pattern);
    }
    return text;
}

std::string list_text(ListPattern const& list)
{
    std::string text = joined(list.front);
    if (list.has_rest) {
        text += text.empty() ? ".." : ", ..";
        text += list.rest ? dump_local(*list.rest) : "";
    }
    if (!list.back.empty()) {
        text += ", " + joined(list.back);
    }
    return fmt::format("[{}]", text);
}

std::string bits_text(BitsPattern const& bits)
{
    std::string text;
    for (BitsPart const& part : bits.parts) {
        text += fmt::format("{}{}: {}", text.empty() ? "" : ", ",
                            part.constant ? dump_expression(part.constant, 0)
                            : part.local  ? dump_local(*part.local)
                                          : "_",
                            part.width);
    }
    if (bits.has_rest) {
        text += (text.empty() ? "..." : ", ...") + (bits.rest ? dump_local(*bits.rest) : "_");
    }
    return fmt::format("<<{}>>", text);
}

std::string literal_text(LiteralPattern const& literal)
{
    std::string text = dump_expression(literal.value, 0);
    if (literal.kind == PatternKind::not_literal) {
        return "!" + text;
    }
    if (literal.kind == PatternKind::range) {
        text += (literal.exclusive ? "..<" : "..=") + dump_expression(literal.high, 0);
    }
    return text;
}

std::string dump_pattern(Pattern const* pattern)
{
    if (!pattern) {
        return "_";
    }
    switch (pattern->kind) {
    case PatternKind::wildcard:
        return "_";
    case PatternKind::binding: {
        auto const& binding = as<BindingPattern>(*pattern);
        std::string text = dump_local(*binding.local);
        return binding.inner ? fmt::format("{} @ {}", text, dump_pattern(binding.inner)) : text;
    }
    case PatternKind::literal:
    case PatternKind::not_literal:
    case PatternKind::range:
        return literal_text(as<LiteralPattern>(*pattern));
    case PatternKind::tuple:
        return fmt::format("({})", joined(as<ManyPattern>(*pattern).elements));
    case PatternKind::either:
        return joined(as<ManyPattern>(*pattern).elements, " | ");
    case PatternKind::some:
        return fmt::format("Some({})", joined(as<ManyPattern>(*pattern).elements));
    case PatternKind::none:
        return "None";
    case PatternKind::ok:
        return fmt::format("Ok({})", joined(as<ManyPattern>(*pattern).elements));
    case PatternKind::error:
        return fmt::format("Err({})", joined(as<ManyPattern>(*pattern).elements));
    case PatternKind::case_: {
        auto const& case_ = as<CasePattern>(*pattern);
        std::string text =
            fmt::format("{}.{}", case_.error ? to_string(case_.error) : "", case_.case_->name);
        return case_.elements.empty() ? text : fmt::format("{}({})", text, joined(case_.elements));
    }
    case PatternKind::structure:
        return to_string(pattern->type) + " { " + joined(as<StructPattern>(*pattern).elements) +
               " }";
    case PatternKind::list:
        return list_text(as<ListPattern>(*pattern));
    case PatternKind::bits:
        return bits_text(as<BitsPattern>(*pattern));
    }
    return "unknown";
}

// -- declarations

std::string generics_text(std::vector<TypeParameter> const& generics)
{
    std::string text;
    for (TypeParameter const& each : generics) {
        text += text.empty() ? "[" : ", ";
        text += each.name;
        bool first = true;
        if (!each.type) {
            continue;
        }
        for (TypeRef const bound : each.type->bounds) {
            text += first ? ": " : " + ";
            text += trait_name(bound);
            first = false;
        }
    }
    return text.empty() ? text : text + "]";
}

std::string field_text(Field const& field, int depth)
{
    std::string text = field.transient ? "transient " : "";
    text += field.boxed ? "boxed " : "";
    text += fmt::format("{}: {}", field.name, dump_type(field.type));
    return field.initial ? fmt::format("{} = {}", text, dump_expression(field.initial, depth))
                         : text;
}

std::string case_text(Case const& case_, int depth)
{
    std::string text{case_.name};
    if (case_.number) {
        text += " = " + std::to_string(*case_.number);
    }
    std::string fields;
    for (Field const& field : case_.fields) {
        fields += (fields.empty() ? "" : ", ") + field_text(field, depth);
    }
    if (!fields.empty()) {
        text += case_.tuple ? fmt::format("({})", fields) : " { " + fields + " }";
    }
    if (case_.reply_field >= 0) {
        text += " asks " + std::to_string(case_.reply_field);
    }
    return text;
}

std::string_view kind_name(VariantsKind kind)
{
    switch (kind) {
    case VariantsKind::enumeration:
        return "enum";
    case VariantsKind::flags:
        return "flags";
    case VariantsKind::message:
        return "message";
    case VariantsKind::error:
        return "error";
    }
    return "variants";
}

std::string locals_text(std::vector<Local*> const& locals)
{
    std::string text;
    for (Local const* local : locals) {
        text += (text.empty() ? "" : ", ") + dump_local(*local);
    }
    return fmt::format("({})", text);
}

/// Returns the prefix for code that may suspend.
std::string waiting(bool suspends)
{
    return suspends ? "async " : "";
}

/// Prints the declarations of modules into `output`.
class ProgramDump {
public:
    std::string output;

    void module(Module const& module)
    {
        line("module " + module.path);
        ++depth_;
        for (Module const* import : imports_and_siblings(module)) {
            line("import " + import->path);
        }
        for (std::string_view include : module.cpp_includes) {
            line("use cpp " + std::string{include});
        }
        for (Declaration const& each : module.declarations) {
            declaration(each);
        }
        for (Test const& test : module.tests) {
            code(fmt::format("test \"{}\"", test.title), test.function->body);
        }
        if (module.main) {
            line("entry " + dump_function_name(*module.main));
        }
        --depth_;
    }

private:
    void line(std::string const& text)
    {
        output += fmt::format("{}{}\n", dump_indentation(depth_), text);
    }
    void code(std::string const& head, Expr const* body)
    {
        line(fmt::format("{} {}", head, dump_expression(body, depth_)));
    }
    void option(std::string const& name, Expr const* value)
    {
        if (value) {
            line(fmt::format("{}: {}", name, dump_expression(value, depth_)));
        }
    }

    void declaration(Declaration const& declaration)
    {
        switch (declaration.kind) {
        case Declaration::Kind::structure:
            structure(*declaration.structure);
            break;
        case Declaration::Kind::variants:
            variants(*declaration.variants);
            break;
        case Declaration::Kind::trait:
            trait(*declaration.trait);
            break;
        case Declaration::Kind::impl:
            impl(*declaration.impl);
            break;
        case Declaration::Kind::unique:
            line(fmt::format("type {} = unique {}", dump_type(declaration.unique),
                             dump_type(declaration.unique->arguments[0])));
            break;
        case Declaration::Kind::function:
            function(*declaration.function);
            break;
        case Declaration::Kind::global: {
            Global const& global = *declaration.global;
            std::string name{global.name};
            code(fmt::format("{}{}: {} =", global.mutable_ ? "var " : "let ", name,
                             dump_type(global.type)),
                 global.initial);
            break;
        }
        case Declaration::Kind::actor:
            actor(*declaration.actor);
            break;
        case Declaration::Kind::supervisor:
            supervisor(*declaration.supervisor);
            break;
        }
    }

    void structure(Struct const& structure)
    {
        line(fmt::format("struct {}{}", structure.name, generics_text(structure.generics)));
        ++depth_;
        for (Field const& each : structure.fields) {
            line(field_text(each, depth_));
        }
        for (Function const* method : structure.methods) {
            function(*method);
        }
        --depth_;
    }

    void variants(Variants const& variants)
    {
        line(fmt::format("{}{} {}{}", variants.recursive ? "recursive " : "",
                         kind_name(variants.kind), variants.name,
                         generics_text(variants.generics)));
        ++depth_;
        for (Case const& case_ : variants.cases) {
            line(case_text(case_, depth_));
        }
        for (Function const* method : variants.methods) {
            function(*method);
        }
        --depth_;
    }

    void trait(Trait const& trait)
    {
        std::string text = fmt::format("trait {}{}", trait.name, generics_text(trait.generics));
        for (std::size_t i = 0; i < trait.supertraits.size(); ++i) {
            text += (i == 0 ? ": " : ", ") + trait_name(trait.supertraits[i]);
        }
        line(text);
        ++depth_;
        for (Function const* method : trait.methods) {
            function(*method);
        }
        --depth_;
    }

    void impl(Impl const& impl)
    {
        std::string trait = impl.trait ? trait_name(impl.as_trait) + " for " : "";
        line(fmt::format("impl{} {}{}", generics_text(impl.generics), trait, dump_type(impl.type)));
        ++depth_;
        for (Function const* method : impl.methods) {
            function(*method);
        }
        --depth_;
    }

    void function(Function const& function)
    {
        std::string head =
            fmt::format("{}{}func {}{}{} -> {}", waiting(function.suspends),
                        function.is_static ? "static " : "", dump_function_name(function),
                        generics_text(function.generics), dump_parameters(function, depth_),
                        dump_type(function.result));
        if (!function.cpp_name.empty()) {
            head += " = " + function.cpp_name;
        }
        if (function.body) {
            code(head, function.body);
        } else {
            line(head);
        }
    }

    void actor(Actor const& actor)
    {
        std::string message = actor.message ? " receives " + dump_type(actor.message) : "";
        line((actor.grain ? "grain " : "actor ") + std::string{actor.name} +
             locals_text(actor.parameters) + message);
        ++depth_;
        if (actor.grain) {
            grain_options(actor.options);
        }
        for (Field const& each : actor.state) {
            line((each.mutable_ ? "var " : "let ") + field_text(each, depth_));
        }
        for (Function const* each : actor.functions) {
            function(*each);
        }
        for (Hook const& hook : actor.hooks) {
            code(waiting(hook.suspends) + std::string{ast::to_string(hook.kind)} +
                     locals_text(hook.parameters),
                 hook.body);
        }
        receive(actor);
        --depth_;
    }

    void grain_options(ActorOptions const& options)
    {
        line(fmt::format("stored as {} revision {}", options.stored_name, options.revision));
        if (options.idle_timeout_ms) {
            line("idle timeout " + std::to_string(*options.idle_timeout_ms));
        }
        if (options.expiry_ms) {
            line("expiry " + std::to_string(*options.expiry_ms));
        }
        for (std::string_view capability : options.capabilities) {
            line("requires ." + std::string{capability});
        }
    }

    void receive(Actor const& actor)
    {
        for (Arm const& arm : actor.arms) {
            std::string head =
                fmt::format("{}| {}", waiting(arm.suspends), dump_pattern(arm.pattern));
            if (arm.guard) {
                head += " when " + dump_expression(arm.guard, depth_);
            }
            if (arm.acknowledgement) {
                head += " acknowledged by " + dump_local(*arm.acknowledgement);
            }
            code(head + " =>", arm.body);
        }
        if (actor.message_body) {
            std::string name = actor.message_local ? dump_local(*actor.message_local) : "_";
            code(fmt::format("{}receive {}", waiting(actor.message_suspends), name),
                 actor.message_body);
        }
        if (actor.after_body) {
            code(fmt::format("{}after {} =>", waiting(actor.after_suspends),
                             dump_expression(actor.after_timeout, depth_)),
                 actor.after_body);
        }
    }

    void supervisor(Supervisor const& supervisor)
    {
        line(fmt::format("supervisor {}{}", supervisor.name, locals_text(supervisor.parameters)));
        ++depth_;
        constexpr char const* strategies[] = {"one_for_one", "one_for_all", "rest_for_one"};
        constexpr char const* shutdowns[] = {"never", "any_significant", "all_significant"};
        line(std::string{"strategy: "} + strategies[static_cast<int>(supervisor.strategy)]);
        line(std::string{"auto_shutdown: "} +
             shutdowns[static_cast<int>(supervisor.auto_shutdown)]);
        option("max_restarts", supervisor.max_restarts);
        option("max_seconds", supervisor.max_seconds);
        if (supervisor.no_backoff) {
            line("backoff: none");
        }
        for (Expr const* part : supervisor.backoff) {
            option("backoff", part);
        }
        option("jitter", supervisor.backoff_jitter);
        option("reset_after", supervisor.backoff_reset_ms);
        for (ChildSpec const& each : supervisor.children) {
            child(each);
        }
        --depth_;
    }

    void child(ChildSpec const& child)
    {
        constexpr char const* restarts[] = {"permanent", "transient", "temporary"};
        Entity const* entity =
            child.actor ? static_cast<Entity const*>(child.actor) : child.supervisor;
        std::string text =
            fmt::format("child {}(", entity ? std::string{entity->name} : "os_process");
        for (std::size_t i = 0; i < child.arguments.size(); ++i) {
            text += (i == 0 ? "" : ", ") + dump_expression(child.arguments[i], depth_);
        }
        text += fmt::format(") id \"{}\" {}", child.id, restarts[static_cast<int>(child.restart)]);
        text += child.significant ? " significant" : "";
        text += child.pool ? " pool" : "";
        text += child.restart_on_pledge ? " restart_on_pledge" : "";
        if (child.shutdown == ChildSpec::Shutdown::brutal_kill) {
            text += " brutal_kill";
        }
        if (child.shutdown == ChildSpec::Shutdown::infinity) {
            text += " infinity";
        }
        line(text);
        ++depth_;
        if (!child.node.word.empty()) {
            line("node ." + std::string{child.node.word});
        }
        option("node", child.node.name);
        option("shutdown", child.shutdown_ms);
        option("start_timeout", child.start_timeout_ms);
        --depth_;
    }

    int depth_ = 0;
};

} // namespace

std::string dump_expression(Expr const* expression, int depth)
{
    if (!expression) {
        return "_";
    }
    for (auto* text : {place_text, construction_text, operator_text, control_text}) {
        if (std::string made = text(*expression, depth); !made.empty()) {
            return made;
        }
    }
    return "unknown";
}

std::string dump(Program const& program)
{
    ProgramDump dump;
    for (Module const* module : program.modules) {
        if (module->to_emit) {
            dump.module(*module);
        }
    }
    return std::move(dump.output);
}

// -- names of operations

// These switches are tables, so each name stays on one line.
// clang-format off

std::string_view name_of(BinaryOp op)
{
    switch (op) {
    case BinaryOp::equal: return "==";
    case BinaryOp::not_equal: return "!=";
    case BinaryOp::less: return "<";
    case BinaryOp::less_equal: return "<=";
    case BinaryOp::greater: return ">";
    case BinaryOp::greater_equal: return ">=";
    case BinaryOp::bit_or: return "|";
    case BinaryOp::bit_xor: return "^";
    case BinaryOp::bit_and: return "&";
    case BinaryOp::shift_left: return "<<";
    case BinaryOp::shift_right: return ">>";
    case BinaryOp::add: return "+";
    case BinaryOp::subtract: return "-";
    case BinaryOp::multiply: return "*";
    case BinaryOp::divide: return "/";
    case BinaryOp::remainder: return "%";
    case BinaryOp::power: return "**";
    case BinaryOp::concatenate: return "++";
    }
    return "unknown";
}

std::string_view name_of(Conversion conversion)
{
    switch (conversion) {
    case Conversion::some: return "some";
    case Conversion::ok: return "ok";
    case Conversion::fail: return "fail";
    case Conversion::widen: return "widen";
    case Conversion::cast: return "cast";
    case Conversion::error_widen: return "error_widen";
    case Conversion::result_error: return "result_error";
    case Conversion::enum_number: return "enum_number";
    case Conversion::dynamic: return "dynamic";
    case Conversion::wrap_unique: return "wrap_unique";
    case Conversion::unwrap_unique: return "unwrap_unique";
    case Conversion::to_slice: return "to_slice";
    case Conversion::to_list: return "to_list";
    case Conversion::forget: return "forget";
    case Conversion::one_of: return "one_of";
    case Conversion::grain_ref: return "grain_ref";
    case Conversion::narrow_ref: return "narrow_ref";
    case Conversion::character: return "character";
    case Conversion::to_string_text: return "to_string_text";
    case Conversion::plain_function: return "plain_function";
    }
    return "unknown";
}

std::string_view name_of(Intrinsic intrinsic)
{
    switch (intrinsic) {
    case Intrinsic::spawn_actor: return "spawn_actor";
    case Intrinsic::spawn_remote: return "spawn_remote";
    case Intrinsic::start_supervisor: return "start_supervisor";
    case Intrinsic::grain_reference: return "grain_reference";
    case Intrinsic::activate_grain: return "activate_grain";
    case Intrinsic::query: return "query";
    case Intrinsic::count: return "count";
    case Intrinsic::send: return "send";
    case Intrinsic::post: return "post";
    case Intrinsic::enlist: return "enlist";
    case Intrinsic::try_send: return "try_send";
    case Intrinsic::send_after: return "send_after";
    case Intrinsic::ask: return "ask";
    case Intrinsic::self_ref: return "self_ref";
    case Intrinsic::stop_self: return "stop_self";
    case Intrinsic::cluster_idle: return "cluster_idle";
    case Intrinsic::cluster_run: return "cluster_run";
    case Intrinsic::supervisor_child: return "supervisor_child";
    case Intrinsic::start_child: return "start_child";
    case Intrinsic::start_remote_child: return "start_remote_child";
    case Intrinsic::print: return "print";
    case Intrinsic::println: return "println";
    case Intrinsic::eprint: return "eprint";
    case Intrinsic::eprintln: return "eprintln";
    case Intrinsic::log: return "log";
    case Intrinsic::assert_: return "assert";
    case Intrinsic::mask: return "mask";
    case Intrinsic::open_error: return "open_error";
    case Intrinsic::abs: return "abs";
    case Intrinsic::min: return "min";
    case Intrinsic::max: return "max";
    case Intrinsic::cache_get: return "cache_get";
    case Intrinsic::cache_put: return "cache_put";
    case Intrinsic::cache_drop: return "cache_drop";
    case Intrinsic::to_text: return "to_text";
    case Intrinsic::error_name: return "error_name";
    case Intrinsic::format_text: return "format_text";
    case Intrinsic::flags_has: return "flags_has";
    case Intrinsic::whereis: return "whereis";
    case Intrinsic::deactivate: return "deactivate";
    case Intrinsic::hash: return "hash";
    case Intrinsic::await_task: return "await_task";
    case Intrinsic::remind: return "remind";
    case Intrinsic::remind_cron: return "remind_cron";
    case Intrinsic::forget: return "forget";
    case Intrinsic::old_field: return "old_field";
    case Intrinsic::old_has: return "old_has";
    case Intrinsic::receive_message: return "receive_message";
    case Intrinsic::acknowledgement: return "acknowledgement";
    case Intrinsic::unhandled: return "unhandled";
    }
    return "unknown";
}

// clang-format on

} // namespace janus::semantics

#include "lowering/spelling/names.hpp"

#include <algorithm>
#include <array>
#include <bitset>
#include <cctype>
#include <span>

#include "lowering/spelling/c_global_names.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::lowering {

using namespace semantics;

// -- Spelling

namespace {

constexpr auto unavailable_names = std::to_array<std::string_view>({
    // C++
    "alignas",
    "alignof",
    "and",
    "and_eq",
    "asm",
    "auto",
    "bitand",
    "bitor",
    "bool",
    "break",
    "case",
    "catch",
    "char",
    "char16_t",
    "char32_t",
    "char8_t",
    "class",
    "co_await",
    "co_return",
    "co_yield",
    "compl",
    "concept",
    "const",
    "const_cast",
    "consteval",
    "constexpr",
    "constinit",
    "continue",
    "decltype",
    "default",
    "delete",
    "do",
    "double",
    "dynamic_cast",
    "else",
    "enum",
    "explicit",
    "export",
    "extern",
    "false",
    "final",
    "float",
    "for",
    "friend",
    "goto",
    "if",
    "inline",
    "int",
    "long",
    "module",
    "mutable",
    "namespace",
    "new",
    "noexcept",
    "not",
    "not_eq",
    "nullptr",
    "operator",
    "or",
    "or_eq",
    "override",
    "private",
    "protected",
    "public",
    "register",
    "reinterpret_cast",
    "requires",
    "return",
    "short",
    "signed",
    "sizeof",
    "static",
    "static_assert",
    "static_cast",
    "struct",
    "switch",
    "template",
    "this",
    "thread_local",
    "throw",
    "true",
    "try",
    "typedef",
    "typeid",
    "typename",
    "union",
    "unsigned",
    "using",
    "virtual",
    "void",
    "volatile",
    "wchar_t",
    "while",
    "xor",
    "xor_eq",
    "import",
    // the libraries, and the program's own entry
    "main",
    "std",
    "janus",
    "janus_columns",
    "janus_equal",
    "janus_hash",
    "janus_records",
    "janus_recursive",
    "janus_resume",
    "janus_schemas",
    "janus_serialize",
    "janus_session",
    "janus_settings",
    "janus_steps",
    "janus_text",
    "janus_workflow",
    "WorkflowGrain",
    "boost",
    "fmt",
    // macros
    "unix",
    "linux",
    "i386",
    "errno",
    "EOF",
    "NULL",
    "assert",
    "NAN",
    "INFINITY",
    "BUFSIZ",
    "stdin",
    "stdout",
    "stderr",
    "RAND_MAX",
    "EXIT_SUCCESS",
    "EXIT_FAILURE",
    "typeof",
    // Qt's macros
    "emit",
    "foreach",
    "forever",
    "signals",
    "slots",
});

constexpr auto sorted_names = [] {
    auto names = unavailable_names;
    std::sort(names.begin(), names.end());
    return names;
}();

/// A sorted list with a filter in front. The length and the first and last character are enough to
/// reject most names of a program.
class SortedNames {
public:
    explicit SortedNames(std::span<std::string_view const> names) : names_(names)
    {
        for (std::string_view const name : names) {
            known_.set(bucket_of(name));
        }
    }

    [[nodiscard]] bool contains(std::string_view name) const
    {
        return known_.test(bucket_of(name)) &&
               std::binary_search(names_.begin(), names_.end(), name);
    }

private:
    static constexpr std::size_t bucket_count = std::size_t{1} << 16;

    /// Hashes only the length and both ends of a name, so that a lookup takes constant time.
    static std::size_t bucket_of(std::string_view name)
    {
        if (name.empty()) {
            return 0;
        }
        auto const first = static_cast<unsigned char>(name.front());
        auto const last = static_cast<unsigned char>(name.back());
        return (name.size() * 8192 + first * 64U + last) % bucket_count;
    }

    std::span<std::string_view const> names_;
    std::bitset<bucket_count> known_;
};

bool is_unavailable(std::string_view name)
{
    static SortedNames const names{sorted_names};
    return names.contains(name);
}

bool is_reserved(std::string_view name)
{
    bool const leading =
        name.size() > 1 && name[0] == '_' && std::isupper(static_cast<unsigned char>(name[1])) != 0;
    return leading || name.find("__") != std::string_view::npos;
}

/// Returns whether a C header that generated code includes defines this macro, such as INT8_MAX.
bool is_c_macro(std::string_view name)
{
    static SortedNames const names{c_macro_names()};
    bool const is_of_library = name.starts_with("JANUS_") || name.starts_with("BOOST_");
    bool const is_system_call = name.starts_with("SYS_") && name.size() > 4 &&
                                std::isupper(static_cast<unsigned char>(name[4])) == 0;
    return names.contains(name) || ((is_of_library || is_system_call) && !name.ends_with('_'));
}

std::string spell_segment(std::string_view segment)
{
    std::string spelled;
    for (char const c : segment) {
        bool const fine = std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
        spelled += fine ? c : '_';
    }
    if (spelled.empty() || std::isdigit(static_cast<unsigned char>(spelled[0])) != 0) {
        spelled = "m" + spelled;
    }
    // The module `time_` must not share the namespace that the module `time` gets.
    if (spelled.ends_with('_') && !is_reserved(spelled)) {
        return "u_" + spelled;
    }
    spelled = spell_name(spelled);
    bool const global =
        std::binary_search(c_global_names().begin(), c_global_names().end(), spelled);
    return global ? spelled + "_" : spelled;
}

} // namespace

std::string spell_name(std::string_view name)
{
    std::string spelled(name);
    if (is_reserved(name)) {
        for (std::size_t at = spelled.find("__"); at != std::string::npos;
             at = spelled.find("__")) {
            spelled.replace(at, 2, "_");
        }
        if (spelled.starts_with('_')) {
            spelled.erase(0, 1);
        }
        return spell_name("u_" + spelled);
    }
    return is_unavailable(name) || is_c_macro(name) ? spelled + "_" : spelled;
}

std::string spell_type_name(std::string_view name)
{
    // A class cannot have the name of one of its members, and these are generated or inherited.
    static NameSet const members{
        "Case",   "Of",     "auto_shutdown", "backoff",   "children", "current",  "error",
        "frame",  "handle", "input",         "intensity", "migrate",  "object",   "old",
        "output", "run",    "serialize",     "status",    "step",     "strategy", "value"};
    std::string const spelled = spell_name(name);
    return members.contains(spelled) || spelled.starts_with("on_") ? spelled + "_" : spelled;
}

std::string spell_namespace(std::string_view module_path)
{
    // In a specialisation of a template of `janus`, these names would hide the module's namespace.
    constexpr std::array<std::string_view, 16> runtime{
        "abi_check",     "actor_interface", "actor_table", "actor_traits", "api_table",
        "cluster",       "detail",          "grain_table", "if_plain",     "log",
        "make_unsigned", "reply_field",     "type_info",   "unsigned_of",  "waiting",
        "wrapping"};
    std::string spelled;
    while (!module_path.empty()) {
        std::size_t const slash = module_path.find_first_of("/.");
        std::string segment = spell_segment(module_path.substr(0, slash));
        if (spelled.empty() && std::count(runtime.begin(), runtime.end(), segment) != 0) {
            segment += '_';
        }
        spelled += (spelled.empty() ? "" : "::") + segment;
        if (slash == std::string_view::npos) {
            break;
        }
        module_path.remove_prefix(slash + 1);
    }
    return spelled;
}

std::string snake_case(std::string_view name)
{
    std::string spelled;
    for (std::size_t i = 0; i < name.size(); ++i) {
        auto const c = static_cast<unsigned char>(name[i]);
        if (std::isupper(c) != 0) {
            bool const inner = i > 0 && std::isupper(static_cast<unsigned char>(name[i - 1])) == 0;
            if (inner && name[i - 1] != '_') {
                spelled += '_';
            }
            spelled += static_cast<char>(std::tolower(c));
        } else if (std::isalnum(c) != 0 || c == '_') {
            spelled += name[i];
        } else {
            break;
        }
    }
    return spell_name(spelled.empty() ? "value" : spelled);
}

std::string temporary_name(std::string_view owner, std::string_view role)
{
    owner.remove_prefix(owner.rfind('.') + 1); // npos + 1 is 0
    // The fields of a tuple payload are called "0", "1" and so on, which cannot begin a C++ name.
    if (owner.empty() || std::isalpha(static_cast<unsigned char>(owner[0])) == 0) {
        return std::string(role);
    }
    std::string name = snake_case(owner);
    if (!name.ends_with('_')) {
        name += '_';
    }
    return name.append(role);
}

// -- Names in one function

void LocalNames::close()
{
    for (std::size_t at = scopes_.back(); at < taken_.size(); ++at) {
        taken_[at]->open = false;
    }
    scopes_.pop_back();
}

bool LocalNames::is_taken(std::string const& name) const
{
    auto const found = uses_.find(name);
    return (found != uses_.end() && found->second.open) ||
           std::ranges::any_of(around_, [&](auto const* names) { return names->contains(name); });
}

std::string LocalNames::take(std::string_view name)
{
    return take_unless_taken_since(taken_.size(), name);
}

std::string LocalNames::make_for_outer_scope(std::string_view hint)
{
    return take_unless_taken_since(scopes_.back(), hint);
}

std::string LocalNames::take_unless_taken_since(std::size_t first, std::string_view name)
{
    // C++26 makes `_` a placeholder, and newer compilers treat it specially in C++20 too.
    std::string const plain = spell_name(name.empty() || name == "_" ? "argument" : name);
    std::string spelled = plain;
    // `delete_` must not become `delete__2`.
    std::string_view const plain_view = plain;
    std::string_view const stem =
        plain.ends_with('_') ? plain_view.substr(0, plain.size() - 1) : plain_view;
    auto const unwanted = [&] {
        auto const found = uses_.find(spelled);
        return found != uses_.end() && found->second.latest >= first;
    };
    for (int number = 2; is_taken(spelled) || unwanted(); ++number) {
        spelled.assign(stem).append("_").append(std::to_string(number));
    }
    Use& use = uses_[spelled];
    use = {.open = true, .latest = taken_.size()};
    taken_.push_back(&use);
    return spelled;
}

// -- Names of values

namespace {

std::string name_by_type(TypeRef type)
{
    if (is_library_type(type, {"String"})) {
        return "text";
    }
    if (type->structure || type->variants) {
        return snake_case(type->structure ? type->structure->name : type->variants->name);
    }
    switch (type->kind) {
    case TypeKind::option:
        return "maybe_" + name_by_type(type->arguments[0]);
    case TypeKind::result:
        return "outcome";
    case TypeKind::boolean:
        return "condition";
    case TypeKind::tuple:
        return "tuple";
    case TypeKind::function:
        return "callback";
    case TypeKind::array:
    case TypeKind::slice:
        return "elements";
    default:
        return is_numeric(type) ? "number" : "value";
    }
}

/// Returns `text` as a name if it is a short word, and `otherwise` if it is not.
std::string word_or(std::string_view text, std::string otherwise)
{
    constexpr std::size_t max_length = 24;
    bool const is_word =
        !text.empty() && text.size() <= max_length &&
        std::isalpha(static_cast<unsigned char>(text[0])) != 0 &&
        std::ranges::all_of(text, [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; });
    return is_word ? snake_case(text) : std::move(otherwise);
}

std::string name_by_call(Call const& call)
{
    Function const& function = *call.function;
    std::string result = temporary_name(function.name, "result");
    if (function.name == "get" && call.arguments.size() == 2 &&
        call.arguments[1]->kind == ExprKind::string) {
        return word_or(as<Text>(*call.arguments[1]).value, result);
    }
    return function.property ? word_or(function.name, result) : result;
}

} // namespace

std::string value_name(Expr const& value)
{
    switch (value.kind) {
    case ExprKind::local:
        return temporary_name(as<LocalRef>(value).local->name, "copy");
    case ExprKind::global:
        return temporary_name(as<GlobalRef>(value).global->name, "copy");
    case ExprKind::field:
        return word_or(as<FieldAccess>(value).field->name, "field");
    case ExprKind::index:
    case ExprKind::tuple_element:
        return "element";
    case ExprKind::call:
        return name_by_call(as<Call>(value));
    case ExprKind::convert:
        return value_name(*as<Convert>(value).operand);
    case ExprKind::option_chain:
        return value_name(*as<OptionChain>(value).body);
    case ExprKind::coalesce:
        if (Expr const& option = *as<Coalesce>(value).operand; option.kind == ExprKind::call) {
            return value_name(option);
        }
        break;
    case ExprKind::intrinsic:
        if (auto const& call = as<IntrinsicCall>(value); call.actor &&
                                                         call.intrinsic != Intrinsic::query &&
                                                         call.intrinsic != Intrinsic::count) {
            return snake_case(call.actor->name);
        }
        break;
    default:
        break;
    }
    return name_by_type(value.type);
}

} // namespace janus::lowering

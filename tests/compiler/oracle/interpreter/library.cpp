// The part of the standard library that random programs use.
#include "arithmetic.hpp"
#include "machine.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

namespace janus::oracle {

using Kind = Value::Kind;

namespace {

using Arguments = std::vector<Value>;

Value make_some(Value content)
{
    return make_composite(Kind::some, {std::move(content)});
}

/// Orders scalars, lists, and the types whose order is derived.
bool precedes(Value const& a, Value const& b)
{
    if (a.number != b.number || a.text != b.text) {
        return a.number < b.number || a.text < b.text;
    }
    return std::ranges::lexicographical_compare(a.parts, b.parts, precedes);
}

[[noreturn]] void lacks_method(std::string_view name)
{
    throw Unsupported{fmt::format("the method `{}`", name)};
}

Value iterating_list_method(Machine& machine, std::string_view name, std::vector<Value> elements,
                            Arguments const& arguments)
{
    auto const test = [&](Value const& element) {
        return call_closure(machine, arguments[0], {element}).number != 0;
    };
    if (name == "any") {
        return make_boolean(std::ranges::any_of(elements, test));
    }
    if (name == "all") {
        return make_boolean(std::ranges::all_of(elements, test));
    }
    if (name == "fold") {
        Value folded = arguments[0];
        for (Value const& element : elements) {
            folded = call_closure(machine, arguments[1], {folded, element});
        }
        return folded;
    }
    if (name != "map" && name != "filter" && name != "each") {
        lacks_method(name);
    }
    Value made = make_composite(Kind::list);
    for (Value const& element : elements) {
        if (name != "filter") {
            made.parts.push_back(call_closure(machine, arguments[0], {element}));
        } else if (test(element)) {
            made.parts.push_back(element);
        }
    }
    return name == "each" ? Value{} : made;
}

Value reading_list_method(Machine& machine, std::string_view name, Value list,
                          Arguments const& arguments)
{
    std::vector<Value>& elements = list.parts;
    Number const length = std::ssize(elements);
    if (name == "get") {
        Number const at = arguments[0].number;
        return at >= 0 && at < length ? make_some(elements[static_cast<std::size_t>(at)])
                                      : make_composite(Kind::null);
    }
    if (name == "contains") {
        return make_boolean(std::ranges::any_of(elements, [&](Value const& element) {
            return equal_by_impls(machine, element, arguments[0]);
        }));
    }
    if (name == "reversed") {
        std::ranges::reverse(elements);
        return list;
    }
    if (name == "take" || name == "skip") {
        auto const middle =
            elements.begin() +
            static_cast<std::ptrdiff_t>(std::clamp<Number>(arguments[0].number, 0, length));
        return make_composite(Kind::list, name == "take" ? std::vector(elements.begin(), middle)
                                                         : std::vector(middle, elements.end()));
    }
    return iterating_list_method(machine, name, std::move(elements), arguments);
}

Value list_method(Machine& machine, std::string_view name, Value& list, Arguments const& arguments)
{
    std::vector<Value>& elements = list.parts;
    auto const position = [&](Number limit) {
        if (arguments[0].number < 0 || arguments[0].number >= limit) {
            throw Panic{"P001"};
        }
        return elements.begin() + static_cast<std::ptrdiff_t>(arguments[0].number);
    };
    Value result;
    if (name == "push") {
        elements.push_back(arguments[0]);
    } else if (name == "insert") {
        elements.insert(position(std::ssize(elements) + 1), arguments[1]);
    } else if (name == "extend") {
        elements.insert(elements.end(), arguments[0].parts.begin(), arguments[0].parts.end());
    } else if (name == "remove") {
        auto const at = position(std::ssize(elements));
        result = std::move(*at);
        elements.erase(at);
    } else if (name == "pop") {
        if (elements.empty()) {
            return make_composite(Kind::null);
        }
        result = make_some(std::move(elements.back()));
        elements.pop_back();
    } else if (name == "reverse") {
        std::ranges::reverse(elements);
    } else if (name == "clear") {
        elements.clear();
    } else {
        return reading_list_method(machine, name, list, arguments);
    }
    return result;
}

Value map_method(std::string_view name, Value& map, Arguments const& arguments)
{
    if (name == "set") {
        store({&map, {arguments[0]}}, arguments[1]);
        return {};
    }
    if (name != "get" && name != "remove") {
        lacks_method(name);
    }
    auto const entry =
        map.parts.begin() + static_cast<std::ptrdiff_t>(position_of(map, arguments[0]));
    if (entry == map.parts.end()) {
        return make_composite(Kind::null);
    }
    Value found = make_some(entry->parts[1]);
    if (name == "remove") {
        map.parts.erase(entry);
    }
    return found;
}

Value string_method(std::string_view name, std::string text, Arguments const& arguments)
{
    if (name == "concat") {
        return make_string(text + arguments[0].text);
    }
    if (name == "repeat") {
        std::string repeated;
        for (Number left = arguments[0].number; left > 0; --left) {
            repeated += text;
        }
        return make_string(repeated);
    }
    if (name != "to_upper" && name != "to_lower") {
        lacks_method(name);
    }
    for (char& letter : text) {
        letter =
            static_cast<char>(name == "to_upper" ? std::toupper(letter) : std::tolower(letter));
    }
    return make_string(text);
}

} // namespace

Value call_library_function(Machine& machine, std::string_view name, Arguments arguments)
{
    if (std::optional<Value> result = call_probe(machine, name, arguments)) {
        return *std::move(result);
    }
    if (name == "println") {
        std::string line;
        for (Value const& argument : arguments) {
            line += text_of(formatted_by_impls(machine, argument));
        }
        machine.world.output += line + '\n';
        return {};
    }
    if (name == "Some" || name == "Ok" || name == "Err") {
        return make_composite(name == "Some" ? Kind::some
                              : name == "Ok" ? Kind::ok
                                             : Kind::err,
                              std::move(arguments));
    }
    if (name == "min" || name == "max") {
        return arguments[(arguments[0].number < arguments[1].number) == (name == "min") ? 0 : 1];
    }
    if (name == "compare") {
        if (std::optional<Value> const order = call_own_method(machine, name, arguments)) {
            return make_integer(std::clamp<Number>(order->number, -1, 1));
        }
        return make_integer(int{precedes(arguments[1], arguments[0])} -
                            int{precedes(arguments[0], arguments[1])});
    }
    if (name == "abs") {
        return arguments[0].number < 0 ? compute(ast::UnaryOp::minus, arguments[0]) : arguments[0];
    }
    if (name == "sleep") {
        return {};
    }
    throw Unsupported{fmt::format("the function `{}`", name)};
}

Value call_library_method(Machine& machine, std::string_view name, Value& self,
                          Arguments const& arguments)
{
    if (name == "len") {
        return make_integer(self.kind == Kind::string ? std::ssize(self.text)
                                                      : std::ssize(self.parts));
    }
    if (name == "to_string") {
        return make_string(text_of(self));
    }
    if (self.kind == Kind::list) {
        return list_method(machine, name, self, arguments);
    }
    if (self.kind == Kind::map && name == "update") {
        Value const found = map_method("get", self, arguments);
        Value const old = found.kind == Kind::some ? found.parts[0] : arguments[1];
        return map_method("set", self, {arguments[0], call_closure(machine, arguments[2], {old})});
    }
    if (self.kind == Kind::map) {
        return map_method(name, self, arguments);
    }
    if (self.kind == Kind::string) {
        return string_method(name, self.text, arguments);
    }
    bool const has_content = self.kind == Kind::some || self.kind == Kind::ok;
    if (name == "is_some" || name == "is_ok") {
        return make_boolean(has_content);
    }
    if (name == "is_none" || name == "is_err") {
        return make_boolean(!has_content);
    }
    if (name == "unwrap_or") {
        return has_content ? self.parts[0] : arguments[0];
    }
    lacks_method(name);
}

} // namespace janus::oracle

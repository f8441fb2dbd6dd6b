#include "semantics/advice/foreign_words.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace janus::semantics {

std::string_view advice_for(std::string_view word)
{
    constexpr auto known = std::to_array<std::pair<std::string_view, std::string_view>>({
        {"new", "write `Type { field: value }`; an actor starts with `spawn`"},
        {"delete", "remove it; a value is freed when nothing refers to it any more"},
        {"free", "remove it; a value is freed when nothing refers to it any more"},
        {"malloc", "write `[0; 10]` for ten zeros"},
        {"lambda", "write a closure as `|x| x + 1`"},
        {"throw", "write `fail SomeError.Case`"},
        {"raise", "write `fail SomeError.Case`"},
        {"repeat", "write `loop do … end`, and leave it with `break when done`"},
        {"reply", "bind the `Reply` in the pattern and send to it: `| Get(r) => r.send(value)`"},
        {"sender", "reply through the `Reply` of the message: `| Get(r) => r.send(value)`"},
        {"go", "start a task with `spawn f()` in a `nursery do … end`"},
        {"make", "write `Channel[i64].new(n)`"},
        {"Thread", "start a task with `spawn f()` in a `nursery do … end`"},
        {"Mutex", "keep the value in an actor, which handles one message at a time"},
        {"RwLock", "keep the value in an actor, which handles one message at a time"},
        {"WaitGroup", "remove it; a `nursery do … end` waits for its tasks"},
        {"range", "write `0..<n`"},
        {"typeof", "write the type explicitly: `let x: i64 = …`"},
    });
    auto const found = std::find_if(known.begin(), known.end(),
                                    [word](auto const& pair) { return pair.first == word; });
    return found == known.end() ? std::string_view{} : found->second;
}

} // namespace janus::semantics

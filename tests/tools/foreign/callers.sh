#!/usr/bin/env bash
# A C++ caller can pass standard durations as timeouts, and a wrong key gets a clear first error.
set -uo pipefail
. "$(dirname "$0")/expect.sh"

cat >shop.jan <<'END'
message StockMsg { Left(Reply[i64]) }

grain Stock(item: String) implements StockMsg do
    receive do | Left(reply) => reply.send(0) end
end
END
cat >caller.cpp <<'END'
#include <chrono>
#include <optional>

#include <janus/future.hpp>
#include <janus/keyed_ask.hpp>
#include <shop.jan.hpp>

using namespace std::chrono_literals;

static_assert(janus::Duration{-7ns} == janus::nanoseconds(-7));
static_assert(janus::Duration{1500ms} == janus::milliseconds(1500));
static_assert(janus::Duration{2h} == janus::seconds(7200));
static_assert(!std::is_convertible_v<decltype(1.5s), janus::Duration>);
static_assert(!std::is_convertible_v<std::chrono::duration<int, std::pico>, janus::Duration>);
static_assert(!std::is_convertible_v<std::pair<int, int>, janus::Duration>);

// The manual recommends this conversion.
janus::Option<janus::String> converted(std::optional<janus::String> const& x)
{
    return x ? janus::Option<janus::String>(*x) : janus::none;
}

void call(janus::ActorSystem& system)
{
    using Left = shop::StockMsg::Left;
    auto const tea = system.grain<shop::Stock>("tea");
    (void)tea.ask_blocking(Left{}, 2s);
    (void)janus::ask_blocking_with_key(tea, Left{}, "key", 2s);
    (void)janus::ask_future(tea, Left{}, 500ms);
    tea.ask(Left{}, [](janus::Result<std::int64_t>) {}, 1min);
#ifdef WRONG_KEY
    system.grain<shop::Stock>(42);
#endif
}
END

run compile --out-dir out shop.jan
expect_code 0
for compiler in g++ clang++-22; do
    command -v $compiler >/dev/null || continue
    check=("$compiler" -std=c++20 -fsyntax-only -Iout -I"$(include_folder)" caller.cpp)
    "${check[@]}" || fail "$compiler rejects a correct caller"
    "${check[@]}" -DWRONG_KEY 2>errors
    [[ $(grep -m 1 error: errors) == *"the key must match the parameters of the grain"* ]] ||
        fail "$compiler does not explain the wrong key: $(grep -m 1 error: errors)"
done

finish

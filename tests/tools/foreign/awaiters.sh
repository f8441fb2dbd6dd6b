#!/usr/bin/env bash
# A Task or a Behaviour that awaits another library's awaiter does not compile, and the error names
# the way that works.
set -uo pipefail
. "$(dirname "$0")/expect.sh"

cat >awaiters.cpp <<'TEXT'
#include <janus/detail/message/behaviour.hpp>
#include <janus/task.hpp>
struct Price : std::suspend_always {};
struct Lazy {
    Price operator co_await() const;
};
janus::Task<> own();
janus::Task<> accepted() { co_await own(); }
janus::Task<int> variable() { Price price; co_await price; co_return 1; }
janus::Task<> converted() { co_await Lazy{}; }
janus::Behaviour actor() { co_await std::suspend_always{}; }
TEXT
for compiler in g++ clang++-22; do
    command -v "$compiler" >/dev/null || continue
    $compiler -std=c++20 -fsyntax-only -I"$(include_folder)" awaiters.cpp 2>errors
    found=$(grep -c 'error: .*janus::await_callback' errors)
    [ "$found" = 3 ] || fail "$compiler refuses $found of 3 awaiters: $(cat errors)"
done

finish

#!/usr/bin/env bash
# g++ 12.2.0 (Debian 12, x86-64). A promise's await_transform returns its argument by reference. We
# expected co_await to use that object, as it does without await_transform and as clang does. g++
# awaits a copy instead, and refuses an awaiter that cannot be copied. Janus therefore gives g++ a
# small object that refers to the awaiter.
# Seen: copies without and with await_transform: "0 1".
# Fails if that changes. Needs Debian 12's g++-12.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

cat >await.cpp <<'TEXT'
#include <coroutine>
#include <cstdio>
int copies = 0;
struct Awaiter : std::suspend_never {
    Awaiter() = default;
    Awaiter(Awaiter const&) { ++copies; }
};
struct Coroutine {
    struct promise_type {
        Coroutine get_return_object() { return {}; }
        std::suspend_never initial_suspend() { return {}; }
        std::suspend_never final_suspend() noexcept { return {}; }
        void return_void() {}
        void unhandled_exception() {}
#if TRANSFORMS
        Awaiter& await_transform(Awaiter& awaiter) { return awaiter; }
#endif
    };
};
Coroutine run()
{
    Awaiter awaiter;
    co_await awaiter;
}
int main()
{
    run();
    std::printf("%d", copies);
}
TEXT

copies() { g++-12 -std=c++20 "-DTRANSFORMS=$1" await.cpp -o await && ./await; }
seen="$(copies 0) $(copies 1)"
echo "copies without and with await_transform: $seen"
[[ "$seen" == "0 1" ]]

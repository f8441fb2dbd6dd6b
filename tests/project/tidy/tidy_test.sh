#!/bin/bash
# Runs tidy.sh on a tree with one violation of each kind and one correct file, so that a check which
# has stopped working is noticed.
set -euo pipefail

tidy="$1"
tree="$2"
rm -rf "$tree"

put() { # FILE TEXT
    mkdir -p "$tree/$(dirname "$1")"
    printf '%b\n' "$2" >"$tree/$1"
}

repeat() { # COUNT TEXT
    local i
    for ((i = 0; i < $1; ++i)); do printf '%s' "$2"; done
}

put transpiler/source/right.cpp "#include \"source/right.hpp\"\n$(repeat 50 äö)\n// std::mutex"
put runtime-lib/actors/src/seams/clock.cpp 'auto x = steady_clock::now();\nstd::mutex m;'
put transpiler/platform/right.cpp '#include <sys/prctl.h>\nint x = prctl(1);'
put runtime-lib/actors/src/actor/aligned.hpp 'void f()\n{\n}\nstruct S {\n    alignas(8) int x;\n};'
put build/util.cpp "$(repeat 101 x)"
put shop/janus.toml ''
put shop/util.cpp "$(repeat 101 x)"

put transpiler/source/wide.cpp "$(repeat 101 x)"
put transpiler/source/tall.cpp "$(repeat 1200 '\n')"
put transpiler/source/blank.cpp 'int x; '
put transpiler/source/tab.cpp '\tint x;'
put transpiler/source/long_function.cpp "void f()\n{\n$(repeat 61 'x();\n')}"
mkdir "$tree/transpiler/source/large"
touch "$tree"/transpiler/source/large/{10..70}.cpp
put transpiler/source/util.cpp ''
put transpiler/source/CamelCase.cpp ''
put transpiler/source/upwards.cpp '#include "syntax/ast.hpp"'
put transpiler/emit/sideways.cpp '#include "syntax/ast.hpp"'
put transpiler/semantics/program/upwards.cpp '#include "semantics/check/calls/calls.hpp"'
put transpiler/semantics/check/calls/downwards.cpp '#include "semantics/program/type.hpp"'
put transpiler/semantics/analyze.cpp '#include "semantics/check/calls/calls.hpp"'
put transpiler/syntax/bare.cpp '#include "ast.hpp"'
put transpiler/odd/layer.cpp ''
put runtime-lib/actors/src/actor/upwards.cpp '#include "supervision/supervisor.hpp"'
put runtime-lib/actors/src/actor/downwards.cpp '#include "scheduler/worker.hpp"'
put runtime-lib/actors/src/actor/public_upwards.cpp '#include <janus/grain.hpp>'
put runtime-lib/actors/src/actor/detail_upwards.cpp '#include <janus/detail/grain/grain_body.hpp>'
put runtime-lib/actors/src/actor/detail_downwards.cpp '#include <janus/detail/message/cell.hpp>'
put runtime-lib/grains/src/activation/up.cpp '#include "commit/a.hpp"\n#include "parts/keys/a.hpp"'
put runtime-lib/grains/src/parts/keys/sideways.cpp '#include "parts/posts/a.hpp"'
put runtime-lib/actors/include/janus/reply.hpp '#include <janus/nursery.hpp>'
# The layer table lets `peer` use the core, which this tree's `cluster` does not declare.
put runtime-lib/main/CMakeLists.txt 'janus_add_component(program USES core PACKAGES sim)'
put runtime-lib/tools/sim/CMakeLists.txt 'janus_add_component(sim USES cluster program)'
put runtime-lib/main/src/program/component.cpp '#include "actor/life.hpp"\n#include "sim/world.hpp"'
put runtime-lib/tools/sim/src/sim/component.cpp '#include "actor/life.hpp"'
put runtime-lib/actors/CMakeLists.txt 'janus_add_component(core)'
put runtime-lib/cluster/CMakeLists.txt 'janus_add_component(cluster)'
mkdir -p "$tree"/runtime-lib/{values,wire,stdlib,transport,cluster/src/peer}
put runtime-lib/libs/posts/src/posts/outbox.hpp ''
put runtime-lib/grains/src/component.cpp '#include "posts/outbox.hpp"'
# Only the rules for parts reject these two includes, because the layer table allows them.
put runtime-lib/values/src/wire/upwards.cpp '#include <janus/reply.hpp>'
put runtime-lib/cluster/src/transport/tls.hpp ''
put runtime-lib/libs/http/src/http/sideways.cpp '#include "transport/tls.hpp"'
put runtime-lib/actors/include/janus/core.hpp '#if __has_include(<x>)\n#include <janus/asio.hpp>'
# The map has a false size, a missing file, too few rows, and a budget that is exceeded.
put runtime-lib/README.md 'The budget is 1 lines.\n| `actors` | 900 | (actors/src/actor/io.hpp) |
| `main` | 0 | (main/gone.hpp) |\n| `cluster` | 0 | (cluster/CMakeLists.txt) |'
put docs/internals/architecture.md '| Part | |\n| `actors` | |\n| `gone` | |'
put transpiler/syntax/runtime.cpp '#include <janus/actor.hpp>'
put transpiler/syntax/lexer.cpp '#include <tao/pegtl.hpp>'
put transpiler/syntax/parser.cpp '#include <tao/pegtl.hpp>'
put runtime-lib/libs/interop/include/janus/asio.hpp '#include <boost/asio.hpp>'
put runtime-lib/actors/include/janus/actor.hpp '#include <boost/asio.hpp>'
put runtime-lib/actors/include/janus/text.hpp '#include <fmt/format.h>'
put runtime-lib/actors/src/actor/io.hpp '#include <boost/asio.hpp>'
put runtime-lib/actors/src/actor/join.cpp 'auto x = fmt::join(words, ", ");'
put runtime-lib/actors/src/actor/clock.cpp 'auto x = std::chrono::steady_clock::now();'
put runtime-lib/actors/src/actor/lock.cpp 'std::mutex m;'
put runtime-lib/actors/src/actor/backoff.cpp 'delay = std::min(delay * 2, max);\nsize *= 2;'
put runtime-lib/actors/src/actor/process.cpp '::posix_spawnp(&pid);'
put runtime-lib/actors/src/actor/thread.cpp 'std::thread t;'
put runtime-lib/actors/src/actor/random.cpp 'int x = rand();'
put runtime-lib/actors/src/actor/sleep.cpp 'std::this_thread::sleep_for(x);'
put runtime-lib/actors/src/seams/fence.cpp 'std::atomic_thread_fence(order);'
put runtime-lib/actors/src/seams/linux_header.cpp '#include <sys/epoll.h>'
put runtime-lib/actors/src/seams/linux_call.cpp 'int x = ::pipe2(ends, 0);'
put runtime-lib/actors/src/seams/linux_name.cpp 'auto x = status.st_mtim;'
put runtime-lib/actors/src/seams/assembly.cpp 'asm volatile("pause");'
put transpiler/source/linux_path.cpp 'auto x = "/proc/self/exe";'
put runtime-lib/actors/src/actor/aligned.cpp 'void f()\n{\n    alignas(64) int x;\n}'
put tests/compiler/unit/sleep_test.cpp 'std::this_thread::sleep_for(x);'
put tests/compiler/unit/pipes.sh 'a | grep -F -q b\na || grep -q b c\na |\n  head -1\na | grep b'
put transpiler/source/todo.cpp '// TODO later'
put transpiler/source/todo_with_issue.cpp '// TODO(#12) later'
put docs/decisions/0012-kept.md 'See decision 12 and RFC 3986,\nsection 5.2.'
put docs/outside.md '../shared/notes.md\nA reviewer asked.\nSee §3.4.\nSee decision 2.'
put templates/cpp/used.cpp.in ''
put templates/cpp/unused.cpp.in ''
put transpiler/emit/user.cpp 'auto t = embedded_template("used.cpp.in");'

expected='
docs/outside.md:1
docs/outside.md:2
docs/outside.md:3
docs/outside.md:4
docs/internals/architecture.md:1
runtime-lib/README.md:1
runtime-lib/README.md:2
runtime-lib/README.md:3
runtime-lib/grains/src/component.cpp:1
runtime-lib/actors/include/janus/actor.hpp:1
runtime-lib/actors/include/janus/reply.hpp:1
runtime-lib/actors/include/janus/text.hpp:1
runtime-lib/actors/src/actor/aligned.cpp:3
runtime-lib/actors/src/actor/backoff.cpp:1
runtime-lib/actors/src/actor/clock.cpp:1
runtime-lib/actors/src/actor/detail_upwards.cpp:1
runtime-lib/actors/src/actor/io.hpp:1
runtime-lib/actors/src/actor/join.cpp:1
runtime-lib/actors/src/actor/lock.cpp:1
runtime-lib/actors/src/actor/process.cpp:1
runtime-lib/actors/src/actor/public_upwards.cpp:1
runtime-lib/actors/src/actor/random.cpp:1
runtime-lib/actors/src/actor/sleep.cpp:1
runtime-lib/actors/src/actor/thread.cpp:1
runtime-lib/actors/src/actor/upwards.cpp:1
runtime-lib/actors/src/seams/assembly.cpp:1
runtime-lib/actors/src/seams/fence.cpp:1
runtime-lib/actors/src/seams/linux_call.cpp:1
runtime-lib/actors/src/seams/linux_header.cpp:1
runtime-lib/actors/src/seams/linux_name.cpp:1
runtime-lib/grains/src/activation/up.cpp:2
runtime-lib/grains/src/parts/keys/sideways.cpp:1
runtime-lib/libs/http/src/http/sideways.cpp:1
runtime-lib/main/src/program/component.cpp:2
runtime-lib/values/src/wire/upwards.cpp:1
templates/cpp/unused.cpp.in:1
tests/project/tidy/tidy.sh:1
tests/compiler/unit/pipes.sh:1
tests/compiler/unit/pipes.sh:4
tests/compiler/unit/sleep_test.cpp:1
transpiler/emit/sideways.cpp:1
transpiler/odd/layer.cpp:1
transpiler/semantics/program/upwards.cpp:1
transpiler/source/blank.cpp:1
transpiler/source/CamelCase.cpp:1
transpiler/source/large/70.cpp:1
transpiler/source/linux_path.cpp:1
transpiler/source/long_function.cpp:2
transpiler/source/tab.cpp:1
transpiler/source/tall.cpp:1201
transpiler/source/todo.cpp:1
transpiler/source/upwards.cpp:1
transpiler/source/util.cpp:1
transpiler/source/wide.cpp:1
transpiler/syntax/bare.cpp:1
transpiler/syntax/lexer.cpp:1
transpiler/syntax/runtime.cpp:1'

if "$tidy" "$tree" >"$tree/output"; then
    echo "tidy.sh accepts a tree full of faults"
    exit 1
fi
found="$(sed 's/^\([^:]*:[0-9]*\):.*/\1/' "$tree/output" | LC_ALL=C sort -u)"
grep -q 'its budget is 1$' "$tree/output"
diff <(LC_ALL=C sort -u <<<"${expected#?}") <(echo "$found")

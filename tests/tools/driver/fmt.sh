#!/usr/bin/env bash
# Tests `janusc fmt`: formatting in place, checking for CI, and files that it must not change.
set -uo pipefail
. "$(dirname "$0")/expect.sh"

printf 'func main() do\n  let   x=1 # one\n\n\n\n      println(x)\nend\n' >loose.jan
run fmt --check loose.jan
expect_code 1
expect_output 'loose.jan'
grep -q 'let   x=1' loose.jan || fail "--check changed the file"

run fmt loose.jan
expect_code 0
printf 'func main() do\n    let x = 1  # one\n\n    println(x)\nend\n' >wanted.jan
diff wanted.jan loose.jan || fail "not the layout that was wanted"
run fmt --check loose.jan
expect_code 0

printf 'func main( do\nend\n' >faulty.jan
cp faulty.jan before.jan
run fmt faulty.jan
expect_code 1 'error['
cmp faulty.jan before.jan || fail "a faulty file was changed"

run fmt missing.jan
expect_code 2 'missing.jan'

# Braces in the head of a statement are not part of its body.
cat >heads.jan <<'JANUS'
func main() do
    match f(P { a: 1 }) do
        | Some(_) => do end
        | null => println("two")
    end
    match P { a: 1 } do
        | P { a } => do end
        | _ => println("no")
    end
    match (select do case n = ch.recv() do n end end) do
        | 1 => println("one")
        | _ => println("more")
    end
end
JANUS
cp heads.jan wanted.jan
run fmt heads.jan
expect_code 0
diff wanted.jan heads.jan || fail "the braces in a head were taken for a block"

cat >keywords.jan <<'JANUS'
message RuleMsg {
    Add { match: String, do: String },
}

actor Rules implements RuleMsg do
    receive do
        | Add { match: pattern, do: action } => do
            println(pattern, action)
        end
    end
end
JANUS
run fmt --check keywords.jan
expect_code 0

echo 'println($"{ { "a": 1 } }")' >interpolated.jan
run fmt --check interpolated.jan
expect_code 0

printf 'func main() do\nprintln(1)\nend\n' >loose.jan
"$janusc" fmt - <loose.jan >from_input.jan || fail "standard input was refused"
run fmt loose.jan
diff from_input.jan loose.jan || fail "another layout from standard input"
printf 'func main( do\n' | "$janusc" fmt - >output 2>/dev/null && fail "faulty input was accepted"
[ -s output ] && fail "something was printed for faulty input"

mapfile -t examples < <(find "$here/../../../examples" -name '*.jan' | sort)
run fmt --check "${examples[@]}"
expect_code 0

finish

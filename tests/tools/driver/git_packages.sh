#!/usr/bin/env bash
# Tests how packages are fetched from git repositories, and what a repository cannot do.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
. "$here/manifests.sh"

uses() { # COMMIT [URL [MORE]]
    project '[dependencies]' \
        "geo = { git = \"${2:-file://$work/geo}\", commit = \"$1\"${3:-} }"
}
refused() {
    run fetch
    expect_code 2 "$@"
    ! grep hunter2 error || fail "$called shows a token"
}

package geo
write geo/src/real.jan 'func one() -> i64 do' '    return 1' '    println("$Id$")' 'end'
ln -sf real.jan geo/src/lib.jan
write geo/.gitattributes '* filter=trap ident eol=crlf export-ignore'
package inner && commit inner >/dev/null
git init -q geo
git -C geo -c protocol.file.allow=always submodule -q add "$work/inner" inner 2>/dev/null
first=$(commit geo 2>/dev/null)
git -C geo rm -qf .gitattributes inner 2>/dev/null
package geo/more/maps '[dependencies]' 'geo = { path = "../.." }'
second=$(commit geo)
write main.jan 'import geo' 'println(one())'

# No hook, filter or submodule takes part, even if the user's configuration asks for them.
write hooks/trap '#!/bin/sh' "touch '$work/trapped'" && chmod +x hooks/trap
for hook in post-checkout post-index-change reference-transaction; do ln -s trap hooks/$hook; done
write eager '[core]' "hooksPath = $work/hooks" "fsmonitor = $work/hooks/trap" 'autocrlf = true' \
    '[filter "trap"]' "smudge = $work/hooks/trap" '[submodule]' 'recurse = true' \
    '[protocol]' 'allow = always' 'version = 0' \
    "[url \"ext::$work/hooks/trap \"]" 'insteadOf = https://command.invalid/' \
    '[url "git://ann:hunter2@/"]' 'insteadOf = https://token.invalid/'
uses "$first" https://command.invalid/geo
GIT_CONFIG_GLOBAL=$work/eager refused "transport 'ext' not allowed"
uses "$first" https://token.invalid/geo
GIT_CONFIG_GLOBAL=$work/eager refused janus.toml:4: 'git failed'
uses "$first"
GIT_CONFIG_GLOBAL=$work/eager GIT_INDEX_FILE=$work/trapped GIT_DIR=$work/trapped run fetch
expect_code 0 'fetching geo'
[ ! -e trapped ] || fail "fetching has run a program, or has changed another repository"
[ ! -e "cache/packages/$first/inner/janus.toml" ] || fail "a submodule was fetched"
cmp geo/src/real.jan "cache/packages/$first/src/lib.jan" || fail "a file was changed"

# Later commands need neither git nor the repository. The package's warnings are not the user's.
run cache clear
PATH=/nowhere "$janusc" check -Werror main.jan || fail "a fetched package does not work offline"
run check -Werror geo
expect_code 1 W0025

uses "$second" geo
PATH=/nowhere "$janusc" fetch 2>error
grep -q 'git is not installed' error || fail "without git: $(<error)"
"$janusc" fetch 2>/dev/null &
run fetch
expect_code 0
wait $! || fail "two fetches at once disturb each other"

maps="maps = { git = \"geo\", commit = \"$second\", path = \"more/maps\" }"
echo "$maps" >>janus.toml
run check
expect_code 0
uses "$first" && echo "$maps" >>janus.toml
refused "the project asks for commit $first" "\`maps\` asks for commit $second" override
uses "$first" geo ', override = true' && echo "$maps" >>janus.toml
run check
expect_code 0

uses 0123456789012345678901234567890123456789
refused 'no such commit'
JANUS_PACKAGE_DIR=/dev/null/none refused JANUS_PACKAGE_DIR
uses "$(git -C geo rev-parse 'HEAD^{tree}')"
refused 'no such commit'
uses "$first" geo ', path = ".."'
refused 'leads out'
for line in 'sources = ["../other.c"]' 'include = ["/etc"]' \
    $'[dependencies]\ninner = { path = "../../../inner" }'; do
    package geo "$line" && uses "$(commit geo)"
    refused "leads out of the package's repository"
done
package geo '[dependencies]' "inner = { git = \"inner\", commit = \"$first\" }"
uses "$(commit geo)"
refused 'cannot name a repository on this machine'
package geo && ln -s .. geo/src/up
for target in /etc/passwd ../../absent up/..; do
    ln -sfn $target geo/src/link && hash=$(commit geo) && uses "$hash"
    refused '"src/link" leads out'
    [ ! -e "cache/packages/$hash" ] || fail "a refused commit was kept"
done

finish

#!/usr/bin/env bash
# `janusc new`: the service works as its README says, and no file is overwritten.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
export JANUS_CACHE_DIR=$work/cache no_proxy='*'
limit=250

for name in '' 1st 'two words' 'a$b' /; do
    run new "$name"
    expect_code 2 'cannot be the name of a project'
done
run new --cmake install
expect_code 2 "CMake reserves the name 'install'"

mkdir taken linked blocked
echo mine >taken/janus.toml
ln -s ../elsewhere linked/Dockerfile
echo mine >blocked/src
for folder in taken linked blocked; do
    run new $folder
    expect_code 2 "'$folder/"
    [ "$(ls -A $folder | wc -l)" = 1 ] || fail "$called has left files behind"
done
[ "$(cat taken/janus.toml blocked/src)" = $'mine\nmine' ] || fail "a file was overwritten"
[ ! -e elsewhere ] || fail "a link was followed"

mkdir my-shop && cd my-shop || exit 2
run new .
expect_code 0
! grep -r @name@ . || fail "a placeholder is left"
run check -Werror
expect_code 0
run fmt --check src/*.jan
expect_code 0
if command -v systemd-analyze >/dev/null; then
    sed 's|/usr/local/bin/my-shop|/bin/true|' my-shop.service >../my-shop.service
    ! systemd-analyze verify ../my-shop.service 2>&1 | grep my-shop || fail "the unit is wrong"
fi

run test
expect_code 0
run test --sim --nodes 3 --faults mild --seeds 5
expect_code 0
[ ! -e my-shop.db ] || fail "the tests have used the service's store"

# The count survives kill -9.
mkfifo ../printed
for count in 1 2; do
    "$janusc" run -- --port 0 >../printed &
    read -r -t $limit line <../printed
    [ "$(curl -fsS -X POST "${line##* }")" = $count ] || fail "visit $count is not counted"
    kill -9 $!
    wait $! 2>/dev/null
done

git init -q . && git add . && git -c user.name=test -c user.email=test@example.org commit -qm first
git tag deployed
run test --upgrade-from deployed --store my-shop.db --seeds 2
expect_code 0

finish

#!/usr/bin/env bash
# Tests the [project] table of janus.toml, and the errors that it can contain.
set -uo pipefail
. "$(dirname "$0")/expect.sh"

mkdir src lib other
echo 'pub func word() -> String do "from lib" end' >lib/words.jan
echo 'pub func word() -> String do missing end' >other/words.jan
printf 'import words\nprintln(word())\n' | tee second.jan >src/main.jan

echo 'workers = 2' >janus.toml
run check
expect_code 2 'name a FILE' '[project]'

printf '[project]\nentry = "src/main.jan"\nimports = ["lib"]\n' >>janus.toml
run check
expect_code 0
run emit
grep -q 'main.jan.cpp' output || fail "$called does not take the entry file"
run check second.jan
expect_code 0
run check -I other
expect_code 1 'other/words.jan'
run compile second.jan --out-dir out
expect_code 1 'module `words` not found'
run compile --out-dir out
expect_code 2 FILE

echo 'func  loose() do end' >lib/loose.jan
run fmt --check
expect_output lib/loose.jan
run fmt
run fmt --check lib
expect_code 0

refused() { # TEXT LINE MESSAGE
    printf '%b\n' "$1" >janus.toml
    run check
    expect_code 2 "janus.toml:$2:" "$3"
    ! grep hunter2 error || fail "$called shows a password"
}
valid='[project]\nentry = "src/main.jan"'
refused 'store = postgresql://ann:hunter2@db' 1 'not valid TOML'
refused 'project = "shop"' 1 'must be a table'
refused '[project]' 1 'needs a line such as entry'
refused '[project]\nentry = 5' 2 "'entry' must name a Janus file"
refused '[project]\nentry = "src/main.jan\\u0000.jan"' 2 "'entry' must name a Janus file"
refused '[project]\nentry = "absent.jan"' 2 'does not exist'
refused "$valid"'\nimports = "lib"' 3 'must be an array'
refused "$valid"'\nimports = ["lib",\n"absent"]' 4 "element 2 of 'imports'"
refused "$valid"'\nimports = [1]' 3 "element 1 of 'imports'"
refused "$valid"'\ncomponents = "net"' 3 'must be an array of names'
refused "$valid"'\ncomponents = ["net",\n"hunter2"]' 4 "element 2 of 'components' is not a"
refused "$valid"'\nname = "../shop"' 3 'without a folder'
refused "$valid"'\nstore = "postgresql://ann:hunter2@db"' 3 'move it above the first table'
refused "$valid"'\ncanonical = true' 3 "and not 'canonical'; remove this key"
refused "$valid"'\n"postgresql://ann:hunter2@db" = true' 3 "'; remove this key"
refused "$valid"'\nlink = "pq"' 3 "'link' must be an array"
for line in 'link = ["-fplugin=hunter2"]' 'link = ["libgeo.a"]' 'pkg_config = ["--hunter2"]' \
    'pkg_config = ["./hunter2.pc"]' 'sources = ["hunter2.h"]' 'include = [1]' \
    'link_folders = ["ftp://hunter2@host"]' 'defines = ["A B=hunter2"]'; do
    refused "$valid\n$line" 3 "element 1 of '${line%% *}' must be"
done

refused '[package]\nentry = "src/main.jan"' 1 'a package needs a name'
refused '[package]\nname = "std"' 2 reserved
refused '[package]\nentry = "../main.jan"' 2 'in the folder of the package'
refused "$valid"'\n[package]' 3 'either [project]'
refused '[dependencies]' 1 'needs a [project]'
dependency() { refused "$valid\n[dependencies]\n$1" 4 "$2"; }
dependency 'store = "postgresql://ann:hunter2@db"' 'a dependency must be'
dependency 'my-geo = { path = "lib" }' 'a package needs a name'
dependency 'geo = { path = "https://hunter2@host/geo" }' "a URL belongs in 'git'"
dependency 'geo = { path = "lib", version = "1" }' 'takes only'
for version in 'branch = "main"' 'commit = "4f2a9c1"' 'commit = "--hunter2"'; do
    dependency "geo = { git = \"git@host:geo\", $version }" 'the full hash'
done
for url in https://{hunter2,ann:hunter2,ann:a/hunter2}@host/geo 'https://host/geo?token=hunter2' \
    {ssh://,}ann:hunter2@host:geo; do
    dependency "geo = { git = \"$url\" }" 'must not contain credentials'
done
for url in --upload-pack=hunter2 ext::hunter2 ssh://{,git@}-ohunter2/geo hunter2://host ''; do
    dependency "geo = { git = \"$url\" }" "'git' must be a URL"
done

# advised TEXT LINE MESSAGE EDIT: the sed script EDIT follows the advice, and must fix the file.
advised() {
    refused "${@:1:3}"
    sed -i "$4" janus.toml
    run check
    expect_code 0
}
echo 'println(1)' >src/main.jan
mkdir geo
touch geo/geo.jan
printf '[package]\nname = "geo"\nentry = "geo.jan"\n' >geo/janus.toml
geo='geo = { path = "geo" }'
advised "$valid\ncanonical = true" 3 'remove this key, or move it' 3d
advised "$valid\n'ann:hunter2@db' = 1" 3 'remove this key' 3d
advised "$valid\nimprots = []" 3 "did you mean 'imports'?" s/improts/imports/
advised "$valid\nentri = 'second.jan'" 3 'remove this key' 3d
advised "$valid\n$geo" 3 'write [dependencies]' '3i [dependencies]'
advised "$valid\n[dependecies]\n$geo" 3 'did you mean [dependencies]?' s/dependecies/dependencies/
advised "$valid\n[dependencies]\nlink = []" 4 'move it under [project]' '3{h;d};4G'
advised "$valid\n[dependencies]\ncanonical = true" 4 'remove this key' 4d
advised "$valid\n[dependencies.geo]\npath = 'geo'\noveride = true" 5 "mean 'override'?" s/rid/rrid/
advised "$valid\n[dependencies.geo]\npath = 'geo'\ncommit = 'a'" 5 "remove 'commit'" 5d
advised '[package]\nname = "a"\nentry = "src/main.jan"\nimports = []' 4 'remove this key' 4d

finish

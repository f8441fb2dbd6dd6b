# Implements `./dev editors` and `./dev test editors`. Sourced by `dev`.
#
#   build/editors/janus.vsix    the extension for VS Code
#   build/editors/neovim        a plugin for Neovim
#   build/editors/helix         languages.toml and the runtime files for Helix
#   build/editors/work          downloads and intermediate files

editors_out="$root/build/editors"
editors="$root/transpiler/tools/editors"
editors_work="$editors_out/work"

# Builds janus.so in $editors_work/grammar. The generated parser is not in git, because it has
# several megabytes. It has ABI 14, which older editors can load too.
build_grammar() {
    local folder="$editors_work/grammar" tool="$editors_work/tree-sitter/bin/tree-sitter"
    if command -v micromamba >/dev/null; then
        create_environment "$editors_work/tree-sitter" tree-sitter-cli=0.26.7 || return 1
    elif ! tool="$(command -v tree-sitter)"; then
        fail "editors: install tree-sitter 0.26 or later, or micromamba to download it" 2
    fi
    rm -rf "$folder"
    mkdir -p "$editors_work"
    cp -R "$editors/tree-sitter-janus" "$folder"
    (cd "$folder" && quietly "$folder.log" "$tool" generate --abi 14 --js-runtime native &&
        quietly "$folder.log" "${CC:-cc}" -O1 -shared -fPIC -Isrc src/*.c -o janus.so)
}

build_neovim() {
    local out="$editors_out/neovim"
    rm -rf "$out"
    cp -R "$editors/neovim" "$out"
    mkdir -p "$out/parser" "$out/queries/janus"
    cp "$editors_work/grammar/janus.so" "$out/parser"
    cp "$editors_work"/grammar/queries/{highlights,folds}.scm "$out/queries/janus"
    say "done: build/editors/neovim"
}

build_helix() {
    local out="$editors_out/helix" queries="$editors_out/helix/runtime/queries/janus"
    rm -rf "$out"
    mkdir -p "$out/runtime/grammars" "$queries"
    cp "$editors/helix/languages.toml" "$out"
    cp "$editors_work/grammar/janus.so" "$out/runtime/grammars"
    cp "$editors_work"/grammar/queries/{indents,locals,textobjects}.scm "$queries"
    sed -f "$editors/helix/captures.sed" "$editors_work/grammar/queries/highlights.scm" \
        >"$queries/highlights.scm"
    say "done: build/editors/helix"
}

build_vscode() {
    local folder="$editors_work/vscode"
    command -v npm >/dev/null ||
        fail "editors: the extension for VS Code is built with Node.js 26 or later, and npm" 2
    require_version node 26.0 --version
    mkdir -p "$folder"
    cp "$editors"/vscode/* "$root/LICENSE" "$folder"
    (cd "$folder" && quietly "$folder.log" npm install --ignore-scripts --no-audit --no-fund &&
        quietly "$folder.log" npx vsce package --allow-missing-repository \
            --out "$editors_out/janus.vsix") || return 1
    say "done: build/editors/janus.vsix"
}

command_editors() { # EDITOR...
    local editor
    (($# > 0)) || set -- vscode neovim helix
    for editor in "$@"; do
        [[ "$editor" =~ ^(vscode|neovim|helix)$ ]] ||
            fail "editors: unknown editor '$editor' (see ./dev --help)" 2
    done
    [[ ! "$*" =~ neovim|helix ]] || build_grammar || return 1
    for editor in "$@"; do
        "build_$editor" || return 1
    done
}

# Downloads the editors and a gdb with a debug adapter, and runs tests/tools/editors with them.
test_editors() { # CTEST-ARGUMENT...
    local tools="$editors_work/tools"
    command -v micromamba >/dev/null || fail "test editors: micromamba is needed" 2
    packages+=(python3 "chromium|chromium-browser")
    set_up
    create_environment "$tools/native" gdb=18.1 nvim=0.12.2 helix=25.07.1 &&
        create_environment "$tools/oldest-gdb" gdb=14.2 &&
        create_environment "$tools/emacs" emacs=30.2 &&
        create_environment "$tools/vscode" code-server=4.114.0 || return 1
    quietly "$tools/npm.log" npm install --ignore-scripts --prefix "$tools" \
        vscode-textmate@9.4.1 vscode-oniguruma@2.0.1 &&
        command_editors && build dev janus_installed || return 1
    # code-server works only with the older Node.js of its own environment.
    export PATH="$root/build/dev/bin:$tools/vscode/bin:$PATH" JANUS_EDITOR_TOOLS="$tools"
    JANUS_EDITORS="$editors_out" ctest --test-dir "$root/build/dev" -C editors -L editors \
        --output-on-failure --no-tests=error -j "$jobs" "$@"
}

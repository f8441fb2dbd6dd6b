# Builds the manual as a web site; the configuration is in docs/site. Sourced by `dev`.

build_cpp_reference() {
    python3 docs/site/prepare_headers.py runtime-lib build/docs-work/include
    doxygen docs/site/Doxyfile || fail "docs: Doxygen found problems in the public headers"
}

command_docs() {
    local serve=(python3 -m http.server --bind 127.0.0.1 --directory "$root/build/docs")
    [[ "${1:-serve}" == serve ]] || fail "docs: unknown argument '$1' (see ./dev --help)" 2
    # The site needs no compiler, so these packages replace the usual list.
    packages=(doxygen mkdocs mkdocs-material python3-pygments python3-pymdownx)
    ! command -v dpkg-query >/dev/null || set_up
    command -v doxygen >/dev/null && command -v mkdocs >/dev/null ||
        fail "docs: install Doxygen, MkDocs and Material for MkDocs first" 2
    cd "$root"
    rm -rf build/docs build/docs-work
    mkdir -p build/docs-work/pages/reference
    build_cpp_reference
    quietly build/docs-work/mkdocs.log \
        env PYTHONDONTWRITEBYTECODE=1 mkdocs build --strict --config-file docs/site/mkdocs.yml
    say "done: build/docs/index.html"
    if (($# == 0)); then
        say "The search needs a web server; './dev docs serve' starts one."
    else
        exec "${serve[@]}" "${2:-8000}"
    fi
}

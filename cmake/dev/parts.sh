# Each command builds only the parts of build/dev that it needs. These functions say how long that
# will take, and keep an outdated part from being used. Sourced by `dev`.

# A row has a file of the part, its CPU seconds, a pattern of the targets that need it, and a title.
# Programs other than the demo link the whole runtime.
needs_demo_runtime='!(janusc|janus-lsp)'
needs_runtime='!(janusc|janus-lsp|demo)'
parts=(
    "bin/janusc 140 !(janus-state) the compiler"
    "lib*/libjanus_sim.a 180 $needs_demo_runtime the runtime"
    "lib*/libjanus_sql.a 60 $needs_runtime PostgreSQL, SQL, the dashboard and the other components"
    "lib*/janus/precompiled 10 janus_@(precompiled|installed) the precompiled header"
    "bin/janus-lsp 20 janus@(-lsp|_installed) the language server"
    "bin/janus-state 40 janus@(-state|_installed) the tool for stores"
)

# The parts have too few large units to use more cores than this.
max_useful_jobs=4

announce_build() { # PRESET [TARGET...]
    local row file seconds pattern title target titles="" total=0 targets=("${@:2}")
    if [[ "$1" != dev ]]; then
        [[ -f "$root/build/$1/build.ninja" ]] ||
            say "building build/$1; the first time takes minutes"
        return 0
    fi
    [[ "${2:-}" != build.ninja ]] || return 0
    for row in "${parts[@]}"; do
        read -r file seconds pattern title <<<"$row"
        ! (cd "$root/build/dev" && compgen -G "$file" >/dev/null) || continue
        for target in "${targets[@]:-janus_installed}"; do
            if [[ "$target" == $pattern ]]; then
                titles+="; $title"
                total=$((total + seconds))
                break
            fi
        done
    done
    [[ -n "$titles" ]] || return 0
    local minutes=$(((total / (jobs < max_useful_jobs ? jobs : max_useful_jobs) + 30) / 60))
    ((minutes > 1)) && minutes="$minutes minutes" || minutes="a minute or less"
    say "this command needs parts that are not built yet, which takes about $minutes:"
    say "  ${titles#; }"
}

# Prints the programs and libraries that Ninja would link again for these targets.
outdated_parts() { # [TARGET...]
    # Under its own name, the file would always seem outdated to a dry run, because of the globs.
    echo "include build.ninja" >dry_run.ninja
    NINJA_STATUS="" ninja -f dry_run.ninja -n "$@" |
        sed -nE 's/^Linking .* ((bin|lib[^ ]*)\/[^ ]+)$/\1/p' | sort
}

# Removes the outdated parts, because janusc finds them by their paths, and would otherwise mix them
# with newer ones. It reports a part that is missing. The parts of the targets that have just been
# built are kept, even if a source was saved during that build.
remove_outdated_parts() ( # [TARGET...]
    cd "$root/build/dev"
    outdated="$(outdated_parts janus_installed)"
    [[ -z "$outdated" ]] || comm -23 - <(outdated_parts "$@") <<<"$outdated" | xargs -r rm -f
)

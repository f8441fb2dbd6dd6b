# Helpers that install the systems from npm which the benchmarks compare with.

restate_packages=(@restatedev/restate-server@1.8.1 @restatedev/restate-sdk@1.17.2)

# Installs the packages in FOLDER unless the last of them is there, and lets Node find them. Without
# their installation scripts, the packages cannot report the installation to their makers.
install_npm_peers() { # FOLDER PACKAGE@VERSION...
    local last=${*: -1}
    export NODE_PATH=$1/node_modules PATH=$1/node/bin:$PATH
    [[ -d $NODE_PATH/${last%@*} ]] || npm install --silent --ignore-scripts --prefix "$@" ||
        { echo "bench: npm could not install ${*:2}, so the table omits them" >&2 && return 1; }
}

has_new_node() { node -e 'process.exit(parseInt(process.versions.node) < 22 ? 1 : 0)'; }

# Restate's SDK needs Node 22 or later. If the machine has an older one, micromamba fetches Node
# from conda-forge into the folder of `install_npm_peers`.
provide_new_node() {
    has_new_node || micromamba create --quiet --yes --prefix "${NODE_PATH%/*}/node" \
        --override-channels --channel conda-forge nodejs=24 >/dev/null ||
        echo "bench: Restate needs Node 22 or later, or micromamba, so the table omits it" >&2
    hash -r
    has_new_node
}

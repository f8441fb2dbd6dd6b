# Helpers that install and start the systems from npm which the benchmarks compare with.

restate_packages=(@restatedev/restate-server@1.8.1 @restatedev/restate-sdk@1.17.2)

# Installs the packages in FOLDER unless the last of them is there, and lets Node find them. Without
# their installation scripts, the packages cannot report the installation to their makers.
install_npm_peers() { # FOLDER PACKAGE@VERSION...
    local last=${*: -1}
    export NODE_PATH=$1/node_modules
    [[ -d $NODE_PATH/${last%@*} ]] || npm install --silent --ignore-scripts --prefix "$@" ||
        { echo "bench: npm could not install ${*:2}, so the table omits them" >&2 && return 1; }
}

ask_restate() { curl --silent --fail "http://127.0.0.1:9070/$1" --json "$2"; } # PATH JSON

# Serves SCRIPT through a new Restate server on port 8080, with the functions of nodes.sh. Restate
# still syncs its log before it acknowledges. The other settings made it faster on two cores: one
# partition makes larger batches, and no journal is kept of a finished call.
run_restate() { # SCRIPT
    rm -rf restate service.port
    start_node service env RESTATE_LOGGING=ERROR node "$1" >service.port
    start_node restate env RESTATE_DISABLE_TELEMETRY=true RESTATE_BIND_IP=127.0.0.1 \
        RESTATE_DEFAULT_NUM_PARTITIONS=1 RESTATE_DEFAULT_JOURNAL_RETENTION=0s \
        RESTATE_DISABLE_PROMETHEUS=true RESTATE_ROCKSDB_PERF_LEVEL=disable \
        "$NODE_PATH"/@restatedev/restate-server-*/bin/restate-server --base-dir restate \
        --log-filter warn >restate.out
    await test -s service.port
    await ask_restate deployments "{\"uri\": \"http://127.0.0.1:$(<service.port)\"}" >/dev/null
}

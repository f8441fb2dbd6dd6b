# Measures PostgreSQL without Janus, as a baseline. Sourced by grains.sh and cluster.sh.

# Creates a table that resembles the table of grains, with the keys 1 to COUNT.
make_rows() { # URL COUNT
    psql -q "$1" -c "CREATE TABLE rows AS
        SELECT 'a' AS type, key, 0 AS etag, repeat('x', 32) AS bytes
        FROM generate_series(1, $2) key;
        ALTER TABLE rows ADD PRIMARY KEY (type, key)"
}

# Prints microseconds per row, for pipelines of ROWS statements whose keys are STRIDE apart.
pipelined() { # URL STATEMENT ROWS STRIDE KEYS
    local url=$1 statement=$2 rows=$3 stride=$4 last=$(($3 * $4))
    {
        printf '%s\n' "\\set first random(0, $(($5 - last + stride - 1)))" '\startpipeline'
        seq -f "$statement WHERE type = 'a' AND key = :first + %g;" 1 "$stride" "$last"
        printf '%s\n' '\endpipeline'
    } | pgbench -n -M prepared -T 1 -f - "$url" | awk "/^tps/ { print 1e6 / \$3 / $rows }"
}

# Reads the paths of the files in runtime-lib, and prints each include that points away from the
# runtime. The stores build on the runtime, the libraries on both, and the tools on everything. The
# simulator is an exception: the runtime's tests use it, so only its rehearsal may need a library.
#
# A public header, or the simulator, may include any header after `#if __has_include`.
#
# The parts in `allowed` have a stricter rule, which lists all other parts that they may include.
# It keeps `values` free of the actors, and sockets and HTTP free of grains and of the cluster.
BEGIN {
    allowed["values"] = ""
    allowed["wire"] = "values actors"
    allowed["stdlib"] = "values actors wire"
    allowed["transport"] = "values actors"
    allowed["libs/std"] = "values actors wire stdlib transport libs/http"
    allowed["libs/http"] = "values actors wire stdlib transport libs/std"
}
function part_of(path) {
    sub(/^runtime-lib\//, "", path)
    sub(/\/(src|include)\/.*/, "", path)
    return path
}
function rank(part) {
    return part ~ /^stores\// ? 1 : part ~ /^libs\// ? 2 : part ~ /^tools\// ? 3 : 0
}
function may_include(part, own_rank, used) { # `used` is empty for a third-party header
    if (used == "" || used == part) return 1
    if (part in allowed) return index(" " allowed[part] " ", " " used " ")
    return rank(used) <= own_rank
}
{
    files[NR] = header = $0
    sub(/.*\/(src|include)\//, "", header)
    owner[header] = part_of($0)
}
END {
    for (i = 1; i <= NR; ++i) {
        part = part_of(files[i])
        own_rank = part == "tools/sim" && files[i] !~ /\/rehearsal\// ? 0 : rank(part)
        may_ask = part == "tools/sim" || files[i] ~ /\/include\//
        number = has_asked = 0
        while ((getline line <files[i]) > 0) {
            ++number
            if (line ~ /^#if __has_include/) has_asked = may_ask
            else if (line ~ /^#(else|endif)/) has_asked = 0
            else if (line ~ /^#include/ && !has_asked) {
                split(line, quoted, /[<">]/)
                used = owner[quoted[2]]
                if (!may_include(part, own_rank, used))
                    print files[i] ":" number ": " part " may not include a header of " used
            }
        }
        close(files[i])
    }
}

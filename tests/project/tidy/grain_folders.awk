# Checks the order of the folders that together are the layer `grain`, and that no part includes
# another.
function folder_of(path) {
    sub(path ~ /^parts\// ? "/[^/]*$" : "/.*", "", path)
    return path
}
function rank(folder) {
    sub(/\/.*/, "", folder)
    return index(" commit activation delivery quarantine turn parts ", " " folder " ")
}
FNR == 1 { own = folder_of(substr(FILENAME, length("runtime-lib/grains/src/") + 1)) }
rank(own) && /^#include "/ {
    split($0, quoted, "\"")
    used = folder_of(quoted[2])
    if (used != own && rank(used) >= rank(own))
        print FILENAME ":" FNR ": " own " may not include " used
}

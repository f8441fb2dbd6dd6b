# Defines `corpus FOLDER [N]`, which copies the initial inputs of the fuzz targets into FOLDER:
# every Nth short program of tests/ and examples/, and all inputs that once failed. Source this
# file.
corpus() {
    local root number=0 file
    root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
    while IFS= read -r file; do
        number=$((number + 1))
        cp "$file" "$1/$number-${file##*/}"
    done < <(find "$root/tests" "$root/examples" -name '*.jan' -size -5k |
        grep -v -F "$root/tests/bench/" | sort | sed -n "1~${2:-1}p")
    cp "$root"/tests/compiler/fuzz/found/* "$1"
}

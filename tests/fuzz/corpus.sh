# What the targets start from: the programs of tests/ and examples/ that are short enough, and what
# was found before. To be sourced; `corpus FOLDER [N]` copies them there, of the programs each Nth.
corpus() {
    local root number=0 file
    root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
    while IFS= read -r file; do
        number=$((number + 1))
        cp "$file" "$1/$number-${file##*/}"
    done < <(find "$root/tests" "$root/examples" -name '*.jan' -size -5k | sort |
        sed -n "1~${2:-1}p")
    cp "$root"/tests/fuzz/found/* "$1"
}

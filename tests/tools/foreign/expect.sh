# Adds to the helpers of the driver's tests.
. "$(dirname "$0")/../driver/expect.sh"
limit=240

require_zig() {
    if ! zig=$(command -v "${JANUS_ZIG:-zig}"); then
        echo "skipped: Zig is missing"
        exit 77
    fi
}

# expect_tests FILE: runs the tests of a file. One that is named "fails: TEXT" must fail with
# TEXT in its message, and all others must pass.
expect_tests() {
    local title report
    run test "$1"
    expect_code 1
    while IFS= read -r title; do
        if [[ $title == fails:* ]]; then
            report=$(grep -F -A 1 "FAIL  $title (" output | sed 1d)
            [[ $report == *"${title#fails: }"* ]] || fail "$title: $report"
        elif ! grep -qxF "ok    $title" output; then
            fail "$title: $(grep -F -A 4 "$title" output)"
        fi
    done < <(sed -n 's/^test "\(.*\)" do$/\1/p' "$1")
}

#!/usr/bin/env bash
# links.sh ROOT: checks that every relative link in the Markdown files below ROOT leads to a file or
# folder, and that its anchor names a heading there. Prints `file:line: complaint` for each link
# that does not. Anchors are computed as on GitHub.
set -euo pipefail
export LC_ALL=C

cd "$1"
paths() { find . \( -path ./build -o -name .git \) -prune -o "$@" -print | sed 's|^\./||' | sort; }
mapfile -t pages < <(paths -type f -name '*.md')

# awk first reads the list of all paths from its standard input, and then the pages.
paths | awk '
    function anchor_of(heading) {
        sub(/^#+ +/, "", heading)
        sub(/ +$/, "", heading)
        gsub(/\]\([^)]*\)/, "", heading)
        gsub(/\342[\200-\277][\200-\277]/, "", heading) # dashes, quotes and arrows in UTF-8
        gsub(/[^-_ A-Za-z0-9\200-\377]/, "", heading)
        gsub(/ /, "-", heading)
        return tolower(heading)
    }
    function resolve(page, path,    parts, count, kept, depth, i, result) {
        sub(/[^\/]*$/, "", page)
        count = split(page path, parts, "/")
        for (i = 1; i <= count; ++i) {
            if (parts[i] == ".." && depth > 0 && kept[depth] != "..") --depth
            else if (parts[i] != "." && parts[i] != "") kept[++depth] = parts[i]
        }
        for (i = 1; i <= depth; ++i) result = result (i > 1 ? "/" : "") kept[i]
        return depth ? result : "."
    }
    function add_link(link) {
        if (link ~ /^[a-z]+:/) return
        links[++total] = link
        page_of[total] = FILENAME
        line_of[total] = FNR
    }
    NR == FNR { exists[$0]; next }
    FNR == 1 { in_fence = 0 }
    /^ *```/ { in_fence = !in_fence; next }
    in_fence { next }
    /^#+ / {
        anchor = FILENAME "#" anchor_of($0)
        anchors[anchor (repeats[anchor] ? "-" repeats[anchor] : "")]
        ++repeats[anchor]
    }
    /^\[[^]]+\]: +[^ ]+$/ { add_link($NF) }
    {
        gsub(/`[^`]*`/, "")
        while (match($0, /\]\([^) ]+\)/)) {
            add_link(substr($0, RSTART + 2, RLENGTH - 3))
            $0 = substr($0, RSTART + RLENGTH)
        }
    }
    END {
        for (n = 1; n <= total; ++n) {
            split(links[n], link, "#")
            target = link[1] == "" ? page_of[n] : resolve(page_of[n], link[1])
            if ((target "/README.md") in exists) target = target "/README.md"
            if (!(target in exists)) complaint = "there is no " target
            else if (link[2] != "" && target ~ /\.md$/ && !((target "#" link[2]) in anchors))
                complaint = target " has no heading #" link[2]
            else continue
            print page_of[n] ":" line_of[n] ": " complaint
            failed = 1
        }
        exit failed
    }' - "${pages[@]}"

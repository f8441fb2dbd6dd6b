# Draws the README's chart from the --json files of `bench service peers` and `bench durable
# transfers`.
#   awk -f plot.awk FILE... >durable.svg

BEGIN {
    FS = "\""
    title[1] = "Durable writes over HTTP, per second"
    title[2] = "Exactly-once transfers over HTTP, per second"
    label["now"] = "Janus, SQLite"
    label["workerd"] = "Durable Objects (workerd)"
    label["restate"] = "Restate"
    row_height = 22
    bar_start = 180
    max_bar_width = 480
}

function add_bar(panel,    name, row) {
    name = substr($4, index($4, ": ") + 2)
    row = ++rows[panel]
    names[panel, row] = name in label ? label[name] : name
    rates[panel, row] = substr($7, 3) + 0
    if (rates[panel, row] > max_rate[panel]) max_rate[panel] = rates[panel, row]
}

$4 ~ /^one node: / && $4 !~ /before$/ { add_bar(1) }
$4 ~ /^over HTTP: / { add_bar(2) }

function with_commas(number) {
    if (number < 1000) return sprintf("%d", number)
    return with_commas(int(number / 1000)) sprintf(",%03d", number % 1000)
}

function print_panel(panel, y,    row, width) {
    printf "<text x=\"8\" y=\"%d\" font-size=\"14\">%s</text>\n", y, title[panel]
    for (row = 1; row <= rows[panel]; ++row) {
        y += row_height
        width = max_bar_width * rates[panel, row] / max_rate[panel]
        printf "<text x=\"%d\" y=\"%d\" text-anchor=\"end\">%s</text>\n",
            bar_start - 8, y, names[panel, row]
        printf "<rect x=\"%d\" y=\"%d\" width=\"%.0f\" height=\"16\" fill=\"%s\"/>\n",
            bar_start, y - 12, width, names[panel, row] ~ /^Janus/ ? "#2b6cb0" : "#a0aec0"
        printf "<text x=\"%d\" y=\"%d\">%s</text>\n",
            bar_start + width + 6, y, with_commas(rates[panel, row])
    }
}

END {
    if (!rows[1] || !rows[2]) {
        print "bench: the chart needs the results of both peers and transfers" >"/dev/stderr"
        exit 2
    }
    printf "<svg xmlns=\"http://www.w3.org/2000/svg\" font-family=\"sans-serif\" " \
           "font-size=\"12\" viewBox=\"0 0 730 %d\">\n", (rows[1] + rows[2] + 4) * row_height
    print "<rect width=\"100%\" height=\"100%\" fill=\"white\"/>"
    print_panel(1, row_height)
    print_panel(2, (rows[1] + 3) * row_height)
    print "</svg>"
}

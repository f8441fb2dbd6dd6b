# Whether a history of appends to lists is linearizable. Its lines, in the order of real time:
#   call append|length LIST ID .
#   done append|length LIST ID LENGTH .     a call without this line may take effect at any later time
#   has entry LIST ID .                     at the end: the lists, in order
# A line without its dot was cut off by a kill. The lists give the one possible order of the appends,
# so nothing is searched for (Kingsbury and Alvaro, "Elle", 2020). Prints how many appends were
# acknowledged, or what is wrong.
function wrong(text) {
    print "list " list ", call " id ": " text
    exit failed = 1
}

$NF != "." { next }
{ list = $3; id = $4 }
$1 == "call" {
    kind[list, id] = $2
    seen_before[list, id] = seen[list] + 0
}
$1 == "done" {
    if ($5 < seen_before[list, id]) wrong("a stale answer")
    answer[list, id] = $5 + 0
    if ($5 > seen[list]) seen[list] = $5 + 0
}
$1 == "has" {
    if (kind[list, id] != "append") wrong("never asked for")
    if ((list, id) in position) wrong("done twice")
    at = position[list, id] = ++size[list]
    if (at <= seen_before[list, id]) wrong("stands before what was seen before it began")
}
END {
    if (failed) exit 1
    for (call in answer) {
        split(call, parts, SUBSEP)
        list = parts[1]
        id = parts[2]
        if (kind[call] == "append" && !(call in position)) wrong("acknowledged and lost")
        if (kind[call] == "append" && position[call] != answer[call]) wrong("in another place")
        if (answer[call] > size[list]) wrong("has seen what was lost")
        acknowledged += kind[call] == "append"
    }
    print acknowledged + 0
}

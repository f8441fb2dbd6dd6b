# Plots the output of overload.sh. The variable `svg` names the picture, and `builds` lists the
# data files. Their columns are the load and the goodput, relative to the capacity, and the p99.
set terminal svg size 860, 320 dynamic font "sans-serif,12" background "white"
set output svg
set multiplot layout 1, 2
set border 3
set tics nomirror
set grid ytics linecolor "#dddddd" dashtype solid
set linetype 1 linecolor "#2b6cb0" linewidth 2 pointtype 7 pointsize 0.6
set linetype 2 linecolor "#dd8452" linewidth 2 pointtype 5 pointsize 0.6
set xlabel "Offered load, as a multiple of the capacity"
set xrange [0:*]
name(build) = build eq "now" ? "this build" : "older build"

set title "Goodput, as a percentage of the capacity"
set yrange [0:*]
set key right center
plot for [build in builds] build.".points" using 1:(100 * $2) with linespoints title name(build)

set title "p99 of successful requests, in ms"
set yrange [0:1.1 * timeout]
set key right bottom
plot for [build in builds] build.".points" using 1:3 with linespoints title name(build), \
    timeout with lines linecolor "#888888" dashtype 2 title "timeout"
unset multiplot

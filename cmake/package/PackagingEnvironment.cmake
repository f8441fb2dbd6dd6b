# CPack reads this file before it runs the install rules. The variable keeps them from precompiling
# the runtime's headers in the staging folder; see JanusInstall.cmake.
set(ENV{JANUS_PACKAGING} 1)

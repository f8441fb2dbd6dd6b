#!/bin/sh
# Prints how it was called, and fails if FAILING is its name.
echo "$0 $* ${JANUS_TOOLCHAIN:-}"
[ "${0##*/}" != "${FAILING:-}" ]

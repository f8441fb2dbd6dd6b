#!/usr/bin/env bash
# shop.sh SHOP: checks that `./dev demo cluster` shows each cart on its node, and finally all carts
# on the surviving node.
set -euo pipefail
shown=$(bash "$(dirname "$0")/../../../examples/deployment/demo.sh" "$1")
echo "$shown"
[[ $shown != *failed* && $shown == *"is at http://127.0.0.1:"*"/#token="* &&
    $shown == *"(b) [ann: apples, pears]"* &&
    $shown == *"(a) [ann: apples, pears] [bob: bread] [eve: eggs]"* ]]

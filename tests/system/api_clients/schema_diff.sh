#!/usr/bin/env bash
# schema_diff.sh JANUSC: `janusc schema diff` reports each change that breaks a deployed page.
set -uo pipefail
janusc=$1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" && mkdir new || exit 2

cat >shop.jan <<'JANUS'
enum Size { Small, Large }
enum Price { Free, Fixed { cents: i64 } }
struct Item { title: String, count: i32, price: Price, parts: [Item] }
struct Wish { size: Size, amount: u16, remark: ?String }
struct Sign { text: String }
message ShopMsg {
    Order { wish: Wish }, Close, Hidden, Items(Reply[[Item]]), Best(Reply[Item]),
    Hang { sign: Sign }, Paint { text: String, is_bold: bool = false }, Window(Reply[Sign]),
}

@expose(calls: [.Order, .Hang, .Paint, .Close], views: [.Items, .Best, .Window])
@name("shop.Shop")
grain Shop(name: String) implements ShopMsg do
    var orders := 0
    on_authorize do true end
    receive do
        | Items(reply) => reply.send([])
        | Best(_) | Window(_) => panic("there is none")
        | _ => orders += 1
    end
end

func main() -> !void do
    http.serve(0, |request| http.api(request, [Shop], |_| Caller { id: "" }, prefix: "/v1"))?
end
JANUS
"$janusc" schema show shop.jan >deployed.json || exit 1

failed=0
# Applies a sed script, and compares the lines about clients with the remaining arguments.
expect() {
    sed -E "$1" shop.jan >new/shop.jan
    local said code wanted
    said=$("$janusc" schema diff deployed.json new/shop.jan 2>&1)
    code=$?
    said=$(grep -E 'deployed pages|to clients|error\[' <<<"$said" | sed 's/; this breaks.*//')
    wanted=$(printf '%s\n' "${@:2}")
    if [[ $said != "$wanted" || ($wanted == *error:* && $code != 1) ]]; then
        printf 'after %s, with exit code %s:\n%s\nexpected:\n%s\n\n' "$1" "$code" "$said" "$wanted"
        failed=1
    fi
}

expect 's/orders := 0/orders := 1/'
expect 's/amount: u16/amount: u64/; s/count: i32/count: i64/; s/size: Size/size: ?Size/'
expect 's/title:/@was("title") @json("title") label:/'
expect 's/title:/@was("title") label:/' \
    'error: Shop.Items.reply[].title: is no longer sent (a renamed field needs @json("title"))' \
    'note: Shop.Items.reply[].label: is newly exposed to clients'
expect 's/remark:/@was("remark") comment:/' \
    'error: Shop.Order.wish.remark: is no longer accepted (a renamed field needs @json("remark"))' \
    'note: Shop.Order.wish.comment: is newly exposed to clients'
expect 's/amount: u16/&, colour: String, gift: bool = false/' \
    'error: Shop.Order.wish.colour: is new, and has no default' \
    'note: Shop.Order.wish.gift: is newly exposed to clients'
expect 's/, is_bold: bool = false//' \
    'error: Shop.Paint.is_bold: is no longer accepted (a renamed field needs @json("is_bold"))'
sent_back='if deployed pages send this value back as'
expect 's/Sign \{ text: String/&, width: u8 = 1/' \
    'note: Shop.Hang.sign.width: is newly exposed to clients' \
    'note: Shop.Window.reply.width: is newly exposed to clients' \
    "note: Shop.Window.reply.width: is refused by the old version $sent_back Shop.Hang.sign" \
    "note: Shop.Window.reply.width: is refused $sent_back Shop.Paint"
expect 's/amount: u16/amount: i16/' 'error: Shop.Order.wish.amount: accepts fewer integers'
expect 's/remark: \?/remark: /' 'error: Shop.Order.wish.remark: may no longer be missing'
expect 's/count: i32/count: u64/' \
    'error: Shop.Items.reply[].count: was an integer, is an integer in a string'
expect 's/Reply\[Item\]/Reply[?Item]/' 'error: Shop.Best.reply: may now be null'
expect 's/cents: i64/cents: f64/' \
    'error: Shop.Items.reply[].price.Fixed.cents: was an integer, is a float'
expect 's/Small, //' \
    'error: Shop.Order.wish.size.Small: is gone (a renamed case needs @json("Small"))'
new_case='is newly exposed to clients; deployed pages do not know this case'
expect 's/Free, /Free, Auction, /' "note: Shop.Items.reply[].price.Auction: $new_case"
expect 's/Free, /@was("Free") Gratis, /' "note: Shop.Items.reply[].price.Gratis: $new_case" \
    'error: Shop.Items.reply[].price.Free: is gone (a renamed case needs @json("Free"))'
expect 's/, \.Close/, .Hidden/' 'error: Shop.Close: is no longer exposed' \
    'note: Shop.Hidden: is newly exposed to clients'
expect 's/\.Close\], views: \[\.Items, /.Close, .Items], views: [/' \
    'error: Shop.Items: was a live view, is a call'
expect 's/name: String\)/name: String, floor: i64)/' 'error: Shop.key: had 1 parts, has 2'
expect 's,/v1,/v2,' 'error: Shop: has moved from /v1 to /v2'
expect 's/^@name/@persist(.interval(100.millis)) @name/; s/var orders/@transient &/' \
    'error: Shop: is no longer stored after every turn, so it refuses repeatable calls'
expect 's/grain Shop/grain Store/; s/\[Shop\]/[Store]/; s/, \.Hang.*\.Close\], views: .*/])/' \
    'error: Shop: is no longer exposed under this name' \
    'note: Store.Order: is newly exposed to clients'
expect 's/http\.api\(.*"\/v1"\)/http.response(200)/' \
    'error: Shop: is no longer exposed under this name'
exit "$failed"

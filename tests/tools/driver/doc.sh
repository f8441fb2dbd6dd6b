#!/usr/bin/env bash
# `janusc doc` turns the `///` comments of a program into linked pages, and overwrites nothing else.
set -uo pipefail
. "$(dirname "$0")/expect.sh"

mkdir -p src/stock
printf '[project]\nname = "shop"\nentry = "src/main.jan"\n' >janus.toml
cat >src/main.jan <<'TEXT'
//! A shop that keeps a **cart** for each customer.
import stock.items

/// What a `Cart` can be asked to do.
message CartMsg {
    /// Puts an item into the cart.
    Add { item: Item, count: i64 },
    Total(Reply[i64]),  /// Returns the price in cents.
}

/// The cart of one customer. See `items.price_of`, but not `missing`.
///
/// # Example
///
/// ```janus
/// Cart("ada").ask(.Total)  // 1 < 2
/// ```
@persist(.turn)
grain Cart(customer: String) implements CartMsg do
    /// The price so far.
    var total: i64 := 0

    receive do
        /// Ignores counts below one.
        | Add { count } when count < 1 => do end
        | Add { item, count } => total += items.price_of(item) * count
        | Total(reply) => reply.send(total)
    end
end

// This ordinary comment is not documentation.
/// Shows <b>tags</b> & ![a picture](https://example.org/a.png) and [a link](javascript:void(0)).
func main() do
    println("the body")
end

test "the tests are left out" do end
TEXT
cat >src/stock/items.jan <<'TEXT'
/// Something for sale.
pub struct Item {
    /// In cents.
    price: i64,
}

impl Item {
    /// Returns whether it costs nothing.
    func is_free(self) -> bool do self.price == 0 end
}

pub func price_of(
    item: Item,  // a remark
    label: String = "<none>",
) -> i64 do
    return item.price
end

/// Is private.
func discount() -> i64 do undefined_name end
TEXT

has() { # FILE TEXT...
    for text in "${@:2}"; do
        grep -qF -- "$text" "$1" || fail "$1 lacks: $text"
    done
}
lacks() { # FILE TEXT...
    for text in "${@:2}"; do
        ! grep -qF -- "$text" "$1" || fail "$1 has: $text"
    done
}

# The undefined name does not matter, because only the syntax is read.
run doc
expect_code 0
expect_output doc/index.html
main=doc/modules/main.html items=doc/modules/stock.items.html
has doc/index.html '<h1>shop</h1>' '<p>A shop that keeps a cart for each customer.</p>' \
    '<a href="modules/stock.items.html#Item">Item</a></code><span>Something for sale.</span>'
has $main '<strong>cart</strong>' 'prefers-color-scheme: dark' '<h4>Example</h4>' \
    'item: <a href="stock.items.html#Item">Item</a>' '<code>missing</code>' \
    '<a href="stock.items.html#price_of"><code>items.price_of</code></a>' \
    'Messages of <a href="main.html#CartMsg">' 'Implemented by <code><a href="main.html#Cart">' \
    '>persist</span>(.turn)' '<p>The price so far.</p>' '<p>Ignores counts below one.</p>' \
    '// 1 &lt; 2</span>' '&lt;b&gt;tags&lt;/b&gt; &amp; <a href="https://example.org/a.png">'
lacks $main '<b>' '<img' 'javascript:' 'the body' 'ordinary comment' 'left out' 'total +='
[ "$(grep -c '<p>Returns the price in cents.</p>' $main)" = 2 ] ||
    fail "a case is not documented both at its message type and at its grain"
has $items '<p>In cents.</p>' 'id="Item.is_free"' '&quot;&lt;none&gt;&quot;' '    item: <a href='
lacks $items 'a remark' discount

for page in doc/index.html doc/modules/*; do
    for link in $(grep -o 'href="[^":]*"' "$page" | cut -d'"' -f2); do
        target=$(dirname "$page")/${link%#*}
        [ -f "$target" ] || fail "$page links to the missing $link"
        [[ $link != *'#'* ]] || has "$target" "id=\"${link#*#}\""
    done
done

run doc --private -o other
has other/modules/stock.items.html '<p>Is private.</p>'

# A folder stands for its project, or else for all sources below it.
mkdir -p src/.hidden empty
echo 'func (' >src/.hidden/broken.jan
echo 'func alone() do end' >src/unused.jan
pages() { LC_ALL=C ls "$1/modules" | xargs; }
run doc src/ -o all
expect_code 0
has all/index.html '<h1>src</h1>'
has all/modules/main.html 'item: <a href="stock.items.html#Item">Item</a>'
[ "$(pages all)" = "main.html stock.items.html unused.html" ] || fail "the pages: $(pages all)"
cd empty
run doc .. -o ../project
has ../project/index.html '<h1>shop</h1>'
[ "$(pages ../project)" = "main.html stock.items.html" ] || fail "the pages: $(pages ../project)"
run check ..
expect_code 1 "../src/stock/items.jan:" undefined_name
run doc .
expect_code 2 "the folder '.' contains no .jan file"
cd ..

# The page of a removed module goes, and the user's own files stay.
echo mine >doc/modules/notes.html
echo 'func main() do end' >src/main.jan
run doc
[ "$(ls doc/modules | xargs)" = "main.html notes.html" ] || fail "the pages: $(ls doc/modules)"
echo mine >doc/index.html
run doc
expect_code 2 "'doc/index.html' was not written by" "-o"
has doc/index.html mine

run doc -o /dev/null/pages
expect_code 2 "name a folder that can be written"
echo 'func (' >broken.jan
run doc broken.jan -o never
expect_code 1 "broken.jan:1"
[ ! -e never ] || fail "pages were written for a file with a syntax error"

finish

// A stateless service with the order of examples/marketplace in plain SQL: three signed requests
// with sequence numbers, one call of the payment provider and five commits. Its argument is the URL
// of an empty database, and it reads the marketplace's settings from the environment.
//
// The service does less than the marketplace, which favours Go. It checks no password, price or
// stock, cannot end a session, orders one unit of each product, and exits at any error instead of
// undoing the order.
package main

import (
	"crypto/hmac"
	"crypto/sha256"
	"database/sql"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	_ "github.com/lib/pq"
)

// All of them stay open, so that each statement is prepared only once on each.
const connections = 16

// The stock has an index, because the marketplace keeps one for its catalogue.
const schema = `
	CREATE TABLE carts (buyer text PRIMARY KEY, lines jsonb DEFAULT '[]', sequence int DEFAULT 0,
		latest uuid);
	CREATE TABLE products (name text PRIMARY KEY, price int, stock int, reserved int DEFAULT 0,
		sold int DEFAULT 0);
	CREATE TABLE orders (id uuid PRIMARY KEY, buyer text, lines jsonb, status text, due timestamptz);
	CREATE INDEX ON products (stock);
	CREATE INDEX ON orders (due) WHERE due IS NOT NULL`

// The products of the order `o` are locked in the order of their names, so orders do not deadlock.
const lockedProducts = `(SELECT name FROM products WHERE name = ANY (ARRAY(
	SELECT l->>'product' FROM o, jsonb_array_elements(o.lines) l)) ORDER BY name FOR UPDATE)`

var statements = map[string]string{
	"sign in": "INSERT INTO carts (buyer) VALUES ($1) RETURNING buyer",
	"offer":   "INSERT INTO products VALUES ($1, $2, $3) RETURNING name",
	"put": `UPDATE carts SET lines = lines || $3::jsonb, sequence = $2
		WHERE buyer = $1 AND sequence < $2 RETURNING ''`,
	"check out": `WITH o AS (INSERT INTO orders SELECT gen_random_uuid(), buyer, lines, 'paying', now()
			FROM carts WHERE buyer = $1 AND sequence < $2 RETURNING id, lines),
		p AS (UPDATE products SET stock = stock - 1, reserved = reserved + 1
			WHERE name IN ` + lockedProducts + `)
		UPDATE carts SET lines = '[]', sequence = $2, latest = o.id FROM o
		WHERE buyer = $1 RETURNING latest`,
	"paid": "UPDATE orders SET status = 'packing' WHERE id = $1 RETURNING ''",
	"shipped": `WITH o AS (UPDATE orders SET status = 'shipped', due = NULL
			WHERE id = $1 RETURNING lines)
		UPDATE products SET sold = sold + 1, reserved = reserved - 1
		WHERE name IN ` + lockedProducts + ` RETURNING ''`,
	"overdue": "SELECT count(*) FROM orders WHERE due < now() - interval '10 s'",
}

var sessionKey = []byte(os.Getenv("JANUS_SESSION_KEY"))
var providerURL = os.Getenv("JANUS_PROVIDER_URL")
var packingTime = must(time.ParseDuration(os.Getenv("JANUS_PACKING_TIME")))

type service map[string]*sql.Stmt

func (prepared service) query(name string, arguments ...any) string {
	var result string
	if err := prepared[name].QueryRow(arguments...).Scan(&result); err != nil {
		log.Fatalf("%s: %v", name, err)
	}
	return result
}

func (prepared service) fulfil(order string) {
	url := providerURL + "/payments/" + order
	charge := must(http.NewRequest(http.MethodPut, url, strings.NewReader("10")))
	must(http.DefaultClient.Do(charge)).Body.Close()
	prepared.query("paid", order)
	time.Sleep(packingTime)
	prepared.query("shipped", order)
}

func sessionOf(user string) string {
	mac := hmac.New(sha256.New, sessionKey)
	io.WriteString(mac, user)
	return user + "." + hex.EncodeToString(mac.Sum(nil))
}

// The paths are /sign-in, /api/Product/USER/NAME/Offer, /api/Cart/USER/Put and
// /api/Cart/USER/CheckOut.
func (prepared service) ServeHTTP(response http.ResponseWriter, request *http.Request) {
	var body struct {
		Name     string `json:"name,omitempty"`
		Seller   string `json:"seller"`
		Product  string `json:"product"`
		Quantity int    `json:"quantity"`
		Price    int    `json:"price"`
	}
	if err := json.NewDecoder(request.Body).Decode(&body); err != nil {
		log.Fatal(err)
	}
	if request.URL.Path == "/sign-in" {
		session := sessionOf(prepared.query("sign in", body.Name))
		http.SetCookie(response, &http.Cookie{Name: "session", Value: session, HttpOnly: true})
		return
	}
	segments := strings.Split(request.URL.Path, "/")[1:]
	user, sequence := segments[2], request.Header.Get("Janus-Sequence")
	if !hmac.Equal([]byte(must(request.Cookie("session")).Value), []byte(sessionOf(user))) {
		response.WriteHeader(http.StatusForbidden)
		return
	}
	switch segments[len(segments)-1] {
	case "Offer":
		prepared.query("offer", segments[3], body.Price, body.Quantity)
	case "Put":
		prepared.query("put", user, sequence, string(must(json.Marshal(body))))
	case "CheckOut":
		order := prepared.query("check out", user, sequence)
		go prepared.fulfil(order)
		json.NewEncoder(response).Encode(order)
	default:
		http.NotFound(response, request)
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	database := must(sql.Open("postgres", os.Args[1]))
	database.SetMaxOpenConns(connections)
	database.SetMaxIdleConns(connections)
	must(database.Exec(schema))
	prepared := service{}
	for name, text := range statements {
		prepared[name] = must(database.Prepare(text))
	}
	// A real service needs this scan to continue orders after a crash, so its cost counts.
	go func() {
		for range time.Tick(time.Second) {
			prepared.query("overdue")
		}
	}()
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	fmt.Printf("listening on http://%s\n", listener.Addr())
	log.Fatal(http.Serve(listener, prepared))
}

// A stateless service with the routes of transfers.jan. Each request is one prepared statement, and
// so one round trip and one transaction. Its argument is the URL of the database. Two further
// arguments, a route and its statement, replace those routes.
package main

import (
	"database/sql"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"

	_ "github.com/lib/pq"
)

// All of them stay open, so that each statement is prepared only once on each.
const connections = 16

var statements = map[string]string{
	"read": "SELECT balance FROM accounts WHERE id = $1",
	"write": `INSERT INTO accounts AS a VALUES ($1, 1)
		ON CONFLICT (id) DO UPDATE SET balance = a.balance + 1 RETURNING 'ok'`,
	// The index yields both rows in the order of their ids, so transfers do not deadlock.
	"transfer": `UPDATE accounts SET balance = balance - (id = $1)::int + (id = $2)::int
		WHERE id IN ($1, $2) RETURNING 'ok'`,
	"total": "SELECT sum(balance) FROM accounts WHERE id = ANY (string_to_array($1, ' ')::int8[])",
}

type service map[string]*sql.Stmt

func (prepared service) ServeHTTP(response http.ResponseWriter, request *http.Request) {
	segments := strings.Split(request.URL.Path, "/")[1:]
	var arguments []any
	for _, segment := range segments[1:] {
		arguments = append(arguments, segment)
	}
	if request.Method == http.MethodPost {
		body, _ := io.ReadAll(request.Body)
		arguments = append(arguments, string(body))
	}
	var result string
	if err := prepared[segments[0]].QueryRow(arguments...).Scan(&result); err != nil {
		http.Error(response, err.Error(), http.StatusInternalServerError)
		return
	}
	io.WriteString(response, result)
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	database := must(sql.Open("postgres", os.Args[1]+"&enable_bitmapscan=off"))
	database.SetMaxOpenConns(connections)
	database.SetMaxIdleConns(connections)
	if len(os.Args) > 2 {
		statements = map[string]string{os.Args[2]: os.Args[3]}
	}
	prepared := service{}
	for name, text := range statements {
		prepared[name] = must(database.Prepare(text))
	}
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	fmt.Printf("listening on http://%s\n", listener.Addr())
	log.Fatal(http.Serve(listener, prepared))
}

// The Go version of server.jan, with net/http and gorilla/websocket. Each member has a reader and a
// writer goroutine.
package main

import (
	"fmt"
	"net"
	"net/http"
	"sync"

	"github.com/gorilla/websocket"
)

var members = map[chan []byte]*websocket.Conn{}
var lock sync.Mutex

func attend(socket *websocket.Conn) {
	outbox := make(chan []byte, 256)
	lock.Lock()
	members[outbox] = socket
	lock.Unlock()
	go func() {
		for text := range outbox {
			socket.WriteMessage(websocket.TextMessage, text)
		}
	}()
	for {
		_, text, err := socket.ReadMessage()
		lock.Lock()
		if err != nil {
			delete(members, outbox)
			close(outbox)
			lock.Unlock()
			return
		}
		for other, slow := range members {
			select {
			case other <- text:
			default:
				slow.Close()
			}
		}
		lock.Unlock()
	}
}

func main() {
	listener, _ := net.Listen("tcp", "127.0.0.1:0")
	fmt.Println(listener.Addr().(*net.TCPAddr).Port)
	http.Serve(listener, http.HandlerFunc(func(answer http.ResponseWriter, request *http.Request) {
		if request.URL.Path != "/room" {
			answer.Header().Set("Content-Type", "text/plain; charset=utf-8")
			answer.Write([]byte("hello"))
		} else if socket, err := new(websocket.Upgrader).Upgrade(answer, request, nil); err == nil {
			go attend(socket)
		}
	}))
}

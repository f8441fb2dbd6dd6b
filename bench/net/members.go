// Members of a room. They say "ready", then one of them speaks. At the end they print the deliveries,
// their 99th percentile in milliseconds, and how many of them were dropped.
package main

import (
	"flag"
	"fmt"
	"io"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
)

var (
	count    = flag.Int64("members", 1000, "who read")
	deaf     = flag.Bool("deaf", false, "one more never reads")
	window   = flag.Int64("window", 0, "messages under way")
	rate     = flag.Float64("rate", 0, "or else deliveries a second")
	duration = flag.Duration("for", 2*time.Second, "")

	begun              = time.Now()
	delivered, dropped atomic.Int64
	delays             [10000]atomic.Int64 // by tenths of a millisecond
	heard              = make(chan bool, 1<<20)
)

func join() *websocket.Conn {
	socket, _, err := websocket.DefaultDialer.Dial(flag.Arg(0), nil)
	if err != nil {
		panic(err)
	}
	return socket
}

func listen(socket *websocket.Conn) {
	text := make([]byte, 64)
	for {
		_, message, err := socket.NextReader()
		if err != nil {
			dropped.Add(1)
			return
		}
		io.ReadFull(message, text)
		sent, _ := strconv.Atoi(string(text[52:]))
		if delay := (int(time.Since(begun).Microseconds()) - sent) / 100; delay < len(delays) {
			delays[delay].Add(1)
		}
		if delivered.Add(1)%*count == 0 {
			heard <- true
		}
	}
}

func main() {
	flag.Parse()
	var speaker *websocket.Conn
	for i := int64(0); i < *count; i++ {
		speaker = join()
		go listen(speaker)
	}
	if *deaf {
		defer join().Close()
	}
	time.Sleep(100 * time.Millisecond)
	fmt.Println("ready")
	start := time.Now()
	for said := int64(0); time.Since(start) < *duration && (*window > 0 || *rate > 0); said++ {
		if *rate > 0 {
			time.Sleep(time.Duration(float64(said**count) / *rate * 1e9) - time.Since(start))
		} else if said >= *window {
			<-heard
		}
		speaker.WriteMessage(websocket.TextMessage, fmt.Appendf(nil, "%064d", time.Since(begun).Microseconds()))
	}
	time.Sleep(*duration - time.Since(start))
	all, delay := delivered.Load(), 0
	for sum := int64(0); sum < all*99/100 && delay < len(delays); delay++ {
		sum += delays[delay].Load()
	}
	fmt.Println(all, float64(delay)/10, dropped.Load())
}

// A TCP proxy that makes a server seem far away. Its arguments are the server's port on this machine
// and the time that it adds to each round trip, such as 2ms.
package main

import (
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"syscall"
	"time"
)

type piece struct {
	bytes []byte
	due   time.Time
}

// Reading continues during a delay, so that the delays of pipelined requests overlap.
func copyLate(to net.Conn, from net.Conn, delay time.Duration) {
	pieces := make(chan piece, 1024)
	go func() {
		defer close(pieces)
		for buffer := make([]byte, 1<<16); ; {
			size, err := from.Read(buffer)
			if err != nil {
				return
			}
			pieces <- piece{append([]byte(nil), buffer[:size]...), time.Now().Add(delay)}
		}
	}()
	for next := range pieces {
		// Go's own timers may be a millisecond late.
		for rest := time.Until(next.due); rest > 0; rest = time.Until(next.due) {
			pause := syscall.NsecToTimespec(rest.Nanoseconds())
			syscall.Nanosleep(&pause, nil)
		}
		to.Write(next.bytes)
	}
	to.Close()
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	delay := must(time.ParseDuration(os.Args[2]))
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	fmt.Printf("listening on port %d\n", listener.Addr().(*net.TCPAddr).Port)
	for {
		client := must(listener.Accept())
		server := must(net.Dial("tcp", "127.0.0.1:"+os.Args[1]))
		go copyLate(server, client, delay)
		go func() {
			io.Copy(client, server)
			client.Close()
		}()
	}
}

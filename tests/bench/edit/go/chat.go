// The Go version of ../chat, used to compare build times.
package main

import (
	"errors"
	"fmt"
)

type guest struct {
	hear  chan string
	heard chan []string
}

func newGuest() guest {
	g := guest{make(chan string), make(chan []string)}
	go func() {
		var lines []string
		for {
			select {
			case line := <-g.hear:
				lines = append(lines, line)
			case g.heard <- lines:
			}
		}
	}()
	return g
}

type request struct {
	kind, name, text string
	guest            guest
}

func room(requests chan request, answers chan error) {
	guests := map[string]guest{}
	tell := func(speaker, line string) {
		for name, g := range guests {
			if name != speaker {
				g.hear <- line
			}
		}
	}
	for r := range requests {
		var err error
		_, known := guests[r.name]
		switch {
		case r.kind == "join" && known:
			err = errors.New("name_taken")
		case r.kind == "join":
			guests[r.name] = r.guest
		case !known:
			err = errors.New("not_a_member")
		case r.kind == "say":
			tell(r.name, r.name+": "+r.text)
		default:
			delete(guests, r.name)
			tell(r.name, r.name+" leaves")
		}
		answers <- err
	}
}

func main() {
	requests, answers := make(chan request), make(chan error)
	go room(requests, answers)
	ann, bob := newGuest(), newGuest()
	for _, r := range []request{{"join", "ann", "", ann}, {"join", "bob", "", bob},
		{"say", "ann", "edited", ann}, {"say", "bob", "hi ann", bob}, {"say", "eve", "me too!", ann},
		{"join", "bob", "", ann}, {"leave", "bob", "", bob}} {
		requests <- r
		fmt.Println(r.kind, r.name, <-answers)
	}
	fmt.Println(<-ann.heard, <-bob.heard)
}

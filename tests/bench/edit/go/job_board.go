// The Go version of edit/job_board without its store, used to compare build times.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
)

type job struct {
	Text, State     string
	Attempts, Words int
}

var (
	lock    sync.Mutex
	jobs    []*job
	working sync.WaitGroup
)

func work(j *job) {
	defer working.Done()
	lock.Lock()
	defer lock.Unlock()
	for j.State = "Failed"; j.Attempts < 3 && j.State != "Done"; j.Attempts++ {
		if j.Words = len(strings.Fields(j.Text)); j.Words > 0 {
			j.State = "Done"
		}
	}
}

func answer(w http.ResponseWriter, r *http.Request) {
	lock.Lock()
	defer lock.Unlock()
	id, _ := strconv.Atoi(strings.TrimPrefix(r.URL.Path, "/jobs/"))
	switch {
	case r.Method == "POST":
		text, _ := io.ReadAll(r.Body)
		jobs = append(jobs, &job{Text: string(text), State: "Open"})
		working.Add(1)
		go work(jobs[len(jobs)-1])
		json.NewEncoder(w).Encode(len(jobs))
	case r.URL.Path == "/summary":
		counts := map[string]int{}
		for _, j := range jobs {
			counts[j.State]++
		}
		json.NewEncoder(w).Encode(counts)
	case id > 0 && id <= len(jobs):
		json.NewEncoder(w).Encode(jobs[id-1])
	default:
		http.Error(w, "edited", 404)
	}
}

func show(response *http.Response, err error) {
	if err != nil {
		panic(err)
	}
	body, _ := io.ReadAll(response.Body)
	fmt.Print(response.StatusCode, " ", string(body))
}

func main() {
	listener, _ := net.Listen("tcp", "127.0.0.1:0")
	go http.Serve(listener, http.HandlerFunc(answer))
	home := "http://" + listener.Addr().String()
	for _, text := range []string{"one two three", "", "four five"} {
		show(http.Post(home+"/jobs", "text/plain", strings.NewReader(text)))
	}
	working.Wait()
	for _, path := range []string{"/jobs/1", "/jobs/2", "/jobs/9", "/summary"} {
		show(http.Get(home + path))
	}
}

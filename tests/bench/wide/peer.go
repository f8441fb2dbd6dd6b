// The peers of library.jan in Go. programs.py describes the arguments and the result.
package main

import (
	"bufio"
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
	"unicode"
	"unicode/utf8"
)

type Item struct {
	Sku      string `json:"sku"`
	Quantity int    `json:"quantity"`
	Cents    int    `json:"cents"`
}

type Order struct {
	Id       int    `json:"id"`
	Customer string `json:"customer"`
	Paid     bool   `json:"paid"`
	Items    []Item `json:"items"`
}

var (
	data    []byte
	text    string
	lines   []string
	numbers []int
	times   []time.Time
	orders  []Order
	berlin  = must(time.LoadLocation("Europe/Berlin"))
	server  = os.Getenv("SERVER")
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func mix(sum, value int) int { return (sum*31 + value) & 0xffffff }

func sum[T any](list []T, term func(T) int) (total int) {
	for _, each := range list {
		total += term(each)
	}
	return
}

func join[T any](list []T, format func(T) string) string {
	parts := make([]string, len(list))
	for i, each := range list {
		parts[i] = format(each)
	}
	return strings.Join(parts, ";")
}

func scan(file *os.File) (total int) {
	for scanner := bufio.NewScanner(file); scanner.Scan(); {
		total += len(scanner.Text())
	}
	file.Close()
	return
}

func sumOfSquares(limit int) int {
	var group sync.WaitGroup
	slots, squares := make(chan struct{}, limit), make([]int, len(numbers))
	for i, n := range numbers {
		group.Add(1)
		slots <- struct{}{}
		go func(i, n int) { squares[i] = n * n % 1000; <-slots; group.Done() }(i, n)
	}
	group.Wait()
	return sum(squares, func(n int) int { return n })
}

func bodyOf(response *http.Response, err error) []byte {
	defer must(response, err).Body.Close()
	var body bytes.Buffer
	body.Grow(int(response.ContentLength) + bytes.MinRead)
	must(body.ReadFrom(response.Body))
	return body.Bytes()
}

var workloads = map[string]func() any{
	"strings.split":   func() any { return len(strings.Split(text, " ")) },
	"strings.replace": func() any { return strings.ReplaceAll(text, "ab", "xyz") },
	"strings.search":  func() any { return strings.Index(text, "the end") },
	"strings.repeat":  func() any { return strings.Repeat("-=", len(text)) },
	"strings.chars": func() any {
		count := 0
		for _, c := range text {
			if unicode.IsLetter(c) {
				count++
			}
		}
		return count
	},
	"collections.count_words": func() any {
		counts := map[string]int{}
		for _, word := range lines {
			counts[word]++
		}
		return len(counts) + counts[lines[0]]
	},
	"typed_json.encode": func() any { return string(must(json.Marshal(orders))) },
	"encodings.bytes_to_string": func() any {
		if !utf8.Valid(data) {
			return nil
		}
		return string(data)
	},
	"digests.hmac": func() any {
		total := 0
		for _, word := range lines {
			digest := hmac.New(sha256.New, []byte("key"))
			digest.Write([]byte(word))
			total = mix(total, int(digest.Sum(nil)[0]))
		}
		return total
	},
	"urls.parse": func() any {
		return sum(lines, func(line string) int { return len(must(url.Parse(line)).Host) })
	},
	"urls.encode": func() any { return join(lines, url.QueryEscape) },
	"dates.to_iso": func() any {
		return join(times, func(t time.Time) string { return t.Format("2006-01-02T15:04:05.000Z") })
	},
	"dates.format": func() any {
		return join(times, func(t time.Time) string { return t.Format("02.01.2006 15:04") })
	},
	"dates.parse": func() any {
		return sum(lines, func(s string) int { return int(must(time.Parse(time.RFC3339, s)).Unix()) })
	},
	"cron.next": func() any {
		return sum(times, func(t time.Time) int {
			year, month, day := t.In(berlin).Date()
			next := time.Date(year, month, day, 9, 0, 0, 0, berlin)
			if !next.After(t) {
				next = next.AddDate(0, 0, 1)
			}
			return int(next.Unix())
		})
	},
	"files.read":      func() any { return len(must(os.ReadFile(os.Args[2]))) },
	"files.read_line": func() any { return scan(must(os.Open(os.Args[2]))) },
	"files.write_line": func() any {
		file := must(os.Create("written"))
		writer := bufio.NewWriter(file)
		for _, line := range lines {
			writer.WriteString(line + "\n")
		}
		writer.Flush()
		file.Close()
		return must(os.Stat("written")).Size()
	},
	"files.small_files": func() any {
		return sum(lines, func(line string) int {
			os.WriteFile("small", []byte(line), 0o644)
			defer os.Remove("small")
			return len(must(os.ReadFile("small")))
		})
	},
	"stdio.read_line": func() any { return scan(os.Stdin) },
	"stdio.println": func() any {
		writer := bufio.NewWriter(os.Stdout)
		for i, word := range lines {
			fmt.Fprintln(writer, i, word)
		}
		writer.Flush()
		return len(lines)
	},
	"logging.info": func() any {
		log.SetFlags(0)
		for i, word := range lines {
			log.Printf("[INFO] signed in user=%s attempt=%d", word, i)
		}
		return len(lines)
	},
	"tasks.nursery":       func() any { return sumOfSquares(len(numbers)) },
	"tasks.nursery_limit": func() any { return sumOfSquares(8) },
	"tasks.channel": func() any {
		queue, total := make(chan int, 64), 0
		go func() {
			for _, n := range numbers {
				queue <- n
			}
			close(queue)
		}()
		for n := range queue {
			total = mix(total, n)
		}
		return total
	},
	"http_client.get": func() any { return len(bodyOf(http.Get(server + "/json"))) },
	"http_client.download": func() any {
		return len(bodyOf(http.Get(server + "/files/" + os.Args[2])))
	},
	"http_client.upload": func() any {
		return string(bodyOf(http.Post(server+"/upload", "text/plain", bytes.NewReader(data))))
	},
}

func serve() {
	http.Handle("/files/", http.StripPrefix("/files/", http.FileServer(http.Dir("."))))
	http.HandleFunc("/json", func(out http.ResponseWriter, _ *http.Request) {
		out.Header().Set("Content-Type", "application/json")
		out.Write(must(json.Marshal(orders)))
	})
	http.HandleFunc("/upload", func(out http.ResponseWriter, request *http.Request) {
		body := make([]byte, request.ContentLength)
		fmt.Fprint(out, must(io.ReadFull(request.Body, body)))
	})
	http.HandleFunc("/stream", func(out http.ResponseWriter, _ *http.Request) {
		for i, word := range lines {
			fmt.Fprintf(out, "%d,%s\n", i, word)
		}
	})
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	fmt.Println("Listening on port", listener.Addr().(*net.TCPAddr).Port)
	panic(http.Serve(listener, nil))
}

func nanos() int64 {
	var usage syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return usage.Utime.Nano() + usage.Stime.Nano()
}

func nanosOf(work func() any) int64 {
	for batch := int64(1); ; batch *= 2 {
		begun := nanos()
		for run := int64(0); run < batch; run++ {
			work()
		}
		used := nanos() - begun
		if used >= int64(must(strconv.Atoi(os.Args[3])))*1e6 || batch == 1024 {
			return used / batch
		}
	}
}

func main() {
	if len(os.Args) == 1 {
		for name := range workloads {
			fmt.Println(name)
		}
		return
	}
	name := os.Args[1]
	data = must(os.ReadFile(os.Args[2]))
	text = string(data)
	lines = strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	json.Unmarshal(data, &orders)
	for _, line := range lines {
		if n, err := strconv.Atoi(line); err == nil {
			numbers = append(numbers, n)
			times = append(times, time.UnixMilli(1_700_000_000_001+int64(n)*61_000).UTC())
		}
	}
	if name == "serve" {
		serve()
	}
	begun := nanos()
	checksum := workloads[name]()
	used := nanos() - begun
	if !strings.HasPrefix(name, "stdio.") && !strings.HasPrefix(name, "logging.") {
		used = nanosOf(workloads[name])
	}
	os.WriteFile(name+".result", []byte(fmt.Sprint(used, "\n", checksum)), 0o644)
}

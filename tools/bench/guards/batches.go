// Sends checks to keyledger in batches, or to Redis in equally deep pipelines, for one second. It
// fails unless every check is allowed, and prints its figures as JSON.
//
//	batches [FLAG...] TOKENS PORT [SCRIPT_SHA ARGUMENT...]
//
// With a script, the server is Redis.
package main

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

// A protocol has a prepared check for each token, so that sending one costs only a copy.
type protocol interface {
	appendRequest(request []byte) []byte
	// readAnswers may use scratch, which belongs to the connection.
	readAnswers(input *bufio.Reader, scratch *bytes.Buffer)
}

var (
	connections = flag.Int("connections", 4, "each has one request in flight")
	depth       = flag.Int("depth", 50, "checks in a request; one goes to /v1/verify")
	caller      = flag.String("caller", "", "the application's own token, with which it gets receipts")
	isKeyed     = flag.Bool("idempotent", false, "gives each check of a batch an idempotency key")
)

// Its checks lack the opening brace.
type keyledger struct {
	head   string // up to the value of Content-Length
	checks []string
}

func newKeyledger(tokens []string) (k keyledger) {
	k.head = "POST /v1/verify:batch HTTP/1.1\r\nAccept: application/x-ndjson\r\n"
	if *depth == 1 {
		k.head = "POST /v1/verify HTTP/1.1\r\n"
	}
	if *caller != "" {
		k.head += "Authorization: Bearer " + *caller + "\r\nX-Keyledger-Receipt: true\r\n"
	}
	k.head += "Host: 127.0.0.1\r\nContent-Type: application/json\r\nContent-Length: "
	const rest = `","workspace":"bench","scopes":["leads:read"],"ip":"127.0.0.1","answer":true}`
	for _, token := range tokens {
		k.checks = append(k.checks, `"token":"`+token+rest)
	}
	return k
}

func (k keyledger) appendRequest(request []byte) []byte {
	prefix := strconv.FormatUint(rand.Uint64(), 16)
	const opening = `{"checks":[`
	body := append(make([]byte, 0, 256**depth), opening...)
	for range *depth {
		body = append(body, '{')
		if *isKeyed {
			body = append(append(body, `"idempotencyKey":"`...), prefix...)
			body = append(strconv.AppendUint(body, rand.Uint64(), 16), `",`...)
		}
		body = append(append(body, k.checks[rand.IntN(len(k.checks))]...), ',')
	}
	body = append(body[:len(body)-1], "]}"...)
	if *depth == 1 {
		body = body[len(opening) : len(body)-2]
	}
	return append(fmt.Appendf(request, "%s%d\r\n\r\n", k.head, len(body)), body...)
}

func (keyledger) readAnswers(input *bufio.Reader, scratch *bytes.Buffer) {
	response := must(http.ReadResponse(input, nil))
	scratch.Reset()
	must(scratch.ReadFrom(response.Body))
	allowed := 0
	for line := range bytes.Lines(scratch.Bytes()) {
		_, result, _ := bytes.Cut(line, []byte(","))
		if *depth > 1 && !bytes.HasPrefix(result, []byte(`"status":200,`)) ||
			!bytes.Contains(line, []byte(`{"valid":true`)) ||
			*caller != "" && !bytes.Contains(line[len(line)/2:], []byte(`"receipt":"`)) {
			log.Fatalf("keyledger answered %s: %s", response.Status, line)
		}
		allowed++
	}
	if response.StatusCode != http.StatusOK || allowed != *depth {
		log.Fatalf("keyledger answered %s, with %d of %d results", response.Status, allowed, *depth)
	}
}

type redis struct{ checks []string }

func newRedis(tokens []string, script string, arguments []string) (r redis) {
	for _, token := range tokens {
		key := fmt.Sprintf("key:%x", sha256.Sum256([]byte(token)))
		words := append([]string{"EVALSHA", script, "1", key}, arguments...)
		check := "*" + strconv.Itoa(len(words)) + "\r\n"
		for _, word := range words {
			check += "$" + strconv.Itoa(len(word)) + "\r\n" + word + "\r\n"
		}
		r.checks = append(r.checks, check)
	}
	return r
}

func (r redis) appendRequest(request []byte) []byte {
	for range *depth {
		request = append(request, r.checks[rand.IntN(len(r.checks))]...)
	}
	return request
}

func (redis) readAnswers(input *bufio.Reader, _ *bytes.Buffer) {
	// After "valid" come four strings of two lines each, and then the numbers.
	const allowed, texts = "$5\r\nvalid\r\n", 4
	for range *depth {
		values, err := strconv.Atoi(string(bytes.Trim(must(input.ReadSlice('\n')), "*\r\n")))
		if beginning := must(input.Peek(len(allowed))); err != nil || string(beginning) != allowed {
			log.Fatalf("Redis answered %q", beginning)
		}
		must(input.Discard(len(allowed)))
		for range values - 1 + texts {
			must(input.ReadSlice('\n'))
		}
	}
}

// ask returns the time that each request took.
func ask(server protocol, port string, end time.Time) (waits []time.Duration) {
	connection := must(net.Dial("tcp", "127.0.0.1:"+port))
	defer connection.Close()
	input := bufio.NewReaderSize(connection, 1<<16)
	var request []byte
	var scratch bytes.Buffer
	for time.Now().Before(end) {
		request = server.appendRequest(request[:0])
		sent := time.Now()
		must(connection.Write(request))
		server.readAnswers(input, &scratch)
		waits = append(waits, time.Since(sent))
	}
	return waits
}

func cpuSeconds() float64 {
	var usage syscall.Rusage
	must(0, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return float64(usage.Utime.Nano()+usage.Stime.Nano()) / 1e9
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	flag.Parse()
	tokens := strings.Fields(string(must(os.ReadFile(flag.Arg(0)))))
	var server protocol
	if flag.NArg() > 2 {
		server = newRedis(tokens, flag.Arg(2), flag.Args()[3:])
	} else {
		server = newKeyledger(tokens)
	}
	byConnection := make([][]time.Duration, *connections)
	var running sync.WaitGroup
	began, cpu := time.Now(), cpuSeconds()
	for i := range byConnection {
		running.Go(func() { byConnection[i] = ask(server, flag.Arg(1), began.Add(time.Second)) })
	}
	running.Wait()
	seconds, spent := time.Since(began).Seconds(), cpuSeconds()-cpu
	waits := slices.Concat(byConnection...)
	slices.Sort(waits)
	fmt.Printf(`{"requests":%d,"seconds":%f,"cpu":%f,"p50":%f,"p99":%f}`+"\n", len(waits)**depth,
		seconds, spent, waits[len(waits)/2].Seconds(), waits[len(waits)*99/100].Seconds())
}

package keyledger

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"
)

// No test waits this long unless it fails.
const patience = 2 * time.Minute

// A standIn is a node that allows every token, and returns it as the key's ID. It holds back the
// results of tokens that begin with "held" until release is called.
type standIn struct {
	*httptest.Server
	release  func()
	released context.Context

	mutex    sync.Mutex
	requests []*seenRequest
	onBatch  http.HandlerFunc // answers batches instead, if it is set
}

type seenRequest struct {
	isBatch bool
	tokens  []string
	header  http.Header
	ctx     context.Context

	protocol, peer string
}

func newStandIn(t *testing.T) *standIn {
	s := &standIn{}
	s.released, s.release = context.WithCancel(context.Background())
	s.Server = httptest.NewServer(s)
	t.Cleanup(func() { s.release(); s.Close() })
	return s
}

func (s *standIn) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var body struct {
		Token  string
		Checks []struct{ Token string }
	}
	data, _ := io.ReadAll(r.Body)
	_ = json.Unmarshal(data, &body)
	seen := &seenRequest{isBatch: r.URL.Path != "/v1/verify", header: r.Header, ctx: r.Context()}
	seen.protocol, seen.peer = r.Proto, r.RemoteAddr
	for _, check := range body.Checks {
		seen.tokens = append(seen.tokens, check.Token)
	}
	if !seen.isBatch {
		seen.tokens = []string{body.Token}
	}
	s.mutex.Lock()
	s.requests = append(s.requests, seen)
	onBatch := s.onBatch
	s.mutex.Unlock()
	if seen.isBatch && onBatch != nil {
		onBatch(w, r)
	} else {
		s.answer(w, seen)
	}
}

func (s *standIn) answer(w http.ResponseWriter, seen *seenRequest) {
	w.Header().Set("X-Keyledger-Batch", "256")
	w.Header().Set("Content-Type", linesType)
	for _, held := range []bool{false, true} {
		for index, token := range seen.tokens {
			if strings.HasPrefix(token, "held") != held {
				continue
			}
			if held {
				w.(http.Flusher).Flush()
				select {
				case <-s.released.Done():
				case <-seen.ctx.Done():
					panic(http.ErrAbortHandler) // a client may still read a regular end
				}
			}
			text := fmt.Sprintf(`{"valid":true,"code":"valid","keyId":%q}`, token)
			if seen.isBatch {
				text = fmt.Sprintf(`{"index":%d,"status":200,"body":%s}`+"\n", index, text)
			}
			_, _ = io.WriteString(w, text)
		}
	}
}

func (s *standIn) answerBatchesWith(handler http.HandlerFunc) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.onBatch = handler
}

func (s *standIn) requestsWith(token string) (found []*seenRequest) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, request := range s.requests {
		for _, one := range request.tokens {
			if one == token {
				found = append(found, request)
			}
		}
	}
	return found
}

func (s *standIn) waitFor(t *testing.T, token string) *seenRequest {
	t.Helper()
	eventually(t, "the check of "+token, func() bool { return len(s.requestsWith(token)) > 0 })
	return s.requestsWith(token)[0]
}

// expectRoutes takes a letter for each request with the token: B for a batch, S for a single check.
func (s *standIn) expectRoutes(t *testing.T, token, want string) {
	t.Helper()
	got := ""
	for _, request := range s.requestsWith(token) {
		got += map[bool]string{true: "B", false: "S"}[request.isBatch]
	}
	if got != want {
		t.Fatalf("%s went by %q, not by %q", token, got, want)
	}
}

// busyClient returns a client without retries that has seen the offer, and has no lone checks.
// With wrap, it has a transport of the program's, and batches are switched on.
func (s *standIn) busyClient(t *testing.T, wrap func(http.RoundTripper) roundTripper) *Client {
	c := New(s.URL, "secret")
	c.Timeout, c.Retries = patience, 0
	t.Cleanup(c.HTTP.Transport.(*http.Transport).CloseIdleConnections)
	if wrap != nil {
		c.HTTP, c.Batch = &http.Client{Transport: wrap(c.HTTP.Transport)}, Ptr(true)
	}
	expectError(t, begin(context.Background(), c, "first"), nil)
	c.checks.running.Add(1)
	return c
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// begin starts a check, which fails if it gets the verdict of another.
func begin(ctx context.Context, c *Client, token string, options ...Option) <-chan error {
	ended := make(chan error, 1)
	go func() {
		verdict, err := c.Verify(ctx, token, VerifyOptions{}, options...)
		if err == nil && verdict.KeyID != token {
			err = fmt.Errorf("%s got the verdict of %s", token, verdict.KeyID)
		}
		ended <- err
	}()
	return ended
}

// gatherTogether calls start, which must begin count checks, and makes them one batch. That is
// sent when the result is called.
func gatherTogether(t *testing.T, c *Client, count int, start func()) (send func()) {
	n := c.nodes.all[0]
	b := &batch{batcher: &n.batcher, client: *c, url: n.url + "/v1/verify:batch"}
	n.batcher.mutex.Lock()
	n.batcher.gathering = b
	n.batcher.mutex.Unlock()
	start()
	eventually(t, "the checks to join", func() bool {
		n.batcher.mutex.Lock()
		defer n.batcher.mutex.Unlock()
		return len(b.questions) == count
	})
	return func() { go b.run() }
}

func eventually(t *testing.T, what string, isTrue func() bool) {
	t.Helper()
	for end := time.Now().Add(patience); !isTrue(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("gave up waiting for", what)
		}
	}
}

func hasBatchGoroutine() bool {
	stacks := make([]byte, 1<<20)
	return strings.Contains(string(stacks[:runtime.Stack(stacks, true)]), "(*batch).run")
}

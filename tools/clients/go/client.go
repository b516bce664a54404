// Package keyledger is a client library and net/http middleware for the keyledger API key server.
package keyledger

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	mathrand "math/rand/v2"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

const idempotencyKeyLength = 32

// Client is safe for concurrent use. Create it with New, and change its fields before first use.
type Client struct {
	HTTP    *http.Client
	Timeout time.Duration // of one attempt, 2 s by default; the context limits the whole call
	Retries int           // after the first attempt, 2 by default, or enough to ask every node

	// Batch says whether concurrent checks share requests. If it is nil, they do only through an
	// *http.Transport, and only if that reads none of their context values. With Ptr(true), the
	// transport gets shared requests, which have no context values.
	Batch *bool

	// Traceparent returns the W3C traceparent header for a call, or "". A change is recorded with
	// its trace ID.
	Traceparent func(context.Context) string

	// A Client may be copied, so whatever changes is behind a pointer.
	nodes    *nodes
	checks   *checks
	mistakes *mistakes
	refunds  *refundQueue
	token    string
	invalid  error
}

// New returns a client for a server at http://, https:// or unix:/path. The token is the
// application's own key, and may be empty where the server trusts the caller. If an argument is
// malformed, every call returns an error.
func New(server, token string) *Client {
	return NewWithNodes([]string{server}, token)
}

// NewWithNodes is like New, for several nodes of one ledger, the nearest first. After a failure,
// the next one is asked.
func NewWithNodes(servers []string, token string) *Client {
	nodes, invalid := parseNodes(servers)
	// The server closes a connection that has been idle for 75 s.
	transport := &http.Transport{MaxIdleConnsPerHost: 64, IdleConnTimeout: 60 * time.Second}
	for _, n := range nodes.all {
		if n.socket != "" {
			transport.DialContext = nodes.dial
		} else if n.hasTLS {
			n.pool.Store(&pool{node: n, transport: transport})
		}
	}
	nodes.transport = transport
	c := &Client{
		HTTP:     &http.Client{Transport: transport, CheckRedirect: noRedirects},
		Timeout:  2 * time.Second,
		Retries:  2,
		nodes:    nodes,
		checks:   &checks{},
		mistakes: &mistakes{},
		refunds:  newRefundQueue(),
		invalid:  invalid,
		token:    strings.TrimSpace(token),
	}
	if len(servers)-1 > c.Retries {
		c.Retries = len(servers) - 1
	}
	if strings.IndexFunc(c.token, func(r rune) bool { return r < ' ' || r > '~' }) >= 0 {
		c.invalid = errors.New("keyledger: the token must be printable ASCII")
	}
	return c
}

func noRedirects(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

// An Option changes the headers of a call.
type Option func(http.Header)

// IdempotencyKey makes a change safe to repeat across calls, for 24 hours.
func IdempotencyKey(key string) Option {
	return func(h http.Header) { h.Set("Idempotency-Key", key) }
}

// IfMatch applies a change only if the key still has this revision.
func IfMatch(revision int64) Option {
	return func(h http.Header) { h.Set("If-Match", fmt.Sprintf(`"%d"`, revision)) }
}

// Ptr returns a pointer to value, for optional fields such as VerifyOptions.Cost.
func Ptr[T any](value T) *T { return &value }

func headerOf(options []Option) http.Header {
	header := http.Header{}
	for _, option := range options {
		option(header)
	}
	return header
}

// A traceparent may come from the application's own clients, so it must never make a call fail.
func (c *Client) traceparentOf(ctx context.Context) string {
	if c.Traceparent == nil {
		return ""
	}
	trace := c.Traceparent(ctx)
	isUnsafe := func(r rune) bool { return r < '!' || r > '~' }
	if len(trace) < 55 || len(trace) > 512 || strings.IndexFunc(trace, isUnsafe) >= 0 {
		return ""
	}
	return trace
}

// newIdempotencyKeys returns count keys in a row, each of idempotencyKeyLength characters.
func newIdempotencyKeys(count int) (string, error) {
	random := make([]byte, count*idempotencyKeyLength/2)
	if _, err := rand.Read(random); err != nil {
		return "", fmt.Errorf("keyledger: %w", err)
	}
	return hex.EncodeToString(random), nil
}

// completeHeader adds the headers that all attempts of a call share.
func (c *Client) completeHeader(header http.Header, method, traceparent string) error {
	if c.token != "" {
		header.Set("Authorization", "Bearer "+c.token)
	}
	if traceparent != "" {
		header.Set("Traceparent", traceparent)
	}
	if method != "GET" && method != "HEAD" && header.Get("Idempotency-Key") == "" {
		// Every attempt has the same key and bytes, so the server applies the change once.
		key, err := newIdempotencyKeys(1)
		if err != nil {
			return err
		}
		header.Set("Idempotency-Key", key)
	}
	return nil
}

// Call sends a request to any route. It encodes in as JSON and decodes the response into out;
// either may be nil. If out is a *[]byte, it receives the response as it is. If it is a
// func(io.Reader), it reads a successful response itself, and the call is not retried after that.
func (c *Client) Call(
	ctx context.Context, method, path string, in, out any, options ...Option,
) error {
	if c.invalid != nil {
		return c.invalid
	}
	var body []byte
	header := headerOf(options)
	if in != nil {
		var err error
		if body, err = json.Marshal(in); err != nil {
			return fmt.Errorf("keyledger: %w", err)
		}
		header.Set("Content-Type", "application/json")
	}
	traceparent := ""
	if header.Get("Traceparent") == "" {
		traceparent = c.traceparentOf(ctx)
	}
	if err := c.completeHeader(header, method, traceparent); err != nil {
		return err
	}
	isCheck := method == "POST" && path == "/v1/verify"
	return c.retry(ctx, isCheck, func(n *node, mustBeCurrent bool) (time.Duration, error) {
		return c.attempt(ctx, n, method, path, withRequirement(header, mustBeCurrent), body, out)
	})
}

// retry asks one node after the other, until an attempt ends in something other than an outage.
func (c *Client) retry(ctx context.Context, isCheck bool, ask asker) error {
	backoff, retries := 50*time.Millisecond, c.Retries
	if ctx.Err() != nil { // no node is to blame
		return ctx.Err()
	}
	order := c.nodes.inOrder()
	for turn := 0; ; turn++ {
		n := order[turn%len(order)]
		wait, err := ask(n, isCheck)
		c.nodes.record(n, isCheck, err)
		if isCheck && errors.Is(err, ErrUnavailable) {
			stale := n
			if !isDeclined(err) {
				// Having preferred this node to a stale one must not cost the check its answer.
				stale = c.nodes.staleBefore(n)
			}
			if stale != nil {
				wait, err = c.lastResort(ctx, stale, &retries, ask)
			}
		}
		if len(order) > 1 { // one node's Retry-After says nothing about the next
			wait = 0
		}
		if _, isFree := err.(freeFailure); isFree {
			continue
		}
		if !errors.Is(err, ErrUnavailable) || retries <= 0 || wait > c.Timeout {
			return err
		}
		retries--
		if turn+1 < len(order) {
			continue
		}
		wait = max(wait, withJitter(backoff))
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(wait):
		}
		backoff = min(2*backoff, time.Second)
	}
}

func withJitter(delay time.Duration) time.Duration {
	return time.Duration((0.75 + mathrand.Float64()/2) * float64(delay))
}

func (c *Client) attempt(
	ctx context.Context, n *node, method, path string, header http.Header, body []byte, out any,
) (retryAfter time.Duration, err error) {
	a := c.begin(ctx, n)
	defer a.end()
	request, err := http.NewRequestWithContext(a, method, n.url+path, bytes.NewReader(body))
	if err != nil {
		return 0, fmt.Errorf("keyledger: %w", err)
	}
	request.Header = header.Clone()
	// A proxy strips its prefix, which the server needs for the link to a portal session.
	opensPortal := strings.HasSuffix(path, "/portal-sessions")
	if opensPortal && n.prefixed != "" && header.Get("X-Keyledger-Url") == "" {
		request.Header.Set("X-Keyledger-Url", n.prefixed)
	}
	response, err := a.do(c.HTTP, request)
	if err != nil {
		return 0, transportError(ctx, err)
	}
	defer response.Body.Close()
	if read, ok := out.(func(io.Reader)); ok && response.StatusCode < 300 {
		read(response.Body)
		return 0, nil
	}
	data, err := io.ReadAll(response.Body)
	if err != nil {
		return 0, transportError(ctx, err)
	}
	if response.StatusCode >= 300 {
		return askedWait(response.Header), responseError(response.StatusCode, data)
	}
	if raw, ok := out.(*[]byte); ok {
		*raw = data
	} else if out != nil && response.StatusCode != http.StatusNoContent {
		if err := json.Unmarshal(data, out); err != nil {
			return 0, unreadableError(err)
		}
	}
	return 0, nil
}

// askedWait measures a date by the sender's clock, because ours may differ.
func askedWait(header http.Header) time.Duration {
	until, err := http.ParseTime(header.Get("Retry-After"))
	if err != nil {
		seconds, _ := strconv.ParseUint(header.Get("Retry-After"), 10, 31)
		return time.Duration(seconds) * time.Second
	}
	if sent, err := http.ParseTime(header.Get("Date")); err == nil {
		return until.Sub(sent)
	}
	return time.Until(until)
}

// Pages calls visit for each item of a list, fetching page by page, until visit returns an error.
// The parameter "limit" is the size of a page.
func Pages[T any](
	ctx context.Context, c *Client, path string, query url.Values, visit func(T) error,
) error {
	next := url.Values{}
	for name, values := range query {
		next[name] = values
	}
	for {
		var page struct {
			Items      []T
			NextCursor string
		}
		if err := c.Call(ctx, "GET", path+"?"+next.Encode(), nil, &page); err != nil {
			return err
		}
		for _, item := range page.Items {
			if err := visit(item); err != nil {
				return err
			}
		}
		if page.NextCursor == "" {
			return nil
		}
		next.Set("cursor", page.NextCursor)
	}
}

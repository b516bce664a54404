package keyledger

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"time"
)

// checks is what the checks of a client know of each other.
type checks struct {
	running atomic.Int64
	keys    contextKeys
}

// A question is one call of Verify.
type question struct {
	ctx           context.Context
	body          []byte
	traceparent   string
	paid, receipt string      // the values of these headers, which a batch can carry too
	header        http.Header // what else the call's options have set

	// In a batch, the batcher's mutex guards these until settled is closed.
	idempotencyKey string // from the first request on
	isWaiting      bool
	outcome        outcome
	settled        chan struct{}
}

// An outcome is how one attempt at a check ended.
type outcome struct {
	verdict    *Verdict
	retryAfter time.Duration
	err        error
}

// Verify checks a token. Without check.Workspace, a key of any workspace is valid. Concurrent
// checks share requests, if the server offers that; see Client.Batch.
func (c *Client) Verify(
	ctx context.Context, token string, check VerifyOptions, options ...Option,
) (Verdict, error) {
	verdict, err := c.verify(ctx, token, &check, options)
	if err != nil {
		return Verdict{}, err
	}
	return *verdict, nil
}

// verify spares a guard the copies of two large structs, on the heap and on each request's stack.
func (c *Client) verify(
	ctx context.Context, token string, check *VerifyOptions, options []Option,
) (*Verdict, error) {
	if c.invalid != nil {
		return nil, c.invalid
	}
	q := &question{ctx: ctx, body: encodeCheck(token, check)}
	if len(options) > 0 {
		q.header = headerOf(options)
		q.paid, q.receipt = takeHeader(q.header, paidHeader), takeHeader(q.header, receiptHeader)
	}
	if q.header.Get("Traceparent") == "" {
		q.traceparent = c.traceparentOf(ctx)
	}
	isLone := c.checks.running.Add(1) == 1
	defer c.checks.running.Add(-1)
	mayShare := !isLone && len(q.header) == 0 && c.mayBatch(ctx)

	var last outcome
	err := c.retry(ctx, true, func(n *node, mustBeCurrent bool) (time.Duration, error) {
		last.err = errSendSingly
		if mayShare {
			batcher := &n.batcher
			if !mustBeCurrent {
				batcher = &n.staleBatcher
			}
			last = batcher.ask(c, n.url, q)
			if mayShare = isDeclined(last.err); mayShare {
				again := *q // the first batch still looks at its own question
				q = &again
			}
		}
		if last.err == errSendSingly {
			last = c.askSingly(n, q, mustBeCurrent)
		}
		return last.retryAfter, last.err
	})
	if err != nil {
		return nil, err
	}
	if last.verdict == nil || last.verdict.Code == "" {
		return nil, errors.New("keyledger: the response is not a verdict")
	}
	return last.verdict, nil
}

func (c *Client) mayBatch(ctx context.Context) bool {
	if c.Batch != nil {
		return *c.Batch
	}
	return hasPlainTransport(c.HTTP) && !c.checks.keys.haveValuesIn(ctx)
}

func hasPlainTransport(client *http.Client) bool {
	transport := client.Transport
	if transport == nil {
		transport = http.DefaultTransport
	}
	_, isPlain := transport.(*http.Transport)
	return isPlain
}

func takeHeader(header http.Header, name string) string {
	defer header.Del(name)
	return header.Get(name)
}

func (c *Client) askSingly(n *node, q *question, mustBeCurrent bool) outcome {
	a := c.begin(q.ctx, n)
	defer a.end()
	body := bytes.NewReader(q.body)
	request, err := http.NewRequestWithContext(a, "POST", n.url+"/v1/verify", body)
	if err != nil {
		return outcome{err: fmt.Errorf("keyledger: %w", err)}
	}
	if err := c.addHeaders(request.Header, q, mustBeCurrent); err != nil {
		return outcome{err: err}
	}
	response, err := a.do(c.HTTP, request)
	if err != nil {
		return outcome{err: transportError(q.ctx, err)}
	}
	defer response.Body.Close()
	data, err := io.ReadAll(response.Body)
	if err != nil {
		return outcome{err: transportError(q.ctx, err)}
	}
	if response.StatusCode == http.StatusOK {
		offer := response.Header.Get("X-Keyledger-Batch")
		n.batcher.noteOffer(c.HTTP, offer)
		n.staleBatcher.noteOffer(c.HTTP, offer)
	}
	return outcomeOf(response.StatusCode, response.Header, data)
}

func (c *Client) addHeaders(header http.Header, q *question, mustBeCurrent bool) error {
	for name, values := range q.header {
		header[name] = append([]string(nil), values...)
	}
	header.Set("Content-Type", "application/json")
	if q.idempotencyKey != "" {
		header.Set("Idempotency-Key", q.idempotencyKey)
	}
	if q.paid != "" {
		header.Set(paidHeader, q.paid)
	}
	if q.receipt != "" {
		header.Set(receiptHeader, q.receipt)
	}
	if mustBeCurrent {
		header.Set(requireHeader, "current")
	}
	err := c.completeHeader(header, "POST", q.traceparent)
	q.idempotencyKey = header.Get("Idempotency-Key")
	return err
}

// outcomeOf reads the response to a check, whether that came by itself or as a line of a batch.
func outcomeOf(status int, header http.Header, body []byte) outcome {
	if status >= 300 {
		return outcome{retryAfter: askedWait(header), err: responseError(status, body)}
	}
	if status == http.StatusNoContent {
		return outcome{}
	}
	verdict, err := decodeVerdict(body)
	if err != nil {
		return outcome{err: unreadableError(err)}
	}
	return outcome{verdict: verdict}
}

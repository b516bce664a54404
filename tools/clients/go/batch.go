package keyledger

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"time"
)

const linesType = "application/x-ndjson"

// How often a batch lets other goroutines run before it is sent, as long as they add checks.
const yieldsMax = 4

var lineReaders = sync.Pool{New: func() any { return bufio.NewReaderSize(nil, 64<<10) }}

// A batch is one request with several checks. It has a goroutine until its response has ended.
type batch struct {
	batcher *batcher
	client  Client
	url     string
	// The route is known to work: the node had answered its latest batch when this one was sealed,
	// or its response to this one has begun.
	isTrusted bool

	// The batcher's mutex guards the rest.
	questions  []*question // once it is sealed, in the order of the request
	size       int
	waiting    int // questions whose callers still wait
	unanswered int // questions that were sent, and whose lines have not come
	hangUp     context.CancelFunc
	isOverdue  bool // a caller's deadline has passed
}

func (b *batch) run() {
	defer func() {
		// If the program's transport panics, it should do so where the program can recover.
		if recover() != nil {
			b.batcher.noteFailure(time.Now())
		}
		b.failAll(func(*question) error { return errSendSingly })
	}()
	b.gather()
	if err := b.send(); err != nil {
		b.failAll(func(q *question) error {
			failure := transportError(q.ctx, err)
			if !b.isTrusted && errors.Is(failure, ErrUnavailable) {
				return freeFailure{failure}
			}
			return failure
		})
	}
}

// gather lets the goroutines that are ready to run add their checks. It waits for nothing else,
// so batches grow as the program gets busier.
func (b *batch) gather() {
	for yields, count := 0, 1; ; yields++ {
		runtime.Gosched()
		b.batcher.mutex.Lock()
		isDone := len(b.questions) == count || yields+1 == yieldsMax
		count = len(b.questions)
		if isDone && b.batcher.gathering == b {
			b.batcher.gathering = nil
		}
		b.batcher.mutex.Unlock()
		if isDone {
			return
		}
	}
}

// seal drops the checks that have been given up, and returns the request's body, or nil.
func (b *batch) seal(hangUp context.CancelFunc) []byte {
	keys, err := newIdempotencyKeys(len(b.questions))
	if err != nil {
		return nil
	}
	body := append(make([]byte, 0, b.size+len(`{"checks":[]}`)), `{"checks":[`...)
	b.batcher.mutex.Lock()
	defer b.batcher.mutex.Unlock()
	sent := b.questions[:0]
	for _, q := range b.questions {
		if q.isWaiting && q.ctx.Err() != nil {
			b.settle(q, outcome{err: q.ctx.Err()})
		}
		if q.isWaiting {
			if q.idempotencyKey == "" {
				q.idempotencyKey, keys = keys[:idempotencyKeyLength], keys[idempotencyKeyLength:]
			}
			body = append(appendItem(body, q), ',')
			sent = append(sent, q)
		}
	}
	b.questions, b.unanswered, b.hangUp = sent, len(sent), hangUp
	b.isTrusted = b.batcher.isAnswering
	if len(sent) == 0 {
		return nil
	}
	return append(body[:len(body)-1], "]}"...)
}

// The server takes these members out again, so it recognizes a retry that is sent singly.
func appendItem(out []byte, q *question) []byte {
	out = append(out, `{"idempotencyKey":"`...)
	out = append(append(out, q.idempotencyKey...), '"')
	out = appendOptional(out, `,"traceparent":`, q.traceparent)
	out = appendOptional(out, `,"paid":`, q.paid)
	out = appendOptional(out, `,"receipt":`, q.receipt)
	return append(append(out, ','), q.body[1:]...)
}

// send returns an error only if that ends an attempt of the checks that still wait. Otherwise
// they are sent singly: a proxy may refuse or drop batches alone, and that is no outage.
func (b *batch) send() error {
	// The checks began at nearly the same time, so one timer serves them all.
	a := b.client.begin(context.Background(), b.batcher.node)
	defer a.end()
	if b.client.Batch == nil {
		a.batch = b
	}
	body := b.seal(a.cancel)
	if body == nil {
		return nil
	}
	response, err := b.post(a, body)
	if err != nil {
		return b.fail(a, err)
	}
	defer response.Body.Close()
	mediaType, _, _ := strings.Cut(response.Header.Get("Content-Type"), ";")
	hasLines := strings.EqualFold(strings.TrimSpace(mediaType), linesType)
	if response.StatusCode != http.StatusOK || !hasLines {
		b.batcher.noteFailure(time.Now())
		return nil
	}
	b.isTrusted = true
	unreadable, err := b.readLines(response)
	switch {
	case unreadable != nil:
		b.batcher.noteFailure(time.Now())
		b.failAll(func(*question) error { return unreadableError(unreadable) })
	case err != nil:
		return b.fail(a, err)
	default:
		b.batcher.noteSuccess()
	}
	return nil
}

// fail notes that the request has failed, and returns what send should.
func (b *batch) fail(a *attempt, err error) error {
	b.batcher.mutex.Lock()
	isCancelled := a.Err() == context.Canceled && !b.isOverdue
	hasSlowCheck := a.Err() != nil && b.unanswered < len(b.questions)
	b.batcher.mutex.Unlock()
	if !isCancelled && !hasSlowCheck { // these say nothing against batches
		b.batcher.noteFailure(time.Now())
	}
	// A silent node would cost another timeout, so after one the next node comes first.
	if !b.isTrusted && a.Err() != context.DeadlineExceeded {
		return nil
	}
	return err
}

func (b *batch) post(a *attempt, body []byte) (*http.Response, error) {
	request, err := http.NewRequestWithContext(a, "POST", b.url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Accept", linesType)
	if !b.batcher.acceptsStale {
		request.Header.Set(requireHeader, "current")
	}
	if b.client.token != "" {
		request.Header.Set("Authorization", "Bearer "+b.client.token)
	}
	// This isn't sent. It lets net/http replace an idle connection that turns out to be closed.
	request.Header["Idempotency-Key"] = nil
	client := *b.client.HTTP
	client.CheckRedirect = noRedirects
	return a.do(&client, request)
}

// readLines settles each check as its line arrives. It stops at a line that is unreadable, since
// the lines after it can't be trusted either. The other error says why lines are missing.
func (b *batch) readLines(response *http.Response) (unreadable, err error) {
	lines := lineReaders.Get().(*bufio.Reader)
	lines.Reset(response.Body)
	defer func() {
		lines.Reset(nil)
		lineReaders.Put(lines)
	}()
	hasLine := make([]bool, len(b.questions))
	for range b.questions {
		line, err := nextLine(lines)
		if err != nil && err != io.EOF {
			return nil, err
		}
		isUnterminated := err == io.EOF
		index, result, err := decodeLine(line, response.Header)
		if err != nil && isUnterminated { // the response was cut off
			return nil, io.ErrUnexpectedEOF
		} else if err != nil {
			return err, nil
		}
		if index < 0 || index >= len(hasLine) || hasLine[index] {
			return errors.New("a result belongs to no unanswered check"), nil
		}
		hasLine[index] = true
		b.answer(b.questions[index], result)
	}
	_, _ = lines.Peek(1) // the connection is kept only if the end has been read
	return nil, nil
}

// nextLine skips blank lines, which a proxy may send to keep the connection alive.
func nextLine(lines *bufio.Reader) (string, error) {
	for {
		if line, err := lines.ReadString('\n'); err != nil || strings.TrimSpace(line) != "" {
			return line, err
		}
	}
}

func (b *batch) answer(q *question, result outcome) {
	b.batcher.mutex.Lock()
	defer b.batcher.mutex.Unlock()
	b.unanswered--
	b.batcher.isAnswering = true
	b.settle(q, result)
}

// giveUp settles a check with its context's error, unless its answer was quicker.
func (b *batch) giveUp(q *question, err error) {
	b.batcher.mutex.Lock()
	defer b.batcher.mutex.Unlock()
	b.isOverdue = b.isOverdue || errors.Is(err, context.DeadlineExceeded)
	b.settle(q, outcome{err: err})
}

func (b *batch) failAll(errorOf func(*question) error) {
	b.batcher.mutex.Lock()
	defer b.batcher.mutex.Unlock()
	for _, q := range b.questions {
		if q.isWaiting {
			b.settle(q, outcome{err: errorOf(q)})
		}
	}
}

// disbandFor is called when the transport looks up a key. If it never did so before, a check may
// have a value for it. The batch is then cancelled, and that value is returned.
func (b *batch) disbandFor(key any) (value any) {
	b.batcher.mutex.Lock()
	defer b.batcher.mutex.Unlock()
	for _, q := range b.questions {
		if value == nil && q.isWaiting {
			value = q.ctx.Value(key)
		}
	}
	if value != nil {
		for _, q := range b.questions {
			b.settle(q, outcome{err: errSendSingly})
		}
	}
	return value
}

// settle needs the mutex. Only the first outcome counts. After that the question is its caller's
// again, and its context, which a framework may reuse, must be left alone.
func (b *batch) settle(q *question, result outcome) {
	if !q.isWaiting {
		return
	}
	q.isWaiting, q.outcome = false, result
	close(q.settled)
	if b.waiting--; b.waiting == 0 && b.unanswered > 0 {
		b.hangUp() // the server refunds the checks that it has not answered
	}
}

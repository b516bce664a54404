package keyledger

import (
	"errors"
	"net/http"
	"strconv"
	"sync"
	"time"
)

const (
	batchChecksMax = 256
	batchBytesMax  = 64 << 10
	// What a check needs in a batch besides its body and the values of its headers.
	itemOverhead = len(`"idempotencyKey":"","traceparent":"",,`) + idempotencyKeyLength
	// And if it has one of these.
	paymentOverhead = len(`"paid":"","receipt":"",`)
)

// How long a node gets no batches after one has failed.
const (
	pauseMin = time.Second
	pauseMax = time.Minute
)

// errSendSingly says that a check was not answered in a batch, and that this was no attempt.
var errSendSingly = errors.New("keyledger: the check needs a request of its own")

// A freeFailure is an attempt that has failed, but uses up no retry.
type freeFailure struct{ error }

func (f freeFailure) Unwrap() error { return f.error }

// A batcher decides whether a node gets batches, and gathers checks for the next one.
type batcher struct {
	mutex       sync.Mutex // also guards the batches, and their questions
	offer       int        // the most checks in a batch
	offeredTo   *http.Client
	pause       time.Duration // the latest, or 0 if a batch was answered since
	pausedUntil time.Time
	isAnswering bool // a line has come since the latest failure
	gathering   *batch

	// These never change.
	node         *node
	acceptsStale bool
}

// noteOffer takes the X-Keyledger-Batch of a verdict. It holds only for the HTTP client that got
// it: a copy of the Client may have another one, such as a mock.
func (r *batcher) noteOffer(client *http.Client, header string) {
	offer, _ := strconv.ParseUint(header, 10, 64) // 0 unless it is a number
	if offer > batchChecksMax {
		offer = batchChecksMax
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.isAnswering = r.isAnswering && client == r.offeredTo
	r.offer, r.offeredTo = int(offer), client
}

func (r *batcher) noteFailure(now time.Time) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.isAnswering = false
	if now.Before(r.pausedUntil) { // batches that were in flight together count once
		return
	}
	if r.pause *= 2; r.pause < pauseMin {
		r.pause = pauseMin
	} else if r.pause > pauseMax {
		r.pause = pauseMax
	}
	r.pausedUntil = now.Add(r.pause)
}

func (r *batcher) noteSuccess() {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.pause = 0
}

// ask makes an attempt in a batch. Its error is errSendSingly if that is not possible.
func (r *batcher) ask(c *Client, url string, q *question) outcome {
	q.settled = make(chan struct{})
	b := r.join(c, url, q)
	if b == nil {
		return outcome{err: errSendSingly}
	}
	select {
	case <-q.settled:
	case <-q.ctx.Done():
		b.giveUp(q, q.ctx.Err())
	}
	return q.outcome
}

func (r *batcher) join(c *Client, url string, q *question) *batch {
	size := len(q.body) + len(q.traceparent) + itemOverhead
	if payment := len(q.paid) + len(q.receipt); payment > 0 {
		size += payment + paymentOverhead
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.offer == 0 || r.offeredTo != c.HTTP || size > batchBytesMax || r.isPaused() {
		return nil
	}
	b := r.gathering
	if b == nil || len(b.questions) >= r.offer || b.size+size > batchBytesMax ||
		b.client.HTTP != c.HTTP || b.client.Timeout != c.Timeout || b.client.Batch != c.Batch {
		b = &batch{batcher: r, client: *c, url: url + "/v1/verify:batch"}
		r.gathering = b
		go b.run()
	}
	b.questions = append(b.questions, q)
	b.size += size
	b.waiting++
	q.isWaiting = true
	return b
}

// isPaused reads the clock only if there was a failure.
func (r *batcher) isPaused() bool {
	if !r.pausedUntil.IsZero() && !time.Now().Before(r.pausedUntil) {
		r.pausedUntil = time.Time{}
	}
	return !r.pausedUntil.IsZero()
}

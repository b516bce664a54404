package keyledger

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

// Statuses returns a rule for Guard.RefundOn that matches these statuses. It panics if a number
// is not an HTTP status.
func Statuses(statuses ...int) func(status int) bool {
	set := map[int]bool{}
	for _, status := range statuses {
		if status < 100 || status > 599 {
			panic(fmt.Sprintf("keyledger: %d is not an HTTP status", status))
		}
		set[status] = true
	}
	return func(status int) bool { return set[status] }
}

// RefundRequest takes back the checks of the request that ctx belongs to, whatever its status, such
// as when a stream fails after its 200. It may be called during or after the response, returns at
// once, and refunds only once. It returns false, and does nothing, unless the request has passed a
// Guard with RefundOn. Statuses() is such a rule, and matches no status.
func RefundRequest(ctx context.Context) bool {
	p, ok := ctx.Value(passageKey{}).(*passage)
	if !ok || p.refunds == nil {
		return false
	}
	p.refunds.change(func() { p.refunds.isAskedFor = true })
	return true
}

// A guardedRequest is a request at one of its guards.
type guardedRequest struct {
	guard   *Guard
	request *http.Request
}

// A payment is a check that has spent units.
type payment struct {
	guardedRequest
	receipt   string // empty if the server gave none
	checkedAt time.Time
}

// requestRefunds decides whether the checks of one request are refunded. A guard may add to it
// after the response has ended, if http.TimeoutHandler is between it and the guard before.
type requestRefunds struct {
	haveBegun atomic.Bool // so the checks pay for no further attempt

	mutex    sync.Mutex
	rules    []guardedRequest // the guards with RefundOn
	payments []payment        // not refunded yet
	status   int              // 0 until the response has ended with one
	isDenied bool             // a later guard has denied the request, or failed

	isAfterHangUp bool // the client had hung up before the status was chosen
	isAskedFor    bool // by RefundRequest
}

func (f *requestRefunds) addRule(at guardedRequest) {
	f.change(func() { f.rules = append(f.rules, at) })
}

func (f *requestRefunds) addPayment(at guardedRequest, receipt string) {
	f.change(func() { f.payments = append(f.payments, payment{at, receipt, time.Now()}) })
}

func (f *requestRefunds) noteStatus(status int, isAfterHangUp bool) {
	f.change(func() { f.status, f.isAfterHangUp = status, isAfterHangUp })
}

func (f *requestRefunds) noteDenial() {
	f.change(func() { f.isDenied = true })
}

// change applies a change, and then starts the refunds that are due.
func (f *requestRefunds) change(apply func()) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	apply()
	if len(f.payments) > 0 && f.areDue() {
		f.haveBegun.Store(true)
		for _, paid := range f.payments {
			paid.refund()
		}
		f.payments = nil
	}
}

func (f *requestRefunds) areDue() bool {
	// Middleware may drop a denial, and serve the request after all.
	isDue := f.isAskedFor || (f.isDenied && f.status >= 300)
	// A hang-up makes a handler fail, so a client could get its work for free.
	if f.status != 0 && !f.isAfterHangUp {
		for _, rule := range f.rules {
			isDue = rule.matches(f.status) || isDue
		}
	}
	return isDue
}

func (at guardedRequest) matches(status int) bool {
	defer at.reportPanic("RefundOn")
	return at.guard.RefundOn(status)
}

// reportPanic must be deferred. It keeps a callback's panic from changing the response.
func (at guardedRequest) reportPanic(callback string) {
	if cause := recover(); cause != nil {
		at.guard.Client.refunds.report(at.reporter(), panicError(callback, cause))
	}
}

var errNoReceipt = errors.New("keyledger: the check got no receipt: " +
	"the client has no key of its own, or the server is cut off from its leader")

// lacksKey is false for the program's own RoundTripper, which might add credentials.
func (c *Client) lacksKey() bool {
	return c.token == "" && c.HTTP != nil && hasPlainTransport(c.HTTP)
}

func (p payment) refund() {
	defer p.reportPanic("Traceparent")
	c, ctx := p.guard.Client, p.request.Context()
	if p.receipt == "" {
		c.refunds.report(p.reporter(), errNoReceipt)
		return
	}
	c.refunds.add(&refund{
		client:      *c,
		ctx:         c.checks.keys.detach(ctx),
		traceparent: c.traceparentOf(ctx),
		receipt:     p.receipt,
		expiresAt:   p.checkedAt.Add(receiptLifetime),
		reporter:    p.reporter(),
	})
}

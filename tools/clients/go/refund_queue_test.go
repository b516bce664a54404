package keyledger

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"
)

func (s *till) addRefund(lifetime time.Duration) {
	guard := s.guard(1, nil)
	s.refunds.add(&refund{
		client: *s.Client, ctx: background, receipt: "r", expiresAt: time.Now().Add(lifetime),
		reporter: guardedRequest{&guard, newVisit()}.reporter(),
	})
}

func (s *till) attempts() (count int) {
	s.locked(func() { count = len(s.receipts) })
	return count
}

func TestRefundsAreBoundedInFlightAndInTheQueue(t *testing.T) {
	s, released := newTill(), make(chan struct{})
	s.onRefund = func(*http.Request) (int, string) { <-released; return 200, "" }
	for i := 0; i < refundsInFlightMax+refundsWaitingMax+1; i++ {
		s.addRefund(time.Hour)
	}
	eventually(t, "the first refunds", func() bool { return s.attempts() >= refundsInFlightMax })
	expectEqual(t, s.attempts(), refundsInFlightMax)
	ended, cancel := context.WithCancel(background)
	cancel()
	expectEqual(t, s.WaitForRefunds(ended), context.Canceled)
	close(released)
	s.settle(t)
	expectEqual(t, s.attempts(), refundsInFlightMax+refundsWaitingMax)
	expectEqual(t, s.reports, []*RefundError{{1, errTooManyRefunds}})
}

func TestARefundIsRetriedWithBackoff(t *testing.T) {
	s := newTill()
	s.onRefund = func(*http.Request) (int, string) {
		if count := s.attempts(); count == 8 {
			return 200, ""
		} else if count%2 == 0 {
			return 409, "check_not_recorded"
		}
		return 503, "unavailable"
	}
	s.addRefund(time.Hour)
	for i, seconds := range []time.Duration{1, 2, 4, 8, 16, 30, 30} {
		next := s.nextTimer(t)
		expectEqual(t, next.delay, seconds*time.Second)
		expectEqual(t, s.attempts(), i+1)
		next.fire()
	}
	s.settle(t)
	expectEqual(t, s.reports, nil)
}

func TestWaitingRetriesHoldUpNoOtherRefund(t *testing.T) {
	s := newTill()
	s.onRefund = func(*http.Request) (int, string) { return 503, "unavailable" }
	for i := 0; i < 3*refundsInFlightMax; i++ {
		s.addRefund(time.Hour)
	}
	for i := 0; i < 3*refundsInFlightMax; i++ {
		expectEqual(t, s.nextTimer(t).delay, refundBackoffMin)
	}
}

func TestARefundEndsWithItsReceipt(t *testing.T) {
	s := newTill()
	s.addRefund(0)
	s.expectRefunds(t)
	expectEqual(t, s.reports, []*RefundError{{1, errReceiptExpired}})
	last := &refund{backoff: refundBackoffMax, expiresAt: time.Now().Add(refundBackoffMax)}
	expectEqual(t, s.refunds.retryLater(last), false)
}

func TestFailedRefundsAreReportedOnceAMinuteWithACount(t *testing.T) {
	s := newTill()
	s.onRefund = func(*http.Request) (int, string) { return 400, "invalid_receipt" }
	handler := s.refunding(answering(500))
	fail := func(times int, counts ...int) {
		t.Helper()
		for i := 0; i < times; i++ {
			visit(handler)
		}
		s.settle(t)
		var got []int
		for _, report := range s.reports {
			var failure *Error
			expectEqual(t, errors.As(report, &failure) && failure.Code == "invalid_receipt", true)
			got = append(got, report.Count)
		}
		expectEqual(t, got, counts)
	}
	fail(4, 1)
	minute := s.nextTimer(t)
	expectEqual(t, minute.delay, time.Minute)
	minute.fire()
	fail(0, 1, 3)
	s.nextTimer(t).fire()
	fail(0, 1, 3)
	fail(1, 1, 3, 1)
	expectEqual(t, s.attempts(), 5)
}

func TestOneGuardsReportDoesNotHoldBackAnothers(t *testing.T) {
	s := newTill()
	s.onRefund = func(*http.Request) (int, string) { return 400, "invalid_receipt" }
	always, errorsOnly := func(int) bool { return true }, Statuses(500)
	for _, guard := range []Guard{s.guard(1, always), s.guard(2, always), s.guard(1, errorsOnly)} {
		visit(guard.Wrap(answering(500)))
	}
	s.settle(t)
	expectEqual(t, len(s.reports), 3)
}

func TestPanicsInTheBackgroundDoNotEndTheProgram(t *testing.T) {
	s, reported := newTill(), ""
	s.onRefund = func(*http.Request) (int, string) { panic("broken") }
	guard := s.guard(1, Statuses(500))
	guard.OnError = func(_ *http.Request, err error) { reported = err.Error(); panic("again") }
	visit(guard.Wrap(answering(500)))
	s.settle(t)
	expectEqual(t, reported,
		"keyledger: could not refund 1 check(s): keyledger: the transport panicked: broken")
}

func TestARefundHasTheValuesThatTheTransportReadsButOutlivesTheRequest(t *testing.T) {
	s := newTill()
	var tenants atomic.Int64
	s.HTTP.Transport = roundTripper(func(r *http.Request) (*http.Response, error) {
		if r.Context().Value(testKey{}) == "tenant" && r.Context().Err() == nil {
			tenants.Add(1)
		}
		return s.RoundTrip(r)
	})
	ctx, hangUp := context.WithCancel(context.WithValue(background, testKey{}, "tenant"))
	defer hangUp()
	handler := s.refunding(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(500)
		hangUp()
	})
	handler.ServeHTTP(httptest.NewRecorder(), newVisit().WithContext(ctx))
	s.expectRefunds(t, "r1")
	expectEqual(t, tenants.Load(), 2)
}

func TestARefundOutlastsTheServersWait(t *testing.T) {
	s, deadline := newTill(), time.Time{}
	s.Timeout = time.Millisecond
	s.onRefund = func(r *http.Request) (int, string) {
		deadline, _ = r.Context().Deadline()
		return 200, ""
	}
	earliest := time.Now().Add(refundTimeoutMin)
	_, err := s.RefundCheck(background, "r")
	expectEqual(t, err, nil)
	expectEqual(t, deadline.Before(earliest), false)
	expectEqual(t, s.Timeout, time.Millisecond)
}

func TestStatusesRefusesOtherNumbers(t *testing.T) {
	expectEqual[any](t, panicOf(func() { Statuses(500, 5) }), "keyledger: 5 is not an HTTP status")
}

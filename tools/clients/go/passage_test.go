package keyledger

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

type testKey struct{}

func TestOnlyTheSameRequestSharesAPayment(t *testing.T) {
	type copier func(*http.Request) *http.Request
	clone := func(change func(*http.Request)) copier {
		return func(r *http.Request) *http.Request {
			r = r.Clone(r.Context())
			change(r)
			return r
		}
	}
	for name, c := range map[string]struct {
		copy copier
		paid string
	}{
		"WithContext": {func(r *http.Request) *http.Request {
			return r.WithContext(context.WithValue(r.Context(), testKey{}, 1))
		}, "k 1"},
		"a rewritten path": {func(r *http.Request) *http.Request {
			r.URL.Path = "/v2"
			return r
		}, "k 1"},
		"Clone":                {clone(func(*http.Request) {}), "k 1"},
		"Clone without prefix": {clone(func(r *http.Request) { r.URL.Path = "/leads" }), "k 1"},
		"Clone for an item":    {clone(func(r *http.Request) { r.URL.Path = "/item" }), ""},
		"another method":       {clone(func(r *http.Request) { r.Method = "DELETE" }), ""},
		"another connection":   {clone(func(r *http.Request) { r.RemoteAddr = "192.0.2.1:9" }), ""},
		"NewRequestWithContext": {func(r *http.Request) *http.Request {
			item, _ := http.NewRequestWithContext(r.Context(), "GET", r.URL.String(), nil)
			item.Header = r.Header
			return item
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := newTill()
			inner := s.guard(1, nil).Wrap(answering(200))
			between := func(w http.ResponseWriter, r *http.Request) {
				inner.ServeHTTP(w, c.copy(r))
			}
			visit(s.guard(1, nil).Wrap(http.HandlerFunc(between)))
			expectEqual(t, s.paid, []string{"", c.paid})
		})
	}
}

func TestAPaymentServesOneLaterGuard(t *testing.T) {
	s := newTill()
	inner := s.guard(1, nil).Wrap(answering(200))
	visit(s.guard(1, nil).Wrap(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		for item := 0; item < 3; item++ {
			inner.ServeHTTP(httptest.NewRecorder(), r)
		}
	})))
	expectEqual(t, s.paid, []string{"", "k 1", "", ""})
}

// Gin and Echo keep the request that a guard has passed on, and can dispatch it again.
func TestARequestThatIsDispatchedAgainPaysAgain(t *testing.T) {
	s, kept := newTill(), newVisit()
	keep := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { kept = r })
	handler := s.guard(1, nil).Wrap(s.guard(1, nil).Wrap(keep))
	for item := 0; item < 3; item++ {
		handler.ServeHTTP(httptest.NewRecorder(), kept)
	}
	expectEqual(t, s.paid, []string{"", "k 1", "", "k 1", "", "k 1"})
}

// Echo calls Wrap for each attempt, so no guard is met twice.
func TestAnAttemptAfterARefundedOnePays(t *testing.T) {
	s, kept := newTill(), newVisit()
	for _, status := range []int{500, 500, 200} {
		s.refunding(func(w http.ResponseWriter, r *http.Request) {
			kept = r
			w.WriteHeader(status)
		}).ServeHTTP(httptest.NewRecorder(), kept)
	}
	expectEqual(t, s.paid, []string{"", "", ""})
	s.expectRefunds(t, "r1", "r2")
}

func TestEachDispatchFindsTheTokenInTheSamePlaces(t *testing.T) {
	s, kept, found := newTill(), newVisit(), []string{}
	keep := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		kept, found = r, append(found, KeyOf(r.Context()).KeyID)
	})
	plain, further := s.guard(1, nil), s.guard(1, nil)
	further.TokenFrom = []TokenPlace{{Header: "apikey"}}
	r := newVisit()
	r.Header = http.Header{"Apikey": {"k"}}

	inner := plain.Wrap(keep)
	further.Wrap(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		inner.ServeHTTP(w, r)
		inner.ServeHTTP(w, r)
		inner.ServeHTTP(w, kept)
	})).ServeHTTP(httptest.NewRecorder(), r)
	expectEqual(t, found, []string{"k", "k", "k"})
	expectEqual(t, s.paid, []string{"", "k 1", "", ""})

	// A guard doesn't get the places of one that came after it.
	found = nil
	inner.ServeHTTP(httptest.NewRecorder(), r)
	further.Wrap(inner).ServeHTTP(httptest.NewRecorder(), kept)
	expectEqual(t, found, []string{"", ""})
}

func TestALaterRequestWithAKeptContextPays(t *testing.T) {
	s, kept := newTill(), background
	handler := s.guard(1, nil).Wrap(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		kept = r.Context()
	}))
	for i := 0; i < 3; i++ {
		handler.ServeHTTP(httptest.NewRecorder(), newVisit().WithContext(kept))
	}
	expectEqual(t, s.paid, []string{"", "", ""})
}

func TestASubRequestIsRefundedByItsOwnStatus(t *testing.T) {
	s := newTill()
	visit(s.refunding(func(_ http.ResponseWriter, r *http.Request) {
		for _, status := range []int{500, 200} {
			item, _ := http.NewRequestWithContext(r.Context(), "GET", "/item", nil)
			item.Header = r.Header
			s.refunding(answering(status)).ServeHTTP(httptest.NewRecorder(), item)
		}
	}))
	s.expectRefunds(t, "r2")
}

func TestAGuardThatFailsOpenHandsThePaymentOn(t *testing.T) {
	s, down := newTill(), New("http://127.0.0.1", "secret")
	down.Retries = 0
	down.HTTP.Transport = roundTripper(func(*http.Request) (*http.Response, error) {
		return &http.Response{StatusCode: 503, Body: http.NoBody}, nil
	})
	open := down.Guard("acme")
	open.AllowWhenUnavailable, open.OnError = true, func(*http.Request, error) {}
	open.RefundOn = Statuses(500)
	visit(s.guard(2, nil).Wrap(open.Wrap(s.guard(3, nil).Wrap(answering(500)))))
	expectEqual(t, s.paid, []string{"", "k 2"})
	s.expectRefunds(t, "r2")
}

func TestALaterGuardRepeatsNoListHeader(t *testing.T) {
	guard := newTill().guard(1, nil)
	w := visit(guard.Wrap(guard.Wrap(answering(200))))
	expectEqual(t, w.Header()["Vary"], []string{"Origin"})
}

func TestAHandlerRefundsOnceAlsoAfterItsResponse(t *testing.T) {
	s, kept := newTill(), background
	keep := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { kept = r.Context() })
	visit(s.guard(1, nil).Wrap(keep))
	expectEqual(t, RefundRequest(kept) || RefundRequest(background), false)
	visit(s.guard(1, Statuses()).Wrap(s.guard(5, nil).Wrap(keep)))
	s.expectRefunds(t)
	expectEqual(t, RefundRequest(kept) && RefundRequest(kept), true)
	s.expectRefunds(t, "r2", "r3")
}

func TestAPrintedContextHasNoSecrets(t *testing.T) {
	r, text := newVisit(), ""
	r.Header.Set("X-Api-Key", "the-token")
	newTill().refunding(func(_ http.ResponseWriter, r *http.Request) {
		text = fmt.Sprintf("%v %+v %#v", r.Context(), r.Context(), r.Context())
		expectEqual(t, KeyOf(r.Context()).Receipt, "")
	}).ServeHTTP(httptest.NewRecorder(), r)
	if text == "" || strings.Contains(text, "the-token") {
		t.Fatal(text)
	}
}

func TestPaidChecksShareABatch(t *testing.T) {
	s := newStandIn(t)
	c := s.busyClient(t, nil)
	var paid, plain <-chan error
	gatherTogether(t, c, 2, func() {
		paid = begin(background, c, "paid", Paid("key_1", 2), AskForReceipt())
		plain = begin(background, c, "plain")
	})()
	expectError(t, paid, nil)
	expectError(t, plain, nil)
	s.expectRoutes(t, "paid", "B")

	s.answerBatchesWith(http.NotFound)
	expectError(t, begin(background, c, "refused", Paid("key_1", 2), AskForReceipt()), nil)
	s.expectRoutes(t, "refused", "BS")
	header := s.requestsWith("refused")[1].header
	expectEqual(t, header.Get(paidHeader)+", "+header.Get(receiptHeader), "key_1 2, true")
}

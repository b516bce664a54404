package keyledger

import (
	"context"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"
	"time"
)

// hangingProxy returns a reverse proxy whose backend never answers, but calls onRequest.
func hangingProxy(t *testing.T, onRequest func()) http.Handler {
	backend := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		onRequest()
		<-r.Context().Done()
	}))
	t.Cleanup(backend.Close)
	target, _ := url.Parse(backend.URL)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	return proxy
}

// visitServer sends a request over a real connection, which is closed when ctx ends. It returns
// when the server's handler has.
func visitServer(ctx context.Context, handler http.Handler, isHTTP2 bool) {
	ended := make(chan struct{})
	serve := func(w http.ResponseWriter, r *http.Request) {
		defer close(ended)
		handler.ServeHTTP(w, r)
	}
	server := httptest.NewUnstartedServer(http.HandlerFunc(serve))
	server.EnableHTTP2 = isHTTP2
	server.StartTLS()
	defer server.Close()
	r, _ := http.NewRequestWithContext(ctx, "GET", server.URL, nil)
	r.Header.Set("X-Api-Key", "k")
	if response, err := server.Client().Do(r); err == nil {
		defer response.Body.Close()
	}
	<-ended
}

func serverErrors(status int) bool { return status >= 500 }

var timeLimits = map[string]func(http.Handler, time.Duration) http.Handler{
	"WithTimeout": func(next http.Handler, limit time.Duration) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			ctx, cancel := context.WithTimeout(r.Context(), limit)
			defer cancel()
			next.ServeHTTP(w, r.WithContext(ctx))
		})
	},
	"TimeoutHandler": func(next http.Handler, limit time.Duration) http.Handler {
		return http.TimeoutHandler(next, limit, "")
	},
}

// visitWithLimit puts the time limit outside or inside the guard, and waits for the guard.
func (s *till) visitWithLimit(
	ctx context.Context, next http.Handler, limit func(http.Handler) http.Handler, isOutside bool,
) {
	guard := s.guard(1, serverErrors)
	if !isOutside {
		visitServer(ctx, guard.Wrap(limit(next)), false)
		return
	}
	ended := make(chan struct{})
	visitServer(ctx, limit(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer close(ended)
		guard.Wrap(next).ServeHTTP(w, r)
	})), false)
	<-ended
}

func TestAHangUpAtAReverseProxyIsNotRefunded(t *testing.T) {
	for _, isHTTP2 := range []bool{false, true} {
		s := newTill()
		ctx, hangUp := context.WithCancel(background)
		visitServer(ctx, s.guard(1, serverErrors).Wrap(hangingProxy(t, hangUp)), isHTTP2)
		expectEqual(t, len(s.paid), 1)
		s.expectRefunds(t)
	}
}

func TestTheApplicationsDeadlineIsRefundedButNoHangUpBeforeIt(t *testing.T) {
	for name, withLimit := range timeLimits {
		for place, isOutside := range map[string]bool{"outside": true, "inside": false} {
			t.Run(name+" "+place, func(t *testing.T) {
				s := newTill()
				ctx, hangUp := context.WithCancel(background)
				long := func(next http.Handler) http.Handler { return withLimit(next, patience) }
				s.visitWithLimit(ctx, hangingProxy(t, hangUp), long, isOutside)
				s.expectRefunds(t)

				// On a busy machine, the limit may pass before the guard has begun its check.
				limit := 10 * time.Millisecond
				short := func(next http.Handler) http.Handler { return withLimit(next, limit) }
				for ; len(s.paid) < 2; limit *= 2 {
					s.visitWithLimit(background, hangingProxy(t, func() {}), short, isOutside)
				}
				s.expectRefunds(t, "r2")
			})
		}
	}
}

func TestWhatIsRefundedAroundAHangUp(t *testing.T) {
	type steps func(w http.ResponseWriter, r *http.Request, hangUp func())
	later := guardWith(`{"valid":false,"code":"revoked","answer":{"status":401}}`)
	for name, c := range map[string]struct {
		handle steps
		want   []string
	}{
		"a status before it": {func(w http.ResponseWriter, _ *http.Request, hangUp func()) {
			w.WriteHeader(500)
			hangUp()
			_, _ = io.WriteString(w, "failed")
		}, []string{"r1"}},
		"a panic after it": {func(_ http.ResponseWriter, _ *http.Request, hangUp func()) {
			hangUp()
			panic(http.ErrAbortHandler)
		}, nil},
		"the handler's call": {func(_ http.ResponseWriter, r *http.Request, hangUp func()) {
			hangUp()
			RefundRequest(r.Context())
		}, []string{"r1"}},
		"a later guard's failure": {func(w http.ResponseWriter, r *http.Request, hangUp func()) {
			hangUp()
			later.Wrap(answering(200)).ServeHTTP(w, r)
		}, []string{"r1"}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newTill()
			ctx, cancel := context.WithCancel(background)
			visitServer(ctx, s.refunding(func(w http.ResponseWriter, r *http.Request) {
				c.handle(w, r, func() { cancel(); <-r.Context().Done() })
			}), false)
			s.expectRefunds(t, c.want...)
		})
	}
}

// Echo's error handler writes the status after all middleware has returned.
func TestALateStatusGoesByTheContextWhenTheHandlerReturned(t *testing.T) {
	for hasHungUp, want := range map[bool][]string{false: {"r1"}, true: nil} {
		s := newTill()
		ctx, cancel := context.WithCancel(background)
		var kept http.ResponseWriter
		s.refunding(func(w http.ResponseWriter, _ *http.Request) {
			if kept = w; hasHungUp {
				cancel()
			}
		}).ServeHTTP(httptest.NewRecorder(), newVisit().WithContext(ctx))
		cancel()
		kept.WriteHeader(500)
		s.expectRefunds(t, want...)
	}
}

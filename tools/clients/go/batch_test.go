package keyledger

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

var background = context.Background()

func expectError(t *testing.T, check <-chan error, want error) {
	t.Helper()
	if err := <-check; !errors.Is(err, want) {
		t.Fatalf("got %v, want %v", err, want)
	}
}

// expiring is a context whose deadline passes when its parent is cancelled.
type expiring struct{ context.Context }

func (e expiring) Err() error {
	if e.Context.Err() != nil {
		return context.DeadlineExceeded
	}
	return nil
}

func TestGivingUpACheckHarmsNoOther(t *testing.T) {
	s := newStandIn(t)
	c := s.busyClient(t, nil)
	ctx, cancel := context.WithCancel(background)
	var cancelled, late, kept, quick <-chan error
	gatherTogether(t, c, 4, func() {
		cancelled, late = begin(ctx, c, "held-cancelled"), begin(expiring{ctx}, c, "held-late")
		kept, quick = begin(background, c, "held-kept"), begin(background, c, "quick")
	})()
	expectError(t, quick, nil)
	cancel()
	expectError(t, cancelled, context.Canceled)
	expectError(t, late, context.DeadlineExceeded)
	s.release()
	expectError(t, kept, nil)
	s.expectRoutes(t, "held-kept", "B")
}

func TestACheckThatIsGivenUpInTimeIsNotSent(t *testing.T) {
	s := newStandIn(t)
	c := s.busyClient(t, nil)
	ctx, cancel := context.WithCancel(background)
	var cancelled, kept <-chan error
	send := gatherTogether(t, c, 2, func() {
		cancelled, kept = begin(ctx, c, "cancelled"), begin(background, c, "kept")
	})
	cancel()
	send()
	expectError(t, cancelled, context.Canceled)
	expectError(t, kept, nil)
	s.expectRoutes(t, "cancelled", "")
	s.expectRoutes(t, "kept", "B")
}

func TestTheConnectionIsClosedWhenNobodyWaits(t *testing.T) {
	s := newStandIn(t)
	c := s.busyClient(t, nil)
	c.Timeout = time.Hour
	ctx, cancel := context.WithCancel(background)
	var held, quick <-chan error
	gatherTogether(t, c, 2, func() {
		held, quick = begin(ctx, c, "held"), begin(background, c, "quick")
	})()
	expectError(t, quick, nil)
	cancel()
	expectError(t, held, context.Canceled)
	request := s.waitFor(t, "held")
	eventually(t, "the hang-up", func() bool { return request.ctx.Err() != nil })
	eventually(t, "the batch to end", func() bool { return !hasBatchGoroutine() })
	expectError(t, begin(background, c, "next"), nil)
	s.expectRoutes(t, "next", "B")
}

func TestASilentBatchCausesAPauseUnlessItWasCancelled(t *testing.T) {
	for _, want := range []error{context.Canceled, context.DeadlineExceeded} {
		s := newStandIn(t)
		c := s.busyClient(t, nil)
		s.answerBatchesWith(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
		ctx, cancel := context.WithCancel(background)
		if want == context.DeadlineExceeded {
			ctx = expiring{ctx}
		}
		check := begin(ctx, c, "token")
		s.waitFor(t, "token")
		cancel()
		expectError(t, check, want)
		eventually(t, "the batch to end", func() bool { return !hasBatchGoroutine() })
		r := &c.nodes.all[0].batcher
		r.mutex.Lock()
		if (r.pause > 0) != (want == context.DeadlineExceeded) {
			t.Errorf("a pause of %v after %v", r.pause, want)
		}
		r.mutex.Unlock()
	}
}

func TestThePauseDoublesUpToAMinute(t *testing.T) {
	var r batcher
	now := time.Now()
	for _, seconds := range []time.Duration{1, 2, 4, 8, 16, 32, 60, 60} {
		r.noteFailure(now)
		r.noteFailure(now)
		if pause := r.pausedUntil.Sub(now); pause != seconds*time.Second {
			t.Fatalf("got %v, want %d s", pause, seconds)
		}
		now = r.pausedUntil
	}
	r.noteSuccess()
	if r.noteFailure(now); r.pausedUntil.Sub(now) != time.Second {
		t.Fatal("an answer did not reset the pause")
	}
}

func TestARepeatedIndexFailsTheUnansweredChecks(t *testing.T) {
	s := newStandIn(t)
	c := s.busyClient(t, nil)
	s.answerBatchesWith(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", linesType)
		const line = `{"index":0,"status":200,"body":{"valid":true,"code":"valid","keyId":"a"}}`
		fmt.Fprint(w, line, "\n", line, "\n")
	})
	var one, other <-chan error
	gatherTogether(t, c, 2, func() {
		one, other = begin(background, c, "a"), begin(background, c, "a")
	})()
	answered, failed := <-one, <-other
	if answered != nil {
		answered, failed = failed, answered
	}
	if answered != nil || failed == nil || errors.Is(failed, ErrUnavailable) {
		t.Fatal(answered, failed)
	}
}

func TestBlankLinesAreSkippedAndACutLineIsMissing(t *testing.T) {
	const line = `{"index":0,"status":200,"body":{"valid":true,"code":"valid","keyId":"a"}}`
	for body, want := range map[string]error{
		"\n \r\n" + line + "\n\n": nil,
		line:                      nil,
		line[:len(line)-1]:        ErrUnavailable,
		"\n ":                     ErrUnavailable,
	} {
		s, body := newStandIn(t), body
		c := s.busyClient(t, nil)
		s.answerBatchesWith(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", linesType)
			fmt.Fprint(w, body)
		})
		expectError(t, begin(background, c, "a"), want)
		s.expectRoutes(t, "a", "B")
	}
}

func TestAFailedBatchIsAnAttemptOnlyAfterAnAnsweredOne(t *testing.T) {
	for _, failure := range []error{
		&net.OpError{Op: "read", Err: errors.New("reset")}, context.DeadlineExceeded,
	} {
		s, failure := newStandIn(t), failure
		var isBroken atomic.Bool
		c := s.busyClient(t, func(next http.RoundTripper) roundTripper {
			return func(r *http.Request) (*http.Response, error) {
				if isBroken.Load() && r.URL.Path != "/v1/verify" {
					return nil, failure
				}
				return next.RoundTrip(r)
			}
		})
		r := &c.nodes.all[0].batcher
		for _, step := range []struct {
			isBroken bool
			want     error
		}{{true, nil}, {false, nil}, {true, ErrUnavailable}, {true, nil}} {
			isBroken.Store(step.isBroken)
			expectError(t, begin(background, c, "token"), step.want)
			eventually(t, "the batch to end", func() bool { return !hasBatchGoroutine() })
			r.mutex.Lock()
			wasPaused := r.pause > 0
			r.pausedUntil = time.Time{}
			r.mutex.Unlock()
			expectEqual(t, wasPaused, step.isBroken)
		}
		s.expectRoutes(t, "token", "SBS")
	}
}

func TestAFirstBatchThatTimesOutIsSentSinglyWithTheSameKey(t *testing.T) {
	s := newStandIn(t)
	var batched atomic.Pointer[[]byte]
	c := s.busyClient(t, func(next http.RoundTripper) roundTripper {
		return func(r *http.Request) (*http.Response, error) {
			if r.URL.Path == "/v1/verify" {
				return next.RoundTrip(r.WithContext(background)) // however slow the machine is
			}
			body, _ := io.ReadAll(r.Body)
			batched.Store(&body)
			<-r.Context().Done()
			return nil, r.Context().Err()
		}
	})
	c.Timeout = time.Millisecond
	expectError(t, begin(background, c, "token"), nil)
	key := s.waitFor(t, "token").header.Get("Idempotency-Key")
	if body := string(*batched.Load()); !strings.Contains(body, `"idempotencyKey":"`+key+`"`) {
		t.Fatal(key, body)
	}
}

func TestACutResponseIsAnAttemptAlsoThroughTheProgramsTransport(t *testing.T) {
	s := newStandIn(t)
	c := s.busyClient(t, func(next http.RoundTripper) roundTripper { return next.RoundTrip })
	s.answerBatchesWith(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", linesType)
		fmt.Fprint(w, `{"index":0,`)
	})
	expectError(t, begin(background, c, "a"), ErrUnavailable)
	s.expectRoutes(t, "a", "B")
}

func TestAClosedIdleConnectionIsNoFailure(t *testing.T) {
	s := newStandIn(t)
	c := s.busyClient(t, nil)
	s.answerBatchesWith(func(http.ResponseWriter, *http.Request) {
		s.answerBatchesWith(nil)
		panic(http.ErrAbortHandler)
	})
	expectError(t, begin(background, c, "token"), nil)
	s.expectRoutes(t, "token", "BB")
	if _, has := s.waitFor(t, "token").header["Idempotency-Key"]; has {
		t.Fatal("the batch has an Idempotency-Key")
	}
}

func TestACheckWithHeadersOfItsOwnIsSentSingly(t *testing.T) {
	s := newStandIn(t)
	expectError(t, begin(background, s.busyClient(t, nil), "token", IdempotencyKey("mine")), nil)
	s.expectRoutes(t, "token", "S")
	if key := s.waitFor(t, "token").header.Get("Idempotency-Key"); key != "mine" {
		t.Fatal(key)
	}
}

func TestACopyKeepsItsOwnSettings(t *testing.T) {
	s := newStandIn(t)
	c := s.busyClient(t, nil)
	hasty := *c
	hasty.Timeout = time.Millisecond
	var patient <-chan error
	send := gatherTogether(t, c, 1, func() { patient = begin(background, c, "held-patient") })
	expectError(t, begin(background, &hasty, "held-hasty"), ErrUnavailable)
	send()
	s.release()
	expectError(t, patient, nil)

	c = s.busyClient(t, nil)
	other := *c
	other.HTTP = &http.Client{Transport: c.HTTP.Transport}
	expectError(t, begin(background, &other, "other"), nil)
	s.expectRoutes(t, "other", "S")
}

func TestAProgramsHTTPClientCarriesBatchesButFollowsNoRedirect(t *testing.T) {
	s := newStandIn(t)
	var batches atomic.Int64
	c := s.busyClient(t, func(next http.RoundTripper) roundTripper {
		return func(r *http.Request) (*http.Response, error) {
			if strings.HasSuffix(r.URL.Path, ":batch") {
				batches.Add(1)
			}
			ctx, cancel := context.WithCancel(r.Context())
			t.Cleanup(cancel)
			return next.RoundTrip(r.WithContext(ctx))
		}
	})
	ctx, cancel := context.WithCancel(context.WithValue(background, tenantKey{}, "unused"))
	defer cancel()
	expectError(t, begin(ctx, c, "plain"), nil)
	s.answerBatchesWith(http.RedirectHandler("/elsewhere", 307).ServeHTTP)
	expectError(t, begin(ctx, c, "redirected"), nil)
	s.expectRoutes(t, "redirected", "BS")
	if batches.Load() != 2 {
		t.Fatal(batches.Load(), "batches")
	}
}

type tenantKey struct{}

func TestOnlyTheSwitchSendsBatchesThroughAProgramsTransport(t *testing.T) {
	s := newStandIn(t)
	c := s.busyClient(t, func(next http.RoundTripper) roundTripper {
		return func(r *http.Request) (*http.Response, error) {
			_ = r.Context().Value(tenantKey{})
			return next.RoundTrip(r)
		}
	})
	expectError(t, begin(context.WithValue(background, tenantKey{}, "ada"), c, "on"), nil)
	s.expectRoutes(t, "on", "B")
	c.Batch = nil
	expectError(t, begin(background, c, "default"), nil)
	s.expectRoutes(t, "default", "S")
}

func TestATracedCheckIsSentSingly(t *testing.T) {
	s := newStandIn(t)
	var isTraced atomic.Bool
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { isTraced.Store(true) }}
	ctx := httptrace.WithClientTrace(background, trace)
	expectError(t, begin(ctx, s.busyClient(t, nil), "token"), nil)
	s.expectRoutes(t, "token", "S")
	expectEqual(t, isTraced.Load(), true)
}

func TestADialerFindsTheValuesOfEachCheck(t *testing.T) {
	for _, readsFromTheStart := range []bool{true, false} {
		s := newStandIn(t)
		var reads atomic.Bool
		var dialed sync.Map
		reads.Store(readsFromTheStart)
		dial := func(ctx context.Context, network, address string) (net.Conn, error) {
			if reads.Load() {
				dialed.Store(ctx.Value(tenantKey{}), true)
				// A batch that has met a value ends without this connection.
				eventually(t, "the batch to end", func() bool { return !hasBatchGoroutine() })
			}
			return net.Dial(network, address)
		}
		c := New(s.URL, "secret")
		c.Timeout, c.Retries = patience, 0
		c.HTTP.Transport = &http.Transport{DialContext: dial, DisableKeepAlives: true}
		expectError(t, begin(background, c, "first"), nil)
		c.checks.running.Add(1)
		reads.Store(true)
		checks := map[string]<-chan error{}
		start := func() {
			for _, tenant := range []string{"ada", "bob"} {
				ctx := context.WithValue(background, tenantKey{}, tenant)
				checks[tenant] = begin(ctx, c, tenant)
			}
		}
		if readsFromTheStart {
			start()
		} else {
			gatherTogether(t, c, 2, start)()
		}
		for tenant, check := range checks {
			expectError(t, check, nil)
			s.expectRoutes(t, tenant, "S")
			eventually(t, "a dial for "+tenant, func() bool {
				_, has := dialed.Load(tenant)
				return has
			})
		}
		reads.Store(false)
		expectError(t, begin(background, c, "nobody"), nil)
		s.expectRoutes(t, "nobody", "B")
	}
}

func TestATransportPanicsInTheCallersGoroutine(t *testing.T) {
	var isBroken atomic.Bool
	c := newStandIn(t).busyClient(t, func(next http.RoundTripper) roundTripper {
		return func(r *http.Request) (*http.Response, error) {
			if isBroken.Load() {
				panic("broken")
			}
			return next.RoundTrip(r)
		}
	})
	isBroken.Store(true)
	defer func() {
		if got := recover(); got != "broken" {
			t.Fatal(got)
		}
	}()
	_, _ = c.Verify(background, "token", VerifyOptions{})
}

func TestManyChecksGetTheirOwnVerdictsAndLeaveNoGoroutine(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	for _, cores := range []int{1, 8} {
		runtime.GOMAXPROCS(cores)
		s := newStandIn(t)
		c := s.busyClient(t, nil)
		var kept, doomed []<-chan error
		for i := 0; i < 600; i++ {
			kept = append(kept, begin(background, c, fmt.Sprint(i, strings.Repeat("x", i))))
			if i%10 == 0 {
				ctx, cancel := context.WithCancel(background)
				doomed = append(doomed, begin(ctx, c, "held"))
				go func() { runtime.Gosched(); cancel() }()
			}
		}
		for _, check := range kept {
			expectError(t, check, nil)
		}
		for _, check := range doomed {
			expectError(t, check, context.Canceled)
		}
		eventually(t, "all batches to end", func() bool { return !hasBatchGoroutine() })
		s.mutex.Lock()
		for _, request := range s.requests {
			if size := len(strings.Join(request.tokens, "")); size > batchBytesMax {
				t.Errorf("a batch of %d bytes", size)
			}
		}
		if cores == 1 && len(s.requests) > 100 {
			t.Errorf("%d requests", len(s.requests))
		}
		s.mutex.Unlock()
	}
}

package keyledger

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"testing"
	"testing/iotest"
)

// plainWriter has none of the optional methods.
type plainWriter struct{ http.ResponseWriter }

// fullWriter can be hijacked, and notes what it is asked for.
type fullWriter struct {
	*httptest.ResponseRecorder
	hasReadFrom bool
}

func (*fullWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) { return nil, nil, nil }

func (w *fullWriter) ReadFrom(source io.Reader) (int64, error) {
	w.hasReadFrom = true
	return io.Copy(w.ResponseRecorder, source)
}

func TestTheStatusIsTheOneThatTheClientGets(t *testing.T) {
	type writer = http.ResponseWriter
	copyFrom := func(w writer, source io.Reader) { _, _ = w.(io.ReaderFrom).ReadFrom(source) }
	flushError := func(w writer) { _ = w.(interface{ FlushError() error }).FlushError() }
	for name, c := range map[string]struct {
		handle func(writer)
		want   []int
	}{
		"nothing":      {func(writer) {}, []int{200}},
		"two statuses": {func(w writer) { w.WriteHeader(502); w.WriteHeader(200) }, []int{502}},
		"early hints":  {func(w writer) { w.WriteHeader(103); w.WriteHeader(502) }, []int{502}},
		"an upgrade":   {func(w writer) { w.WriteHeader(101); panic(1) }, []int{101}},
		"a panic":      {func(writer) { panic(1) }, []int{500}},
		"Goexit":       {func(writer) { runtime.Goexit() }, []int{500}},
		"Write":        {func(w writer) { fmt.Fprint(w, "a"); w.WriteHeader(500) }, []int{200}},
		"WriteString":  {func(w writer) { _, _ = io.WriteString(w, "a"); panic(1) }, []int{200}},
		"Flush":        {func(w writer) { w.(http.Flusher).Flush(); panic(1) }, []int{200}},
		"FlushError":   {func(w writer) { flushError(w); panic(1) }, []int{200}},
		"ReadFrom": {func(w writer) {
			copyFrom(w, strings.NewReader("a"))
			panic(1)
		}, []int{200}},
		"Hijack": {func(w writer) { _, _, _ = w.(http.Hijacker).Hijack(); panic(1) }, nil},
		"a broken source": {func(w writer) {
			copyFrom(w, iotest.ErrReader(io.ErrClosedPipe))
			w.WriteHeader(502)
		}, []int{502}},
	} {
		t.Run(name, func(t *testing.T) {
			var got []int
			handler := http.HandlerFunc(func(w writer, _ *http.Request) { c.handle(w) })
			ended := make(chan struct{})
			go panicOf(func() {
				defer close(ended)
				w := &fullWriter{ResponseRecorder: httptest.NewRecorder()}
				note := func(status int, _ bool) { got = append(got, status) }
				watchStatus(w, newVisit(), handler, note)
			})
			<-ended
			expectEqual(t, got, c.want)
		})
	}
}

func TestAPanicIsRefundedAndPassedOn(t *testing.T) {
	s := newTill()
	failing := s.refunding(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	handler := s.guard(1, func(int) bool { panic("rule") }).Wrap(failing)
	expectEqual[any](t, panicOf(func() { visit(handler) }), http.ErrAbortHandler)
	s.expectRefunds(t, "r1", "r2")
	expectEqual(t, s.reports[0].Err.Error(), "keyledger: RefundOn panicked: rule")
}

func TestAnErrorHandlerBetweenGuardsDecides(t *testing.T) {
	s := newTill()
	failing := s.refunding(func(http.ResponseWriter, *http.Request) { panic(1) })
	visit(s.refunding(func(w http.ResponseWriter, r *http.Request) {
		panicOf(func() { failing.ServeHTTP(w, r) })
		w.WriteHeader(400)
	}))
	s.expectRefunds(t)
}

func TestAStatusThatIsWrittenAfterTheGuardHasReturnedCounts(t *testing.T) {
	s := newTill()
	var kept http.ResponseWriter
	visit(s.refunding(func(w http.ResponseWriter, _ *http.Request) { kept = w }))
	s.expectRefunds(t)
	kept.WriteHeader(500)
	s.expectRefunds(t, "r1")
}

func TestACheckThatEndsAfterTheResponseIsRefundedToo(t *testing.T) {
	s := newTill()
	step, slow := make(chan bool), s.guard(5, nil)
	slow.PerRequest = func(*http.Request, *VerifyOptions) { step <- true; <-step }
	visit(s.refunding(func(w http.ResponseWriter, r *http.Request) {
		go func() {
			slow.Wrap(answering(200)).ServeHTTP(httptest.NewRecorder(), r)
			close(step)
		}()
		<-step
		w.WriteHeader(500)
	}))
	step <- true
	<-step
	s.expectRefunds(t, "r1", "r2")
}

func TestAHandlerThatGivesUpAfterAHangUpHasNoStatus(t *testing.T) {
	s := newTill()
	ctx, hangUp := context.WithCancel(background)
	defer hangUp()
	handler := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { hangUp() })
	guard := s.guard(1, func(int) bool { return true })
	guard.Wrap(handler).ServeHTTP(httptest.NewRecorder(), newVisit().WithContext(ctx))
	s.expectRefunds(t)
}

func TestAHandlerKeepsWhatItsWriterCanDo(t *testing.T) {
	abilities := func(w http.ResponseWriter) (can [3]bool) {
		_, can[0] = w.(http.Flusher)
		_, can[1] = w.(http.Hijacker)
		_, can[2] = w.(http.CloseNotifier)
		return can
	}
	check := func(real http.ResponseWriter, r *http.Request) {
		newTill().refunding(func(w http.ResponseWriter, _ *http.Request) {
			if abilities(w) != abilities(real) || unwrap(w) != real {
				t.Errorf("%T: got %v, want %v", real, abilities(w), abilities(real))
			}
			_, _ = w.(io.ReaderFrom).ReadFrom(strings.NewReader("body"))
		}).ServeHTTP(real, r)
	}
	full := &fullWriter{ResponseRecorder: httptest.NewRecorder()}
	check(full, newVisit())
	expectEqual(t, full.hasReadFrom, true)
	check(plainWriter{full}, newVisit())
	expectEqual(t, full.Body.String(), "bodybody")
	for _, isHTTP2 := range []bool{false, true} {
		server := httptest.NewUnstartedServer(http.HandlerFunc(check))
		server.EnableHTTP2 = isHTTP2
		server.StartTLS()
		response, err := server.Client().Get(server.URL)
		expectEqual(t, err, nil)
		body, _ := io.ReadAll(response.Body)
		server.Close()
		expectEqual(t, string(body), "body")
	}
}

func TestWithoutRefundOnTheWriterIsNotWrapped(t *testing.T) {
	var got http.ResponseWriter
	guard := newTill().guard(1, nil)
	handler := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { got = w })
	if real := visit(guard.Wrap(guard.Wrap(handler))); got != real {
		t.Fatalf("got %T", got)
	}
}

package keyledger

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"reflect"
)

// A RefundError tells Guard.OnError that checks were not refunded.
type RefundError struct {
	Count int   // of failures since the guard's last report
	Err   error // the latest
}

func (e *RefundError) Error() string {
	return fmt.Sprintf("keyledger: could not refund %d check(s): %v", e.Count, e.Err)
}

func (e *RefundError) Unwrap() error { return e.Err }

func panicError(culprit string, cause any) error {
	return fmt.Errorf("keyledger: %s panicked: %v", culprit, cause)
}

// A guard is known by its settings, for the same reason as in mistakes. Its functions are known by
// their code, which stays the same if a program makes the closures anew for each request.
type guardName struct {
	options           string
	refundOn, onError uintptr
}

func (g *Guard) name() guardName {
	return guardName{
		options:  string(encodeCheck("", &g.Options)),
		refundOn: reflect.ValueOf(g.RefundOn).Pointer(),
		onError:  reflect.ValueOf(g.OnError).Pointer(),
	}
}

// A reporter is what remains of a guard and its request, to report a failure after the response.
type reporter struct {
	guard   guardName
	onError func(*http.Request, error)
	request *http.Request // only with onError
}

func (at guardedRequest) reporter() reporter {
	r := reporter{guard: at.guard.name(), onError: at.guard.OnError}
	if r.onError != nil {
		r.request = at.request.WithContext(context.WithoutCancel(at.request.Context()))
		r.request.Body = http.NoBody
	}
	return r
}

func (r reporter) send(err error) {
	defer func() {
		if cause := recover(); cause != nil { // here it would end the program
			log.Printf("%v; %v", err, panicError("OnError", cause))
		}
	}()
	if r.onError != nil {
		r.onError(r.request, err)
	} else {
		log.Print(err)
	}
}

// failures are those of a guard since its last report. They exist for a minute after each report.
type failures struct {
	RefundError
	reporter reporter // of the latest
}

// report doesn't wait for the program's callback. A guard's first failure is reported at once, and
// those of the next minute together when it ends.
func (q *refundQueue) report(to reporter, err error) {
	q.mutex.Lock()
	defer q.mutex.Unlock()
	if held := q.failures[to.guard]; held != nil {
		*held = failures{RefundError{held.Count + 1, err}, to}
		return
	}
	q.sendReport(&failures{RefundError{1, err}, to})
}

// sendReport needs the mutex.
func (q *refundQueue) sendReport(due *failures) {
	guard, held := due.reporter.guard, &failures{}
	if q.failures == nil {
		q.failures = map[guardName]*failures{}
	}
	q.failures[guard] = held
	q.after(reportInterval, func() {
		q.mutex.Lock()
		defer q.mutex.Unlock()
		if delete(q.failures, guard); held.Count > 0 {
			q.sendReport(held)
		}
	})
	q.begin()
	go func() {
		defer q.end()
		due.reporter.send(&RefundError{due.Count, due.Err})
	}()
}

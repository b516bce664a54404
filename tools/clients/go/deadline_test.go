package keyledger

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"
)

// The black-box tests pause a process. These cover what must stay as with context.WithTimeout.

func TestATransportSeesAnOrdinaryDeadline(t *testing.T) {
	s := newStandIn(t)
	c := New(s.URL, "secret")
	c.Timeout, c.Retries = 20*time.Millisecond, 0
	next, began := c.HTTP.Transport, time.Now()
	c.HTTP.Transport = roundTripper(func(r *http.Request) (*http.Response, error) {
		deadline, has := r.Context().Deadline()
		if !has || deadline.Before(began.Add(c.Timeout)) || time.Until(deadline) > c.Timeout {
			t.Errorf("a deadline after %v", deadline.Sub(began))
		}
		derived, cancel := context.WithCancel(r.Context())
		defer cancel()
		response, err := next.RoundTrip(r.WithContext(derived))
		if err == nil {
			defer response.Body.Close()
			_, err = response.Body.Read(make([]byte, 1))
		}
		<-derived.Done()
		for _, got := range []error{err, r.Context().Err(), derived.Err()} {
			if !errors.Is(got, context.DeadlineExceeded) {
				t.Errorf("got %v", got)
			}
		}
		if time.Now().Before(deadline) {
			t.Error("the context has ended before its deadline")
		}
		return nil, err
	})
	err := <-begin(background, c, "held")
	if !errors.Is(err, ErrUnavailable) || !errors.Is(err, context.DeadlineExceeded) {
		t.Fatal(err)
	}
}

func TestADeadlineKeepsItsParentsEnd(t *testing.T) {
	parent, cancel := context.WithTimeout(background, time.Hour)
	var d deadline
	d.start(parent, 2*time.Hour)
	defer d.stop()
	got, _ := d.Deadline()
	want, _ := parent.Deadline()
	expectEqual(t, got, want)
	derived, stop := context.WithCancel(&d)
	defer stop()
	cancel()
	<-derived.Done()
	d.expire()
	expectEqual(t, []error{d.Err(), derived.Err()}, []error{context.Canceled, context.Canceled})
}

func TestWithoutATimeoutNothingIsSent(t *testing.T) {
	s := newStandIn(t)
	c := New(s.URL, "secret")
	c.Timeout, c.Retries = 0, 0
	expectError(t, begin(background, c, "token"), ErrUnavailable)
	s.expectRoutes(t, "token", "")
}

package keyledger

import (
	"context"
	"sync/atomic"
	"time"
)

// How often the last part of a timeout is granted, if the process is held up in it each time.
const lastPartsMax = 3

// Why a deadline's context has ended.
const (
	notEnded int32 = iota
	endedByTimeout
	endedOtherwise
)

// A deadline is like the result of context.WithTimeout, except that the last tenth of the timeout
// must pass while the process runs. After a pause, overdue timers fire before the answers that have
// arrived are read, and a check that is then repeated may be billed twice.
type deadline struct {
	context.Context // made by context.WithCancel
	cancel          context.CancelFunc
	began           time.Time
	timeout         time.Duration
	timer           *time.Timer
	ending          atomic.Int32
}

func (d *deadline) start(parent context.Context, timeout time.Duration) {
	d.Context, d.cancel = context.WithCancel(parent)
	d.began, d.timeout = time.Now(), timeout
	d.timer = time.AfterFunc(timeout-timeout/10, d.expire)
	if timeout <= 0 { // no request may go out
		d.expire()
	}
}

func (d *deadline) stop() {
	d.timer.Stop()
	d.cancel()
}

func (d *deadline) expire() {
	lastPart := d.timeout / 10
	for i := 0; i < lastPartsMax; i++ {
		began, timer := time.Now(), time.NewTimer(lastPart)
		select {
		case <-d.Done():
			timer.Stop()
			return
		case <-timer.C:
		}
		if time.Since(began) < lastPart+lastPart/2 {
			break
		}
	}
	d.ending.CompareAndSwap(notEnded, endedByTimeout)
	d.cancel()
}

func (d *deadline) Deadline() (time.Time, bool) {
	own := d.began.Add(d.timeout)
	if parents, has := d.Context.Deadline(); has && parents.Before(own) {
		return parents, true
	}
	return own, true
}

func (d *deadline) Err() error {
	err := d.Context.Err()
	if err == nil {
		return nil
	}
	d.ending.CompareAndSwap(notEnded, endedOtherwise) // the error must never change
	if d.ending.Load() == endedByTimeout {
		return context.DeadlineExceeded
	}
	return err
}

// AfterFunc spares package context a goroutine for each derived context. net/http derives one for
// every request.
func (d *deadline) AfterFunc(do func()) (stop func() bool) {
	return context.AfterFunc(d.Context, do)
}

// Value hides the inner context from package context, which would give that one's error, Canceled,
// to derived contexts. It needs the inner context only to find the cause of a parent's end.
func (d *deadline) Value(key any) any {
	value := d.Context.Value(key)
	if value == d.Context && (d.Err() == nil || d.ending.Load() == endedByTimeout) {
		return nil
	}
	return value
}

package keyledger

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"sync/atomic"
)

// A statusFunc learns a response's status, and whether the client had hung up before it was chosen.
type statusFunc func(status int, isAfterHangUp bool)

// watchStatus calls next, and then tells onStatus the response's status, if it has one. A panic is
// not recovered, so it keeps its stack.
func watchStatus(w http.ResponseWriter, r *http.Request, next http.Handler, onStatus statusFunc) {
	watcher := &statusWriter{ResponseWriter: w, ctx: r.Context(), onStatus: onStatus}
	hasReturned := false
	defer func() {
		switch status := int(watcher.status.Load()); {
		case status == hijacked:
		case status != 0:
			watcher.report(status)
		case !hasReturned:
			watcher.noteHangUp()
			watcher.report(http.StatusInternalServerError)
		default:
			watcher.noteHangUp()
			watcher.isLate.Store(true)
			if r.Context().Err() == nil { // otherwise the handler has given up without an answer
				watcher.report(http.StatusOK)
			}
		}
	}()
	next.ServeHTTP(watcher.withAbilities(), r)
	hasReturned = true
}

// In place of a status: the handler took the connection before it had sent one.
const hijacked = -1

// statusWriter notes the status of a response. It always has the optional methods that can fall
// back on something or return an error. withAbilities adds those whose presence is a promise.
type statusWriter struct {
	http.ResponseWriter
	ctx           context.Context // the request's
	status        atomic.Int64    // 0 until there is one
	isAfterHangUp atomic.Bool

	// The handler has returned without a status. Echo's error handler writes one after that.
	isLate   atomic.Bool
	onStatus statusFunc
}

func (w *statusWriter) note(status int) (isFirst bool) {
	isFirst = w.status.CompareAndSwap(0, int64(status))
	// Once the handler has returned, middleware cancels the contexts that it has made.
	if isFirst && !w.isLate.Load() {
		w.noteHangUp()
	}
	return isFirst
}

// The application's own deadline ends the context with another error.
func (w *statusWriter) noteHangUp() { w.isAfterHangUp.Store(w.ctx.Err() == context.Canceled) }

func (w *statusWriter) report(status int) { w.onStatus(status, w.isAfterHangUp.Load()) }

// Unwrap is for http.ResponseController.
func (w *statusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *statusWriter) WriteHeader(status int) {
	w.ResponseWriter.WriteHeader(status)
	isFinal := status >= 200 || status == http.StatusSwitchingProtocols
	if isFinal && w.note(status) && w.isLate.Load() {
		w.report(status)
	}
}

func (w *statusWriter) Write(data []byte) (int, error) {
	w.note(http.StatusOK)
	return w.ResponseWriter.Write(data)
}

func (w *statusWriter) WriteString(text string) (int, error) {
	w.note(http.StatusOK)
	return io.WriteString(w.ResponseWriter, text)
}

func (w *statusWriter) ReadFrom(source io.Reader) (count int64, err error) {
	isFirst := w.note(http.StatusOK)
	if direct, ok := w.ResponseWriter.(io.ReaderFrom); ok {
		count, err = direct.ReadFrom(source)
	} else {
		count, err = io.Copy(w.ResponseWriter, source)
	}
	if isFirst && count == 0 { // nothing was sent, so the handler can still answer with an error
		w.status.Store(0)
	}
	return count, err
}

func (w *statusWriter) Push(target string, options *http.PushOptions) error {
	if pusher, ok := w.ResponseWriter.(http.Pusher); ok {
		return pusher.Push(target, options)
	}
	return http.ErrNotSupported
}

// FlushError keeps http.ResponseController from sending a status unseen, by way of Unwrap.
func (w *statusWriter) FlushError() error {
	for inner := w.ResponseWriter; inner != nil; inner = unwrap(inner) {
		switch inner := inner.(type) {
		case interface{ FlushError() error }:
			err := inner.FlushError()
			if !errors.Is(err, http.ErrNotSupported) {
				w.note(http.StatusOK)
			}
			return err
		case http.Flusher:
			w.note(http.StatusOK)
			inner.Flush()
			return nil
		}
	}
	return http.ErrNotSupported
}

func unwrap(w http.ResponseWriter) http.ResponseWriter {
	if wrapper, ok := w.(interface{ Unwrap() http.ResponseWriter }); ok {
		return wrapper.Unwrap()
	}
	return nil
}

type flusher struct{ watcher *statusWriter }

func (f flusher) Flush() {
	f.watcher.note(http.StatusOK)
	f.watcher.ResponseWriter.(http.Flusher).Flush()
}

type hijacker struct {
	watcher *statusWriter
	inner   http.Hijacker
}

func (h hijacker) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	connection, buffers, err := h.inner.Hijack()
	if err == nil {
		h.watcher.note(hijacked)
	}
	return connection, buffers, err
}

// withAbilities returns a writer that is a Flusher, a Hijacker or a CloseNotifier only if the real
// one is. Handlers choose by these how to answer, and Gin takes the last for granted. A Hijacker
// behind Unwrap counts too, or http.ResponseController would take the connection unseen.
func (w *statusWriter) withAbilities() http.ResponseWriter {
	f, h := flusher{w}, hijacker{watcher: w}
	for inner := w.ResponseWriter; inner != nil && h.inner == nil; inner = unwrap(inner) {
		h.inner, _ = inner.(http.Hijacker)
	}
	_, flushes := w.ResponseWriter.(http.Flusher)
	n, notifies := w.ResponseWriter.(http.CloseNotifier)
	switch hijacks := h.inner != nil; {
	case flushes && hijacks && notifies:
		return struct {
			*statusWriter
			flusher
			hijacker
			http.CloseNotifier
		}{w, f, h, n}
	case flushes && hijacks:
		return struct {
			*statusWriter
			flusher
			hijacker
		}{w, f, h}
	case flushes && notifies:
		return struct {
			*statusWriter
			flusher
			http.CloseNotifier
		}{w, f, n}
	case hijacks && notifies:
		return struct {
			*statusWriter
			hijacker
			http.CloseNotifier
		}{w, h, n}
	case flushes:
		return struct {
			*statusWriter
			flusher
		}{w, f}
	case hijacks:
		return struct {
			*statusWriter
			hijacker
		}{w, h}
	case notifies:
		return struct {
			*statusWriter
			http.CloseNotifier
		}{w, n}
	}
	return w
}

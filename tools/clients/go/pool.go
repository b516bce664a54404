package keyledger

import (
	"net/http"
	"slices"
	"sync/atomic"
	"time"
)

// A pool is the library's own transport, as an https node uses it.
//
// When an HTTP/2 request is given up, net/http keeps its connection for later requests, even if
// that is dead. It has no way to retire one connection, and closing it would break the other
// requests on it. So the node gets a new pool, and the old one finishes what is under way.
type pool struct {
	node        *node
	transport   *http.Transport
	isHTTP1     atomic.Bool               // the latest response was
	silentSince atomic.Pointer[time.Time] // when the first failure since that response began
}

func (p *pool) noteResponse(response *http.Response) {
	p.isHTTP1.Store(response.ProtoMajor == 1)
	p.silentSince.Store(nil)
}

// noteSilence adds up attempts, because their callers may always give up before the timeout. One
// impatient caller alone must not cost the others a handshake.
func (p *pool) noteSilence(began time.Time, timeout time.Duration) {
	p.silentSince.CompareAndSwap(nil, &began)
	since := began
	if first := p.silentSince.Load(); first != nil && first.Before(began) {
		since = *first
	}
	if time.Since(since) < timeout || p.isHTTP1.Load() || p.node.pool.Load() != p {
		return
	}
	fresh := p.transport.Clone() // with whatever the program has set
	if fresh.TLSClientConfig == nil || !slices.Contains(fresh.TLSClientConfig.NextProtos, "h2") {
		return
	}
	// The first transport has made itself a TLSClientConfig, which would turn HTTP/2 off in a copy.
	fresh.ForceAttemptHTTP2 = true
	if p.node.pool.CompareAndSwap(p, &pool{node: p.node, transport: fresh}) {
		time.AfterFunc(timeout, p.transport.CloseIdleConnections)
	}
}

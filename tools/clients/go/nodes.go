package keyledger

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"sort"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// How long other nodes are preferred after a failure. A silent node costs more to ask again.
const (
	avoidRefused = 5 * time.Second
	avoidSilent  = 30 * time.Second
)

type node struct {
	url          string
	prefixed     string // the URL without credentials, if it has a path
	socket       string // the path of a unix: URL
	hasTLS       bool
	pool         atomic.Pointer[pool] // only with TLS
	avoidedUntil time.Time
	batcher      batcher
	staleBatcher batcher // for the checks that accept a stale answer

	isStale      bool      // it declined the latest check, and hasn't failed since
	probe        *probe    // while one is pending
	silentAt     time.Time // when a probe failed slowly, unless it has answered since
	skippedUntil time.Time // it hangs, and can't be probed
}

// nodes decides which node a call asks first.
type nodes struct {
	mutex  sync.Mutex
	all    []*node
	probed chan struct{} // closed and replaced when a probe ends

	transport *http.Transport // the one that New has made
}

func parseNodes(servers []string) (*nodes, error) {
	list := &nodes{probed: make(chan struct{})}
	if len(servers) == 0 {
		return list, errors.New("keyledger: the list of URLs is empty")
	}
	for i, server := range servers {
		n := &node{url: strings.TrimRight(server, "/")}
		n.batcher.node, n.staleBatcher.node, n.staleBatcher.acceptsStale = n, n, true
		if strings.HasPrefix(server, "unix:") && server != "unix:" {
			n.socket, n.url = strings.TrimPrefix(server, "unix:"), "http://localhost"
			if len(servers) > 1 { // net/http pools connections by host
				n.url = fmt.Sprintf("http://socket-%d.localhost", i)
			}
		}
		u, err := url.Parse(n.url)
		if err != nil || u.Hostname() == "" || (u.Scheme != "http" && u.Scheme != "https") {
			return list, errors.New("keyledger: the URL must start with http://, https:// or unix:")
		}
		n.hasTLS = u.Scheme == "https"
		if u.User = nil; u.Path != "" {
			n.prefixed = u.String()
		}
		list.all = append(list.all, n)
	}
	return list, nil
}

func (l *nodes) dial(ctx context.Context, network, address string) (net.Conn, error) {
	for _, n := range l.all {
		if n.socket != "" && n.url+":80" == "http://"+address {
			network, address = "unix", n.socket
		}
	}
	return new(net.Dialer).DialContext(ctx, network, address)
}

// inOrder returns all nodes as they were listed, but those that failed recently come last. The
// caller must not change the list.
func (l *nodes) inOrder() []*node {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if len(l.all) == 1 || l.noneHasFailed() {
		return l.all
	}
	now := time.Now()
	order := append([]*node(nil), l.all...)
	sort.SliceStable(order, func(i, j int) bool {
		until := order[j].avoidedUntil
		return until.After(now) && until.After(order[i].avoidedUntil)
	})
	if until := order[0].avoidedUntil; !until.IsZero() && !until.After(now) {
		order[0].avoidedUntil = now.Add(avoidRefused) // one call finds out whether it is back
	}
	return order
}

func (l *nodes) noneHasFailed() bool {
	for _, n := range l.all {
		if !n.avoidedUntil.IsZero() {
			return false
		}
	}
	return true
}

// staleBefore returns a stale node that is listed before n, or nil.
func (l *nodes) staleBefore(n *node) *node {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for i := 0; l.all[i] != n; i++ {
		if l.all[i].isStale {
			return l.all[i]
		}
	}
	return nil
}

// postpone sets one of a node's times.
func (l *nodes) postpone(until *time.Time, delay time.Duration) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	*until = time.Now().Add(delay)
}

// record notes how a request ended.
func (l *nodes) record(n *node, mustBeCurrent bool, err error) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if err == nil {
		n.avoidedUntil, n.silentAt, n.skippedUntil = time.Time{}, time.Time{}, time.Time{}
		n.isStale = n.isStale && !mustBeCurrent
		return
	}
	var failure *Error
	switch {
	case errors.Is(err, context.Canceled): // says nothing about the node
	case isDeclined(err): // it is avoided only once another node has answered
		n.isStale = true
	case !errors.As(err, &failure) || failure.Status == 0:
		n.avoidedUntil, n.isStale = time.Now().Add(avoidSilent), false
	case errors.Is(err, ErrUnavailable):
		n.avoidedUntil, n.isStale = time.Now().Add(avoidRefused), n.isStale && !mustBeCurrent
	default:
		n.avoidedUntil = time.Time{}
	}
}

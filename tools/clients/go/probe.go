package keyledger

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"time"
)

type probeState int

const (
	probePending probeState = iota
	probeCurrent
	probeUnknown // a proxy or the program's transport doesn't pass the probe on
	probeFailed
)

// A probe is one request to /readyz, which concurrent checks share. Trying the check itself at each
// node would cost every check a timeout for each node that hangs.
type probe struct {
	node         *node
	awaitedUntil time.Time
	state        probeState // the mutex of the nodes guards it while it is pending
}

// A search is one check's look for a current node.
type search struct {
	nodes  *nodes
	probes []*probe
}

func (c *Client) searchBeside(stale *node) *search {
	c.nodes.mutex.Lock()
	defer c.nodes.mutex.Unlock()
	s, now := &search{nodes: c.nodes}, time.Now()
	for _, n := range c.nodes.all {
		if n == stale || now.Before(n.skippedUntil) {
			continue
		}
		if n.probe == nil {
			n.probe = &probe{node: n, awaitedUntil: now}
			if n.silentAt.IsZero() {
				n.probe.awaitedUntil = now.Add(c.Timeout / 2)
			} else if now.Sub(n.silentAt) > c.Timeout/10 {
				n.probe.awaitedUntil = now.Add(c.Timeout / 10)
			}
			go n.probe.run(*c, *c.HTTP)
		}
		s.probes = append(s.probes, n.probe)
	}
	return s
}

// next returns the probe of another node that may be current, or nil.
func (s *search) next(ctx context.Context) *probe {
	if deadline, has := ctx.Deadline(); has { // the stale answer needs time too
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)/2)
		defer cancel()
	}
	for {
		found, wait, changed := s.take()
		if found != nil || wait <= 0 || ctx.Err() != nil {
			return found
		}
		timer := time.NewTimer(wait)
		select {
		case <-changed:
		case <-timer.C:
		case <-ctx.Done():
		}
		timer.Stop()
	}
}

func (s *search) take() (found *probe, wait time.Duration, changed <-chan struct{}) {
	s.nodes.mutex.Lock()
	defer s.nodes.mutex.Unlock()
	for i, p := range s.probes {
		if p.state == probeCurrent || p.state == probeUnknown {
			found, s.probes = p, append(s.probes[:i], s.probes[i+1:]...)
			break
		}
	}
	for _, p := range s.probes {
		if p.state != probePending {
			continue
		}
		if found != nil { // the next check must not start at a node that may hang
			p.node.avoidedUntil = time.Now().Add(avoidSilent)
		} else if left := time.Until(p.awaitedUntil); left > wait {
			wait = left
		}
	}
	return found, wait, s.nodes.probed
}

// run has copies of the clients, since it may outlast the call that began it.
func (p *probe) run(c Client, client http.Client) {
	n, l, began := p.node, c.nodes, time.Now()
	c.HTTP, client.CheckRedirect = &client, noRedirects
	state := c.stateOf(n)
	now := time.Now()
	l.mutex.Lock()
	defer l.mutex.Unlock()
	p.state, n.probe, n.silentAt = state, nil, time.Time{}
	switch {
	case state == probeCurrent:
		n.avoidedUntil = time.Time{}
	case state == probeFailed && now.Sub(began) > c.Timeout/10:
		n.avoidedUntil, n.silentAt = now.Add(avoidSilent), now
	case state == probeFailed:
		n.avoidedUntil = now.Add(avoidRefused)
	}
	close(l.probed)
	l.probed = make(chan struct{})
}

func (c *Client) stateOf(n *node) (state probeState) {
	defer func() {
		if recover() != nil { // the program's transport may need a value of the caller's context
			state = probeUnknown
		}
	}()
	a := c.begin(context.Background(), n)
	defer a.end()
	request, err := http.NewRequestWithContext(a, "GET", n.url+"/readyz?require=current", nil)
	if err != nil {
		return probeUnknown
	}
	response, err := a.do(c.HTTP, request)
	if err != nil {
		if a.Err() != nil || isNetworkError(err) {
			return probeFailed
		}
		return probeUnknown
	}
	defer response.Body.Close()
	_, _ = io.Copy(io.Discard, response.Body) // the connection is kept only if the end is read
	if response.StatusCode == http.StatusOK {
		return probeCurrent
	} else if errors.Is(responseError(response.StatusCode, nil), ErrUnavailable) {
		return probeFailed
	}
	return probeUnknown
}

// isNetworkError includes timeouts, but not io.EOF, which a JSON decoder returns too. It can't ask
// just for a net.Error, because an http.Client wraps every error in one.
func isNetworkError(err error) bool {
	var operation *net.OpError
	var other net.Error
	return errors.As(err, &operation) || (errors.As(err, &other) && other.Timeout())
}

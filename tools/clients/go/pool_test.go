package keyledger

import (
	"context"
	"crypto/x509"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"
)

// The black-box tests have a connection that is dead. Here it lives, and checks are held on it.

// overTLS returns a stand-in, and a client whose own transport trusts it and has one connection.
func overTLS(t *testing.T, isHTTP2 bool) (*standIn, *Client) {
	s := &standIn{}
	s.released, s.release = context.WithCancel(background)
	s.Server = httptest.NewUnstartedServer(s)
	s.EnableHTTP2 = isHTTP2
	s.StartTLS()
	t.Cleanup(func() { s.release(); s.Close() })
	c := New(s.URL, "secret")
	c.Timeout, c.Retries, c.Batch = patience, 0, Ptr(false)
	transport := c.HTTP.Transport.(*http.Transport)
	transport.CloseIdleConnections() // this makes its TLSClientConfig, as a first request would
	transport.TLSClientConfig.RootCAs = x509.NewCertPool()
	transport.TLSClientConfig.RootCAs.AddCert(s.Certificate())
	expectError(t, begin(background, c, "first"), nil)
	return s, c
}

func (s *standIn) expectConnection(t *testing.T, c *Client, token string, isFirst bool) {
	t.Helper()
	expectError(t, begin(background, c, token), nil)
	first, seen := s.waitFor(t, "first"), s.waitFor(t, token)
	expectEqual(t, seen.protocol, "HTTP/2.0")
	expectEqual(t, seen.peer == first.peer, isFirst)
}

func timeOut(t *testing.T, c *Client) {
	t.Helper()
	hasty := *c
	hasty.Timeout = 20 * time.Millisecond
	expectError(t, begin(background, &hasty, "held-hasty"), ErrUnavailable)
}

func TestATimeoutRetiresAnHTTP2ConnectionButBreaksNothingOnIt(t *testing.T) {
	for _, isBatched := range []bool{false, true} {
		s, c := overTLS(t, true)
		c.Batch = &isBatched
		kept := begin(background, c, "held-kept")
		s.waitFor(t, "held-kept")
		s.expectConnection(t, c, "before", true)
		timeOut(t, c)
		s.expectConnection(t, c, "after", false)
		s.release()
		expectError(t, kept, nil)
	}
}

func TestCallersWhoGiveUpEarlyRetireAConnectionOnlyAfterATimeoutOfSilence(t *testing.T) {
	s, c := overTLS(t, true)
	s.answerBatchesWith(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	giveUp := func() {
		ctx, cancel := context.WithTimeout(background, 5*time.Millisecond)
		defer cancel()
		_ = c.Call(ctx, "GET", "/silent", nil, nil)
	}
	giveUp()
	s.expectConnection(t, c, "before", true)
	pool := c.nodes.all[0].pool.Load()
	c.Timeout = 200 * time.Millisecond
	eventually(t, "a new pool", func() bool { giveUp(); return c.nodes.all[0].pool.Load() != pool })
	c.Timeout = patience
	s.expectConnection(t, c, "after", false)
}

func TestHTTP1AndAProgramsTransportKeepTheirPool(t *testing.T) {
	_, c := overTLS(t, false)
	timeOut(t, c)
	expectEqual(t, c.nodes.all[0].pool.Load().transport == c.HTTP.Transport, true)

	s, c := overTLS(t, true)
	c.HTTP.Transport = roundTripper(c.HTTP.Transport.RoundTrip)
	timeOut(t, c)
	s.expectConnection(t, c, "after", true)
}

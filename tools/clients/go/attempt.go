package keyledger

import (
	"context"
	"net/http"
)

// An attempt is one request to a node, and the context of that request.
type attempt struct {
	deadline
	keys        *contextKeys
	batch       *batch // only for a batch that must give way to its checks' context values
	pool        *pool  // nil unless the library may replace the connections
	hasResponse bool
}

// begin starts an attempt's timeout. Call end when the response has been read.
func (c *Client) begin(ctx context.Context, n *node) *attempt {
	a := &attempt{keys: &c.checks.keys}
	a.start(ctx, c.Timeout)
	if c.HTTP.Transport == c.nodes.transport {
		a.pool = n.pool.Load()
	}
	return a
}

func (a *attempt) do(client *http.Client, request *http.Request) (*http.Response, error) {
	if a.pool != nil && client.Transport != a.pool.transport {
		renewed := *client
		renewed.Transport, client = a.pool.transport, &renewed
	}
	response, err := client.Do(request)
	if a.hasResponse = err == nil; a.hasResponse && a.pool != nil {
		a.pool.noteResponse(response)
	}
	return response, err
}

func (a *attempt) end() {
	if a.pool != nil && (!a.hasResponse || a.Err() != nil) {
		a.pool.noteSilence(a.began, a.timeout)
	}
	a.stop()
}

// Value notes which keys the transport looks up.
func (a *attempt) Value(key any) any {
	value := a.Context.Value(key)
	if value == a.Context { // package context looks for the parent of a derived context
		return a.deadline.Value(key)
	}
	a.keys.add(key)
	if a.batch != nil {
		return a.batch.disbandFor(key)
	}
	return value
}

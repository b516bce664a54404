package keyledger

import (
	"context"
	"sync/atomic"
)

// A transport that asks for more keys than this gets no batches by default.
const contextKeysMax = 32

// contextKeys are the keys that the transport has looked up in the contexts of requests. Even an
// *http.Transport reads some: for httptrace, and in hooks such as DialContext. A batch has only one
// context, so by default a check that has a value for one of these keys is sent singly.
type contextKeys struct{ list atomic.Pointer[[]any] }

func (k *contextKeys) add(key any) {
	for {
		old := k.list.Load()
		var keys []any
		if old != nil {
			keys = *old
		}
		for _, known := range keys {
			if known == key {
				return
			}
		}
		if len(keys) > contextKeysMax {
			return
		}
		longer := append(keys[:len(keys):len(keys)], key)
		if k.list.CompareAndSwap(old, &longer) {
			return
		}
	}
}

func (k *contextKeys) haveValuesIn(ctx context.Context) bool {
	keys := k.list.Load()
	if keys == nil {
		return false
	}
	for _, key := range *keys {
		if ctx.Value(key) != nil {
			return true
		}
	}
	return len(*keys) > contextKeysMax
}

// detach returns a context with the values of ctx that the transport reads. It is for calls after
// the end of a request, whose own context a framework may reuse.
func (k *contextKeys) detach(ctx context.Context) context.Context {
	detached := context.Background()
	keys := k.list.Load()
	if keys == nil {
		return detached
	}
	if len(*keys) > contextKeysMax { // the list is incomplete
		return context.WithoutCancel(ctx)
	}
	for _, key := range *keys {
		if value := ctx.Value(key); value != nil {
			detached = context.WithValue(detached, key, value)
		}
	}
	return detached
}

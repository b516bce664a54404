//go:build go1.21

package keyledger

import "context"

// AfterFunc spares package context a goroutine for each derived context. Since Go 1.23, net/http
// derives one for every request.
func (d *deadline) AfterFunc(do func()) (stop func() bool) {
	return context.AfterFunc(d.Context, do)
}

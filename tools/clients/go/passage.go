package keyledger

import (
	"context"
	"net/http"
	"reflect"
	"strings"
	"sync/atomic"
)

// A passage says that a guard has passed a request on. It is kept in the request's context, where
// the next guard finds what has been paid.
//
// But other requests inherit that context too, such as those that a handler makes in the process
// for the items of a batch. Each of them must pay for itself. So a passage knows its request, and
// serves only one later guard, which the request must not have met before.
type passage struct {
	guard   *Guard   // each call of Wrap has its own
	key     *Verdict // what KeyOf returns
	earlier *passage // of the same request
	refunds *requestRefunds
	places  *tokenPlaces // the guard's own, or else the earlier guard's

	// The allowed check. Without one, keyID is empty.
	token, workspace, keyID string
	paid                    int64 // the greatest cost for this key so far
	meters                  map[string]int64

	header                    http.Header
	method, uri, path, remote string
	isTaken, hasEnded         atomic.Bool
}

type passageKey struct{}

// KeyOf returns the verdict for the request's key. Behind a Guard it is nil only for a request
// that AllowWhenUnavailable or PassPreflights passed on.
func KeyOf(ctx context.Context) *Verdict {
	if p, ok := ctx.Value(passageKey{}).(*passage); ok {
		return p.key
	}
	return nil
}

// beginPassage continues the passage of the guard before this one, if the request has met one.
func beginPassage(g *Guard, r *http.Request, places *tokenPlaces) *passage {
	p := &passage{guard: g, places: places, header: r.Header}
	p.method, p.uri, p.path, p.remote = r.Method, r.RequestURI, pathOf(r), r.RemoteAddr
	if last, ok := r.Context().Value(passageKey{}).(*passage); ok {
		p.key = last.key
		if last.isOf(r) {
			p.follow(last)
		}
	}
	return p
}

// follow takes over from the request's last passage. A request that has to pay again still has its
// token in the same place.
func (p *passage) follow(last *passage) {
	for met := last; met != nil; met = met.earlier {
		if met.guard == p.guard {
			p.places = met.places
			return
		}
	}
	if p.guard.TokenFrom == nil {
		p.places = last.places
	}
	isRefunded := last.refunds != nil && last.refunds.haveBegun.Load()
	if !isRefunded && last.isTaken.CompareAndSwap(false, true) {
		p.earlier, p.refunds = last, last.refunds
	}
}

// isOf recognizes the copies of a request that middleware makes. Those of WithContext and
// StripPrefix share its headers. One made by Clone can only be told by its looks, which a later
// request may have too.
func (p *passage) isOf(r *http.Request) bool {
	if r.RequestURI != p.uri {
		return false
	}
	if reflect.ValueOf(r.Header).Pointer() == reflect.ValueOf(p.header).Pointer() {
		return true
	}
	return p.uri != "" && !p.hasEnded.Load() && r.Method == p.method &&
		r.RemoteAddr == p.remote && strings.HasSuffix(p.path, pathOf(r))
}

func pathOf(r *http.Request) string {
	if r.URL == nil {
		return ""
	}
	return r.URL.Path
}

// lastCheck returns the latest allowed check of the token in the workspace, or nil. If keyID is
// given, it must be of that key: two ledgers may know the same token.
func (p *passage) lastCheck(token, workspace, keyID string) *passage {
	for p = p.earlier; p != nil; p = p.earlier {
		isOfKey := p.keyID != "" && (keyID == "" || keyID == p.keyID)
		if isOfKey && p.token == token && p.workspace == workspace {
			return p
		}
	}
	return nil
}

// headers returns what a check adds to Verify. That is nothing at a lone guard without RefundOn.
func (p *passage) headers(token string, check *VerifyOptions) (options []Option) {
	if last := p.lastCheck(token, check.Workspace, ""); last != nil {
		options = append(options, PaidWithMeters(last.keyID, last.paid, last.meters))
	}
	if p.refunds != nil {
		options = append(options, AskForReceipt())
	}
	return options
}

// allow notes an allowed check, and says whether it cost more than was paid before.
func (p *passage) allow(token string, check *VerifyOptions, verdict *Verdict) (hasSpent bool) {
	p.token, p.workspace, p.keyID = token, check.Workspace, verdict.KeyID
	p.key, verdict.Receipt = verdict, ""
	if last := p.lastCheck(token, p.workspace, p.keyID); last != nil {
		p.paid, p.meters = last.paid, last.meters
	}
	if len(verdict.Meters) > 0 {
		p.meters = verdict.Meters // which include those that were paid
	}
	cost := int64(1)
	if check.Cost != nil {
		cost = *check.Cost
	}
	if cost <= p.paid {
		return false
	}
	p.paid = cost
	return true
}

// noteIfDenied is deferred, so that a callback's panic counts too.
func (p *passage) noteIfDenied() {
	if wasPassedOn := p.hasEnded.Load(); !wasPassedOn {
		p.refunds.noteDenial()
	}
}

// passOn calls the next handler. The first guard with RefundOn watches the response for all of
// them, since it is the closest to the client.
func (p *passage) passOn(w http.ResponseWriter, r *http.Request, next http.Handler) {
	defer p.hasEnded.Store(true)
	r = r.WithContext(context.WithValue(r.Context(), passageKey{}, p))
	if p.refunds != nil && (p.earlier == nil || p.earlier.refunds == nil) {
		watchStatus(w, r, next, p.refunds.noteStatus)
	} else {
		next.ServeHTTP(w, r)
	}
}

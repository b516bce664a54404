package keyledger

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Longer values are cut, so that no client can make keyledger reject the request itself.
const fieldLengthMax = 1024

// Any page may send its request, which is then checked. Credentials aren't allowed, so no cookies
// come with it. The allowed headers depend on the guard's tokenPlaces.
var preflightHeaders = map[string]string{
	"Access-Control-Allow-Origin":  "*",
	"Access-Control-Allow-Methods": "GET, HEAD, POST, PUT, PATCH, DELETE, *",
	"Access-Control-Max-Age":       "600",
}

// Guard is middleware that lets only requests with a valid key through. A request that meets
// several guards is rate-limited once, and pays the greatest of their costs.
type Guard struct {
	Client *Client
	// Options are sent with every check. Workspace is required.
	Options VerifyOptions
	// PerRequest may change the options, such as Scopes, Cost or IP, for one request.
	PerRequest func(*http.Request, *VerifyOptions)
	// Proxies is the number of reverse proxies in front that append to X-Forwarded-For.
	Proxies int
	// AllowWhenUnavailable passes requests on, without a key, on ErrUnavailable.
	AllowWhenUnavailable bool
	// PassPreflights passes CORS preflights on, without a key, instead of answering them. Anyone
	// can send one, so the next handler must answer it without doing any work.
	PassPreflights bool
	// OnError is called whenever a key could not be checked, and at most once a minute if the
	// workspace lacks Options.Environment (an *Error with the code "unknown_environment"). By
	// default the error is logged. Failed refunds come at most once a minute too, as a
	// *RefundError, on another goroutine and possibly after the request has ended.
	OnError func(*http.Request, error)
	// RefundOn says for which statuses of the response the request's checks are taken back, in the
	// background. A panic counts as 500. It covers later guards too, but no earlier one that lacks
	// it. A later guard's denial or failure is always refunded. No status counts if the client had
	// hung up before it. The Client needs a key of its own. See Statuses, RefundRequest and
	// Client.WaitForRefunds.
	RefundOn func(status int) bool
	// TokenFrom lists up to 8 places for the token, besides Authorization: Bearer and X-Api-Key.
	// If it is nil, they are those of the request's earlier guard.
	TokenFrom []TokenPlace
	// Token returns the request's token, or "" if it has none. No other place is then read, so it
	// excludes TokenFrom. A later guard doesn't inherit it.
	Token func(*http.Request) string
}

// Guard returns middleware that requires a key of the workspace with all the scopes.
func (c *Client) Guard(workspace string, scopes ...string) Guard {
	return Guard{Client: c, Options: VerifyOptions{Workspace: workspace, Scopes: scopes}}
}

// Wrap guards a handler. It panics without Options.Workspace, since any workspace's key would pass,
// if TokenFrom is invalid or set beside Token, and if RefundOn is set but the Client has no key.
func (g Guard) Wrap(next http.Handler) http.Handler {
	if g.Client == nil || g.Options.Workspace == "" || g.Proxies < 0 {
		panic("keyledger: a Guard needs Client, Options.Workspace and Proxies >= 0")
	}
	if g.RefundOn != nil && g.Client.lacksKey() {
		panic("keyledger: RefundOn needs a Client with a key of its own, even on a trusted network")
	}
	if g.Token != nil && g.TokenFrom != nil {
		panic("keyledger: Token and TokenFrom exclude each other")
	}
	places, err := newTokenPlaces(g.TokenFrom)
	if err != nil {
		panic("keyledger: " + err.Error())
	}
	if places.hasBasic() {
		g.Client.mistakes.warnOfBasic()
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p := beginPassage(&g, r, &places)
		if token, isToCheck := p.findToken(r); isToCheck {
			p.check(w, r, next, token)
		} else if g.PassPreflights {
			next.ServeHTTP(w, r)
		} else {
			answerPreflight(w, places.allowedHeaders)
		}
	})
}

// findToken also says whether the request needs a check, which a preflight without a token doesn't.
func (p *passage) findToken(r *http.Request) (token string, isToCheck bool) {
	if p.guard.Token != nil {
		token = withToken("", p.callToken(r))
		return token, token != "" || !isPreflight(r)
	}
	token = p.places.inHeaders(r.Header)
	// A preflight has the URL of the request that follows it, so a token there doesn't count.
	return p.places.withQuery(token, r.URL), token != "" || !isPreflight(r)
}

// callToken counts a panic as the guard's failure, as check does for the other callbacks.
func (p *passage) callToken(r *http.Request) string {
	hasReturned := false
	defer func() {
		if !hasReturned && p.refunds != nil {
			p.refunds.noteDenial()
		}
	}()
	token := p.guard.Token(r)
	hasReturned = true
	return token
}

func (p *passage) check(w http.ResponseWriter, r *http.Request, next http.Handler, token string) {
	if p.refunds != nil { // of an earlier guard
		defer p.noteIfDenied()
	}
	g := p.guard
	options := g.optionsFor(r)
	if g.RefundOn != nil {
		if p.refunds == nil {
			p.refunds = &requestRefunds{}
		}
		p.refunds.addRule(guardedRequest{g, r})
	}
	verdict, err := g.Client.verify(r.Context(), token, &options, p.headers(token, &options))
	if err == nil && !hasUsableAnswer(verdict) {
		err = errors.New("keyledger: the verdict has no usable answer")
	}
	if err != nil {
		g.report(r, err)
		if g.AllowWhenUnavailable && errors.Is(err, ErrUnavailable) {
			p.passOn(w, r, next)
		} else {
			answerFailure(w, r, err)
		}
		return
	}
	if verdict.UnknownEnvironment && g.Client.mistakes.isDue(g.Options, time.Now()) {
		g.report(r, unknownEnvironmentError(options.Workspace, options.Environment))
	}
	answer, receipt := verdict.Answer, verdict.Receipt
	copyHeaders(w.Header(), answer.Headers, p.earlier != nil)
	if !verdict.Valid {
		w.WriteHeader(int(answer.Status))
		_, _ = io.WriteString(w, answer.Body)
		return
	}
	hasSpent := p.allow(token, &options, verdict)
	if p.refunds != nil && (hasSpent || receipt != "") {
		p.refunds.addPayment(guardedRequest{g, r}, receipt)
	}
	p.passOn(w, r, next)
}

func hasUsableAnswer(verdict *Verdict) bool {
	return verdict.Answer != nil && verdict.Valid == (verdict.Answer.Status == http.StatusOK)
}

// limitHeader returns the canonical form of a limit header's name, or "" for any other name. Most
// responses get these headers, and http.CanonicalHeaderKey would allocate each name.
func limitHeader(name string) string {
	switch name {
	case "RateLimit":
		return "Ratelimit"
	case "RateLimit-Policy":
		return "Ratelimit-Policy"
	case "X-RateLimit-Limit":
		return "X-Ratelimit-Limit"
	case "X-RateLimit-Remaining":
		return "X-Ratelimit-Remaining"
	case "X-RateLimit-Reset":
		return "X-Ratelimit-Reset"
	}
	return ""
}

func copyHeaders(to http.Header, from map[string]string, isLaterGuard bool) {
	// An earlier limiter may have bypassed Header.Set, to keep its spelling.
	for earlier := range to {
		if earlier == http.CanonicalHeaderKey(earlier) {
			continue
		}
		for name := range from {
			if limitHeader(name) != "" && strings.EqualFold(earlier, name) {
				delete(to, earlier)
			}
		}
	}
	values := make([]string, len(from)) // one allocation for all
	for name, value := range from {
		canonical := limitHeader(name)
		if canonical == "" {
			canonical = http.CanonicalHeaderKey(name)
		}
		switch canonical {
		case "X-Keyledger-Code":
			// It would tell an unknown key from a revoked one, which a workspace may hide.
		case "Vary", "Access-Control-Expose-Headers":
			// These are lists, which earlier middleware may have begun.
			if !isLaterGuard || !slices.Contains(to[canonical], value) {
				to.Add(canonical, value)
			}
		default:
			values[0] = value
			to[canonical], values = values[:1:1], values[1:]
		}
	}
}

func (g *Guard) optionsFor(r *http.Request) VerifyOptions {
	options := g.Options
	if options.IP == "" {
		options.IP = addressOf(r, g.Proxies)
	}
	for _, name := range []string{"Origin", "Referer"} {
		if options.Origin == "" {
			options.Origin = truncate(r.Header.Get(name))
		}
	}
	if g.PerRequest != nil {
		options = g.adjusted(r, options)
	}
	if options.Workspace == "" {
		options.Workspace = g.Options.Workspace
	}
	options.Origin, _, _ = strings.Cut(options.Origin, "?") // a Referer's query may have a token
	options.Answer = true
	return options
}

func (g *Guard) adjusted(r *http.Request, options VerifyOptions) VerifyOptions {
	// Copies, since concurrent requests share g.Options.
	options.Scopes = append([]string(nil), options.Scopes...)
	if options.Cost != nil {
		options.Cost = Ptr(*options.Cost)
	}
	if options.Resource != nil {
		options.Resource = Ptr(*options.Resource)
	}
	options.Meters = make(map[string]int64, len(g.Options.Meters))
	for name, units := range g.Options.Meters {
		options.Meters[name] = units
	}
	g.PerRequest(r, &options)
	return options
}

func (g *Guard) report(r *http.Request, err error) {
	if g.OnError != nil {
		g.OnError(r, err)
	} else if !errors.Is(err, context.Canceled) {
		log.Printf("could not check an API key: %v", err)
	}
}

func answerFailure(w http.ResponseWriter, r *http.Request, err error) {
	status, code := http.StatusInternalServerError, "internal"
	if errors.Is(err, ErrUnavailable) || r.Context().Err() != nil {
		status, code = http.StatusServiceUnavailable, "unavailable"
		w.Header().Set("Retry-After", "1")
	}
	w.Header().Set("Content-Type", "application/problem+json")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	const title = "The API key could not be checked"
	fmt.Fprintf(w, `{"status":%d,"code":%q,"title":%q}`, status, code, title)
}

// A request that names another method is no preflight: the application might obey that header.
func isPreflight(r *http.Request) bool {
	for _, name := range []string{"X-Http-Method-Override", "X-Http-Method", "X-Method-Override"} {
		if has(r.Header, name) {
			return false
		}
	}
	return r.Method == http.MethodOptions && r.Header.Get("Access-Control-Request-Method") != ""
}

// Headers that earlier middleware has set are the application's CORS policy, and stay.
func answerPreflight(w http.ResponseWriter, allowedHeaders string) {
	if !has(w.Header(), "Access-Control-Allow-Headers") {
		w.Header().Set("Access-Control-Allow-Headers", allowedHeaders)
	}
	for name, value := range preflightHeaders {
		if !has(w.Header(), name) {
			w.Header().Set(name, value)
		}
	}
	w.WriteHeader(http.StatusNoContent)
}

func has(header http.Header, canonicalName string) bool { return len(header[canonicalName]) > 0 }

func truncate(value string) string {
	if len(value) > fieldLengthMax {
		return value[:fieldLengthMax]
	}
	return value
}

// RemoteAddr has a port, and some proxies add one too: 203.0.113.7:51234, or [2001:db8::7]:51234.
var withPort = regexp.MustCompile(`^\[(.+)\](?::\d+)?$|^([\d.]+):\d+$`)

func addressOf(r *http.Request, proxies int) string {
	host := r.RemoteAddr
	if proxies > 0 {
		// Entries further left come from the client, and may be forged.
		hops := strings.Split(strings.Join(r.Header.Values("X-Forwarded-For"), ","), ",")
		if len(hops) < proxies {
			return ""
		}
		host = strings.TrimSpace(hops[len(hops)-proxies])
	} else if has(r.Header, "X-Forwarded-For") || has(r.Header, "Forwarded") {
		return "" // the peer is probably a proxy, whose address must not satisfy allowedIps
	}
	address, err := parseAddress(host)
	if err != nil || address.Zone() != "" {
		return ""
	}
	return address.Unmap().String()
}

// The regular expression is slow, so the usual forms come first.
func parseAddress(host string) (netip.Addr, error) {
	if address, err := netip.ParseAddrPort(host); err == nil {
		return address.Addr(), nil
	}
	if address, err := netip.ParseAddr(host); err == nil {
		return address, nil
	}
	return netip.ParseAddr(withPort.ReplaceAllString(host, "$1$2"))
}

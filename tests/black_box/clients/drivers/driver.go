// The Go driver of client_cases.py. At /leads, the header X-Test-Scope adds a scope to a request's
// check, and X-Test-Cancel cancels its context.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"keyledger.example/keyledger"
)

type object = map[string]any

type operation struct {
	Op, ID, Workspace, Token, IdempotencyKey, Method, Path string
	IfMatch, Cost, Units                                   int64
	Body                                                   json.RawMessage
	Query                                                  map[string]string
	Receipt                                                bool
	Paid                                                   *struct {
		KeyID string
		Units int64
	}
}

var hookCalls, handlerCalls atomic.Int64

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func decode[T any](text []byte) (value T) {
	must(json.Unmarshal(text, &value))
	return value
}

func perform(ctx context.Context, kl *keyledger.Client, o operation) (any, error) {
	var options []keyledger.Option
	if o.IdempotencyKey != "" {
		options = append(options, keyledger.IdempotencyKey(o.IdempotencyKey))
	}
	if o.IfMatch != 0 {
		options = append(options, keyledger.IfMatch(o.IfMatch))
	}
	query := url.Values{}
	for name, value := range o.Query {
		query.Set(name, value)
	}
	switch o.Op {
	case "verify":
		return kl.Verify(ctx, o.Token, decode[keyledger.VerifyOptions](o.Body))
	case "verifyPaid":
		if o.Receipt {
			options = append(options, keyledger.AskForReceipt())
		}
		if o.Paid != nil {
			options = append(options, keyledger.Paid(o.Paid.KeyID, o.Paid.Units))
		}
		return kl.Verify(ctx, o.Token, decode[keyledger.VerifyOptions](o.Body), options...)
	case "refundCheck":
		return kl.RefundCheck(ctx, o.ID)
	case "waitForRefunds":
		limited, cancel := context.WithTimeout(ctx, time.Duration(o.Units)*time.Millisecond)
		defer cancel()
		return kl.WaitForRefunds(limited) == nil, nil
	case "acceptsGuard":
		return accepts(kl, decode[stackedGuard](o.Body)), nil
	case "release":
		holdOf(o.ID).release()
		return true, nil
	case "createKey":
		key := decode[keyledger.CreateKeyRequest](o.Body)
		return kl.CreateKey(ctx, o.Workspace, key, options...)
	case "getKey":
		return kl.GetKey(ctx, o.ID)
	case "updateKey":
		return kl.UpdateKey(ctx, o.ID, decode[keyledger.Patch](o.Body), options...)
	case "rotateKey":
		return kl.RotateKey(ctx, o.ID, decode[keyledger.RotateKeyRequest](o.Body))
	case "revokeKey":
		return kl.RevokeKey(ctx, o.ID, decode[keyledger.Remarks](o.Body))
	case "createAccount":
		return kl.CreateAccount(ctx, o.Workspace, decode[keyledger.CreateAccount](o.Body))
	case "listKeys", "listAccounts":
		list, items := kl.ListKeys, []keyledger.Key{}
		if o.Op == "listAccounts" {
			list = kl.ListAccounts
		}
		err := list(ctx, o.Workspace, query, func(key keyledger.Key) error {
			items = append(items, key)
			return nil
		})
		return items, err
	case "updatePortal":
		return kl.UpdatePortal(ctx, o.Workspace, decode[keyledger.Patch](o.Body))
	case "openPortal":
		return kl.CreatePortalSession(ctx, o.Workspace, decode[keyledger.NewPortalSession](o.Body))
	case "charge":
		return kl.Charge(ctx, o.ID, keyledger.ChargeKey{Cost: o.Cost}, options...)
	case "credit":
		return kl.Credit(ctx, o.ID, keyledger.CreditKey{Units: o.Units}, options...)
	case "call":
		var in, out any
		if o.Body != nil {
			in = o.Body
		}
		err := kl.Call(ctx, o.Method, o.Path, in, &out)
		return out, err
	case "hookCalls":
		return hookCalls.Load(), nil
	case "handlerCalls":
		return handlerCalls.Load(), nil
	}
	return performBilling(ctx, kl, o, query, options)
}

func performBilling(
	ctx context.Context, kl *keyledger.Client, o operation, query url.Values,
	options []keyledger.Option,
) (any, error) {
	switch o.Op {
	case "refund":
		return kl.Refund(ctx, o.ID, keyledger.ChargeKey{Cost: o.Cost}, options...)
	case "suspend":
		return kl.SuspendKey(ctx, o.ID, decode[keyledger.Remarks](o.Body))
	case "resume":
		return kl.ResumeKey(ctx, o.ID, decode[keyledger.Remarks](o.Body))
	case "createPlan":
		return kl.CreatePlan(ctx, o.Workspace, decode[keyledger.NewPlan](o.Body))
	case "getPlan":
		return kl.GetPlan(ctx, o.Workspace, o.ID)
	case "updatePlan":
		return kl.UpdatePlan(ctx, o.Workspace, o.ID, decode[keyledger.Patch](o.Body), options...)
	case "deletePlan":
		return nil, kl.DeletePlan(ctx, o.Workspace, o.ID, keyledger.Remarks{})
	case "listPlans":
		plans := []keyledger.Plan{}
		err := kl.ListPlans(ctx, o.Workspace, nil, func(plan keyledger.Plan) error {
			plans = append(plans, plan)
			return nil
		})
		return plans, err
	case "findKeys":
		return kl.FindKeys(ctx, o.Workspace, decode[map[string][]string](o.Body)["texts"])
	case "updateKeys":
		return kl.UpdateKeys(ctx, o.Workspace, decode[keyledger.Patch](o.Body))
	case "refusals":
		return kl.Refusals(ctx, o.Workspace, query)
	case "streamUsage":
		return kl.StreamUsage(ctx, o.Workspace, query, func(row keyledger.UsageRow) error {
			_, err := kl.GetKey(ctx, row.KeyID)
			return err
		})
	case "rankUsage":
		return kl.RankUsage(ctx, o.Workspace, query)
	case "exportUsage":
		return kl.ExportUsage(ctx, o.Workspace, query)
	}
	return performCustomers(ctx, kl, o, query, options)
}

func performCustomers(
	ctx context.Context, kl *keyledger.Client, o operation, query url.Values,
	options []keyledger.Option,
) (any, error) {
	slug, owner := o.Workspace, o.ID
	switch o.Op {
	case "setCustomer":
		return kl.SetCustomer(ctx, slug, owner, decode[keyledger.CustomerPatch](o.Body))
	case "getCustomer":
		return kl.GetCustomer(ctx, slug, owner)
	case "updateCustomer":
		return kl.UpdateCustomer(ctx, slug, owner, decode[keyledger.Patch](o.Body), options...)
	case "suspendCustomer":
		return kl.SuspendCustomer(ctx, slug, owner, keyledger.Remarks{})
	case "resumeCustomer":
		return kl.ResumeCustomer(ctx, slug, owner, keyledger.Remarks{})
	case "closeCustomer":
		return kl.CloseCustomer(ctx, slug, owner, keyledger.Remarks{})
	case "creditCustomer":
		return kl.CreditCustomer(ctx, slug, owner, keyledger.CreditKey{Units: o.Units}, options...)
	case "chargeCustomer":
		return kl.ChargeCustomer(ctx, slug, owner, keyledger.ChargeKey{Cost: o.Cost}, options...)
	case "refundCustomer":
		return kl.RefundCustomer(ctx, slug, owner, keyledger.ChargeKey{Cost: o.Cost}, options...)
	case "listCustomers":
		customers := []keyledger.Customer{}
		err := kl.ListCustomers(ctx, slug, query, func(customer keyledger.Customer) error {
			customers = append(customers, customer)
			return nil
		})
		return customers, err
	case "customerStatements":
		return kl.CustomerStatements(ctx, slug, owner, query)
	case "listStatements":
		return kl.ListStatements(ctx, slug, query)
	}
	panic(o.Op)
}

func outcome(result any, err error) object {
	if err == nil {
		return object{"result": result}
	}
	failure := &keyledger.Error{}
	errors.As(err, &failure)
	fields := object{"status": failure.Status, "code": failure.Code, "rule": nil}
	if failure.Rule != "" {
		fields["rule"] = failure.Rule
	}
	fields["unavailable"] = errors.Is(err, keyledger.ErrUnavailable)
	return object{"error": fields}
}

type clientSettings struct {
	URL   json.RawMessage
	Token string
}

func (s clientSettings) client() *keyledger.Client {
	if s.URL[0] == '[' {
		return keyledger.NewWithNodes(decode[[]string](s.URL), s.Token)
	}
	return keyledger.New(decode[string](s.URL), s.Token)
}

type stackedGuard struct {
	Check         keyledger.VerifyOptions
	Client        *clientSettings
	RefundOn      json.RawMessage
	TokenFrom     []keyledger.TokenPlace
	TokenHeader   string
	OnUnavailable string
}

func (s stackedGuard) wrap(kl *keyledger.Client, next http.Handler) http.Handler {
	guard := keyledger.Guard{Client: kl, Options: s.Check, TokenFrom: s.TokenFrom}
	guard.AllowWhenUnavailable = s.OnUnavailable == "allow"
	guard.OnError = func(*http.Request, error) { hookCalls.Add(1) }
	if s.TokenHeader != "" {
		guard.Token = func(r *http.Request) string { return r.Header.Get(s.TokenHeader) }
	}
	switch {
	case s.RefundOn == nil:
	case s.RefundOn[0] == '[':
		guard.RefundOn = keyledger.Statuses(decode[[]int](s.RefundOn)...)
	case s.RefundOn[0] == '{':
		from := decode[struct{ From int }](s.RefundOn).From
		guard.RefundOn = func(status int) bool { return status >= from }
	default:
		guard.RefundOn = func(int) bool { panic("the rule has failed") }
	}
	return guard.Wrap(next)
}

func accepts(kl *keyledger.Client, guard stackedGuard) (isAccepted bool) {
	defer func() { isAccepted = recover() == nil }()
	if guard.Client != nil {
		kl = guard.Client.client()
	}
	guard.wrap(kl, http.NotFoundHandler())
	return
}

type hold struct {
	released context.Context
	release  context.CancelFunc
}

var holds sync.Map

func holdOf(id string) hold {
	released, release := context.WithCancel(context.Background())
	first, _ := holds.LoadOrStore(id, hold{released, release})
	return first.(hold)
}

func refundIfAsked(r *http.Request) {
	if r.Header.Get("X-Test-Refund") != "" {
		keyledger.RefundRequest(r.Context())
		keyledger.RefundRequest(r.Context())
	}
}

func behindStack(w http.ResponseWriter, r *http.Request) {
	handlerCalls.Add(1)
	if id := r.Header.Get("X-Test-Hold"); id != "" {
		<-holdOf(id).released.Done()
	}
	if r.Header.Get("X-Test-Throw") != "" {
		panic("the handler has failed")
	}
	if r.Header.Get("X-Test-Break") != "" {
		fmt.Fprint(w, "a")
		w.(http.Flusher).Flush()
		refundIfAsked(r)
		panic(http.ErrAbortHandler)
	}
	refundIfAsked(r)
	if r.Header.Get("X-Test-Cancel") != "" {
		<-r.Context().Done()
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	if status, err := strconv.Atoi(r.Header.Get("X-Test-Status")); err == nil {
		w.WriteHeader(status)
	}
	document, err := json.Marshal(object{"key": keyledger.KeyOf(r.Context())})
	must(err)
	if r.Header.Get("X-Test-Stream") != "" {
		_, _ = w.Write(document[:1])
		w.(http.Flusher).Flush()
		document = document[1:]
	}
	_, _ = w.Write(document) // the client may have hung up
}

// passingOn is a transport of the program's own.
type passingOn struct{ http.RoundTripper }

// serve ends on SIGTERM, in the way that the README shows.
func serve(kl *keyledger.Client) {
	stopped, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(err)
	fmt.Println("listening", listener.Addr().(*net.TCPAddr).Port)
	var server http.Server
	go func() {
		if err := server.Serve(listener); err != http.ErrServerClosed {
			panic(err)
		}
	}()
	<-stopped.Done()
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	must(server.Shutdown(ctx))
	must(kl.WaitForRefunds(ctx))
}

func main() {
	settings := decode[struct {
		clientSettings
		OnUnavailable          string
		Stacks                 map[string][]stackedGuard
		Preflight, Traceparent string
		EarlierHeaders         map[string]string
		Retries                *int
		Batch                  *bool
		OwnTransport           bool
		Proxies, Timeout       int
		Check                  keyledger.VerifyOptions
	}]([]byte(os.Getenv("DRIVER")))
	newClient := func(s clientSettings) *keyledger.Client {
		kl := s.client()
		kl.Timeout = time.Duration(settings.Timeout) * time.Second
		if settings.Traceparent != "" {
			kl.Traceparent = func(context.Context) string { return settings.Traceparent }
		}
		if settings.Retries != nil {
			kl.Retries = *settings.Retries
		}
		kl.Batch = settings.Batch
		if settings.OwnTransport {
			kl.HTTP.Transport = passingOn{kl.HTTP.Transport}
		}
		return kl
	}
	kl := newClient(settings.clientSettings)
	for name, guards := range settings.Stacks {
		var handler http.Handler = http.HandlerFunc(behindStack)
		for i := len(guards) - 1; i >= 0; i-- {
			client := kl
			if guards[i].Client != nil {
				client = newClient(*guards[i].Client)
			}
			handler = guards[i].wrap(client, handler)
		}
		http.Handle("/stacks/"+name, handler)
	}
	guard := kl.Guard(settings.Check.Workspace)
	guard.Options, guard.Proxies = settings.Check, settings.Proxies
	guard.AllowWhenUnavailable = settings.OnUnavailable == "allow"
	guard.PassPreflights = settings.Preflight == "pass"
	guard.OnError = func(*http.Request, error) { hookCalls.Add(1) }
	guard.PerRequest = func(r *http.Request, options *keyledger.VerifyOptions) {
		options.Scopes = append(options.Scopes, r.Header.Values("X-Test-Scope")...)
	}
	leads := guard.Wrap(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		handlerCalls.Add(1)
		must(json.NewEncoder(w).Encode(object{"key": keyledger.KeyOf(r.Context())}))
	}))
	http.HandleFunc("/leads", func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		if r.Header.Get("X-Test-Cancel") != "" {
			cancel()
		}
		for name, value := range settings.EarlierHeaders {
			w.Header().Set(name, value)
		}
		leads.ServeHTTP(w, r.WithContext(ctx))
	})
	http.HandleFunc("/driver", func(w http.ResponseWriter, r *http.Request) {
		var o operation
		must(json.NewDecoder(r.Body).Decode(&o))
		must(json.NewEncoder(w).Encode(outcome(perform(r.Context(), kl, o))))
	})
	serve(kl)
}

// The Go library with its defaults. library_defaults.py describes the routes.
package main

import (
	"errors"
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"

	"keyledger.example/keyledger"
)

const workspace = "hostreach"

var client = keyledger.New("http://127.0.0.1:8470", os.Getenv("KEYLEDGER_TOKEN"))

func hello(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/failing" {
		w.WriteHeader(http.StatusInternalServerError)
	}
	name := "nobody"
	if key := keyledger.KeyOf(r.Context()); key != nil {
		name = key.Name
	}
	fmt.Fprint(w, name)
}

func errorOf[T any](_ T, err error) error { return err }

func respond(w http.ResponseWriter, verdict keyledger.Verdict, outcomes ...error) {
	for _, err := range outcomes {
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
	}
	fmt.Fprint(w, verdict.Code)
}

func listFirstKey(r *http.Request, query url.Values) error {
	enough := errors.New("enough")
	err := client.ListKeys(r.Context(), workspace, query, func(keyledger.Key) error { return enough })
	if errors.Is(err, enough) {
		return nil
	}
	return err
}

func calls(w http.ResponseWriter, r *http.Request) {
	ctx, id := r.Context(), r.Header.Get("X-Key-Id")
	verdict, err := client.Verify(ctx, r.Header.Get("X-Api-Key"), keyledger.VerifyOptions{})
	respond(w, verdict, err,
		errorOf(client.Charge(ctx, id, keyledger.ChargeKey{Cost: 10})),
		errorOf(client.Refund(ctx, id, keyledger.ChargeKey{Cost: 3})),
		listFirstKey(r, nil),
		errorOf(client.ListStatements(ctx, workspace, nil)),
		errorOf(client.RankUsage(ctx, workspace, nil)),
		errorOf(client.RotateKey(ctx, id, keyledger.RotateKeyRequest{})))
}

func unset(w http.ResponseWriter, r *http.Request) {
	ctx, id := r.Context(), r.Header.Get("X-Key-Id")
	free := keyledger.VerifyOptions{Cost: keyledger.Ptr[int64](0), Scopes: []string{}}
	verdict, err := client.Verify(ctx, r.Header.Get("X-Api-Key"), free)
	respond(w, verdict, err,
		errorOf(client.UpdateKey(ctx, id, keyledger.Patch{"name": "Bob", "expiresAt": nil})),
		listFirstKey(r, url.Values{"owner": nil}),
		errorOf(client.ListStatements(ctx, workspace, url.Values{"endedAfter": nil})))
}

func costing(cost int64, next http.Handler) http.Handler {
	guard := client.Guard(workspace)
	guard.Options.Cost = &cost
	return guard.Wrap(next)
}

func main() {
	one := client.Guard(workspace).Wrap(http.HandlerFunc(hello))
	http.Handle("/", one)
	http.HandleFunc("/items", func(w http.ResponseWriter, r *http.Request) {
		one.ServeHTTP(httptest.NewRecorder(), r)
		one.ServeHTTP(httptest.NewRecorder(), r)
		one.ServeHTTP(w, r)
	})
	http.Handle("/stacked", costing(1, costing(4, http.HandlerFunc(hello))))
	http.HandleFunc("/calls", calls)
	http.HandleFunc("/unset", unset)
	log.Fatal(http.ListenAndServe("127.0.0.1:9000", nil))
}

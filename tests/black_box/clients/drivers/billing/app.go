// The net/http application of test_billing_drill.py.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"strings"

	"keyledger.example/keyledger"
)

func work(w http.ResponseWriter, r *http.Request) {
	does := r.FormValue("does")
	fmt.Println("handled", r.FormValue("id"))
	if strings.HasPrefix(does, "slow") {
		<-r.Context().Done()
	}
	if does == "throw" {
		panic("the handler has failed")
	}
	if strings.HasSuffix(does, "500") {
		w.WriteHeader(http.StatusInternalServerError)
	}
	fmt.Fprint(w, "done")
}

func main() {
	var settings struct {
		URL              []string
		Token, Workspace string
	}
	if err := json.Unmarshal([]byte(os.Getenv("DRIVER")), &settings); err != nil {
		log.Fatal(err)
	}
	client := keyledger.NewWithNodes(settings.URL, settings.Token)
	leads := client.Guard(settings.Workspace, "leads:read")
	leads.RefundOn = func(status int) bool { return status >= 500 }
	inner := client.Guard(settings.Workspace, "leads:export")
	inner.Options.Cost = keyledger.Ptr[int64](3)
	http.Handle("/leads", leads.Wrap(http.HandlerFunc(work)))
	http.Handle("/export", leads.Wrap(inner.Wrap(http.HandlerFunc(work))))

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("listening", listener.Addr().(*net.TCPAddr).Port)
	log.Fatal(http.Serve(listener, nil))
}

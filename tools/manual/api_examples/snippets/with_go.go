// The API reference's Go snippets. The argument names the operation whose snippet runs.
package main

// Setup begins.

// Keep only the imports that you use.
import (
	"context"
	"fmt"
	"log"
	"net/url"
	"os"

	"keyledger.example/keyledger"
)

var ctx = context.Background()
var kl = keyledger.New(os.Getenv("KEYLEDGER_URL"), os.Getenv("KEYLEDGER_TOKEN"))

// Setup ends.

var keyID, token = os.Getenv("KEY_ID"), os.Getenv("TOKEN")
var receipt, startDate = os.Getenv("RECEIPT"), os.Getenv("START_DATE")

// The site's build adds a file that fills this map.
var snippets = map[string]func(*keyledger.Client){}

func main() {
	// With the default timeout, a busy machine would fail the site's build.
	kl.Timeout *= 300
	snippets[os.Args[1]](kl)
}

func verify(kl *keyledger.Client) {
	verdict, err := kl.Verify(ctx, token, keyledger.VerifyOptions{
		Workspace:   "acme",
		Environment: "live",
		Scopes:      []string{"leads:read"},
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(verdict.Valid, verdict.Code)
}

func refundCheck(kl *keyledger.Client) {
	result, err := kl.RefundCheck(ctx, receipt)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(result.Refunded)
}

func createKey(kl *keyledger.Client) {
	created, err := kl.CreateKey(ctx, "acme", keyledger.CreateKeyRequest{
		Name:        "Production",
		Owner:       "globex",
		Environment: "live",
		Scopes:      []string{"leads:read"},
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(created.Key.ID, created.Token)
}

func getKey(kl *keyledger.Client) {
	key, err := kl.GetKey(ctx, keyID)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(key.Name, key.Status)
}

func listKeys(kl *keyledger.Client) {
	query := url.Values{"owner": {"globex"}}
	err := kl.ListKeys(ctx, "acme", query, func(key keyledger.Key) error {
		fmt.Println(key.ID, key.Name)
		return nil
	})
	if err != nil {
		log.Fatal(err)
	}
}

func changeKey(kl *keyledger.Client) {
	key, err := kl.UpdateKey(ctx, keyID, keyledger.Patch{
		"name":      "Production (EU)",
		"expiresAt": "90d",
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(key.ExpiresAt)
}

func rotateKey(kl *keyledger.Client) {
	rotated, err := kl.RotateKey(ctx, keyID, keyledger.RotateKeyRequest{Grace: "24h"})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(rotated.Token)
}

func suspendKey(kl *keyledger.Client) {
	key, err := kl.SuspendKey(ctx, keyID, keyledger.Remarks{Reason: "Unusual traffic"})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(key.Status)
}

func resumeKey(kl *keyledger.Client) {
	key, err := kl.ResumeKey(ctx, keyID, keyledger.Remarks{Reason: "Globex confirmed the traffic"})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(key.Status)
}

func revokeKey(kl *keyledger.Client) {
	key, err := kl.RevokeKey(ctx, keyID, keyledger.Remarks{Reason: "No longer needed"})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(key.Status)
}

func setCustomer(kl *keyledger.Client) {
	customer, err := kl.SetCustomer(ctx, "acme", "globex", keyledger.CustomerPatch{
		Name:          "Globex",
		Plan:          "pro",
		BillingAnchor: startDate,
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(customer.Status, customer.Plan)
}

func getCustomer(kl *keyledger.Client) {
	customer, err := kl.GetCustomer(ctx, "acme", "globex")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(customer.Status, customer.Plan)
}

func listCustomers(kl *keyledger.Client) {
	query := url.Values{"plan": {"pro"}}
	err := kl.ListCustomers(ctx, "acme", query, func(customer keyledger.Customer) error {
		fmt.Println(customer.Owner, customer.Status)
		return nil
	})
	if err != nil {
		log.Fatal(err)
	}
}

func changeCustomer(kl *keyledger.Client) {
	customer, err := kl.UpdateCustomer(ctx, "acme", "globex", keyledger.Patch{
		"name": "Globex Corporation",
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(customer.Name)
}

func chargeCustomer(kl *keyledger.Client) {
	result, err := kl.ChargeCustomer(ctx, "acme", "globex", keyledger.ChargeKey{
		Cost:   1200,
		Reason: "Nightly import",
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(result.Quota)
}

func refundCustomer(kl *keyledger.Client) {
	result, err := kl.RefundCustomer(ctx, "acme", "globex", keyledger.ChargeKey{
		Cost:   200,
		Reason: "Duplicate rows",
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(result.Refunded)
}

func creditCustomer(kl *keyledger.Client) {
	customer, err := kl.CreditCustomer(ctx, "acme", "globex", keyledger.CreditKey{
		Units:  5000,
		Reason: "Order 1043",
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(customer.Limits.Quota)
}

func listCustomerStatements(kl *keyledger.Client) {
	query := url.Values{"period": {"current"}}
	statements, err := kl.CustomerStatements(ctx, "acme", "globex", query)
	if err != nil {
		log.Fatal(err)
	}
	for _, statement := range statements.Items {
		fmt.Println(statement.From, statement.Until, statement.Cost)
	}
}

func listStatements(kl *keyledger.Client) {
	statements, err := kl.ListStatements(ctx, "acme", nil)
	if err != nil {
		log.Fatal(err)
	}
	for _, statement := range statements.Items {
		fmt.Println(statement.Owner, statement.Plan, statement.Cost)
	}
}

func suspendCustomer(kl *keyledger.Client) {
	customer, err := kl.SuspendCustomer(ctx, "acme", "globex", keyledger.Remarks{
		Reason: "Invoice 2041 is overdue",
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(customer.Status)
}

func resumeCustomer(kl *keyledger.Client) {
	customer, err := kl.ResumeCustomer(ctx, "acme", "globex", keyledger.Remarks{
		Reason: "Invoice 2041 is paid",
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(customer.Status)
}

func closeCustomer(kl *keyledger.Client) {
	customer, err := kl.CloseCustomer(ctx, "acme", "initech", keyledger.Remarks{
		Reason: "Subscription canceled",
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(customer.Status)
}

func createPlan(kl *keyledger.Client) {
	plan, err := kl.CreatePlan(ctx, "acme", keyledger.NewPlan{
		Slug:      "pro",
		Name:      "Pro",
		RateLimit: &keyledger.RateLimit{Limit: 600, Window: "1m"},
		Quota:     &keyledger.Quota{Limit: 100000, Window: "month"},
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(plan.Slug)
}

func listPlans(kl *keyledger.Client) {
	err := kl.ListPlans(ctx, "acme", nil, func(plan keyledger.Plan) error {
		fmt.Println(plan.Slug, plan.Name)
		return nil
	})
	if err != nil {
		log.Fatal(err)
	}
}

func chargeKey(kl *keyledger.Client) {
	result, err := kl.Charge(ctx, keyID, keyledger.ChargeKey{Cost: 250, Reason: "CSV export"})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(result.Cost)
}

func refundKey(kl *keyledger.Client) {
	result, err := kl.Refund(ctx, keyID, keyledger.ChargeKey{Cost: 50, Reason: "The export failed"})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(result.Cost)
}

func creditKey(kl *keyledger.Client) {
	key, err := kl.Credit(ctx, keyID, keyledger.CreditKey{Units: 5000, Reason: "Order 1042"})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(key.Quota)
}

func createPortalSession(kl *keyledger.Client) {
	session, err := kl.CreatePortalSession(ctx, "acme", keyledger.NewPortalSession{
		Owner:  "globex",
		Scopes: []string{"leads:read"},
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(session.URL)
}

func exportUsage(kl *keyledger.Client) {
	query := url.Values{"by": {"owner"}, "since": {"-1d"}}
	usage, err := kl.ExportUsage(ctx, "acme", query)
	if err != nil {
		log.Fatal(err)
	}
	for _, row := range usage.Rows {
		fmt.Println(row.Owner, row.Cost)
	}
}

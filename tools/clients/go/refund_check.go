package keyledger

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"
)

const (
	paidHeader    = "X-Keyledger-Paid"
	receiptHeader = "X-Keyledger-Receipt"
)

const receiptLifetime = 10 * time.Minute

// The server may wait 1.5 s for the check's node to report it.
const refundTimeoutMin = 5 * time.Second

// Paid tells Verify that the request has passed an allowed check of this key, and has paid so many
// units. If the token belongs to that key, the check takes no rate limit, and spends only what its
// cost exceeds them.
func Paid(keyID string, units int64) Option {
	return PaidWithMeters(keyID, units, nil)
}

// PaidWithMeters is Paid for a check whose verdict has these Meters.
func PaidWithMeters(keyID string, units int64, meters map[string]int64) Option {
	value := keyID + " " + strconv.FormatInt(units, 10)
	for name, amount := range meters {
		value += " " + url.QueryEscape(name) + "=" + strconv.FormatInt(amount, 10)
	}
	return func(h http.Header) { h.Set(paidHeader, value) }
}

// AskForReceipt makes Verify return Verdict.Receipt for RefundCheck, if the check spends units.
// An edge that has never reached a leader gives none.
func AskForReceipt() Option {
	return func(h http.Header) { h.Set(receiptHeader, "true") }
}

// RefundedCheck says how many units a check has got back.
type RefundedCheck struct {
	KeyID    string `json:"keyId"`
	Refunded int64  `json:"refunded"`
}

// RefundCheck takes back a check that was made with the same credential in the last ten minutes.
// It is safe to repeat, and should be repeated after an *Error with the code "check_not_recorded".
// Like Refund, it ignores the cancellation and deadline of ctx. An attempt gets at least 5 s.
func (c *Client) RefundCheck(ctx context.Context, receipt string) (RefundedCheck, error) {
	ctx = context.WithoutCancel(ctx)
	return c.refundCheck(ctx, receipt, c.traceparentOf(ctx))
}

// refundCheck has a copy of the client, whose timeout it may raise.
func (c Client) refundCheck(
	ctx context.Context, receipt, traceparent string,
) (RefundedCheck, error) {
	if c.invalid != nil {
		return RefundedCheck{}, c.invalid
	}
	if c.Timeout < refundTimeoutMin {
		c.Timeout = refundTimeoutMin
	}
	header := http.Header{"Content-Type": {"application/json"}}
	if err := c.completeHeader(header, "POST", traceparent); err != nil {
		return RefundedCheck{}, err
	}
	// The receipt makes the key needless. Its name alone isn't sent, but lets net/http replace an
	// idle connection that turns out to be closed.
	header["Idempotency-Key"] = nil
	body := append(appendString([]byte(`{"receipt":`), receipt), '}')
	var result RefundedCheck
	err := c.retry(ctx, false, func(n *node, _ bool) (time.Duration, error) {
		return c.attempt(ctx, n, "POST", "/v1/verify:refund", header, body, &result)
	})
	if err != nil {
		return RefundedCheck{}, err
	}
	return result, nil
}

package keyledger

import (
	"context"
	"encoding/json"
	"io"
	"net/url"
	"strings"
)

func customerPath(workspace, owner string) (string, error) {
	if owner == "" {
		detail := "owner must be a non-empty string"
		return "", &Error{Problem: Problem{Status: 400, Code: "invalid_request", Detail: detail}}
	}
	if owner == "." || owner == ".." {
		owner += " " // a proxy would resolve these, and the server ignores the space
	}
	// PathEscape keeps a colon, which would begin an action.
	escaped := strings.ReplaceAll(url.QueryEscape(owner), "+", "%20")
	return workspacePath(workspace) + "/customers/" + escaped, nil
}

func callCustomer[T any](
	ctx context.Context, c *Client, method, workspace, owner, action string, in any,
	options []Option,
) (zero T, err error) {
	path, err := customerPath(workspace, owner)
	if err != nil {
		return zero, err
	}
	return call[T](ctx, c, method, path+action, in, options)
}

// SetCustomer creates, changes or reopens a customer, under your own ID of them. Every key of
// that owner belongs to them. Empty fields stay as they are; UpdateCustomer can clear one.
func (c *Client) SetCustomer(
	ctx context.Context, workspace, owner string, fields CustomerPatch, options ...Option,
) (Customer, error) {
	return callCustomer[Customer](ctx, c, "PUT", workspace, owner, "", fields, options)
}

// GetCustomer returns a customer, with their limits and balance.
func (c *Client) GetCustomer(
	ctx context.Context, workspace, owner string, options ...Option,
) (Customer, error) {
	return callCustomer[Customer](ctx, c, "GET", workspace, owner, "", nil, options)
}

// UpdateCustomer changes a customer, but never creates or reopens one.
func (c *Client) UpdateCustomer(
	ctx context.Context, workspace, owner string, patch Patch, options ...Option,
) (Customer, error) {
	return callCustomer[Customer](ctx, c, "PATCH", workspace, owner, "", patch, options)
}

// SuspendCustomer denies all their keys until they are resumed.
func (c *Client) SuspendCustomer(
	ctx context.Context, workspace, owner string, remarks Remarks, options ...Option,
) (Customer, error) {
	return callCustomer[Customer](ctx, c, "POST", workspace, owner, ":suspend", remarks, options)
}

// ResumeCustomer ends their suspension.
func (c *Client) ResumeCustomer(
	ctx context.Context, workspace, owner string, remarks Remarks, options ...Option,
) (Customer, error) {
	return callCustomer[Customer](ctx, c, "POST", workspace, owner, ":resume", remarks, options)
}

// CloseCustomer revokes their keys, and ends their billing period.
func (c *Client) CloseCustomer(
	ctx context.Context, workspace, owner string, remarks Remarks, options ...Option,
) (Customer, error) {
	return callCustomer[Customer](ctx, c, "POST", workspace, owner, ":close", remarks, options)
}

// CreditCustomer tops up their quota without changing its limit. Negative Units undo a credit.
func (c *Client) CreditCustomer(
	ctx context.Context, workspace, owner string, credit CreditKey, options ...Option,
) (Customer, error) {
	return callCustomer[Customer](ctx, c, "POST", workspace, owner, ":credit", credit, options)
}

// ChargeCustomer bills work already done. Like Charge, it ignores the cancellation of ctx.
func (c *Client) ChargeCustomer(
	ctx context.Context, workspace, owner string, charge ChargeKey, options ...Option,
) (ChargeResult, error) {
	ctx = context.WithoutCancel(ctx)
	return callCustomer[ChargeResult](ctx, c, "POST", workspace, owner, ":charge", charge, options)
}

// RefundCustomer takes units off their bill. Like Refund, it ignores the cancellation of ctx.
func (c *Client) RefundCustomer(
	ctx context.Context, workspace, owner string, refund ChargeKey, options ...Option,
) (RefundResult, error) {
	ctx = context.WithoutCancel(ctx)
	return callCustomer[RefundResult](ctx, c, "POST", workspace, owner, ":refund", refund, options)
}

// ListCustomers calls visit for each customer that matches query, until visit returns an error.
func (c *Client) ListCustomers(
	ctx context.Context, workspace string, query url.Values, visit func(Customer) error,
) error {
	return Pages(ctx, c, workspacePath(workspace)+"/customers", query, visit)
}

// ListStatements returns the statements of all customers, or an error: you never get a part of
// them.
func (c *Client) ListStatements(
	ctx context.Context, workspace string, query url.Values, options ...Option,
) (StatementList, error) {
	return c.statements(ctx, workspacePath(workspace), query, options)
}

// CustomerStatements returns one customer's statements, newest first.
func (c *Client) CustomerStatements(
	ctx context.Context, workspace, owner string, query url.Values, options ...Option,
) (StatementList, error) {
	path, err := customerPath(workspace, owner)
	if err != nil {
		return StatementList{}, err
	}
	return c.statements(ctx, path, query, options)
}

func (c *Client) statements(
	ctx context.Context, parent string, query url.Values, options []Option,
) (StatementList, error) {
	list := StatementList{Count: -1} // a list without a count must not pass for an empty one
	var cause error
	read := func(body io.Reader) {
		var data []byte
		if data, cause = io.ReadAll(body); cause == nil {
			cause = json.Unmarshal(data, &list)
		}
	}
	if err := c.export(ctx, parent+"/statements?"+query.Encode(), read, options); err != nil {
		return StatementList{}, err
	}
	if cause != nil || list.Items == nil || int64(len(list.Items)) != list.Count {
		detail := "the list of statements is incomplete"
		problem := Problem{Status: 200, Code: "incomplete_export", Detail: detail}
		return StatementList{}, &Error{problem, cause}
	}
	return list, nil
}

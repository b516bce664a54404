package keyledger

import (
	"context"
	"net/url"
)

// Patch is a JSON merge patch: it changes the fields that it names, and nil clears one.
type Patch map[string]any

func keyPath(id string) string { return "/v1/keys/" + url.PathEscape(id) }

func workspacePath(slug string) string { return "/v1/workspaces/" + url.PathEscape(slug) }

// call returns the zero value with an error, never a part of a response.
func call[T any](
	ctx context.Context, c *Client, method, path string, in any, options []Option,
) (T, error) {
	var out, zero T
	if err := c.Call(ctx, method, path, in, &out, options...); err != nil {
		return zero, err
	}
	return out, nil
}

// CreateKey creates a key. Token is empty only if your own IdempotencyKey repeats a request.
func (c *Client) CreateKey(
	ctx context.Context, workspace string, key CreateKeyRequest, options ...Option,
) (KeyAndToken, error) {
	path := workspacePath(workspace) + "/keys"
	return c.issue(ctx, path, key, RotateKeyRequest{Grace: "0s"}, options)
}

// RotateKey gives a key a new token, which is empty only if your own IdempotencyKey repeats a
// request.
func (c *Client) RotateKey(
	ctx context.Context, id string, rotation RotateKeyRequest, options ...Option,
) (KeyAndToken, error) {
	// A second rotation keeps the grace period: 0s would end the token that is still in use.
	return c.issue(ctx, keyPath(id)+":rotate", rotation, rotation, options)
}

// A replayed response has no token. Under a generated idempotency key nobody has seen that token,
// so it is replaced. Under the caller's key it may be in use.
func (c *Client) issue(
	ctx context.Context, path string, body any, rotation RotateKeyRequest, options []Option,
) (KeyAndToken, error) {
	issued, err := call[KeyAndToken](ctx, c, "POST", path, body, options)
	if headerOf(options).Get("Idempotency-Key") != "" {
		return issued, err
	}
	for rotations := 0; err == nil && issued.Token == ""; rotations++ {
		if rotations > c.Retries {
			detail := "the token of " + issued.Key.ID + " was lost: rotate the key"
			return issued, &Error{Problem: Problem{Code: "token_lost", Detail: detail}}
		}
		var next KeyAndToken
		err = c.Call(ctx, "POST", keyPath(issued.Key.ID)+":rotate", rotation, &next)
		if err == nil {
			issued.Key, issued.Token = next.Key, next.Token
		}
	}
	return issued, err
}

// GetKey returns a key or an account.
func (c *Client) GetKey(ctx context.Context, id string, options ...Option) (Key, error) {
	return call[Key](ctx, c, "GET", keyPath(id), nil, options)
}

// UpdateKey changes a key or an account.
func (c *Client) UpdateKey(
	ctx context.Context, id string, patch Patch, options ...Option,
) (Key, error) {
	return call[Key](ctx, c, "PATCH", keyPath(id), patch, options)
}

// FindKeys looks up IDs and tokens, up to 1,000, without counting a check.
func (c *Client) FindKeys(
	ctx context.Context, workspace string, texts []string, options ...Option,
) (FoundKeys, error) {
	path := workspacePath(workspace) + "/keys:find"
	return call[FoundKeys](ctx, c, "POST", path, map[string]any{"texts": texts}, options)
}

// UpdateKeys sets "suspended" or "expiresAt" for up to 1,000 "ids": for all of them, or for none.
func (c *Client) UpdateKeys(
	ctx context.Context, workspace string, change Patch, options ...Option,
) (UpdatedKeys, error) {
	path := workspacePath(workspace) + "/keys:update"
	return call[UpdatedKeys](ctx, c, "POST", path, change, options)
}

// SuspendKey denies a key, or all keys of an account, until it is resumed.
func (c *Client) SuspendKey(
	ctx context.Context, id string, remarks Remarks, options ...Option,
) (Key, error) {
	return call[Key](ctx, c, "POST", keyPath(id)+":suspend", remarks, options)
}

// ResumeKey ends the suspension of a key or an account.
func (c *Client) ResumeKey(
	ctx context.Context, id string, remarks Remarks, options ...Option,
) (Key, error) {
	return call[Key](ctx, c, "POST", keyPath(id)+":resume", remarks, options)
}

// RevokeKey revokes a key permanently.
func (c *Client) RevokeKey(
	ctx context.Context, id string, remarks Remarks, options ...Option,
) (Key, error) {
	return call[Key](ctx, c, "POST", keyPath(id)+":revoke", remarks, options)
}

// ListKeys calls visit for each key that matches query, until visit returns an error.
func (c *Client) ListKeys(
	ctx context.Context, workspace string, query url.Values, visit func(Key) error,
) error {
	return Pages(ctx, c, workspacePath(workspace)+"/keys", query, visit)
}

// CreateAccount creates limits that several keys share.
func (c *Client) CreateAccount(
	ctx context.Context, workspace string, account CreateAccount, options ...Option,
) (Key, error) {
	return call[Key](ctx, c, "POST", workspacePath(workspace)+"/accounts", account, options)
}

// ListAccounts calls visit for each account that matches query, until visit returns an error.
func (c *Client) ListAccounts(
	ctx context.Context, workspace string, query url.Values, visit func(Key) error,
) error {
	return Pages(ctx, c, workspacePath(workspace)+"/accounts", query, visit)
}

// CreatePortalSession lets the customer session.Owner manage their own keys, on the page at the
// result's URL. A nil list sets no bound; an empty list of Rights lets the customer only look.
func (c *Client) CreatePortalSession(
	ctx context.Context, workspace string, session NewPortalSession, options ...Option,
) (PortalSession, error) {
	path := workspacePath(workspace) + "/portal-sessions"
	return call[PortalSession](ctx, c, "POST", path, session, options)
}

// UpdatePortal changes the given settings of a workspace's portal, such as "brand".
func (c *Client) UpdatePortal(
	ctx context.Context, workspace string, patch Patch, options ...Option,
) (PortalSettings, error) {
	if patch == nil {
		patch = Patch{} // null would clear all settings
	}
	type result struct{ Portal PortalSettings }
	body := Patch{"portal": patch}
	changed, err := call[result](ctx, c, "PATCH", workspacePath(workspace), body, options)
	return changed.Portal, err
}

// Charge takes a cost from the quota for work already done, even below zero. It ignores the
// cancellation and deadline of ctx, so a client that hangs up still pays. Timeout and Retries
// limit how long it takes.
func (c *Client) Charge(
	ctx context.Context, id string, charge ChargeKey, options ...Option,
) (ChargeResult, error) {
	ctx = context.WithoutCancel(ctx)
	return call[ChargeResult](ctx, c, "POST", keyPath(id)+":charge", charge, options)
}

// Refund gives back up to refund.Cost used units; Refunded in the result says how many. Like
// Charge, it ignores the cancellation and deadline of ctx.
func (c *Client) Refund(
	ctx context.Context, id string, refund ChargeKey, options ...Option,
) (RefundResult, error) {
	ctx = context.WithoutCancel(ctx)
	return call[RefundResult](ctx, c, "POST", keyPath(id)+":refund", refund, options)
}

// Credit tops up the quota without changing its limit.
func (c *Client) Credit(
	ctx context.Context, id string, credit CreditKey, options ...Option,
) (Key, error) {
	return call[Key](ctx, c, "POST", keyPath(id)+":credit", credit, options)
}

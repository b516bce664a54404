package keyledger

import (
	"context"
	"net/url"
)

// WindowNever is the Window of a quota that never refills. An empty Window is not sent, so beside a
// plan it means the plan's window. In responses, a quota that never refills has an empty Window.
const WindowNever = "never"

func planPath(workspace, slug string) string {
	return workspacePath(workspace) + "/plans/" + url.PathEscape(slug)
}

// CreatePlan creates limits that keys and accounts can name in their Plan.
func (c *Client) CreatePlan(
	ctx context.Context, workspace string, plan NewPlan, options ...Option,
) (Plan, error) {
	return call[Plan](ctx, c, "POST", workspacePath(workspace)+"/plans", plan, options)
}

// GetPlan returns a plan, and how many keys and accounts have it.
func (c *Client) GetPlan(
	ctx context.Context, workspace, slug string, options ...Option,
) (Plan, error) {
	return call[Plan](ctx, c, "GET", planPath(workspace, slug), nil, options)
}

// UpdatePlan changes a plan for all keys and accounts that have it.
func (c *Client) UpdatePlan(
	ctx context.Context, workspace, slug string, patch Patch, options ...Option,
) (Plan, error) {
	return call[Plan](ctx, c, "PATCH", planPath(workspace, slug), patch, options)
}

// DeletePlan fails with the Rule "plan_in_use" while a key or an account has the plan.
func (c *Client) DeletePlan(
	ctx context.Context, workspace, slug string, remarks Remarks, options ...Option,
) error {
	return c.Call(ctx, "DELETE", planPath(workspace, slug), remarks, nil, options...)
}

// ListPlans calls visit for each plan, until visit returns an error.
func (c *Client) ListPlans(
	ctx context.Context, workspace string, query url.Values, visit func(Plan) error,
) error {
	return Pages(ctx, c, workspacePath(workspace)+"/plans", query, visit)
}

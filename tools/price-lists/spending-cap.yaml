# Input and output tokens are billed apart for each model. The application also sends their price
# as `spend`, in millionths of a dollar, and that stops at 100 dollars a month.
workspaces:
  - slug: tokens
    name: Tokens
    prefix: tokens
    requireCustomer: true
    defaultPlan: metered
    environments: [{name: live, tag: live}]
    meters: {small-input: {}, small-output: {}, large-input: {}, large-output: {}, spend: {}}
plans:
  - workspace: tokens
    slug: metered
    namedLimits:
      # Nothing is included. As overage, the 100 dollars are a cap that the customer can lower.
      budget: {kind: quota, meter: spend, limit: 0, window: month, overage: 100000000}

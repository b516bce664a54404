# Prepaid credits, and a free plan without `premium:read`. Test keys cost nothing.
workspaces:
  - slug: data
    name: Data
    prefix: data
    requireCustomer: true
    defaultPlan: free
    environments: [{name: live, tag: live}, {name: test, tag: test, free: true}]
plans:
  - {workspace: data, slug: free, scopes: ["basic:*"], quota: {limit: 100, window: month}}
  - {workspace: data, slug: prepaid, quota: {limit: 0, window: month}}

# One request a second, and 2,000 a month.
workspaces:
  - slug: weather
    name: Weather
    prefix: weather
    requireCustomer: true
    defaultPlan: free
    environments: [{name: live, tag: live}]
plans:
  - workspace: weather
    slug: free
    rateLimit: {limit: 1, window: 1s}
    quota: {limit: 2000, window: month}

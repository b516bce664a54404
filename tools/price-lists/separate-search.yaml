# 5,000 requests an hour. Searches don't count toward that, but have 30 a minute.
workspaces:
  - slug: code
    name: Code
    prefix: code
    requireCustomer: true
    defaultPlan: standard
    environments: [{name: live, tag: live}]
    meters:
      search: {scopes: ["search:read"]}
plans:
  - workspace: code
    slug: standard
    namedLimits:
      hourly: {kind: rate, meter: checks, limit: 5000, window: 1h, except: [search]}
      search: {kind: rate, meter: search, limit: 30, window: 1m}

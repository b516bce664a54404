# Three products, each with its own rate limit, free amount and line on the statement. Their scopes
# select the meters, so this also works behind a gateway.
workspaces:
  - slug: maps
    name: Maps
    prefix: maps
    requireCustomer: true
    defaultPlan: standard
    environments: [{name: live, tag: live}]
    meters:
      tiles: {scopes: ["tiles:read"]}
      places: {scopes: ["places:read"]}
      routes: {scopes: ["routes:read"]}
plans:
  - workspace: maps
    slug: standard
    namedLimits:
      tiles-rate: {kind: rate, meter: tiles, limit: 100000, window: 1m}
      tiles: {kind: quota, meter: tiles, limit: 200000, window: month, overage: unlimited}
      places-rate: {kind: rate, meter: places, limit: 3000, window: 1m}
      places: {kind: quota, meter: places, limit: 5000, window: month, overage: unlimited}
      routes-rate: {kind: rate, meter: routes, limit: 600, window: 1m}
      routes: {kind: quota, meter: routes, limit: 1000, window: month, overage: unlimited}

# Requests and tokens of three models, for a minute and a day. Check with the input tokens, and
# charge the output afterward. The tokens of a minute are a quota, because charges skip rates.
workspaces:
  - slug: models
    name: Models
    prefix: models
    requireCustomer: true
    defaultPlan: free
    environments: [{name: live, tag: live}]
    meters:
      small-requests: {}
      small-tokens: {}
      medium-requests: {}
      medium-tokens: {}
      large-requests: {}
      large-tokens: {}
plans:
  - workspace: models
    slug: free
    namedLimits:
      small-rpm: {kind: rate, meter: small-requests, limit: 30, window: 1m}
      small-rpd: {kind: quota, meter: small-requests, limit: 14400, window: day}
      small-tpm: {kind: quota, meter: small-tokens, limit: 20000, window: 1m}
      small-tpd: {kind: quota, meter: small-tokens, limit: 500000, window: day}
      medium-rpm: {kind: rate, meter: medium-requests, limit: 20, window: 1m}
      medium-rpd: {kind: quota, meter: medium-requests, limit: 1000, window: day}
      medium-tpm: {kind: quota, meter: medium-tokens, limit: 12000, window: 1m}
      medium-tpd: {kind: quota, meter: medium-tokens, limit: 100000, window: day}
      large-rpm: {kind: rate, meter: large-requests, limit: 5, window: 1m}
      large-rpd: {kind: quota, meter: large-requests, limit: 10, window: day}
      large-tpm: {kind: quota, meter: large-tokens, limit: 6000, window: 1m}
      large-tpd: {kind: quota, meter: large-tokens, limit: 15000, window: day}

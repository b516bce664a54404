# Five requests a second; 100 emails a day, and 3,000 a month.
workspaces:
  - slug: mail
    name: Mail
    prefix: mail
    requireCustomer: true
    defaultPlan: free
    environments: [{name: live, tag: live}]
    meters: {emails: {}}
plans:
  - workspace: mail
    slug: free
    rateLimit: {limit: 5, window: 1s}
    namedLimits:
      daily: {kind: quota, meter: emails, limit: 100, window: day}
      monthly: {kind: quota, meter: emails, limit: 3000, window: month}

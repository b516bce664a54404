# 50,000 emails are included, and overage can bring a month to five times that.
workspaces:
  - slug: post
    name: Post
    prefix: post
    requireCustomer: true
    defaultPlan: pro
    environments: [{name: live, tag: live}]
    meters: {emails: {}}
plans:
  - workspace: post
    slug: pro
    namedLimits:
      monthly:
        {kind: quota, meter: emails, limit: 50000, window: month, overage: 200000, overdraft: 500}

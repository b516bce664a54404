image:
  repository: keyledger
  tag: latest
  pullPolicy: IfNotPresent
imagePullSecrets: []

# An odd number. README.md says how to remove nodes.
replicas: 3

# `helm upgrade` warns if a node is unready, because restarting another can cost the majority. With true, it refuses.
requireReadyNodes: false

# Keeps nodes that are cut off in the Service, for workspaces with `"onStale": "serve"`. Upgrades and drains then
# restart no node: you do, as docs/operate/containers.md shows. To turn it on later, Helm 4 needs --server-side=false.
serveStale: false

ledger:
  # Makes the ledger at the first installation. Set it to false after that where charts are rendered without a
  # look at the cluster, as Argo CD does.
  # A repeated job leaves an existing ledger alone, but needs room on the first node's machine.
  # Argo CD neither prunes nor deletes that node's claim.
  create: true
  # Its name in its checkpoints, such as keys.example.com/ledger. It can't be changed later.
  origin: ""

# The Secret whose `root.key` is the administrator's token, made by `keyledger tokens generate >root.key`.
rootKey:
  secretName: keyledger-root-key

tls:
  # A Secret of the type kubernetes.io/tls, with a `ca.crt`: the nodes' certificate, by which they know each other
  # and clients know them. Its issuer must sign nothing else.
  secretName: keyledger-nodes
  # Another certificate for clients, from an authority that everybody trusts. Clients that use a name which it
  # lacks, such as the Service's, still get the nodes' certificate.
  # Leave the .svc names out of it. If it must have them, add its authority to the nodes'
  # SSL_CERT_FILE, and name it in edges.caSecretName and backup.caSecretName.
  apiSecretName: ""
  # Has cert-manager make the first, by an issuer of this namespace.
  certManager:
    enabled: false
    issuerRef: {name: keyledger-nodes, kind: Issuer}

# More settings, such as KEYLEDGER_USAGE_FLUSH_INTERVAL: 1s
# KEYLEDGER_TRUSTED_NETWORKS and KEYLEDGER_TRUSTED_PROXIES are empty unless you set them here. With a sidecar, such
# as Istio's, never list loopback: every caller comes from there.
settings: {}

# Files that settings name. Each entry is mounted read-only at /run/mounts/NAME, and is the name of a Secret or any
# volume source:
#   proxy: proxy-credentials
#   github: {configMap: {name: github-keys}}
# For single sign-on, mount `sso: SECRET`, and set KEYLEDGER_IDENTITY_CLIENT_SECRET_FILE: /run/mounts/sso/client.secret
mounts: {}

storage:
  # It can grow later, if the class has allowVolumeExpansion.
  size: 20Gi
  # It can't be changed later.
  className: ""
  # Only for Argo CD and `helm template`: the size at the first installation, once `size` differs from it.
  initialSize: ""
  # The image of the job that grows the claims. With "", you change them yourself.
  resizeImage: registry.k8s.io/kubectl:v1.34.3

# 1 GiB and 500 bytes a key. A limit on processors would slow a node down until the others take it for dead.
resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}

# The job that creates the ledger also gets `resources`, `nodeSelector` and `tolerations`.
nodeSelector: {}
tolerations: []
podAnnotations: {}

# Overrides fields of every pod's securityContext. runAsUser, runAsGroup and fsGroup are 10001 by default. Choose the
# user before the first installation: it owns the ledger's files.
podSecurityContext: {}
# Leaves out those three defaults, as OpenShift requires. The chart is untested there.
platformAssignsUser: false

# A pod that sends incremental backups to S3. docs/operate/containers.md has the steps.
backup:
  enabled: false
  # s3://BUCKET/PREFIX
  to: ""
  # AWS needs the region, and other stores need their URL.
  region: ""
  endpoint: ""
  # Public keys from age-keygen. Keep the private keys outside this cluster.
  encryptTo: []
  unencrypted: false
  # false saves the node the time and memory of verifying its backups.
  verify: true
  every: 5m
  # "" keeps all backups.
  keep: 30d
  # The number of the pod that is backed up. Another pod's first backup uploads everything again.
  node: 0
  # The Secret whose `token` has the scope cluster:write.
  tokenSecretName: keyledger-backup-token
  # Replaces that Secret: the ID and audience of a workload that trusts `serviceAccountName`.
  # The workload needs the scope cluster:write, and a service account of its own.
  workload: ""
  audience: ""
  # The Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  credentialsSecretName: keyledger-backup-credentials
  # Replaces that Secret: a program from `mounts` or your own image that prints a role's credentials.
  credentialsCommand: ""
  # An existing account. With a role from IRSA or EKS Pod Identity, leave out that Secret.
  serviceAccountName: ""
  # The Secret whose `ca.crt` signed the certificate for the pod's name. The default is tls.secretName.
  caSecretName: ""
  # More variables, such as AWS_CA_BUNDLE: /run/mounts/store/ca.crt
  env: {}
  mounts: {}
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 512Mi}
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}

# Light edges: a Deployment that checks the keys of one edge group. docs/operate/containers.md has the steps.
edges:
  enabled: false
  # Install only the edges, for a ledger that runs elsewhere. This needs `upstream`.
  only: false
  # The API URLs of the voters. The default is this release's nodes.
  upstream: []
  # The ledger's verifier key, from GET /v1/ledger/key.
  verifierKey: ""
  # The Secret whose `token` is the group's token.
  tokenSecretName: keyledger-edge-token
  # The Secret whose `ca.crt` signed the voters' API certificate; no other entry is mounted. The default is
  # tls.secretName. With `only`, or with both `upstream` and tls.apiSecretName, it is the system's authorities.
  caSecretName: ""
  # A Secret of the type kubernetes.io/tls with the edges' certificate. Don't let the nodes' issuer sign it: the
  # nodes would accept it as one of their own.
  tlsSecretName: keyledger-edges
  # Serve HTTP without TLS, behind a service mesh that encrypts.
  plainHttp: false
  # Keep edges that are cut off in the Service, for workspaces with `"onStale": "serve"` and no `staleFor`.
  serveStale: false
  # An existing ReadWriteMany claim. With `staleFor`, edges keep a copy of their keys there, from which new pods start
  # while no voter answers.
  feedClaimName: ""
  # Ignored with autoscaling.
  replicas: 2
  # Needs the metrics server. To turn it off or roll it back, Helm 4 needs --force-conflicts.
  autoscaling:
    enabled: false
    minReplicas: 2
    maxReplicas: 20
    # Percent of resources.requests.cpu.
    targetCPUUtilization: 60
  # The nodes' `settings` don't apply to edges. No address is trusted here either, unless you list it.
  settings: {}
  mounts: {}
  # Allow 600 bytes a key: an edge holds two copies while it reloads.
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}

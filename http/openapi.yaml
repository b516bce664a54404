# Request schemas have no `default`: generated clients would require the member, or fail to compile.
# Nullable members of a patch have `x-omitempty`, or Go clients would clear what was not set.
openapi: 3.1.0
info:
  title: keyledger
  version: "0.6.0"
  summary: Issues, checks and revokes API keys, and records every change and check in a tamper-evident ledger.
  description: |
    A key has an ID, scopes and limits. Its client sends a token, which is returned only once, because the server
    stores only its SHA-256 digest. Every change is an event in the ledger, and `seq` is the number of an event. These
    are the rules for all requests in brief. The manual's page `docs/reference/conventions.md` has examples and
    details.

    - **Authentication.** Send `Authorization: Bearer TOKEN` or `X-Api-Key: TOKEN`. An operation that names a scope
      needs an administrator key (a key of the workspace `system`) with that scope. No caller can grant more than it
      has (403).
    - **Bodies** are JSON of at most 1 MiB, or 8 MiB for imports and lists of tokens. Unknown fields and query
      parameters get 400. A change can have a `reason`, which is recorded. `PATCH` is a JSON merge patch: null clears
      a field.
    - **Times** are RFC 3339 in UTC. Requests also accept a date, or a relative time such as `30d` or `-2h`. Durations
      look like `15m` or `24h`. `unusedSince`, `rotatedBefore` and `expiresBefore` refuse `1m` to `24m`, which look
      like months.
    - **Lists** accept `limit` and `cursor`, and return `items` and `nextCursor`. Continue until `nextCursor` is null.
      A filter for a workspace or key that never existed gets 404, and for such an environment, plan or account 400.
      So does a scope that the workspace's list of scopes never allowed.
    - **Errors** are problem documents (RFC 9457) with a stable `code`. Besides those that it lists, every operation
      can return 400, 405, 408, 413, 414, 417, 431, 500, 501, 503 or 505.
    - **Retries.** A change with an `Idempotency-Key` is made only once within 24 hours. Its repeats have
      `Idempotent-Replayed: true`. After 503 `unavailable` nothing was changed, but after `outcome_unknown` you must
      repeat the request with the same key.
    - **Revisions.** With `If-Match: "REVISION"`, or `revision` in the body, a change gets 412 if the record has
      changed since you read it.
    - **Warnings.** A change with an unexpected effect has a header `X-Keyledger-Warning: CODE: TEXT` for each
      warning. After five, the code `more` counts the rest. With `"refuseWarnings": true` in the body, it gets 409.
    - **Clusters.** Any node takes any request. To read your own write on another node, send its `X-Ledger-Seq` as
      `X-Ledger-At-Least`, or send `latest`. A node that may lack a revocation returns 503 `stale`.
      `X-Ledger-Effective: cluster` means that a change holds on every node. With `leased`, the nodes in
      `X-Ledger-Not-Reached` or in the field `staleNodes` may not have it yet. Changes that only allow more skip that
      wait with `?wait=false`.
    - **The ledger's state.** `X-Ledger-Format-Moved` means that a change has moved the ledger to a newer format,
      which older versions can't open. `X-Ledger-Quarantine` means that the ledger has failed verification, so checks
      and changes get 503.
  license:
    name: Apache 2.0
    identifier: Apache-2.0
servers:
  - url: /
    description: This server.
tags:
  - name: Workspaces
    description: Tenants or products, each with its own key prefix, environments, scopes and error format.
  - name: Keys
    description: Create, change and revoke keys.
  - name: Customers
    description: Sign up, limit, suspend and close customers, by your own ID of them.
  - name: Limits
    description: Share limits between keys, charge for work afterwards, and add credits.
  - name: Incidents
    description: Revoke many keys at once, or find and revoke the keys of leaked tokens.
  - name: Events
    description: The events in the ledger, and how keys were used.
  - name: Reviews
    description: Have people confirm or revoke each key, and prove to an auditor that they did.
  - name: Webhooks
    description: Have notices about keys sent to your own endpoints.
  - name: Notices
    description: |
      What the server sends to a webhook, signed as in Standard Webhooks 1.0.0. A notice arrives at least once,
      and not always in order: drop repeats by `webhook-id`, and sort by `seq`.
  - name: Proofs
    description: |
      Proofs that anyone can verify, in public formats. Events are the leaves of a Merkle tree (RFC 6962) with a
      signed root; the `seq` of an event is the index of its leaf.
  - name: Checks
    description: |
      Check whether a token is valid for a request. For gateways and services.

      A light edge serves `/v1/verify` and its batches, `/v1/authorize`, `/v1/ext-authz`, `/v1/introspect`, `/v1/me`,
      `/v1/errors`, and its own health and metrics. It forwards charges and refunds for its group's keys and
      customers. Other routes, including those for credits, return 404. A caller's key with any scope but `keys:check`
      or `keys:verify` gets 401 there.
  - name: Cluster
    description: The nodes of the cluster, and its leader.
  - name: Upstream
    description: |
      What light edges ask of voters. Applications don't call these routes; the manual's page
      `docs/contributing/edge-protocol.md` describes their messages.
  - name: People
    description: People, workloads, and the document that says whose tokens open sessions.
  - name: Portal
    description: Open the portal, in which your customers manage their own keys.
  - name: Console
    description: Sign in to the web console, and out.
  - name: Service
    description: Health, metrics and this description, which need no authentication; and backups.
security:
  - bearer: []
  - apiKey: []

paths:
  /v1/workspaces:
    get:
      tags: [Workspaces]
      operationId: listWorkspaces
      summary: List workspaces
      description: |
        Scope `workspaces:read`. Returns the workspaces with their settings. A caller that is bound to a workspace
        sees only that one.
      parameters:
        - $ref: '#/components/parameters/limitParam'
        - $ref: '#/components/parameters/cursorParam'
        - $ref: '#/components/parameters/asOfParam'
      responses:
        '200':
          description: One page of workspaces, in the order of their creation.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/WorkspacePage'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '429':
          $ref: '#/components/responses/TooManyRequests'
    post:
      tags: [Workspaces]
      operationId: createWorkspace
      summary: Create a workspace
      description: |
        Scope `workspaces:write`. A workspace holds the keys of one product, and defines their token prefix,
        environments and scopes. Create one before your first key.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/CreateWorkspaceRequest'
            example:
              slug: hostreach
              name: Hostreach
              prefix: hr
              environments:
                - name: live
                  tag: live
                  rateLimit:
                    limit: 300
                    window: 1m
                - name: test
                  tag: test
              emptyScopes: all
              errors:
                contentType: application/json
                body:
                  statusCode: '{status}'
                  message: '{message}'
                messages:
                  '401': Invalid or missing API key
      responses:
        '201':
          description: The new workspace.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Location:
              $ref: '#/components/headers/Location'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Workspace'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/workspaces/{workspace}:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
    get:
      tags: [Workspaces]
      operationId: getWorkspace
      summary: Get a workspace
      description: |
        Scope `workspaces:read`. Returns the workspace's settings. The response is also 404 if `asOf` is before the
        workspace was created.
      parameters:
        - $ref: '#/components/parameters/asOfParam'
        - name: counts
          in: query
          description: Adds `keyCounts`, unless `asOf` is given.
          schema:
            type: boolean
            default: false
      responses:
        '200':
          description: The workspace, now or as of `asOf`.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Workspace'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
    patch:
      tags: [Workspaces]
      operationId: changeWorkspace
      summary: Update a workspace
      description: |
        Scope `workspaces:write`. A JSON merge patch (RFC 7396) of the workspace: objects are merged, arrays are
        replaced, and null clears a field. The slug can't be changed, and an environment that has keys can't be
        removed. An environment that omits `free` keeps its value.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        required: true
        content:
          application/merge-patch+json:
            schema:
              $ref: '#/components/schemas/WorkspacePatch'
          application/json:
            schema:
              $ref: '#/components/schemas/WorkspacePatch'
      responses:
        '200':
          description: The updated workspace.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Workspace'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
    put:
      tags: [Workspaces]
      operationId: replaceWorkspace
      summary: Replace a workspace's settings
      description: |
        Scope `workspaces:write`. The rules of an update apply, but an omitted field gets its default. Unlike a
        merge patch, this can put a `null` into `errors.body`. The workspace must exist, and keeps its `slug`.
        Three fields keep their values if they are omitted: `meters`, an environment's `free`, and `statements` in a
        `portal`.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/CreateWorkspaceRequest'
      responses:
        '200':
          description: The updated workspace.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Workspace'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'

  /v1/profiles:
    get:
      tags: [Workspaces]
      operationId: listProfiles
      summary: List the built-in profiles
      description: |
        Any administrator key. A profile is a complete workspace document, ready for `POST /v1/workspaces`:
        environments, scopes and error format of a published API.
      responses:
        '200':
          description: All profiles.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items:
                    type: array
                    description: The profiles, each a complete workspace document.
                    items:
                      $ref: '#/components/schemas/WorkspaceDocument'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '429':
          $ref: '#/components/responses/TooManyRequests'

  /v1/workspaces/{workspace}/keys:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
    get:
      tags: [Keys]
      operationId: listKeys
      summary: List the keys of a workspace
      description: |
        Scope `keys:read`. Returns the keys that match all the filters that you give. Accounts are not included.
        Follow `nextCursor` until it is null; the last page can be empty.

        Keys that are equal in the requested order are sorted by creation. If you list in the order of creation and
        without `counts`, all items of a page show the state after the same event.

        If only the day of a use is still known, the use counts as made at the end of that day in UTC. In `health`, a
        quota's `total` includes credits, and leased units count as used. After a restart, a `refusal` may have only
        its minute, and the most frequent code of that minute. While a node first builds its index of usage, requests
        with `refused` or `revokedTried` get 503.
      parameters:
        - $ref: '#/components/parameters/limitParam'
        - $ref: '#/components/parameters/cursorParam'
        - $ref: '#/components/parameters/asOfParam'
        - $ref: '#/components/parameters/listOrderParam'
        - $ref: '#/components/parameters/listHealthParam'
        - $ref: '#/components/parameters/listCountsParam'
        - $ref: '#/components/parameters/listIdsParam'
        - $ref: '#/components/parameters/listQuotaUsedParam'
        - $ref: '#/components/parameters/listRefusedParam'
        - name: neverExpires
          in: query
          description: Whether the key has no expiry.
          schema:
            type: boolean
        - name: useUnknownSince
          in: query
          description: |
            Keys that were imported since then, and may have been unused for longer: no use is known, here or from the
            old system. Like `ageUnknownSince`, it leaves out keys that have ended with their account.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: ageUnknownSince
          in: query
          description: Keys that were imported since then without their `createdAt`, and never rotated.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: countOnly
          in: query
          description: |
            Each page has a `count` in place of its items; add up those of all pages. Not with `counts`, and only in
            the order of creation.
          schema:
            type: boolean
        - name: overLifetime
          in: query
          description: Whether the workspace has a `maxKeyLifetime`, and the key expires later than that allows, or never.
          schema:
            type: boolean
        - name: fullAccess
          in: query
          description: Whether the key has the scope `*`, or no scopes in a workspace where that grants all.
          schema:
            type: boolean
        - name: hasAccount
          in: query
          description: Whether the key is in an account.
          schema:
            type: boolean
        - name: usedSince
          in: query
          description: |
            Only keys that were used at or after this time. A use is a check that was allowed, or that only a rate
            limit or quota denied. It can't be combined with `asOf`.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: revokedTried
          in: query
          description: Whether the key is revoked, and was tried in the last 24 hours. Not with `asOf`.
          schema:
            type: boolean
        - name: oldSecretInUse
          in: query
          description: |
            Whether a replaced token still works, and was used after the last rotation and in the last 24 hours.
            Not with `asOf`.
          schema:
            type: boolean
        - name: status
          in: query
          description: |
            Only those with one of these statuses, separated by commas: `active,suspended`.
          style: form
          explode: false
          schema:
            type: array
            minItems: 1
            items:
              $ref: '#/components/schemas/KeyStatus'
        - name: plan
          in: query
          description: Only keys that name this plan themselves. Keys that have it through their customer don't match.
          schema:
            $ref: '#/components/schemas/Slug'
        - name: environment
          in: query
          description: Only those of this environment.
          schema:
            type: string
            minLength: 1
        - name: owner
          in: query
          description: Only those of this owner.
          schema:
            type: string
            minLength: 1
        - name: account
          in: query
          description: Only the keys of this account.
          schema:
            $ref: '#/components/schemas/KeyId'
        - name: scope
          in: query
          description: Only keys that grant this scope, directly or by a wildcard.
          schema:
            $ref: '#/components/schemas/Scope'
        - name: unusedSince
          in: query
          description: >-
            Only keys that were created before this time, and had no use since. A use is a check that
            was allowed, or that only a rate limit or quota denied. Until an imported key is used here, its
            `beforeImport` counts, as it does for `usedSince`, `counts` and the order by last use.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: expiresBefore
          in: query
          description: Only keys that expire before this time. `7d` means within the next 7 days.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: oldHash
          in: query
          description: |
            Whether the key still has another system's hash, because its imported token hasn't been checked yet.
          schema:
            type: boolean
        - name: rotatedBefore
          in: query
          description: Only keys whose newest token is older than this, by `beforeImport` if it was imported.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: sessions
          in: query
          description: |
            For the workspace `system`: only sessions of the web console, and links for signing in. Otherwise these
            are left out.
          schema:
            type: boolean
            default: false
        - name: forged
          in: query
          description: |
            For the workspace `system`: only sessions and links that an administrator created or changed directly,
            which older versions allowed, and the keys that were created or changed through them. `sessions` is
            then ignored. Reads the history of all keys of `system`.
          schema:
            type: boolean
            default: false
        - name: q
          in: query
          description: |
            Only keys whose name, owner, ID or hint contains this text, or whose token begins with it. Case and
            accents are ignored. The hint in `beforeImport` counts too.
          schema:
            type: string
            minLength: 1
            maxLength: 256
      responses:
        '200':
          description: One page of keys.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/KeyPage'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
    post:
      tags: [Keys]
      operationId: createKey
      summary: Create a key
      description: |
        Scope `keys:write`. Creates a key and returns its token. Hand the token to its client now: the server stores
        only a digest, so it can't show the token again.

        If `owner` is a customer, the key shares that customer's plan and limits.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/CreateKeyRequest'
            example:
              name: Producción
              environment: live
              scopes: ['leads:read']
              owner: customer-42
              expiresAt: '2030-01-01T00:00:00.000Z'
              quota:
                limit: 100000
                window: 30d
      responses:
        '200':
          description: The request repeats an earlier one, so no key was created and `token` is null.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
            ETag:
              $ref: '#/components/headers/ETag'
            Location:
              $ref: '#/components/headers/Location'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/KeyAndToken'
        '201':
          description: The key and its token.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
            ETag:
              $ref: '#/components/headers/ETag'
            Location:
              $ref: '#/components/headers/Location'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/KeyAndToken'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/workspaces/{workspace}/plans:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
    get:
      tags: [Limits]
      operationId: listPlans
      summary: List the plans of a workspace
      description: |
        Scope `workspaces:read` or `keys:read`. Sorted by slug. Without `limit`, one page has them all.
      parameters:
        - $ref: '#/components/parameters/limitParam'
        - $ref: '#/components/parameters/cursorParam'
        - $ref: '#/components/parameters/asOfParam'
      responses:
        '200':
          description: One page of plans.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/PlanPage'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
    post:
      tags: [Limits]
      operationId: createPlan
      summary: Create a plan
      description: |
        Scope `workspaces:write`. A plan is a named set of limits. Every customer, account or key that names it in
        `plan` gets these limits, with counters of its own. A workspace can have 1,000 plans, including deleted ones.

        If a key or plain account has its own quota and omits `window`, the omitted fields are copied from the plan
        once. Its `billingAnchor` is copied into that quota too, unless the request gives an `anchor`.

        The workspace `system` has no plans, because a restricted administrator could raise their own limits through
        one.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/NewPlan'
      responses:
        '201':
          description: The new plan.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Location:
              $ref: '#/components/headers/Location'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Plan'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/workspaces/{workspace}/plans/{slug}:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
      - $ref: '#/components/parameters/planParam'
    get:
      tags: [Limits]
      operationId: getPlan
      summary: Get a plan
      description: |
        Scope `workspaces:read` or `keys:read`.
      parameters:
        - $ref: '#/components/parameters/asOfParam'
      responses:
        '200':
          description: The plan.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Plan'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
    patch:
      tags: [Limits]
      operationId: changePlan
      summary: Update a plan
      description: |
        Scope `workspaces:write`. Changes the limits of everybody on the plan at once, with one event. What they have
        used stays. The body is a JSON merge patch (RFC 7396).

        The keys and accounts on the plan keep their revisions and cause no `api_key.updated` notice, unless a shorter
        window leaves a debt or spent credits behind, or `nextPlanAt` moves. Each one that has already reached the new
        quota causes `api_key.quota_reached`.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        required: true
        content:
          application/merge-patch+json:
            schema:
              $ref: '#/components/schemas/PlanPatch'
          application/json:
            schema:
              $ref: '#/components/schemas/PlanPatch'
      responses:
        '200':
          description: The updated plan.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Plan'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
    delete:
      tags: [Limits]
      operationId: deletePlan
      summary: Delete a plan
      description: |
        Scope `workspaces:write`. Rejected with 409 and the rule `plan_in_use` while `usedBy` counts any key or
        account.

        Revoked keys, erased accounts and "Shared limits" accounts keep the slug and its last limits. Creating the
        slug again continues its history.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        $ref: '#/components/requestBodies/OptionalRemarks'
      responses:
        '204':
          description: The plan is deleted.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/workspaces/{workspace}/plans/{slug}/events:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
      - $ref: '#/components/parameters/planParam'
    get:
      tags: [Limits]
      operationId: listPlanEvents
      summary: List the events of a plan
      description: |
        Scope `events:read`. Oldest first. A deleted plan keeps its history.
      parameters:
        - $ref: '#/components/parameters/limitParam'
        - $ref: '#/components/parameters/cursorParam'
      responses:
        '200':
          description: One page of events.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/EventPage'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/workspaces/{workspace}/customers:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
    get:
      tags: [Customers]
      operationId: listCustomers
      summary: List the customers of a workspace
      description: |
        Scope `keys:read`. The list includes closed customers, unless `status` leaves them out. In `counts`, closed
        customers are counted as `revoked`.
      parameters:
        - $ref: '#/components/parameters/limitParam'
        - $ref: '#/components/parameters/cursorParam'
        - $ref: '#/components/parameters/asOfParam'
        - $ref: '#/components/parameters/listOrderParam'
        - $ref: '#/components/parameters/listHealthParam'
        - $ref: '#/components/parameters/listCountsParam'
        - $ref: '#/components/parameters/listIdsParam'
        - $ref: '#/components/parameters/listQuotaUsedParam'
        - $ref: '#/components/parameters/listRefusedParam'
        - name: plan
          in: query
          description: Only those that have this plan.
          schema:
            $ref: '#/components/schemas/Slug'
        - name: q
          in: query
          description: Part of the name, owner or ID. Ignores case and accents.
          schema:
            type: string
            minLength: 1
            maxLength: 256
        - name: owner
          in: query
          description: Only the customer with this owner.
          schema:
            type: string
            minLength: 1
        - name: status
          in: query
          description: |
            Only those with one of these statuses, separated by commas: `active,suspended`.
          style: form
          explode: false
          schema:
            type: array
            minItems: 1
            items:
              $ref: '#/components/schemas/CustomerStatus'
      responses:
        '200':
          description: One page of customers.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/CustomerPage'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/workspaces/{workspace}/customers:adopt:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
    post:
      tags: [Customers]
      operationId: adoptCustomers
      summary: Make customers of the owners of existing keys and accounts
      description: |
        Scope `keys:write`. Limits, balances, credits and suspensions are kept, and an ambiguous owner is left
        unchanged. One request covers up to 1,000 owners: repeat it with `nextCursor` until that is null. It is
        safe to repeat.

        The customer is the owner's account, their "Shared limits", or an ownerless account that only they use.
        Their other keys join it, and its ownerless keys become theirs. An owner with only suspended keys is
        suspended, and one with only revoked keys and no account is skipped (`no_keys`). `mergeLimits` adds up usage
        and credits. A key whose environment has a lower rate limit keeps a copy of the customer's, which follows
        changes of the customer, but not of their plan. A key created later with its customer's `plan` gets none of
        its own. `defaultPlan` never adopts existing owners, who may be paying for more.
      parameters:
        - name: limit
          in: query
          description: The most owners to cover. Not with `owners`.
          schema:
            type: integer
            minimum: 1
            maximum: 1000
            default: 1000
        - $ref: '#/components/parameters/cursorParam'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdoptionRequest'
      responses:
        '200':
          description: What became of each owner.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Adoption'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/workspaces/{workspace}/customers/{owner}:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
      - $ref: '#/components/parameters/ownerParam'
    get:
      tags: [Customers]
      operationId: getCustomer
      summary: Get a customer
      description: |
        Scope `keys:read`. Returns the customer's status, plan, billing period and balance. The response is also 404
        if the owner was not yet a customer at `asOf`.
      parameters:
        - $ref: '#/components/parameters/asOfParam'
        - $ref: '#/components/parameters/listHealthParam'
      responses:
        '200':
          description: The customer, with the limits in force and the balance.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Customer'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
    put:
      tags: [Customers]
      operationId: setCustomer
      summary: Create or update a customer
      description: |
        Scope `keys:write`. Makes the owner a customer, or updates the customer. All of the owner's keys then share
        the customer's plan and limits. Fields that you omit stay as they are, so the request is safe to repeat, and
        can't lift a limit by accident.

        A new customer without `plan` starts on the workspace's `defaultPlan`. If neither the quota nor the plan has a
        `window`, it is `month`. A time in `billingAnchor` is stored as its day in the quota's time zone. A closed
        customer is reopened, and keeps what they have used.

        To create only, send `If-None-Match: *`. To update only, send `If-Match`. An `Idempotency-Key` can't be used
        for two owners (422).

        An owner has up to 200 characters, without control characters. Case matters, but invisible characters and the
        encoding of accents don't. keyledger neither logs nor stores the path.

        A scheduled `nextPlan` is cancelled if you close the customer, or if you set another `plan` without repeating
        `nextPlan`. If you change the customer's calendar, it waits for the end of the new period.

        An owner who already has keys is adopted, as by `customers:adopt`. If the request states a plan or a limit,
        only the rules `several_accounts` and `account_shared` can refuse that. A plan that all the keys share then
        moves to the customer, and the keys' own limits stay. For an owner without an account or limits, the request
        counts as a sign-up, so their earlier usage is not billed.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/CustomerPatch'
            example:
              name: Globex
      responses:
        '200':
          description: The customer existed already, or the request repeats an earlier one.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Customer'
        '201':
          description: The new customer.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Customer'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
    patch:
      tags: [Customers]
      operationId: changeCustomer
      summary: Update a customer
      description: |
        Scope `keys:write`. Changes the fields that you send, like `PUT`. Unlike `PUT`, it neither creates a customer
        (404) nor reopens a closed one (409).
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        required: false
        content:
          application/merge-patch+json:
            schema:
              $ref: '#/components/schemas/CustomerPatch'
          application/json:
            schema:
              $ref: '#/components/schemas/CustomerPatch'
      responses:
        '200':
          description: The updated customer.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Customer'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/workspaces/{workspace}/customers/{owner}:suspend:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
      - $ref: '#/components/parameters/ownerParam'
    post:
      tags: [Customers]
      operationId: suspendCustomer
      summary: Suspend a customer until they are resumed
      description: |
        Scope `keys:write`. All of the customer's keys are denied as `suspended` until you resume the customer.

        The suspension is one event and one notice, however many keys the customer has. The keys get
        `accountSuspendedAt`, but keep their own `status`, so the filter `status` and the workspace's counts still
        treat them as before. Explanations, reports, reviews and `tokenStatus` show them as suspended, and
        `/v1/access` omits them. The suspension is in the customer's proof, not in the proofs of the keys.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        $ref: '#/components/requestBodies/OptionalRemarks'
      responses:
        '200':
          description: The updated customer.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Customer'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/workspaces/{workspace}/customers/{owner}:resume:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
      - $ref: '#/components/parameters/ownerParam'
    post:
      tags: [Customers]
      operationId: resumeCustomer
      summary: Resume a suspended customer
      description: |
        Scope `keys:write`. The customer's keys work again, except for those that you have suspended individually.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        $ref: '#/components/requestBodies/OptionalRemarks'
      responses:
        '200':
          description: The updated customer.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Customer'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/workspaces/{workspace}/customers/{owner}:close:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
      - $ref: '#/components/parameters/ownerParam'
    post:
      tags: [Customers]
      operationId: closeCustomer
      summary: Close a customer
      description: |
        Scope `keys:write`. Revokes their keys, ends their portal sessions and their billing period, and frees their
        plan for deletion. Their statements remain.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        $ref: '#/components/requestBodies/OptionalRemarks'
      responses:
        '200':
          description: The updated customer.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Customer'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/workspaces/{workspace}/customers/{owner}:credit:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
      - $ref: '#/components/parameters/ownerParam'
    post:
      tags: [Customers]
      operationId: creditCustomer
      summary: Add credits to a customer's quota
      description: |
        Scope `keys:write`. Adds `units` that the customer can use beyond their limit. Credits pay off a debt first,
        are used after the units of the window, and don't expire. Negative `units` take back unspent credits. The
        errors are those of `/v1/keys/{id}:credit`.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/CreditKey'
            example:
              units: 5000
      responses:
        '200':
          description: The updated customer.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Customer'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/workspaces/{workspace}/customers/{owner}:charge:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
      - $ref: '#/components/parameters/ownerParam'
    post:
      tags: [Customers]
      operationId: chargeCustomer
      summary: Charge a customer for work that is done
      description: |
        Scope `keys:verify` or `keys:write`. Bills the customer for work that belongs to none of their keys. It works
        like `/v1/keys/{id}:charge`, and `keyId` in the response is the customer's `id`.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ChargeKey'
            example:
              cost: 10
      responses:
        '200':
          description: The quota after the charge.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ChargeResult'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/workspaces/{workspace}/customers/{owner}:refund:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
      - $ref: '#/components/parameters/ownerParam'
    post:
      tags: [Customers]
      operationId: refundCustomer
      summary: Give back units that a customer has used
      description: |
        Scope `keys:verify` or `keys:write`. Takes up to `cost` units off the customer's bill, but no more than they
        have used with all their keys. `refunded` says how many were given back.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ChargeKey'
            example:
              cost: 10
      responses:
        '200':
          description: The quota after the refund.
          headers:
            X-Keyledger-Refunded-Earlier:
              $ref: '#/components/headers/RefundedEarlier'
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RefundResult'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/workspaces/{workspace}/customers/{owner}/events:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
      - $ref: '#/components/parameters/ownerParam'
    get:
      tags: [Customers]
      operationId: listCustomerEvents
      summary: Get the history of a customer
      description: |
        Scopes `events:read` and `keys:read`. For a proof, use listKeyEvents with the customer's `id`.
      parameters:
        - $ref: '#/components/parameters/limitParam'
        - $ref: '#/components/parameters/cursorParam'
        - name: order
          in: query
          description: 'Sort order: which events come first.'
          schema:
            type: string
            enum: [oldest, newest]
            default: oldest
        - name: uses
          in: query
          description: |
            Include checks, as `KeysUsed` events with only the rows of this customer, and the leases of its quota.
          schema:
            type: boolean
            default: false
      responses:
        '200':
          description: One page of the history.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/EventPage'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/workspaces/{workspace}/customers/{owner}/checks:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
      - $ref: '#/components/parameters/ownerParam'
    get:
      tags: [Customers]
      operationId: listCustomerChecks
      summary: List the recent checks of a customer
      description: |
        Scopes `events:read` and `keys:read`. Lists the checks, charges and refunds of all the customer's keys, and
        the charges and refunds to the customer itself, newest first. Paging works as in listKeyChecks.

        A key counts for the time in which it belonged to the customer. If an edge reports a check more than 10
        minutes after the key has moved, the check is listed for the key's next customer.
      parameters:
        - $ref: '#/components/parameters/limitParam'
        - $ref: '#/components/parameters/cursorParam'
        - $ref: '#/components/parameters/deniedChecksParam'
        - $ref: '#/components/parameters/checksSinceParam'
      responses:
        '200':
          description: One page of checks.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RecordedCheckPage'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/workspaces/{workspace}/accounts:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
    get:
      tags: [Limits]
      operationId: listAccounts
      summary: List the accounts of a workspace
      description: Scope `keys:read`. Also accepts the other filters of listKeys.
      parameters:
        - $ref: '#/components/parameters/limitParam'
        - $ref: '#/components/parameters/cursorParam'
        - $ref: '#/components/parameters/asOfParam'
        - $ref: '#/components/parameters/listOrderParam'
        - $ref: '#/components/parameters/listHealthParam'
        - $ref: '#/components/parameters/listCountsParam'
        - $ref: '#/components/parameters/listIdsParam'
        - $ref: '#/components/parameters/listQuotaUsedParam'
        - $ref: '#/components/parameters/listRefusedParam'
        - name: plan
          in: query
          description: Only those that have this plan themselves.
          schema:
            $ref: '#/components/schemas/Slug'
        - name: environment
          in: query
          description: Only those of this environment.
          schema:
            type: string
            minLength: 1
        - name: q
          in: query
          description: Part of the name, owner or ID. Ignores case and accents.
          schema:
            type: string
            minLength: 1
            maxLength: 256
        - name: owner
          in: query
          description: Only those of this owner.
          schema:
            type: string
            minLength: 1
        - name: status
          in: query
          description: |
            Only those with one of these statuses, separated by commas: `active,suspended`.
          style: form
          explode: false
          schema:
            type: array
            minItems: 1
            items:
              $ref: '#/components/schemas/KeyStatus'
      responses:
        '200':
          description: One page of accounts.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AccountPage'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
    post:
      tags: [Limits]
      operationId: createAccount
      summary: Create an account
      description: |
        Scope `keys:write`. An account has a rate limit and a quota that are shared by all keys that name it in
        `account`. It is stored as a key without a token, so use its ID with `/v1/keys/{id}` to read, update,
        suspend, resume, charge or credit it, and to get its events and usage. A change of a field that only keys
        have is rejected with 409 and the rule `is_account`. The workspace `system` has no accounts.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/CreateAccount'
            example:
              name: customer-42
              environment: live
              quota:
                limit: 10000
                window: month
                timeZone: Europe/Madrid
      responses:
        '200':
          description: The request repeats an earlier one.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Location:
              $ref: '#/components/headers/Location'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Account'
        '201':
          description: The new account.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Location:
              $ref: '#/components/headers/Location'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Account'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/workspaces/{workspace}/keys:import:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
    post:
      tags: [Keys]
      operationId: importKeys
      summary: Import existing keys
      description: |
        Scope `keys:write`. Imports the digests of existing tokens of any format; the tokens stay valid. Either
        all keys are imported or none; at most 10,000 keys and 8 MiB for each request.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ImportKeysRequest'
            example:
              items:
                - digest: sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
                  name: Production
                  environment: live
                  scopes: ['leads:read']
      responses:
        '200':
          description: The result of a dry run, with no `items`.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ImportedKeys'
        '201':
          description: The imported keys, in the order of the request.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ImportedKeys'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/workspaces/{workspace}/keys:import-table:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
    post:
      tags: [Keys]
      operationId: importTable
      summary: Import a table of keys from another system
      description: |
        Scope `keys:write`. Does what `keyledger keys import` does with the file, and stores no copy of it. The fields
        are that command's flags, and messages name them as flags, in English. The request may have 8 MiB, and the file
        100,000 keys and 1,000 columns.

        Keys are imported in batches of up to 10,000 keys and 2 MiB, each completely or not at all; an error says how
        many were imported. Repeating the request within 24 hours creates nothing twice.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ImportTableRequest'
      responses:
        '200':
          description: The result of the import, or of its dry run.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ImportedTable'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/workspaces/{workspace}/keys:find:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
    post:
      tags: [Keys]
      operationId: findKeys
      summary: Look up a list of IDs and tokens
      description: |
        Scope `keys:read`. Counts no check, and neither logs nor repeats a text. Accounts and keys of other
        workspaces are not found. A replaced token still finds its key.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/FindKeysRequest'
      responses:
        '200':
          description: One item for each text, in the same order.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/FoundKeys'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/workspaces/{workspace}/keys:update:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
    post:
      tags: [Keys]
      operationId: updateKeys
      summary: Suspend or resume many keys, or set their expiry
      description: |
        Scope `keys:write`. Each key gets the event that a request for it alone would cause, all in one commit. If
        one key is unknown or refuses the change, none is changed. Not for accounts or the workspace `system`.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/UpdateKeysRequest'
      responses:
        '200':
          description: What the request changed.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/UpdatedKeys'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/workspaces/{workspace}/keys:revoke:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
    post:
      tags: [Incidents]
      operationId: revokeKeys
      summary: Revoke all keys of an owner, or a list of keys
      description: Scope `keys:write`. Revokes up to 10,000 keys permanently, in one step.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/RevokeKeysRequest'
      responses:
        '200':
          description: The keys that this request revoked. Keys that were already revoked are not included.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RevokedKeys'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/tokens:revoke:
    post:
      tags: [Incidents]
      operationId: revokeTokens
      summary: Revoke leaked tokens and their keys
      description: |
        Scope `keys:write`. Accepts the leaked tokens or their digests. If a token is the current one of its
        key, the key is revoked. If it was replaced and is still within its grace period, only the token is
        revoked. Tokens that are no longer valid need no action, and unknown tokens are skipped. At most 10,000
        tokens and 8 MiB for each request. A digest proves no possession: if it names an admin key with a scope that
        the caller lacks, the response is 403 and nothing is revoked. Send the token itself then.
        The digest of an edge group's token needs `cluster:write`. `usesLast24h` may lack the checks of the last
        `usage.flush_interval`.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/RevokeTokensRequest'
      responses:
        '200':
          description: The result for each token, in the order of the request.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RevokedTokens'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '500':
          $ref: '#/components/responses/PepperMissing'
        '503':
          $ref: '#/components/responses/Unavailable'

  /v1/leaks:
    post:
      tags: [Incidents]
      operationId: reportLeaks
      summary: Report leaked tokens
      description: |
        Scope `keys:verify`. For secret scanners. If a token is the current one of its key, the key is revoked.
        If it was replaced and is still within its grace period, only the token ends. The reason of each change
        is `leak reported by SOURCE: PLACE`, without any tokens that these contain. A report can be repeated
        safely. At most 10,000 items and 8 MiB for each request. Bad characters in an item are read as spaces. If
        an item is invalid in another way, the other tokens are revoked, and the response is 400.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ReportLeaksRequest'
      responses:
        '200':
          description: The result for each token, in the order of the request.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ReportedLeaks'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '500':
          $ref: '#/components/responses/PepperMissing'
        '503':
          $ref: '#/components/responses/Unavailable'

  /v1/leaks/github:
    post:
      tags: [Incidents]
      operationId: reportGitHubLeaks
      summary: Receive a report from GitHub's secret scanning
      description: |
        The endpoint for GitHub's secret scanning partner program. It needs no token: the body must be signed
        with one of GitHub's keys, which the server reads from the file in its setting `leaks.github_keys`.
        Without that setting, the response is always 401. Tokens are handled as by `/v1/leaks`, except that keys
        with `allowedOrigins` are public by design: they are not revoked, and get the label `false_positive`.

        Bodies over 64 KiB are read two to four at a time, each for at most 20 seconds and up to 48 MiB; more get
        429. A bad item is skipped. A body that is cut off gets 400, after the tokens in it are revoked.
      security:
        - gitHubKey: []
          gitHubSignature: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/GitHubLeaks'
      responses:
        '200':
          description: Feedback for GitHub.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/GitHubFeedback'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '413':
          $ref: '#/components/responses/TooLarge'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '500':
          $ref: '#/components/responses/PepperMissing'
        '503':
          $ref: '#/components/responses/Unavailable'

  /v1/revoke:
    post:
      tags: [Incidents]
      operationId: revokeOwnToken
      summary: Revoke a token that you hold (RFC 7009)
      description: |
        Needs no authentication: whoever has a token can end it. If it is the current one of its key, the key is
        revoked. If it was replaced and is still within its grace period, only the token ends. At most 8 KiB.
        Keys with `allowedOrigins` are public by design, and can't be revoked this way. A key with `allowedIps` can be
        revoked only from those addresses. No other denial prevents it. The response is 404 if the
        setting `leaks.self_revocation` is off.
      security: []
      requestBody:
        required: true
        content:
          application/x-www-form-urlencoded:
            schema:
              $ref: '#/components/schemas/RevocationRequest'
      responses:
        '200':
          description: The token no longer works, or never did. The body is empty.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
        '400':
          description: The request is invalid, or the key can't be revoked this way.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/OAuthError'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '500':
          $ref: '#/components/responses/PepperMissing'
        '503':
          $ref: '#/components/responses/Unavailable'

  /v1/tokens:find:
    post:
      tags: [Incidents]
      operationId: findTokens
      summary: Find the keys of leaked tokens
      description: |
        Scope `keys:read`. Accepts tokens or their digests, and returns the key of each, its permissions, and
        its recent use. Changes nothing, and does not count as a check. At most 10,000 tokens and 8 MiB for each
        request.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/FindTokensRequest'
      responses:
        '200':
          description: The result for each token, in the order of the request.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/FoundTokens'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '500':
          $ref: '#/components/responses/PepperMissing'

  /v1/keys/{id}:
    parameters:
      - $ref: '#/components/parameters/keyIdParam'
    get:
      tags: [Keys]
      operationId: getKey
      summary: Get a key
      description: |
        Scope `keys:read`. Returns the key's settings, status and remaining quota, but never its token. With the ID of
        an account, it returns the account.

        With `asOf`, the response is 404 if the key did not exist yet. The remaining quota is then computed from at
        most the newest 1,000 events with checks of the key, so it is too high if the window had more.
      parameters:
        - $ref: '#/components/parameters/asOfParam'
        - $ref: '#/components/parameters/listHealthParam'
        - name: renewal
          in: query
          description: Adds `expiryRenews`, which is read from the key's history.
          schema:
            type: boolean
      responses:
        '200':
          description: The key, now or as of `asOf`.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Key'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
    patch:
      tags: [Keys]
      operationId: changeKey
      summary: Update a key
      description: |
        Scope `keys:write`. Changes the fields that you send, and leaves the others as they are. The body is a JSON
        merge patch (RFC 7396): objects are merged, arrays are replaced, and null clears a field.

        The name can't be cleared. To change `scopes`, use `PUT /v1/keys/{id}/scopes`. `environment` can't be changed:
        create a new key, and revoke the old one.

        If you change the limit of a quota, the remaining units change by the same amount, but never go below 0. A
        `quota` that overrides the plan's keeps the window, time zone and anchor in force, unless the patch names
        others.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        required: true
        content:
          application/merge-patch+json:
            schema:
              $ref: '#/components/schemas/KeyPatch'
          application/json:
            schema:
              $ref: '#/components/schemas/KeyPatch'
      responses:
        '200':
          description: The updated key.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Key'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/keys/{id}/scopes:
    parameters:
      - $ref: '#/components/parameters/keyIdParam'
    put:
      tags: [Keys]
      operationId: setScopes
      summary: Replace the scopes of a key
      description: |
        Scope `keys:write`. Gives the key exactly the scopes in the request. Its token stays the same.

        If the workspace has `emptyScopes: all`, an empty list grants full access. So that removing the last scope
        doesn't grant everything by accident, you must then confirm it with `"all": true`, or the response is 409. You
        needn't confirm if the list is already empty.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/SetScopesRequest'
      responses:
        '200':
          description: The updated key.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Key'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/keys/{id}:rotate:
    parameters:
      - $ref: '#/components/parameters/keyIdParam'
    post:
      tags: [Keys]
      operationId: rotateKey
      summary: Rotate the token of a key
      description: |
        Scope `keys:write`. Gives the key a new token, and keeps its ID, scopes, limits and history. The old token
        works until `grace` has passed, so that the client has time to switch.

        Without a grace period, all older tokens stop working immediately, including those that are in an earlier
        grace period. A new grace period never extends an earlier one, but shortens it if it ends sooner.

        No old token outlives the expiry that the key had. If that cuts the grace period short, `validUntil` shows the
        real end, and the response has the warning `grace_cut_short`.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/RotateKeyRequest'
      responses:
        '200':
          description: The key and its new token, which is null in a repeated response.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/KeyAndToken'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/keys/{id}:revoke:
    parameters:
      - $ref: '#/components/parameters/keyIdParam'
    post:
      tags: [Keys]
      operationId: revokeKey
      summary: Revoke a key permanently
      description: |
        Scope `keys:write`. Ends the key and all its tokens. This can't be undone, so suspend a key that you may need
        again.

        Revoking a key that is already revoked gives the same response, and creates no event.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        $ref: '#/components/requestBodies/OptionalRemarks'
      responses:
        '200':
          description: The key, and how often it was checked in the last 24 hours.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RevokedKey'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/keys/{id}:import-token:
    parameters:
      - $ref: '#/components/parameters/keyIdParam'
    post:
      tags: [Keys]
      operationId: importToken
      summary: Rotate a key to an existing token
      description: |
        Scope `keys:write`. Works like a rotation, but you give the digest of the new token. No key may ever have had
        that token. `keyledger keys compare --bring-back` uses this to repeat a rotation that a restore has lost.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ImportTokenRequest'
      responses:
        '200':
          description: The updated key.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Key'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/keys/{id}:retire:
    parameters:
      - $ref: '#/components/parameters/keyIdParam'
    post:
      tags: [Keys]
      operationId: retireSecrets
      summary: End the old tokens of a key
      description: |
        Scope `keys:write`. Tokens that are still valid after a rotation with `grace` stop working immediately. The
        current token stays valid. Without such tokens, nothing is changed.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        $ref: '#/components/requestBodies/OptionalRemarks'
      responses:
        '200':
          description: The updated key.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Key'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/keys/{id}:suspend:
    parameters:
      - $ref: '#/components/parameters/keyIdParam'
    post:
      tags: [Keys]
      operationId: suspendKey
      summary: Suspend a key until it is resumed
      description: |
        Scope `keys:write`. The key's checks are denied as `suspended` until you resume it.

        With the ID of an account, this denies all keys in the account.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        $ref: '#/components/requestBodies/OptionalRemarks'
      responses:
        '200':
          description: The updated key.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Key'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/keys/{id}:offboard:
    parameters:
      - $ref: '#/components/parameters/keyIdParam'
    post:
      tags: [Keys]
      operationId: offboardKey
      summary: End a person, workload or admin key, and all access that came from it
      description: |
        Scopes `keys:write` and `events:read`, and not bound to a workspace. Everything but customers' keys ends in one
        step, which is refused as a whole if an item has an `obstacle`. Customers' keys follow in pages: send the same
        body with `cursor` until `nextCursor` is null. A repeat finishes what is left, and lists only that.

        It revokes the administrator keys that they or their descendants created, imported or rotated, the people they
        invited, and the workloads whose trust they set. It ends the tokens of edge groups that they created or
        rotated, and deletes webhooks whose secret they saw or whose URL they set. Edits of the identity document,
        added nodes, widened or resumed administrators, and people who came in by their sign-on rules are only listed
        for review. `endWidened` ends those administrators too, and `endRules` removes those rules.
      parameters:
        - name: preview
          in: query
          description: Only list what would happen.
          schema:
            type: boolean
        - name: limit
          in: query
          description: The most customers' keys in a page.
          schema:
            type: integer
            minimum: 1
            maximum: 10000
            default: 1000
        - $ref: '#/components/parameters/cursorParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/OffboardRequest'
      responses:
        '200':
          description: What was found, and what was or would be done with it.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/DescendantPage'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/keys/{id}:resume:
    parameters:
      - $ref: '#/components/parameters/keyIdParam'
    post:
      tags: [Keys]
      operationId: resumeKey
      summary: Resume a suspended key
      description: |
        Scope `keys:write`. Ends a suspension, so that the key's token works again. Resuming a person or workload
        doesn't bring their sessions back.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        $ref: '#/components/requestBodies/OptionalRemarks'
      responses:
        '200':
          description: The updated key.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Key'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/keys/{id}:close:
    parameters:
      - $ref: '#/components/parameters/keyIdParam'
    post:
      tags: [Limits]
      operationId: closeAccount
      summary: Close an account
      description: |
        Scope `keys:write`. Revokes the account's keys, and frees its plan for deletion.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        $ref: '#/components/requestBodies/OptionalRemarks'
      responses:
        '200':
          description: The closed account.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Account'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/keys/{id}:charge:
    parameters:
      - $ref: '#/components/parameters/keyIdParam'
    post:
      tags: [Limits]
      operationId: chargeKey
      summary: Charge a key for work that is done
      description: |
        Scope `keys:verify` or `keys:write`; a trusted address is not enough. Use a charge when you know the cost only
        after the work is done. It takes `cost` from the quotas of the key and of its account, even if that leaves
        less than 0. Rate limits are not affected.

        Send an `Idempotency-Key`, so that a repeated request takes nothing and returns the same `remaining`. Workers
        that may repeat each other's charges must use the same credential, because each caller has its own idempotency
        keys.

        You can also charge a key that is revoked, expired or suspended, or that has no quota: the cost shows in its
        usage. `meters` count toward the customer's named quotas in their current windows, either all of them or none.
        A charge to a plain account's own ID shows in the account's usage, but not in the workspace's.
        `/v1/keys/{id}/checks` lists charges and refunds.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ChargeKey'
            example:
              cost: 10
      responses:
        '200':
          description: The quotas after the charge.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ChargeResult'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/keys/{id}:refund:
    parameters:
      - $ref: '#/components/parameters/keyIdParam'
    post:
      tags: [Limits]
      operationId: refundKey
      summary: Give back units that a key has used
      description: |
        Scope `keys:verify` or `keys:write`; a trusted address is not enough. Takes up to `cost` units that the key
        has used off the bill. `refunded` says how many were given back. With an `Idempotency-Key`, a repeated request
        gives nothing more back, and returns the same response.

        Units that were used in the current window also return to the quotas of the key and its account. They first
        reduce a debt, then restore spent credits, and then the window's own units. Units of earlier windows only come
        off the bill, and `refunded` includes them. A customer also gets back the credits
        that paid for units of this or the previous billing period.

        A refund never exceeds the key's recorded usage. If the key has a customer, or if only its account has a
        quota, only the usage since the key joined them counts. An account's own ID gets back only what was charged to
        that ID. A key of a free environment gets back nothing, keys of `system` get 409 `workspace_reserved`, and
        unused leased units are not refunded.

        A customer gets back their newest units, whichever key used them, and no more than earlier refunds have left.
        The same holds for each of `meters`, up to the units that the key used for them. In a statement's `lines`, the
        refund comes off the key's environment as long as that has units left.

        A refund changes no rate limit or count of checks, and repeats no notice. A refund of nothing appears as a
        charge of 0.

        The request waits up to 1.5 seconds for checks that are recorded after their response. If you have lengthened
        `usage.flush_interval` or `usage.report_interval`, make those checks `durable`. Credits that were spent in a
        window that retention summarized before format 4 can't be refunded once a node rebuilds its tables: credit
        them instead.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ChargeKey'
            example:
              cost: 10
      responses:
        '200':
          description: The quotas after the refund.
          headers:
            X-Keyledger-Refunded-Earlier:
              $ref: '#/components/headers/RefundedEarlier'
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RefundResult'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/keys/{id}:credit:
    parameters:
      - $ref: '#/components/parameters/keyIdParam'
    post:
      tags: [Limits]
      operationId: creditKey
      summary: Add credits to a quota
      description: |
        Scope `keys:write`. Adds `units` to the remaining quota of a key or account, without changing its limit.
        Credits pay off a debt first, are used after the units of the window, and don't expire.

        The response is 409 with one of these rules if the credit is not possible:

        - `no_quota`: the key has no quota of its own.
        - `meter_without_quota`: the customer has named quotas only on other meters.
        - `too_many_credits`: the total would exceed 10^15 credits.
        - `no_credits`: `units` is negative, and no credits are left.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/CreditKey'
            example:
              units: 5000
      responses:
        '200':
          description: The updated key.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Key'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/keys/{id}:reclaim:
    parameters:
      - $ref: '#/components/parameters/keyIdParam'
    post:
      tags: [Limits]
      operationId: reclaimQuota
      summary: Give lost units back to a leased quota
      description: |
        Scope `keys:write`. Returns the unused units of up to 500 lost leases. It is safe to repeat. 412 if the key
        changes meanwhile, and 409 with the rule `workspace_reserved` for an admin key.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        $ref: '#/components/requestBodies/OptionalRemarks'
      responses:
        '200':
          description: How many units came back.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ReclaimResult'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/keys/{id}/leases:
    parameters:
      - $ref: '#/components/parameters/keyIdParam'
    get:
      tags: [Limits]
      operationId: listQuotaLeases
      summary: List the open leases of a quota
      description: Scope `keys:read`. Their units count as used in the current window.
      responses:
        '200':
          description: The leases, oldest first.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/QuotaLeaseList'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/keys/{id}/events:
    parameters:
      - $ref: '#/components/parameters/keyIdParam'
    get:
      tags: [Events]
      operationId: listKeyEvents
      summary: Get the history of a key
      description: |
        Scope `events:read`.

        With `proof=true` the response is a proof instead: the history up to the newest checkpoint as stored
        bytes, each event with its inclusion proof, and the latest event that sealed the state of all key
        histories (`StreamHeadsSealed`), with the sealed state of this key and its own inclusion proof. Together
        they prove that no event of the key is missing up to the event `atSeq`; if the ID does not exist, its
        two neighbors prove that. They prove nothing about later events: `covers` requests a proof up to an
        event that you know. A history of more than `limit` events or 16 MiB, and a range of time, come as
        `KeyProofPage`: follow `nextCursor`, which holds all parameters but `proof` and `limit`. Only all pages
        together are a proof. The response is 202 until a checkpoint covers a
        suitable seal. `keyledger audit verify --file` and `tools/verify_export.py` verify the proof. A key that
        is bound to a workspace gets it without checks, because one event contains the checks of several keys.
      parameters:
        - name: limit
          in: query
          description: |
            Maximum number of events to return. For a list, 100 by default and at most 1,000. For a proof,
            10,000 by default.
          schema:
            type: integer
            minimum: 1
            maximum: 10000
        - $ref: '#/components/parameters/cursorParam'
        - name: order
          in: query
          description: 'Sort order: which events come first.'
          schema:
            type: string
            enum: [oldest, newest]
            default: oldest
        - name: uses
          in: query
          description: |
            Include checks, as `KeysUsed` events with only the rows of this key, and the leases of its quota.
          schema:
            type: boolean
            default: false
        - name: proof
          in: query
          description: Return a proof.
          schema:
            type: boolean
            default: false
        - name: covers
          in: query
          description: |
            An event that the response must cover. A list always does. For a proof, the server seals the key
            histories immediately if necessary: the response is 202 for about a second.
          schema:
            $ref: '#/components/schemas/Seq'
        - name: since
          in: query
          description: Only for a proof with `uses`. Prove the checks from this time on, and all changes.
          schema:
            type: string
        - name: until
          in: query
          description: Only for a proof with `uses`. Prove the checks before this time, and all changes.
          schema:
            type: string
      responses:
        '200':
          description: One page of the history, or the proof.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            X-Ledger-Details-From:
              $ref: '#/components/headers/DetailsFrom'
          content:
            application/json:
              schema:
                oneOf:
                  - $ref: '#/components/schemas/EventPage'
                  - $ref: '#/components/schemas/KeyProof'
                  - $ref: '#/components/schemas/KeyProofPage'
        '202':
          description: No checkpoint covers a seal yet.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Retry-After:
              $ref: '#/components/headers/RetryAfter'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '410':
          $ref: '#/components/responses/ProofExpired'
        '429':
          $ref: '#/components/responses/TooManyRequests'
  /v1/keys/{id}/checks:
    parameters:
      - $ref: '#/components/parameters/keyIdParam'
    get:
      tags: [Events]
      operationId: listKeyChecks
      summary: List the recent checks of a key
      description: |
        Scopes `events:read` and `keys:read`. Lists the key's checks, charges and refunds, newest first. With the ID
        of an account or customer, it lists those of all their keys.

        The first page includes the checks that this node has just answered. Those of other nodes and edges appear
        once they are recorded. Pages follow the order of recording, and each is sorted by `time`, so checks that an
        edge has reported late are on an earlier page than their time suggests. The server bounds its work for each
        page, so a page can be short or empty and still have a `nextCursor`. It then has `stoppedAt`. `detailsFrom` and
        `gaps` say where checks are missing.
      parameters:
        - $ref: '#/components/parameters/limitParam'
        - $ref: '#/components/parameters/cursorParam'
        - $ref: '#/components/parameters/deniedChecksParam'
        - $ref: '#/components/parameters/checksSinceParam'
      responses:
        '200':
          description: One page of checks.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RecordedCheckPage'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/keys/{id}/usage:
    parameters:
      - $ref: '#/components/parameters/keyIdParam'
    get:
      tags: [Events]
      operationId: getKeyUsage
      summary: Count the checks of a key, by result
      description: |
        Scope `keys:read`. Returns counts for time buckets aligned to the Unix epoch, without empty ones.
        Buckets of a minute are kept for 7 days, those of an hour for 90 days, and those of a day permanently.
        If the retention rule keeps the details of checks for a shorter time, so are buckets of a minute and an
        hour; `detailsFrom` then says how far they reach back. For an account, it counts what keys used while they
        belonged to it, and the charges to the account itself; that is 503 while the node builds its usage index.
        On days that a version before 0.4.0 summarized, an account with an exact quota has the units that the quota
        paid for, and a moved key's checks count for its last account of the day.
      parameters:
        - name: since
          in: query
          description: |
            The start of the period. Default: 24 hours ago.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: until
          in: query
          description: The end of the period, which is exclusive.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: bucket
          in: query
          description: |
            The length of each bucket: a minute, an hour or a day. Default: `1h`.
          schema:
            type: string
            enum: [1m, 1h, 1d]
            default: 1h
        - name: limit
          in: query
          description: Maximum number of buckets on a page. The sum always covers the whole period.
          schema:
            type: integer
            minimum: 1
            maximum: 10000
            default: 10000
        - name: by
          in: query
          description: |
            Also return the sums for each secret of the key (`groups[].secretVersion`) or for each scope that was
            asked for (`groups[].scope`). They are counted from the newest 20,000 events: `groupsSince` says from
            when on they are complete.
          schema:
            type: string
            enum: [secret, scope]
        - $ref: '#/components/parameters/cursorParam'
      responses:
        '200':
          description: The buckets and their sum.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/KeyUsage'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
  /v1/workspaces/{workspace}/usage:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
    get:
      tags: [Events]
      operationId: getWorkspaceUsage
      summary: Count the checks of all keys of a workspace, by result
      description: |
        Scope `keys:read`. Returns the usage of all keys of the workspace, added up in the same buckets as the usage
        of one key.

        The server reads the counts of each key, which takes some seconds for a million keys. A request with `by` or
        `order` is answered like one to `usage:rank`.
      parameters:
        - name: since
          in: query
          description: |
            The start of the period. Default: 24 hours ago.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: until
          in: query
          description: The end of the period, which is exclusive.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: bucket
          in: query
          description: |
            The length of each bucket: a minute, an hour or a day. Default: `1h`.
          schema:
            type: string
            enum: [1m, 1h, 1d]
            default: 1h
        - name: limit
          in: query
          description: Maximum number of buckets on a page. The sum always covers the whole period.
          schema:
            type: integer
            minimum: 1
            maximum: 10000
            default: 10000
        - $ref: '#/components/parameters/cursorParam'
      responses:
        '200':
          description: The buckets and their sum.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/WorkspaceUsage'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/workspaces/{workspace}/usage:rank:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
    get:
      tags: [Events]
      operationId: rankUsage
      summary: Rank keys, owners or accounts by their usage
      description: |
        Scope `keys:read`. Lists the subjects that have usage, counted as in `usage:export`. The answer is 503 while
        the node builds its usage index.

        A cursor is a rank, so rows can move between pages while their usage grows. The workspace's `usage` route
        with `by` gives the same response, but generated clients need this one.
      parameters:
        - name: since
          in: query
          description: |
            The start of the period. Default: seven days before its end.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: until
          in: query
          description: |
            The end of the period. A date includes that whole day, while a time is exclusive. Default: the end of
            today.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: bucket
          in: query
          description: |
            Either `total` (the default) or `1d`, which adds up to 92 `days` to each row.
          schema:
            type: string
            enum: [total, 1d]
        - name: limit
          in: query
          description: |
            Maximum number of rows on a page, 100 by default. The sums always cover all pages.
          schema:
            type: integer
            minimum: 1
            maximum: 1000
        - $ref: '#/components/parameters/cursorParam'
        - name: by
          in: query
          description: The subjects to rank, keys by default.
          schema:
            type: string
            enum: [key, owner, account]
        - name: order
          in: query
          description: |
            The sum to sort by. A leading minus puts the highest first. Default: `-allowed`.
          schema:
            type: string
            pattern: '^-?(allowed|denied|cost)$'
        - name: previous
          in: query
          description: Adds the sums of the period of the same length before.
          schema:
            type: boolean
        - name: environment
          in: query
          description: Only keys of this environment.
          schema:
            type: string
            minLength: 1
            maxLength: 256
        - name: owner
          in: query
          description: Only what keys used while they had this owner.
          schema:
            type: string
            minLength: 1
            maxLength: 256
        - name: account
          in: query
          description: Only what keys used while they were in this account, which must exist.
          schema:
            $ref: '#/components/schemas/KeyId'
        - name: keys
          in: query
          description: Only these keys, as IDs separated by commas.
          schema:
            type: string
        - name: units
          in: query
          description: With `excess`, `cost` has only the units that overdrafts allowed beyond a quota, and no checks are counted.
          schema:
            type: string
            enum: [all, excess]
      responses:
        '200':
          description: A page of the ranking.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/UsageRanking'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/workspaces/{workspace}/statements:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
    get:
      tags: [Customers]
      operationId: listStatements
      summary: Get the statements of all customers
      description: |
        Scope `keys:read`. Returns one statement for each customer who has the requested `period`, which is `last` by
        default. For a billing job, use `endedAfter` instead, which gives you each final statement exactly once.

        The list has no pages. The request waits up to 5 seconds for a statement that is due, and gets 503 while the
        node is still adding up usage after a start. A gap that is declared late appears on the next statement.
      parameters:
        - name: endedAfter
          in: query
          description: |
            Instead of `period`: all final statements that ended after this time, oldest first. Pass the answer's
            `endedUntil` next time to get each statement exactly once.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: period
          in: query
          description: |
            `last` is the newest period that has ended, and `current` the one that is running. A time selects the period
            that contains it, and a date the first period on that day in the customer's time zone.
          schema:
            type: string
            examples: [last, current, '2026-11-01']
      responses:
        '200':
          description: The statements, one on each line. After a failure, the connection closes before the body ends.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/StatementList'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'

  /v1/workspaces/{workspace}/customers/{owner}/statements:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
      - $ref: '#/components/parameters/ownerParam'
    get:
      tags: [Customers]
      operationId: listCustomerStatements
      summary: Get a customer's statements
      description: |
        Scope `keys:read`. Returns all of the customer's statements, newest first and without pages. With `period` it
        returns only that one, and with `endedAfter` the final ones since then.
      parameters:
        - name: period
          in: query
          description: |
            `last` is the newest period that has ended, and `current` the one that is running. A time selects the period
            that contains it, and a date the first period on that day in the customer's time zone.
          schema:
            type: string
            examples: [last, current, '2026-11-01']
        - name: endedAfter
          in: query
          description: |
            Instead of `period`: all final statements that ended after this time, oldest first. Pass the answer's
            `endedUntil` next time to get each statement exactly once.
          schema:
            $ref: '#/components/schemas/TimeParameter'
      responses:
        '200':
          description: The statements, one on each line. After a failure, the connection closes before the body ends.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/StatementList'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'

  /v1/workspaces/{workspace}/usage:export:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
    get:
      tags: [Events]
      operationId: exportUsage
      summary: Export usage by key, owner or account
      description: |
        Scope `keys:read`. To bill customers, use statements: an export doesn't say how units were paid, and leaves
        out meters. Times are exact unless the answer says `rounded`; a distance of whole days means the start of that
        day in UTC. A unit counts for the owner and account that had the key when it was used. An unknown environment
        or account is refused. Keys without one, and those of erased owners, share a row with null. Charges to a plain
        account itself appear only with `by=account`.

        An answer without the line of totals is incomplete. Ignore empty lines. The answer is 503 while the node
        builds its usage index. In a cluster, send `X-Ledger-At-Least: latest`, so that a node that lags catches up
        first.

        Charges and refunds to a customer also count by owner, in the environment of the customer's account. Unknown
        tokens and credits aren't counted, nor is usage from before an import (version 0.3.0 charged it). Owners
        that differ only in white space or invisible characters share a row. A row's `id` depends on the ledger,
        workspace, subject, period and filters, but not on its numbers or the node. `gaps` aren't specific to the
        workspace.

        An export of a statement's period gives its `cost + adjustments`, except for late reports, and for the first
        period of an owner who had keys before becoming a customer. After retention, a day's earliest usage may
        count for the key's last owner and account if it moved over 200 times that day. Days that versions before 0.4.0
        summarized count for the last owner too, and may lack charges to accounts; those versions recorded a cost of
        0 where no quota applied.
      parameters:
        - name: since
          in: query
          description: |
            The start of the period. Default: seven days before its end.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: until
          in: query
          description: |
            The end of the period. A date includes that whole day, while a time is exclusive. Default: the end of
            today.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: by
          in: query
          description: What each row adds up.
          schema:
            type: string
            enum: [key, owner, account]
            default: key
        - name: bucket
          in: query
          description: One row for the whole period, or one for each day.
          schema:
            type: string
            enum: [total, 1d]
            default: total
        - name: environment
          in: query
          description: Only keys of this environment.
          schema:
            type: string
            minLength: 1
            maxLength: 256
        - name: owner
          in: query
          description: Only what keys used while they had this owner.
          schema:
            type: string
            minLength: 1
            maxLength: 256
        - name: account
          in: query
          description: Only what keys used while they were in this account, which must exist.
          schema:
            $ref: '#/components/schemas/KeyId'
        - name: keys
          in: query
          description: Only these keys, as IDs separated by commas.
          schema:
            type: string
        - name: units
          in: query
          description: With `excess`, `cost` has only the units that overdrafts allowed beyond a quota, and no checks are counted.
          schema:
            type: string
            enum: [all, excess]
      responses:
        '200':
          description: A `UsageRow` on each line, and then `UsageTotals`.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/x-ndjson:
              schema:
                anyOf:
                  - $ref: '#/components/schemas/UsageRow'
                  - $ref: '#/components/schemas/UsageTotals'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/workspaces/{workspace}/usage:refusals:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
    get:
      tags: [Events]
      operationId: listRefusalCauses
      summary: Find out why and since when a customer's checks are denied
      description: |
        Scope `keys:read`. Name exactly one of `account`, `owner` and `key`. Keys count for the account and owner
        that they have now. An unknown subject has no refusals.

        A run of denials is followed back for 90 days. It ends at a pause of an hour in which checks were allowed,
        or at any pause of three days. The ledger doesn't record which limit denied a check, so `by` is inferred,
        and can be `unknown`, as when both a key and its account have a limit per second.
      parameters:
        - name: account
          in: query
          description: The keys of this account.
          schema:
            $ref: '#/components/schemas/KeyId'
        - name: owner
          in: query
          description: The keys of this owner.
          schema:
            type: string
            minLength: 1
            maxLength: 256
        - name: key
          in: query
          description: This key alone.
          schema:
            $ref: '#/components/schemas/KeyId'
        - name: since
          in: query
          description: Only causes that have refused a check since then. 24 hours ago by default.
          schema:
            $ref: '#/components/schemas/TimeParameter'
      responses:
        '200':
          description: The causes, with the most pressing first.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RefusalCauses'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/keys/{id}/explanation:
    parameters:
      - $ref: '#/components/parameters/keyIdParam'
    get:
      tags: [Events]
      operationId: explainKey
      summary: Explain why a key is allowed or denied
      description: |
        Scopes `keys:read` and `events:read`. Returns each rule in the order in which a check evaluates them, with the
        event behind its result. It explains the key's newest token, unless you name an older one.

        Without `at`, it also judges the present window of each rate limit, as this node has counted it. With `at`, it
        can't tell whether a rate limit was reached, because the ledger doesn't keep those windows. An account's rate
        limit appears without an event.

        For a time in the future, it assumes that nothing changes until then. The response is also 404 if `at` is
        before the key was created.
      parameters:
        - name: at
          in: query
          description: |
            Like `asOf` in other operations: a seq, a time, which can be in the future, or both (`SEQ@TIME`).
            Default: now.
          schema:
            type: string
            minLength: 1
          example: '1042'
        - name: secret
          in: query
          description: |
            Version of the key's secret. Default: the newest.
          schema:
            type: integer
            minimum: 1
        - name: scopes
          in: query
          description: The scopes that the check requires, separated by commas. The key must have all of them.
          schema:
            $ref: '#/components/schemas/ScopeList'
        - $ref: '#/components/parameters/resourceParam'
        - name: environment
          in: query
          description: The environment that the check requires.
          schema:
            type: string
            minLength: 1
        - name: workspace
          in: query
          description: The workspace that the check requires.
          schema:
            type: string
            minLength: 1
        - name: ip
          in: query
          description: 'Address of the client, with or without a port: `192.0.2.7`, `[2001:db8::1]:443`.'
          schema:
            type: string
          example: 192.0.2.7
        - name: origin
          in: query
          description: Origin of the web page that sends the request.
          schema:
            type: string
          example: https://shop.example.com
        - name: meters
          in: query
          description: Meters of the workspace, separated by commas, as `emails=3`. A name alone counts one unit.
          schema:
            type: string
        - name: derived
          in: query
          description: |
            The middle part of a token that was derived from this key, to explain that token. Not with `secret`.
            A rule that only the token fails has the `detail` `derived_token`.
          schema:
            type: string
            minLength: 1
        - name: cost
          in: query
          description: The cost of the check. It also counts on the meters of the check's scopes.
          schema:
            type: integer
            minimum: 0
            maximum: 1000000000
            default: 1
      responses:
        '200':
          description: The rules, and which of them decided.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Explanation'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
  /v1/events:
    get:
      tags: [Events]
      operationId: listEvents
      summary: List the events in the ledger
      description: |
        Scope `events:read`. Depending on `Accept`, returns a JSON page, NDJSON, or server-sent events with the
        seq as their ID. A stream of server-sent events continues after `Last-Event-ID`, and sends new events
        unless `follow` is false. A key that is bound to a workspace sees only the events of that workspace, and
        only the checks of its keys. Erasures, usage summaries and reads of the history concern all workspaces,
        so a key that is bound to `system` doesn't see them either.

        Events whose details were removed by the retention rule are left out. If some may be missing,
        `X-Ledger-Details-From` names the first event from which on the list is complete.

        One page examines up to 16,384 events, so a short or empty page can still have a `nextCursor`. A stream is
        cut, without its last chunk, when the reader's key loses its scope.
      parameters:
        - $ref: '#/components/parameters/limitParam'
        - $ref: '#/components/parameters/cursorParam'
        - name: order
          in: query
          description: |
            Sort order: which events come first. `newest` can't be combined with `follow`.
          schema:
            type: string
            enum: [oldest, newest]
            default: oldest
        - name: from
          in: query
          description: First event to return.
          schema:
            $ref: '#/components/schemas/Seq'
        - name: type
          in: query
          description: 'One or more event types, comma-separated: `KeyRevoked,KeySuspended`.'
          style: form
          explode: false
          schema:
            type: array
            minItems: 1
            items:
              $ref: '#/components/schemas/EventType'
        - name: key
          in: query
          description: Only events of this key, including its checks.
          schema:
            $ref: '#/components/schemas/KeyId'
        - name: workspace
          in: query
          description: Only events of this workspace.
          schema:
            type: string
            minLength: 1
        - name: actor
          in: query
          description: Only events that this administrator key caused, itself or through its sessions.
          schema:
            $ref: '#/components/schemas/KeyId'
        - name: address
          in: query
          description: Only events and checks from this IP address or CIDR range. The access log omits the value.
          schema:
            type: string
            minLength: 1
          example: 192.0.2.0/24
        - name: refused
          in: query
          description: Leaves out successful requests, and makes `RequestAnswered` the default of `type`.
          schema:
            type: boolean
        - name: since
          in: query
          description: Only events at or after this time.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: until
          in: query
          description: Only events before this time.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: follow
          in: query
          description: Keep the stream open and send new events.
          schema:
            type: boolean
        - name: format
          in: query
          description: Write each event as an OCSF 1.8.0 document or as a CloudEvent 1.0.
          schema:
            type: string
            enum: [ocsf, cloudevents]
        - name: checks
          in: query
          description: Which checks to include. Only `all` includes charges and leases of quotas.
          schema:
            type: string
            enum: [all, denied, none]
            default: all
        - name: personal
          in: query
          description: |
            If false, names, owners, metadata, reasons, addresses, origins and resources are null, and each event
            has `redacted: true`.
          schema:
            type: boolean
            default: true
        - name: progress
          in: query
          description: |
            Only for NDJSON, oldest first. Adds lines `{"progress": {"next", "previousHash", "detailsFrom"}}`:
            at the start, after each batch of events, and after a removal by the retention rule. `next` is the `from`
            with which to resume, and `previousHash` the `leafHash` of the event before it. If `detailsFrom` is
            greater than `next`, events between them may have been removed.
          schema:
            type: boolean
        - name: Last-Event-ID
          in: header
          description: Continue a stream of server-sent events after this seq. Ignored for other formats.
          schema:
            type: string
          example: '1042'
      responses:
        '200':
          description: A page or a stream of events.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            X-Ledger-Details-From:
              $ref: '#/components/headers/DetailsFrom'
            X-Ledger-Requests-Since:
              description: |
                Only if the query asks for requests or settings (by `refused`, `type`, `actor` or `address`) of a
                time when the ledger was below format 5, and didn't record them. It is the time of the move to
                that format, or `never`.
              schema:
                type: string
            Cache-Control:
              description: Only for streams.
              schema:
                type: string
                const: no-store
          content:
            application/json:
              schema:
                anyOf:
                  - $ref: '#/components/schemas/EventPage'
                  - $ref: '#/components/schemas/ExportedEventPage'
            application/x-ndjson:
              schema:
                anyOf:
                  - $ref: '#/components/schemas/Event'
                  - $ref: '#/components/schemas/ExportedEvent'
            text/event-stream:
              schema:
                type: string
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
  /v1/webhooks:
    get:
      tags: [Webhooks]
      operationId: listWebhooks
      summary: List webhooks
      description: |
        Scope `events:read`. A key that is bound to a workspace sees only the webhooks of that one. There are at
        most 50, so the list has no pages.
      responses:
        '200':
          description: All webhooks, in the order of their creation.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/WebhookList'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
    post:
      tags: [Webhooks]
      operationId: createWebhook
      summary: Create a webhook
      description: |
        Scopes `workspaces:write` and `events:read`. The server sends the notices of all later events to `url`. Store
        the `secret`, with which you verify their signatures: only this response has it, and a repeat with the same
        `Idempotency-Key`.

        The address is checked before each delivery, and not by this request. So a webhook with a private address is
        created, but its deliveries fail with `address_not_allowed`.

        The response is 409 `too_many_webhooks` if 50 webhooks exist, or 10 in the workspace of a caller that is bound
        to one.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/CreateWebhookRequest'
      responses:
        '201':
          description: The new webhook, with its secret.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
            ETag:
              $ref: '#/components/headers/ETag'
            Location:
              $ref: '#/components/headers/Location'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/WebhookAndSecret'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/webhooks:compare:
    post:
      tags: [Webhooks]
      operationId: compareWebhook
      summary: Compare a webhook's hidden URL and headers with yours
      description: |
        Scopes `workspaces:write` and `events:read`. Validates the body of a new webhook, and compares it with the
        webhook of the same `name`. If there is none, both results are false. Nothing is changed or recorded.
        After 30 mismatches in a minute, comparisons with that webhook get 429.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/CreateWebhookRequest'
      responses:
        '200':
          description: The result.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/WebhookComparison'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'

  /v1/webhooks/{id}:
    parameters:
      - $ref: '#/components/parameters/webhookIdParam'
    get:
      tags: [Webhooks]
      operationId: getWebhook
      summary: Get a webhook
      description: |
        Scope `events:read`. Shows how far delivery has come, and which notices have failed.
      responses:
        '200':
          description: The webhook.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
            ETag:
              $ref: '#/components/headers/ETag'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Webhook'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
    patch:
      tags: [Webhooks]
      operationId: changeWebhook
      summary: Update a webhook, or send its notices again
      description: |
        Scopes `workspaces:write` and `events:read`. A JSON merge patch (RFC 7396). The workspace can't be
        changed, and `:rotate` replaces the secret.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        required: true
        content:
          application/merge-patch+json:
            schema:
              $ref: '#/components/schemas/WebhookPatch'
          application/json:
            schema:
              $ref: '#/components/schemas/WebhookPatch'
      responses:
        '200':
          description: The updated webhook.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Webhook'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
    delete:
      tags: [Webhooks]
      operationId: removeWebhook
      summary: Remove a webhook
      description: |
        Scopes `workspaces:write` and `events:read`. Notices that were not delivered yet are dropped.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        $ref: '#/components/requestBodies/OptionalRemarks'
      responses:
        '204':
          description: The webhook is removed.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/webhooks/{id}:rotate:
    parameters:
      - $ref: '#/components/parameters/webhookIdParam'
    post:
      tags: [Webhooks]
      operationId: rotateWebhook
      summary: Replace a webhook's secret
      description: |
        Scopes `workspaces:write` and `events:read`. During the grace period each request is signed with the new
        and the replaced secret. As with keys, earlier secrets keep their grace periods, unless this one ends sooner.
        At most 32 secrets sign.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/RotateWebhookRequest'
      responses:
        '200':
          description: The webhook, with its new secret.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/WebhookAndSecret'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/webhooks/{id}:test:
    parameters:
      - $ref: '#/components/parameters/webhookIdParam'
    post:
      tags: [Webhooks]
      operationId: testWebhook
      summary: Send a ping to a webhook
      description: |
        Scopes `workspaces:write` and `events:read`. Waits up to 15 seconds for the receiver. If the ping is
        delivered, the notices that were set aside are retried at once, and a pause or the state `gone` ends.
        At most 10 tests a minute for each caller.
      responses:
        '200':
          description: The result of the attempt, also if it failed.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/DeliveryAttempt'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'

  /v1/backups:
    post:
      tags: [Service]
      operationId: makeBackup
      summary: Back up the whole ledger as an archive
      description: |
        Scope `cluster:write`; not available to a key that is bound to a workspace. Returns a consistent copy of
        the ledger as of the start of the response, with names, owners, addresses and metadata, but without the
        signing key. Only one backup can run at a time. Each backup is recorded as an event (`HistoryRead`).

        The format is a POSIX tar archive with `checkpoint`, the files in `ledger/`, `log.vkey`, and finally
        `manifest`, which `sha256sum -c` can read. An archive that does not end with the manifest and two blocks
        of zeros is incomplete. This happens if the server stops, its disk fails, or the client reads less than
        16 KiB per second or loses its permission. `keyledger backup` checks all this, and `keyledger restore`
        creates a ledger from the archive.

        The server verifies the events while it sends them. If they can't be restored, the manifest has a line
        `# unrestorable` with the reason, and the connection is closed after the archive without the last chunk.

        With `have`, the backup is incremental: tables whose name, size and CRC-32C match are in the manifest, but
        are neither read nor sent.

        A backup counts as made only after `POST /v1/backups:confirm`.
      parameters:
        - name: verify
          in: query
          description: With `false`, the server doesn't verify the events.
          schema:
            type: boolean
            default: true
        - name: X-Backup-Verdict
          in: header
          description: |
            With `true`, the manifest has the line `# verified true` or `# verified false`.
          schema:
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/BackupBase'
      responses:
        '200':
          description: The archive, in chunks.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
            Content-Disposition:
              description: Suggested file name.
              schema:
                type: string
            X-Backup-Root:
              description: The Merkle root of all events in the backup, in hexadecimal.
              schema:
                type: string
            X-Backup-Notice:
              description: Present if the body, or a member of it, was ignored.
              schema:
                type: string
            X-Backup-Unverified:
              description: The reason, if the server skips the verification on request or for lack of memory.
              schema:
                type: string
            X-Backup-Continues:
              description: It is `true` if the backup begins with the events of `after`, and otherwise `false`.
              schema:
                type: string
          content:
            application/x-tar:
              schema:
                type: string
                format: binary
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/backups:confirm:
    post:
      tags: [Service]
      operationId: confirmBackup
      summary: Report that a backup is stored
      description: |
        Scope `cluster:write`; not available to a key that is bound to a workspace. Sets the cluster's
        `newestBackupAt` and the metric `keyledger_backup_last_seconds` to the present time. Any node takes the
        call, and the others learn of it within seconds. It writes no event.

        Use it once you have stored the archive of `POST /v1/backups`, for disk snapshots, and for
        `keyledger backups create --data` on a copy. Without a body, it also tells the alert to expect one backup a day.
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/BackupConfirmation'
      responses:
        '204':
          description: The backup is noted.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/identity:
    get:
      tags: [People]
      operationId: getIdentity
      summary: Get the identity document
      description: |
        Scope `*`; not available to a key that is bound to a workspace.
      responses:
        '200':
          description: The document.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/IdentityDocument'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
    put:
      tags: [People]
      operationId: setIdentity
      summary: Replace the identity document
      description: |
        Scope `*`. Omitted members are removed. A change of `sso` ends all people's sessions,
        and a change of an issuer those of its workloads, on all nodes before the response. A caller that expires or
        is otherwise restricted can only remove `sso` and issuers, and add break-glass keys (403 `exceeds_caller`).

        A list has at most 200 entries, and the document at most 60 KiB. Rules compare numbers and booleans as text,
        have no wildcards, and can't use the claims `sub`, `oid`, `email`, `name`, `preferred_username` or `upn`.
      parameters:
        - $ref: '#/components/parameters/ifMatchParam'
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/IdentityDocument'
            example:
              url: https://keys.example.com
      responses:
        '200':
          description: The new document.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/IdentityDocument'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'

  /v1/roles:
    get:
      tags: [People]
      operationId: listRoles
      summary: List the roles and their scopes
      description: |
        Any admin key or session.
      responses:
        '200':
          description: All roles.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RoleList'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'

  /v1/people:
    get:
      tags: [People]
      operationId: listPeople
      summary: List people and invitations
      description: |
        Scope `keys:read`. A person is a key of `system` without a token, whose `owner` is the e-mail address. Use
        the routes of keys to suspend, resume or revoke one, or to change the scopes of an invited one. Other
        changes get 409 `is_identity`.
      parameters:
        - $ref: '#/components/parameters/limitParam'
        - $ref: '#/components/parameters/cursorParam'
      responses:
        '200':
          description: One page of people, oldest first.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/KeyPage'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
    post:
      tags: [People]
      operationId: invitePerson
      summary: Invite a person
      description: |
        Scope `keys:write`. The first sign-in with this verified address takes the
        invitation. No mail is sent. Like an admin key, it can't exceed the caller's scopes, and inherits the
        caller's restrictions.

        The address needs `email_verified` (Entra ID: `xms_edov`), and its ASCII case is ignored. Afterwards only the
        subject counts. If the address belongs to a person, revoke them first.

        An invitation has only its inviter's authority. It replaces a role from `roles` only if the inviter had that
        role's scopes, or every role's if the provider left out the groups. Otherwise, the rule decides. An unclaimed
        invitation is revoked when its inviter is suspended or revoked.

        To resume or invite a blocked person, you need all scopes of whoever suspended or revoked them. If your access
        came from that person, you can resume, invite or erase them only if you blocked them yourself. No expiry,
        revocation or erasure ends a block, not even that of a suspended invitation.
        After an erasure, a weaker caller's invitation admits nobody.

        Revoking a revoked person doesn't add your authority to their block. To add it, invite them and suspend that
        invitation, which blocks only that address.

        However an invitation ends, its person is refused a rule's role that gives more, until they take a new
        invitation. Both invitations count only if their inviter had that role's scopes. The same holds while the
        provider hasn't verified the address. It also refuses the promotion of somebody who came in by a weaker rule:
        if you have the stronger role's scopes, inviting that person revokes their record and ends their sessions.
        Whoever has the stronger role already keeps it.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/InvitePersonRequest'
            example:
              email: ada@example.com
              role: auditor
      responses:
        '200':
          description: The request repeats an earlier one.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Location:
              $ref: '#/components/headers/Location'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Key'
        '201':
          description: The invited person.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Location:
              $ref: '#/components/headers/Location'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Key'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'

  /v1/workloads:
    get:
      tags: [People]
      operationId: listWorkloads
      summary: List workloads
      description: |
        Scope `keys:read`. A workload is a key of `system` without a token. Use the routes of keys to change it.
      parameters:
        - $ref: '#/components/parameters/limitParam'
        - $ref: '#/components/parameters/cursorParam'
      responses:
        '200':
          description: One page of workloads, oldest first.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/KeyPage'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
    post:
      tags: [People]
      operationId: createWorkload
      summary: Create a workload
      description: |
        Scope `keys:write`. The issuer must be in `issuers` of the identity document. Like an admin key, a workload
        can't exceed the caller's scopes, and inherits the caller's restrictions.

        A workload signs in at `/v1/token`, without `scope`. Only a token's first exchange counts against the
        workload's rate limit, so replays can't lock out other jobs. The same limit applies to each token, and twice
        that to all repeats; a new leader may count from zero. `allowedIps` applies to exchanges and sessions. Its
        sessions can't open further sessions. Any change of the workload, or of its entry in `issuers`, ends them.

        A claim must name your organization or project at GitHub, GitLab.com, Codeberg, Buildkite, CircleCI,
        Codefresh, HCP Terraform, Scalr, env0, Google, Vercel, Modal, Depot, Namespace, DVC Studio, Shisho Cloud and
        Upbound. GitHub needs an ID; elsewhere `project_path=acme/*` or a similar name also counts. With any other
        issuer, testSso warns unless the trust requires a `sub`. A prefix of `sub` is specific enough if it has at
        least two colons or slashes.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/CreateWorkloadRequest'
            example:
              name: deploy
              scopes: ['keys:write']
              trust:
                issuer: https://token.actions.githubusercontent.com
                audience: https://keys.example.com
                claims:
                  repository_id: '456789'
      responses:
        '200':
          description: The request repeats an earlier one.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Location:
              $ref: '#/components/headers/Location'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Key'
        '201':
          description: The new workload.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Location:
              $ref: '#/components/headers/Location'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Key'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'

  /v1/sessions:
    post:
      tags: [Console]
      operationId: createSession
      summary: Sign in to the web console
      description: |
        With an administrator's key, of any scopes. The session is a key of the workspace `system` with the same
        scopes, restrictions and workspace. It ends with any change of the key that signed in, and no later than
        the token or session that opened it. It can only be revoked (409 `is_session`), and no other route creates
        one (409 `resource_reserved`). Without `bearer`, its token is only in the cookie, which counts in requests with
        `X-Keyledger-Console: 1` and `Sec-Fetch-Site: same-origin`, and not for checks. With
        `X-Keyledger-Base: [PORT]/[PREFIX/]` in these requests, the cookie has a name and path of its own.
        The console sends its searches of keys, accounts, access, explanations and reports as `?query=header`, with
        the real query in `X-Keyledger-Query`, so that a pasted token is in no URL.

        With `link: true`, the response is a link for signing in once, within ten minutes. Its code is the
        credential for one call of this route.
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                person:
                  type: [string, 'null']
                  description: Who signs in, for the history. Nobody verifies it. A session passes its own name on.
                  minLength: 1
                  maxLength: 200
                link:
                  type: [boolean, 'null']
                  description: If true, the response is a link for signing in once, instead of a session.
                  default: false
                bearer:
                  type: [boolean, 'null']
                  description: Returns the session's token as `token`, and sets no cookie. Not with `link`.
                  default: false
                expiresIn:
                  description: |
                    How long the session lasts, from one minute to 12 hours. Default: 8 hours.
                  oneOf:
                    - $ref: '#/components/schemas/Duration'
                    - type: 'null'
      responses:
        '201':
          description: The session, or the link.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Set-Cookie:
              description: The cookie with the session's token. It is not set for a link, or with `bearer`.
              schema:
                type: string
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
          content:
            application/json:
              schema:
                oneOf:
                  - $ref: '#/components/schemas/Session'
                  - $ref: '#/components/schemas/SignInLink'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/sso:
    get:
      tags: [Console]
      operationId: getSso
      summary: Show whether single sign-on is configured
      description: The console reads this before anyone has signed in.
      security: []
      responses:
        '200':
          description: The state of single sign-on.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/SsoStatus'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/sso:start:
    post:
      tags: [Console]
      operationId: startSso
      summary: Start a sign-in at the identity provider
      description: |
        The server stores nothing. The caller keeps the PKCE verifier and the state, sends the browser to `url`, and
        compares the state when the browser returns to `/console/`. Without single sign-on, the response is 404.
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/SsoStart'
      responses:
        '200':
          description: Where to send the browser.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/SsoRedirect'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '404':
          $ref: '#/components/responses/NotFound'
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/sso:finish:
    post:
      tags: [Console]
      operationId: finishSso
      summary: Trade the identity provider's code for a session
      description: |
        A code works once, so start again after any failure, including `outcome_unknown`. 401 `token_rejected` names
        the failed `check`. A 403 has the rule `no_role`, `groups_overage` or `person_blocked`. 503
        `provider_unavailable` has its cause in `detail`.

        Userinfo is asked for missing claims, but never at AD FS, and at Entra ID only if a rule reads a name or
        `email`. If it doesn't answer with plain JSON, the sign-in goes on unless a missing claim could change the
        result: the subject, a claim of `require` or of a rule before the first match, or a newcomer's verified
        address while an invitation may be theirs. That is a 503, and changes nothing.

        A call to the provider may take 5 seconds and return 1 MiB, and follows no redirect. At most 128 codes are
        redeemed at a time. A token that the issuer's keys don't verify refreshes them, at most every 10 seconds. An
        address or IPv6 /64 gets 1,200 requests a minute for people, and as many for each workload; a rejected token
        counts as 20.

        A sign-in with another role, name or address ends the person's older sessions. `no_role` removes the scopes
        that rules gave them, which ends their sessions too.

        `groups_overage` means that the provider left out the groups of a person who wasn't invited and matches no
        earlier rule.
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/SsoFinish'
      responses:
        '201':
          description: The person's session.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
            Set-Cookie:
              description: The session's token.
              schema:
                type: string
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Session'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/sso:test:
    post:
      tags: [Console]
      operationId: testSso
      summary: Test the configured identity providers
      description: |
        Needs the scope `*`, without a workspace. The leader fetches each issuer's discovery document and keys again,
        and makes each call of a sign-in with made-up values. If no issuer is configured, the response is 404.
      responses:
        '200':
          description: The result of each check.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/SsoTest'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
        '409':
          $ref: '#/components/responses/Conflict'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/workspaces/{workspace}/portal-sessions:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
    post:
      tags: [Portal]
      operationId: createPortalSession
      summary: Let a customer manage their own keys
      description: |
        Scope `portal:write` or `keys:write`.
        Your server calls this when one of your customers opens the page for their API keys, and sends the
        customer to `url`, or shows it in a frame. The session reaches the keys of `owner`, and no others. It ends
        after `expiresIn`, with the credential that requested it, or with any change of that admin key. The routes
        that it can use are those of this API below `/portal/{workspace}`: listKeys, createKey, getKey, getKeyUsage,
        changeKey, rotateKey, retireSecrets and revokeKey, with the token in `Authorization`; for example
        `GET /portal/acme/v1/workspaces/acme/keys`. There, `GET /portal/acme/v1/session` has the session's bounds, and
        in `meters` the `plan`, `quota`, `rateLimit` and `suspended` of the owner's accounts. For a customer, it also has
        `customer`, with `status`, `plan`, `nextPlan`, `nextPlanAt`, `period`, `expiresAt`, `keyRateLimit` and `paid`.
        That has `fromPlan`, `fromCredits` and `overage` of the current statement, and is null if the customer has no
        quota, the node doesn't know them, or the session is limited to an account, to resources or to some of the
        paid environments. `freeEnvironments` lists the session's free environments, if it has any.

        With named limits, `customer` also has `namedLimits` and `meterCredits`, and `withheldScopes` names those of
        the session's that their plan lacks. The rest is only for sessions that aren't limited as above. `customer.meters` has
        the meters of the current statement. If `customer.statements` is true, `GET /portal/acme/v1/statements` lists the
        newest 256. With the right `caps`, `customer.caps` has for each meter with overage its name (`meter`), the seller's
        amount (`most`) and any `cap`.
        `PATCH /portal/acme/v1/customer` with `{"overageCaps": {"emails": 100}}` sets one, and `null` removes
        it. The response is 204.

        A customer can set only `name`, `environment`, `scopes`, `resource`, `expiresAt` and `notBefore` of a key, and
        a `grace` of up to the workspace's `portal.maxGrace`. With the right `origins`, they also choose the
        `allowedOrigins` of a new key, and can replace those of a key that has some. If the owner is a customer, or
        becomes one through `defaultPlan`, new keys have the customer's limits, and the session's are ignored. A
        closed customer gets no session (409), nor does any other owner if `requireCustomer` is true.

        Any other owner can list, rotate and revoke keys. They get a new or revived key only if it escapes no limit,
        and otherwise 409 `adoption_required`. A quota, a key's rate limit, a plan, an account, `allowedIps`, a
        suspension and an expiry that you gave count as limits, in every environment, and also after the owner has
        revoked the key. So do origins, unless the session has the right `origins`, or the owner has a key without any
        in that environment. A session for such an owner gets the same 409 if it has `account`, `plan`,
        `billingAnchor`, `quota` or `rateLimit`. If `requireCustomer` lets an unknown or erased owner have keys, and
        `defaultPlan` isn't set, those keys have no limits but their environment's.

        A customer never sees their record's ID, name or metadata. Other owners see up to four meters. A rotation
        that revives a key that expired under `maxKeyLifetime` also needs the right `create`.

        A suspended or expired customer can see their usage and set caps, but can't create keys. A new key gets 409
        `too_many_new_keys` if 100 of the keys that the owner got in the last 24 hours are already revoked or expired.
        It also does if the owner has 1,000 keys more than `keysMax`, or 1,000 without it, counting revoked and
        expired ones. Each key that you create for them allows 20 more. A replaced key's rate window continues in the
        new key.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/NewPortalSession'
      responses:
        '201':
          description: The session.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/PortalSession'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/session:
    get:
      description: Returns the session that the request's cookie or token belongs to.
      tags: [Console]
      operationId: getSession
      summary: Get the session of the web console
      responses:
        '200':
          description: The session.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Session'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
    delete:
      description: Ends the session that the request's cookie or token belongs to.
      tags: [Console]
      operationId: endSession
      summary: Sign out of the web console
      responses:
        '204':
          description: The session has ended on every node.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Set-Cookie:
              description: Removes the cookie.
              schema:
                type: string
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/cluster:
    get:
      tags: [Cluster]
      operationId: getCluster
      summary: Get the state of the cluster
      description: |
        Scope `cluster:read`; not available to a key that is bound to a workspace. `self` is the node that
        answers. The state of the other nodes comes from the leader. Without a leader, it is what this node
        knows, and no node is shown as live.
      responses:
        '200':
          description: The cluster.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
            X-Ledger-Stale:
              $ref: '#/components/headers/Stale'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Cluster'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/cluster/nodes:
    post:
      tags: [Cluster]
      operationId: addNode
      summary: Add a node to the cluster
      description: |
        Scope `cluster:write`. Also changes the addresses of a member. The node becomes a voter once it has
        caught up, unless it is an edge. A node that was removed can only rejoin with a new ID. If its `format`
        is lower than that of the ledger, the response is 409 with the rule `node_too_old`.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AddNodeRequest'
            example:
              id: '7290881726347110912'
              peer: 192.0.2.7:8471
              api: http://192.0.2.7:8470
      responses:
        '201':
          description: The cluster.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Cluster'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/cluster/nodes/{id}:
    delete:
      tags: [Cluster]
      operationId: removeNode
      summary: Remove a node from the cluster
      description: |
        Scope `cluster:write`. Permanent. Checks that the node counted but did not report yet are recorded as a
        gap. The response is 409 if the remaining nodes would have no majority, because this is the last voter
        or too many of the others are down.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - name: id
          in: path
          required: true
          description: The ID of the node to remove.
          schema:
            $ref: '#/components/schemas/NodeId'
      requestBody:
        $ref: '#/components/requestBodies/OptionalRemarks'
      responses:
        '200':
          description: The cluster.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Cluster'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/reviews:
    get:
      tags: [Reviews]
      operationId: listReviews
      summary: List access reviews
      description: |
        Scope `events:read`.
      parameters:
        - $ref: '#/components/parameters/limitParam'
        - $ref: '#/components/parameters/cursorParam'
        - name: workspace
          in: query
          description: Only the reviews of this workspace.
          schema:
            $ref: '#/components/schemas/Slug'
        - name: status
          in: query
          description: Only the reviews with this status.
          schema:
            $ref: '#/components/schemas/ReviewStatus'
      responses:
        '200':
          description: A page of reviews, newest first.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ReviewPage'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
    post:
      tags: [Reviews]
      operationId: openReview
      summary: Open an access review
      description: |
        Scope `reviews:write`. The list has every matching key, person and workload that isn't revoked, without
        sessions and accounts. More than 10,000 are 409 `review_too_large`. A workspace has at most 10 open reviews.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/OpenReviewRequest'
      responses:
        '200':
          description: The request was a repeat.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Review'
        '201':
          description: The new review.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Location:
              $ref: '#/components/headers/Location'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Review'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskLow'
  /v1/reviews/{id}:
    parameters:
      - $ref: '#/components/parameters/reviewIdParam'
    get:
      tags: [Reviews]
      operationId: getReview
      summary: Get a review and its progress
      description: |
        Scope `events:read`.
      responses:
        '200':
          description: The review.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Review'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/reviews/{id}/items:
    parameters:
      - $ref: '#/components/parameters/reviewIdParam'
    get:
      tags: [Reviews]
      operationId: listReviewItems
      summary: List the keys of a review
      description: |
        Scope `events:read`. A kept key has the name, owner and access that the reviewer saw.
      parameters:
        - $ref: '#/components/parameters/limitParam'
        - $ref: '#/components/parameters/cursorParam'
        - name: decision
          in: query
          description: Only the keys with this decision, or without one.
          schema:
            type: string
            enum: [pending, keep, revoke, already_revoked]
      responses:
        '200':
          description: A page of keys, sorted by ID.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ReviewItemPage'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/reviews/{id}/receipts:
    parameters:
      - $ref: '#/components/parameters/reviewIdParam'
    get:
      tags: [Reviews]
      operationId: listReviewReceipts
      summary: List the events that prove a signed review
      description: |
        Scope `events:read`. The events that name the reviewers come first, if the caller may read `system`. The
        review's own events follow, and then each key's, up to the revision that was kept or up to the revocation.
        The response is 503 until a checkpoint covers the sign-off.
      parameters:
        - $ref: '#/components/parameters/limitParam'
        - $ref: '#/components/parameters/cursorParam'
        - name: size
          in: query
          description: The size of the checkpoint to prove against; by default, the newest.
          schema:
            $ref: '#/components/schemas/Seq'
      responses:
        '200':
          description: A page of events with their inclusion proofs.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ReviewReceiptPage'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/reviews/{id}:decide:
    parameters:
      - $ref: '#/components/parameters/reviewIdParam'
    post:
      tags: [Reviews]
      operationId: decideReview
      summary: Keep or revoke keys of a review
      description: |
        Scope `reviews:write`. Revoking also needs `keys:write`. The caller must be a person (`person_required`), and
        can't keep themselves or their own credentials (`own_request`).
        All decisions are made, or none. A key with another revision is
        412 `stale_revision`. Keys that are revoked already are skipped.

        The last decision counts, so a kept key can still be revoked. It is reopened by more scopes, weaker
        restrictions or limits, a new token or a resumption, also through its plan, account, workspace or sign-on
        rule. Credits don't reopen it.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/DecideReviewRequest'
      responses:
        '200':
          description: The review as it is now.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Review'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/reviews/{id}:sign:
    parameters:
      - $ref: '#/components/parameters/reviewIdParam'
    post:
      tags: [Reviews]
      operationId: signReview
      summary: Sign off a review
      description: |
        Scope `reviews:write`. The caller must be a person. Every key must be kept or revoked (`review_incomplete`).
        Whoever added or widened one of the review's `rules` can't sign it (`own_request`).
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/SignReviewRequest'
      responses:
        '200':
          description: The review as it is now.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Review'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/reviews/{id}:cancel:
    parameters:
      - $ref: '#/components/parameters/reviewIdParam'
    post:
      tags: [Reviews]
      operationId: cancelReview
      summary: Close a review without signing it
      description: |
        Scope `reviews:write`. The keys that it has revoked stay revoked.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        $ref: '#/components/requestBodies/OptionalRemarks'
      responses:
        '200':
          description: The review as it is now.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Review'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/edge-groups:
    get:
      tags: [Cluster]
      operationId: listEdgeGroups
      summary: List edge groups
      description: |
        Scope `cluster:read`. There are at most 100, so the list has no pages.
      responses:
        '200':
          description: All groups, oldest first.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/EdgeGroupList'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
    post:
      tags: [Cluster]
      operationId: createEdgeGroup
      summary: Create an edge group
      description: |
        Scope `cluster:write`. The group's token is unrestricted, so a caller with an expiry, `allowedIps` or limits
        gets 403 `exceeds_caller`. The token works only below `/v1/edge/`.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/CreateEdgeGroupRequest'
      responses:
        '200':
          description: The request was a repeat, so `token` is null.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/EdgeGroup'
        '201':
          description: The new group, with its token.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
            Location:
              $ref: '#/components/headers/Location'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/EdgeGroup'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/edge-groups/{id}:
    parameters:
      - $ref: '#/components/parameters/edgeGroupIdParam'
    get:
      tags: [Cluster]
      operationId: getEdgeGroup
      summary: Get an edge group
      description: |
        Scope `cluster:read`.
      responses:
        '200':
          description: The group.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/EdgeGroup'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
    patch:
      tags: [Cluster]
      operationId: changeEdgeGroup
      summary: Update an edge group
      description: |
        Scope `cluster:write`. A JSON merge patch (RFC 7396). Adding to `workspaces` or `disclose` needs an
        unrestricted caller. After any change of these two, the edges load their keys again.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        required: true
        content:
          application/merge-patch+json:
            schema:
              $ref: '#/components/schemas/EdgeGroupPatch'
          application/json:
            schema:
              $ref: '#/components/schemas/EdgeGroupPatch'
      responses:
        '200':
          description: The updated group.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/EdgeGroup'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
    delete:
      tags: [Cluster]
      operationId: removeEdgeGroup
      summary: Remove an edge group
      description: |
        Scope `cluster:write`. The token ends at once. Stop the edges first: a running edge can't report its last
        checks, and gets a `UsageGap`.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        $ref: '#/components/requestBodies/OptionalRemarks'
      responses:
        '204':
          description: The group is removed.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/edge-groups/{id}:rotate:
    parameters:
      - $ref: '#/components/parameters/edgeGroupIdParam'
    post:
      tags: [Cluster]
      operationId: rotateEdgeGroup
      summary: Replace an edge group's token
      description: |
        Scope `cluster:write`, and an unrestricted caller, as for a new group. The replaced token works during the
        grace period. Until that ends, another rotation needs `end` or a `grace` of `0s`, which ends both tokens.
        Otherwise it gets 409 (`grace_unfinished`).
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - $ref: '#/components/parameters/ifMatchParam'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/RotateEdgeGroupRequest'
      responses:
        '200':
          description: The group, with its new token.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/EdgeGroup'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/edges:
    get:
      tags: [Cluster]
      operationId: listEdges
      summary: List the running light edges
      description: |
        Scope `cluster:read`. There are at most 1,000, so the list has no pages.
      responses:
        '200':
          description: The edges, by group.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/EdgeList'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/edges:accept-history:
    post:
      tags: [Cluster]
      operationId: acceptHistory
      summary: Let light edges accept a restored ledger
      description: |
        Scope `cluster:write`. Edges with `keepsRestrictions` drop the restrictions that a restore has lost, and
        load their keys again. The event is a `WorkspaceChanged` of `system` that changes nothing.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        $ref: '#/components/requestBodies/OptionalRemarks'
      responses:
        '204':
          description: The acceptance is recorded.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/edges/{id}:
    parameters:
      - $ref: '#/components/parameters/edgeIdParam'
    delete:
      tags: [Cluster]
      operationId: forgetEdge
      summary: Forget a silent light edge
      description: |
        Scope `cluster:write`. Ends its run with a `UsageGap`, as `edges.forget_after` would later. Erasures no
        longer wait for it, so delete its data first. That also works for an edge in an erasure's `absentEdges`
        whose run has ended. If the edge comes back, it starts a new run, and its late reports count.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        $ref: '#/components/requestBodies/OptionalRemarks'
      responses:
        '204':
          description: The edge is forgotten.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/edge/feed:
    get:
      tags: [Upstream]
      operationId: followEdgeFeed
      summary: Follow the changes of an edge group
      description: |
        Streams a signed snapshot of the group's keys, then their changes. Any voter serves it.
      security:
        - edgeToken: []
      parameters:
        - name: after
          in: query
          description: Continue after this event, without a snapshot.
          schema:
            type: integer
            format: int64
            minimum: 0
        - name: nonce
          in: query
          description: A text that the snapshot's signature must cover.
          schema:
            type: string
            maxLength: 128
        - name: version
          in: query
          description: The newest ledger format that the edge reads.
          schema:
            type: integer
            minimum: 1
      responses:
        '200':
          description: A stream without an end.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '409':
          $ref: '#/components/responses/Conflict'
        '503':
          $ref: '#/components/responses/Unavailable'

  /v1/edge/lease:
    post:
      tags: [Upstream]
      operationId: askEdgeLease
      summary: Get, confirm or return a lease
      description: |
        The first lease of a run records `EdgeStarted`, and returning it records `EdgeStopped`.
        After a response with `X-Edge-Settings`, the edge sends its settings here, for `SettingsStated`.
        `X-Edge-Newest-Token` has a fingerprint by which the edge recognizes its group's newest token.
        An edge also records earlier runs here, and then gets the same JSON as for a usage report.
      security:
        - edgeToken: []
          edgeSignature: []
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
      responses:
        '200':
          description: The lease, as a signed note.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                type: object
                required: [result]
                properties:
                  result:
                    type: string
                    description: |
                      For an earlier run: `recorded`, or `unknown_run` if a `UsageGap` replaces its reports.
                    enum: [recorded, unknown_run]
            text/plain:
              schema:
                type: string
        '204':
          description: The confirmation or the stop is noted.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '503':
          $ref: '#/components/responses/Unavailable'

  /v1/edge/usage:
    post:
      tags: [Upstream]
      operationId: reportEdgeUsage
      summary: Report checks
      description: |
        Records signed reports as `KeysUsed` and `UsageReported`. A repeated report is dropped.
      security:
        - edgeToken: []
          edgeSignature: []
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
      responses:
        '200':
          description: '`result` is `recorded`, or `unknown_run` if a `UsageGap` replaces the reports.'
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                type: object
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '503':
          $ref: '#/components/responses/Unavailable'

  /v1/edge/allowance:
    post:
      tags: [Upstream]
      operationId: askEdgeAllowance
      summary: Draw on rate limits and quotas
      description: |
        Asks the leader for a block of a rate limit, or leases or returns a part of a quota.
      security:
        - edgeToken: []
          edgeSignature: []
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
      responses:
        '200':
          description: What the leader grants.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '503':
          $ref: '#/components/responses/Unavailable'

  /v1/edge/balances:
    post:
      tags: [Upstream]
      operationId: listEdgeBalances
      summary: List the balances that have changed
      description: |
        Lists what the group's quotas with an overdraft have left. Any voter answers.
      security:
        - edgeToken: []
          edgeSignature: []
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
      responses:
        '200':
          description: One page of balances.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '413':
          $ref: '#/components/responses/TooLarge'
        '503':
          $ref: '#/components/responses/Unavailable'

  /v1/edge/check:
    post:
      tags: [Upstream]
      operationId: commitEdgeCheck
      summary: Let the leader decide a check
      description: |
        For durable checks, and for quotas of which the edge holds no lease.
      security:
        - edgeToken: []
          edgeSignature: []
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
      responses:
        '200':
          description: The leader's decision.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '503':
          $ref: '#/components/responses/Unavailable'

  /v1/edge/rehash:
    post:
      tags: [Upstream]
      operationId: rehashEdgeTokens
      summary: Replace imported hashes
      description: |
        Replaces another system's hashes of the tokens that the edge has verified.
      security:
        - edgeToken: []
          edgeSignature: []
      requestBody:
        required: true
        content:
          text/plain:
            schema:
              type: string
      responses:
        '204':
          description: Done. The response doesn't say which tokens matched.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '503':
          $ref: '#/components/responses/Unavailable'

  /v1/cluster:transfer:
    post:
      tags: [Cluster]
      operationId: transferLeadership
      summary: Transfer leadership to another node
      description: |
        Scope `cluster:write`. This creates no event. The response is 409 if the node is not another voter or
        its clock is wrong, and 503 if no node caught up in time; the leader then stays the same.
      requestBody:
        required: false
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/TransferLeadershipRequest'
      responses:
        '200':
          description: The cluster. The new leader may not be visible yet.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Cluster'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/erasures:
    post:
      tags: [Incidents]
      operationId: eraseOwner
      summary: Erase the personal data of a person
      description: |
        Scope `cluster:write`; not available to a key that is bound to a workspace. Irreversible. Erases, for all
        keys that the owner has or had in any workspace, and for the time that they had them: owner, name,
        metadata, the reasons of changes, and the client addresses of checks. The events remain, with hashes in
        place of these values, so all proofs stay valid.

        It also erases the owner's accounts and the keys without an owner in them, accounts without an owner
        that only this owner's keys have used, the owner's console sessions and addresses as
        an administrator, and values of other records that name the owner. `remaining` and `notErased` list what
        remains. The request needs at least one of `owner`, `mentions`, `account` and `webhook`.

        Every node then deletes the values from all its files. The response is 202 until all nodes have done so:
        `GET /v1/erasures/{seq}` shows the progress. To erase many people, don't wait for each erasure to finish, so
        that a node can handle them in one pass over its files.

        If the owner has keys that still work, say with `keys` what happens to them; otherwise the response is
        409 `owner_has_keys`. Keys that are kept have no owner any more.

        The reason of a review's decision is erased if it covered only the owner's keys. Erasing a person of single
        sign-on needs all their scopes; their owner is their email address, or else their ID.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
        - name: preview
          in: query
          description: Only count the keys; change nothing.
          schema:
            type: boolean
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/EraseOwnerRequest'
            example:
              owner: ada@example.com
              keys: revoke
              reason: request 2026-118
      responses:
        '200':
          description: Nothing is left to delete; or the preview.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Erasure'
        '202':
          description: The data is erased. Some nodes still have to delete it from their files.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Erasure'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
    get:
      tags: [Incidents]
      operationId: listErasures
      summary: List the erasures, and which nodes have finished them
      description: |
        Scope `cluster:write`. With `format=list` it returns a text without personal data that
        `keyledger restore --erasures` reads: by it, a ledger that is restored from an older backup erases the
        same data again.
      parameters:
        - $ref: '#/components/parameters/limitParam'
        - $ref: '#/components/parameters/cursorParam'
        - name: format
          in: query
          description: With `list`, the response is the text that `keyledger restore --erasures` reads.
          schema:
            type: string
            enum: [list]
      responses:
        '200':
          description: The oldest first.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ErasurePage'
            text/plain:
              schema:
                type: string
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/erasures/{seq}:
    get:
      tags: [Incidents]
      operationId: getErasure
      summary: Get an erasure, and which nodes have finished it
      description: Scope `cluster:write`.
      parameters:
        - name: seq
          in: path
          required: true
          description: The erasure's `seq`, which is the number of its event.
          schema:
            $ref: '#/components/schemas/Seq'
      responses:
        '200':
          description: The erasure.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Erasure'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/reports/{report}:
    get:
      tags: [Events]
      operationId: getReport
      summary: Get an audit report
      description: |
        Scope `events:read`. Returns what `keyledger audit report` writes. Reports about keys also need `keys:read`,
        and `workspaces:read` unless they are about one workspace. Each page that the report reads counts as a
        request of the caller.

        A report ends with the number of its items. One that fails after it has begun is cut off without that number.
        Ignore empty lines. A node runs six reports and table imports at a time, and answers 429 to more.

        Callers that are bound to a workspace get at most four of the six. If a key's proof exceeds 10,000 events or
        16 MiB, `key` leaves out the checks and says so in `remark`; if its changes alone do, the response is 400.
        `access-log` has a `remark` if retention has removed reads of its period.

        If the ledger may lack something that a report rests on, as after a restore, the head's `title` names the
        periods after `. Unknown: `. The report `unknown` lists them all, with `cause`, `from`, `until` and `missing`.

        `dormant` and `over-age` take the old system's word for an imported key, and then give its row `accordingTo`.
        The head's `keysWithUnknownPast` counts the imported keys that they can't judge, if there are any.

        In `revocations`, `refusedAfter` and `acceptedAfter` count the denied and allowed checks after the revocation,
        over all of the key's tokens and sessions. `acceptedAfterMs` says how late an allowed one was. Tokens that
        ended alone get a row with `oldTokens`. If a row has `unknown`, its counts are null, and `refusedAtLeast` and
        `acceptedAtLeast` are lower bounds. A gap that begins after every node knew of the revocation leaves the
        counts, but `refusedAfter` may be too low. After a restore or recovery, the title warns that a revocation may
        repeat a lost one.
      parameters:
        - name: report
          in: path
          required: true
          description: The name of the report.
          schema:
            type: string
            enum: [inventory, dormant, over-age, no-expiry, over-lifetime, privileged, revocations, access-log, integrity, access, key, review, requests, statements, unknown]
        - name: id
          in: query
          description: The key or review, for the reports `key` and `review`.
          schema:
            type: string
        - name: workspace
          in: query
          description: Only this workspace.
          schema:
            $ref: '#/components/schemas/Slug'
        - name: asOf
          in: query
          description: An event or a time, instead of now.
          schema:
            type: string
        - name: since
          in: query
          description: For `revocations`, `access`, `access-log`, `requests`, `statements` and `unknown`.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: until
          in: query
          description: For the same reports. A date is included, and a time is not.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: unusedSince
          in: query
          description: For `dormant`; 90 days ago by default.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: rotatedBefore
          in: query
          description: For `over-age`; 365 days ago by default.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: scope
          in: query
          description: For `access` and `privileged`, separated by commas.
          schema:
            type: string
        - name: actor
          in: query
          description: For `requests`, only those of this key, person or workload.
          schema:
            $ref: '#/components/schemas/KeyId'
        - name: address
          in: query
          description: For `requests`, only those from this IP address or CIDR range.
          schema:
            type: string
        - name: refused
          in: query
          description: For `requests`, only those that were refused.
          schema:
            type: boolean
        - name: format
          in: query
          description: The format `excel` is CSV with tabs, in UTF-16.
          schema:
            type: string
            enum: [json, ndjson, csv, excel]
            default: json
      responses:
        '200':
          description: The report. NDJSON has a line for `report`, for each item, and for `count`.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AuditReport'
            application/x-ndjson:
              schema:
                type: object
            text/csv:
              schema:
                type: string
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/access:
    get:
      tags: [Events]
      operationId: listAccess
      summary: List who could use a scope
      description: |
        Scope `events:read`. Returns the keys that could use a scope on a resource at a given time, considering
        their scopes, wildcards, the meaning of an empty list, their validity period, and whether they were
        suspended or revoked. Client addresses are ignored. A page can have fewer items than `limit`, or none,
        and still have a `nextCursor`.

        With `since` or `until`, it returns the keys that could use the scope at any time in that range. The range
        doesn't end at the present, so if `until` is in the future, an item's `to` can be too. An item has `from` and
        `to`, and ends where the key's name, owner, resource, or held or usable scopes change. All items of a key and
        scope are on the same page, which can then exceed `limit`.

        For `system`, it lists who could call the admin API, or sign in to do so. People come last, each with
        all their items on one page. The first page also has `otherWays`, unless the caller is bound.
      parameters:
        - $ref: '#/components/parameters/limitParam'
        - $ref: '#/components/parameters/cursorParam'
        - $ref: '#/components/parameters/asOfParam'
        - name: since
          in: query
          description: Access at any time from then on; can't be combined with `asOf`.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: until
          in: query
          description: Access at any time before then.
          schema:
            $ref: '#/components/schemas/TimeParameter'
        - name: workspace
          in: query
          description: 'Default: all workspaces that the caller can see.'
          schema:
            type: string
            minLength: 1
        - name: wildcards
          in: query
          description: If true, only access by a wildcard or by an empty list of scopes; can't be combined with `scope`.
          schema:
            type: boolean
        - name: scope
          in: query
          description: 'Default: one item for each scope that a key has.'
          schema:
            $ref: '#/components/schemas/Scope'
        - $ref: '#/components/parameters/resourceParam'
        - name: includePending
          in: query
          description: |
            If true, also returns the keys that will have access once their `notBefore` arrives. Can't be
            combined with `since` or `until`.
          schema:
            type: boolean
        - name: includeInstants
          in: query
          description: |
            If true, a range also has the access that was granted and ended within one millisecond of the ledger's
            time, as items whose `from` equals their `to`. Set it for an audit: up to 0.6.0, the ledger's time stood
            still while a clock was behind it, so such access can have been long. These items can be on
            another page than the key's other periods.
          schema:
            type: boolean
      responses:
        '200':
          description: One page, sorted by workspace, scope and key.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AccessPage'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'

  /v1/verify:
    post:
      tags: [Checks]
      operationId: verify
      summary: Check a token
      description: |
        Tells you whether a token is valid for a request, and counts the check toward the key's limits. The status is
        200 even if the token is denied, so serve the request only if `valid` is true. A denied check consumes
        nothing.

        The caller needs a key of `system` with `keys:check` or `keys:verify`, unless it is trusted. A caller is
        trusted on the unix socket, with a client certificate, or from an address in `trusted_networks` if it sends
        neither `Forwarded` nor `X-Forwarded-For`. If a trusted caller sends a key anyway, that key's scopes and
        limits apply.

        With `"answer": true`, the response also has the status, headers and body to send to the client, so middleware
        needs only this one call. The response is then 404 if `workspace` does not exist.

        A check that consumes units of an exact quota is recorded in the ledger before the response, and so is any
        check with `durable`. All others, including those that a quota lease or an overdraft pays for, are recorded
        within the flush interval.

        With an `Idempotency-Key`, a repeated check consumes its `cost` only once. For a quota with `lease`,
        `overdraft` or unlimited `overage`, this also needs `durable`. The repeat tests the key again in its current
        state, but only the first request counts toward its rate limit.
      parameters:
        - name: Idempotency-Key
          in: header
          description: |
            Makes a retry consume its `cost` only once. It has an effect only if the check is recorded in the ledger
            before the response.
          schema:
            type: string
          example: order-42
        - name: X-Keyledger-Paid
          in: header
          description: |
            Send this if one request is checked twice, so that it is billed once. The value is the `keyId` of the
            first check, a space, and the units that the request has paid. If the token belongs to that key, the
            second check tests everything as usual, but doesn't count toward the rate limit, and spends only the
            amount by which its `cost` exceeds those units. Both checks are recorded, so that an audit sees each scope
            that was used. If the token belongs to another key, the header is ignored. If the first result has
            `meters`, append a space and `NAME=UNITS` for each of up to 32, as in `KEY_ID 1 emails=3 search=1`. The
            second check's own `meters` must be the totals for the request. It then counts only the rest on those
            meters, also toward named rate limits. A meter on which nothing is added can't deny the check, even if it
            is in debt.
          schema:
            type: string
            pattern: '^key_[0-7][0-9A-HJKMNP-TV-Z]{25} ([0-9]{1,9}|1000000000)( [A-Za-z][A-Za-z0-9_.-]{0,39}=([0-9]{1,9}|1000000000)){0,32}$'
          example: key_01ARZ3NDEKTSV4RRFFQ69G5FAV 1
        - name: X-Keyledger-Receipt
          in: header
          description: Asks for a `receipt`, with which `/v1/verify:refund` takes the check back.
          schema:
            type: boolean
          example: true
        - $ref: '#/components/parameters/requireParam'
      security:
        - bearer: []
        - apiKey: []
        - {}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/VerifyRequest'
            example:
              token: hr_live_Zk3T9aQx_0123456789abcdefghijABCDEFGHIJ01abcdef
              workspace: hostreach
              scopes: ['leads:read']
      responses:
        '200':
          description: The result of the check.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
            X-Keyledger-Batch:
              description: |
                The largest number of checks that this node accepts in a request to `/v1/verify:batch`.
              schema:
                type: integer
          content:
            application/json:
              schema:
                oneOf:
                  - $ref: '#/components/schemas/VerifyAllowed'
                  - $ref: '#/components/schemas/VerifyDenied'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '500':
          $ref: '#/components/responses/PepperMissing'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/verify:batch:
    post:
      tags: [Checks]
      operationId: verifyBatch
      summary: Check several tokens
      description: |
        Each check gets the status and the body that `/v1/verify` would have returned for it, and is limited, recorded
        and billed as if it had come alone. That includes the caller's own key, which is used once for each check. The
        checks run concurrently, and those that must be recorded first share a commit. If two checks compete for a
        quota's last unit, either may get it. The request is refused as a whole if its caller may not check keys, or
        if it is not a list of 1 to 256 checks within `limits.body_bytes_max`. Its headers `X-Keyledger-Paid` and
        `X-Keyledger-Receipt` apply to each check that has no `paid` or `receipt` of its own.

        The results come in the order of the checks, when all are known. With `Accept: application/x-ndjson`, each
        is sent on a line of its own as soon as it is known, so that none waits for a slower one; `index` then says
        which check a line belongs to. Keep the connection open in both directions until the response has ended.
        If you don't, checks that were delayed get 503, and cost nothing.
      parameters:
        - name: Idempotency-Key
          in: header
          description: |
            Gives each check without an `idempotencyKey` one that is made from this key and its position. It therefore
            protects only a retry of the whole batch.
          schema:
            type: string
            minLength: 1
          example: order-42
        - $ref: '#/components/parameters/requireParam'
      security:
        - bearer: []
        - apiKey: []
        - {}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/VerifyBatch'
            example:
              checks:
                - token: hr_live_Zk3T9aQx_0123456789abcdefghijABCDEFGHIJ01abcdef
                  workspace: hostreach
                  scopes: ['leads:read']
      responses:
        '200':
          description: One result for each check, whether it was allowed, denied or refused.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                type: object
                required: [results]
                properties:
                  results:
                    type: array
                    description: One result for each check, in the order of the request.
                    items:
                      $ref: '#/components/schemas/VerifyBatchResult'
            application/x-ndjson:
              schema:
                type: string
                description: One `VerifyBatchResult` on each line.
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/verify:refund:
    post:
      tags: [Checks]
      operationId: refundCheck
      summary: Take back a check
      description: |
        Scope `keys:check` or `keys:verify`. Gives back the units that one check has spent, as a refund of its key
        does. Only the key that got the receipt can use it, within ten minutes, at any node. A receipt
        refunds once: a repeat gets the same response, so it needs no `Idempotency-Key`. The check still counts for
        rate limits.

        The request waits up to 1.5 seconds for a check that is recorded after its response. If the recorded usage
        doesn't cover the check by then, the response is 409 `check_not_recorded`. Try again later, unless another
        refund has already taken its units. 400 `invalid_receipt` and 409 `receipt_expired` are final.

        A check whose node is cut off can't be refunded until that node has reported it. Attempts of a check with the
        same `Idempotency-Key` are one check, whoever makes them. After its refund, another attempt pays again.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/RefundCheck'
            example:
              receipt: AcSiAYDAmN7HaAGSPj2WqLkJjKFu7QXUzVcBAHJvH0xC8yW1mQ3aT9bLeZkR4nPo7sUd2iXgYhEw
      responses:
        '200':
          description: The check was taken back, now or earlier.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RefundedCheck'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/authorize/{workspace}:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
      - $ref: '#/components/parameters/keyHeaderParam'
      - $ref: '#/components/parameters/requireParam'
    get:
      tags: [Checks]
      operationId: authorize
      summary: Check the token of a client request, for gateways
      description: |
        A gateway forwards the headers of a client's request here, and lets the request through if the status is 200.
        Otherwise the response is the denial to send to the client. All methods are answered the same way, except for
        CORS preflight requests.

        The client's token is read from `Authorization` or `X-Api-Key`, or instead from the one header that
        `X-Keyledger-Key-Header` names. It is also read from the places in the workspace's `tokenFrom`. If those
        include a query parameter, the query of this request and that of `X-Forwarded-Uri` are searched. The rest of
        the query, and the body, are ignored.

        The gateway must be trusted as for `/v1/verify`, or send a key with `keys:check` or `keys:verify` in
        `X-Keyledger-Caller`. If it has such a key or is in `trusted_proxies`, it can pass the client's address in
        `X-Forwarded-For`. The server then uses the rightmost address that is not a trusted proxy, with or without a
        port. Otherwise it uses the gateway's own address. For keys with `allowedOrigins`, the origin is read from
        `Origin`, or else from `Referer`.

        A check costs one unit. For another cost, from 0 to 1000000000, put the segment `cost=N` before the workspace
        in any path of `/v1/authorize` or `/v1/ext-authz`: `/v1/authorize/cost=5/acme/leads:read`. Likewise,
        `environment=NAME` denies the keys of all other environments with `wrong_environment`:
        `/v1/authorize/environment=live/acme/leads:read`. The two can come in either order, each once.

        A CORS preflight request (`OPTIONS` with `Access-Control-Request-Method`) without a token returns 200 without
        `X-Key-*` headers, and does not count as a check. Answer it in the gateway, as the recipes do: if the gateway
        forwards it, a request without a key reaches the application.

        A gateway that drops the body of a denial, as nginx does, can send `X-Keyledger-Want-Cause` with any value.
        The denial may then have `X-Keyledger-Cause`, with which `/v1/errors/{workspace}/{code}` gives the same
        message.

        A light edge returns 404 for a workspace outside its group. Its 403 has no quota in the `RateLimit` headers,
        so that a denial never waits for the leader.
      security:
        - caller: []
        - {}
      responses:
        '200':
          $ref: '#/components/responses/Allowed'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Denied401'
        '403':
          $ref: '#/components/responses/Denied403'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/Denied429'
        '500':
          $ref: '#/components/responses/PepperMissing'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/authorize/{workspace}/{scopes}:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
      - $ref: '#/components/parameters/keyHeaderParam'
      - $ref: '#/components/parameters/requireParam'
      - $ref: '#/components/parameters/scopesParam'
    get:
      tags: [Checks]
      operationId: authorizeScopes
      summary: Check a client request for scopes
      description: |
        Works like `/v1/authorize/{workspace}`, and also requires the scopes in the path. All methods are answered the
        same way.
      security:
        - caller: []
        - {}
      responses:
        '200':
          $ref: '#/components/responses/Allowed'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Denied401'
        '403':
          $ref: '#/components/responses/Denied403'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/Denied429'
        '500':
          $ref: '#/components/responses/PepperMissing'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/authorize/{workspace}/{scopes}/{kind}/{id}:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
      - $ref: '#/components/parameters/keyHeaderParam'
      - $ref: '#/components/parameters/requireParam'
      - $ref: '#/components/parameters/scopesParam'
      - name: kind
        in: path
        required: true
        description: The type of the object that the request is for, such as `agent`.
        schema:
          $ref: '#/components/schemas/Name'
      - name: id
        in: path
        required: true
        description: |
          Your own ID of that object. A key that is bound to another resource is denied with `wrong_resource`.
        schema:
          type: string
          minLength: 1
          maxLength: 200
    get:
      tags: [Checks]
      operationId: authorizeResource
      summary: Check a client request for scopes and a resource
      description: |
        Works like `/v1/authorize/{workspace}`, and also requires the scopes in the path, for one resource. All
        methods are answered the same way.
      security:
        - caller: []
        - {}
      responses:
        '200':
          $ref: '#/components/responses/Allowed'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Denied401'
        '403':
          $ref: '#/components/responses/Denied403'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/Denied429'
        '500':
          $ref: '#/components/responses/PepperMissing'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/ext-authz/{workspace}/{scopes}/_/{path}:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
      - $ref: '#/components/parameters/keyHeaderParam'
      - $ref: '#/components/parameters/requireParam'
      - $ref: '#/components/parameters/scopesParam'
      - name: path
        in: path
        required: true
        description: The path that the client requested. It can have several segments, and is ignored.
        schema:
          type: string
    get:
      tags: [Checks]
      operationId: extAuthz
      summary: Check a client request with Envoy's path_prefix
      description: All methods are answered the same way. The path of this API ends at the first `/_/`.
      security:
        - caller: []
        - {}
      responses:
        '200':
          $ref: '#/components/responses/Allowed'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Denied401'
        '403':
          $ref: '#/components/responses/Denied403'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/Denied429'
        '500':
          $ref: '#/components/responses/PepperMissing'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/errors/{workspace}/{code}:
    parameters:
      - $ref: '#/components/parameters/workspaceParam'
      - name: code
        in: path
        required: true
        description: The code of the denial, as in the header `X-Keyledger-Code`.
        schema:
          $ref: '#/components/schemas/DenialCode'
    get:
      tags: [Checks]
      operationId: getDenial
      summary: Get the response body for a denial
      description: |
        For gateways that discard the body of the authorization response. All methods are answered the same way. Does
        not count as a check, and needs no authentication. Pass the client's `Origin` to get the CORS headers of a
        denial.

        Also pass the denial's header `X-Keyledger-Cause`, so that the message names the same cause. A value that
        doesn't fit the code is ignored.
      security: []
      responses:
        '401':
          $ref: '#/components/responses/Denied401'
        '403':
          $ref: '#/components/responses/Denied403'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/Denied429'
  /v1/introspect:
    post:
      tags: [Checks]
      operationId: introspect
      summary: Introspect a token (RFC 7662)
      description: |
        The caller is trusted as for `/v1/verify`, or sends its key by HTTP Basic authentication, as the
        password or the user name. For a token that is not valid, the response is only `{"active":false}`.
        The request has no origin, so keys with `allowedOrigins` are never active.
      security:
        - bearer: []
        - basic: []
        - apiKey: []
        - {}
      requestBody:
        required: true
        content:
          application/x-www-form-urlencoded:
            schema:
              $ref: '#/components/schemas/IntrospectRequest'
      responses:
        '200':
          description: The state of the token.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Introspection'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '500':
          $ref: '#/components/responses/PepperMissing'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/me:
    get:
      tags: [Checks]
      operationId: getMe
      summary: Get the caller's own key
      description: |
        Returns the key whose token the request carries, so that a client can look up its own scopes and limits. It
        works for every valid key of any workspace, and counts as a check, but consumes no quota. A key with
        `allowedOrigins` needs a matching `Origin` or `Referer`. For a derived token, the response leaves out the
        key's owner, metadata and customer.
      responses:
        '200':
          description: The key, without its token.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Key'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '500':
          $ref: '#/components/responses/PepperMissing'

  /v1/token:
    post:
      tags: [Checks]
      operationId: issueToken
      summary: Get a derived token, or a workload's session (OAuth 2.0)
      description: |
        `client_credentials` trades a key for a short-lived JWT that ends with the key and spends its limits. The
        client ID and secret are the key's ID and token, in the form or by HTTP Basic. The workspace needs
        `derivedTokens`. The request counts as a check with cost 0. The route allows no CORS. Light edges check
        derived tokens, but can't issue them, because they have no signing key.

        The token's lifetime is also cut to the key's expiry and to a rotation's grace period. It has no refresh
        token. It is signed with Ed25519, and has the claims `iss`, `aud` (the workspace), `sub` (the key's ID),
        `secret_version`, `scope`, `iat`, `exp`, `jti` and, if it is bound, `keyledger_resource` and `origin`. `iss`
        is the `url` of the identity document, or else comes from `Host` and `X-Forwarded-Proto`. A check grants only
        the scopes that both the token and the key have, and its verdict shows the token's scopes and expiry. If they
        no longer share a scope, every check is denied with `insufficient_scope`. A stale node doesn't forward its
        checks to the leader, even durable ones.

        - `invalid_client`: the ID or token is wrong, the key isn't active, or the token is itself derived.
        - `unauthorized_client`: `derivedTokens` is off, the key is an admin key or has `allowedOrigins`, or
          `allowedIps` excludes the caller.
        - `invalid_scope`: the key lacks a scope, or the token would exceed 2,048 bytes.
        - `invalid_target`: the key is bound to another resource.
        - `temporarily_unavailable`: a limit denies the check.

        A token exchange (RFC 8693) trades a platform's token for a session of the workload `client_id`.
      security: []
      requestBody:
        required: true
        content:
          application/x-www-form-urlencoded:
            schema:
              $ref: '#/components/schemas/TokenRequest'
      responses:
        '200':
          description: The token. It is not shown again.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/IssuedToken'
        '400':
          description: The request was refused.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/TokenError'
        '401':
          description: The client is unknown or not active.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/TokenError'
        '413':
          $ref: '#/components/responses/TooLarge'
        '429':
          description: A limit was reached.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/TokenError'
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
        '500':
          $ref: '#/components/responses/PepperMissing'
        '503':
          description: The cluster or the provider is unavailable.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/TokenError'
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'

  /.well-known/oauth-authorization-server:
    get:
      tags: [Checks]
      operationId: getOAuthMetadata
      summary: Get the metadata for OAuth clients (RFC 8414)
      description: The issuer is the `url` of `/v1/identity`, or else the URL that the request was sent to.
      security: []
      responses:
        '200':
          description: The metadata.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/OAuthMetadata'

  /.well-known/jwks.json:
    get:
      tags: [Checks]
      operationId: getTokenKeys
      summary: Get the public key of derived tokens (RFC 7517)
      description: Offline verification misses revocations and limits, and leaves nothing in the ledger.
      security: []
      responses:
        '200':
          description: The key set.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/TokenKeys'

  /checkpoint:
    get:
      tags: [Proofs]
      operationId: getLogCheckpoint
      summary: Get the newest checkpoint, at its C2SP tlog-tiles path
      description: |
        The newest signed size and root hash, as C2SP tlog-checkpoint: a signed note with Ed25519. At most a
        second behind the newest event. In a cluster, each voter also signs it with its own key: the leader
        immediately, the others shortly after (tlog-cosignature).

        If the setting `witness` names outside witnesses, their signatures are included. The checkpoint is then a few
        seconds older than the one at `/v1/ledger/checkpoint`.
      security: []
      responses:
        '200':
          description: The signed note.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              description: How long the response can be cached.
              schema:
                type: string
          content:
            text/plain:
              schema:
                type: string
        '503':
          $ref: '#/components/responses/Unavailable'
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
  /v1/ledger/checkpoint:
    get:
      tags: [Proofs]
      operationId: getCheckpoint
      summary: Get the newest checkpoint
      description: |
        The newest signed size and root hash, as C2SP tlog-checkpoint: a signed note with Ed25519. At most a
        second behind the newest event. In a cluster, each voter also signs it with its own key: the leader
        immediately, the others shortly after (tlog-cosignature).
      security: []
      responses:
        '200':
          description: The signed note.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              description: How long the response can be cached.
              schema:
                type: string
          content:
            text/plain:
              schema:
                type: string
        '503':
          $ref: '#/components/responses/Unavailable'
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
  /v1/ledger:upgrade:
    post:
      tags: [Cluster]
      operationId: upgradeLedger
      summary: Move the ledger to a newer format
      description: |
        Scope `*`, unbound. The move is permanent, and a version that lacks the format can't read the ledger afterward.
        Nothing changes if it has that format or a later one.
        409 (`upgrade_unfinished`, `edge_too_old`) while a node or light edge can't read the format.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/UpgradeLedger'
      responses:
        '200':
          description: The ledger has the format.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/LedgerFormat'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/ledger/retention:
    get:
      tags: [Cluster]
      operationId: getRetention
      summary: Get the retention rule, and what it has removed so far
      description: Scope `cluster:read`; not available to a key that is bound to a workspace.
      responses:
        '200':
          description: The rule.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
            ETag:
              $ref: '#/components/headers/ETag'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Retention'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
    put:
      tags: [Cluster]
      operationId: setRetention
      summary: Set how long details are kept
      description: |
        Scope `cluster:write`. Fields that are omitted stay the same. Nothing is removed in the first hour after a
        change. To stop all removals of checks immediately, for example for a legal hold, set `details` to null.
      parameters:
        - $ref: '#/components/parameters/ifMatchParam'
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/SetRetentionRequest'
            example:
              details: 90d
              reads: 400d
              reason: our privacy policy
      responses:
        '200':
          description: The new rule.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Retention'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/ledger/retention:preview:
    get:
      tags: [Cluster]
      operationId: previewRetention
      summary: Show what a retention rule would remove
      description: |
        Scope `cluster:read`; not available to a key that is bound to a workspace. The parameters are the whole rule.
        Details that were already removed are not counted.
      parameters:
        - name: details
          in: query
          description: How long the details of checks are kept; forever by default.
          schema:
            $ref: '#/components/schemas/Duration'
        - name: reads
          in: query
          description: How long the records of reads are kept; forever by default.
          schema:
            $ref: '#/components/schemas/Duration'
        - name: archive
          in: query
          description: Whether only archived details are removed.
          schema:
            type: string
            enum: [optional, required]
            default: optional
      responses:
        '200':
          description: What the rule would remove from the ledger as it is today.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RetentionPreview'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/ledger/archive:confirm:
    post:
      tags: [Cluster]
      operationId: confirmArchive
      summary: Record that an archive has events
      description: |
        Scope `cluster:write`. If the retention rule has `archive: required`, details are removed only from events
        that an archive has. Call this after you have copied an export and verified the copy.
      parameters:
        - $ref: '#/components/parameters/idempotencyKeyParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ConfirmArchiveRequest'
            example:
              until: 1
              label: s3-frankfurt
      responses:
        '200':
          description: The retention rule, and what it has removed so far.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
            ETag:
              $ref: '#/components/headers/ETag'
            Idempotent-Replayed:
              $ref: '#/components/headers/IdempotentReplayed'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Retention'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '409':
          $ref: '#/components/responses/Conflict'
        '412':
          $ref: '#/components/responses/PreconditionFailed'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/IdempotencyMismatch'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
  /v1/ledger/key:
    get:
      tags: [Proofs]
      operationId: getLogKey
      summary: Get the verifier key for checkpoints
      description: 'In the C2SP signed-note format: `name+id+base64`, and a newline.'
      security: []
      responses:
        '200':
          description: The verifier key.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              description: How long the response can be cached.
              schema:
                type: string
          content:
            text/plain:
              schema:
                type: string
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
  /v1/ledger/policy:
    get:
      tags: [Proofs]
      operationId: getLogPolicy
      summary: Get the signers of checkpoints
      description: |
        In the C2SP tlog-policy format, with a `log` line for each key that signs checkpoints, the newest first.
        After a rotation there are two for a while. In a cluster there is also a `witness` line for each voter,
        with its own key. The quorum is a majority of these keys, so that no single node can meet it, although
        all nodes have the signing key of the ledger. For a single node it is `quorum none`.

        Outside witnesses (setting `witness`) have a `witness` line with their URL. The quorum includes them only if
        `witness_quorum` is set.
      security: []
      responses:
        '200':
          description: The policy.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              description: How long the response can be cached.
              schema:
                type: string
          content:
            text/plain:
              schema:
                type: string
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
  /v1/ledger/proofs/inclusion:
    get:
      tags: [Proofs]
      operationId: proveInclusion
      summary: Prove that an event is in the tree
      description: |
        RFC 9162, section 2.1.3. The default for `size` is the size of the newest checkpoint or, if no
        checkpoint covers the event yet, that of the whole ledger.
      security: []
      parameters:
        - name: seq
          in: query
          required: true
          description: The event.
          schema:
            $ref: '#/components/schemas/Seq'
        - name: size
          in: query
          description: Size of the tree, at least 1.
          schema:
            $ref: '#/components/schemas/Seq'
      responses:
        '200':
          description: The inclusion proof.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              description: How long the response can be cached.
              schema:
                type: string
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/InclusionProof'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '503':
          $ref: '#/components/responses/Unavailable'
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
  /v1/ledger/proofs/consistency:
    get:
      tags: [Proofs]
      operationId: proveConsistency
      summary: Prove that a tree extends an earlier one
      description: |
        RFC 9162, section 2.1.4. If `from` is 0, the proof is empty. The default for `to` is the size of the
        newest checkpoint.
      security: []
      parameters:
        - name: from
          in: query
          required: true
          description: Size of the earlier tree.
          schema:
            $ref: '#/components/schemas/Seq'
        - name: to
          in: query
          description: Size of the later tree.
          schema:
            $ref: '#/components/schemas/Seq'
      responses:
        '200':
          description: The consistency proof.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              description: How long the response can be cached.
              schema:
                type: string
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ConsistencyProof'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '503':
          $ref: '#/components/responses/Unavailable'
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
  /v1/ledger/entries/{seq}:
    parameters:
      - name: seq
        in: path
        required: true
        description: The number of the event.
        schema:
          $ref: '#/components/schemas/Seq'
    get:
      tags: [Proofs]
      operationId: getEntry
      summary: Get the stored bytes of an event
      description: |
        Scope `events:read`. Returns the bytes that are hashed as the leaf of the event, or with `Accept:
        application/json` the decoded event. A key that is bound to a workspace gets only the events of that
        workspace, without events of checks, which concern all workspaces.

        If the retention rule has removed the details of the event, the response is 410 `details_removed`.
        Proofs and existing receipts of the event stay valid.
      responses:
        '200':
          description: The stored bytes, or the event.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              description: How long the response can be cached.
              schema:
                type: string
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
            application/json:
              schema:
                $ref: '#/components/schemas/Event'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '410':
          $ref: '#/components/responses/DetailsRemoved'
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
  /v1/ledger/salts:
    get:
      tags: [Proofs]
      operationId: listSalts
      summary: List personal values with their salts
      description: |
        Scope `events:read`. In place of a personal value, an event holds the SHA-256 of a salt followed by that
        value. With the salt, an export confirms the value. Erased values are left out, and so are keys and events
        that don't exist or that the caller may not read. `limit` counts events, each of which may have several items.
      parameters:
        - name: keys
          in: query
          description: Key IDs, separated by commas. Lists every name and owner that they have had.
          schema:
            type: string
            pattern: '^key_[0-7][0-9A-HJKMNP-TV-Z]{25}(,key_[0-7][0-9A-HJKMNP-TV-Z]{25})*$'
        - name: events
          in: query
          description: Seqs, separated by commas. Lists their reasons, and their actors' addresses and current names.
          schema:
            type: string
            pattern: '^[0-9]{1,19}(,[0-9]{1,19})*$'
        - $ref: '#/components/parameters/limitParam'
        - $ref: '#/components/parameters/cursorParam'
      responses:
        '200':
          description: One page. An actor's name may be listed more than once.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/SaltPage'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
        '429':
          $ref: '#/components/responses/TooManyRequests'
  /v1/ledger/receipts/{seq}:
    parameters:
      - name: seq
        in: path
        required: true
        description: The number of the event.
        schema:
          $ref: '#/components/schemas/Seq'
    get:
      tags: [Proofs]
      operationId: getReceipt
      summary: Get a receipt for an event
      description: |
        Scope `events:read`, with the same limits as `/v1/ledger/entries/{seq}`. A self-contained file in the
        C2SP tlog-proof format, with the event (`extra`), its index, the inclusion proof and a checkpoint that
        satisfies `/v1/ledger/policy`. `keyledger audit verify-receipt` and `tools/verify_export.py` verify it.
      responses:
        '200':
          description: The receipt.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              description: How long the response can be cached.
              schema:
                type: string
          content:
            text/plain:
              schema:
                type: string
        '202':
          description: |
            The event is in the ledger, but no checkpoint that satisfies the policy covers it yet. This usually takes
            less than a second, and longer while a majority of a cluster is down.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              description: How long the response can be cached.
              schema:
                type: string
            Retry-After:
              $ref: '#/components/headers/RetryAfter'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '410':
          $ref: '#/components/responses/DetailsRemoved'
        '503':
          $ref: '#/components/responses/Unavailable'
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
  /tile/{path}:
    parameters:
      - name: path
        in: path
        required: true
        description: Can have several segments.
        schema:
          type: string
        example: 0/000.p/7
    get:
      tags: [Proofs]
      operationId: getTile
      summary: Get hash tiles and entry bundles, in the C2SP tlog-tiles format
      description: |
        `/tile/LEVEL/INDEX`, with `.p/WIDTH` added for a partial tile, and in the same way
        `/tile/entries/INDEX`. The index is written in groups of three digits, all but the last with an `x`:
        `x001/234` is 1234. Hash tiles need no authentication; entry bundles need the scope `events:read` and a
        key that is not bound to a workspace.

        If the retention rule has removed details, entry bundles are available from the event on that the header
        `X-Ledger-Minimum-Index` of a 404 response names. Hash tiles are never removed.
      responses:
        '200':
          description: The tile.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              description: How long the response can be cached.
              schema:
                type: string
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          description: There is no such tile, or the retention rule has removed entries of this bundle.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
            X-Ledger-Minimum-Index:
              description: The first event whose bundle is available; only if this one was removed.
              schema:
                $ref: '#/components/schemas/Seq'
          content:
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '405':
          $ref: '#/components/responses/MethodNotAllowed'

  /livez:
    get:
      tags: [Service]
      operationId: livez
      summary: Check that the process is running
      security: []
      responses:
        '200':
          $ref: '#/components/responses/Text'
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
  /readyz:
    get:
      tags: [Service]
      operationId: readyz
      summary: Check that the node can answer requests
      description: |
        Returns 503 if the node is starting, shutting down or in quarantine, or may lack revocations that other
        nodes have confirmed. With `verbose` the response has a `reason`.
        A light edge stays ready within `staleFor`, with the text `ready (stale)`.

        If the disk is nearly full, the node is still ready, and the text says so: `ready (disk low)` or `ready
        (disk critical)`. With `ready (disk stalled)`, a write has been unfinished for ten seconds.

        `/livez` and `/readyz` answer as soon as the process starts; loading a ledger can take minutes. Until
        then `/readyz` returns 503 (`starting`, or `{"ready":false,"checks":{"started":false}}`), and so do all
        other paths, with `Retry-After`.
      security: []
      parameters:
        - name: verbose
          in: query
          description: Return the individual checks as JSON, if `true` or without a value.
          allowEmptyValue: true
          schema:
            type: string
        - name: require
          in: query
          description: |
            With `current`, no stale node is ready. With `answers`, a stale node of any kind is ready while it still
            answers the checks of some workspace.
          schema:
            type: string
            enum: [current, answers]
      responses:
        '200':
          $ref: '#/components/responses/Readiness'
        '400':
          $ref: '#/components/responses/InvalidRequest'
        '503':
          $ref: '#/components/responses/Readiness'
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
  /metrics:
    get:
      tags: [Service]
      operationId: metrics
      summary: Get metrics in the Prometheus text format
      description: Key IDs are never used as labels.
      security: []
      responses:
        '200':
          $ref: '#/components/responses/Text'
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
  /version:
    get:
      tags: [Service]
      operationId: version
      summary: Get the version of the server
      security: []
      responses:
        '200':
          description: Name and version of the program.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Version'
        '405':
          $ref: '#/components/responses/MethodNotAllowed'
  /openapi.json:
    get:
      tags: [Service]
      operationId: openapi
      summary: Get this description
      security: []
      responses:
        '200':
          description: An OpenAPI 3.1 document.
          headers:
            X-Request-Id:
              $ref: '#/components/headers/RequestId'
            X-Ledger-Seq:
              $ref: '#/components/headers/LedgerSeq'
            Cache-Control:
              $ref: '#/components/headers/CacheControl'
          content:
            application/json:
              schema:
                type: object
                additionalProperties: true
        '405':
          $ref: '#/components/responses/MethodNotAllowed'

webhooks:
  api_key.created:
    post:
      tags: [Notices]
      operationId: onKeyCreated
      summary: A key was created
      description: |
        Imported keys and sessions of the console cause no notice.
      security: []
      parameters:
        - $ref: '#/components/parameters/messageIdParam'
        - $ref: '#/components/parameters/messageTimestampParam'
        - $ref: '#/components/parameters/messageSignatureParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/CreatedNotice'
      responses:
        2XX:
          $ref: '#/components/responses/NoticeAccepted'
  api_key.updated:
    post:
      tags: [Notices]
      operationId: onKeyUpdated
      summary: A key was changed
      description: |
        Its scopes or settings were changed, or its older tokens were ended. After a customer is closed or reopened,
        `changed` includes `closedAt`.
      security: []
      parameters:
        - $ref: '#/components/parameters/messageIdParam'
        - $ref: '#/components/parameters/messageTimestampParam'
        - $ref: '#/components/parameters/messageSignatureParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/UpdatedNotice'
      responses:
        2XX:
          $ref: '#/components/responses/NoticeAccepted'
  api_key.rotated:
    post:
      tags: [Notices]
      operationId: onKeyRotated
      summary: A key has a new token
      description: |
        The older tokens work until `olderValidUntil`.
      security: []
      parameters:
        - $ref: '#/components/parameters/messageIdParam'
        - $ref: '#/components/parameters/messageTimestampParam'
        - $ref: '#/components/parameters/messageSignatureParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/RotatedNotice'
      responses:
        2XX:
          $ref: '#/components/responses/NoticeAccepted'
  api_key.suspended:
    post:
      tags: [Notices]
      operationId: onKeySuspended
      summary: A key was suspended
      description: |
        Its checks are denied until it is resumed.
      security: []
      parameters:
        - $ref: '#/components/parameters/messageIdParam'
        - $ref: '#/components/parameters/messageTimestampParam'
        - $ref: '#/components/parameters/messageSignatureParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/SuspendedNotice'
      responses:
        2XX:
          $ref: '#/components/responses/NoticeAccepted'
  api_key.resumed:
    post:
      tags: [Notices]
      operationId: onKeyResumed
      summary: A key was resumed
      description: |
        It is no longer suspended.
      security: []
      parameters:
        - $ref: '#/components/parameters/messageIdParam'
        - $ref: '#/components/parameters/messageTimestampParam'
        - $ref: '#/components/parameters/messageSignatureParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ResumedNotice'
      responses:
        2XX:
          $ref: '#/components/responses/NoticeAccepted'
  api_key.revoked:
    post:
      tags: [Notices]
      operationId: onKeyRevoked
      summary: A key was revoked
      description: |
        By an administrator, by its owner, or because of a leak report.
      security: []
      parameters:
        - $ref: '#/components/parameters/messageIdParam'
        - $ref: '#/components/parameters/messageTimestampParam'
        - $ref: '#/components/parameters/messageSignatureParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/RevokedNotice'
      responses:
        2XX:
          $ref: '#/components/responses/NoticeAccepted'
  api_key.expiring:
    post:
      tags: [Notices]
      operationId: onKeyExpiring
      summary: A key expires soon
      description: |
        Sent 7 days and 1 day before, within an hour. If both are due, only the more urgent one is sent. A
        changed expiry is announced again.
      security: []
      parameters:
        - $ref: '#/components/parameters/messageIdParam'
        - $ref: '#/components/parameters/messageTimestampParam'
        - $ref: '#/components/parameters/messageSignatureParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ExpiringNotice'
      responses:
        2XX:
          $ref: '#/components/responses/NoticeAccepted'
  api_key.quota_reached:
    post:
      tags: [Notices]
      operationId: onKeyQuotaReached
      summary: A key has used most or all of its quota
      description: |
        Sent at 80 and at 100 percent. Each notice comes once, and again only after a new window, limit or credit.
        Leased units count as spent.

        The newest credit counts toward the total: with a limit of 10 and a credit of 1,000, the first notice comes
        when 202 units remain. If the quota allows overage, a third notice, with the field `overage`, says that this
        is used up too. It comes again if the cap is raised and reached again.
      security: []
      parameters:
        - $ref: '#/components/parameters/messageIdParam'
        - $ref: '#/components/parameters/messageTimestampParam'
        - $ref: '#/components/parameters/messageSignatureParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/QuotaReachedNotice'
      responses:
        2XX:
          $ref: '#/components/responses/NoticeAccepted'
  api_key.used_after_end:
    post:
      tags: [Notices]
      operationId: onKeyUsedAfterEnd
      summary: A token that no longer works is still in use
      description: |
        It was checked more than a minute after its end. Sent once a day (UTC) for each key.
      security: []
      parameters:
        - $ref: '#/components/parameters/messageIdParam'
        - $ref: '#/components/parameters/messageTimestampParam'
        - $ref: '#/components/parameters/messageSignatureParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/UsedAfterEndNotice'
      responses:
        2XX:
          $ref: '#/components/responses/NoticeAccepted'
  api_key.unused:
    post:
      tags: [Notices]
      operationId: onKeyUnused
      summary: An unused key will be suspended
      description: |
        Sent twice before `suspendUnusedAfter` suspends a key. A webhook gets it if `types` names it, or has
        all other `api_key.*` types.
      security: []
      parameters:
        - $ref: '#/components/parameters/messageIdParam'
        - $ref: '#/components/parameters/messageTimestampParam'
        - $ref: '#/components/parameters/messageSignatureParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/UnusedNotice'
      responses:
        2XX:
          $ref: '#/components/responses/NoticeAccepted'
  review.overdue:
    post:
      tags: [Notices]
      operationId: onReviewOverdue
      summary: An access review is still open after its due time
      description: |
        Sent once for each review, and only to webhooks that name this type.
      security: []
      parameters:
        - $ref: '#/components/parameters/messageIdParam'
        - $ref: '#/components/parameters/messageTimestampParam'
        - $ref: '#/components/parameters/messageSignatureParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ReviewOverdueNotice'
      responses:
        2XX:
          $ref: '#/components/responses/NoticeAccepted'
  identity.break_glass_used:
    post:
      tags: [Notices]
      operationId: onBreakGlassUsed
      summary: A break-glass key has made a change
      description: |
        Sent for each change by such a key or its sessions, to webhooks that name this type.
      security: []
      parameters:
        - $ref: '#/components/parameters/messageIdParam'
        - $ref: '#/components/parameters/messageTimestampParam'
        - $ref: '#/components/parameters/messageSignatureParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/BreakGlassNotice'
      responses:
        2XX:
          $ref: '#/components/responses/NoticeAccepted'
  ping:
    post:
      tags: [Notices]
      operationId: onPing
      summary: A test message
      description: |
        Sent by `:test`, and when all retries fail, to tell an outage from rejected notices. Answer it with 2xx.
      security: []
      parameters:
        - $ref: '#/components/parameters/messageIdParam'
        - $ref: '#/components/parameters/messageTimestampParam'
        - $ref: '#/components/parameters/messageSignatureParam'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/PingNotice'
      responses:
        2XX:
          $ref: '#/components/responses/NoticeAccepted'

components:
  securitySchemes:
    bearer:
      type: http
      scheme: bearer
      description: |
        The token of an administrator key or session, as `Authorization: Bearer TOKEN`. The server checks the caller's
        authority again when it records a change, so revoking a key also fails the changes that it has in progress. A
        session or sign-in link also ends when the session that created it signs out.
    basic:
      type: http
      scheme: basic
      description: |
        HTTP Basic authentication, with the token as the password or as the user name. Only `/v1/introspect` and
        `/v1/token` accept it. Other routes refuse it, because browsers resend such credentials without being asked.
    apiKey:
      type: apiKey
      in: header
      name: X-Api-Key
      description: The same token as for `bearer`, in the header `X-Api-Key`.
    caller:
      type: apiKey
      in: header
      name: X-Keyledger-Caller
      description: |
        A key of `system` with `keys:check` or `keys:verify`, for requests in which the other two headers carry the
        client's token.
    edgeToken:
      type: http
      scheme: bearer
      description: The token of an edge group. It works only below `/v1/edge/`.
    edgeSignature:
      type: apiKey
      in: header
      name: Keyledger-Edge
      description: The edge's run and public key, and its signature of the request.
    gitHubKey:
      type: apiKey
      in: header
      name: Github-Public-Key-Identifier
      description: Which of GitHub's keys has signed the body.
    gitHubSignature:
      type: apiKey
      in: header
      name: Github-Public-Key-Signature
      description: Signature of the body (ECDSA P-256 with SHA-256), as Base64 of DER.

  parameters:
    requireParam:
      name: X-Keyledger-Require
      in: header
      description: |
        With `current`, a node that would give a stale answer returns 503 `not_current` instead, and counts nothing.
        Whatever the workspace's `onStale` is, a node also declines an unknown token once half of its read lease has
        passed without a renewal, because it may lack new keys. Ask the other nodes then, and repeat the check without
        this header only if none of them is current. A gateway that also sends
        `X-Keyledger-Decline-With: 404` gets an empty 404 instead of that 503, which lets nginx keep its connection.
        `/v1/introspect` and `/v1/me` follow this header too.
      schema:
        type: string
        enum: [current, '']
      example: current
    listOrderParam:
      name: order
      in: query
      description: |
        `oldest` and `newest` sort by creation. The others ascend, or descend with `-`, and can't be used with `asOf`
        or in the portal. `name` ignores case and accents, and `quota` is the share that is used. An unused key counts
        as the earliest, no expiry as the latest, and no quota as the lowest. A cursor is valid only for its order.
      schema:
        type: string
        enum: [oldest, newest, name, -name, lastUsed, -lastUsed, expires, -expires, quota, -quota]
        default: oldest
    listHealthParam:
      name: health
      in: query
      description: Adds `health` to each key or account. Not with `asOf`.
      schema:
        type: boolean
    listCountsParam:
      name: counts
      in: query
      description: Adds `counts` to the page, which reads all matches. Not with `asOf`, or in the portal.
      schema:
        type: boolean
    listIdsParam:
      name: ids
      in: query
      description: Only those with these IDs, separated by commas.
      style: form
      explode: false
      schema:
        type: array
        minItems: 1
        maxItems: 100
        items:
          $ref: '#/components/schemas/KeyId'
    listQuotaUsedParam:
      name: quotaUsed
      in: query
      description: |
        Only those that have used at least this percentage of their own or their plan's quota. Below 100, it goes by the
        included units, and so finds customers in overage. 100 finds those who have nothing left. Not with `asOf`.
      schema:
        type: integer
        minimum: 1
        maximum: 100
    listRefusedParam:
      name: refused
      in: query
      description: Whether it has a `refusal` in its health, and is not revoked. Not with `asOf`.
      schema:
        type: boolean
    workspaceParam:
      name: workspace
      in: path
      required: true
      description: The slug of the workspace, such as `acme`.
      schema:
        $ref: '#/components/schemas/Slug'
    ownerParam:
      name: owner
      in: path
      required: true
      description: |
        Your ID of the customer, percent-encoded once. Don't let a proxy decode the path. `%3A` is always part of the
        owner: only a literal colon starts an action. Spaces around an owner are ignored, so append `%20` to `.` and
        `..`, which clients would otherwise remove from the path. Owners are case-sensitive.
      schema:
        type: string
        minLength: 1
        maxLength: 200
      example: customer-42
    planParam:
      name: slug
      in: path
      required: true
      description: The slug of the plan, such as `pro`.
      schema:
        $ref: '#/components/schemas/Slug'
    keyIdParam:
      name: id
      in: path
      required: true
      description: The ID of the key, which begins with `key_`. This is not its token.
      schema:
        $ref: '#/components/schemas/KeyId'
    edgeGroupIdParam:
      name: id
      in: path
      required: true
      description: The ID of an edge group.
      schema:
        $ref: '#/components/schemas/EdgeGroupId'
    edgeIdParam:
      name: id
      in: path
      required: true
      description: The ID of a light edge.
      schema:
        $ref: '#/components/schemas/EdgeId'
    reviewIdParam:
      name: id
      in: path
      required: true
      description: The ID of the review.
      schema:
        $ref: '#/components/schemas/ReviewId'
    webhookIdParam:
      name: id
      in: path
      required: true
      description: The ID of the webhook.
      schema:
        $ref: '#/components/schemas/WebhookId'
    messageIdParam:
      name: webhook-id
      in: header
      required: true
      description: '`evt_` and the `id` of the event, the same in every attempt. Each ping has a new one.'
      schema:
        type: string
    messageTimestampParam:
      name: webhook-timestamp
      in: header
      required: true
      description: Time of this attempt, in seconds since the Unix epoch.
      schema:
        type: integer
        format: int64
    messageSignatureParam:
      name: webhook-signature
      in: header
      required: true
      description: |
        `v1,` and the Base64 of HMAC-SHA256 over `ID.TIMESTAMP.BODY`. The key is the webhook's secret after
        `whsec_`, decoded from Base64. During the grace period of a rotation, a space and a second signature follow.
      schema:
        type: string
    scopesParam:
      name: scopes
      in: path
      required: true
      description: |
        The scopes that the request needs, separated by commas, or `-` for none. The key must have all of them.
      schema:
        type: string
      example: leads:read,leads:write
    limitParam:
      name: limit
      in: query
      description: Maximum number of items to return.
      schema:
        type: integer
        minimum: 1
        maximum: 1000
        default: 100
    deniedChecksParam:
      name: denied
      in: query
      description: List only denied checks.
      schema:
        type: boolean
        default: false
    checksSinceParam:
      name: since
      in: query
      description: List only what happened at this time or later.
      schema:
        $ref: '#/components/schemas/TimeParameter'
    cursorParam:
      name: cursor
      in: query
      description: The `nextCursor` of the previous page. Omit it, or leave it empty, for the first page.
      schema:
        type: string
    resourceParam:
      name: resource
      in: query
      description: The object that the access is for, as `kind/id`, such as `agent/42`.
      schema:
        type: string
        pattern: ^[A-Za-z0-9._-]{1,64}/.+$
      example: agent/42
    asOfParam:
      name: asOf
      in: query
      description: |
        Return the state as it was after an event, or at a time. Give the event's `seq`, a time (RFC 3339), a date
        (which means its start), or a distance: `24h` and `-24h` both mean 24 hours ago. A number beyond the newest
        event is a Unix time if that lies between the first event and now, and otherwise gets 400. A node that lags
        catches up first, or returns 503 `stale`. A time in the future shows the state if nothing changes until then.
        `1042@2027-01-01T00:00:00Z` is the state after event 1042, evaluated at that time; use this form to get the
        same state on all pages.
      schema:
        type: string
      examples:
        seq:
          value: '1042'
        time:
          value: '2026-11-21T20:53:04Z'
        relative:
          value: -24h
        date:
          value: '2026-11-21'
        judged:
          value: 1042@2027-01-01T00:00:00Z
    idempotencyKeyParam:
      name: Idempotency-Key
      in: header
      description: |
        A value that you choose for this change, such as a UUID. If you repeat the request with it within 24 hours,
        the change is made only once. It has 1 to 255 visible ASCII characters. A string of 1 to 255 characters in
        double quotes (RFC 8941) is the same key as its content.
      schema:
        type: string
        minLength: 1
      example: order-42
    keyHeaderParam:
      name: X-Keyledger-Key-Header
      in: header
      description: |
        Name of the header that holds the client's token, if another of these headers holds a value of the
        application. `Authorization` must contain `Bearer TOKEN`, any other header only the token. Default:
        `Authorization` or `X-Api-Key`. The places in the workspace's `tokenFrom` are read in either case.
      schema:
        type: string
      example: X-Api-Key
    ifMatchParam:
      name: If-Match
      in: header
      description: |
        Make the change only if the record still has this revision, in quotes, as `ETag` returns it. Otherwise the
        response is 412. If you list several, separated by commas, any of them matches. `*` matches every revision,
        like omitting the header. Weak tags never match.
      schema:
        type: string
      example: '"7"'

  headers:
    RequestId:
      description: |
        The ID of the request, as in the server's log. It is the request's own `X-Request-Id`, the trace ID of a
        change, or a new one.
      required: true
      schema:
        type: string
        pattern: ^[A-Za-z0-9._-]{1,128}$
    LedgerSeq:
      description: The newest event that the response is guaranteed to reflect.
      required: true
      schema:
        $ref: '#/components/schemas/Seq'
    CacheControl:
      description: The response must not be cached.
      schema:
        type: string
        const: no-store
    ETag:
      description: The revision, in quotes. Checks don't change it, so reads ignore `If-None-Match`.
      schema:
        type: string
        pattern: ^"[0-9]+"$
    Location:
      description: URL path of the new resource.
      schema:
        type: string
    IdempotentReplayed:
      description: '`true` if this repeats an earlier response.'
      schema:
        type: string
        const: 'true'
    RefundedEarlier:
      description: |
        How many of the refunded units were used before the current quota window or billing period.
        Omitted if there are none, and in a repeated response.
      schema:
        type: integer
        minimum: 1
    DetailsFrom:
      description: |
        From this event on, the response is complete. Details of earlier checks, or of earlier reads of the
        history, were removed by the retention rule. Omitted if nothing is missing.
      schema:
        $ref: '#/components/schemas/Seq'
    Stale:
      description: |
        Present if the node may lack recent changes. It is the number of milliseconds in which other nodes may have
        confirmed changes that this one lacks, or `unknown` if it has had no contact with the cluster since it
        started.
      schema:
        type: string
        pattern: '^([0-9]+|unknown)$'
    RetryAfter:
      description: Seconds to wait; with 429, until all limits have room. Omitted if waiting does not help.
      schema:
        type: integer
    Allow:
      description: Methods that the path supports.
      schema:
        type: string
    WwwAuthenticate:
      description: 'As in RFC 6750: `error` says what is wrong with the token, `scope` which scope is missing.'
      schema:
        type: string
      example: Bearer realm="keyledger", error="insufficient_scope", scope="keys:write"
    EncodedText:
      description: Percent-encoded UTF-8; empty if not set.
      schema:
        type: string
    KeyIdHeader:
      description: The ID of the key that the token belongs to.
      schema:
        $ref: '#/components/schemas/KeyId'
    KeyScopes:
      description: The scopes of the key, comma-separated.
      schema:
        type: string
    DenialSeq:
      description: |
        The newest event that the denial is guaranteed to reflect. `/v1/ext-authz` omits it if the workspace's error
        body has no `{code}`.
      schema:
        $ref: '#/components/schemas/Seq'
    DenialCause:
      description: |
        Present if the request has `X-Keyledger-Want-Cause`, and the message names a cause beyond the code. Pass it
        unchanged to `/v1/errors/{workspace}/{code}`.
      schema:
        type: string
    DenialCodeHeader:
      description: Why the check was denied. `/v1/ext-authz` omits it if the workspace's error body has no `{code}`.
      schema:
        $ref: '#/components/schemas/DenialCode'
    RateLimitLimit:
      description: |
        Maximum number of checks in a window. With 429 it is the limit that was exceeded, which can be a
        quota or a limit of the account. Omitted if there is no such limit.
      schema:
        type: integer
    RateLimitRemaining:
      description: |
        What is left of the limit in `X-RateLimit-Limit`. For an allowed check, that is the rate limit of the key or
        of its customer, whichever has fewer checks left.
      schema:
        type: integer
    RateLimitReset:
      description: End of the window, in seconds since the Unix epoch. Omitted if it never ends.
      schema:
        type: integer
        format: int64
    RateLimitPolicy:
      description: |
        The limits of the key, in the format of draft-ietf-httpapi-ratelimit-headers: `default` counts requests,
        `quota` counts units, and `account` and `account-quota` are the same for its account. A named limit that
        applied appears under its own name. A quota has no `w` if it never resets, or if it has a calendar window.

        A quota's `q`, and its `r` in `RateLimit`, include its overage. A quota with unlimited overage is left out. At
        most eight limits are listed, to fit a gateway's buffers; the named ones with the most checks left are omitted
        first. A 401 has none of these headers, so that the holder of a revoked token can't watch the balance.
      schema:
        type: string
      example: '"default";q=300;w=60, "quota";q=10000;w=2592000'
    RateLimit:
      description: |
        What remains of each limit, in the format of draft-ietf-httpapi-ratelimit-headers. A quota that never
        resets has no `t`, and a debt is shown as 0.
      schema:
        type: string
      example: '"default";r=275;t=30, "quota";r=9990;t=835740'
    AllowOrigin:
      description: |
        The origin of the request, if some key of the workspace that is not revoked has it in `allowedOrigins`.
        It lets the script of a web page read the denial.
      schema:
        type: string
    ExposeHeaders:
      description: The headers that a script may read. Sent with `Access-Control-Allow-Origin`.
      schema:
        type: string
    VaryOrigin:
      description: '`Origin`. Sent with `Access-Control-Allow-Origin`.'
      schema:
        type: string

  requestBodies:
    OptionalRemarks:
      required: false
      content:
        application/json:
          schema:
            unevaluatedProperties: false
            $ref: '#/components/schemas/Remarks'

  responses:
    InvalidRequest:
      description: The request is invalid. `detail` describes the first error, `errors` lists all of them.
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/LedgerSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    Unauthenticated:
      description: The token is missing or not valid.
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/LedgerSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
        WWW-Authenticate:
          $ref: '#/components/headers/WwwAuthenticate'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    Forbidden:
      description: The caller's key lacks the required scope, or is limited to another workspace or resource.
      headers:
        WWW-Authenticate:
          $ref: '#/components/headers/WwwAuthenticate'
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/LedgerSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    NotFound:
      description: The resource does not exist.
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/LedgerSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    ProofExpired:
      description: |
        `proof_expired`: retention or a restore has removed events that the proof needs. Start again without
        `cursor`.
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/LedgerSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    DetailsRemoved:
      description: |
        `details_removed`: the retention rule has removed the details of this event. `removedBy` is the event
        that records the removal, and `time` is the time of the removed event.
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/LedgerSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    MethodNotAllowed:
      description: The path does not support this method.
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/LedgerSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
        Allow:
          $ref: '#/components/headers/Allow'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    Conflict:
      description: The request conflicts with the current state; `rule` has the reason.
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/LedgerSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    PreconditionFailed:
      description: The revision in `If-Match` is out of date. Nothing was changed.
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/LedgerSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    TooLarge:
      description: The request, or the response to it, is too large.
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/LedgerSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    UnsupportedMediaType:
      description: The content type of the body is not supported.
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/LedgerSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    IdempotencyMismatch:
      description: The `Idempotency-Key` was already used with a different request body.
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/LedgerSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    TooManyRequests:
      description: The caller's own limit is exceeded, or a token's slow hash couldn't be computed yet (`hashing_busy`).
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/LedgerSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
        Retry-After:
          $ref: '#/components/headers/RetryAfter'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    PepperMissing:
      description: |
        `pepper_missing`: the token may belong to a key that was imported with HMAC-SHA-256, and this node's
        `import.pepper_file` lacks the pepper. Deny the request. A request to revoke tokens has revoked those
        that it did find. Any other code means an internal error.
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/LedgerSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    Unavailable:
      description: |
        `unavailable`: the server can't handle the request now, and nothing was changed. `stale`: the node is not as
        new as requested, or may lack a revocation. `outcome_unknown`: the change may or may not have been made; a
        single node returns this only while its disk has stalled.
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/LedgerSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
        Retry-After:
          $ref: '#/components/headers/RetryAfter'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    DiskLow:
      description: |
        `disk_low`: the disk is nearly full, so nothing new can be created. In a cluster, this refers to the
        leader's disk and to those of a majority of the voters. Existing keys can still be checked, changed and
        revoked. It works again when there is more space.
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/LedgerSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    Allowed:
      description: |
        The token is valid for the request. The response has no body, and always all of the `X-Key-` headers.
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/LedgerSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
        X-Key-Id:
          $ref: '#/components/headers/KeyIdHeader'
        X-Key-Owner:
          $ref: '#/components/headers/EncodedText'
          description: The key's owner, as percent-encoded UTF-8. Empty if it has none.
        X-Key-Environment:
          $ref: '#/components/headers/EncodedText'
          description: The key's environment, such as `live`.
        X-Key-Scopes:
          $ref: '#/components/headers/KeyScopes'
        X-Key-Name:
          $ref: '#/components/headers/EncodedText'
          description: The key's name, as percent-encoded UTF-8. Empty if it has none.
        X-Key-Plan:
          $ref: '#/components/headers/EncodedText'
          description: |
            The slug of the plan of the key's customer, or else of its account or of the key itself. Empty without a
            plan.
        X-Key-Workspace:
          $ref: '#/components/headers/EncodedText'
          description: The slug of the key's workspace.
        X-RateLimit-Limit:
          $ref: '#/components/headers/RateLimitLimit'
        X-RateLimit-Remaining:
          $ref: '#/components/headers/RateLimitRemaining'
        X-RateLimit-Reset:
          $ref: '#/components/headers/RateLimitReset'
        RateLimit-Policy:
          $ref: '#/components/headers/RateLimitPolicy'
        RateLimit:
          $ref: '#/components/headers/RateLimit'
    Denied401:
      description: |
        The token is missing or not valid. Body and content type follow the error format of the workspace. The
        response has no limit headers, even if the key is known.
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/DenialSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
        X-Keyledger-Code:
          $ref: '#/components/headers/DenialCodeHeader'
        X-Keyledger-Cause:
          $ref: '#/components/headers/DenialCause'
        WWW-Authenticate:
          $ref: '#/components/headers/WwwAuthenticate'
        Access-Control-Allow-Origin:
          $ref: '#/components/headers/AllowOrigin'
        Access-Control-Expose-Headers:
          $ref: '#/components/headers/ExposeHeaders'
        Vary:
          $ref: '#/components/headers/VaryOrigin'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
        '*/*':
          schema:
            description: Any JSON, as defined by the workspace.
    Denied403:
      description: |
        The token is valid, but not for this request. Body and content type follow the error format of the
        workspace.
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/DenialSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
        X-Keyledger-Code:
          $ref: '#/components/headers/DenialCodeHeader'
        X-Keyledger-Cause:
          $ref: '#/components/headers/DenialCause'
        WWW-Authenticate:
          $ref: '#/components/headers/WwwAuthenticate'
        X-RateLimit-Limit:
          $ref: '#/components/headers/RateLimitLimit'
        X-RateLimit-Remaining:
          $ref: '#/components/headers/RateLimitRemaining'
        X-RateLimit-Reset:
          $ref: '#/components/headers/RateLimitReset'
        RateLimit-Policy:
          $ref: '#/components/headers/RateLimitPolicy'
        RateLimit:
          $ref: '#/components/headers/RateLimit'
        Access-Control-Allow-Origin:
          $ref: '#/components/headers/AllowOrigin'
        Access-Control-Expose-Headers:
          $ref: '#/components/headers/ExposeHeaders'
        Vary:
          $ref: '#/components/headers/VaryOrigin'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
        '*/*':
          schema:
            description: Any JSON, as defined by the workspace.
    Denied429:
      description: |
        A rate limit or quota of the key or its account is exceeded. Body and content type follow the error format
        of the workspace.
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/DenialSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
        X-Keyledger-Code:
          $ref: '#/components/headers/DenialCodeHeader'
        X-Keyledger-Cause:
          $ref: '#/components/headers/DenialCause'
        Retry-After:
          $ref: '#/components/headers/RetryAfter'
        X-RateLimit-Limit:
          $ref: '#/components/headers/RateLimitLimit'
        X-RateLimit-Remaining:
          $ref: '#/components/headers/RateLimitRemaining'
        X-RateLimit-Reset:
          $ref: '#/components/headers/RateLimitReset'
        RateLimit-Policy:
          $ref: '#/components/headers/RateLimitPolicy'
        RateLimit:
          $ref: '#/components/headers/RateLimit'
        Access-Control-Allow-Origin:
          $ref: '#/components/headers/AllowOrigin'
        Access-Control-Expose-Headers:
          $ref: '#/components/headers/ExposeHeaders'
        Vary:
          $ref: '#/components/headers/VaryOrigin'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
        '*/*':
          schema:
            description: Any JSON, as defined by the workspace.
    NoticeAccepted:
      description: The notice is delivered. Any other status is a failure, including redirects, and it is retried.
    Readiness:
      description: The status.
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/LedgerSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
      content:
        text/plain:
          schema:
            type: string
        application/json:
          schema:
            $ref: '#/components/schemas/ReadinessChecks'
    Text:
      description: Plain text.
      headers:
        X-Request-Id:
          $ref: '#/components/headers/RequestId'
        X-Ledger-Seq:
          $ref: '#/components/headers/LedgerSeq'
        Cache-Control:
          $ref: '#/components/headers/CacheControl'
      content:
        text/plain:
          schema:
            type: string

  schemas:
    Seq:
      type: integer
      format: int64
      minimum: 0
      description: The number of an event in the ledger. Later events have higher numbers.
    Time:
      type: string
      format: date-time
      description: A time in the format of RFC 3339. Responses use UTC with milliseconds.
      examples: ['2026-11-21T20:53:04.123Z']
    TimeOrNull:
      type: [string, 'null']
      description: A time in the format of RFC 3339, or null. Responses use UTC with milliseconds.
      format: date-time
    TimeToSet:
      type: [string, 'null']
      description: |
        A time in the format of RFC 3339, a date (which means its start in UTC), or a relative time: `30d` and `+30d`
        are 30 days from now.
      examples: ['2030-01-01T00:00:00Z', '2030-01-01', 30d]
    TimeParameter:
      type: string
      description: |
        RFC 3339, a date, or a relative time: `%2B7d` is in the future, `-24h` in the past. Without a sign,
        `24h` is in the past, except in `expiresBefore`. A date means its start, except in `until`, which
        includes the whole day.
      examples: [-24h, 24h, '2026-12-22']
    BackupBase:
      type: object
      description: |
        What the caller already has, for an incremental backup. Other fields are ignored, and so is a body of another
        kind.
      properties:
        have:
          type: [array, 'null']
          description: Files that the caller has from earlier backups.
          maxItems: 50000
          items:
            $ref: '#/components/schemas/BackupFile'
        after:
          type: [object, 'null']
          description: The previous backup's number of events, and its `X-Backup-Root`.
          additionalProperties: false
          required: [events, root]
          properties:
            events:
              type: integer
              description: The number of events in the previous backup.
              format: int64
              minimum: 0
              maximum: 9007199254740991
            root:
              type: string
              description: The `X-Backup-Root` of the previous backup, in hexadecimal.
              pattern: ^[0-9a-fA-F]{64}$
    BackupFile:
      type: object
      additionalProperties: false
      required: [name, bytes, crc32c, sha256]
      properties:
        name:
          type: string
          description: The file's name in the earlier backup.
          minLength: 1
          maxLength: 100
          examples: [ledger/000031.sst]
        bytes:
          type: integer
          description: The file's size in bytes.
          format: int64
          minimum: 0
          maximum: 8589934591
        crc32c:
          type: integer
          description: The CRC-32C of the file's content, by which the server recognizes it.
          format: int64
          minimum: 0
          maximum: 4294967295
        sha256:
          type: string
          description: The SHA-256 of the file's content in hexadecimal, for the new backup's manifest.
          pattern: ^[0-9a-fA-F]{64}$
    BackupConfirmation:
      type: object
      additionalProperties: false
      properties:
        every:
          type: [string, 'null']
          description: The time between backups, from 1s to 7d, for `keyledger_backup_interval_seconds`.
          pattern: ^[0-9]+(ms|s|m|h|d)$
          examples: [5m]
        keepSchedule:
          type: [boolean, 'null']
          description: Without `every`, keeps the known time between backups, as for a backup by hand.
    Duration:
      type: string
      description: |
        A length of time: a whole number followed by `ms`, `s`, `m`, `h` or `d`, such as `15m`.
      pattern: ^[0-9]+(ms|s|m|h|d)$
      examples: [15m]
    Window:
      type: string
      description: |
        The length of each window, from one second to 366 days: a whole number followed by `s`, `m`, `h` or `d`, such
        as `1m`.
      pattern: ^[1-9][0-9]{0,7}[smhd]$
      examples: [1m, 30d]
    QuotaWindow:
      type: string
      description: |
        How often a quota refills. `day`, `week`, `month` and `year` follow the calendar in the quota's time zone. A
        fixed length, such as `1h` or `30d`, is aligned to the Unix epoch, and can be from one second to 366 days. In
        a request, `never` is the same as null: the quota never resets, even if its plan has a window. Responses show
        `never` as null.
      pattern: ^(day|week|month|year|never|[1-9][0-9]{0,7}[smhd])$
      examples: [month, 30d]
    Overdraft:
      type: [integer, 'null']
      format: int64
      minimum: 0
      maximum: 1000000000
      description: |
        How many units each node may allow before it reports them, so that checks don't wait for the leader. In
        return, the limit can be exceeded by one overdraft for each node, and `remaining` can lag by a report
        interval. Default: 0, which keeps the quota exact. It can't be combined with `lease`, or used for keys of
        `system`.
    Anchor:
      type: [integer, string, 'null']
      description: |
        The day on which a calendar window starts: 1 to 31 for a `month`, a weekday such as `sunday` for a `week`,
        and `MM-DD` for a `year`. A shorter month uses its last day. Requests may also give a date or an RFC 3339
        time on such a day. Responses omit the default: the first of the month, Monday, or January 1.

        `Sun`, `17th` and `last` are accepted too. Numbered weekdays and dates such as `03/04` are refused, because
        they differ between countries. An update keeps the anchor unless it changes `window`, and null restores the
        default. An admin key with a quota can't choose another anchor for admin keys, which would refill them
        early.
      examples: [17, sunday, '03-17']
    TimeZone:
      type: [string, 'null']
      description: |
        The IANA time zone in which a calendar window starts, such as `Europe/Madrid`. It follows daylight saving
        time. Windows of a fixed length have none. Default: `UTC`.
      maxLength: 64
      pattern: ^[A-Z][A-Za-z0-9_+-]*(/[A-Za-z0-9_+-]+){0,2}$
      examples: [Europe/Madrid]
    Slug:
      type: string
      description: A short, permanent name for use in URLs, made of lowercase letters, digits and hyphens.
      pattern: ^[a-z0-9]([a-z0-9-]{0,62}[a-z0-9])?$
    Tag:
      type: string
      description: A part of a token, made of up to 16 lowercase letters and digits.
      pattern: ^[a-z0-9]{1,16}$
    Name:
      type: string
      description: An identifier of up to 64 letters, digits, dots, underscores and hyphens.
      pattern: ^[A-Za-z0-9._-]{1,64}$
    KeyId:
      type: string
      description: |
        The ID of a key, account, customer, person or workload: `key_` and a UUIDv7 as 26 characters of Crockford's
        Base32.
      pattern: ^key_[0-7][0-9A-HJKMNP-TV-Za-hjkmnp-tv-z]{25}$
      examples: [key_01ARZ3NDEKTSV4RRFFQ69G5FAV]
    Digest:
      type: string
      description: The SHA-256 of the whole token, as `sha256:` and 64 hexadecimal digits.
      pattern: ^sha256:[0-9A-Fa-f]{64}$
    Scope:
      type: string
      description: Something that a key may do, as `resource:action`. The only wildcards are `resource:*` and `*`.
      maxLength: 128
      pattern: ^(\*|[A-Za-z0-9._-]+:(\*|[A-Za-z0-9._-]+))$
      examples: ['leads:read']
    ScopeList:
      type: string
      description: Scopes, comma-separated.
      pattern: ^(\*|[A-Za-z0-9._-]+:(\*|[A-Za-z0-9._-]+))(,(\*|[A-Za-z0-9._-]+:(\*|[A-Za-z0-9._-]+)))*$
      examples: ['leads:read,leads:write']
    Scopes:
      type: array
      description: A list of scopes, such as `["leads:read", "leads:write"]`.
      maxItems: 100
      items:
        $ref: '#/components/schemas/Scope'
    NextCursor:
      type: [string, 'null']
      description: Pass this as `cursor` to get the next page. It is null on the last page.
    Reason:
      type: [string, 'null']
      description: Why you make the change. It is recorded in the event, for whoever reads the history later.
      minLength: 1
      maxLength: 1000
    Force:
      type: [boolean, 'null']
      description: |
        Make the change even if no administrator key would remain. Default: false.
    RefuseWarnings:
      type: [boolean, 'null']
      description: |
        If the change would get a warning about its effect on bills or access, don't make it, and respond 409 with
        the rule `has_warnings`. Default: false.
    Remarks:
      type: object
      properties:
        reason:
          $ref: '#/components/schemas/Reason'
        force:
          $ref: '#/components/schemas/Force'
        refuseWarnings:
          $ref: '#/components/schemas/RefuseWarnings'
          x-omitempty: true
    RateLimit:
      type: object
      description: |
        At most `limit` checks in each window, regardless of their cost. Windows have a fixed length, aligned to
        the Unix epoch.
      required: [limit, window]
      additionalProperties: false
      properties:
        limit:
          type: integer
          description: The number of checks that are allowed in each window.
          minimum: 1
          maximum: 1000000000
        window:
          $ref: '#/components/schemas/Window'
    Quota:
      type: object
      description: |
        At most `limit` units in each window or, with the window `never`, in the lifetime of the key. A quota
        without a window takes the plan's, or else never resets. The limit is
        exact, even across restarts and rotations, unless there is an `overdraft`.
      required: [limit]
      additionalProperties: false
      not:
        required: [lease]
        properties:
          lease:
            const: true
        anyOf:
          - required: [limit]
            properties:
              limit:
                exclusiveMaximum: 1000
          - required: [overdraft]
            properties:
              overdraft:
                type: integer
                minimum: 1
      properties:
        limit:
          type: integer
          description: The number of units that can be used in each window, or in all if the quota never resets.
          format: int64
          minimum: 0
          maximum: 1000000000000000
        window:
          description: |
            How often the quota refills: `day`, `week`, `month`, `year`, or a fixed length such as `1h`. With `never`
            or null, it never resets. If you omit it, the quota takes the plan's window, or else never resets.
          oneOf:
            - $ref: '#/components/schemas/QuotaWindow'
            - type: 'null'
        timeZone:
          $ref: '#/components/schemas/TimeZone'
          x-omitempty: true
        anchor:
          $ref: '#/components/schemas/Anchor'
          x-omitempty: true
        overdraft:
          $ref: '#/components/schemas/Overdraft'
          x-omitempty: true
        overage:
          $ref: '#/components/schemas/Overage'
          x-omitempty: true
        lease:
          type: [boolean, 'null']
          description: |
            Let nodes lease units of the quota in advance, so that most checks need neither a commit nor the
            leader. Default: false. For limits of at least 1,000. The limit is never exceeded. Leased units
            count as used until the node returns them, which it does within a minute of the last check, and when
            it stops. So `quota_exceeded` can be returned while other nodes hold a few last units, and the units
            of a node that fails are lost until the window ends. `remaining` does not include leased units,
            except those of the node that answers a check.
    QuotaState:
      type: object
      description: A quota, and what is left of it.
      required: [limit, window, remaining, resetsAt]
      properties:
        limit:
          type: integer
          description: The number of units that can be used in each window, or in all if the quota never resets.
          format: int64
        window:
          description: |
            How often the quota refills: `day`, `week`, `month`, `year`, or a fixed length such as `1h`. Null if it
            never resets.
          oneOf:
            - $ref: '#/components/schemas/QuotaWindow'
            - type: 'null'
        timeZone:
          type: string
          description: The IANA time zone in which the window starts. Only calendar windows have one.
        anchor:
          $ref: '#/components/schemas/Anchor'
          x-omitempty: true
        remaining:
          type: integer
          format: int64
          description: |
            The units that are left of the limit, plus credits. It stays at 0 during overage, and is negative if a
            charge took more than all of these.
        resetsAt:
          $ref: '#/components/schemas/TimeOrNull'
          description: When the current window ends and the quota refills. Null if it never resets.
        credits:
          type: integer
          format: int64
          description: The credits that are left, or a debt if negative. Omitted if 0.
        overdraft:
          type: integer
          format: int64
          description: How many units each node may allow before it reports them. Omitted if 0.
        overage:
          description: The overage in force, which the customer's cap on `cost` may lower. Omitted if the quota has none.
          $ref: '#/components/schemas/Overage'
          x-omitempty: true
        overageUsed:
          type: integer
          format: int64
          description: The units beyond the limit and the credits in the current window. Present with `overage`.
        lease:
          type: boolean
          description: True if nodes reserve units of the quota in advance. Omitted otherwise.
    MeterName:
      type: string
      description: The name of a meter, such as `emails`.
      pattern: ^[A-Za-z][A-Za-z0-9_.-]{0,39}$
      examples: [emails]
    Meter:
      type: object
      description: One thing that you count separately, such as emails.
      additionalProperties: false
      properties:
        scopes:
          description: |
            A check that requires one of these scopes counts its `cost` on this meter, unless its `meters` give
            another amount. This is how checks from a gateway reach a meter.
          oneOf:
            - $ref: '#/components/schemas/Scopes'
            - type: 'null'
          x-omitempty: true
    MeterUnits:
      type: [object, 'null']
      description: |
        The number of units for each meter, such as `{"emails": 3}`. The built-in meters `checks` and `cost` can't be
        named.
      maxProperties: 8
      propertyNames:
        pattern: ^[A-Za-z][A-Za-z0-9_.-]{0,39}$
      additionalProperties:
        type: integer
        format: int64
        minimum: 0
        maximum: 1000000000
    Overage:
      type: [integer, string, 'null']
      description: |
        How many units checks may use in each window after the limit and the credits are spent, or `unlimited`.
        Statements show these units separately, so that you can bill them. Only plans and customers can have it, and
        of a meter's quotas only the one with the longest window. In a `quota`, it needs ledger format 7, and its first
        use moves the ledger there; so does a customer's own 0, which replaces their plan's overage. Default: 0.

        With `unlimited`, the quota can't deny a check, so checks don't wait for the leader. A customer's own `limit`
        keeps the plan's overage.
      minimum: 0
      maximum: 1000000000000000
      pattern: ^unlimited$
      examples: [200000, unlimited]
    OverageCaps:
      type: [object, 'null']
      description: |
        The customer's own cap on overage, for each meter. The overage in force is the lower of this cap and the
        quota's `overage`. The cap on `cost` applies to `quota`. A cap doesn't undo overage that is already used.
      maxProperties: 128
      propertyNames:
        pattern: ^[A-Za-z][A-Za-z0-9_.-]{0,39}$
      additionalProperties:
        type: [integer, 'null']
        format: int64
        minimum: 0
        maximum: 1000000000000000
    NamedLimit:
      type: object
      description: |
        A rate limit or quota on one meter. `per` and `except` are only for rates; `timeZone`, `anchor`, `overdraft`
        and `overage` only for quotas. The customer's `billingAnchor` takes priority over `anchor`.
      required: [kind, meter, limit, window]
      properties:
        kind:
          type: string
          description: |
            A `rate` protects your service, and denies checks with `rate_limited`. A `quota` limits what you sell, and
            denies them with `quota_exceeded`.
          enum: [rate, quota]
        meter:
          description: |
            The meter whose units are limited: one of the workspace's, `checks` or `cost`.
          $ref: '#/components/schemas/MeterName'
        limit:
          description: The number of units that are allowed in each window. For a rate, it is from 1 to 1,000,000,000.
          type: integer
          format: int64
          minimum: 0
          maximum: 1000000000000000
        window:
          description: |
            The length of each window, such as `1m`. A quota can also have `day`, `week`, `month`, `year` or `never`.
          type: string
          pattern: ^(day|week|month|year|never|[1-9][0-9]{0,7}[smhd])$
        per:
          description: |
            Only for a rate. `customer` (the default) counts all of a customer's keys together, and `key` counts each
            one separately.
          type: [string, 'null']
          pattern: ^(customer|key)$
          x-omitempty: true
        except:
          description: Only for a rate. Checks that count on one of these meters are exempt from it.
          type: [array, 'null']
          maxItems: 8
          items:
            $ref: '#/components/schemas/MeterName'
          x-omitempty: true
        timeZone:
          $ref: '#/components/schemas/TimeZone'
          x-omitempty: true
        anchor:
          $ref: '#/components/schemas/Anchor'
          x-omitempty: true
        overdraft:
          $ref: '#/components/schemas/Overdraft'
          x-omitempty: true
        overage:
          $ref: '#/components/schemas/Overage'
          x-omitempty: true
    NamedLimitPatch:
      type: object
      description: Fields of a `NamedLimit`. Null restores the default, or for a customer the plan's value.
      properties:
        kind:
          type: [string, 'null']
          description: |
            A `rate` protects your service, and denies checks with `rate_limited`. A `quota` limits what you sell, and
            denies them with `quota_exceeded`.
          pattern: ^(rate|quota)$
          x-omitempty: true
        meter:
          description: |
            The meter whose units are limited: one of the workspace's, `checks` or `cost`.
          oneOf:
            - $ref: '#/components/schemas/MeterName'
            - type: 'null'
          x-omitempty: true
        limit:
          type: [integer, 'null']
          description: The number of units that are allowed in each window. For a rate, it is from 1 to 1,000,000,000.
          format: int64
          minimum: 0
          maximum: 1000000000000000
          x-omitempty: true
        window:
          type: [string, 'null']
          description: |
            The length of each window, such as `1m`. A quota can also have `day`, `week`, `month`, `year` or `never`.
          pattern: ^(day|week|month|year|never|[1-9][0-9]{0,7}[smhd])$
          x-omitempty: true
        per:
          description: |
            Only for a rate. `customer` (the default) counts all of a customer's keys together, and `key` counts each
            one separately.
          type: [string, 'null']
          pattern: ^(customer|key)$
          x-omitempty: true
        except:
          description: Only for a rate. Checks that count on one of these meters are exempt from it.
          type: [array, 'null']
          maxItems: 8
          items:
            $ref: '#/components/schemas/MeterName'
          x-omitempty: true
        timeZone:
          $ref: '#/components/schemas/TimeZone'
          x-omitempty: true
        anchor:
          $ref: '#/components/schemas/Anchor'
          x-omitempty: true
        overdraft:
          $ref: '#/components/schemas/Overdraft'
          x-omitempty: true
        overage:
          $ref: '#/components/schemas/Overage'
          x-omitempty: true
    NamedLimits:
      type: [object, 'null']
      description: |
        Rate limits and quotas on meters, by a name of your choice. Each meter can have at most 4. Only customers can
        have a plan with named limits. Omitted if empty.
      maxProperties: 128
      propertyNames:
        pattern: ^[A-Za-z][A-Za-z0-9_.-]{0,39}$
      additionalProperties:
        $ref: '#/components/schemas/NamedLimit'
    NamedLimitPatches:
      type: [object, 'null']
      description: |
        Changes to named limits, by name. Each is merged field by field with the limit of that name, and null removes
        an entry.
      propertyNames:
        pattern: ^[A-Za-z][A-Za-z0-9_.-]{0,39}$
      additionalProperties:
        oneOf:
          - $ref: '#/components/schemas/NamedLimitPatch'
          - type: 'null'
    NamedLimitUse:
      type: object
      properties:
        used:
          description: The meter's usage in the current window.
          type: integer
          format: int64
        remaining:
          description: What is left of the limit, plus credits. Negative in a debt.
          type: integer
          format: int64
        credits:
          type: integer
          description: The customer's unspent credits for this meter.
          format: int64
        overageUsed:
          type: integer
          description: The units of overage that the customer has used in the current window.
          format: int64
        resetsAt:
          $ref: '#/components/schemas/TimeOrNull'
          description: When the current window ends. Null if the limit never resets.
    NamedLimitInForce:
      description: |
        A named limit as it applies to a customer. Its `overage` is lowered to the customer's cap. Only a quota also
        shows how much is used.
      allOf:
        - $ref: '#/components/schemas/NamedLimit'
        - $ref: '#/components/schemas/NamedLimitUse'
    NamedLimitState:
      type: object
      required: [limit, remaining, resetsAt]
      properties:
        limit:
          type: integer
          description: The number of units that are allowed in each window, without credits and overage.
          format: int64
        remaining:
          description: What is left of the limit, plus credits, without overage. Negative in a debt.
          type: integer
          format: int64
        resetsAt:
          $ref: '#/components/schemas/TimeOrNull'
          description: When the current window ends. Null if the limit never resets.
        credits:
          description: The customer's unspent credits for this meter. Omitted if 0.
          type: integer
          format: int64
        overage:
          description: The overage in force. Omitted, like `overageUsed`, unless the quota allows any or some is used.
          $ref: '#/components/schemas/Overage'
          x-omitempty: true
        overageUsed:
          type: integer
          description: The units of overage that the customer has used in the current window.
          format: int64
    NamedLimitStates:
      type: object
      description: What remains of the customer's named limits that applied. Omitted if none did.
      additionalProperties:
        $ref: '#/components/schemas/NamedLimitState'
    PlanScopes:
      type: [array, 'null']
      description: |
        The only scopes that keys under the plan can use. It covers the keys of the plan's customers and accounts, and
        keys that name the plan. It applies at each check, so a change of plan takes effect without a change of the
        keys. An empty list allows no scope, and null allows all. Verdicts, derived tokens and the portal show only
        the scopes that are left. With `emptyScopes: all`, a key that has no scope left fails every check. Omitted if
        not set.
      maxItems: 100
      items:
        $ref: '#/components/schemas/Scope'
    Resource:
      type: object
      description: |
        One object in your application, such as the agent with the ID 42. A key that is bound to it works for no
        other.
      required: [kind, id]
      additionalProperties: false
      properties:
        kind:
          $ref: '#/components/schemas/Name'
          description: The type of the object, such as `agent` or `project`.
        id:
          type: string
          description: Your own ID of the object.
          minLength: 1
          maxLength: 200
    Environment:
      type: object
      required: [name, tag]
      properties:
        name:
          $ref: '#/components/schemas/Name'
          description: The name by which keys and checks refer to the environment, such as `live` or `test`.
        tag:
          description: The second part of this environment's tokens, such as `live` in `hr_live_...`.
          $ref: '#/components/schemas/Tag'
        rateLimit:
          description: The rate limit of each key that has none of its own or from a plan. Null means no limit.
          oneOf:
            - $ref: '#/components/schemas/RateLimit'
            - type: 'null'
        free:
          type: [boolean, 'null']
          x-omitempty: true
          description: |
            Checks and charges of its keys cost 0, no quota applies to them, and giving such a key one gets 400.
            They are still recorded and rate-limited.
            The checks show no quota and get no receipt. Earlier usage keeps its cost. `PATCH` and `PUT`
            keep the setting if an environment omits it, but `keyledger apply` switches it off. Responses omit it
            unless it is true.
    ScopeEntry:
      type: object
      required: [name]
      properties:
        name:
          $ref: '#/components/schemas/Scope'
          description: The scope, such as `leads:read`.
        description:
          type: [string, 'null']
          description: What the scope allows, for the people who choose a key's scopes.
          maxLength: 500
    ErrorDialect:
      type: object
      description: |
        Format of the errors that the workspace's clients get. In the strings of `body`, the placeholders
        `{status}`, `{message}`, `{code}`, `{name}` and `{requestId}` are replaced, once; `{status}` on its own
        becomes a number. At most 32 placeholders and 8 KiB. Messages and names are looked up by code, then by
        status, then in the language of the workspace.
      required: [body]
      properties:
        contentType:
          type: [string, 'null']
          description: 'A JSON media type, optionally with `charset=utf-8`. Default: `application/json`.'
          maxLength: 100
          pattern: ^[A-Za-z0-9.+-]+/([A-Za-z0-9.+-]+\+)?json(; ?charset=utf-8)?$
        body:
          description: The template of the response body. It can be any JSON, with placeholders in its strings.
        messages:
          $ref: '#/components/schemas/DialectTexts'
          description: The texts that replace `{message}`, by denial code (`revoked`) or status (`401`).
        names:
          $ref: '#/components/schemas/DialectNames'
    DialectTexts:
      type: [object, 'null']
      description: Texts by denial code (`revoked`) or status (`401`).
      maxProperties: 100
      propertyNames:
        pattern: ^([45][0-9][0-9]|malformed|unknown|revoked|suspended|pending|expired|wrong_workspace|wrong_environment|ip_not_allowed|origin_not_allowed|wrong_resource|insufficient_scope|rate_limited|quota_exceeded|missing)$
      additionalProperties:
        type: string
        minLength: 1
        maxLength: 500
    DialectNames:
      type: [object, 'null']
      description: |
        Texts by code or status, as in `messages`, and the workspace's own names for the fields of a key: with
        `"scopes": "permissions"` and `"resource.agent": "agentId"`, the body of createKey can be `{"name": "x",
        "permissions": ["agents:read"], "agentId": "agent_1"}`. In such a body `environment` can be omitted, and
        defaults to the first one. A name has 1 to 64 characters of `A-Za-z0-9._-`, and can't be that of another
        field of a key.
      maxProperties: 100
      propertyNames:
        pattern: ^([45][0-9][0-9]|malformed|unknown|revoked|suspended|pending|expired|wrong_workspace|wrong_environment|ip_not_allowed|origin_not_allowed|wrong_resource|insufficient_scope|rate_limited|quota_exceeded|missing|scopes|resource\.[A-Za-z0-9._-]{1,64})$
      additionalProperties:
        type: string
        minLength: 1
        maxLength: 500
    EmptyScopes:
      type: string
      description: What a key without scopes may do. With `none` it has no scope, and with `all` it has every scope.
      enum: [none, all]
    OnStale:
      type: string
      description: |
        Whether a node that may lack a revocation refuses checks (`deny`), or answers them from what it knows
        (`serve`).
      enum: [deny, serve]
    Locale:
      type: string
      description: |
        A language: English (`en`) or Spanish (`es`).
      enum: [en, es]
    WorkspaceDocument:
      type: object
      required: [slug, name, prefix, environments]
      properties:
        slug:
          $ref: '#/components/schemas/Slug'
          description: The workspace's name in URLs and checks, such as `acme`. It can't be changed.
        name:
          type: string
          description: The name that people see.
          minLength: 1
          maxLength: 200
        prefix:
          description: The first part of the workspace's tokens, such as `hr` in `hr_live_...`.
          $ref: '#/components/schemas/Tag'
        environments:
          type: array
          description: The environments, such as `live` and `test`. Each key belongs to one of them.
          minItems: 1
          maxItems: 32
          items:
            $ref: '#/components/schemas/Environment'
        scopes:
          type: [array, 'null']
          description: |
            Scopes that keys can have; if empty, any scope is allowed. All texts of a workspace can take up
            32,400 bytes, in words of 8 bytes: that is enough for 1,000 scopes with names of up to 15
            characters, or 800 of up to 23, and fewer with descriptions. A larger workspace is rejected with 400
            `document_too_large`, its size, and the number of scopes that fit.
          maxItems: 1000
          items:
            $ref: '#/components/schemas/ScopeEntry'
        emptyScopes:
          description: |
            What a key with an empty list of scopes may do: nothing that needs a scope (`none`, the default), or
            everything (`all`).
          oneOf:
            - $ref: '#/components/schemas/EmptyScopes'
            - type: 'null'
        onStale:
          description: |
            What a node does with checks while it may lack a revocation: refuse them with 503 (`deny`, the default),
            or answer from what it knows (`serve`).
          oneOf:
            - $ref: '#/components/schemas/OnStale'
            - type: 'null'
        locale:
          description: |
            The language of denials for which `errors` has no text. Default: `en`.
          oneOf:
            - $ref: '#/components/schemas/Locale'
            - type: 'null'
        errors:
          description: |
            The format of the denials that your clients get. With null, they get problem documents (RFC 9457).
          oneOf:
            - $ref: '#/components/schemas/ErrorDialect'
            - type: 'null'
        portal:
          description: The settings of the customer portal.
          oneOf:
            - $ref: '#/components/schemas/PortalSettings'
            - type: 'null'
        maxKeyLifetime:
          description: |
            How long a key can be valid after its newest token was created, from `1s` to `3650d`. Omitted if not set.
            The workspace `system` can't have it.

            When you create, import or update a key, a later `expiresAt` is rejected with 400, and a missing or null
            one becomes the latest time allowed. Removing an expiry is rejected if that time has passed. If a key's
            expiry was the latest allowed when it was set, a rotation renews it to today's maximum, or removes it if
            there is none. That doesn't extend the old token. Any other expiry stays, with the warning
            `outlives_maximum` if it is too late.

            Existing keys keep their expiry, or their lack of one, until you change it. A `PATCH` that repeats a key's
            expiry changes nothing, but `keys:update` always applies the maximum.
          oneOf:
            - $ref: '#/components/schemas/Duration'
            - type: 'null'
          x-omitempty: true
        resourceScopes:
          description: |
            For each kind of resource, the only scopes that a key or derived token has while it is bound to a resource
            of that kind. This applies at each check, so it also narrows older keys, wildcards and empty lists. Kinds
            that you don't list have no such limit. With `emptyScopes: all`, a key that has no scope left fails every
            check, because an empty list would otherwise mean full access. The scopes must be among the workspace's
            `scopes`. Omitted if not set.
          type: [object, 'null']
          maxProperties: 32
          propertyNames:
            pattern: ^[A-Za-z0-9._-]{1,64}$
          additionalProperties:
            type: array
            minItems: 1
            maxItems: 100
            items:
              $ref: '#/components/schemas/Scope'
        staleFor:
          description: |
            With `onStale: serve`, a node refuses checks once its last read lease is this old: 1s to 30d. This also
            covers the key of the gateway that asks. A node that is cut off follows the value that it last saw.
            Omitted if there is no limit. It has no effect with `deny`.
          oneOf:
            - $ref: '#/components/schemas/Duration'
            - type: 'null'
        defaultPlan:
          description: |
            The slug of an existing plan. When a new owner gets their first key, they become a customer on this plan.
            Omitted if not set.
          type: [string, 'null']
          x-omitempty: true
        requireCustomer:
          description: |
            Keeps a mistyped owner from getting a key that has no plan and is on no statement. It applies when you
            create or import a key, or change its owner.

            - Omitted: once the workspace has customers, a key's owner must be one. Keys without an owner are allowed.
            - `true`: every key must belong to a customer.
            - `false`: any owner is allowed. Workspaces from before ledger format 8 have this in place of the default.

            `PUT` and `keyledger apply` keep `false` if they omit the field. `null` restores the default.
          type: [boolean, 'null']
          x-omitempty: true
        suspendUnusedAfter:
          description: |
            Suspends keys that were unused for this long, from `1d` to `3650d`, after two notices
            `api_key.unused`. A `UsageGap` after the last one repeats it. Not for `system`. Omitted if not set.

            The notices come seven days and one day before the suspension, but at most a half and then a quarter of
            the period before it. The period also starts again when a key's `notBefore` passes or is changed, its
            expiry is extended after it had expired, its account is resumed, or it leaves its account. Charges and
            other edits don't count as use, and a customer is never suspended for being unused.
          oneOf:
            - $ref: '#/components/schemas/Duration'
            - type: 'null'
          x-omitempty: true
        derivedTokens:
          description: |
            Lets keys derive tokens at `/v1/token`. While it is not set, all derived tokens are denied. They work
            again if you set it again. Not for `system`. Omitted if not set.
          oneOf:
            - $ref: '#/components/schemas/DerivedTokenSettings'
            - type: 'null'
          x-omitempty: true
        tokenFrom:
          description: |
            Where `/v1/authorize` and `/v1/ext-authz` look for a client's token, besides `Authorization: Bearer` and
            `X-Api-Key`. Empty values count as absent, and different tokens in one request are `malformed`. A header
            can be listed again only with another scheme. Not for `system`. Omitted if empty.
          type: [array, 'null']
          maxItems: 8
          items:
            $ref: '#/components/schemas/TokenLocation'
          x-omitempty: true
        meters:
          description: |
            The things that checks and charges count separately, by name, such as `{"emails": {}}`. `checks` and
            `cost` are built in. A meter that a plan or customer uses can't be removed. Not for `system`. Omitted if
            empty.
          type: [object, 'null']
          maxProperties: 128
          propertyNames:
            pattern: ^[A-Za-z][A-Za-z0-9_.-]{0,39}$
          additionalProperties:
            $ref: '#/components/schemas/Meter'
          x-omitempty: true
    TokenLocation:
      type: object
      description: Has either `header` or `query`.
      additionalProperties: false
      properties:
        header:
          description: |
            A header's name, in any case. Headers with another use are refused, such as `Host`, `Cookie`, `Referer`,
            `X-Request-Id`, `X-Forwarded-*`, `X-Key-*` and `X-Keyledger-*`.
          type: string
          minLength: 1
          maxLength: 64
          examples: [apikey]
        scheme:
          description: |
            The word before the token in that header, in any case. `Authorization` needs one, and `X-Api-Key` has
            none. `Basic` is refused.
          type: string
          minLength: 1
          maxLength: 64
          examples: [Api-Key]
        query:
          description: |
            A query parameter's exact name. Names and values are percent-decoded, and `+` stays. A value that can't
            be decoded is `malformed`. The query of a CORS preflight request is not read.
          type: string
          minLength: 1
          maxLength: 64
          examples: [apikey]
    PortalSettings:
      type: object
      additionalProperties: false
      properties:
        origins:
          type: [array, 'null']
          description: |
            Origins of the pages that may show the portal in a frame, such as `https://app.example.com`,
            `https://*.example.com` or `http://localhost:3000`. Without any, no page may.
          maxItems: 10
          items:
            type: string
        texts:
          description: |
            Texts of the page that replace its own, by language. If `rotate` is one word, such as `Renew`, dialogs use
            it as their verb too.
          oneOf:
            - $ref: '#/components/schemas/PortalTexts'
            - type: 'null'
        maxGrace:
          description: |
            The longest `grace` that a customer can choose when they rotate a key, up to `30d`. Without it, the old
            token stops at once. The customer can also stop it early. Lowering the maximum doesn't shorten a grace
            period that has begun.
          oneOf:
            - $ref: '#/components/schemas/Duration'
            - type: 'null'
        statements:
          type: [boolean, 'null']
          description: |
            Whether customers see their statements. By default they do if the workspace has `meters`, or they have
            named limits or overage.
        brand:
          description: The look of the page.
          oneOf:
            - $ref: '#/components/schemas/PortalBrand'
            - type: 'null'
    PortalBrand:
      type: object
      additionalProperties: false
      properties:
        color:
          type: [string, 'null']
          description: |
            The main color. The page derives readable shades of it for both color schemes, in which text has a
            contrast of 4.5:1.
          pattern: '^#([0-9a-fA-F]{3}){1,2}$'
          examples: ['#5b3df5']
        font:
          type: [string, 'null']
          description: Names of fonts, separated by commas, in up to 200 bytes. The page downloads none.
          minLength: 1
          examples: ['Inter, sans-serif']
        radius:
          type: [string, 'null']
          description: The radius of corners, from `0px` to `24px`.
          pattern: '^(1?[0-9]|2[0-4])px$'
          examples: [8px]
        logo:
          type: [string, 'null']
          description: |
            A PNG, JPEG, WebP or SVG file of up to 12,000 bytes, as `data:image/png;base64,...`. It is shown 32 pixels
            high. It stays in the workspace's history, and can't be erased.
        darkLogo:
          type: [string, 'null']
          description: |
            A logo for the dark color scheme, in the same form as `logo`. Without it, `logo` is shown there on a white
            background.
    PortalTexts:
      type: object
      additionalProperties: false
      properties:
        en:
          description: The English texts, by the name of the text that each replaces.
          oneOf:
            - $ref: '#/components/schemas/PortalTextsOfLanguage'
            - type: 'null'
        es:
          description: The Spanish texts, by the name of the text that each replaces.
          oneOf:
            - $ref: '#/components/schemas/PortalTextsOfLanguage'
            - type: 'null'
    PortalTextsOfLanguage:
      type: object
      propertyNames:
        anyOf:
          - enum: [title, intro, newKey, name, environment, scopes, resource, everything, rotate, revoke]
          - description: A scope. The text replaces its description.
            pattern: ^[A-Za-z0-9._-]+:(\*|[A-Za-z0-9._-]+)$
            maxLength: 128
      additionalProperties:
        type: [string, 'null']
        minLength: 1
        maxLength: 200
    Workspace:
      description: The workspace, with all fields.
      allOf:
        - $ref: '#/components/schemas/WorkspaceDocument'
        - type: object
          required: [scopes, emptyScopes, onStale, locale, errors, portal, revision, seq, createdAt, changedAt]
          properties:
            revision:
              type: integer
              description: The number of changes to the workspace. Send it in `If-Match` to change only this version.
            seq:
              description: The event that last changed the workspace.
              $ref: '#/components/schemas/Seq'
            createdAt:
              $ref: '#/components/schemas/Time'
              description: When the workspace was created.
            changedAt:
              $ref: '#/components/schemas/Time'
              description: When the workspace was last changed.
            keyCounts:
              $ref: '#/components/schemas/KeyCounts'
    KeyCounts:
      type: object
      description: |
        How many keys the workspace has, by status; only with `counts=true`. Sessions of the web console aren't
        counted.
      required: [active, suspended, expired, revoked, pending, expiringIn7d, unusedFor90d]
      properties:
        active:
          type: integer
          description: The number of active keys.
          format: int64
        suspended:
          type: integer
          description: The number of suspended keys.
          format: int64
        expired:
          type: integer
          description: The number of expired keys.
          format: int64
        revoked:
          type: integer
          description: The number of revoked keys.
          format: int64
        pending:
          type: integer
          description: The number of keys whose `notBefore` is still in the future.
          format: int64
        expiringIn7d:
          type: integer
          format: int64
          description: Active keys that expire within 7 days.
        unusedFor90d:
          type: integer
          format: int64
          description: Active keys that match `unusedSince=-90d`.
    PortalSession:
      type: object
      required: [url, token, expiresAt]
      properties:
        url:
          type: string
          description: |
            The address of the page, with the token in its fragment. Send the customer there, or show it in a frame.
            It begins with the setting `portal_url`. Without that setting, it begins with the URL in the request's
            header `X-Keyledger-Url`, or else with the request's host and `X-Forwarded-Prefix`. To renew a session in
            a frame without losing what the customer has typed, set the frame's `src` to the new URL.
        token:
          type: string
          description: The session's token, for calling the routes below `/portal/{workspace}` yourself.
        expiresAt:
          $ref: '#/components/schemas/Time'
          description: When the session ends.
        ignored:
          type: array
          description: The limits in the request that have no effect, because the owner is a customer.
          items:
            type: string
    NewPortalSession:
      type: object
      required: [owner]
      additionalProperties: false
      properties:
        owner:
          type: string
          description: The customer, as in the `owner` of their keys.
          minLength: 1
          maxLength: 200
        person:
          type: [string, 'null']
          description: Who opens the page. Appears in the history of the keys, as the reason of each change.
          minLength: 1
          maxLength: 200
        rights:
          type: [array, 'null']
          description: |
            What the customer may do: `create`, `rotate` and `revoke` keys, set their `origins`, and set `caps` on
            overage. Default: all but `origins`. With an empty list, the customer can only look.

            A session gets `caps` only if the owner is or will be a customer, and has overage, named limits or a
            workspace with meters. With `origins`, customers can't remove all origins of a key, because its token is
            public, nor add any to a server's key. To allow only keys with origins, create those yourself, and omit
            `create`.
          maxItems: 5
          items:
            type: string
            enum: [create, rotate, revoke, origins, caps]
        scopes:
          type: [array, 'null']
          description: |
            The scopes that the customer can give their keys. If you omit it, the session sets no limit. They also see
            their keys with other scopes, and can revoke those, but not rotate or change them.
          minItems: 1
          maxItems: 100
          items:
            $ref: '#/components/schemas/Scope'
        environments:
          type: [array, 'null']
          description: The environments in which the customer can have keys. If you omit it, all are allowed.
          minItems: 1
          maxItems: 32
          items:
            $ref: '#/components/schemas/Name'
        resources:
          type: [array, 'null']
          description: What keys can be bound to. Null in the list allows keys that are not bound to anything.
          minItems: 1
          maxItems: 100
          items:
            type: [object, 'null']
            required: [kind, id]
            additionalProperties: false
            properties:
              kind:
                $ref: '#/components/schemas/Name'
                description: The type of the object, such as `agent` or `project`.
              id:
                type: string
                description: Your own ID of the object.
                minLength: 1
                maxLength: 200
              label:
                type: [string, 'null']
                description: 'Name of the resource on the page. Default: `id`.'
                minLength: 1
                maxLength: 200
        keysMax:
          type: [integer, 'null']
          description: |
            How many keys the owner can have at a time, including those that the session can't see. Revoked and
            expired keys don't count.
          minimum: 1
          maximum: 100000
        account:
          description: Ignored for a customer, and refused with `adoption_required` for any other owner. It also hides statements and caps.
          oneOf:
            - $ref: '#/components/schemas/KeyId'
            - type: 'null'
          x-omitempty: true
        quota:
          description: Ignored for a customer, and refused with `adoption_required` for any other owner.
          oneOf:
            - $ref: '#/components/schemas/Quota'
            - type: 'null'
          x-omitempty: true
        plan:
          description: Ignored for a customer, and refused with `adoption_required` for any other owner.
          oneOf:
            - $ref: '#/components/schemas/Slug'
            - type: 'null'
          x-omitempty: true
        billingAnchor:
          description: Ignored for a customer, and refused with `adoption_required` for any other owner.
          type: [string, 'null']
          examples: ['2026-03-17']
          x-omitempty: true
        rateLimit:
          description: Ignored for a customer, and refused with `adoption_required` for any other owner.
          oneOf:
            - $ref: '#/components/schemas/RateLimit'
            - type: 'null'
          x-omitempty: true
        locale:
          description: 'Language of the page. Default: that of the browser.'
          oneOf:
            - $ref: '#/components/schemas/Locale'
            - type: 'null'
        expiresIn:
          description: |
            How long the session lasts, from one minute to one hour. Default: 30 minutes.
          oneOf:
            - $ref: '#/components/schemas/Duration'
            - type: 'null'
    WorkspacePatch:
      type: object
      description: |
        Fields of a workspace; null clears optional ones. Also accepts `reason`, `force`, `refuseWarnings`, and
        `revision`, which works like `If-Match`. `slug`, `seq`, `createdAt` and `changedAt` are accepted if they have
        their current value.
      minProperties: 0
      additionalProperties: true
    KeyStatus:
      type: string
      description: |
        Only an `active` key passes checks. A `pending` key waits for its `notBefore`, a `suspended` one for a
        resumption, and an `expired` one for a later `expiresAt`. A `revoked` key never works again.
      enum: [active, suspended, expired, revoked, pending]
    Metadata:
      type: [object, 'null']
      additionalProperties: true
      description: Your own data, as any JSON object of at most 8 KiB. Numbers are kept as written.
    AllowedIps:
      type: [array, 'null']
      description: |
        The client addresses and CIDR ranges from which the key can be used. If the list is empty, it works from
        everywhere.
      maxItems: 100
      items:
        type: string
        examples: [192.0.2.0/24]
      examples:
        - ['192.0.2.0/24', '2001:db8::/32']
    AllowedOrigins:
      type: [array, 'null']
      description: |
        Origins of the web pages in which the key can be used; if empty, it needs no origin. `*.` at the start
        of a host stands for one or more labels, and `:*` for any port. An app can have its own scheme, as in
        `capacitor://localhost`, and then `*` as its host.
        Stored in lower case, without a default port or trailing slash.
        Clients other than browsers can send any origin, so give such a key a rate limit. Not for keys of
        `system`.
      maxItems: 100
      items:
        type: string
        examples: ['https://shop.example.com']
      examples:
        - ['https://shop.example.com', 'https://*.example.org', 'http://localhost:3000']
    NewKey:
      type: object
      required: [name, environment, scopes]
      properties:
        name:
          type: string
          description: A name by which people recognize the key, such as `Website`.
          minLength: 1
          maxLength: 200
        environment:
          $ref: '#/components/schemas/Name'
          description: The workspace's environment that the key belongs to, such as `live`. It can't be changed later.
          examples: [live]
        scopes:
          $ref: '#/components/schemas/Scopes'
          description: |
            What the key may do, such as `["leads:read"]`. An empty list grants no scope, unless the workspace has
            `emptyScopes: all`.
        resource:
          description: The only resource for which the key can be used.
          oneOf:
            - $ref: '#/components/schemas/Resource'
            - type: 'null'
        owner:
          type: [string, 'null']
          description: |
            Your own ID of the person or company that holds the key. If that owner is a customer, the key shares their
            plan and limits. It is stored in Unicode normalization form C, without invisible characters or surrounding
            spaces. Owners are compared in this form, including those of older keys.
          minLength: 1
          maxLength: 200
        metadata:
          $ref: '#/components/schemas/Metadata'
        expiresAt:
          description: |
            When the key expires: a time, a date, or a relative time such as `90d`. Without it, the key never expires,
            unless the workspace has a `maxKeyLifetime`, which also limits this time. A time in the past makes the key
            `expired`.
          $ref: '#/components/schemas/TimeToSet'
        notBefore:
          $ref: '#/components/schemas/TimeToSet'
          description: |
            When the key starts to work: a time, a date, or a relative time such as `2d`. Until then it is `pending`.
          examples: ['2027-01-01T00:00:00Z']
        plan:
          description: |
            The slug of a plan of the workspace. The plan's limits apply where the key has no `rateLimit` or `quota`
            of its own.
          oneOf:
            - $ref: '#/components/schemas/Slug'
            - type: 'null'
          x-omitempty: true
        billingAnchor:
          description: |
            A date, such as 2026-03-17, that sets when billing periods start. A calendar quota resets on that day of
            the week, month or year.
          type: [string, 'null']
          examples: ['2026-03-17']
          x-omitempty: true
        rateLimit:
          description: |
            How many checks the key can make in a window. With null, it has the limit of its plan, or else of its
            environment.
          oneOf:
            - $ref: '#/components/schemas/RateLimit'
            - type: 'null'
        quota:
          description: How many units the key can use in a window. Each check uses its `cost`, which is 1 by default.
          oneOf:
            - $ref: '#/components/schemas/Quota'
            - type: 'null'
        allowedIps:
          $ref: '#/components/schemas/AllowedIps'
        allowedOrigins:
          $ref: '#/components/schemas/AllowedOrigins'
          x-omitempty: true
        account:
          description: An account of the same workspace, whose limits apply in addition to the key's own.
          oneOf:
            - $ref: '#/components/schemas/KeyId'
            - type: 'null'
          x-omitempty: true
    KeyPatch:
      type: object
      description: |
        Omitted fields stay as they are, and null clears a field. Clients must therefore not send unset fields
        as null: `x-omitempty` makes oapi-codegen omit them (to send null, use its option `nullable-type`).

        You can send back what you read: the fields of `Key` that are not listed here are accepted if they have
        their current value, as are `remaining`, `resetsAt` and `credits` of the quota.
      properties:
        name:
          type: string
          description: A name by which people recognize the key, such as `Website`.
          minLength: 1
          maxLength: 200
        owner:
          type: [string, 'null']
          description: |
            Your own ID of the person or company that holds the key. Changing it moves the key to the new owner's
            customer.
          minLength: 1
          maxLength: 200
          x-omitempty: true
        metadata:
          $ref: '#/components/schemas/Metadata'
          x-omitempty: true
        expiresAt:
          $ref: '#/components/schemas/TimeToSet'
          description: |
            When the key expires: a time, a date, or a relative time such as `90d`. Null removes the expiry, as far as
            the workspace's `maxKeyLifetime` allows.
          x-omitempty: true
        plan:
          description: |
            The slug of a plan of the workspace. The plan's limits apply where the key has no `rateLimit` or `quota`
            of its own.
          oneOf:
            - $ref: '#/components/schemas/Slug'
            - type: 'null'
          x-omitempty: true
        billingAnchor:
          description: |
            A date, such as 2026-03-17, that sets when billing periods start. A calendar quota resets on that day of
            the week, month or year.
          type: [string, 'null']
          examples: ['2026-03-17']
          x-omitempty: true
        rateLimit:
          description: |
            How many checks the key can make in a window. With null, it has the limit of its plan, or else of its
            environment.
          oneOf:
            - $ref: '#/components/schemas/RateLimitPatch'
            - type: 'null'
          x-omitempty: true
        quota:
          description: Changes to the key's quota, which are merged with the current one. Null removes the quota.
          oneOf:
            - $ref: '#/components/schemas/QuotaPatch'
            - type: 'null'
          x-omitempty: true
        allowedIps:
          $ref: '#/components/schemas/AllowedIps'
          x-omitempty: true
        allowedOrigins:
          $ref: '#/components/schemas/AllowedOrigins'
          x-omitempty: true
        trust:
          description: |
            Only for a workload: changes to the tokens that it trusts, which are merged with its current `trust`.
          type: [object, 'null']
          x-omitempty: true
        account:
          description: |
            The account whose limits the key shares. Null takes the key out of its account. What it has used stays
            with the old account.
          oneOf:
            - $ref: '#/components/schemas/KeyId'
            - type: 'null'
          x-omitempty: true
        resource:
          description: Merged with the current resource of the key; null removes the restriction.
          oneOf:
            - $ref: '#/components/schemas/ResourcePatch'
            - type: 'null'
          x-omitempty: true
        notBefore:
          $ref: '#/components/schemas/TimeToSet'
          description: |
            When the key starts to work: a time, a date, or a relative time such as `2d`. Until then it is `pending`.
          x-omitempty: true
        reason:
          $ref: '#/components/schemas/Reason'
          x-omitempty: true
        force:
          $ref: '#/components/schemas/Force'
          x-omitempty: true
        refuseWarnings:
          $ref: '#/components/schemas/RefuseWarnings'
          x-omitempty: true
        revision:
          type: [integer, 'null']
          description: |
            The revision that you read. If the record has changed since, the response is 412 and nothing is changed,
            as with `If-Match`.
          x-omitempty: true
    ResourcePatch:
      type: object
      description: Both fields are required if the key has no resource yet.
      additionalProperties: false
      properties:
        kind:
          $ref: '#/components/schemas/Name'
          description: The type of the object, such as `agent` or `project`.
        id:
          type: string
          description: Your own ID of the object.
          minLength: 1
          maxLength: 200
    RateLimitPatch:
      type: object
      description: Merged with the current limit of the key; both fields are required if it has none.
      additionalProperties: false
      properties:
        limit:
          type: integer
          description: The number of checks that are allowed in each window.
          minimum: 1
          maximum: 1000000000
        window:
          $ref: '#/components/schemas/Window'
    QuotaPatch:
      type: object
      description: |
        Merged with the current quota of the key; `limit` is required if it has none. Changing `window` to a
        duration or null removes the time zone. A new window counts the units that were used inside it.
      not:
        required: [lease]
        properties:
          lease:
            const: true
        anyOf:
          - required: [limit]
            properties:
              limit:
                exclusiveMaximum: 1000
          - required: [overdraft]
            properties:
              overdraft:
                type: integer
                minimum: 1
      properties:
        limit:
          type: integer
          description: The number of units that can be used in each window, or in all if the quota never resets.
          format: int64
          minimum: 0
          maximum: 1000000000000000
        window:
          description: |
            How often the quota refills: `day`, `week`, `month`, `year`, or a fixed length such as `1h`. Null if it
            never resets.
          oneOf:
            - $ref: '#/components/schemas/QuotaWindow'
            - type: 'null'
          x-omitempty: true
        timeZone:
          $ref: '#/components/schemas/TimeZone'
          x-omitempty: true
        anchor:
          $ref: '#/components/schemas/Anchor'
          x-omitempty: true
        overdraft:
          $ref: '#/components/schemas/Overdraft'
          x-omitempty: true
        overage:
          $ref: '#/components/schemas/Overage'
          x-omitempty: true
        lease:
          type: [boolean, 'null']
          description: |
            Whether nodes reserve units in advance, so that most checks don't wait for the leader. See `lease` in
            `Quota`.
          x-omitempty: true
    Secret:
      type: object
      description: One of a key's tokens. The token itself is not stored.
      required: [version, hint, createdAt, validUntil, lastUsedAt]
      properties:
        version:
          type: integer
          description: The number of the token within its key, from 1. Each rotation adds a higher one.
          minimum: 1
        hint:
          type: [string, 'null']
          description: Eight characters that help people recognize the token; null for an imported one.
        createdAt:
          $ref: '#/components/schemas/Time'
          description: When the key got this token.
        validUntil:
          description: |
            When the token stopped or will stop working, because a rotation replaced it. Null for the current token.
          $ref: '#/components/schemas/TimeOrNull'
        lastUsedAt:
          description: The time of this token's last use, as for the key. It is ignored if you send it back.
          $ref: '#/components/schemas/TimeOrNull'
    Key:
      type: object
      description: A key, without its token. Accounts, people and workloads have the same fields.
      required: [id, workspace, name, environment, hint, scopes, resource, owner, metadata, status,
                 createdAt, notBefore, expiresAt, rotatedAt, suspendedAt, revokedAt, lastUsedAt, rateLimit,
                 quota, allowedIps, secrets, revision, seq]
      properties:
        id:
          $ref: '#/components/schemas/KeyId'
          description: The key's ID. It stays the same when the token is rotated, and is not secret.
        workspace:
          $ref: '#/components/schemas/Slug'
          description: The slug of the key's workspace.
        name:
          type: [string, 'null']
          description: The name by which people recognize the key. Null if it was erased.
        environment:
          $ref: '#/components/schemas/Name'
          description: The environment that the key belongs to, such as `live`.
        hint:
          type: [string, 'null']
          description: |
            Eight characters of the newest token, by which people recognize it. Null if that token was imported
            without a hint, or if the record has no token.
        descendants:
          $ref: '#/components/schemas/KeyDescendants'
        oldHash:
          type: string
          description: |
            The algorithm with which another system hashed the imported token, such as `bcrypt`. It is present until
            the token's first check replaces that hash with SHA-256.
        beforeImport:
          $ref: '#/components/schemas/KeyPast'
        scopes:
          $ref: '#/components/schemas/Scopes'
          description: |
            What the key may do, such as `["leads:read"]`. An empty list grants no scope, unless the workspace has
            `emptyScopes: all`.
        resource:
          description: The only resource for which the key works. Null if it works for all.
          oneOf:
            - $ref: '#/components/schemas/Resource'
            - type: 'null'
        owner:
          type: [string, 'null']
          description: |
            Your own ID of the person or company that holds the key. Null if it has none, or if it was erased.
        metadata:
          $ref: '#/components/schemas/Metadata'
        status:
          $ref: '#/components/schemas/KeyStatus'
        createdAt:
          $ref: '#/components/schemas/Time'
          description: When the key was created or imported.
        notBefore:
          $ref: '#/components/schemas/TimeOrNull'
          description: When the key starts to work. Null if no such time is set.
        expiresAt:
          $ref: '#/components/schemas/TimeOrNull'
          description: When the key expires. Null if it never does.
        rotatedAt:
          $ref: '#/components/schemas/TimeOrNull'
          description: When the key got its current token. Null if it was never rotated.
        suspendedAt:
          $ref: '#/components/schemas/TimeOrNull'
          description: When the key was suspended. Null if it isn't suspended.
        suspendedFor:
          type: string
          description: '`unused` if the server suspended the key under `suspendUnusedAfter`. Omitted otherwise.'
        revokedAt:
          $ref: '#/components/schemas/TimeOrNull'
          description: When the key was revoked. Null if it isn't revoked.
        lastUsedAt:
          description: |
            The time of the newest check that was allowed, or denied only by a rate limit or quota. Null if there was
            none. It is also null in the responses of a light edge,
            which doesn't receive the checks that other nodes answer.
          $ref: '#/components/schemas/TimeOrNull'
        expiryRenews:
          type: boolean
          description: |
            Only with `renewal=true`: whether `expiresAt` came from the workspace's `maxKeyLifetime`, so that a rotation
            renews it.
        usesAsOf:
          description: |
            Only with `asOf`, if the retention rule has removed the details of checks from that time: `lastUsedAt`
            and the remaining quota are from this time, shortly before. Null if nothing is known of them.
          $ref: '#/components/schemas/TimeOrNull'
        rateLimit:
          description: |
            The key's own rate limit. If it is null, the key has the limit of its plan, or else of its environment.
          oneOf:
            - $ref: '#/components/schemas/RateLimit'
            - type: 'null'
        quota:
          description: |
            The key's own quota, and what is left of it. Null if it has none. A quota from a plan is in `limits`.
          oneOf:
            - $ref: '#/components/schemas/QuotaState'
            - type: 'null'
        plan:
          $ref: '#/components/schemas/Slug'
          description: The slug of the plan that this record names itself. Omitted if it names none.
        customerSince:
          description: When the account became a customer. Omitted otherwise.
          type: string
          format: date-time
        closedAt:
          description: When the account was closed. Omitted otherwise.
          type: string
          format: date-time
        billingAnchor:
          description: |
            A date, such as 2026-03-17, that sets when billing periods start. A calendar quota resets on that day of
            the week, month or year.
          type: string
        quotaOverride:
          $ref: '#/components/schemas/CustomerQuotaPatch'
          description: |
            Only in a customer's account: the fields in which their quota differs from their plan's.
        nextPlan:
          $ref: '#/components/schemas/Slug'
          description: |
            Only in a customer's account: the plan that replaces `plan` at `nextPlanAt`.
        nextPlanAt:
          $ref: '#/components/schemas/Time'
          description: When `nextPlan` takes effect. Omitted if no change of plan is scheduled.
        namedLimits:
          $ref: '#/components/schemas/KeyNamedLimits'
        overageCaps:
          $ref: '#/components/schemas/OverageCaps'
          x-omitempty: true
        limits:
          $ref: '#/components/schemas/LimitsInForce'
        allowedIps:
          type: array
          description: |
            The client addresses and CIDR ranges from which the key can be used. If the list is empty, it works from
            everywhere.
          items:
            type: string
        allowedOrigins:
          type: array
          description: The origins of the web pages in which the key can be used. Omitted if it needs no origin.
          items:
            type: string
        account:
          description: The account whose limits the key shares. Omitted if not set.
          $ref: '#/components/schemas/KeyId'
        health:
          $ref: '#/components/schemas/KeyHealth'
        accountExpiredAt:
          description: When the key's customer expired. The key is then denied as `expired`. Omitted otherwise.
          $ref: '#/components/schemas/Time'
        limitedTo:
          description: |
            The scopes that the key really has, if the workspace's `resourceScopes` or a plan's `scopes` narrow its
            own. Only a workspace's list of keys has this field.
          type: array
          items:
            $ref: '#/components/schemas/Scope'
        accountClosedAt:
          description: When the key's account was closed. The key is then denied as `revoked`. Omitted otherwise.
          $ref: '#/components/schemas/Time'
        accountSuspendedAt:
          description: |
            When the key's account was suspended. The key is then denied, whatever its own `status`. Omitted
            otherwise.
          $ref: '#/components/schemas/Time'
        origin:
          type: string
          description: |
            What kind of record this is: `account`, `person` or `workload`. Omitted for a key with a token.
        role:
          description: The role that has exactly the scopes of this person or workload. Other records omit it.
          type: [string, 'null']
        trust:
          description: |
            Only for a workload: the tokens with which it can sign in.
          $ref: '#/components/schemas/WorkloadTrust'
        secrets:
          type: array
          description: The key's tokens, oldest first, without their text. The last one is current. An account has none.
          items:
            $ref: '#/components/schemas/Secret'
        revision:
          type: integer
          description: |
            The number of changes to the key, which checks don't increase. Send it in `If-Match` to change only this
            version.
        seq:
          description: The event that last changed the key.
          $ref: '#/components/schemas/Seq'
        customer:
          description: |
            The customer that the key belongs to, without `metadata`. Only `/v1/me` returns it, and not for a derived
            token.
          $ref: '#/components/schemas/CheckedCustomer'
        derived:
          description: The derived token that was presented. Only `/v1/me` returns it.
          $ref: '#/components/schemas/DerivedToken'
    CustomerStatus:
      type: string
      description: |
        The customer's keys work only while the customer is `active`. They are denied while the customer is
        `suspended` or `expired`, and are revoked when the customer is `closed`.
      enum: [active, suspended, expired, closed]
    Customer:
      type: object
      description: The plan, limits and balance that all keys of one owner share.
      required: [id, owner, name, status, plan, nextPlan, nextPlanAt, billingAnchor, quota, rateLimit, metadata,
                 expiresAt, limits, period, createdAt, suspendedAt, closedAt, revision]
      properties:
        id:
          $ref: '#/components/schemas/KeyId'
          description: The ID of the customer's account. Their keys have it in `account`.
        owner:
          type: [string, 'null']
          description: Your own ID of the customer, which is also the `owner` of their keys. Null once it is erased.
        name:
          type: [string, 'null']
          description: The name that people see, such as that of the company.
        status:
          $ref: '#/components/schemas/CustomerStatus'
        plan:
          description: The slug of the customer's plan. Null if they have none.
          oneOf:
            - $ref: '#/components/schemas/Slug'
            - type: 'null'
        nextPlan:
          description: The plan that replaces `plan` at `nextPlanAt`. Null if no change is scheduled.
          oneOf:
            - $ref: '#/components/schemas/Slug'
            - type: 'null'
        nextPlanAt:
          $ref: '#/components/schemas/TimeOrNull'
          description: When `nextPlan` takes effect. Null if no change is scheduled.
        billingAnchor:
          type: [string, 'null']
          description: |
            A date, such as 2026-03-17, that sets when billing periods start. A calendar quota resets on that day of
            the week, month or year.
        quota:
          description: |
            The fields in which the customer's quota differs from their plan's. `limits.quota` has the result and the
            balance.
          oneOf:
            - $ref: '#/components/schemas/CustomerQuotaPatch'
            - type: 'null'
        rateLimit:
          description: |
            The customer's own rate limit, which overrides their plan's. `limits.rateLimit` has the one in force.
          oneOf:
            - $ref: '#/components/schemas/RateLimit'
            - type: 'null'
        namedLimits:
          description: |
            The fields in which the customer's named limits differ from their plan's. Omitted if there are none.
          $ref: '#/components/schemas/NamedLimitPatches'
          x-omitempty: true
        overageCaps:
          $ref: '#/components/schemas/OverageCaps'
          x-omitempty: true
        metadata:
          $ref: '#/components/schemas/Metadata'
        expiresAt:
          $ref: '#/components/schemas/TimeOrNull'
          description: When the customer's keys stop working, as at the end of a trial. Null if there is no such time.
        limits:
          $ref: '#/components/schemas/CustomerLimits'
        period:
          $ref: '#/components/schemas/BillingPeriod'
        createdAt:
          $ref: '#/components/schemas/Time'
          description: When the customer's record was created.
        suspendedAt:
          $ref: '#/components/schemas/TimeOrNull'
          description: When the customer was suspended. Null if they aren't suspended.
        closedAt:
          $ref: '#/components/schemas/TimeOrNull'
          description: When the customer was closed. Null if they aren't closed.
        health:
          $ref: '#/components/schemas/KeyHealth'
        revision:
          type: integer
          description: The number of changes to the customer. Send it in `If-Match` to change only this version.
          format: int64
    CustomerLimits:
      type: object
      description: The limits that result from the customer's plan and their own fields, and what is left of them.
      required: [rateLimit, keyRateLimit, quota]
      properties:
        rateLimit:
          description: The rate limit of all the customer's keys together. Null if there is none.
          oneOf:
            - $ref: '#/components/schemas/RateLimit'
            - type: 'null'
        keyRateLimit:
          description: The plan's rate limit for each single key. Null if it has none.
          oneOf:
            - $ref: '#/components/schemas/RateLimit'
            - type: 'null'
        quota:
          description: The quota that the customer's keys share, and what is left of it. Null if there is none.
          oneOf:
            - $ref: '#/components/schemas/QuotaState'
            - type: 'null'
        namedLimits:
          description: The named limits in force, by name, with the usage of each quota. Omitted if there are none.
          type: object
          additionalProperties:
            $ref: '#/components/schemas/NamedLimitInForce'
        meterCredits:
          description: The unspent credits for each meter, even if it has no quota now. Omitted if there are none.
          type: object
          additionalProperties:
            type: integer
            format: int64
        scopes:
          $ref: '#/components/schemas/PlanScopes'
          x-omitempty: true
    BillingPeriod:
      type: object
      description: |
        The current billing period, or the last one of a closed customer. `until` is exclusive. If the customer was
        reopened or got another calendar during it, their statement starts at that moment instead of `from`.
      required: [from, until]
      properties:
        from:
          $ref: '#/components/schemas/Time'
          description: When the period starts.
        until:
          $ref: '#/components/schemas/Time'
          description: When the period ends. This moment belongs to the next period.
    CustomerPage:
      type: object
      required: [items, nextCursor]
      properties:
        items:
          type: array
          description: The customers on this page.
          items:
            $ref: '#/components/schemas/Customer'
        counts:
          $ref: '#/components/schemas/ListCounts'
        nextCursor:
          $ref: '#/components/schemas/NextCursor'
    CustomerQuotaPatch:
      type: object
      description: |
        The fields in which a customer's quota differs from their plan's. Setting a field to null restores the plan's
        value, except for `window`, where null means that the quota never resets.
      properties:
        limit:
          type: [integer, 'null']
          description: The number of units that the customer can use in each window.
          x-omitempty: true
          format: int64
          minimum: 0
          maximum: 1000000000000000
        window:
          description: |
            How often the quota refills: `day`, `week`, `month`, `year`, or a fixed length such as `1h`. Null if it
            never resets.
          oneOf:
            - $ref: '#/components/schemas/QuotaWindow'
            - type: 'null'
          x-omitempty: true
        timeZone:
          $ref: '#/components/schemas/TimeZone'
          x-omitempty: true
        anchor:
          $ref: '#/components/schemas/Anchor'
          x-omitempty: true
        overdraft:
          $ref: '#/components/schemas/Overdraft'
          x-omitempty: true
        overage:
          $ref: '#/components/schemas/Overage'
          x-omitempty: true
        lease:
          type: [boolean, 'null']
          description: |
            Whether nodes reserve units in advance, so that most checks don't wait for the leader. See `lease` in
            `Quota`.
          x-omitempty: true
    CustomerPatch:
      type: object
      description: |
        A JSON merge patch (RFC 7396): omitted fields stay as they are, objects are merged, and null clears a field.
        You can send back what you read. `limits`, `period` and `health` are then ignored, and the other read-only
        fields are accepted if they have their current value.
      properties:
        name:
          type: [string, 'null']
          description: The name that people see, such as that of the company.
          minLength: 1
          maxLength: 200
          x-omitempty: true
        plan:
          description: The slug of the customer's plan. A change applies at once.
          oneOf:
            - $ref: '#/components/schemas/Slug'
            - type: 'null'
          x-omitempty: true
        nextPlan:
          description: |
            A plan that replaces `plan` at the end of the billing period, as for a downgrade. A request that changes
            `plan` and omits this field cancels it.
          oneOf:
            - $ref: '#/components/schemas/Slug'
            - type: 'null'
          x-omitempty: true
        billingAnchor:
          description: |
            A date, such as 2026-03-17, that sets when billing periods start. A calendar quota resets on that day of
            the week, month or year.
          type: [string, 'null']
          examples: ['2026-03-17']
          x-omitempty: true
        quota:
          description: |
            The fields in which the customer's quota differs from their plan's, such as `{"limit": 5000}`.
          oneOf:
            - $ref: '#/components/schemas/CustomerQuotaPatch'
            - type: 'null'
          x-omitempty: true
        rateLimit:
          description: A rate limit for all the customer's keys together, which overrides their plan's.
          oneOf:
            - $ref: '#/components/schemas/RateLimitPatch'
            - type: 'null'
          x-omitempty: true
        namedLimits:
          description: |
            The fields in which the customer's named limits differ from their plan's. A limit that the plan lacks must
            be complete.
          $ref: '#/components/schemas/NamedLimitPatches'
          x-omitempty: true
        overageCaps:
          $ref: '#/components/schemas/OverageCaps'
          x-omitempty: true
        metadata:
          $ref: '#/components/schemas/Metadata'
          x-omitempty: true
        expiresAt:
          $ref: '#/components/schemas/TimeToSet'
          description: |
            When the customer's keys stop working, as at the end of a trial: a time, a date, or a relative time such
            as `14d`. Null means never.
          x-omitempty: true
        reason:
          $ref: '#/components/schemas/Reason'
          x-omitempty: true
        force:
          $ref: '#/components/schemas/Force'
          x-omitempty: true
        refuseWarnings:
          $ref: '#/components/schemas/RefuseWarnings'
          x-omitempty: true
        revision:
          type: [integer, 'null']
          description: |
            The revision that you read. If the record has changed since, the response is 412 and nothing is changed,
            as with `If-Match`.
          x-omitempty: true
    # openapi-python-client drops `Key` and `Account` if `Key` defines an object in place.
    KeyNamedLimits:
      description: |
        In a customer's account, the fields in which their named limits differ from their plan's. From `/v1/me`,
        what is left of each named limit in force, as a `NamedLimitState`.
      type: object
      additionalProperties:
        allOf:
          - $ref: '#/components/schemas/NamedLimitPatch'
          - $ref: '#/components/schemas/NamedLimitUse'
    Account:
      description: |
        Keys in an account share its limits. It has the fields of a key, but no token, scopes or expiry, and
        the rate limit of its environment does not apply to it.
      allOf:
        - $ref: '#/components/schemas/Key'
    AccountPage:
      type: object
      required: [items, nextCursor]
      properties:
        items:
          type: array
          description: The accounts on this page.
          items:
            $ref: '#/components/schemas/Account'
        counts:
          $ref: '#/components/schemas/ListCounts'
        nextCursor:
          $ref: '#/components/schemas/NextCursor'
    Plan:
      type: object
      description: A set of limits that many customers, accounts or keys have. Each of them has its own counters.
      required: [slug, workspace, name, rateLimit, quota, revision, seq, createdAt, changedAt]
      properties:
        slug:
          $ref: '#/components/schemas/Slug'
          description: |
            The name by which customers, accounts and keys refer to the plan, such as `pro`. It can't be changed.
        workspace:
          $ref: '#/components/schemas/Slug'
          description: The slug of the plan's workspace.
        name:
          type: string
          description: The name that people see.
        rateLimit:
          description: |
            The rate limit of each customer, account or key on the plan. A customer's keys share it. Null means none.
          oneOf:
            - $ref: '#/components/schemas/RateLimit'
            - type: 'null'
        keyRateLimit:
          $ref: '#/components/schemas/RateLimit'
          description: |
            A rate limit for each key of a customer, counted separately. It replaces the limit of the key's
            environment. A key's own limit can only lower it, and so can an environment that has a lower limit than
            another one.
        quota:
          description: |
            The quota of each customer, account or key on the plan. A customer's keys share it. Null means none.
          oneOf:
            - $ref: '#/components/schemas/Quota'
            - type: 'null'
        namedLimits:
          $ref: '#/components/schemas/NamedLimits'
          x-omitempty: true
        scopes:
          $ref: '#/components/schemas/PlanScopes'
          x-omitempty: true
        usedBy:
          $ref: '#/components/schemas/PlanUsers'
        revision:
          type: integer
          description: The number of changes to the plan. Send it in `If-Match` to change only this version.
          format: int64
        seq:
          $ref: '#/components/schemas/Seq'
          description: The event that last changed the plan.
        createdAt:
          $ref: '#/components/schemas/Time'
          description: When the plan was created.
        changedAt:
          $ref: '#/components/schemas/Time'
          description: When the plan was last changed.
    PlanUsers:
      type: object
      description: |
        How many keys and accounts are on the plan. Revoked keys and the portal's "Shared limits" accounts aren't
        counted. Omitted with `asOf`.
      required: [keys, accounts]
      properties:
        keys:
          type: integer
          description: The number of keys that name the plan themselves.
          format: int64
        accounts:
          type: integer
          description: The number of accounts on the plan, including customers.
          format: int64
    PlanPage:
      type: object
      required: [items, nextCursor]
      properties:
        items:
          type: array
          description: The plans on this page.
          items:
            $ref: '#/components/schemas/Plan'
        nextCursor:
          $ref: '#/components/schemas/NextCursor'
    NewPlan:
      type: object
      additionalProperties: false
      required: [slug]
      properties:
        slug:
          $ref: '#/components/schemas/Slug'
          description: |
            The name by which customers, accounts and keys refer to the plan, such as `pro`. It can't be changed.
        name:
          description: |
            The name that people see. Default: the slug. It can't be erased.
          type: [string, 'null']
          minLength: 1
          maxLength: 200
          x-omitempty: true
        rateLimit:
          description: |
            The rate limit of each customer, account or key on the plan. A customer's keys share it. Null means none.
          oneOf:
            - $ref: '#/components/schemas/RateLimit'
            - type: 'null'
          x-omitempty: true
        keyRateLimit:
          description: |
            A rate limit for each key of a customer, counted separately. It replaces the limit of the key's
            environment. A key's own limit can only lower it, and so can an environment that has a lower limit than
            another one.
          oneOf:
            - $ref: '#/components/schemas/RateLimit'
            - type: 'null'
          x-omitempty: true
        quota:
          description: |
            The quota of each customer, account or key on the plan. A customer's keys share it. Null means none.
          oneOf:
            - $ref: '#/components/schemas/Quota'
            - type: 'null'
          x-omitempty: true
        namedLimits:
          $ref: '#/components/schemas/NamedLimits'
          x-omitempty: true
        scopes:
          $ref: '#/components/schemas/PlanScopes'
          x-omitempty: true
        reason:
          $ref: '#/components/schemas/Reason'
          x-omitempty: true
        force:
          $ref: '#/components/schemas/Force'
          x-omitempty: true
        refuseWarnings:
          $ref: '#/components/schemas/RefuseWarnings'
          x-omitempty: true
    PlanPatch:
      type: object
      description: Omitted fields stay as they are, and null clears a field. You can send back what you read.
      properties:
        name:
          description: |
            The name that people see. Default: the slug. It can't be erased.
          type: [string, 'null']
          minLength: 1
          maxLength: 200
          x-omitempty: true
        rateLimit:
          description: |
            The rate limit of each customer, account or key on the plan. A customer's keys share it. Null means none.
          oneOf:
            - $ref: '#/components/schemas/RateLimitPatch'
            - type: 'null'
          x-omitempty: true
        keyRateLimit:
          description: |
            A rate limit for each key of a customer, counted separately. It replaces the limit of the key's
            environment. A key's own limit can only lower it, and so can an environment that has a lower limit than
            another one.
          oneOf:
            - $ref: '#/components/schemas/RateLimitPatch'
            - type: 'null'
          x-omitempty: true
        quota:
          description: |
            The quota of each customer, account or key on the plan. A customer's keys share it. Null means none.
          oneOf:
            - $ref: '#/components/schemas/QuotaPatch'
            - type: 'null'
          x-omitempty: true
        namedLimits:
          $ref: '#/components/schemas/NamedLimitPatches'
          x-omitempty: true
        scopes:
          $ref: '#/components/schemas/PlanScopes'
          x-omitempty: true
        reason:
          $ref: '#/components/schemas/Reason'
          x-omitempty: true
        force:
          $ref: '#/components/schemas/Force'
          x-omitempty: true
        refuseWarnings:
          $ref: '#/components/schemas/RefuseWarnings'
          x-omitempty: true
        revision:
          description: |
            The revision that you read. If the record has changed since, the response is 412 and nothing is changed,
            as with `If-Match`.
          type: [integer, 'null']
          x-omitempty: true
    LimitsInForce:
      type: object
      description: |
        The limits that apply to the record: each is its own, or else its plan's. Present only if it has a plan, or is
        a customer with their own quota or named limits.
      required: [rateLimit, rateLimitFrom, quota, quotaFrom, planRevision]
      properties:
        rateLimit:
          description: The rate limit in force. If it is null, a key has the limit of its environment.
          oneOf:
            - $ref: '#/components/schemas/RateLimit'
            - type: 'null'
        rateLimitFrom:
          description: |
            Where the rate limit comes from: `key` for the record itself, or `plan`. Null if there is none.
          type: [string, 'null']
        keyRateLimit:
          $ref: '#/components/schemas/RateLimit'
          description: The plan's rate limit for each single key of a customer. Omitted if it has none.
        quota:
          description: The quota in force, and what is left of it. Null if there is none.
          oneOf:
            - $ref: '#/components/schemas/QuotaState'
            - type: 'null'
        quotaFrom:
          description: |
            Where the quota comes from: `key` for the record itself, or `plan`. Null if there is none.
          type: [string, 'null']
        namedLimits:
          description: The named limits in force, by name, with the usage of each quota. Omitted if there are none.
          type: object
          additionalProperties:
            $ref: '#/components/schemas/NamedLimitInForce'
        meterCredits:
          description: The unspent credits for each meter, even if it has no quota now. Omitted if there are none.
          type: object
          additionalProperties:
            type: integer
            format: int64
        scopes:
          $ref: '#/components/schemas/PlanScopes'
          x-omitempty: true
        planRevision:
          type: integer
          description: The revision of the plan from which these limits come.
          format: int64
    ProvedPlan:
      type: object
      required: [head, items]
      properties:
        head:
          $ref: '#/components/schemas/SealedHead'
          description: The sealed state of the plan's history, which proves that `items` is complete.
        items:
          description: The plan's `PlanSet` events up to the seal, oldest first.
          type: array
          items:
            $ref: '#/components/schemas/ProvedEntry'
    CreateAccount:
      type: object
      required: [name, environment]
      additionalProperties: false
      properties:
        name:
          type: string
          description: A name by which people recognize the account.
          minLength: 1
          maxLength: 200
        environment:
          $ref: '#/components/schemas/Name'
          description: An environment of the workspace, such as `live`.
          examples: [live]
        owner:
          type: [string, 'null']
          minLength: 1
          maxLength: 200
          x-omitempty: true
          description: Your ID of the customer. Keys that they create in the portal join the account.
        metadata:
          $ref: '#/components/schemas/Metadata'
          x-omitempty: true
        plan:
          description: |
            The slug of a plan of the workspace. The plan's limits apply where the account has no `rateLimit` or
            `quota` of its own.
          oneOf:
            - $ref: '#/components/schemas/Slug'
            - type: 'null'
          x-omitempty: true
        billingAnchor:
          description: |
            A date, such as 2026-03-17, that sets when billing periods start. A calendar quota resets on that day of
            the week, month or year.
          type: [string, 'null']
          examples: ['2026-03-17']
          x-omitempty: true
        rateLimit:
          description: The rate limit of all keys in the account together.
          oneOf:
            - $ref: '#/components/schemas/RateLimit'
            - type: 'null'
          x-omitempty: true
        quota:
          description: The quota that all keys in the account share.
          oneOf:
            - $ref: '#/components/schemas/Quota'
            - type: 'null'
          x-omitempty: true
        reason:
          $ref: '#/components/schemas/Reason'
          x-omitempty: true
        force:
          $ref: '#/components/schemas/Force'
          x-omitempty: true
    ChargeKey:
      type: object
      description: Needs `cost`, `meters` or both.
      not:
        properties:
          cost:
            type: 'null'
          meters:
            type: 'null'
      additionalProperties: false
      properties:
        cost:
          type: integer
          description: The units to take in a charge, or to give back in a refund. With `meters`, it is 0 by default.
          x-go-type-skip-optional-pointer: true
          x-omitempty: false
          minimum: 0
          maximum: 1000000000
        meters:
          $ref: '#/components/schemas/MeterUnits'
          x-omitempty: true
        reason:
          $ref: '#/components/schemas/Reason'
          x-omitempty: true
        force:
          $ref: '#/components/schemas/Force'
          x-omitempty: true
    ChargeResult:
      type: object
      required: [keyId, cost, quota]
      properties:
        keyId:
          $ref: '#/components/schemas/KeyId'
          description: The ID of the key, account or customer that was charged.
        cost:
          type: integer
          description: The units that were charged.
        quota:
          description: The key's quota afterward. Null if the key has no quota of its own.
          oneOf:
            - $ref: '#/components/schemas/QuotaState'
            - type: 'null'
        account:
          $ref: '#/components/schemas/ChargedAccount'
        meters:
          description: The units that were taken. Only if the request names meters.
          $ref: '#/components/schemas/MeterUnits'
          x-omitempty: true
        namedLimits:
          $ref: '#/components/schemas/NamedLimitStates'
    ChargedAccount:
      type: object
      description: The account of the key. Omitted if it has none.
      required: [id, quota]
      properties:
        id:
          $ref: '#/components/schemas/KeyId'
          description: The ID of the account or customer.
        quota:
          description: The account's quota, and what is left of it. Null if it has none.
          oneOf:
            - $ref: '#/components/schemas/QuotaState'
            - type: 'null'
    RefundResult:
      type: object
      required: [keyId, cost, refunded, quota]
      properties:
        keyId:
          $ref: '#/components/schemas/KeyId'
          description: The ID of the key, account or customer that was refunded.
        cost:
          type: integer
          description: The units that the request asked to give back.
        refunded:
          type: integer
          description: The units that were given back, from 0 to `cost`.
        quota:
          description: The key's quota afterward. Null if the key has no quota of its own.
          oneOf:
            - $ref: '#/components/schemas/QuotaState'
            - type: 'null'
        account:
          $ref: '#/components/schemas/RefundedAccount'
        meters:
          description: The units that were given back. Only if the request names meters.
          $ref: '#/components/schemas/MeterUnits'
          x-omitempty: true
        namedLimits:
          $ref: '#/components/schemas/NamedLimitStates'
    RefundedAccount:
      type: object
      description: The account of the key. Omitted if it has none.
      required: [id, refunded, quota]
      properties:
        id:
          $ref: '#/components/schemas/KeyId'
          description: The ID of the account or customer.
        refunded:
          type: integer
          description: The units that were given back, from 0 to `cost`.
        quota:
          description: The account's quota, and what is left of it. Null if it has none.
          oneOf:
            - $ref: '#/components/schemas/QuotaState'
            - type: 'null'
    QuotaLease:
      type: object
      description: Units of a quota that one node has reserved.
      required: [node, boot, state, since, used, unused]
      properties:
        node:
          type: string
          description: The ID of the node or light edge that holds the lease.
        boot:
          type: string
          description: The number of the holder's run in which it took the lease.
        state:
          type: string
          description: |
            A `held` lease is still in use. The holder of a `lost` one won't return it, so you can reclaim its unused
            units.
          enum: [held, lost]
        since:
          $ref: '#/components/schemas/Time'
          description: When the units were leased.
        used:
          type: integer
          format: int64
          description: The cost of the checks that the holder has reported.
        unused:
          type: integer
          description: The leased units, less `used`.
          format: int64
    QuotaLeaseList:
      type: object
      required: [items, lost]
      properties:
        items:
          type: array
          description: The open leases, oldest first.
          items:
            $ref: '#/components/schemas/QuotaLease'
        lost:
          type: integer
          format: int64
          description: The unused units of all lost leases.
    ReclaimResult:
      type: object
      required: [keyId, reclaimed]
      properties:
        keyId:
          $ref: '#/components/schemas/KeyId'
          description: The ID of the key or account.
        reclaimed:
          type: integer
          description: The number of units that went back to the quota.
          format: int64
    CreditKey:
      type: object
      required: [units]
      additionalProperties: false
      properties:
        units:
          description: |
            The number of units to add. A negative number takes back up to that many unspent credits.
          type: integer
          format: int64
          not:
            const: 0
          minimum: -1000000000000000
          maximum: 1000000000000000
        meter:
          description: 'Only for a customer: the meter whose quota gets the credits. Default: `cost`.'
          oneOf:
            - $ref: '#/components/schemas/MeterName'
            - type: 'null'
          x-omitempty: true
        reason:
          $ref: '#/components/schemas/Reason'
          x-omitempty: true
        force:
          $ref: '#/components/schemas/Force'
          x-omitempty: true
    KeyAndToken:
      type: object
      required: [key, token]
      properties:
        key:
          $ref: '#/components/schemas/Key'
          description: The key's record.
        token:
          type: [string, 'null']
          description: |
            The secret text that the client sends. Store it or hand it over now, because the server keeps only its
            digest. It is null in the response to a repeated request.
        fullAccess:
          type: boolean
          const: true
          description: Present, and true, only if a new key has full access because its scope list is empty.
    UsageCounts:
      type: object
      description: The numbers of checks and units in a period.
      required: [total, cost, outcomes]
      properties:
        total:
          type: integer
          format: int64
          description: Number of checks, with any result.
        cost:
          type: integer
          format: int64
          description: Consumed quota units, less refunds. Can be negative.
        refunded:
          type: integer
          format: int64
          description: Refunded units. Left out if there are none.
        excess:
          type: integer
          format: int64
          description: Units that overdrafts allowed beyond a quota's limit and credits. They are part of `cost`. Left out if there are none.
        meters:
          type: object
          description: |
            Units by meter, less refunds. Only in the buckets and the sum of a key's or customer's usage, and left
            out if there are none.
          additionalProperties:
            type: integer
            format: int64
        outcomes:
          type: object
          description: Number of checks by result, without zeros.
          additionalProperties:
            type: integer
            format: int64
    EventType:
      type: string
      description: |
        The content of `data` depends on the type:

        - `WorkspaceCreated`, `KeyCreated`: the values of the new workspace or key; `origin` is `account` for an
          account
        - `WorkspaceChanged`, `KeyScoped`, `KeyChanged`: the changed values, in `before` and `after`. A change
          that sets a calendar window also has its end (`windowEnd`)
        - `KeyRotated`: version and hint of the new secret; digests are never shown. If only old tokens were
          ended, the current one gets a new version, and keeps its hint
        - `KeySuspended` of an account, and `KeyChanged` of its owner: also `ofAccount`
        - `KeyRehashed`: the token's SHA-256 has replaced the `oldHash` of `KeyCreated`
        - `KeyCredited`: the `units` that were added to the quota or to a `meter`; negative if they were taken back
        - `KeyChanged` that starts a customer's next plan: also `effectiveAt`, the end of the period
        - `KeyChanged` that replaces a `never` quota in debt: also `restingDebt`, which returns with that quota
        - `KeysUsed`: `rows` of checks. A row with `count` 0 is a charge, with what was `remaining` after it, or
          the units that a check took from an account. Rows of calendar quotas have `windowEnd`. Checks
          of derived tokens have `derived`. From format 6 on, `billed` in a customer's row says what it adds to
          `fromPlan`, `fromCredits` and `overage`. A refund or a payment of debt can take several rows of cost 0, each
          with the time of the units that it concerns (`usedAt`). Checks of a day that retention had already removed
          may have `reportedAt`. A row without `billed` may have `creditsSpent`, and `debtRefunded` of a resting debt.
          In a refund, `billed` has `unitsEnvironment` if its units are of another `environment` than the request's key.
          With `traded`, which is their split, older units pass from `environment` to `unitsEnvironment`.
          A row's `meters` is a list of `meter` and `units`, which are negative in a refund. An item may have what rate
          limits counted (`spent`), `fromCredits`, `overage` and `usedAt`. A customer's row may state `balances`: a
          `meter`, its `credits`, and what is `used` in its `windows`. `exceeded` is the named limit that denied the checks.
          An event with `continues` has the customer's further rows of a refund or change that an earlier event began
        - `RequestAnswered`: `count` alike admin requests between `first` and `last`: the `method` and `route`, the
          `workspace`, `keyId` or other `target`, the `status`, the `cause` of a refusal, the kind of `credential`, and
          its `secretVersion` or 0. Callers that are bound to a workspace don't see this event
        - `HistoryRead`: who read the history or exported data: the `route`, the `keyId` and `workspace`, the `filter`, the range
          of events, the number of events shown, and the number of reads (`count`)
        - `StreamHeadsSealed`: the root hash over the state of all key histories
        - `LogKeyRotated`: the verifier keys before and after. They are the same if the last checkpoint was lost
          and signed again; an unknown old key is given only by the name of the ledger
        - `TablesDigest`: the digest that a replay must reproduce
        - `NodeAdded`: the ID and addresses of a cluster node, whether it is an `edge`, which never votes, and
          the verifier key of its cosignatures (`cosigner`, or empty)
        - `LedgerStarted`: the `version` of the node's program, followed by `+format.N` or `+reads.N` if it can
          read more than the first ledger format
        - `QuotaLeased`: a node may use `units` of the quota of `keyId` until a given time
        - `QuotaReturned`: how many units the node `spent`, and how many `units` it returned
        - `QuotaRecounted`: the corrected balance of `keyId` in its `window`: the units `spent`, its
          `credits` or `debt`, and `creditsSpent`; `newWindows` is there after a change of calendar
        - `FormatRaised`: the ledger began in this `format`, or moved to it
        - `SettingsStated`: the security `settings` of the run `boot` of a `node` or light edge, as texts by name
        - `IdentitySet`: the new identity document
        - `RetentionSet`: the new retention rule
        - `UsageSummarized`: the checks of each key so far, as a total and by day. From format 6 on, customers have
          `paid`, with `fromPlan`, `fromCredits` and `overage` by `day` and `environment`. Leave an `environment` that
          begins with `#` out of any sum: it is a note for recounts
        - `DetailsRemoved`: which details (`uses` of keys or `reads` of the history) are removed from events
          before the event `until`
        - `EventsArchived`: an archive (`label`) has all events before the event `until`
        - `ValuesErased`: in which events of which `keys` personal data was erased, and which single `values`. One
          that names nothing ends an erasure, and its reason has the marks that end portal sessions
        - `ErasureFinished`: no file of the `node` has values any more that were erased before the event `until`
        - `WebhookSet`: all settings of the webhook `webhookId`, or that it is `removed`. `url` has only scheme,
          host and port; `after` is set if delivery starts anew behind that event; `secretId`,
          `olderSecretValidUntil`, `hasHeaders` and `name` are there only if they are set
        - `NoticeRaised`: the type of a `notice` about `keyId` that no other event causes, and its values
        - `DeliveriesStated`: the `cursor` of a webhook, the notices that are set `aside`, and those that were
          given up since the last such event (`givenUp`); `gone` is there if the receiver has answered 410
        - `UsageGap` of `node` "0": events of any type may be missing between `from`, the time of the last kept event,
          and `until`, that of the first start or the recovery. Its actor is `system`. It has a `cause` (`restore` or
          `recovery`), the number of `keptEvents`, and for a restore the `backup`: when it was `made`, and the `size`
          of its checkpoint. `made` is from the unsigned manifest, so the period doesn't depend on it. Each node that
          ran during the backup also gets a gap of its own; these gaps overlap, so don't add up their lengths
        - `EdgeGroupSet`: all settings of the edge group `groupId`, or that it is `removed`
        - `EdgeStarted`: a light `edge` began the run `boot`, with its `groupId` and `publicKey`
        - `EdgeStopped`: that run ended; unless it is `clean`, a `UsageGap` precedes this event
        - `UsageReported`: the signed headers of the edges' `reports` whose rows are in the preceding `KeysUsed`
        - `FeedSealed`: the `heads` of the groups' feeds after the event `atSeq`
        - `ReviewOpened`: the filter of the review `reviewId`, and the `count` and `root` of its list after the event `asOf`
        - `ReviewListed`: the `items` of that list from the position `first` on
        - `ReviewDecided`: a person's decisions on some `items`, and their `effective` access if it isn't their scopes
        - `ReviewClosed`: the review's final `status` and `counts`, and the `ruleEvents` that it signs
        - `PlanSet`: `plan`, `planRevision`, `action` (`created`, `changed` or `deleted`), and the name and limits
          in `before` and `after`. If a `KeyChanged` concerns the quota of a plan, it has that in `planQuota`
        - `TokenKeySet`: the `kid` and `publicKey` that verify derived tokens; null after a new signing key
        - `StatementsPosted`: statements that became `final`, or the numbers of `open` ones, from the events before `asOf`
      enum: [WorkspaceCreated, WorkspaceChanged, KeyCreated, KeyScoped, KeyChanged, KeyRotated,
             KeySuspended, KeyResumed, KeyRevoked, KeysUsed, UsageGap, LedgerStarted, LedgerStopped,
             HistoryRead, RequestAnswered, StreamHeadsSealed, LogKeyRotated, TablesDigest,
             NodeAdded, NodeRemoved, QuotaLeased, QuotaReturned,
             IdentitySet, FormatRaised, SettingsStated,
             RetentionSet, UsageSummarized, DetailsRemoved, EventsArchived, ValuesErased, ErasureFinished,
             WebhookSet, NoticeRaised, DeliveriesStated, KeyCredited, KeyRehashed,
             EdgeGroupSet, EdgeStarted, EdgeStopped, UsageReported, FeedSealed,
             ReviewOpened, ReviewListed, ReviewDecided, ReviewClosed,
             TokenKeySet, PlanSet, StatementsPosted, QuotaRecounted]
    Event:
      type: object
      required: [seq, id, type, version, time, workspace, stream, revision, actor, requestId, reason, data,
                 leafHash, erased]
      properties:
        seq:
          $ref: '#/components/schemas/Seq'
          description: The event's number in the ledger.
        id:
          type: string
          description: A unique ID of the event.
          format: uuid
        type:
          $ref: '#/components/schemas/EventType'
        version:
          type: integer
          description: Format version of this event type.
        time:
          $ref: '#/components/schemas/Time'
          description: When the event was recorded.
        workspace:
          type: string
          description: |
            The slug of the workspace that the event belongs to. Events about the whole ledger, and those that record
            checks, have `system`.
        stream:
          type: string
          description: |
            The history that the event belongs to: the ID of a key, or `uses`, `audit` or `ledger`.
        revision:
          type: integer
          description: Number of the event in its stream, from 1.
        actor:
          $ref: '#/components/schemas/Actor'
          description: Who caused the event.
        requestId:
          description: |
            The request's `X-Request-Id`. It follows `portal:` if a customer sent the request in the portal; `reason`
            then begins with their `person` or `owner`, and `actor` is the key that opened their session.
          type: [string, 'null']
        reason:
          type: [string, 'null']
          description: The reason that the caller gave. Null if there was none, or if it was erased.
        data:
          type: object
          description: What happened. Its fields depend on `type`, and are listed under `EventType`.
          additionalProperties: true
        leafHash:
          type: string
          description: RFC 9162 leaf hash of the event, in Base64.
          contentEncoding: base64
        erased:
          type: array
          description: Fields of the event (RFC 6901) whose values were erased; they are null here.
          items:
            type: string
    InclusionProof:
      type: object
      required: [seq, size, leafHash, hashes]
      properties:
        seq:
          $ref: '#/components/schemas/Seq'
          description: The event, which is also the index of its leaf in the tree.
        size:
          $ref: '#/components/schemas/Seq'
          description: The number of events in the tree that the proof leads to.
        leafHash:
          description: SHA-256 of 0x00 and the entry, in Base64.
          type: string
        hashes:
          $ref: '#/components/schemas/ProofHashes'
    ProvedEntry:
      type: object
      description: The stored bytes of an event, with the proof that it is in the ledger.
      required: [seq, entry, hashes]
      properties:
        seq:
          $ref: '#/components/schemas/Seq'
          description: The event's number, which is also the index of its leaf in the tree.
        entry:
          description: The hashed bytes, in Base64.
          type: string
        hashes:
          $ref: '#/components/schemas/ProofHashes'
        disclosed:
          description: |
            Values that the entry contains only as hashes, each SHA-256(salt || value): names, owners, metadata,
            reasons and addresses. Erased ones are missing.
          type: array
          items:
            $ref: '#/components/schemas/DisclosedValue'
    DisclosedValue:
      type: object
      required: [name, salt, value]
      properties:
        name:
          type: string
          description: Which of the event's values this is.
          enum: [actorAddress, reason, name, owner, metadata, nameBefore, ownerBefore, metadataBefore, address]
        row:
          description: For `address`, which row of the `KeysUsed` event it belongs to, from 0.
          type: integer
        salt:
          description: |
            The salt of the value's hash: 32 bytes, in Base64.
          type: string
        value:
          type: string
          description: The value itself.
    SealedHead:
      description: |
        A leaf of the tree over all keys, sorted by ID. Its entry consists of the 16 bytes of the ID, then
        `revision`, `lastSeq` and `total` as 8 bytes each, in big-endian order.
      type: object
      required: [keyId, revision, lastSeq, total, position, hashes]
      properties:
        keyId:
          $ref: '#/components/schemas/KeyId'
          description: The ID of the key or plan.
        revision:
          description: Number of changes to the key.
          type: integer
        lastSeq:
          description: The key's newest event of any type.
          type: integer
        total:
          description: The number of the key's checks and charges.
          type: integer
        position:
          type: integer
          description: The index of this leaf in the tree over all keys, from 0.
        hashes:
          $ref: '#/components/schemas/ProofHashes'
    Identity:
      type: object
      description: The verified person or workload behind a session.
      required: [id, kind, name]
      properties:
        id:
          $ref: '#/components/schemas/KeyId'
          description: The ID of the person's or workload's record.
        kind:
          type: string
          description: A `person` signs in through single sign-on, and a `workload` with its platform's token.
          enum: [person, workload]
        name:
          description: The current name. Null if it was erased or redacted.
          type: [string, 'null']
    ClaimRules:
      type: object
      description: |
        All must match. A claim matches if it equals the text, number or boolean, or is a list that contains it. Case
        matters. A name that starts with `/` is a JSON Pointer.
      maxProperties: 20
      additionalProperties: true
    RoleRule:
      type: object
      required: [claims]
      additionalProperties: false
      properties:
        claims:
          $ref: '#/components/schemas/ClaimRules'
          description: The claims that a person must have to get this role.
        role:
          description: The name of a role from `GET /v1/roles`. Give either this or `scopes`.
          type: [string, 'null']
        scopes:
          type: [array, 'null']
          description: The administrator scopes to grant, such as `keys:read`. Give either this or `role`.
          items:
            $ref: '#/components/schemas/Scope'
        workspace:
          description: The only workspace that it can access; null means all.
          oneOf:
            - $ref: '#/components/schemas/Slug'
            - type: 'null'
    SsoSettings:
      type: object
      required: [issuer, clientId]
      additionalProperties: false
      properties:
        issuer:
          type: string
          description: The issuer URL of your OpenID Connect provider.
        clientId:
          type: string
          description: The client ID under which keyledger is registered at the provider.
        label:
          description: The name on the sign-in button.
          type: [string, 'null']
        scopes:
          description: |
            The OpenID Connect scopes to ask the provider for. Default: `openid`, `email` and `profile`.
          type: [array, 'null']
          items:
            type: string
        subjectClaim:
          description: |
            The claim that identifies a person. Default: `sub`.
          type: [string, 'null']
        require:
          description: The claims that everybody must have to sign in.
          oneOf:
            - $ref: '#/components/schemas/ClaimRules'
            - type: 'null'
        sessionLifetime:
          description: |
            How long a person's session lasts, from one minute to 12 hours. Default: 8 hours.
          oneOf:
            - $ref: '#/components/schemas/Duration'
            - type: 'null'
        roles:
          description: Rules that give people a role by their claims. The first rule that matches decides.
          type: [array, 'null']
          items:
            $ref: '#/components/schemas/RoleRule'
    TrustedIssuer:
      type: object
      required: [issuer]
      additionalProperties: false
      properties:
        issuer:
          type: string
          description: The issuer's URL, as in the `iss` claim of its tokens.
        jwks:
          description: Its public keys as a JWK Set. Null means that discovery finds them.
          type: [object, 'null']
    IdentityDocument:
      type: object
      additionalProperties: false
      properties:
        url:
          description: The URL of this service. Required with `sso`.
          type: [string, 'null']
        sso:
          description: How people sign in through your identity provider. Null turns single sign-on off.
          oneOf:
            - $ref: '#/components/schemas/SsoSettings'
            - type: 'null'
        issuers:
          type: [array, 'null']
          description: The platforms whose tokens workloads can trust.
          items:
            $ref: '#/components/schemas/TrustedIssuer'
        breakGlass:
          description: Admin keys whose changes raise `identity.break_glass_used`.
          type: [array, 'null']
          items:
            $ref: '#/components/schemas/KeyId'
        revision:
          description: The number of changes to the document. In a request, it works like `If-Match`.
          type: [integer, 'null']
        reason:
          $ref: '#/components/schemas/Reason'
    AdminRole:
      type: object
      required: [name, scopes]
      properties:
        name:
          type: string
          description: The role's name, for use in `role`.
        scopes:
          $ref: '#/components/schemas/Scopes'
          description: The administrator scopes that the role grants.
    RoleList:
      type: object
      required: [items]
      properties:
        items:
          type: array
          description: All roles.
          items:
            $ref: '#/components/schemas/AdminRole'
    WorkloadTrust:
      type: object
      description: |
        The tokens that open a session of a workload. The value of a claim may end in `*`. If all customers of a
        platform share the issuer, as with GitHub and GitLab.com, a claim must name yours.
      required: [issuer, audience, claims]
      additionalProperties: false
      properties:
        issuer:
          type: string
          description: The token's `iss` claim. It must be one of the `issuers` in the identity document.
        audience:
          type: string
          description: The value that the token must have in its `aud` claim.
        claims:
          $ref: '#/components/schemas/ClaimRules'
          description: The other claims that the token must have. All must match, and a value may end in `*`.
        sessionLifetime:
          description: |
            How long the workload's session lasts, from one minute to an hour. Default: 15 minutes.
          oneOf:
            - $ref: '#/components/schemas/Duration'
            - type: 'null'
    InvitePersonRequest:
      type: object
      required: [email]
      additionalProperties: false
      properties:
        email:
          type: string
          description: The address with which the person will sign in. The provider must have verified it.
        name:
          type: [string, 'null']
          description: The person's name.
        role:
          description: The name of a role from `GET /v1/roles`. Give either this or `scopes`.
          type: [string, 'null']
        scopes:
          type: [array, 'null']
          description: The administrator scopes to grant, such as `keys:read`. Give either this or `role`.
          items:
            $ref: '#/components/schemas/Scope'
        workspace:
          description: The only workspace that it can access; null means all.
          oneOf:
            - $ref: '#/components/schemas/Slug'
            - type: 'null'
        expiresAt:
          $ref: '#/components/schemas/TimeToSet'
          description: |
            When the person's access ends: a time, a date, or a relative time such as `90d`.
        reason:
          $ref: '#/components/schemas/Reason'
    CreateWorkloadRequest:
      type: object
      required: [name, trust]
      additionalProperties: false
      properties:
        name:
          type: string
          description: A name by which people recognize the workload.
        role:
          description: The name of a role from `GET /v1/roles`. Give either this or `scopes`.
          type: [string, 'null']
        scopes:
          type: [array, 'null']
          description: The administrator scopes to grant, such as `keys:read`. Give either this or `role`.
          items:
            $ref: '#/components/schemas/Scope'
        workspace:
          description: The only workspace that it can access; null means all.
          oneOf:
            - $ref: '#/components/schemas/Slug'
            - type: 'null'
        trust:
          $ref: '#/components/schemas/WorkloadTrust'
        owner:
          type: [string, 'null']
          description: The person or team that is responsible for the workload.
        metadata:
          $ref: '#/components/schemas/Metadata'
        expiresAt:
          $ref: '#/components/schemas/TimeToSet'
          description: |
            When the workload's access ends: a time, a date, or a relative time such as `90d`.
        notBefore:
          $ref: '#/components/schemas/TimeToSet'
          description: |
            When the workload's access starts: a time, a date, or a relative time such as `2d`.
        rateLimit:
          description: Limits exchanges, which are 60 an hour without it, and each session's requests.
          oneOf:
            - $ref: '#/components/schemas/RateLimit'
            - type: 'null'
        allowedIps:
          $ref: '#/components/schemas/AllowedIps'
        reason:
          $ref: '#/components/schemas/Reason'
    Session:
      type: object
      required: [id, person, key, workspace, scopes, createdAt, expiresAt]
      properties:
        id:
          description: The key that acts for the session, as in the events that it causes.
          $ref: '#/components/schemas/KeyId'
        person:
          type: string
          description: The name of whoever signed in. It is verified only if `identity` is set.
        identity:
          description: The verified person or workload. Null if an administrator key opened the session.
          oneOf:
            - $ref: '#/components/schemas/Identity'
            - type: 'null'
        ledgerFormat:
          description: The ledger's current format.
          type: integer
        token:
          description: The session's token. Present only in the response that opens a session with `bearer`.
          type: string
        key:
          description: The key that signed in.
          type: object
          required: [id, name]
          properties:
            id:
              $ref: '#/components/schemas/KeyId'
              description: The ID of the administrator key, person or workload.
            name:
              type: string
              description: Its name.
        workspace:
          description: The only workspace that the session can access; null means all.
          type: [string, 'null']
        scopes:
          type: array
          description: The administrator scopes that the session has.
          items:
            type: string
        createdAt:
          $ref: '#/components/schemas/Time'
          description: When the session was opened.
        expiresAt:
          $ref: '#/components/schemas/Time'
          description: When the session ends at the latest.
    SsoStatus:
      type: object
      required: [enabled, label, url]
      properties:
        enabled:
          type: boolean
          description: Whether single sign-on is configured.
        label:
          type: [string, 'null']
          description: The name on the sign-in button. Null if none is set.
        url:
          type: [string, 'null']
          description: The URL of this service that the provider redirects to. A sign-in must start there.
    SsoStart:
      type: object
      additionalProperties: false
      required: [codeChallenge, state]
      properties:
        codeChallenge:
          type: string
          description: The SHA-256 of your PKCE verifier, in base64url.
          pattern: '^[A-Za-z0-9._~-]{43}$'
        state:
          type: string
          description: A random text that the provider sends back. Compare it when the browser returns.
          pattern: '^[A-Za-z0-9._~-]{1,256}$'
    SsoRedirect:
      type: object
      required: [url]
      properties:
        url:
          type: string
          description: The provider's sign-in page, to which you send the browser.
    SsoFinish:
      type: object
      additionalProperties: false
      required: [code, codeVerifier]
      properties:
        code:
          type: string
          description: The authorization code from the provider's redirect.
          minLength: 1
          maxLength: 6000
        codeVerifier:
          type: string
          description: The PKCE verifier whose hash you sent as `codeChallenge`.
          pattern: '^[A-Za-z0-9._~-]{43,128}$'
        iss:
          type: [string, 'null']
          description: The `iss` parameter of the provider's redirect (RFC 9207). It is required if the redirect has it.
          minLength: 1
          maxLength: 2048
    SsoTest:
      type: object
      required: [ok, redirectUri, checks]
      properties:
        ok:
          type: boolean
          description: Whether all checks have passed.
        redirectUri:
          type: [string, 'null']
          description: The URI to register at the provider.
        checks:
          type: array
          description: The result of each check.
          items:
            type: object
            required: [issuer, check, ok, detail]
            properties:
              issuer:
                type: string
                description: The issuer that was tested.
              check:
                type: string
                description: '`discovery`, `keys` or `client`; after a problem, also `sign-in`, `userinfo` or `trust`.'
              ok:
                type: boolean
                description: Whether the check has passed.
              detail:
                type: string
                description: What the check found, for people to read.
        warnings:
          type: array
          description: |
            One for each unknown issuer that active workloads trust without a specific `sub`. Warnings don't
            affect `ok`. Omitted if there are none.
          items:
            type: string
    SignInLink:
      type: object
      required: [code, path, expiresAt]
      properties:
        code:
          description: The credential for signing in once.
          type: string
        path:
          description: The page of the console that signs in with it.
          type: string
        expiresAt:
          $ref: '#/components/schemas/Time'
          description: When the link stops working.
    KeyProof:
      type: object
      required: [keyId, size, withUses, checkpoint, items, seal]
      properties:
        keyId:
          $ref: '#/components/schemas/KeyId'
          description: The key whose history is proved.
        size:
          $ref: '#/components/schemas/Seq'
          description: The number of events in the checkpoint that the proofs lead to.
        withUses:
          type: boolean
          description: Whether the proof includes the key's checks.
        checkpoint:
          description: The signed note that all inclusion proofs lead to.
          type: string
        items:
          description: The events of the key, oldest first; empty if the ID does not exist.
          type: array
          items:
            $ref: '#/components/schemas/ProvedEntry'
        leases:
          description: |
            With checks: `QuotaLeased`, `QuotaReturned` and `QuotaRecounted` events of the key. Each is proved to be
            in the ledger, but not that none is missing.
          type: array
          items:
            $ref: '#/components/schemas/ProvedEntry'
        plans:
          description: Each plan that the key's sealed events name. Left out if there is none.
          type: array
          items:
            $ref: '#/components/schemas/ProvedPlan'
        removal:
          description: |
            With checks, if a rule has removed old ones: the newest `DetailsRemoved` event. `items` lack the checks
            before its `until`, and the seal proves how many there were.
          $ref: '#/components/schemas/ProvedEntry'
        seal:
          $ref: '#/components/schemas/KeyProofSeal'
          description: The event that sealed all key histories, which proves that none of this key's events is missing.
    KeyProofSeal:
      allOf:
        - $ref: '#/components/schemas/ProvedEntry'
        - type: object
          required: [atSeq, keys, heads]
          properties:
            datedBy:
              description: |
                An event with a `seq` of at most `atSeq` + 1, which proves that the seal covers everything before
                its time. The seal's own time proves that only if it directly follows `atSeq`.
              $ref: '#/components/schemas/ProvedEntry'
            atSeq:
              $ref: '#/components/schemas/Seq'
              description: The newest event that the seal covers.
            keys:
              description: Number of leaves in the tree.
              type: integer
            heads:
              description: |
                The sealed state of the key or, if it does not exist, of its neighbors: two, or one at
                either end.
              type: array
              maxItems: 2
              items:
                $ref: '#/components/schemas/SealedHead'
    KeyProofPage:
      type: object
      required: [keyId, size, page, previous, items, leases, nextCursor]
      properties:
        keyId:
          $ref: '#/components/schemas/KeyId'
          description: The key whose history is proved.
        size:
          $ref: '#/components/schemas/Seq'
          description: The number of events in the checkpoint that the proofs lead to.
        page:
          type: integer
          description: The number of this page, from 1.
          minimum: 1
        previous:
          description: In Base64, the digest of the page before; on page 1, the root of the checkpoint.
          type: string
        anchor:
          $ref: '#/components/schemas/KeyProofAnchor'
        items:
          type: array
          description: The key's events on this page, oldest first.
          items:
            $ref: '#/components/schemas/ProvedEntry'
        leases:
          type: array
          description: The events about the key's quota leases on this page, as in `KeyProof`.
          items:
            $ref: '#/components/schemas/ProvedEntry'
        nextCursor:
          $ref: '#/components/schemas/NextCursor'
    KeyProofAnchor:
      description: What all pages of a proof are proved against. Only page 1 has it. Its fields are those of `KeyProof`.
      type: object
      required: [withUses, checkpoint, seal]
      properties:
        withUses:
          type: boolean
          description: Whether the proof includes the key's checks.
        checkpoint:
          type: string
          description: The signed note that all inclusion proofs lead to.
        plans:
          description: Each plan that the key's sealed events name. Left out if there is none.
          type: array
          items:
            $ref: '#/components/schemas/ProvedPlan'
        removal:
          $ref: '#/components/schemas/ProvedEntry'
          description: The newest `DetailsRemoved` event, if the proof has checks and a rule has removed old ones.
        seal:
          $ref: '#/components/schemas/KeyProofSeal'
          description: The event that sealed all key histories, which proves that none of this key's events is missing.
        range:
          description: The proof has only the checks of this range, and the nearest event of checks on each side.
          type: object
          required: [since, until, horizon]
          properties:
            since:
              type: [string, 'null']
              description: The start of the range. Null if it has none.
              format: date-time
            until:
              type: [string, 'null']
              description: The end of the range, which is exclusive. Null if it has none.
              format: date-time
            horizon:
              description: The first event that the seal doesn't cover.
              $ref: '#/components/schemas/ProvedEntry'
    ConsistencyProof:
      type: object
      required: [from, to, hashes]
      properties:
        from:
          $ref: '#/components/schemas/Seq'
          description: The number of events in the earlier tree.
        to:
          $ref: '#/components/schemas/Seq'
          description: The number of events in the later tree.
        hashes:
          $ref: '#/components/schemas/ProofHashes'
    ProofHashes:
      description: The hashes of the Merkle proof in Base64, from the leaf to the root.
      type: array
      maxItems: 63
      items:
        type: string
    AccessItem:
      type: object
      required: [keyId, name, owner, hint, scope, sinceSeq, since, actor, reason]
      properties:
        keyId:
          $ref: '#/components/schemas/KeyId'
          description: The key that had access.
        name:
          type: [string, 'null']
          description: The key's name at that time. Null if it had none, or if it was erased.
        owner:
          type: [string, 'null']
          description: The key's owner at that time. Null if it had none, or if it was erased.
        hint:
          type: [string, 'null']
          description: The hint of the key's newest token at that time.
        scope:
          type: [string, 'null']
          description: |
            The scope of the key that grants access; if there are several, the most specific one. Null if the
            key has no scopes and therefore full access in its workspace.
        inPortal:
          type: boolean
          description: Present if a customer acted in the portal. Then `reason` begins with their name.
        limitedTo:
          description: |
            The only parts of a wildcard or empty list that the key could use. Present if `resourceScopes` or a plan's
            `scopes` narrowed it.
          type: array
          items:
            $ref: '#/components/schemas/Scope'
        sinceSeq:
          description: |
            The event since which the key has had this `scope`, with this `limitedTo` and resource. For a
            customer's `nextPlan`, it is the event that scheduled the plan.
          $ref: '#/components/schemas/Seq'
        since:
          description: Time of that event.
          $ref: '#/components/schemas/Time'
        actor:
          description: Who caused it.
          $ref: '#/components/schemas/Actor'
        reason:
          type: [string, 'null']
          description: The reason given for it; null if there was none, or if it was erased.
        from:
          description: 'With `since` or `until`: start of the access, within that range.'
          $ref: '#/components/schemas/Time'
        notBefore:
          description: 'With `includePending`: present if the key is not valid yet. Its access begins at this time.'
          $ref: '#/components/schemas/Time'
        to:
          description: |
            With `since` or `until`: the end of the access within that range, exclusive. If the access lasted to the
            end of the range, this is the end of the range, and the key may still work. It equals `from` in the items
            that `includeInstants` adds.
          $ref: '#/components/schemas/Time'
        resource:
          type: string
          description: The resource that the key was bound to, as `kind/id`. Omitted if it had none, and in `system`.
        changedSeq:
          description: |
            With `since` or `until`: the last event that changed the key's name, owner or other scopes before `from`.
            Omitted if that is `sinceSeq` or earlier.
          $ref: '#/components/schemas/Seq'
        changedBy:
          description: The admin key, person or workload that caused `changedSeq`.
          $ref: '#/components/schemas/KeyId'
        kind:
          type: string
          description: |
            What had access to `system`: an `admin_key`, `session`, `link`, `person`, `invitation` or `workload`.
            Omitted for other workspaces.
        holder:
          description: The person, workload or admin key that a session or link belongs to.
          type: object
          required: [id, name]
          properties:
            id:
              $ref: '#/components/schemas/KeyId'
              description: Its ID.
            name:
              type: [string, 'null']
              description: Its name. Null if it was erased.
        boundTo:
          description: The only workspaces in which it could act. Omitted if it could act in all.
          type: array
          items:
            type: string
        unknown:
          $ref: '#/components/schemas/AccessDoubt'
    AccessDoubt:
      type: string
      description: |
        Present if the ledger can't be sure, because only the identity provider knows a person's claims:

        - `claims_may_have_changed`: the answer holds for the claims of the last sign-in
        - `claims_not_seen`: no sign-in has shown whether the claims match
    OtherWayIn:
      type: object
      description: A sign-on rule, or an edge group, which counts as `keys:verify`. See `AccessItem` for the members.
      required: [id, kind, name, scope, sinceSeq, since, actor, reason]
      properties:
        id:
          type: string
          description: The ID of the group, or the rule's place in the identity document, such as `/sso/roles/0`.
        kind:
          type: string
          description: '`rule` or `edge_group`.'
        name:
          type: string
          description: For a rule, the issuer and the claims that it requires.
        reason:
          type: [string, 'null']
          description: The reason given for that event. Null if there was none, or if it was erased.
        scope:
          $ref: '#/components/schemas/Scope'
          description: The scope that grants access.
        sinceSeq:
          $ref: '#/components/schemas/Seq'
          description: The event that granted the access.
        since:
          $ref: '#/components/schemas/Time'
          description: The time of that event.
        actor:
          $ref: '#/components/schemas/Actor'
          description: Who caused that event.
        from:
          $ref: '#/components/schemas/Time'
          description: |
            With `since` or `until`: the start of the access, within that range.
        to:
          $ref: '#/components/schemas/Time'
          description: |
            With `since` or `until`: the end of the access, which is exclusive.
        changedSeq:
          $ref: '#/components/schemas/Seq'
          description: The last event that changed its place, name or other scopes. Omitted if that is `sinceSeq`.
        changedBy:
          $ref: '#/components/schemas/KeyId'
          description: The admin key, person or workload that caused `changedSeq`.
        boundTo:
          description: The only workspaces in which it could act. Omitted if it could act in all.
          type: array
          items:
            type: string
        unknown:
          $ref: '#/components/schemas/AccessDoubt'
    Explanation:
      type: object
      required: [keyId, at, asOf, secretVersion, code, rules, decidedBy]
      properties:
        unknown:
          $ref: '#/components/schemas/AccessDoubt'
        keyId:
          $ref: '#/components/schemas/KeyId'
          description: The key that is explained.
        at:
          $ref: '#/components/schemas/Time'
          description: The time for which the rules were evaluated.
        asOf:
          $ref: '#/components/schemas/Seq'
          description: The newest event that the explanation takes into account.
        secretVersion:
          type: integer
          description: The version of the token that is explained, as in the key's `secrets`.
        code:
          type: string
          description: The expected result of a check, as far as the ledger shows.
        spentMeters:
          type: array
          description: |
            Meters that this check doesn't count on, and whose quota has nothing left. Checks that count on them are
            denied, even if `code` is `valid`. Absent if there are none.
          items:
            type: object
            required: [meter, limitName]
            properties:
              meter:
                type: string
                description: The meter.
              limitName:
                type: string
                description: The named quota that denies its checks.
              overageCap:
                type: integer
                minimum: 0
                description: The customer's own cap on the overage, if the quota would allow a check without it.
        rules:
          type: array
          description: The rules, in the order in which a check evaluates them.
          items:
            type: object
            required: [rule, result, detail, event]
            properties:
              rule:
                type: string
                description: |
                  Denial code of the rule. `origin_not_allowed` is listed only if the key has or had
                  `allowedOrigins`, or the request has `origin`.
              result:
                type: string
                enum: [passed, failed, not_reached, not_asked]
                description: |
                  Whether the key passes the rule. `not_reached` means that an earlier rule has decided, and
                  `not_asked` that the request has no value for this rule. `rate_limited` is `not_asked` unless this
                  node knows that the window is full, because other nodes may have counted more.
              detail:
                type: [string, 'null']
                description: |
                  What the rule requires: a time, the scopes of the key or those that are missing, its resource, its
                  address ranges or origins, the remaining quota according to the ledger, what is left of a rate limit
                  that denies the check, or `not_in_ledger`.
              limit:
                type: string
                enum: [quota, account-quota]
                description: Whose quota the rule `quota_exceeded` shows. Only if the key's account has a quota.
              remaining:
                type: integer
                description: |
                  What is left in the present window of the rate limit, as this node has counted it. Omitted with `at`.
                minimum: 0
              limitName:
                type: string
                description: The named limit that the rule shows, because it denies the check or no other limit applies.
              meter:
                type: string
                description: The meter of `limitName`.
              overageCap:
                type: integer
                minimum: 0
                description: The customer's own cap on the overage, if the quota would allow the check without it.
              account:
                description: The key's account, if `event` or `rateLimit` is the account's.
                $ref: '#/components/schemas/KeyId'
              rateLimit:
                description: The key's rate limit at that time, or else its account's, in the rule `rate_limited`.
                $ref: '#/components/schemas/RateLimit'
              quota:
                description: The quota at that time, in the rule `quota_exceeded`.
                $ref: '#/components/schemas/Quota'
              plan:
                description: The plan that this limit came from, or whose `scopes` deny the check.
                $ref: '#/components/schemas/Slug'
              event:
                description: The event behind this result.
                oneOf:
                  - type: object
                    required: [seq, type, time, actor, reason]
                    properties:
                      seq:
                        $ref: '#/components/schemas/Seq'
                        description: The event's number.
                      type:
                        type: string
                        description: The event's type, such as `KeySuspended`.
                      time:
                        $ref: '#/components/schemas/Time'
                        description: When the event was recorded.
                      actor:
                        $ref: '#/components/schemas/Actor'
                        description: Who caused the event.
                      reason:
                        type: [string, 'null']
                        description: The reason given for it. Null if there was none, or if it was erased.
                      inPortal:
                        type: boolean
                        description: Present if a customer acted in the portal. Then `reason` begins with their name.
                  - type: 'null'
        recentDenials:
          type: object
          description: Present if the key is valid now, but checks of it got 429 in about the last five minutes.
          properties:
            rate_limited:
              type: integer
              description: How many exceeded a rate limit. Omitted if 0.
            quota_exceeded:
              type: integer
              description: How many exceeded a quota. Omitted if 0.
        decidedBy:
          type: [string, 'null']
          description: The rule that denies the check. Null if none does.
    Actor:
      type: object
      description: Who caused an event.
      required: [kind, id, address]
      properties:
        kind:
          type: string
          description: |
            `system` is the server itself, and `admin_key` an administrator. In `RequestAnswered`, `admin_key` stands
            for any key of this ledger, and `anonymous` for any other caller.
          enum: [system, admin_key, anonymous]
        identity:
          description: The person or workload that acted. Omitted if neither did.
          $ref: '#/components/schemas/Identity'
        id:
          description: The ID of the key that acted. Null if no key did.
          oneOf:
            - $ref: '#/components/schemas/KeyId'
            - type: 'null'
        address:
          type: [string, 'null']
          description: The IP address that the request came from. Null if it is unknown, or was erased.
    ExportedEvent:
      description: An OCSF document, a CloudEvent, an event without personal data, or a progress line.
      anyOf:
        - type: object
          required: [class_uid]
          additionalProperties: true
          properties:
            class_uid:
              type: integer
              description: The OCSF class of the event. Present with `format=ocsf`.
        - type: object
          required: [specversion]
          additionalProperties: true
          properties:
            specversion:
              type: string
              description: The version of CloudEvents. Present with `format=cloudevents`.
        - type: object
          required: [redacted]
          additionalProperties: true
          properties:
            redacted:
              type: boolean
              description: True if personal data was left out, as with `personal=false`.
        - type: object
          required: [progress]
          additionalProperties: true
          properties:
            progress:
              $ref: '#/components/schemas/ExportProgress'
    ExportProgress:
      type: object
      description: |
        How far the stream has come, with `progress=true`. `next` is the `from` with which to resume, `previousHash`
        is the `leafHash` of the event before it, and `detailsFrom` is the event from which on retention has removed
        nothing.
    ExportedEventPage:
      type: object
      required: [items, nextCursor]
      properties:
        items:
          type: array
          description: The events on this page.
          items:
            $ref: '#/components/schemas/ExportedEvent'
        nextCursor:
          $ref: '#/components/schemas/NextCursor'
    EventPage:
      type: object
      required: [items, nextCursor]
      properties:
        items:
          type: array
          description: The events on this page.
          items:
            $ref: '#/components/schemas/Event'
        nextCursor:
          $ref: '#/components/schemas/NextCursor'
    VerifyRequest:
      type: object
      required: [token]
      additionalProperties: false
      properties:
        token:
          type: string
          description: |
            The token that your client sent. Surrounding spaces, tabs and line breaks are ignored. If the text does
            not have the format of a token, the result is `malformed`. With `answer`, an empty text is `missing`.
        workspace:
          description: |
            The workspace that the key must belong to. Always send it, because keys of every workspace are valid
            without it.
          oneOf:
            - $ref: '#/components/schemas/Slug'
            - type: 'null'
        environment:
          description: The environment that the key must belong to, such as `live`. Without it, test keys are valid too.
          oneOf:
            - $ref: '#/components/schemas/Name'
            - type: 'null'
        scopes:
          description: The scopes that the request needs. The key must have all of them.
          oneOf:
            - $ref: '#/components/schemas/Scopes'
            - type: 'null'
        resource:
          description: |
            The object that the request is for. A key that is bound to another resource is denied with
            `wrong_resource`.
          oneOf:
            - $ref: '#/components/schemas/Resource'
            - type: 'null'
        ip:
          type: [string, 'null']
          description: |
            The client's IP address, with or without a port: `192.0.2.7`, `[2001:db8::1]:443`. Keys with `allowedIps`
            need it.
          examples: [192.0.2.7]
        origin:
          type: [string, 'null']
          description: |
            `Origin` of the client's request, or else its `Referer`: a URL is reduced to its origin. Keys with
            `allowedOrigins` are denied without it.
          examples: ['https://shop.example.com']
          x-omitempty: true
        answer:
          type: [boolean, 'null']
          description: |
            If true, the response also has `answer`, with what to send to your client, and the key's `name` and
            `expiresAt`. Default: false.
          x-omitempty: true
        cost:
          type: [integer, 'null']
          description: |
            The units that this check adds to the usage, and takes from a quota. Default: 1. Introspection and
            requests to the admin API always cost 1.
          minimum: 0
          maximum: 1000000000
        durable:
          type: [boolean, 'null']
          description: |
            If true, the check is recorded in the ledger before the response, so that a crash can't lose it. A denial
            waits at most 1.5 seconds for that. Default: false.
        meters:
          description: |
            The units to count on each of the workspace's meters, such as `{"emails": 3}`. An unknown meter gets 400,
            and so do more than 8, including the meters that `scopes` select. With 0 units, the check is denied only
            while the meter is in debt, and not by a limit of 0. If you charge the real amount afterward, send at least 1.
          $ref: '#/components/schemas/MeterUnits'
          x-omitempty: true
    VerifyBatch:
      type: object
      required: [checks]
      additionalProperties: false
      properties:
        checks:
          type: array
          description: The checks, each like the body of a request to `/v1/verify`.
          minItems: 1
          maxItems: 256
          items:
            description: |
              A body of `/v1/verify`. It may also have the strings `idempotencyKey`, `traceparent`, `paid` and `receipt`,
              which stand for `Idempotency-Key`, `traceparent`, `X-Keyledger-Paid` and `X-Keyledger-Receipt`.
              A check can be repeated alone or in another batch, if its other members have the
              same bytes. The schema accepts any item, because a faulty one gets 400 as its own result.
    VerifyBatchResult:
      type: object
      required: [index, status, body]
      properties:
        index:
          type: integer
          description: The position of the check in the request, from 0.
        status:
          type: integer
          description: The status that `/v1/verify` would have returned.
        headers:
          type: object
          description: |
            Its `Idempotent-Replayed`, `Retry-After`, `WWW-Authenticate` and `X-Ledger-Stale`, and the `X-Ledger-Seq`
            of a check that had to wait. Omitted if there are none.
          additionalProperties:
            type: string
        body:
          type: object
          description: With status 200, a `VerifyAllowed` or `VerifyDenied`; otherwise a `Problem`.
          additionalProperties: true
    VerifyAllowed:
      type: object
      description: The result of a check that was allowed.
      required: [valid, code, keyId, workspace, environment, owner, scopes, metadata, rateLimit, quota]
      properties:
        valid:
          type: boolean
          description: Always true. Serve the request.
          const: true
        code:
          type: string
          description: Always `valid`.
          const: valid
        keyId:
          $ref: '#/components/schemas/KeyId'
          description: The ID of the key that the token belongs to.
        workspace:
          $ref: '#/components/schemas/Slug'
          description: The slug of the key's workspace.
        environment:
          $ref: '#/components/schemas/Name'
          description: The key's environment, such as `live`.
        owner:
          type: [string, 'null']
          description: |
            Your own ID of the person or company that holds the key. Null if it has none, if it was erased, or if it
            is not disclosed to the light edge that answers.
        scopes:
          $ref: '#/components/schemas/Scopes'
          description: The key's scopes, without those that its plan, its resource or a derived token withholds.
        metadata:
          $ref: '#/components/schemas/Metadata'
          description: The data that you have stored with the key. Null if there is none.
        rateLimit:
          $ref: '#/components/schemas/RateLimitState'
          description: What is left of the key's rate limit after this check. Null if it has none.
        quota:
          description: |
            What is left of the key's quota after this check. Null if it has none. A customer's quota is in `account`.
          oneOf:
            - $ref: '#/components/schemas/QuotaState'
            - type: 'null'
        account:
          $ref: '#/components/schemas/AccountLimits'
        name:
          type: [string, 'null']
          description: The key's name, if the request has `answer`. Null if it was erased.
          x-omitempty: true
        expiresAt:
          description: When the key expires, if the request has `answer`. Null if it never does.
          $ref: '#/components/schemas/TimeOrNull'
          x-omitempty: true
        answer:
          $ref: '#/components/schemas/VerifyAnswer'
        customer:
          $ref: '#/components/schemas/CheckedCustomer'
        derived:
          $ref: '#/components/schemas/DerivedToken'
        receipt:
          type: string
          description: |
            A receipt with which `/v1/verify:refund` takes this check back. Present if the request has
            `X-Keyledger-Receipt`, the check spent units, and its caller sent a key. A full edge fetches the key for
            signing receipts when it first needs it, so an edge gives none until it has reached a leader of this
            version.
        namedLimits:
          $ref: '#/components/schemas/NamedLimitStates'
        meters:
          type: object
          description: What the request has counted on meters so far, for `X-Keyledger-Paid`. Omitted if on none.
          additionalProperties:
            type: integer
            format: int64
    RefundCheck:
      type: object
      required: [receipt]
      additionalProperties: false
      properties:
        receipt:
          type: string
          description: The `receipt` of an allowed check.
    RefundedCheck:
      type: object
      required: [keyId, refunded]
      properties:
        keyId:
          $ref: '#/components/schemas/KeyId'
          description: The key whose check was taken back.
        refunded:
          type: integer
          format: int64
          description: The units that the check had spent.
        meters:
          description: The units that were given back. Only if the check counted on meters.
          $ref: '#/components/schemas/MeterUnits'
          x-omitempty: true
    CheckedCustomer:
      type: object
      description: |
        The customer that the key belongs to; omitted if it has none. `owner` and `metadata` are null if they were
        erased, or are not disclosed to the light edge that answers.
      required: [owner, plan]
      properties:
        owner:
          type: [string, 'null']
          description: Your own ID of the customer.
        plan:
          type: [string, 'null']
          description: The slug of the plan in force.
        metadata:
          description: The data that you have stored with the customer.
          oneOf:
            - $ref: '#/components/schemas/Metadata'
            - type: 'null'
        quota:
          description: Only from `/v1/me`, and only if it has overage. The customer's quota, and what is left of it.
          $ref: '#/components/schemas/QuotaState'
    VerifyDenied:
      type: object
      description: The result of a check that was denied.
      required: [valid, code]
      properties:
        valid:
          type: boolean
          description: Always false. Deny the request.
          const: false
        code:
          $ref: '#/components/schemas/DenialCode'
        keyId:
          description: The ID of the key that the token belongs to. Omitted if the token is not known.
          $ref: '#/components/schemas/KeyId'
        missingScopes:
          description: The required scopes that the key lacks. Present with `insufficient_scope`.
          $ref: '#/components/schemas/Scopes'
        rateLimit:
          description: What is left of the key's rate limit. Present with `rate_limited` and `quota_exceeded`.
          $ref: '#/components/schemas/RateLimitState'
        quota:
          description: |
            What is left of the key's own quota, or null if it has none. Present with `rate_limited` and
            `quota_exceeded`.
          oneOf:
            - $ref: '#/components/schemas/QuotaState'
            - type: 'null'
        account:
          description: |
            The key's account or customer, and what is left of its limits. Present with `rate_limited` and
            `quota_exceeded`, if the key has an account.
          $ref: '#/components/schemas/AccountLimits'
        exceeded:
          $ref: '#/components/schemas/LimitName'
        unknownEnvironment:
          type: boolean
          description: |
            Only with `answer` and `wrong_environment`: true if the workspace has no such `environment`, so that the
            mistake is the caller's.
        name:
          type: [string, 'null']
          description: The key's name, if the request has `answer` and the token is known. Null if it was erased.
          x-omitempty: true
        expiresAt:
          description: When the key expires, if the request has `answer` and the token is known. Null if it never does.
          $ref: '#/components/schemas/TimeOrNull'
          x-omitempty: true
        answer:
          $ref: '#/components/schemas/VerifyAnswer'
        customer:
          description: |
            The customer that the key belongs to. Present with `rate_limited` and `quota_exceeded`, if it has one.
          $ref: '#/components/schemas/CheckedCustomer'
        derived:
          $ref: '#/components/schemas/DerivedToken'
        namedLimits:
          $ref: '#/components/schemas/NamedLimitStates'
    LimitName:
      type: string
      description: |
        The limit that denied the check, named as in the `RateLimit` header. `default` and `quota` are the key's rate
        limit and quota. `account` and `account-quota` are those of its account or customer. Any other value is the
        name of a named limit.
      examples: [quota, daily]
    AccountLimits:
      type: object
      description: The account of the key, and what remains of its limits. Omitted if the key has no account.
      required: [id, rateLimit, quota]
      properties:
        id:
          $ref: '#/components/schemas/KeyId'
          description: The ID of the account or customer.
        rateLimit:
          $ref: '#/components/schemas/RateLimitState'
          description: What is left of the account's rate limit. Null if it has none.
        quota:
          description: The account's quota, and what is left of it. Null if it has none.
          oneOf:
            - $ref: '#/components/schemas/QuotaState'
            - type: 'null'
    VerifyAnswer:
      type: object
      description: |
        What to send to the client; only with `"answer": true`. For a denial, this is the response of
        `/v1/authorize`, in the error format of `workspace`, or else of the key's workspace. For a valid key, the
        status is 200, the body is empty, and the headers are the limit headers to add to your own response.
      required: [status, headers, body]
      properties:
        status:
          type: integer
          description: The HTTP status to send to the client.
        headers:
          type: object
          description: The headers to send to the client, by name.
          additionalProperties:
            type: string
        body:
          type: string
          description: The body to send to the client. It is empty if the check was allowed.
    RateLimitState:
      type: [object, 'null']
      description: What is left of a rate limit. Null if there is no limit.
      required: [limit, remaining, reset]
      properties:
        limit:
          type: integer
          description: The number of checks that are allowed in each window.
        remaining:
          type: integer
          description: The number of checks that are left in the current window.
        reset:
          type: integer
          format: int64
          description: End of the window, in seconds since the Unix epoch.
    DenialCode:
      type: string
      description: |
        Why the check was denied. If several reasons apply, this is the first. Each has a status for your client:

        - 401: `malformed`, `unknown`, `revoked`, `suspended`, `pending`, `expired`, `wrong_workspace`, `missing`
        - 403: `wrong_environment`, `ip_not_allowed`, `origin_not_allowed`, `wrong_resource`, `insufficient_scope`
        - 429: `rate_limited`, `quota_exceeded`
      enum: [malformed, unknown, revoked, suspended, pending, expired, wrong_workspace, wrong_environment,
             ip_not_allowed, origin_not_allowed, wrong_resource, insufficient_scope, rate_limited,
             quota_exceeded, missing]
    Introspection:
      type: object
      required: [active]
      properties:
        active:
          type: boolean
          description: Whether the token is valid. If it isn't, the response has no other field.
        scope:
          type: string
          description: The token's scopes, separated by spaces.
        client_id:
          type: string
          description: The owner, or the key's ID if it has none.
        sub:
          $ref: '#/components/schemas/KeyId'
          description: The ID of the key.
        jti:
          type: string
          description: The ID of the key, or of the derived token.
        aud:
          type: string
          description: The slug of the key's workspace.
        token_type:
          type: string
          description: Always `Bearer`.
          const: Bearer
        iat:
          type: integer
          description: When the token was created, in seconds since the Unix epoch.
          format: int64
        nbf:
          type: integer
          description: The key's `notBefore`, in seconds since the Unix epoch. Omitted if it has none.
          format: int64
        exp:
          type: integer
          description: When the token stops working, in seconds since the Unix epoch. Omitted if it has no end.
          format: int64
        environment:
          type: string
          description: The key's environment, such as `live`.
        name:
          type: [string, 'null']
          description: The key's name. Null if it was erased, or is not disclosed to the light edge that answers.
        customer:
          $ref: '#/components/schemas/CheckedCustomer'
        derived:
          $ref: '#/components/schemas/DerivedToken'
    NodeId:
      type: string
      description: |
        The ID of a node: a 64-bit number, as a string.
      pattern: ^[1-9][0-9]{0,19}$
    HostAndPort:
      type: string
      description: The host and port at which other nodes reach the node. An IPv6 address is in brackets.
      examples: ['192.0.2.7:8471', 'node-2.example.com:8471']
    ApiUrl:
      type: string
      description: The URL of the node's HTTP API, with `http` or `https`, host and port.
      examples: ['http://192.0.2.7:8470']
    Cluster:
      type: object
      required: [clusterId, term, format, leader, self, member, nodes]
      properties:
        clusterId:
          type: string
          description: The ID that all nodes of this cluster share.
        term:
          type: integer
          description: The current Raft term. Each election starts a new one.
        format:
          type: integer
          description: |
            Format of the ledger. It moves with the first change that needs a newer one, and never goes back. Such a
            change gets 409 `upgrade_unfinished` until all nodes can read that format.
        leader:
          type: [string, 'null']
          description: The ID of the leader; null if there is none, or it is not known.
        self:
          $ref: '#/components/schemas/NodeId'
          description: The ID of the node that answers.
        member:
          type: boolean
          description: False if this node was removed from the cluster. It then has no leader.
        nodes:
          type: array
          description: The voters and full edges of the cluster. `GET /v1/edges` lists the light edges.
          items:
            type: object
            required: [id, role, edge, api, peer, format, appliedSeq, lagMs, live]
            properties:
              id:
                $ref: '#/components/schemas/NodeId'
                description: The node's ID.
              role:
                type: string
                description: |
                  A learner does not vote. An edge always stays a learner; any other node becomes a voter once
                  it has caught up.
                enum: [leader, follower, learner]
              edge:
                type: boolean
                description: Whether the node is a full edge, which answers checks but never votes.
              api:
                $ref: '#/components/schemas/ApiUrl'
              peer:
                $ref: '#/components/schemas/HostAndPort'
              format:
                type: integer
                description: Highest ledger format that it can read, as reported when it last started.
              appliedSeq:
                type: [integer, 'null']
                format: int64
                minimum: 0
                description: |
                  The newest event that the node has applied. Null if unknown: on followers, or before the node
                  has responded to the leader.
              lagMs:
                type: [integer, 'null']
                description: Replication lag behind the leader; null if unknown.
              silentMs:
                type: [integer, 'null']
                description: |
                  Time since the node last responded to the leader, or since the leader was elected; null on
                  followers.
              live:
                type: boolean
                description: |
                  Whether the node has responded to the leader recently. Without a leader: whether the node
                  that answers is connected to it.
              clockAheadMs:
                type: [integer, 'null']
                description: |
                  How far its clock is ahead of the leader's; negative if behind. If the difference is more than
                  a second, the node answers no checks and can't lead. Null if unknown.
              linkProblem:
                type: [string, 'null']
                description: Why the answering node has no connection to this one, as in its log; null if it has one.
              version:
                type: [string, 'null']
                description: Version of its program. Null if it is not known.
              certificateExpiresAt:
                description: When the first of its own certificates expires; null if it has none, or it is not known.
                $ref: '#/components/schemas/TimeOrNull'
              lastContactAt:
                description: When the answering node last heard from it; null if not since its own start.
                $ref: '#/components/schemas/TimeOrNull'
              disk:
                type: [object, 'null']
                description: The disk of its data directory; null if unknown.
                required: [freeBytes, sizeBytes, level]
                properties:
                  freeBytes:
                    type: integer
                    description: The free space, in bytes.
                    format: int64
                    minimum: 0
                  sizeBytes:
                    type: integer
                    description: The size of the disk, in bytes.
                    format: int64
                    minimum: 0
                  oldestWriteSeconds:
                    type: integer
                    description: |
                      The age of its oldest unfinished write, in whole seconds, as it last reported.
                    format: int64
                    minimum: 0
                  level:
                    type: string
                    description: |
                      `low`: nothing new is created if the cluster needs this node. `critical`: the disk is full
                      except for a reserve, which is left to changes of existing keys.
                    enum: [ok, low, critical]
        newestBackupAt:
          description: |
            When a node last sent a full backup, or a backup was confirmed; null if none is known. Backups of a
            data directory don't count.
          $ref: '#/components/schemas/TimeOrNull'
        requestsSince:
          description: Since when the ledger has recorded admin requests. Absent if it has never done so.
          $ref: '#/components/schemas/Time'
    UpgradeLedger:
      type: object
      additionalProperties: false
      required: [format]
      properties:
        format:
          type: integer
          description: The format to move the ledger to.
          minimum: 5
          maximum: 8
        reason:
          $ref: '#/components/schemas/Reason'
        force:
          $ref: '#/components/schemas/Force'
    LedgerFormat:
      type: object
      required: [format, since, sinceSeq]
      properties:
        format:
          type: integer
          description: The format that the ledger has now.
        since:
          description: When the ledger first had format 5 or a later one.
          $ref: '#/components/schemas/Time'
        sinceSeq:
          description: The event that moved it.
          $ref: '#/components/schemas/Seq'
    WorkspacePage:
      type: object
      required: [items, nextCursor]
      properties:
        items:
          type: array
          description: The workspaces on this page.
          items:
            $ref: '#/components/schemas/Workspace'
        nextCursor:
          $ref: '#/components/schemas/NextCursor'
    CreateWorkspaceRequest:
      unevaluatedProperties: false
      allOf:
        - $ref: '#/components/schemas/WorkspaceDocument'
        - $ref: '#/components/schemas/Remarks'
    QuotaShare:
      type: object
      description: How much of a quota is used in its current window. Leased units count as used.
      required: [used, total, percent]
      properties:
        used:
          type: integer
          description: The units that are used.
        total:
          type: integer
          description: The limit, the credits and the overage. Unlimited overage counts as more than 10^15.
        included:
          type: integer
          description: |
            The limit and the credits, if there are any and the quota has overage. Filters, sorting and `state` then go
            by this number. The customer is in overage if `used` is higher.
        percent:
          type: integer
          description: The share of `total` that is used, rounded down. It is 100 if nothing is left.
        limitName:
          type: string
          description: The name of the customer's fullest quota, if that is a named one.
    KeyHealth:
      type: object
      description: |
        Whether the key or account needs attention, and why. Present with `health=true`, and in the results of
        `keys:find`.
      required: [state]
      properties:
        state:
          type: string
          description: |
            The first of these that applies. A quota is near from 80 %, and an expiry from 7 days. A customer's
            fullest quota decides, so checks on their other meters may still pass.
          enum: [revoked_tried, revoked, suspended, pending, expired, account_closed, account_suspended,
            account_expired, quota_used_up, account_quota_used_up, refused, quota_near, account_quota_near,
            old_secret_in_use, expiring, ok]
        quota:
          $ref: '#/components/schemas/QuotaShare'
        refusal:
          type: object
          description: |
            The last refused check of the last 24 hours, until a check passes or the key, its account or their plan
            changes. A passed check doesn't clear a `rate_limited` of the last 5 minutes. An account has the newest
            refusal of its keys that are not revoked. A `quota_exceeded` also ends when a credit, a refund or a new
            window has given the quota units again.
          required: [code, at]
          properties:
            code:
              $ref: '#/components/schemas/DenialCode'
            at:
              $ref: '#/components/schemas/Time'
              description: When the check was denied.
        account:
          type: object
          description: The key's account. Customers in the portal don't get it.
          required: [name]
          properties:
            name:
              type: [string, 'null']
              description: The account's name. Null if it has none, or if it was erased.
            quota:
              $ref: '#/components/schemas/QuotaShare'
        refusalsUnknown:
          type: boolean
          description: True while the node builds its index of usage. The state then ignores refusals.
    ListCounts:
      type: object
      description: |
        Only with `counts=true`. Counts all matches of the request, whatever its cursor. A number is null while the
        node builds its index of usage.
      required: [total, active, suspended, expired, revoked, pending, refused, revokedTried, neverExpires,
        fullAccess, oldSecretInUse, unusedFor90d, notRotatedFor180d, expiringIn7d, expiringInUse, quotaNear,
        quotaUsedUp]
      properties:
        total:
          type: integer
          description: The number of all matches.
        active:
          type: integer
          description: The number of matches with the status `active`.
        suspended:
          type: integer
          description: The number of matches with the status `suspended`.
        expired:
          type: integer
          description: The number of matches with the status `expired`.
        revoked:
          type: integer
          description: The number of matches with the status `revoked`.
        pending:
          type: integer
          description: The number of matches with the status `pending`.
        refused:
          type: [integer, 'null']
          description: How many were denied recently, as with `refused=true`.
        revokedTried:
          type: [integer, 'null']
          description: How many are revoked but were tried in the last 24 hours, as with `revokedTried=true`.
        neverExpires:
          type: integer
          description: How many are active and have no expiry, as with `status=active&neverExpires=true`.
        fullAccess:
          type: integer
          description: How many are active and have every scope, as with `status=active&fullAccess=true`.
        oldSecretInUse:
          type: integer
          description: |
            How many are active and have a replaced token in use, as with `status=active&oldSecretInUse=true`.
        unusedFor90d:
          type: integer
          description: How many are active but unused for 90 days, as with `status=active&unusedSince=-90d`.
        notRotatedFor180d:
          type: integer
          description: |
            How many are active with a token older than 180 days, as with `status=active&rotatedBefore=-180d`.
        expiringIn7d:
          type: integer
          description: How many are active and expire within 7 days, as with `status=active&expiresBefore=7d`.
        expiringInUse:
          type: integer
          description: |
            How many of `expiringIn7d` were used in the last 7 days, as with
            `status=active&expiresBefore=7d&usedSince=-7d`.
        quotaNear:
          type: integer
          description: |
            How many are active and have used at least 80% of their quota or are in overage, as with
            `status=active&quotaUsed=80`.
        quotaUsedUp:
          type: integer
          description: How many are active and have used all of their quota, as with `status=active&quotaUsed=100`.
    FindKeysRequest:
      type: object
      additionalProperties: false
      required: [texts]
      properties:
        texts:
          type: array
          description: |
            The texts to look up. Each is a key's ID, or contains one token. A text with several known tokens finds
            nothing.
          minItems: 1
          maxItems: 1000
          items:
            type: string
            minLength: 1
            maxLength: 8192
    FoundKeys:
      type: object
      required: [items]
      properties:
        items:
          type: array
          description: One result for each text, in the order of the request.
          items:
            type: object
            required: [key]
            properties:
              key:
                description: The key that the text names. Null if none was found.
                oneOf:
                  - $ref: '#/components/schemas/Key'
                  - type: 'null'
              by:
                type: string
                description: Whether the key was found by its ID or by a token.
                enum: [id, token]
    AdoptionRequest:
      type: object
      additionalProperties: false
      properties:
        dryRun:
          description: Reports what would happen, and changes nothing.
          type: boolean
        owners:
          description: |
            The owners to adopt. Default: all.
          type: array
          minItems: 1
          maxItems: 1000
          items:
            type: string
            minLength: 1
            maxLength: 200
        mergeLimits:
          description: Keys with equal limits but separate counters share one allowance from now on.
          type: boolean
        ignoreExpiry:
          description: Also adopts owners whose keys all expire. The customer gets no expiry.
          type: boolean
        reason:
          $ref: '#/components/schemas/Reason'
    Adoption:
      type: object
      required: [dryRun, items, nextCursor]
      properties:
        dryRun:
          type: boolean
          description: Whether this was a dry run, which changed nothing.
        items:
          type: array
          description: The result for each owner.
          items:
            $ref: '#/components/schemas/AdoptedOwner'
        nextCursor:
          type: [string, 'null']
          description: Pass this as `cursor` to continue with the next owners. It is null when all are covered.
    AdoptedOwner:
      description: An ambiguous owner has `rule` and `detail`. An adopted one has the limits in force.
      type: object
      required: [owner, result]
      properties:
        owner:
          type: string
          description: The owner, as in their keys.
        result:
          type: string
          description: |
            `adopted` owners are now customers, or would be in a dry run. `no_keys` means that there is nothing to
            adopt, and `ambiguous` that you must first resolve `rule`.
          enum: [adopted, already_customer, no_keys, ambiguous]
        rule:
          type: string
          description: Why the owner is ambiguous, such as `several_accounts` or `limits_differ`.
        detail:
          description: The reason, and how to resolve it.
          type: string
        keys:
          description: The number of the owner's keys that are not revoked.
          type: integer
        warnings:
          description: |
            Present if new keys in the portal lose a restriction, or limits stay on keys.

            - `ips_not_inherited`, `origins_not_inherited`: keys that the customer creates in the portal will lack
              that restriction
            - `portal_unblocked`: a suspended key no longer keeps them from creating another
            - `keys_keep_limits`: changes to the plan won't reach some keys' own limits
          type: array
          items:
            type: string
            enum: [ips_not_inherited, origins_not_inherited, portal_unblocked, keys_keep_limits]
        suspended:
          type: boolean
          description: Whether the customer is suspended.
        plan:
          type: [string, 'null']
          description: The slug of the customer's plan. Null if they have none.
        rateLimit:
          description: The rate limit of all the customer's keys together. Null if there is none.
          oneOf:
            - $ref: '#/components/schemas/RateLimit'
            - type: 'null'
        quota:
          description: The quota that the customer's keys share. Null if there is none.
          oneOf:
            - $ref: '#/components/schemas/Quota'
            - type: 'null'
        remaining:
          type: integer
          description: The units that are left of that quota.
          format: int64
        credits:
          type: integer
          description: The customer's unspent credits.
          format: int64
    UpdateKeysRequest:
      type: object
      description: Needs either `suspended` or `expiresAt`. An `expiresAt` of null removes the expiry.
      additionalProperties: false
      required: [ids]
      properties:
        ids:
          type: array
          description: The IDs of the keys to change.
          minItems: 1
          maxItems: 1000
          items:
            $ref: '#/components/schemas/KeyId'
        suspended:
          type: boolean
          description: True suspends the keys, and false resumes them.
        expiresAt:
          $ref: '#/components/schemas/TimeToSet'
          description: |
            The new expiry: a time, a date, or a relative time such as `90d`. Null removes the expiry.
          x-omitempty: true
        reason:
          $ref: '#/components/schemas/Reason'
      if:
        required: [suspended]
      then:
        not:
          required: [expiresAt]
      else:
        required: [expiresAt]
    UpdatedKeys:
      type: object
      required: [changed, unchanged]
      properties:
        changed:
          type: integer
          description: The number of keys that were changed.
        unchanged:
          type: array
          description: The keys that were already as requested, or are revoked.
          items:
            $ref: '#/components/schemas/KeyId'
    KeyPage:
      type: object
      required: [items, nextCursor]
      properties:
        items:
          type: array
          description: The keys on this page.
          items:
            $ref: '#/components/schemas/Key'
        count:
          type: integer
          description: With `countOnly`, how many matching keys this page stands for.
        counts:
          $ref: '#/components/schemas/ListCounts'
        nextCursor:
          $ref: '#/components/schemas/NextCursor'
    CreateKeyRequest:
      description: Fields can also have the names defined in `errors.names` of the workspace.
      allOf:
        - $ref: '#/components/schemas/NewKey'
        - $ref: '#/components/schemas/Remarks'
    ImportKeysRequest:
      type: object
      required: [items]
      additionalProperties: false
      properties:
        items:
          type: array
          description: The keys to import. Each has the fields of a new key, and the `digest` or `hash` of its token.
          minItems: 1
          maxItems: 10000
          items:
            unevaluatedProperties: false
            allOf:
              - type: object
                description: Needs either `digest` or `hash`.
                properties:
                  hash:
                    type: [string, 'null']
                    description: >-
                      A SHA-512, HMAC-SHA-256, bcrypt, PBKDF2, scrypt or Argon2 hash of the token, in an encoding that
                      docs/build/migrating.md lists. The `digest` in the response is then a stand-in. Not allowed in `system`.
                  prefix:
                    type: [string, 'null']
                    description: With `hash`, the first 1 to 48 characters of the token. A salted hash needs it.
                  hashSkipsPrefix:
                    type: [boolean, 'null']
                    description: Whether `hash` covers only what follows `prefix`.
                  createdAt:
                    type: [string, 'null']
                    description: |
                      When the old system created the key. This and the next three fields become the key's
                      `beforeImport`, and need ledger format 8. A time up to a day ahead counts as now.
                  lastUsedAt:
                    type: [string, 'null']
                    description: When the old system last saw the key in use.
                  neverUsed:
                    type: [boolean, 'null']
                    description: |
                      Whether the old system never saw the key in use. Without this or `lastUsedAt`, its use is unknown.
                  hint:
                    type: [string, 'null']
                    description: |
                      The part of the token that the old system showed, such as `sk_live_3ZsK` or `sk-****wxyz`, without
                      spaces or `@`. Only a label such as `sk_live_` and eight other characters are kept. The whole token
                      is refused.
                  digest:
                    $ref: '#/components/schemas/Digest'
                  remaining:
                    type: [integer, 'null']
                    format: int64
                    minimum: 0
                    maximum: 1000000000000000
                    description: >-
                      The units that are left of the key's or its plan's quota in the current window. Units above the
                      limit become credits. What was used before is no usage, and on no statement. Not allowed in `system`.
                  quotaUsed:
                    type: [integer, 'null']
                    format: int64
                    minimum: 0
                    maximum: 1000000000000000
                    description: >-
                      The units that were used of that quota. With `remaining`, the lower balance holds. It has no
                      effect under a plan without a quota.
                  customer:
                    $ref: '#/components/schemas/ImportedCustomer'
              - $ref: '#/components/schemas/NewKey'
        dryRun:
          description: If true, the request is validated in the same way, but nothing is created.
          type: [boolean, 'null']
        reason:
          $ref: '#/components/schemas/Reason'
        force:
          $ref: '#/components/schemas/Force'
    ImportedCustomer:
      description: >-
        Makes the key's owner a customer. An existing customer is not changed, and must have the stated plan, billing
        anchor, limits and expiry.
      type: [object, 'null']
      additionalProperties: false
      properties:
        name:
          type: [string, 'null']
          description: The name that people see, such as that of the company.
          minLength: 1
          maxLength: 200
          x-omitempty: true
        plan:
          description: |
            The slug of the customer's plan. Default: the workspace's `defaultPlan`.
          oneOf:
            - $ref: '#/components/schemas/Slug'
            - type: 'null'
          x-omitempty: true
        billingAnchor:
          description: |
            A date, such as 2026-03-17, that sets when billing periods start. A calendar quota resets on that day of
            the week, month or year.
          type: [string, 'null']
          examples: ['2026-03-17']
          x-omitempty: true
        quota:
          description: |
            The fields in which the customer's quota differs from their plan's, such as `{"limit": 5000}`.
          oneOf:
            - $ref: '#/components/schemas/QuotaPatch'
            - type: 'null'
          x-omitempty: true
        rateLimit:
          description: A rate limit for all the customer's keys together, which overrides their plan's.
          oneOf:
            - $ref: '#/components/schemas/RateLimit'
            - type: 'null'
          x-omitempty: true
        namedLimits:
          $ref: '#/components/schemas/NamedLimitPatches'
          x-omitempty: true
        overageCaps:
          $ref: '#/components/schemas/OverageCaps'
          x-omitempty: true
        metadata:
          $ref: '#/components/schemas/Metadata'
          x-omitempty: true
        expiresAt:
          $ref: '#/components/schemas/TimeToSet'
          description: |
            When the customer's keys stop working, as at the end of a trial: a time, a date, or a relative time such
            as `14d`. Null means never.
          x-omitempty: true
        remaining:
          description: The units that are left of a new customer's quota. The rest is on no statement.
          type: [integer, 'null']
          format: int64
          minimum: 0
          maximum: 1000000000000000
        quotaUsed:
          description: The units that were used of that quota, as for a key.
          type: [integer, 'null']
          format: int64
          minimum: 0
          maximum: 1000000000000000
    ImportedKeys:
      type: object
      required: [items]
      properties:
        newCustomers:
          description: In a dry run, the owners who would become customers.
          type: array
          items:
            type: string
        keysOfCustomers:
          description: In a dry run, how many keys would belong to a new or existing customer.
          type: integer
        defaultPlan:
          description: In a dry run, the workspace's default plan, if it has one.
          type: string
        items:
          type: array
          description: The new keys, in the order of the request.
          items:
            type: object
            required: [id, digest]
            properties:
              id:
                $ref: '#/components/schemas/KeyId'
                description: The ID of the new key.
              digest:
                $ref: '#/components/schemas/Digest'
              fullAccess:
                type: boolean
                const: true
                description: Present, and true, only if the key has full access because its list of scopes is empty.
    RevokeKeysRequest:
      type: object
      description: Needs either `owner` or `ids`.
      additionalProperties: false
      properties:
        owner:
          type: [string, 'null']
          description: Revoke all keys of this owner in the workspace.
          minLength: 1
          maxLength: 200
        ids:
          type: [array, 'null']
          description: Revoke the keys with these IDs.
          minItems: 1
          maxItems: 10000
          items:
            $ref: '#/components/schemas/KeyId'
        partial:
          type: [boolean, 'null']
          description: |
            With `owner`: if there are more than 10,000 keys, revoke the first 10,000. Otherwise such a request
            is rejected with the rule `too_many_items`, and nothing is revoked.
        skipUnknown:
          type: [boolean, 'null']
          description: |
            With `ids`: skip IDs that do not exist in the workspace, and list them in the response. Otherwise
            one such ID causes the request to be rejected, and nothing is revoked.
        reason:
          $ref: '#/components/schemas/Reason'
        force:
          $ref: '#/components/schemas/Force'
      if:
        required: [owner]
        properties:
          owner:
            type: string
      then:
        properties:
          ids:
            type: 'null'
      else:
        required: [ids]
        properties:
          ids:
            type: array
    RevokedKeys:
      type: object
      required: [revoked, items]
      properties:
        revoked:
          type: integer
          description: Number of revoked keys.
        remaining:
          type: integer
          minimum: 0
          description: |
            With `partial`: number of keys of the owner that are still to be revoked. Repeat the request until
            it is 0, each time with a new `Idempotency-Key`.
        unknown:
          type: array
          description: 'With `skipUnknown`: the IDs that do not exist in the workspace.'
          items:
            $ref: '#/components/schemas/KeyId'
        items:
          type: array
          description: The keys that this request revoked.
          items:
            type: object
            required: [id, status, name, owner, lastUsedAt, usesLast24h]
            properties:
              id:
                $ref: '#/components/schemas/KeyId'
                description: The key's ID.
              status:
                $ref: '#/components/schemas/KeyStatus'
              name:
                type: [string, 'null']
                description: The key's name. Null if it was erased.
              owner:
                type: [string, 'null']
                description: The key's owner. Null if it has none, or if it was erased.
              lastUsedAt:
                $ref: '#/components/schemas/TimeOrNull'
                description: The time of the key's last use, as in `Key`. Null if there was none.
              usesLast24h:
                $ref: '#/components/schemas/UsageCounts'
                description: The key's checks in the last 24 hours, which show whether somebody still depends on it.
    RevokeTokensRequest:
      type: object
      description: Needs either `tokens` or `digests`.
      additionalProperties: false
      properties:
        tokens:
          type: [array, 'null']
          description: Tokens, or texts that contain them, such as lines of a log.
          minItems: 1
          maxItems: 10000
          items:
            type: string
            minLength: 1
            maxLength: 8192
        digests:
          type: [array, 'null']
          description: The digests of the tokens, if you don't want to send the tokens themselves.
          minItems: 1
          maxItems: 10000
          items:
            $ref: '#/components/schemas/Digest'
        reason:
          $ref: '#/components/schemas/Reason'
        force:
          $ref: '#/components/schemas/Force'
      if:
        required: [tokens]
        properties:
          tokens:
            type: array
      then:
        properties:
          digests:
            type: 'null'
      else:
        required: [digests]
        properties:
          digests:
            type: array
    RevokedTokens:
      type: object
      required: [items]
      properties:
        needsTokens:
          type: boolean
          description: True if digests were sent, and keys with an `oldHash` exist, which only their tokens find.
        items:
          type: array
          description: |
            One result for each text or digest, in the order of the request, followed by further tokens that
            were found in the texts.
          items:
            type: object
            required: [digest, keyId, result]
            properties:
              digest:
                $ref: '#/components/schemas/Digest'
              masked:
                type: boolean
                description: Present if the text has a masked or incomplete token, which may still work.
              derived:
                type: array
                description: Present if the text has derived tokens. Neither they nor their keys are revoked.
                items:
                  $ref: '#/components/schemas/LeakedDerivedToken'
              candidates:
                type: array
                description: |
                  Present if that token begins like those of a workspace: up to 20 working keys whose hints match.
                  They are not revoked. Without `keys:read`, only a whole hint matches.
                items:
                  $ref: '#/components/schemas/KeyId'
              keyId:
                description: The key that the token belongs to. Null if it is not known.
                oneOf:
                  - $ref: '#/components/schemas/KeyId'
                  - type: 'null'
              result:
                type: string
                description: |
                  `last_administrator`: this is the last administrator key, and `force` was not set; nothing was
                  changed.
                enum: [revoked, already_revoked, unknown, last_administrator]
              edgeGroupId:
                description: Present if this is the token of an edge group.
                $ref: '#/components/schemas/EdgeGroupId'
              ended:
                type: [string, 'null']
                description: |
                  What is no longer valid: the key, or only this token, if the key has a newer one. Null if
                  nothing was changed.
                enum: [key, token, null]
              lastUsedAt:
                description: |
                  The time of the key's last use, as in `Key`. Null if there was none, or if the token matches no key.
                $ref: '#/components/schemas/TimeOrNull'
              usesLast24h:
                description: The key's checks in the last 24 hours. Null if the token matches no key.
                $ref: '#/components/schemas/UsageCounts'
    FindTokensRequest:
      type: object
      description: Needs either `tokens` or `digests`.
      additionalProperties: false
      properties:
        tokens:
          type: [array, 'null']
          description: Tokens, or texts that contain them, such as lines of a log.
          minItems: 1
          maxItems: 10000
          items:
            type: string
            minLength: 1
            maxLength: 8192
        digests:
          type: [array, 'null']
          description: The digests of the tokens, if you don't want to send the tokens themselves.
          minItems: 1
          maxItems: 10000
          items:
            $ref: '#/components/schemas/Digest'
      if:
        required: [tokens]
        properties:
          tokens:
            type: array
      then:
        properties:
          digests:
            type: 'null'
      else:
        required: [digests]
        properties:
          digests:
            type: array
    FoundTokens:
      type: object
      required: [items]
      properties:
        needsTokens:
          type: boolean
          description: True if digests were sent, and keys with an `oldHash` exist, which only their tokens find.
        items:
          type: array
          description: |
            One result for each text or digest, in the order of the request, followed by further tokens that
            were found in the texts.
          items:
            type: object
            required: [digest, key]
            properties:
              digest:
                $ref: '#/components/schemas/Digest'
              masked:
                type: boolean
                description: Present if the text has a masked or incomplete token, which may still work.
              derived:
                type: array
                description: Present if the text has derived tokens. Neither they nor their keys are revoked.
                items:
                  $ref: '#/components/schemas/LeakedDerivedToken'
              candidates:
                type: array
                description: |
                  Present if that token begins like those of a workspace: up to 20 working keys whose hints match.
                  They are not revoked. Without `keys:read`, only a whole hint matches.
                items:
                  $ref: '#/components/schemas/KeyId'
              key:
                description: The key that the token belongs to. Null if no key that the caller can see has this token.
                oneOf:
                  - $ref: '#/components/schemas/Key'
                  - type: 'null'
              secretVersion:
                description: |
                  Version of the key's secret; null if it stopped being valid so long ago that the key no longer
                  lists it.
                type: [integer, 'null']
              edgeGroupId:
                description: Present if this is the token of an edge group.
                $ref: '#/components/schemas/EdgeGroupId'
              tokenStatus:
                description: State of the token itself, if its key is known. A token that was replaced is `revoked`.
                $ref: '#/components/schemas/KeyStatus'
              usesLast24h:
                description: The key's checks in the last 24 hours. Null if the token matches no key.
                $ref: '#/components/schemas/UsageCounts'
    ReportLeaksRequest:
      type: object
      required: [items]
      additionalProperties: false
      properties:
        items:
          type: array
          description: The leaks that were found.
          minItems: 1
          maxItems: 10000
          items:
            $ref: '#/components/schemas/Leak'
        source:
          type: [string, 'null']
          description: Who found them, such as the name of a scanner.
          maxLength: 200
        force:
          $ref: '#/components/schemas/Force'
    Leak:
      type: object
      required: [token]
      additionalProperties: false
      properties:
        token:
          type: string
          description: A token, or a text that contains tokens, such as a line of a file.
          minLength: 1
          maxLength: 8192
        place:
          type: [string, 'null']
          description: Where it was found, such as a URL or a file name.
          maxLength: 2000
    ReportedLeaks:
      type: object
      required: [items]
      properties:
        items:
          type: array
          description: |
            One result for each item, in the order of the request, followed by further tokens that were found in
            the texts.
          items:
            $ref: '#/components/schemas/ReportedLeak'
    ReportedLeak:
      type: object
      required: [digest, keyId, result]
      properties:
        digest:
          $ref: '#/components/schemas/Digest'
        masked:
          type: boolean
          description: Present if the text has a masked or incomplete token, which may still work.
        derived:
          type: array
          description: Present if the text has derived tokens. Neither they nor their keys are revoked.
          items:
            $ref: '#/components/schemas/LeakedDerivedToken'
        candidates:
          type: array
          description: |
            Present if that token begins like those of a workspace: up to 20 working keys whose hints match.
            They are not revoked. Without `keys:read`, only a whole hint matches.
          items:
            $ref: '#/components/schemas/KeyId'
        keyId:
          description: The key that the token belongs to. Null if it is not known.
          oneOf:
            - $ref: '#/components/schemas/KeyId'
            - type: 'null'
        edgeGroupId:
          description: Present if this is the token of an edge group.
          $ref: '#/components/schemas/EdgeGroupId'
        result:
          type: string
          description: |
            `secret_ended`: the key has a newer token, which still works; the reported one doesn't.
            `last_administrator`: this is the last administrator key, and `force` was not set; nothing was changed.
          enum: [revoked, already_revoked, secret_ended, unknown, last_administrator]
    GitHubLeaks:
      type: array
      items:
        $ref: '#/components/schemas/GitHubLeak'
    GitHubLeak:
      type: object
      description: Other fields are ignored. An item without a token is skipped.
      properties:
        token:
          type: string
          description: The text that GitHub has found.
        type:
          type: string
          description: The name under which the token format is registered with GitHub.
        url:
          type: string
          description: Where it was found; may be empty.
        source:
          type: string
          description: The kind of place, such as `content` or `commit`.
    GitHubFeedback:
      type: array
      description: |
        A token of this ledger is a true positive, and another one without a valid checksum a false positive.
        The rest are left out, because they may belong to another ledger.
      items:
        $ref: '#/components/schemas/GitHubLabel'
    GitHubLabel:
      type: object
      required: [token_hash, token_type, label]
      properties:
        token_hash:
          type: string
          description: SHA-256 of the token.
          pattern: ^[0-9a-f]{64}$
        token_type:
          type: string
          description: The `type` in the report.
        label:
          type: string
          description: Whether the text is a real token (`true_positive`) or not (`false_positive`).
          enum: [true_positive, false_positive]
    RevocationRequest:
      type: object
      description: Other parameters, such as `client_id`, are ignored.
      required: [token]
      properties:
        token:
          type: string
          description: The token to revoke.
          minLength: 1
        token_type_hint:
          type: string
          description: Accepted because the RFC defines it, and ignored.
    DerivedTokenSettings:
      type: object
      additionalProperties: false
      required: [maxLifetime]
      properties:
        maxLifetime:
          description: |
            How long a derived token can last, from `1s` to `24h`. It also applies to tokens that were issued earlier.
          $ref: '#/components/schemas/Duration'
    DerivedToken:
      type: object
      description: |
        The derived token that the client sent, which narrows the key's scopes and restrictions. Omitted for a key's
        own token.
      required: [id, expiresAt]
      properties:
        id:
          type: string
          description: The derived token's ID, which is its `jti` claim.
        expiresAt:
          $ref: '#/components/schemas/Time'
          description: When the derived token expires.
    LeakedDerivedToken:
      type: object
      required: [id, expiresAt, keyId]
      properties:
        id:
          type: string
          description: The derived token's ID, which is its `jti` claim.
        expiresAt:
          $ref: '#/components/schemas/Time'
          description: When the derived token expires.
        keyId:
          $ref: '#/components/schemas/KeyId'
          description: The key from which it was derived.
    TokenRequest:
      type: object
      required: [grant_type]
      properties:
        grant_type:
          type: string
          description: |
            `client_credentials` to get a derived token, or `urn:ietf:params:oauth:grant-type:token-exchange` to get a
            workload's session.
        client_id:
          type: string
          description: The ID of the key or workload.
        client_secret:
          type: string
          description: The key's token.
        scope:
          type: string
          description: Scopes, separated by spaces. By default the token gets all of the key's.
        keyledger_resource:
          type: string
          description: Binds a derived token to `kind/id`.
        origin:
          type: string
          description: Binds a derived token to one web origin.
        subject_token:
          type: string
          description: The platform's token, for a token exchange.
        subject_token_type:
          type: string
          description: For a token exchange, `urn:ietf:params:oauth:token-type:jwt`.
        expires_in:
          type: integer
          format: int64
          minimum: 1
          maximum: 2147483647
          description: Seconds that a derived token lasts, 900 by default. It is cut to `maxLifetime`.
    IssuedToken:
      type: object
      required: [access_token, token_type, expires_in]
      properties:
        access_token:
          type: string
          description: The derived token, or the token of the workload's session.
        token_type:
          type: string
          description: Always `Bearer`.
        issued_token_type:
          type: string
          description: The type of the new token (RFC 8693). Only a token exchange returns it.
        scope:
          type: string
          description: The token's scopes, separated by spaces.
        expires_in:
          type: integer
          description: The number of seconds until the token expires.
          format: int64
    TokenError:
      type: object
      description: RFC 6749, section 5.2.
      required: [error, error_description]
      properties:
        error:
          type: string
          description: The OAuth error code, such as `invalid_client` or `invalid_scope`.
        error_description:
          type: string
          description: A message for people.
    OAuthMetadata:
      type: object
      required: [issuer, token_endpoint, jwks_uri]
      properties:
        issuer:
          type: string
          description: The URL of this service, which is also the `iss` claim of derived tokens.
        token_endpoint:
          type: string
          description: The URL of `/v1/token`.
        jwks_uri:
          type: string
          description: The URL of the public key that verifies derived tokens.
        introspection_endpoint:
          type: string
          description: The URL of `/v1/introspect`.
        grant_types_supported:
          type: array
          description: |
            The grants that `/v1/token` accepts: client credentials and token exchange.
          items:
            type: string
        response_types_supported:
          type: array
          description: Always `["none"]`. The RFC requires this list, but the server has no authorization endpoint.
          items:
            type: string
        token_endpoint_auth_methods_supported:
          type: array
          description: The ways in which a client can authenticate at `/v1/token`.
          items:
            type: string
    TokenKeys:
      type: object
      required: [keys]
      properties:
        keys:
          type: array
          description: The public keys that verify derived tokens, as JSON Web Keys.
          items:
            type: object
            required: [kty, crv, use, alg, kid, x]
            properties:
              kty:
                type: string
                description: The key type, which is `OKP`.
              crv:
                type: string
                description: The curve, which is `Ed25519`.
              use:
                type: string
                description: What the key is for, which is `sig`.
              alg:
                type: string
                description: The algorithm, which is `EdDSA`.
              kid:
                type: string
                description: The ID by which the header of a derived token names this key.
              x:
                type: string
                description: The public key, in base64url.
    OAuthError:
      type: object
      description: RFC 6749, section 5.2.
      required: [error, error_description]
      properties:
        error:
          type: string
          description: |
            `unsupported_token_type`: the token belongs to the last administrator key or to a key with
            `allowedOrigins`, or is a derived token, and still works.
          enum: [invalid_request, unsupported_token_type]
        error_description:
          type: string
          description: A message for people.
    ReviewId:
      type: string
      description: The ID of an access review.
      pattern: ^rev_[0-7][0-9A-HJKMNP-TV-Za-hjkmnp-tv-z]{25}$
      examples: [rev_01ARZ3NDEKTSV4RRFFQ69G5FAV]
    ReviewStatus:
      type: string
      description: A review is `open` until somebody signs it off (`signed`) or closes it without signing (`cancelled`).
      enum: [open, signed, cancelled]
    ReviewParty:
      description: The person, workload or key that acted.
      type: object
      required: [id, kind, name]
      properties:
        id:
          $ref: '#/components/schemas/KeyId'
          description: The ID of the key, person or workload.
        kind:
          type: string
          description: Whether an administrator key, a person or a workload acted.
          enum: [key, person, workload]
        name:
          description: It is null for a key, and after an erasure.
          type: [string, 'null']
    ReviewCounts:
      type: object
      description: How far the review has come.
      required: [total, pending, kept, revoked, alreadyRevoked]
      properties:
        total:
          type: integer
          description: The number of keys in the review.
          format: int64
          minimum: 0
        pending:
          type: integer
          description: The number of keys that still need a decision.
          format: int64
          minimum: 0
        kept:
          type: integer
          description: The number of keys that a reviewer has kept.
          format: int64
          minimum: 0
        revoked:
          type: integer
          description: The number of keys that a reviewer has revoked.
          format: int64
          minimum: 0
        alreadyRevoked:
          description: Keys that were revoked elsewhere before anybody decided on them.
          type: integer
          format: int64
          minimum: 0
    Review:
      type: object
      required: [id, workspace, name, environment, scope, dueAt, asOf, root, status, overdue, counts,
                 openedAt, openedBy, closedAt, closedBy, seq]
      properties:
        id:
          $ref: '#/components/schemas/ReviewId'
        workspace:
          $ref: '#/components/schemas/Slug'
          description: The slug of the workspace whose keys are reviewed.
        name:
          type: string
          description: The review's name.
        environment:
          type: [string, 'null']
          description: The environment to which the review is limited. Null if it covers all.
        scope:
          type: [string, 'null']
          description: The scope that a key must have to be in the review. Null if it covers all keys.
        dueAt:
          $ref: '#/components/schemas/Time'
          description: When the review should be finished.
        asOf:
          description: The list has the keys that matched after this event.
          $ref: '#/components/schemas/Seq'
        root:
          description: The Merkle root of the list, in Base64.
          type: string
        status:
          $ref: '#/components/schemas/ReviewStatus'
        overdue:
          type: boolean
          description: Whether the review is still open after `dueAt`.
        counts:
          $ref: '#/components/schemas/ReviewCounts'
        openedAt:
          $ref: '#/components/schemas/Time'
          description: When the review was opened.
        openedBy:
          $ref: '#/components/schemas/ReviewParty'
          description: Who opened the review.
        closedAt:
          $ref: '#/components/schemas/TimeOrNull'
          description: When the review was signed or cancelled. Null while it is open.
        closedBy:
          description: Who signed or cancelled the review. Null while it is open.
          oneOf:
            - $ref: '#/components/schemas/ReviewParty'
            - type: 'null'
        rules:
          description: |
            The ways in that aren't keys, for unbound callers. An open review of `system` has the current ones.
            The signature covers them, unless it is from below format 5.
          type: array
          items:
            $ref: '#/components/schemas/ReviewRule'
        rulesAsOf:
          description: The newest event among those rules.
          $ref: '#/components/schemas/Seq'
        seq:
          description: The event that opened it.
          $ref: '#/components/schemas/Seq'
    ReviewRule:
      type: object
      required: [kind, name]
      properties:
        kind:
          description: '`sign_on`, `issuer` (of workloads) or `edge_group`.'
          type: string
        name:
          description: The issuer, or the name of the group.
          type: string
        claims:
          type: array
          description: For a sign-on rule, the claims that it requires, each as `NAME=VALUE`.
          items:
            type: string
        scopes:
          type: array
          description: For a sign-on rule, the scopes that it grants.
          items:
            type: string
        workspace:
          type: [string, 'null']
          description: For a sign-on rule, the only workspace that it gives access to. Null means all.
        workspaces:
          type: array
          description: For an edge group, the workspaces whose keys its edges get.
          items:
            type: string
        disclose:
          type: array
          description: For an edge group, the personal values of keys that its edges get.
          items:
            type: string
    ReviewGrant:
      type: object
      required: [scopes, workspace, unknown]
      properties:
        scopes:
          type: array
          description: The scopes that are granted.
          items:
            type: string
        workspace:
          description: The workspace that an administrator is bound to.
          type: [string, 'null']
        unknown:
          description: Why the grant may not apply.
          type: [string, 'null']
    ReviewPage:
      type: object
      required: [items, nextCursor]
      properties:
        items:
          type: array
          description: The reviews on this page.
          items:
            $ref: '#/components/schemas/Review'
        nextCursor:
          $ref: '#/components/schemas/NextCursor'
    ReviewItem:
      type: object
      required: [keyId, kind, name, owner, environment, scopes, expiresAt, resource, createdAt, hint,
                 status, revision, listedRevision, currentRevision, lastUsedAt, createdBy, decision,
                 decidedBy, decidedAt, reason]
      properties:
        keyId:
          $ref: '#/components/schemas/KeyId'
          description: The ID of the key, person or workload.
        kind:
          type: string
          description: Whether the item is a key with a token, a person or a workload.
          enum: [key, person, workload]
        name:
          type: [string, 'null']
          description: The key's name. Null if it was erased.
        owner:
          type: [string, 'null']
          description: The key's owner. Null if it has none, or if it was erased.
        environment:
          $ref: '#/components/schemas/Name'
          description: The key's environment.
        scopes:
          type: array
          description: The key's own scopes.
          items:
            $ref: '#/components/schemas/Scope'
        expiresAt:
          $ref: '#/components/schemas/TimeOrNull'
          description: When the key expires. Null if it never does.
        resource:
          description: The only resource for which the key works. Null if it works for all.
          oneOf:
            - $ref: '#/components/schemas/Resource'
            - type: 'null'
        createdAt:
          $ref: '#/components/schemas/Time'
          description: When the key was created.
        hint:
          type: [string, 'null']
          description: The hint of the key's newest token. Null if it has none.
        status:
          $ref: '#/components/schemas/KeyStatus'
          description: The key's status now.
        revision:
          description: The revision that was decided on, or else the current one.
          type: integer
          format: int64
          minimum: 1
        limitedTo:
          description: |
            The scopes that the key really has. Present if `resourceScopes` or a plan's `scopes` narrow its own.
          type: array
          items:
            $ref: '#/components/schemas/Scope'
        effective:
          description: What the key can really do, if that isn't its `scopes`. An empty list means nothing.
          type: array
          items:
            $ref: '#/components/schemas/ReviewGrant'
        reopened:
          description: Present if the key was kept, but has been widened since, and needs a new decision.
          type: boolean
        listedRevision:
          description: The revision after the event `asOf`.
          type: integer
          format: int64
          minimum: 1
        currentRevision:
          type: integer
          description: The key's revision now. Send it as `revision` with your decision.
          format: int64
          minimum: 1
        lastUsedAt:
          $ref: '#/components/schemas/TimeOrNull'
          description: The time of the key's last use, as in `Key`. Null if there was none.
        beforeImport:
          $ref: '#/components/schemas/KeyPast'
        createdBy:
          description: Who created the key.
          oneOf:
            - $ref: '#/components/schemas/ReviewParty'
            - type: 'null'
        decision:
          type: [string, 'null']
          description: |
            What was decided, or null while the key needs a decision. `already_revoked` means that it was revoked
            outside the review.
          enum: [keep, revoke, already_revoked, null]
        decidedBy:
          description: Who made the decision. Null while there is none.
          oneOf:
            - $ref: '#/components/schemas/ReviewParty'
            - type: 'null'
        decidedAt:
          $ref: '#/components/schemas/TimeOrNull'
          description: When the decision was made. Null while there is none.
        reason:
          type: [string, 'null']
          description: The reason given for the decision. Null if there was none, or if it was erased.
    ReviewItemPage:
      type: object
      required: [items, nextCursor]
      properties:
        items:
          type: array
          description: The keys on this page.
          items:
            $ref: '#/components/schemas/ReviewItem'
        nextCursor:
          $ref: '#/components/schemas/NextCursor'
    ReviewReceiptPage:
      type: object
      required: [items, size, nextCursor]
      properties:
        items:
          type: array
          description: The events on this page, each with its inclusion proof.
          items:
            $ref: '#/components/schemas/ProvedEntry'
        size:
          $ref: '#/components/schemas/Seq'
          description: |
            The number of events in the checkpoint that the proofs lead to. Pass it as `size` for the next pages.
        nextCursor:
          $ref: '#/components/schemas/NextCursor'
    OpenReviewRequest:
      type: object
      required: [name, workspace, dueAt]
      additionalProperties: false
      properties:
        name:
          description: A name for the review, such as `Q1 2027`. It can never be erased, so leave personal data out.
          type: string
          minLength: 1
          maxLength: 200
        workspace:
          $ref: '#/components/schemas/Slug'
          description: The slug of the workspace whose keys are to be reviewed.
        dueAt:
          description: |
            When the review should be finished: a time in the future, such as 2027-03-31 or +14d.
          type: string
          examples: ['+14d']
        environment:
          description: Only the keys of this environment.
          oneOf:
            - $ref: '#/components/schemas/Name'
            - type: 'null'
        scope:
          description: Only the keys that have this scope, also through a wildcard.
          oneOf:
            - $ref: '#/components/schemas/Scope'
            - type: 'null'
        reason:
          $ref: '#/components/schemas/Reason'
        force:
          $ref: '#/components/schemas/Force'
    ReviewDecision:
      type: object
      required: [keyId, revision, decision]
      additionalProperties: false
      properties:
        keyId:
          $ref: '#/components/schemas/KeyId'
          description: The key that the decision is about.
        revision:
          description: The revision that the reviewer saw.
          type: integer
          format: int64
          minimum: 1
        decision:
          type: string
          description: Whether the key stays as it is, or is revoked permanently.
          enum: [keep, revoke]
    DecideReviewRequest:
      type: object
      required: [items]
      additionalProperties: false
      properties:
        items:
          type: array
          description: The decisions, one for each key.
          minItems: 1
          maxItems: 500
          items:
            $ref: '#/components/schemas/ReviewDecision'
        reason:
          $ref: '#/components/schemas/Reason'
        force:
          $ref: '#/components/schemas/Force'
    SignReviewRequest:
      type: object
      additionalProperties: false
      properties:
        rulesAsOf:
          description: |
            The review's `rulesAsOf`, as the signer saw it. It is needed if rules were widened after the review was
            opened: if it is then missing or outdated, the request is rejected with `rules_widened`.
          type: [integer, 'null']
          format: int64
          minimum: 0
        reason:
          $ref: '#/components/schemas/Reason'
        force:
          $ref: '#/components/schemas/Force'
    ReviewOverdueNotice:
      type: object
      required: [type, timestamp, seq, workspace, data]
      properties:
        type:
          type: string
          description: The type of the notice, which determines the fields of `data`.
          enum: [review.overdue]
        timestamp:
          $ref: '#/components/schemas/Time'
          description: The time of the event that caused the notice.
        seq:
          $ref: '#/components/schemas/Seq'
          description: The number of that event. Sort by it, because notices can arrive out of order.
        workspace:
          $ref: '#/components/schemas/Slug'
          description: The slug of the workspace that the event belongs to.
        data:
          $ref: '#/components/schemas/ReviewOverdueNoticeData'
    ReviewOverdueNoticeData:
      type: object
      description: The review that is overdue.
      required: [reviewId, dueAt, url]
      properties:
        reviewId:
          $ref: '#/components/schemas/ReviewId'
        dueAt:
          $ref: '#/components/schemas/Time'
          description: When the review should have been finished.
        url:
          type: string
          description: The path of the review in this API.
    EdgeGroupId:
      type: string
      description: The ID of an edge group.
      pattern: ^eg_[0-7][0-9A-HJKMNP-TV-Za-hjkmnp-tv-z]{25}$
      examples: [eg_01ARZ3NDEKTSV4RRFFQ69G5FAV]
    EdgeId:
      type: string
      description: |
        The ID of a light edge. It is derived from the edge's public key, and is the `node` of its `KeysUsed` and
        `UsageGap` events.
      pattern: ^[0-9]{16}$
      examples: ['5629499534213120']
    EdgeGroupName:
      type: string
      description: The name of the edge group, which is unique in the ledger.
      pattern: ^[A-Za-z0-9._-]{1,64}$
    EdgeWorkspaces:
      type: array
      description: The workspaces whose keys the edges get. `system` is not allowed.
      minItems: 1
      maxItems: 500
      uniqueItems: true
      items:
        $ref: '#/components/schemas/Slug'
    Disclosed:
      type: [array, 'null']
      description: The personal values of keys that the edges get. The others are null in their responses.
      maxItems: 3
      items:
        type: string
        enum: [name, owner, metadata]
    CreateEdgeGroupRequest:
      type: object
      additionalProperties: false
      required: [name, workspaces]
      properties:
        name:
          $ref: '#/components/schemas/EdgeGroupName'
        workspaces:
          $ref: '#/components/schemas/EdgeWorkspaces'
        disclose:
          $ref: '#/components/schemas/Disclosed'
        reason:
          $ref: '#/components/schemas/Reason'
        force:
          $ref: '#/components/schemas/Force'
    EdgeGroupPatch:
      type: object
      additionalProperties: false
      properties:
        name:
          $ref: '#/components/schemas/EdgeGroupName'
        workspaces:
          $ref: '#/components/schemas/EdgeWorkspaces'
        disclose:
          $ref: '#/components/schemas/Disclosed'
          x-omitempty: true
        revision:
          type: [integer, 'null']
          minimum: 0
          description: |
            The revision that you read. If the record has changed since, the response is 412 and nothing is changed,
            as with `If-Match`.
          x-omitempty: true
        id:
          description: This field is ignored, so that you can send back what you read.
        tokenId:
          description: This field is ignored, so that you can send back what you read.
        olderToken:
          description: This field is ignored, so that you can send back what you read.
        edges:
          description: This field is ignored, so that you can send back what you read.
        createdAt:
          description: This field is ignored, so that you can send back what you read.
        changedAt:
          description: This field is ignored, so that you can send back what you read.
        reason:
          $ref: '#/components/schemas/Reason'
          x-omitempty: true
        force:
          $ref: '#/components/schemas/Force'
          x-omitempty: true
    RotateEdgeGroupRequest:
      type: object
      additionalProperties: false
      properties:
        grace:
          description: 'How long the replaced token works too, at most 30 days. Default: `24h`.'
          $ref: '#/components/schemas/Duration'
        end:
          type: string
          enum: [older, current]
          description: |
            The token that ends at once. With `current`, as for a token that was lost, the older one keeps its grace period.
        reason:
          $ref: '#/components/schemas/Reason'
        force:
          $ref: '#/components/schemas/Force'
    EdgeGroup:
      type: object
      required: [id, name, workspaces, disclose, tokenId, olderToken, revision, createdAt, changedAt, edges]
      properties:
        id:
          $ref: '#/components/schemas/EdgeGroupId'
        name:
          $ref: '#/components/schemas/EdgeGroupName'
        workspaces:
          $ref: '#/components/schemas/EdgeWorkspaces'
        disclose:
          $ref: '#/components/schemas/Disclosed'
        token:
          type: [string, 'null']
          description: |
            The token with which the group's edges connect. Only a creation or a rotation returns it. It is null if
            the request was a repeat.
        tokenId:
          type: string
          description: The first 12 hexadecimal digits of the token's SHA-256; all zeros if a leak report ended it.
        olderToken:
          type: [object, 'null']
          description: The token that the last rotation replaced with a grace period, or that a leak report ended.
          required: [id, validUntil]
          properties:
            id:
              type: string
              description: The `tokenId` that this token had.
            validUntil:
              $ref: '#/components/schemas/Time'
              description: When this token stopped or will stop working.
        revision:
          type: integer
          description: The number of changes to the group. Send it in `If-Match` to change only this version.
        createdAt:
          $ref: '#/components/schemas/Time'
          description: When the group was created.
        changedAt:
          $ref: '#/components/schemas/Time'
          description: When the group was last changed.
        edges:
          type: integer
          description: How many of its edges are running.
    EdgeGroupList:
      type: object
      required: [items]
      properties:
        items:
          type: array
          description: All edge groups, oldest first.
          items:
            $ref: '#/components/schemas/EdgeGroup'
    Edge:
      type: object
      description: '`state`, `applied`, `lastContactMs` and `roundTripMs` are null if the leader was not reached.'
      required: [id, name, group, groupId, boot, version, ledgerFormat, startedAt, lastReport, reportedUntil,
                 state, applied, lastContactMs, roundTripMs]
      properties:
        id:
          $ref: '#/components/schemas/EdgeId'
        name:
          type: [string, 'null']
          description: The name that the edge has given itself. Null if it has none.
        group:
          $ref: '#/components/schemas/EdgeGroupName'
        groupId:
          $ref: '#/components/schemas/EdgeGroupId'
        boot:
          type: string
          description: The number of this run.
        version:
          type: string
          description: The version of the edge's program.
        ledgerFormat:
          type: integer
          description: The newest ledger format that it reads.
        startedAt:
          $ref: '#/components/schemas/Time'
          description: When this run began.
        lastReport:
          type: integer
          description: The number of this run's newest usage report in the ledger, or 0.
        keepsRestrictions:
          type: boolean
          description: True if it enforces restrictions that the ledger lost in a restore. Omitted otherwise.
        reportedUntil:
          $ref: '#/components/schemas/Time'
          description: |
            The end of the period that this run's newest usage report covers, or the run's start if it has sent none.
        state:
          type: [string, 'null']
          enum: [current, slow, silent, null]
          description: A `current` edge holds a read lease. A `slow` one is in contact, but holds none.
        renewalsFail:
          type: boolean
          description: True if a `slow` edge keeps asking for leases that it doesn't get or can't verify. Omitted otherwise.
        applied:
          type: [integer, 'null']
          description: The newest event of its feed that it has confirmed.
        lastContactMs:
          type: [integer, 'null']
          description: How long ago it last asked for a lease.
        roundTripMs:
          type: [integer, 'null']
          description: The round-trip time to the leader that the edge has measured, in milliseconds.
        reportLagMs:
          type: [integer, 'null']
          description: The ledger has all of its checks that are older than this.
        reportsOverdue:
          type: boolean
          description: Whether that is more than 70 seconds, which no report interval explains.
    EdgeList:
      type: object
      required: [items]
      properties:
        items:
          type: array
          description: The running edges, by group.
          items:
            $ref: '#/components/schemas/Edge'
    WebhookId:
      type: string
      description: |
        The ID of a webhook: `wh_` and a UUIDv7 as 26 characters of Crockford's Base32.
      pattern: ^wh_[0-7][0-9A-HJKMNP-TV-Za-hjkmnp-tv-z]{25}$
      examples: [wh_01ARZ3NDEKTSV4RRFFQ69G5FAV]
    WebhookUrl:
      type: string
      description: |
        Where notices are sent. An `https` URL in ASCII, without a user name or a fragment. `http` is only for the
        networks in the server's setting `notices.allowed_networks`. The port must be 443, 80 with `http`, or at least
        1024.
      minLength: 1
      maxLength: 2000
    NoticeType:
      type: string
      enum: [api_key.created, api_key.updated, api_key.rotated, api_key.suspended, api_key.resumed,
             api_key.revoked, api_key.expiring, api_key.quota_reached, api_key.used_after_end,
             identity.break_glass_used, review.overdue, api_key.unused]
    NoticeTypes:
      type: [array, 'null']
      description: |
        The notices to send. Null means all `api_key.*` types; `api_key.unused` is then sent without being listed.
      minItems: 1
      maxItems: 100
      items:
        $ref: '#/components/schemas/NoticeType'
    WebhookHeaders:
      type: [object, 'null']
      description: |
        Headers for each request, 8,192 bytes in all. Their values are never shown. Headers that the server
        controls, such as `Host`, `Content-Type` and `webhook-id`, are refused.
      maxProperties: 20
      additionalProperties:
        type: string
        minLength: 1
    WebhookName:
      type: [string, 'null']
      description: |
        A name for the webhook, which must be unique in the ledger (409 `webhook_name_taken`). It can't be erased.
      pattern: '^[A-Za-z0-9._-]{1,64}$'
    WebhookComparison:
      type: object
      required: [sameUrl, same]
      properties:
        sameUrl:
          type: boolean
          description: Whether the webhook has the URL in the request.
        same:
          type: boolean
          description: The URL is the same, and so are `headers` and `basicAuth`, if the request has either.
    WebhookBasicAuth:
      type: [object, 'null']
      description: |
        Credentials for HTTP Basic authentication at your receiver, which are sent in the header `Authorization`.
      required: [username, password]
      additionalProperties: false
      properties:
        username:
          type: string
          description: The user name, which can't contain a colon.
        password:
          type: string
          description: The password. It is never shown again.
    RotateWebhookRequest:
      type: object
      additionalProperties: false
      properties:
        grace:
          description: 'How long the replaced secret signs too, at most 30 days. Default: `24h`.'
          $ref: '#/components/schemas/Duration'
        reason:
          $ref: '#/components/schemas/Reason'
        force:
          $ref: '#/components/schemas/Force'
    CreateWebhookRequest:
      type: object
      required: [url]
      additionalProperties: false
      properties:
        name:
          $ref: '#/components/schemas/WebhookName'
          x-omitempty: true
        url:
          $ref: '#/components/schemas/WebhookUrl'
        workspace:
          description: |
            The only workspace whose notices are sent. Default: the workspace that the caller is bound to, or else
            all, including `system`.
          oneOf:
            - $ref: '#/components/schemas/Slug'
            - type: 'null'
        headers:
          $ref: '#/components/schemas/WebhookHeaders'
          x-omitempty: true
        basicAuth:
          $ref: '#/components/schemas/WebhookBasicAuth'
          x-omitempty: true
        types:
          description: |
            The notices to send. Null, the default, means all `api_key.*` types that exist now.
          $ref: '#/components/schemas/NoticeTypes'
        reason:
          $ref: '#/components/schemas/Reason'
        force:
          $ref: '#/components/schemas/Force'
    WebhookPatch:
      type: object
      description: |
        Omitted fields stay as they are. You can send back what you read: the shortened `url` leaves the URL as
        it is, `workspace` must have its current value, and the other fields of `Webhook` are ignored. To move to
        the root path of the same host, end the URL with `/`.

        `headers` and `basicAuth` are not merged: giving either replaces both. If the webhook has any, a new `url`
        needs one of them, which may be null.
      properties:
        name:
          $ref: '#/components/schemas/WebhookName'
          x-omitempty: true
        url:
          $ref: '#/components/schemas/WebhookUrl'
        headers:
          $ref: '#/components/schemas/WebhookHeaders'
          x-omitempty: true
        basicAuth:
          $ref: '#/components/schemas/WebhookBasicAuth'
          x-omitempty: true
        types:
          $ref: '#/components/schemas/NoticeTypes'
          x-omitempty: true
        after:
          type: [integer, 'null']
          format: int64
          minimum: 0
          description: |
            Continue behind this event, which must exist: an earlier one than `cursor` sends notices again, with
            the same IDs, and a later one skips them. Empties `aside` and `givenUp`.
          x-omitempty: true
        reason:
          $ref: '#/components/schemas/Reason'
          x-omitempty: true
        force:
          $ref: '#/components/schemas/Force'
          x-omitempty: true
        revision:
          type: [integer, 'null']
          minimum: 0
          description: |
            The revision that you read. If the record has changed since, the response is 412 and nothing is changed,
            as with `If-Match`.
          x-omitempty: true
    Webhook:
      type: object
      required: [id, url, workspace, types, revision, createdAt, changedAt, secretExpiresAt, state, cursor,
                 behindSeconds, lastAttempt, aside, givenUp]
      properties:
        id:
          $ref: '#/components/schemas/WebhookId'
        name:
          type: string
          description: The webhook's name. Omitted if it has none.
        url:
          type: string
          description: |
            The scheme, host and port of the receiver's URL. The rest is not shown, because it may be a secret.
        workspace:
          type: [string, 'null']
          description: The only workspace whose notices are sent. Null means all.
        types:
          type: array
          description: The types of notices that are sent.
          items:
            $ref: '#/components/schemas/NoticeType'
        revision:
          type: integer
          description: The number of changes to the webhook. Send it in `If-Match` to change only this version.
        createdAt:
          $ref: '#/components/schemas/Time'
          description: When the webhook was created.
        changedAt:
          $ref: '#/components/schemas/Time'
          description: When the webhook was last changed.
        secretExpiresAt:
          description: |
            The time by which you must rotate the secret. It is set after the ledger's signing key was rotated, and is
            null otherwise.
          $ref: '#/components/schemas/TimeOrNull'
        secretId:
          type: string
          description: |
            An ID of the current secret, which changes with each rotation. It is omitted before the first rotation,
            and is not secret.
        olderSecretValidUntil:
          description: Until when the replaced secret signs too.
          $ref: '#/components/schemas/TimeOrNull'
        headerNames:
          type: [array, 'null']
          description: The names of your headers. Null if this node lacks the signing key that decrypts them.
          items:
            type: string
        pausedUntil:
          description: |
            The end of a pause that the receiver has asked for. Nothing is sent until then. Null if there is no pause.
          $ref: '#/components/schemas/TimeOrNull'
        state:
          type: string
          description: |
            `retrying`: some notices have failed, and new ones are still sent. `blocked`: 250 are set aside, and
            new ones wait. `secret_missing`: nothing is sent, because the signing key that the secret was derived
            from is gone. `gone`: the receiver has answered 410; new notices try again with a back-off, until a 2xx.
          enum: [ok, retrying, blocked, secret_missing, gone]
        cursor:
          description: Every notice up to this event was delivered, set aside or given up.
          $ref: '#/components/schemas/Seq'
        behindSeconds:
          type: integer
          format: int64
          description: Age of the oldest notice that is not delivered yet; 0 if there is none.
        lastAttempt:
          description: The newest attempt to deliver a notice. Null if the current leader has made none.
          oneOf:
            - $ref: '#/components/schemas/DeliveryAttempt'
            - type: 'null'
        aside:
          type: array
          description: Notices that have failed, and are being retried.
          items:
            $ref: '#/components/schemas/FailedNotice'
        givenUp:
          type: array
          description: The newest 100 notices that are no longer retried.
          items:
            $ref: '#/components/schemas/UndeliveredNotice'
    WebhookAndSecret:
      allOf:
        - $ref: '#/components/schemas/Webhook'
        - type: object
          required: [secret]
          properties:
            secret:
              type: [string, 'null']
              description: |
                `whsec_` and 32 bytes in Base64, for a Standard Webhooks library. Null only in a repeat, if the
                secret or the signing key has been replaced since.
    WebhookList:
      type: object
      required: [items]
      properties:
        items:
          type: array
          description: All webhooks, in the order of their creation.
          items:
            $ref: '#/components/schemas/Webhook'
    UndeliveredNotice:
      type: object
      description: '`id`, `type` and `keyId` are null if the retention rule has removed the event.'
      required: [seq, id, type, keyId]
      properties:
        seq:
          $ref: '#/components/schemas/Seq'
          description: The event that caused the notice.
        id:
          type: [string, 'null']
          description: The notice's `webhook-id`.
        type:
          description: The type of the notice.
          oneOf:
            - $ref: '#/components/schemas/NoticeType'
            - type: 'null'
        keyId:
          description: The key that the notice is about.
          oneOf:
            - $ref: '#/components/schemas/KeyId'
            - type: 'null'
    FailedNotice:
      allOf:
        - $ref: '#/components/schemas/UndeliveredNotice'
        - type: object
          required: [attempts, lastAttempt]
          properties:
            attempts:
              type: integer
              description: Failed attempts by the current leader.
            lastAttempt:
              description: The newest attempt to deliver it. Null if the current leader has made none.
              oneOf:
                - $ref: '#/components/schemas/DeliveryAttempt'
                - type: 'null'
    DeliveryAttempt:
      type: object
      required: [delivered, status, error, ms, time]
      properties:
        delivered:
          type: boolean
          description: Whether the receiver answered with a 2xx status.
        status:
          type: [integer, 'null']
          description: The receiver's HTTP status; null if there was no response.
        error:
          type: [string, 'null']
          description: Why the attempt failed. Null if the notice was delivered.
          enum: [bad_status, address_not_allowed, name_not_resolved, connection_failed, tls_failed, timeout,
                 invalid_response, secret_missing, proxy_failed, null]
        cause:
          type: [string, 'null']
          description: More about `tls_failed` and `proxy_failed`, in English, such as `certificate has expired`.
        ms:
          type: integer
          description: How long the attempt took, in milliseconds.
        time:
          $ref: '#/components/schemas/Time'
          description: When the attempt was made.
    CreatedNotice:
      type: object
      required: [type, timestamp, seq, workspace, data]
      properties:
        type:
          type: string
          description: The type of the notice, which determines the fields of `data`.
          enum: [api_key.created]
        timestamp:
          $ref: '#/components/schemas/Time'
          description: The time of the event that caused the notice.
        seq:
          $ref: '#/components/schemas/Seq'
          description: The number of that event. Sort by it, because notices can arrive out of order.
        workspace:
          $ref: '#/components/schemas/Slug'
          description: The slug of the workspace that the event belongs to.
        data:
          $ref: '#/components/schemas/NoticeData'
    UpdatedNotice:
      type: object
      required: [type, timestamp, seq, workspace, data]
      properties:
        type:
          type: string
          description: The type of the notice, which determines the fields of `data`.
          enum: [api_key.updated]
        timestamp:
          $ref: '#/components/schemas/Time'
          description: The time of the event that caused the notice.
        seq:
          $ref: '#/components/schemas/Seq'
          description: The number of that event. Sort by it, because notices can arrive out of order.
        workspace:
          $ref: '#/components/schemas/Slug'
          description: The slug of the workspace that the event belongs to.
        data:
          $ref: '#/components/schemas/UpdatedNoticeData'
    RotatedNotice:
      type: object
      required: [type, timestamp, seq, workspace, data]
      properties:
        type:
          type: string
          description: The type of the notice, which determines the fields of `data`.
          enum: [api_key.rotated]
        timestamp:
          $ref: '#/components/schemas/Time'
          description: The time of the event that caused the notice.
        seq:
          $ref: '#/components/schemas/Seq'
          description: The number of that event. Sort by it, because notices can arrive out of order.
        workspace:
          $ref: '#/components/schemas/Slug'
          description: The slug of the workspace that the event belongs to.
        data:
          $ref: '#/components/schemas/RotatedNoticeData'
    SuspendedNotice:
      type: object
      required: [type, timestamp, seq, workspace, data]
      properties:
        type:
          type: string
          description: The type of the notice, which determines the fields of `data`.
          enum: [api_key.suspended]
        timestamp:
          $ref: '#/components/schemas/Time'
          description: The time of the event that caused the notice.
        seq:
          $ref: '#/components/schemas/Seq'
          description: The number of that event. Sort by it, because notices can arrive out of order.
        workspace:
          $ref: '#/components/schemas/Slug'
          description: The slug of the workspace that the event belongs to.
        data:
          $ref: '#/components/schemas/NoticeData'
    ResumedNotice:
      type: object
      required: [type, timestamp, seq, workspace, data]
      properties:
        type:
          type: string
          description: The type of the notice, which determines the fields of `data`.
          enum: [api_key.resumed]
        timestamp:
          $ref: '#/components/schemas/Time'
          description: The time of the event that caused the notice.
        seq:
          $ref: '#/components/schemas/Seq'
          description: The number of that event. Sort by it, because notices can arrive out of order.
        workspace:
          $ref: '#/components/schemas/Slug'
          description: The slug of the workspace that the event belongs to.
        data:
          $ref: '#/components/schemas/NoticeData'
    RevokedNotice:
      type: object
      required: [type, timestamp, seq, workspace, data]
      properties:
        type:
          type: string
          description: The type of the notice, which determines the fields of `data`.
          enum: [api_key.revoked]
        timestamp:
          $ref: '#/components/schemas/Time'
          description: The time of the event that caused the notice.
        seq:
          $ref: '#/components/schemas/Seq'
          description: The number of that event. Sort by it, because notices can arrive out of order.
        workspace:
          $ref: '#/components/schemas/Slug'
          description: The slug of the workspace that the event belongs to.
        data:
          $ref: '#/components/schemas/NoticeData'
    ExpiringNotice:
      type: object
      required: [type, timestamp, seq, workspace, data]
      properties:
        type:
          type: string
          description: The type of the notice, which determines the fields of `data`.
          enum: [api_key.expiring]
        timestamp:
          $ref: '#/components/schemas/Time'
          description: The time of the event that caused the notice.
        seq:
          $ref: '#/components/schemas/Seq'
          description: The number of that event. Sort by it, because notices can arrive out of order.
        workspace:
          $ref: '#/components/schemas/Slug'
          description: The slug of the workspace that the event belongs to.
        data:
          $ref: '#/components/schemas/ExpiringNoticeData'
    QuotaReachedNotice:
      type: object
      required: [type, timestamp, seq, workspace, data]
      properties:
        type:
          type: string
          description: The type of the notice, which determines the fields of `data`.
          enum: [api_key.quota_reached]
        timestamp:
          $ref: '#/components/schemas/Time'
          description: The time of the event that caused the notice.
        seq:
          $ref: '#/components/schemas/Seq'
          description: The number of that event. Sort by it, because notices can arrive out of order.
        workspace:
          $ref: '#/components/schemas/Slug'
          description: The slug of the workspace that the event belongs to.
        data:
          $ref: '#/components/schemas/QuotaReachedNoticeData'
    UsedAfterEndNotice:
      type: object
      required: [type, timestamp, seq, workspace, data]
      properties:
        type:
          type: string
          description: The type of the notice, which determines the fields of `data`.
          enum: [api_key.used_after_end]
        timestamp:
          $ref: '#/components/schemas/Time'
          description: The time of the event that caused the notice.
        seq:
          $ref: '#/components/schemas/Seq'
          description: The number of that event. Sort by it, because notices can arrive out of order.
        workspace:
          $ref: '#/components/schemas/Slug'
          description: The slug of the workspace that the event belongs to.
        data:
          $ref: '#/components/schemas/UsedAfterEndNoticeData'
    UnusedNotice:
      type: object
      required: [type, timestamp, seq, workspace, data]
      properties:
        type:
          type: string
          description: The type of the notice, which determines the fields of `data`.
          enum: [api_key.unused]
        timestamp:
          $ref: '#/components/schemas/Time'
          description: The time of the event that caused the notice.
        seq:
          $ref: '#/components/schemas/Seq'
          description: The number of that event. Sort by it, because notices can arrive out of order.
        workspace:
          $ref: '#/components/schemas/Slug'
          description: The slug of the workspace that the event belongs to.
        data:
          $ref: '#/components/schemas/UnusedNoticeData'
    UnusedNoticeData:
      description: The key, and when it will be suspended.
      allOf:
        - $ref: '#/components/schemas/NoticeData'
        - type: object
          required: [unusedSince, suspendsAt, final]
          properties:
            unusedSince:
              $ref: '#/components/schemas/Time'
              description: The time from which the key counts as unused.
            suspendsAt:
              $ref: '#/components/schemas/Time'
              description: The earliest time at which the key will be suspended.
            final:
              type: boolean
              description: Whether this is the last warning. A use before `suspendsAt` keeps the key working.
    BreakGlassNotice:
      type: object
      required: [type, timestamp, seq, workspace, data]
      properties:
        type:
          type: string
          description: The type of the notice, which determines the fields of `data`.
          enum: [identity.break_glass_used]
        timestamp:
          $ref: '#/components/schemas/Time'
          description: The time of the event that caused the notice.
        seq:
          $ref: '#/components/schemas/Seq'
          description: The number of that event. Sort by it, because notices can arrive out of order.
        workspace:
          $ref: '#/components/schemas/Slug'
          description: The slug of the workspace that the event belongs to.
        data:
          $ref: '#/components/schemas/BreakGlassNoticeData'
    BreakGlassNoticeData:
      description: The break-glass key, and the events of its change.
      allOf:
        - $ref: '#/components/schemas/NoticeData'
        - type: object
          required: [firstSeq, events]
          properties:
            firstSeq:
              $ref: '#/components/schemas/Seq'
              description: The first event of the change.
            events:
              description: How many events the change has, from `firstSeq` on.
              type: integer
    NoticeIdentity:
      type: object
      description: The person or workload that made the change.
      required: [id, kind]
      properties:
        id:
          $ref: '#/components/schemas/KeyId'
          description: The ID of the person or workload.
        kind:
          description: Either `person` or `workload`.
          type: string
    PingNotice:
      type: object
      required: [type, timestamp, seq, workspace, data]
      properties:
        type:
          type: string
          description: Always `ping`.
          enum: [ping]
        timestamp:
          $ref: '#/components/schemas/Time'
          description: When the ping was sent.
        seq:
          type: [integer, 'null']
          description: Always null, because a ping is not an event.
        workspace:
          type: [string, 'null']
          description: The workspace of the webhook; null if it is for all.
        data:
          type: object
          description: The webhook that is tested.
          required: [webhookId]
          properties:
            webhookId:
              $ref: '#/components/schemas/WebhookId'
    NoticeData:
      type: object
      description: The key as of the notice's event. Never has a token, name, owner, reason or address.
      required: [keyId, hint, environment, expiresAt, url]
      properties:
        keyId:
          $ref: '#/components/schemas/KeyId'
          description: The ID of the key, account or customer that the notice is about.
        hint:
          type: [string, 'null']
          description: The hint of the key's newest token. Null for an imported token, and for an account.
        environment:
          type: string
          description: The key's environment.
        expiresAt:
          $ref: '#/components/schemas/TimeOrNull'
          description: When the key expires. Null if it never does.
        url:
          type: string
          description: Path of the key in this API.
        identity:
          $ref: '#/components/schemas/NoticeIdentity'
        suspendedFor:
          type: string
          description: '`unused` if the server suspended the key under `suspendUnusedAfter`. Omitted otherwise.'
        customer:
          $ref: '#/components/schemas/NoticeCustomer'
    NoticeCustomer:
      type: object
      description: |
        The customer that the notice is about (`id` equals `keyId`), or whose key it is about, as of its event.
      required: [id, status, plan, url]
      properties:
        id:
          $ref: '#/components/schemas/KeyId'
          description: The ID of the customer's account.
        status:
          $ref: '#/components/schemas/CustomerStatus'
        plan:
          description: The slug of the customer's plan. Null if they have none.
          oneOf:
            - $ref: '#/components/schemas/Slug'
            - type: 'null'
        url:
          type: string
          description: Path of a record whose `owner` is your ID of the customer, or null after an erasure.
    UpdatedNoticeData:
      description: The key, and which of its fields were changed.
      allOf:
        - $ref: '#/components/schemas/NoticeData'
        - type: object
          required: [changed]
          properties:
            changed:
              type: array
              description: |
                The fields that were changed: `name`, `owner`, `metadata`, `expiresAt`, `rateLimit`, `quota`,
                `allowedIps`, `allowedOrigins`, `account`, `resource`, `notBefore` or `scopes`. It has `secrets` if
                older tokens were ended, `credits` if credits were added, and `closedAt` if a customer was closed or
                reopened.
              items:
                type: string
    RotatedNoticeData:
      description: The key, and when its older tokens stop working.
      allOf:
        - $ref: '#/components/schemas/NoticeData'
        - type: object
          required: [olderValidUntil]
          properties:
            olderValidUntil:
              description: When the older tokens stop working.
              $ref: '#/components/schemas/Time'
    ExpiringNoticeData:
      description: The key, and how soon it expires.
      allOf:
        - $ref: '#/components/schemas/NoticeData'
        - type: object
          required: [in]
          properties:
            in:
              type: string
              description: '`7d` or `1d`: the key expires within this time.'
    QuotaReachedNoticeData:
      description: The key or customer, and how much of the quota is used.
      allOf:
        - $ref: '#/components/schemas/NoticeData'
        - type: object
          required: [percent, limit, resetsAt]
          properties:
            percent:
              type: integer
              description: 80, or 100 when nothing remains of the limit and the credits.
            limitName:
              type: string
              description: The name of the quota, if it is a named one.
            meter:
              type: string
              description: The meter of `limitName`.
            overage:
              type: integer
              format: int64
              description: |
                The overage in force. Only the third notice of a quota has it, which says that the overage is
                used up too.
            limit:
              type: integer
              description: The quota's limit, in units.
              format: int64
            resetsAt:
              description: When the current window ends and the quota refills. Null if it never resets.
              $ref: '#/components/schemas/TimeOrNull'
    UsedAfterEndNoticeData:
      description: The key, and why its token no longer works.
      allOf:
        - $ref: '#/components/schemas/NoticeData'
        - type: object
          required: [day, cause]
          properties:
            day:
              type: string
              description: The day in UTC on which the token was used, such as 2027-03-17.
              format: date
            cause:
              type: string
              description: Why the token no longer works. `secret_ended` means that a rotation has replaced it.
              enum: [revoked, expired, secret_ended]
    SetScopesRequest:
      type: object
      required: [scopes]
      description: The other fields of a `Key` are accepted if they have their current value.
      properties:
        scopes:
          $ref: '#/components/schemas/Scopes'
          description: The key's new scopes, which replace all that it has.
        all:
          type: [boolean, 'null']
          description: 'Confirm that an empty list grants full access. Default: false.'
        reason:
          $ref: '#/components/schemas/Reason'
        force:
          $ref: '#/components/schemas/Force'
    RotateKeyRequest:
      type: object
      additionalProperties: false
      properties:
        grace:
          description: |
            How long the old token keeps working, such as `24h`, so that the client has time to switch. At most 366
            days. Default: `0s`, which ends it immediately.
          $ref: '#/components/schemas/Duration'
        reason:
          $ref: '#/components/schemas/Reason'
        force:
          $ref: '#/components/schemas/Force'
    ImportTokenRequest:
      type: object
      additionalProperties: false
      required: [digest, hint]
      properties:
        digest:
          $ref: '#/components/schemas/Digest'
          description: The digest of the token that the key is to get.
        hint:
          type: string
          description: The public part of the token, by which people recognize it.
          pattern: ^[A-Za-z0-9._-]{1,8}$
        grace:
          description: 'How long the older tokens work too, at most 366 days. Default: `0s`.'
          $ref: '#/components/schemas/Duration'
        reason:
          $ref: '#/components/schemas/Reason'
        force:
          $ref: '#/components/schemas/Force'
    OffboardRequest:
      type: object
      additionalProperties: false
      required: [customerKeys]
      properties:
        customerKeys:
          type: string
          enum: [keep, suspend, revoke]
          description: What happens to customers' keys whose tokens the administrator may have seen.
        suspend:
          type: [boolean, 'null']
          description: Suspend the administrator instead of revoking them.
        endWidened:
          type: [boolean, 'null']
          description: |
            Also revoke the admin keys, people and workloads that they widened or resumed. A widened invitation is
            suspended instead, and so are the open invitations of those who are revoked. It can't be combined with
            `force`. It ends only those who still have the added access,
            so take that away first to keep one. Whatever they created stays.
        endRules:
          type: [boolean, 'null']
          description: |
            Also list and remove the entries of `sso.roles` that they added or widened. That needs the authority to
            set the identity document. It signs all people out, so it happens with the last page, or with the first if
            `customerKeys` is `keep`. A caller who is signed out gets no `nextCursor`. Each rule has an ID for `keep`.
            Offboarding doesn't undo changes of the provider, `sso.require` or `issuers`, or restore rules that were
            only moved or deleted.
        keep:
          type: [array, 'null']
          maxItems: 1000
          description: IDs to leave alone. A kept person also keeps what they made.
          items:
            type: string
        since:
          description: Ignore what the administrator did before this time.
          $ref: '#/components/schemas/TimeToSet'
        reason:
          $ref: '#/components/schemas/Reason'
        force:
          $ref: '#/components/schemas/Force'
    KeyPast:
      type: object
      description: |
        What the old system said of an imported key, if the import stated any of it. Lists, searches and reports use it,
        but it never suspends or ends a key.
      required: [createdAt, lastUsedAt, neverUsed, hint]
      additionalProperties: false
      properties:
        createdAt:
          type: [string, 'null']
          format: date-time
          description: When that system created the key. Null if unknown.
        lastUsedAt:
          type: [string, 'null']
          format: date-time
          description: When it last saw the key in use. Null if never, or unknown.
        neverUsed:
          type: boolean
          description: Whether it said that the key was never used.
        hint:
          type: [string, 'null']
          description: The start or end of the imported token, such as `sk_live_3ZsK` or `sk-...wxyz`.
    KeyDescendants:
      type: object
      description: |
        Only in the response to suspending or revoking an administrator, for a caller with `events:read`: what
        remains of their access, if anything. Unless it is `complete`, a preview of offboardKey lists more.
      required: [items, complete]
      properties:
        items:
          type: array
          description: The access that came from the administrator.
          items:
            $ref: '#/components/schemas/Descendant'
        complete:
          type: boolean
          description: Whether `items` has all of it.
    Descendant:
      type: object
      description: A way in that an administrator, or somebody whose access came from them, has created or seen.
      required: [kind, id, name, workspace, how, by, seq, time]
      properties:
        kind:
          type: string
          description: What kind of access this is.
          enum: [admin_key, invitation, person, workload, customer_key, edge_group, webhook,
                 identity_edit, node, widening, sign_on_rule]
        id:
          type: [string, 'null']
          description: The ID of the key, webhook or other object. Null if it has none.
        name:
          type: [string, 'null']
          description: The object's name. Null if it has none.
        workspace:
          type: [string, 'null']
          description: The workspace that the object belongs to. Null if it has none.
        how:
          type: string
          description: What `by` did that gave them this access, or let them pass it on.
          enum: [created, imported, rotated, invited, edited, portal, admitted]
        by:
          description: The administrator or descendant that caused the event `seq`.
          $ref: '#/components/schemas/KeyId'
        seq:
          type: integer
          description: The event in which that happened.
        time:
          $ref: '#/components/schemas/Time'
          description: The time of that event.
        action:
          type: string
          enum: [revoke, suspend, retire, remove, keep, review]
          description: |
            What offboarding does with it. `retire` ends only replaced tokens, and `review` leaves the decision to
            you.
        obstacle:
          type: string
          enum: [ends_caller, beyond_authority, last_administrator]
          description: |
            Why the caller can't take that action.

            - `beyond_authority`: the caller lacks a scope of the key. A rule needs `*` and the right to grant lasting
              access
            - `ends_caller`: it is the caller's own key, or a rule that gives `*` while the caller came in by a rule
            - `last_administrator`: the last administrator key would end, or the last one with `*` or without
              restrictions. This appears only with `endWidened`
        why:
          type: string
          enum: [would_widen]
          description: |
            The sign-on rule stays, because its removal could give somebody more access. For example, a rule that
            makes contractors auditors may precede one that makes all engineers administrators. Or an invitation that
            the rule outranks could start to apply, or an ended one could stop blocking its person.
    DescendantPage:
      type: object
      required: [items, nextCursor]
      properties:
        items:
          type: array
          description: The access that came from the administrator.
          items:
            $ref: '#/components/schemas/Descendant'
        nextCursor:
          $ref: '#/components/schemas/NextCursor'
    RevokedKey:
      allOf:
        - $ref: '#/components/schemas/Key'
        - type: object
          required: [usesLast24h]
          properties:
            usesLast24h:
              $ref: '#/components/schemas/UsageCounts'
              description: The key's checks in the last 24 hours, which show whether somebody still depends on it.
    KeyUsage:
      allOf:
        - $ref: '#/components/schemas/UsageCounts'
        - type: object
          required: [keyId, lastUsedAt, items, nextCursor]
          properties:
            keyId:
              $ref: '#/components/schemas/KeyId'
              description: The ID of the key or account.
            lastUsedAt:
              $ref: '#/components/schemas/TimeOrNull'
              description: The time of the key's last use, as in `Key`. Null if there was none.
            detailsFrom:
              description: |
                Buckets before this time were removed by the retention rule, and are not in the sum. Request buckets
                of a day to get them. Null if nothing is missing.
              $ref: '#/components/schemas/TimeOrNull'
            items:
              type: array
              description: The buckets on this page, oldest first. Empty buckets are left out.
              items:
                allOf:
                  - $ref: '#/components/schemas/UsageCounts'
                  - type: object
                    required: [start]
                    properties:
                      start:
                        $ref: '#/components/schemas/Time'
                        description: When the bucket starts.
            nextCursor:
              $ref: '#/components/schemas/NextCursor'
            groupsSince:
              $ref: '#/components/schemas/Time'
              description: |
                With `by`: the time from which on `groups` is complete.
            groups:
              type: array
              description: |
                With `by`: the sums for each token or scope.
              items:
                allOf:
                  - $ref: '#/components/schemas/UsageCounts'
                  - type: object
                    properties:
                      secretVersion:
                        type: integer
                        description: |
                          With `by=secret`: the version of the token, as in the key's `secrets`.
                        minimum: 1
                      scope:
                        type: [string, 'null']
                        description: |
                          With `by=scope`: the scopes that the checks required, separated by commas. Null if they
                          required none.
    RecordedCheck:
      type: object
      description: Identical checks that were recorded together, or one charge or refund.
      required: [time, firstAt, kind, keyId, keyName, outcome, count, cost, refunded, meters, scope, resource, address,
                 exceeded, secretVersion, derived, node, seq, recordedAt]
      properties:
        time:
          type: string
          format: date-time
          description: When the last of these checks was made.
        firstAt:
          type: string
          format: date-time
          description: When the first of these checks was made.
        kind:
          type: string
          enum: [check, charge, refund]
          description: Whether the item stands for checks, a charge or a refund.
        keyId:
          $ref: '#/components/schemas/KeyId'
          description: The key that was checked. For a charge or refund to a customer itself, the customer's ID.
        keyName:
          type: [string, 'null']
          description: The key's present name. Null if it has none, or if the name was erased.
        outcome:
          type: [string, 'null']
          description: '`valid`, or the `code` of the denial. Null for a charge or refund.'
        count:
          type: integer
          minimum: 0
          description: The number of checks. It is 0 for a charge or refund.
        cost:
          type: integer
          minimum: 0
          description: The units that these checks cost together, or that were charged.
        refunded:
          type: integer
          minimum: 0
          description: The units that a refund gave back.
        meters:
          type: object
          additionalProperties:
            type: integer
          description: |
            The units on each named meter. They are negative in a refund. Empty for denied checks, because the ledger
            doesn't record what they asked for.
        scope:
          type: [string, 'null']
          description: |
            The scopes that the checks asked for, separated by commas. It is `other` if the key was checked in too
            many different ways at once to record each.
        resource:
          type: [string, 'null']
          description: The resource that the checks named, as `kind/id`. It is recorded only for allowed checks.
        address:
          type: [string, 'null']
          description: The client's address. It is recorded only with `usage.detail = "each"`, and can be erased.
        exceeded:
          type: [string, 'null']
          description: The named limit that denied the checks.
        secretVersion:
          type: integer
          minimum: 0
          description: Which of the key's tokens was sent. The first is 1, and each rotation adds one.
        derived:
          type: boolean
          description: Whether the client sent a short-lived token that was derived from the key's token.
        node:
          type: [string, 'null']
          description: The node or edge that counted the checks. Null if they were recorded before their response.
        seq:
          $ref: '#/components/schemas/Seq'
          description: The `KeysUsed` event that records the item.
        recordedAt:
          type: string
          format: date-time
          description: When that event was written.
    RecordedCheckPage:
      type: object
      required: [items, nextCursor, detailsFrom, gaps]
      properties:
        items:
          type: array
          description: The checks, newest first.
          items:
            $ref: '#/components/schemas/RecordedCheck'
        nextCursor:
          type: [string, 'null']
          description: Pass it as `cursor` to get older checks. Null on the last page.
        stoppedAt:
          type: string
          format: date-time
          description: |
            Present if the server ended the page early, to bound its work. It has searched back to the checks that were
            recorded at this time, and `nextCursor` continues from there.
        detailsFrom:
          type: [string, 'null']
          format: date-time
          description: |
            Set if the list reaches back to checks that retention has removed. Of the time before it, only the daily
            sums of the key's usage remain.
        gaps:
          type: array
          description: |
            Periods in which checks may be missing, because a node crashed, an edge was lost or a backup was
            restored. Each is reported on one page only.
          items:
            type: object
            required: [from, until]
            properties:
              from:
                type: string
                format: date-time
                description: The beginning of the period.
              until:
                type: string
                format: date-time
                description: The end of the period.
    UsageSums:
      type: object
      required: [allowed, denied, cost]
      properties:
        allowed:
          type: integer
          format: int64
          description: The number of allowed checks.
        denied:
          type: integer
          format: int64
          description: The number of denied checks.
        cost:
          type: integer
          format: int64
          description: Units of allowed checks and charges, less refunds. Can be negative.
    UsageRow:
      allOf:
        - $ref: '#/components/schemas/UsageSums'
        - type: object
          required: [id, start, end]
          properties:
            id:
              type: string
              maxLength: 100
              description: |
                An ID that is the same in every export of this subject and period, so that you can recognize repeats.
                It is personal data, because it lets somebody confirm a guess at the owner.
            start:
              $ref: '#/components/schemas/Time'
              description: When the row's period starts.
            end:
              $ref: '#/components/schemas/Time'
              description: When the row's period ends. This moment is not included.
            keyId:
              $ref: '#/components/schemas/KeyId'
              description: The key's ID, with `by=key`.
            owner:
              type: [string, 'null']
              description: The owner, with `by=owner`. Null for keys without one.
            account:
              type: [string, 'null']
              description: The account's ID, with `by=account`.
    Statement:
      type: object
      description: |
        One billing period of a customer, which excludes `until`. Its units are `cost + adjustments`. To leave out
        prepaid ones, bill `fromPlan + overage` of all `lines`, or only their `overage` if a flat fee covers the plan.

        `fromPlan`, `fromCredits`, `overage`, `status`, `plans` and `lines` are null for a period that has or
        refunds units from below ledger format 6. If the period had no units at the move, its `plans` begin there.
      required: [id, customer, owner, name, plan, from, until, timeZone, included, allowed, cost, credits, refunded,
                 adjustments, excess, environments, adjustmentsByEnvironment, gaps, final]
      properties:
        id:
          type: string
          description: |
            The statement's ID. It is the same on every node and after a restore, so use it to recognize repeats.
        customer:
          $ref: '#/components/schemas/KeyId'
          description: The ID of the customer's account.
        owner:
          type: [string, 'null']
          description: Your own ID of the customer. Null after an erasure.
        name:
          type: [string, 'null']
          description: The customer's current name.
        plan:
          type: [string, 'null']
          description: The plan at the end of the period.
        from:
          $ref: '#/components/schemas/Time'
          description: When the period starts.
        until:
          $ref: '#/components/schemas/Time'
          description: When the period ends. This moment belongs to the next period.
        timeZone:
          type: string
          description: The IANA time zone of the billing period.
        included:
          type: [integer, 'null']
          format: int64
          description: |
            The limit of the quota, or else of the main named quota on `cost`, if its window is the billing period. It
            is never prorated, and leaves out other meters.
        allowed:
          type: integer
          format: int64
          description: |
            Allowed checks, including those in `adjustments`. It can exceed the requests that you bill, because it
            includes refunded checks, and both checks of a request with two guards.
        cost:
          type: integer
          format: int64
          description: The units of checks and charges, less `refunded`.
        credits:
          type: integer
          format: int64
          description: Credits granted for `cost`, less those undone.
        refunded:
          type: integer
          format: int64
          description: Units of this period that were refunded in it.
        adjustments:
          type: integer
          format: int64
          description: Units of earlier periods that were reported late, less those refunded late.
        excess:
          type: integer
          format: int64
          description: The part of `cost + adjustments` that overdrafts allowed beyond the quota.
        environments:
          type: object
          description: |
            The cost by the environment of the key that was checked, charged or refunded. Unlike `lines`, it leaves out
            charges and refunds to the customer itself.
          additionalProperties:
            type: integer
            format: int64
        adjustmentsByEnvironment:
          type: object
          description: The `adjustments` by environment, in the same way as `environments` has the `cost`.
          additionalProperties:
            type: integer
            format: int64
        gaps:
          type: array
          description: When checks may be missing. The twentieth entry also covers all further gaps.
          items:
            $ref: '#/components/schemas/UsageGapPeriod'
        final:
          type: boolean
          description: Whether its numbers will never change again.
        fromPlan:
          type: [integer, 'null']
          format: int64
          minimum: 0
          description: The part of `cost` within the limit of the customer's quota, or used without a quota.
        fromCredits:
          type: [integer, 'null']
          format: int64
          minimum: 0
          description: The part of `cost` that the customer's credits paid.
        overage:
          type: [integer, 'null']
          format: int64
          minimum: 0
          description: The rest of `cost`, which neither the limit nor credits covered.
        status:
          description: The customer's status at the end of the period, or now if it hasn't ended.
          oneOf:
            - $ref: '#/components/schemas/CustomerStatus'
            - type: 'null'
        plans:
          type: [array, 'null']
          description: |
            The plans and limits that the customer had during the period, in order of time. After 64 entries, a plan
            that returns joins its newest entry.
          items:
            $ref: '#/components/schemas/StatementPlan'
        lines:
          type: [array, 'null']
          description: |
            The units by plan and environment. Lines with `adjustment` add up to `adjustments`, and the others to
            `cost`.
          items:
            $ref: '#/components/schemas/StatementLine'
        meters:
          type: object
          description: |
            The meters that were used or adjusted, by name. Left out if there are none. It never has `cost`, and has
            `checks` only for the time in which that meter had a named quota.
          additionalProperties:
            $ref: '#/components/schemas/StatementMeter'
        meterLines:
          type: array
          description: The units of `meters` by plan, with their adjustments. Left out if there are none.
          items:
            $ref: '#/components/schemas/StatementMeterLine'
    StatementMeter:
      type: object
      description: A meter's units of the period, less refunds; `cost` is `fromPlan + fromCredits + overage`.
      required: [cost, fromPlan, fromCredits, overage]
      properties:
        cost:
          type: integer
          description: The number of units, less refunds. It is not a price.
          format: int64
        fromPlan:
          type: integer
          description: The part of `cost` that was within the limit, or was used without a quota.
          format: int64
        fromCredits:
          type: integer
          description: The part of `cost` that credits paid. These units are prepaid, so don't bill them again.
          format: int64
        overage:
          type: integer
          description: The part of `cost` that neither the limit nor credits covered.
          format: int64
        adjustments:
          type: integer
          format: int64
          description: Units of earlier periods that were reported late, less those refunded late. Left out if 0.
    StatementMeterLine:
      type: object
      description: The units of one meter and plan, as in `lines`.
      required: [meter, plan, adjustment, cost, fromPlan, fromCredits, overage]
      properties:
        meter:
          type: string
          description: |
            The meter's name. If a full statement has more meters than a workspace can, `*` stands for all further
            ones.
        plan:
          type: [string, 'null']
          description: |
            The slug of the plan, or null without one. In a statement with hundreds of lines, `*` stands for all
            further plans.
        adjustment:
          type: boolean
          description: Whether it corrects earlier periods. Its numbers can then be negative.
        cost:
          type: integer
          description: The number of units, less refunds. It is not a price.
          format: int64
        fromPlan:
          type: integer
          description: The part of `cost` that was within the limit, or was used without a quota.
          format: int64
        fromCredits:
          type: integer
          description: The part of `cost` that credits paid. These units are prepaid, so don't bill them again.
          format: int64
        overage:
          type: integer
          description: The part of `cost` that neither the limit nor credits covered.
          format: int64
    StatementPlan:
      type: object
      description: A part of a period with one plan and one limit, and its share of the statement's numbers.
      required: [plan, from, until, included, cost, fromPlan, fromCredits, overage]
      properties:
        plan:
          type: [string, 'null']
          description: The slug of the plan, or null without one. After 96 entries, `*` stands for all further plans.
        from:
          $ref: '#/components/schemas/Time'
          description: When this part of the period starts.
        until:
          $ref: '#/components/schemas/Time'
          description: When this part of the period ends.
        included:
          type: [integer, 'null']
          format: int64
          minimum: 0
          description: |
            The limit of the quota, or else of the main named quota on `cost`, if its window is the billing period. It
            isn't prorated.
        cost:
          type: integer
          description: The number of units, less refunds. It is not a price.
          format: int64
        fromPlan:
          type: integer
          description: The part of `cost` that was within the limit, or was used without a quota.
          format: int64
        fromCredits:
          type: integer
          description: The part of `cost` that credits paid. These units are prepaid, so don't bill them again.
          format: int64
        overage:
          type: integer
          description: The part of `cost` that neither the limit nor credits covered.
          format: int64
    StatementLine:
      type: object
      description: |
        The units of one plan and environment; `cost` is `fromPlan + fromCredits + overage`. A refund or late report
        stands under the plan and environment of the units that it concerns.
      required: [plan, environment, adjustment, cost, fromPlan, fromCredits, overage]
      properties:
        plan:
          type: [string, 'null']
          description: |
            The slug of the plan, or null without one. After 160 pairs of plan and environment, `*` stands for all
            further plans.
        environment:
          type: [string, 'null']
          description: The environment of the keys that used the units. Null for charges to the customer itself.
        adjustment:
          type: boolean
          description: |
            Whether it corrects earlier periods. Its numbers can then be negative. A paid debt moves units out of
            `overage`, at a `cost` of 0. If a key's refund undoes another environment's use of this period, two
            adjustments that cancel out pass as many earlier units of the key's environment to that one.
        cost:
          type: integer
          description: The number of units, less refunds. It is not a price.
          format: int64
        fromPlan:
          type: integer
          description: The part of `cost` that was within the limit, or was used without a quota.
          format: int64
        fromCredits:
          type: integer
          description: The part of `cost` that credits paid. These units are prepaid, so don't bill them again.
          format: int64
        overage:
          type: integer
          description: The part of `cost` that neither the limit nor credits covered.
          format: int64
    StatementList:
      type: object
      required: [items, environments, seq, count]
      properties:
        items:
          type: array
          description: The statements.
          items:
            $ref: '#/components/schemas/Statement'
        environments:
          type: array
          description: The names of the workspace's environments.
          items:
            type: string
        meters:
          type: array
          description: The names of the workspace's meters. Left out if it has none.
          items:
            type: string
        endedUntil:
          $ref: '#/components/schemas/Time'
          description: |
            Only with `endedAfter`. Store it, and pass it as the next request's `endedAfter` to get each statement
            exactly once.
        seq:
          type: integer
          format: int64
          description: Open statements include at least the events up to this one.
        count:
          type: integer
          format: int64
          description: The number of items.
    UsageGapPeriod:
      type: object
      required: [seq, from, until]
      properties:
        seq:
          type: integer
          format: int64
          description: The `UsageGap` event.
        from:
          $ref: '#/components/schemas/Time'
          description: The start of the time in which checks may be missing.
        until:
          $ref: '#/components/schemas/Time'
          description: The end of that time.
    UsageTotals:
      allOf:
        - $ref: '#/components/schemas/UsageSums'
        - type: object
          required: [rows, since, until, seq, ledger, gaps]
          properties:
            rows:
              type: integer
              format: int64
              description: Number of rows before this line.
            since:
              $ref: '#/components/schemas/Time'
              description: When the period starts.
            rounded:
              type: boolean
              description: |
                Present if a time was rounded down to a day in UTC, because retention has removed its details.
                Adjacent periods still count each unit once. Don't add a rounded export to an exact one that you made
                earlier, because they can overlap. Statements are never rounded.
            until:
              $ref: '#/components/schemas/Time'
              description: When the period ends. This moment is not included.
            seq:
              type: integer
              format: int64
              description: The sums include all events up to this one.
            ledger:
              type: string
              description: The ID of the ledger's first event.
            gaps:
              type: array
              description: The first 100 times within the period when checks may be missing.
              items:
                $ref: '#/components/schemas/UsageGapPeriod'
    UsageDay:
      allOf:
        - $ref: '#/components/schemas/UsageSums'
        - type: object
          required: [start]
          properties:
            start:
              $ref: '#/components/schemas/Time'
              description: When the day starts.
    RankedUsage:
      allOf:
        - $ref: '#/components/schemas/UsageSums'
        - type: object
          required: [name, owner]
          properties:
            keyId:
              $ref: '#/components/schemas/KeyId'
              description: The key's ID, with `by=key`.
            account:
              type: [string, 'null']
              description: The account's ID, with `by=account`.
            name:
              type: [string, 'null']
              description: The current name of the key or account, or the owner.
            owner:
              type: [string, 'null']
              description: The owner at the end of the period.
            previous:
              $ref: '#/components/schemas/UsageSums'
              description: |
                With `previous=true`: the sums of the period of the same length before this one.
            days:
              type: array
              description: Every day of the period, with `bucket=1d`.
              items:
                $ref: '#/components/schemas/UsageDay'
    RefusalCauses:
      type: object
      required: [since, complete, causes]
      properties:
        since:
          $ref: '#/components/schemas/Time'
          description: The start of the period that was searched.
        complete:
          type: boolean
          description: False if more than 2,000 keys were used in the period, or more than 100 needed an explanation of their own.
        causes:
          type: array
          description: The causes, with the most pressing first.
          items:
            $ref: '#/components/schemas/RefusalCause'
    RefusalCause:
      type: object
      required: [code, by, resolved, firstAt, lastAt, count, keys, total, keyId, keyName, values]
      properties:
        code:
          type: string
          description: The code that the checks got.
        by:
          type: string
          description: |
            What denied the checks: `key`, `account`, `secret` (a replaced token), `derived_token`, `plan` (it
            withholds a scope) or `unknown`.
        resolved:
          type: boolean
          description: Whether the cause is known to have ended, for example by a resumption or a higher limit.
        firstAt:
          $ref: '#/components/schemas/Time'
          description: When the newest run of refusals began, to the minute; after six days, to the day.
        lastAt:
          $ref: '#/components/schemas/Time'
          description: The newest refusal.
        count:
          type: integer
          format: int64
          description: The refusals since `firstAt`, which can lie before `since`.
        keys:
          type: integer
          format: int64
          description: How many keys they belong to.
        total:
          type: integer
          format: int64
          description: The refusals since `since`.
        keyId:
          $ref: '#/components/schemas/KeyId'
          description: The key that was refused last. `by`, `resolved` and the following members describe it.
        keyName:
          type: [string, 'null']
          description: That key's name. Null if it was erased.
        account:
          $ref: '#/components/schemas/KeyId'
          description: That key's account or customer. Omitted if it has none.
        accountName:
          type: [string, 'null']
          description: The name of that account. Null if it has none, or if it was erased.
        effectiveAt:
          $ref: '#/components/schemas/Time'
          description: The time of the suspension, revocation, expiry or start, or the end of the replaced token.
        values:
          type: array
          items:
            type: string
          description: The missing scopes, or the addresses, origins, resource, environment or workspace of the key.
        rateLimit:
          $ref: '#/components/schemas/RateLimit'
          description: The key's rate limit at the newest refusal.
        accountRateLimit:
          $ref: '#/components/schemas/RateLimit'
          description: The account's rate limit at the newest refusal.
        exceeded:
          type: string
          description: |
            The named limit that denied the newest check, if one did. The rate limit or `quota` then describes
            that limit, and includes its overage.
        quota:
          $ref: '#/components/schemas/RefusingQuota'
          description: The present state of the quota that `by` names.
        heaviest:
          $ref: '#/components/schemas/HeaviestKey'
          description: The key that used most of the account's quota. Missing if more than 200 keys used it.
    RefusingQuota:
      type: object
      required: [used, total, remaining, resetsAt]
      properties:
        used:
          type: integer
          description: The units that are used in the current window.
          format: int64
        total:
          type: integer
          format: int64
          description: The limit and credits together.
        remaining:
          type: integer
          description: The units that are left.
          format: int64
        resetsAt:
          $ref: '#/components/schemas/TimeOrNull'
          description: When the current window ends and the quota refills. Null if it never resets.
        overageCap:
          type: integer
          minimum: 0
          description: The customer's own cap on the overage, if the quota would have more room without it.
          format: int64
    HeaviestKey:
      type: object
      required: [keyId, name, used]
      properties:
        keyId:
          $ref: '#/components/schemas/KeyId'
          description: The key's ID.
        name:
          type: [string, 'null']
          description: The key's name. Null if it was erased.
        used:
          type: integer
          format: int64
          description: Its cost in the current window since it joined the account, less refunds.
    UsageRanking:
      allOf:
        - $ref: '#/components/schemas/UsageSums'
        - type: object
          required: [workspace, by, since, until, items, nextCursor, rows, seq]
          properties:
            workspace:
              $ref: '#/components/schemas/Slug'
              description: The slug of the workspace.
            by:
              type: string
              description: |
                What the rows are: keys, owners or accounts.
              enum: [key, owner, account]
            since:
              $ref: '#/components/schemas/Time'
              description: When the period starts.
            rounded:
              type: boolean
              description: Present if a time was rounded down to a day in UTC, because retention has removed its details.
            until:
              $ref: '#/components/schemas/Time'
              description: When the period ends. This moment is not included.
            items:
              type: array
              description: The rows on this page, in the requested order. Ties go to the older key.
              items:
                $ref: '#/components/schemas/RankedUsage'
            nextCursor:
              $ref: '#/components/schemas/NextCursor'
            rows:
              type: integer
              format: int64
              description: Number of rows on all pages.
            previous:
              $ref: '#/components/schemas/UsageSums'
              description: |
                With `previous=true`: the sums of the period of the same length before this one.
            days:
              type: array
              description: The sums of all rows for each day, with `bucket=1d`. Missing with `by=key`, or without rows.
              items:
                $ref: '#/components/schemas/UsageDay'
            seq:
              type: integer
              format: int64
              description: The sums include all events up to this one.
    WorkspaceUsage:
      allOf:
        - $ref: '#/components/schemas/UsageCounts'
        - type: object
          required: [workspace, items, nextCursor]
          properties:
            workspace:
              $ref: '#/components/schemas/Slug'
              description: The slug of the workspace.
            detailsFrom:
              description: |
                Buckets before this time were removed by the retention rule, and are not in the sum. Request buckets
                of a day to get them. Null if nothing is missing.
              $ref: '#/components/schemas/TimeOrNull'
            items:
              type: array
              description: The buckets on this page, oldest first. Empty buckets are left out.
              items:
                allOf:
                  - $ref: '#/components/schemas/UsageCounts'
                  - type: object
                    required: [start]
                    properties:
                      start:
                        $ref: '#/components/schemas/Time'
                        description: When the bucket starts.
            nextCursor:
              $ref: '#/components/schemas/NextCursor'
    AddNodeRequest:
      unevaluatedProperties: false
      allOf:
        - type: object
          required: [id, peer, api]
          properties:
            id:
              $ref: '#/components/schemas/NodeId'
              description: The ID of the node to add.
            peer:
              $ref: '#/components/schemas/HostAndPort'
            api:
              $ref: '#/components/schemas/ApiUrl'
            edge:
              type: [boolean, 'null']
              description: |
                Whether the node is a full edge, which answers checks but never votes. Default: false.
            format:
              type: [integer, 'null']
              minimum: 1
              description: |
                Highest ledger format that the node can read. A node that joins by itself sends it. Without it,
                nothing is checked here, and a node that can't read the ledger is rejected when it connects to
                the others.
        - $ref: '#/components/schemas/Remarks'
    EraseOwnerRequest:
      type: object
      additionalProperties: false
      properties:
        owner:
          type: [string, 'null']
          description: |
            The owner whose data is erased, as in their keys. Spaces around it and invisible characters make no
            difference.
          minLength: 1
          maxLength: 200
        mentions:
          type: [array, 'null']
          description: |
            Other names or IP addresses of the person. Every name, reason, address, earlier metadata and earlier
            webhook URL is erased that contains one of them as whole words, in any case.
          minItems: 1
          maxItems: 10
          items:
            type: string
            minLength: 1
            maxLength: 200
        account:
          type: [string, 'null']
          description: |
            The ID of an account that loses its owner, name, metadata and reasons, even if others share it. Without
            `owner`, so do all keys in it, if the account has an owner or the request has `keys`.
        webhook:
          type: [string, 'null']
          description: The ID of a webhook, also of a removed one. It loses its reasons, and all URLs and headers that it no longer uses.
        keys:
          type: [string, 'null']
          description: |
            What happens to the erased keys that still work. `revoke` takes up to 10,000 keys; if there are more,
            revoke them by owner first.
          enum: [revoke, keep, null]
        reason:
          type: [string, 'null']
          description: Recorded in the event, with `[erased]` in place of the names that are searched for. Name a ticket.
          minLength: 1
          maxLength: 1000
        force:
          $ref: '#/components/schemas/Force'
    Erasure:
      type: object
      required: [seq, time, keys, workingKeys, revoked, finished, nodes, removedNodes, notErased]
      properties:
        seq:
          type: [integer, 'null']
          description: The event; null in a preview, and if the ledger has no data of this owner.
        time:
          $ref: '#/components/schemas/TimeOrNull'
          description: When the erasure was recorded. Null if `seq` is null.
        keys:
          type: integer
          description: Number of keys with data of the owner.
        accounts:
          type: integer
          description: Number of accounts that lose all their personal data.
        values:
          type: integer
          description: Number of single values in other records.
        unblocks:
          type: array
          description: Only in the response to a POST. Erased people whose block ends, because its record is erased.
          items:
            $ref: '#/components/schemas/KeyId'
        keptBlocks:
          type: array
          description: Only in the response to a POST. The new records that hold erased people back by a keyed hash.
          items:
            $ref: '#/components/schemas/KeyId'
        remainingCount:
          type: integer
          description: |
            How many values that may name the person were found, but not erased. Only the response to a POST has it.
        remaining:
          type: array
          description: |
            The first 100 of the values that were not erased, the most urgent first. Only the response to a POST has
            them.
          items:
            $ref: '#/components/schemas/RemainingValue'
        workingKeys:
          type: [integer, 'null']
          description: In a preview, how many of the `keys` belong to the owner now and still work. Null otherwise.
        revoked:
          type: integer
          description: Number of keys that were revoked with it.
        finished:
          type: boolean
          description: Whether no file of any node contains the data any more, apart from `removedNodes`.
        nodes:
          type: array
          description: The nodes, and whether each has deleted the data from its files.
          items:
            $ref: '#/components/schemas/ErasureNode'
        absentEdges:
          type: array
          description: |
            The edges among `nodes` that are stopped or out of reach, and have not confirmed that they deleted the
            data. `finished` waits for them. Start them, or wipe their disks and remove or forget them.
          items:
            $ref: '#/components/schemas/ErasureNode'
        removedNodes:
          type: array
          description: |
            Nodes that were removed from the cluster and have not confirmed that they deleted the data. Wipe
            their disks.
          items:
            $ref: '#/components/schemas/ErasureNode'
        feedCopies:
          type: array
          description: |
            Edge groups that may have had the data, and have no running edge. If they used `--feed-copy`, delete that
            file: `finished` doesn't cover it. Absent if there are none.
          items:
            type: object
            required: [groupId, name]
            properties:
              groupId:
                type: string
                description: The ID of the edge group.
              name:
                type: string
                description: The name of the edge group.
        notErased:
          type: array
          description: |
            What may still name a person:

            - `administrator_addresses`: addresses from which they used somebody else's admin key
            - `administrator_names`: other names under which they signed in to the web console
            - `allowed_ips`, `allowed_origins`, `resources`, `request_ids`, `workspaces`, `read_filters`,
              `operator_labels`: these are part of the signed events
            - `later_uses`: whatever is recorded after the erasure
            - `request_hashes`: hashes of requests that had an `Idempotency-Key`
            - `shared_accounts`, `values_in_use`: what others depend on; see `remaining`
            - `other_spellings`: texts in other records that name the person in another way; see `mentions`
            - `identity_rules`: the identity document, and the claims that workloads trust
            - `session_marks`: hashes of the erased names, keyed with the signing key, that end portal sessions
            - `log_files`, `backups`, `exports`: copies outside of the ledger
            - `feed_copies`: the `--feed-copy` files of stopped edges; listed once an edge has had disclosed values
          items:
            type: string
    RemainingValue:
      type: object
      required: [why, seq]
      properties:
        why:
          type: string
          description: |
            Why the value was not erased:

            - `in_use`: current metadata or a current webhook URL names the person. Change it, and erase again
            - `other_owner`: the name of another owner contains the person's. If it is theirs, erase it too
            - `shared_account`: other keys have used this account too. `account` erases it anyway
            - `permanent`: the key's resource names the person, and can't be erased
            - `uncertain`: the text may mean something else. To erase it, put the name in `mentions` as the event
              spells it, with all that is joined to it, such as `key_ada@example.com`
        seq:
          type: integer
          description: The event with the value, or the record's newest event.
        id:
          type: string
          description: The key, account or webhook, if the event has one.
        field:
          type: string
          description: The field that holds the value. Omitted if the whole record remains.
    ErasureNode:
      type: object
      required: [id, api, finished, outstandingSince]
      properties:
        id:
          $ref: '#/components/schemas/NodeId'
          description: The ID of the node or light edge.
        api:
          type: string
          description: The URL of the node's API. Empty if it is not known.
        finished:
          type: boolean
          description: Whether the node has confirmed that none of its files has the data any more.
        outstandingSince:
          $ref: '#/components/schemas/TimeOrNull'
          description: When the node should have begun to delete the data. Null once it has finished.
    ErasurePage:
      type: object
      required: [items, nextCursor]
      properties:
        items:
          type: array
          description: The erasures on this page, oldest first.
          items:
            $ref: '#/components/schemas/Erasure'
        nextCursor:
          $ref: '#/components/schemas/NextCursor'
    TransferLeadershipRequest:
      type: object
      additionalProperties: false
      properties:
        to:
          description: 'The new leader. Default: the most up-to-date voter.'
          $ref: '#/components/schemas/NodeId'
    RemovedDetails:
      type: [object, 'null']
      description: What was removed so far; null if nothing was.
      required: [before, until, seq]
      properties:
        before:
          description: All removed details are from before this time.
          $ref: '#/components/schemas/Time'
        until:
          description: From this event on, nothing was removed.
          $ref: '#/components/schemas/Seq'
        seq:
          description: The event that records the removal.
          $ref: '#/components/schemas/Seq'
    Retention:
      type: object
      required: [details, reads, archive, revision, changedAt, removed, summary, archivedUntil]
      properties:
        details:
          type: [string, 'null']
          description: |
            How long details of checks are kept; null means permanently. For a time whose details are removed, a key
            that you read with `asOf` has exact settings, but its last use and quota can be from a day earlier. A
            check that arrives after its day was removed counts in the key's total, but may be missing from that day's
            usage.
          examples: [90d]
        reads:
          type: [string, 'null']
          description: How long the ledger keeps records of who has read the history; null means permanently.
          examples: [400d]
        archive:
          type: string
          description: Whether details are removed only from events that an archive has.
          enum: [optional, required]
        revision:
          type: integer
          description: Number of changes to the rule.
        changedAt:
          description: When the rule was last changed. Null if it was never set.
          $ref: '#/components/schemas/TimeOrNull'
        removed:
          type: object
          description: What the rule has removed so far.
          required: [details, reads]
          properties:
            details:
              $ref: '#/components/schemas/RemovedDetails'
              description: The details of checks that were removed. Null if none were.
            reads:
              $ref: '#/components/schemas/RemovedDetails'
              description: The records of reads that were removed. Null if none were.
        summary:
          type: [object, 'null']
          description: |
            The newest daily summary of all checks. Details are removed only after they are summarized. The server
            writes it once a day, when it runs after 01:00 UTC.
          required: [time, seq]
          properties:
            time:
              $ref: '#/components/schemas/Time'
              description: When the summary was recorded.
            seq:
              $ref: '#/components/schemas/Seq'
              description: The event that records the summary.
        archivedUntil:
          description: An archive has all events before this one; 0 if none was confirmed.
          $ref: '#/components/schemas/Seq'
    AuditReport:
      type: object
      required: [report, items, count]
      properties:
        report:
          description: What the report covers, and its checkpoint.
          type: object
        items:
          type: array
          description: The report's rows. Their fields depend on the report.
          items:
            type: object
        count:
          type: integer
          description: The number of items. It comes last, so a report without it is incomplete.
    ChosenColumn:
      type: object
      required: [name, field]
      additionalProperties: false
      properties:
        name:
          type: string
          description: The name of the column in the file.
        field:
          description: A field such as `expiresAt` or `metadata.team`, or `ignore`.
          type: string
    ImportTableRequest:
      type: object
      required: [file]
      additionalProperties: false
      properties:
        file:
          description: The bytes of a CSV, TSV or JSON file, in Base64.
          type: string
        dryRun:
          description: Validates the file, and imports nothing.
          type: [boolean, 'null']
        columns:
          type: [array, 'null']
          description: What columns mean, where the import doesn't recognize them or you want another meaning.
          items:
            $ref: '#/components/schemas/ChosenColumn'
          maxItems: 200
        environment:
          description: The environment of keys for which the file has none.
          type: [string, 'null']
        scopes:
          description: The scopes of keys for which the file has none.
          type: [array, 'null']
          items:
            $ref: '#/components/schemas/Scope'
        all:
          description: Confirms keys without scopes where they have full access.
          type: [boolean, 'null']
        encoding:
          description: |
            The file's encoding, as `iconv` names it, such as `windows-1252`. Default: UTF-8. A byte-order mark
            overrides it. A file that is not valid in its encoding is refused.
          type: [string, 'null']
        tokens:
          description: The file has tokens in the clear.
          type: [boolean, 'null']
        hash:
          type: [string, 'null']
          description: The algorithm of the file's plain hashes, if the import can't tell.
          enum: [sha256, sha512, sha512-unhex, hmac-sha256, null]
        hashSkipsPrefix:
          type: [boolean, 'null']
          description: Whether only the part of each token after its prefix was hashed.
        unitsPerDollar:
          type: [integer, 'null']
          description: |
            How many units of a quota each dollar of a budget becomes. Default: 100.
          minimum: 1
          maximum: 1000000000
        exportedAt:
          description: The time from which a column `ttl` counts; now by default.
          type: [string, 'null']
        customers:
          description: Makes each owner a customer, with the columns `plan`, `billingAnchor` and `customer.*`.
          type: [boolean, 'null']
        skipExisting:
          type: [boolean, 'null']
          description: Skip and count the keys whose digest already exists. Otherwise such a key stops the import.
        reason:
          $ref: '#/components/schemas/Reason'
        force:
          type: [boolean, 'null']
          description: |
            Make the change even if no administrator key would remain. Default: false.
    TableColumn:
      type: object
      required: [name, becomes]
      properties:
        name:
          type: string
          description: The name of the column in the file.
        becomes:
          description: A field, `digest or token`, `stops the import`, or a text that begins with `ignored`.
          type: string
    ImportedTable:
      type: object
      required: [problems, notices]
      properties:
        problems:
          description: Why the file can't be imported, in the language of `Accept-Language`. Only a dry run succeeds with any.
          type: array
          items:
            type: string
        notices:
          description: What was assumed or left out.
          type: array
          items:
            type: string
        keys:
          type: integer
          description: The number of keys that were imported, or would be in a dry run.
        skipped:
          description: The number of keys that were skipped because they existed already.
          type: integer
        thereBefore:
          description: Those of `keys` that an earlier, equal request imported.
          type: integer
        lines:
          type: integer
          description: The number of lines of the file that were processed.
        resumedAfter:
          description: |
            The number of keys that an interrupted run had imported. It is always 0, because only the command can
            resume an import.
          type: integer
        newCustomers:
          description: In a dry run, the owners who will become customers, if there are any.
          type: integer
        leftOut:
          description: In a dry run, the number of keys that are left out because the file marks them as ended.
          type: integer
        source:
          description: In a dry run, the system that was recognized.
          type: string
        columns:
          description: In a dry run, what each column of the file becomes.
          type: array
          items:
            $ref: '#/components/schemas/TableColumn'
        sample:
          description: In a dry run, some fields of the first five keys.
          type: array
          items:
            type: object
    PlannedRemoval:
      type: [object, 'null']
      description: What the rule would remove. Null means that it would remove nothing.
      required: [before, until, events]
      properties:
        before:
          $ref: '#/components/schemas/Time'
          description: All that would be removed is from before this time.
        until:
          description: The first event that is not affected.
          $ref: '#/components/schemas/Seq'
        events:
          description: How many events would be removed; null while the node builds its index.
          type: [integer, 'null']
    RetentionPreview:
      type: object
      required: [details, reads]
      properties:
        details:
          $ref: '#/components/schemas/PlannedRemoval'
          description: The details of checks that the rule would remove.
        reads:
          $ref: '#/components/schemas/PlannedRemoval'
          description: The records of reads that the rule would remove.
    SetRetentionRequest:
      type: object
      description: At least one of `details`, `reads` and `archive`. The other fields of a `Retention` are ignored.
      properties:
        details:
          type: [string, 'null']
          description: How long to keep details of checks, at least `1d`; null to keep them permanently.
          pattern: ^[1-9][0-9]{0,3}d$
          examples: [90d]
        reads:
          type: [string, 'null']
          description: |
            How long to keep records of who has read the history, at least `1d`; null to keep them permanently. If
            the first rule for `details` omits it, it is `400d`.
          pattern: ^[1-9][0-9]{0,3}d$
          examples: [400d]
        archive:
          type: string
          description: With `required`, details are removed only from events that a confirmed archive has.
          enum: [optional, required]
        revision:
          type: [integer, 'null']
          minimum: 0
          description: |
            The revision that you read. If the record has changed since, the response is 412 and nothing is changed,
            as with `If-Match`.
        reason:
          $ref: '#/components/schemas/Reason'
        force:
          $ref: '#/components/schemas/Force'
    ConfirmArchiveRequest:
      unevaluatedProperties: false
      allOf:
        - type: object
          required: [until, label]
          properties:
            until:
              type: integer
              format: int64
              minimum: 1
              description: |
                The archive has all events before this one. For an export, this is `size` in its `manifest.json`.
            label:
              type: string
              description: Where the archive is, for the people who will look for it.
              minLength: 1
              maxLength: 200
        - $ref: '#/components/schemas/Remarks'
    SaltedValue:
      type: object
      description: A personal value that the event `seq` commits to. Names and owners have a `keyId`.
      required: [seq, name, salt, value]
      properties:
        seq:
          $ref: '#/components/schemas/Seq'
          description: The event that holds the value's hash.
        keyId:
          $ref: '#/components/schemas/KeyId'
          description: The key that the name or owner belongs to.
        name:
          type: string
          description: Which of the event's values it is.
          enum: [name, owner, actorAddress, reason]
        salt:
          type: string
          description: |
            The salt of the value's hash: 32 bytes, in Base64.
        value:
          type: string
          description: The value itself.
    SaltPage:
      type: object
      required: [items, nextCursor]
      properties:
        items:
          type: array
          description: The values on this page.
          items:
            $ref: '#/components/schemas/SaltedValue'
        nextCursor:
          $ref: '#/components/schemas/NextCursor'
    AccessPage:
      type: object
      required: [items, nextCursor]
      properties:
        items:
          type: array
          description: The keys that had access, on this page.
          items:
            $ref: '#/components/schemas/AccessItem'
        otherWays:
          type: array
          description: |
            The sign-on rules and edge groups that also gave access. Only the first page for `system` has them, and
            only if the caller isn't bound to a workspace.
          items:
            $ref: '#/components/schemas/OtherWayIn'
        nextCursor:
          $ref: '#/components/schemas/NextCursor'
    IntrospectRequest:
      type: object
      description: Other parameters, such as `client_id`, are ignored.
      required: [token]
      properties:
        token:
          type: string
          description: The token to check.
          minLength: 1
        token_type_hint:
          type: string
          description: Accepted because the RFC defines it, and ignored.
    Version:
      type: object
      required: [name, version]
      properties:
        name:
          type: string
          description: Always `keyledger`.
          const: keyledger
        version:
          type: string
          description: |
            The program's version, such as 0.6.0, or 0.6.0+12.g1a2b3c4 for a build from 12 commits later. Without
            the git history, such a build is 0.6.0+dev.
        commit:
          type: [string, 'null']
          description: |
            The commit that the program was built from, followed by `-dirty` if its sources were changed. Null if
            unknown.
        ledgerFormat:
          type: integer
          description: The newest ledger format that the program can read.
    ReadinessChecks:
      type: object
      required: [ready, checks]
      properties:
        ready:
          type: boolean
          description: Whether the node can answer requests.
        reason:
          type: string
          description: |
            Why the node is not ready:

            - `starting`, `stopping`, `quarantined`
            - `other_ledger`: it has a ledger of its own, but its setting `join` leads to another one
            - `disk_stalled`: its disk has finished no write for 15 seconds; an only voter says so only once a
              change that restricts access has waited that long
            - `clock_off`: its clock differs from those of most other nodes; it can't lead either until the
              clock is corrected
            - `cut_off`: it is not a voter, and can't reach any
            - `no_majority`: too few voters can be reached
            - `no_leader`: enough voters can be reached, but there is no leader yet
            - `leader_unreachable`: another node leads, but can't be reached
            - `not_a_member`: it was removed from the cluster
            - `old_format`: its leader runs 0.6.0, and leaves the ledger below format 6; run
              `keyledger ledger upgrade --to 6` at the leader
            - `too_slow`: it has kept a change waiting, or its link to the leader is too slow
            - `catching_up`: it is catching up with the leader

            The log uses the same codes.
        voters:
          type: integer
          description: Number of voters, if `reason` concerns the cluster.
        votersReached:
          type: integer
          description: Number of voters that this node is connected to, including itself if it is one.
        checks:
          type: object
          description: The individual results from which `ready` follows.
          additionalProperties: true
          properties:
            disk:
              type: string
              description: |
                How full the disk is, or `stalled` if a write has been unfinished for ten seconds. That alone
                doesn't keep the node from being ready.
              enum: [ok, low, critical, stalled]
            oldestWriteSeconds:
              type: integer
              description: The age of the ledger's oldest unfinished write, in whole seconds. Light edges omit it.
    Problem:
      type: object
      description: An error, as a problem document (RFC 9457).
      required: [type, title, status, detail, code, requestId]
      properties:
        type:
          type: string
          description: |
            A URI for the kind of error: `urn:keyledger:problem:` followed by `code`.
          format: uri
          examples: ['urn:keyledger:problem:conflict']
        title:
          type: string
          description: A short name of the error, for people.
        status:
          type: integer
          description: The HTTP status of the response.
        detail:
          type: string
          description: |
            A message for people. If there are several errors, it has the first one with its field, and the
            number of others: `name: This field is required (and 2 more)`.
        code:
          type: string
          description: |
            Stable. Errors of the API: invalid_request, unauthenticated, forbidden, not_found,
            method_not_allowed, not_acceptable, timeout, conflict, precondition_failed, too_large,
            target_too_long, unsupported_media_type, expectation_failed, idempotency_mismatch,
            too_many_requests, headers_too_large, internal, not_implemented, unavailable, not_current, stale,
            outcome_unknown, version_not_supported, details_removed, proof_expired, disk_low, hashing_busy, pepper_missing,
            token_rejected, provider_unavailable, invalid_receipt, receipt_expired, check_not_recorded. For denials, the denial code.
        check:
          type: string
          description: |
            With `token_rejected`, the check that failed. Each requires:

            - `code`: an unused code with its PKCE verifier
            - `size`, `format`: a signed, unencrypted JWT of at most 64 KiB, without `crit` or duplicate members
            - `algorithm`: RS, PS or ES with 256, 384 or 512, or EdDSA (Ed25519, Ed448)
            - `issuer`: exactly the configured issuer, in the token and in the redirect's `iss`. Google may omit
              `https://` in tokens
            - `key`, `signature`: a signature by one of the issuer's signing keys. RSA keys need 2048 bits. `jku`,
              `jwk` and `x5u` are ignored
            - `audience`: `sso.clientId`, or the workload's `audience`, in `aud`
            - `times`, `expired`, `not_yet_valid`: `exp`, and for people `iat`. These and `nbf` have 60 seconds of
              leeway on the system clock
            - `authorized_party`, `nonce`: for people, no other client in `azp`, and the nonce of this sign-in
            - `subject`: `sub`. A person without the claim that `subjectClaim` names gets the rule `claim_mismatch`
            - `userinfo`: the same `sub` at the userinfo endpoint
        rule:
          type: string
          description: |
            The rule that rejected a change, such as `slug_taken`. It tells apart errors that have the same `code`.
          enum: [workspace_not_found, key_not_found, slug_taken, workspace_reserved, unknown_environment,
                 scope_not_in_catalogue, environment_in_use, document_too_large, digest_taken, key_revoked,
                 scopes_would_grant_all, last_administrator, beyond_authority, stale_revision,
                 idempotency_mismatch, too_many_items, too_many_keys, expiry_before_start, events_too_large,
                 node_not_found, last_voting_node, voters_missing, too_many_nodes, node_was_removed,
                 node_too_old, upgrade_unfinished, owner_has_keys, disk_low, webhook_not_found,
                 edge_group_not_found, edge_group_name_taken, edge_group_has_system, too_many_edge_groups,
                 review_not_found, review_closed, review_incomplete, review_not_signed, review_too_large,
                 too_many_reviews, not_in_review, person_required, own_request, rules_widened,
                 too_many_edges, edge_not_found, edge_not_silent, edge_too_old, edge_run_ended, edge_refused,
                 free_environment, grace_unfinished,
                 is_identity, person_exists, not_a_workload, not_an_admin_key, unknown_issuer, audience_reserved,
                 no_role, groups_overage, person_blocked, workload_blocked, claim_mismatch, too_many_exchanges,
                 blocked_by_stronger, caller_descends, ends_caller, not_an_administrator,
                 webhook_name_taken, plan_not_found, plan_exists, plan_in_use, too_many_plans, unknown_plan,
                 unknown_meter, meter_in_use, name_reserved, too_many_limits, wrong_limit_kind, limit_incomplete,
                 limit_never_applies, overage_misplaced, cap_too_high, plan_for_customers, plan_has_keys,
                 plan_is_default, customer_not_found, customer_required, customer_exists, customer_mismatch,
                 customer_differs, owner_fixed, account_closed, not_an_account, several_accounts, account_shared,
                 limits_differ, limits_separate, keys_expire,
                 too_many_webhooks, unknown_account, is_account, no_quota, meter_without_quota,
                 too_many_credits, no_credits, expiry_too_late,
                 exceeds_caller, credential_ended, resource_reserved, is_session, owner_suspended,
                 owner_expired, too_many_new_keys,
                 adoption_required, receipt_expired, check_not_recorded, has_warnings]
        warnings:
          type: array
          description: With the rule `has_warnings`, what the change would do.
          items:
            type: object
            required: [code, arguments, detail]
            properties:
              code:
                type: string
                description: |
                  One of `limit_raised`, `exception_kept`, `limit_removed`, `period_differs`, `meter_removed`,
                  `grace_cut_short`, `outlives_maximum`,
                  and `overage_unreachable`. Later versions may add more.
              arguments:
                type: array
                description: The names and numbers that `detail` mentions, in that order.
                items:
                  type: string
              detail:
                type: string
                description: The warning, for people.
        requestId:
          type: string
          description: The response's `X-Request-Id`, by which you find the request in the server's log.
        removedBy:
          type: [integer, 'null']
          format: int64
          description: |
            Only with `details_removed`: the event that records the removal. Null if this node doesn't know it yet.
        time:
          description: 'Only with `details_removed`: the time of the removed event.'
          $ref: '#/components/schemas/Time'
        errors:
          type: array
          description: |
            What is wrong with an invalid request: one entry for each field, parameter or header.
          maxItems: 50
          items:
            type: object
            required: [pointer, detail]
            properties:
              pointer:
                type: string
                description: JSON pointer (RFC 6901) into the body; empty for the whole body, a parameter or a header.
              parameter:
                type: string
                description: Name of the invalid query or path parameter.
              header:
                type: string
                description: Name of the invalid header.
              detail:
                type: string
                description: What is wrong with it, for people.

// The API reference's TypeScript snippets. The argument names the operation whose snippet runs.
// They need no type annotations, so Node runs them as they are.

// Setup begins.
import { Keyledger } from "keyledger";

const { KEYLEDGER_URL = "http://127.0.0.1:8470", KEYLEDGER_TOKEN } = process.env;
const kl = new Keyledger({ url: KEYLEDGER_URL, token: KEYLEDGER_TOKEN });
// Setup ends.

const { KEY_ID: keyId = "", TOKEN: token = "" } = process.env;
const { RECEIPT: receipt = "", START_DATE: startDate = "" } = process.env;
// With the default timeout, a busy machine would fail the site's build.
const patient = new Keyledger({ url: KEYLEDGER_URL, token: KEYLEDGER_TOKEN, timeout: 600_000 });

export async function verify(kl = patient) {
  const verdict = await kl.verify(token, {
    workspace: "acme",
    environment: "live",
    scopes: ["leads:read"],
  });
  console.log(verdict.valid, verdict.code);
}

export async function refundCheck(kl = patient) {
  const result = await kl.refundCheck(receipt);
  console.log(result.refunded);
}

export async function createKey(kl = patient) {
  const created = await kl.keys.create("acme", {
    name: "Production",
    owner: "globex",
    environment: "live",
    scopes: ["leads:read"],
  });
  console.log(created.key.id, created.token);
}

export async function getKey(kl = patient) {
  const key = await kl.keys.get(keyId);
  console.log(key.name, key.status);
}

export async function listKeys(kl = patient) {
  for await (const key of kl.keys.list("acme", { owner: "globex" })) {
    console.log(key.id, key.name);
  }
}

export async function changeKey(kl = patient) {
  const key = await kl.keys.update(keyId, { name: "Production (EU)", expiresAt: "90d" });
  console.log(key.expiresAt);
}

export async function rotateKey(kl = patient) {
  const rotated = await kl.keys.rotate(keyId, { grace: "24h" });
  console.log(rotated.token);
}

export async function suspendKey(kl = patient) {
  const key = await kl.keys.suspend(keyId, { reason: "Unusual traffic" });
  console.log(key.status);
}

export async function resumeKey(kl = patient) {
  const key = await kl.keys.resume(keyId, { reason: "Globex confirmed the traffic" });
  console.log(key.status);
}

export async function revokeKey(kl = patient) {
  const key = await kl.keys.revoke(keyId, { reason: "No longer needed" });
  console.log(key.status);
}

export async function setCustomer(kl = patient) {
  const customer = await kl.customers.set("acme", "globex", {
    name: "Globex",
    plan: "pro",
    billingAnchor: startDate,
  });
  console.log(customer.status, customer.plan);
}

export async function getCustomer(kl = patient) {
  const customer = await kl.customers.get("acme", "globex");
  console.log(customer.status, customer.plan);
}

export async function listCustomers(kl = patient) {
  for await (const customer of kl.customers.list("acme", { plan: "pro" })) {
    console.log(customer.owner, customer.status);
  }
}

export async function changeCustomer(kl = patient) {
  const customer = await kl.customers.update("acme", "globex", { name: "Globex Corporation" });
  console.log(customer.name);
}

export async function chargeCustomer(kl = patient) {
  const result = await kl.customers.charge("acme", "globex", {
    cost: 1200,
    reason: "Nightly import",
  });
  console.log(result.quota);
}

export async function refundCustomer(kl = patient) {
  const result = await kl.customers.refund("acme", "globex", {
    cost: 200,
    reason: "Duplicate rows",
  });
  console.log(result.refunded);
}

export async function creditCustomer(kl = patient) {
  const customer = await kl.customers.credit("acme", "globex", {
    units: 5000,
    reason: "Order 1043",
  });
  console.log(customer.limits.quota);
}

export async function listCustomerStatements(kl = patient) {
  const statements = await kl.customers.statements("acme", "globex", { period: "current" });
  for (const statement of statements.items) {
    console.log(statement.from, statement.until, statement.cost);
  }
}

export async function listStatements(kl = patient) {
  const statements = await kl.statements.list("acme");
  for (const statement of statements.items) {
    console.log(statement.owner, statement.plan, statement.cost);
  }
}

export async function suspendCustomer(kl = patient) {
  const customer = await kl.customers.suspend("acme", "globex", {
    reason: "Invoice 2041 is overdue",
  });
  console.log(customer.status);
}

export async function resumeCustomer(kl = patient) {
  const customer = await kl.customers.resume("acme", "globex", {
    reason: "Invoice 2041 is paid",
  });
  console.log(customer.status);
}

export async function closeCustomer(kl = patient) {
  const customer = await kl.customers.close("acme", "initech", {
    reason: "Subscription canceled",
  });
  console.log(customer.status);
}

export async function createPlan(kl = patient) {
  const plan = await kl.plans.create("acme", {
    slug: "pro",
    name: "Pro",
    rateLimit: { limit: 600, window: "1m" },
    quota: { limit: 100000, window: "month" },
  });
  console.log(plan.slug);
}

export async function listPlans(kl = patient) {
  for await (const plan of kl.plans.list("acme")) {
    console.log(plan.slug, plan.name);
  }
}

export async function chargeKey(kl = patient) {
  const result = await kl.charge(keyId, { cost: 250, reason: "CSV export" });
  console.log(result.cost);
}

export async function refundKey(kl = patient) {
  const result = await kl.refund(keyId, { cost: 50, reason: "The export failed" });
  console.log(result.cost);
}

export async function creditKey(kl = patient) {
  const key = await kl.credit(keyId, { units: 5000, reason: "Order 1042" });
  console.log(key.quota);
}

export async function createPortalSession(kl = patient) {
  const session = await kl.portalSessions.create("acme", {
    owner: "globex",
    scopes: ["leads:read"],
  });
  console.log(session.url);
}

export async function exportUsage(kl = patient) {
  const usage = await kl.usage.export("acme", { by: "owner", since: "-1d" });
  for (const row of usage.rows) {
    console.log(row.owner, row.cost);
  }
}

import(import.meta.url).then((snippets) => snippets[process.argv[2]]());

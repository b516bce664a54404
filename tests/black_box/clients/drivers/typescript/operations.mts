// The operations of `POST /driver` that call a method of the client.
import type { Keyledger } from "keyledger";

export type Operations = Record<string, () => unknown>;

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const found = [];
  for await (const item of items) found.push(item);
  return found;
}

export function operationsOf(client: Keyledger, order: any): Operations {
  const { id, workspace, body, query, idempotencyKey, ifMatch, cost, units, paid, receipt } = order;
  return {
    verify: () => client.verify(order.token, body),
    verifyPaid: () => client.verify(order.token, body, { paid, receipt }),
    refundCheck: () => client.refundCheck(id),
    createKey: () => client.keys.create(workspace, body, { idempotencyKey }),
    getKey: () => client.keys.get(id),
    updateKey: () => client.keys.update(id, body, { ifMatch }),
    rotateKey: () => client.keys.rotate(id, body),
    revokeKey: () => client.keys.revoke(id, body),
    listKeys: () => all(client.keys.list(workspace, query)),
    createAccount: () => client.accounts.create(workspace, body),
    listAccounts: () => all(client.accounts.list(workspace, query)),
    updatePortal: () => client.portal.update(workspace, body),
    openPortal: () => client.portalSessions.create(workspace, body),
    charge: () => client.charge(id, { cost }, { idempotencyKey }),
    credit: () => client.credit(id, { units }, { idempotencyKey }),
    refund: () => client.refund(id, { cost }, { idempotencyKey }),
    suspend: () => client.accounts.suspend(id, body),
    resume: () => client.accounts.resume(id, body),
    createPlan: () => client.plans.create(workspace, body),
    getPlan: () => client.plans.get(workspace, id),
    updatePlan: () => client.plans.update(workspace, id, body, { ifMatch }),
    deletePlan: () => client.plans.delete(workspace, id).then(() => null),
    listPlans: () => all(client.plans.list(workspace)),
    findKeys: () => client.keys.find(workspace, body.texts),
    updateKeys: () => client.keys.updateMany(workspace, body),
    refusals: () => client.usage.refusals(workspace, query),
    streamUsage: () => client.usage.stream(workspace, {}, (row) => client.keys.get(row.keyId!)),
    rankUsage: () => client.usage.rank(workspace, query),
    exportUsage: () => client.usage.export(workspace, query),
    setCustomer: () => client.customers.set(workspace, id, body),
    getCustomer: () => client.customers.get(workspace, id),
    updateCustomer: () => client.customers.update(workspace, id, body, { ifMatch }),
    suspendCustomer: () => client.customers.suspend(workspace, id),
    resumeCustomer: () => client.customers.resume(workspace, id),
    closeCustomer: () => client.customers.close(workspace, id),
    creditCustomer: () => client.customers.credit(workspace, id, { units }, { idempotencyKey }),
    chargeCustomer: () => client.customers.charge(workspace, id, { cost }, { idempotencyKey }),
    refundCustomer: () => client.customers.refund(workspace, id, { cost }, { idempotencyKey }),
    listCustomers: () => all(client.customers.list(workspace, query)),
    customerStatements: () => client.customers.statements(workspace, id, query),
    listStatements: () => client.statements.list(workspace, query),
    call: () => client.call(order.method, order.path, { body }),
  };
}

// Writes the TypeScript types that openapi-typescript derives from the OpenAPI description, reduced
// to those that are used. Run it through ./generate.
//
//     node generate-schema.mjs OPENAPI.yaml CLIENT.ts CONSOLE.ts
import { writeFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import openapiTS, { astToString } from "openapi-typescript";

// The schemas that these refer to are added.
const CLIENT_SCHEMAS = [
  "Account", "ChargeKey", "ChargeResult", "CreateAccount", "CreateKeyRequest", "CreditKey",
  "KeyAndToken", "KeyPatch", "NewPortalSession", "PortalSession", "Problem", "Remarks",
  "RevokedKey", "RotateKeyRequest", "VerifyAllowed", "VerifyDenied", "VerifyRequest",
  "NewPlan", "Plan", "PlanPatch", "RefundResult", "UsageRanking", "UsageRow", "UsageTotals",
  "PortalSettings", "FoundKeys", "RefusalCauses", "UpdateKeysRequest", "UpdatedKeys",
  "Customer", "CustomerPatch", "StatementList",
];
const CLIENT_QUERIES = {
  KeyQuery: "listKeys", UsageQuery: "rankUsage", UsageExportQuery: "exportUsage",
  RefusalQuery: "listRefusalCauses",
  CustomerQuery: "listCustomers", StatementQuery: "listStatements",
  CustomerStatementQuery: "listCustomerStatements",
};
const CONSOLE_SCHEMAS = [
  "Plan", "PortalSession", "RefundResult", "RefusalCauses", "UsageRanking",
  "FoundKeys", "KeyPage", "UpdatedKeys", "QuotaLeaseList", "ReclaimResult",
  "AccessPage", "Cluster", "Erasure", "Event", "Explanation", "FoundTokens", "KeyAndToken",
  "ChosenColumn", "ImportedTable", "RetentionPreview", "DescendantPage",
  "KeyUsage", "Problem", "Retention", "RevokedKeys", "Session", "WebhookAndSecret", "Workspace",
  "WorkspaceUsage", "Edge", "EdgeGroup", "AdminRole", "IdentityDocument", "Review", "ReviewItem",
  "SignInLink", "SsoRedirect", "SsoStatus", "SsoTest", "Adoption", "Customer", "StatementList",
  "RecordedCheckPage",
];
const NOTICE = "// Generated from http/openapi.yaml, which describes each field. Do not edit.";
const COLUMNS = 100;

function member(node, ...path) {
  return path.reduce((parent, name) => {
    const found = parent.members.find((child) => child.name.text === name);
    if (!found) throw new Error(`the description has no ${path.join(".")}`);
    return found.type;
  }, node);
}

// Only unions of many strings get too long.
function wrap(line) {
  if (line.length <= COLUMNS) return line;
  const end = line.lastIndexOf(" | ", COLUMNS);
  if (end <= 0) return line;
  const indent = line.match(/^ */)[0] + (line.trimStart().startsWith("|") ? "" : "  ");
  return `${line.slice(0, end)}\n${wrap(indent + line.slice(end + 1))}`;
}

// `roots` are pairs of a name and a type.
function source(components, roots) {
  const types = new Map(roots);
  const printed = [];
  // Iterating over a Map also visits the entries that are added on the way.
  for (const [name, type] of types) {
    const text = astToString(type, { formatOptions: { removeComments: true } })
      .trim()
      .replace(/components\["(schemas|parameters)"\]\["(\w+)"\]/g, (_, section, used) => {
        const alias = used[0].toUpperCase() + used.slice(1);
        types.set(alias, member(components, section, used));
        return alias;
      })
      .replace(/^ +/gm, (indent) => indent.slice(indent.length / 2));
    printed.push(`export type ${name} = ${text};`.split("\n").map(wrap).join("\n"));
  }
  return `${NOTICE}\n\n${printed.sort().join("\n")}\n`;
}

async function main(description, clientFile, consoleFile) {
  const nodes = await openapiTS(pathToFileURL(description), { defaultNonNullable: false });
  const declaration = (name) => nodes.find((node) => node.name?.text === name);
  const components = declaration("components");
  const schemas = (names) => names.map((name) => [name, member(components, "schemas", name)]);
  const queries = Object.entries(CLIENT_QUERIES).map(([name, operation]) =>
    [name, member(declaration("operations"), operation, "parameters", "query")]);

  writeFileSync(clientFile, source(components, [...schemas(CLIENT_SCHEMAS), ...queries]));
  writeFileSync(consoleFile, source(components, schemas(CONSOLE_SCHEMAS)));
}

await main(...process.argv.slice(2));

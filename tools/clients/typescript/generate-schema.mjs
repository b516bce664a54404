// Prints src/schema.ts: the types that openapi-typescript derives from the OpenAPI description,
// reduced to those that the library uses. Run it through ./generate.
import { pathToFileURL } from "node:url";
import openapiTS, { astToString } from "openapi-typescript";

const SCHEMAS = [
  "Account", "ChargeKey", "ChargeResult", "CreateAccount", "CreateKeyRequest", "CreditKey",
  "KeyAndToken", "KeyPatch", "Problem", "Remarks", "RevokedKey", "RotateKeyRequest",
  "VerifyAllowed", "VerifyDenied", "VerifyRequest",
];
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

async function main() {
  const nodes = await openapiTS(pathToFileURL(process.argv[2]), { defaultNonNullable: false });
  const declaration = (name) => nodes.find((node) => node.name?.text === name);
  const schema = (name) => member(declaration("components"), "schemas", name);

  const types = new Map(SCHEMAS.map((name) => [name, schema(name)]));
  types.set("KeyQuery", member(declaration("operations"), "listKeys", "parameters", "query"));
  const printed = [];
  // Iterating over a Map also visits the entries that are added on the way.
  for (const [name, type] of types) {
    const text = astToString(type, { formatOptions: { removeComments: true } })
      .trim()
      .replace(/components\["(schemas|parameters)"\]\["(\w+)"\]/g, (_, section, used) => {
        const alias = used[0].toUpperCase() + used.slice(1);
        types.set(alias, member(declaration("components"), section, used));
        return alias;
      })
      .replace(/^ +/gm, (indent) => indent.slice(indent.length / 2));
    printed.push(`export type ${name} = ${text};`.split("\n").map(wrap).join("\n"));
  }
  console.log("// Generated from http/openapi.yaml, which describes each field. Do not edit.\n");
  console.log(printed.sort().join("\n"));
}

await main();

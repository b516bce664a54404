// The code that embeds the portal, filled in for one workspace.

import type { Workspace } from '../types';

export const snippetLanguages = ['curl', 'TypeScript', 'Python', 'Go'] as const;
export type SnippetLanguage = (typeof snippetLanguages)[number];

// `server` has no final slash.
export function sessionSnippets(
  server: string,
  { slug, environments }: Workspace,
  hasWidgets: boolean,
  hasCaps: boolean,
): Record<SnippetLanguage, string> {
  const rights = `"create", "rotate", "revoke", "origins"${hasCaps ? ', "caps"' : ''}`;
  const names = environments.map(({ name }) => `"${name}"`).join(', ');
  const widgets = (code: string): string => (hasWidgets ? code : '');
  const quoted = (word: string): string => `'${word.replace(/'/g, '%27')}'`;
  // The libraries tell the server about a proxy's prefix by themselves.
  const hasPrefix = new URL(server).pathname !== '/';
  return {
    curl: [
      `curl -sSf ${quoted(`${server}/v1/workspaces/${slug}/portal-sessions`)}`,
      `-H "Authorization: Bearer $KEYLEDGER_TOKEN" -H 'Content-Type: application/json'`,
      ...(hasPrefix ? [`-H ${quoted(`X-Keyledger-Url: ${server}`)}`] : []),
      `-d '{"owner": "customer-42", "environments": [${names}], "keysMax": 20` +
        `${widgets(`, "rights": [${rights}]`)}}'`,
    ].join(' \\\n  '),
    TypeScript: `import { Keyledger } from "keyledger";

const client = new Keyledger({ url: "${server}", token: process.env.KEYLEDGER_TOKEN });
const { url } = await client.portalSessions.create("${slug}", {
  owner: "customer-42",
  environments: [${names}],
  keysMax: 20,${widgets(`\n  rights: [${rights}],`)}
});`,
    Python: `import os
from keyledger import Keyledger

client = Keyledger("${server}", os.environ["KEYLEDGER_TOKEN"])
url = client.create_portal_session(
    "${slug}", owner="customer-42",
    environments=[${names}], keysMax=20${widgets(`, rights=[${rights}]`)}
)["url"]`,
    Go: `client := keyledger.New("${server}", os.Getenv("KEYLEDGER_TOKEN"))
keysMax := int64(20)
session, err := client.CreatePortalSession(ctx, "${slug}", keyledger.NewPortalSession{
    Owner: "customer-42",
    Environments: []string{${names}},
    KeysMax: &keysMax,${widgets(`\n    Rights: []string{${rights}},`)}
})`,
  };
}

export const frameSnippet = `<iframe id="api-keys" src="SESSION_URL" title="API keys"
  width="100%" height="800" style="border: 0" allow="clipboard-write"></iframe>
<script>
  addEventListener("message", ({ source, data }) => {
    const frame = document.getElementById("api-keys");
    if (source !== frame.contentWindow) return;
    if (data.type === "height") frame.height = data.height;
    if (data.type === "session-ended") location.reload();
  });
</script>`;

// Runs a built site's search worker as a browser would, and prints each query's best match as JSON.
//
//     node site_search.mjs SITE QUERY...
import { readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { createContext, runInContext } from "node:vm";

const [SETUP, QUERY] = [0, 2]; // the theme's types of messages
const [folder, ...queries] = process.argv.slice(2);
const site = pathToFileURL(`${folder}/`);
const read = (path, base = site) => readFileSync(new URL(path, base), "utf8");

const config = JSON.parse(read("index.html").match(/<script id="__config"[^>]*>(.*?)<\/script>/s)[1]);
const location = new URL(config.search, site);
const listeners = [];
let answer;
const worker = createContext({
  console,
  location,
  URLSearchParams,
  addEventListener: (_, listener) => listeners.push(listener),
  importScripts: (path) => runInContext(read(path, location), worker),
  postMessage: (message) => answer(message.data),
});
runInContext("var self = globalThis", worker);
worker.importScripts(location);

function ask(type, data) {
  return new Promise((resolve) => {
    answer = resolve;
    const event = { data: { type, data } };
    for (const listener of listeners) listener(event);
  });
}

await ask(SETUP, { ...JSON.parse(read("search/search_index.json")), options: {} });
const found = {};
for (const query of queries) found[query] = (await ask(QUERY, query)).items[0]?.[0].location ?? null;
console.log(JSON.stringify(found));

// The site's search worker. The theme's worker, which it loads, finds and highlights the matches.
// This script widens each query before that, and ranks the results afterward. The theme's own
// ranking prefers rare words that begin like the query, so "key" would favor every "keyledger".

const FILLERS = new Set(
  'a an and are be can do does for how i in is it my of on or the to what with'.split(' '),
);
// What a word counts if it only begins with the query's word, which may be unfinished.
const PREFIX_MATCH = 0.3;
// How much each kind of match adds to a section's score.
const WEIGHTS = { text: 1, phrase: 0.5, heading: 2, wholeHeading: 3, page: 4 };
// The API reference's schemas have headings such as "Scopes", but only list fields.
const SCHEMA_WEIGHT = 0.5;

const sections = new Map();
const stems = new Map();
let queryStems = [];

function stem(word) {
  if (!stems.has(word)) stems.set(word, lunr.stemmer(new lunr.Token(word)).toString());
  return stems.get(word);
}

function stemsOf(html) {
  const words = html.replace(/<[^>]*>|&\w+;/g, ' ').toLowerCase().match(/[a-z0-9]+/g) ?? [];
  return words.filter((word) => !FILLERS.has(word)).map(stem);
}

// The theme takes every word as a prefix, so the word's root also finds its other forms.
function root(word) {
  if (!/^[a-z]+$/.test(word)) return word;
  let prefix = stem(word);
  while (!word.startsWith(prefix)) prefix = prefix.slice(0, -1);
  return prefix;
}

// A leading hyphen would mean "without", so a flag such as --data would find nothing. A filler such
// as "to" would find every page about tokens. The last word stays, since it may be unfinished.
function widened(query) {
  const words = query.toLowerCase().replace(/(^|\s)--(?=\w)/g, '$1').trim().split(/\s+/);
  return words.filter((word, n) => !FILLERS.has(word) || n === words.length - 1).map(root).join(' ');
}

// A section's words. They are read at its first match, which keeps the start of the worker short.
function wordsOf(location) {
  const section = sections.get(location);
  const page = sections.get(location.split('#')[0]) ?? section;
  section.words ??= {
    text: stemsOf(section.text),
    heading: stemsOf(section.title),
    // Each keyword is another title of the page.
    titles: [page.title, ...(page.tags ?? [])].map(stemsOf),
    isIntroduction: section === page,
  };
  return section.words;
}

const likeness = (word, wanted) => (word === wanted ? 1 : word.startsWith(wanted) ? PREFIX_MATCH : 0);
const sum = (numbers) => numbers.reduce((total, number) => total + number, 0);
const best = (words, wanted) => words.reduce((most, word) => Math.max(most, likeness(word, wanted)), 0);
const anywhere = ({ text, heading, titles }, wanted) =>
  Math.max(...[text, heading, ...titles].map((words) => best(words, wanted)));

// Returns a function that averages a measure over the query's words. Rare words count more.
function weightedAverage(matches) {
  const weights = queryStems.map((wanted) => {
    const count = matches.filter((words) => anywhere(words, wanted) > 0).length;
    return count && Math.log(1 + sections.size / count);
  });
  return (measure) =>
    sum(queryStems.map((wanted, n) => weights[n] * measure(wanted))) / (sum(weights) || 1);
}

function score(words, average) {
  const share = (title) => average((wanted) => best(title, wanted));
  // This is 1 if the title has the query's words and no others.
  const fit = (title) =>
    (share(title) * sum(queryStems.map((wanted) => best(title, wanted)))) /
    Math.max(title.length, queryStems.length, 1);
  const headings = words.isIntroduction ? words.titles : [words.heading];
  const beginsPhrase = (_, start) => queryStems.every((wanted, n) => words.text[start + n] === wanted);
  const measures = {
    text: average((wanted) => {
      const count = sum(words.text.map((word) => likeness(word, wanted)));
      return count / (count + 2);
    }),
    phrase: Number(words.text.some(beginsPhrase)),
    heading: Math.max(...headings.map(share)),
    wholeHeading: Math.max(...headings.map(fit)),
    page: Math.max(...words.titles.map(fit)),
  };
  const coverage = average((wanted) => anywhere(words, wanted));
  return coverage ** 2 * sum(Object.entries(WEIGHTS).map(([name, weight]) => weight * measures[name]));
}

// `pages` has a list of sections for each page.
function rank(pages) {
  // The theme adds a page's introduction with the score 0 if only other sections match.
  const matches = pages.flat().filter((item) => item.score > 0);
  const average = weightedAverage(matches.map((item) => wordsOf(item.location)));
  for (const item of matches) {
    const weight = (item.boost ?? 1) * (item.location.includes('#schemas-') ? SCHEMA_WEIGHT : 1);
    item.score = weight * score(wordsOf(item.location), average);
  }
  for (const page of pages) page.sort((a, b) => b.score - a.score);
  pages.sort((a, b) => b[0].score - a[0].score);
}

// This listener comes before the theme's, and so can change the message that both get.
addEventListener('message', ({ data: message }) => {
  if (typeof message.data === 'string') {
    queryStems = [...new Set(stemsOf(message.data))];
    message.data = widened(message.data);
  }
  for (const section of message.data.docs ?? []) sections.set(section.location, { ...section });
});

const post = postMessage;
self.postMessage = (message) => {
  if (message.data?.items && queryStems.length > 0) rank(message.data.items);
  post(message);
};

importScripts(new URLSearchParams(location.search).get('theme'));

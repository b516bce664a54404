// The search takes a leading hyphen to mean "without", so a flag such as --data would find nothing.
// It also takes every word as a prefix, so "to" would find every page about tokens. The last word
// stays, since it may be unfinished.
const fillers = /(?<!\S)(a|an|and|be|can|do|for|how|i|in|is|it|my|of|on|or|the|to)\s+(?=\S)/gi;
const searchable = (query) => query.replace(/(^|\s)--(?=\w)/g, '$1').replace(fillers, '');

// The theme has no hook for queries. It sends them to its only worker, as messages with a text.
const send = Worker.prototype.postMessage;
Worker.prototype.postMessage = function (message, ...rest) {
  const isQuery = typeof message?.data === 'string';
  send.call(this, isQuery ? { ...message, data: searchable(message.data) } : message, ...rest);
};

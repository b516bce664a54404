// A load balancer that offers HTTP/2 and HTTP/1.1 over TLS, and passes requests on to a server.
// Its arguments are the certificate, the key and the server's port. On SIGUSR2, the connections
// that are open fall silent without closing, as if their machine had vanished.
import { readFileSync } from "node:fs";
import http from "node:http";
import http2 from "node:http2";
import net from "node:net";

const [certificate, key, port] = process.argv.slice(2);
const isEndToEnd = ([name]) => !/^(:|connection|keep-alive|transfer-encoding|host)/.test(name);
const endToEnd = (headers) => Object.fromEntries(Object.entries(headers).filter(isEndToEnd));

const tls = { cert: readFileSync(certificate), key: readFileSync(key), allowHTTP1: true };
const balancer = http2.createSecureServer(tls, (request, response) => {
  const { method, url: path } = request;
  const options = { host: "127.0.0.1", port, method, path, headers: endToEnd(request.headers) };
  request.pipe(http.request(options, (answer) => {
    response.writeHead(answer.statusCode, endToEnd(answer.headers));
    answer.pipe(response);
  }));
});

const open = [];
const front = net.createServer({ noDelay: true }, (outer) => {
  const inner = net.connect({ host: "127.0.0.1", port: balancer.address().port, noDelay: true });
  for (const socket of [outer, inner]) open.push(socket.on("error", () => {}));
  outer.pipe(inner).pipe(outer);
});

process.on("SIGUSR2", () => {
  for (const socket of open.splice(0)) socket.unpipe();
  console.log("silent");
});
balancer.listen(0, "127.0.0.1", () => {
  front.listen(0, "127.0.0.1", () => console.log(`listening ${front.address().port}`));
});

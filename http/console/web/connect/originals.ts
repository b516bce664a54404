// The recipes and examples that Connect fills in. Gzip finds repetitions only within 32 KB, so
// files with similar passages are next to each other.

export { default as pythonExample } from 'recipes/clients/python/example.py';
export { default as nodeExample } from 'recipes/clients/typescript/example.mjs';
export { default as goExample } from 'recipes/clients/go/example/main.go';
export { default as envoyGatewayRoutes } from 'recipes/gateways/envoy-gateway/routes.yaml';
export { default as istioRoutes } from 'recipes/gateways/istio/routes.yaml';
export { default as envoyGatewayMain } from 'recipes/gateways/envoy-gateway/gateway.yaml';
export { default as istioValues } from 'recipes/gateways/istio/istiod-values.yaml';
export { default as istioMain } from 'recipes/gateways/istio/gateway.yaml';
export { default as envoyMain } from 'recipes/gateways/envoy/envoy.yaml';
export { default as haproxyMain } from 'recipes/gateways/haproxy/haproxy.cfg';
export { default as apisixMain } from 'recipes/gateways/apisix/apisix.yaml';
export { default as haproxyScript } from 'recipes/gateways/haproxy/keyledger.lua';
export { default as nginxServer } from 'recipes/gateways/nginx/conf.d/hostreach.conf';
export { default as nginxMain } from 'recipes/gateways/nginx/nginx.conf';
export { default as caddyfile } from 'recipes/gateways/caddy/Caddyfile';
export { default as nginxUpstreams } from 'recipes/gateways/nginx/conf.d/keyledger.conf';
export { default as traefikRoutes } from 'recipes/gateways/traefik/dynamic.yaml';
export { default as nginxPath } from 'recipes/gateways/nginx/snippets/keyledger-path.conf';
export { default as traefikMain } from 'recipes/gateways/traefik/traefik.yaml';
export { default as nginxPlaces } from 'recipes/gateways/nginx/snippets/keyledger-locations.conf';
export { default as nginxCheck } from 'recipes/gateways/nginx/snippets/keyledger-check.conf';

// The gateways' recipes and the libraries' examples. The build says where they are, and
// http/console/text_loaders.txt tells esbuild to import them as text.

declare module 'recipes/*' {
  const source: string;
  export default source;
}

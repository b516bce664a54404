// The functions that JSX compiles to. The build makes them available in every file.

export { createElement as jsxElement, Fragment as JsxFragment } from './react.js';

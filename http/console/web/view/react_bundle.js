// React, bundled on its own for both pages. With `require`, esbuild adds no code for ES modules.

window.React = { ...require('react'), ...require('react-dom/client') };

// What the pages get when they import React: the members of react_bundle.js as plain variables,
// which minify better. To use more of React, add it here.

export const {
  Component,
  Fragment,
  createElement,
  createRoot,
  memo,
  useCallback,
  useEffect,
  useId,
  useRef,
  useState,
  useSyncExternalStore,
} = React;

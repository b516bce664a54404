// What the pages use of React. It is a CommonJS module, which esbuild would wrap again for each
// file that imports it. So ../package.json sends those imports here, and ./package.json exempts
// this one.

import React from 'react';

export const { Component, createElement, Fragment, memo } = React;
export const { useCallback, useEffect, useId, useMemo, useRef, useState } = React;
export const { useSyncExternalStore } = React;

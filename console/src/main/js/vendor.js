// The entry point of static/vendor/vendor.js. Run `npm run vendor` after changing it or a library's version.
import htm from 'htm';
import { h } from 'preact';

export { effect, signal } from '@preact/signals';
export { h, render } from 'preact';
export { useEffect, useErrorBoundary, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
export { default as uPlot } from 'uplot';

export const html = htm.bind(h);

/**
 * Lets a component be used as `Name(props)`. TypeScript checks such a call, but cannot check props inside a template.
 * @template [P=void]
 * @param {(props: P) => View} view
 * @returns {(props: P, key?: string) => View}
 */
export const component = (view) => (props, key) =>
  h(/** @type {import('preact').FunctionComponent} */ (view), { ...props, key });

// A field that narrows a list while one types.

import { h } from '../core/dom.js';
import { count } from '../core/format.js';
import { redraw, remembered } from '../core/memory.js';

/** @returns {{ field: HTMLElement, fits: (text: string) => boolean, text: string }} */
export function search(id, label) {
  const sought = remembered(`search:${id}`, '');
  const text = sought.value.toLowerCase();
  return {
    field: h('input.search', { key: `search:${id}`, type: 'search', value: sought.value, placeholder: label, 'aria-label': label, oninput: event => redraw(() => (sought.value = event.target.value)) }),
    fits: candidate => candidate.toLowerCase().includes(text),
    text,
  };
}

/** One of a few, as a row of buttons. */
export function switcher(id, label, options) {
  const chosen = remembered(`switch:${id}`, options[0][0]);
  return {
    value: chosen.value,
    field: h('div.switcher', { key: `switch:${id}`, role: 'group', 'aria-label': label }, options.map(([value, text]) =>
      h('button', { type: 'button', 'aria-pressed': String(chosen.value === value), onclick: () => redraw(() => (chosen.value = value)) }, text))),
  };
}

/**
 * Buttons that count the items of each state, and select one state. Only a large cluster has them.
 * @param order The states, the worst first.
 */
export function stateFilter(id, cluster, items, stateOf, order) {
  if (!cluster.summary) return { field: null, found: items };
  const of = state => items.filter(item => state === 'all' || stateOf(item) === state);
  const chosen = remembered(`switch:${id}`, 'all').value;
  const states = ['all', ...order.filter(state => state === chosen || of(state).length > 0)];
  const label = state => `${state[0].toUpperCase()}${state.slice(1).replace('-', ' ')} ${count(of(state).length)}`;
  return { field: switcher(id, 'Which state', states.map(state => [state, label(state)])).field, found: of(chosen) };
}

// What would happen if a node failed now. The daemon words it, so that the page says what clusterctl says.

import { h } from '../core/dom.js';
import { sentence } from '../core/format.js';
import { look } from '../core/words.js';
import { nothing } from './list.js';
import { status } from './mark.js';

const failures = [['hang', 'If it hangs'], ['cut', 'If it is cut off'], ['powerLoss', 'If it loses power with its BMC']];

const outcomes = {
  'fails-over': { word: 'Fails over', tone: 'good' },
  stops: { word: 'A service stops', tone: 'warn' },
  waits: { word: 'Waits for an operator', tone: 'warn' },
  'no-quorum': { word: 'No quorum', tone: 'bad' },
};

export const forecastPath = name => `/v1/forecast?node=${encodeURIComponent(name)}`;

export function forecast(state, name) {
  const known = state.data.get(forecastPath(name));
  const found = known?.value?.nodes[0];
  return h('section.card', { key: 'forecast', 'aria-labelledby': 'forecast' },
    h('header', {}, h('h2', { id: 'forecast' }, 'What would happen now?')),
    found && !known.problem
      ? h('dl', {}, failures.map(([key, words]) => [
        h('dt', {}, words),
        h('dd', {}, status(look(outcomes, found[key].outcome)), h('p.quiet', {}, sentence(found[key].summary))),
      ]))
      : nothing(whyNone(known)));
}

function whyNone(known) {
  if (!known) return 'Asking…';
  if (known.problem) return known.problem.detail;
  return known.value.stale ? 'That is unknown without quorum.' : 'It is no member now.';
}

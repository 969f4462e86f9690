// Fencing a node: shows exactly what would be done, asks for the node's name, then shows how it goes.

import { ask, newKey } from '../core/api.js';
import { h } from '../core/dom.js';
import { show } from '../core/show.js';
import { kinds } from '../core/words.js';
import { operationSteps } from '../parts/operation.js';
import { plan } from '../parts/plan.js';
import { choice, line, openDialog, typed } from './dialog.js';

export function fence(state, node) {
  const key = newKey();
  let asked = 0;
  const foretell = async kind => {
    const turn = ++asked;
    let told;
    try {
      told = plan((await ask(`${node.url}/fence-plan?kind=${kind}`)).value);
    } catch (problem) {
      told = h('p.trouble', {}, `The plan can't be shown: ${problem.detail}`);
    }
    if (turn === asked) show(place, told);
  };
  const place = h('div.plan', { 'aria-live': 'polite' }, h('p.quiet', {}, 'Asking what would be done…'));
  openDialog({
    title: `Fence ${node.name}?`,
    intro: h('p', {}, node.state === 'up'
      ? `${node.name} runs. It is switched off without warning, and whatever runs on it ends.`
      : `${node.name} is switched off, so that what it held can be given to others.`),
    fields: [
      choice('kind', 'What to do', [['reboot', kinds.reboot], ['off', kinds.off]], foretell),
      { name: 'plan', element: place, value: () => null, isGood: () => true },
      line('reason', 'Why', { hint: 'It stays in the ledger.' }),
      typed('typed', node.name),
    ],
    action: `Fence ${node.name}`,
    danger: true,
    send: async ({ kind, reason }) => {
      // The life that is on the screen: if the node has begun another one while this dialog was open, that one is left alone.
      const body = { kind, reason, incarnation: node.incarnation, force: false };
      const { value } = await ask(`${node.url}/fence`, { method: 'POST', key, body });
      state.refresh();
      return { title: `Fencing ${node.name}`, draw: () => progress(value) };
    },
  });
  foretell('reboot');
}

async function progress(known) {
  try {
    return operationSteps((await ask(known.url)).value);
  } catch (problem) {
    return [operationSteps(known), h('p.trouble', { key: 'trouble' }, problem.detail)];
  }
}

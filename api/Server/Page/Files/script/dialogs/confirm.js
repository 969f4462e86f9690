// A human's word that a node is stopped. It counts like a device's proof, and nobody checks it.

import { ask } from '../core/api.js';
import { h } from '../core/dom.js';
import { listed } from '../core/format.js';
import { isLockSpace } from '../core/words.js';
import { line, openDialog, typed } from './dialog.js';

export function confirmStopped(state, node) {
  const waiting = state.cluster.groups.filter(group => group.departed.some(gone => gone.node === node.name && !gone.clean))
    .map(group => group.name).filter(isLockSpace);
  const services = (state.cluster.services ?? []).filter(each => each.node === node.name).map(each => each.name);
  openDialog({
    title: `Is ${node.name} really off?`,
    intro: [
      h('p.warning', {}, h('strong', {}, `If ${node.name} still runs, data is destroyed. `), 'Your confirmation counts as proof: it is not verified, and what the node held is given to others at once.'),
      h('p', {}, `Check that its power is off, or that its machine is gone. That it does not answer proves nothing.`),
      waiting.length > 0 && h('p', {}, `Lock spaces that wait for this: ${listed(waiting)}.`),
      services.length > 0 && h('p', {}, `Services that it holds: ${listed(services)}.`),
    ],
    fields: [
      line('who', 'Your name', { value: state.me.name ?? '', hint: 'It stays in the ledger with your confirmation.', longest: 128 }),
      line('note', 'How you know', { hint: 'For example: pulled both power cords in rack 7.' }),
      typed('node', node.name),
    ],
    action: `${node.name} is off`,
    danger: true,
    send: async ({ who, note }) => {
      // The life that is on the screen: if the node has begun another one meanwhile, the word is refused.
      await ask(`${node.url}/confirm-fenced`, { method: 'POST', body: { who, note, node: node.name, incarnation: node.incarnation } });
      state.refresh();
    },
  });
}

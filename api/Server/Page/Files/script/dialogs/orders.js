// The smaller orders to a node, and letting a fence operation go on.

import { ask, newKey } from '../core/api.js';
import { h } from '../core/dom.js';
import { ended, sentence } from '../core/format.js';
import { line, openDialog } from './dialog.js';

export const who = (state) => line('who', 'Your name', { value: state.me.name ?? '', longest: 128 });
const reason = () => line('reason', 'Why', { hint: 'It stays in the ledger.' });

export function unfence(state, node) {
  const key = newKey();
  openDialog({
    title: `Unfence ${node.name}?`,
    intro: h('p', {}, `Its fence devices switch it on, or restore its access to storage and network. It does not get its former locks back.`),
    fields: [reason()],
    action: 'Unfence',
    send: async body => {
      await ask(`${node.url}/unfence`, { method: 'POST', key, body });
      state.refresh();
    },
  });
}

export function setDraining(state, node) {
  turn(state, node, 'drain', !node.draining, node.draining
    ? [`End draining ${node.name}?`, 'Lock managers on it may join their groups again.', 'End draining']
    : [`Drain ${node.name}?`, 'Lock managers on it are asked to leave their groups, and none may join. The node stays a member.', 'Drain']);
}

export function setMaintenance(state, node) {
  turn(state, node, 'maintenance', !node.maintenance, node.maintenance
    ? [`End maintenance of ${node.name}?`, 'From then on the cluster switches it off by itself again when it fails.', 'End maintenance']
    : [`Take ${node.name} into maintenance?`,
        'The cluster does not switch it off by its own decision. If it falls silent, what it holds waits until it is back, or until an operator fences it or confirms that it is off.', 'Begin maintenance']);
}

function turn(state, node, path, on, [title, text, action]) {
  const { body } = openDialog({
    title,
    intro: h('p', {}, text),
    fields: [who(state)],
    action,
    send: async ({ who: name }) => {
      await ask(`${node.url}/${path}`, { method: 'POST', body: { who: name, on } });
      state.refresh();
    },
  });
  if (!on) return;
  // An order is not held up for its forecast. If that fails, the order meets the same problem and shows it.
  ask(`/v1/forecast?${new URLSearchParams({ node: node.name, [path]: node.name })}`).then(({ value }) => {
    if (value.plan?.warning) body.append(h('p.warning', { role: 'alert' }, sentence(value.plan.warning)));
  }, () => {});
}

export function letGoOn(state, operation) {
  openDialog({
    title: `Override the hold on fencing ${operation.node}?`,
    intro: [h('p', {}, `It is held back: ${ended(operation.held.detail)}`),
      h('p', {}, 'The override applies once. Make sure that the node should be switched off, and that this is not a fencing storm.')],
    fields: [who(state), reason()],
    action: 'Override',
    danger: true,
    send: async body => {
      await ask(`${operation.url}/override`, { method: 'POST', body });
      state.refresh();
    },
  });
}

// What can be done to a node, for those who may.

import { h } from '../core/dom.js';
import { may } from '../core/words.js';
import { confirmStopped } from '../dialogs/confirm.js';
import { fence } from '../dialogs/fence.js';
import { letGoOn, setDraining, setMaintenance, unfence } from '../dialogs/orders.js';

const button = (state, node, order, text, kind = '') =>
  h('button.button', { type: 'button', class: kind, key: text, onclick: () => order(state, node) }, text);

/** One of two voters can't have it recorded that the other is down, but goes on alone on a human's word. */
const isLostPeer = ({ quorum, nodes, answeredBy }, node) =>
  !quorum.quorate && node.state === 'up' && node.voting && node.name !== answeredBy && nodes.filter(each => each.voting).length === 2;

/** Actions take the operator role, and a page that is up to date. */
export const mayAct = state => may(state.me, 'operator') && !state.lost && !state.isOld && !state.fault;

/** Buttons for a node: with "urgent" only those that help when something is wrong. Nothing for viewers. */
export function nodeActions(state, node, { urgent = false } = {}) {
  if (!mayAct(state)) return [];
  const held = state.cluster.openFenceOperations.find(operation => operation.node === node.name && ['window', 'attempts'].includes(operation.held?.cause));
  const isOver = node.state === 'left' || node.state === 'absent';
  // While the cluster ends the wait by itself, the overview does not invite an operator to cut it short.
  const mayEndWait = node.suspect && (!urgent || node.suspect.waitMs === undefined);
  return [
    held && button(state, held, letGoOn, 'Override the hold…'),
    (node.state === 'down' || mayEndWait || isLostPeer(state.cluster, node))
      && button(state, node, confirmStopped, 'It is off: confirm…', 'danger'),
    (!urgent || (mayEndWait && !node.stale)) && !isOver && button(state, node, fence, 'Fence…', 'danger'),
    (node.state === 'fenced' || node.awaitsUnfencing) && button(state, node, unfence, 'Unfence…'),
    !urgent && button(state, node, setDraining, node.draining ? 'End draining…' : 'Drain…'),
    !urgent && button(state, node, setMaintenance, node.maintenance ? 'End maintenance…' : 'Maintenance…'),
  ].filter(Boolean);
}

/** Why there are no buttons. */
export function whyNone(state, signIn) {
  if (may(state.me, 'operator')) return null;
  return h('p.quiet.why', {}, `Read-only: your role is ${state.me?.role ?? 'guest'}, and actions require the operator role. `,
    h('button.link', { type: 'button', onclick: signIn }, 'Sign in with a token'));
}

// Nodes in a list.

import { h } from '../core/dom.js';
import { count, span } from '../core/format.js';
import { look, nodeStates, readiness, stateOf } from '../core/words.js';
import { status } from './mark.js';

const urgency = { down: 0, suspect: 0, fenced: 1, absent: 2, left: 3, up: 4 };

export const nodeOrder = Object.keys(urgency);

const isUnfenceable = node => Number(['not-ready', 'degraded'].includes(node.readiness));

/** Those that need a look first, otherwise by number. In a large cluster, a broken fence path needs a look too. */
export const byUrgency = ({ nodes, summary }) => [...nodes].sort((one, other) =>
  (urgency[stateOf(one)] ?? 2) - (urgency[stateOf(other)] ?? 2)
  || (summary ? isUnfenceable(other) - isUnfenceable(one) : 0) || one.id - other.id);

/** Pure: "333 down, 667 up". */
export const tally = nodes => nodeOrder.map(state => ({ state, number: nodes.filter(node => stateOf(node) === state).length }))
  .filter(each => each.number > 0).map(each => `${count(each.number)} ${each.state}`).join(', ');

export const nodeUrl = name => `#/nodes/${encodeURIComponent(name)}`;

/** Pure: what a node is to the cluster. */
export function roleOf(node) {
  const role = node.leader ? 'Leader' : node.arbiter ? 'Arbiter' : node.voting ? 'Voter' : 'Learner';
  return [role, node.maintenance && 'in maintenance', node.draining && 'being drained', node.rebootLoop && 'reboot loop']
    .filter(Boolean).join(', ');
}

/** Pure: whether it could be fenced. An unknown readiness is never shown as good. */
export function fencingOf(node) {
  return node.readinessCause === 'no-fence-device' ? { word: 'No device', tone: 'warn' } : look(readiness, node.readiness);
}

/** Pure: a node's state. A stale one is never shown as good. */
export function standingOf(node) {
  const standing = look(nodeStates, stateOf(node));
  if (!node.stale) return standing;
  return { word: node.state === 'absent' ? 'Unknown' : `Last known: ${standing.word.toLowerCase()}`, tone: 'none' };
}

/** Whether the answering node hears it, and for how long. */
export function contactOf({ contact }) {
  const time = contact.since && span(Math.max(0, Date.now() - new Date(contact.since)));
  const known = { self: 'this node', direct: `heard for ${time}`, 'via-leader': 'heard by the leader' };
  return known[contact.kind] ?? (time ? `silent for ${time}` : 'not heard');
}

/** For how long it has been in the state that is shown; false if that is not known. */
export function ageOf(node) {
  const since = node.suspect?.since ?? node.changedAt;
  return !node.stale && Boolean(since) && `for ${span(Math.max(0, Date.now() - new Date(since)))}`;
}

export const nodeRow = node => {
  return h('li', { key: node.name }, h('a.row.node', { href: nodeUrl(node.name) },
    h('strong.name', {}, node.name),
    status(standingOf(node)),
    h('span.role', {}, roleOf(node), h('span.quiet', {}, ` · ${contactOf(node)}`)),
    h('span.fencing', {}, node.state === 'up' && !node.arbiter && [h('span.quiet', {}, 'Fencing '), fencingOf(node).word.toLowerCase()]),
    h('span.quiet.end', {}, ageOf(node))));
};

// Events in sentences.

import { h } from '../core/dom.js';
import { dayOf, ended, isToday, listed, silence, span, timeOf } from '../core/format.js';
import { evidence, failures, isLockSpace, look, readiness, releaseSteps, results } from '../core/words.js';
import { mark } from './mark.js';

const by = who => (who ? ` by ${who}` : '');

/** What each kind of event says: its tone, a sentence, and maybe a detail. */
const told = {
  'node-up': data => ['good', `${data.node} is up`],
  'node-suspected': data => ['warn', `${data.node} is suspect: silent for ${span(data.silentMs)}`],
  'node-returned': data => ['good', `${data.node} is back${data.cause ? `: ${silence(data)}` : ''}`],
  'node-down': data => ['bad', `${data.node} is down: ${data.reason}`],
  'node-left': data => ['step', `${data.node} left gracefully`],
  'node-fenced': data => ['off', `${data.node} is proven stopped: ${evidence[data.evidence] ?? data.evidence}${by(data.who)}${data.note ? ` (${data.note})` : ''}`],
  'node-added': data => ['step', `${data.node} was admitted${by(data.who)}`],
  'node-removed': data => ['step', `${data.node} was removed${by(data.who)}`],
  'node-changed': data => ['step', `${data.node} was changed${by(data.who)}${data.maintenance ? '; it is in maintenance' : ''}${data.draining ? '; it is being drained' : ''}`],
  'fence-opened': data => ['step', `Fencing of ${data.node} ordered by ${data.requester}: ${data.reason}`],
  'fence-attempt-started': data => ['step', `${data.executor} switches ${data.node} ${data.action} (level ${data.level})`],
  'fence-attempt-ended': data => (data.succeeded
    ? ['good', `${data.node} was switched ${data.action} by ${data.device} in ${span(data.tookMs)}`]
    : ['bad', `Switching ${data.node} ${data.action} failed: ${failures[data.failure] ?? data.failure}`, data.detail]),
  'fence-closed': data => ['step', `Fencing of ${data.node} has ended: ${(results[data.outcome]?.word ?? data.outcome).toLowerCase()}`],
  'fence-held-back': data => ['bad', `Fencing of ${data.node} is held back: ${data.detail}`],
  'fence-released': data => ['step', `Fencing of ${data.node} continues${by(data.who)}: ${data.reason}`],
  'workload-release': data => {
    const { tone, word } = look(releaseSteps, data.step);
    return [tone, `${data.node}: ${word.toLowerCase()}`, data.detail];
  },
  'devices-changed': data => ['step', `${data.device ? `Fence device ${data.device}` : 'The fencing topology'} was ${data.removed ? 'removed' : 'changed'}${by(data.who)}`],
  'readiness-changed': data => [readiness[data.readiness]?.tone ?? 'step',
      `Fencing of ${data.node}: ${(readiness[data.readiness]?.word ?? data.readiness).toLowerCase()}${data.because ? `: ${data.because}` : ''}`],
  'group-stop': data => ['warn', `Lock space ${data.group} stopped: ${data.reason}`],
  'group-start': data => ['step', `Lock space ${data.group} recovers with ${listed(data.members.map(member => member.node)) || 'no members'}`],
  'group-ready': data => ['good', `Lock space ${data.group} grants again`],
  'groups-forgotten': data => ['step', 'Unused lock spaces were forgotten', listed(data.groups)],
  'settings-changed': data => ['step', `Settings were changed${by(data.who)}`],
  'service-changed': data => ['step',
      `${data.who} asked to ${data.action} service ${data.service}${data.node ? ` to ${data.node}` : ''}`],
  'service-started': data => ['good', `Service ${data.service} runs on ${data.node}`],
  'service-stopped': data => ['step', `Service ${data.service} has stopped on ${data.node}`],
  'service-failed': data => ['bad', `Service ${data.service} has failed on ${data.node}`, data.detail],
  'service-moved': data => ['step', `Service ${data.service} has moved from ${data.formerNode} to ${data.node}`],
  'token-changed': data => ['step', `Token ${data.id} was ${data.action}d${by(data.who)}`],
  'action-taken': data => ['step', `${data.detail}, requested${by(data.who)}`],
  'voters-changed': data => ['step', `The voters have changed: there are ${data.voters.length}`],
  'cluster-assembled': data => ['good', `The cluster is assembled${by(data.who)}`],
};

const ownerOf = ({ group }) => (group.startsWith('service:') ? group.replace('service:', 'Service ') : 'The supervisors\' group');

/** The same for the groups of services and of their supervisors. */
const toldOfServices = {
  'group-stop': data => ['step', `${ownerOf(data)}: ${data.reason}`],
  'group-start': data => ['step', `${ownerOf(data)} is on ${listed(data.members.map(member => member.node)) || 'no node'}`],
  'group-ready': data => ['step', `${ownerOf(data)}: the change is complete`],
};

/** Pure: the tone and the sentence of an event, also of a kind that this page does not know. */
export function tell(event) {
  const { kind, group } = event.data;
  const known = (group && !isLockSpace(group) && toldOfServices[kind]) || told[kind];
  return known ? known(event.data) : ['step', `${event.type.replace('cluster.', '')} ${event.subject}`];
}

export function eventLine(event) {
  const [tone, text, detail] = tell(event);
  return line(event, tone, detail ? `${text}: ${detail}` : text);
}

/** Without a device's answer, which the overview has under its headline. */
export function briefEventLine(event) {
  const [tone, text] = tell(event);
  return line(event, tone, text);
}

function line(event, tone, text) {
  return h('li.event', { key: event.id }, mark(tone), h('span.text', {}, ended(text)),
    h('time', { datetime: event.time, title: `${dayOf(event.time)}, position ${event.id}` }, isToday(event.time) ? timeOf(event.time) : `${dayOf(event.time)}, ${timeOf(event.time)}`));
}

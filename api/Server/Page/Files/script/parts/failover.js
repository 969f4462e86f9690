// The newest failover as a picture: from the last contact with a node until everybody could go on.

import { h } from '../core/dom.js';
import { ago, few, listed, span } from '../core/format.js';
import { evidence, isLockSpace } from '../core/words.js';

/** The group whose member holds a service is named like this. */
const ofService = 'service:';

/**
 * Reads it off the events. Pure.
 * @param events Newest first.
 * @returns {null | { node, at, origin, groups: string[], services: string[], steps: { key, text, ms }[], isOver, backMs }} Milliseconds since the last contact; null when no node went down.
 */
export function lastFailover(events) {
  const end = events.findIndex(event => event.data.kind === 'node-down');
  if (end < 0) return null;
  const down = events[end];
  const { node, incarnation, silentMs } = down.data;
  const origin = new Date(down.time).getTime() - silentMs;
  const since = event => Math.max(0, new Date(event.time).getTime() - origin);
  const later = events.slice(0, end).reverse();
  const find = (kind, fits = () => true) => later.find(event => event.data.kind === kind && fits(event.data));
  const before = events.slice(end)
    .find(({ data }) => data.node === node && ['node-suspected', 'node-returned', 'node-up'].includes(data.kind));
  const why = before?.data.kind === 'node-suspected' ? `suspect since ${exact(since(before))}` : 'its lease is over';
  const steps = [{ key: 'down', text: `Declared down: ${why}`, ms: silentMs }];
  const add = (key, event, text) => event && steps.push({ key, text, ms: Math.max(steps.at(-1).ms, since(event)) });

  const affected = stoppedWith(events, end, down);
  const stopped = affected.filter(isLockSpace);
  const services = affected.filter(group => group.startsWith(ofService)).map(group => group.slice(ofService.length));
  const ready = stopped.map(group => later.find(event => event.data.kind === 'group-ready' && event.data.group === group));
  const isGranting = stopped.length > 0 && ready.every(Boolean);
  const started = services.map(service => find('service-started', data => data.service === service));
  const areRunning = services.length > 0 && started.every(Boolean);

  // Lock spaces that accept an expired lease go on before the node is fenced, and that ends a failover without services.
  const untilGranting = event =>
    (isGranting && services.length === 0 && ready.every(each => later.indexOf(each) < later.indexOf(event)) ? null : event);
  const begun = untilGranting(find('fence-attempt-started', data => data.node === node));
  add('fence', begun, begun && `${begun.data.executor} begins to switch it off`);
  const fenced = untilGranting(find('node-fenced', data => data.node === node && data.incarnation === incarnation));
  add('off', fenced, fenced && `Proven stopped: ${evidence[fenced.data.evidence] ?? fenced.data.evidence}`);
  if (isGranting) add('ready', ready.sort((one, other) => since(one) - since(other)).at(-1), `${listed(stopped)} ${stopped.length === 1 ? 'grants' : 'grant'} again`);
  if (areRunning) {
    const last = started.sort((one, other) => since(one) - since(other)).at(-1);
    add('running', last, services.length === 1 ? `${services[0]} runs on ${last.data.node}` : `${few(services)} run again`);
  }
  const isOver = (isGranting || (Boolean(fenced) && stopped.length === 0)) && (areRunning || services.length === 0);
  const back = find('node-up', data => data.node === node);
  return { node, at: down.time, origin, groups: stopped, services, steps, isOver, backMs: back ? since(back) : null };
}

/** The groups that stopped because of it: those events stand in the same entry of the log. */
function stoppedWith(events, end, down) {
  const entry = event => event.id.split('.')[0];
  return events.filter(event => event.data.kind === 'group-stop' && entry(event) === entry(down))
    .map(event => event.data.group).sort();
}

export function failover(state) {
  const last = lastFailover(state.events);
  if (!last) {
    return h('section.card', { key: 'failover', 'aria-labelledby': 'failover' }, h('h2', { id: 'failover' }, 'Last failover'),
      h('p.quiet', {}, state.hasAllEvents ? 'No node has failed in the time that the cluster remembers.' : 'No node has failed lately.'));
  }
  const isOpen = !last.isOver && isWaitedFor(state.cluster, last);
  const steps = isOpen ? [...last.steps, { key: 'open', text: openStep(last), ms: Date.now() - last.origin }]
    : last.steps;
  const total = steps.at(-1).ms;
  return h('section.card.failover', { key: 'failover', 'aria-labelledby': 'failover' },
    h('header', {}, h('h2', { id: 'failover' }, 'Last failover'), h('span.quiet', {}, `${last.node}, ${ago(last.at)}`)),
    h('p.figure', {}, h('strong', {}, exact(total)), h('span.quiet', {}, isOpen ? ' so far: it is not over' : ` from the last contact until ${ends[steps.at(-1).key]}`)),
    h('div.phases', { 'aria-hidden': 'true' }, steps.map((step, at) => {
      const before = at === 0 ? 0 : steps[at - 1].ms;
      return h('span', { key: step.key, class: step.key, vars: { '--share': String(Math.max(step.ms - before, total / 100)) } });
    })),
    h('ol.moments', {}, h('li', { key: 'contact' }, h('span.dot'), h('span', {}, `Last contact with ${last.node}`), h('span.ms', {}, '0 ms')),
      steps.map(step => h('li', { key: step.key }, h('span.dot', { class: step.key }), h('span', {}, step.text), h('span.ms', {}, exact(step.ms)))),
      last.backMs !== null && h('li.after', { key: 'back' }, h('span.dot'), h('span', {}, `${last.node} is back`), h('span.ms', {}, exact(last.backMs)))));
}

function openStep({ steps, groups, services }) {
  const has = key => steps.some(step => step.key === key);
  if (!has('off')) return 'Still not proven stopped';
  return groups.length > 0 && !has('ready') ? 'Lock spaces still recover' : `${few(services)} not running yet`;
}

const ends = { running: 'all its services ran again', ready: 'all locks were granted again', off: 'it was proven stopped', fence: 'it was being switched off', down: 'it was declared down' };

/** Whether something still stands still because of it. */
const isWaitedFor = ({ nodes, groups, services = [] }, { node, groups: stopped, services: moved }) =>
  services.some(each => moved.includes(each.name) && ['pending', 'starting', 'awaits-fencing'].includes(each.state))
  || nodes.some(each => each.name === node && each.state === 'down') || groups.some(group => stopped.includes(group.name) && ['stopped', 'starting'].includes(group.state));

/** In milliseconds as long as these say something. */
const exact = ms => (ms < 100_000 ? `${ms.toLocaleString('en')} ms` : span(ms));

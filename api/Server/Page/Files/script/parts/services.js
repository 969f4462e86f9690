// Services that fail over: where each runs, and why it does not.

import { h } from '../core/dom.js';
import { ended, few, many } from '../core/format.js';
import { look, serviceStates } from '../core/words.js';
import { manageService, moveService, startService, stopService } from '../dialogs/services.js';
import { mayAct } from './actions.js';
import { bounded } from './list.js';
import { status } from './mark.js';
import { nodeUrl } from './nodes.js';

export function services(state) {
  const all = state.cluster.services ?? [];
  return all.length > 0 && h('section.card', { key: 'services', 'aria-labelledby': 'services' },
    h('header', {}, h('h2', { id: 'services' }, 'Services'), h('a', { href: '#/services' }, 'Details')),
    bounded('services', all, service => serviceRow(state, service), { size: 20 }));
}

export function serviceRow(state, service, { withNodes = false } = {}) {
  const { name, node, definition, reports } = service;
  const { restarts, problem } = reports.find(report => report.node === node)?.condition ?? {};
  const failed = reports.filter(report => report.condition.failedRound === definition.round);
  const reasons = [
    service.detail ?? problem,
    ...(service.detail ? [] : failed.filter(report => report.node !== node))
      .map(report => `It has failed on ${report.node}: ${report.condition.problem}`),
    node && !service.supervised && service.state !== 'awaits-fencing' && `${node} runs no supervisor, so it is not checked`,
  ].filter(Boolean);
  return h('li.row.service', { key: name },
    h('strong.name', {}, name),
    status(standingOf(service, state.cluster.quorum.stale)),
    h('span', {}, node && ['on ', h('a', { href: nodeUrl(node) }, node)],
      restarts > 0 && h('span.quiet', {}, ` · ${many(restarts, 'restart')}`)),
    h('span.quiet', {}, definition.spec.resources.map(resource => resource.name).join(', ')),
    h('div.actions', {}, mayAct(state) && buttons(state, service, failed.length > 0)),
    reasons.length > 0 && h('p.reason', {}, reasons.map(ended).join(' ')),
    withNodes && h('p.reason.quiet', {}, placesOf(service)));
}

/** Where it may run, and what each node has last reported. */
function placesOf({ definition: { spec, round }, reports }) {
  const word = ({ current, condition }) => {
    if (!current) return 'no current report';
    return condition.failedRound === round ? 'failed' : condition.phase;
  };
  return [
    `May run on ${spec.nodes ? few(spec.nodes) : 'any node'}${spec.prefer?.length ? `, preferably ${few(spec.prefer)}` : ''}`,
    reports.length > 0 && `Reports: ${few(reports.map(report => `${report.node} (${word(report)})`))}`,
  ].filter(Boolean).map(ended).join(' ');
}

/** A stale state is never shown as good. */
function standingOf(service, isStale) {
  const standing = look(serviceStates, service.unmanaged ? 'unmanaged' : service.state);
  return isStale ? { word: `Last known: ${standing.word.toLowerCase()}`, tone: 'none' } : standing;
}

/** The nodes that it could move to. Only a node with a supervisor has a report. */
const targetsOf = ({ nodes }, service) => nodes
  .filter(node => node.state === 'up' && !node.draining && !node.arbiter)
  .map(node => node.name)
  .filter(name => name !== service.node && (service.definition.spec.nodes?.includes(name) ?? true))
  .filter(name => service.reports.some(report => report.node === name && report.current));

function buttons(state, service, hasFailed) {
  const { enabled, unmanaged } = service.definition;
  const targets = targetsOf(state.cluster, service);
  const button = (text, onclick) =>
    h('button.button', { type: 'button', key: text, 'aria-label': `${text} ${service.name}…`, onclick }, `${text}…`);
  return unmanaged ? [button('Manage', () => manageService(state, service))] : [
    (!enabled || hasFailed) && button('Start', () => startService(state, service)),
    targets.length > 0 && button('Move', () => moveService(state, service, targets)),
    enabled && button('Stop', () => stopService(state, service)),
  ];
}

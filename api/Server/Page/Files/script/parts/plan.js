// What would be done if a node were fenced, step by step.

import { h } from '../core/dom.js';
import { listed, sentence, span } from '../core/format.js';

export function plan(told) {
  const leads = told.nextLeaders?.length > 0;
  return [
    told.obstacles.length > 0 && h('ul.obstacles', { key: 'obstacles' }, told.obstacles.map(each => h('li', {}, sentence(each)))),
    h('h3', { key: 'title' }, told.possible ? 'What would be done' : 'Nothing could be done now'),
    h('ol.steps', { key: 'steps' },
      leads && step(`It is the leader: it steps down, and ${told.nextLeaders.join(' or ')} takes over and fences it.`),
      told.waitBeforeMs > 0 && step(`Wait until its lease expires: at most ${span(told.waitBeforeMs)}.`),
      told.steps.map((each, at) => step(`${at === 0 ? 'Switch' : 'If that fails, switch'} ${stepText(each)}`, each.sound === false && h('strong', {}, ' The last probe of this path failed.'))),
      told.then.length > 0 && step('Then switch it on again. If that fails, it is fenced all the same.')),
    told.standoff && h('p', { key: 'standoff' }, `${told.standoff.by} can record nothing without ${told.node}, so it continues alone once that is off.`),
    !told.standoff && told.automaticAfterMs > 0 && h('p.quiet', { key: 'automatic' },
      `Without an order, this begins after ${span(told.automaticAfterMs)} of silence, or once it is known to have stopped.`),
    told.steps.length > 0 && h('p.quiet', { key: 'time' }, `Done, or known to have failed, after at most ${span(told.worstCaseMs)}. Then it is tried again.`),
  ];
}

const step = (...text) => h('li', {}, h('span', {}, text));

function stepText({ action, level, devices, executor, otherExecutors, delayMaxMs, deadlineMs }) {
  const by = [executor, ...(otherExecutors ?? [])].filter(Boolean).join(' or ') || 'no member';
  const delay = delayMaxMs > 0 ? `, after up to ${span(delayMaxMs)}` : '';
  return `${action} by ${listed(devices) || 'its devices'}${level > 0 ? ` (level ${level})` : ''}, run by ${by}${delay}, within ${span(deadlineMs)}.`;
}

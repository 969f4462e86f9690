// A fence operation from its order to its end: attempts, what was observed, and what holds it back.

import { h } from '../core/dom.js';
import { dayOf, isToday, listed, sentence, span, timeOf } from '../core/format.js';
import { evidence, failures, kinds, look, releaseSteps, results } from '../core/words.js';
import { mark, status } from './mark.js';

const when = text => h('time', { datetime: text, title: `${dayOf(text)}, ${timeOf(text)}` }, isToday(text) ? timeOf(text) : `${dayOf(text)}, ${timeOf(text)}`);

/** Pure: how an operation stands. */
export function standing(operation) {
  if (operation.phase === 'closed') return look(results, operation.result);
  if (operation.held) return { word: 'Held back', tone: 'bad' };
  if (operation.phase === 'switching-on') return { word: 'Off; being switched on again', tone: 'busy' };
  const last = operation.attempts.at(-1);
  return last?.state === 'failed' ? { word: 'Failed; tried again', tone: 'bad' } : { word: 'Under way', tone: 'busy' };
}

/** An operation in a list, closed up once it is over. */
export function operationCard(operation) {
  const end = operation.closedAt ? `took ${span(new Date(operation.closedAt) - new Date(operation.openedAt))}` : `for ${span(Date.now() - new Date(operation.openedAt))}`;
  return h('li.operation', { key: operation.id }, h('details', { open: operation.phase !== 'closed' },
    h('summary', {}, status(standing(operation)), h('strong', {}, operation.node), h('span.quiet', {}, operation.reason), h('span.quiet.end', {}, when(operation.openedAt), ` · ${end}`)),
    track(operation), operationSteps(operation)));
}

/** The steps in words, in order. */
export function operationSteps(operation) {
  const release = (operation.release ?? []).map((each, index) => [each.at, releaseStep(each, index, operation.openedAt)]);
  // Takes the release steps up to a time, or all that are left.
  const until = time => {
    const later = time ? release.findIndex(([at]) => new Date(at) > new Date(time)) : -1;
    return release.splice(0, later < 0 ? release.length : later).map(([, item]) => item);
  };
  return h('ol.timeline', { key: 'steps' },
    step('opened', 'step', when(operation.openedAt), h('strong', {}, kinds[operation.kind] ?? operation.kind), ` ordered by ${operation.requester}: ${operation.reason}`),
    operation.attempts.flatMap(attempt => [...until(attempt.startedAt), attemptStep(attempt, operation.openedAt)]),
    until(operation.closedAt),
    operation.overriddenBy && step('override', 'step', null, `${operation.overriddenBy} overrode the hold: ${operation.overrideReason}`),
    operation.held && step('held', 'bad', null, h('strong', {}, 'Held back. '), sentence(operation.held.detail)),
    operation.phase === 'closed' && step('closed', standing(operation).tone, after(operation.openedAt, operation.closedAt),
      h('strong', {}, standing(operation).word), operation.evidence !== 'none' && `: ${evidence[operation.evidence] ?? operation.evidence}`),
    until());
}

const after = (from, to) => `+${span(Math.max(0, new Date(to) - new Date(from)))}`;

const step = (key, tone, time, ...text) => h('li', { key }, mark(tone), h('div', {}, text), h('span.when', {}, time));

function releaseStep({ step: kind, at, detail }, index, openedAt) {
  const { tone, word } = look(releaseSteps, kind);
  return step(`release ${index}`, tone, after(openedAt, at), h('strong', {}, word), detail && h('p.quiet', {}, sentence(detail)));
}

function attemptStep(attempt, openedAt) {
  const order = `${attempt.action === 'on' ? 'Switch on' : 'Switch off'} by ${attempt.device ?? (listed(attempt.devices) || 'its devices')}`;
  const where = ` · ${attempt.level > 0 ? `level ${attempt.level}, ` : ''}run by ${attempt.executor}`;
  const tone = { running: 'busy', succeeded: 'good', failed: 'bad' }[attempt.state] ?? 'none';
  const outcome = {
    running: 'under way',
    succeeded: attempt.action === 'on' ? 'on again' : evidence[attempt.evidence] ?? attempt.evidence,
    failed: `failed: ${failures[attempt.failure] ?? attempt.failure}`,
  }[attempt.state];
  return step(`attempt ${attempt.number}`, tone, after(openedAt, attempt.startedAt),
    h('strong', {}, order), h('span.quiet', {}, where), h('br'), outcome, attempt.tookMs !== undefined && h('span.quiet', {}, ` after ${span(attempt.tookMs)}`),
    attempt.state === 'failed' && attempt.detail && h('p.quiet', {}, sentence(attempt.detail)));
}

/** The same as a picture: each attempt where it lies in time. */
function track({ attempts, openedAt, closedAt }) {
  const begin = new Date(openedAt).getTime();
  const length = Math.max(1, (closedAt ? new Date(closedAt).getTime() : Date.now()) - begin);
  const share = ms => `${Math.min(100, Math.max(0, (ms / length) * 100)).toFixed(2)}%`;
  return attempts.length > 0 && h('div.track', { key: 'track', 'aria-hidden': 'true' }, attempts.map(attempt => {
    const from = new Date(attempt.startedAt) - begin;
    return h('span', { key: attempt.number, class: attempt.state, vars: { '--from': share(from), '--length': share(attempt.tookMs ?? length - from) } });
  }));
}

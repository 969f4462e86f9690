// One node: how it is, how it would be fenced, what was done to it, and what can be.

import { h, safeUrl } from '../core/dom.js';
import { dayOf, sentence, silence, span, timeOf } from '../core/format.js';
import { evidence, look, readiness } from '../core/words.js';
import { nodeActions, whyNone } from '../parts/actions.js';
import { forecast, forecastPath } from '../parts/forecast.js';
import { bounded, nothing } from '../parts/list.js';
import { mark, status } from '../parts/mark.js';
import { ageOf, contactOf, roleOf, standingOf } from '../parts/nodes.js';
import { operationCard } from '../parts/operation.js';
import { proofs } from '../parts/proofs.js';
import { ways } from '../parts/ways.js';
import { signIn } from '../dialogs/signin.js';

const readinessPath = '/v1/fencing/readiness';
const operationsPath = name => `/v1/fencing/operations?newest=true&limit=50&node=${encodeURIComponent(name)}`;

export const node = {
  title: name => name,
  wants: name => [
    { path: readinessPath, everyMs: 30_000 },
    { path: forecastPath(name), everyMs: 30_000 },
    { path: operationsPath(name), everyMs: Infinity },
  ],
  draw(state, name) {
    const found = state.cluster.nodes.find(each => each.name === name);
    if (!found) return [h('header.page', { key: 'head' }, h('h1', {}, name)), h('section.card', { key: 'none' }, nothing('There is no node of this name.'), h('a', { href: '#/nodes' }, 'All nodes'))];
    const actions = nodeActions(state, found);
    const known = state.data.get(readinessPath)?.value?.nodes.find(each => each.node === name);
    const operations = state.data.get(operationsPath(name))?.value?.operations;
    return [
      h('header.page', { key: 'head' }, h('div', {}, h('a.back', { href: '#/nodes' }, 'Nodes'), h('h1', {}, found.name),
        h('p', {}, status(standingOf(found)), h('span.quiet', {}, ` ${roleOf(found)}${ageOf(found) ? `, ${ageOf(found)}` : ''}`))),
        actions.length > 0 ? h('div.actions', {}, actions) : whyNone(state, () => signIn(state))),
      h('section.card', { key: 'facts' }, h('dl', {}, factsOf(found).filter(([, value]) => value).map(([word, value]) => [h('dt', {}, word), h('dd', {}, value)]))),
      found.state === 'up' && forecast(state, name),
      h('section.card', { key: 'ways', 'aria-labelledby': 'ways' }, h('header', {}, h('h2', { id: 'ways' }, 'Could it be fenced now?'), status(look(readiness, found.readiness))),
        found.readinessBecause && h('p', {}, sentence(found.readinessBecause)), known ? [ways(name, known), ...proofs(known)] : nothing('Asking…')),
      found.nearMisses && nearMisses(found.nearMisses),
      h('section.card', { key: 'operations', 'aria-labelledby': 'done' }, h('header', {}, h('h2', { id: 'done' }, 'Fence operations')),
        operations?.length > 0 ? bounded(`operations:${name}`, operations, operationCard, { size: 10, what: 'ul.operations' }) : nothing(operations ? 'It was never fenced.' : 'Asking…')),
    ];
  },
};

const nearMisses = all => h('section.card', { key: 'misses', 'aria-labelledby': 'misses' },
  h('header', {}, h('h2', { id: 'misses' }, 'Near misses')),
  h('ul.events', {}, [...all].reverse().map(miss => h('li.event', {},
    mark(miss.allowedMs && 2 * miss.silentMs >= miss.allowedMs ? 'warn' : 'step'),
    h('span.text', {}, sentence(silence(miss))),
    h('time', { datetime: miss.at }, `${dayOf(miss.at)}, ${timeOf(miss.at)}`)))));

function factsOf(found) {
  const api = found.apiUrl && safeUrl(found.apiUrl);
  return [
    ['Contact', contactOf(found)],
    ['Silence allowed', found.suspect && (found.suspect.waitMs ? span(found.suspect.waitMs) : 'until it is fenced or confirmed')],
    ['Why it is down', found.downReason && sentence(found.downReason)],
    ['Proof that it is stopped', found.evidence !== 'none' && `${evidence[found.evidence] ?? found.evidence}${found.confirmedBy ? `, given by ${found.confirmedBy}` : ''}`],
    ['Incarnation', found.incarnation > 0 && String(found.incarnation)],
    ['Addresses', (found.addresses ?? []).join(', ')],
    ['Votes', found.voting && String(found.votes)],
    ['Fencing levels', found.fenceLevels.length > 0 ? found.fenceLevels.join(', then ') : 'none: only an operator\'s confirmation can prove it stopped'],
    ['Watchdog', found.selfFencingMs !== undefined && 'resets its machine when it loses its lease'],
    ['Labels', Object.entries(found.labels ?? {}).map(([key, value]) => `${key}=${value}`).join(', ')],
    ['Its own page', api && h('a', { href: api, rel: 'noreferrer' }, api)],
  ];
}

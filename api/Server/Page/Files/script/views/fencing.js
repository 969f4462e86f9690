// Whether each node could be fenced now, and what was done.

import { h } from '../core/dom.js';
import { count, many, sentence } from '../core/format.js';
import { look, readiness } from '../core/words.js';
import { bounded, nothing } from '../parts/list.js';
import { status } from '../parts/mark.js';
import { nodeUrl } from '../parts/nodes.js';
import { operationCard } from '../parts/operation.js';
import { proofs } from '../parts/proofs.js';
import { search, stateFilter } from '../parts/search.js';
import { ways } from '../parts/ways.js';

const readinessPath = '/v1/fencing/readiness';
const operationsPath = '/v1/fencing/operations?newest=true&limit=100';
const urgency = { 'not-ready': 0, degraded: 1, unknown: 2, ready: 3 };

export const fencing = {
  title: 'Fencing',
  wants: () => [{ path: operationsPath, everyMs: Infinity }, { path: readinessPath, everyMs: 30_000 }],
  draw(state) {
    const ledger = state.data.get(operationsPath)?.value;
    const known = state.data.get(readinessPath)?.value?.nodes;
    const ready = known?.filter(each => each.readiness === 'ready').length;
    const isLarge = Boolean(state.cluster.summary);
    const { field, fits } = search('readiness', 'Node, device or reason');
    const matching = (known ?? []).filter(each => !isLarge
      || fits(`${each.node} ${each.because ?? ''} ${each.levels?.flatMap(level => level.devices).join(' ')}`));
    const { field: states, found } =
      stateFilter('readiness', state.cluster, matching, each => each.readiness, Object.keys(urgency));
    const open = state.cluster.openFenceOperations;

    // The open operations of a failed rack may be older than the newest 100.
    const operations = isLarge
      ? [...[...open].sort((one, other) => isStuck(other) - isStuck(one)), ...(ledger?.operations ?? []).filter(
        each => !open.some(other => other.id === each.id))]
      : ledger?.operations;
    return [
      h('header.page', { key: 'head' }, h('div', {}, h('h1', {}, 'Fencing'), h('p.quiet', {}, 'What a failed node held is given to others only when the node is proven stopped.'))),
      h('section.card', { key: 'operations', 'aria-labelledby': 'operations' }, h('header', {}, h('h2', { id: 'operations' }, 'Operations'),
        isLarge ? h('span.quiet', {}, `${count(open.length)} open, ${count(open.filter(isStuck).length)} failing or held back`)
        : ledger?.next && h('span.quiet', {}, 'the newest 100')),
        operations?.length > 0 ? bounded('operations', operations, operationCard, { size: isLarge ? 3 : 20, what: 'ul.operations' }) : nothing(ledger ? `No fence operation is ${state.cluster.quorum.stale ? 'known' : 'recorded'}.` : 'Asking…')),
      h('section.card', { key: 'readiness', 'aria-labelledby': 'readiness' }, h('header', {}, h('h2', { id: 'readiness' }, 'Could each node be fenced now?'),
        known && h('span.quiet', {}, `${count(ready)} of ${many(known.length, 'node')} ready`)),
        isLarge && h('div.filters', { key: 'filters' }, states, field),
        known?.length > 0 && found.length === 0 && nothing('No node matches.'),
        known ? bounded('readiness', [...found].sort((one, other) => urgency[one.readiness] - urgency[other.readiness]), readinessRow, { size: 50, what: 'ul.operations' }) : nothing('Asking…')),
    ];
  },
};

const isStuck = ({ held, attempts }) => Number(Boolean(held) || attempts.some(attempt => attempt.state === 'failed'));

const readinessRow = each => h('li.operation', { key: each.node }, h('details', {},
  h('summary', {}, status(look(readiness, each.readiness)), h('strong', {}, each.node), h('span.quiet', {}, each.because ? sentence(each.because) : many(each.paths.length, 'path'))),
  ways(each.node, each), proofs(each), h('a', { href: nodeUrl(each.node) }, `More about ${each.node}`)));

// Whether each node could be fenced now, and what was done.

import { h } from '../core/dom.js';
import { count, many, sentence } from '../core/format.js';
import { look, readiness } from '../core/words.js';
import { bounded, nothing } from '../parts/list.js';
import { status } from '../parts/mark.js';
import { nodeUrl } from '../parts/nodes.js';
import { operationCard } from '../parts/operation.js';
import { proofs } from '../parts/proofs.js';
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
    return [
      h('header.page', { key: 'head' }, h('div', {}, h('h1', {}, 'Fencing'), h('p.quiet', {}, 'What a failed node held is given to others only when the node is proven stopped.'))),
      h('section.card', { key: 'operations', 'aria-labelledby': 'operations' }, h('header', {}, h('h2', { id: 'operations' }, 'Operations'), ledger?.next && h('span.quiet', {}, 'the newest 100')),
        ledger?.operations.length > 0 ? bounded('operations', ledger.operations, operationCard, { size: 20, what: 'ul.operations' }) : nothing(ledger ? `No fence operation is ${state.cluster.quorum.stale ? 'known' : 'recorded'}.` : 'Asking…')),
      h('section.card', { key: 'readiness', 'aria-labelledby': 'readiness' }, h('header', {}, h('h2', { id: 'readiness' }, 'Could each node be fenced now?'),
        known && h('span.quiet', {}, `${count(ready)} of ${many(known.length, 'node')} ready`)),
        known ? bounded('readiness', [...known].sort((one, other) => urgency[one.readiness] - urgency[other.readiness]), readinessRow, { size: 50, what: 'ul.operations' }) : nothing('Asking…')),
    ];
  },
};

const readinessRow = each => h('li.operation', { key: each.node }, h('details', {},
  h('summary', {}, status(look(readiness, each.readiness)), h('strong', {}, each.node), h('span.quiet', {}, each.because ? sentence(each.because) : many(each.paths.length, 'path'))),
  ways(each.node, each), proofs(each), h('a', { href: nodeUrl(each.node) }, `More about ${each.node}`)));

// All nodes.

import { h } from '../core/dom.js';
import { count, many } from '../core/format.js';
import { stateOf } from '../core/words.js';
import { bounded, nothing } from '../parts/list.js';
import { byUrgency, nodeOrder, nodeRow, roleOf } from '../parts/nodes.js';
import { search, stateFilter } from '../parts/search.js';

export const nodes = {
  title: 'Nodes',
  wants: () => [],
  draw(state) {
    const { nodes: all, quorum } = state.cluster;
    const { field, fits } = search('nodes', 'Name, state, role or label');
    const matching = byUrgency(state.cluster).filter(node => fits(`${node.name} ${stateOf(node)} ${roleOf(node)} ${Object.entries(node.labels ?? {}).map(label => label.join('=')).join(' ')}`));
    const { field: states, found } = stateFilter('nodes', state.cluster, matching, stateOf, nodeOrder);
    return [
      h('header.page', { key: 'head' }, h('div', {}, h('h1', {}, 'Nodes'),
        h('p.quiet', {}, `${quorum.stale ? 'Last known: ' : ''}${count(all.filter(node => stateOf(node) === 'up').length)} of ${many(all.length, 'node')} up. ${quorum.votesUp} of ${quorum.votes} votes are heard; ${quorum.majority} make a majority.`)),
        h('div.filters', {}, states, field)),
      h('section.card', { key: 'list' }, found.length > 0 ? bounded('nodes', found, nodeRow, { size: 100 }) : nothing('No node matches.')),
    ];
  },
};

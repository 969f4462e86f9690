// The first view: how the cluster is, and what to do.

import { h } from '../core/dom.js';
import { facts } from '../parts/facts.js';
import { health } from '../parts/health.js';
import { briefEventLine } from '../parts/event.js';
import { failover } from '../parts/failover.js';
import { nothing } from '../parts/list.js';
import { byUrgency, nodeRow, tally } from '../parts/nodes.js';
import { services } from '../parts/services.js';

const mostNodes = 12;
const mostEvents = 7;

export const overview = {
  title: 'Overview',
  wants: () => [],
  draw(state) {
    const { nodes, summary, quorum } = state.cluster;
    return [
      health(state),
      facts(state),
      services(state),
      h('section.card', { key: 'nodes', 'aria-labelledby': 'nodes' },
        h('header', {}, h('h2', { id: 'nodes' }, 'Nodes'), h('a', { href: '#/nodes' }, nodes.length > mostNodes ? `All ${nodes.length}` : 'Details')),
        summary && h('p.quiet', {}, `${quorum.stale ? 'Last known: ' : ''}${tally(nodes)}`),
        h('ul.rows', {}, byUrgency(state.cluster).slice(0, mostNodes).map(nodeRow))),
      h('div.pair', { key: 'pair' },
        failover(state),
        h('section.card', { key: 'events', 'aria-labelledby': 'events' },
          h('header', {}, h('h2', { id: 'events' }, 'Latest events'), h('a', { href: '#/events' }, 'All')),
          state.events.length > 0 ? h('ul.events', {}, state.events.slice(0, mostEvents).map(briefEventLine)) : nothing('Nothing has happened yet.'))),
    ];
  },
};

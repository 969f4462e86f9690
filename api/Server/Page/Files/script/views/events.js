// Everything that happened, newest first, as it happens.

import { h } from '../core/dom.js';
import { bounded, nothing } from '../parts/list.js';
import { eventLine, tell } from '../parts/event.js';
import { search, switcher } from '../parts/search.js';

const kinds = {
  all: () => true,
  nodes: kind => kind.startsWith('node-') || kind === 'voters-changed',
  fencing: kind => kind.startsWith('fence-')
    || ['node-fenced', 'readiness-changed', 'devices-changed', 'workload-release'].includes(kind),
  locks: kind => kind.startsWith('group-'),
};

export const events = {
  title: 'Events',
  wants: () => [],
  draw(state) {
    const { field, fits } = search('events', 'Search');
    const kind = switcher('events', 'Which events', [['all', 'All'], ['nodes', 'Nodes'], ['fencing', 'Fencing'], ['locks', 'Lock spaces']]);
    const found = state.events.filter(event => kinds[kind.value](event.data.kind) && fits(`${tell(event).slice(1).join(' ')} ${event.type} ${event.id}`));
    return [
      h('header.page', { key: 'head' }, h('div', {}, h('h1', {}, 'Events'), h('p.quiet', {}, 'In the one order that all nodes agree on, newest first. New ones appear by themselves.')),
        h('div.filters', {}, kind.field, field)),
      h('section.card', { key: 'list' }, found.length > 0 ? bounded('events', found, eventLine, { size: 100, what: 'ul.events' }) : nothing('No event matches.'),
        !state.hasAllEvents && h('p.quiet', { key: 'older' }, 'Older ones: ', h('code', {}, 'clusterctl history'))),
    ];
  },
};

// All services, with what each node reports of them.

import { h } from '../core/dom.js';
import { count, many } from '../core/format.js';
import { bounded, nothing } from '../parts/list.js';
import { search } from '../parts/search.js';
import { serviceRow } from '../parts/services.js';

export const services = {
  title: 'Services',
  wants: () => [],
  draw(state) {
    const all = state.cluster.services ?? [];
    const { field, fits } = search('services', 'Name, state or node');
    const found = all.filter(service => fits(`${service.name} ${service.state} ${service.node ?? ''}`));
    const running = all.filter(service => service.state === 'running').length;
    const age = state.cluster.quorum.stale ? 'Last known: ' : '';
    const tally = `${age}${count(running)} of ${many(all.length, 'service')} running.`;
    return [
      h('header.page', { key: 'head' }, h('div', {}, h('h1', {}, 'Services'), h('p.quiet', {}, tally)),
        h('div.filters', {}, field)),
      h('section.card', { key: 'list' }, found.length > 0
        ? bounded('all-services', found, service => serviceRow(state, service, { withNodes: true }), { size: 100 })
        : nothing(all.length > 0 ? 'No service matches.' : 'There are no services. Define them with clusterctl service apply.')),
    ];
  },
};

// Starting, stopping and moving a service.

import { ask } from '../core/api.js';
import { h } from '../core/dom.js';
import { choice, openDialog } from './dialog.js';
import { who } from './orders.js';

export const startService = (state, service) => order(state, service, 'Start',
  'Its failures are forgotten, so that each of its nodes may run it again. If it runs, it is not interrupted.');

export const stopService = (state, service) => order(state, service, 'Stop',
  'Its resources stop in reverse order. It then runs on no node until it is started or moved.');

export const manageService = (state, service) => order(state, service, 'Manage',
  'Make sure that the work on it is done. Its node adopts what runs and starts the rest; a copy elsewhere is stopped.');

/** The target is always named, so that a repeated request does not move the service a second time. */
export const moveService = (state, service, targets) => order(state, service, 'Move',
  'It stops where it runs and then starts on that node, so it is unavailable meanwhile.',
  [choice('node', 'To', targets.map(name => [name, name]))]);

function order(state, service, verb, text, fields = []) {
  openDialog({
    title: `${verb} service ${service.name}?`,
    intro: [h('p', {}, text)],
    fields: [...fields, who(state)],
    action: `${verb} ${service.name}`,
    danger: verb === 'Stop',
    send: async body => {
      await ask(`${service.url}/${verb.toLowerCase()}`, { method: 'POST', body });
      state.refresh();
    },
  });
}

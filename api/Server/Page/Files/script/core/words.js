// What the API's words mean to people, and how serious each is. A tone is never shown by colour alone: each has a shape and a word (parts/mark.js).

export const nodeStates = {
  up: { word: 'Up', tone: 'good' },
  suspect: { word: 'Suspect', tone: 'warn' },
  down: { word: 'Down', tone: 'bad' },
  fenced: { word: 'Fenced', tone: 'off' },
  left: { word: 'Left', tone: 'none' },
  absent: { word: 'Never joined', tone: 'none' },
};

/** Pure: the API keeps a suspect node up, for programs. An operator must not read it so. */
export const stateOf = node => (node.suspect ? 'suspect' : node.state);

const groupStates = {
  ready: { word: 'Ready', tone: 'good' },
  starting: { word: 'Recovering', tone: 'busy' },
  stopped: { word: 'Stopped', tone: 'bad' },
  empty: { word: 'Empty', tone: 'none' },
};

/** Pure: whether a lock space grants. Its state is what this node learnt last; what it waits for, such as quorum, is so now. */
export const grants = space => space.state === 'ready' && space.waitsFor.length === 0;

/** Pure: how a lock space stands. */
export const groupStanding = space => (space.state === 'ready' && !grants(space) ? { word: 'Waiting', tone: 'bad' } : look(groupStates, space.state));

/** Pure: services and their supervisors have groups too, which grant no locks. */
export const isLockSpace = group => !group.includes(':');

export const serviceStates = {
  stopped: { word: 'Stopped', tone: 'off' },
  pending: { word: 'Pending', tone: 'warn' },
  starting: { word: 'Starting', tone: 'busy' },
  running: { word: 'Running', tone: 'good' },
  stopping: { word: 'Stopping', tone: 'busy' },
  'awaits-fencing': { word: 'Awaits fencing', tone: 'bad' },
  blocked: { word: 'Blocked', tone: 'bad' },
  failed: { word: 'Failed', tone: 'bad' },
  unmanaged: { word: 'Unmanaged', tone: 'warn' },
};

export const readiness = {
  ready: { word: 'Ready', tone: 'good' },
  degraded: { word: 'Degraded', tone: 'warn' },
  'not-ready': { word: 'Not ready', tone: 'bad' },
  unknown: { word: 'Unknown', tone: 'none' },
};

export const evidence = {
  none: 'no evidence',
  'lease-expired': 'its lease expired',
  'confirmed-by-human': 'an operator\'s confirmation',
  'process-exited': 'its processes ended',
  'self-fenced': 'its watchdog reset it',
  'fabric-cut': 'cut off from storage or network',
  'observed-off': 'observed off',
};

export const failures = {
  unreachable: 'the device did not answer',
  authentication: 'the device refused user or password',
  privilege: 'the device\'s user may not switch power',
  'still-on': 'the device accepted the command, but the node stayed on',
  'timed-out': 'it timed out',
  configuration: 'the device is misconfigured',
  device: 'the device reported an error',
  'wrong-target': 'the device belongs to another machine',
  unbound: 'the device may belong to another machine',
  unproven: 'the device\'s "off" proves nothing',
  'off-while-running': 'the device reported the running node as off',
  'needs-human': 'an operator must stop it by hand',
  'plug-in-fault': 'the plug-in failed',
  unknown: 'the outcome is unknown',
};

export const results = {
  fenced: { word: 'Fenced', tone: 'good' },
  'powered-on': { word: 'Fenced and switched on again', tone: 'good' },
  'on-failed': { word: 'Fenced, but not switched on again', tone: 'warn' },
  confirmed: { word: 'Confirmed by an operator', tone: 'good' },
  superseded: { word: 'Not needed any more', tone: 'none' },
  unfenced: { word: 'Unfenced', tone: 'good' },
  cancelled: { word: 'Cancelled by an operator', tone: 'none' },
};

export const kinds = { reboot: 'Switch off, then on again', off: 'Switch off', on: 'Unfence, or switch on' };

/** A word that a newer daemon may have: shown as it is. */
export const look = (words, word) => words[word] ?? { word: word ?? 'unknown', tone: 'none' };

const ranks = { viewer: 1, operator: 2, admin: 3 };

export const may = (me, role) => (ranks[me?.role] ?? 0) >= ranks[role];

export const releaseSteps = {
  owed: { word: 'Pods are to be released', tone: 'step' },
  delayed: { word: 'Release delayed', tone: 'bad' },
  checked: { word: 'Identity and boot checked', tone: 'step' },
  tainted: { word: 'Tainted as out of service', tone: 'step' },
  'pods-deleted': { word: 'Pods deleted', tone: 'good' },
  skipped: { word: 'Release skipped', tone: 'step' },
  refused: { word: 'Release refused', tone: 'bad' },
  'powered-on': { word: 'Powered on early', tone: 'bad' },
  untainted: { word: 'Taint removed', tone: 'good' },
};

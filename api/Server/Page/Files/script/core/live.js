// What the page knows, up to date as long as somebody looks. Events tell at once that something has happened; a question every few seconds, answered "nothing new" most of the
// time, finds what no event tells: that quorum is gone, or the daemon. While the tab is hidden nothing is asked.

import { ask, open } from './api.js';
import { mostEvents, recentEvents } from './recent.js';
import { keepToken, token } from './session.js';
import { messages } from './stream.js';

const [lookEveryMs, lookWhenCalmMs] = [5000, 10_000];
const lookAtServicesMs = 1000;
const settleMs = 150;
const oldMs = 30_000;

/** The daemon gives a sign every fifteen seconds. */
const silentMs = 35_000;
const untilAsked = 2 ** 30;
const pausesMs = [1000, 2000, 4000, 8000, 15000];

export class Live {
  /** Who asks: { name, role }; null until it is known. */
  me = null;

  /** Why a token is needed before anything is shown; null when it is not. */
  needsToken = null;

  /** Why the token that was used is used no more; null when all is well. */
  lostToken = null;

  cluster = null;
  events = [];
  hasAllEvents = false;

  /** What the present view asked for beside, by path: { value, problem, at }. */
  data = new Map();

  /** When the daemon last answered, and since when it does not: { why, tries, nextAt }. */
  seenAt = 0;
  lost = null;

  /** A fault of this page, after which nothing new is shown; null when there was none. */
  fault = null;

  #onChange;
  #wants = [];
  #loading = new Map();
  #tag = null;
  #position = null;
  #isNew = false;
  #isAsked = false;
  #wake = () => {};
  #stream = new AbortController();
  #signAt = 0;

  /** Whether what is known was not looked at for long, as in a tab that is shown again. */
  get isOld() {
    return this.cluster !== null && Date.now() - this.seenAt > oldMs;
  }

  constructor(onChange) {
    this.#onChange = onChange;
  }

  start() {
    document.addEventListener('visibilitychange', () => {
      if (document.hidden) this.#stream.abort();
      else {
        this.#onChange();
        this.refresh();
      }
    });
    this.#look();
    this.#listen();
  }

  /** Looks again at once. */
  refresh() {
    this.#isAsked = true;
    this.#wake();
  }

  /** Says what the present view needs: paths, and how old each may get in milliseconds if nothing happens. */
  need(wants) {
    this.#wants = wants;
    const paths = new Set(wants.map(want => want.path));
    for (const path of this.data.keys()) if (!paths.has(path)) this.data.delete(path);
    // Not while the daemon is silent or refuses: the next look brings it.
    if (this.cluster && !this.lost) this.#loadDue(false);
  }

  /** Takes a token if it is good; throws a Problem otherwise. */
  async signIn(text) {
    this.me = (await ask('/v1/me', { bearer: text })).value;
    keepToken(text);
    this.#begin();
  }

  signOut() {
    keepToken(null);
    this.me = null;
    this.#begin();
  }

  #begin() {
    [this.needsToken, this.lostToken, this.#tag] = [null, null, null];
    this.#stream.abort();
    this.refresh();
  }

  async #look() {
    let failures = 0;
    while (true) {
      await this.#whileHidden();
      this.#isAsked = false;
      let pauseMs = lookEveryMs;
      try {
        await this.#read();
        [this.lost, this.seenAt, failures] = [null, Date.now(), 0];
        if (Date.now() - this.#signAt > silentMs) this.#stream.abort();
        // A service's claim and release are events, but the end of its start and its failures are not.
        const { healthy, services } = this.cluster;
        if (healthy && !services && this.#wants.length === 0) pauseMs = lookWhenCalmMs;
        if (services?.some(each => ['starting', 'stopping'].includes(each.state))) pauseMs = lookAtServicesMs;
      } catch (problem) {
        if (problem.status === undefined) throw problem;
        if (problem.status === 401) {
          pauseMs = this.#refused(problem);
        } else {
          pauseMs = pausesMs[Math.min(failures++, pausesMs.length - 1)];
          this.lost = { why: problem.detail, tries: failures, nextAt: Date.now() + pauseMs };
          this.#stream.abort();
        }
      }
      this.#onChange();
      await this.#sleep(pauseMs);
    }
  }

  async #read() {
    this.me ??= (await ask('/v1/me')).value;
    const { value, tag } = await ask('/v1/cluster', { tag: this.#tag });
    if (value) [this.cluster, this.#tag] = [value, tag];
    if (this.#position === null) {
      const recent = await recentEvents(this.cluster.position);
      [this.events, this.hasAllEvents] = [recent.events, recent.whole];
      this.#position = this.events[0]?.id ?? this.cluster.position;
    }
    const isNew = value !== undefined || this.#isNew;
    this.#isNew = false;
    this.#loadDue(isNew);
  }

  #loadDue(isNew) {
    for (const { path, everyMs } of this.#wants) {
      const known = this.data.get(path);
      // One that is under way is not asked again for its age: a question that hangs until its time is over would never get to say so.
      const isDue = !known || Date.now() - known.at >= (known.problem ? lookEveryMs : everyMs);
      if (isNew || (isDue && !this.#loading.has(path))) this.#load(path);
    }
  }

  /** Beside the regular look, which must not wait for a lock manager that takes its time. What is asked for while it is under way is asked once more after it. */
  async #load(path) {
    if (this.#loading.has(path)) {
      this.#loading.set(path, true);
      return;
    }
    let known;
    do {
      this.#loading.set(path, false);
      known = { value: this.data.get(path)?.value, problem: null, at: 0 };
      try {
        known.value = (await ask(path)).value;
      } catch (problem) {
        if (problem.status === undefined) throw problem;
        known.problem = problem;
      }
    } while (this.#loading.get(path));
    known.at = Date.now();
    this.#loading.delete(path);
    if (this.#wants.some(want => want.path === path)) {
      this.data.set(path, known);
      this.#onChange();
    }
  }

  /** A token that is not good any more is dropped: perhaps nobody in particular may look too. */
  #refused(problem) {
    this.me = null;
    if (token()) {
      keepToken(null);
      this.lostToken = problem.detail;
      return 0;
    }
    [this.needsToken, this.cluster, this.events, this.#position, this.#tag] = [problem.detail, null, [], null, null];
    this.data.clear();
    return untilAsked;
  }

  async #listen() {
    let failures = 0;
    while (true) {
      await this.#whileHidden();
      let pauseMs = pausesMs[0];
      if (this.#position !== null && !this.lost) {
        this.#stream = new AbortController();
        this.#signAt = Date.now();
        try {
          const body = await open(`/v1/events?after=${this.#position}`, this.#stream.signal);
          for await (const message of messages(body, () => ([failures, this.#signAt] = [0, Date.now()]))) this.#take(message);
        } catch {
          // Whatever it was: the next look finds out whether the daemon is there.
        }
        if (!document.hidden) this.refresh();
        pauseMs = pausesMs[Math.min(failures++, pausesMs.length - 1)];
      }
      await new Promise(resolve => setTimeout(resolve, pauseMs));
    }
  }

  #take({ kind, data }) {
    const told = JSON.parse(data);
    if (kind === 'reset') {
      // Some are gone that were not seen: all is read anew, and the stream begins after that.
      this.#position = null;
      this.#stream.abort();
    } else if (kind === 'message' && this.#position !== null) {
      this.events = [told, ...this.events.slice(0, mostEvents - 1)];
      this.#position = told.id;
    }
    this.#isNew = true;
    this.refresh();
  }

  /** Sleeps until the time is over, or until somebody asks. Events come in groups: there is one look for all of them. */
  async #sleep(ms) {
    if (!this.#isAsked) {
      await new Promise(resolve => {
        const timer = setTimeout(resolve, ms);
        this.#wake = () => resolve(clearTimeout(timer));
      });
    }
    if (this.#isAsked) await new Promise(resolve => setTimeout(resolve, settleMs));
  }

  #whileHidden() {
    return document.hidden ? new Promise(resolve => document.addEventListener('visibilitychange', resolve, { once: true })) : undefined;
  }
}

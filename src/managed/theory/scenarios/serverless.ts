/**
 * Theory scenario: a function scales from zero and back, and handles every event if interrupted runs are retried.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults; `breaks` removes one assumption.
 */
import { bySurface, t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'serverless',
  number: 33,
  chapter: 'applications',
  seed: 1,
  picture: 'burst',
  takesSeconds: 0.1,
  title: t`Serverless computing`,
  formula: 'instances = min(backlog, limit); bill = Σ runs',
  explanation: [
    t`A function has no process until an event arrives. Here 1,000 events arrive within three seconds: instances start up to a limit, work off the backlog, and end. Idle time costs nothing, because only runs are metered.`,
    t`An instance can die at any moment, so an event stays stored until its run has succeeded. That is delivery at least once: after a crash some events run twice and are billed twice, and the function must tolerate that.`,
    bySurface(
      t`This run is a model, with the scheduler of the real thing. In Quorate, quorate function add runs your own code in this way on failovers, alerts and calls.`,
      t`This run is a model, with the scheduler of the real thing. In Quorate, a function added on the Functions page runs your own code in this way on failovers, alerts and calls.`,
    ),
  ],
  source: 'Jonas et al., Cloud Programming Simplified: A Berkeley View on Serverless Computing, 2019',
  guess: {
    question: t`The limit of instances is doubled. What happens to the bill?`,
    options: [t`It doubles`, t`It stays about the same`, t`It halves`],
    answer: 1,
  },
  assumptions: [
    { kind: 'slider', id: 'limit', value: 16, min: 4, max: 40, step: 4, label: t`Instances at most` },
    {
      kind: 'switch',
      id: 'retry',
      value: true,
      label: t`An interrupted event is retried`,
      hint: t`If off: it is forgotten when its run starts.`,
    },
  ],
  runs: {
    kind: 'burst',
    title: t`1,000 events, then none`,
    setup: { limit: { $: 'limit' }, interrupted: { $: 'retry', on: 'retried', off: 'dropped' } },
  },
  holds: {
    says: t`The instances go from 0 to the limit and back. Every event is done despite a crash, and the bill is the sum of the runs.`,
  },
  breaks: {
    without: 'retry',
    // The removed assumption's name in the verdict.
    called: t`Interrupted events are retried`,
    settings: { retry: false },
    runsMax: 1,
    says: t`Without retries, the events that were running at the crash are never done.`,
  },
} satisfies Scenario

/**
 * Theory scenario (FLP): with unbounded delays Raft stays safe, but makes progress only once delays are bounded.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults, then with random faults (`search`);
 * `breaks` removes one assumption. Each of `sides` is a cluster, and `story` is its script. `patienceMs` is the
 * clients' timeout.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'asynchronous',
  number: 4,
  chapter: 'models',
  seed: 1,
  picture: 'epochs',
  takesSeconds: 0.3,
  title: t`The asynchronous model: delays have no limit`,
  formula: 'T_async = (T_send, T_receive, T_compute, Δ)',
  explanation: [
    t`In the asynchronous model every message arrives, but it may take any time: the uncertainty Δ has no bound. A slow member then looks exactly like a crashed one.`,
    t`Consensus means that all members decide on one value. Fischer, Lynch and Paterson (FLP) proved that if even one member may crash, no deterministic algorithm can promise it: some order of the messages keeps it undecided for ever.`,
    t`Here Raft tries to elect a leader, in numbered rounds called terms. An adversary delays each vote until its candidate has given up. Nothing is lost and nobody crashes. Yet the terms climb and no leader is elected. Raft’s random time-outs do not help, since the delay is longer than all of them.`,
    t`So real systems split their promise. Safety holds always: no term has two leaders. Progress is promised only once delays keep a bound again. This is called partial synchrony. A run shows a few seconds of the delay; the adversary could go on for ever.`,
  ],
  source:
    'Fischer, Lynch and Paterson, Impossibility of Distributed Consensus with One Faulty Process, 1985; Dwork, Lynch and Stockmeyer, Consensus in the Presence of Partial Synchrony, 1988',
  guess: {
    question: t`Every vote arrives, but too late. What happens while that lasts?`,
    options: [t`Two leaders are elected`, t`No leader is elected`, t`One leader is elected, slowly`],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'patient',
      value: true,
      label: t`Progress is promised only after Δ holds`,
      hint: t`If off: it is promised while the adversary is at work.`,
    },
    {
      kind: 'slider',
      id: 'lateMs',
      value: 700,
      min: 0,
      max: 1_000,
      step: 50,
      unit: 'ms',
      label: t`How long the adversary holds a vote`,
      hint: t`A candidate waits 300 to 600 ms.`,
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [
      { name: 'one-leader' },
      {
        name: 'progress',
        fromMs: { $: 'patient', on: 5_000, off: 0 },
        untilMs: { $: 'patient', on: 11_000, off: 5_000 },
      },
    ],
    sides: [
      {
        title: t`Raft`,
        story: {
          protocol: 'raft',
          nodes: 3,
          durationMs: 11_000,
          patienceMs: 1_500,
          faults: [{ kind: 'late', messages: ['vote-response'], byMs: { $: 'lateMs' }, atMs: 0, untilMs: 5_000 }],
          clients: [{ name: 'Ann', fromMs: 0, rounds: 16, pauseMs: 500, steps: [{ f: 'write', key: 'x' }] }],
        },
      },
    ],
  },
  holds: { search: { runs: 24 }, says: t`No term has two leaders, and writes go through once delays are bounded.` },
  breaks: {
    without: 'patient',
    settings: { patient: false },
    runsMax: 50,
    says: t`A promise of progress before that is refuted: elections go on without end.`,
  },
} satisfies Scenario

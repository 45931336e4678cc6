/**
 * Theory scenario: a timeout is a perfect failure detector only if message delays are bounded.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults; `breaks` removes one assumption.
 * Each of `sides` is a cluster, and `story` is its script.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'synchronous',
  number: 3,
  chapter: 'models',
  seed: 1,
  picture: 'delays',
  takesSeconds: 0.3,
  title: t`The synchronous model: delays have a limit`,
  formula: 'T_sync = (T_send, T_receive, T_compute)',
  explanation: [
    t`A member cannot see whether another one is alive. It sees only messages, or silence. What silence means depends on what we assume about time.`,
    t`The synchronous model assumes known limits for sending, receiving and computing. Together they give a bound Δ: every message is dealt with at most Δ after it was sent.`,
    t`Here each member sends a heartbeat every 100 ms, and Δ is 200 ms. So two heartbeats of a living member arrive at most 300 ms apart. A silence of 2Δ proves a crash. The time-out is a perfect failure detector: it finds every crash, and is never wrong.`,
    t`Take the bound away. Most messages are as fast as before, but a few take much longer. The same time-out now declares living members dead. A longer one makes that rarer, and never impossible.`,
  ],
  source:
    'Dwork, Lynch and Stockmeyer, Consensus in the Presence of Partial Synchrony, 1988, section 1; Chandra and Toueg, Unreliable Failure Detectors for Reliable Distributed Systems, 1996',
  guess: {
    question: t`n3 sends a heartbeat every 100 ms, and each arrives within 200 ms. n1 has heard none for 400 ms. What does n1 know?`,
    options: [t`n3 has crashed`, t`n3 is crashed or slow`, t.context('theory')`Nothing`],
    answer: 0,
  },
  assumptions: [
    { kind: 'switch', id: 'bounded', value: true, label: t`No message takes longer than Δ` },
    { kind: 'slider', id: 'deltaMs', value: 200, min: 100, max: 400, step: 50, unit: 'ms', label: t`The bound Δ` },
    { kind: 'slider', id: 'timeoutMs', value: 400, min: 150, max: 1_500, step: 50, unit: 'ms', label: t`Time-out` },
  ],
  runs: {
    kind: 'simulation',
    checks: [
      { name: 'suspects-only-the-dead', timeoutMs: { $: 'timeoutMs' } },
      { name: 'within-delta', deltaMs: { $: 'deltaMs' } },
    ],
    sides: [
      {
        title: t`Three members send heartbeats`,
        story: {
          protocol: 'multi-primary',
          nodes: 3,
          durationMs: 10_000,
          clients: [],
          timing: { tickMs: 25, electionTicks: 8, heartbeatTicks: 4 },
          delay: { shape: 'heavy-tail', minMs: 20, meanMs: 90 },
          synchrony: {
            $: 'bounded',
            on: { kind: 'synchronous', deltaMs: { $: 'deltaMs' } },
            off: { kind: 'asynchronous' },
          },
          faults: [{ kind: 'crash', node: 'n3', atMs: 8_000, untilMs: 11_000 }],
        },
      },
    ],
  },
  holds: { says: t`A time-out of 2Δ finds the crashed member, and never suspects a living one.` },
  breaks: {
    without: 'bounded',
    settings: { bounded: false },
    runsMax: 50,
    says: t`Without the bound, the same time-out suspects a living member.`,
  },
} satisfies Scenario

/**
 * Theory scenario: a session token lets a client read its own writes at any replica.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults, then with random faults (`search`);
 * `breaks` removes one assumption. Each of `sides` is a cluster, and `story` is its script.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'read-your-writes',
  number: 14,
  chapter: 'consistency',
  seed: 1,
  picture: 'history',
  takesSeconds: 0.2,
  title: t`Read your writes`,
  formula: 'ConsistencyLevel::ReadYourWrites',
  explanation: [
    t`Ann saves a change and reloads the page. Her write went to one replica, and her read reaches another. If the write has not arrived there yet, her change seems to be gone.`,
    t`Read your writes is the promise that this does not happen. It concerns only her own writes: other people may still see older values.`,
    t`A session, the series of her requests, keeps the promise. Each write returns a token that names it, and Ann sends the token with each read. A replica that is behind waits until it has caught up. Without the token it cannot know that it lacks anything.`,
  ],
  source: 'Terry and others, Session Guarantees for Weakly Consistent Replicated Data, 1994, sections 3 to 5',
  guess: {
    question: t`Ann sends her token to a replica that lacks her write. What does it do?`,
    options: [t`It answers with the old value`, t`It waits for the write`, t`It asks a leader`],
    answer: 1,
  },
  assumptions: [
    { kind: 'switch', id: 'session', value: true, label: t`Ann sends the token of her session` },
    { kind: 'slider', id: 'lagMs', value: 200, min: 0, max: 500, step: 50, unit: 'ms', label: t`Lag between replicas` },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'read-your-writes' }],
    sides: [
      {
        title: t`Multi-primary`,
        story: {
          protocol: 'multi-primary',
          nodes: 3,
          durationMs: 5_000,
          faults: [{ kind: 'late', byMs: { $: 'lagMs' }, atMs: 500, untilMs: 5_000 }],
          clients: [
            {
              name: 'Ann',
              fromMs: 1_000,
              rounds: 2,
              pauseMs: 60,
              level: 'read-your-writes',
              hasSession: { $: 'session' },
              steps: [
                { f: 'write', key: 'x', at: 'n1' },
                { f: 'read', key: 'x', at: 'n2' },
                { f: 'write', key: 'x', at: 'n2' },
                { f: 'read', key: 'x', at: 'n3' },
              ],
            },
          ],
        },
      },
    ],
  },
  // The same demonstration on real processes. An `ask` step is a client request.
  real: {
    checks: [{ name: 'read-your-writes' }],
    sides: [
      {
        title: t`Multi-primary`,
        cluster: { protocol: 'multi-primary', nodes: 3, options: { conflicts: 'last-write' } },
        steps: [
          { do: 'partition', groups: [['n1'], ['n2', 'n3']] },
          { do: 'ask', client: 'Ann', f: 'write', keys: ['x'], at: 'n1', level: 'read-your-writes' },
          {
            do: 'ask',
            client: 'Ann',
            f: 'read',
            keys: ['x'],
            at: 'n2',
            level: 'read-your-writes',
            hasSession: { $: 'session' },
            mayFail: { $: 'session' },
          },
          { do: 'heal' },
          {
            do: 'ask',
            client: 'Ann',
            f: 'read',
            keys: ['x'],
            at: 'n2',
            level: 'read-your-writes',
            hasSession: { $: 'session' },
          },
          {
            do: 'ask',
            client: 'Ann',
            f: 'read',
            keys: ['x'],
            at: 'n3',
            level: 'read-your-writes',
            hasSession: { $: 'session' },
          },
        ],
      },
    ],
  },
  holds: { search: { runs: 12 }, says: t`At every replica Ann finds her own write, or waits for it.` },
  breaks: {
    without: 'session',
    settings: { session: false },
    runsMax: 20,
    says: t`Without the token, her write seems to be gone.`,
  },
} satisfies Scenario

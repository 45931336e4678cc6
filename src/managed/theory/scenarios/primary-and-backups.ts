/**
 * Theory scenario: synchronous backups survive the primary's loss, whereas asynchronous ones lose their lag.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults, then with random faults (`search`);
 * `breaks` removes one assumption. Each of `sides` is a cluster, and `story` is its script. `#` in a key is the
 * client's round number.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'primary-and-backups',
  number: 16,
  chapter: 'replication',
  seed: 1,
  picture: 'topology',
  takesSeconds: 0.3,
  title: t`Primary and backup: the lag is what you lose`,
  formula: 'ReplicationStrategy::PrimaryBackup',
  explanation: [
    t`One member, the primary, accepts all writes and sends them to its backups. If the primary fails, a backup takes its place. The one decision that matters is when the primary acknowledges a write.`,
    t`If the primary waits until the backups have the write, each write costs a round trip. In return, any backup that takes over has every acknowledged write.`,
    t`Here Ann writes one key after the other. The primary n1 is cut off, and a moment later it is lost with its disk. Then Ben reads back all of Ann’s acknowledged writes.`,
    t`A primary that does not wait is faster, and its backups lag behind. A multi-primary store with all writes at n1 behaves like that. Its lag counts the writes that no other member has confirmed, and that many can vanish with it.`,
  ],
  source: 'Budhiraja, Marzullo, Schneider and Toueg, The Primary-Backup Approach, 1993; Lin and others, PacificA, 2008',
  guess: {
    question: t`The primary waits for its backups, and is cut off from them. What happens to Ann’s next write?`,
    options: [t`It is acknowledged and then lost`, t`It waits until a backup has taken over`],
    answer: 1,
  },
  assumptions: [
    { kind: 'switch', id: 'waits', value: true, label: t`The primary waits for its backups` },
    {
      kind: 'slider',
      id: 'aloneMs',
      value: 600,
      min: 0,
      max: 1_000,
      step: 100,
      unit: 'ms',
      label: t`How long n1 is cut off before it is lost`,
    },
  ],
  runs: {
    kind: 'simulation',
    // Reads n1's lag just before its disk is lost.
    checks: [{ name: 'nothing-lost', node: 'n1', lookAtMs: 2_999 }],
    sides: [
      {
        title: { $: 'waits', on: t`Primary-backup`, off: t`Multi-primary, all writes at n1` },
        story: {
          protocol: { $: 'waits', on: 'primary-backup', off: 'multi-primary' },
          nodes: 3,
          durationMs: 11_000,
          faults: [
            {
              kind: 'partition',
              shape: 'isolate',
              node: 'n1',
              atMs: { $: 'aloneMs', times: -1, plus: 3_000 },
              untilMs: 11_000,
            },
            { kind: 'disk-loss', node: 'n1', atMs: 3_000 },
          ],
          clients: [
            {
              name: 'Ann',
              fromMs: 1_500,
              rounds: 20,
              pauseMs: 100,
              level: { $: 'waits', off: 'eventual' },
              steps: [{ f: 'write', key: 'k#' }],
            },
            {
              name: 'Ben',
              fromMs: 9_000,
              rounds: 20,
              pauseMs: 20,
              level: { $: 'waits', off: 'eventual' },
              steps: [{ f: 'read', key: 'k#', at: 'n2' }],
            },
          ],
        },
      },
    ],
  },
  holds: {
    search: { runs: 10, clients: { faultsUntilMs: 5_000 } },
    says: t`The primary and its disk are lost, but every acknowledged write survives.`,
  },
  breaks: {
    without: 'waits',
    settings: { waits: false },
    runsMax: 50,
    says: t`If the primary does not wait, its unreplicated writes are lost.`,
  },
} satisfies Scenario

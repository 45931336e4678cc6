/**
 * Theory scenario on real processes: names with health checks follow a failover, and cached addresses do not.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults; `breaks` removes one assumption. A
 * `look` step waits for its conditions, then saves a checkpoint. `whole`: all members and links are up. `led`: there is
 * a leader.
 */
import { t } from '#core/base'
import { RAFT_OF_THREE } from '../processes/plan'
import type { Scenario } from '../scenario'

const LOOK_UP = { do: 'resolve', isPinned: { $: 'checked', on: false, off: true } } as const

export default {
  id: 'service-discovery',
  number: 30,
  chapter: 'applications',
  seed: 1,
  picture: 'sheet',
  takesSeconds: 5,
  title: t`Service discovery and failover`,
  formula: 'dead(m) for one check ⇒ m ∉ resolve(name)',
  explanation: [
    t`Clients know a name, and a registry turns it into addresses. Health checks keep the registry true: a member that fails its check leaves every answer, and the name of the primary moves to the new leader.`,
    t`No check is instant, so an answer can be wrong for up to one poll. During the election the name points to nobody. Here Quorate’s own resolver answers for three real processes.`,
    t`Without checks, as with addresses in a configuration file or a cache that never expires, the cluster fails over and its clients do not. And even a correct name is only advice: it cannot stop a deposed leader, which takes an epoch.`,
  ],
  source:
    'Mockapetris and Dunlap, Development of the Domain Name System, 1988; Burrows, The Chubby Lock Service for Loosely-Coupled Distributed Systems, 2006',
  guess: {
    question: t`The leader has been killed, and no other is elected yet. Where should the name of the primary point?`,
    options: [t`To the old leader`, t`To any follower`, t`To nobody`],
    answer: 2,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'checked',
      value: true,
      label: t`Health checks update the names`,
      hint: t`If off: the first answer is kept.`,
    },
  ],
  runs: {
    kind: 'processes',
    checks: [{ name: 'names-follow' }],
    sides: [
      {
        ...RAFT_OF_THREE,
        steps: [
          { do: 'lead', node: 'n1' },
          { do: 'look', until: [{ is: 'whole' }] },
          { do: 'resolve' },
          { do: 'kill', node: 'n1' },
          { do: 'look', until: [{ is: 'silent', node: 'n1' }], rounds: 0 },
          LOOK_UP,
          { do: 'look', name: 'after', until: [{ is: 'led' }] },
          LOOK_UP,
          { do: 'start', node: 'n1' },
          { do: 'look', until: [{ is: 'whole' }] },
          LOOK_UP,
        ],
      },
    ],
  },
  holds: {
    says: t`Once a poll has seen the failure, no answer names the dead member, and the name moves to the new leader.`,
  },
  breaks: {
    without: 'checked',
    settings: { checked: false },
    runsMax: 1,
    says: t`The name keeps pointing to the dead leader.`,
  },
} satisfies Scenario

/** `set` for the servers. Sentinels have none of these settings. */
import { t } from '#core/base'
import { isLowered } from '#console/operations/set/bounds'
import { hostWithFiles, writableCondition } from '#console/operations/set/file-line'
import type { MemberChange, SetHook } from '#console/operations/set/hook'
import { memoryCondition } from '#console/operations/set/memory'
import type { ClusterSnapshot, Condition } from '#console/operations/verb'
import { quoted } from '../../readiness/assign'
import type { RedisControl } from '../control'
import { groupsOf } from '../group'
import { permitted, PROBES } from '../members'
import { CATALOGUE } from './catalogue'
import { whyNotDirection } from './harm'
import { read, type Facts } from './read'
import { fileOf, write } from './steps'

const filesOf = (change: MemberChange<Facts>): string[] => [
  ...new Set(change.settings.flatMap((each) => (each.isSaved ? [] : fileOf(change, each)))),
]

function conditionsOf(cluster: ClusterSnapshot, change: MemberChange<Facts>): Condition<RedisControl>[] {
  const claims = change.settings.filter(
    (each) => /^(maxmemory|repl-backlog-size)$/.test(each.name) && each.running !== each.wanted && !isLowered(each),
  )
  return [
    ...filesOf(change).map((file) => writableCondition<RedisControl>(hostWithFiles(cluster, change.memberId), file)),
    ...claims.map(({ name, wanted }) =>
      memoryCondition<RedisControl>(cluster, change, {
        bytes: Number(wanted),
        growthBytes: name === 'maxmemory' ? 0 : Number(wanted),
        findProcess: `pid=${change.facts.pid}`,
      }),
    ),
  ]
}

export const setHook: SetHook<RedisControl, Facts> = {
  catalogue: CATALOGUE,
  membersOf: (cluster) => groupsOf(cluster).flatMap(({ servers }) => servers.map(({ id }) => id)),
  spell: (name) => name.replaceAll('_', '-').replace('slave', 'replica'),
  byHand({ name, value }) {
    const line = `${name} ${quoted(value)}`
    return [`CONFIG SET ${line}`, t`in the configuration file of each server: ${line}`]
  },
  read,
  whyNotDirection,
  review(cluster, changes) {
    const hidden = changes.flatMap(({ name, facts }) => (facts.areArgumentsKnown ? [] : name)).join(', ')
    const included = changes.flatMap((each) => filesOf(each).filter((file) => file !== each.facts.mainFile))
    return {
      conditions: [
        permitted(changes.map((each) => [{ id: each.memberId, name: each.name }, PROBES.configSet])),
        ...changes.flatMap((each) => conditionsOf(cluster, each)),
      ],
      warnings: [
        ...(hidden
          ? [t`Quorate cannot see the arguments of ${hidden}. One for the same setting would win at a restart.`]
          : []),
        ...[...new Set(included)].map(
          (file) => t`Any other server that includes ${file} gets the new value at its next start.`,
        ),
      ],
    }
  },
  write,
}

/** `set` for the servers and the sentinels. Each member gets only the settings of its own kind. */
import { t } from '#core/base'
import { isLowered } from '#console/operations/set/bounds'
import { hostWithFiles, writableCondition } from '#console/operations/set/file-line'
import type { MemberChange, SetHook } from '#console/operations/set/hook'
import { memoryCondition } from '#console/operations/set/memory'
import type { ClusterSnapshot, Condition } from '#console/operations/verb'
import type { RedisControl } from '../control'
import { groupsOf } from '../group'
import { permitted, PROBES } from '../members'
import { byHand, spell } from './by-hand'
import { CATALOGUE } from './catalogue'
import { whyNotDirection } from './harm'
import { read, type Facts } from './read'
import {
  byHandOnSentinels,
  isOfSentinel,
  masterOf,
  readinessName,
  readSentinel,
  reviewSentinels,
  SENTINEL_SET_PROBE,
  sentinelsOf,
  withoutPrefix,
  withoutSentinels,
  writeSentinel,
} from './sentinel'
import { fileOf, write } from './steps'

/** A sentinel's reading has no facts. */
const isOnServer = (change: MemberChange<Facts | null>): change is MemberChange<Facts> => change.facts !== null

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

export const setHook: SetHook<RedisControl, Facts | null> = {
  catalogue: CATALOGUE,
  membersOf(cluster, assignments) {
    const sentinels = assignments.some(isOfSentinel) ? sentinelsOf(cluster) : []
    const servers =
      sentinels.length > 0 && assignments.every(isOfSentinel) ? [] : groupsOf(cluster).flatMap((each) => each.servers)
    return [...sentinels, ...servers].map(({ id }) => id)
  },
  spell: (name) => withoutPrefix(spell(name)),
  readinessName,
  byHand: (change, cluster) => (isOfSentinel(change) ? byHandOnSentinels(change, cluster) : byHand(change)),
  async read(context, cluster, id, assignments) {
    const [sentinels, ofSentinels] = [sentinelsOf(cluster), assignments.filter(isOfSentinel)]
    if (ofSentinels[0] && sentinels.length === 0) return withoutSentinels(ofSentinels[0])
    if (sentinels.some((each) => each.id === id)) return readSentinel(context, cluster, id, ofSentinels)
    return read(
      context,
      cluster,
      id,
      assignments.filter((each) => !isOfSentinel(each)),
    )
  },
  whyNotDirection,
  review(cluster, all) {
    const [changes, sentinels] = [all.filter(isOnServer), reviewSentinels(cluster, all)]
    const hidden = changes.flatMap(({ name, facts }) => (facts.areArgumentsKnown ? [] : name)).join(', ')
    const included = changes.flatMap((each) => filesOf(each).filter((file) => file !== each.facts.mainFile))
    return {
      conditions: [
        permitted(
          all.map((each) => [
            { id: each.memberId, name: each.name },
            isOnServer(each) ? PROBES.configSet : SENTINEL_SET_PROBE,
          ]),
        ),
        ...(sentinels.conditions ?? []),
        ...changes.flatMap((each) => conditionsOf(cluster, each)),
      ],
      warnings: [
        ...(sentinels.warnings ?? []),
        ...(hidden
          ? [t`Quorate cannot see the arguments of ${hidden}. One for the same setting would win at a restart.`]
          : []),
        ...[...new Set(included)].map(
          (file) => t`Any other server that includes ${file} gets the new value at its next start.`,
        ),
      ],
    }
  },
  write: (cluster, change) =>
    isOnServer(change) ? write(cluster, change) : [writeSentinel(masterOf(cluster), change)],
}

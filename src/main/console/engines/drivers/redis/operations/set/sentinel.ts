/**
 * The settings that the sentinels have for this primary. They do not pass them on, so each gets SENTINEL SET, which
 * also rewrites its file.
 */
import type { Assignment } from '#contract/plans'
import { listedNames, t, TextError, type Translations } from '#core/base'
import { named } from '#console/engines/readiness'
import { askOrNull, namesOf } from '#console/operations/members'
import { observationOf } from '#console/operations/restart/readiness'
import { isLowered, outOfRange, timeoutFrom } from '#console/operations/set/bounds'
import { entryFor, type Catalogue } from '#console/operations/set/catalogue'
import type { MemberChange, Objection, Reading, Review, SettingState } from '#console/operations/set/hook'
import { memberName, OperationError, type ClusterSnapshot, type Condition, type Step } from '#console/operations/verb'
import { numericField, parseRecords, type Fields } from '../../fields'
import { quoted, sentinelSet } from '../../readiness/assign'
import { hasFlag } from '../../sentinel'
import type { Command, RedisContext, RedisControl } from '../control'
import { groupsOf, type Member } from '../group'

const QUORUM = 'quorum'
const DOWN_AFTER = 'down-after-milliseconds'
/** SENTINEL SET takes more, but a sentinel reads its file with `atoi`, and might not start again. */
const VALUE_MAX = 2 ** 31 - 1
/** A sentinel pings once a second. */
const DOWN_AFTER_MS_MIN = 1_000
/** Below this, ordinary stalls are long enough. */
const DOWN_AFTER_MS_USUAL = 5_000
/** It also limits the election, and the wait for the promotion, which a sentinel checks once a second. */
const FAILOVER_TIMEOUT_MS_MIN = 3_000
/** The server checks the permission before it looks for the primary. */
export const SENTINEL_SET_PROBE: Command = ['sentinel', 'set', '', 'quorum', '-']

/** Readiness lists them beside the servers', so there `quorum` is `sentinel.quorum`. Either spelling is accepted. */
const spellings = (names: string): RegExp => named(`(sentinel.)?(${names})`)

export const SENTINEL_CATALOGUE: Catalogue = [
  { names: spellings('auth-pass'), refused: 'secret' },
  { names: spellings('auth-user'), refused: 'login' },
  { names: spellings('(notification|client-reconfig)-script'), refused: 'command' },
  {
    names: spellings(DOWN_AFTER),
    refused: (value) =>
      timeoutFrom(DOWN_AFTER_MS_MIN)(value) && {
        kind: 'cuts-off',
        detail: t`Below ${DOWN_AFTER_MS_MIN} ms, one late reply would fail over a healthy primary.`,
      },
  },
  {
    names: spellings('failover-timeout'),
    refused: (value) =>
      timeoutFrom(FAILOVER_TIMEOUT_MS_MIN)(value) && {
        kind: 'cuts-off',
        detail: t`Below ${FAILOVER_TIMEOUT_MS_MIN} ms, the sentinels could abort a failover after promoting a replica.`,
      },
  },
  {
    names: spellings('parallel-syncs'),
    warning: t`After a failover, that many replicas resynchronize at once, and may serve no reads meanwhile.`,
  },
  { names: spellings(QUORUM) },
  { names: spellings('master-reboot-down-after-period'), refused: 'unlisted' },
]

export const isOfSentinel = ({ name }: Pick<Assignment, 'name'>): boolean =>
  entryFor(SENTINEL_CATALOGUE, name) !== undefined
export const withoutPrefix = (name: string): string => (isOfSentinel({ name }) ? name.replace(/^sentinel\./, '') : name)
export const readinessName = (name: string): string => (isOfSentinel({ name }) ? `sentinel.${name}` : name)

export const sentinelsOf = (cluster: ClusterSnapshot): readonly Member[] =>
  groupsOf(cluster).flatMap(({ mode, others }) => (mode === 'sentinel' ? others : []))

export const masterOf = (cluster: ClusterSnapshot): string => groupsOf(cluster)[0]?.master ?? ''

export function byHandOnSentinels({ name, value }: Assignment, cluster: ClusterSnapshot): (string | Translations)[] {
  const [master, names] = [masterOf(cluster), listedNames(namesOf(sentinelsOf(cluster)))]
  // deny-scripts-reconfig is on by default.
  if (!name.endsWith('-script')) return [t`# On each sentinel: ${names}`, sentinelSet(master, name, value)]
  return [
    t`# Stop each sentinel in turn, add this line to its file, and start it: ${names}`,
    `sentinel ${name} ${quoted(master)} ${quoted(value)}`,
  ]
}

export const withoutSentinels = ({ name }: Assignment): Objection => ({
  name,
  kind: 'invalid',
  message: t`${name} is a setting of Sentinel, and this cluster has no sentinels.`,
})

async function readPrimary(control: RedisControl, member: string, master: string): Promise<Fields> {
  const primary = parseRecords(await control.read('sentinel', 'masters')).find((each) => each.get('name') === master)
  if (primary === undefined) throw new TextError(t`${member} does not monitor ${master}`)
  return primary
}

/** As SENTINEL CKQUORUM counts them. */
async function whyOutOfReach(
  control: RedisControl,
  member: string,
  master: string,
  quorum: number,
): Promise<Objection | null> {
  const others = parseRecords(await control.read('sentinel', 'sentinels', master))
  const usable = 1 + others.filter((each) => !hasFlag(each, 's_down')).length
  if (quorum <= usable) return null
  return {
    name: QUORUM,
    kind: 'invalid',
    message: t`A quorum of ${quorum} could never start a failover: the number of sentinels that ${member} reaches, with itself, is ${usable}.`,
    advice: t`Add sentinels first, or choose a lower value.`,
  }
}

/** A pod, or a container that has a role in its definition, rewrites the sentinel's file at every start. */
function whyNotKept(cluster: ClusterSnapshot, id: string, { name, wanted }: SettingState): Objection | null {
  const isInPod = observationOf(cluster.moment, id)?.source.path === 'port-forward'
  if (!isInPod && cluster.services[id]?.deployment?.launch.role === undefined) return null
  const command = sentinelSet(masterOf(cluster), name, wanted)
  return {
    name,
    kind: 'overridden',
    detail: t`${memberName(cluster, id)} has no configuration file that outlasts a restart.`,
    advice: t`Change it in the definition of each sentinel’s container. To apply it without a restart, run on each: ${command}`,
  }
}

export async function readSentinel(
  context: RedisContext,
  cluster: ClusterSnapshot,
  id: string,
  assignments: readonly Assignment[],
): Promise<Reading<null> | Objection> {
  const [control, member, master] = [context.control(id), memberName(cluster, id), masterOf(cluster)]
  const primary = await readPrimary(control, member, master)
  const settings: SettingState[] = []
  for (const { name, value } of assignments) {
    const amount = /^\d+$/.test(value) ? Number(value) : 0
    if (amount < 1 || amount > VALUE_MAX) return outOfRange(name, '1', String(VALUE_MAX))
    const [running, wanted] = [String(numericField(primary, name)), String(amount)]
    const state = { name, running, wanted, entry: running, isSaved: running === wanted }
    const objection =
      (name === QUORUM ? await whyOutOfReach(control, member, master, amount) : null) ?? whyNotKept(cluster, id, state)
    if (objection) return objection
    settings.push(state)
  }
  return { settings, facts: null }
}

/** A server answers no ping while it forks for a snapshot or a full sync, and any of them may become the primary. */
const outlastsForks = (cluster: ClusterSnapshot, downAfterMs: number): Condition<RedisControl> => ({
  code: 'outlasts-forks',
  text: t`The last fork of each server took less than half of down-after-milliseconds`,
  canWaive: true,
  async check(context) {
    const reasons = groupsOf(cluster)
      .flatMap(({ servers }) => servers)
      .map(async (server) => {
        const info = await askOrNull(context, server, (control) => control.info())
        const forkMs = info === null ? 0 : Math.ceil(numericField(info, 'latest_fork_usec', 0) / 1_000)
        if (2 * forkMs < downAfterMs) return null
        return {
          message: t`The last fork of ${server.name} took ${forkMs} ms, so a snapshot could fail over a healthy primary.`,
          advice: t`Choose a value above ${2 * forkMs}.`,
        }
      })
    return (await Promise.all(reasons)).find(Boolean) ?? null
  },
})

export function reviewSentinels(
  cluster: ClusterSnapshot,
  changes: readonly MemberChange<unknown>[],
): Review<RedisControl> {
  const lowered = changes
    .flatMap(({ settings }) => settings)
    .find((each) => each.name === DOWN_AFTER && isLowered(each))
  const downAfterMs = Number(lowered?.wanted ?? Infinity)
  return {
    conditions: lowered ? [outlastsForks(cluster, downAfterMs)] : [],
    warnings:
      downAfterMs < DOWN_AFTER_MS_USUAL
        ? [t`Any stall of the primary above ${downAfterMs} ms, such as a slow command, will start a failover.`]
        : [],
  }
}

export function writeSentinel(master: string, { memberId, name, settings }: MemberChange<unknown>): Step<RedisControl> {
  const send = (context: RedisContext, side: 'running' | 'wanted'): Promise<unknown> =>
    context.control(memberId).send('sentinel', 'set', master, ...settings.flatMap((each) => [each.name, each[side]]))
  async function runsWith(context: RedisContext, side: 'running' | 'wanted'): Promise<boolean> {
    const primary = await readPrimary(context.control(memberId), name, master)
    return settings.every((each) => primary.get(each.name) === each[side])
  }
  // A sentinel that cannot write its file replies with an error, but has taken the values.
  return {
    id: 'sentinel-set',
    memberId,
    title: t`Apply and save the new values on ${name}`,
    command: settings.map((each) => sentinelSet(master, each.name, each.wanted)).join('\n'),
    changesSettings: settings.map((each) => readinessName(each.name)),
    async send(context) {
      try {
        await send(context, 'wanted')
      } catch (error) {
        const hasEffect = error instanceof OperationError && !(await runsWith(context, 'running'))
        throw hasEffect ? new OperationError(error.explanation, { cause: error }) : error
      }
    },
    async undo(context) {
      try {
        await send(context, 'running')
      } catch (error) {
        if (!(error instanceof OperationError && (await runsWith(context, 'running')))) throw error
      }
    },
  }
}

/**
 * Retires a replica. Sentinels never forget one by themselves, and would turn whatever next runs at its address into a
 * replica, which erases its data.
 */
import type { Explanation } from '#contract/plans'
import { listedNames, t, TextError, type Translations } from '#core/base'
import { isWatcher } from '#core/leadership'
import { askOrFail, askOrNull, bystandersCondition, namesOf, silentAmong } from '#console/operations/members'
import { forgetCommand } from '#console/operations/remove/absence'
import type { ListedMember, RemoveHook, RemovePart, Retirement } from '#console/operations/remove/hook'
import { addressOf as endpointOf } from '#console/operations/repair/address'
import { responds } from '#console/operations/restart/readiness'
import { OperationError, type Condition, type Step } from '#console/operations/verb'
import { errorReplyOf } from '../connection'
import { addressOf, numericField, parseRecords, type Fields } from '../fields'
import { isPrimary } from '../info'
import { replicasOf } from '../replica-list'
import { hasFlag, identifyMember } from '../sentinel'
import type { RedisContext, RedisControl } from './control'
import { groupsOf, type Member } from './group'
import { permitted } from './members'
import { explainTilt, isElecting, readView, readViews, type SentinelView } from './sentinels'

/** A primary lists a replica on a dead host until repl-timeout, by default 60 s. It also covers a failover. */
const DISCONNECT_TIMEOUT_MS = 180_000
/** A sentinel finds the others within 2 s, and the replicas within 10 s. */
const RELEARN_TIMEOUT_MS = 60_000
const CHECK_TIMEOUT_MS = 15_000

interface Facts {
  readonly isWritable: boolean
  /** At which its primary and the sentinels list the member. */
  readonly addresses: readonly string[]
  /** The ids of the sentinels that respond. */
  readonly sentinelIds: readonly string[]
}

const addressIn = (entry: Fields): string => addressOf(entry.get('ip'), entry.get('port')) ?? ''

async function inspect(context: RedisContext, retirement: Retirement, known: readonly ListedMember[]): Promise<Facts> {
  const { cluster, member, isUp } = retirement
  const [{ others: all = [], master = '' } = {}] = groupsOf(cluster)
  const own = known.find(({ id }) => id === member.id)
  const views = await readViews(context, { all, master })
  const listed = views
    .flatMap(({ replicas }) => replicas)
    .filter((each) => identifyMember(known, addressIn(each), each.get('runid')).id === member.id)
  const info = isUp ? await askOrFail(context, member, (control) => control.info()) : undefined
  return {
    isWritable: info?.get('slave_read_only') === '0',
    addresses: [...new Set([...listed.map(addressIn), ...(own?.addresses ?? [])])],
    sentinelIds: views.map(({ sentinel }) => sentinel.id),
  }
}

/** A sentinel that is reset while its primary is down finds no replica again, and can never fail over. */
function whyNotReset(view: SentinelView): Explanation | null {
  const { sentinel, primary } = view
  if (view.isTilted) return explainTilt(sentinel)
  const isDoubted = ['s_down', 'disconnected'].some((flag) => hasFlag(primary, flag))
  if (!isElecting(view) && !isDoubted && primary.get('role-reported') === 'master') return null
  return {
    message: t`The sentinel ${sentinel.name} is running a failover, or does not see a working primary.`,
    advice: t`Wait until the sentinels agree on a working primary.`,
  }
}

function sentinelPart(retirement: Retirement, { addresses, sentinelIds }: Facts): RemovePart<RedisControl> {
  const { cluster, member, leader } = retirement
  const [{ others: all = [], servers = [], master = '' } = {}] = groupsOf(cluster)
  const sentinels = all.filter(({ id }) => sentinelIds.includes(id))
  const silent = all.filter((each) => !sentinels.includes(each))
  const sharesHost = ({ id }: Member): boolean => endpointOf(cluster, id).host === endpointOf(cluster, member.id).host
  const pattern = master.replace(/[*?[\]\\]/g, '\\$&')
  const isOwn = (entry: Fields): boolean => addresses.includes(addressIn(entry))
  const viewOf = (context: RedisContext, sentinel: Member) => readView(context.control(sentinel.id), sentinel, master)

  const others = servers.filter(({ id }) => id !== member.id)

  /** Returns the present primary's INFO. Throws during a failover, and while a former primary claims the role. */
  async function readPrimary(context: RedisContext): Promise<Fields> {
    const infos = await Promise.all(others.map((each) => askOrNull(context, each, (control) => control.info())))
    const [primary, rival] = infos.filter((info) => info !== null && isPrimary(info))
    if (!primary || rival) throw new TextError(t`The cluster has either no primary or more than one.`)
    return primary
  }

  const settled: Condition<RedisControl> = {
    code: 'sentinels-ready',
    text: t`The sentinels see a working primary, and have a quorum`,
    timeoutMs: CHECK_TIMEOUT_MS,
    async check(context) {
      const views = await Promise.all(
        sentinels.map((each) => askOrFail(context, each, (control) => readView(control, each, master))),
      )
      const needed = Math.max(
        Math.floor(all.length / 2) + 1,
        ...views.map(({ primary }) => numericField(primary, 'quorum', 0)),
      )
      if (views.length < needed)
        return {
          message: t`The sentinels have no quorum: ${needed} of ${all.length} must be able to reach each other.`,
          advice: t`Start the missing sentinels.`,
        }
      await readPrimary(context)
      return views.map(whyNotReset).find(Boolean) ?? null
    },
  }
  /** The plan's waiver covers only the servers that were down already. */
  async function assertNoneFell(context: RedisContext): Promise<void> {
    const known = others.filter(({ id }) => responds(cluster.moment, id))
    const names = namesOf(await silentAmong(known, (each) => askOrNull(context, each, (control) => control.info())))
    if (names === '') return
    throw new OperationError({
      message: t`A reset would make the sentinels forget ${listedNames(names)}, which failed during the operation and could return as a second primary.`,
      advice: t`Bring those members back. Then continue the operation, or plan it again.`,
    })
  }
  const disconnected: Step<RedisControl> = {
    id: 'await-disconnected',
    memberId: null,
    title: t`Wait until the primary no longer lists ${member.name}`,
    command: '',
    timeoutMs: DISCONNECT_TIMEOUT_MS,
    isDone: async (context) =>
      replicasOf(await readPrimary(context)).every(({ address }) => !addresses.includes(address)),
  }
  const reset = (sentinel: Member): Step<RedisControl>[] => [
    {
      id: `reset-${sentinel.id}`,
      memberId: sentinel.id,
      title: t`Make the sentinel ${sentinel.name} forget ${member.name}`,
      command: `SENTINEL RESET ${pattern}`,
      blocksMember: true,
      timeoutMs: DISCONNECT_TIMEOUT_MS,
      async isDone(context) {
        if (!(await viewOf(context, sentinel)).replicas.some(isOwn)) return true
        // A failover only delays the reset.
        const reason = await settled.check(context)
        if (reason !== null) throw new TextError(reason.message)
        await assertNoneFell(context)
        return false
      },
      send: async (context) => void (await context.control(sentinel.id).send('sentinel', 'reset', pattern)),
    },
    {
      id: `relearn-${sentinel.id}`,
      memberId: sentinel.id,
      title: t`Wait until ${sentinel.name} knows the other sentinels and replicas again`,
      command: '',
      timeoutMs: RELEARN_TIMEOUT_MS,
      advice: t`Check the primary and that sentinel. No further sentinel was reset.`,
      async isDone(context) {
        const control = context.control(sentinel.id)
        const [{ replicas }, peers, noQuorum, info] = await Promise.all([
          viewOf(context, sentinel),
          control.read('sentinel', 'sentinels', master).then(parseRecords),
          errorReplyOf(control.read('sentinel', 'ckquorum', master)),
          readPrimary(context),
        ])
        // It can promote a replica only once it has polled that.
        const knowsReplicas = replicas.filter((each) => each.get('runid')).length >= replicasOf(info).length
        return noQuorum === null && peers.length >= sentinels.length - 1 && knowsReplicas
      },
    },
  ]
  // A sentinel that went down with the member's host is expected to be missing.
  const awaited = [...servers, ...all].filter(
    (each) => each.id !== member.id && (retirement.isUp || !silent.includes(each) || !sharesHost(each)),
  )
  const bystanders = bystandersCondition<RedisControl>(
    (context) => silentAmong(awaited, (each) => askOrNull(context, each, (control) => control.info())),
    { consequence: t`The sentinels will forget those members too, and will not correct the role of one that returns.` },
  )
  const leftOver: Translations[] = [
    ...silent.map(
      ({ name }) =>
        t`The sentinel ${name} is not responding, and may still list ${member.name}. If it returns, run SENTINEL RESET on it. Otherwise, remove it from the list: \`${forgetCommand(cluster, name)}\`.`,
    ),
    ...sentinels
      .filter((each) => sharesHost(each) && !sharesHost(leader))
      .map(
        ({ name }) =>
          t`The sentinel ${name} keeps running on the host of ${member.name}. Replace it before you give up that host.`,
      ),
  ]
  const allowed = permitted(sentinels.map((each) => [each, ['sentinel', 'reset', '']]))
  return {
    conditions: [settled, bystanders, allowed],
    afterStop: [disconnected, ...sentinels.flatMap(reset)],
    leftOver,
    async guard(context, { id, isPointOfNoReturn }) {
      // A plan cannot always read the permission. A run tests it with a pattern that matches nothing.
      const denied = isPointOfNoReturn ? await allowed.check(context) : null
      return denied ?? (isPointOfNoReturn || id.startsWith('reset-') ? settled.check(context) : null)
    },
  }
}

export const removeHook: RemoveHook<RedisControl, Facts> = {
  whyNot: (cluster) =>
    groupsOf(cluster)[0]?.mode === 'cluster'
      ? {
          message: t`Redis Cluster keeps its own list of members.`,
          advice: t`Remove the node with redis-cli --cluster del-node, and disable its service. Then remove it from the list: \`${forgetCommand(cluster, 'MEMBER')}\`.`,
        }
      : null,
  whyNotMember: (cluster, member) =>
    isWatcher(member.id, cluster.moment)
      ? {
          message: t`${member.name} is a sentinel, and only a replica can be retired.`,
          advice: t`Stop the sentinel, and run SENTINEL RESET on each of the others, 30 s apart. Then remove it from the list: \`${forgetCommand(cluster, member.name)}\`.`,
        }
      : null,
  inspect,
  plan(retirement, facts) {
    const { cluster, member } = retirement
    const part = groupsOf(cluster)[0]?.mode === 'sentinel' ? sentinelPart(retirement, facts) : {}
    return {
      ...part,
      ownWrites: facts.isWritable
        ? t`${member.name} has replica-read-only off, so it may hold keys that were written only there.`
        : undefined,
    }
  },
}

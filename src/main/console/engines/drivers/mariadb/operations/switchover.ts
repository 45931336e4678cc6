/**
 * The verb `switchover`. `read_only` stops applications and outlives the console; a global read lock also stops
 * privileged users while the candidate applies the last write.
 */
import type { Refusal } from '../../../../../../contract/operations'
import type { Explanation, VerbDescription } from '../../../../../../contract/plans'
import { memberName, OperationError, text } from '../../../../operations/verb'
import type { ClusterSnapshot, Condition, Procedure, Verb, VerbRequest } from '../../../../operations/verb'
import { retry } from '../../../../time/wait'
import { isReplicating } from '../channels'
import { formatGtids } from '../gtid'
import { IS_WRITING, permitted, PRIVILEGES, readOnlyBinds, replicationLogin } from './accounts'
import {
  carryOverWarnings,
  movesScheduler,
  readExtras,
  semiSyncSettings,
  startEvents,
  stopEvents,
  type Extras,
} from './carry-over'
import type { MariadbContext, MariadbControl } from './control'
import { addressOf, membersOf, noCandidate, primariesOf, replicasOf, whyIneligible, whyNoPromotion } from './layout'
import { demote, disconnect, lock, setReadOnly, WHILE_PAUSED_MS, whyReplaced } from './demotion'
import {
  appliedBy,
  channelOf,
  countMissing,
  errantGtids,
  namesOf,
  positionOf,
  queryColumn,
  readServers,
  readState,
  stateOrFail,
} from './state'
import type { Member, Replica, Server } from './state'
import {
  bystandersRespond,
  detach,
  DETACHED,
  endingAtSafePoint,
  follows,
  promote,
  protect,
  REPLAN,
  repoint,
  takeoverWarnings,
  whyDiverged,
} from './takeover'
import type { MariadbStep } from './takeover'

export const CATCH_UP = { timeoutMs: 2_000, intervalMs: 20 }
const LONG_WRITE_SECONDS = 2
const PAUSE_EXPECTED_MS = 500

interface Facts {
  readonly servers: readonly Server[]
  /** Null if there is no candidate. */
  readonly extras: Extras | null
}

interface Roles {
  readonly primary: Server
  readonly candidate: Replica
  readonly siblings: readonly Replica[]
}

function selectPrimary(cluster: ClusterSnapshot, servers: readonly Server[]): Server | Refusal {
  const primaries = primariesOf(cluster)
  const primary = servers.find(({ id }) => id === primaries[0]?.id)
  if (primaries.length > 1)
    return noCandidate(
      text(`There are several primaries: ${namesOf(primaries)}.`, `存在多个主节点：${namesOf(primaries)}。`),
      text(
        'A switchover needs exactly one. In a ring, move the clients; otherwise decide whose data to keep.',
        '切换要求恰好有一个主节点。环形复制中请直接迁移客户端；否则请先确定保留哪一个的数据。',
      ),
    )
  if (primary === undefined)
    return noCandidate(
      text('No primary responds, and a switchover needs one.', '没有主节点响应，而切换需要主节点在线。'),
      text('Start the primary, or plan a failover.', '请启动主节点，或生成故障转移计划。'),
    )
  if (primary.sources.length === 0) return primary
  return noCandidate(
    text(
      `${primary.name} has a source of its own, which would not carry over.`,
      `${primary.name} 自身还有复制源，该复制源无法随之迁移。`,
    ),
    text(
      'If it is a leftover, remove it with STOP SLAVE and RESET SLAVE ALL.',
      '如果只是残留配置，请用 STOP SLAVE 和 RESET SLAVE ALL 清除。',
    ),
  )
}

/** Returns null if `to` does not respond. */
function select(cluster: ClusterSnapshot, { to }: VerbRequest, servers: readonly Server[]): Roles | Refusal | null {
  const primary = selectPrimary(cluster, servers)
  if ('code' in primary) return primary
  const chooseAnother = text(
    'Choose a replica of it with --to, or leave that out.',
    '请用 --to 选择它的一个副本，或省略该选项。',
  )
  if (to === primary.id)
    return noCandidate(text(`${primary.name} is already the primary.`, `${primary.name} 已经是主节点。`), chooseAnother)
  const replicas = replicasOf(primary, servers, membersOf(cluster))
  const isSound = (each: Replica): boolean =>
    whyIneligible(each, each) === null && isReplicating(each.channel) && errantGtids(each, primary).length === 0
  const candidate = to === undefined ? (replicas.find(isSound) ?? replicas[0]) : replicas.find(({ id }) => id === to)
  if (candidate !== undefined) return { primary, candidate, siblings: replicas.filter((each) => each !== candidate) }
  if (to === undefined)
    return noCandidate(
      text(`No replica of ${primary.name} responds.`, `${primary.name} 没有副本响应。`),
      text('Start one, or check the network.', '请启动一个副本，或检查网络。'),
    )
  if (!servers.some(({ id }) => id === to)) return null
  const name = memberName(cluster, to)
  return noCandidate(
    text(`${name} does not replicate directly from ${primary.name}.`, `${name} 并非直接从 ${primary.name} 复制。`),
    chooseAnother,
  )
}

const readPosition = async (context: MariadbContext, primary: Member): Promise<string> =>
  formatGtids(positionOf((await readState(context, primary)).server.gtid_binlog_pos))
const countBehind = async (context: MariadbContext, candidate: Member, position: string): Promise<number> =>
  countMissing(appliedBy(await readState(context, candidate)), positionOf(position))

export const readyText = ({ name }: Pick<Member, 'name'>): Condition<MariadbControl>['text'] =>
  text(`${name} replicates, has caught up, and may be promoted`, `${name} 正在复制、已追平，且可以被提升`)
export const LAGS = text(
  'Wait until it has caught up, or choose another replica with --to.',
  '请等待其追平，或用 --to 选择其他副本。',
)

const candidateReady = ({ primary, candidate }: Roles): Condition<MariadbControl> => ({
  code: 'candidate-ready',
  text: readyText(candidate),
  async check(context) {
    const { name } = candidate
    const state = await stateOrFail(context, candidate)
    const channel = channelOf(state, candidate)
    const reason = whyIneligible(candidate, state) ?? (await whyDiverged(context, candidate, primary))
    if (reason !== null) return reason
    if (!follows(channel, primary)) {
      const detail =
        channel?.Last_IO_Error ||
        channel?.Last_SQL_Error ||
        `Slave_IO_Running=${channel?.Slave_IO_Running}, Slave_SQL_Running=${channel?.Slave_SQL_Running}`
      return {
        message: text(
          `${name} does not replicate from ${primary.name}: ${detail}.`,
          `${name} 没有从 ${primary.name} 复制：${detail}。`,
        ),
        advice: text(
          'Repair its replication, or choose another replica with --to.',
          '请修复其复制，或用 --to 选择其他副本。',
        ),
      }
    }
    const position = await readPosition(context, primary)
    const behind = await retry(
      () => countBehind(context, candidate, position),
      (count) => count > 0,
      CATCH_UP,
    )
    if (behind === 0) return null
    return {
      message: text(`${name} lags: it lacks ${behind} of the transactions.`, `${name} 落后 ${behind} 个事务。`),
      advice: LAGS,
    }
  },
})

export const primaryReady = (
  primary: Member,
  read: (
    context: MariadbContext,
    member: Member,
  ) => Promise<{ readonly server: { readonly read_only: boolean } }> = stateOrFail,
): Condition<MariadbControl> => ({
  code: 'primary-ready',
  text: text(`${primary.name} is writable, and runs no long write`, `${primary.name} 可写，且没有耗时的写入`),
  async check(context) {
    const { name } = primary
    if ((await read(context, primary)).server.read_only)
      return {
        message: text(`${name} is read-only.`, `${name} 为只读。`),
        advice: text(
          'Find out why. If no other server has replaced it, run SET GLOBAL read_only = 0.',
          '请查明原因。如果没有其他服务器接替它，请运行 SET GLOBAL read_only = 0。',
        ),
      }
    const ids = await queryColumn(
      context.control(primary.id),
      `SELECT ID FROM information_schema.PROCESSLIST WHERE TIME >= ${LONG_WRITE_SECONDS} AND ${IS_WRITING} LIMIT 10`,
    )
    if (ids.length === 0) return null
    return {
      message: text(
        `read_only would wait for a long write on ${name}, and hold up all others: session ${ids.join(', ')}.`,
        `read_only 需要等待 ${name} 上耗时的写入，并会挡住其他写入：会话 ${ids.join(', ')}。`,
      ),
      advice: text('Wait until it has ended, or KILL it.', '请等待其结束，或将其 KILL。'),
    }
  },
})

function catchUp({ primary, candidate }: Roles): MariadbStep {
  let position: string | undefined
  return {
    id: 'catch-up',
    memberId: candidate.id,
    title: text(`Wait until ${candidate.name} has caught up`, `等待 ${candidate.name} 追平`),
    command: '',
    timeoutMs: 10_000,
    advice: LAGS,
    isDone: async (context) =>
      (await countBehind(context, candidate, (position ??= await readPosition(context, primary)))) === 0,
  }
}

const isDrained = async (context: MariadbContext, { primary, candidate }: Roles): Promise<boolean> =>
  (await countBehind(context, candidate, await readPosition(context, primary))) === 0

function drain(roles: Roles): MariadbStep {
  const { candidate } = roles
  return {
    id: 'drain',
    memberId: candidate.id,
    title: text(`Wait until ${candidate.name} has applied the last write`, `等待 ${candidate.name} 应用最后一次写入`),
    command: '',
    timeoutMs: WHILE_PAUSED_MS,
    // A privileged user may have written after the lock of an earlier console had lapsed.
    async send(context) {
      if (context.recall(DETACHED) !== undefined)
        await detach(candidate, semiSyncSettings(roles.primary)).undo?.(context)
    },
    isDone: (context) => isDrained(context, roles),
  }
}

async function guard(context: MariadbContext, roles: Roles, stepId: string): Promise<Explanation | null> {
  const { primary, candidate, siblings } = roles
  if (stepId === 'read-only') return whyReplaced(context, primary, [candidate, ...siblings])
  if (stepId === 'lock' || stepId === 'detach') return whyReplaced(context, primary, [candidate])
  if (stepId !== 'promote') return null
  const reason = await whyDiverged(context, candidate, primary)
  // The lock is asked last, so it was held when the position was read.
  if (reason !== null || ((await isDrained(context, roles)) && (await context.control(primary.id).holdsReadLock())))
    return reason
  return { message: text(`The lock on ${primary.name} was lost.`, `${primary.name} 上的锁已丢失。`), advice: REPLAN }
}

function procedureOf(
  cluster: ClusterSnapshot,
  roles: Roles,
  servers: readonly Server[],
  extras: Extras,
): Pick<Procedure<MariadbControl>, 'warnings' | 'conditions' | 'steps' | 'guard'> {
  const { primary, candidate, siblings } = roles
  const takeover = { candidate, siblings, address: addressOf(candidate, extras.seenAs) }
  const bystanders = membersOf(cluster).filter(({ id }) => id !== primary.id && id !== candidate.id)
  const hasEvents = movesScheduler(primary, extras)
  const optional = [
    ...(primary.server.rpl_semi_sync_master_enabled ? PRIVILEGES.semiSync : []),
    ...(hasEvents ? PRIVILEGES.events : []),
  ]
  const [open, forgetSource] = promote(candidate)
  return {
    warnings: [...carryOverWarnings(primary, candidate, extras), ...takeoverWarnings(takeover, bystanders, servers)],
    conditions: [
      primaryReady(primary),
      candidateReady(roles),
      permitted([
        [primary, [...PRIVILEGES.primary, ...optional]],
        [candidate, [...PRIVILEGES.candidate, ...optional]],
        ...siblings.map((each) => [each, PRIVILEGES.replica] as const),
      ]),
      replicationLogin(candidate, siblings, primary),
      ...readOnlyBinds(primary),
      bystandersRespond(bystanders),
    ],
    steps: endingAtSafePoint([
      ...protect(candidate),
      catchUp(roles),
      ...(hasEvents ? [stopEvents(primary)] : []),
      setReadOnly(primary, [candidate, ...siblings]),
      lock(primary),
      drain(roles),
      detach(candidate, semiSyncSettings(primary)),
      { ...open, resumesWrites: true },
      forgetSource,
      disconnect(primary),
      demote(primary, takeover, cluster.replicationUser ?? ''),
      ...siblings.map((each) => repoint(takeover, each)),
      ...(hasEvents ? [startEvents(candidate)] : []),
    ]),
    guard: (context, { id }) => guard(context, roles, id),
  }
}

/** The steps depend on the candidate's settings, so a plan for one that did not respond has none. */
export const silentCandidate = (name: string): Condition<MariadbControl> => ({
  code: 'candidate-ready',
  text: readyText({ name }),
  check() {
    throw new OperationError({
      message: text(`${name} does not respond.`, `${name} 没有响应。`),
      advice: text(
        'Bring it back and plan again, or choose another replica with --to.',
        '请恢复它后重新生成计划，或用 --to 选择其他副本。',
      ),
    })
  },
})

export const DESCRIPTION = {
  id: 'switchover',
  title: text('Switch over', '主备切换'),
  description: text('Makes a replica the primary, without losing a write.', '让一个副本成为主节点，且不丢失任何写入。'),
  risk: 'pauses-writes',
  inputs: { to: 'optional', maxPauseMs: 'optional' },
} as const satisfies VerbDescription

export const SWITCHOVER: Verb<MariadbControl, Facts> = {
  ...DESCRIPTION,
  whyNot: whyNoPromotion,
  async inspect(context, cluster, request) {
    const members = membersOf(cluster)
    const isPrimary = ({ id }: Member): boolean => primariesOf(cluster).some((each) => each.id === id)
    // The primary is read last, so that it has whatever its replicas have.
    const servers = [
      ...(await readServers(
        context,
        members.filter((each) => !isPrimary(each)),
      )),
      ...(await readServers(context, members.filter(isPrimary))),
    ]
    const roles = select(cluster, request, servers)
    return {
      servers,
      extras: roles === null || 'code' in roles ? null : await readExtras(context, roles.primary, roles.candidate),
    }
  },
  plan(cluster, request, { servers, extras }) {
    const roles = select(cluster, request, servers)
    if (roles !== null && 'code' in roles) return roles
    const memberId = roles?.candidate.id ?? request.to ?? ''
    const [name, old] = [memberName(cluster, memberId), namesOf(primariesOf(cluster))]
    const why = text(
      'Of the replicas that may be promoted, it is the furthest ahead.',
      '在可以提升的副本中，它的进度最靠前。',
    )
    return {
      summary: text(
        `${name} becomes the primary, and ${old} its replica.`,
        `${name} 将成为主节点，${old} 将成为其副本。`,
      ),
      candidate: { memberId, why: request.to === undefined ? why : null },
      // The candidate cannot be spared while it takes over.
      tolerates: { during: 0, after: cluster.derivation.margin.canLose },
      pause: { expectedMs: PAUSE_EXPECTED_MS },
      undo: text(`Switch over to ${old} again.`, `再切换回 ${old} 即可。`),
      ...(roles === null || extras === null
        ? { conditions: [silentCandidate(name)], steps: [] }
        : procedureOf(cluster, roles, servers, extras)),
    }
  },
}

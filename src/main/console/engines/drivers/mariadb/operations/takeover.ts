/** What switchover and failover share: promoting a replica, and making the others follow it. */
import type { Translations } from '../../../../../../contract/engines'
import type { Explanation } from '../../../../../../contract/plans'
import { bystandersCondition, silentAmong } from '../../../../operations/members'
import { OperationError, text, type Condition, type Step } from '../../../../operations/verb'
import { isReplicating } from '../channels'
import { formatGtids } from '../gtid'
import { quote, type MariadbContext, type MariadbControl } from './control'
import type { Address } from './layout'
import { channelOf, errantGtids, namesOf, readState, stateOrNull } from './state'
import type { Channel, CommonChannel, Member, Replica, Server, State } from './state'

export type MariadbStep = Step<MariadbControl>
export type Settings = Readonly<Record<string, string | boolean>>

export interface Takeover {
  readonly candidate: Replica
  /** Where the other servers reach the candidate. */
  readonly address: Address
  /** The other direct replicas that responded. */
  readonly siblings: readonly Replica[]
}

/** Short, because its undo comes before writes resume. */
const DETACH_TIMEOUT_MS = 3_000
const FOLLOW_TIMEOUT_MS = 20_000

/** Remembered once replication on the candidate may have been stopped. */
export const DETACHED = 'detached'
export const REPLAN = text('Check the cluster, and make a new plan.', '请检查集群，然后重新生成计划。')

/** Returns a statement such as STOP SLAVE for this channel. */
export const onChannel = (statement: string, { Connection_name: name }: Channel): string =>
  name === '' ? statement : `${statement} ${quote(name)}`

/** The values are flags, or were parsed as digits or keywords. */
export const setGlobal = (settings: Settings): string[] =>
  Object.entries(settings).map(
    ([name, value]) => `SET GLOBAL ${name} = ${typeof value === 'boolean' ? Number(value) : value}`,
  )

/** The options of CHANGE MASTER. It resets the heartbeat unless that is given. */
export const sourceOptions = ({ host, port }: Address, like: Channel): string[] => [
  `MASTER_HOST = ${quote(host)}`,
  `MASTER_PORT = ${port}`,
  `MASTER_USE_GTID = ${like.Using_Gtid === 'Current_Pos' ? 'current_pos' : 'slave_pos'}`,
  `MASTER_HEARTBEAT_PERIOD = ${like.Slave_heartbeat_period}`,
]

/** The IO thread runs before its source has accepted the position; the log file is known only afterwards. */
export const follows = (channel: CommonChannel | undefined, source: Member): boolean =>
  channel !== undefined &&
  isReplicating(channel) &&
  channel.Master_Server_Id === source.id &&
  channel.Master_Log_File !== ''

/** For `isDone`. Throws the channel's error, which the runner reports if the step times out. */
export function isFollowing(
  channel: CommonChannel | undefined,
  { candidate, address }: { readonly candidate: Member; readonly address: Address },
  isSent: boolean,
): boolean {
  if (follows(channel, candidate)) return true
  const isRepointed = channel?.Master_Host === address.host && channel.Master_Port === address.port
  const error = channel?.Last_IO_Error || channel?.Last_SQL_Error
  if (isSent && isRepointed && error) throw new Error(error)
  return false
}

/** Adds the semi-synchronous `settings` only now: with them, a replica's SQL thread would wait for acknowledgements. */
export function detach(candidate: Replica, settings: Settings): MariadbStep {
  const { id, name, channel } = candidate
  const pick = ({ server }: State): Settings =>
    Object.fromEntries(Object.entries(server).filter(([key]) => key in settings)) as Settings
  const statements = [onChannel('STOP SLAVE', channel), ...setGlobal(settings)]
  return {
    id: 'detach',
    memberId: id,
    title: text(`Stop replication on ${name}`, `停止 ${name} 的复制`),
    command: statements.join('\n'),
    timeoutMs: DETACH_TIMEOUT_MS,
    changesTopology: true,
    async send(context) {
      context.remember(DETACHED, id)
      await context.control(id).change(context, ...statements)
    },
    async isDone(context) {
      const state = await readState(context, candidate)
      const now = pick(state)
      return (
        state.sources.every((each) => each.Slave_IO_Running === 'No' && each.Slave_SQL_Running === 'No') &&
        Object.entries(settings).every(([key, value]) => now[key] === value)
      )
    },
    async undo(context) {
      await context.control(id).fenceEarlierSessions(context)
      if (isOpen(await readState(context, candidate))) throw new OperationError(secondPrimary(candidate))
      await context.control(id).change(context, ...setGlobal(pick(candidate)), onChannel('START SLAVE', channel))
    },
  }
}

const isOpen = ({ server, sources }: State): boolean => !server.read_only && !sources.some(isReplicating)

/** Many replicas are left writable, so `read_only` tells only if it was on. */
export const isPromoted = (planned: State, now: State): boolean =>
  isOpen(now) && (planned.server.read_only || now.sources.length === 0)

/** Clients that look for a writable server must not find a candidate that still lacks writes. */
export function protect(candidate: Replica): MariadbStep[] {
  const { id, name, server } = candidate
  const command = 'SET GLOBAL read_only = 1'
  const step: MariadbStep = {
    id: 'protect-candidate',
    memberId: id,
    title: text(`Make ${name} read-only until it is promoted`, `在提升之前将 ${name} 设为只读`),
    command,
    send: (context) => context.control(id).change(context, 'SET SESSION lock_wait_timeout = 5', command),
    isDone: async (context) => (await readState(context, candidate)).server.read_only,
    undo: (context) => context.control(id).change(context, 'SET GLOBAL read_only = 0'),
  }
  return server.read_only ? [] : [step]
}

export const secondPrimary = ({ name }: Member): Explanation => ({
  message: text(
    `${name} accepts writes now, so there would be two primaries.`,
    `${name} 现在已接受写入，这样会出现两个主节点。`,
  ),
  advice: text(
    'Decide which one stays the primary, and make the other its replica.',
    '请确定保留哪一个为主节点，并让另一个成为它的副本。',
  ),
})

export function promote(candidate: Replica): [promote: MariadbStep, forgetSource: MariadbStep] {
  const { id, name, channel } = candidate
  const [open, reset] = ['SET GLOBAL read_only = 0', `${onChannel('RESET SLAVE', channel)} ALL`]
  return [
    {
      id: 'promote',
      memberId: id,
      title: text(`Let ${name} accept writes`, `让 ${name} 接受写入`),
      command: open,
      isPointOfNoReturn: true,
      send: (context) => context.control(id).change(context, open),
      isDone: async (context) => isOpen(await readState(context, candidate)),
    },
    {
      id: 'forget-source',
      memberId: id,
      title: text(`Remove the source of ${name}`, `清除 ${name} 的复制源`),
      command: reset,
      send: (context) => context.control(id).change(context, reset),
      isDone: async (context) => (await readState(context, candidate)).sources.length === 0,
    },
  ]
}

export const followAdvice = ({ name }: Member): Translations =>
  text(
    `Read SHOW ALL SLAVES STATUS on ${name}, remove the cause, and continue the operation.`,
    `请查看 ${name} 上的 SHOW ALL SLAVES STATUS，排除原因后继续此操作。`,
  )

/** A replica keeps its login, TLS, delay and filters. One that was stopped is not started. */
export function repoint(takeover: Takeover, replica: Replica): MariadbStep {
  const { id, name, channel } = replica
  const { candidate, address } = takeover
  const wasStopped = channel.Slave_IO_Running === 'No' || channel.Slave_SQL_Running === 'No'
  const statements = [
    onChannel('STOP SLAVE', channel),
    `${onChannel('CHANGE MASTER', channel)} TO ${sourceOptions(address, channel).join(', ')}`,
    ...(wasStopped ? [] : [onChannel('START SLAVE', channel)]),
  ]
  let isSent = false
  return {
    id: `repoint-${id}`,
    memberId: id,
    title: text(`Point ${name} at ${candidate.name}`, `让 ${name} 从 ${candidate.name} 复制`),
    command: statements.join('\n'),
    isOptional: true,
    timeoutMs: FOLLOW_TIMEOUT_MS,
    advice: followAdvice(replica),
    async send(context) {
      isSent = true
      await context.control(id).change(context, ...statements)
    },
    async isDone(context) {
      const now = channelOf(await readState(context, replica), replica)
      return wasStopped
        ? now?.Master_Host === address.host && now.Master_Port === address.port
        : isFollowing(now, takeover, isSent)
    },
  }
}

/** The rolling restart may end after the last step. */
export const endingAtSafePoint = (steps: readonly MariadbStep[]): MariadbStep[] =>
  steps.map((step, i) => (i === steps.length - 1 ? { ...step, isSafePoint: true } : step))

export async function whyDiverged(
  context: MariadbContext,
  member: Member,
  source: Member,
): Promise<Explanation | null> {
  const errant = formatGtids(errantGtids(await readState(context, member), await readState(context, source)))
  if (errant === '') return null
  return {
    message: text(
      `${member.name} has writes of its own that ${source.name} lacks, up to GTID ${errant}.`,
      `${member.name} 上有 ${source.name} 所没有的本地写入，直至 GTID ${errant}。`,
    ),
    advice: text(
      `Read them with mariadb-binlog and repeat on ${source.name} what is needed. Then rebuild ${member.name} from a backup of ${source.name}.`,
      `请用 mariadb-binlog 读取这些写入，并在 ${source.name} 上重做需要的部分，然后用 ${source.name} 的备份重建 ${member.name}。`,
    ),
  }
}

export const bystandersRespond = (
  bystanders: readonly Member[],
  read: (context: MariadbContext, member: Member) => Promise<unknown> = stateOrNull,
): Condition<MariadbControl> => bystandersCondition((context) => silentAmong(bystanders, (each) => read(context, each)))

/** `bystanders` are all members but the old and the new primary; `servers` those that responded. */
export function takeoverWarnings(
  { candidate, address, siblings }: Takeover,
  bystanders: readonly Member[],
  servers: readonly Server[],
): Translations[] {
  const silent = namesOf(bystanders.filter(({ id }) => !servers.some((each) => each.id === id)))
  const stopped = namesOf(
    siblings.filter(({ channel }) => channel.Slave_IO_Running === 'No' || channel.Slave_SQL_Running === 'No'),
  )
  const writable = namesOf(siblings.filter(({ server }) => !server.read_only))
  const change = `STOP SLAVE; CHANGE MASTER TO ${sourceOptions(address, candidate.channel).slice(0, 3).join(', ')}; START SLAVE`
  return [
    text(
      `Quorate does not redirect clients: they, or their proxy, must find ${candidate.name}.`,
      `Quorate 不会重定向客户端：客户端或其代理需要自行找到 ${candidate.name}。`,
    ),
    text(
      'A restart forgets read_only and the other settings. Update the option files of the old and the new primary.',
      '重启后 read_only 等设置会丢失。请更新新旧主节点的配置文件。',
    ),
    ...(writable
      ? [
          text(
            `${writable} is a replica without read_only. Clients that look for a writable server may write there, and those writes reach no other.`,
            `${writable} 是未开启 read_only 的副本。寻找可写服务器的客户端可能写入它，而这些写入不会到达其他服务器。`,
          ),
        ]
      : []),
    ...(silent
      ? [
          text(
            `${silent} will not be repointed. Run there later: ${change}`,
            `${silent} 不会被重新指向。请稍后在其上运行：${change}`,
          ),
        ]
      : []),
    ...(stopped
      ? [
          text(
            `Replication on ${stopped} stays stopped. Run START SLAVE there when it may resume.`,
            `${stopped} 的复制将保持停止。可以恢复时，请在其上运行 START SLAVE。`,
          ),
        ]
      : []),
  ]
}

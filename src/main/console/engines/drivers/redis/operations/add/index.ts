/** Adds a replica, with or without Sentinel. The server may be running or stopped. */
import type { Refusal } from '#contract/operations'
import { t, type Translations } from '#core/base'
import { formatBytes } from '#core/observe'
import { shellQuote } from '#main/ssh/shell'
import type { AddHook, AddPart, Join } from '#console/operations/add/hook'
import { LISTENS } from '#console/operations/add/host'
import { startNewcomer } from '#console/operations/add/steps'
import { configFileOf } from '#console/operations/member-facts'
import { addressOf } from '#console/operations/repair/address'
import type { Target } from '#console/operations/repair/hook'
import { readHost } from '#console/operations/repair/host'
import { appendSetting, unknownConfiguration } from '#console/operations/repair/start-role'
import { HOST_TIMEOUT_MS, takesSpace } from '#console/operations/repair/steps'
import { responds } from '#console/operations/restart/readiness'
import { OperationError, type Condition, type Reason } from '#console/operations/verb'
import { numericField, type Fields } from '../../fields'
import { maxmemoryUsedBytes, versionOf } from '../../info'
import { readConfiguration, targetOf, type Configuration } from '../configuration'
import type { RedisContext, RedisControl } from '../control'
import { FACTS } from '../facts'
import { groupsOf } from '../group'
import { permitted, PROBES } from '../members'
import { dataBytesOf, findSource } from '../repair'
import { roleInCommand } from '../startup'
import { hasCaughtUp, whyFutile } from './copy'
import { whyFilesUnfit, whyNotEmpty } from './empty'
import { followStep, loginStep, readLogin } from './steps'

interface Facts {
  readonly isRunning: boolean
  readonly configuration: Configuration
  readonly source: readonly [host: string, port: string]
  /** The member whose replication login it gets; null if it needs none, or its file has one. */
  readonly loginFrom: string | null
  readonly bytes: number
}

const LIVE_SETTINGS = ['dir', 'dbfilename', 'appendfilename', 'appenddirname', 'appendonly', 'replica-read-only']
const BY_RELEASE = new Intl.Collator('en', { numeric: true })
const releaseOf = (info: Fields): string => versionOf(info).replace(/\.\d+$/, '')

const unfit = (message: Translations): Reason => ({
  message,
  advice: t`Correct the new server’s configuration or start command, and make a new plan.`,
})

/** Throws if it rejects the logins: what it holds is then unknown. */
async function readIfRunning(context: RedisContext, join: Join): Promise<Fields | null> {
  const { id } = join.member
  const { output } = await context.shell(id, `${LISTENS}\nlistens ${addressOf(join.cluster, id).port} || echo idle`)
  return /^idle$/m.test(output) ? null : context.control(id).info()
}

async function inspect(context: RedisContext, join: Join): Promise<Facts> {
  const { cluster, member, leader, service, usual } = join
  const [own, info] = [await readIfRunning(context, join), await context.control(leader.id).info()]
  const content = own && whyNotEmpty(member.name, own)
  if (content) throw new OperationError(content)
  const configFile = own ? own.get('config_file') : (configFileOf(join, FACTS.syntax) ?? usual.configFile)
  if (own && !configFile)
    throw new OperationError(unfit(t`${member.name} has no configuration file, so it would restart as a primary.`))
  if (!configFile) throw unknownConfiguration(join)
  const read = await readConfiguration(context, { ...join, service: { ...service, configFile } })
  const settings = { ...read.settings }
  for (const name of own ? LIVE_SETTINGS : []) {
    const value = await context.control(member.id).setting(name)
    if (value) settings[name] = value
  }
  if (!settings['dir']?.startsWith('/')) settings['dir'] = service.dataDir ?? usual.dataDir ?? ''
  // It throws while a refusal can still say why.
  targetOf(join, { file: read.file, settings })
  const servers = groupsOf(cluster)[0]?.servers.filter(({ id }) => responds(cluster.moment, id)) ?? []
  const modelId = (servers.find(({ id }) => id !== leader.id) ?? leader).id
  const needsLogin = !settings['masterauth'] && (await readLogin(context, modelId)).length > 0
  return {
    isRunning: own !== null,
    configuration: { file: read.file, settings },
    source: await findSource(context, join, servers, info),
    loginFrom: needsLogin ? modelId : null,
    bytes: dataBytesOf(info),
  }
}

function whyMisconfigured({ member: { name }, service }: Join, { settings }: Configuration): Reason | null {
  const isReplica = !/^no\s+one$/i.test(settings['replicaof'] ?? 'no one')
  if (isReplica || roleInCommand(service.start) !== null)
    return unfit(t`${name} already has replicaof in its configuration or start command.`)
  if (settings['cluster-enabled']?.toLowerCase() === 'yes') return unfit(t`${name} is configured for Redis Cluster.`)
  return settings['replica-read-only']?.toLowerCase() === 'no'
    ? unfit(t`${name} cannot be a read-only replica without ${'replica-read-only yes'}.`)
    : null
}

/** Compares the running server with the primary. */
async function whyUnlike(context: RedisContext, { member, leader }: Join): Promise<Reason | null> {
  const [own, primary] = [context.control(member.id), context.control(leader.id)]
  const [ownInfo, primaryInfo] = [await own.info(), await primary.info()]
  const [release, needed] = [releaseOf(ownInfo), releaseOf(primaryInfo)]
  if (BY_RELEASE.compare(release, needed) < 0)
    return {
      message: t`${member.name} runs version ${release}, which may not read the data of version ${needed}.`,
      advice: t`Upgrade the new server first.`,
    }
  if (Number((await own.setting('databases')) ?? Infinity) < Number(await primary.setting('databases')))
    return unfit(t`${member.name} has fewer databases than ${leader.name}.`)
  // A replica ignores its limit until it is promoted.
  const limitOf = (info: Fields): number => numericField(info, 'maxmemory') || Infinity
  const [limit, used] = [limitOf(ownInfo), maxmemoryUsedBytes(primaryInfo)]
  if (limit < Math.min(used, limitOf(primaryInfo)))
    return unfit(
      t`${member.name} has a maxmemory of ${formatBytes(limit)}, and ${leader.name} uses ${formatBytes(used)}. Once promoted, it would evict keys or reject writes.`,
    )
  const password = await primary.setting('requirepass')
  return password && ![password, null].includes(await own.setting('requirepass'))
    ? unfit(
        t`${member.name} lacks the requirepass of ${leader.name}, so it would expose the data or reject the clients.`,
      )
    : null
}

const emptyCondition = (join: Join, target: Target, isRunning: boolean): Condition<RedisControl> => ({
  code: 'target-empty',
  text: t`${join.member.name} holds no keys, functions or saved data, and has no replicas`,
  timeoutMs: HOST_TIMEOUT_MS,
  async check(context) {
    const own = await readIfRunning(context, join)
    if ((own !== null) !== isRunning)
      return { message: t`${join.member.name} was started or stopped since the plan was made.` }
    return (
      (own && whyNotEmpty(join.member.name, own)) ?? whyFilesUnfit(context, target, own?.get('aof_enabled') === '1')
    )
  },
})

/** A file that already holds a password exposes nothing new. */
const privateCondition = (target: Target, file: string): Condition<RedisControl> => ({
  code: 'file-private',
  text: t`Other users cannot read the password in ${file}`,
  timeoutMs: HOST_TIMEOUT_MS,
  async check(context) {
    const mode = await readHost(context, target, `stat -Lc %A ${shellQuote(file)}`)
    if (mode[7] !== 'r') return null
    return {
      message: t`Every user of ${target.service.host} may read ${file}.`,
      advice: t`Run there: chmod o-r ${shellQuote(file)}`,
    }
  },
})

const quoted = (value: string): string =>
  `"${value.replace(/["\\]|\p{Cc}/gu, (each) => `\\x${each.charCodeAt(0).toString(16).padStart(2, '0')}`)}"`

function plan(join: Join, facts: Facts): AddPart<RedisControl> | Refusal {
  const [{ member, leader }, { isRunning, configuration, source, loginFrom, bytes }] = [join, facts]
  const misconfigured = whyMisconfigured(join, configuration)
  if (misconfigured) return { code: 'conditions-not-met', ...misconfigured }
  const [target, { file, settings }] = [targetOf(join, configuration), configuration]
  const loginLines = async (context: RedisContext): Promise<string[]> =>
    loginFrom === null ? [] : (await readLogin(context, loginFrom)).map(([name, value]) => `${name} ${quoted(value)}`)
  const role = appendSetting<RedisControl>(target, 'save-role', file, [`replicaof ${source.join(' ')}`], loginLines)
  const start = startNewcomer<RedisControl>(join, target, {
    isUp: (context) =>
      context
        .control(member.id)
        .info()
        .then(Boolean, () => false),
  })
  const follow = followStep(join, target, source)
  // It receives a compressed snapshot, and may write a new AOF from that.
  const space = {
    ...takesSpace(target, (settings['appendonly'] === 'yes' ? 2 : 1) * bytes),
    isUpperBound: true,
  } as const
  const commands = [PROBES.replicaOf, PROBES.pause, PROBES.unpause, ...(loginFrom === null ? [] : [PROBES.configSet])]
  const whenRunning: Condition<RedisControl>[] = [
    {
      code: 'like-primary',
      text: t`Its version, databases and password suit the cluster`,
      check: (context) => whyUnlike(context, join),
    },
    permitted([[member, ...commands]]),
  ]
  return {
    summary: t`${member.name} becomes a replica of ${leader.name}, and copies about ${formatBytes(bytes)}.`,
    undo: t`Until the primary has admitted the replica, a rollback leaves the server as it was. If it then cannot load its copy, it is stopped with: ${join.service.stop}.`,
    warnings: loginFrom === null ? [] : [t`The replication password will be saved in ${file} on ${join.service.host}.`],
    conditions: [
      emptyCondition(join, target, isRunning),
      ...(isRunning ? whenRunning : []),
      ...role.conditions,
      ...(loginFrom !== null && !settings['requirepass'] ? [privateCondition(target, file)] : []),
    ],
    steps: [
      ...(isRunning ? [] : [start]),
      ...(loginFrom === null ? [] : [loginStep(join, loginFrom)]),
      {
        ...follow,
        effects: [space],
        async send(context) {
          const unlike = await whyUnlike(context, join)
          if (unlike !== null) throw new OperationError(unlike, { hadNoEffect: true })
          await follow.send?.(context)
        },
      },
      // Before REPLICAOF, a restart with this line would erase whatever had been written meanwhile.
      ...role.steps,
    ],
    files: { dataDir: target.directory, configFile: file },
    hasCaughtUp: (context) => hasCaughtUp(context, join),
    futility: { target, why: (context) => whyFutile(context, join, target) },
  }
}

export const addHook: AddHook<RedisControl, Facts> = {
  inputs: { dataDir: 'optional' },
  whyNot: (cluster) =>
    groupsOf(cluster)[0]?.mode === 'cluster'
      ? {
          message: t`Quorate does not add nodes to a Redis Cluster.`,
          advice: t`Use \`redis-cli --cluster add-node NEW EXISTING --cluster-slave\`.`,
        }
      : null,
  inContainer: (leaderHost) => t`Its command needs \`--replicaof ${leaderHost} PORT\`, and any \`--masterauth\`.`,
  inspect,
  plan,
}

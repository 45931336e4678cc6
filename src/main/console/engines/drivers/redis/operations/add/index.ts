/** Adds a replica, with or without Sentinel. The server may be running or stopped. */
import { t, type Translations } from '#core/base'
import { formatBytes } from '#core/observe'
import { shellQuote } from '#main/ssh/shell'
import type { Sheet } from '#console/engines/readiness'
import type { AddHook, AddPart, Join } from '#console/operations/add/hook'
import { isListening } from '#console/operations/add/host'
import { startNewcomer } from '#console/operations/add/steps'
import { configFileOf } from '#console/operations/member-facts'
import type { Target } from '#console/operations/repair/hook'
import { readHost } from '#console/operations/repair/host'
import { appendSetting, unknownConfiguration } from '#console/operations/repair/start-role'
import { HOST_TIMEOUT_MS, takesSpace } from '#console/operations/repair/steps'
import { responds } from '#console/operations/restart/readiness'
import { OperationError, type Condition, type Reason } from '#console/operations/verb'
import type { Fields } from '../../fields'
import { readConfiguration, targetOf, type Configuration } from '../configuration'
import type { RedisContext, RedisControl } from '../control'
import { FACTS } from '../facts'
import { groupsOf } from '../group'
import { permitted, PROBES } from '../members'
import { dataBytesOf, findSource } from '../repair'
import { roleInCommand } from '../startup'
import { whyFilesUnfit, whyNotEmpty } from './empty'
import { hasCaughtUp, whyFutile } from './first-sync'
import { foresee } from './foreseen'
import { followStep, loginStep, readLogin } from './steps'

interface Facts {
  readonly isRunning: boolean
  readonly configuration: Configuration
  readonly source: readonly [host: string, port: string]
  /** The member whose replication login it gets; null if it needs none, or its file has one. */
  readonly loginFrom: string | null
  readonly bytes: number
}

const LIVE_SETTINGS = ['dir', 'dbfilename', 'appendfilename', 'appenddirname', 'appendonly']

const unfit = (message: Translations): Reason => ({
  message,
  advice: t`Correct the new server’s configuration or start command, and make a new plan.`,
})

/** Throws if it rejects the logins: what it holds is then unknown. */
const readIfRunning = async (context: RedisContext, join: Join): Promise<Fields | null> =>
  (await isListening(context, join)) ? context.control(join.member.id).info() : null

const readFile = (context: RedisContext, join: Join, configFile: string): Promise<Configuration> =>
  readConfiguration(context, { ...join, service: { ...join.service, configFile } })

async function inspect(context: RedisContext, join: Join): Promise<Facts> {
  const { cluster, member, leader, service, usual } = join
  const [own, info] = [await readIfRunning(context, join), await context.control(leader.id).info()]
  const configFile = own ? own.get('config_file') : (configFileOf(join, FACTS.syntax) ?? usual.configFile)
  if (own && !configFile)
    throw new OperationError(unfit(t`${member.name} has no configuration file, so it would restart as a primary.`))
  if (!configFile) throw unknownConfiguration(join)
  const read = await readFile(context, join, configFile)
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
  const isNode = settings['cluster-enabled']?.toLowerCase() === 'yes'
  return isNode ? unfit(t`${name} is configured for Redis Cluster.`) : null
}

const configuredCondition = (join: Join, file: string): Condition<RedisControl> => ({
  code: 'configured-as-standalone',
  text: t`${file} makes ${join.member.name} neither a replica nor a node of a Redis Cluster`,
  timeoutMs: HOST_TIMEOUT_MS,
  check: async (context) => whyMisconfigured(join, await readFile(context, join, file)),
})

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

function plan(join: Join, facts: Facts): AddPart<RedisControl, Sheet> {
  const [{ member, leader }, { isRunning, configuration, source, loginFrom, bytes }] = [join, facts]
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
  // It receives a compressed snapshot, and may write a new AOF from that.
  const space = {
    ...takesSpace(target, (settings['appendonly'] === 'yes' ? 2 : 1) * bytes),
    isUpperBound: true,
  } as const
  const commands = [PROBES.replicaOf, PROBES.pause, PROBES.unpause, ...(loginFrom === null ? [] : [PROBES.configSet])]
  return {
    summary: t`${member.name} becomes a replica of ${leader.name}, and copies about ${formatBytes(bytes)}.`,
    undo: t`Until the primary has admitted the replica, a rollback leaves the server as it was. If it then cannot load its copy, it is stopped with: ${join.service.stop}.`,
    warnings: loginFrom === null ? [] : [t`The replication password will be saved in ${file} on ${join.service.host}.`],
    conditions: [
      emptyCondition(join, target, isRunning),
      configuredCondition(join, file),
      ...(isRunning ? [permitted([[member, ...commands]])] : []),
      ...role.conditions,
      ...(loginFrom !== null && !settings['requirepass'] ? [privateCondition(target, file)] : []),
    ],
    steps: [
      ...(isRunning ? [] : [start]),
      ...(loginFrom === null ? [] : [loginStep(join, loginFrom)]),
      // By now, a server that was stopped can be read.
      { ...followStep(join, target, source), effects: [space], rechecks: [] },
      // Before REPLICAOF, a restart with this line would erase whatever had been written meanwhile.
      ...role.steps,
    ],
    foresee: (context, joined) => foresee(context, join, { file, getsLogin: loginFrom !== null }, joined),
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

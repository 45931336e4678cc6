/** Adds a replica. Patroni copies by itself, so its configuration is checked, and then it is started and watched. */
import { isDeepStrictEqual } from 'node:util'
import { remedy, t, TextError, truncate, type Translations } from '#core/base'
import type { AddHook, AddPart, Join } from '#console/operations/add/hook'
import { logLines, quotingLog } from '#console/operations/add/log'
import { startNewcomer } from '#console/operations/add/steps'
import { configFileOf } from '#console/operations/member-facts'
import { addressOf } from '#console/operations/repair/address'
import type { Target } from '#console/operations/repair/hook'
import { changeHost, directoryOf, fieldsOf, readHost } from '#console/operations/repair/host'
import { reportCopied } from '#console/operations/repair/job'
import { HOST_TIMEOUT_MS, provenCondition, takesSpace } from '#console/operations/repair/steps'
import { OperationError, type Condition, type Reason } from '#console/operations/verb'
import {
  CLAIM,
  discardCopy,
  emptyCondition,
  newTarget,
  removeWork,
  type Site,
} from '#console/engines/drivers/postgres/operations/add/directory'
import { copyOf, withRules } from '#console/engines/drivers/postgres/operations/add/foreseen'
import type { Sheet } from '#console/engines/readiness'
import { copySize, type Sizes } from '#console/engines/drivers/postgres/operations/repair/basebackup'
import { identifyLeader, readLeaderSizes } from '../basebackup'
import type { PatroniContext, PatroniControl } from '../control'
import { FACTS } from '../facts'
import { inspectTopology, keepsUp, leaderUnchanged, leads, membersOf, readStatuses, type Topology } from '../members'
import { portOf, readConfiguration, SAME_STORE, whyOtherStore, type Configuration } from './configuration'

interface Facts {
  readonly file: string
  readonly own: Configuration
  /** That of a member; null if none could be read. */
  readonly model: Configuration | null
  readonly site: Site
  readonly topology: Topology
  readonly sizes: Sizes | null
}

const PORTS = { api: 8008, database: 5432 }
/** A copy may wait for a checkpoint without writing anything, but not time and again. */
const ATTEMPTS_MAX = 3
const PROGRESS = `sleep 1; echo "size=$(du -sk "$dir" | cut -f1)"
echo "copier=$(grep -alF -- "--pgdata=" $(grep -lx pg_basebackup /proc/[0-9]*/comm | sed 's/comm$/cmdline/') /dev/null | head -n 1)"`

const unfit = (message: Translations): Reason => ({
  message,
  advice: t`Correct the new member’s configuration, and make a new plan.`,
})

const targetOf = (join: Join, { file, own, site }: Pick<Facts, 'file' | 'own' | 'site'>): Target =>
  newTarget(
    { ...join, service: { ...join.service, configFile: file, ...(own.binDir && { binDir: own.binDir }) } },
    site,
  )

/** Without a file of its own in the settings, a member's is looked for where the newcomer has its. */
async function readModel(context: PatroniContext, { cluster, member }: Join, file: string, scope: string) {
  for (const other of membersOf(cluster)) {
    const service = cluster.services[other.id]
    if (other.id === member.id || service === undefined) continue
    const path = configFileOf({ member: other, service }, FACTS.syntax) ?? file
    const found = await readConfiguration(context, other.id, path).catch(() => null)
    if (found?.scope === scope && found.name === other.name) return found
  }
  return null
}

async function inspect(context: PatroniContext, join: Join): Promise<Facts> {
  const { cluster, member, service, usual } = join
  const members = {
    ...cluster,
    moment: { ...cluster.moment, expected: cluster.moment.expected.filter(({ id }) => id !== member.id) },
  }
  const file = configFileOf(join, FACTS.syntax) ?? usual.configFile
  const own = file === undefined ? null : await readConfiguration(context, member.id, file)
  if (file === undefined || own === null)
    throw new OperationError({
      message: t`Patroni’s configuration on ${service.host} is unknown or cannot be read.`,
      advice: t`Specify its file with ${remedy.flag('--config-file')}. The SSH user must be able to read it, directly or with sudo -n.`,
    })
  const { topology, statuses } = await inspectTopology(context, members)
  const status = statuses.get(topology.leader.id)
  const [scope = '', systemId] = [status?.patroni.scope, status?.database_system_identifier]
  if (!systemId) throw new TextError(t`${topology.leader.name} is not responding.`)
  if (!own.dataDir.startsWith('/'))
    throw new OperationError(unfit(t`${file} has no absolute path in postgresql.data_dir.`))
  const site = {
    directory: directoryOf(join, own.dataDir),
    ports: [Number(addressOf(cluster, member.id).port), portOf(own.database, PORTS.database)],
    systemId,
    major: Math.floor((status?.server_version ?? 0) / 10_000),
  }
  const [model, sizes] = await Promise.all([readModel(context, join, file, scope), readLeaderSizes(context, join)])
  return { file, own, model, site, topology, sizes }
}

async function whyMisconfigured(
  context: PatroniContext,
  { cluster, member }: Join,
  { file, own, topology }: Facts,
): Promise<Reason | null> {
  if (!isDeepStrictEqual(await readConfiguration(context, member.id, file), own))
    return { message: t`${file} has changed since the plan was made.` }
  const [control, { port }] = [context.control(topology.leader.id), addressOf(cluster, member.id)]
  const [{ scope }, { members }] = [(await control.status()).patroni, await control.cluster()]
  if (own.scope !== scope) return unfit(t`${file} has the scope "${own.scope}", but the cluster’s is "${scope}".`)
  if (own.name === '' || [...members, ...membersOf(cluster)].some(({ name }) => name === own.name))
    return unfit(t`${file} must give the member a name that no other has, but has "${own.name}".`)
  return portOf(own.api, PORTS.api) === Number(port)
    ? null
    : unfit(t`${file} has the REST API on ${own.api}, not on port ${port}.`)
}

async function whyNotAdmitted(
  context: PatroniContext,
  target: Target,
  { file, site, topology }: Facts,
): Promise<Reason | null> {
  const output = await identifyLeader(context, target, file)
  if (output.includes(`${site.systemId}|`)) return null
  const [{ name }, reason] = [topology.leader, truncate(output.replace(/\s+/g, ' ').trim(), 300)]
  return {
    message: t`${target.service.host} cannot replicate from ${name}: ${reason}`,
    advice: t`Check pg_hba.conf on ${name}, and postgresql.authentication.replication in ${file}.`,
  }
}

/** Quotes the last error of the log, if the host settings lead to one. */
async function lastError(context: PatroniContext, target: Target): Promise<Reason | null> {
  const message = quotingLog((await logLines(context, target)).findLast((line) => /error:|FATAL|CRITICAL/.test(line)))
  return message ? { message } : null
}

/** Returns the check to repeat. A copy advances while it outgrows every earlier attempt. */
function catchingUp(
  join: Join,
  target: Target,
  { own, site, topology, sizes }: Facts,
): AddPart<PatroniControl>['hasCaughtUp'] {
  const member = { id: join.member.id, name: own.name }
  const attempts = new Set<string>()
  let [largestKb, replayed] = [0, 0n]
  return async (context) => {
    const statuses = await readStatuses(context, [
      topology.leader,
      ...topology.standbys.filter((each) => each.isStreaming),
      member,
    ])
    const [status, leading] = [
      statuses.get(member.id),
      [...statuses].find(([id, each]) => id !== member.id && leads(each))?.[1],
    ]
    if (status === undefined) throw new TextError(t`${member.name} is not responding.`)
    if ((status.database_system_identifier ?? site.systemId) !== site.systemId)
      throw new OperationError({
        message: t`${member.name} has bootstrapped another cluster.`,
        advice: t`Correct its store, remove the keys that it has written there, and empty its data directory.`,
      })
    if (leading && (await keepsUp(context, statuses, leading, member))) return true
    const { size, copier } = fieldsOf(await readHost(context, target, PROGRESS))
    const position = status.xlog?.replayed_location ?? 0n
    if (copier) attempts.add(copier)
    if (status.state === 'creating replica' && sizes) reportCopied(context, Number(size) * 1_024, copySize(sizes).bytes)
    // Patroni reports `creating replica` while every attempt fails, so its state is no sign of progress.
    const hasAdvanced = Number(size) > largestKb || position > replayed
    largestKb = Math.max(largestKb, Number(size) || 0)
    if (position > replayed) replayed = position
    if (hasAdvanced || (copier && attempts.size <= ATTEMPTS_MAX)) return false
    throw new TextError(t`${member.name} is not replicating. Patroni reports: ${status.state}.`)
  }
}

function plan(join: Join, facts: Facts): AddPart<PatroniControl, Sheet> {
  const [{ member, leader }, { file, own, model, site, topology, sizes }] = [join, facts]
  const target = targetOf(join, facts)
  const isBare = `[ -z "$(ls -A "$dir" 2>/dev/null)" ] || fail "Patroni cannot copy into $dir while it holds $(ls -A "$dir" | head -n 1)."`
  const conditions: Condition<PatroniControl>[] = [
    {
      code: 'configuration-unchanged',
      text: t`${file} has the cluster’s scope, and the unused name ${own.name}`,
      timeoutMs: HOST_TIMEOUT_MS,
      check: (context) => whyMisconfigured(context, join, facts),
    },
    {
      code: 'not-paused',
      text: t`Patroni is not paused`,
      check: async (context) =>
        (await context.control(topology.leader.id).status()).pause
          ? { message: t`Patroni is paused, so it would not start PostgreSQL.`, advice: t`Resume Patroni first.` }
          : null,
    },
    {
      code: SAME_STORE,
      text: t`${own.name} uses the cluster’s store`,
      canWaive: true,
      check: () => whyOtherStore(own, model),
    },
    {
      code: 'directory-empties',
      text: t`Patroni can copy into ${site.directory}`,
      timeoutMs: HOST_TIMEOUT_MS,
      check: (context) => readHost(context, target, isBare).then(() => null),
    },
    {
      code: 'replication-admitted',
      text: t`${leader.name} admits replication from ${join.service.host}`,
      timeoutMs: HOST_TIMEOUT_MS,
      check: (context) => whyNotAdmitted(context, target, facts),
    },
  ]
  const start = startNewcomer<PatroniControl>(join, target, {
    isUp: (context) =>
      context
        .control(member.id)
        .status()
        .then(Boolean, () => false),
    prepare: (context) => changeHost(context, target, CLAIM),
    discard: (context) => discardCopy(context, target, site).then(() => removeWork(context, target)),
    effects: sizes ? [takesSpace(target, copySize(sizes).bytes)] : [],
  })
  return {
    summary: t`Patroni starts on ${join.service.host} as ${own.name}, copies ${leader.name} into ${site.directory}, and becomes a replica.`,
    undo: t`Until the replica has caught up, a rollback stops it, and removes its copy. Patroni drops its slot.`,
    warnings: sizes ? [] : [t`Without a database login, Quorate cannot tell whether the copy fits on its volume.`],
    conditions: [emptyCondition(target, site), provenCondition(target), leaderUnchanged(topology), ...conditions],
    steps: [start],
    isJudgedLast: true,
    async foresee(context, members) {
      const given = { cluster_name: own.scope, 'standby name': own.name, 'tags.nofailover': String(own.isExcluded) }
      const sheet = copyOf(members.leader.sheet, own.settings, given)
      const foreseen = await withRules(context, sheet, own.rules, members, model?.dataDir ?? site.directory)
      return { ...foreseen, ...(own.isExcluded && { ineligible: { reason: 'tag', setting: 'nofailover' } }) }
    },
    files: { configFile: file },
    hasCaughtUp: catchingUp(join, target, facts),
    whyStalled: async (context) => (await whyNotAdmitted(context, target, facts)) ?? lastError(context, target),
    cleanUp: (context) => removeWork(context, target),
  }
}

export const addHook: AddHook<PatroniControl, Facts> = {
  inContainer: () => t`It needs the same scope and store, and its own PATRONI_NAME and connect addresses.`,
  inspect,
  plan,
}

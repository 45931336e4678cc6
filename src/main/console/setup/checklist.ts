/** What Quorate can see of a cluster and do to it, and what each missing item would add. */
import { isControlled, type Service } from '#contract/operation-settings'
import type { ChecklistItem, SetupOptionId } from '#contract/setup'
import { asSentence, isKubernetesAddress, joined, listed, mapText, t, textOf, type Translations } from '#core/base'
import type { ExpectedMember } from '#core/observation'
import type { Attachment } from '../engines/attach/attachment'
import { itemOf, offersFor } from './options'
import { setupOf, type Needs } from './session'
import { unreadLogs } from './verified-logs'
import { absentPaths } from './verified-paths'

type Status = Pick<ChecklistItem, 'state' | 'text' | 'blocksRepairs'>

const NAMES_MAX = 5
const REASONS_MAX = 3
const PASSWORD_MISSING: Status = { state: 'partial', text: t`The password is unavailable. Enter it again.` }

const PASSWORD_LOCKED: Status = { state: 'partial', text: t`The saved passwords are locked.` }

const namesOf = (members: readonly ExpectedMember[]): Translations =>
  listed([...members.slice(0, NAMES_MAX).map(({ name }) => name), ...(members.length > NAMES_MAX ? ['…'] : [])])

async function membersStatus({ engine, observed, target, secretsHeld }: Attachment): Promise<Status> {
  if (target === null) return secretsHeld === 'locked' ? PASSWORD_LOCKED : PASSWORD_MISSING
  const { expected, observations } = observed.moment()
  const silent = expected.filter(
    ({ id }) => !observations.some((each) => each.nodeId === id && each.reachability === 'ok'),
  )
  if (silent.length > 0) return { state: 'partial', text: t`Quorate cannot poll ${namesOf(silent)}.` }
  const setup = await setupOf(engine)
  const presumed = new Set(observations.flatMap((each) => setup?.presumedMembers?.(each) ?? []))
  return presumed.size > 0
    ? { state: 'partial', text: t`These possible members are not monitored: ${listed([...presumed])}.` }
    : { state: 'done', text: t`Monitoring ${namesOf(expected)}.` }
}

function databaseStatus({ record, secretsHeld }: Attachment): Status {
  const user = record.target.dbAuth?.user
  if (user === undefined)
    return { state: 'missing', text: t`Set this up to let Quorate show sessions, locks and the database’s settings.` }
  if (secretsHeld === 'locked') return PASSWORD_LOCKED
  return secretsHeld === 'missing' ? PASSWORD_MISSING : { state: 'done', text: t`Logs in as ${user}.` }
}

/** A text may end with a command, which has no full stop unless more follows. */
const inSentences = (texts: readonly Translations[]): Translations =>
  joined(...texts.map((text, at) => (at < texts.length - 1 ? mapText(text, asSentence) : text)))

/** Says each reason once, with the members that share it. */
function reasonsOf(
  { observed }: Attachment,
  found: readonly { readonly memberId: string; readonly reason: Translations }[],
  lead: (names: Translations) => Translations,
): Translations[] {
  const groups = [...Map.groupBy(found, ({ reason }) => reason.en).values()]
  const members = (some: typeof found) =>
    observed.expected.filter(({ id }) => some.some((each) => each.memberId === id))
  const shown = groups.slice(0, REASONS_MAX).flatMap((alike) => alike[0]?.reason ?? [])
  return found.length === 0 ? [] : [inSentences([lead(namesOf(members(found))), ...shown])]
}

/** Done only if no member is `lacking` it, and its verification has found no `faults`. */
function hostStatus(
  { observed }: Attachment,
  lacking: readonly ExpectedMember[],
  faults: readonly Translations[],
  texts: { readonly done: Translations; readonly wouldAdd: Translations },
): Status {
  if (lacking.length > 0 && lacking.length === observed.expected.length)
    return { state: 'missing', text: texts.wouldAdd }
  const missing = lacking.length > 0 ? [t`Missing for ${namesOf(lacking)}.`, texts.wouldAdd] : []
  return missing.length + faults.length === 0
    ? { state: 'done', text: texts.done }
    : { state: 'partial', text: inSentences([...missing, ...faults]) }
}

const hasLogs = ({ daemon, unit, container, logFiles }: Service): boolean =>
  (daemon ?? unit ?? container ?? logFiles?.[0]) !== undefined

async function logsStatus(needs: Needs, attachment: Attachment, isInPods: boolean): Promise<Status> {
  const { info, observed } = attachment
  const serviceOf = (id: string): Service | null => needs.hosts.members.serviceOf(info.id, id)
  const placedIds = observed.expected.flatMap(({ id }) => (isInPods || serviceOf(id) !== null ? id : []))
  const unread = await unreadLogs(needs, attachment, placedIds)
  const lacking = observed.expected.filter(({ id }) => {
    const service = serviceOf(id)
    return !isInPods && (service === null || (!hasLogs(service) && unread.some(({ memberId }) => memberId === id)))
  })
  const faulty = unread.filter(({ memberId }) => !lacking.some(({ id }) => id === memberId))
  const faults = reasonsOf(attachment, faulty, (names) => t`The current log of ${names} was not read.`)
  return hostStatus(attachment, lacking, faults, {
    done: isInPods ? t`Read from the pods.` : t`The current log of every member was read.`,
    wouldAdd: t`Set this up to let Quorate show the causes of incidents, and exact counts of lost writes.`,
  })
}

async function commandsStatus({ hosts, operations }: Needs, attachment: Attachment): Promise<Status> {
  const { info, observed } = attachment
  const lacking = observed.expected.filter(({ id }) => {
    const service = hosts.members.serviceOf(info.id, id)
    return service === null || !isControlled(service)
  })
  const { obstacles, whyNotOffered } = await operations.rehearseRepairs(info.id)
  const [refused, unchecked] = [true, false].map((is) => obstacles.filter(({ isRefusal }) => isRefusal === is))
  const checks = hosts.members
    .inCluster(info.id)
    .filter(({ nodeId }) => observed.expected.some(({ id }) => id === nodeId))
    .map(async ({ nodeId, service }) => {
      const reasons = await hosts.processes.inTurn(service.host, () => absentPaths(hosts.members, service))
      return reasons.map((reason) => ({ memberId: nodeId, reason }))
    })
  const absent = (await Promise.all(checks)).flat()
  const faults = [
    ...reasonsOf(attachment, absent, (names) => t`The host access settings of ${names} are wrong.`),
    ...reasonsOf(attachment, refused ?? [], (names) => t`A repair of ${names} would be refused.`),
    ...reasonsOf(attachment, unchecked ?? [], (names) => t`Quorate could not check whether it can repair ${names}.`),
  ]
  const status = hostStatus(attachment, lacking, faults, {
    done: joined(t`Set up for every member.`, whyNotOffered && t`Rejoin is not offered: ${whyNotOffered}`),
    wouldAdd: t`Set this up to let operations stop, start and repair members.`,
  })
  const isBlocked = absent.length > 0 || obstacles.some(({ isRefusal }) => isRefusal)
  return status.state === 'partial' && isBlocked ? { ...status, blocksRepairs: true } : status
}

async function operationsStatus({ operations }: Needs, { info, record, engine }: Attachment): Promise<Status> {
  const { mode, operatorUser, lacksSecret, isLocked } = operations.settings.settings(info.id)
  if (mode !== 'operate')
    return { state: 'off', text: t`Set this up to allow switchovers, restarts and repairs, each previewed as a plan.` }
  if (isLocked) return PASSWORD_LOCKED
  if (lacksSecret) return PASSWORD_MISSING
  const user = record.target.auth?.user
  if (operatorUser === null && user !== undefined)
    return {
      state: 'partial',
      text: t`Operations are allowed, but they use the monitoring login ${user}, which may lack the required privileges.`,
    }
  const allowed = operatorUser === null ? t`Allowed.` : t`Allowed, using the login ${operatorUser}.`
  return { state: 'done', text: joined(allowed, (await setupOf(engine))?.operationsNote) }
}

function canaryStatus({ engines }: Needs, clusterId: string): Status | null {
  const status = engines.canaries.handlers['canary.status']({ clusterId })
  if (!status.ok) return null
  const { isOn, result, target } = status.value
  if (!isOn)
    return {
      state: 'off',
      text: t`Set this up to confirm with a test write that writes succeed, even when the cluster is idle.`,
    }
  return result?.outcome === 'failed'
    ? { state: 'partial', text: t`The canary cannot write: ${mapText(textOf(result, 'error'), asSentence)}` }
    : { state: 'done', text: t`Writes to ${target}.` }
}

async function storeStatus({ engines: { dependencies } }: Needs, clusterId: string): Promise<Status | null> {
  if (!(await dependencies.needsStore(clusterId))) return null
  return dependencies.dependencyOf(clusterId) === null
    ? {
        state: 'missing',
        text: t`Set this up to let Quorate show the true fault tolerance, and explain outages caused by the coordination store.`,
      }
    : { state: 'done', text: t`Attached, and included in the fault tolerance calculation.` }
}

/** Empty unless the cluster is attached. Items that do not apply to it are left out. */
export async function checklistOf(
  needs: Needs,
  clusterId: string,
  applied?: ReadonlySet<SetupOptionId>,
): Promise<ChecklistItem[]> {
  const attachment = needs.engines.engines.attachment(clusterId)
  if (attachment === undefined) return []
  const isInPods = isKubernetesAddress(attachment.record.target.via)
  // The members name their files while their logs are checked, and the check of repairs needs those.
  const logs = await logsStatus(needs, attachment, isInPods)
  const items = [
    ['members', t`Members`, await membersStatus(attachment)],
    ['database', t`Database login`, attachment.engine.takesDbAuth ? databaseStatus(attachment) : null],
    ['store', t`Coordination store`, await storeStatus(needs, clusterId)],
    ['logs', t`Logs`, logs],
    ['commands', t`Host commands`, isInPods ? null : await commandsStatus(needs, attachment)],
    ['operations', t`Operations`, await operationsStatus(needs, attachment)],
    ['canary', t`Canary`, canaryStatus(needs, clusterId)],
  ] as const
  return [
    ...items.flatMap(([id, title, status]) => (status === null ? [] : { id, title, ...status })),
    ...(await offersFor(needs, clusterId, applied)).map(itemOf),
  ]
}

/** What Quorate can see of a cluster and do to it, and what each missing item would add. */
import { isControlled, type Service } from '#contract/operation-settings'
import type { ChecklistItem, SetupOptionId } from '#contract/setup'
import { asSentence, isKubernetesAddress, joined, listed, mapText, t, textOf, type Translations } from '#core/base'
import type { ExpectedMember } from '#core/observation'
import type { Attachment } from '../engines/attach/attachment'
import { itemOf, offersFor } from './options'
import { setupOf, type Needs } from './session'

type Status = Pick<ChecklistItem, 'state' | 'text'>

const NAMES_MAX = 5
const PASSWORD_MISSING: Status = { state: 'partial', text: t`The password was not stored. Enter it again.` }

const namesOf = (members: readonly ExpectedMember[]): Translations =>
  listed([...members.slice(0, NAMES_MAX).map(({ name }) => name), ...(members.length > NAMES_MAX ? ['…'] : [])])

async function membersStatus({ engine, observed, target }: Attachment): Promise<Status> {
  if (target === null) return PASSWORD_MISSING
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
  return secretsHeld === 'missing' ? PASSWORD_MISSING : { state: 'done', text: t`Logs in as ${user}.` }
}

function hostStatus(
  { hosts }: Needs,
  { info, observed }: Attachment,
  has: (service: Service) => boolean,
  wouldAdd: Translations,
): Status {
  const lacking = observed.expected.filter(({ id }) => {
    const service = hosts.members.serviceOf(info.id, id)
    return service === null || !has(service)
  })
  if (lacking.length === 0) return { state: 'done', text: t`Set up for every member.` }
  return lacking.length === observed.expected.length
    ? { state: 'missing', text: wouldAdd }
    : { state: 'partial', text: joined(t`Missing for ${namesOf(lacking)}.`, wouldAdd) }
}

async function operationsStatus({ operations }: Needs, { info, record, engine }: Attachment): Promise<Status> {
  const { mode, operatorUser, lacksSecret } = operations.settings.settings(info.id)
  if (mode !== 'operate')
    return { state: 'off', text: t`Set this up to allow switchovers, restarts and repairs, each previewed as a plan.` }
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

const hasLogs = ({ daemon, unit, container, logFiles }: Service): boolean =>
  (daemon ?? unit ?? container ?? logFiles?.[0]) !== undefined

/** Empty unless the cluster is attached. Items that do not apply to it are left out. */
export async function checklistOf(
  needs: Needs,
  clusterId: string,
  applied?: ReadonlySet<SetupOptionId>,
): Promise<ChecklistItem[]> {
  const attachment = needs.engines.engines.attachment(clusterId)
  if (attachment === undefined) return []
  const isInPods = isKubernetesAddress(attachment.record.target.via)
  const logs: Status = isInPods
    ? { state: 'done', text: t`Read from the pods.` }
    : hostStatus(
        needs,
        attachment,
        hasLogs,
        t`Set this up to let Quorate show the causes of incidents, and exact counts of lost writes.`,
      )
  const commands = hostStatus(
    needs,
    attachment,
    isControlled,
    t`Set this up to let operations stop, start and repair members.`,
  )
  const items = [
    ['members', t`Members`, await membersStatus(attachment)],
    ['database', t`Database login`, attachment.engine.takesDbAuth ? databaseStatus(attachment) : null],
    ['store', t`Coordination store`, await storeStatus(needs, clusterId)],
    ['logs', t`Logs`, logs],
    ['commands', t`Host commands`, isInPods ? null : commands],
    ['operations', t`Operations`, await operationsStatus(needs, attachment)],
    ['canary', t`Canary`, canaryStatus(needs, clusterId)],
  ] as const
  return [
    ...items.flatMap(([id, title, status]) => (status === null ? [] : { id, title, ...status })),
    ...(await offersFor(needs, clusterId, applied)).map(itemOf),
  ]
}

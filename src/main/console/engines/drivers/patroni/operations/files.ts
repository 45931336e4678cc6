/** Reads a member's data directory, and saves its lost writes before Patroni erases them. */
import { mountOf } from '#contract/deployment'
import type { Explanation } from '#contract/plans'
import { PRIVILEGES, shellQuote } from '#main/ssh/shell'
import { configFileOf } from '#console/operations/member-facts'
import type { Rejoin, Repair } from '#console/operations/repair/hook'
import { directoryOf } from '#console/operations/repair/host'
import { addressOf } from '#console/operations/repair/address'
import { amountOf, provenCondition } from '#console/operations/repair/steps'
import { asTranslations, errorText, joined, mapText, redactMessage, remedy, t, TextError } from '#core/base'
import { OperationError, type Condition, type Step } from '#console/operations/verb'
import { retry } from '#console/platform/time/wait'
import { targetOf, type Identity } from '../../postgres/operations/repair/directory'
import { examine, measureWal, saveWalStep, type WalToSave } from '../../postgres/operations/repair/lost-wal'
import type { History } from '../../postgres/operations/repair/timelines'
import { ask, type PatroniContext, type PatroniControl } from './control'
import { GETS_CONFIGURATION } from './basebackup'
import { FACTS } from './facts'

const SAVED = 'lost-writes-saved'
/** A new leader writes the history in its next cycle. */
const NEXT_CYCLE = { timeoutMs: 5_000, intervalMs: 500 }

export interface Located {
  readonly identity: Identity
  readonly history: History
}
export type Files = Located & WalToSave

/** From its configuration file, unless its container's definition names one. */
export async function configuredDirectory(context: PatroniContext, repair: Repair): Promise<string | undefined> {
  const [{ member, service }, file] = [repair, configFileOf(repair, FACTS.syntax)]
  const { deployment } = service
  if (deployment?.launch.dataDirectory !== undefined || file === undefined) return undefined
  const path = shellQuote(file)
  // A file that the container has written outside its volumes is out of reach once it has stopped.
  const lasts = deployment && !mountOf(deployment, file) ? `[ ! ${path} -nt /.dockerenv ] && ` : ''
  const script = `${PRIVILEGES}\n${lasts}as_reader ${path} grep -oE '^[^#]*data_dir"?: *[^ ,}]+' ${path} | grep -oE 'data_dir"?: *[^ ,}]+'`
  const [only, another] = (await context.shell(member.id, script)).output.matchAll(/^data_dir"?: *['"]?(\/[^\s'"]+)/gm)
  return another === undefined ? only?.[1] : undefined
}

/** Without its own port, those of all other members at its address must be known. */
export function portTest({ cluster, member }: Repair): string {
  const reports = [...cluster.moment.observations, ...(cluster.lastResponses ?? [])]
  const portOf = (id: string): number =>
    Number(reports.find((each) => each.nodeId === id && each.clientAddress)?.clientAddress?.replace(/.*:/, ''))
  if (portOf(member.id) > 0) return `[ "$port" = ${portOf(member.id)} ]`
  const neighbours = cluster.moment.expected.filter(
    ({ id }) => id !== member.id && addressOf(cluster, id).host === addressOf(cluster, member.id).host,
  )
  return neighbours.map(({ id }) => (portOf(id) > 0 ? `[ "$port" != ${portOf(id)} ]` : 'false')).join(' && ') || 'true'
}

export async function locate(context: PatroniContext, repair: Rejoin): Promise<Located> {
  const [{ leader }, configured] = [repair, await configuredDirectory(context, repair)]
  const directory = directoryOf(repair, configured)
  return ask(leader, async () => {
    const control = context.control(leader.id)
    const status = await control.status()
    const timeline = Number(status.timeline ?? NaN)
    const isPartial = (lines: readonly (readonly unknown[])[]): boolean =>
      Number(lines.at(-1)?.[0] ?? 0) !== timeline - 1
    const lines = await retry(() => control.history(), isPartial, { ...NEXT_CYCLE, signal: context.signal })
    const switches = lines.map(([each, at]) => ({ timeline: Number(each), at: String(at) }))
    if (!status.database_system_identifier || isPartial(lines))
      throw new TextError(t`it has not published its timeline history`)
    const major = Math.floor((status.server_version ?? 0) / 10_000)
    return {
      identity: {
        directory,
        configured,
        systemId: status.database_system_identifier,
        major,
        isOwnPort: portTest(repair),
        mayBeEmpty: true,
      },
      history: { timeline, switches },
    }
  })
}

export async function readFiles(context: PatroniContext, repair: Rejoin): Promise<Files> {
  const located = await locate(context, repair)
  const target = targetOf(repair, located.identity)
  const examined = await examine(context, target, located.history)
  return { ...located, examined, saveSize: await measureWal(context, target, examined) }
}

/** Its files, or why they cannot be read. Null without a leader to compare them with. */
export type Rescue = Files | Explanation | null

export const inspectRescue = async (context: PatroniContext, { leader, ...repair }: Repair): Promise<Rescue> =>
  leader &&
  readFiles(context, { ...repair, leader }).catch((error: Error) =>
    error instanceof OperationError ? error.explanation : { message: asTranslations(errorText(error)) },
  )

/** False if it was last seen as a standby, or the cluster has never changed its primary. */
function mayHaveLostWrites({ cluster: { moment, lastResponses = [] }, member, leader }: Repair): boolean {
  const last = lastResponses.find(({ nodeId }) => nodeId === member.id)?.groups[0]
  const fence = moment.observations.find(({ nodeId }) => nodeId === leader?.id)?.groups[0]?.fence
  const wasFollowing = typeof last?.leaderId === 'string' && last.leaderId !== member.id
  return !wasFollowing && !(fence && 'value' in fence && fence.value === 1n)
}

interface PlannedRescue {
  readonly steps: readonly Step<PatroniControl>[]
  readonly conditions: readonly Condition<PatroniControl>[]
  readonly warnings: readonly Explanation['message'][]
}

/** `isLossStated`: the plan names these writes as its loss, so unreadable files are a warning, and need no waiver. */
export function planRescue(repair: Repair, rescue: Rescue, isLossStated = false): PlannedRescue {
  const [{ name }, nothing] = [repair.member, { steps: [], conditions: [], warnings: [] }]
  if (rescue !== null && 'identity' in rescue) {
    const [{ examined }, target] = [rescue, targetOf(repair, rescue.identity)]
    if (!examined?.hasDiverged) return nothing
    const amount = amountOf(examined.lost)
    return {
      steps: [saveWalStep(target, rescue)],
      conditions: [provenCondition(target)],
      warnings: [
        t`${name} has diverged by ${amount}. That WAL will be saved before Patroni can erase it.`,
        GETS_CONFIGURATION,
      ],
    }
  }
  if (!mayHaveLostWrites(repair)) return nothing
  const risk = t`Patroni may erase writes that exist only on ${name}.`
  if (rescue === null) return { ...nothing, warnings: [joined(t`Another member may be promoted.`, risk)] }
  // The planner leaves warnings as they are, since they hold commands to run.
  if (isLossStated)
    return {
      ...nothing,
      warnings: [
        joined(
          risk,
          mapText(rescue.message, (each) => redactMessage(each)),
          rescue.advice,
        ),
      ],
    }
  const waiver = t`Or copy the member’s pg_wal yourself, and use ${remedy.flag('--waive', SAVED)} to confirm that you have done so.`
  const check = (): never => {
    throw new OperationError({ message: joined(risk, rescue.message), advice: joined(rescue.advice, waiver) })
  }
  return {
    ...nothing,
    conditions: [{ code: SAVED, text: t`The member’s unreplicated writes are saved`, canWaive: true, check }],
  }
}

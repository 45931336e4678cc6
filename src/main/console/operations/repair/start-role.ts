/** For engines whose role at a start comes from a configuration file, and not from an election. */
import type { Refusal } from '#contract/operations'
import type { NodeObservation } from '#core/observation'
import { shellQuote } from '#main/ssh/shell'
import { responds } from '../restart/readiness'
import { bySurface, joined, remedy, t } from '#core/base'
import { memberName, OperationError, type ClusterSnapshot, type Condition, type Context, type Step } from '../verb'
import type { Repair, Target } from './hook'
import { directoryOf, readHost, runOnHost } from './host'
import { repairOf, useRejoin } from './request'
import { proven } from './shell'
import { HOST_TIMEOUT_MS, hostStep } from './steps'

/** The latest response of each member that this console has heard. */
export const lastReports = ({ moment, lastResponses = [] }: ClusterSnapshot): NodeObservation[] => [
  ...moment.observations.filter(({ reachability }) => reachability === 'ok'),
  ...lastResponses,
]

export const lastReportOf = ({ cluster, member }: Pick<Repair, 'cluster' | 'member'>): NodeObservation | undefined =>
  lastReports(cluster).find(({ nodeId }) => nodeId === member.id)

/** Undefined if this console has never heard it. */
export const wasPrimary = (repair: Repair): boolean | undefined =>
  lastReportOf(repair)?.groups.some(({ role }) => role === 'primary')

/** Returns the name of the member that has led its group since this one was last heard. It may be down too. */
export function laterLeader(repair: Repair): string | undefined {
  const [{ cluster, member, leader }, own] = [repair, lastReportOf(repair)]
  const isOwn = (id: string): boolean => own?.groups.some(({ groupId }) => groupId === id) ?? true
  const named = lastReports(cluster)
    .filter(({ atMs }) => atMs > (own?.atMs ?? 0))
    .flatMap(({ groups }) => groups.flatMap(({ groupId, leaderId }) => (isOwn(groupId) ? [leaderId] : [])))
  // The source of a cascading replica is a replica.
  const other = cluster.moment.expected.find(
    (each) => each.id !== member.id && named.includes(each.id) && wasPrimary({ ...repair, member: each }) !== false,
  )
  return leader?.name ?? (other && memberName(cluster, other.id))
}

export const replacedRefusal = (repair: Repair, leader: string): Refusal => ({
  code: 'conditions-not-met',
  message: t`${repair.member.name} would not follow ${leader}, and could become a second primary.`,
  advice: repair.leader === null ? t`Start ${leader} first, and then rejoin it.` : useRejoin(repair),
})

/**
 * Refuses to start a member that a repair has left marked, with or without a leader. Files that cannot be read stop no
 * start. `find` names a directory that its service does not.
 */
export function wholeConditions<Control>(
  cluster: ClusterSnapshot,
  memberId: string,
  find?: (context: Context<Control>) => Promise<string | undefined>,
): Condition<Control>[] {
  const repair = repairOf(cluster, { member: memberId, waive: [] })
  if ('code' in repair || responds(cluster.moment, memberId)) return []
  const { name } = repair.member
  const command = '! is_marked || echo "$home/replacing"'
  async function findMark(context: Context<Control>, found: Repair): Promise<string> {
    const target = { ...found, directory: directoryOf(found, await find?.(context)), proof: '' }
    return (await readHost(context, target, command)).trim()
  }
  const condition: Condition<Control> = {
    code: 'data-complete',
    text: t`No repair has left the data of ${name} incomplete`,
    command,
    timeoutMs: HOST_TIMEOUT_MS,
    async check(context) {
      const mark = await findMark(context, repair).catch(() => '')
      if (mark === '') return null
      return {
        message: t`A repair has left the data of ${name} incomplete.`,
        advice: joined(t`If you have restored it yourself, remove ${mark}.`, useRejoin(repair)),
      }
    },
  }
  return [condition]
}

export const unknownConfiguration = ({ member: { name }, service: { host } }: Repair): OperationError =>
  new OperationError({
    message: t`The configuration of ${name} is not known on ${host}, or cannot be read there.`,
    advice: bySurface(
      t`Name its file, which the SSH user must be able to read, also by sudo -n: quorate cluster service … --config-file PATH`,
      t`Name its file ${remedy.using('cluster service')}. The SSH user must be able to read it, also by sudo -n.`,
    ),
  })

export const foreignConfiguration = (
  { member: { name }, service: { host } }: Repair,
  setting: string,
): OperationError =>
  new OperationError({
    message: t`The server on ${host} has ${setting}, so it is not ${name}.`,
    advice: t`Correct its host and files ${remedy.with('cluster service')}`,
  })

export interface Preparation<Control> {
  readonly conditions: readonly Condition<Control>[]
  readonly steps: readonly Step<Control>[]
}

/** Appends lines to a file as its owner, unless it ends with them. They stay, so that they also hold after a reboot. */
export function appendSetting<Control>(
  target: Target,
  id: string,
  file: string,
  lines: readonly string[],
): Preparation<Control> {
  const [{ host }, path, block] = [target.service, shellQuote(file), shellQuote(lines.join('\n'))]
  const asItsOwner = `as_user "$(owner_of ${path})"`
  const script = `[ "$(${asItsOwner} tail -n ${lines.length} ${path})" = ${block} ] ||
  printf '\\n# Added by Quorate, so that it does not start as a primary.\\n%s\\n' ${block} | ${asItsOwner} tee -a ${path} &&
  ${asItsOwner} sync ${path}`
  const command = `${asItsOwner} test -w ${path}`
  const condition: Condition<Control> = {
    code: `${id}-writable`,
    text: t`${file} on ${host} can be changed`,
    command,
    timeoutMs: HOST_TIMEOUT_MS,
    check: (context) => runOnHost(context, target, command).then(() => null),
  }
  const step = hostStep<Control>(target, {
    id,
    title: t`Add ${String(lines.at(-1))} to ${file} on ${host}`,
    script,
    async send(context) {
      await readHost(context, target, proven(target))
      await runOnHost(context, target, script)
    },
  })
  return { conditions: [condition], steps: [step] }
}

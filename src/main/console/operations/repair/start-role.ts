/** For engines whose role at a start comes from a configuration file, and not from an election. */
import { mountOf } from '#contract/deployment'
import type { Refusal } from '#contract/operations'
import { EMPTY_HISTORY, successorOf } from '#core/leadership'
import type { NodeObservation } from '#core/observation'
import { shellQuote } from '#main/ssh/shell'
import { factsOf, namedDirectory } from '../member-facts'
import { responds } from '../restart/readiness'
import { bySurface, errorText, joined, remedy, t } from '#core/base'
import { memberName, OperationError, type ClusterSnapshot, type Condition, type Context, type Step } from '../verb'
import type { Repair, Target } from './hook'
import { isContained, readHost, runOnHost } from './host'
import { repairOf, useRejoin } from './request'
import { asOwner, homeOf, proven } from './shell'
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

/** Returns the name of the member that has led its group since this one did, and whose writes count. It may be down. */
export function laterLeader({ cluster, member, leader }: Repair): string | undefined {
  const successorId = successorOf(member.id, cluster.moment, cluster.leadership ?? EMPTY_HISTORY)
  return leader?.name ?? (successorId && memberName(cluster, successorId))
}

export const replacedRefusal = (repair: Repair, leader: string): Refusal => ({
  code: 'conditions-not-met',
  message: t`${repair.member.name} would not follow ${leader}, and could become a second primary.`,
  advice: repair.leader === null ? t`Start ${leader} first, and then rejoin this member.` : useRejoin(repair),
})

export const DATA_COMPLETE = 'data-complete'

/** `is_absent PATH` fails if a directory that may not be searched could hide the path. */
export const IS_ABSENT = `is_absent() {
  [ ! -e "$1" ] || return 1
  until [ -e "$1" ]; do set -- "$(dirname "$1")"; done
  [ -x "$1" ]
}`
const PRINT_MARK = '! is_marked || echo "$home/replacing"'

/** Returns the path of the mark, or nothing. Where the SSH user sees that there is none, it needs no privileges. */
async function readMark<Control>(context: Context<Control>, target: Target): Promise<string> {
  const directory = shellQuote(target.directory)
  const mark = target.service.deployment ? `${homeOf(target)}/replacing` : '"${dir%/}.quorate/replacing"'
  const read = `${IS_ABSENT}
is_absent "$home/replacing" || cat "$home/replacing" >/dev/null || fail "Let $(id -un) read $home/replacing."
${PRINT_MARK}`
  const script = `${IS_ABSENT}
dir=$(readlink -m -- ${directory}) || dir=${directory}
is_absent ${mark} || ${asOwner(target, read)}`
  return (await runOnHost(context, target, script)).trim()
}

function unreadMark({ member: { name } }: Repair, error: unknown): OperationError {
  const grant = error instanceof OperationError ? error.explanation.advice : undefined
  return new OperationError({
    message: joined(t`Quorate cannot tell whether a repair has left ${name}’s data incomplete.`, errorText(error)),
    // Last, so that nothing is pasted into sudoers with it.
    advice: joined(
      t`If you are sure that no repair has left the member’s data incomplete, skip this check with ${remedy.flag('--waive', DATA_COMPLETE)}.`,
      grant,
    ),
  })
}

/**
 * Refuses to start a member that a repair has left marked, with or without a leader. If the mark cannot be found or
 * read, the status is unknown. No repair touches a container whose volumes are out of reach. `find` names a directory
 * that neither the user nor the server has; its OperationError means that the member's files name none.
 */
export function wholeConditions<Control>(
  cluster: ClusterSnapshot,
  memberId: string,
  find?: (context: Context<Control>) => Promise<string | undefined>,
): Condition<Control>[] {
  const repair = repairOf(cluster, { member: memberId, waive: [] })
  if ('code' in repair || responds(cluster.moment, memberId)) return []
  const { name } = repair.member
  async function findMark(context: Context<Control>, found: Repair): Promise<string> {
    if (isContained(found)) return ''
    const configured =
      namedDirectory(found) ??
      (await find?.(context).catch((error: unknown) => {
        if (error instanceof OperationError) return undefined
        throw error
      }))
    const directory = factsOf(found, { configured }).dataDir[0]?.value
    if (directory?.startsWith('/')) return readMark(context, { ...found, directory, configured, proof: '' })
    throw new OperationError({
      message: t`The data directory of ${name} is not known.`,
      advice: t`Specify the data directory’s absolute path${remedy.by('cluster service', '… --data-dir PATH')}`,
    })
  }
  const condition: Condition<Control> = {
    code: DATA_COMPLETE,
    text: t`No repair has left ${name}’s data incomplete`,
    command: PRINT_MARK,
    canWaive: true,
    timeoutMs: HOST_TIMEOUT_MS,
    async check(context) {
      const mark = await findMark(context, repair).catch((error: unknown) => {
        throw unreadMark(repair, error)
      })
      if (mark === '') return null
      return {
        message: t`A repair has left ${name}’s data incomplete.`,
        advice: joined(t`If you have restored the data yourself, remove ${mark}.`, useRejoin(repair)),
      }
    },
  }
  return [condition]
}

export class UnknownConfiguration extends OperationError {}

export const unknownConfiguration = ({ member: { name }, service: { host, deployment } }: Repair): OperationError =>
  new UnknownConfiguration({
    message: t`${name}’s configuration on ${host} is unknown or cannot be read.`,
    advice: deployment
      ? t`Specify the server’s options in the container’s command, or in a mounted file that the command refers to.`
      : bySurface(
          t`The SSH user must be able to read the configuration file, directly or with sudo -n. Specify the file with: quorate cluster service … --config-file PATH`,
          t`Specify the configuration file ${remedy.using('cluster service')}. The SSH user must be able to read it, directly or with sudo -n.`,
        ),
  })

export const foreignConfiguration = (
  { cluster, member: { name }, service: { host } }: Repair,
  setting: string,
): OperationError =>
  new OperationError({
    message: t`The server on ${host} is configured with ${setting}, so it cannot be ${name}.`,
    advice: cluster.newcomer
      ? t`Correct the port in the address, or specify another file with ${remedy.flag('--config-file')}.`
      : t`Correct the member’s host and files ${remedy.with('cluster service')}`,
  })

export interface Preparation<Control> {
  readonly conditions: readonly Condition<Control>[]
  readonly steps: readonly Step<Control>[]
}

/**
 * Appends lines to a file as its owner, unless it ends with them. They stay, so that they also hold after a reboot.
 * `secretLines` precede them, and are in neither plan nor journal.
 */
export function appendSetting<Control>(
  target: Target,
  id: string,
  file: string,
  lines: readonly string[],
  secretLines?: (context: Context<Control>) => Promise<readonly string[]>,
): Preparation<Control> {
  const [{ host }, path] = [target.service, shellQuote(file)]
  const asItsOwner = `as_user "$(owner_of ${path})"`
  const scriptOf = (
    all: readonly string[],
    block = shellQuote(all.join('\n')),
  ): string => `[ "$(${asItsOwner} tail -n ${all.length} ${path})" = ${block} ] ||
  printf '\\n# Added by Quorate, so that it does not start as a primary.\\n%s\\n' ${block} | ${asItsOwner} tee -a ${path}${secretLines ? ' >/dev/null' : ''} &&
  ${asItsOwner} sync ${path}`
  const command = `${asItsOwner} test -w ${path}`
  const condition: Condition<Control> = {
    code: `${id}-writable`,
    text: t`${file} on ${host} can be changed`,
    command,
    timeoutMs: HOST_TIMEOUT_MS,
    async check(context) {
      const { deployment } = target.service
      if (deployment && mountOf(deployment, file)?.kind !== 'own')
        return {
          message: t`${file} is read-only, shared with another container, or outside any volume.`,
          advice: t`Add \`--${String(lines.at(-1))}\` to the command of ${deployment.name}, recreate its container without starting it, and plan again.`,
        }
      await runOnHost(context, target, command)
      return null
    },
  }
  const step = hostStep<Control>(target, {
    id,
    title: t`Add ${String(lines.at(-1))} to ${file} on ${host}`,
    script: scriptOf(lines),
    async send(context) {
      await readHost(context, target, proven(target))
      await runOnHost(context, target, scriptOf([...((await secretLines?.(context)) ?? []), ...lines]))
    },
  })
  return { conditions: [condition], steps: [step] }
}

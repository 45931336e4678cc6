/** For engines whose role at a start comes from a configuration file, and not from an election. */
import type { Refusal } from '#contract/operations'
import type { NodeObservation } from '#core/observation'
import { shellQuote } from '#main/ssh/shell'
import { responds } from '../restart/readiness'
import {
  joined,
  memberName,
  OperationError,
  text,
  type ClusterSnapshot,
  type Condition,
  type Context,
  type Step,
} from '../verb'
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
  message: text(
    `${repair.member.name} would not follow ${leader}, and could become a second primary.`,
    `${repair.member.name} 不会跟随 ${leader}，并可能成为第二个主节点。`,
  ),
  advice:
    repair.leader === null
      ? text(`Start ${leader} first, and then rejoin it.`, `请先启动 ${leader}，再让它重新加入。`)
      : useRejoin(repair),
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
    text: text(`No repair has left the data of ${name} incomplete`, `没有修复使 ${name} 的数据不完整`),
    command,
    timeoutMs: HOST_TIMEOUT_MS,
    async check(context) {
      const mark = await findMark(context, repair).catch(() => '')
      if (mark === '') return null
      return {
        message: text(`A repair has left the data of ${name} incomplete.`, `之前的修复使 ${name} 的数据不完整。`),
        advice: joined(
          text(`If you have restored it yourself, remove ${mark}.`, `若已自行恢复，请删除 ${mark}。`),
          useRejoin(repair),
        ),
      }
    },
  }
  return [condition]
}

export const unknownConfiguration = ({ member: { name }, service: { host } }: Repair): OperationError =>
  new OperationError({
    message: text(
      `The configuration of ${name} is not known on ${host}, or cannot be read there.`,
      `${name} 在 ${host} 上的配置未知或无法读取。`,
    ),
    advice: text(
      'Name its file, which the SSH user must be able to read, also by sudo -n: quorate cluster service … --config-file PATH',
      '请指定其配置文件，SSH 用户须能读取（可通过 sudo -n）：quorate cluster service … --config-file PATH',
    ),
  })

export const foreignConfiguration = (
  { member: { name }, service: { host } }: Repair,
  setting: string,
): OperationError =>
  new OperationError({
    message: text(
      `The server on ${host} has ${setting}, so it is not ${name}.`,
      `${host} 上的服务器配置为 ${setting}，因此它不是 ${name}。`,
    ),
    advice: text(
      'Correct its host and files with: quorate cluster service',
      '请用 quorate cluster service 更正其主机和文件。',
    ),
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
    text: text(`${file} on ${host} can be changed`, `可以修改 ${host} 上的 ${file}`),
    command,
    timeoutMs: HOST_TIMEOUT_MS,
    check: (context) => runOnHost(context, target, command).then(() => null),
  }
  const step = hostStep<Control>(target, {
    id,
    title: text(`Add ${lines.at(-1)} to ${file} on ${host}`, `在 ${host} 上的 ${file} 中添加 ${lines.at(-1)}`),
    script,
    async send(context) {
      await readHost(context, target, proven(target))
      await runOnHost(context, target, script)
    },
  })
  return { conditions: [condition], steps: [step] }
}

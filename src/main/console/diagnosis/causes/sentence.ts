/** Words a link of the chain, with program, host and signal as far as they are known. Pure. */
import { CAUSE_MESSAGES } from '#contract/cause-messages'
import type { CauseLink } from '#contract/diagnosis'
import { LOG_FILES_CLUSTER_ID } from '#contract/log-files'
import { THIS_MACHINE, type Translations } from '#core/base'
import { causeByKind } from '#core/observe/causes'
import { engineOf } from '../../engines'
import { kindOf, type Finding, type Member } from './finding'
import { isOwn } from './lines'

/** Linux's numbers. */
const SIGNALS: Readonly<Record<string, string>> = {
  4: 'SIGILL',
  6: 'SIGABRT',
  7: 'SIGBUS',
  8: 'SIGFPE',
  9: 'SIGKILL',
  11: 'SIGSEGV',
}
/** A container's exit code is this plus the signal. */
const SIGNALLED = 128

function signalOf({ lines, member }: Finding): string | undefined {
  const logged = lines.map(
    ({ message, fields }) => /(?:signal:? |status=)(\d+)/.exec(message)?.[1] ?? Number(fields['exitCode']) - SIGNALLED,
  )
  const { unit } = member.hostStates.find(({ process }) => process === 'absent') ?? {}
  return (lines.length > 0 ? logged : [unit?.['ExecMainStatus'] ?? '']).map((number) => SIGNALS[number]).find(Boolean)
}

const listOf = (names: readonly string[]): string => [...new Set(names)].sort().join(', ')

/** Drops the user and the port of an SSH destination. `local://` is no name, so the member's stands in. */
const hostNameOf = ({ host, name }: Member): string =>
  host === null || host === THIS_MACHINE
    ? name
    : host.replace(/^(ssh:\/\/)?([^/]*@)?/, '').replace(/^([^:]+|\[.+\]):\d+$/, '$1')

export function sentenceOf(finding: Finding, members: readonly Member[]): CauseLink['sentence'] {
  const {
    key,
    member,
    lines: [line],
  } = finding
  const settings: Readonly<Record<string, string>> = member.table?.settings ?? {}
  const setting = settings[kindOf(finding)]
  const parameters = {
    names: listOf(members.map(({ name }) => name)),
    ...(setting && { setting }),
    ...finding.parameters,
  }
  const signal = signalOf(finding)
  const variant = [line?.isOfChild && 'child', signal && 'signal', 'on']
    .flatMap((suffix) => (suffix ? `diagnosis.${key}.${suffix}` : []))
    .find((each) => each in CAUSE_MESSAGES)
  if (variant === undefined) return { key: `diagnosis.${key}`, parameters }
  // A manager's unit also runs the server, which has its own lines.
  const ended = member.downtime === null && key === 'killed.silently' ? member.table?.translated : undefined
  const engine = line && isOwn(line) ? line.program : (ended ?? member.engine)
  const [program, hosts] = [engineOf({ engine })?.name ?? engine, listOf(members.map(hostNameOf))]
  // A log file that is named after its program names no host.
  if (hosts === engine && variant.endsWith('.on') && `diagnosis.${key}` in CAUSE_MESSAGES)
    return { key: `diagnosis.${key}`, parameters }
  return { key: variant, parameters: { ...parameters, program, hosts, ...(signal && { signal }) } }
}

/** Returns the engine's own wording of a finding's step. A console gets none that would repair without its vetting. */
function adviceOf(finding: Finding): Translations | undefined {
  const kind = kindOf(finding)
  const ofLine = finding.lines.find((line) => line.kind === kind && line.advice)?.advice
  if (finding.member.clusterId !== LOG_FILES_CLUSTER_ID) return causeByKind(kind)?.repair ? undefined : ofLine
  const ofEngine: Readonly<Record<string, Translations>> = finding.member.table?.advice ?? {}
  return ofLine ?? ofEngine[kind]
}

/** `members` are all those with the same finding. */
export function linkOf(finding: Finding, members: readonly Member[] = [finding.member]): CauseLink {
  const advice = adviceOf(finding)
  return {
    kind: kindOf(finding),
    isCause: finding.isCause,
    atMs: Math.round(finding.atMs),
    clusterId: finding.member.clusterId,
    nodeIds: members.map(({ nodeId }) => nodeId),
    sentence: sentenceOf(finding, members),
    ...(advice && { advice }),
    lineIds: finding.lines.map(({ id }) => id),
  }
}

/** Turns what the comparison has found into links of the chain. Pure. */
import type { Observation, UnreadSource } from '#contract/diagnosis'
import { localize, t, type Text } from '#core/base'
import type { Mismatch, Uncompared } from '#core/formation'
import { causeByKind, OUTCOMES } from '#core/observe/causes'
import type { Capture, SavedFormation } from '../capture'
import { cause, kindOf, noCause, observed, type Finding, type Member } from '../finding'
import { recognise } from '../lines'

type Found = NonNullable<SavedFormation['found']>

/** They say only that a member has failed to join. */
const VAGUE: readonly string[] = [...OUTCOMES, 'source-unreachable', 'peer-unreachable']
/** They say which setting may be wrong, but not its values. */
const INEXACT: readonly string[] = ['other-cluster', 'not-member', 'wrong-peers', 'dns-failure']

const LACKS: Readonly<Record<Uncompared['lacks'], Text>> = {
  process: t`It is unknown whether the process is running.`,
  declaration: t`The advertised addresses, the peers and the identity are unknown.`,
  network: t`The host’s addresses, listening ports and connections are unknown.`,
  log: t`The log could not be searched for rejections.`,
  name: t`A host name could not be looked up where the member runs.`,
  history: t`The initial settings may no longer apply, since the member’s data could not be read.`,
  listener: t`The process is not known to listen on any port, so it may still be starting.`,
  translated: t`The advertised address is not one of the host’s own, as behind NAT, so its listener is unknown.`,
}

function keyOf({ kind, rejection, peerId }: Mismatch): Finding['key'] | undefined {
  if (kind === 'not-running') return undefined
  if (rejection === undefined) return kind === 'rejected' ? undefined : `join-${kind}`
  return peerId === undefined ? 'join-rejected' : `join-rejected.${rejection.refusal}`
}

function proofsOf({ mismatch, seenAtMs }: Found, member: Member, peer: Member): [Observation, ...Observation[]] {
  const { kind, setting = '', declared = '', found = '' } = mismatch
  const own = observed('declares', member, seenAtMs, { setting, value: declared })
  switch (kind) {
    case 'loopback':
    case 'foreign-address':
      return found
        ? [own, observed('addresses', member, seenAtMs, { found })]
        : [own, observed('same-address', peer, seenAtMs)]
    case 'unresolved':
      return [own, observed('unresolved', peer, seenAtMs)]
    case 'not-listening':
      return [observed('listens', member, seenAtMs, { found })]
    case 'unreachable':
      return [observed('hangs', member, seenAtMs, { declared }), observed('runs', peer, seenAtMs)]
    case 'wrong-address':
      return [own, observed('advertises', peer, seenAtMs, { found })]
    case 'rejected':
      return [observed('recurs', mismatch.rejection?.isLoggedByJoiner ? member : peer, seenAtMs)]
    default:
      return [own, observed('declares', peer, seenAtMs, { setting, value: found })]
  }
}

function findingOf(saved: Found, members: readonly Member[]): Finding | undefined {
  const { mismatch, sinceMs, isPresent, line } = saved
  const { memberId, peerId = memberId, declared = '', found = '', setting } = mismatch
  const [member, peer] = [memberId, peerId].map((id) => members.find(({ nodeId }) => nodeId === id))
  const key = keyOf(mismatch)
  if (!member || !peer || !key) return undefined
  const lines = line ? [recognise(line, member.table)] : []
  return {
    ...cause(key, member, sinceMs, ...proofsOf(saved, member, peer), ...lines),
    isPresent,
    // Nothing from a log reaches a sentence.
    parameters: { peer: peer.name, ...(setting && { setting }), ...(!mismatch.rejection && { declared, found }) },
  }
}

/**
 * A mismatch leads the findings, unless one of them names a fault of its own. For a member that worked before, any
 * proved cause stays one.
 */
export function withFormation(
  given: readonly Finding[],
  members: readonly Member[],
  { formation }: Capture,
): Finding[] {
  if (formation === undefined) return [...given]
  const { found, runningIds, hasWorked, atMs } = formation
  const running = members.filter(({ nodeId }) => runningIds.includes(nodeId))
  const isRefuted = (each: Finding): boolean =>
    running.includes(each.member) && !hasWorked && ['gone', 'exited', 'start-failed'].includes(kindOf(each))
  const findings = given.filter((each) => !isRefuted(each))
  // A silent member is not taken for stopped anyway, and may have joined out of the console's sight.
  const waiting = running
    .filter(({ downtime }) => found?.isPresent || downtime?.refusedAtMs)
    .map((each) => noCause(cause('still-running', each, atMs, observed('runs', each, atMs))))
  const mismatch = found && findingOf(found, members)
  if (!mismatch) return [...findings, ...waiting]
  const isExact = !['join-rejected', 'join-unreachable', 'join-not-met'].includes(kindOf(mismatch))
  const givesWay = (each: Finding): boolean =>
    !hasWorked && (VAGUE.includes(kindOf(each)) || (isExact && INEXACT.includes(kindOf(each))))
  const causes = findings.filter((each) => each.isCause && !givesWay(each))
  // What ended an earlier process does not keep the running one out.
  if (causes.some((each) => !causeByKind(kindOf(each))?.ending)) return [...findings, noCause(mismatch), ...waiting]
  return hasWorked ? [...findings, mismatch, ...waiting] : [mismatch, ...findings.map(noCause), ...waiting]
}

export function uncomparedOf({ formation, clusterId, members, isComparing }: Capture): UnreadSource[] {
  const names = members.flatMap((each) => (each.clusterId === clusterId ? each.name : []))
  const message = t`The members’ settings are being compared with their hosts.`
  if (isComparing && !formation?.found?.isPresent)
    return [{ clusterId, members: names, source: 'formation', code: 'comparing', ...localize({ message }) }]
  return [...Map.groupBy(formation?.uncompared ?? [], ({ lacks }) => lacks)].map(([lacks, group]) => ({
    clusterId,
    members: members
      .filter((each) => each.clusterId === clusterId && group.some(({ memberId }) => memberId === each.nodeId))
      .map(({ name }) => name),
    source: 'formation',
    code: `unknown-${lacks}`,
    ...localize({ message: LACKS[lacks] }),
  }))
}

/** Ties each claim of a judgement to its proofs. Pure. */
import type { CauseLink } from '#contract/diagnosis'
import type { PendingRepair, Proof } from '#contract/judgement'
import { judgementMessage, type JudgementKey } from '#contract/judgement-messages'
import type { LocalizedMessage } from '#core/observe'
import { causeByKind } from '#core/observe/causes'
import type { BaseIncidentRecord } from '../incident-record'
import { describeLoss } from '../writes-on-host'

const PROOFS_MAX = 6

export class Claim<Value> {
  readonly value: Value
  /** Private, so that no object literal passes for a claim. */
  readonly #proofs: readonly Proof[]

  /** Without a proof, the value is `unknown`. */
  constructor(value: Value, proofs: readonly Proof[], unknown: Value) {
    this.value = proofs.length > 0 ? value : unknown
    this.#proofs = proofs.slice(0, PROOFS_MAX)
  }

  get proofs(): readonly Proof[] {
    return this.#proofs
  }
}

export const proof = (
  { clusterId }: Pick<BaseIncidentRecord, 'clusterId'>,
  atMs: number | null,
  sentence: LocalizedMessage | JudgementKey,
  lineIds: readonly string[] = [],
): Proof => ({
  clusterId,
  atMs: atMs === null ? null : Math.round(atMs),
  sentence: typeof sentence === 'string' ? judgementMessage(sentence) : sentence,
  lineIds,
})

/** A link that an earlier release stored has kept only its lines, or nothing but its sentence. */
export function proofsOfLink(link: CauseLink): Proof[] {
  const { atMs, sentence, lineIds, observations = [] } = link
  return [
    ...(lineIds.length > 0 || observations.length === 0 ? [proof(link, atMs, sentence, lineIds)] : []),
    ...observations.map((each) => proof(link, each.atMs, each.sentence)),
  ]
}

/** False if no poll has seen the incident. */
const wasPolled = ({ past, keys }: BaseIncidentRecord): boolean => past === undefined || keys.length > 0

const lastPart = (record: BaseIncidentRecord, matches: (part: BaseIncidentRecord['parts'][number]) => boolean) =>
  record.parts
    .filter(matches)
    .slice(-1)
    .map(({ atMs, sentence }) => proof(record, atMs, sentence))

/** The alerts of such an incident name the store, which its reader may not be allowed to see. */
const isAboutStore = ({ head }: BaseIncidentRecord): boolean => head.cause === 'dependency-down'

/** Returns what the polls or the alert saw first. */
export const proofOfHead = (record: BaseIncidentRecord): Proof =>
  proof(record, record.sinceMs, isAboutStore(record) ? 'proof.store' : record.head.sentence)

export function proofsOfTitle(record: BaseIncidentRecord, chain: readonly CauseLink[]): Proof[] {
  const { past, head, failover } = record
  const takeovers = (past?.takeovers ?? []).map(({ atMs, sentence }) => proof(record, atMs, sentence))
  if (isAboutStore(record)) return [proofOfHead(record)]
  if (wasPolled(record))
    return [
      proofOfHead(record),
      ...lastPart(record, ({ kind, sentence }) => kind === 'alert' && sentence.key !== head.sentence.key),
      ...(failover ? [...takeovers, ...lastPart(record, ({ kind }) => kind === 'election')] : []),
    ]
  const found = [...chain.slice(0, 1).flatMap(proofsOfLink), ...takeovers]
  return found.length > 0 ? found : [proof(record, past?.sinceMs ?? null, 'proof.past.changed')]
}

function proofsOfPastWrites(record: BaseIncidentRecord, chain: readonly CauseLink[]): Proof[] {
  const { past } = record
  if (past === undefined || past.kind === 'fault' || past.writes === 'unknown') return []
  if (past.writes === 'unaffected') return [proof(record, past.sinceMs, 'proof.past.led')]
  const linesOf = (matches: (kind: string) => boolean): string[] =>
    chain.find(({ kind, lineIds }) => matches(kind) && lineIds.length > 0)?.lineIds ?? []
  const ended = linesOf((kind) => !!causeByKind(kind)?.ending || kind === 'demoted' || kind === 'quorum-lost')
  const promoted = linesOf((kind) => kind === 'promoted')
  return [
    ...(past.stoppedAtMs === null ? [] : [proof(record, past.stoppedAtMs, 'proof.past.stopped', ended)]),
    ...(past.resumedAtMs === null ? [] : [proof(record, past.resumedAtMs, 'proof.past.resumed', promoted)]),
  ]
}

function proofsOfPolledWrites(record: BaseIncidentRecord, isUnaffected: boolean): Proof[] {
  const { facts, refusal, cost, sinceMs, outcome } = record
  if (!wasPolled(record)) return []
  if (isUnaffected) return [proof(record, null, 'proof.writes.unaffected')]
  const { firstSinceMs = cost.leaderlessSinceMs ?? refusal?.sinceMs ?? sinceMs, untilMs = null } = facts?.stop ?? {}
  const hasStopped = (facts?.stop ?? refusal ?? record.downtime ?? record.stoppedGroups) !== undefined
  if (!hasStopped && cost.leaderlessSinceMs === null && cost.leaderlessMs === 0) return []
  const wasLeaderless = cost.leaderlessSinceMs !== null || cost.leaderlessMs > 0
  const reason = refusal?.sentence ?? (wasLeaderless ? 'proof.writes.stopped' : undefined)
  return [
    reason ? proof(record, firstSinceMs, reason) : proofOfHead(record),
    ...(untilMs === null ? [] : [proof(record, untilMs, 'proof.writes.accepted')]),
    ...(facts?.stop === undefined && outcome ? [proof(record, null, outcome)] : []),
  ]
}

export const proofsOfWrites = (record: BaseIncidentRecord, chain: readonly CauseLink[], isUnaffected: boolean) => [
  ...proofsOfPastWrites(record, chain),
  ...proofsOfPolledWrites(record, isUnaffected),
]

export function proofsOfLoss(record: BaseIncidentRecord): Proof[] {
  const { losses = [], facts, head } = record
  const compared = losses.flatMap((loss) => describeLoss(loss).map((sentence) => proof(record, loss.atMs, sentence)))
  if (head.cause === 'data-lost') return [proofOfHead(record), ...compared]
  const alerted = facts?.hasLostData ? [...lastPart(record, ({ kind }) => kind === 'alert'), proofOfHead(record)] : []
  return [...compared, ...alerted.slice(0, 1)]
}

export function proofsOfRepair(record: BaseIncidentRecord, repair: PendingRepair, link?: CauseLink): Proof[] {
  const { nodeId, name, state } = repair
  if (link) return proofsOfLink(link)
  if (state === 'down') {
    const mayRun = record.facts?.members.some((each) => each.nodeId === nodeId && each.mayRun)
    return [proof(record, null, judgementMessage(mayRun ? 'proof.member.silent' : 'proof.member.gone', { name }))]
  }
  const isAbout = ({ parameters }: LocalizedMessage): boolean =>
    `${parameters['name'] ?? parameters['names']}`.split(', ').includes(name)
  const alerted = lastPart(record, ({ kind, sentence }) => kind === 'alert' && isAbout(sentence))
  if (state === 'catching-up') return [proof(record, null, judgementMessage('proof.member.behind', { name }))]
  if (state === 'cut-off') return [proof(record, null, judgementMessage('proof.member.cut-off', { name })), ...alerted]
  return alerted.length > 0 ? alerted : [proof(record, null, judgementMessage('proof.member.ailing', { name }))]
}

/** Ties each claim of a judgement to its proofs. Pure. */
import type { CauseLink } from '#contract/diagnosis'
import type { PendingRepair, Proof } from '#contract/judgement'
import { judgementMessage, type JudgementKey } from '#contract/judgement-messages'
import type { LocalizedMessage } from '#core/observe'
import type { Account } from '../account'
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
  { clusterId }: Pick<Account, 'clusterId'>,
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

const lastPart = (record: Account, matches: (part: Account['parts'][number]) => boolean) =>
  record.parts
    .filter(matches)
    .slice(-1)
    .map(({ atMs, sentence }) => proof(record, atMs, sentence))

/** The alerts of such an incident name the store, which its reader may not be allowed to see. */
const isAboutStore = ({ head }: Account): boolean => head.cause === 'dependency-down'

/** Returns what the polls or the alert saw first. */
export const proofOfHead = (record: Account): Proof =>
  proof(record, record.sinceMs, isAboutStore(record) ? 'proof.store' : record.head.sentence)

export function proofsOfTitle(record: Account, chain: readonly CauseLink[]): Proof[] {
  const { past, head, failover } = record
  const takeovers = (past?.takeovers ?? []).map(({ atMs, sentence }) => proof(record, atMs, sentence))
  if (isAboutStore(record)) return [proofOfHead(record)]
  if (head.lineIds) return [proof(record, record.sinceMs, head.sentence, head.lineIds)]
  if (record.source === 'polls')
    return [
      proofOfHead(record),
      ...lastPart(record, ({ kind, sentence }) => kind === 'alert' && sentence.key !== head.sentence.key),
      ...(failover ? [...takeovers, ...lastPart(record, ({ kind }) => kind === 'election')] : []),
    ]
  const found = [...chain.slice(0, 1).flatMap(proofsOfLink), ...takeovers]
  if (found.length > 0) return found
  return [record.source === 'files' ? proofOfHead(record) : proof(record, past?.sinceMs ?? null, 'proof.past.changed')]
}

export function proofsOfLoss(record: Account): Proof[] {
  const { losses = [], facts, head } = record
  const compared = losses.flatMap((loss) => describeLoss(loss).map((sentence) => proof(record, loss.atMs, sentence)))
  if (head.cause === 'data-lost') return [proofOfHead(record), ...compared]
  const alerted = facts?.hasLostData ? [...lastPart(record, ({ kind }) => kind === 'alert'), proofOfHead(record)] : []
  return [...compared, ...alerted.slice(0, 1)]
}

export function proofsOfRepair(record: Account, repair: PendingRepair, link?: CauseLink): Proof[] {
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

/** What an incident keeps of its members' lag, and the cause that follows from it. Pure. */
import type { JudgedCause } from '#contract/judgement'
import { judgementMessage } from '#contract/judgement-messages'
import { formatNames } from '#core/observe'
import type { Account } from '../account'
import type { Symptom } from '../symptoms'
import { Claim, proof, proofOfHead } from './claims'
import { memberOf } from './effects'
import type { LagFact } from './facts'

/** The stage of the peak counts, since a backlog moves on to later stages once it is released. */
const GROWTH_MIN = 1.25

export function lagsOf(symptoms: readonly Symptom[], known: readonly LagFact[], atMs: number): LagFact[] {
  const byId = new Map(known.map((each) => [each.nodeId, each]))
  for (const { lag, cause, nodeIds } of symptoms) {
    const [nodeId] = nodeIds
    if (lag === undefined || nodeId === undefined) continue
    const last = byId.get(nodeId)
    const isNews = last?.stage === undefined ? !!lag.stage : (lag.size ?? 0) > GROWTH_MIN * (last.size ?? 0)
    const codes = [...new Set([...(last?.codes ?? []), cause])]
    byId.set(nodeId, { ...(last && !isNews ? last : { ...lag, nodeId, atMs }), codes })
  }
  return [...byId.values()]
}

/** Undefined unless the incident is about lag, and its stage is known. */
export function lagCauseOf(record: Account): Claim<JudgedCause | null> | undefined {
  const { clusterId, head, facts } = record
  const lags = facts?.lags ?? []
  const { stage } = lags.find(({ nodeId, codes }) => codes.includes(head.cause) && head.nodeIds.includes(nodeId)) ?? {}
  if (stage === undefined) return undefined
  const alike = lags.flatMap((each) => {
    const member = each.stage === stage && memberOf(record, each.nodeId)
    return member ? { ...each, name: member.name } : []
  })
  const proofs = alike.flatMap(({ name, share, atMs }) =>
    share === undefined
      ? []
      : proof(record, atMs, judgementMessage(`proof.lag.${stage}`, { name, share: Math.floor(100 * share) })),
  )
  const sentence = judgementMessage(`field.cause.lag.${stage}`, { names: formatNames(alike) })
  return new Claim<JudgedCause | null>({ kind: 'lag', clusterId, sentence }, [...proofs, proofOfHead(record)], null)
}

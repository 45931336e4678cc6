import type { MisbehaviourProof } from '#contract/agent'
import type { Alarm } from '#core/observation'
import { AGENT_PROCESS_LIMITS } from './limits'

/**
 * What this node has against other members: proofs that they broke the protocol, which stay until an operator trusts
 * them again, and what it saw without being able to prove it to others, which is told for a while after the last time.
 */
export class Accusations {
  private readonly nowMs: () => number
  private readonly latest = new Map<string, { readonly what: string; readonly atMs: number }>()
  private readonly proofs: Map<string, MisbehaviourProof>

  /** `proofs`: found before this start, by whomever. */
  constructor(nowMs: () => number, proofs: readonly MisbehaviourProof[] = []) {
    this.nowMs = nowMs
    this.proofs = new Map(proofs.map((proof) => [proof.nodeId, proof]))
  }

  add(nodeId: string, what: string, proof?: Uint8Array): void {
    if (proof === undefined) this.latest.set(nodeId, { what, atMs: this.nowMs() })
    else if (!this.proofs.has(nodeId))
      this.proofs.set(nodeId, { nodeId, text: what, proof: Buffer.from(proof).toString('base64') })
  }

  trust(nodeId: string): void {
    this.latest.delete(nodeId)
    this.proofs.delete(nodeId)
  }

  alarms(): readonly Alarm[] {
    const now = this.nowMs()
    for (const [nodeId, { atMs }] of this.latest)
      if (now - atMs > AGENT_PROCESS_LIMITS.accusationMs) this.latest.delete(nodeId)
    const suspected = [...this.latest].filter(([about]) => !this.proofs.has(about))
    return [
      ...[...this.proofs.values()].map(({ nodeId, text, proof }) => ({
        code: 'misbehaviour',
        text,
        about: nodeId,
        proof,
      })),
      ...suspected.map(([about, { what }]) => ({ code: 'misbehaviour', text: what, about })),
    ]
  }
}

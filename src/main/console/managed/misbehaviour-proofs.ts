/**
 * Proofs of misbehaviour among PBFT members. A proof never expires and does not depend on trusting its reporter: it is
 * verified here with the cluster's keys. An alarm without a valid proof remains an accusation, which may be fabricated
 * and expires.
 */
import { createPublicKey, verify } from 'node:crypto'
import { fail, ok, t, type Result } from '#core/base'
import type { Alarm, NodeObservation } from '#core/observation'
import { provenEquivocator } from '#managed/core/pbft'
import { AGENT_LIMITS, type MisbehaviourProof } from '#contract/agent'
import type { ClusterFile } from './cluster-file'

/** Maximum number of cached verification results. */
const CACHE_SIZE_MAX = 1024

export interface ProofsContext {
  readonly file: () => ClusterFile
  readonly updateFile: (file: ClusterFile) => void
  readonly nowMs: () => number
}

export class MisbehaviourProofs {
  private readonly context: ProofsContext
  private readonly cache = new Map<string, string | null>()
  private readonly trustedAtMs = new Map<string, number>()

  constructor(host: ProofsContext) {
    this.context = host
  }

  /** Returns a member's alarms with invalid proofs stripped, and stores any new valid proof. */
  verifyAlarms({ alarms, atMs }: NodeObservation): readonly Alarm[] {
    const file = this.context.file()
    // A response may have been in flight when the accused member was trusted again.
    const isStale = ({ about = '' }: Alarm): boolean =>
      atMs - (this.trustedAtMs.get(about) ?? -Infinity) < AGENT_LIMITS.observeTimeoutMs
    const verified = this.stripInvalidProofs(file, alarms).filter((alarm) => !isStale(alarm))
    const known = file.proofs ?? []
    const proofs = withProofs(known, verified)
    if (proofs !== known) this.context.updateFile({ ...file, proofs: [...proofs] })
    return verified
  }

  /** Drops stored proofs that fail verification, since the file may have been modified. */
  dropInvalid(): void {
    const { proofs, ...rest } = this.context.file()
    const verified = proofs?.filter(({ nodeId, proof }) => this.culpritOf(this.context.file(), proof) === nodeId)
    if (verified?.length !== proofs?.length)
      this.context.updateFile(verified === undefined || verified.length === 0 ? rest : { ...rest, proofs: verified })
  }

  trust(nodeId: string): Result<null, 'wrong-state'> {
    const { proofs = [], ...rest } = this.context.file()
    const remaining = proofs.filter((proof) => proof.nodeId !== nodeId)
    if (remaining.length === proofs.length) return fail('wrong-state', t`There is no evidence against ${nodeId}.`)
    this.trustedAtMs.set(nodeId, this.context.nowMs())
    this.context.updateFile(remaining.length === 0 ? rest : { ...rest, proofs: remaining })
    return ok(null)
  }

  /** Returns the alarms with only their valid proofs. */
  private stripInvalidProofs(file: ClusterFile, alarms: readonly Alarm[]): readonly Alarm[] {
    return alarms.map((alarm) => {
      const { proof, ...accusation } = alarm
      return proof === undefined || (alarm.about !== undefined && this.culpritOf(file, proof) === alarm.about)
        ? alarm
        : accusation
    })
  }

  private culpritOf({ clusterId, founders, publicKeys = [] }: ClusterFile, proof: string): string | null {
    const known = this.cache.get(proof)
    if (known !== undefined) return known
    const keys = new Map(publicKeys.map(({ nodeId, key }) => [nodeId, key]))
    const isSigned = (nodeId: string, bytes: Uint8Array, signature: Uint8Array): boolean => {
      const key = keys.get(nodeId)
      return (
        key !== undefined &&
        verify(
          null,
          bytes,
          createPublicKey({ key: Buffer.from(key, 'base64'), format: 'der', type: 'spki' }),
          signature,
        )
      )
    }
    const culprit = provenEquivocator(
      clusterId,
      founders.map(({ nodeId }) => nodeId),
      isSigned,
      Buffer.from(proof, 'base64'),
    )
    if (this.cache.size >= CACHE_SIZE_MAX) this.cache.clear()
    this.cache.set(proof, culprit)
    return culprit
  }
}

/**
 * Returns one proof per faulty member: `known`, then new ones from `alarms`. Returns the same array if there are none.
 */
function withProofs(known: readonly MisbehaviourProof[], alarms: readonly Alarm[]): readonly MisbehaviourProof[] {
  const added = alarms.flatMap(({ about, text, proof }) =>
    about === undefined || proof === undefined || known.some(({ nodeId }) => nodeId === about)
      ? []
      : [{ nodeId: about, text, proof }],
  )
  return added.length === 0 ? known : [...known, ...added]
}

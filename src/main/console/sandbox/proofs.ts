/**
 * What members of a PBFT cluster proved of each other. A proof holds for ever, and not on the word of who shows it: it
 * is checked here with the keys of the cluster. What does not hold stays an accusation, which may be invented, and
 * fades.
 */
import { createPublicKey, verify } from 'node:crypto'
import { fail, ok, type Result } from '../../../core/base'
import type { Alarm, NodeObservation } from '../../../core/observation'
import { provenLiar } from '../../../core/pbft'
import { AGENT_LIMITS, type LieProof } from '../../../contract/agent'
import type { ClusterFile } from './cluster-file'

/** More are not remembered to have been checked. */
const CHECKED_MAX = 1024

export interface ProofsHost {
  readonly file: () => ClusterFile
  readonly remember: (file: ClusterFile) => void
  readonly nowMs: () => number
}

export class Proofs {
  private readonly host: ProofsHost
  private readonly checked = new Map<string, string | null>()
  private readonly trustedAtMs = new Map<string, number>()

  constructor(host: ProofsHost) {
    this.host = host
  }

  /** What a member says of others, as far as it may be believed. A new proof is remembered. */
  judged({ alarms, atMs }: NodeObservation): readonly Alarm[] {
    const file = this.host.file()
    // An answer may have been on its way when its subject was trusted again.
    const isOld = ({ about = '' }: Alarm): boolean =>
      atMs - (this.trustedAtMs.get(about) ?? -Infinity) < AGENT_LIMITS.observeTimeoutMs
    const held = this.held(file, alarms).filter((alarm) => !isOld(alarm))
    const known = file.proofs ?? []
    const proofs = withProofs(known, held)
    if (proofs !== known) this.host.remember({ ...file, proofs: [...proofs] })
    return held
  }

  /** Drops what is remembered and does not hold: the file may have been changed. */
  check(): void {
    const { proofs, ...rest } = this.host.file()
    const held = proofs?.filter(({ nodeId, proof }) => this.liarOf(this.host.file(), proof) === nodeId)
    if (held?.length !== proofs?.length)
      this.host.remember(held === undefined || held.length === 0 ? rest : { ...rest, proofs: held })
  }

  trust(nodeId: string): Result<null, 'wrong-state'> {
    const { proofs = [], ...rest } = this.host.file()
    const left = proofs.filter((proof) => proof.nodeId !== nodeId)
    if (left.length === proofs.length) return fail('wrong-state', `Nothing is proved against ${nodeId}.`)
    this.trustedAtMs.set(nodeId, this.host.nowMs())
    this.host.remember(left.length === 0 ? rest : { ...rest, proofs: left })
    return ok(null)
  }

  /** Alarms with the proofs that hold, and no others. */
  private held(file: ClusterFile, alarms: readonly Alarm[]): readonly Alarm[] {
    return alarms.map((alarm) => {
      const { proof, ...accusation } = alarm
      return proof === undefined || (alarm.about !== undefined && this.liarOf(file, proof) === alarm.about)
        ? alarm
        : accusation
    })
  }

  private liarOf({ clusterId, founders, publicKeys = [] }: ClusterFile, proof: string): string | null {
    const known = this.checked.get(proof)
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
    const liar = provenLiar(
      clusterId,
      founders.map(({ nodeId }) => nodeId),
      isSigned,
      Buffer.from(proof, 'base64'),
    )
    if (this.checked.size >= CHECKED_MAX) this.checked.clear()
    this.checked.set(proof, liar)
    return liar
  }
}

/** One for each liar: `known` first, then what `alarms` add. The same list where they add nothing. */
function withProofs(known: readonly LieProof[], alarms: readonly Alarm[]): readonly LieProof[] {
  const added = alarms.flatMap(({ about, text, proof }) =>
    about === undefined || proof === undefined || known.some(({ nodeId }) => nodeId === about)
      ? []
      : [{ nodeId: about, text, proof }],
  )
  return added.length === 0 ? known : [...known, ...added]
}

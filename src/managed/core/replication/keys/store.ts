/**
 * Code shared by the quorum and multi-primary machines: the driver's view of their state (queries, replay, snapshots,
 * hash), the handling of session timestamps, and alarms.
 *
 * The _driver_ is the runtime that performs a machine's I/O. A session's timestamp (`stamp`) is the highest hybrid
 * logical clock value that its client has seen, which its next write must exceed.
 */
import { fail, ok, t, type ByteReader, type Result } from '#core/base'
import { CLOCK_AHEAD_MS_MAX, type HybridClock } from '../../clock'
import type { LogRecord, LeaderlessConfig, LeaderlessOutput } from '../../machine'
import { ALARM_CODES } from '#core/observation'
import { BARE_REPLIES, decodeQuery, encodeReply, openSnapshot, SnapshotWriter } from '../../statemachine'
import type { Keys } from './keys'

interface DurableReplica {
  readonly keys: Keys
  replay(record: LogRecord): boolean
  save(out: SnapshotWriter): void
  load(reader: ByteReader): void
}

export abstract class KeyStore {
  abstract readonly member: { readonly replica: DurableReplica }

  query(bytes: Uint8Array): Uint8Array {
    const query = decodeQuery(bytes)
    return query === null ? BARE_REPLIES.malformed : encodeReply(this.member.replica.keys.answer(query))
  }

  replay(record: LogRecord): boolean {
    return this.member.replica.replay(record)
  }

  snapshot(): Uint8Array {
    const out = new SnapshotWriter(0)
    this.member.replica.save(out)
    return out.finish()
  }

  restore(snapshot: Uint8Array): Result<undefined, 'corrupt'> {
    const reader = openSnapshot(snapshot)
    if (reader) this.member.replica.load(reader)
    return reader?.finished
      ? ok()
      : fail('corrupt', t`The snapshot of the keys cannot be read.`, t`Rebuild this member from the others.`)
  }

  hash(): string {
    return this.member.replica.keys.hash()
  }
}

interface ClockedMember {
  readonly config: LeaderlessConfig
  readonly replica: { readonly clock: HybridClock }
  readonly peers: ReadonlyMap<string, { readonly lastHeartbeat: { readonly wallMs: number } | null }>
}

/**
 * Advances the clock to a session's timestamp before a write. Returns false if the timestamp is too far ahead of every
 * known wall clock. The write must then wait: a genuine timestamp eventually arrives with the write that carries it,
 * and a forged one never does.
 */
export function observeSessionStamp({ config, replica: { clock }, peers }: ClockedMember, stamp: number): boolean {
  return (
    stamp <= clock.last ||
    clock.observeUntrusted(
      stamp,
      Math.max(config.wallMs(), ...Array.from(peers.values(), ({ lastHeartbeat }) => lastHeartbeat?.wallMs ?? 0)),
    )
  )
}

/** Raises an alarm if the wall time that a peer has just reported is too far ahead. */
export function checkClockSkew(
  { config, out }: { readonly config: LeaderlessConfig; readonly out: LeaderlessOutput },
  peerId: string,
  wallMs: number,
): void {
  const aheadMs = wallMs - config.wallMs()
  if (aheadMs > CLOCK_AHEAD_MS_MAX)
    out.alarm(
      ALARM_CODES.clockAhead,
      `The clock of ${peerId} is ${(aheadMs / 1000).toFixed(1)} s ahead of that of ${config.nodeId}.`,
    )
}

export function warnUnknownMember(out: LeaderlessOutput, peerId: string): void {
  out.alarm(ALARM_CODES.unknownMember, `${peerId} spoke of a member that this cluster does not have.`)
}

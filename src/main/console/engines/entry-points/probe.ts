/** One probe of an entry point: a new connection, which reads who answers. It never throws. */
import { errorText, localize, mapText, redactMessage, type Text } from '#core/base'
import { isEntryFault, type EntryOutcome, type EntryTarget } from '#core/observation'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { DriverError, fromSocketError, fromTunnelFailure } from '../connection/errors'
import { MemberConnection } from '../connection/member-connection'
import type { EntryProbe, PoolQueue } from '../connection/entry-probe'
import type { ConnectionConfig } from '../engine'
import type { ProbeOutcome } from './record'
import { judgeAnswer, judgeFailure, type View } from './verdict'

export const PROBE_LIMITS = {
  timeoutMs: 3_000,
  turnMs: 100,
  /** Clients that wait in a pool for this long count as hung. */
  waitMs: 5_000,
  nameCharactersMax: 130,
} as const

/** The console's own machine has no route, port or resolver to spare. */
const OWN_NETWORK = ['ENETUNREACH', 'EADDRNOTAVAIL', 'EAI_AGAIN', 'EMFILE', 'ENFILE']

export interface Probed {
  readonly outcome: EntryOutcome
  /** Omitted if no server answered. */
  readonly isPooled?: boolean | undefined
  /** Repeating a rejected login could lock the account. */
  readonly isLoginRejected?: boolean
}

export const unknownBecause = (why: Text): ProbeOutcome => ({
  result: 'unknown',
  isUnanswered: true,
  ...localize({ error: mapText(why, (each) => redactMessage(each)) }),
})

/**
 * Resolves with null if it takes too long. A login needs many turns of the event loop, so the time is counted in
 * turns, which a busy console takes more slowly.
 */
async function within<Value extends object>(transport: MemberConnection, read: Promise<Value>): Promise<Value | null> {
  const { timeoutMs, turnMs } = PROBE_LIMITS
  try {
    for (let waitedMs = 0; waitedMs < timeoutMs; waitedMs += turnMs) {
      const value = await withTimeoutOr<Value | null>(read, turnMs, null)
      if (value) return value
    }
    return null
  } finally {
    transport.close()
  }
}

function failureOf(address: string, { tunnel }: ConnectionConfig, error: unknown): Probed {
  if (error instanceof DriverError) {
    const { connectionError } = error
    return { outcome: judgeFailure(connectionError), isLoginRejected: connectionError.reachability === 'auth-failed' }
  }
  if (tunnel?.failure) return { outcome: judgeFailure(fromTunnelFailure(address, tunnel.via, tunnel.failure)) }
  const isOwn =
    !(error instanceof Error) || error.name === 'ValiError' || OWN_NETWORK.includes(String(Reflect.get(error, 'code')))
  return { outcome: isOwn ? unknownBecause(errorText(error)) : judgeFailure(fromSocketError(address, error)) }
}

/** `viewOf` returns the members as of the answer. */
export async function probeEntry(
  probe: EntryProbe,
  { address, to }: { readonly address: string; readonly to: EntryTarget },
  access: ConnectionConfig,
  viewOf: () => View,
): Promise<Probed> {
  const [transport, startMs] = [new MemberConnection(address, access), performance.now()]
  try {
    const identity = await within(transport, probe.identify(transport))
    const latencyMs = Math.ceil(performance.now() - startMs)
    if (identity) return { outcome: { ...judgeAnswer(to, identity, viewOf()), latencyMs }, isPooled: identity.isPooled }
    const hop = await access.tunnel?.findBrokenHop(PROBE_LIMITS.timeoutMs)
    return { outcome: hop ? unknownBecause(hop.message) : { result: 'hangs' } }
  } catch (error) {
    return failureOf(address, access, error)
  }
}

/**
 * Returns the pools in which clients wait, the longest wait first. Null if this login cannot read them. Undefined if
 * the pooler has failed to respond, so that the next attempt may succeed.
 */
export async function readQueues(
  probe: EntryProbe,
  address: string,
  access: ConnectionConfig,
): Promise<PoolQueue[] | null | undefined> {
  if (!probe.readPools) return null
  const transport = new MemberConnection(address, access)
  try {
    const pools = await within(transport, probe.readPools(transport))
    return pools
      ?.filter(({ count }) => count > 0)
      .map((each) => ({ ...each, pool: each.pool.replace(/\p{C}/gu, ' ').slice(0, PROBE_LIMITS.nameCharactersMax) }))
      .sort((one, other) => other.waitedMs - one.waitedMs)
  } catch (error) {
    return isEntryFault(failureOf(address, access, error).outcome.result) ? undefined : null
  }
}

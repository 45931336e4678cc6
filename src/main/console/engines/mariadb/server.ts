/** What every server says of itself, with replication or with Galera. Pure. */
import type * as v from 'valibot'
import type { Reading, Vitals } from '../../../../core/observation'
import type { Answer } from '../engine'
import type { KnownMember } from '../membership'
import { clockOffsetMs, saidWith, type Timed } from '../said'
import type { serverSchema } from './answers'

/** One round of questions to one server. */
export interface Round {
  /** Where the server is asked. */
  readonly endpoint: string
  readonly known: readonly KnownMember[]
  /** The server's time, in seconds since 1970. */
  readonly clock: Timed<number>
  /** Infinity without TLS. */
  readonly certificateEndsAtMs: number
}

export const versionOf = (version: string): string => /^\d+\.\d+\.\d+/.exec(version)?.[0] ?? version

type Told = Pick<Answer['said'], 'groups' | 'version' | 'extras'> & { readonly readings: readonly Reading[]; readonly vitals?: Vitals }

/** Below this share, the number of connections is left out: it changes with every answer. */
const CONNECTIONS_SHARE_MIN = 0.25

export function saidOf(server: v.InferOutput<typeof serverSchema>, { clock, certificateEndsAtMs }: Round, told: Told): Answer['said'] {
  const share = Math.round((100 * server.threads_connected) / Math.max(1, server.max_connections)) / 100
  return saidWith({
    ...told, rttMs: clock.rttMs,
    readings: [...told.readings, ...(share < CONNECTIONS_SHARE_MIN ? [] : [{ rule: 'mariadb.connections', value: share } as const])],
    vitals: { ...told.vitals, 'clock-offset-ms': clockOffsetMs(clock, Math.floor(clock.value * 1_000)), ...(Number.isFinite(certificateEndsAtMs) && { 'certificate-ends-at': certificateEndsAtMs }) },
  })
}

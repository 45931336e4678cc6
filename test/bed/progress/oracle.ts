/** Compares the claims about a recording with what its writer met. */
import type { Recording } from './recording'
import { replay, type Claim } from './replay'

/** After this long without a success, writes must not be called accepted. */
export const STOPPED_MS = 30_000
/** Writes are steady after this long without a longer gap. */
const STEADY = { forMs: 10_000, gapMs: 2_500 }
const SHORT_GAP_MS = 1_000

/** By recording: the signal for lack of which the summary misses the stop. The engine's page says so too. */
export const KNOWN_MISSES: Readonly<Record<string, string>> = {
  'consul.connection-limit': 'rejected connections of another address',
  'kafka.connection-limit': 'rejected connections of another address',
  'nomad.connection-limit': 'rejected connections of another address',
  'nomad.slow-disks': "writes that wait for the leader's own disk",
}

/** By recording: the signal for lack of which only the engine's own rules find the stop. Its page says so too. */
const NEEDS_OWN_RULES: Readonly<Record<string, string>> = {
  'galera.full-leader': 'a count of the writes that read_only rejects',
  'galera.one-way-cut': 'a count of the writes that read_only rejects',
  'opensearch.full-leader': 'writes that a block rejects, or that wait at a node outside the cluster',
  'opensearch.one-way-cut': 'writes that wait at a node outside the cluster',
  'rabbitmq.full-leader': 'publishes that an alarm blocks',
}

/** They are true of a busy test machine. */
const OF_THE_MACHINE = new Set(['high-latency', 'slow-disk'])

export function isSteady(acknowledgedAtMs: readonly number[], atMs: number): boolean {
  const fromMs = atMs - STEADY.forMs
  const times = [...acknowledgedAtMs.filter((each) => each > fromMs && each <= atMs), atMs]
  return times.every((each, at) => each - (times[at - 1] ?? fromMs) <= STEADY.gapMs)
}

export const hasStopped = ({ acknowledgedAtMs, triesFromMs = 0 }: Recording, { atMs }: Claim): boolean =>
  atMs - triesFromMs >= STOPPED_MS && !acknowledgedAtMs.some((each) => each <= atMs && each > atMs - STOPPED_MS)

/** True in a gap such as a quick election leaves, and until the next polls can show its end. */
const isInShortGap = ({ acknowledgedAtMs: times }: Recording, { atMs }: Claim): boolean =>
  times.some((fromMs, at) => {
    const untilMs = times[at + 1] ?? fromMs
    return untilMs - fromMs > SHORT_GAP_MS && fromMs <= atMs && atMs <= untilMs + SHORT_GAP_MS
  })

function underFault(recording: Recording, claim: Claim): string[] {
  if (claim.writes === 'accepted' && hasStopped(recording, claim))
    return recording.name in KNOWN_MISSES ? [] : ['accepted, although no write succeeds']
  // A claim may be quicker than the end of a gap.
  const goesOn = [0, 2 * STEADY.gapMs].every((aheadMs) => isSteady(recording.acknowledgedAtMs, claim.atMs + aheadMs))
  return claim.writes === 'refused' && goesOn && !isInShortGap(recording, claim)
    ? ['refused, although writes succeed']
    : []
}

const whileHarmless = ({ writes, alerts }: Claim): string[] => [
  ...(writes === 'accepted' ? [] : [`writes are ${writes}`]),
  ...alerts.flatMap(({ code }) => (OF_THE_MACHINE.has(code) ? [] : `${code} fires`)),
]

/** Returns each kind of wrong claim once. */
export function disagreementsOf(recording: Recording): string[] {
  const wrong = (claims: readonly Claim[], judge: (claim: Claim) => string[]): string[] => [
    ...new Set(
      claims.flatMap((claim) =>
        claim.phase === undefined ? [] : judge(claim).map((text) => `${claim.phase}: ${text}`),
      ),
    ),
  ]
  if (recording.name.endsWith('.harmless')) return wrong(replay(recording), whileHarmless)
  const judge = (claim: Claim): string[] => underFault(recording, claim)
  const bare = recording.name in NEEDS_OWN_RULES ? [] : wrong(replay(recording, { hasOwnRules: false }), judge)
  return [...wrong(replay(recording), judge), ...bare.map((text) => `${text}, without the engine's rules`)]
}

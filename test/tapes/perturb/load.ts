/** Keeps a host's processors busy, and puts a second cluster on the same hosts. */
import type { Random } from '#core/base'
import { mapValues, type Sample, type Tape } from '../tape'
import { pick, type Changed, type Changes, type Original } from './change'
import { clustersOf, hostsOf, withClusters } from './members'

const FRAME_MS = 1_000
const TICKS_PER_MS = 0.2
/** The rule's own delay is longer than a tape. */
const RULES = { 'host-cpu': { pendingFor: '2s' } }

/** Returns a frame for each second, since the processors' counters must grow between any two readings. */
function busyFrames(recorded: readonly Sample[], { start, end }: Tape['cues']): Sample[] {
  const frames = recorded.filter(({ outcome }) => outcome === 'replied')
  return Array.from({ length: (end - start) / FRAME_MS }, (_, at) => start + at * FRAME_MS).flatMap((atMs) => {
    const frame = frames.findLast(({ sentMs }) => sentMs <= atMs) ?? frames[0]
    const head = `${atMs}000000\ncpu  ${(atMs - start) * TICKS_PER_MS} 0 0 0 0 0 0 0`
    return frame ? { ...frame, sentMs: atMs, endMs: atMs + 1, text: frame.text.replace(/.*/, head) } : []
  })
}

function withBusyHost(tape: Tape, host: string): Tape {
  const peer = `ssh ${host}`
  const requests = tape.samples[peer] ?? {}
  const metrics = Object.fromEntries(Object.entries(requests).filter(([request]) => request.startsWith('(metrics)')))
  const busy = { ...requests, ...mapValues(metrics, (recorded) => busyFrames(recorded, tape.cues)) }
  const clusters = clustersOf(tape).map((cluster) => ({ ...cluster, rules: RULES }))
  return withClusters({ ...tape, samples: { ...tape.samples, [peer]: busy } }, clusters)
}

/** The same members, attached under another name, fail and respond together with the first cluster's. */
const withTwin = (tape: Tape): Tape =>
  withClusters(tape, [...clustersOf(tape), { ...clustersOf(tape)[0], name: 'twin' }])

const loading =
  ({ isBusy, hasTwin }: { isBusy: boolean; hasTwin: boolean }) =>
  ({ tape }: Original, random: Random): Changed | null => {
    const host = pick(hostsOf(tape), random)
    if (host === undefined) return null
    const shared = hasTwin ? withTwin(tape) : tape
    const sentences = [hasTwin && 'A second cluster shares the hosts.', isBusy && `The CPU of ${host} is at 100 %.`]
    return { tape: isBusy ? withBusyHost(shared, host) : shared, description: sentences.filter(Boolean).join(' ') }
  }

export const LOAD: Changes = {
  cpu: { row: 'load', ways: ['watched', 'late'], apply: loading({ isBusy: true, hasTwin: false }) },
  twin: { row: 'load', ways: ['watched', 'late'], apply: loading({ isBusy: false, hasTwin: true }) },
  'twin-cpu': { row: 'load', ways: ['watched', 'late'], apply: loading({ isBusy: true, hasTwin: true }) },
}

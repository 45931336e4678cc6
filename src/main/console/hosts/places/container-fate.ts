/** What Docker knows about a member's ends and restarts, as lines of its log. Pure. */
import { isRunning, type Container } from '#main/docker'
import type { ContainerEvent, Past } from '#main/docker/history'
import { runtimeLines, terminationLine, type LogLine } from './log-source'

/** An event and the container's state give one moment slightly different times. */
const SAME_MOMENT_MS = 2_000
/** A container that is replaced this soon after its end was stopped for that. */
const REPLACED_WITHIN_MS = 30_000
/** A crash loop is this many runs in a row that each ended by themselves within this time. */
const LOOP = { runs: 3, runMs: 60_000 } as const
/** SIGINT, SIGQUIT and SIGTERM, which images choose as their stop signal. */
const STOP_SIGNALS = [2, 3, 15]

interface End extends Pick<ContainerEvent, 'id' | 'atMs' | 'exitCode' | 'image'> {
  readonly isOom: boolean
  /** When Docker was asked to stop it. */
  readonly stoppedAtMs?: number | undefined
  /** It ended soon after its start, and Docker had sent no signal. */
  readonly isEarly: boolean
}

function endsOf(container: Container | null, events: readonly ContainerEvent[]): End[] {
  const ends = events.flatMap((event, at): End[] => {
    if (event.action !== 'die') return []
    const own = events.slice(0, at).filter(({ id }) => id === event.id)
    const run = own.slice(own.findLastIndex(({ action }) => action === 'die') + 1)
    const has = (action: string, withinMs: number): boolean =>
      run.some((each) => each.action === action && event.atMs - each.atMs <= withinMs)
    const stoppedAtMs = run.find(({ signal }) => STOP_SIGNALS.includes(signal))?.atMs
    const isEarly = has('start', LOOP.runMs) && !has('kill', LOOP.runMs)
    return [{ ...event, stoppedAtMs, isEarly, isOom: has('oom', SAME_MOMENT_MS) }]
  })
  // A start resets the exit code.
  if (!container?.finishedAtMs || isRunning(container)) return ends
  const { id, image, exitCode, finishedAtMs: atMs, isOomKilled: isOom } = container
  const last = ends.at(-1)
  return last && last.atMs >= atMs - SAME_MOMENT_MS
    ? ends.with(-1, { ...last, isOom: last.isOom || isOom })
    : [...ends, { id, image, exitCode, atMs, isOom, isEarly: false }]
}

/** A replacement is dated by the stop that it caused, so that it precedes its effects. */
function replacementLines(end: End, container: Container | null, { events, outputs }: Past): LogLine[] {
  const { id, image, stoppedAtMs } = end
  const removal = events.find((each) => each.action === 'destroy' && each.id === id)
  if (removal === undefined) return []
  // Compose may create the successor before it stops the container.
  const born = events.findIndex((each) => each.action === 'create' && each.id === id)
  const next = events.find((each, at) => each.action === 'create' && each.id !== id && at > born)
  const isCause = stoppedAtMs !== undefined && removal.atMs - end.atMs <= REPLACED_WITHIN_MS
  const atMs = isCause ? stoppedAtMs : removal.atMs
  if (next === undefined || next.atMs - removal.atMs > REPLACED_WITHIN_MS)
    return runtimeLines(atMs, { msg: 'Container removed' })
  const known = [container, ...outputs.map((each) => each.container)]
  const [before, after] = [id, next.id].map((sought) => known.find((each) => each?.id === sought))
  const hasNewImage = before && after ? before.imageId !== after.imageId : image !== next.image
  return runtimeLines(atMs, {
    msg: (before ?? after)?.project === '' ? 'Container recreated' : 'Container recreated by Compose',
    ...(hasNewImage && { image: next.image, previousImage: image }),
  })
}

function loopLines(container: Container | null, ends: readonly End[]): LogLine[] {
  const last = ends.at(-1)
  if (!container || last?.id !== container.id) return []
  const early = ends.length - 1 - ends.findLastIndex(({ isEarly, id }) => !isEarly || id !== last.id)
  const { restartCount: restarts, status, startedAtMs, finishedAtMs } = container
  const isLooping = early >= LOOP.runs || (status === 'restarting' && finishedAtMs - startedAtMs <= LOOP.runMs)
  return isLooping && restarts >= LOOP.runs
    ? runtimeLines(last.atMs, { level: 'error', msg: 'Container in a crash loop', restarts })
    : []
}

/** Docker also marks every container that has stopped as unhealthy, but sends no event for that. */
function healthLines(container: Container | null, events: readonly ContainerEvent[]): LogLine[] {
  const health = container?.status === 'running' ? container.health : null
  const probe = health?.Status === 'unhealthy' ? health.Log.find(({ ExitCode }) => ExitCode !== 0) : undefined
  const changes = events.filter(({ action }) => action.startsWith('health_status'))
  const failed = { level: 'error', msg: 'Health check failed', output: probe?.Output.trim() || undefined }
  if (changes.length === 0) return probe ? runtimeLines(probe.End, failed) : []
  return changes.flatMap(({ action, atMs }) =>
    runtimeLines(atMs, action.endsWith('unhealthy') ? failed : { level: 'info', msg: 'Health check passed' }),
  )
}

export function fateLines(container: Container | null, past: Past): LogLine[] {
  const ends = endsOf(container, past.events)
  const lastEnds = [...new Map(ends.map((end) => [end.id, end])).values()]
  const notStarted = { level: 'error', msg: `Container failed to start: ${container?.error}` }
  return [
    ...ends.flatMap(({ atMs, stoppedAtMs = 0, exitCode, isOom }) => [
      ...runtimeLines(stoppedAtMs, { level: 'info', msg: 'Container asked to stop' }),
      terminationLine(atMs, exitCode, isOom ? 'OOMKilled' : exitCode === 0 ? 'Completed' : 'Error'),
    ]),
    ...lastEnds.flatMap((end) => replacementLines(end, container, past)),
    ...loopLines(container, ends),
    ...healthLines(container, past.events),
    ...(container?.error ? runtimeLines(Math.max(container.createdAtMs, container.finishedAtMs), notStarted) : []),
  ]
}

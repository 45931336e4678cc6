/** Plays one tape to the real console. Needs virtual time. */
import { existsSync, rmSync } from 'node:fs'
import { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { newMessages, type Evidence } from '#contract/diagnosis'
import { present, truncate } from '#core/base'
import type { Page } from '#console/alerting/health/receivers/page'
import { formatInEnglish } from '#console/engines/messages'
import { resetPhases } from '#console/engines/polling/phase'
import { sleep } from '#console/platform/time/wait'
import { describeActivity } from './activity'
import { connectDeck } from './adapters'
import { createHome, incidentsSince, openConsole, type Snapshot, type TapeConsole } from './console'
import { isGradedByCulprit } from './grade-culprit'
import { lacksRules, POLL_SECONDS, scheduleOf, setupOf, type Mode } from './modes'
import { withoutEngineRules, withoutFaultPatterns } from './patterns'
import { Player } from './player'
import { REDACTED_PASSWORD, type Tape, type Truth } from './tape'
import { Transcript } from './transcript'
import { onVirtualTime } from './virtual-time'

const SHUTDOWN_MS_MAX = 60_000
const QUOTED_CHARACTERS_MAX = 160
/** In memory, a flush costs nothing. */
const SCRATCH = existsSync('/dev/shm') ? '/dev/shm' : tmpdir()

/** What the console showed at the time of the verdict, with the evidence of each incident. */
export type Verdict = Snapshot & { readonly evidence: readonly Evidence[] }

export interface Replay {
  readonly verdict: Verdict
  readonly snapshots: readonly Snapshot[]
  readonly transcript: readonly string[]
  readonly unrecorded: readonly string[]
  /** What the console logged as errors. */
  readonly errors: readonly string[]
  readonly notifications: readonly string[]
}

/** A driver would catch the error, so the attempt itself is the failure. */
export function forbidConnections(onAttempt: (stack: string) => void): void {
  Socket.prototype.connect = () => {
    const error = new Error('A replay opened a socket. Pass that client through platform/seam.ts.')
    onAttempt(String(error.stack))
    throw error
  }
}

async function verdictOf({ call }: TapeConsole, snapshot: Snapshot, faultMs: number): Promise<Verdict> {
  const incidents = incidentsSince(snapshot, faultMs)
  const evidence = await Promise.all(incidents.map(({ id }) => call('incidents.evidence', { incidentId: id })))
  return { ...snapshot, incidents, evidence }
}

async function activitySince({ call, clusterId }: TapeConsole, fromMs: number): Promise<string[]> {
  const query = { clusterId: present(clusterId, 'the cluster is attached'), fromMs, toMs: Date.now() }
  return describeActivity(await call('activity.readNamed', query))
}

async function play(tape: Tape, mode: Mode, home: string, truth: Truth): Promise<Replay> {
  const { spans, verdictMs } = scheduleOf(mode, tape.cues)
  const setup = setupOf(mode, tape.setup)
  const stepMs = 1_000 * (POLL_SECONDS[mode] ?? 1)
  const player = new Player(tape, truth.keepsDelays)
  const transcript = new Transcript(tape.cues.fault)
  const snapshots: Snapshot[] = []
  const errors: string[] = []
  const notifications: string[] = []
  let verdict: Verdict | undefined
  const onPage = ({ title }: Page): void => transcript.add(Date.now(), 'page', title)
  connectDeck(Object.assign(player, { onPage }))
  resetPhases()
  let overrunMs = 0
  for (const { fromMs, toMs, awaitsIncident } of spans) {
    await sleep(fromMs + overrunMs - Date.now())
    transcript.add(fromMs + overrunMs, 'console', 'opens')
    const running = await openConsole(setup, home, (text) => isBlindness(text) || errors.push(text))
    let endMs = toMs
    while (Date.now() < endMs) {
      await sleep(Math.min(stepMs, endMs - Date.now(), verdict ? Infinity : verdictMs - Date.now()))
      const snapshot = await running.snapshot()
      snapshots.push(snapshot)
      const isVerdict = verdict === undefined && snapshot.atMs >= verdictMs
      transcript.observe(snapshot, isVerdict)
      const isTooEarly = awaitsIncident && incidentsSince(snapshot, tape.cues.fault).length === 0
      if (isTooEarly) endMs = Math.min(verdictMs, Math.max(endMs, Date.now() + stepMs))
      if (!isVerdict) continue
      verdict = await verdictOf(running, snapshot, tape.cues.fault)
      for (const { member, message } of verdict.evidence.flatMap(newMessages))
        transcript.add(verdictMs, 'quote', `${member}: ${truncate(message, QUOTED_CHARACTERS_MAX)}`)
      const isByCulprit = isGradedByCulprit(mode, truth)
      for (const clue of isByCulprit ? verdict.incidents.flatMap(({ judgement }) => judgement.clues?.[0] ?? []) : [])
        transcript.add(verdictMs, 'clue', `${clue.kind}: ${formatInEnglish(clue.sentence)}`)
      if ((tape.truth?.row || isByCulprit) && snapshot.summary)
        transcript.add(verdictMs, 'says', formatInEnglish(snapshot.summary.sentence))
      if (truth.showsActivity && mode === 'watched')
        for (const line of await activitySince(running, tape.cues.fault)) transcript.add(verdictMs, 'activity', line)
      transcript.add(verdictMs, 'console', 'is graded')
    }
    await running.service.stop()
    notifications.push(...running.notifications)
    overrunMs = endMs - toMs
  }
  const unrecorded = [...player.unrecorded]
  return {
    // A console that is still attaching at that time has shown nothing.
    verdict: verdict ?? { atMs: verdictMs, summary: null, alerts: [], incidents: [], evidence: [] },
    snapshots,
    transcript: transcript.lines,
    unrecorded,
    errors,
    notifications,
  }
}

export async function replay(tape: Tape, mode: Mode, truth: Truth = {}): Promise<Replay> {
  const home = createHome(SCRATCH, REDACTED_PASSWORD)
  const run = () => onVirtualTime(tape.cues.start, tape.cues.end + SHUTDOWN_MS_MAX, () => play(tape, mode, home, truth))
  try {
    if (lacksRules(mode)) return await withoutEngineRules(run)
    return await (mode === 'no-patterns' ? withoutFaultPatterns(run) : run())
  } finally {
    rmSync(home, { recursive: true, force: true })
  }
}

/** A console logs its critical notices as errors, and this one is due if all hosts fail. */
const isBlindness = (text: string): boolean =>
  text === formatInEnglish({ key: 'notice.console-blind', parameters: { count: Number(/\d+/.exec(text)?.[0] ?? 0) } })

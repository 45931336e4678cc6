/** Shows a tape to a console, or brings its logs to `diagnose --logs`. Needs virtual time. */
import path from 'node:path'
import type { ExplainedIncident } from '#contract/log-files'
import { Digester } from '#core/log-files'
import { diagnoseLogFiles } from '#console/alerting/log-files'
import type { Snapshot } from '../console'
import { replay, type Replay } from '../replay'
import type { Tape } from '../tape'
import { onVirtualTime } from '../virtual-time'
import type { Way } from './change'
import { logsOf } from './members'

const DIAGNOSIS_MS_MAX = 60_000

export interface Outcome {
  readonly atMs: number
  /** Oldest first. They include what was reconstructed from before the tape's start. */
  readonly cards: readonly ExplainedIncident[]
  readonly snapshots: readonly Snapshot[]
  /** Null for files. */
  readonly replay: Replay | null
}

async function diagnoseFiles(tape: Tape): Promise<Outcome> {
  const { end } = tape.cues
  const logs = logsOf(tape)
  // Where a host has several programs, people bring a folder for each host.
  const hasFolders = logs.some(({ file }) => file.includes('sentinel'))
  const paths = logs.map(({ host, file }) =>
    hasFolders ? `${host}/${path.posix.basename(file)}` : file.replace(/^[^.]*/, host),
  )
  const digester = new Digester()
  for (const [at, { lines }] of logs.entries()) {
    digester.beginFile(paths[at] ?? '')
    // What follows the end of the tape is the dismantling of its cluster.
    digester.write(
      lines.map(([writtenMs, stampMs, text]) => ((stampMs ?? writtenMs) > end ? '' : `${text}\n`)).join(''),
    )
  }
  const request = { digests: digester.finish(), timeZone: 'UTC' }
  const report = await onVirtualTime(end, end + DIAGNOSIS_MS_MAX, () => diagnoseLogFiles(request, end))
  const cards = report.ok ? report.value.incidents.toReversed() : []
  const snapshot = { atMs: end, summary: null, alerts: [], incidents: cards.map(({ incident }) => incident) }
  return { atMs: end, cards, snapshots: [snapshot], replay: null }
}

export async function outcomeOf(tape: Tape, way: Way): Promise<Outcome> {
  if (way === 'files') return diagnoseFiles(tape)
  // The default interval would make a replay three times as long.
  const setup = 'clusters' in tape.setup ? { ...tape.setup, settings: { pollInterval: '1s' } } : tape.setup
  const played = await replay({ ...tape, setup }, way)
  const { snapshots, verdict } = played
  const cards = (snapshots.find(({ atMs }) => atMs === verdict.atMs)?.incidents ?? []).map((incident) => ({
    incident,
    evidence: verdict.evidence[verdict.incidents.indexOf(incident)],
  }))
  return { atMs: verdict.atMs, cards, snapshots, replay: played }
}

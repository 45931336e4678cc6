/** What both ways to diagnose are given, and how they print and save what they find. */
import { existsSync } from 'node:fs'
import path from 'node:path'
import type { ExplainedIncident } from '#contract/log-files'
import { oneLine } from '#core/base'
import { formatInEnglish } from '#console/engines/messages'
import type { RelatedFinding } from '../../public-json/related-activity'
import { wrapped } from '../../terminal/wrap'
import { paragraph } from '../alerts/diagnosis'
import { formatIncident } from '../alerts/format-incident'
import { writeRecordingFile } from '../alerts/recordings'
import { columnLines } from '../columns'
import type { Context, Scope } from '../context'
import { briefTime } from '../local-time'
import { abort, failureOf } from '../outcome'
import type { TargetFlags } from '../target'

export interface DiagnoseFlags extends TargetFlags {
  readonly hosts?: string
  readonly config?: string
  readonly through?: string
  readonly since?: string
  readonly for: string
  readonly save?: string
  readonly logs?: true
  readonly engine?: string
  readonly timezone?: readonly string[]
  readonly member?: readonly string[]
}

export interface Request {
  readonly context: Context<DiagnoseFlags>
  readonly environment: NodeJS.ProcessEnv
  readonly version: string
  readonly sinceMs: number | undefined
  readonly stop: () => AbortSignal
  readonly progress: (text: string) => void
}

/** Further incidents get one line each. */
const IN_FULL_MAX = 3

export const notes = (title: string, lines: readonly string[]): string[] =>
  paragraph(
    title,
    lines.flatMap((each) => wrapped(`  ${oneLine(each).trim()}`, 4)),
  )

/** `isStored`: a console has the incidents, so their ids and commands can be used. */
export function formatIncidents(
  all: readonly ExplainedIncident[],
  nameOf: Scope['nameOf'],
  isStored = false,
  activity?: ReadonlyMap<string, readonly RelatedFinding[]>,
): string[] {
  const inFull = all.slice(0, IN_FULL_MAX).map(({ incident, evidence }) => {
    // The command ends with what could not be read.
    const shown = { ...incident, ...(incident.diagnosis && { diagnosis: { ...incident.diagnosis, unread: [] } }) }
    return formatIncident(shown, nameOf, { evidence, activity: activity?.get(incident.id), isVerbose: false, isStored })
  })
  const rows = all
    .slice(IN_FULL_MAX)
    .map(({ incident }) => ['', briefTime(incident.sinceMs), formatInEnglish(incident.judgement.title)])
  return [...inFull, ...paragraph('Other incidents (use --json for full details)', columnLines(rows))]
}

export function checkSavable(file: string): void {
  if (existsSync(file)) abort('write-failed', `${file} exists.`, 'Specify another file after --save.')
  if (!existsSync(path.dirname(file))) abort('write-failed', `The directory of ${file} does not exist.`)
}

/** Returns the path of the recording, if one was asked for and written. A failure does not cost the diagnosis. */
export async function saveRecording(
  { context: { flags, warn } }: Request,
  [first]: readonly ExplainedIncident[],
  record: (found: ExplainedIncident) => Promise<Buffer>,
): Promise<string | null> {
  if (flags.save === undefined) return null
  try {
    if (first === undefined) abort('not-found', 'There is no incident.')
    await writeRecordingFile(flags.save, await record(first))
    return path.resolve(flags.save)
  } catch (error) {
    warn(`No recording was written. ${failureOf(error).message}`)
    return null
  }
}

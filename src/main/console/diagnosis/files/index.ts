/** Turns the digests of log files into members with entries, as if their hosts had been read. */
import type { LogFilesReport, LogFilesRequest } from '#contract/log-files'
import { isUndated } from '#contract/logs'
import { bySurface, fail, ok, oneLine, t, truncate, type Result } from '#core/base'
import { speaksOfFailure } from '#core/evidence'
import type { MemberDigest } from '#core/log-files'
import { ENGINES, type Engine } from '../../engines'
import { onOneClock, zoneNamed } from './clocks'
import { fits, likeliestEngine, rankEngines } from './detect'
import { parseDigest, type CountedEntry } from './entries'

export interface FileMember {
  readonly name: string
  /** Oldest first. */
  readonly counted: readonly CountedEntry[]
}

export interface LogFiles {
  readonly engine: Engine
  readonly members: readonly FileMember[]
  readonly about: Omit<LogFilesReport, 'incidents'>
}

const NAME_CHARACTERS_MAX = 64
/** Of a log in an unknown format, at least this share of the lines has a time. */
const DATED_SHARE_MIN = 0.2
const ENGINE_IDS = ENGINES.map(({ id }) => id).join(', ')
const NAME_IT = bySurface(
  `If it is a server’s log, name the engine with --engine: ${ENGINE_IDS}.`,
  t`If the file is a server log, choose the engine.`,
)

export function checkSettings({ engine: name, timeZone }: Pick<LogFilesRequest, 'engine' | 'timeZone'>) {
  const toUtc = zoneNamed(timeZone)
  if (toUtc === null)
    return fail('invalid-input', t`${timeZone} is not a time zone.`, t`For example: UTC, Europe/Berlin or +08:00.`)
  const engine = ENGINES.find(({ id, otherSchemes = [] }) => [id, ...otherSchemes].includes(name?.toLowerCase() ?? ''))
  return name !== undefined && engine === undefined
    ? fail('invalid-input', t`${name} is not a supported engine.`, t`Specify one of: ${ENGINE_IDS}.`)
    : ok({ toUtc, engine })
}

const isDated = ({ entries, lineCount }: MemberDigest): boolean =>
  entries.reduce((sum, { clock, count }) => sum + (clock === 'none' ? 0 : count), 0) >= DATED_SHARE_MIN * lineCount

const complains = ({ entries }: MemberDigest): boolean => entries.some(({ text }) => speaksOfFailure({ message: text }))

async function chooseEngine(digests: readonly MemberDigest[], named: Engine | undefined) {
  const rankings = new Map<MemberDigest, ReadonlyMap<Engine, number>>()
  for (const each of digests) rankings.set(each, await rankEngines(each))
  const isUnclaimed = (digest: MemberDigest): boolean => rankings.get(digest)?.size === 0
  const byFile = Map.groupBy(digests, ({ file }) => file)
  for (const [file, parts] of byFile)
    if (parts.every((each) => isUnclaimed(each) && !isDated(each) && !(named && complains(each))))
      return fail(
        'invalid-input',
        t`${file} does not look like a log: it has no timestamps, and no messages from a supported engine.`,
        named ? undefined : NAME_IT,
      )
  const engine = named ?? likeliestEngine([...rankings.values()])
  if (engine === undefined) return fail('invalid-input', t`The engine could not be detected from these lines.`, NAME_IT)
  // A file of its own may be a kernel's log. One service among several is rather an application.
  const isOwn = (each: MemberDigest): boolean =>
    fits(rankings.get(each), engine) || (isUnclaimed(each) && byFile.get(each.file)?.length === 1)
  const likelier = digests.some((each) => fits(rankings.get(each), engine))
    ? undefined
    : likeliestEngine([...rankings.values()])
  return ok({ engine, likelier, own: digests.some(isOwn) ? digests.filter(isOwn) : digests })
}

export async function readLogFiles(
  request: LogFilesRequest,
  nowMs: number,
): Promise<Result<LogFiles, 'invalid-input'>> {
  const settings = checkSettings(request)
  if (!settings.ok) return settings
  const given = request.digests
    .filter(({ entries }) => entries.length > 0)
    .map((each) => ({ ...each, name: oneLine(truncate(each.name, NAME_CHARACTERS_MAX)), file: oneLine(each.file) }))
  if (given.length === 0)
    return fail('invalid-input', t`The log is empty.`, t`If the log was rotated, add the earlier file.`)
  const chosen = await chooseEngine(given, settings.value.engine)
  if (!chosen.ok) return chosen
  const { engine, likelier, own } = chosen.value
  const { digests, assumed } = onOneClock(own, settings.value.toUtc, nowMs)
  const members: (FileMember & LogFilesReport['members'][number])[] = []
  for (const [name, parts] of Map.groupBy(digests, (each) => each.name)) {
    const parsed = await Promise.all(parts.map((each) => parseDigest(each, engine, digests.indexOf(each))))
    const counted = parsed.flat().sort((one, other) => one.entry.atMs - other.entry.atMs)
    const fromMs = counted.find(({ entry }) => !isUndated(entry.atMs))?.entry.atMs
    members.push({
      name,
      counted,
      files: parts.map(({ file }) => file),
      lineCount: parts.reduce((sum, { lineCount }) => sum + lineCount, 0),
      period: fromMs === undefined ? null : { fromMs, toMs: counted.at(-1)?.entry.atMs ?? fromMs },
      isTruncated: parts.some(({ isTruncated }) => isTruncated),
    })
  }
  const files = new Set(request.digests.map(({ file }) => oneLine(file)))
  const about = {
    engine: { id: engine.id, name: engine.name },
    members: members.map(({ counted: _counted, ...member }) => member),
    ignored: given.flatMap((each) => (own.includes(each) ? [] : each.name)),
    emptyFiles: [...files].filter((file) => given.every((each) => each.file !== file)),
    likelierEngine: likelier?.name ?? null,
    assumedTimeZone: assumed.isZone ? request.timeZone : null,
    assumedYear: assumed.year,
  }
  return ok({ engine, members, about })
}

/** Turns the digests of log files into members with entries, as if their hosts had been read. */
import type { LogFilesReport, LogFilesRequest } from '#contract/log-files'
import type { LogTimeline } from '#contract/log-timeline'
import { isUndated } from '#contract/logs'
import { bySurface, fail, ok, oneLine, t, truncate, type Result } from '#core/base'
import { speaksOfFailure } from '#core/evidence'
import type { MemberDigest } from '#core/log-files'
import { ENGINES, type Engine } from '../../engines'
import type { CauseTable } from '../../engines/cause-table'
import { copiedIdsOf } from '../causes/copies'
import type { Period } from '../past/evidence'
import { aligned, type ClockedLog } from './alignment'
import { onOneClock, zoneNamed } from './clocks'
import { fits, likeliestEngine, rankEngines } from './detect'
import { parseDigest, type CountedEntry } from './entries'
import { oldestFirst, withoutPrependedLogs, withoutRepeats } from './order'

export interface FileMember {
  readonly name: string
  /** Oldest first. */
  readonly counted: readonly CountedEntry[]
}

export interface LogFiles {
  readonly engine: Engine
  /** The times of two members can be compared only within a set. */
  readonly sets: readonly (readonly FileMember[])[]
  /** The logs of other engines, such as a manager's store. They are on the clock of the first set. */
  readonly neighbours: readonly { readonly engine: Engine; readonly members: readonly FileMember[] }[]
  readonly about: Omit<LogFilesReport, 'incidents' | 'unexplainedStarts' | keyof LogTimeline>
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

/** The starts and ends of a second server on the host are not the member's. */
async function withCompanionsApart(digests: readonly MemberDigest[], engine: Engine): Promise<readonly MemberDigest[]> {
  const { companion } = (await engine.loadLogs?.())?.LOGS ?? {}
  const isCompanions = ({ entries }: MemberDigest): boolean =>
    2 * entries.filter(({ text }) => companion?.lines.test(text)).length > entries.length
  const servers = new Set(digests.flatMap((each) => (isCompanions(each) ? [] : each.name)))
  return digests.map((each) =>
    servers.has(each.name) && isCompanions(each) ? { ...each, name: `${each.name}-${companion?.name}` } : each,
  )
}

const inOrder = (logs: readonly (readonly CountedEntry[])[]): CountedEntry[] =>
  logs.flat().sort((one, other) => one.entry.atMs - other.entry.atMs)

async function parseLogs(digests: readonly (MemberDigest & Pick<ClockedLog, 'isAssumed'>)[], engine: Engine) {
  const logs: ClockedLog[] = []
  let key = 0
  for (const [name, parts] of Map.groupBy(digests, (each) => each.name))
    for (const [isAssumed, alike] of Map.groupBy(parts, (each) => each.isAssumed)) {
      const parsed = await Promise.all(withoutRepeats(alike).map((each) => parseDigest(each, engine, key++)))
      logs.push({ name, isAssumed, counted: inOrder(parsed) })
    }
  return logs
}

/** Each member keeps only the entries that it wrote. */
function membersOf(logs: readonly ClockedLog[], table: CauseTable | undefined): FileMember[] {
  const members = [...Map.groupBy(logs, ({ name }) => name)].map(([name, parts]) => ({
    name,
    counted: inOrder(parts.map(({ counted }) => counted)),
  }))
  const entries = members.map(({ counted }) => counted.map(({ entry }) => entry))
  const copiedIds = copiedIdsOf(entries, table)
  return members.map(({ name, counted }) => ({
    name,
    counted: counted.filter(({ entry }) => !copiedIds.has(entry.id)),
  }))
}

export function periodOf(counted: readonly CountedEntry[]): Period | null {
  const fromMs = counted.find(({ entry }) => !isUndated(entry.atMs))?.entry.atMs
  return fromMs === undefined ? null : { fromMs, toMs: counted.at(-1)?.entry.atMs ?? fromMs }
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
  const apart = await withCompanionsApart(own.map(oldestFirst), engine)
  const { digests, assumedYear } = onOneClock(withoutPrependedLogs(apart), settings.value.toUtc, nowMs)
  const table = (await engine.loadCauses?.())?.CAUSES
  const { sets, correctedNames } = aligned(await parseLogs(digests, engine), table)
  const members = [...Map.groupBy(digests, (each) => each.name)].map(([name, parts]) => ({
    name,
    files: parts.map(({ file }) => file),
    lineCount: parts.reduce((sum, { lineCount }) => sum + lineCount, 0),
    period: periodOf(inOrder(sets.flat().flatMap((each) => (each.name === name ? [each.counted] : [])))),
    isTruncated: parts.some(({ isTruncated }) => isTruncated),
  }))
  const files = new Set(request.digests.map(({ file }) => oneLine(file)))
  const about = {
    engine: { id: engine.id, name: engine.name },
    members,
    ignored: given.flatMap((each) => (own.includes(each) ? [] : each.name)),
    emptyFiles: [...files].filter((file) => given.every((each) => each.file !== file)),
    likelierEngine: likelier?.name ?? null,
    assumedTimeZone: digests.some(({ isAssumed }) => isAssumed) ? request.timeZone : null,
    assumedYear,
    shiftedMembers: correctedNames,
    unalignedMembers: sets.slice(1).flatMap((logs) => logs.map(({ name }) => name)),
  }
  return ok({ engine, sets: sets.map((logs) => membersOf(logs, table)), neighbours: [], about })
}

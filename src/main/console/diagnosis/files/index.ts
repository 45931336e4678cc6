/** Turns the digests of log files into members with entries, as if their hosts had been read. */
import type { LogFilesReport, LogFilesRequest } from '#contract/log-files'
import type { LogTimeline } from '#contract/log-timeline'
import { isUndated } from '#contract/logs'
import { fail, ok, oneLine, t, type Result } from '#core/base'
import type { MemberDigest } from '#core/log-files'
import { ENGINES, type Engine } from '../../engines'
import type { CauseTable } from '../../engines/cause-table'
import { copiedIdsOf } from '../causes/copies'
import type { Period } from '../past/evidence'
import { aligned, type ClockedLog } from './alignment'
import { chooseLogs, ENGINE_IDS } from './choice'
import { onOneClock, zoneNamed, type FileZone } from './clocks'
import { withStoresApart } from './concatenated'
import { corrected } from './corrections'
import { parseDigest, type CountedEntry } from './entries'
import { withoutOtherFormats } from './formats'
import { filesOf, pathsOf } from './listing'
import { withMembers } from './members'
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

export function checkSettings({ engine: name, timeZone, corrections = [] }: Omit<LogFilesRequest, 'digests'>) {
  const toUtc = zoneNamed(timeZone)
  const wrong = corrections.find((each) => each.timeZone !== undefined && !zoneNamed(each.timeZone))?.timeZone
  if (toUtc === null || wrong !== undefined)
    return fail(
      'invalid-input',
      t`${wrong ?? timeZone} is not a time zone.`,
      t`For example: UTC, Europe/Berlin or +08:00.`,
    )
  const engine = ENGINES.find(({ id, otherSchemes = [] }) => [id, ...otherSchemes].includes(name?.toLowerCase() ?? ''))
  return name !== undefined && engine === undefined
    ? fail('invalid-input', t`${name} is not a supported engine.`, t`Specify one of: ${ENGINE_IDS}.`)
    : ok({ toUtc, engine })
}

/** The starts and ends of a second server on the host are not the member's. */
async function withCompanionsApart<Log extends MemberDigest>(digests: readonly Log[], engine: Engine): Promise<Log[]> {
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

type ZonedDigest = MemberDigest & { readonly isAssumed: boolean; readonly zone: FileZone | null }

async function parseLogs(digests: readonly ZonedDigest[], engine: Engine) {
  const logs: ClockedLog[] = []
  let key = 0
  for (const [name, parts] of Map.groupBy(digests, (each) => each.name))
    for (const [isAssumed, alike] of Map.groupBy(parts, (each) => each.isAssumed)) {
      const parsed = withoutRepeats(alike).map(async (each) => ({
        file: each.file,
        counted: await parseDigest(each, engine, key++),
      }))
      const counted = inOrder(withoutOtherFormats(await Promise.all(parsed)))
      logs.push({ name, isAssumed, offsetMs: alike[0]?.zone?.offsetMs ?? 0, counted })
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

async function translatedAmong(digests: readonly MemberDigest[], engine: Engine): Promise<string[]> {
  const { translated } = (await engine.loadLogs?.())?.LOGS ?? {}
  const found = digests.filter(({ entries }) => entries.some(({ text }) => translated?.test(text)))
  return [...new Set(found.map(({ name }) => name))]
}

const PATH_ORDER = new Intl.Collator('en', { numeric: true })

/** The files are sorted, so that the order in which they were given decides nothing. */
export async function chooseAmong(digests: readonly MemberDigest[], engine: Engine | undefined) {
  const given = digests
    .map((each) => oldestFirst({ ...each, file: oneLine(each.file) }))
    .sort((one, other) => PATH_ORDER.compare(one.file, other.file))
  return chooseLogs(await withStoresApart(given), engine)
}

export async function readLogFiles(
  request: LogFilesRequest,
  nowMs: number,
): Promise<Result<LogFiles, 'invalid-input'>> {
  const settings = checkSettings(request)
  if (!settings.ok) return settings
  const chosen = await chooseAmong(request.digests, settings.value.engine)
  if (!chosen.ok) return chosen
  const { engine, likelier } = chosen.value
  const all = await withMembers(chosen.value.logs, engine)
  const logs = corrected(all, request.corrections ?? [])
  if (!logs.ok) return logs
  const own = withoutPrependedLogs(
    await withCompanionsApart(
      logs.value.filter(({ use }) => use === 'own'),
      engine,
    ),
  )
  // A store on a member's host has its name until here, since its lines may tell the host's zone.
  const stores = logs.value.filter(({ use }) => use === 'store')
  const clocked = onOneClock([...own, ...stores], settings.value.toUtc, nowMs)
  const digests = clocked.digests.filter(({ use }) => use === 'own')
  const beside = clocked.digests
    .filter(({ use }) => use === 'store')
    .map((log) => (own.some(({ name }) => name === log.name) ? { ...log, name: `${log.name}-${log.program}` } : log))
  const table = (await engine.loadCauses?.())?.CAUSES
  const { sets, corrected: shifts } = aligned(await parseLogs(digests, engine), table)
  const neighbours = [...Map.groupBy(beside, (each) => each.engine ?? engine)].map(async ([store, parts]) => ({
    engine: store,
    members: membersOf(await parseLogs(parts, store), (await store.loadCauses?.())?.CAUSES),
  }))
  const members = [...Map.groupBy(digests, (each) => each.name)].map(([name, parts]) => ({
    name,
    files: parts.flatMap(pathsOf),
    lineCount: parts.reduce((sum, { lineCount }) => sum + lineCount, 0),
    period: periodOf(inOrder(sets.flat().flatMap((each) => (each.name === name ? [each.counted] : [])))),
    isTruncated: parts.some(({ isTruncated }) => isTruncated),
  }))
  const about = {
    engine: { id: engine.id, name: engine.name },
    members,
    ...filesOf([...digests, ...beside], all, shifts, request.timeZone),
    translatedMembers: await translatedAmong(digests, engine),
    likelierEngine: likelier?.name ?? null,
    assumedTimeZone: clocked.digests.some(({ isAssumed }) => isAssumed) ? request.timeZone : null,
    assumedYear: clocked.assumedYear,
    shiftedMembers: [...shifts.keys()],
    unalignedMembers: sets.slice(1).flatMap((each) => each.map(({ name }) => name)),
  }
  const timed = sets.map((each) => membersOf(each, table))
  return ok({ engine, sets: timed, neighbours: await Promise.all(neighbours), about })
}

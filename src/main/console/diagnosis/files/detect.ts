/** Tells which engine has written a log, by trying the parsers and tables of all drivers on a sample. */
import { withoutNumbers } from '#contract/logs'
import type { MemberDigest } from '#core/log-files'
import { ENGINES, type Engine } from '../../engines'
import { structured } from '../../engines/log-format'
import { isOwn, recognise } from '../causes/lines'
import { parseDigest } from './entries'

const SAMPLE_MAX = 120
const WEIGHTS = { parsed: 2, recognised: 3, explained: 1, named: 1 }
const SHAPE_CHARACTERS = 160
/** In a bundle, the logs of the package manager and of logins mention the engine too. */
const NAMED_SHARE_MIN = 0.3
const LEVEL = /\b(?:ERROR|FATAL|PANIC|WARN(?:ING)?)\b|\[(?:Error|Warning)\]/

function sampleOf({ entries }: MemberDigest): MemberDigest['entries'] {
  const distinct = new Map(entries.map((each) => [withoutNumbers(each.text.slice(0, SHAPE_CHARACTERS)), each]))
  const stride = Math.ceil(distinct.size / SAMPLE_MAX)
  return [...distinct.values()].flatMap((each, at) => (at % stride === 0 ? { ...each, count: 1 } : []))
}

async function scoreOf(sample: MemberDigest, engine: Engine): Promise<number> {
  const { parsers = [], pooler } = (await engine.loadLogs?.())?.LOGS ?? {}
  const table = (await engine.loadCauses?.())?.CAUSES
  const parsed = sample.entries.filter(
    ({ text }) => !structured(text)?.severity && parsers.some((parse) => parse(text)?.severity),
  )
  const recognised = (await parseDigest(sample, engine)).filter(
    ({ entry }) => isOwn(entry) && recognise(entry, table).kind !== recognise(entry, undefined).kind,
  )
  // All programs in one language crash with the same words.
  const explained = recognised.filter(({ entry }) => recognise(entry, table).kind !== 'crashed')
  const evidence =
    WEIGHTS.parsed * parsed.length + WEIGHTS.recognised * recognised.length + WEIGHTS.explained * explained.length
  const naming = sample.entries.filter(
    ({ text, clock }) =>
      (clock !== 'none' || evidence > 0 || (!sample.isFound && LEVEL.test(text))) &&
      text.toLowerCase().includes(engine.id),
  )
  const isNamed = naming.length > (sample.isFound && evidence === 0 ? NAMED_SHARE_MIN * sample.entries.length : 0)
  const score = evidence + WEIGHTS.named * Number(isNamed)
  // A manager's driver also reads its server's lines, so a tie goes to the driver with fewer formats.
  const formats = parsers.filter((each) => each !== pooler?.parse)
  return score === 0 ? 0 : score + 1 / (2 + formats.length)
}

/** Returns the engines that may have written the log with their scores, the likeliest first. */
export async function rankEngines(digest: MemberDigest): Promise<Map<Engine, number>> {
  const sample = { ...digest, entries: sampleOf(digest) }
  const scores: [Engine, number][] = []
  for (const engine of ENGINES) scores.push([engine, await scoreOf(sample, engine)])
  return new Map(scores.filter(([, score]) => score > 0).sort(([, one], [, other]) => other - one))
}

export const storesOf = async (engine: Engine): Promise<readonly string[]> =>
  (await engine.loadLogs?.())?.LOGS.stores ?? []

/** The logs of an engine often come with those of its store, which say more. */
export async function likeliestEngine(rankings: readonly ReadonlyMap<Engine, number>[]): Promise<Engine | undefined> {
  const totalOf = (engine: Engine): number => rankings.reduce((sum, each) => sum + (each.get(engine) ?? 0), 0)
  const winners = [...new Set(rankings.flatMap((each) => [...each.keys()].slice(0, 1)))]
  const stores = (await Promise.all(winners.map(storesOf))).flat()
  const [likeliest] = winners
    .filter(({ id }) => !stores.includes(id))
    .sort((one, other) => totalOf(other) - totalOf(one))
  return winners.find(({ isManager }) => isManager) ?? likeliest
}

/** Returns the engine or its pooler, whichever has written most of the log. */
export async function programOf(digest: MemberDigest, engine: Engine): Promise<string> {
  const { pooler } = (await engine.loadLogs?.())?.LOGS ?? {}
  const sample = sampleOf(digest)
  return pooler && 2 * sample.filter(({ text }) => pooler.parse(text)).length > sample.length
    ? pooler.program
    : engine.id
}

/** False if the log reads much better as another engine's. */
export const fits = (ranking: ReadonlyMap<Engine, number> | undefined, engine: Engine): boolean =>
  2 * (ranking?.get(engine) ?? 0) > Math.max(0, ...(ranking?.values() ?? []))

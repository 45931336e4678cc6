/** Splits a file that holds several logs: those of members that `cat` has joined, or a journal with the store's. */
import type { MemberDigest } from '#core/log-files'
import { ENGINES } from '../../engines'
import { programOf, rankEngines, storesOf } from './detect'
import { keyOf, stretchesOf } from './order'

const PARTS_MAX = 18
const ENTRIES_MIN = 3
const STEP_MS_MIN = 5_000
/** At the end of summer time, a local clock goes back by an hour. */
const SUMMER_STEP_MS = { min: 3_000_000, max: 3_600_000 }

/** Returns the name that a log gives its member, if it gives only one. */
export function ownNameOf({ entries }: MemberDigest, pattern: RegExp | undefined): string | undefined {
  const names = new Set(entries.flatMap(({ text }) => pattern?.exec(text)?.[1] ?? []))
  return names.size === 1 ? [...names][0] : undefined
}

/** One process cannot have written two different logs of the same period. */
function isParallel(one: MemberDigest, next: MemberDigest): boolean {
  const [before = [], after = []] = [one, next].map(({ entries }) => entries.filter(({ clock }) => clock !== 'none'))
  const [fromMs = 0, toMs = 0, nextFromMs = 0, nextToMs = 0] = [before, after].flatMap((each) => [
    each[0]?.atMs,
    each.at(-1)?.atMs,
  ])
  const stepMs = toMs - nextFromMs
  const keys = new Set(before.map(keyOf))
  return (
    Math.min(before.length, after.length) >= ENTRIES_MIN &&
    stepMs >= Math.max(STEP_MS_MIN, (toMs - fromMs) / 2) &&
    nextToMs > fromMs &&
    (after[0]?.clock === 'zoned' || stepMs < SUMMER_STEP_MS.min || stepMs > SUMMER_STEP_MS.max) &&
    countOfClocks([...before, ...after]) === 1 &&
    !after.some((each) => keys.has(keyOf(each)))
  )
}

const countOfClocks = (entries: MemberDigest['entries']): number => new Set(entries.map(({ clock }) => clock)).size

async function isOneProgram(stretches: readonly MemberDigest[]): Promise<boolean> {
  const programs = stretches.map(async (each) => {
    const [engine] = (await rankEngines(each)).keys()
    return engine && programOf(each, engine)
  })
  return new Set(await Promise.all(programs)).size === 1
}

function partOf<Log extends MemberDigest>(part: Log, name = part.name): Log {
  const lineCount = part.entries.reduce((sum, { text, count }) => sum + count * text.split('\n').length, 0)
  return { ...part, name, lineCount }
}

/** What systemd says about a store's unit goes with the store. */
export async function withStoresApart(digests: readonly MemberDigest[]): Promise<MemberDigest[]> {
  const stores = new Set((await Promise.all(ENGINES.map(storesOf))).flat())
  return digests.flatMap((digest) => {
    const tags = [...new Set(digest.entries.flatMap(({ tag }) => tag ?? []))]
    const present = tags.length > 1 ? tags.filter((tag) => stores.has(tag)) : []
    if (present.length === 0) return digest
    const parts = Map.groupBy(digest.entries, ({ tag, program, text }) =>
      present.find((store) => tag === store || (program === 'systemd' && text.toLowerCase().includes(store))),
    )
    return [...parts.values()].map((entries) => partOf({ ...digest, entries }))
  })
}

/** Without names in its lines, a file is split only if it `isAlone`, and its parts are numbered. */
export async function apartByMember<Log extends MemberDigest>(
  log: Log,
  ownName: RegExp | undefined,
  isAlone: boolean,
): Promise<Log[]> {
  const stretches = stretchesOf(log)
  if (stretches.length === 1 || stretches.length > PARTS_MAX) return [log]
  const names = stretches.map((each) => ownNameOf(each, ownName))
  if (new Set(names.filter(Boolean)).size > 1) {
    // The server's log comes after its manager's for each member, or before it for each.
    const nameAt = (at: number) => (names[0] ? names.slice(0, at + 1).findLast(Boolean) : names.slice(at).find(Boolean))
    return stretches.map((each, at) => partOf(each, nameAt(at) ?? log.name))
  }
  const areParallel = stretches.slice(1).every((each, at) => isParallel(stretches[at] ?? each, each))
  return isAlone && areParallel && (await isOneProgram(stretches))
    ? stretches.map((each, at) => partOf(each, `${log.name}-${at + 1}`))
    : [log]
}

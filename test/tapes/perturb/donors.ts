/** The harmless entries that one tape can borrow from others. */
import { withoutNumbers } from '#contract/logs'
import { SITUATIONS } from '../situations'
import { logsOf } from './members'
import type { Entry } from './noise'
import { programOf } from './programs'
import { readTape, TAPE_NAMES } from './shelf'

/** Such a line would be false on another member, or at another time. */
const TELLS_STATE =
  /leader|primary|secondary|master|slave|replica|standby|sentinel|elect|vot(e|ing)|peer|lock owner|starting up|"REPL|"CONNPOOL|first time/i
const CONTINUATION = /\b(DETAIL|HINT|STATEMENT|CONTEXT): {2}/
/** Some logs state whole seconds, so the first lines of a fault may seem older than it. */
const MARGIN_MS = 1_000

type Donation = Entry & { readonly donor: string; readonly file: string }

/** Returns what was logged while all was well, and the warnings of the start before that. */
function donationsOf(donor: string): Donation[] {
  const tape = readTape(donor)
  const { start, fault, end } = tape.cues
  const untilMs = SITUATIONS[donor]?.isHarmless ? end : fault - MARGIN_MS
  return logsOf(tape).flatMap(({ file, lines }) =>
    lines.flatMap(([, atMs, first], at) => {
      if (atMs === null || atMs > untilMs || CONTINUATION.test(first) || TELLS_STATE.test(first)) return []
      if (atMs < start && !programOf(file)?.warning.test(first)) return []
      const next = lines[at + 1]?.[2] ?? ''
      return { donor, file, atMs, text: CONTINUATION.test(next) ? `${first}\n${next}` : first }
    }),
  )
}

let donations: Donation[] | undefined

/** Returns one entry of each shape that other tapes have in a log of this name. */
export function donorsOf(borrower: string, file: string): Entry[] {
  donations ??= TAPE_NAMES.filter((name) => SITUATIONS[name]?.isHarmless || name.endsWith('.bad-setting')).flatMap(
    donationsOf,
  )
  const fitting = donations.filter((each) => each.donor !== borrower && each.file === file)
  return [...new Map(fitting.map((each) => [withoutNumbers(each.text).slice(0, 160), each])).values()]
}

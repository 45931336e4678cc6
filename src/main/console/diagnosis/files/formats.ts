/** Counts an entry once that a server has written to several logs, each in its own format. Pure. */
import { isUndated, withoutNumbers, type LogEntry } from '#contract/logs'
import { seriesOf } from '#core/log-files'
import type { CountedEntry } from './entries'

interface ParsedFile {
  readonly file: string
  readonly counted: readonly CountedEntry[]
}

/** A text format appends what the others keep in a field. */
const POSITION = / at character \d+$/

/** One format may have only whole seconds. */
const secondOf = ({ atMs }: LogEntry): number => Math.floor(atMs / 1_000)
const textOf = ({ severity, message }: LogEntry): string => `${severity} ${message.replace(POSITION, '')}`
const keyOf = ({ entry }: CountedEntry): string => `${secondOf(entry)} ${textOf(entry)}`
const shapeOf = ({ entry }: CountedEntry): string => withoutNumbers(textOf(entry))

/** Returns the entries of `log` that `known` lacks. Of a frequent message, each digest has kept other examples. */
function novelOf(log: readonly CountedEntry[], known: readonly CountedEntry[]): CountedEntry[] {
  const unmatched = Map.groupBy(known, keyOf)
  const folded = new Map(
    [...Map.groupBy(known, shapeOf)]
      .filter(([, alike]) => alike.some(({ count }) => count > 1))
      .map(([shape, alike]) => [shape, alike.map(({ entry }) => secondOf(entry)).sort((one, other) => one - other)]),
  )
  return log.filter((each) => {
    const seconds = folded.get(shapeOf(each)) ?? []
    const isFolded = secondOf(each.entry) >= (seconds[0] ?? NaN) && secondOf(each.entry) <= (seconds.at(-1) ?? NaN)
    return isUndated(each.entry.atMs) || !(isFolded || unmatched.get(keyOf(each))?.pop())
  })
}

/** Takes the files of one member. The rotations of a log are not compared, and the fullest log stays whole. */
export function withoutOtherFormats(files: readonly ParsedFile[]): (readonly CountedEntry[])[] {
  const [fullest = [], ...others] = [...Map.groupBy(files, ({ file }) => seriesOf(file, true)).values()]
    .map((rotations) => rotations.flatMap(({ counted }) => counted))
    .sort((one, other) => other.length - one.length)
  const kept = new Set(others.reduce((known, log) => [...known, ...novelOf(log, known)], fullest))
  return files.map(({ counted }) => counted.filter((each) => kept.has(each)))
}

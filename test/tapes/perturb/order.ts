/** Rearranges logs, and mixes those of two members. */
import type { Random } from '#core/base'
import type { LogLine } from '../tape'
import { pick, secondsAfterFault, type Change, type Changed, type Changes, type Original } from './change'
import { indexAfter, logsOf, timeOf, withLog, type Log } from './members'
import { programOf } from './programs'
import { chooseCut, chooseLog } from './removal'
import { moveTimes, type Zone } from './stamps'

const ZONES: readonly Zone[] = [
  { hours: 1, name: 'CET' },
  { hours: -5, name: 'EST' },
  // China's abbreviation is also that of an American zone.
  { hours: 8, name: 'CST' },
  { hours: -3, name: '-03' },
]
/** The lines of one start lie closer together. */
const START_MS = 2_000

type Rearrange = (log: Log, original: Original, random: Random) => Changed | null

const ofOneLog = (rearrange: Rearrange): Change => ({
  row: 'order',
  ways: ['files'],
  apply(original, random) {
    const log = chooseLog(original.tape, random)
    return log ? rearrange(log, original, random) : null
  },
})

const rotationOf = ({ host, file }: Log): Omit<Log, 'lines'> => ({ host, file: `${file}.1` })
const nameOf = ({ host, file }: Log): string => `${file} of ${host}`

const reverse: Rearrange = (log, { tape }, random) => {
  const logs = random.next() < 0.5 ? [log] : logsOf(tape)
  return {
    tape: logs.reduce((changed, each) => withLog(changed, each, each.lines.toReversed()), tape),
    description: `Reversed ${logs.map(nameOf).join(', ')}.`,
  }
}

const split: Rearrange = (log, { tape }, random) => {
  const atMs = chooseCut(tape, log, tape.cues.end, random)
  const at = indexAfter(log.lines, atMs)
  return {
    tape: withLog(withLog(tape, log, log.lines.slice(at)), rotationOf(log), log.lines.slice(0, at)),
    description: `Split ${nameOf(log)} at ${secondsAfterFault(tape, atMs)}.`,
  }
}

const repeat: Rearrange = (log, { tape }, random) =>
  random.next() < 0.5
    ? { tape: withLog(tape, log, [...log.lines, ...log.lines]), description: `Appended ${nameOf(log)} to itself.` }
    : { tape: withLog(tape, rotationOf(log), log.lines), description: `Brought ${nameOf(log)} twice.` }

const shiftZone: Rearrange = ({ host }, { tape }, random) => {
  const zone = pick(ZONES, random)
  const shifted = ([writtenMs, stampMs, text]: LogLine): LogLine => [writtenMs, stampMs, moveTimes(text, 0, zone)]
  return {
    tape: logsOf(tape)
      .filter((each) => each.host === host)
      .reduce((changed, each) => withLog(changed, each, each.lines.map(shifted)), tape),
    description: `${host} logs in the zone ${zone?.name}, ${zone?.hours} h from UTC.`,
  }
}

const peersOf = ({ host, file }: Log, { tape }: Original): Log[] =>
  logsOf(tape).filter((each) => each.host !== host && each.file === file)

const prepend: Rearrange = (log, original, random) => {
  const donor = pick(peersOf(log, original), random)
  if (donor === undefined) return null
  return {
    tape: withLog(original.tape, log, [...donor.lines, ...log.lines]),
    description: `Put the whole log of ${donor.host} before ${nameOf(log)}.`,
  }
}

/** Returns the indexes of the lines with which a process begins. */
function startsIn({ file, lines }: Log): number[] {
  const starts = [...lines.entries()].filter(([, [, , text]]) => programOf(file)?.start.test(text))
  return starts.flatMap(([at, line], index) => {
    const previous = starts[index - 1]?.[1]
    return previous && timeOf(line) - timeOf(previous) < START_MS ? [] : at
  })
}

/** A copy of a peer's data directory replaces the member's log before one of its starts. */
function clone(original: Original, random: Random): Changed | null {
  const { tape, way } = original
  const readMs = way === 'late' ? tape.cues.attach : way === 'closed' ? tape.cues.reopen : tape.cues.end
  const clones = logsOf(tape).flatMap((log) =>
    startsIn(log).flatMap((at) => {
      const atMs = timeOf(log.lines[at] as LogLine)
      return peersOf(log, original)
        .map((donor) => ({ log, at, atMs, donor, copied: donor.lines.slice(0, indexAfter(donor.lines, atMs - 1)) }))
        .filter(({ copied }) => copied.length > 0 && atMs < readMs)
    }),
  )
  const chosen = pick(clones, random)
  if (chosen === undefined) return null
  const { log, at, atMs, donor, copied } = chosen
  return {
    tape: withLog(tape, log, [...copied, ...log.lines.slice(at)]),
    description: `Up to its start at ${secondsAfterFault(tape, atMs)}, ${nameOf(log)} is a copy from ${donor.host}.`,
  }
}

export const ORDER: Changes = {
  reverse: ofOneLog(reverse),
  split: ofOneLog(split),
  repeat: ofOneLog(repeat),
  zone: ofOneLog(shiftZone),
  prepend: ofOneLog(prepend),
  clone: { row: 'order', ways: ['late', 'closed', 'files'], apply: clone },
}

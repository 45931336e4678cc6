/** Keeps the newest lines of a container's output, in which each line begins with its time. */
import type { Readable } from 'node:stream'
import { localize, t, truncate } from '#core/base'
import { LINE_BYTES_MAX, type LogLine, type RawLog, type Selection } from './log-source'

const SCANNED_BYTES_MAX = 32 * 1024 * 1024
const TAIL_LINES = 10_000
/** The API cannot search, so a search keeps more lines. */
const SEARCH_FACTOR = 8

export type Tail = Pick<RawLog, 'lines' | 'isTruncated' | 'problem'>

export function limitsOf({ words, untilMs, bytesMax }: Selection): {
  readonly linesMax: number
  readonly bytesMax: number
} {
  const factor = words.length > 0 ? SEARCH_FACTOR : 1
  return { linesMax: untilMs === null ? TAIL_LINES * factor : Infinity, bytesMax: bytesMax * factor }
}

export async function readTail(body: Readable, selection: Selection): Promise<Tail> {
  const { untilMs, anyOf } = selection
  const { linesMax, bytesMax } = limitsOf(selection)
  const lines: LogLine[] = []
  let [open, scanned, kept, count] = ['', 0, 0, 0]
  const add = (row: string): boolean => {
    const [, time = '', rest = row] = /^([\d-]{10}T\S+) ([^]*)/.exec(row) ?? []
    const line = { atMs: Date.parse(time) || null, text: truncate(rest, LINE_BYTES_MAX) }
    if ((line.atMs ?? 0) > (untilMs ?? Infinity)) return false
    const lower = anyOf && line.text.toLowerCase()
    if (anyOf?.every((phrase) => !lower?.includes(phrase))) return true
    lines.push(line)
    count += 1
    kept += line.text.length + time.length + 1
    if (kept > 2 * bytesMax)
      kept -= lines.splice(0, lines.length >> 1).reduce((sum, each) => sum + each.text.length + 31, 0)
    return true
  }
  const tail = (problem: Tail['problem'] = null): Tail => ({
    lines,
    problem,
    isTruncated: count > lines.length || count >= linesMax,
  })
  for await (const chunk of body.setEncoding('utf8') as AsyncIterable<string>) {
    const rows = (open + chunk).split('\n')
    open = rows.pop()?.slice(0, 2 * LINE_BYTES_MAX) ?? ''
    if (!rows.every(add)) return tail()
    if ((scanned += chunk.length) > SCANNED_BYTES_MAX)
      return tail({
        code: 'failed',
        ...localize({
          message: t`The time range contains too much log data to read in full.`,
          hint: t`Choose a shorter range.`,
        }),
      })
  }
  if (open !== '') add(open)
  return tail()
}

/** Reads INFO commandstats. Pure. */
import { numericField, parseFields, type Fields } from './fields'

const PREFIX = 'cmdstat_'
/** Scripts and transactions may only read. */
export const MAY_WRITE = /^(eval(sha)?|fcall|exec)$/
export const WRITE =
  /^(?!reset)[a-z.]*(set|add|incr|decr|push|pop|del|rem|move|store|append|insert|trim|unlink|rename|expire(at)?$)[a-z]*$/

export interface CommandStats {
  readonly calls: number
  readonly usec: number
  /** Failed and rejected calls. */
  readonly errors: number
}

/** By the command's name, such as `set` or `script|load`. */
export type StatsByCommand = ReadonlyMap<string, CommandStats>

export const statsByCommand = (reply: Fields): StatsByCommand =>
  new Map(
    [...reply].map(([key, text]) => {
      const fields = parseFields(text, ',', '=')
      const of = (name: string): number => numericField(fields, name, 0)
      const stats = { calls: of('calls'), usec: of('usec'), errors: of('failed_calls') + of('rejected_calls') }
      return [key.slice(PREFIX.length), stats]
    }),
  )

export function totalOf(stats: StatsByCommand, field: keyof CommandStats, ...patterns: readonly RegExp[]): number {
  let total = 0
  for (const [name, each] of stats) if (patterns.some((pattern) => pattern.test(name))) total += each[field]
  return total
}

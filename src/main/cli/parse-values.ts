/** Parsers for option values: delays, fractions, bandwidths, integers and partitions. */
import { fail, nameKey, ok, parseDuration, type Result } from '#core/base'

export { parseInteger } from '#contract/option-values'

type Parsed = Result<number, 'usage'>
const invalidValue = (what: string, text: string, example: string): Parsed =>
  fail('usage', `${text} is not a valid ${what}.`, `For example: ${example}`)

/** A delay of the network: "150", "150ms", "2s". */
export const parseMilliseconds = (text: string): Parsed => parseDuration(text, { bare: 'ms', minMs: 0, stepMs: 0.001 })

/** Returns whole seconds, at least one: "20", "20s", "2m". */
export function parseWholeSeconds(text: string, secondsMax: number): Parsed {
  const ms = parseDuration(text, { bare: 's', maxMs: secondsMax * 1_000, stepMs: 1_000 })
  return ms.ok ? ok(ms.value / 1_000) : ms
}

/** "0.1" or "10%". */
export function parseFraction(text: string): Parsed {
  const match = /^(\d+(?:\.\d+)?) ?(%)?$/.exec(text)
  const share = Number(match?.[1]) / (match?.[2] === '%' ? 100 : 1)
  return match !== null && share <= 1 ? ok(share) : invalidValue('fraction', text, '0.1 or 10%')
}

/** Bytes per second: "64k" is 64,000, "1M" a million. */
export function parseBandwidth(text: string): Parsed {
  const match = /^(\d+(?:\.\d+)?)([kM])?$/.exec(text.replace('K', 'k'))
  if (match === null) return invalidValue('bandwidth in bytes per second', text, '64k or 1M')
  return ok(Number(match[1]) * (match[2] === 'k' ? 1_000 : match[2] === 'M' ? 1_000_000 : 1))
}

/** Parses "n1,n2/n3": slashes separate groups, commas separate members. A node in no group is isolated. */
export function parsePartitionGroups(text: string): Result<string[][], 'usage'> {
  const groups = text.split('/').map((group) =>
    group
      .split(',')
      .map(nameKey)
      .filter((each) => each !== ''),
  )
  const all = groups.flat()
  if (groups.some((group) => group.length === 0))
    return fail('usage', `${text} has an empty group.`, 'For example: n1,n2/n3')
  const duplicate = all.find((each, i) => all.indexOf(each) !== i)
  if (duplicate !== undefined)
    return fail('usage', `${duplicate} is in two groups.`, 'A node can be in only one group, for example: n1,n2/n3')
  return ok(groups)
}

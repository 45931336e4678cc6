/** GTID positions: for each domain, the server that wrote last and its sequence number, as in `0-1-8,7-2-41`. */
import { isUnknown, knownOr, type Epoch, type Measured, type Position } from '#core/observation'
import { NOT_REPORTED } from '../../polling/observation-builders'

const DOMAINS_MAX = 64

export interface Gtid {
  readonly domain: string
  readonly writer: string
  readonly sequence: bigint
}

export type Gtids = Measured<readonly Gtid[]>

const byDomain = (one: Gtid, other: Gtid): number => Number(one.domain) - Number(other.domain)

/** Parses a GTID list and sorts it by domain. */
export function parseGtids(text: string): Gtids {
  const entries = text === '' ? [] : text.split(',', DOMAINS_MAX + 1)
  const gtids = entries.flatMap((each) => {
    const [, domain, writer, sequence] = /^(\d{1,10})-(\d{1,10})-(\d{1,20})$/.exec(each.trim()) ?? []
    return domain === undefined || writer === undefined || sequence === undefined
      ? []
      : [{ domain, writer, sequence: BigInt(sequence) }]
  })
  return gtids.length < entries.length || gtids.length > DOMAINS_MAX ? NOT_REPORTED : gtids.sort(byDomain)
}

/** Returns an empty list if the text cannot be parsed. */
export const parseGtidsOrEmpty = (text: string): readonly Gtid[] => knownOr(parseGtids(text), [])

/** Returns the GTID with the highest sequence number in each domain. */
export const latestPerDomain = (gtids: readonly Gtid[]): Gtid[] =>
  [
    ...new Map(
      gtids.toSorted((one, other) => Number(one.sequence - other.sequence)).map((each) => [each.domain, each]),
    ).values(),
  ].sort(byDomain)

/** Returns 0 if the domain has no GTID. */
export const sequenceIn = (gtids: readonly Gtid[], domain: string): bigint =>
  gtids.find((each) => each.domain === domain)?.sequence ?? 0n

export const sequencesByDomain = (gtids: readonly Gtid[]): Record<string, bigint> =>
  Object.fromEntries(gtids.map(({ domain, sequence }) => [domain, sequence]))
export const formatGtids = (gtids: readonly Gtid[]): string =>
  gtids.map(({ domain, writer, sequence }) => `${domain}-${writer}-${sequence}`).join(',')

export function gtidPosition(gtids: Gtids): Measured<Position> {
  if (isUnknown(gtids)) return gtids
  return {
    unit: 'entries',
    lineage: 'gtid',
    value: gtids.reduce((sum, { sequence }) => sum + sequence, 0n),
    ...(gtids.length > 0 && { streams: { counts: sequencesByDomain(gtids), label: formatGtids(gtids) } }),
  }
}

const WRITERS_SHOWN_MAX = 4

/** Domains may have different writers. */
export function writerEpoch(gtids: Gtids): Measured<Epoch> {
  const writers = isUnknown(gtids) ? [] : [...new Set(gtids.map(({ writer }) => writer))]
  if (writers[0] === undefined) return NOT_REPORTED
  const label = [...writers.slice(0, WRITERS_SHOWN_MAX), ...(writers.length > WRITERS_SHOWN_MAX ? ['…'] : [])].join('+')
  return { kind: 'writer', value: BigInt(writers[0]), ...(writers.length > 1 && { label }) }
}

/** The records of the zone `quorate`. */
import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import type { Answer as DnsRecord, Question } from 'dns-packet'
import ipaddr from 'ipaddr.js'
import { DNS_ZONE, isServiceRole, type Query } from '#contract/discovery'
import { renderMessage, type Answer } from '#core/observe'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { isPublishable, publishableEndpoints, type Directory } from './directory'

export const RCODE = {
  noError: 0,
  formatError: 1,
  serverFailure: 2,
  nameError: 3,
  notImplemented: 4,
  refused: 5,
} as const

export interface ZoneReply {
  readonly rcode: number
  readonly answers?: DnsRecord[]
  readonly authorities?: DnsRecord[]
  readonly additionals?: DnsRecord[]
}

/** In seconds, also for negative answers. */
const ttl = 1
const LOOKUP_TIMEOUT_MS = 1_000
const LOOKUP_CACHE_MS = 10_000
const LOOKUPS_CACHED_MAX = 4_096
const TEXT_BYTES_MAX = 255
/** An SRV record needs a name for its target, so an IP address is spelled in hexadecimal under this label. */
const ADDRESSES = 'addr'

const SOA: DnsRecord = {
  name: DNS_ZONE,
  type: 'SOA',
  ttl,
  data: {
    mname: DNS_ZONE,
    rname: `hostmaster.${DNS_ZONE}`,
    serial: 1,
    refresh: 3_600,
    retry: 600,
    expire: 86_400,
    minimum: ttl,
  },
}
const NO_NAME: ZoneReply = { rcode: RCODE.nameError, authorities: [SOA] }
const FAILURE: ZoneReply = { rcode: RCODE.serverFailure }

const found = (answers: DnsRecord[], additionals: DnsRecord[] = []): ZoneReply =>
  answers.length === 0 ? { rcode: RCODE.noError, authorities: [SOA] } : { rcode: RCODE.noError, answers, additionals }

const addressRecord = (name: string, ip: string): DnsRecord => ({
  name,
  type: isIP(ip) === 4 ? 'A' : 'AAAA',
  ttl,
  data: ip,
})

const hexOf = (ip: string): string => Buffer.from(ipaddr.parse(ip).toByteArray()).toString('hex')

const ipOf = (hex: string): string =>
  hex.length === 8 ? [...Buffer.from(hex, 'hex')].join('.') : hex.replaceAll(/(.{4})(?!$)/g, '$1:')

/** Clients take the first record, so the order spreads them. */
const shuffled = <Item>(items: readonly Item[]): Item[] =>
  items
    .map((item) => ({ item, rank: Math.random() }))
    .sort((one, other) => one.rank - other.rank)
    .map(({ item }) => item)

const textRecord = (name: string, texts: readonly string[]): DnsRecord => ({
  name,
  type: 'TXT',
  ttl,
  data: texts.map((text) => Buffer.from(text).subarray(0, TEXT_BYTES_MAX)),
})

const textRecords = (name: string, answer: Answer): DnsRecord[] => [
  textRecord(name, [`stale=${answer.isStale}`, `reason=${renderMessage(answer.reason)}`]),
  ...answer.endpoints.map(({ name: member, address, role, tags }) =>
    textRecord(name, [`member=${member}`, `address=${address}`, `role=${role}`, ...tags.map((tag) => `tag=${tag}`)]),
  ),
]

export class Zone {
  readonly #directory: Directory
  readonly #lookups = new Map<string, { readonly atMs: number; ips: Promise<string[]> }>()

  constructor(directory: Directory) {
    this.#directory = directory
  }

  async reply({ name, type, class: kind }: Question): Promise<ZoneReply> {
    const labels = name.toLowerCase().split('.')
    if (labels.pop() !== DNS_ZONE || (kind !== 'IN' && kind !== 'ANY') || ['AXFR', 'IXFR'].includes(type))
      return { rcode: RCODE.refused }
    const wants = (record: DnsRecord): boolean => record.type === type || (type as string) === 'ANY'
    if (labels.length === 0) return found([{ ...SOA, name }].filter(wants))
    const [hex] =
      labels.length === 2 && labels[1] === ADDRESSES ? (/^([\da-f]{8}|[\da-f]{32})$/.exec(labels[0] ?? '') ?? []) : []
    if (hex !== undefined) return found([addressRecord(name, ipOf(hex))].filter(wants))
    // RFC 2782 puts _service._tcp before the name.
    const query = this.#queryOf(labels.slice(labels[0] === '_tcp' ? 1 : labels[1] === '_tcp' ? 2 : 0))
    const resolved = query && this.#directory.resolve(query)
    // A name error would tell resolvers that nothing exists below this name either.
    if (!resolved?.ok)
      return labels.join('.') === ADDRESSES || resolved?.error.code === 'group-needed' ? found([]) : NO_NAME
    const answer = resolved.value
    if (type === 'TXT') return found(textRecords(name, answer))
    if (answer.isStale && answer.endpoints.length === 0) return FAILURE
    const endpoints = shuffled(publishableEndpoints(answer))
    if (type === 'SRV') {
      const targetOf = (host: string): string => (isIP(host) === 0 ? host : `${hexOf(host)}.${ADDRESSES}.${DNS_ZONE}`)
      const ips = new Set(endpoints.map(({ host }) => host).filter((host) => isIP(host) !== 0))
      return found(
        endpoints.map(({ host, port }) => ({
          name,
          type,
          ttl,
          data: { priority: 1, weight: 1, port, target: targetOf(host) },
        })),
        [...ips].map((ip) => addressRecord(targetOf(ip), ip)),
      )
    }
    if (!['A', 'AAAA', 'ANY'].includes(type)) return found([])
    const ips = (await Promise.all(endpoints.map(({ host }) => this.#ipsOf(host)))).flat()
    if (endpoints.length > 0 && ips.length === 0) return FAILURE
    const usable = [...new Set(ips)].filter((ip) => isPublishable(ip, answer))
    return found(usable.map((ip) => addressRecord(name, ip)).filter(wants))
  }

  /** `[ROLE.][GROUP.]CLUSTER` or `[TAG.]SERVICE`. A group's name may have dots. */
  #queryOf(labels: readonly string[]): Query | undefined {
    const [label, [first, ...rest]] = [labels.at(-1) ?? '', labels.slice(0, -1)]
    const named = this.#directory.find(label)
    if (named === undefined) return undefined
    if (named.clusterId === null)
      return rest.length > 0
        ? undefined
        : { service: label, ...(first !== undefined && first !== 'any' && { tag: first }) }
    const role = first !== undefined && isServiceRole(first) ? first : undefined
    const group = (role === undefined ? labels.slice(0, -1) : rest).join('.')
    return { clusterId: named.clusterId, role: role ?? 'any', ...(group !== '' && { group }) }
  }

  /** Looks up a member's host name as the console does for its polls. The last result outlasts a failure. */
  async #ipsOf(host: string): Promise<string[]> {
    if (isIP(host) !== 0) return [host]
    if (host.endsWith(`.${DNS_ZONE}`)) return []
    let entry = this.#lookups.get(host)
    if (entry === undefined || performance.now() - entry.atMs > LOOKUP_CACHE_MS) {
      if (this.#lookups.size >= LOOKUPS_CACHED_MAX) this.#lookups.clear()
      const last = entry?.ips
      const next = lookup(host, { all: true }).then(
        (all) => all.map(({ address }) => address),
        () => last ?? [],
      )
      const current = (entry = { atMs: performance.now(), ips: last ?? next })
      void next.then(() => (current.ips = next))
      this.#lookups.set(host, entry)
    }
    return withTimeoutOr(entry.ips, LOOKUP_TIMEOUT_MS, [])
  }
}

/**
 * Turns members' addresses into IP addresses as a proxy's host sees them. HAProxy resolves names only when it loads its
 * configuration, and a text that a member reports never reaches that.
 */
import { isIP } from 'node:net'
import { isLoopbackHost } from '#contract/loopback'
import { PORT_MAX, splitHostPort, t, type Text } from '#core/base'
import type { Place, ProxyHost } from './ports'

const LOOKUP_AGE_MAX_MS = 10_000
const LOOKUPS_MAX = 1_000
/** Identifies a network stack: the same for two shells if they share a loopback interface. */
const MACHINE_SCRIPT =
  'exec 2>/dev/null; { readlink /proc/self/ns/net && grep btime /proc/stat; } || uname -n; cat /sys/class/net/e*/address'

export interface IpAddress {
  readonly ip: string
  readonly port: number
}

export class Addresses {
  readonly #host: ProxyHost
  readonly #hostAt: (place: Place) => ProxyHost
  readonly #lookups = new Map<string, { readonly atMs: number; ip: Promise<string | undefined> }>()
  readonly #sharesLoopback = new Map<ProxyHost, boolean>()

  constructor(place: Place, hostAt: (place: Place) => ProxyHost) {
    this.#host = hostAt(place)
    this.#hostAt = hostAt
  }

  /** Resolves to the reason if the proxy cannot use the address. `origin` is where the console uses it. */
  async locate(address: string, origin: Place = {}): Promise<IpAddress | Text> {
    const { host: name, port } = splitHostPort(address)
    if (!/^[\w.:-]+$/.test(name) || port < 1 || port > PORT_MAX) return t`it has no usable address`
    const ip = isIP(name) === 0 ? await this.#lookUp(name) : name
    if (ip === undefined) return t`its name does not resolve on ${this.#host.name}`
    const other = this.#hostAt(origin)
    // The same port on the proxy's own machine could be another database.
    if (isLoopbackHost(ip) && !(await this.#isSameMachine(other))) return t`it is a loopback address of ${other.name}`
    return { ip, port }
  }

  /** A known name is refreshed in the background, and keeps its address while the lookup fails. */
  async #lookUp(name: string): Promise<string | undefined> {
    const known = this.#lookups.get(name)
    if (known && performance.now() - known.atMs < LOOKUP_AGE_MAX_MS) return known.ip
    const before = await known?.ip
    const found = this.#host.lookUp(name).then(
      (all) => all.find((ip) => ip === before) ?? all.find((ip) => isIP(ip) === 4) ?? all[0] ?? before,
      () => before,
    )
    const entry = { atMs: performance.now(), ip: before === undefined ? found : Promise.resolve(before) }
    if (this.#lookups.size >= LOOKUPS_MAX) this.#lookups.clear()
    this.#lookups.set(name, entry)
    void found.then(() => (entry.ip = found))
    return entry.ip
  }

  async #isSameMachine(other: ProxyHost): Promise<boolean> {
    if (other === this.#host) return true
    const known = this.#sharesLoopback.get(other)
    if (known !== undefined) return known
    const [own, theirs] = await Promise.all([
      this.#host.run(MACHINE_SCRIPT),
      other.run(MACHINE_SCRIPT).catch(() => null),
    ])
    if (theirs !== null) this.#sharesLoopback.set(other, own.output === theirs.output)
    return own.output === theirs?.output
  }
}

/**
 * Answers datagrams from the address that was asked, since resolvers drop any other reply (RFC 2181, 4.1). Node does
 * not tell a wildcard socket that address, so each address of the machine gets a socket of its own beside it.
 */
import { createSocket, type Socket } from 'node:dgram'
import { once } from 'node:events'
import { isIP } from 'node:net'
import { networkInterfaces } from 'node:os'
import type { HostPort } from '#core/base'

/** A floating address comes and goes. */
const SCAN_INTERVAL_MS = 1_000
/** Linux answers at all of 127.0.0.0/8, and lists only the first. */
const LOOPBACK_ALIASES = process.platform === 'linux' ? Array.from({ length: 15 }, (_, at) => `127.0.0.${at + 2}`) : []

function ownAddresses(): string[] {
  try {
    return Object.entries(networkInterfaces()).flatMap(([name, all = []]) =>
      all.map(({ address, scopeid }) => (scopeid ? `${address}%${name}` : address)),
    )
  } catch {
    // A sandbox may forbid the listing. The wildcard socket still answers.
    return []
  }
}

export class UdpServer {
  readonly #address: HostPort
  readonly #respond: (message: Buffer) => Promise<Buffer | null>
  readonly #sockets = new Map<string, Socket>()
  #timer: NodeJS.Timeout | undefined

  constructor(address: HostPort, respond: (message: Buffer) => Promise<Buffer | null>) {
    this.#address = address
    this.#respond = respond
  }

  async listen(): Promise<void> {
    const { host } = this.#address
    // Only a socket that does not share its port finds out whether another program has it.
    await this.#bind(host, false)
    if (!/^[0.:]+$/.test(host)) return
    await this.#unbind(host)
    await this.#bind(host, true)
    await this.#scan()
    this.#timer = setInterval(() => void this.#scan(), SCAN_INTERVAL_MS).unref()
  }

  async close(): Promise<void> {
    clearInterval(this.#timer)
    await Promise.all([...this.#sockets.keys()].map((host) => this.#unbind(host)))
  }

  async #scan(): Promise<void> {
    const { host } = this.#address
    const wanted = new Set([host, ...ownAddresses(), ...LOOPBACK_ALIASES].filter((each) => isIP(each) <= isIP(host)))
    for (const each of this.#sockets.keys()) if (!wanted.has(each)) void this.#unbind(each)
    const added = [...wanted].filter((each) => !this.#sockets.has(each))
    await Promise.all(added.map((each) => this.#bind(each, true).catch(() => this.#unbind(each))))
  }

  async #bind(host: string, reuseAddr: boolean): Promise<void> {
    const socket = createSocket({ type: isIP(host) === 6 ? 'udp6' : 'udp4', reuseAddr }, (message, peer) => {
      void this.#respond(message).then((response) => {
        if (response !== null && this.#sockets.get(host) === socket && peer.port > 0)
          socket.send(response, peer.port, peer.address, () => undefined)
      })
    })
    this.#sockets.set(
      host,
      socket.on('error', () => undefined),
    )
    const listening = once(socket, 'listening')
    socket.bind({ address: host, port: this.#address.port, exclusive: true })
    await listening
  }

  async #unbind(host: string): Promise<void> {
    const socket = this.#sockets.get(host)
    this.#sockets.delete(host)
    if (socket) await new Promise<void>((resolve) => socket.close(resolve))
  }
}

/** Ports of loopback that pass connections on, so that a test can cut a member off. */
import { once } from 'node:events'
import { connect, createServer, type Server, type Socket } from 'node:net'
import { freePorts } from '../../support/ports'

export class Relays {
  readonly #servers: Server[] = []
  readonly #sockets = new Map<Socket, string>()
  readonly #cut = new Set<string>()

  /** Returns the port at which the member `name` reaches `port`. */
  readonly through = async (name: string, port: number, host = '127.0.0.1'): Promise<number> => {
    const [own = 0] = await freePorts(1)
    const server = createServer((near) => {
      if (this.#cut.has(name)) return void near.destroy()
      const far = connect({ host, port })
      for (const [one, other] of [
        [near, far],
        [far, near],
      ] as const) {
        this.#sockets.set(one, name)
        one
          .on('error', () => undefined)
          .on('close', () => this.#sockets.delete(one) && other.destroy())
          .pipe(other)
      }
    })
    this.#servers.push(server)
    await once(server.listen(own, host), 'listening')
    return own
  }

  cut(name: string): void {
    this.#cut.add(name)
    for (const [socket, whose] of this.#sockets) if (whose === name) socket.destroy()
  }

  heal(): void {
    this.#cut.clear()
  }

  close(): void {
    for (const server of this.#servers) server.close()
    for (const socket of this.#sockets.keys()) socket.destroy()
  }
}

/** Serves the stand-ins. Its parent sends a plan, and later the order to let members die. */
import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { STAND_INS, type Recording, type Seat } from './stand-ins'

export interface Plan {
  readonly recording: Recording
  readonly clusters: readonly { readonly engine: keyof typeof STAND_INS; readonly ports: readonly number[] }[]
}

/** One member dies in each of so many clusters, from the first on. */
export interface Deaths {
  readonly deaths: number
  readonly intervalMs: number
}

/** The last member of each cluster: what waits for the next question to it, and how it dies. */
const doomed: { onAsked: (() => void) | null; readonly die: () => void }[] = []

async function serve({ recording, clusters }: Plan): Promise<void> {
  for (const [cluster, { engine, ports }] of clusters.entries()) {
    for (const [member, port] of ports.entries()) {
      const sockets = new Set<Socket>()
      const fate: (typeof doomed)[number] = {
        onAsked: null,
        die: () => {
          server.close()
          for (const socket of sockets) socket.destroy()
        },
      }
      const seat: Seat = { cluster, member, ports, onAsked: () => fate.onAsked?.() }
      const answer = STAND_INS[engine](seat, recording)
      const server = createServer({ noDelay: true }, (socket) => {
        sockets.add(socket.on('error', () => undefined).once('close', () => sockets.delete(socket)))
        answer(socket)
      })
      await once(server.listen(port, '127.0.0.1'), 'listening')
      doomed[cluster] = fate
    }
  }
}

/**
 * Members die at times that are spread evenly between two questions to them. Drawn times would move the median by more
 * than the budget allows.
 */
const kill = ({ deaths, intervalMs }: Deaths): Promise<number[]> =>
  Promise.all(
    doomed.slice(0, deaths).map(
      (fate, at) =>
        new Promise<number>((resolve) => {
          fate.onAsked = () => {
            fate.onAsked = null
            setTimeout(
              () => {
                fate.die()
                resolve(Date.now())
              },
              ((at + 0.5) / deaths) * intervalMs,
            )
          }
        }),
    ),
  )

process
  .on('disconnect', () => process.exit())
  .on('message', (order: Plan | Deaths) => {
    void ('deaths' in order ? kill(order) : serve(order)).then((answer) => process.send?.(answer ?? null))
  })

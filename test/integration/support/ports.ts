import { randomInt } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { isFree, LOOPBACK } from '#console/hosts/local/ports'

/** Below the ports of the SSH servers of tests, those that consoles choose, and those of outgoing connections. */
const [PORT_LOW, PORT_HIGH] = [7_000, 10_000]

/** Holds the UDP port of this number until the process ends, which tells other tests that the number is taken. */
const reserve = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = createSocket('udp4').unref()
    socket.once('error', () => socket.close(() => resolve(false))).bind(port, LOOPBACK, () => resolve(true))
  })

/**
 * Ports of loopback on which nobody listens now. No other test, console or outgoing connection takes one while its
 * member is down.
 */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = []
  for (let tries = 0; ports.length < count; tries += 1) {
    if (tries === PORT_HIGH - PORT_LOW) throw new Error(`No port is free between ${PORT_LOW} and ${PORT_HIGH}.`)
    const port = randomInt(PORT_LOW, PORT_HIGH)
    if ((await reserve(port)) && (await isFree(LOOPBACK, port))) ports.push(port)
  }
  return ports
}

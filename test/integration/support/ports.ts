import { freePort, LOOPBACK } from '../../../src/main/console/hosts/local/ports'

const given = new Set<number>()

/** Ports of loopback on which nobody listens now. No outgoing connection takes one while its member is down. */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = []
  while (ports.length < count) {
    const port = await freePort(LOOPBACK, given)
    if (!port.ok) throw new Error(port.error.message)
    given.add(port.value)
    ports.push(port.value)
  }
  return ports
}

/** The machine that a daemon runs on: how to connect to the daemon, and to ports as seen from there. */
import { readFile } from 'node:fs/promises'
import { hostname, networkInterfaces } from 'node:os'
import path from 'node:path'
import type { Duplex } from 'node:stream'
import type { ConnectionErrorCode } from '#contract/engines'
import { fail, ok, t, type Result } from '#core/base'
import { connectDirectly, reasonOf, startTls } from '../outgoing'
import { runScript, type Tunnels } from '../ssh'
import type { Destination } from '../ssh/connection'
import { parseEndpoint, type Endpoint } from './endpoint'
import { DEFAULT_SOCKET } from './socket'

export type Attempt<Value> = Promise<Result<Value, ConnectionErrorCode>>

export interface MachineNetwork {
  /** The machine's names and addresses, which members may announce with a published port. */
  readonly names: readonly string[]
  /** The text of /proc/net/route; empty if it is unknown. */
  readonly routes: string
}

export interface Machine {
  /** Where `dial` finds a port that is published on all addresses. */
  readonly publicHost: string
  /** Logs in, which may prompt the user. */
  connect(): Attempt<unknown>
  dialDaemon(): Attempt<Duplex>
  dial(to: Destination): Attempt<Duplex>
  network(): Promise<MachineNetwork>
}

const DEADLINE = { timeoutMs: 5_000 }
const SOCKET_SCRIPT = `printenv DOCKER_HOST || docker context inspect -f '{{.Endpoints.docker.Host}}' 2>/dev/null`
const NETWORK_SCRIPT = `cat /proc/net/route; echo "name $(uname -n)"
awk '/32 host LOCAL/ { print "name", last } { last = $2 }' /proc/net/fib_trie | sort -u | head -n 200`

const readOrEmpty = (file: string): Promise<string> => readFile(file, 'utf8').catch(() => '')
const attempt = (opening: Promise<Duplex>): Attempt<Duplex> =>
  opening.then(
    (socket) => ok(socket),
    (error: unknown) => fail('unreachable', reasonOf(error)),
  )

async function dialDirectly(endpoint: Exclude<Endpoint, { kind: 'ssh' }>): Promise<Duplex> {
  if (endpoint.kind === 'file') return connectDirectly({ path: endpoint.path }, DEADLINE)
  const { host, port, certs } = endpoint
  const socket = await connectDirectly({ host, port }, DEADLINE)
  if (certs === null) return socket
  const [ca, cert, key] = await Promise.all(
    ['ca.pem', 'cert.pem', 'key.pem'].map(async (name) => (await readOrEmpty(path.join(certs, name))) || undefined),
  )
  return startTls(socket, host, { ca, cert, key }, DEADLINE)
}

export const directMachine = (endpoint: Exclude<Endpoint, { kind: 'ssh' }>): Machine => ({
  publicHost: endpoint.kind === 'tcp' ? endpoint.host : '127.0.0.1',
  connect: () => Promise.resolve(ok(null)),
  dialDaemon: () => attempt(dialDirectly(endpoint)),
  dial: (to) => attempt(connectDirectly(to, DEADLINE)),
  async network() {
    if (endpoint.kind === 'tcp') return { names: [endpoint.host], routes: '' }
    const addresses = Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address))
    return { names: [hostname(), ...addresses], routes: await readOrEmpty('/proc/net/route') }
  },
})

/** It forwards to the socket. `docker system dial-stdio` would take one of sshd's ten sessions for each request. */
export function sshMachine(tunnels: Pick<Tunnels, 'connectHost'>, socket: string | null): Machine {
  let daemon: Destination | null = socket === null ? null : { path: socket }
  const dial: Machine['dial'] = async (to) => {
    const connected = await tunnels.connectHost()
    return connected.ok ? connected.value.dial(to) : connected
  }
  const read = async (script: string): Attempt<string> => {
    const connected = await tunnels.connectHost()
    if (!connected.ok) return connected
    return runScript(connected.value, script, AbortSignal.timeout(2 * DEADLINE.timeoutMs)).then(
      ({ output }) => ok(output),
      () => fail('unreachable', t`The SSH host did not respond in time.`),
    )
  }
  return {
    publicHost: '127.0.0.1',
    connect: () => tunnels.connectHost(),
    dial,
    async dialDaemon() {
      if (daemon !== null) return dial(daemon)
      const named = await read(SOCKET_SCRIPT)
      const endpoint = named.ok ? parseEndpoint(named.value.trim() || `unix://${DEFAULT_SOCKET}`) : named
      if (!endpoint.ok) return endpoint
      if (endpoint.value.kind !== 'file') return fail('unreachable', t`The SSH host uses a remote Docker daemon.`)
      daemon = { path: endpoint.value.path }
      return dial(daemon)
    },
    async network() {
      const output = await read(NETWORK_SCRIPT)
      const routes = output.ok ? output.value : ''
      return { names: routes.match(/(?<=^name )\S+/gm) ?? [], routes }
    },
  }
}

const maskOf = (prefixLength: number): number => 2 ** 32 - 2 ** (32 - prefixLength)

/** The first address of an IPv4 subnet, as a number. */
export const subnetOf = (address: string, prefixLength: number): number =>
  (address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0) & maskOf(prefixLength)) >>> 0

/** True if the table has a route to exactly this IPv4 subnet, as a bridge adds. A wider one may lead into a VPN. */
export function hasRouteTo(routes: string, address: string, prefixLength: number): boolean {
  const mask = maskOf(prefixLength)
  const subnet = subnetOf(address, prefixLength)
  const numberOf = (hex = ''): number => (/^[\dA-F]{8}$/.test(hex) ? Buffer.from(hex, 'hex').readUInt32LE() : -1)
  return routes.split('\n').some((line) => {
    const fields = line.split(/\s+/)
    return prefixLength > 0 && numberOf(fields[1]) === subnet && numberOf(fields[7]) === mask
  })
}

/** What steering adds to a proxy's configuration: its script with its settings, and a relay for each TLS peer. Pure. */
import { createHash } from 'node:crypto'
import { isIP } from 'node:net'
import { joinHostPort } from '#core/base'
import type { IpAddress } from '../addresses'
import type { PrimaryChecks } from '../ports'
import { SCRIPT } from './script'

const FILES = { script: 'steering.lua', ca: 'checks-ca.pem', identity: 'checks-identity.pem' } as const

export interface Peer extends IpAddress {
  /** The name or IP address by which the console knows it. */
  readonly host: string
}

export interface SteeredServer {
  /** `IP:PORT`. */
  readonly address: string
  /** Each `host:port` by which the authority may name it. */
  readonly aliases: readonly string[]
  /** Where it is asked for its role; null if it cannot be. */
  readonly peer: Peer | null
}

export interface SteeringSetup {
  /** Changes with anything else here. */
  readonly id: string
  /** Of every member that may become the primary. */
  readonly addresses: readonly string[]
  readonly global: readonly string[]
  readonly sections: readonly string[]
  readonly files: Readonly<Record<string, string>>
}

export const withoutBrackets = (address: string): string => address.replace(/[[\]]/g, '')

/** Returns a Lua literal. Texts are Latin-1 bytes. */
function lua(value: unknown): string {
  if (typeof value === 'string')
    return `"${value.replace(/[^\w .:@/-]/g, (each) => `\\x${Buffer.from(each, 'latin1').toString('hex')}`)}"`
  if (typeof value === 'number' || typeof value === 'boolean') return String(value)
  if (Array.isArray(value)) return `{${value.map(lua).join(', ')}}`
  if (typeof value !== 'object' || value === null) return 'nil'
  const fields = Object.entries(value).map(([key, each]) => `[${lua(key)}] = ${lua(each)}`)
  return `{${fields.join(', ')}}`
}

/** HAProxy cannot match an IP address in a certificate. A private CA then has to suffice; a public one never does. */
function tlsOptions({ ca, key, serverName, verify = 'full' }: NonNullable<PrimaryChecks['tls']>, peer: Peer): string {
  const name = (serverName ?? peer.host).replace(/[^\w.:-]/g, '_')
  return [
    'ssl',
    verify === 'none' ? 'verify none' : `verify required ca-file ${ca === null ? '@system-ca' : FILES.ca}`,
    ...(verify === 'full' && (isIP(name) === 0 || ca === null) ? [`verifyhost ${name}`] : []),
    // HAProxy would verify the name that it sends.
    ...(isIP(name) === 0 && (verify === 'full' || verify === 'none') ? [`sni str(${name})`] : []),
    ...(key === null ? [] : [`crt ${FILES.identity}`]),
  ].join(' ')
}

export const votesNeeded = ({ authority }: PrimaryChecks): number =>
  Math.floor((authority?.watchers?.ids.length ?? 0) / 2) + 1

/** `watchers` are those that the proxy can ask. The majority is that of all. */
export function steeringSetup(
  checks: PrimaryChecks,
  servers: readonly SteeredServer[],
  watchers: readonly Peer[],
  dropsRoot: boolean,
): SteeringSetup {
  const { role, authority, tls } = checks
  const probes = [
    ...servers.flatMap(({ address, peer }) =>
      peer
        ? {
            peer,
            server: withoutBrackets(address),
            isAtServer: joinHostPort(peer.ip, peer.port) === address,
            votes: authority !== null && !authority.watchers,
          }
        : [],
    ),
    ...watchers.map((peer) => ({ peer, name: `${peer.ip}:${peer.port}`, votes: true })),
  ]
  // Lua's sockets neither verify nor present certificates.
  const relayTo = ({ ip, port }: Peer): string => `unix@check-${ip.replaceAll(':', '-')}-${port}`
  const relays = new Map(probes.map(({ peer }) => [relayTo(peer), peer]))
  const settings = {
    role,
    authority: authority && { ...authority.vote, request: authority.watchers?.request, needed: votesNeeded(checks) },
    servers: servers.map(({ address }) => withoutBrackets(address)),
    aliases: Object.fromEntries(
      servers.flatMap(({ address, aliases }) =>
        aliases.map((each) => [withoutBrackets(each).toLowerCase(), withoutBrackets(address)]),
      ),
    ),
    probes: probes.map(({ peer, ...probe }) => ({ ...probe, to: tls ? [relayTo(peer)] : [peer.ip, peer.port] })),
  }
  const setup = {
    addresses: servers.map(({ address }) => address),
    global: [`lua-load ${FILES.script}`],
    sections: [...relays].flatMap(([path, peer], i) =>
      tls === null
        ? []
        : [
            `listen check${i}`,
            'mode tcp',
            'retries 0',
            'timeout connect 9s',
            'timeout client 2m',
            'timeout server 2m',
            `bind ${path} mode 600${dropsRoot ? ' uid 65534' : ''}`,
            `server peer ${joinHostPort(peer.ip, peer.port)} ${tlsOptions(tls, peer)}`,
          ].join('\n  '),
    ),
    files: {
      [FILES.script]: `local settings = ${lua(settings)}\n${SCRIPT}`,
      ...(tls?.ca && { [FILES.ca]: tls.ca }),
      ...(tls?.key && { [FILES.identity]: `${tls.certificate ?? ''}\n${tls.key}` }),
    },
  }
  return { ...setup, id: createHash('sha256').update(JSON.stringify(setup)).digest('hex').slice(0, 16) }
}

/** What `observe` is pointed at. */
import * as v from 'valibot'
import { addressOf, endpointSchema, targetSchema, type EngineDescription, type Target } from '../../contract/engines'
import { fail, ok, type Result } from '../../core/base'
import { KNOWN_ENGINES } from '../console/engines'

export type ObserveTarget =
  | { readonly kind: 'address'; readonly target: Target }
  /** The name or id of a cluster that a running console knows. */
  | { readonly kind: 'named'; readonly name: string }

export interface TargetOptions {
  readonly ca?: string
  readonly cert?: string
  readonly key?: string
  readonly serverName?: string
  readonly user?: string
  readonly password?: string
  readonly via?: string
  readonly sshConfig?: string
}

const usage = (message: string, hint: string) => fail('usage', message, hint)
const exampleOf = ({ id, defaultPort: port }: EngineDescription): string => `For example: quorate observe ${id}://10.0.0.1:${String(port)},10.0.0.2:${String(port)}`
const EXAMPLE = KNOWN_ENGINES.slice(0, 1).map(exampleOf).join('')

/** The address in place of an HTTP one. */
const asEngines = (secure: boolean, rest: string): string => KNOWN_ENGINES.map((engine) => addressOf(engine, rest, secure)).join(' or ')

const withPort = (endpoint: string, port: number): string => (/^(\[[^\]]*\]|[^:]*)$/.test(endpoint) ? `${endpoint}:${String(port)}` : endpoint)

/** `engine://host[:port][,host[:port]…]`, with the engine's other scheme for TLS, or the name of a cluster. */
export function parseTarget(text: string, options: TargetOptions): Result<ObserveTarget, 'usage'> {
  const match = /^([a-z][a-z0-9+.-]*):\/\/(.*)$/i.exec(text.trim())
  if (match === null) {
    if (text.trim() === '') return usage('The target is empty.', EXAMPLE)
    const given = Object.entries(options).find(([, value]) => value !== undefined)
    if (given !== undefined) return usage(`--${given[0].replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)} goes with an address; ${text} is the name of a cluster.`, EXAMPLE)
    return ok({ kind: 'named', name: text.trim() })
  }
  const scheme = (match[1] ?? '').toLowerCase()
  const engine = KNOWN_ENGINES.find(({ id, tls }) => scheme === id || ('scheme' in tls && scheme === tls.scheme))
  if (engine === undefined) return usage(`Quorate knows no ${scheme}:// addresses.`, /^https?$/.test(scheme) ? `Write ${asEngines(scheme === 'https', match[2] ?? '')}` : EXAMPLE)
  const rest = (match[2] ?? '').replace(/\/$/, '')
  if (rest.includes('@')) return usage('User and password do not belong in the target, where others can read them.',
    'Use --user with --password-file or QUORATE_PASSWORD.')
  return targetAt(engine, scheme !== engine.id, rest, options)
}

function targetAt(engine: EngineDescription, secure: boolean, hosts: string, options: TargetOptions): Result<ObserveTarget, 'usage'> {
  const { ca, cert, key, serverName, user, password, via, sshConfig } = options
  const certificates = [ca, cert, key, serverName].some((each) => each !== undefined)
  if (!secure && certificates) return usage(`Certificates are given, but the target is ${engine.id}:// without TLS.`, `Write ${addressOf(engine, hosts, true)}`)
  if ((cert === undefined) !== (key === undefined)) return usage('--cert and --key belong together.', 'Give both, or neither.')
  if (user !== undefined && password === undefined) return usage(`There is no password for ${user}.`,
    'Give --password-file FILE, or set QUORATE_PASSWORD.')
  if (sshConfig !== undefined && via === undefined) return usage('--ssh-config is given, and no host to go through.', 'Name the host with --via HOST.')
  const candidate: Target = {
    engine: engine.id, endpoints: hosts.split(',').map((each) => withPort(each.trim(), engine.defaultPort)),
    tls: secure ? { ca: ca ?? null, certificate: cert ?? null, key: key ?? null, serverName: serverName ?? null } : null,
    auth: user === undefined ? null : { user, password: password ?? '' },
    ...(via !== undefined && { via }), ...(sshConfig !== undefined && { sshConfig }),
  }
  const parsed = v.safeParse(targetSchema, candidate)
  if (parsed.success) return ok({ kind: 'address', target: parsed.output })
  const wrong = candidate.endpoints.find((endpoint) => !v.safeParse(endpointSchema, endpoint).success)
  return usage(wrong === undefined ? `The target is not valid: ${parsed.issues[0].message}.` : `${wrong} is not host:port.`, EXAMPLE)
}

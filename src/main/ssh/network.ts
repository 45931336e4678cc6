/**
 * All connections of a console to hosts: one for each host, shared by whatever needs it, and through shared connections
 * to the hosts before.
 */
import { connect as connectTcp } from 'node:net'
import type { Duplex } from 'node:stream'
import { fail, ok, type Result } from '../../core/base'
import type { ReachCode, RouteBreak } from '../../contract/reach'
import { stepOf, type Connection, type Destination, type Questions, type Step, type Transport } from './connection'
import { askForCommands } from './consent'
import { Hop, type Reached } from './hop'
import { fingerprint, keyType, rememberKey } from './known-hosts'
import { SSH_LIMITS } from './limits'
import type { HostSettings } from './settings'
import { rememberFurtherKeys, trustOf, type HostTrust } from './trust'
import { takeTurns } from './turns'

export interface NetworkOptions {
  /** As `ssh -F` takes it; null: the user's own configuration. */
  readonly config: string | null
  /** Returns what the SSH configuration says of a host. */
  readonly resolve: (name: string) => Promise<Result<HostSettings, ReachCode>>
  readonly questions: Questions
  /**
   * Keys of hosts that were never seen are trusted from now on, whatever the configuration says: the user has asked for
   * it.
   */
  readonly acceptNew?: boolean
  /** Each step to each host, as it is taken. */
  readonly tell?: (host: string, step: Step, transport: Transport) => void
}

export class Network {
  private readonly options: NetworkOptions
  /** By user, address and port, and the way there. */
  private readonly connections = new Map<string, Hop>()
  /** By name: the last attempt that came to a result, or else the first one. */
  private readonly routes = new Map<string, Hop>()
  /** Connections that wait for the one to their jump host. */
  private readonly waits = new Map<string, string>()
  /** What the SSH configuration said last. */
  private readonly lookedUp = new Map<
    string,
    { readonly atMs: number; readonly settings: Promise<Result<HostSettings, ReachCode>> }
  >()
  /** What only the system's `ssh` could do, by connection: it is not tried in vain again. */
  private readonly onlySsh = new Map<string, string>()
  /** Starting `ssh -G` and exchanging keys both block the process that answers the window. */
  private readonly turns = { lookUp: takeTurns(SSH_LIMITS.turnEveryMs), exchange: takeTurns(SSH_LIMITS.turnEveryMs) }
  private closed = false
  /** How often the connections were checked. What failed before the last time may be tried again at once. */
  checks = 0

  constructor(options: NetworkOptions) {
    this.options = options
  }

  /** Connects, or gives the connection that is there. */
  async connect(name: string): Promise<Reached> {
    const settings = await this.resolve(name)
    if (!settings.ok) return settings
    const hop = this.reach(settings.value, settings.value.via)
    if (!this.routes.has(name)) this.routes.set(name, hop)
    const reached = await hop.reached
    this.routes.set(name, hop)
    return reached
  }

  isConnected(name: string): boolean {
    return this.routes.get(name)?.isOpen === true
  }

  /**
   * Returns the first hop on the route to a host that does not answer within `ms`. Null if the host does, or was never
   * tried.
   */
  async findBreak(name: string, ms: number): Promise<RouteBreak | null> {
    return (await this.routes.get(name)?.findBreak(ms)) ?? null
  }

  /** Connects to an address as a host sees it. Null: there is no way to it now. */
  async dial(name: string, to: Destination): Promise<Duplex | null> {
    const reached = await this.connect(name)
    const dialled = reached.ok ? await reached.value.dial(to) : reached
    return dialled.ok ? dialled.value : null
  }

  /**
   * After sleep, or in another network: connections that no longer answer end, so that they are made again. Those that
   * are being made have their own limits.
   */
  async check(): Promise<void> {
    this.checks += 1
    await Promise.all(
      [...this.connections.values()].map(async (each) => {
        const reached = await Promise.race([each.reached, Promise.resolve(null)])
        if (reached?.ok === true) await reached.value.check()
      }),
    )
  }

  close(): void {
    this.closed = true
    for (const each of this.connections.values())
      void each.reached.then((reached) => reached.ok && reached.value.close())
  }

  /** Each look costs a process, and hosts behind one jump host all look it up. */
  private lookUp(name: string): Promise<Result<HostSettings, ReachCode>> {
    const known = this.lookedUp.get(name)
    if (known !== undefined && performance.now() - known.atMs < SSH_LIMITS.settingsAgeMaxMs) return known.settings
    const settings = this.turns.lookUp().then(() => this.options.resolve(name))
    this.lookedUp.set(name, { atMs: performance.now(), settings })
    void settings.then((found) => found.ok || this.lookedUp.delete(name))
    return settings
  }

  private async resolve(name: string): Promise<Result<HostSettings, ReachCode>> {
    const found = await this.lookUp(name)
    this.options.tell?.(name, stepOf('name', found, found.ok ? wayTo(found.value) : ''), 'ssh2')
    return found
  }

  private reach(settings: HostSettings, via: readonly string[]): Hop {
    const key = keyOf(settings, via)
    const known = this.connections.get(key)
    if (known !== undefined) return known
    const hop = new Hop(settings.name, (own) => this.open(own, settings, via))
    this.connections.set(key, hop)
    const forget = (): void => void (this.connections.get(key) === hop && this.connections.delete(key))
    void hop.reached.then((result) => (result.ok ? result.value.onClose(forget) : forget()))
    return hop
  }

  private async open(
    hop: Hop,
    settings: HostSettings,
    via: readonly string[],
    accepted: Buffer | null = null,
  ): Promise<Reached> {
    const tell = (step: Step): void => this.options.tell?.(settings.name, step, 'ssh2')
    if (this.closed) return fail('connection-lost', 'The console is ending.')
    const trust = await trustOf(settings, accepted)
    if (!trust.ok) {
      tell(stepOf('host-key', trust, ''))
      return trust
    }
    const needs = whatNeedsSystemSsh(settings, via, trust.value) ?? this.onlySsh.get(keyOf(settings, via)) ?? null
    if (needs !== null) return this.openBySystemSsh(hop, settings, via, needs)
    const last = via.at(-1)
    const jump = last === undefined ? null : await this.jump(hop, settings, via)
    if (jump?.ok === false) return jump
    const stream = jump === null ? await dialDirectly(settings) : await dialThrough(jump.value, last ?? '', settings)
    tell(stepOf('connection', stream, `${settings.address} port ${settings.port} answered.`))
    if (!stream.ok) return stream
    // Most consoles never reach another host: the package is loaded by the first that does.
    const { connectBySsh2 } = await import('./transport/ssh2')
    await this.turns.exchange()
    const refused: Buffer[] = []
    const onlySsh: string[] = []
    const reached = await connectBySsh2({
      settings,
      stream: stream.value,
      trust: trust.value,
      questions: this.options.questions,
      refusedKey: (key) => void refused.push(key),
      onlySsh: (what) => void onlySsh.push(what),
      tell,
      furtherKeys: (...keys) => void this.learnFurther(settings, ...keys),
    })
    const [what] = onlySsh
    if (!reached.ok && what !== undefined) {
      this.onlySsh.set(keyOf(settings, via), what)
      return this.openBySystemSsh(hop, settings, via, what)
    }
    const [key] = refused
    const isNew = !reached.ok && reached.error.code === 'host-unknown' && key !== undefined && accepted === null
    return isNew && (await this.learn(settings, key)) ? this.open(hop, settings, via, key) : reached
  }

  /** The system's own `ssh` goes the whole way, and runs what the configuration says for each host on it. */
  private async openBySystemSsh(
    hop: Hop,
    settings: HostSettings,
    via: readonly string[],
    needs: string,
  ): Promise<Reached> {
    const { config, questions, acceptNew = false } = this.options
    const tell = (step: Step): void => this.options.tell?.(settings.name, step, 'ssh')
    const refused = (why: Result<never, ReachCode>): Reached => {
      tell(stepOf('connection', why, ''))
      return why
    }
    if (process.platform === 'win32')
      return refused(
        fail(
          'needs-system-ssh',
          `${settings.name} is set up with ${needs}, which Quorate cannot use on Windows.`,
          'Reach it through ProxyJump and with a plain key, or run `quorate serve` on Linux or macOS.',
        ),
      )
    tell(stepOf('name', ok(null), `The system's own ssh connects, because of ${needs}.`))
    const jumps = await this.hostsBefore(settings, via)
    if (!jumps.ok) return refused(jumps)
    const allowed = await askForCommands([settings.name, ...jumps.value.map(({ name }) => name)], config, questions)
    if (!allowed.ok) return refused(allowed)
    // `ssh` takes no option for its jump hosts. What is said beforehand of new keys holds for them too, so they are met
    // first.
    const met = acceptNew && via.length > 0 ? await this.jump(hop, settings, via) : null
    if (met?.ok === false) return met
    const { connectBySystemSsh } = await import('./transport/system/master')
    return connectBySystemSsh({ settings, via, jumps: jumps.value, config, questions, acceptNew, tell })
  }

  /** The last jump host comes first. */
  private async hostsBefore(
    settings: HostSettings,
    via: readonly string[],
    seen: readonly string[] = [],
  ): Promise<Result<readonly HostSettings[], ReachCode>> {
    const last = via.at(-1)
    if (last === undefined) return ok([])
    if (seen.includes(last)) return circle(settings)
    const jump = await this.lookUp(last)
    const before = jump.ok
      ? await this.hostsBefore(jump.value, via.length > 1 ? via.slice(0, -1) : jump.value.via, [...seen, last])
      : jump
    return jump.ok && before.ok ? ok([jump.value, ...before.value]) : before
  }

  /**
   * A new key is asked about while no connection waits, so that no deadline runs. Then the host has to show it again.
   */
  private async learn(settings: HostSettings, key: Buffer): Promise<boolean> {
    const [file] = settings.userKnownHostsFiles
    const { strictHostKeyChecking: strict, hashKnownHosts: hashed, name, user, address, port, via } = settings
    const { acceptNew = false, questions } = this.options
    if (file === undefined || (strict === 'yes' && !acceptNew)) return false
    const mayTrust =
      acceptNew ||
      strict !== 'ask' ||
      (await questions.newKey({
        host: name,
        user,
        address,
        port,
        via,
        type: keyType(key) ?? 'unknown',
        fingerprint: fingerprint(key),
        file,
      }))
    if (mayTrust) await rememberKey(file, settings, key, { hashed })
    return mayTrust
  }

  private async learnFurther(settings: HostSettings, shown: Buffer, proved: readonly Buffer[]): Promise<void> {
    const added = settings.updateHostKeys ? await rememberFurtherKeys(settings, shown, proved) : 0
    if (added > 0)
      this.options.tell?.(
        settings.name,
        stepOf(
          'host-key',
          ok(null),
          `The host proved ${added} further ${added === 1 ? 'key' : 'keys'}, now known too.`,
        ),
        'ssh2',
      )
  }

  /** Connects to the last jump host: through those before it or, if there are none, as its own configuration says. */
  private async jump(hop: Hop, settings: HostSettings, via: readonly string[]): Promise<Reached> {
    const found = await this.resolve(via.at(-1) ?? '')
    if (!found.ok) return found
    const before = via.length > 1 ? via.slice(0, -1) : found.value.via
    const [from, to] = [keyOf(settings, via), keyOf(found.value, before)]
    for (let next: string | undefined = to; next !== undefined; next = this.waits.get(next)) {
      if (next !== from) continue
      const failed = circle(settings)
      this.options.tell?.(settings.name, stepOf('connection', failed, ''), 'ssh2')
      return failed
    }
    this.waits.set(from, to)
    hop.before = this.reach(found.value, before)
    return hop.before.reached.finally(() => this.waits.delete(from))
  }
}

/**
 * Returns what only the system's own `ssh` can do for this host; null: nothing. Windows has no such `ssh`, and there
 * the host may have a plain key too.
 */
function whatNeedsSystemSsh(
  { proxyCommand, needsSystemSsh }: HostSettings,
  via: readonly string[],
  { needsCertificate }: HostTrust,
): string | null {
  if (proxyCommand !== null && via.length === 0) return 'ProxyCommand'
  return (
    needsSystemSsh ??
    (needsCertificate && process.platform !== 'win32' ? 'a certificate authority in known_hosts' : null)
  )
}

/** Two names share a connection only if the same known keys would be asked about the host. */
const keyOf = (
  { user, address, port, proxyCommand, hostKeyAlias, userKnownHostsFiles, globalKnownHostsFiles }: HostSettings,
  via: readonly string[],
): string =>
  JSON.stringify([user, address, port, via, proxyCommand, hostKeyAlias, userKnownHostsFiles, globalKnownHostsFiles])

const circle = ({ name }: HostSettings): ReturnType<typeof fail<ReachCode>> =>
  fail('config-unreadable', `The way to ${name} leads in a circle.`, 'Correct ProxyJump in your SSH configuration.')

const wayTo = ({ name, user, address, port, via }: HostSettings): string =>
  `${name} is ${user}@${address} port ${port}${via.length === 0 ? '' : `, through ${via.join(' and ')}`}.`

async function dialThrough(
  connection: Connection,
  jump: string,
  { name, address, port }: HostSettings,
): Promise<Result<Duplex, ReachCode>> {
  const dialled = await connection.dial({ host: address, port })
  return dialled.ok
    ? dialled
    : fail(
        'not-reached',
        `${jump} could not connect to ${name} (${address} port ${port}): ${dialled.error.message}`,
        `Check that ${name} runs, and that ${jump} may reach it.`,
      )
}

/** Nothing in the configuration says where the host is, and its name stands for no address. */
const notFoundHint = ({ name, address }: HostSettings, hint: string): string =>
  name === address
    ? `Your SSH configuration has no host ${name}, and it is no known address: check the spelling, or see \`quorate hosts\`.`
    : hint

const HINT: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'The host answers, but nothing listens on this port: check the port, and that the SSH server runs.',
  ENOTFOUND: 'Check the spelling of HostName in your SSH configuration, and your name server.',
  EAI_AGAIN: 'The name server did not answer: check the network.',
}

function dialDirectly(settings: HostSettings): Promise<Result<Duplex, ReachCode>> {
  const { name, address, port } = settings
  return new Promise((resolve) => {
    const socket = connectTcp({ host: address, port, noDelay: true })
    const give = (why: string, code = ''): void => {
      socket.destroy()
      resolve(
        fail(
          code === 'ENOTFOUND' ? 'host-not-found' : 'not-reached',
          `${name} (${address} port ${port}) was not reached: ${why}.`,
          code === 'ENOTFOUND' || code === 'EAI_AGAIN'
            ? notFoundHint(settings, HINT[code] ?? '')
            : (HINT[code] ?? 'Check that the host runs, and that you are in the right network or VPN.'),
        ),
      )
    }
    const timer = setTimeout(
      () => give(`no answer within ${SSH_LIMITS.connectTimeoutMs / 1000} s`),
      SSH_LIMITS.connectTimeoutMs,
    )
    socket.once('error', (error: NodeJS.ErrnoException) => {
      clearTimeout(timer)
      give(error.code ?? error.message, error.code)
    })
    socket.once('connect', () => {
      clearTimeout(timer)
      resolve(ok(socket))
    })
  })
}

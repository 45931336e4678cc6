/**
 * All SSH connections of a console: one per host, shared by all of its users and routed through shared connections to
 * its jump hosts.
 */
import { connect as connectTcp } from 'node:net'
import type { Duplex } from 'node:stream'
import { bySurface, fail, ok, t, textOf, type Result, type Text } from '#core/base'
import type { SshErrorCode, SshRouteFailure } from '#contract/ssh-connection'
import { traceStep, type Connection, type Destination, type Prompter, type Step, type Transport } from './connection'
import { authorizeCommands } from './consent'
import { Hop, type ConnectResult } from './hop'
import { fingerprint, keyType, addKnownHostKey } from './known-hosts'
import { SSH_LIMITS } from './limits'
import type { HostSettings } from './settings'
import { saveAdditionalHostKeys, createHostKeyVerifier, type HostKeyVerifier } from './host-key-verification'
import { createStagger } from './stagger'
import { runProxyCommand } from './transport/proxy-command'

export interface SshConnectionPoolOptions {
  /** The configuration file, as for `ssh -F`. Null for the user's default configuration. */
  readonly config: string | null
  /** Returns the settings of a host from the SSH configuration. */
  readonly resolve: (name: string) => Promise<Result<HostSettings, SshErrorCode>>
  readonly questions: Prompter
  /** Trusts the keys of unknown hosts at the user's request, regardless of the configuration. */
  readonly acceptNew?: boolean
  /** Called for each step of each connection as it happens. */
  readonly onStep?: (host: string, step: Step, transport: Transport) => void
}

export class SshConnectionPool {
  private readonly options: SshConnectionPoolOptions
  /** Connections by user, address, port and route. */
  private readonly connections = new Map<string, Hop>()
  /** By host name: the last completed attempt, or else the first one. */
  private readonly routes = new Map<string, Hop>()
  /** Connections that are waiting for their jump host's connection. Used to detect cycles. */
  private readonly waitsFor = new Map<string, string>()
  /** Recently resolved settings, by host name. */
  private readonly settingsCache = new Map<
    string,
    { readonly atMs: number; readonly settings: Promise<Result<HostSettings, SshErrorCode>> }
  >()
  /** Why a connection needs the system's `ssh`, so that ssh2 is not tried again in vain. */
  private readonly onlySsh = new Map<string, Text>()
  /** Staggers `ssh -G` and key exchanges, which both block the process that serves the window. */
  private readonly staggers = {
    resolveCached: createStagger(SSH_LIMITS.turnEveryMs),
    exchange: createStagger(SSH_LIMITS.turnEveryMs),
  }
  private closed = false
  /** Number of liveness checks so far. A connection that failed before the latest check may be retried immediately. */
  checks = 0

  constructor(options: SshConnectionPoolOptions) {
    this.options = options
  }

  /** Connects to a host, or returns the existing connection. */
  async connect(name: string): Promise<ConnectResult> {
    const settings = await this.resolve(name)
    if (!settings.ok) return settings
    const hop = this.getOrCreateHop(settings.value, settings.value.via)
    if (!this.routes.has(name)) this.routes.set(name, hop)
    const connected = await hop.result
    this.routes.set(name, hop)
    return connected
  }

  isConnected(name: string): boolean {
    return this.routes.get(name)?.isOpen === true
  }

  /**
   * Returns the first hop on the route to a host that does not respond within `ms`. Null if the host responds, or was
   * never tried.
   */
  async findBreak(name: string, ms: number): Promise<SshRouteFailure | null> {
    return (await this.routes.get(name)?.findBreak(ms)) ?? null
  }

  /** Connects to an address as seen from a host. Returns null if it is currently unreachable. */
  async dial(name: string, to: Destination): Promise<Duplex | null> {
    const connected = await this.connect(name)
    const dialled = connected.ok ? await connected.value.dial(to) : connected
    return dialled.ok ? dialled.value : null
  }

  /**
   * Closes unresponsive connections after sleep or a network change, so that they are reopened. Connections still being
   * opened have their own timeouts.
   */
  async check(): Promise<void> {
    this.checks += 1
    await Promise.all(
      [...this.connections.values()].map(async (each) => {
        const connected = await Promise.race([each.result, Promise.resolve(null)])
        if (connected?.ok === true) await connected.value.check()
      }),
    )
  }

  close(): void {
    this.closed = true
    for (const each of this.connections.values())
      void each.result.then((connected) => connected.ok && connected.value.close())
  }

  /** Cached, because each lookup spawns a process, and a jump host is resolved for every host behind it. */
  private resolveCached(name: string): Promise<Result<HostSettings, SshErrorCode>> {
    const known = this.settingsCache.get(name)
    if (known !== undefined && performance.now() - known.atMs < SSH_LIMITS.settingsAgeMaxMs) return known.settings
    const settings = this.staggers.resolveCached().then(() => this.options.resolve(name))
    this.settingsCache.set(name, { atMs: performance.now(), settings })
    void settings.then((found) => found.ok || this.settingsCache.delete(name))
    return settings
  }

  private async resolve(name: string): Promise<Result<HostSettings, SshErrorCode>> {
    const found = await this.resolveCached(name)
    this.options.onStep?.(name, traceStep('name', found, found.ok ? describeRoute(found.value) : ''), 'ssh2')
    return found
  }

  private getOrCreateHop(settings: HostSettings, via: readonly string[]): Hop {
    const key = keyOf(settings, via)
    const known = this.connections.get(key)
    if (known !== undefined) return known
    const hop = new Hop(settings.name, (own) => this.open(own, settings, via))
    this.connections.set(key, hop)
    const forget = (): void => void (this.connections.get(key) === hop && this.connections.delete(key))
    void hop.result.then((result) => (result.ok ? result.value.onClose(forget) : forget()))
    return hop
  }

  private async open(
    hop: Hop,
    settings: HostSettings,
    via: readonly string[],
    accepted: Buffer | null = null,
  ): Promise<ConnectResult> {
    const onStep = (step: Step): void => this.options.onStep?.(settings.name, step, 'ssh2')
    if (this.closed) return fail('connection-lost', t`The console is shutting down.`)
    const trust = await createHostKeyVerifier(settings, accepted)
    if (!trust.ok) {
      onStep(traceStep('host-key', trust, ''))
      return trust
    }
    const needs = systemSshReason(settings, via, trust.value) ?? this.onlySsh.get(keyOf(settings, via)) ?? null
    if (needs !== null) return this.openBySystemSsh(hop, settings, via, needs)
    const last = via.at(-1)
    const jump = last === undefined ? null : await this.connectToJumpHost(hop, settings, via)
    if (jump?.ok === false) return jump
    const stream =
      jump === null ? await this.dialFirstHop(settings) : await dialThrough(jump.value, last ?? '', settings)
    onStep(traceStep('connection', stream, t`${settings.address} port ${settings.port} responded.`))
    if (!stream.ok) return stream
    // Loaded lazily, because most consoles never connect to a remote host.
    const { connectBySsh2 } = await import('./transport/ssh2')
    await this.staggers.exchange()
    const refused: Buffer[] = []
    const onlySsh: Text[] = []
    const connected = await connectBySsh2({
      settings,
      stream: stream.value,
      trust: trust.value,
      questions: this.options.questions,
      onKeyRejected: (key) => void refused.push(key),
      onlySsh: (what) => void onlySsh.push(what),
      onStep,
      onAdditionalKeys: (...keys) => void this.updateHostKeys(settings, ...keys),
    })
    const [what] = onlySsh
    if (!connected.ok && what !== undefined) {
      this.onlySsh.set(keyOf(settings, via), what)
      return this.openBySystemSsh(hop, settings, via, what)
    }
    const [key] = refused
    const isNew = !connected.ok && connected.error.code === 'host-unknown' && key !== undefined && accepted === null
    return isNew && (await this.trustNewKey(settings, key)) ? this.open(hop, settings, via, key) : connected
  }

  private async dialFirstHop(settings: HostSettings): Promise<Result<Duplex, SshErrorCode>> {
    if (settings.proxyCommand === null) return dialDirectly(settings)
    const allowed = await authorizeCommands([settings.name], this.options.config, this.options.questions)
    return allowed.ok ? ok(runProxyCommand(settings.proxyCommand)) : allowed
  }

  /**
   * Connects with the system's `ssh`, which handles the whole route and runs the configured commands of each host on
   * it.
   */
  private async openBySystemSsh(
    hop: Hop,
    settings: HostSettings,
    via: readonly string[],
    needs: Text,
  ): Promise<ConnectResult> {
    const { config, questions, acceptNew = false } = this.options
    const onStep = (step: Step): void => this.options.onStep?.(settings.name, step, 'ssh')
    const refused = (reason: Result<never, SshErrorCode>): ConnectResult => {
      onStep(traceStep('connection', reason, ''))
      return reason
    }
    if (process.platform === 'win32')
      return refused(
        fail(
          'needs-system-ssh',
          t`${settings.name} is set up with ${needs}, which Quorate cannot use on Windows.`,
          bySurface(
            'Reach it with a plain key, or run `quorate serve` on Linux or macOS.',
            t`Connect with a plain key, or through a Quorate server on Linux or macOS.`,
          ),
        ),
      )
    onStep(traceStep('name', ok(null), t`Connecting with the system's ssh, because of ${needs}.`))
    const jumps = await this.resolveJumpHosts(settings, via)
    if (!jumps.ok) return refused(jumps)
    const allowed = await authorizeCommands([settings.name, ...jumps.value.map(({ name }) => name)], config, questions)
    if (!allowed.ok) return refused(allowed)
    // `ssh` does not pass options to its jump hosts. `acceptNew` applies to them too, so they are connected first.
    const jumpResult = acceptNew && via.length > 0 ? await this.connectToJumpHost(hop, settings, via) : null
    if (jumpResult?.ok === false) return jumpResult
    const { connectBySystemSsh } = await import('./transport/system/master')
    return connectBySystemSsh({ settings, via, jumps: jumps.value, config, questions, acceptNew, onStep })
  }

  /** Resolves all jump hosts on the route, the last one first. */
  private async resolveJumpHosts(
    settings: HostSettings,
    via: readonly string[],
    seen: readonly string[] = [],
  ): Promise<Result<readonly HostSettings[], SshErrorCode>> {
    const last = via.at(-1)
    if (last === undefined) return ok([])
    if (seen.includes(last)) return jumpCycleFailure(settings)
    const jump = await this.resolveCached(last)
    const before = jump.ok
      ? await this.resolveJumpHosts(jump.value, via.length > 1 ? via.slice(0, -1) : jump.value.via, [...seen, last])
      : jump
    return jump.ok && before.ok ? ok([jump.value, ...before.value]) : before
  }

  /**
   * Prompts for an unknown key while no connection is pending, so that no timeout is running. The host must then
   * present the same key again.
   */
  private async trustNewKey(settings: HostSettings, key: Buffer): Promise<boolean> {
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
    if (mayTrust) await addKnownHostKey(file, settings, key, { hashed })
    return mayTrust
  }

  private async updateHostKeys(settings: HostSettings, presented: Buffer, proved: readonly Buffer[]): Promise<void> {
    const added = settings.updateHostKeys ? await saveAdditionalHostKeys(settings, presented, proved) : 0
    if (added > 0)
      this.options.onStep?.(
        settings.name,
        traceStep(
          'host-key',
          ok(null),
          added === 1
            ? t`The host proved that it owns ${added} more key, which has been added to the known host keys.`
            : t`The host proved that it owns ${added} more keys, which have been added to the known host keys.`,
        ),
        'ssh2',
      )
  }

  /**
   * Connects to the last jump host: through the preceding ones or, if there are none, according to its own
   * configuration.
   */
  private async connectToJumpHost(hop: Hop, settings: HostSettings, via: readonly string[]): Promise<ConnectResult> {
    const found = await this.resolve(via.at(-1) ?? '')
    if (!found.ok) return found
    const before = via.length > 1 ? via.slice(0, -1) : found.value.via
    const [from, to] = [keyOf(settings, via), keyOf(found.value, before)]
    for (let next: string | undefined = to; next !== undefined; next = this.waitsFor.get(next)) {
      if (next !== from) continue
      const failed = jumpCycleFailure(settings)
      this.options.onStep?.(settings.name, traceStep('connection', failed, ''), 'ssh2')
      return failed
    }
    this.waitsFor.set(from, to)
    hop.jumpHop = this.getOrCreateHop(found.value, before)
    return hop.jumpHop.result.finally(() => this.waitsFor.delete(from))
  }
}

/**
 * Returns the feature for which this host needs the system's `ssh`, or null. Windows has no such `ssh`; there, a host
 * with a certificate may also have a plain key.
 */
function systemSshReason(
  { proxyCommand, needsSystemSsh }: HostSettings,
  via: readonly string[],
  { needsCertificate }: HostKeyVerifier,
): Text | null {
  if (proxyCommand !== null && via.length === 0 && process.platform !== 'win32') return 'ProxyCommand'
  return (
    needsSystemSsh ??
    (needsCertificate && process.platform !== 'win32' ? t`a certificate authority in known_hosts` : null)
  )
}

/** Two names share a connection only if the host key would be verified against the same known_hosts entries. */
const keyOf = (
  { user, address, port, proxyCommand, hostKeyAlias, userKnownHostsFiles, globalKnownHostsFiles }: HostSettings,
  via: readonly string[],
): string =>
  JSON.stringify([user, address, port, via, proxyCommand, hostKeyAlias, userKnownHostsFiles, globalKnownHostsFiles])

const jumpCycleFailure = ({ name }: HostSettings): ReturnType<typeof fail<SshErrorCode>> =>
  fail('config-unreadable', t`The route to ${name} contains a loop.`, t`Correct ProxyJump in your SSH configuration.`)

const describeRoute = ({ name, user, address, port, via }: HostSettings): Text =>
  via.length === 0
    ? t`${name} is ${user}@${address} port ${port}.`
    : t`${name} is ${user}@${address} port ${port}, through ${via.join(' and ')}.`

async function dialThrough(
  connection: Connection,
  jump: string,
  { name, address, port }: HostSettings,
): Promise<Result<Duplex, SshErrorCode>> {
  const dialled = await connection.dial({ host: address, port })
  return dialled.ok
    ? dialled
    : fail(
        'not-reached',
        t`${jump} could not connect to ${name} (${address} port ${port}): ${textOf(dialled.error, 'message')}`,
        t`Check that ${name} is running, and that ${jump} can reach it.`,
      )
}

/** Returns a specific hint if the configuration has no address for the host and its name does not resolve. */
const notFoundHint = ({ name, address }: HostSettings, hint: Text): Text =>
  name === address
    ? bySurface(
        t`Your SSH configuration has no host ${name}, and it is not a known address: check the spelling, or see \`quorate hosts\`.`,
        t`Your SSH configuration has no host ${name}, and it is not a known address: check the spelling, or see the Hosts page.`,
      )
    : hint

const HINT: Readonly<Record<string, Text>> = {
  ECONNREFUSED: t`The host is reachable, but nothing is listening on this port: check the port, and make sure that the SSH server is running.`,
  ENOTFOUND: t`Check the spelling of HostName in your SSH configuration, and check your DNS server.`,
  EAI_AGAIN: t`The name server did not respond: check the network.`,
  ...(process.platform === 'darwin' && {
    EHOSTUNREACH: t`Check the network, and allow Quorate in System Settings > Privacy & Security > Local Network.`,
  }),
}

function dialDirectly(settings: HostSettings): Promise<Result<Duplex, SshErrorCode>> {
  const { name, address, port } = settings
  return new Promise((resolve) => {
    const socket = connectTcp({ host: address, port, noDelay: true })
    const abort = (reason: Text, code = ''): void => {
      socket.destroy()
      resolve(
        fail(
          code === 'ENOTFOUND' ? 'host-not-found' : 'not-reached',
          t`${name} (${address} port ${port}) is unreachable: ${reason}.`,
          code === 'ENOTFOUND' || code === 'EAI_AGAIN'
            ? notFoundHint(settings, HINT[code] ?? '')
            : (HINT[code] ?? t`Check that the host is running, and that you are on the right network or VPN.`),
        ),
      )
    }
    const timer = setTimeout(
      () => abort(t`no response within ${SSH_LIMITS.connectTimeoutMs / 1000} s`),
      SSH_LIMITS.connectTimeoutMs,
    )
    socket.once('error', (error: NodeJS.ErrnoException) => {
      clearTimeout(timer)
      abort(error.code ?? error.message, error.code)
    })
    socket.once('connect', () => {
      clearTimeout(timer)
      resolve(ok(socket))
    })
  })
}

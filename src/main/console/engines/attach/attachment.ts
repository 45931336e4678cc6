/** One attached cluster: its stored record, its secrets in memory, and the `ObservedCluster` that polls its members. */
import { isDeepStrictEqual } from 'node:util'
import type { ClusterInfo } from '#contract/clusters'
import type { Target } from '#contract/engines'
import { localize, ok, t, textOf, type Result, type Text } from '#core/base'
import type { Pace } from '../../clusters/cadence'
import { isUnsaved, whyUnreadable } from '../../platform/stored-secret'
import type { Engine } from '../engine'
import { Backlog } from '../polling/backlog'
import { FirstRound } from '../polling/first-round'
import { expectedMembersOf, type Membership } from '../polling/membership'
import type { ObservedCluster } from '../polling/observed-cluster'
import { TrustingCluster } from '../polling/trusting-cluster'
import { isPemText, loadTls, type TlsMaterial } from '../connection/tls'
import { TlsTrust } from '../connection/tls-trust'
import { tunnelsTo, type EnginesPorts } from '../ports'
import {
  passwordFilesOf,
  sealSecrets,
  unsealSecrets,
  withSecrets,
  type EngineRecord,
  type PlaintextSecrets,
} from './stored-record'
import { missingSecretError, type ConnectionError } from '../connection/errors'
import { withContainerPasswords } from '../containers/passwords'

/** Issuers renew certificate files in place, so certificates given as paths are reloaded at this interval. */
const CERTIFICATE_RELOAD_INTERVAL_MS = 60_000

export class Attachment {
  readonly backlog = new Backlog()
  readonly engine: Engine
  readonly trust: TlsTrust
  readonly #ports: EnginesPorts
  readonly #firstRound = new FirstRound((observation) => this.#ports.onObservation(observation))
  #info: ClusterInfo
  #record: EngineRecord
  #secrets: PlaintextSecrets | null
  #observed: ObservedCluster
  #tlsState: TlsState
  #certificatesReadMs: number
  #lastPollAtMs = -Infinity
  #closed = false

  /** `secrets` is null if they were not stored. No member is polled until they are entered again. */
  private constructor(
    ports: EnginesPorts,
    engine: Engine,
    info: ClusterInfo,
    record: EngineRecord,
    secrets: PlaintextSecrets | null,
    tlsState: TlsState,
  ) {
    this.#ports = ports
    this.engine = engine
    this.#info = info
    this.#record = record
    this.#secrets = secrets
    this.#certificatesReadMs = ports.nowMs()
    this.#tlsState = tlsState
    this.trust = new TlsTrust(record.trust, {
      wasPlaintext: () => record.trust === undefined && ports.hadCertificates?.(info.id) !== true,
      onChange: (trust) => {
        this.#record = { ...this.#record, trust }
        if (!this.#closed) ports.clusters.add(this.#info, this.#record)
      },
    })
    this.#observed = this.#createObservedCluster(tlsState)
  }

  static async open(
    ports: EnginesPorts,
    engine: Engine,
    info: ClusterInfo,
    record: EngineRecord,
    secrets: PlaintextSecrets | null,
  ): Promise<Attachment> {
    return new Attachment(ports, engine, info, record, secrets, await loadTlsState(ports, record, secrets))
  }

  /** For a declared cluster whose password or certificate cannot be read. */
  static withheld(
    ports: EnginesPorts,
    engine: Engine,
    info: ClusterInfo,
    record: EngineRecord,
    message: Text,
  ): Attachment {
    const withheld = {
      code: 'auth-failed',
      reachability: 'auth-failed',
      step: 'auth',
      ...localize({ message, hint: t`Restore the password or certificate.` }),
    } as const
    return new Attachment(ports, engine, info, record, null, { tls: null, withheld })
  }

  static async resume(
    ports: EnginesPorts,
    engine: Engine,
    info: ClusterInfo,
    record: EngineRecord,
  ): Promise<Attachment> {
    return Attachment.open(ports, engine, info, record, await loadSecrets(ports, record))
  }

  get info(): ClusterInfo {
    return this.#info
  }

  get record(): EngineRecord {
    return this.#record
  }

  /** The target including its secrets; null if they are missing. */
  get target(): Target | null {
    return this.#secrets && withSecrets(this.#record.target, this.#secrets)
  }

  /**
   * The endpoints that the user gave, except those of removed members. Falls back to the members' endpoints if none is
   * left.
   */
  get endpoints(): string[] {
    const { given } = this.#record.membership
    return given.length > 0 ? [...given] : this.#observed.expected.map(({ endpoint }) => endpoint).filter(Boolean)
  }

  get observed(): ObservedCluster {
    return this.#observed
  }

  /**
   * Where the secrets are: not needed (`none`), stored on disk (`kept`), only in this process (`memory`), `locked`
   * or `missing`.
   */
  get secretsHeld(): 'none' | 'kept' | 'memory' | 'locked' | 'missing' {
    const { password, secondPassword, dbPassword, key } = this.#record
    const stored = [password, secondPassword, dbPassword, key]
    if (stored.every((secret) => secret === undefined || secret.kind === 'none')) return 'none'
    if (this.#secrets === null || (dbPassword !== undefined && this.#secrets.dbPassword === null))
      return this.secretError.lacksSecret === 'locked' ? 'locked' : 'missing'
    return stored.some(isUnsaved) && !this.#record.target.compose?.passwords ? 'memory' : 'kept'
  }

  /** Why the secrets are missing. */
  get secretError(): ConnectionError {
    return secretErrorOf(this.#ports, this.#record)
  }

  get waitedMs(): number {
    return performance.now() - this.#lastPollAtMs
  }

  get pace(): Pace | undefined {
    return this.#ports.paceOf?.(this.#info.id)
  }

  get isUnreachable(): boolean {
    return this.#observed.isUnreachable
  }

  startRound(): void {
    this.#lastPollAtMs = performance.now()
    this.#observed.onRegularRound()
  }

  /** Saves the engine's version once a member has reported it. */
  updateVersion(): void {
    const { engine } = this.#observed
    if (engine === this.engine.name || engine === this.#info.engine) return
    this.#info = { ...this.#info, engine }
    this.#ports.clusters.add(this.#info, this.#record)
  }

  /**
   * Switches to the certificates that are in the files now, and to a password file that is back. Unusable ones are
   * ignored.
   */
  async reloadCertificates(): Promise<void> {
    const { tls } = this.#record.target
    const now = this.#ports.nowMs()
    const fromFiles =
      tls !== null && [tls.ca, tls.certificate, tls.key].some((part) => part !== null && !isPemText(part))
    const lacksFile =
      (this.#secrets === null || (!this.#secrets.dbPassword && !!this.#record.target.compose?.passwords?.dbPassword)) &&
      !this.#info.isDeclared &&
      (this.#record.target.compose?.passwords !== undefined || Object.keys(passwordFilesOf(this.#record)).length > 0)
    if ((!fromFiles && !lacksFile) || Math.abs(now - this.#certificatesReadMs) < CERTIFICATE_RELOAD_INTERVAL_MS) return
    this.#certificatesReadMs = now
    const secrets = lacksFile ? await loadSecrets(this.#ports, this.#record) : this.#secrets
    if (secrets === null || (lacksFile && !fromFiles && isDeepStrictEqual(secrets, this.#secrets))) return
    const read = await loadTls(withSecrets(this.#record.target, secrets).tls, now)
    // If the cluster was detached meanwhile, nothing would close new connections.
    if (!read.ok || this.#closed || (!lacksFile && isDeepStrictEqual(read.value, this.#observed.tls))) return
    this.#secrets = secrets
    const before = this.#observed
    this.#tlsState = { tls: read.value, withheld: null }
    this.#observed = this.#createObservedCluster(this.#tlsState)
    before.close()
    this.#ports.onNewCredentials?.(this.#info.id)
  }

  /** Call it once the secret store is usable. Saves the secrets that are only in memory, and reads the missing ones. */
  async syncSecrets(): Promise<Result<null>> {
    const { secrets: store, clusters } = this.#ports
    if (this.#info.isDeclared) return ok(null)
    if (this.#secrets !== null && this.secretsHeld === 'memory') {
      const sealed = await sealSecrets(store, this.#secrets, passwordFilesOf(this.#record))
      this.#record = { ...this.#record, ...sealed }
      return this.#closed ? ok(null) : clusters.add(this.#info, this.#record)
    }
    if (this.secretsHeld !== 'missing') return ok(null)
    const secrets = await loadSecrets(this.#ports, this.#record)
    const tlsState = await loadTlsState(this.#ports, this.#record, secrets)
    if (this.#closed) return ok(null)
    this.#secrets = secrets
    this.#tlsState = tlsState
    this.replaceMembership(this.#record.membership)
    this.#ports.onNewCredentials?.(this.#info.id)
    return ok(null)
  }

  /** Goes on with other ids for its members, on new connections. */
  replaceMembership(membership: Membership): void {
    this.#observed.close()
    this.#saveMembership(membership)
    this.#observed = this.#createObservedCluster(this.#tlsState)
  }

  close(): void {
    this.#closed = true
    this.#observed.close()
  }

  #createObservedCluster(tlsState: TlsState): ObservedCluster {
    const { target, membership } = this.#record
    const { nowMs } = this.#ports
    return new TrustingCluster(this.trust, {
      clusterId: this.#info.id,
      engine: this.engine,
      tunnels: tunnelsTo(target, this.#ports),
      target: this.#secrets === null ? target : withSecrets(target, this.#secrets),
      ...tlsState,
      membership,
      nowMs,
      pace: () => this.pace,
      onSuspicion: () => this.#ports.onSuspicion?.(this.#info.id),
      isStarved: () => this.#ports.isStarved?.(this.#info.id) === true,
      onPoll: (observation, facts) => this.#ports.onPoll?.(observation, facts),
      onObservation: (observation) => this.#firstRound.add(observation, this.#observed.expected),
      onMembership: (next) => {
        this.#saveMembership(next)
      },
    })
  }

  #saveMembership(membership: Membership): void {
    this.#record = { ...this.#record, membership }
    this.#ports.clusters.add(this.#info, this.#record)
    this.#ports.onExpected(this.#info.id, expectedMembersOf(membership, this.engine.forgetsMembers))
  }
}

const loadSecrets = async (ports: EnginesPorts, record: EngineRecord): Promise<PlaintextSecrets | null> =>
  withContainerPasswords(ports, record.target, await unsealSecrets(ports.secrets, record))

interface TlsState {
  readonly tls: TlsMaterial | null
  /** The error that prevents polling; null if there is none. */
  readonly withheld: ConnectionError | null
}

function secretErrorOf({ secrets }: EnginesPorts, record: EngineRecord): ConnectionError {
  const { password, secondPassword, key, dbPassword } = record
  const reasons = [password, secondPassword, key, dbPassword].flatMap((each) => whyUnreadable(secrets, each) ?? [])
  const why = reasons.find(({ code }) => code === 'locked') ?? reasons[0]
  return missingSecretError(password.kind === 'none' ? t`client key` : t`password`, why)
}

async function loadTlsState(
  ports: EnginesPorts,
  record: EngineRecord,
  secrets: PlaintextSecrets | null,
): Promise<TlsState> {
  if (secrets === null) return { tls: null, withheld: secretErrorOf(ports, record) }
  const tls = await loadTls(withSecrets(record.target, secrets).tls, ports.nowMs())
  if (tls.ok) return { tls: tls.value, withheld: null }
  const texts = localize({
    message: textOf(tls.error, 'message'),
    hint: textOf(tls.error, 'hint') ?? t`Specify the certificates again.`,
  })
  return { tls: null, withheld: { code: 'bad-certificate', reachability: 'auth-failed', step: 'tls', ...texts } }
}

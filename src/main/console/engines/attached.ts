/** One attached cluster: its record, its secrets in memory, and who asks its members. */
import { isDeepStrictEqual } from 'node:util'
import type { ClusterInfo } from '../../../contract/clusters'
import type { Target } from '../../../contract/engines'
import type { Engine } from './engine'
import { expectedOf, type Membership } from './membership'
import { ObservedCluster } from './observed'
import { isPemText, loadTls, type TlsMaterial } from './pem'
import { tunnelsTo, type EnginesPorts } from './ports'
import { unsealSecrets, withSecrets, type EngineRecord, type SecretTexts } from './record'
import { noSecrets, type Trouble } from './trouble'

/** Certificates given as paths are renewed in place by their issuers: the files are read again this often. */
const CERTIFICATES_READ_EVERY_MS = 60_000

export class Attached {
  readonly engine: Engine
  readonly #ports: EnginesPorts
  #info: ClusterInfo
  #record: EngineRecord
  #secrets: SecretTexts | null
  #observed: ObservedCluster
  #certificatesReadMs: number
  #askedAtMs = -Infinity
  #closed = false

  /** `secrets` null: they were not kept, and nothing is asked until they are given again. */
  private constructor(
    ports: EnginesPorts,
    engine: Engine,
    info: ClusterInfo,
    record: EngineRecord,
    secrets: SecretTexts | null,
    access: Access,
  ) {
    this.#ports = ports
    this.engine = engine
    this.#info = info
    this.#record = record
    this.#secrets = secrets
    this.#certificatesReadMs = ports.nowMs()
    this.#observed = this.#observe(access)
  }

  static async open(
    ports: EnginesPorts,
    engine: Engine,
    info: ClusterInfo,
    record: EngineRecord,
    secrets: SecretTexts | null,
  ): Promise<Attached> {
    return new Attached(ports, engine, info, record, secrets, await accessOf(record, secrets, ports.nowMs()))
  }

  static async resume(ports: EnginesPorts, engine: Engine, info: ClusterInfo, record: EngineRecord): Promise<Attached> {
    return Attached.open(ports, engine, info, record, await unsealSecrets(ports.secrets, record))
  }

  get info(): ClusterInfo {
    return this.#info
  }

  get record(): EngineRecord {
    return this.#record
  }

  /** With its secrets; null if they are missing. */
  get target(): Target | null {
    return this.#secrets && withSecrets(this.#record.target, this.#secrets)
  }

  /** The endpoints that the user gave, without those of removed members. If none is left, those of the members. */
  get endpoints(): string[] {
    const { given } = this.#record.membership
    return given.length > 0 ? [...given] : this.#observed.expected.map(({ endpoint }) => endpoint).filter(Boolean)
  }

  get observed(): ObservedCluster {
    return this.#observed
  }

  /** The secrets are held in this process; they may or may not be kept on disk too. */
  get secretsHeld(): 'none' | 'kept' | 'memory' | 'missing' {
    const { password, secondPassword, dbPassword, key } = this.#record
    const kinds = [password, secondPassword, dbPassword, key].map((secret) => secret?.kind ?? 'none')
    if (kinds.every((kind) => kind === 'none')) return 'none'
    if (this.#secrets === null || (dbPassword !== undefined && this.#secrets.dbPassword === null)) return 'missing'
    return kinds.includes('memory') ? 'memory' : 'kept'
  }

  /** True, and counted as a round, if the engine bears another one now. */
  beginsRound(): boolean {
    if (performance.now() - this.#askedAtMs < (this.engine.intervalMsMin ?? 0)) return false
    this.#askedAtMs = performance.now()
    return true
  }

  /** Takes note of the engine's version once it is heard. */
  noteVersion(): void {
    const { engine } = this.#observed
    if (engine === this.engine.name || engine === this.#info.engine) return
    this.#info = { ...this.#info, engine }
    this.#ports.clusters.add(this.#info, this.#record)
  }

  /** Goes on with the certificates that are in the files now. What cannot be used is not taken. */
  async renewCertificates(): Promise<void> {
    const { tls } = this.#record.target
    const now = this.#ports.nowMs()
    const fromFiles =
      tls !== null && [tls.ca, tls.certificate, tls.key].some((part) => part !== null && !isPemText(part))
    if (!fromFiles || this.#secrets === null || Math.abs(now - this.#certificatesReadMs) < CERTIFICATES_READ_EVERY_MS)
      return
    this.#certificatesReadMs = now
    const read = await loadTls(withSecrets(this.#record.target, this.#secrets).tls, now)
    // Detached meanwhile: nobody would close new connections.
    if (!read.ok || this.#closed || isDeepStrictEqual(read.value, this.#observed.tls)) return
    const before = this.#observed
    this.#observed = this.#observe({ tls: read.value, withheld: null })
    before.close()
  }

  close(): void {
    this.#closed = true
    this.#observed.close()
  }

  #observe(access: Access): ObservedCluster {
    const { target, membership } = this.#record
    const { nowMs, onObservation } = this.#ports
    return new ObservedCluster({
      clusterId: this.#info.id,
      engine: this.engine,
      tunnels: tunnelsTo(target, this.#ports),
      target: this.#secrets === null ? target : withSecrets(target, this.#secrets),
      ...access,
      membership,
      nowMs,
      onObservation,
      onMembership: (next) => {
        this.#remember(next)
      },
    })
  }

  #remember(membership: Membership): void {
    this.#record = { ...this.#record, membership }
    this.#ports.clusters.add(this.#info, this.#record)
    this.#ports.onExpected(this.#info.id, expectedOf(membership, this.engine.forgetsMembers))
  }
}

interface Access {
  readonly tls: TlsMaterial | null
  /** Why nothing is asked; null if nothing stands in the way. */
  readonly withheld: Trouble | null
}

async function accessOf(record: EngineRecord, secrets: SecretTexts | null, nowMs: number): Promise<Access> {
  if (secrets === null)
    return { tls: null, withheld: noSecrets(record.password.kind === 'none' ? 'client key' : 'password') }
  const tls = await loadTls(withSecrets(record.target, secrets).tls, nowMs)
  if (tls.ok) return { tls: tls.value, withheld: null }
  const { message, hint = 'Give the certificates again.' } = tls.error
  return { tls: null, withheld: { code: 'bad-certificate', reachability: 'auth-failed', step: 'tls', message, hint } }
}

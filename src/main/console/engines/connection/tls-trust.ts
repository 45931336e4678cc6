/** What the members of one cluster have shown of TLS, where its address states no mode. */
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import { UNIT_MS } from '#core/base'
import { isSameFingerprint, type NodeObservation, type TlsChange } from '#core/observation'
import {
  certificateSchema,
  describeCertificate,
  judgeHandshake,
  type Certificate,
  type Handshake,
  type Verdict,
} from './certificate'

/** Endpoints beyond it are dropped, the longest unchanged first. */
const ENDPOINTS_MAX = 1_000
/** A server logs each failed attempt at TLS, so a login that stays in plaintext tries it this rarely. */
const RETRY_TLS_MS = UNIT_MS.h
/** The largest preset of the rule `certificate-expiry`. */
const EXPIRES_SOON_MS = 30 * UNIT_MS.d

/**
 * `plaintext`: the member offers TLS, but has accepted the login only without it. `bound`: at this login, the member
 * can prove with the password that the certificate is its own.
 */
const LOGIN_KINDS = ['plaintext', 'tls', 'bound'] as const
export type LoginKind = (typeof LOGIN_KINDS)[number]

const memberSchema = v.object({
  trusted: v.exactOptional(certificateSchema),
  /** What it shows in place of `trusted`. The certificate is null if it no longer offers TLS. */
  change: v.exactOptional(v.object({ certificate: v.nullable(certificateSchema), isUnproven: v.boolean() })),
  logins: v.array(v.tuple([v.string(), v.picklist(LOGIN_KINDS)])),
  /** The fingerprint of a certificate whose expiry raises no alert. */
  unwatched: v.exactOptional(v.string()),
})
type MemberTls = v.InferOutput<typeof memberSchema>

/** By endpoint. A member that has never offered TLS has no entry. */
export const tlsRecordSchema = v.record(v.string(), memberSchema)
export type TlsRecord = v.InferOutput<typeof tlsRecordSchema>

interface TrustOptions {
  readonly onChange?: (record: TlsRecord) => void
  /** Whether an earlier release watched without TLS. A certificate that it never saw must not page at once. */
  readonly wasPlaintext?: () => boolean
}

const withoutChange = ({ change: _change, ...member }: MemberTls): MemberTls => member
const nameOf = (certificate: Certificate | null | undefined): TlsChange['before'] =>
  certificate ? { issuer: certificate.issuer, fingerprint: certificate.fingerprint } : null

/** The changes are left out: each console judges what it sees itself. */
export const trustedPartOf = (record: TlsRecord): TlsRecord =>
  Object.fromEntries(Object.entries(record).map(([endpoint, member]) => [endpoint, withoutChange(member)]))

export class TlsTrust {
  readonly #members: Map<string, MemberTls>
  readonly #options: TrustOptions
  /** By endpoint and login: when TLS last failed, and plaintext then worked. */
  readonly #failedAtMs = new Map<string, number>()

  constructor(record: TlsRecord = {}, options: TrustOptions = {}) {
    this.#members = new Map(Object.entries(record))
    this.#options = options
  }

  get record(): TlsRecord {
    return Object.fromEntries(this.#members)
  }

  trustedAt(endpoint: string): Certificate | undefined {
    return this.#at(endpoint).trusted
  }

  loginAt(endpoint: string, login: string): LoginKind | undefined {
    return this.#at(endpoint).logins.find(([name]) => name === login)?.[1]
  }

  changeAt(endpoint: string): TlsChange | undefined {
    const { trusted, change } = this.#at(endpoint)
    if (change === undefined) return undefined
    const { certificate, isUnproven } = change
    return { endpoint, before: nameOf(trusted), after: nameOf(certificate), ...(isUnproven && { isUnproven }) }
  }

  /** What the observation of a member with these endpoints says of TLS. */
  reportOn(endpoints: readonly string[]): Pick<NodeObservation, 'tlsChange' | 'plaintextLogins'> {
    const endpoint = endpoints.find((each) => this.#members.has(each))
    if (endpoint === undefined) return {}
    const tlsChange = this.changeAt(endpoint)
    const plaintextLogins = this.#at(endpoint).logins.flatMap(([name, kind]) => (kind === 'plaintext' ? name : []))
    return { ...(tlsChange && { tlsChange }), ...(plaintextLogins.length > 0 && { plaintextLogins }) }
  }

  watchesExpiry(endpoint: string): boolean {
    const { trusted, unwatched } = this.#at(endpoint)
    return trusted?.fingerprint !== unwatched
  }

  /** Judges a handshake, and remembers what it has shown. */
  onHandshake(endpoint: string, handshake: Handshake): Verdict {
    const member = this.#at(endpoint)
    const [leaf] = handshake.chain
    if (member.trusted?.fingerprint === leaf.fingerprint256) {
      this.#set(endpoint, withoutChange(member))
      return 'trusted'
    }
    const certificate = describeCertificate(handshake)
    const verdict = member.trusted ? judgeHandshake(member.trusted, handshake) : this.#judgeFirst(member)
    if (verdict === 'trusted') {
      // A renewal may come without the chain that has proved it.
      const { issuerKeys } = certificate.issuerKeys.length > 0 ? certificate : (member.trusted ?? certificate)
      const expiresSoon = Date.parse(leaf.validTo) - Date.now() < EXPIRES_SOON_MS
      this.#set(endpoint, {
        logins: member.logins,
        trusted: { ...certificate, issuerKeys },
        ...(!member.trusted && expiresSoon && this.#options.wasPlaintext?.() && { unwatched: certificate.fingerprint }),
      })
    } else if (member.change?.certificate?.fingerprint !== certificate.fingerprint)
      this.#set(endpoint, { ...member, change: { certificate, isUnproven: verdict === 'unproven' } })
    return verdict
  }

  onTlsWithdrawn(endpoint: string): void {
    this.#set(endpoint, { ...this.#at(endpoint), change: { certificate: null, isUnproven: false } })
  }

  /** A renewal that is only claimed becomes a change once it fails its proof, or keeps a login from succeeding. */
  onProofMissing(endpoint: string): void {
    const member = this.#at(endpoint)
    if (member.change) this.#set(endpoint, { ...member, change: { ...member.change, isUnproven: false } })
  }

  onLogin(endpoint: string, login: string, kind: LoginKind): void {
    if (this.loginAt(endpoint, login) === kind) return
    const member = this.#at(endpoint)
    this.#set(endpoint, { ...member, logins: [...member.logins.filter(([name]) => name !== login), [login, kind]] })
  }

  /** True if TLS has failed for this login recently, and has never worked for it. */
  skipsTls(endpoint: string, login: string): boolean {
    const failedAtMs = this.#failedAtMs.get(`${endpoint} ${login}`) ?? -Infinity
    return performance.now() - failedAtMs < RETRY_TLS_MS
  }

  setSkipsTls(endpoint: string, login: string, skips: boolean): void {
    if (skips) this.#failedAtMs.set(`${endpoint} ${login}`, performance.now())
    else this.#failedAtMs.delete(`${endpoint} ${login}`)
  }

  /** Trusts the certificate that the member now shows. Returns false unless that has this fingerprint. */
  accept(endpoint: string, fingerprint: string): boolean {
    const { trusted, change, logins } = this.#at(endpoint)
    if (!change?.certificate || !isSameFingerprint(change.certificate.fingerprint, fingerprint)) return false
    this.#set(endpoint, { trusted: change.certificate, logins })
    // The members that it has announced meanwhile are no longer suspect.
    if (!this.#mayHaveImpostor && !change.isUnproven && trusted)
      this.forget([...this.#members.keys()].filter((each) => !this.trustedAt(each) && this.changeAt(each)))
    return true
  }

  /** The next server at these endpoints is a first use. */
  forget(endpoints: readonly string[]): void {
    if (endpoints.filter((each) => this.#members.delete(each)).length > 0) this.#options.onChange?.(this.record)
  }

  /** Takes over what another console trusts. */
  adopt(record: TlsRecord): void {
    for (const [endpoint, member] of Object.entries(record)) {
      const { change } = this.#at(endpoint)
      const isSettled = change?.certificate?.fingerprint === member.trusted?.fingerprint
      this.#set(endpoint, { ...member, ...(change && !isSettled && { change }) })
    }
  }

  get #mayHaveImpostor(): boolean {
    return [...this.#members.values()].some(({ trusted, change }) => trusted && change?.isUnproven === false)
  }

  /** An impostor could announce further members, so none is trusted at first use while there may be one. */
  #judgeFirst({ change }: MemberTls): Verdict {
    return change !== undefined || this.#mayHaveImpostor ? 'changed' : 'trusted'
  }

  #at(endpoint: string): MemberTls {
    return this.#members.get(endpoint) ?? { logins: [] }
  }

  #set(endpoint: string, member: MemberTls): void {
    if (isDeepStrictEqual(member, this.#members.get(endpoint))) return
    this.#members.delete(endpoint)
    this.#members.set(endpoint, member)
    // An impostor must not push out a trusted certificate by announcing addresses.
    if (this.#members.size > ENDPOINTS_MAX) {
      const all = [...this.#members]
      const [dropped = ''] = all.find(([, each]) => !each.trusted) ?? all[0] ?? []
      this.#members.delete(dropped)
    }
    this.#options.onChange?.(this.record)
  }
}

/**
 * The service mesh. A route that serves as an identity accepts only mutual TLS, and enforces the rules. A route that
 * calls as an identity leads to the routes that serve as its service.
 */
import * as v from 'valibot'
import { declaredError } from '../../../../../contract/declared'
import type { SharedList } from '../../../../../contract/ha'
import {
  MESH_RULES_MAX,
  meshRuleSchema,
  type meshContract,
  type MeshCall,
  type MeshStatus,
  type RuleChange,
} from '../../../../../contract/mesh'
import type { Route } from '../../../../../contract/routes'
import { fail, ok, UNIT_MS, type Result } from '../../../../../core/base'
import { ANY_IDENTITY, verdictOf, type MeshRule } from '../../../../../core/mesh'
import type { Handlers } from '../../../../../wire/handlers'
import { withTimeoutOr } from '../../../platform/time/with-timeout'
import type { RouteExtension } from '../configuration'
import type { Destination } from '../ports'
import type { Reconciler, ReconcilerPorts } from '../reconciler'
import { CallCounter, NO_CALLS, sumOf } from './calls'
import { Certificates, type CertificatePorts } from './certificates'
import { inboundExtension, outboundExtension } from './extension'

export { meshAuthoritiesSchema, meshKeysSchema, NO_MESH_KEYS } from './certificates'

const READ_INTERVAL_MS = 2_000
/** A proxy that does not respond delays no call for longer. */
const READ_TIMEOUT_MS = 3_000
/** A caller that keeps trying makes one event in this time. */
const EVENT_INTERVAL_MS = 10 * UNIT_MS.min

export const storedMeshRulesSchema = v.array(v.object({ id: v.string(), ...meshRuleSchema.entries }))
type StoredRule = v.InferOutput<typeof storedMeshRulesSchema>[number]

/** The rules of the configuration file. They are stored, so that a command without the file does not lift them. */
export const declaredMeshRulesSchema = v.object({ file: v.string(), rules: v.array(meshRuleSchema) })
type Declared = v.InferOutput<typeof declaredMeshRulesSchema>

export interface Denials {
  readonly kind: 'denied' | 'would-deny'
  readonly from: string
  readonly to: string
  /** Connections since the last event. */
  readonly count: number
}

export interface MeshPorts extends CertificatePorts, Pick<ReconcilerPorts, 'authority'> {
  readonly rules: SharedList<StoredRule>
  readonly declared: { get(): Declared; set(declared: Declared): unknown }
  readonly routes: () => readonly Route[]
  readonly reconcilerOf: (route: Route) => Pick<Reconciler, 'haproxy' | 'sync' | 'isUpToDate'> | undefined
  readonly onDenials: (route: Route, denials: Denials) => void
}

interface Watch {
  readonly counter: CallCounter
  /** By kind and caller: the total at the last event, and its time. */
  readonly reported: Map<string, { readonly total: number; readonly atMs: number }>
  current: Promise<void>
  next: Promise<void> | null
}

type Pair = Pick<MeshRule, 'from' | 'to'>
type ChangeCode = 'standby' | 'declared' | 'not-found' | 'too-large' | 'internal'

const isSamePair = (one: Pair, other: Pair): boolean => one.from === other.from && one.to === other.to
const idOf = ({ from, to, audit }: Omit<MeshRule, 'action'>): string => `${from} ${to}${audit ? ' audit' : ''}`
const byPair = (one: Pair, other: Pair): number => one.to.localeCompare(other.to) || one.from.localeCompare(other.from)

export class Mesh {
  readonly #ports: MeshPorts
  readonly #certificates: Certificates
  /** By the name and callee of a route. */
  readonly #watches = new Map<string, Watch>()
  #declared: Declared
  #timer: NodeJS.Timeout | undefined
  #isClosed = false

  constructor(ports: MeshPorts) {
    this.#ports = ports
    this.#declared = ports.declared.get()
    this.#certificates = new Certificates(ports)
  }

  readonly handlers = {
    'mesh.status': async () => {
      await this.#readAll()
      return ok(this.#status())
    },
    'mesh.setRule': (rule) =>
      this.#change(rule, (stored) => {
        const others = stored.filter((each) => !isSamePair(each, rule) || (rule.audit && !each.audit))
        return others.length < MESH_RULES_MAX
          ? ok([...others, { id: idOf(rule), ...rule }])
          : fail('too-large', `There are already ${MESH_RULES_MAX} rules.`, 'Use * for many callers, or remove one.')
      }),
    'mesh.removeRule': (rule) =>
      this.#change(rule, (stored) => {
        const others = stored.filter((each) => idOf(each) !== idOf(rule))
        const message = `There is no ${rule.audit ? 'audit' : 'enforced'} rule from ${rule.from} to ${rule.to}.`
        return others.length < stored.length ? ok(others) : fail('not-found', message, 'See: quorate route mesh')
      }),
  } satisfies Handlers<typeof meshContract>

  /** The declared rules of a pair replace its stored ones. */
  rules(): readonly MeshRule[] {
    const stored = this.#ports.rules.get().filter((each) => !this.#isDeclared(each))
    return [...this.#declared.rules, ...stored].map(({ from, to, action, audit }) => ({ from, to, action, audit }))
  }

  /** The proxies get the rules with their next pass. */
  declare(file: string, rules: readonly MeshRule[]): void {
    const before = this.#declared
    this.#declared = { file, rules: [...rules] }
    if (before.rules.length + rules.length > 0) this.#ports.declared.set(this.#declared)
  }

  /** Throws instead of letting a route of the mesh run without TLS. */
  readonly extend = (route: Route): RouteExtension | null => {
    const { serveAs, callAs } = route
    const name = serveAs ?? callAs
    if (name === undefined) return null
    const credentials = { identity: this.#certificates.identity(name), authorities: this.#certificates.trusted() }
    if (serveAs === undefined) return outboundExtension(route, this.upstreamsOf(route), credentials)
    this.#watchSoon()
    return inboundExtension(route, serveAs, this.rules(), credentials)
  }

  /** Returns the proxies that a route leads to, if it calls as an identity. */
  upstreamsOf({ service = '' }: Route): Destination[] {
    return this.#inbound(service).map(({ name, listen, host, sshConfig }) => ({
      id: name,
      name,
      address: listen,
      origin: { ...(host !== undefined && { host }), ...(sshConfig !== undefined && { sshConfig }) },
    }))
  }

  /** Returns what to name such a route after, or why it leads nowhere. */
  validate({ service = '', callAs = '' }: Route): Result<string, 'not-found'> {
    return this.#inbound(service).length > 0
      ? ok(`${callAs} to ${service}`)
      : fail('not-found', `No route serves as ${service}.`, `Add one first, with --serve-as ${service}.`)
  }

  close(): void {
    this.#isClosed = true
    clearTimeout(this.#timer)
  }

  /** Returns the routes that serve as this identity, or as any. */
  #inbound(callee = ANY_IDENTITY): Route[] {
    return this.#ports
      .routes()
      .filter(({ serveAs }) => serveAs !== undefined && [serveAs, ANY_IDENTITY].includes(callee))
  }

  #isDeclared(pair: Pair): boolean {
    return this.#declared.rules.some((each) => isSamePair(each, pair))
  }

  /** Resolves once the proxies enforce the change, and the connections that it denies are closed. */
  async #change(
    pair: Pair,
    edit: (stored: readonly StoredRule[]) => Result<StoredRule[], ChangeCode>,
  ): Promise<Result<RuleChange, ChangeCode>> {
    const { rules, authority, reconcilerOf } = this.#ports
    // The reload resets HAProxy's counters.
    await this.#readAll()
    if (authority() === 'watch')
      return fail('standby', 'Only the active server changes rules, and this one is not.', 'Use the active server.')
    if (this.#isDeclared(pair)) return declaredError(`The rule from ${pair.from} to ${pair.to}`, this.#declared.file)
    const edited = edit(rules.get())
    if (!edited.ok) return edited
    const saved = rules.set(edited.value)
    if (!saved.ok) return fail('internal', saved.error.message, saved.error.hint)
    const affected = this.#inbound(pair.to)
    await Promise.all(affected.map(async (route) => reconcilerOf(route)?.sync()))
    await this.#readAll()
    return ok({
      pendingRoutes: affected.filter((each) => reconcilerOf(each)?.isUpToDate !== true).map(({ name }) => name),
    })
  }

  #watchSoon(): void {
    if (this.#isClosed || this.#ports.authority() !== 'run') return
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined
      void this.#readAll()
    }, READ_INTERVAL_MS).unref()
  }

  async #readAll(): Promise<void> {
    const inbound = new Map(this.#inbound().map((route) => [`${route.name} ${route.serveAs ?? ''}`, route]))
    for (const key of this.#watches.keys()) if (!inbound.has(key)) this.#watches.delete(key)
    await withTimeoutOr(Promise.all([...inbound].map(([key, route]) => this.#read(key, route))), READ_TIMEOUT_MS, [])
  }

  /** Resolves after a reading that began after this call. */
  #read(key: string, route: Route): Promise<void> {
    const { authority, reconcilerOf } = this.#ports
    const watch: Watch = this.#watches.get(key) ?? {
      counter: new CallCounter(),
      reported: new Map(),
      current: Promise.resolve(),
      next: null,
    }
    this.#watches.set(key, watch)
    const mustClose = (caller: string): boolean =>
      authority() !== 'watch' && verdictOf(this.rules(), caller, route.serveAs ?? '') === 'deny'
    const read = async (): Promise<void> => {
      await watch.counter.read(reconcilerOf(route)?.haproxy, mustClose)
      if (!this.#isClosed && authority() === 'run') this.#report(route, watch)
    }
    return (watch.next ??= watch.current.then(() => {
      watch.next = null
      return (watch.current = read())
    }))
  }

  #report(route: Route, { counter, reported }: Watch): void {
    const atMs = performance.now()
    for (const [from, { denied, wouldDeny }] of counter.totals ?? [])
      for (const [kind, total] of [
        ['denied', denied],
        ['would-deny', wouldDeny],
      ] as const) {
        const last = reported.get(`${kind} ${from}`) ?? { total: 0, atMs: -Infinity }
        if (total === last.total || atMs - last.atMs < EVENT_INTERVAL_MS) continue
        reported.set(`${kind} ${from}`, { total, atMs })
        this.#ports.onDenials(route, { kind, from, to: route.serveAs ?? '', count: total - last.total })
      }
  }

  #callsTo(to: string, rules: readonly MeshRule[]): MeshCall[] {
    const counted = this.#inbound(to).flatMap(({ name }) => this.#watches.get(`${name} ${to}`)?.counter.totals ?? [])
    const routed = this.#ports.routes().flatMap(({ service, callAs }) => (service === to ? (callAs ?? []) : []))
    return [...new Set([...routed, ...counted.flatMap((each) => [...each.keys()])])].map((from) => ({
      from,
      to,
      verdict: verdictOf(rules, from, to),
      connections: counted.length === 0 ? null : sumOf(counted.map((each) => each.get(from) ?? NO_CALLS)),
    }))
  }

  #status(): MeshStatus {
    const [routes, rules] = [this.#ports.routes(), this.rules()]
    const names = new Set(routes.flatMap(({ serveAs, callAs }) => serveAs ?? callAs ?? []))
    const callees = new Set(routes.flatMap(({ serveAs, callAs, service }) => serveAs ?? (callAs && service) ?? []))
    return {
      identities: [...names]
        .sort()
        .map((name) => ({
          name,
          routes: routes.filter(({ serveAs, callAs }) => (serveAs ?? callAs) === name).map((each) => each.name),
          expiresAtMs: this.#certificates.expiryOf(name),
        })),
      rules: rules.map((each) => ({ ...each, isDeclared: this.#isDeclared(each) })).sort(byPair),
      calls: [...callees].flatMap((to) => this.#callsTo(to, rules)).sort(byPair),
    }
  }
}

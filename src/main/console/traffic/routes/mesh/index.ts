/**
 * The service mesh. A route that serves as an identity accepts only mutual TLS, and enforces the rules. A route that
 * calls as an identity leads to the routes that serve as its service.
 */
import type { CommonErrorCode } from '#contract/define'
import type { MeshCall, meshContract, MeshStatus, RuleChange } from '#contract/mesh'
import type { Route } from '#contract/routes'
import { bySurface, fail, ok, t, UNIT_MS, type Result } from '#core/base'
import { ANY_IDENTITY, verdictOf, type MeshRule } from '#core/mesh'
import type { Handlers } from '#wire/handlers'
import type { Collection, Controller } from '#console/platform/resources'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import type { RouteExtension } from '../configuration'
import type { Destination } from '../ports'
import type { Reconciler, ReconcilerPorts } from '../reconciler'
import { CallCounter, NO_CALLS, sumOf } from './calls'
import { Certificates, type CertificatePorts } from './certificates'
import { inboundExtension, outboundExtension } from './extension'
import { ruleKeyOf, storedRuleOf, type openDeclaredRules, type StoredRule } from './resource'

export { meshAuthoritiesSchema, meshKeysSchema, NO_MESH_KEYS } from './certificates'

const READ_INTERVAL_MS = 2_000
/** A proxy that does not respond delays no call for longer. */
const READ_TIMEOUT_MS = 3_000
/** A caller that keeps trying makes one event in this time. */
const EVENT_INTERVAL_MS = 10 * UNIT_MS.min

export interface Denials {
  readonly kind: 'denied' | 'would-deny'
  readonly from: string
  readonly to: string
  /** Connections since the last event. */
  readonly count: number
}

export interface MeshPorts extends CertificatePorts, Pick<ReconcilerPorts, 'authority'> {
  readonly rules: Collection<StoredRule>
  readonly declared: ReturnType<typeof openDeclaredRules>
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

const byPair = (one: Pair, other: Pair): number => one.to.localeCompare(other.to) || one.from.localeCompare(other.from)

export class Mesh {
  readonly #ports: MeshPorts
  readonly #certificates: Certificates
  /** By the name and callee of a route. */
  readonly #watches = new Map<string, Watch>()
  #timer: NodeJS.Timeout | undefined
  #isClosed = false

  constructor(ports: MeshPorts) {
    this.#ports = ports
    this.#declare(ports.declared.get())
    this.#certificates = new Certificates(ports)
  }

  readonly handlers = {
    'mesh.status': async () => {
      await this.#readAll()
      return ok(this.#status())
    },
    'mesh.setRule': (rule) =>
      this.#change(rule, (rules) => {
        const saved = rules.set(storedRuleOf(rule))
        return saved.ok && !rule.audit ? rules.remove(storedRuleOf({ ...rule, audit: true })) : saved
      }),
    'mesh.removeRule': (rule) => this.#remove(rule),
  } satisfies Handlers<typeof meshContract>

  readonly controller: Partial<Controller<MeshRule, StoredRule>> = {
    put: async (rule, previous) => {
      const entry = storedRuleOf(rule)
      const changed = await this.#change(rule, (rules) => rules.put(entry, previous))
      return changed.ok ? ok({ entry }) : changed
    },
    remove: (rule) => this.#remove(rule),
  }

  rules(): readonly MeshRule[] {
    return this.#ports.rules.all().map(({ id: _id, ...rule }) => rule)
  }

  /** Takes the rules of the configuration file. The proxies get them with their next pass. */
  configure(file: string, rules: readonly MeshRule[]): void {
    const { declared } = this.#ports
    if (declared.get().rules.length + rules.length > 0) declared.set({ file, rules: [...rules] })
    this.#declare({ file, rules })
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
      : fail(
          'not-found',
          t`No route provides the service ${service}.`,
          bySurface(
            `Add one first, with --serve-as ${service}.`,
            t`First add a route that provides the service ${service}.`,
          ),
        )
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

  /** The declared rules of a pair replace both of its stored ones. */
  #declare({ file, rules }: { readonly file: string; readonly rules: readonly MeshRule[] }): void {
    const siblings = rules.map((each) => ruleKeyOf({ ...each, audit: !each.audit }))
    this.#ports.rules.declare(file, rules.map(storedRuleOf), siblings)
  }

  #remove(rule: Omit<MeshRule, 'action'>): Promise<Result<RuleChange, CommonErrorCode | 'standby'>> {
    return this.#change(rule, (rules) => {
      const found = rules.get(ruleKeyOf(rule))
      const message = rule.audit
        ? t`There is no audit rule from ${rule.from} to ${rule.to}.`
        : t`There is no enforced rule from ${rule.from} to ${rule.to}.`
      return found ? rules.remove(found) : fail('not-found', message, bySurface('See: quorate route mesh', ''))
    })
  }

  /** Resolves once the proxies enforce the change, and the connections that it denies are closed. */
  async #change<Code extends string>(
    pair: Pair,
    edit: (rules: Collection<StoredRule>) => Result<unknown, Code>,
  ): Promise<Result<RuleChange, Code | 'standby'>> {
    const { rules, authority, reconcilerOf } = this.#ports
    // The reload resets HAProxy's counters.
    await this.#readAll()
    if (authority() === 'watch')
      return fail(
        'standby',
        t`Only the active server can change rules, and this server is not active.`,
        t`Use the active server.`,
      )
    const saved = edit(rules)
    if (!saved.ok) return saved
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
      rules: rules
        .map((each) => ({ ...each, isDeclared: this.#ports.rules.isDeclared(storedRuleOf(each)) }))
        .sort(byPair),
      calls: [...callees].flatMap((to) => this.#callsTo(to, rules)).sort(byPair),
    }
  }
}

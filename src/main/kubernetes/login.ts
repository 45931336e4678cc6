/** The current settings and credentials of one context, shared by everything that uses it. */
import type { SecureContext } from 'node:tls'
import { isDeepStrictEqual } from 'node:util'
import { fail, ok, t } from '#core/base'
import { secureContextOf } from '../outgoing'
import { runPlugin, type PluginCredentials, type PluginOptions } from './exec-plugin'
import type { Attempt } from './failure'
import { readKubeconfig, resolveContext, type Context, type Machine } from './kubeconfig'

/** Token files and certificates are renewed in place. */
const RELOAD_MS = 60_000
/** The least time between two loads after a failure or a rejection. */
const RETRY_MS = 3_000
/** A plug-in that failed may open a browser or call a paid service, so it is retried less often. */
const PLUGIN_RETRY_MS = 30_000

/** A context, with the credentials from its plug-in. */
export interface Credentials extends Context {
  readonly secureContext: SecureContext
}

export class Login {
  readonly #kubeconfig: string | null
  readonly #machine: Machine
  readonly #options: PluginOptions
  readonly name: string
  #isPluginRunning = false
  #loading: Promise<Attempt<Credentials>> | null = null
  #last: { readonly result: Attempt<Credentials>; readonly atMs: number; untilMs: number } | null = null
  #issued: { readonly by: unknown; readonly credentials: PluginCredentials } | null = null

  constructor(name: string, kubeconfig: string | null, machine: Machine, options: PluginOptions) {
    this.name = name
    this.#kubeconfig = kubeconfig
    this.#machine = machine
    this.#options = options
  }

  /** The result of the last load; null until the first has ended. */
  get latest(): Attempt<Credentials> | null {
    return this.#last?.result ?? null
  }

  /** True during a load that may take long: the first, or one that runs the plug-in. */
  get isPending(): boolean {
    return this.#loading !== null && (this.#last === null || this.#isPluginRunning)
  }

  credentials(): Promise<Attempt<Credentials>> {
    if (this.#last !== null && Date.now() < this.#last.untilMs) return Promise.resolve(this.#last.result)
    return (this.#loading ??= this.#load().then((result) => {
      const atMs = Date.now()
      const forMs = result.ok
        ? Math.max(RETRY_MS, Math.min(RELOAD_MS, (this.#issued?.credentials.expiresAtMs ?? Infinity) - atMs))
        : result.error.code === 'plugin-failed'
          ? PLUGIN_RETRY_MS
          : // The user may consent, or correct the file, at any time.
            RETRY_MS / 10
      ;[this.#last, this.#loading] = [{ result, atMs, untilMs: atMs + forMs }, null]
      return result
    }))
  }

  /** Discards credentials that a server has rejected. Returns whether newer ones may exist. */
  reject(credentials: Credentials): boolean {
    const last = this.#last
    if (last === null || !last.result.ok || last.result.value !== credentials) return true
    if (Date.now() - last.atMs < (credentials.exec === null ? RETRY_MS / 10 : RETRY_MS)) return false
    ;[last.untilMs, this.#issued] = [0, null]
    return true
  }

  async #load(): Promise<Attempt<Credentials>> {
    const config = await readKubeconfig(this.#kubeconfig, this.#machine)
    const resolved = config.ok ? await resolveContext(config.value, this.name) : config
    const context = resolved.ok ? await this.#withPlugin(resolved.value) : resolved
    if (!context.ok) return context
    const { ca, certificate, key, name } = context.value
    try {
      const secureContext = secureContextOf({ ca, ...(certificate && { cert: certificate, key }) })
      return ok({ ...context.value, secureContext })
    } catch {
      return fail(
        'bad-kubeconfig',
        t`The client certificate or key of context ${name} is not usable.`,
        t`The certificate and key must be a matching pair in PEM format, and the key must have no passphrase.`,
      )
    }
  }

  async #withPlugin(context: Context): Promise<Attempt<Context>> {
    const { exec } = context
    const by = [exec, context.server.href]
    if (!isDeepStrictEqual(this.#issued?.by, by) || (this.#issued?.credentials.expiresAtMs ?? 0) <= Date.now())
      this.#issued = null
    if (exec === null) return ok(context)
    this.#isPluginRunning = this.#issued === null
    const issued = this.#issued ? ok(this.#issued.credentials) : await runPlugin(exec, context, this.#options)
    this.#isPluginRunning = false
    if (!issued.ok) return issued
    this.#issued = { by, credentials: issued.value }
    const { token, certificate, key } = issued.value
    const headers = { ...context.headers, ...(token && { authorization: `Bearer ${token}` }) }
    return ok({ ...context, certificate, key, headers })
  }
}

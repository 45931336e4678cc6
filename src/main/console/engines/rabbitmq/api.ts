/** The management port of one node, and what its refusals mean. */
import type { Page, PageReader } from '../http'
import { fitted, jsonOf } from '../json'
import type { Line } from '../line'
import {
  noRights,
  plainToTls,
  refused,
  tooOld,
  trouble,
  TroubleError,
  wrongEngine,
  wrongPassword,
  type Trouble,
} from '../trouble'
import { PATHS, SCHEMAS, type Told } from './answers'
import { RABBITMQ } from './description'

/** Pages that wait for a hung node come once the others have given it up, which takes up to 75 s by default. */
const PAGE_TIMEOUT_MS = 120_000
/** Of the lists of queues and of the gauges. */
export const LARGE_PAGE_BYTES_MAX = 64 * 1024 * 1024
/** The first version with health checks over HTTP. */
const OLDEST = '3.8.10'
const LARGE_PAGES: readonly string[] = ['queues', 'statistics', 'critical']

export const isAtLeast = (version: string, least: string): boolean =>
  version.localeCompare(least, 'en', { numeric: true }) >= 0

export class Api {
  readonly #line: Line
  /** One for each page, so that a page that hangs takes no connection from another. */
  readonly #readers = new Map<string, PageReader>()

  constructor(line: Line) {
    this.#line = line
  }

  async get<Name extends keyof typeof SCHEMAS>(name: Name, rest = ''): Promise<Page & { readonly told: Told<Name> }> {
    const reader =
      this.#readers.get(name) ??
      this.#line.pages({
        auth: this.#line.access.auth,
        ...(LARGE_PAGES.includes(name) && { bytesMax: LARGE_PAGE_BYTES_MAX }),
      })
    this.#readers.set(name, reader)
    const page = await reader.get(PATHS[name] + rest, PAGE_TIMEOUT_MS).catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code !== 'ECONNREFUSED') throw error
      const { hint, ...refusal } = refused(this.#line.endpoint)
      throw new TroubleError({
        ...refusal,
        hint: `${hint} A node also closes this port in maintenance mode, and before 4.3 when pause_minority pauses it.`,
      })
    })
    // A health check that fails answers 503.
    if (page.status === 200 || (PATHS[name].startsWith('/api/health/') && page.status === 503))
      return { ...page, told: fitted(SCHEMAS[name], jsonOf(page.text)) }
    throw page.status >= 500
      ? new Error(`status ${page.status} for the ${name}`)
      : new TroubleError(this.#refusalOf(page))
  }

  /** Throws if the version is too old. */
  async overview(): Promise<Told<'overview'>> {
    const { told } = await this.get('overview')
    if (!isAtLeast(told.rabbitmq_version, OLDEST))
      throw new TroubleError(tooOld(this.#line.endpoint, RABBITMQ, told.rabbitmq_version, OLDEST))
    return told
  }

  /** Throws unless this user can watch. A user without permissions would get an empty list of queues, and no error. */
  async admit({ tags }: Told<'user'>): Promise<void> {
    if (!tags.some((tag) => tag === 'monitoring' || tag === 'administrator')) throw new TroubleError(this.#lacksTag())
    // Every virtual host has exchanges.
    if ((await this.get('exchanges')).told.total_count > 0 || !(await this.overview()).object_totals.queues) return
    throw new TroubleError(
      noRights(
        this.#line.endpoint,
        'a permission in any virtual host',
        `rabbitmqctl set_permissions -p / ${this.#user} '^$' '^$' '^$'`,
      ),
    )
  }

  /** As a shell takes it. */
  get #user(): string {
    const user = this.#line.access.auth?.user ?? ''
    return /^[\w.@-]+$/.test(user) ? user : 'USER'
  }

  #lacksTag(): Trouble {
    return noRights(this.#line.endpoint, 'the tag monitoring', `rabbitmqctl set_user_tags ${this.#user} monitoring`)
  }

  #refusalOf({ status, text }: Page): Trouble {
    const { endpoint, access } = this.#line
    if (text.includes('HTTP request to an HTTPS server')) return plainToTls(endpoint, RABBITMQ)
    if (status !== 401)
      return wrongEngine(endpoint, RABBITMQ, `an HTTP server without the management API (status ${status})`)
    if (/Not (management|monitor) user/.test(text)) return this.#lacksTag()
    if (!text.includes('only log in via localhost')) return wrongPassword(endpoint, access.auth)
    return trouble(
      'auth-failed',
      'auth-failed',
      'auth',
      `${endpoint} lets this user in only from its own machine.`,
      'Create a user with the tag monitoring, and give that one.',
    )
  }
}

/** A cache of one kind of object: it lists them once, and then reads only the changes. */
import type { Readable } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import * as v from 'valibot'
import { localize, nextBackoff, ok, t, TextError, type Text } from '#core/base'
import { readText, RESPONSE_BYTES_MAX, type ApiClient } from './client'
import type { ApiFailure, Attempt } from './failure'
import type { ApiObject } from './objects'

const LIMITS = {
  /** Objects per page. Only one page is in memory in full. */
  pageSize: 500,
  pagesMax: 1_000,
  /** The server ends each watch after this time, so one that lasts longer has been dropped silently. */
  watchSeconds: 60,
  watchGraceMs: 10_000,
  retryMs: 250,
  retryMsMax: 15_000,
  /** A cache that nobody reads for this long stops. */
  idleMs: 300_000,
} as const
const GONE = 410

const pageSchema = v.object({
  metadata: v.object({ resourceVersion: v.string(), continue: v.nullish(v.string(), '') }),
  items: v.nullish(v.array(v.unknown()), []),
})
const eventSchema = v.object({
  type: v.string(),
  object: v.looseObject({
    code: v.optional(v.number()),
    metadata: v.optional(v.looseObject({ resourceVersion: v.optional(v.string()) })),
  }),
})

const keyOf = ({ namespace, name }: ApiObject): string => `${namespace}/${name}`

async function* linesOf(body: Readable): AsyncGenerator<string> {
  let rest = ''
  for await (const part of body.setEncoding('utf8') as AsyncIterable<string>) {
    const lines = part.split('\n')
    lines[0] = rest + (lines[0] ?? '')
    rest = lines.pop() ?? ''
    if (rest.length > RESPONSE_BYTES_MAX) throw new TextError(t`an event is larger than 32 MiB`)
    yield* lines.filter(Boolean)
  }
}

/** The plural of a core resource, or a resource of an API group in its version 1, or only the object of that name. */
export type Resource = string | { readonly group: string; readonly plural: string; readonly name?: string }

export class Informer<Item extends ApiObject> {
  /** Why the cache may be out of date; null while it follows the changes. */
  failure: ApiFailure | null = null
  /** True once a list has succeeded. */
  isLoaded = false
  /** Grows with every change. */
  revision = 0
  /** When the last list was answered: by `performance.now()`, and by the server's clock. */
  listed = { atMs: -Infinity, serverMs: NaN }
  /** Called with each version that the watch reports, also the last one of a deleted object. */
  onChange: (item: Item, unparsed: unknown) => void = () => undefined
  readonly #client: ApiClient
  readonly #path: string
  readonly #scope: Text
  readonly #schema: v.GenericSchema<unknown, Item>
  #items = new Map<string, Item>()
  #resourceVersion: string | null = null
  #listing: Promise<void> | null = null
  #watch: AbortController | null = null
  /** Resolves when the first list of the running loop has ended; null if the loop does not run. */
  #started: Promise<void> | null = null
  #readAtMs = 0

  /** A null `namespace` means all. */
  constructor(client: ApiClient, of: Resource, namespace: string | null, schema: v.GenericSchema<unknown, Item>) {
    this.#client = client
    const { group, plural, name } = typeof of === 'string' ? { group: '', plural: of, name: '' } : of
    const [root, resource] = group ? [`/apis/${group}/v1`, `${plural}.${group}`] : ['/api/v1', plural]
    const selector = name ? `fieldSelector=metadata.name%3D${encodeURIComponent(name)}&` : ''
    this.#path = `${root}/${namespace === null ? '' : `namespaces/${namespace}/`}${plural}?${selector}`
    this.#scope =
      namespace === null ? t`${resource} across the whole cluster` : t`${resource} in namespace ${namespace}`
    this.#schema = schema
  }

  /** Lists the objects without following their changes. */
  static async listOnce<Item extends ApiObject>(
    ...what: ConstructorParameters<typeof Informer<Item>>
  ): Promise<Attempt<Item[]>> {
    const informer = new Informer(...what)
    const error = await informer.#list()
    return error === null ? ok([...informer.#items.values()]) : { ok: false, error }
  }

  get(namespace: string, name: string): Item | undefined {
    void this.start()
    return this.#items.get(keyOf({ namespace, name }))
  }

  all(): Item[] {
    void this.start()
    return [...this.#items.values()]
  }

  /** Resolves once the objects are listed, or that has failed. */
  start(): Promise<void> {
    this.#readAtMs = performance.now()
    if (this.#started === null) {
      this.#started = this.relist()
      void this.#started.then(() => this.#follow())
    }
    return this.#started
  }

  /** Lists again, for a caller that has reason to doubt the cache. */
  relist(): Promise<void> {
    return (this.#listing ??= this.#list().then((failure) => {
      ;[this.failure, this.#listing] = [failure, null]
    }))
  }

  /** Without a resourceVersion the read is consistent: a server that is cut off does not answer from its cache. */
  async #list(): Promise<ApiFailure | null> {
    const items = new Map<string, Item>()
    for (let pages = 0, next = ''; pages < LIMITS.pagesMax; pages += 1) {
      const path = `${this.#path}limit=${LIMITS.pageSize}${next && `&continue=${encodeURIComponent(next)}`}`
      const page = await this.#client.get({ path, privilege: t`list ${this.#scope}` }, pageSchema)
      if (!page.ok) return page.error
      for (const each of page.value.items) this.#store(items, each)
      next = page.value.metadata.continue
      if (next !== '') continue
      this.#watch?.abort()
      ;[this.#items, this.#resourceVersion, this.isLoaded] = [items, page.value.metadata.resourceVersion, true]
      this.listed = { atMs: performance.now(), serverMs: page.value.dateMs }
      this.revision += 1
      return null
    }
    return {
      code: 'bad-answer',
      ...localize({ message: t`There are too many ${this.#scope}.`, hint: t`Specify one namespace.` }),
    }
  }

  /** An object that cannot be parsed is skipped, so that it hides no other. */
  #store(items: Map<string, Item>, object: unknown, isDeleted = false): void {
    const parsed = v.safeParse(this.#schema, object)
    if (!parsed.success) return
    if (isDeleted) items.delete(keyOf(parsed.output))
    else items.set(keyOf(parsed.output), parsed.output)
    if (items === this.#items) this.onChange(parsed.output, object)
  }

  async #follow(): Promise<void> {
    const { signal } = this.#client
    const endWatch = (): void => this.#watch?.abort()
    signal.addEventListener('abort', endWatch)
    let retryMs: number = LIMITS.retryMs
    while (!signal.aborted && performance.now() - this.#readAtMs < LIMITS.idleMs) {
      const startedMs = performance.now()
      if (this.#resourceVersion !== null) await this.#readChanges(this.#resourceVersion)
      const hasLasted = performance.now() - startedMs > LIMITS.retryMsMax
      if (!hasLasted) await delay(retryMs, null, { ref: false })
      const isFailing = !hasLasted && (this.failure !== null || this.#resourceVersion === null)
      retryMs = isFailing ? nextBackoff(retryMs, LIMITS.retryMsMax) : LIMITS.retryMs
      if (this.#resourceVersion === null && !signal.aborted) await this.relist()
    }
    signal.removeEventListener('abort', endWatch)
    this.#started = null
  }

  async #readChanges(from: string): Promise<void> {
    const { signal } = (this.#watch = new AbortController())
    const what = {
      path: `${this.#path}watch=true&allowWatchBookmarks=true&timeoutSeconds=${LIMITS.watchSeconds}&resourceVersion=${encodeURIComponent(from)}`,
      privilege: t`watch ${this.#scope}`,
      timeoutMs: LIMITS.watchSeconds * 1_000 + LIMITS.watchGraceMs,
    }
    const read = async (body: Readable, status = 0): Promise<Attempt<null>> => {
      if (status !== 200) return { ok: false, error: this.#client.refusal(what, status, await readText(body)) }
      this.failure = null
      for await (const line of linesOf(body)) {
        if (signal.aborted) break
        const { type, object } = v.parse(eventSchema, JSON.parse(line))
        if (type === 'ERROR') return { ok: false, error: this.#client.refusal(what, object.code ?? GONE, '') }
        this.#resourceVersion = object.metadata?.resourceVersion ?? this.#resourceVersion
        if (type === 'BOOKMARK') continue
        this.#store(this.#items, object, type === 'DELETED')
        this.revision += 1
      }
      return ok(null)
    }
    const result = await this.#client.stream(what, (body, { statusCode }) => read(body, statusCode), signal)
    if (result.ok || signal.aborted) return
    // A dropped watch resumes where it was. One that has expired or is refused needs a new list.
    if (result.error.status !== undefined) this.#resourceVersion = null
    if (result.error.status !== GONE) this.failure = result.error
  }
}

/**
 * Publishes the answers into Consul's catalog, as services of one external node. It changes only entries that carry its
 * mark and have a name that this console serves or has served, so that consoles can share a node.
 */
import { hostname } from 'node:os'
import * as v from 'valibot'
import type { DiscoveryName } from '#contract/discovery'
import { errorText, oneLine, t, TextError, type Text } from '#core/base'
import { readBody, reasonOf, send, TooLargeError } from '#main/outgoing'
import { publishableEndpoints, type Directory, type RunningPublisher } from './directory'

const MARK = { 'external-source': 'quorate' } as const
/** Older versions of Consul accept no more operations in one transaction. */
const OPERATIONS_MAX = 64
const REQUEST_TIMEOUT_MS = 5_000
const RESPONSE_BYTES_MAX = 32 * 1024 * 1024
const INTERVAL_MS = { repair: 30_000, retry: 2_000 } as const

const meta = v.nullish(v.record(v.string(), v.string()), {})
const entrySchema = v.object({
  ID: v.string(),
  Service: v.string(),
  Address: v.string(),
  Port: v.optional(v.number(), 0),
  Tags: v.nullish(v.array(v.string()), []),
  Meta: meta,
})
type Entry = v.InferOutput<typeof entrySchema>
const nodeSchema = v.nullable(
  v.object({ Node: v.object({ Meta: meta }), Services: v.nullish(v.record(v.string(), entrySchema), {}) }),
)

export interface ConsulTarget {
  readonly url: string
  readonly node: string
  readonly token: string | null
  /** In PEM format. Default: the system's authorities. */
  readonly ca?: string
}

export interface ConsulPorts {
  readonly directory: Directory
  /** Among several servers, only the active one publishes. */
  readonly isActive: () => boolean
  /** The names that may have entries in the catalog. They outlast the console, so that it can remove them later. */
  readonly published: { get(): readonly string[]; set(names: string[]): void }
  readonly onError: (message: Text | null) => void
}

const isMarked = ({ Meta }: Pick<Entry, 'Meta'>): boolean => Meta['external-source'] === MARK['external-source']
const signatureOf = ({ Service, Address, Port, Tags, Meta }: Entry): string =>
  JSON.stringify([Service, Address, Port, Tags, Meta['stale']])

/** Returns null while nothing is known: the entries then stay as they are. */
function entriesOf(directory: Directory, { label, clusterId, needsGroup }: DiscoveryName): Entry[] | null {
  const roles = clusterId === null || needsGroup ? (['any'] as const) : (['primary', 'replica'] as const)
  const entries = new Map<string, Entry>()
  for (const role of roles) {
    const resolved = directory.resolve(clusterId === null ? { service: label } : { clusterId, role })
    if (!resolved.ok) return []
    const { endpoints, isStale } = resolved.value
    if (isStale && endpoints.length === 0 && role !== 'replica') return null
    for (const { address, host, port, tags } of publishableEndpoints(resolved.value)) {
      const ID = `${label}:${address}`
      const Tags = [...(entries.get(ID)?.Tags ?? tags), ...(role === 'any' ? [] : [role])]
      entries.set(ID, {
        ID,
        Service: label,
        Address: host,
        Port: port,
        Tags,
        Meta: { ...MARK, stale: String(isStale) },
      })
    }
  }
  return [...entries.values()]
}

async function request({ url, token, ca }: ConsulTarget, path: string, body?: unknown): Promise<unknown> {
  const base = new URL(url)
  const address = new URL(`${base.pathname.replace(/\/$/, '')}/v1/${path}${base.search}`, base)
  const options = {
    method: body === undefined ? 'GET' : 'PUT',
    headers: token === null ? {} : { 'X-Consul-Token': token },
    body: body === undefined ? undefined : JSON.stringify(body),
    timeoutMs: REQUEST_TIMEOUT_MS,
    ca,
  }
  const { status, text } = await send(address, options, async (response) => ({
    status: response.statusCode,
    text: String(await readBody(response, RESPONSE_BYTES_MAX)),
  })).catch((error: unknown) => {
    if (error instanceof TooLargeError) throw new TextError(t`The response from ${base.host} is too large.`)
    throw new TextError(t`Consul at ${base.host} cannot be reached (${reasonOf(error)}).`)
  })
  if (status === 403 || /Permission denied/.test(status === 409 ? text : ''))
    throw new TextError(t`Consul denied the request. The token needs node:write and service:write.`)
  if (status !== 200)
    throw new TextError(
      t`${base.host} responded with status ${String(status)}: ${oneLine(text.replaceAll(token ?? '\0', '…').slice(0, 200))}`,
    )
  return v.safeParse(v.pipe(v.string(), v.parseJson()), text).output
}

/** `wanted` holds the entries of each name; null leaves those of a name alone. */
async function synchronize(target: ConsulTarget, wanted: ReadonlyMap<string, Entry[] | null>): Promise<void> {
  const { node: Node } = target
  const parsed = v.safeParse(nodeSchema, await request(target, `catalog/node/${Node}`))
  if (!parsed.success) throw new TextError(t`${new URL(target.url).host} does not appear to be a Consul server.`)
  if (parsed.output !== null && !isMarked(parsed.output.Node))
    throw new TextError(t`Consul has a node ${Node} that Quorate did not register. Choose another node name.`)
  const present = new Map(Object.values(parsed.output?.Services ?? {}).map((each) => [each.ID, each]))
  const batches: object[][] = [
    parsed.output ? [] : [{ Node: { Verb: 'set', Node: { Node, Address: hostname(), Meta: MARK } } }],
  ]
  for (const [name, entries] of wanted) {
    if (entries === null) continue
    const gone = [...present.values()].filter(
      (each) => each.Service === name && isMarked(each) && !entries.some(({ ID }) => ID === each.ID),
    )
    const changed = entries.filter((each) => {
      const old = present.get(each.ID)
      return old === undefined || (isMarked(old) && signatureOf(old) !== signatureOf(each))
    })
    // A name moves in one transaction, so that nobody sees two primaries.
    const operations = [
      // Consul validates a deletion like a registration, so the ID alone is refused.
      ...gone.map((Service) => ({ Service: { Verb: 'delete', Node, Service } })),
      ...changed.map((Service) => ({ Service: { Verb: 'set', Node, Service } })),
    ]
    while (operations.length > 0) {
      const part = operations.splice(0, OPERATIONS_MAX)
      if ((batches.at(-1)?.length ?? 0) + part.length > OPERATIONS_MAX) batches.push([])
      batches.at(-1)?.push(...part)
    }
  }
  for (const batch of batches) if (batch.length > 0) await request(target, 'txn', batch)
}

/** With `mustWork`, it rejects if the first attempt fails. Otherwise it retries in the background. */
export async function startConsul(
  target: ConsulTarget,
  ports: ConsulPorts,
  mustWork: boolean,
): Promise<RunningPublisher> {
  const { directory, published, isActive, onError } = ports
  let [timer, running]: [NodeJS.Timeout | undefined, Promise<void> | null] = [undefined, null]
  let [isClosed, isDue, isFailing] = [false, false, false]

  async function publish(names: readonly DiscoveryName[]): Promise<void> {
    if (!isActive()) return
    const wanted = new Map<string, Entry[] | null>([
      ...published.get().map((name): [string, Entry[]] => [name, []]),
      ...names.map((each) => [each.label, entriesOf(directory, each)] as const),
    ])
    published.set([...wanted.keys()])
    await synchronize(target, wanted)
    published.set(names.map(({ label }) => label))
  }

  function run(): void {
    clearTimeout(timer)
    isDue = false
    running = publish(directory.names())
      .then(() => null, errorText)
      .then((error) => {
        ;[running, isFailing] = [null, error !== null]
        if (isClosed) return
        onError(error)
        timer = setTimeout(run, isFailing ? INTERVAL_MS.retry : isDue ? 0 : INTERVAL_MS.repair).unref()
      })
  }

  if (mustWork) await publish(directory.names())
  run()
  return {
    refresh: () => {
      if (isDue || isClosed) return
      isDue = true
      if (running !== null || isFailing) return
      clearTimeout(timer)
      timer = setTimeout(run, 0).unref()
    },
    close: async (withdraws) => {
      isClosed = true
      clearTimeout(timer)
      if (!withdraws) return
      await running
      await publish([])
    },
  }
}

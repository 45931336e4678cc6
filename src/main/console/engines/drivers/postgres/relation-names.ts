/** Names the tables of lock queues in other databases. Only a session in a database can read its catalog. */
import * as v from 'valibot'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { MemberConnection } from '../../connection/member-connection'
import { openPgConnection } from './connection'
import type { Locks } from './lock-queues'
import { queryJson } from './monitoring-connection'
import { text } from './columns'

const TIMEOUT_MS = { poll: 300, lookup: 3_000 } as const
/** Each refused login is a line in the server's log, so a failure is retained as long as a name. */
const RETAINED_MS = 60_000

type Queue = Locks['queues'][number]

/** Null for a table that is not committed yet. */
export const relationNamesQuery = (oids: readonly unknown[]): string =>
  `select to_json(array(select nullif(id::regclass::text, id::text) from unnest('{${oids.join()}}'::oid[]) id))::text`
export const relationNamesSchema = v.array(v.nullable(text))

const keyOf = ({ oid, database }: Queue): string => `${oid} ${database}`

export class RelationNames {
  readonly #transport: MemberConnection
  readonly #known = new Map<string, { readonly name: string | null; readonly atMs: number }>()
  #isBusy = false

  constructor(transport: MemberConnection) {
    this.#transport = transport
  }

  /** Looks into one database at a time. A name that comes late is in the next result. */
  async addTo(locks: Locks): Promise<Locks> {
    const foreign = locks.queues.filter(({ relation, oid, database }) => relation === null && oid && database)
    const isDue = (key: string): boolean => performance.now() - (this.#known.get(key)?.atMs ?? -Infinity) > RETAINED_MS
    for (const key of this.#known.keys())
      if (isDue(key) && !foreign.some((each) => keyOf(each) === key)) this.#known.delete(key)
    const [due] = Map.groupBy(
      foreign.filter((each) => isDue(keyOf(each))),
      ({ database }) => database ?? '',
    )
    if (due && !this.#isBusy) await withTimeoutOr(this.#lookUp(...due), TIMEOUT_MS.poll, undefined)
    return { ...locks, queues: locks.queues.map((each) => ({ ...each, relation: this.#nameOf(each) })) }
  }

  #nameOf(queue: Queue): string | null {
    return queue.relation ?? this.#known.get(keyOf(queue))?.name ?? null
  }

  async #lookUp(database: string, queues: readonly Queue[]): Promise<void> {
    const { endpoint, access } = this.#transport
    const other = new MemberConnection(endpoint, { ...access, options: { ...access.options, database } })
    const query = relationNamesQuery(queues.map(({ oid }) => oid))
    this.#isBusy = true
    const read = openPgConnection(other)
      .then((client) => queryJson(client, query, relationNamesSchema, TIMEOUT_MS.lookup).finally(() => client.close()))
      .catch(() => null)
    const names = await withTimeoutOr(read, TIMEOUT_MS.lookup, null)
    other.close()
    this.#isBusy = false
    for (const [at, queue] of queues.entries())
      this.#known.set(keyOf(queue), { name: names?.[at] ?? this.#nameOf(queue), atMs: performance.now() })
  }
}

/** Clients that are slow or misdirected, which the report of activity must name. */
import { randomUUID } from 'node:crypto'
import { sleep } from '#console/platform/time/wait'
import type { Engine } from '../../bed/engine'
import { runOn, statements, type Situation, type Situations } from './situation'

const shop = (command: object): string => JSON.stringify({ ...command, $db: 'shop' })
const hideIndex = (hidden: boolean): string => shop({ collMod: 'stock', index: { name: 'by_sku', hidden } })
const STOCK = [
  shop({ insert: 'seed', documents: [{ _id: 1 }] }),
  shop({
    aggregate: 'seed',
    cursor: {},
    pipeline: [{ $project: { _id: 0, sku: { $range: [0, 400_000] } } }, { $unwind: '$sku' }, { $out: 'stock' }],
  }),
  shop({ createIndexes: 'stock', indexes: [{ key: { sku: 1 }, name: 'by_sku' }] }),
]
const SELL = shop({ update: 'stock', updates: [{ q: { sku: 7 }, u: { $inc: { sold: 1 } }, multi: true }] })

/** Each write of the application updates a document, whose index is hidden. */
const COLLECTION_SCAN: Situation = {
  hasOnlyCulprit: true,
  culprit:
    /COLLSCAN|collection scan|shop\.stock|by_sku|(documents|objects) (examined|scanned)|(examined|scanned) .*documents|scanned_?objects/i,
  showsActivity: true,
  healthyMs: 27_000,
  async prepare({ db }, leader) {
    await runOn(db, leader.name, STOCK)
    const { engine } = db
    const write: Engine['write'] = (query, key) => query(SELL).then(() => engine.write(query, key))
    Object.assign(db, { engine: { ...engine, write } })
  },
  begin: statements([hideIndex(true)], [hideIndex(false)]),
}

/** A second client writes to a follower, which rejects it. */
const STRAY_WRITER: Situation = {
  showsActivity: true,
  healthyMs: 20_000,
  async begin({ db, bed }) {
    const end = new AbortController()
    const written = db.inSession('n2', { as: 'app', from: bed.host('app') }, async (query) => {
      while (!end.signal.aborted) {
        await db.engine.write(query, randomUUID()).catch(() => undefined)
        await sleep(200, end.signal)
      }
    })
    return () => {
      end.abort()
      return written
    }
  },
}

export const ACTIVITY_SITUATIONS: Situations = {
  'mongodb.collection-scan': COLLECTION_SCAN,
  'redis.stray-writer': STRAY_WRITER,
}

/** What Activity shows of a real replica set, beside clients that time themselves. */
import { setTimeout as delay } from 'node:timers/promises'
import { Long, UUID } from 'bson'
import { describe, expect, test } from 'vitest'
import { BUCKET_MS } from '#core/activity'
import { ALL_VARIANTS } from '../../variants'
import { run } from '../support/quorate'
import { APPLICATION, hasMongodb, MONITOR, ReplicaSet, ROOT } from './support/mongodb'
import { expectSlowdown, keepWriting } from './support/timed-writer'
import { watch } from './support/watched'

const DOCUMENTS = 100_000
const HOLD_MS = 800
const LAYOUT = { members: [{}, { priority: 0, votes: 0 }] }

describe.runIf(ALL_VARIANTS && hasMongodb())('the activity of MongoDB', () => {
  test('updates scan a collection, then wait for a transaction and a secondary', async () => {
    const set = await ReplicaSet.start(LAYOUT)
    const [primary = '', secondary = ''] = set.names
    const privileges = [{ resource: { cluster: true }, actions: ['inprog'] }]
    await set.ask(primary, { grantPrivilegesToRole: 'quorate', privileges })
    const documents = Array.from({ length: DOCUMENTS }, (_, at) => ({ _id: at, code: `secret${at}` }))
    await set.ask(primary, { insert: 'orders', documents, writeConcern: { w: 2 } }, 'shop')
    const watched = await watch(set.target())
    const shop = await set.connect(primary, APPLICATION, 'orders')
    const write = { q: { _id: 1 } as object, writeConcern: { w: 1, wtimeout: 700 } }
    const latencySince = keepWriting(() => {
      const { q, writeConcern } = write
      return shop.command({ update: 'orders', updates: [{ q, u: { $inc: { n: 1 } } }], writeConcern }, 'shop')
    })
    const startMs = Date.now()
    const usual = await watched.untilActivity('a baseline', startMs, ({ observedMs }) => observedMs >= 30_000)
    expect(usual).toMatchObject({ verdict: 'usual', lacks: [], clients: [{ application: 'orders', connections: 1 }] })

    // The period has all scans, since none may count as usual, and no earlier write, whose hiccup would lend its plan.
    const periodFromMs = BUCKET_MS * Math.ceil(Date.now() / BUCKET_MS)
    await watched.untilSeen('a new bucket', () => Date.now() >= periodFromMs)
    write.q = { $expr: { $regexMatch: { input: '$code', regex: `^secret${DOCUMENTS - 1}$` } } }
    const password = set.servers.file('password', MONITOR.password)
    const [diagnosed, scan] = await Promise.all([
      run('diagnose', `mongodb://${primary}`, '--user', MONITOR.user, '--password-file', password),
      // The member's own timing may show the slowdown sooner, but names no client.
      expectSlowdown(watched, latencySince, 'own', { periodFromMs, basis: 'sampled' }),
    ])
    expect(diagnosed.stdout).toContain(primary)
    expect(scan, JSON.stringify(scan)).toMatchObject({
      client: { application: 'orders' },
      table: 'shop.orders',
      plan: 'COLLSCAN',
    })
    expect(scan.statement).toMatch(/regexMatch(?!.*secret)/)
    expect(await watched.firedSince(startMs)).not.toContainEqual(expect.stringMatching(/^client-/))

    const batch = await set.connect(primary, APPLICATION, 'batch')
    const [lsid, turn] = [{ id: new UUID() }, { number: 0, isHolding: true }]
    write.q = { _id: 1 }
    keepWriting(async () => {
      if (!turn.isHolding) return
      const transaction = { lsid, txnNumber: Long.fromNumber((turn.number += 1)), autocommit: false }
      const updates = [{ q: { _id: 1 }, u: { $inc: { n: 1 } } }]
      await batch.command({ update: 'orders', updates, ...transaction, startTransaction: true }, 'shop')
      await delay(HOLD_MS)
      await batch.command({ commitTransaction: 1, ...transaction })
    }, 30)
    expect(await expectSlowdown(watched, latencySince, 'lock')).toMatchObject({ blocker: { application: 'batch' } })
    turn.isHolding = false

    await set.ask(secondary, { fsync: 1, lock: true }, 'admin', ROOT)
    Object.assign(write, { writeConcern: { w: 2, wtimeout: 700 } })
    expect((await expectSlowdown(watched, latencySince, 'standby')).standbyIds).toHaveLength(1)
  })

  test('an empty queue beside a health check is no fault, unlike a client that writes to the secondary', async () => {
    const set = await ReplicaSet.start(LAYOUT)
    const [primary = '', secondary = ''] = set.names
    const [watched, fromMs] = [await watch(set.target()), Date.now()]
    const [worker, stray] = await Promise.all([set.connect(primary, APPLICATION), set.connect(secondary, APPLICATION)])
    keepWriting(() => worker.command({ findAndModify: 'jobs', query: { a: 1 }, update: { a: 2 } }, 'shop'), 500)
    keepWriting(() => set.ask(primary, { atlasVersion: 1 }, 'admin', null), 1_000)
    const report = await watched.untilActivity('half a minute', fromMs, ({ observedMs }) => observedMs >= 30_000)
    expect(report.lacks).toEqual(['inprog'])
    expect(await watched.firedSince(fromMs)).toEqual([])

    keepWriting(() => stray.command({ insert: 'orders', documents: [{}] }, 'shop'), 200)
    await watched.untilFiring('client-writes-failing')
  })
})

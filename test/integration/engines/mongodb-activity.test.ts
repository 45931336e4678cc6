/** What Activity shows of a real replica set, beside clients that time themselves. */
import { describe, expect, test } from 'vitest'
import { runHere } from '../support/command-here'
import { APPLICATION, hasMongodb, MONITOR, ReplicaSet, ROOT } from './support/mongodb'
import { expectSlowdown, keepWriting } from './support/timed-writer'
import { watch } from './support/watched'

const DOCUMENTS = 100_000
const LAYOUT = { members: [{}, { priority: 0, votes: 0 }] }

describe.skipIf(!hasMongodb())('the activity of MongoDB', () => {
  test('updates scan a collection, and then wait for a secondary', async () => {
    const set = await ReplicaSet.start(LAYOUT)
    const [primary = '', secondary = ''] = set.names
    const privileges = [{ resource: { cluster: true }, actions: ['inprog'] }]
    await set.ask(primary, { grantPrivilegesToRole: 'quorate', privileges })
    const documents = Array.from({ length: DOCUMENTS }, (_, at) => ({ _id: at, code: `secret${at}` }))
    await set.ask(primary, { insert: 'orders', documents, writeConcern: { w: 2 } }, 'shop')
    const watched = await watch(set.target())
    const shop = await set.connect(primary, APPLICATION)
    const write = { q: { _id: 1 } as object, writeConcern: { w: 1, wtimeout: 700 } }
    const latencySince = keepWriting(() => {
      const { q, writeConcern } = write
      return shop.command({ update: 'orders', updates: [{ q, u: { $inc: { n: 1 } } }], writeConcern }, 'shop')
    })
    const startMs = Date.now()
    const usual = await watched.untilActivity('a baseline', startMs, ({ observedMs }) => observedMs >= 30_000)
    expect(usual).toMatchObject({ verdict: 'usual', lacks: [], clients: [{ user: APPLICATION.user }] })

    write.q = { $expr: { $regexMatch: { input: '$code', regex: `^secret${DOCUMENTS - 1}$` } } }
    const password = set.servers.file('password', MONITOR.password)
    await runHere('diagnose', `mongodb://${primary}`, '--user', MONITOR.user, '--password-file', password)
    const scan = await expectSlowdown(watched, latencySince, 'own')
    expect(scan).toMatchObject({ client: { user: APPLICATION.user }, table: 'shop.orders', plan: 'COLLSCAN' })
    expect(scan.statement).toMatch(/regexMatch(?!.*secret)/)
    expect(await watched.firedSince(startMs)).not.toContainEqual(expect.stringMatching(/^client-/))

    await set.ask(secondary, { fsync: 1, lock: true }, 'admin', ROOT)
    Object.assign(write, { q: { _id: 1 }, writeConcern: { w: 2, wtimeout: 700 } })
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

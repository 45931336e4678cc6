import { runInNewContext } from 'node:vm'
import { mongodb, type Database } from '../../bed'
import { elected, predict, prove } from './experiment'

const inShop = (command: object): string => JSON.stringify({ ...command, $db: 'shop' })
const setup = {
  engine: mongodb,
  async prepare(db: Database) {
    await db.query('n1', inShop({ insert: 'written', documents: [{ a: 1 }, { a: 2 }] }))
    const { _id, version, members, settings } = JSON.parse(await db.query('n1', '{"replSetGetConfig":1}')).config
    members[2].priority = 0
    const config = { _id, version: version + 10, members, settings: { ...settings, replicaSetId: undefined } }
    await db.until('n1', JSON.stringify({ replSetReconfig: config }), /"ok":1/)
  },
}

prove({
  ...setup,
  apply: async (db, member, line) =>
    runInNewContext(line, {
      db: {
        adminCommand: (command: object) =>
          db.query(line.endsWith('on the primary') ? 'n1' : member, JSON.stringify(command)),
      },
    }),
  promote: elected,
  faults: [
    {
      code: 'differs.notablescan',
      set: '{"setParameter":1,"notablescan":true}',
      probe: inShop({ find: 'written', filter: { a: 1 } }),
      harm: /NoQueryExecutionPlans/,
    },
    {
      code: 'differs.internalQueryMaxPushBytes',
      set: '{"setParameter":1,"internalQueryMaxPushBytes":1}',
      probe: inShop({ aggregate: 'written', pipeline: [{ $group: { _id: 1, all: { $push: '$a' } } }], cursor: {} }),
      harm: /ExceededMemoryLimit/,
    },
    {
      code: 'unreachable-write-concern',
      set: (db) =>
        db.query(
          'n1',
          '{"setDefaultRWConcern":1,"defaultWriteConcern":{"w":3,"wtimeout":2000},"writeConcern":{"w":3}}',
        ),
      probe: inShop({ insert: 'written', documents: [{}] }),
      harm: /writeConcernError/,
    },
  ],
})
predict(setup, 5_000)

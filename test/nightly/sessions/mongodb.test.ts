import { Long, UUID, type Document } from 'bson'
import { expect, test } from 'vitest'
import { MemberConnection } from '#console/engines/connection/member-connection'
import { Client } from '#console/engines/drivers/mongodb/client'
import { logIn } from '#console/engines/drivers/mongodb/login'
import { APPLICATION, hasMongodb, OPERATOR, ReplicaSet } from '../../integration/engines/support/mongodb'
import { OperatedConsole } from '../../integration/engines/support/operations'
import { memberOf, SECRET } from './support'

test.skipIf(!hasMongodb())('MongoDB', async () => {
  const set = await ReplicaSet.start({ members: [{}, { priority: 0, votes: 0 }] })
  const [first = '', second = ''] = set.names
  const quorate = await OperatedConsole.start({ target: set.target(), operator: OPERATOR })
  const primary = memberOf(quorate, first)
  const grant = (role: string, ...actions: string[]) =>
    set.ask(first, { grantPrivilegesToRole: role, privileges: [{ resource: { cluster: true }, actions }] })
  async function send(command: Document): Promise<string> {
    const client = new Client(
      new MemberConnection(first, { tls: null, tunnel: null, mayChange: true, auth: APPLICATION }),
    )
    await logIn(client)
    return client.command(command, 'shop').then((reply) => reply['writeErrors']?.[0].errmsg ?? 'done', String)
  }
  expect.soft(await primary.failure()).toContain('inprog')
  await grant('quorate', 'inprog')
  await set.ask(first, { setParameter: 1, transactionLifetimeLimitSeconds: 600 })

  await send({ insert: 't', documents: [{ _id: 1 }] })
  const update = { update: 't', updates: [{ q: { _id: 1 }, u: { a: SECRET } }] }
  await send({ ...update, lsid: { id: new UUID() }, txnNumber: Long.ONE, startTransaction: true, autocommit: false })
  const conflicting = send(update)
  const [root, waiter] = await primary.tree('0 client idle-in-transaction', '1 client waiting?')
  await primary.refuses('terminate', root, 'privileges')
  await grant('quorateOperator', 'killop', 'killAnySession')
  await primary.end('cancel', waiter)
  expect(await conflicting).toContain('interrupted')

  void send({ collMod: 't', validator: {} })
  await primary.tree('0 client idle-in-transaction', '1 client waiting?')
  const insert = send({ insert: 't', documents: [{ a: SECRET }] })
  await primary.tree('0 client idle-in-transaction', '1 client waiting?', '2 client waiting?')
  await primary.end('terminate', root)
  expect(await insert).toBe('done')
  await primary.refuses('terminate', await primary.replicationLink())

  await set.ask(second, { fsync: 1, lock: true })
  void send({ insert: 't', documents: [{}], writeConcern: { w: 2 } })
  await primary.refuses('terminate', (await primary.tree('0 client waiting'))[0])
  const { blocking } = await memberOf(quorate, second).read()
  expect(blocking[0]?.whyNot.terminate).toContain('fsyncUnlock')
  expect(blocking.map(({ kind }) => kind)).toContain('replay')
})

import { once } from 'node:events'
import { createConnection } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { operatedSentinel, OPERATOR } from '../../integration/engines/support/redis-operated'
import { CLUSTER } from '../../integration/engines/support/operations'
import { ADMIN_PASSWORD, portOf, redisInstalled } from '../../integration/engines/support/redis-servers'
import { memberOf, SECRET } from './support'

test.skipIf(!redisInstalled())('Redis, with 5,000 clients', async () => {
  const { redis, quorate, findPrimary } = await operatedSentinel()
  const name = await findPrimary()
  const primary = memberOf(quorate, name)
  async function connect(client: string, command: string) {
    const socket = createConnection(Number(portOf(name)), '127.0.0.1').on('error', () => undefined)
    onTestFinished(() => void socket.destroy())
    socket.write(`auth ${ADMIN_PASSWORD}\r\nclient setname ${client}\r\n${command}\r\n`)
    await once(socket, 'data')
    return socket
  }
  expect(JSON.parse((await quorate.succeed('sessions', CLUSTER)).stdout).members).toHaveLength(redis.data.length)
  await primary.refuses('terminate', await primary.replicationLink())
  await connect('writer', `set a ${SECRET}\r\nwait 9 0`)
  await primary.refuses('terminate', (await primary.tree('0 client waiting'))[0])

  const worker = await connect('worker', `blpop ${SECRET} 0`)
  for (let i = 0; i < 5_000; i += 1) await connect('leak', 'ping')
  const { clients, sessions, omitted } = await primary.read()
  expect(clients[0]).toMatchObject({ application: 'leak', total: 5_000 })
  expect(omitted.sessions).toBeGreaterThan(4_000)
  const id = sessions.find(({ application }) => application === 'worker')?.id ?? ''
  await redis.cli(name, 'acl', 'setuser', OPERATOR.user, '+client|unblock', '+client|kill')
  const [[reply]] = await Promise.all([once(worker, 'data'), primary.end('cancel', id)])
  expect(String(reply)).toContain('UNBLOCKED')
  await Promise.all([once(worker, 'close'), primary.end('terminate', id)])
})

/** The canary's write and the read of one key, at a real etcd with users. */
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import type { ConnectionConfig } from '#console/engines/engine'
import { openCanary, readKey } from '#console/engines/drivers/etcd'
import { canStallDisks, stallDisk } from './engines/support/hanging'
import { Servers } from './engines/support/servers'
import { runHere } from './support/command-here'
import { EtcdTestCluster, etcdInstalled } from './support/etcd-cluster'
import { freePorts } from './support/ports'
import { until } from './support/until'

const KEY = 'quorate/canary'
const as = (user: string, password = user): ConnectionConfig => ({ tls: null, tunnel: null, auth: { user, password } })

describe.skipIf(!etcdInstalled())('one member of etcd', () => {
  let etcd: EtcdTestCluster
  let endpoint = ''
  beforeAll(async () => {
    etcd = await EtcdTestCluster.start({ members: 1, quotaBytes: 4 * 1024 * 1024 })
    endpoint = etcd.member('n1').endpoint
  })
  afterAll(() => etcd.close())

  async function canary(access: ConnectionConfig) {
    const connection = await openCanary({ endpoint, clientAddress: endpoint }, access)
    onTestFinished(() => {
      connection.close()
    })
    return connection
  }

  test('a gRPC proxy in front is named, and no outage', async () => {
    const [servers, [port]] = [new Servers('etcd-proxy'), await freePorts(1)]
    onTestFinished(() => servers.close())
    const proxy = `127.0.0.1:${port}`
    servers.start('proxy', [
      'etcd',
      'grpc-proxy',
      'start',
      `--endpoints=${endpoint}`,
      `--listen-addr=${proxy}`,
      `--advertise-client-url=${proxy}`,
    ])
    await until('the proxy answers', 30_000, () => etcd.ctlAt({ endpoint: proxy }, 'endpoint', 'status'))
    const observe = async (address: string) =>
      (await runHere('observe', `etcd://${address}`, '--timeout', '30000')).stdout
    const alone = await observe(proxy)
    expect(alone).toContain('is a gRPC proxy, which hides the members')
    expect(alone).not.toContain('Writes have stopped')
    expect(await observe(`${proxy},${endpoint}`)).toMatch(/^(Writes go on|Idle)\. n1 is the leader/m)
  })

  test('without authentication a login is not needed', async () => {
    expect(await (await canary(as('canary'))).write()).toBeNull()
    expect(await readKey(endpoint, as('canary'), 'missing')).toBeNull()
  })

  test('with the documented grant a write is confirmed; a wrong password or grant is an error', async () => {
    etcd.enableAuth()
    const grant = [
      'role add canary',
      `role grant-permission canary write ${KEY}`,
      'user add canary:canary',
      'user grant-role canary canary',
    ]
    for (const command of grant) etcd.must(command)
    expect(await (await canary(as('canary'))).write()).toBeNull()
    expect(await readKey(endpoint, as('root'), KEY)).toMatch(/^\d{4}-\d\d-\d\dT/)
    expect([await readKey(endpoint, as('quorate'), KEY), await readKey(endpoint, as('root', 'wrong'), KEY)]).toEqual([
      null,
      null,
    ])
    await expect(canary(as('canary', 'wrong'))).rejects.toThrow('authentication failed')
    await expect((await canary(as('quorate'))).write()).rejects.toThrow('permission denied')
  })

  test.skipIf(!canStallDisks())('a write that a hanging disk blocks is refused once etcd gives up', async () => {
    const connection = await canary(as('canary'))
    onTestFinished(await stallDisk(etcd.member('n1').process?.pid ?? 0, etcd.walOf('n1')))
    expect(await connection.write()).toContain('request timed out')
  })

  test('a full database refuses the write', async () => {
    await etcd.fill()
    expect(await (await canary(as('canary'))).write()).toContain('database space exceeded')
  })
})

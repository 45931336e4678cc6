/** One cluster goes through all stories, in their order, because its start is costly. */
import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { Target } from '#contract/engines'
import { hasRabbitMq, IS_CURRENT, MONITOR, NODES, RabbitMq } from '../../integration/engines/support/rabbitmq'
import { watch, type Seen } from '../../integration/engines/support/watched'
import { startConsole, value } from '../../integration/support/console'
import { makeCertificates } from '../../integration/support/etcd-cluster'
import { freePorts } from '../../integration/support/ports'

const [FIRST, SECOND, THIRD] = NODES
/** While a node hangs, the list takes the others a second or two for each. */
const QUEUES = 30
const saidBy = ({ moment }: Seen, node: string) => moment.observations.find(({ nodeId }) => nodeId === node)
const queuesIn = ({ derivation }: Seen) => derivation.groups.filter(({ kind }) => kind === 'queue')
const allAre =
  (state: string) =>
  (seen: Seen): boolean =>
    queuesIn(seen).length === QUEUES && queuesIn(seen).every((group) => group.state === state)

describe.skipIf(!hasRabbitMq())('RabbitMQ', () => {
  let cluster: RabbitMq
  let secure: Target

  beforeAll(async () => {
    const ports = await freePorts(NODES.length)
    let files: ReturnType<typeof makeCertificates> | undefined
    cluster = await RabbitMq.start({
      settings(index, servers) {
        files ??= makeCertificates(servers.folder('tls'))
        return [
          'ip = 127.0.0.1',
          `port = ${ports[index]}`,
          `cacertfile = ${files.ca}`,
          `certfile = ${files.serverCertificate}`,
          `keyfile = ${files.serverKey}`,
        ].map((line) => `management.ssl.${line}`)
      },
    })
    secure = {
      ...cluster.target(),
      endpoints: [`127.0.0.1:${ports[0]}`],
      tls: { ca: readFileSync(files?.ca ?? '', 'utf8'), certificate: null, key: null, serverName: null },
    }
  })
  afterAll(() => cluster.close())

  test('wrong passwords, missing rights and the wrong kind of port are told what to do', async () => {
    const { client } = await startConsole()
    const probe = async (target: Target): Promise<string> =>
      value(await client.call('engines.probe', { target }))
        .steps.flatMap(({ ok, text, hint }) => (ok ? [] : [text, hint]))
        .join(' ')
    const withTags = async (tags: string): Promise<string> => {
      await cluster.api('PUT', 'users/other', { password: 'other', tags })
      return probe({ ...cluster.target(), auth: { user: 'other', password: 'other' } })
    }
    expect(await probe({ ...cluster.target(), auth: { ...MONITOR, password: 'wrong' } })).toContain(
      'rejected the user name or password',
    )
    for (const tags of ['', 'management'])
      expect(await withTags(tags)).toContain('rabbitmqctl set_user_tags other monitoring')
    expect(await withTags('monitoring')).toContain("rabbitmqctl set_permissions -p / other '^$' '^$' '^$'")
    expect(await probe({ ...secure, tls: null })).toContain('expects TLS')
    expect(await probe({ ...cluster.target(), tls: secure.tls })).toContain('does not use TLS')
  })

  test('with TLS, a cluster without quorum queues shows its nodes, and a memory alarm stops writes', async () => {
    for (const queue of ['%2F/orders', 'shop/payments']) await cluster.api('DELETE', `queues/${queue}`)
    const { untilWell, untilFiring, see } = await watch(secure)
    expect(
      (await untilWell()).moment.observations.toSorted((one, other) => one.nodeId.localeCompare(other.nodeId)),
    ).toMatchObject(
      NODES.map((nodeId) => ({
        nodeId,
        groups: [{ kind: 'meta' }],
        vitals: { 'certificate-ends-at': expect.any(Number) as unknown },
      })),
    )
    await cluster.tool('rabbitmqctl', SECOND, 'set_vm_memory_high_watermark', '0.0001')
    await untilFiring('rabbitmq.memory-alarm')
    expect((await see()).sentence).toContain(`${SECOND} has raised its memory alarm`)
    await cluster.tool('rabbitmqctl', SECOND, 'set_vm_memory_high_watermark', '0.4')
    await untilWell()
  })

  test('while the leader of all queues hangs, the others go on answering, and their gauges tell the new leaders', async () => {
    for (let count = 0; count < QUEUES; count += 1) await cluster.declare('/', `q${count}`)
    const { client, clusterId, untilWell, untilSeen, untilFiring, firedSince } = await watch(cluster.target(SECOND))
    // The nodes take seconds to miss a leader that hangs, and their pages on the election are up to 10 s apart.
    for (const code of ['no-leader', 'members-disagree'] as const)
      value(await client.call('health.setRule', { clusterId, code, pendingForMs: 30_000 }))
    await untilSeen(
      'every node tells every term',
      (seen) =>
        allAre('quorate')(seen) &&
        seen.moment.observations.every(({ groups }) => groups.every(({ fence }) => 'value' in fence)),
    )
    await untilWell()
    const pausedAtMs = Date.now()
    cluster.servers.pause(FIRST)
    await untilSeen(
      'new leaders',
      (seen) =>
        allAre('at-risk')(seen) && queuesIn(seen).every(({ leader }) => 'value' in leader && leader.value !== FIRST),
    )
    await untilFiring('node-failed')
    expect(await firedSince(pausedAtMs)).toEqual(['node-failed'])
    cluster.servers.resume(FIRST)
    await untilSeen('the node is back', allAre('quorate'))
    await untilWell()
  })

  // pause_minority belongs to Mnesia, and a new cluster of 4.2 has Khepri.
  test.skipIf(IS_CURRENT)(
    'a node that is cut off pauses; the survivors are critical as RabbitMQ says; the last node closes its port too',
    async () => {
      const { untilWell, untilSeen } = await watch(cluster.target())
      await untilWell()
      await cluster.tool(
        'rabbitmqctl',
        THIRD,
        'eval',
        `[begin erlang:set_cookie(N, other), erlang:disconnect_node(N) end || N <- ['${FIRST}', '${SECOND}']].`,
      )
      const cut = await untilSeen(
        'the minority has paused',
        (seen) => allAre('at-risk')(seen) && saidBy(seen, THIRD)?.reachability === 'refused',
      )
      expect(cut.sentence).toContain(`${QUEUES} of ${QUEUES} queues cannot lose another member`)
      await expect(cluster.api('GET', 'health/checks/node-is-quorum-critical')).rejects.toThrow('503')
      await cluster.servers.kill(SECOND)
      const paused = await untilSeen('all are silent', ({ moment }) =>
        moment.observations.every(({ reachability }) => reachability === 'refused'),
      )
      expect(saidBy(paused, FIRST)?.reason).toContain('pause_minority')
    },
  )
})

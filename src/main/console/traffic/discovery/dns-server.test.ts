import packets, { type RecordType } from 'dns-packet'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { leader, momentOf, responding } from '#core/observe/cluster.fixture'
import type { DiscoveryPorts } from './discovery'
import { startDiscovery } from './discovery.fixture'
import { respond } from './dns-server'
import { Zone } from './dns-zone'

const question = (name: string, type: RecordType = 'A'): Buffer =>
  packets.encode({ id: 7, type: 'query', questions: [{ name, type }] })

async function startZone(ports: Partial<DiscoveryPorts> = {}, isPolled = true) {
  const started = await startDiscovery(ports)
  const members = [responding('n1'), leader('n2'), responding('n3')].map((each, index) => ({
    ...each,
    source: { ...each.source, endpoint: index === 2 ? '[::1]:7003' : `127.0.0.${index + 1}:700${index + 1}` },
  }))
  if (isPolled) started.observe(momentOf(members))
  const zone = new Zone(started.discovery)
  const ask = async (message: Buffer, isUdp = true) => {
    const response = (await respond(zone, message, isUdp)) ?? Buffer.alloc(12)
    const { answers = [], ...decoded } = packets.decode(response)
    return {
      ...decoded,
      rcode: response.readUInt16BE(2) & 15,
      bytes: response.length,
      data: answers.map((each) => Reflect.get(each, 'data') as unknown),
    }
  }
  return { ...started, zone, ask }
}

it.each<[string, RecordType, number, unknown[]]>([
  ['PriMary.Orders-DB.QUORATE', 'A', 0, ['127.0.0.2']],
  ['replica.orders-db.quorate', 'AAAA', 0, ['::1']],
  ['primary.orders-db.quorate', 'AAAA', 0, []],
  ['_pg._tcp.primary.c1.quorate', 'SRV', 0, [{ priority: 1, weight: 1, port: 7002, target: '7f000002.addr.quorate' }]],
  ['7f000002.addr.quorate', 'A', 0, ['127.0.0.2']],
  [`${'0'.repeat(31)}1.addr.quorate`, 'AAAA', 0, ['::1']],
  ['boss.orders-db.quorate', 'A', 3, []],
  ['other.quorate', 'A', 3, []],
  ['orders-db.notquorate', 'A', 5, []],
  ['quorate', 'AXFR' as RecordType, 5, []],
])('%s %s has the code %i', async (name, type, rcode, data) => {
  expect(await (await startZone()).ask(question(name, type))).toMatchObject({
    id: 7,
    rcode,
    data,
    questions: [{ name }],
  })
})

it('fails while nothing is known, so that no resolver caches an empty answer', async () => {
  expect((await (await startZone({}, false)).ask(question('primary.orders-db.quorate'))).rcode).toBe(2)
})

it("omits another machine's loopback addresses", async () => {
  expect((await (await startZone({ viaOf: () => 'ops@bastion' })).ask(question('orders-db.quorate'))).data).toEqual([])
})

it('truncates over UDP, and answers in full over TCP', async () => {
  const { register, ask } = await startZone()
  for (let host = 1; host <= 60; host++) await register({ name: 'web', address: `127.0.1.${host}:80`, check: 'none' })
  const [udp, tcp] = [await ask(question('web.quorate')), await ask(question('web.quorate'), false)]
  expect([udp.flag_tc, udp.bytes <= 512, udp.data.length > 0, tcp.flag_tc, tcp.data.length]).toEqual([
    true,
    true,
    true,
    false,
    60,
  ])
})

it('rejects malformed messages, and never responds to a response', async () => {
  const { zone, ask } = await startZone()
  const valid = question('orders-db.quorate')
  const pointerLoop = Buffer.concat([valid.subarray(0, 12), Buffer.of(0xc0, 12, 0, 1, 0, 1)])
  expect([(await ask(pointerLoop)).rcode, (await ask(valid.subarray(0, 20))).rcode]).toEqual([1, 1])
  expect(await respond(zone, packets.encode({ type: 'response' }), true)).toBeNull()
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.nat(valid.length - 1), fc.nat(255)), { maxLength: 4 }),
      fc.nat(valid.length),
      async (changes, cut) => {
        const message = Buffer.from(valid)
        for (const [index, byte] of changes) message[index] = byte
        for (const each of [message, message.subarray(0, cut)])
          expect((await respond(zone, each, true))?.length ?? 0).toBeLessThanOrEqual(512)
      },
    ),
  )
})

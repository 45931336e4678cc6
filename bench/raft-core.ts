/**
 * Committed entries a second of a 3-node cluster of drivers in one thread, memory for network and disk: the cost of the
 * core alone.
 */
import { raftProtocol } from '../src/core/raft'
import { encodeCommand, ReplicatedMachine } from '../src/core/statemachine'
import { Group } from '../test/group/group'

const VALUE_BYTES = 256
const CLIENTS = Number(process.argv[2] ?? 256)
const OPERATIONS = Number(process.argv[3] ?? 300_000)

const group = new Group({
  ids: ['a', 'b', 'c'],
  protocol: () => raftProtocol(),
  stateMachine: () => new ReplicatedMachine(),
  timing: { tickMs: 15 },
})
const first = group.node(group.elect()).driver

function turn(): void {
  for (const node of group.all) node.sync()
  group.deliverAll()
  group.flush()
  group.sent.length = 0
}

const value = new Uint8Array(VALUE_BYTES).fill(7)
const clientId = (client: number): string => client.toString(16).padStart(16, '0')
let completed = 0
let sent = 0
function operate(client: number, sequence: number): void {
  if (sent >= OPERATIONS) return
  sent++
  const command = encodeCommand({
    kind: 'operate',
    clientId: clientId(client),
    sequence,
    lowestOutstanding: sequence,
    operation: { kind: 'put', key: `key-${(client * 7919 + sequence) % 10_000}`, value },
  })
  first.propose(command, (outcome) => {
    if (outcome.kind !== 'applied' || outcome.reply[0] !== 0)
      throw new Error(`outcome ${outcome.kind} ${outcome.kind === 'applied' ? outcome.reply.join() : ''}`)
    completed++
    operate(client, sequence + 1)
  })
}
for (let client = 0; client < CLIENTS; client++) {
  first.propose(encodeCommand({ kind: 'open-session', clientId: clientId(client) }), () => operate(client, 1))
}
const from = performance.now()
const cpuFrom = process.cpuUsage()
while (completed < OPERATIONS) turn()
const seconds = (performance.now() - from) / 1000
const cpu = process.cpuUsage(cpuFrom)
const { appends } = first.statistics()
group.run(20)
const hashes = new Set(group.all.map(({ driver }) => driver.status().stateHash))
console.log(
  JSON.stringify({
    clients: CLIENTS,
    operations: OPERATIONS,
    valueBytes: VALUE_BYTES,
    committedPerSecond: Math.round(OPERATIONS / seconds),
    microsecondsPerEntryAllNodes: Number(((seconds * 1e6) / OPERATIONS).toFixed(2)),
    // Says more than the clock where others use the machine too.
    cpuMicrosecondsPerEntryAllNodes: Number(((cpu.user + cpu.system) / OPERATIONS).toFixed(2)),
    entriesPerAppend: Math.round(OPERATIONS / appends),
    statesEqual: hashes.size === 1,
    heapMiB: Math.round(process.memoryUsage().heapUsed / 1048576),
  }),
)

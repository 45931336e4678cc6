/**
 * npm run bench -- transactions [--only 1,16] [--rounds 5] [--seconds 3] [--folder /var/tmp]: one put in each of two
 * groups, beside PREPARE TRANSACTION over two PostgreSQL servers. They are asked side by side in two round trips, have
 * no standbys, and nobody logs their decision. Exit code 1 if a budget is missed.
 */
import path from 'node:path'
import { parseArgs } from 'node:util'
import pg from 'pg'
import { present } from '#core/base'
import { slotOf, slotsIn } from '#core/observation/slots'
import { transact } from '#managed/runtime/client'
import { VALUE_BYTES } from './commit/clients'
import { CREATE_PAIRS, postgresIn } from './commit/postgres'
import { atEnd, judgeParts, TIMEOUT_MS, value, type Figure } from './fleet/stage'
import { newFolder, OPTIONS, prepare, startCluster } from './shards/stage'
import { compareRates, keyOf, VALUE, type Side } from './shards/writers'

/** Each client has keys of its own, so that none waits for another's lock. */
const KEYS_EACH = 16

const { values } = parseArgs({ options: OPTIONS })
const settings = prepare(values)

function keyNumbers(clients: number): (client: number) => number {
  const counts = new Array<number>(clients).fill(0)
  return (client) => client * KEYS_EACH + ((counts[client] = (counts[client] ?? 0) + 1) % KEYS_EACH)
}

async function twoGroups(clients: number): Promise<Side> {
  const { console, clusterId, nodes, connect } = await startCluster(settings, 2)
  const { cluster } = connect()
  const candidates = Array.from({ length: 4 * KEYS_EACH * (clients + 1) }, (_, at) => keyOf(at))
  const keysByGroup = value(await console.call('shards.state', { clusterId })).groups.map(({ slots }) =>
    candidates.filter((key) => slotsIn(slots).includes(slotOf(key))),
  )
  const next = keyNumbers(clients)
  const send = async (client: number): Promise<void> => {
    const at = next(client)
    const write = keysByGroup.map(
      (keys) => ({ kind: 'put', key: present(keys[at], 'each group has enough keys'), value: VALUE }) as const,
    )
    const outcome = await transact(cluster, { expect: [], read: [], write }, cluster.nowMs() + TIMEOUT_MS)
    if (outcome.kind !== 'committed' || outcome.groups.length !== 2) throw new Error(JSON.stringify(outcome))
  }
  return { name: 'quorate', send, pids: nodes.map(({ pid }) => pid) }
}

async function twoServers(clients: number): Promise<Side> {
  const servers = postgresIn(path.join(newFolder(settings), 'postgresql'))
  if (servers === undefined)
    throw new Error(
      'PostgreSQL is not installed, so there is nothing to compare with. Install it: apt-get install postgresql.',
    )
  atEnd(servers.stop)
  const addresses: pg.ClientConfig[] = []
  for (const name of ['n1', 'n2']) {
    const address = await servers.start(name, `max_prepared_transactions = ${clients}`)
    servers.call('psql', '-p', String(address.port), '-c', CREATE_PAIRS)
    addresses.push(address)
  }
  const connect = async (address: pg.ClientConfig): Promise<pg.Client> => {
    const connection = new pg.Client(address)
    await connection.connect()
    atEnd(() => connection.end())
    await connection.query(
      'prepare put (int, text) as insert into pairs values ($1, $2) on conflict (key) do update set value = excluded.value',
    )
    return connection
  }
  const connections = await Promise.all(Array.from({ length: clients }, () => Promise.all(addresses.map(connect))))
  const [next, text] = [keyNumbers(clients), 'x'.repeat(VALUE_BYTES)]
  const send = async (client: number): Promise<void> => {
    const askBoth = (sql: string) =>
      Promise.all(present(connections[client], 'each client is connected').map((each) => each.query(sql)))
    await askBoth(`begin; execute put (${next(client)}, '${text}'); prepare transaction '${client}'`)
    await askBoth(`commit prepared '${client}'`)
  }
  return { name: 'postgresql', send }
}

const measure = (clients: number, atLeast: number) => async (): Promise<readonly Figure[]> => {
  const theirs = await twoServers(clients)
  const what = `transactions over two groups, ${clients} ${clients === 1 ? 'client' : 'clients'}: share of the rate of PostgreSQL`
  return [{ what, atLeast, ...(await compareRates(await twoGroups(clients), theirs, clients, settings)) }]
}

await judgeParts(
  new Map([
    ['1', measure(1, 0.15)],
    ['16', measure(16, 0.4)],
  ]),
  values.only,
)

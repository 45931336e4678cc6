/**
 * npm run bench -- idle --only shards [--after 20] [--rounds 5] [--seconds 5]: the processor time of 5 idle nodes with
 * 4 groups, and at the same time that of 5 with one group. Each cluster has a console that observes it. Exit code 1 if
 * the budget is missed. Linux only.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { usedBy } from './commit/used'
import { asJson, judged, type Figure } from './fleet/stage'
import { median, OPTIONS, prepare, startCluster } from './shards/stage'

const { values } = parseArgs({
  options: {
    rounds: OPTIONS.rounds,
    folder: OPTIONS.folder,
    seconds: { type: 'string', default: '5' },
    after: { type: 'string', default: '20' },
  },
})
const settings = prepare(values)

async function cpuPercentOf(pids: Parameters<typeof usedBy>[0]): Promise<number> {
  const shares: number[] = []
  for (let round = 0; round < settings.rounds; round++) {
    const before = usedBy(pids)
    await sleep(settings.seconds * 1_000)
    const after = usedBy(pids)
    shares.push((after.cpuNs - before.cpuNs) / (after.atMs - before.atMs) / 1e4)
  }
  return median(shares)
}

async function costOf(shards?: number): Promise<readonly [nodes: number, console: number]> {
  const { nodes, consolePid } = await startCluster(settings, shards)
  await sleep(Number(values.after) * 1_000)
  return Promise.all([cpuPercentOf(nodes.map(({ pid }) => pid)), cpuPercentOf([consolePid])])
}

async function measure(): Promise<readonly Figure[]> {
  const [[nodesPercent, consolePercent], [oneGroupNodesPercent, oneGroupConsolePercent]] = await Promise.all([
    costOf(4),
    costOf(),
  ])
  const from = { nodesPercent, oneGroupNodesPercent, consolePercent, oneGroupConsolePercent }
  return [
    {
      what: '5 idle nodes with 4 groups: CPU, times that of one group',
      value: nodesPercent / oneGroupNodesPercent,
      atMost: 2,
      from,
    },
  ]
}

console.log(asJson(await judged(measure)))

/**
 * npm run bench -- fleet [--only hosts,jump,cluster,etcd]: what SSH costs, each figure beside its budget. Real OpenSSH servers on loopback, with their
 * default limits. Exit code 1 if a budget is missed.
 */
import { parseArgs } from 'node:util'
import { rounded, say } from './commit/clients'
import { measureCluster } from './fleet/cluster'
import { measureEtcd } from './fleet/etcd'
import { measureHosts, measureJump } from './fleet/hosts'
import { cleanUp, type Figure } from './fleet/stage'

const PARTS = new Map([['hosts', measureHosts], ['jump', measureJump], ['cluster', measureCluster], ['etcd', measureEtcd]])

const { values } = parseArgs({ options: { only: { type: 'string' } } })
const asked = values.only?.split(',') ?? [...PARTS.keys()]
if (!asked.every((name) => PARTS.has(name))) {
  say(`Parts: ${[...PARTS.keys()].join(', ')}`)
  process.exit(2)
}
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => void cleanUp().finally(() => process.exit(1)))

const isMet = ({ value, atMost = Infinity, atLeast = -Infinity }: Figure): boolean => value <= atMost && value >= atLeast
const figures: Figure[] = []
for (const [name, measure] of PARTS) {
  if (!asked.includes(name)) continue
  for (const figure of await measure().finally(cleanUp)) {
    const { what, value, atMost, atLeast = 0 } = figure
    say(`${isMet(figure) ? 'met   ' : 'MISSED'} ${what}: ${rounded(value)} (${atMost === undefined ? `at least ${rounded(atLeast)}` : `at most ${atMost}`})`)
    figures.push(figure)
  }
}
console.log(JSON.stringify(figures.map((figure) => ({ ...figure, isMet: isMet(figure) })), (_key, each: unknown) => (typeof each === 'number' ? rounded(each) : each), 2))
process.exitCode = figures.every(isMet) ? 0 : 1

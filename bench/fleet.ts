/**
 * npm run bench -- fleet [--only hosts,jump,cluster,etcd]: what SSH costs, each figure beside its budget. Real OpenSSH servers on loopback, with their
 * default limits. Exit code 1 if a budget is missed.
 */
import { parseArgs } from 'node:util'
import { say } from './commit/clients'
import { measureCluster } from './fleet/cluster'
import { measureEtcd } from './fleet/etcd'
import { measureHosts, measureJump } from './fleet/hosts'
import { asJson, judged, type Figure } from './fleet/stage'

const PARTS = new Map([['hosts', measureHosts], ['jump', measureJump], ['cluster', measureCluster], ['etcd', measureEtcd]])

const { values } = parseArgs({ options: { only: { type: 'string' } } })
const asked = values.only?.split(',') ?? [...PARTS.keys()]
if (!asked.every((name) => PARTS.has(name))) {
  say(`Parts: ${[...PARTS.keys()].join(', ')}`)
  process.exit(2)
}
const figures: Figure[] = []
for (const [name, measure] of PARTS) if (asked.includes(name)) figures.push(...await judged(measure))
console.log(asJson(figures))

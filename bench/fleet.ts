/**
 * npm run bench -- fleet [--only hosts,jump,cluster,etcd]: what SSH costs, each figure beside its budget. Real OpenSSH
 * servers on loopback, with their default limits. Exit code 1 if a budget is missed.
 */
import { parseArgs } from 'node:util'
import { measureCluster } from './fleet/cluster'
import { measureEtcd } from './fleet/etcd'
import { measureHosts, measureJump } from './fleet/hosts'
import { judgeParts } from './fleet/stage'

const PARTS = new Map([
  ['hosts', measureHosts],
  ['jump', measureJump],
  ['cluster', measureCluster],
  ['etcd', measureEtcd],
])

const { values } = parseArgs({ options: { only: { type: 'string' } } })
await judgeParts(PARTS, values.only)

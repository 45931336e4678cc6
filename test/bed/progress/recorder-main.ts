/** Polls a target as a console does, and appends each result to a file. Arguments: the target in JSON, and the file. */
import { appendFileSync } from 'node:fs'
import type { Target } from '#contract/engines'
import { diff, present, toJson } from '#core/base'
import { engineOf, loadTls, ObservedCluster } from '#console/engines'
import type { Poll } from './recording'

const INTERVAL_MS = 500

const [json = '', file = ''] = process.argv.slice(2)
const target = JSON.parse(json) as Target
const engine = present(engineOf(target), 'the target has a driver')
const tls = await loadTls(target.tls, Date.now())
if (!tls.ok) throw new Error(tls.error.message)

const last = new Map<string, Poll>()
const cluster: ObservedCluster = new ObservedCluster({
  clusterId: engine.id,
  engine,
  target,
  tls: tls.value,
  tunnels: null,
  withheld: null,
  nowMs: Date.now,
  onPoll(observation, { groups, ...facts } = {}) {
    const poll = { expected: cluster.expected, observation, facts, groups: groups && Object.fromEntries(groups) }
    appendFileSync(file, `${toJson([observation.nodeId, diff(last.get(observation.nodeId), poll) ?? {}])}\n`)
    last.set(observation.nodeId, structuredClone(poll))
  },
})
setInterval(() => void cluster.observeAll(), Math.max(INTERVAL_MS, engine.intervalMsMin ?? 0))

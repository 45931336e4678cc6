/**
 * The console's own code for hosts, without clusters: console-process CONFIG HOST... A window speaks on descriptor 3;
 * the hosts are reached once it watches them. Each message of the parent is answered with what the process has used.
 * Not measured: writing history, and loading the package ssh2 once, which this bundle does at its start.
 */
import { readFileSync } from 'node:fs'
import { Socket } from 'node:net'
import type { ClusterInfo } from '#contract/clusters'
import { hostsContract } from '#contract/hosts'
import { hostHandlers } from '#console/hosts/handlers'
import type { PromptBroker } from '#console/hosts/prompts'
import { UsedHosts } from '#console/hosts/used-hosts'
import { createConnectionTraces } from '#console/hosts/connection-traces'
import { NON_INTERACTIVE, openConnectionPool } from '#main/ssh'
import { socketChannel } from '#wire/channel'
import { serveChannel } from '#wire/serve'

export interface Usage {
  readonly cpuMs: number
  /** Of the programs that it ran: `ssh -G`. */
  readonly childrenCpuMs: number
  readonly residentMb: number
  /** How many tries to reach a host have failed. */
  readonly failures: number
}

const TICK_MS = 10
const [sshConfig = '', ...names] = process.argv.slice(2)
const ways = createConnectionTraces()
const network = openConnectionPool({ config: sshConfig, questions: NON_INTERACTIVE, onStep: ways.recordStep })
let failures = 0
const used = new UsedHosts({
  network: () => network,
  clusters: () => names.map((id) => ({ id, paused: false }) as ClusterInfo),
  stateOf: () => null,
  targetOf: (via) => ({ via, sshConfig }),
  onStep: () => void (failures += 1),
  nowMs: Date.now,
  onMetrics: () => undefined,
})
const desk = { answer: () => false } as unknown as PromptBroker
serveChannel(socketChannel(new Socket({ fd: 3 })), hostsContract, hostHandlers({ prompts: desk, traces: ways, used }), {
  log: console,
})

process
  .on('disconnect', () => process.exit())
  .on('message', () => {
    const { user, system } = process.cpuUsage()
    const [childrenUser = 0, childrenSystem = 0] =
      readFileSync('/proc/self/stat', 'utf8').split(') ')[1]?.split(' ').slice(13).map(Number) ?? []
    process.send?.({
      cpuMs: (user + system) / 1000,
      childrenCpuMs: (childrenUser + childrenSystem) * TICK_MS,
      residentMb: process.memoryUsage.rss() / 1e6,
      failures,
    } satisfies Usage)
  })

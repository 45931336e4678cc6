/**
 * The whole console, with its history: console-process FOLDER. A window speaks on descriptor 3. Each message of the
 * parent is answered with what the process has used.
 */
import { Socket } from 'node:net'
import { getHeapSpaceStatistics } from 'node:v8'
import { MEMORY_ONLY_SECRET_STORE } from '#contract/ports'
import { fail } from '#core/base'
import { Anomalies } from '#console/foresight/anomalies'
import { createConsole } from '#console/service'
import { socketChannel } from '#wire/channel'

export interface Usage {
  readonly cpuMs: number
  readonly residentMb: number
  /** What V8 has taken for new objects, and for all others. */
  readonly heapMb: { readonly youngMb: number; readonly oldMb: number }
}

/** The product cannot turn its detectors off, so this order replaces their entry point. */
export interface Detectors {
  readonly hasDetectors: boolean
}
const DETECTORS = Object.getOwnPropertyDescriptor(Anomalies.prototype, 'observe') ?? {}

const opened = await createConsole({
  dataDirectory: process.argv[2] ?? '',
  version: '0.0.0',
  transport: 'loopback',
  secrets: MEMORY_ONLY_SECRET_STORE,
  nativeBinding: null,
  firstCluster: false,
  programs: import.meta.dirname,
  forkAgent: async () => fail('start-failed', 'This console runs no members.'),
  log: { info: () => undefined, warn: console.error, error: console.error },
  nowMs: Date.now,
  notify: () => undefined,
})
if (!opened.ok) throw new Error(opened.error.message)
opened.value.connect(socketChannel(new Socket({ fd: 3 }).on('error', () => undefined)))

const heapMb = (isYoung: boolean): number =>
  getHeapSpaceStatistics()
    .filter(({ space_name }) => space_name.startsWith('new_') === isYoung)
    .reduce((sum, space) => sum + space.physical_space_size, 0) / 1e6

process
  .on('disconnect', () => void opened.value.stop().finally(() => process.exit()))
  .on('message', (order: Detectors | 0) => {
    if (order !== 0)
      Object.defineProperty(Anomalies.prototype, 'observe', order.hasDetectors ? DETECTORS : { value: () => [] })
    const { user, system } = process.cpuUsage()
    process.send?.({
      cpuMs: (user + system) / 1_000,
      residentMb: process.memoryUsage.rss() / 1e6,
      heapMb: { youngMb: heapMb(true), oldMb: heapMb(false) },
    } satisfies Usage)
  })

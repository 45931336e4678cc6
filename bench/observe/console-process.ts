/** The whole console, with its history: console-process FOLDER. A window speaks on descriptor 3. Each message of the parent is answered with what the process has used. */
import { Socket } from 'node:net'
import { MEMORY_ONLY } from '../../src/contract/ports'
import { fail } from '../../src/core/base'
import { createConsole } from '../../src/main/console/service'
import { socketChannel } from '../../src/wire/channel'

export interface Usage {
  readonly cpuMs: number
  readonly residentMb: number
}

const opened = await createConsole({
  dataDirectory: process.argv[2] ?? '', version: '0.0.0', transport: 'loopback', secrets: MEMORY_ONLY, nativeBinding: null, firstCluster: false, programs: import.meta.dirname,
  forkAgent: async () => fail('start-failed', 'This console runs no members.'), log: { info: () => undefined, warn: console.error, error: console.error }, nowMs: Date.now, notify: () => undefined,
})
if (!opened.ok) throw new Error(opened.error.message)
opened.value.connect(socketChannel(new Socket({ fd: 3 }).on('error', () => undefined)))

process.on('disconnect', () => void opened.value.stop().finally(() => process.exit())).on('message', () => {
  const { user, system } = process.cpuUsage()
  process.send?.({ cpuMs: (user + system) / 1_000, residentMb: process.memoryUsage.rss() / 1e6 } satisfies Usage)
})

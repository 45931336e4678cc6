/** A console in the benchmark's own process, for attached clusters. */
import { MEMORY_ONLY_SECRET_STORE } from '#contract/ports'
import { fail } from '#core/base'
import { createConsole } from '#console/service'
import { channelPair } from '#wire/channel'
import { clientOver } from '#wire/client'
import { say } from '../commit/clients'
import { atEnd, value } from './stage'

export async function startConsole(dataDirectory: string) {
  const service = value(
    await createConsole({
      dataDirectory,
      version: '0.0.0',
      transport: 'loopback',
      secrets: MEMORY_ONLY_SECRET_STORE,
      nativeBinding: null,
      firstCluster: false,
      programs: import.meta.dirname,
      forkAgent: async () => fail('start-failed', 'This console runs no members.'),
      log: { info: () => undefined, warn: say, error: say },
      nowMs: Date.now,
      notify: () => undefined,
    }),
  )
  atEnd(() => service.stop())
  const [near, far] = channelPair()
  service.connect(far)
  return { service, client: clientOver(near) }
}

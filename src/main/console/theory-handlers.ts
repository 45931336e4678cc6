/**
 * Gives the runs of the theory a scratch console: one that starts processes as this one does, and tells nobody
 * anything.
 */
import { MEMORY_ONLY } from '../../contract/ports'
import { ok, type Result } from '../../core/base'
import { channelPair, type Channel } from '../../wire/channel'
import { clientOver } from '../../wire/client'
import type { ConsoleOptions } from './options'
import { TheoryRuns } from './theory'

export type { TheoryRuns }

type CreateConsole = (
  options: ConsoleOptions,
) => Promise<Result<{ connect(channel: Channel): void; stop(): Promise<void> }>>

export function openTheory(
  { version, transport, forkAgent, programs, nativeBinding, log, nowMs }: ConsoleOptions,
  dataDirectory: string,
  createConsole: CreateConsole,
): TheoryRuns {
  return new TheoryRuns(dataDirectory, async () => {
    const opened = await createConsole({
      dataDirectory,
      version,
      transport,
      forkAgent,
      programs,
      nativeBinding,
      log,
      nowMs,
      secrets: MEMORY_ONLY,
      firstCluster: false,
      onlyHosts: true,
      notify: () => undefined,
    })
    if (!opened.ok) return opened
    const [near, far] = channelPair()
    opened.value.connect(far)
    return ok({ client: clientOver(near), release: () => opened.value.stop() })
  })
}

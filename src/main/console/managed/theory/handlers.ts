/**
 * Provides theory runs with a scratch console, which starts processes the same way as this one and sends no
 * notifications.
 */
import { MEMORY_ONLY_SECRET_STORE } from '#contract/ports'
import { ok, type Result } from '#core/base'
import { channelPair, type Channel } from '#wire/channel'
import { clientOver } from '#wire/client'
import type { ConsoleOptions } from '../../options'
import { TheoryRuns, type OpenScratch } from '.'

export type { TheoryRuns }

type CreateConsole = (
  options: ConsoleOptions,
) => Promise<Result<{ connect(channel: Channel): void; stop(): Promise<void> }>>

export function openTheory(
  { version, transport, forkAgent, programs, nativeBinding, log, nowMs, onlyReads }: ConsoleOptions,
  dataDirectory: string,
  createConsole: CreateConsole,
): TheoryRuns {
  const open: OpenScratch = async () => {
    const opened = await createConsole({
      dataDirectory,
      version,
      transport,
      forkAgent,
      programs,
      nativeBinding,
      log,
      nowMs,
      secrets: MEMORY_ONLY_SECRET_STORE,
      firstCluster: false,
      mode: 'command',
      notify: () => undefined,
    })
    if (!opened.ok) return opened
    const [clientEnd, serverEnd] = channelPair()
    opened.value.connect(serverEnd)
    return ok({ client: clientOver(clientEnd), release: () => opened.value.stop() })
  }
  return new TheoryRuns(dataDirectory, open, Boolean(onlyReads))
}

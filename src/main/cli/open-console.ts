/** Opens the console that a command's definition asks for. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { formatInEnglish } from '#console/engines/messages'
import { CLUSTERS_FILE } from '#console/platform/data-directory/format'
import {
  acquireConsole,
  acquireConsoleOrHistory,
  noConsoleFailure,
  type AcquireConsoleOptions,
  type ConsoleConnection,
} from './console-connection'
import { CommandError, must } from './outcome'
import { isDataMissing, isRemote } from './running-console'

/**
 * What stands in if no console runs on the data directory:
 * - `running`: nothing, unless it has managed clusters on SSH hosts.
 * - `embedded`: a console in this process, which polls the clusters.
 * - `existing`: the same, if it has clusters. So an interrupted operation can always be finished.
 * - `settings`: the same as `embedded`, and a missing directory counts as empty.
 * - `history`: what was recorded, without polls. A missing directory counts as empty.
 */
export type ConsoleNeed = 'running' | 'embedded' | 'existing' | 'settings' | 'history'

/**
 * What the stand-in may do. Each includes those before it: `saves` migrates an older data directory, `adds` creates a
 * missing one, and `operates` starts and stops processes.
 */
export type Intent = 'reads' | 'saves' | 'adds' | 'operates'

export type ConsoleSetup = Pick<AcquireConsoleOptions, 'first' | 'startsNoMember' | 'savesChanges'>

interface Request extends ConsoleSetup {
  readonly need: ConsoleNeed
  readonly intent: Intent
  readonly warn: (text: string) => void
}

/** A suspended console accepts the connection but never responds. */
const PROMPTLY = { timeoutMs: 10_000 }

async function openHistory(directory: string, { intent, warn }: Request): Promise<ConsoleConnection> {
  const connection = must(await acquireConsoleOrHistory(directory, intent === 'reads'))
  const { client, release } = connection
  const alive = await client.call('clusters.list', {}, PROMPTLY)
  if (!alive.ok) {
    await release()
    const hint = `The console on ${directory} may be hung or suspended. Resume or stop it, then try again.`
    throw new CommandError(isRemote() ? alive.error : { ...alive.error, hint })
  }
  return {
    ...connection,
    release: async () => {
      // Checked last, because corruption may be detected only when the history is read.
      const status = await client.call('system.status', {}, PROMPTLY)
      for (const { severity, sentence } of status.ok ? status.value.notices : [])
        if (severity !== 'info') warn(formatInEnglish(sentence))
      await release()
    },
  }
}

async function openIn(directory: string, request: Request): Promise<ConsoleConnection> {
  const { need, intent } = request
  if (need === 'history') return openHistory(directory, request)
  const acquired = await acquireConsole(directory, {
    isNeeded: need === 'existing' ? existsSync(path.join(directory, CLUSTERS_FILE)) : need !== 'running',
    isReadOnly: intent !== 'operates',
    savesChanges: intent !== 'reads',
    startsNoMember: need !== 'running',
    ...request,
  })
  if (acquired === null) throw new CommandError(noConsoleFailure(directory))
  return must(acquired)
}

export async function openConsole(directory: string, request: Request): Promise<ConsoleConnection> {
  const { need, intent, warn } = request
  const isMissing = (need === 'history' || need === 'settings') && isDataMissing(directory)
  const creates = intent === 'adds' || intent === 'operates'
  if (isMissing) warn(`No data directory was found at ${directory}.${creates ? ' A new one will be used.' : ''}`)
  if (!isMissing || creates) return openIn(directory, request)
  const empty = mkdtempSync(path.join(tmpdir(), 'quorate-empty-'))
  const remove = (): void => rmSync(empty, { recursive: true, force: true })
  try {
    const connection = await openIn(empty, request)
    return { ...connection, release: () => connection.release().finally(remove) }
  } catch (error) {
    remove()
    throw error
  }
}

/** Runs a scenario on real processes, with an embedded console and a scratch folder. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { fail, type Result } from '#core/base'
import type { Evaluation, Verdict } from '#managed/theory'
import { TestCluster, runOnProcesses } from '#console/managed/theory/run'
import { openEmbeddedConsole } from '../../console-connection'

const PREFIX = 'quorate-theory-'
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
const TMPDIR_HINT = 'Set TMPDIR to a writable directory, on a disk with free space.'
const NO_LOG = { info: () => undefined, warn: () => undefined, error: () => undefined }

function remove(folder: string): void {
  try {
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
  } catch {
    // It belongs to another user.
  }
}

function hasExited(pid: number): boolean {
  try {
    return !process.kill(pid, 0)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ESRCH'
  }
}

/** Also removes the folders of earlier commands that were killed. */
function createScratchFolder(): string | null {
  try {
    for (const name of readdirSync(os.tmpdir())) {
      const pid = new RegExp(`^${PREFIX}(\\d+)-\\w{6}$`).exec(name)?.[1]
      if (pid !== undefined && hasExited(Number(pid))) remove(path.join(os.tmpdir(), name))
    }
    return mkdtempSync(path.join(os.tmpdir(), `${PREFIX}${process.pid}-`))
  } catch {
    return null
  }
}

/** On every Ctrl-C, even a repeated one, the processes are still stopped and the folder is removed. */
export async function runWithEmbeddedConsole(
  inquiry: Evaluation,
  err: (text: string) => void,
): Promise<Result<Verdict>> {
  const interrupted = new AbortController()
  for (const signal of SIGNALS)
    process.on(signal, () => {
      interrupted.abort()
    })
  const dataDirectory = createScratchFolder()
  if (dataDirectory === null)
    return fail('not-usable', `No temporary directory can be created in ${os.tmpdir()}.`, TMPDIR_HINT)
  process.once('exit', () => {
    remove(dataDirectory)
  })
  // The members create their local sockets in the temporary directory.
  process.env['TMPDIR'] = dataDirectory
  const opened = await openEmbeddedConsole({ dataDirectory, mode: 'command', log: NO_LOG, notify: () => undefined })
  if (!opened.ok)
    return opened.error.code === 'not-usable' ? fail('not-usable', opened.error.message, TMPDIR_HINT) : opened
  let shown = 0
  try {
    return await runOnProcesses(new TestCluster(opened.value.client), inquiry, interrupted.signal, ({ steps }) => {
      for (; shown < steps.length && steps[shown]?.state !== 'waiting'; shown++)
        err(`${String(shown + 1).padStart(3)}/${steps.length}  ${steps[shown]?.text.en}\n`)
    })
  } finally {
    await opened.value.release()
  }
}

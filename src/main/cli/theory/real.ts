/** A scenario on real processes, with a console in this process and a scratch folder. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { fail, type Result } from '../../../core/base'
import type { Inquiry, Verdict } from '../../../theory'
import { Bench, concludeOnProcesses } from '../../console/theory/run'
import { openHere } from '../console-here'

const PREFIX = 'quorate-theory-'
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
const OTHER_FOLDER = 'Set TMPDIR to a folder that you can write to, on a disk with free space.'
const QUIET = { info: () => undefined, warn: () => undefined, error: () => undefined }

function remove(folder: string): void {
  try {
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
  } catch {
    // It belongs to another user.
  }
}

function isGone(pid: number): boolean {
  try {
    return !process.kill(pid, 0)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ESRCH'
  }
}

/** Also removes the folders of earlier commands that were killed. */
function makeFolder(): string | null {
  try {
    for (const name of readdirSync(os.tmpdir())) {
      const pid = new RegExp(`^${PREFIX}(\\d+)-\\w{6}$`).exec(name)?.[1]
      if (pid !== undefined && isGone(Number(pid))) remove(path.join(os.tmpdir(), name))
    }
    return mkdtempSync(path.join(os.tmpdir(), `${PREFIX}${process.pid}-`))
  } catch {
    return null
  }
}

/** Every Ctrl-C, also a second one, lets the processes end and the folder go. */
export async function concludeHere(inquiry: Inquiry, err: (text: string) => void): Promise<Result<Verdict>> {
  const interrupted = new AbortController()
  for (const signal of SIGNALS)
    process.on(signal, () => {
      interrupted.abort()
    })
  const dataDirectory = makeFolder()
  if (dataDirectory === null)
    return fail('not-usable', `No scratch folder can be made in ${os.tmpdir()}.`, OTHER_FOLDER)
  process.once('exit', () => {
    remove(dataDirectory)
  })
  // The members keep their local sockets among the temporary files.
  process.env['TMPDIR'] = dataDirectory
  const opened = await openHere({ dataDirectory, onlyHosts: true, log: QUIET, notify: () => undefined })
  if (!opened.ok)
    return opened.error.code === 'not-usable' ? fail('not-usable', opened.error.message, OTHER_FOLDER) : opened
  let shown = 0
  try {
    return await concludeOnProcesses(new Bench(opened.value.client), inquiry, interrupted.signal, ({ steps }) => {
      for (; shown < steps.length && steps[shown]?.state !== 'waiting'; shown++)
        err(`${String(shown + 1).padStart(3)}/${steps.length}  ${steps[shown]?.text.en}\n`)
    })
  } finally {
    await opened.value.release()
  }
}
